import Lessons
import Platform
import Sessions

/// The rule for every file that holds someone's work: if we can't read it, we keep it, say so, and carry on.
/// This is for what's wrong with its contents, so rule out an `AccessProblem` first.
package struct UnreadableFile: Sendable {
  /// Where the file is now. If this is nil, it couldn't be moved, and nothing may be written in its place.
  package let backupPath: String?
  /// Tells the user what's wrong, and where the file went.
  package let notice: String

  /// Moves a file out of the way, so that a new one can take its place.
  ///
  /// - Parameters:
  ///   - path: The file.
  ///   - subject: What it holds, as the start of a sentence, such as "Your progress".
  ///   - problem: Why it can't be read, including its path and line.
  package static func setAside(_ path: String, holding subject: String, because problem: String) -> Self {
    let backup = unusedBackupPath(for: path)
    let isMoved =
      !failsToLoad(path) && (try? FileManager.default.moveItem(atPath: path, toPath: backup)) != nil
    let resolution = isMoved ? "was kept as \(printablePath(backup))" : "won't be overwritten"
    return Self(
      backupPath: isMoved ? backup : nil,
      notice: "\(subject) couldn't be read (\(problem)). The file \(resolution).")
  }

  /// Whether we can't get at the file's bytes, as on a failing network drive. They may well be fine.
  private static func failsToLoad(_ path: String) -> Bool {
    guard FilePath(path).metadata?.isRegularFile != false else { return false }
    do { _ = try TextFile.bytes(of: path) } catch {
      if case .cannotOpen = error { return true }
    }
    return false
  }
}

extension VersionedJSON {
  /// Says that a file is from a newer release, or returns nil if it isn't. Such a file must stay as it is.
  ///
  /// - Parameter subject: What the file holds, as the start of a sentence, such as "Your progress".
  static func upgradeNotice(for path: String, holding subject: String) -> String? {
    guard isFromNewerRelease(at: path) else { return nil }
    return "\(subject) is from a newer netsplit, so it won't be read or changed until you upgrade. "
      + "It's in \(printablePath(path))."
  }
}

/// Returns the first of `progress.kept`, `progress.kept-2` and so on that doesn't exist.
func unusedBackupPath(for path: String) -> String { unusedPath(path + ".kept", suffix: "") }

/// Copies a file that's about to lose something. Returns the path of the copy, or nil on failure.
func copyToBackup(_ path: String) -> String? {
  let backup = unusedBackupPath(for: path)
  // A copy of a link would change along with the original.
  let source = FilePath(path).isSymbolicLink ? FilePath(path).resolvingSymlinks().string : path
  guard (try? FileManager.default.copyItem(atPath: source, toPath: backup)) != nil else { return nil }
  // A link could lead to a file that the folder's owner isn't allowed to read.
  if source == path { FilePath(backup).inheritOwner() }
  return backup
}

/// Combines messages, so that one problem doesn't hide another. Returns nil if there are none.
func joinedNotices(_ notices: String?...) -> String? {
  let present = notices.compactMap(\.self)
  return present.isEmpty ? nil : present.joined(separator: " ")
}
