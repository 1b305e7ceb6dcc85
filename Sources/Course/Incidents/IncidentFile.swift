import Conditions
import Documents
import Engine
import Lessons
import Sessions

extension Alert {
  fileprivate static let ownSections = ["page", "goal", "service", "advice", "changes"]
  /// The sections that an incident can have even if it shares an alert.
  fileprivate static let extensibleSections = ["triggers", "sustainers", "action-NAME"]

  /// Parses an `.alert.md` file.
  init(parsing text: String, systems: Catalog) throws(Diagnostic) {
    let document = try ProseDocument(parsing: text, extraKeys: ["causes"])
    try document.requireSections(among: Self.ownSections + Self.extensibleSections)
    let causes = try document.list("causes", in: text)
    try self.init(document, title: document.header.title, causes: causes, systems: systems)
    source = text
  }

  fileprivate init(_ document: ProseDocument, title: String, causes: [String], systems: Catalog)
    throws(Diagnostic)
  {
    id = document.header.id
    self.title = title
    self.causes = causes
    let service = try document.section("service").fence("scenario")
    var reader = ScenarioReader(systems: systems, line: service.line)
    for line in service.lines { try reader.read(line.text, line: line.number) }
    let scenario = try reader.finish()
    try require(scenario.system.name, among: ["shop"], line: service.line)
    guard !scenario.roster.clients.isEmpty else {
      throw Diagnostic(line: service.line, column: 1, "add a client, which sends the operator's requests")
    }
    self.scenario = scenario
    page = try document.section("page").text
    firing = try document.section("page").fence("firing").condition(in: scenario)
    goal = try document.section("goal").text
    recovered = try document.section("goal").fence("recovered").condition(in: scenario)
    advice = document.sections("advice").flatMap(\.items)
    triggers = try document.section("triggers").options(after: [])
    sustainers = try document.section("sustainers").options(after: [])
    innocentChanges = try document.sections("changes").flatMap(\.fences).map { (fence) throws(Diagnostic) in
      try Timeline(fence, in: scenario)
    }
    additions = try document.actions(after: Runbook.Additions(), in: scenario)
  }

  /// Returns the alert with an incident's own options for the diagnosis.
  fileprivate func extended(by document: ProseDocument) throws(Diagnostic) -> Alert {
    var alert = self
    for section in document.sections("triggers") { alert.triggers = try section.options(after: triggers) }
    for section in document.sections("sustainers") {
      alert.sustainers = try section.options(after: sustainers)
    }
    return alert
  }
}

extension Incident {
  private static let extraKeys = ["alert", "lessons", "origin", "trigger", "sustainer"]
  private static let sections = [
    "fault", "chain", "best", "tempting-NAME", "handoff-NAME", "follow-up-NAME", "story",
  ]
  private static let innocentChangeCount = 5

  /// Returns the ids of an `.incident.md` file's incident and of its alert, unless it has its own.
  static func ids(in text: String) throws(Diagnostic) -> (incident: String, alert: String?) {
    let document = try ProseDocument(parsing: text, extraKeys: extraKeys)
    return (document.header.id, document.fields["alert"])
  }

