import Engine

extension Dashboard {
  /// A line of a log, which stands for any similar ones just before it.
  package struct LogEntry: Sendable {
    package let time: Instant
    package let text: String
    package let count: Int
    /// When the first of the similar lines was written.
    package let firstTime: Instant
  }
}

/// A server's log, which is only formatted when someone reads it.
struct ServiceLog: Sendable {
  private static let maxLineCount = 2_000
  /// How far apart two similar lines can be, and still be shown as one.
  private static let repeatGap = Duration.seconds(12)

  let lines: ChunkedArray<Shop.Telemetry.LogLine>
  let roster: Roster

  var entries: [Dashboard.LogEntry] {
    var entries: [(pattern: [Substring], entry: Dashboard.LogEntry)] = []
    for line in lines.suffix(Self.maxLineCount) {
      let text = text(of: line.text)
      let pattern = Self.pattern(of: text)
      let recent = entries.indices.reversed().prefix { line.time - entries[$0].entry.time <= Self.repeatGap }
      let earlier = recent.first { entries[$0].pattern == pattern }.map { entries.remove(at: $0).entry }
      let entry = Dashboard.LogEntry(
        time: line.time, text: text, count: (earlier?.count ?? 0) + 1,
        firstTime: earlier?.firstTime ?? line.time)
      entries.append((pattern, entry))
    }
    return entries.map(\.entry)
  }

  private func text(of note: Note) -> String {
    note.parts.map { part -> String in
      switch part {
      case .text(let text), .log(let text), .problem(let text): text
      case .value(.node(let node)): roster.name(node)
      case .value(let value): abbreviated(value)
      }
    }.joined()
  }

  /// Returns a line's words, without its counts and measurements. A number that names a version stays.
  private static func pattern(of text: String) -> [Substring] {
    let words = text.split(separator: " ")
    return zip([""] + words, words).compactMap { previous, word in
      let isAmount = word.first?.isLetter == false && !["config", "epoch", "map"].contains(previous)
      return isAmount ? nil : word
    }
  }
}
