import Engine

/// What someone wrote about an instant of a run. In a recording, it's a line such as:
/// ```
/// +note 1500ms "Can the old leader still commit?" moves=1 past=9f3c61d2a07be845 id=51c0e2a79b3d4f68
/// ```
/// It belongs to every run that has the same past, so its place in the file doesn't matter.
package struct RunNote: Equatable, Sendable {
  static let prefix: String = "+note "
  /// In characters, as for any caption.
  package static let maxLength: Int = 160
  package static let maxCount: Int = 500

  package let time: Instant
  /// What its copies in other recordings have in common. It's nil if it was written before notes had any.
  package var id: UInt64?
  /// It has no markup.
  package var text: String
  /// What the interface calls the view that was open.
  package var view: String?
  /// The name of the system's picture followed by its options, or nothing for the usual picture.
  package var picture: [String] = []
  /// How many moves had been made. More can follow at the same instant.
  private let moveCount: Int
  /// A hash of those moves, and of the scenario up to then.
  private let past: UInt64

  package init(_ text: String, atEndOf run: Run) {
    self.text = text
    time = run.end.instant
    moveCount = run.commands.count
    past = Self.past(of: run, upTo: time, moveCount: moveCount)
  }

  /// Parses what follows the prefix.
  init(_ reader: inout TokenReader) throws(Diagnostic) {
    time = try reader.position().instant
    text = String(RecordingText.storable(try reader.quotedString()).prefix(Self.maxLength))
    let fields = try RecordingFields(ending: &reader)
    moveCount = try fields.positiveNumber("moves") ?? 0
    past = try fields.hash("past")
    id = fields["id"] == nil ? nil : try fields.hash("id")
    view = fields["view"]
    picture = fields["shows"]?.split(separator: "+").map(String.init) ?? []
  }

  /// Fails unless the line is a valid note.
  package init?(line: ArraySlice<UInt8>) {
    guard line.starts(with: Self.prefix.utf8),
      var reader = RecordingSummary.reader(line.dropFirst(Self.prefix.utf8.count))
    else { return nil }
    try? self.init(&reader)
  }

  package var line: String {
    let words: [String?] = [
      Position(time).text, RecordingText.quoted(text), moveCount > 0 ? "moves=\(moveCount)" : nil,
      "past=\(RecordingText.digestText(past))", id.map { "id=\(RecordingText.digestText($0))" },
      view.map { "view=\($0)" },
      picture.isEmpty ? nil : "shows=" + picture.joined(separator: "+"),
    ]
    return Self.prefix + words.compactMap(\.self).joined(separator: " ")
  }

  /// Whether its line reads back as the same note. Any other line could make a recording unplayable.
  package var isStorable: Bool { RunNote(line: ArraySlice(line.utf8)) == self }

  /// Returns whether both are about the same instant of the same run, so that one replaces the other.
  package func hasPlace(of other: RunNote) -> Bool {
    time == other.time && moveCount == other.moveCount && past == other.past
  }

  /// Returns when it shows in a run, or nil if that has another past. The run may not have come that far.
  package func time(in run: Run) -> Instant? {
    let next = run.commands.dropFirst(moveCount).first?.position
    guard run.commands.count >= moveCount, next?.instant ?? time >= time,
      Self.past(of: run, upTo: time, moveCount: moveCount) == past
    else { return nil }
    // A note that announces a move was written over the picture from before it. That's the picture of the
    // instant before, unless something else happened in this one.
    let earlierMoves = run.commands.prefix(moveCount) + run.scenario.script
    let precedesMove = next == Position(time) && !earlierMoves.contains { $0.position.instant == time }
    return precedesMove && time > .zero ? time - .microseconds(1) : time
  }

  private static func past(of run: Run, upTo time: Instant, moveCount: Int) -> UInt64 {
    var scenario = run.scenario
    scenario.version = nil
    scenario.script.removeAll { $0.position.instant > time }
    let printer = CommandText(roster: scenario.roster)
    let moves = run.commands.prefix(moveCount).map { RecordingText.line(.command($0), in: printer) }
    return Digest(lines: ScenarioText.print(scenario) + moves).value
  }

  /// Returns a recording in which some notes have become others, with none of the old text left. Any note
  /// that's in neither list stays.
  package static func replacing(_ old: [RunNote], with new: [RunNote], in recording: [UInt8]) -> [UInt8] {
    let added = new.filter { !old.contains($0) }
    let outdated = old.filter { !new.contains($0) } + added
    let newline = UInt8(ascii: "\n")
    var lines = recording.split(separator: newline, omittingEmptySubsequences: false)
    lines.removeAll { line in RunNote(line: line).map { outdated.contains(where: $0.hasPlace) } ?? false }
    // Right after the header, they can be read even if the file is damaged or cut off further down.
    let header = RecordingText.headerIndex(in: lines.lazy.map { String(decoding: $0, as: UTF8.self) }) ?? 0
    lines.insert(contentsOf: added.map { ArraySlice($0.line.utf8) }, at: header + 1)
    return Array(lines.joined(separator: [newline]))
  }
}
