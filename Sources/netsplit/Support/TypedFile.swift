import Console
import Sessions

/// A file that someone wrote by hand, such as a scenario, a script, an assignment or a roster.
enum TypedFile {
  static let maxLineBytes: Int = 65_536

  /// Reads one, and refuses an overlong line before any parser spends time on it.
  ///
  /// - Throws: An exit code, after printing what's wrong.
  static func read(_ path: String, waitsForWriter: Bool = false, dropsJoiners: Bool = false) throws
    -> TextFile
  {
    let file = try readTextFile(path, waitsForWriter: waitsForWriter, dropsJoiners: dropsJoiners)
    // A recording can have longer lines, and the caller has better advice for one.
    guard RecordingText.headerIndex(in: file.lines) == nil,
      let index = file.lines.firstIndex(where: { $0.utf8.count > maxLineBytes })
    else { return file }
    throw ExitStatus.badInput.error(
      withLocation:
        "\(printablePath(path)):\(index + 1):1: the line has \(file.lines[index].utf8.count) bytes; "
        + "the limit is \(maxLineBytes)")
  }
}
