import Conditions
import Documents
import Engine
import Lessons
import Sessions

extension Alert {
  /// Parses an `.alert.md` file.
  init(parsing text: String, systems: Catalog) throws(Diagnostic) {
    let document = try ProseDocument(parsing: text, extraKeys: ["causes"])
    id = document.header.id
    title = document.header.title
    causes = try document.list("causes")
    let service = try document.section("service").fence("scenario")
    var reader = ScenarioReader(systems: systems, line: service.line)
    for line in service.lines { try reader.read(line.text, line: line.number) }
    let scenario = try reader.finish()
    guard !scenario.roster.clients.isEmpty else {
      throw Diagnostic(line: service.line, column: 1, "add a client, which sends the operator's requests")
    }
    self.scenario = scenario
    page = try document.section("page").text
    firing = try document.section("page").fence("firing").condition(in: scenario)
    goal = try document.section("goal").text
    recovered = try document.section("goal").fence("recovered").condition(in: scenario)
    advice = try document.section("advice").items
    triggers = try document.section("triggers").labeledItems().map { DiagnosisOption(id: $0, text: $1) }
    sustainers = try document.section("sustainers").labeledItems().map { DiagnosisOption(id: $0, text: $1) }
    var pool: [Timeline] = []
    for fence in try document.section("changes").fences { pool.append(try Timeline(fence, in: scenario)) }
    innocentChanges = pool
  }
}

extension Incident {
  private static let extraKeys = ["alert", "lessons", "origin", "trigger", "sustainer"]
  private static let innocentChangeCount = 5

  /// Returns the ids of an `.incident.md` file's incident and of its alert.
  static func ids(in text: String) throws(Diagnostic) -> (incident: String, alert: String) {
    let document = try ProseDocument(parsing: text, extraKeys: extraKeys)
    return (document.header.id, try document.list("alert")[0])
  }

  /// Parses an `.incident.md` file, with the details that `seed` picks.
  init(parsing template: String, at path: String, alert: Alert, seed: UInt64) throws(Diagnostic) {
    let text = try Self.substitutingVariables(in: template, seed: seed)
    let document = try ProseDocument(parsing: text, extraKeys: Self.extraKeys)
    self.path = path
    self.alert = alert
    self.seed = seed
    id = document.header.id
    title = document.header.title
    lessons = try document.list("lessons")
    story = try document.section("story").prose

    let nodes = alert.scenario.roster.nodes
    let origins = try document.list("origin", among: nodes)
    let triggers = try document.list("trigger", among: alert.triggers.map(\.id))
    let sustainers = try document.list("sustainer", among: alert.sustainers.map(\.id))
    truth = Diagnosis(origin: origins[0], trigger: triggers[0], sustainer: sustainers[0])
    accepted = (origins, triggers, sustainers)
    chain = try document.section("chain").labeledItems(among: nodes).map { (service: $0, text: $1) }

    best = try Response(document.section("best"))
    var responses: [Response] = []
    for section in document.sections where section.id.hasPrefix("tempting") {
      responses.append(try Response(section))
    }
    tempting = responses

    // This stream ignores the cause, so the timing and the innocent changes say nothing about it.
    var random = Random(seed: seed, stream: "background of \(alert.id)")
    let start = Instant.zero + .seconds(45 + Int(random.below(16)))
    let fault = try document.section("fault")
    faultLine = fault.line
    var timelines = [(try Timeline(fault.fence("timeline"), in: alert.scenario), start)]
    var pool = alert.innocentChanges
    for _ in 0..<min(Self.innocentChangeCount, pool.count) {
      let timeline = pool.remove(at: random.integer(below: pool.count))
      // A change that has real effects needs time to finish.
      let offset = Int(random.below(timeline.commands.isEmpty ? 36 : 10)) - 30
      timelines.append((timeline, start + .seconds(offset)))
    }
    var scenario = alert.scenario
    scenario.seed = seed
    scenario.script = sortedByPosition(scenario.script + timelines.flatMap { $0.script(from: $1) })
    self.scenario = scenario
    triggerTime = start
    changes = timelines.flatMap { $0.changes(from: $1) }.sorted { ($0.time, $0.text) < ($1.time, $1.text) }
  }

  /// Replaces each `{name}` with a value from the `vary` fence, whose lines look like `a b: 1 2 | 3 4`.
  private static func substitutingVariables(in template: String, seed: UInt64) throws(Diagnostic) -> String {
    let fences = try ProseDocument(parsing: template, extraKeys: extraKeys).sections.flatMap(\.fences)
    var random = Random(seed: seed, stream: "variables")
    var text = template
    for line in fences.filter({ $0.kind == "vary" }).flatMap(\.filledLines) {
      let halves = line.text.split(separator: ":", maxSplits: 1)
      let names = halves.first?.split(separator: " ") ?? []
      let options = halves.dropFirst().flatMap { $0.split(separator: "|") }.map { $0.split(separator: " ") }
      guard !options.isEmpty, options.allSatisfy({ $0.count == names.count }) else {
        throw Diagnostic(
          line: line.number, column: 1, "give each name a value in each option, as in a b: 1 2 | 3 4")
      }
      for (name, value) in zip(names, random.element(of: options)) {
        text = text.replacing("{\(name)}", with: value)
      }
    }
    return text
  }
}