  /// Parses an `.incident.md` file, with the details that `seed` picks.
  ///
  /// - Parameter shared: Its alert, or nil if that's in the same file.
  init(parsing template: String, at path: String, alert shared: Alert?, systems: Catalog, seed: UInt64)
    throws(Diagnostic)
  {
    let text = try Self.substitutingVariables(in: template, seed: seed)
    let document = try ProseDocument(parsing: text, extraKeys: Self.extraKeys)
    let (alert, additions) = try Self.setting(of: document, alert: shared, systems: systems)
    self.path = path
    documents = [template, shared?.source].compactMap(\.self)
    self.alert = alert
    self.additions = additions
    self.seed = seed
    id = document.header.id
    title = document.header.title
    lessons = document.fields["lessons"] == nil ? [] : try document.list("lessons", in: text)
    story = document.sections("story").first.map { ($0.title, $0.prose) }

    let nodes = alert.scenario.roster.nodes
    let origins = try document.list("origin", in: text, among: nodes)
    let triggers = try document.list("trigger", in: text, among: alert.triggers.map(\.id))
    let sustainers = try document.list("sustainer", in: text, among: alert.sustainers.map(\.id))
    truth = Diagnosis(origin: origins[0], trigger: triggers[0], sustainer: sustainers[0])
    accepted = (origins, triggers, sustainers)
    chain = try document.section("chain").labeledItems(among: nodes).map { (service: $0, text: $1) }

    let actions: [String] = Runbook(WorldDriver(alert.scenario).world, adding: additions).all.map(\.id)
    best = try Response(document.section("best"), actions: actions)
    tempting = try document.sections("tempting-NAME").map { (section) throws(Diagnostic) in
      try Response(section, actions: actions)
    }
    looseEnds = try document.sections("handoff-NAME").map { (section) throws(Diagnostic) in
      let flags = section.fences.first?.arguments ?? []
      for flag in flags { try require(flag, among: ["unsafe"], line: section.fences[0].line) }
      return LooseEnd(
        title: section.title, advice: section.text, isUnsafe: !flags.isEmpty,
        condition: try section.fences.first?.condition(in: alert.scenario))
    }
    var order = Random(seed: seed, stream: "follow-ups")
    followUps = order.permutation(
      of: try document.sections("follow-up-NAME").map { (section) throws(Diagnostic) in
        try FollowUp(section, in: alert.scenario)
      })

    let fault = try document.section("fault")
    faultLine = fault.line
    let (start, timelines) = try Self.schedule(of: fault, in: alert, seed: seed)
    var scenario = alert.scenario
    scenario.seed = seed
    scenario.script = sortedByPosition(scenario.script + timelines.flatMap { $0.script(from: $1) })
    self.scenario = scenario
    triggerTime = start
    changes = timelines.flatMap { $0.changes(from: $1) }.sorted { ($0.time, $0.text) < ($1.time, $1.text) }
    logLines = timelines.flatMap { $0.logLines(from: $1) }
  }

  /// Returns when the trigger comes, and everything that happens by itself, each with its starting point.
  private static func schedule(of fault: ProseDocument.Section, in alert: Alert, seed: UInt64)
    throws(Diagnostic) -> (Instant, [(Timeline, Instant)])
  {
    // This stream ignores the cause, so the timing and the innocent changes say nothing about it.
    var random = Random(seed: seed, stream: "background of \(alert.id)")
    let start = Instant.zero + .seconds(45 + Int(random.below(16)))
    var timelines: [(Timeline, Instant)] = []
    for fence in [try fault.fence("timeline")] + fault.fences.filter({ $0.kind == "background" }) {
      timelines.append((try Timeline(fence, in: alert.scenario), start))
    }
    var pool = alert.innocentChanges
    for _ in 0..<min(Self.innocentChangeCount, pool.count) {
      let timeline = pool.remove(at: random.integer(below: pool.count))
      // A change that has real effects needs time to finish.
      let offset = Int(random.below(timeline.script(from: start).isEmpty ? 36 : 10)) - 30
      timelines.append((timeline, start + .seconds(offset)))
    }
    return (start, timelines)
  }

  /// Returns an incident's alert, and everything that the two add to the runbook.
  private static func setting(of document: ProseDocument, alert shared: Alert?, systems: Catalog)
    throws(Diagnostic) -> (Alert, Runbook.Additions)
  {
    try document.requireSections(
      among: sections + Alert.extensibleSections + (shared == nil ? Alert.ownSections : []))
    let alert: Alert
    var additions: Runbook.Additions
    if let shared {
      alert = try shared.extended(by: document)
      additions = try document.actions(after: alert.additions, in: alert.scenario)
    } else {
      // The document's title names the cause.
      let title = try document.section("page").title
      alert = try Alert(document, title: title, causes: [document.header.id], systems: systems)
      additions = alert.additions
    }
    for fence in try document.section("fault").fences where fence.kind == "rollback" {
      additions.rollback = try Timeline(fence, in: alert.scenario, earliest: 1)
    }
    return (alert, additions)
  }

