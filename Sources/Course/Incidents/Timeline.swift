import Documents
import Engine
import Sessions

/// Commands, log lines and entries for the list of changes, timed in seconds from some starting point.
struct Timeline: Equatable, Sendable {
  enum Event: Equatable, Sendable {
    case command(Command)
    case change(String, diff: [String])
    case log(service: String, text: String)
  }

  struct Entry: Equatable, Sendable {
    let second: Int
    var event: Event

    fileprivate func time(from start: Instant) -> Instant { max(.zero, start + .seconds(second)) }
  }

  var entries: [Entry] = []

  var seconds: [Int] { entries.map(\.second) }

  func script(from start: Instant) -> [Timed<Command>] {
    entries.compactMap { entry in
      guard case .command(let command) = entry.event else { return nil }
      return Timed(Position(entry.time(from: start)), command)
    }
  }

  func changes(from start: Instant) -> [Change] {
    entries.compactMap { entry in
      guard case .change(let text, let diff) = entry.event else { return nil }
      return Change(time: entry.time(from: start), text: text, diff: diff)
    }
  }

  func logLines(from start: Instant) -> [IncidentLogLine] {
    entries.compactMap { entry in
      guard case .log(let service, let text) = entry.event else { return nil }
      return IncidentLogLine(time: entry.time(from: start), service: service, text: text)
    }
  }
}

extension Timeline {
  /// - Parameter earliest: The lowest number of seconds that a line can have.
  init(_ fence: ProseDocument.Fence, in scenario: Scenario, earliest: Int = -45) throws(Diagnostic) {
    self.init()
    let parser = CommandText(roster: scenario.roster, schema: scenario.system.schema)
    // A change's diff can have a comment of its own, which is indented like the rest.
    for line in fence.lines where !line.text.trimmed.isEmpty && !line.text.hasPrefix("#") {
      if line.text.indent > 0, case .change(let text, let diff)? = entries.last?.event {
        let row = line.text.trimmed
        let margin = row.hasPrefix("+") || row.hasPrefix("-") ? "" : "  "
        entries[entries.count - 1].event = .change(text, diff: diff + [margin + row])
        continue
      }
      if line.text.isBlankOrComment { continue }
      let (second, words) = try splitTime(from: line, earliest: earliest)
      let event: Event
      if words[0].spells("change"), words.count > 1 {
        event = .change(words.dropFirst().joined(separator: " "), diff: [])
      } else if words[0].spells("log"), words.count > 2 {
        let service = scenario.roster.nodes.spelling(of: words[1]) ?? words[1]
        try require(service, among: scenario.roster.nodes, line: line.number)
        event = .log(service: service, text: words.dropFirst(2).joined(separator: " "))
      } else {
        let column = line.text.words.suffix(words.count).first?.column ?? 1
        let command = String(line.text.dropFirst(column - 1))
        event = .command(try parser.parse(command, at: line.number, column: column))
      }
      entries.append(Entry(second: second, event: event))
    }
  }
}
