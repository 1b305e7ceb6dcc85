import Platform

/// Copies of the files that are too big to copy for every node, where the kernel can't protect the originals.
///
/// A cluster's nodes share them, so a run in which one has changed proves nothing.
final class SpareCopies: Sendable {
  /// How much more may be copied.
  private struct Allowance {
    var itemCount: Int
    var byteCount: Int
  }

  /// For each thing in the working directory, and for the packages above it.
  private static let largeAllowance: Allowance = Allowance(itemCount: 50_000, byteCount: 1 << 30)
  /// For anything else in the folders above.
  private static let smallAllowance: Allowance = Allowance(itemCount: 300, byteCount: 4 << 20)

  private let folder: String
  /// Each original that has been copied, with the sizes and times of everything in its copy.
  private let stamps: [String: [String: String]]

  /// Copies those of the originals that a program is likely to need, and that fit.
  init(of originals: [String], for program: NodeProgram, home: String?) {
    let temporary = FilePath(FileManager.default.temporaryDirectory.path).resolvingSymlinks()
    let folder = temporary.appending("netsplit-copies-\(UUID().uuidString)").string
    try? FileManager.default.createDirectory(
      atPath: folder, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o700])
    let crowded = [temporary] + [home].compactMap { $0.map { FilePath($0).resolvingSymlinks() } }
    var stamps: [String: [String: String]] = [:]
    for original in originals {
      guard var allowance = Self.allowance(for: FilePath(original), in: program, crowded: crowded),
        let paths = Self.contents(of: original, within: &allowance)
      else { continue }
      for path in paths { try? Self.copy(path, to: folder + path, among: original) }
      stamps[original] = Self.stamps(of: folder + original)
    }
    self.folder = folder
    self.stamps = stamps
  }

  deinit { remove() }

  func remove() { try? FileManager.default.removeItem(atPath: folder) }

  /// Returns nil if the original wasn't copied.
  func path(of original: String) -> String? { stamps[original].map { _ in folder + original } }

  /// An original whose copy a node has changed, if there is one.
  var changedOriginal: String? {
    stamps.filter { Self.stamps(of: folder + $0.key) != $0.value }.keys.min()
  }

  /// Returns nil for something that isn't worth copying.
  ///
  /// - Parameter crowded: Folders such as the home folder, in and above which little belongs to the program.
  private static func allowance(for path: FilePath, in program: NodeProgram, crowded: [FilePath])
    -> Allowance?
  {
    let name = path.lastComponent?.string ?? ""
    let isNamed = program.command.contains { word in
      !word.hasPrefix("/")
        && FilePath("\(program.workingDirectory)/\(word)").lexicallyNormalized().starts(with: path)
    }
    let hasPackages = name == "node_modules" || path.appending("pyvenv.cfg").metadata != nil
    let isOwn = path.starts(with: FilePath(program.workingDirectory))
    if hasPackages || isNamed { return largeAllowance }
    if name.hasSuffix("-version") || name.hasSuffix("-versions") { return smallAllowance }
    guard name != ".git", !crowded.contains(where: { $0.starts(with: path.removingLastComponent()) }) else {
      return nil
    }
    return isOwn ? largeAllowance : smallAllowance
  }

  /// Lists a file, or a folder and then what's in it. Returns nil if that's more than the allowance.
  private static func contents(of path: String, within allowance: inout Allowance) -> [String]? {
    let file = FilePath(path)
    allowance.itemCount -= 1
    allowance.byteCount -= file.metadata?.isRegularFile == true ? file.metadata?.size ?? 0 : 0
    guard allowance.itemCount >= 0, allowance.byteCount >= 0 else { return nil }
    var paths = [path]
    let isLoop =
      file.isSymbolicLink
      && file.removingLastComponent().resolvingSymlinks()
        .starts(with: file.resolvingSymlinks())
    guard !isLoop else { return [] }
    for name in (try? FileManager.default.contentsOfDirectory(atPath: path)) ?? [] {
      guard let inside = contents(of: "\(path)/\(name)", within: &allowance) else { return nil }
      paths += inside
    }
    return paths
  }

  /// Copies one file, or creates one folder. A link is replaced by what it leads to.
  private static func copy(_ path: String, to copy: String, among original: String) throws {
    let files = FileManager.default
    let source = FilePath(path).resolvingSymlinks()
    guard let metadata = source.metadata, !metadata.isStream else { return }
    let parent = metadata.isRegularFile ? FilePath(copy).removingLastComponent().string : copy
    try files.createDirectory(atPath: parent, withIntermediateDirectories: true)
    guard metadata.isRegularFile else { return }
    guard FilePath(path).isSymbolicLink, metadata.permissions.contains(.ownerExecute) else {
      return try files.copyItem(atPath: source.string, toPath: copy)
    }
    // A program finds its libraries by where it really is, so a link to one has to stay a link.
    let root = FilePath(original).resolvingSymlinks()
    if source.starts(with: root), source != root {
      let target = copy.dropLast(path.count - original.count) + source.string.dropFirst(root.string.count)
      try files.createSymbolicLink(atPath: copy, withDestinationPath: String(target))
    } else if root.appending("pyvenv.cfg").metadata != nil {
      // A virtual environment links to the Python that's installed.
      try files.createSymbolicLink(atPath: copy, withDestinationPath: source.string)
    } else {
      try files.copyItem(atPath: source.string, toPath: copy)
    }
  }

  private static func stamps(of path: String) -> [String: String] {
    var allowance = Allowance(itemCount: .max, byteCount: .max)
    return (contents(of: path, within: &allowance) ?? []).reduce(into: [:]) { stamps, path in
      guard let status = try? path.withCString({ try Stat($0) }) else { return }
      stamps[path] = "\(status.size) \(status.st_mtim.tv_sec) \(status.st_mtim.tv_nsec)"
    }
  }
}