extension Response {
  fileprivate init(_ section: ProseDocument.Section) throws(Diagnostic) {
    var moves: [TimedAction] = []
    for line in try section.fence("moves").filledLines {
      let (second, action) = try splitTime(from: line)
      guard second >= moves.last?.second ?? 0 else {
        throw Diagnostic(line: line.number, column: 1, "list the moves in order, from 0s (the page) on")
      }
      moves.append(TimedAction(second: second, action: action))
    }
    self.init(title: section.title, moves: moves, explanation: section.text, line: section.line)
  }
}

/// Commands and entries for the list of changes, timed in seconds from some starting point.
struct Timeline: Sendable {
  private(set) var commands: [(second: Int, command: Command)] = []
  private var entries: [(second: Int, text: String)] = []

  fileprivate init(_ fence: ProseDocument.Fence, in scenario: Scenario) throws(Diagnostic) {
    let parser = CommandText(roster: scenario.roster, schema: scenario.system.schema)
    let marker = "change "
    for line in fence.filledLines {
      let (second, rest) = try splitTime(from: line)
      if rest.hasPrefix(marker) {
        entries.append((second, String(rest.dropFirst(marker.count))))
      } else {
        let column = line.text.count - rest.count + 1
        commands.append((second, try parser.parse(rest, at: line.number, column: column)))
      }
    }
  }

  fileprivate func script(from start: Instant) -> [Timed<Command>] {
    commands.map { Timed(Position(max(.zero, start + .seconds($0.second))), $0.command) }
  }

  func changes(from start: Instant) -> [Change] {
    entries.map { Change(time: max(.zero, start + .seconds($0.second)), text: $0.text) }
  }
}

/// Splits a line such as `-5s crash web1` into its seconds and the rest.
private func splitTime(from line: (number: Int, text: String)) throws(Diagnostic) -> (Int, String) {
  let words = line.text.split(separator: " ")
  guard words.count > 1, words[0].hasSuffix("s"), let second = Int(words[0].dropLast()),
    (-45...600).contains(second)
  else {
    throw Diagnostic(
      line: line.number, column: 1, "write whole seconds from -45s to 600s, and then what happens")
  }
  return (second, words.dropFirst().joined(separator: " "))
}

private func require(_ word: String, among known: [String]?, line: Int) throws(Diagnostic) {
  guard let known, !known.contains(word) else { return }
  throw Diagnostic(line: line, column: 1, "expected \(alternatives(known)), found \(quotedForMessage(word))")
}

extension ProseDocument {
  /// Returns the words of a key in the front matter. There's at least one.
  fileprivate func list(_ key: String, among known: [String]? = nil) throws(Diagnostic) -> [String] {
    let words = (fields[key] ?? "").split { $0 == " " || $0 == "," }.map(String.init)
    guard !words.isEmpty else { throw Diagnostic(line: 1, column: 1, "the front matter has no \"\(key)\"") }
    for word in words { try require(word, among: known, line: 1) }
    return words
  }
}

extension ProseDocument.Section {
  fileprivate var text: String {
    prose.compactMap { if case .text(let text) = $0, !text.isEmpty { text } else { nil } }
      .joined(separator: " ")
  }

  fileprivate var items: [String] { prose.compactMap { if case .item(let text) = $0 { text } else { nil } } }

  /// Returns the items of a list like `- label: Text`. There's at least one.
  fileprivate func labeledItems(among known: [String]? = nil) throws(Diagnostic) -> [(String, String)] {
    let pairs = items.map { $0.split(separator: ": ", maxSplits: 1).map(String.init) }
    guard !pairs.isEmpty, pairs.allSatisfy({ $0.count == 2 }) else {
      throw Diagnostic(line: line, column: 1, "this section needs a list whose items look like - name: Text")
    }
    for pair in pairs { try require(pair[0], among: known, line: line) }
    return pairs.map { ($0[0], $0[1]) }
  }
}

extension ProseDocument.Fence {
  fileprivate var filledLines: [(number: Int, text: String)] {
    lines.filter { !$0.text.allSatisfy(\.isWhitespace) && !$0.text.hasPrefix("#") }
  }

  fileprivate func condition(in scenario: Scenario) throws(Diagnostic) -> CheckedCondition {
    let text = filledLines.map(\.text).joined(separator: " ")
    let expression = try ConditionText.parse(text, at: SourceLocation(line + 1, 1))
    let scope = ConditionScope(scenario.system.schema, roster: scenario.roster)
    let condition = try ConditionCheck.check(expression, in: scope)
    guard !condition.needsTrace else {
      throw Diagnostic(line: line + 1, column: 1, "this is checked once a second, so it can't look back")
    }
    return condition
  }
}
