import Foundation

// These parsers follow each format's own rules and share no code with the exporters.

/// Thrown when a text breaks one of its format's rules.
enum BrokenRule: Error, Equatable {
  case syntax(String)
  case controlCharacter, empty, tooLarge
  case unknownParticipant, unescapedText
  case missingOwnHost, skippedTick, unknownEvent, notTransitive
  case missingKey, unsorted, overlappingSlices, unpaired, detachedFlow, unnamedProcess
}

private func require(_ condition: Bool, else rule: BrokenRule) throws {
  if !condition { throw rule }
}

private func lines(of text: String) throws -> [String] {
  let breaks: Set<Unicode.GeneralCategory> = [.control, .lineSeparator, .paragraphSeparator]
  let unusual = text.unicodeScalars.filter { $0 != "\n" && !(" "..."~").contains($0) }
  try require(!unusual.contains { breaks.contains($0.properties.generalCategory) }, else: .controlCharacter)
  return text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).dropLast()
    .map { String(decoding: $0, as: UTF8.self) }
}

extension NSRegularExpression {
  /// Returns the groups of the first match. This is many times faster than `Regex` in a debug build.
  fileprivate func groups(in text: String) -> [String]? {
    let text = NSString(string: text)
    let whole = NSRange(location: 0, length: text.length)
    guard let match = firstMatch(in: text.substring(with: whole), range: whole) else { return nil }
    return (1..<match.numberOfRanges).map { text.substring(with: match.range(at: $0)) }
  }
}

/// A valid Mermaid sequence diagram, in the subset of the syntax that netsplit writes.
struct ParsedMermaid {
  struct Row {
    /// The names of an arrow's sender and receiver, or of the participants under a note.
    let names: [String]
    /// The arrow, or nil for a note.
    let arrow: String?
    /// The label as it's displayed.
    let label: String
  }

  private(set) var rows: [Row] = []
  private(set) var actors: [String] = []
  private var names: [String: String] = [:]

  var arrows: [Row] { rows.filter { $0.arrow != nil } }