  /// Replaces each `{name}` with a value from the `vary` fence, whose lines look like `a b: 1 2 | 3 4`.
  private static func substitutingVariables(in template: String, seed: UInt64) throws(Diagnostic) -> String {
    let fences = try ProseDocument(parsing: template, extraKeys: extraKeys).sections.flatMap(\.fences)
    var random = Random(seed: seed, stream: "variables")
    var text = template
    for line in fences.filter({ $0.kind == "vary" }).flatMap(\.filledLines) {
      let halves = line.text.replacing(#/\s+#\s.*/#, with: "").split(separator: ":", maxSplits: 1)
      let names = halves.first?.split(whereSeparator: \.isBlank) ?? []
      let options = halves.dropFirst().flatMap { $0.split(separator: "|") }.map {
        $0.split(whereSeparator: \.isBlank)
      }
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
  fileprivate init(_ section: ProseDocument.Section, actions: [String]) throws(Diagnostic) {
    var moves: [TimedAction] = []
    var prerequisites: [String: String] = [:]
    for line in try section.fence("moves").filledLines {
      let (second, words) = try splitTime(from: line, earliest: 0)
      guard second >= moves.last?.second ?? 0 else {
        throw Diagnostic(line: line.number, column: 1, "list the moves in order of time")
      }
      let written = words.drop { $0.spells("then") }.joined(separator: " ")
      let id = Runbook.isOffered(written, among: actions) ? written : written.plainName
      if !Runbook.isOffered(id, among: actions) { try require(id, among: actions, line: line.number) }
      if words[0].spells("then") { prerequisites[id] = moves.last?.action }
      moves.append(TimedAction(second: second, action: id))
    }
    let lists = section.fences.filter { $0.kind == "reasonable" }
    let others = lists.flatMap(\.filledLines)
    var reasonable: [String] = []
    for line in others {
      let written = line.text.trimmed
      let id = actions.contains(written) ? written : line.text.plainName
      try require(id, among: actions, line: line.number)
      reasonable.append(id)
    }
    self.init(
      title: section.title, moves: moves, prerequisites: prerequisites,
      reasonableActions: lists.isEmpty ? nil : reasonable, explanation: section.text,
      line: section.line)
  }
}

extension FollowUp {
  fileprivate init(_ section: ProseDocument.Section, in scenario: Scenario) throws(Diagnostic) {
    let fence = try section.fence("follow-up")
    let word = fence.arguments.joined(separator: " ")
    try require(word, among: Effect.allCases.map(\.rawValue), line: fence.line)
    self.init(
      title: section.title, explanation: section.text, claim: Effect(rawValue: word) ?? .fails,
      timeline: try Timeline(fence, in: scenario), line: section.line)
  }
}

/// Splits a line such as `-5s crash web1` into its seconds and at least one more word.
func splitTime(from line: (number: Int, text: String), earliest: Int) throws(Diagnostic) -> (Int, [String]) {
  var words = line.text.words[...]
  if words.first?.text.spells("at") == true { words.removeFirst() }
  var time = plainSpelling(of: words.popFirst()?.text ?? "")
  if time.last?.isNumber == true, let unit = words.first?.text, timeUnit(spelled: unit) != nil {
    time += words.removeFirst().text
  }
  var reader = try? TokenReader(String(time.dropFirst(time.first == "-" || time.first == "+" ? 1 : 0)))
  let length = (try? reader?.time())?.inMicroseconds
  let second = Int((length ?? 0) / 1_000_000) * (time.first == "-" ? -1 : 1)
  guard !words.isEmpty, length?.isMultiple(of: 1_000_000) == true, (earliest...600).contains(second)
  else {
    throw Diagnostic(
      line: line.number, column: 1, "write whole seconds from \(earliest)s to 600s, and then what happens")
  }
  return (second, words.map(\.text))
}

/// Throws an error that lists the choices, unless the word is one of them or `known` is nil.
func require(_ word: String, among known: [String]?, line: Int) throws(Diagnostic) {
  guard let known, !known.contains(word) else { return }
  let found = word.isEmpty ? "nothing" : quotedForMessage(word) + didYouMean(word, among: known)
  throw Diagnostic(line: line, column: 1, "expected \(alternatives(known)), found \(found)")
}

extension ProseDocument {
  /// Returns the words of a key in the front matter. There's at least one.
  fileprivate func list(_ key: String, in text: String, among known: [String]? = nil) throws(Diagnostic)
    -> [String]
  {
    let words = (fields[key] ?? "").split { $0 == " " || $0 == "," }.map { word in
      known?.spelling(of: String(word)) ?? String(word)
    }
    guard !words.isEmpty else { throw Diagnostic(line: 1, column: 1, "the front matter has no \"\(key)\"") }
    guard let known, !words.allSatisfy(known.contains) else { return words }
    let lines = text.split(omittingEmptySubsequences: false, whereSeparator: \.isNewline)
    let index = lines.firstIndex { $0.hasKey(key) } ?? 0
    for word in words { try require(word, among: known, line: index + 1) }
    return words
  }

  fileprivate func sections(_ kind: String) -> [Section] { sections.filter { $0.kind == kind } }

  /// Rejects the sections and fences that would otherwise be ignored.
  fileprivate func requireSections(among kinds: [String]) throws(Diagnostic) {
    let fenceKinds = [
      "page": ["firing"], "goal": ["recovered"], "service": ["scenario"], "changes": ["timeline"],
      "fault": ["timeline", "vary", "rollback", "background"], "best": ["moves", "reasonable"],
      "tempting-NAME": ["moves"], "handoff-NAME": ["while"], "action-NAME": ["action"],
      "follow-up-NAME": ["follow-up"],
    ]
    for section in sections {
      try require(section.kind, among: kinds, line: section.line)
      for fence in section.fences {
        try require(fence.kind, among: fenceKinds[section.kind] ?? ["text"], line: fence.line)
        let first = try section.fence(fence.kind).line
        guard first == fence.line || section.kind == "changes" else {
          throw Diagnostic(line: fence.line, column: 1, "merge this fence with the one on line \(first)")
        }
      }
    }
  }

  fileprivate func actions(after earlier: Runbook.Additions, in scenario: Scenario) throws(Diagnostic)
    -> Runbook.Additions
  {
    var additions = earlier
    for section in sections("action-NAME") {
      let id = section.id.lowercased().split(separator: "-").dropFirst().joined(separator: " ")
      guard !id.isEmpty, Runbook(WorldDriver(scenario).world, adding: additions).unknown(among: [id]) == [id]
      else { throw Diagnostic(line: section.line, column: 1, "give this action a name that no other has") }
      let fence = try section.fence("action")
      let service = fence.arguments.first ?? ""
      // The console lists only servers.
      try require(service, among: scenario.roster.nodes.filter { !$0.hasPrefix("users") }, line: fence.line)
      let risk = fence.arguments.dropFirst().joined(separator: " ")
      if !risk.isEmpty { try require(risk, among: Action.Risk.allCases.map(\.rawValue), line: fence.line) }
      let steps = try Timeline(fence, in: scenario, earliest: 1)
      guard !steps.entries.isEmpty else {
        throw Diagnostic(line: fence.line, column: 1, "add what the action does, as in 20s set rate 50")
      }
      let action = Action(
        id, section.title, summary: section.text, risk: Action.Risk(rawValue: risk) ?? .ordinary, steps: steps
      )
      additions.actions.append((service, action.risk == .disruptive ? action.destroying(service) : action))
    }
    return additions
  }
}

extension ProseDocument.Section {
  /// Its id, or a pattern such as `action-NAME` if there can be several like it.
  fileprivate var kind: String {
    let id: String = id.lowercased()
    return ["action-", "tempting-", "handoff-", "follow-up-"].first(where: id.hasPrefix).map { $0 + "NAME" }
      ?? id
  }

  /// Returns options for a diagnosis. One with the id of an earlier one replaces it.
  fileprivate func options(after earlier: [DiagnosisOption]) throws(Diagnostic) -> [DiagnosisOption] {
    try labeledItems().reduce(earlier) { options, item in
      options.filter { $0.id != item.0 } + [DiagnosisOption(id: item.0, text: item.1)]
    }
  }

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
  var filledLines: [(number: Int, text: String)] {
    lines.filter { !$0.text.isBlankOrComment }
  }

  fileprivate func condition(in scenario: Scenario) throws(Diagnostic) -> CheckedCondition {
    let text = filledLines.map { removingComment(from: plainSpelling(of: $0.text, as: .expression)) }.joined(
      separator: " ")
    let expression = try ConditionText.parse(text, at: SourceLocation(line + 1, 1))
    let scope = ConditionScope(scenario.system.schema, roster: scenario.roster)
    let condition = try ConditionCheck.check(expression, in: scope)
    guard !condition.needsTrace else {
      throw Diagnostic(line: line + 1, column: 1, "this is checked once a second, so it can't look back")
    }
    return condition
  }
}
