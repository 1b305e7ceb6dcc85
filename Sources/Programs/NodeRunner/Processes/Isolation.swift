import Platform

/// How nodes are kept away from the learner's files, and from each other.
package enum Isolation: Equatable, Sendable {
  /// The kernel lets a node write only in its own folder, and open no sockets.
  case enforced
  /// The kernel can't do that, so a node's links lead to `SpareCopies` instead of the originals.
  case copies
  /// A node can do whatever its user can, unless the supervisor is grading it.
  case off

  /// The caches that hold installed packages, which a program needs to find but not to change.
  private static let packageCaches: [String] = ["coursier", "deno", "node", "pypoetry"]

  /// Returns the variables that send a node's temporary files and caches to its own folder.
  func variables(in folder: String) -> [String: String] {
    let temporary = folder + DiskImage.temporaryPath
    let cache = folder + DiskImage.cachePath
    return switch self {
    case .enforced: ["TMPDIR": temporary, "XDG_CACHE_HOME": cache, "GOCACHE": cache + "/go-build"]
    case .copies: ["TMPDIR": temporary]
    case .off: [:]
    }
  }

  /// Returns what a node should find in its cache folder, as the originals of paths within that.
  static func cacheLinks(for command: [String], environment: [String: String]) -> [String: String] {
    guard let cache = environment["XDG_CACHE_HOME"] ?? environment["HOME"].map({ $0 + "/.cache" }) else {
      return [:]
    }
    var links = Dictionary(uniqueKeysWithValues: packageCaches.map { ($0, "\(cache)/\($0)") })
    if command.contains(where: { $0.contains(#/\bgo\b/#.wordBoundaryKind(.simple)) }) {
      // Go does without adding to these, but it has to be able to write the files beside them.
      let built = environment["GOCACHE"] ?? cache + "/go-build"
      for name in (try? FileManager.default.contentsOfDirectory(atPath: built)) ?? [] where name.count == 2 {
        links["go-build/\(name)"] = "\(built)/\(name)"
      }
    }
    return links.filter { FilePath($0.value).metadata != nil }
  }
}