  init(_ text: String) throws {
    let title = try NSRegularExpression(pattern: #"^ *title (.+)$"#)
    let participant = try NSRegularExpression(pattern: #"^ *(participant|actor) ([a-z]+\d+) as (.+)$"#)
    let arrow = try NSRegularExpression(pattern: #"^ *(\w+)(--?(?:>>|x))(\w+): (.+)$"#)
    let note = try NSRegularExpression(pattern: #"^ *Note over (\w+(?:,\w+)?): (.+)$"#)
    let lines = try lines(of: text)
    try require(text.utf16.count <= 50_000, else: .tooLarge)
    try require(lines.first == "sequenceDiagram", else: .syntax("header"))
    for line in lines.dropFirst() {
      if let groups = arrow.groups(in: line) {
        try addRow(over: [groups[0], groups[2]], arrow: groups[1], label: groups[3])
      } else if let groups = note.groups(in: line) {
        try addRow(over: groups[0].components(separatedBy: ","), arrow: nil, label: groups[1])
      } else if let groups = participant.groups(in: line) {
        names[groups[1]] = try Self.decode(groups[2])
        if groups[0] == "actor" { actors.append(groups[2]) }
      } else if let groups = title.groups(in: line) {
        _ = try Self.decode(groups[0])
      } else {
        throw BrokenRule.syntax(line)
      }
    }
  }

  private mutating func addRow(over identifiers: [String], arrow: String?, label: String) throws {
    let names = identifiers.compactMap { self.names[$0] }
    try require(names.count == identifiers.count, else: .unknownParticipant)
    rows.append(Row(names: names, arrow: arrow, label: try Self.decode(label)))
  }

  /// Replaces the entity codes in a label, and checks that nothing else in it has a special meaning.
  private static func decode(_ label: String) throws -> String {
    let trap = #"(?i)\bend\b|%%|\$\$|[<&`]|:\S*#"#
    let text = label.replacingOccurrences(of: "<br/>", with: " ")
    try require(text.range(of: trap, options: .regularExpression) == nil, else: .unescapedText)
    let pieces = text.components(separatedBy: "#")
    try require(!pieces[0].contains(";"), else: .unescapedText)
    return try pieces.dropFirst().reduce(pieces[0]) { result, piece in
      let parts = piece.components(separatedBy: ";")
      guard parts.count == 2, let scalar = UInt32(parts[0]).flatMap(Unicode.Scalar.init) else {
        throw BrokenRule.unescapedText
      }
      return result + String(scalar) + parts[1]
    }
  }
}

/// A valid ShiViz log, read with the pattern in its own first line.
///
/// Besides the rules that ShiViz enforces, the clocks have to be transitive.
struct ParsedShiViz {
  struct Event {
    let host: String
    let clock: [String: Int]
    let text: String

    /// Returns whether this event's clock is at least the other's, for every host.
    func knows(_ other: Event) -> Bool { other.clock.allSatisfy { clock[$0.key, default: 0] >= $0.value } }
  }

  private(set) var events: [Event] = []

  init(_ text: String) throws {
    let lines = try lines(of: text)
    try require(lines.count >= 2 && lines[1].isEmpty, else: .syntax("header"))
    // JavaScript accepts a bare brace, but ICU doesn't.
    let source = lines[0].replacingOccurrences(of: "{.*}", with: #"\{.*\}"#)
    let pattern = try NSRegularExpression(pattern: "^\(source)$")
    for start in stride(from: 2, to: lines.count, by: 2) {
      let entry = lines[start...].prefix(2).joined(separator: "\n")
      guard let groups = pattern.groups(in: entry), groups.count >= 3,
        let clock = try? JSONDecoder().decode([String: Int].self, from: Data(groups[1].utf8))
      else { throw BrokenRule.syntax(entry) }
      events.append(Event(host: groups[0], clock: clock, text: groups[groups.count - 1]))
    }
    try require(!events.isEmpty, else: .empty)
    try require(events.count <= 5_000, else: .tooLarge)
    try checkClocks()
  }

  private func checkClocks() throws {
    var histories: [String: [Event]] = [:]
    for event in events {
      guard let count = event.clock[event.host] else { throw BrokenRule.missingOwnHost }
      let previous = histories[event.host]?.last
      try require(count == (previous?.clock[event.host] ?? 0) + 1, else: .skippedTick)
      try require(previous.map(event.knows) ?? true, else: .notTransitive)
      histories[event.host, default: []].append(event)
    }
    for event in events {
      for (host, count) in event.clock where count != 0 {
        guard let history = histories[host], history.indices.contains(count - 1) else {
          throw BrokenRule.unknownEvent
        }
        try require(event.knows(history[count - 1]), else: .notTransitive)
      }
    }
  }
}

/// A valid Chrome JSON trace, with the restrictions that Perfetto adds.
struct ParsedPerfetto {
  struct Record: Decodable {
    struct Arguments: Decodable {
      let name: String?
      let status: String?
      let epoch: Int?
    }

    let name: String
    let ph: String
    let ts: Int
    let pid: Int
    let tid: Int
    let cat: String?
    let dur: Int?
    let id: Int?
    let id2: [String: String]?
    let bp: String?
    let args: Arguments?

    /// What pairs this record with another. A span needs a local ID to be shown with its process.
    var key: String? { ph == "b" || ph == "e" ? id2?["local"].map { "\(pid) \($0)" } : id.map(String.init) }
  }

  /// The two ends of a span or a flow.
  typealias Pair = (start: Record, end: Record)

  private struct File: Decodable { let traceEvents: [Record] }

  let records: [Record]
  private(set) var processNames: [Int: String] = [:]
  private(set) var spans: [Pair] = []
  private(set) var flows: [Pair] = []

  init(_ text: String) throws {
    _ = try lines(of: text)
    do {
      records = try JSONDecoder().decode(File.self, from: Data(text.utf8)).traceEvents
    } catch DecodingError.keyNotFound {
      throw BrokenRule.missingKey
    } catch {
      throw BrokenRule.syntax("JSON")
    }
    for record in records where record.ph == "M" && record.name == "process_name" {
      processNames[record.pid] = record.args?.name
    }
    try require(records.allSatisfy { processNames[$0.pid] != nil }, else: .unnamedProcess)
    for thread in Dictionary(grouping: records, by: { [$0.pid, $0.tid] }).values { try Self.check(thread) }
    spans = try pairs(from: "b", to: "e")
    flows = try pairs(from: "s", to: "f")
  }

  func slices(_ category: String) -> [Record] { records.filter { $0.ph == "X" && $0.cat == category } }

  /// Checks that a thread's records are sorted, that its slices nest, and that its flows touch a slice.
  private static func check(_ thread: [Record]) throws {
    try require(zip(thread, thread.dropFirst()).allSatisfy { $0.ts <= $1.ts }, else: .unsorted)
    var openSliceEnds: [Int] = []
    for record in thread {
      openSliceEnds.removeAll { $0 <= record.ts }
      switch record.ph {
      case "X":
        guard let duration = record.dur, duration >= 1 else { throw BrokenRule.missingKey }
        try require(record.ts + duration <= openSliceEnds.last ?? .max, else: .overlappingSlices)
        openSliceEnds.append(record.ts + duration)
      case "s": try require(!openSliceEnds.isEmpty, else: .detachedFlow)
      case "f": try require(!openSliceEnds.isEmpty && record.bp == "e", else: .detachedFlow)
      case "M", "C", "b", "e": break
      default: throw BrokenRule.syntax(record.ph)
      }
    }
  }

  private func pairs(from startPhase: String, to endPhase: String) throws -> [Pair] {
    var open: [String: Record] = [:]
    var pairs: [Pair] = []
    for record in records where record.ph == startPhase || record.ph == endPhase {
      guard let id = record.key, record.cat != nil else { throw BrokenRule.missingKey }
      if record.ph == startPhase {
        try require(open.updateValue(record, forKey: id) == nil, else: .unpaired)
        continue
      }
      guard let start = open.removeValue(forKey: id) else { throw BrokenRule.unpaired }
      try require(start.name == record.name && start.cat == record.cat, else: .unpaired)
      try require(start.ts <= record.ts, else: .unsorted)
      pairs.append((start, record))
    }
    try require(open.isEmpty, else: .unpaired)
    return pairs
  }
}
