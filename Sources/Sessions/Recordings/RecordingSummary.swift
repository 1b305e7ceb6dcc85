import Engine

/// What a recording is about and where it stops, for menus.
///
/// It reads only the two ends of the file, so its cost doesn't depend on the recording's length. It doesn't
/// validate the recording; errors come up when the file is opened.
package struct RecordingSummary: Equatable, Sendable {
  package let system: String
  /// The id of the lesson; nil for free play.
  package let lesson: String?
  /// The time at which the last run was left.
  package let end: Instant

  /// Returns nil if the file can't be read, isn't a recording, or has no run yet.
  package init?(reading path: String) {
    guard let head = try? TextFile(readingHeadOf: path), let tail = try? TextFile(readingTailOf: path),
      head.lines.first?.hasPrefix("netsplit recording ") == true,
      let system = Self.name(after: "system", in: head)
    else { return nil }
    self.system = system
    lesson = Self.name(after: "lesson", in: head)
    let wholeLines = tail.lines.dropLast(tail.isCut ? 1 : 0)
    end = wholeLines.reversed().lazy.compactMap(Self.playedTime).first ?? .zero
  }

  /// The second word of the first line that starts with `keyword`.
  private static func name(after keyword: String, in file: TextFile) -> String? {
    let prefix = keyword + " "
    let line = file.lines.dropLast(file.isCut ? 1 : 0).first { $0.hasPrefix(prefix) }
    return line?.split(separator: " ").dropFirst().first.map(String.init)
  }

  /// The time that a line shows the run has reached. A bookmark shows nothing, since it can be in the past.
  private static func playedTime(_ line: String) -> Instant? {
    guard var reader = try? TokenReader(line, line: 1), let position = try? reader.position() else {
      return nil
    }
    return reader.take(word: "bookmark") ? nil : position.instant
  }
}
