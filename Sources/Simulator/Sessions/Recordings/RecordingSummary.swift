import Engine

/// A recording's system, lesson and end time, for display in menus.
///
/// Only the head and tail of the file are read, so the cost doesn't depend on its length. The recording isn't
/// validated; any errors surface when it's opened.
package struct RecordingSummary: Equatable, Sendable {
  package let system: String
  /// The lesson's ID, or nil for free play.
  package let lesson: String?
  /// The simulated time at which the last run ends.
  package let end: Instant

  /// Returns nil if the file can't be read, isn't a recording, or has no run yet.
  package init?(reading path: String) {
    guard let head = try? TextFile(readingHeadOf: path), let tail = try? TextFile(readingTailOf: path),
      head.lines.first?.hasPrefix("netsplit recording ") == true,
      let system = Self.name(after: "system", in: head)
    else { return nil }
    self.system = system
    lesson = Self.name(after: "lesson", in: head)
    let completeLines = tail.lines.dropLast(tail.hasPartialLastLine ? 1 : 0)
    end = completeLines.reversed().lazy.compactMap(Self.reachedTime).first ?? .zero
  }

  /// Returns the second word of the first line that starts with `keyword`.
  private static func name(after keyword: String, in file: TextFile) -> String? {
    let prefix = keyword + " "
    let line = file.lines.dropLast(file.hasPartialLastLine ? 1 : 0).first { $0.hasPrefix(prefix) }
    return line?.split(separator: " ").dropFirst().first.map(String.init)
  }

  /// Returns the timestamp of a line, if it has one. Bookmarks are ignored, since they can be in the past.
  private static func reachedTime(in line: String) -> Instant? {
    guard var reader = try? TokenReader(line, line: 1), let position = try? reader.position() else {
      return nil
    }
    return reader.take(word: "bookmark") ? nil : position.instant
  }
}
