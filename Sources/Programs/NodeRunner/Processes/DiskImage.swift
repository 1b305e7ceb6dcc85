import Platform

/// The contents of a node's private folder, which holds its disk and its working directory.
///
/// Every process gets a folder of its own, made from an image, so that no two nodes, runs or branches of a
/// run see each other's files. Grading also uses an image to take a student's folder into a sandbox.
package struct DiskImage: Codable, Sendable {
  private enum Item: Codable, Equatable {
    case folder
    case file(Data, FilePermissions)
    case link(to: String)
  }

  /// How much more may be read.
  private struct Allowance {
    var itemCount: Int
    var byteCount: Int
  }

  /// The same as in the supervisor's `Limits.c`, which only looks now and then.
  private static let capacity = Allowance(itemCount: 10_000, byteCount: 64 << 20)
  /// How much of the learner's folder is copied for every process. The rest is linked.
  private static let copyAllowance = Allowance(itemCount: 300, byteCount: 4 << 20)
  private static let maxLinksPerParent = 200

  /// Roughly how much memory the image takes, apart from the files that it shares with an earlier one.
  private(set) var byteCount = 0
  /// Whether the folder held more than a disk can, in which case the image is incomplete.
  package private(set) var isOverfull = false
  /// Whether something in the folder couldn't be read, and was left out.
  package private(set) var hasUnreadableItem = false
  /// The items by their paths within the folder.
  private var items: [String: Item] = [:]

  /// Where a node's temporary files and its tools' caches go, within its folder.
  static let temporaryPath: String = "/tmp"
  static let cachePath: String = temporaryPath + "/cache"

  static func diskPath(in folder: String) -> String { folder + "/disk" }

  /// Returns the path of the stand-in for one of the learner's folders.
  static func path(of original: String, in folder: String) -> String { folder + "/files" + original }

  /// Creates an empty disk, and a copy of the working directory, whose path must be absolute.
  init(workingDirectory: String) {
    items[Self.diskPath(in: "")] = .folder
    items[Self.temporaryPath] = .folder
    var directory = FilePath(workingDirectory).lexicallyNormalized()
    guard let names = Self.names(in: directory.string) else { return }
    // Files go first, and hidden things such as .git last, so that the allowance goes to what matters.
    let paths = (names.filter { !$0.hasPrefix(".") } + names.filter { $0.hasPrefix(".") }).map {
      directory.appending($0)
    }
    let isFile = { (path: FilePath) in path.metadata?.isRegularFile == true }
    var allowance = Self.copyAllowance
    for path in (paths.filter(isFile) + paths.filter { !isFile($0) }).map(\.string) {
      let name = Self.path(of: path, in: "")
      var remainder = allowance
      var copies: [String: Item] = [:]
      if !FilePath(path).isSymbolicLink, Self.read(path, as: name, into: &copies, within: &remainder) {
        allowance = remainder
        for (copy, item) in copies {
          // A relative link may lead out of what's copied, so go by way of the original.
          if case .link = item {
            items[copy] = .link(to: path + copy.dropFirst(name.count))
          } else {
            items[copy] = item
          }
        }
      } else {
        items[name] = .link(to: path)
      }
    }
    items[Self.path(of: directory.string, in: "")] = .folder
    // Tools look for files such as go.mod and node_modules in the folders above.
    while directory.removeLastComponent(), !directory.components.isEmpty {
      items[Self.path(of: directory.string, in: "")] = .folder
      guard let names = Self.names(in: directory.string), names.count <= Self.maxLinksPerParent else {
        continue
      }
      for path in names.map({ directory.appending($0).string })
      where items[Self.path(of: path, in: "")] == nil {
        items[Self.path(of: path, in: "")] = .link(to: path)
      }
    }
  }

  /// The originals that the links lead to.
  var linkTargets: [String] {
    items.values.compactMap { if case .link(let target) = $0 { target } else { nil } }
  }

  /// Points every link somewhere else, and leaves out those for which there's nowhere.
  mutating func redirectLinks(to newTarget: (String) -> String?) {
    for case (let path, .link(let target)) in items { items[path] = newTarget(target).map(Item.link) }
  }

  /// - Parameter links: The original for each path within the cache folder.
  mutating func addCache(linkingTo links: [String: String]) {
    items[Self.cachePath] = .folder
    for (name, original) in links {
      let path = FilePath(Self.cachePath).appending(name)
      items[path.removingLastComponent().string] = .folder
      items[path.string] = .link(to: original)
    }
  }

  /// Reads a folder, without following the links in it.
  ///
  /// - Parameter original: The image that the folder was made from, if any. The two share unchanged files.
  package init(reading folder: String, madeFrom original: DiskImage? = nil) {
    var allowance = Self.capacity
    var found: [String: Item] = [:]
    hasUnreadableItem = !Self.read(folder, as: "", into: &found, within: &allowance)
    isOverfull = allowance.itemCount < 0 || allowance.byteCount < 0
    guard !isOverfull else { return }
    for (path, item) in found {
      byteCount += path.utf8.count + MemoryLayout<Item>.stride
      if let same = original?.items[path], same == item {
        items[path] = same
      } else {
        items[path] = item
        if case .file(let bytes, _) = item { byteCount += bytes.count }
      }
    }
  }

  /// The paths of the files, links and folders, relative to the folder and in order.
  package var paths: [String] { items.keys.map { String($0.dropFirst()) }.sorted() }

  /// The regular files, by their paths relative to the folder.
  package var files: [String: Data] {
    items.reduce(into: [:]) { files, item in
      if case .file(let bytes, _) = item.value { files[String(item.key.dropFirst())] = bytes }
    }
  }

  /// Creates a temporary folder with these contents, and returns its path. The caller must remove it.
  package func makeFolder() throws -> String {
    let files = FileManager.default
    // The supervisor only removes a folder whose name starts this way.
    let name = "netsplit-node-\(UUID().uuidString)"
    let folder = FilePath(files.temporaryDirectory.path).resolvingSymlinks().appending(name).string
    try files.createDirectory(
      atPath: folder, withIntermediateDirectories: false, attributes: [.posixPermissions: 0o700])
    do {
      // A folder sorts before its contents.
      for (name, item) in items.sorted(by: { $0.key < $1.key }) {
        let path = folder + name
        switch item {
        case .folder: try files.createDirectory(atPath: path, withIntermediateDirectories: true)
        case .link(let target): try files.createSymbolicLink(atPath: path, withDestinationPath: target)
        case .file(let bytes, let permissions):
          let file = try FileDescriptor.open(
            path, .writeOnly, options: [.create, .exclusiveCreate, .closeOnExec], permissions: permissions)
          defer { try? file.close() }
          try file.writeAll(bytes)
        }
      }
    } catch {
      try? files.removeItem(atPath: folder)
      throw error
    }
    return folder
  }

  private static func names(in folder: String) -> [String]? {
    try? FileManager.default.contentsOfDirectory(atPath: folder).sorted()
  }

  /// Adds a file, a link or a whole folder to `items`, and returns whether all of it could be read.
  private static func read(
    _ path: String, as name: String, into items: inout [String: Item], within allowance: inout Allowance
  ) -> Bool {
    allowance.itemCount -= 1
    guard allowance.itemCount >= 0, allowance.byteCount >= 0 else { return false }
    if FilePath(path).isSymbolicLink {
      guard let target = try? FileManager.default.destinationOfSymbolicLink(atPath: path) else {
        return false
      }
      items[name] = .link(to: target)
    } else if let metadata = FilePath(path).metadata, metadata.isRegularFile {
      allowance.byteCount -= metadata.size
      guard allowance.byteCount >= 0,
        let file = try? FileDescriptor.open(path, .readOnly, options: .closeOnExec)
      else { return false }
      defer { try? file.close() }
      guard let bytes = try? file.read(upTo: metadata.size) else { return false }
      items[name] = .file(Data(bytes), metadata.permissions)
    } else {
      guard let children = names(in: path) else { return false }
      items[name] = .folder
      return children.count { !read("\(path)/\($0)", as: "\(name)/\($0)", into: &items, within: &allowance) }
        == 0
    }
    return true
  }
}
