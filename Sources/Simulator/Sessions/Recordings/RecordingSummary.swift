import Engine
import Platform

/// What a list shows of a recording. Nothing is simulated or validated, so errors only surface later.
package struct RecordingSummary: Equatable, Sendable {
  /// The name that the learner gave it, or else that of its lesson, system or drill.
  package let title: String
  /// The system's name, or nil for an incident or an interview.
  package let system: String?
  /// The ID of the lesson or the challenge, if any.
  package let lesson: String?
  /// The ID of the step at which it ends, if it has a lesson.
  package let step: String?
  /// The ID of the lesson that this free play was opened from, if any.
  package let originLesson: String?
  /// It's empty if the learner only read. A file that isn't a sitting has one, its last run.
  package let attempts: [AttemptSummary]
  /// The simulated time at which the last run ends.
  package let end: Instant
  /// What came of the last attempt that was played, if the recording says.
  package let outcome: String?
  /// Whether it's free play in which nobody made a move, wrote a note or gave anything a name.
  package let isIdle: Bool
  package let noteCount: Int
  /// See `Recording.resumeNote`.
  package let resumeNote: String?

  /// Returns nil if the file can't be read, isn't a recording, or has nothing in it yet.
  package init?(reading path: String) {
    guard let bytes = try? TextFile.bytes(of: path) else { return nil }
    self.init(bytes)
  }

  package init?(_ bytes: [UInt8]) {
    var lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)[...]
    if lines.last.map(RecordingText.isWhole) == false { lines.removeLast() }
    guard RecordingText.headerIndex(in: lines.lazy.map { String(decoding: $0, as: UTF8.self) }) != nil else {
      return nil
    }
    func argument(of keyword: String) -> String? {
      let prefix = Array("\(keyword) ".utf8)
      return lines.last { $0.starts(with: prefix) }.flatMap {
        Self.reader($0.dropFirst(prefix.count))?.peek?.text
      }
    }
    let (sitting, system) = (argument(of: "sitting"), argument(of: "system"))
    guard let title = argument(of: "title") ?? sitting ?? system else { return nil }
    self.title = title
    self.system = system
    lesson = argument(of: "lesson")
    originLesson = argument(of: "+from")
    step = lesson.flatMap { argument(of: "lesson \($0) step") }
    attempts = sitting == nil ? [Self.savedRun] : Self.attempts(in: lines)
    end = system == nil ? .zero : lines.reversed().lazy.compactMap(Self.reachedTime).first ?? .zero
    outcome = attempts.last { !$0.isWatched }.flatMap { Self.outcome(of: $0.number, in: lines) }
    let resume: ArraySlice<UInt8>? = lines.last {
      $0.starts(with: RecordingText.resumePrefix.utf8) || $0.starts(with: "run ".utf8)
    }
    resumeNote = resume.flatMap { Self.words(after: String(RecordingText.resumePrefix.dropLast()), in: $0) }
      .map {
        String(decoding: $0, as: UTF8.self)
      }
    noteCount = lines.count { $0.starts(with: RunNote.prefix.utf8) }
    isIdle =
      lesson == nil && attempts.allSatisfy { $0.detail == AttemptSummary.noMoves }
      && argument(of: "title") == nil && noteCount == 0
      && !lines.contains { Self.words(after: "bookmark", in: $0) != nil }
  }

  /// Returns what a search can find in a file: its notes, its outcomes, its bookmarks and its requests.
  package static func searchTexts(reading path: String) -> (notes: [String], others: [String]) {
    let lines = ((try? TextFile.bytes(of: path)) ?? []).split(separator: UInt8(ascii: "\n"))
    let others = lines.compactMap { line in
      line.starts(with: AttemptSummary.outcomePrefix.utf8)
        ? line.drop { $0 != UInt8(ascii: "\"") }
        : words(after: "bookmark", in: line) ?? words(after: "op", in: line)
    }
    return (
      lines.compactMap { RunNote(line: $0)?.text },
      Set(others).map { escapingControls(String(decoding: $0, as: UTF8.self)) }.sorted()
    )
  }

  /// Returns the rest of a line that has a keyword, with or without a time before it.
  private static func words(after keyword: String, in line: ArraySlice<UInt8>) -> ArraySlice<UInt8>? {
    let isTimed = line.first.map((UInt8(ascii: "0")...UInt8(ascii: "9")).contains) ?? false
    let rest = isTimed ? line.drop { $0 != UInt8(ascii: " ") }.dropFirst() : line
    return rest.starts(with: keyword.utf8) ? rest.dropFirst(keyword.utf8.count) : nil
  }

  private static func outcome(of number: Int, in lines: ArraySlice<ArraySlice<UInt8>>) -> String? {
    let report = Array("\(AttemptSummary.keyword) \(number) ".utf8)
    let prefix = Array("\(AttemptSummary.outcomePrefix)\(number) ".utf8)
    let line = lines.last { $0.starts(with: report) || $0.starts(with: prefix) }
    guard let line, line.starts(with: prefix) else { return nil }
    return reader(line.dropFirst(prefix.count))?.peek?.text
  }

  /// The only attempt of a file that holds one run, such as a failed test's.
  package static let savedRun = AttemptSummary(number: 1, result: .played, title: "A saved run", detail: "")

  /// A few words, such as `3 goals, 5 attempts` or `2 notes, 1 partition`.
  package var line: String { noteCount == 0 ? tally : "\(counted(noteCount, "note")), \(tally)" }

  private var tally: String {
    if lesson == nil, attempts.count == 1, !attempts[0].detail.isEmpty { return attempts[0].detail }
    let goalCount = lesson == nil ? 0 : Set(attempts.filter { $0.result == .won }.map(\.title)).count
    let watchedCount = attempts.count(where: \.isWatched)
    var parts = goalCount > 0 ? [counted(goalCount, "goal")] : []
    if attempts.count > watchedCount || attempts.isEmpty {
      parts.append(counted(attempts.count - watchedCount, "attempt"))
    }
    if watchedCount > 0 { parts.append("\(counted(watchedCount, "run")) watched") }
    return parts.joined(separator: ", ")
  }

  /// Gives a recording another title. It only adds a line, so it's safe while the sitting goes on.
  package static func rename(_ path: String, to title: String) throws(TextFileError) {
    let bytes = try TextFile.bytes(of: path)
    let end = bytes.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
    guard end > 0 else { throw .cannotWrite(path, reason: "it isn't a recording") }
    do {
      // A line that was cut off has to stay last, or it would pass for a whole one.
      let file = try FileDescriptor.open(path, .writeOnly, options: end == bytes.count ? .append : [])
      defer { try? file.close() }
      try file.seek(offset: Int64(end), from: .start)
      try file.writeAll(Array("\(RecordingText.titleLine(title))\n".utf8) + bytes[end...])
    } catch { throw .cannotWrite(path, reason: "\(error)") }
  }

  static func reader(_ line: ArraySlice<UInt8>) -> TokenReader? {
    try? TokenReader(
      escapingControls(String(decoding: line.prefix { $0 != UInt8(ascii: "\r") }, as: UTF8.self)),
      isStored: true)
  }

  private static func attempts(in lines: ArraySlice<ArraySlice<UInt8>>) -> [AttemptSummary] {
    let prefix = Array("\(AttemptSummary.keyword) ".utf8)
    var attempts: [AttemptSummary] = []
    var laterNumber: ArraySlice<UInt8>?
    for line in lines.reversed() where line.starts(with: prefix) {
      let rest = line.dropFirst(prefix.count)
      let number = rest.prefix { $0 != UInt8(ascii: " ") }
      guard number != laterNumber, var reader = reader(rest) else { continue }
      if RecordedAttempt.withdrawnNumber(reader) != nil { laterNumber = number }
      guard let attempt = try? AttemptSummary(&reader) else { continue }
      attempts.append(attempt)
      laterNumber = number
    }
    return attempts.reversed()
  }

  /// Returns the timestamp of a line, if it has one. Bookmarks are ignored, since they can be in the past.
  private static func reachedTime(in line: ArraySlice<UInt8>) -> Instant? {
    guard var reader = reader(line), let position = try? reader.position() else { return nil }
    return reader.take(word: "bookmark") ? nil : position.instant
  }
}
