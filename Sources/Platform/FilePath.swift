#if canImport(Darwin)
  import Darwin
#else
  import Glibc
#endif

// The operations on paths that swift-system doesn't provide.

extension FilePermissions {
  /// `rw-r--r--`, the default permissions for a new file.
  package static var worldReadable: Self { [.ownerReadWrite, .groupRead, .otherRead] }
}

/// What `stat` reports about a file.
package struct FileMetadata: Sendable {
  package let isRegularFile: Bool
  /// The size in bytes.
  package let size: Int

  fileprivate init?(path: UnsafePointer<CChar>) {
    var status = stat()
    guard stat(path, &status) == 0 else { return nil }
    isRegularFile = status.st_mode & S_IFMT == S_IFREG
    size = Int(status.st_size)
  }
}

extension FilePath {
  /// The file's metadata, following symbolic links, or nil if the file is missing or inaccessible.
  package var metadata: FileMetadata? { withPlatformString(FileMetadata.init) }

  /// Returns the absolute path without symbolic links, or this path if the file doesn't exist.
  package func resolvingSymlinks() -> FilePath {
    guard let resolved = withPlatformString({ realpath($0, nil) }) else { return self }
    defer { free(resolved) }
    return FilePath(platformString: resolved)
  }

  /// Deletes the file if it can. This never follows a symbolic link or deletes a directory.
  package func removeFile() { _ = withPlatformString { unlink($0) } }

  /// Replaces the file atomically, so a crash leaves either the old contents or the new ones.
  ///
  /// The text goes to `PATH.new` first. Only the owner can read the result.
  /// - Throws: `Errno`.
  package func replaceFile(with text: String) throws {
    let temporary = FilePath(string + ".new")
    // An existing temporary file was either left by a killed process or is a link planted to redirect the
    // write.
    temporary.removeFile()
    let file = try FileDescriptor.open(
      temporary, .writeOnly, options: [.create, .exclusiveCreate, .closeOnExec],
      permissions: .ownerReadWrite)
    do {
      defer { try? file.close() }
      try file.writeAll(text.utf8)
      try file.synchronize()
    } catch {
      temporary.removeFile()
      throw error
    }
    try check(rename(temporary.string, string))
    // Syncing the directory makes the rename durable. Not every file system supports that, so this is best
    // effort.
    let directory = try? FileDescriptor.open(
      removingLastComponent(), .readOnly, options: [.directory, .closeOnExec])
    try? directory?.synchronize()
    try? directory?.close()
  }
}
