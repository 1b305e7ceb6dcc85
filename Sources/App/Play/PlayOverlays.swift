import Views
import Engine
import Lessons
import Sessions
import TUI
import Wording

extension Play {
  // MARK: Painting a partition

  mutating func startPainting() {
    var painting = PartitionPainting(sides: [:])
    for id in roster.ids { painting.sides[id] = 0 }
    // The sides are painted on the cluster.
    if workspace.stage != .spaceTime || !context.fitsBothDiagrams {
      painting.coveredStage = workspace.stage == .diagram ? nil : workspace.stage
      workspace.stage = .diagram
    }
    self.painting = painting
    workspace.focus = .diagram
    status = paintingHint
  }

  private var paintingHint: String {
    let numbers = roster.count > 9 ? "numbers (comma-separated)" : "a number"
    return "Press \(numbers) to move a node across, Enter to partition."
  }

  /// Shows again what the cluster has covered.
  mutating func endPainting() {
    defer { painting = nil }
    guard let covered = painting?.coveredStage else { return }
    workspace.stage = covered
    workspace.focus = context.home
  }

  mutating func paint(_ key: Key) -> [Request] {
    switch key {
    case .escape, .character("q"), .character("p"):
      endPainting()
      status = "Partition canceled."
    case .enter: return cut()
    case .character(","): break  // ends a number
    case .character(" "): if case .node(let id) = selection { flip(id) }
    case .character where key.digit.flatMap(number(with:)) != nil:
      guard let number = key.digit.flatMap(number(with:)), number <= roster.count else { break }
      // The first digit of a larger number was not meant alone.
      if let typedNumber, number >= 10 { flip(NodeID(typedNumber - 1)) }
      typedNumber = number
      selection = .node(NodeID(number - 1))
      flip(NodeID(number - 1))
    case .left, .up, .right, .down, .tab, .backTab:
      let move: Move =
        switch key {
        case .up: .up
        case .down: .down
        case .left, .backTab: .left
        default: .right
        }
      if case .node(let id) = selection { selection = .node(node(after: id, move)) }
    default: status = paintingHint
    }
    return []
  }

  /// Moves the endpoint that was clicked to the other side.
  mutating func paint(at id: NodeID) {
    selection = .node(id)
    flip(id)
  }

  /// Moves an endpoint to the other side; the clients near a node go with it.
  private mutating func flip(_ id: NodeID) {
    guard let side = painting?.sides[id] else { return }
    painting?.sides[id] = 1 - side
    let name = roster.name(id)
    let clients = roster.ids.filter { roster.client($0)?.near == name }
    for client in clients { painting?.sides[client] = 1 - side }
    // Name the clients, or the learner presses their numbers too and moves them back.
    let company = clients.isEmpty ? "" : " along with " + clients.map(roster.name).joined(separator: ", ")
    status = "Moved \(name) \(side == 0 ? "across" : "back")\(company). Press Enter to partition."
  }

  private mutating func cut() -> [Request] {
    guard let painting else { return [] }
    let sides = [1, 0].map { side in roster.ids.filter { painting.sides[$0] == side }.map(roster.name) }
    guard sides.allSatisfy({ !$0.isEmpty }) else {
      status = "Each side needs at least one node. Press a number to move one across."
      return []
    }
    endPainting()
    return run(line: "partition " + sides.map { $0.joined(separator: " ") }.joined(separator: " | "))
  }

  // MARK: Choices

  mutating func chooseOperation() {
    let description = world.schema.description
    var askers = roster.clients.map { (name: $0.name, place: "near \($0.near)") }
    if askers.isEmpty {
      // Nobody but the nodes themselves: the selected one, or all that take part in this.
      let serving = roster.nodes.filter { name in
        description.examples.contains { isServed("op \(name) \($0)") }
      }
      var nodes = serving
      if case .node(let id) = selection, serving.contains(roster.name(id)) { nodes = [roster.name(id)] }
      askers = nodes.map { (name: $0, place: "directly to the node") }
    }
    var rows: [Choice.Row] = []
    let shown = shownOperations(of: askers.map(\.name))
    for (name, place) in askers {
      let examples = description.examples.map { "op \(name) \($0)" }
        .filter { !roster.clients.isEmpty || isServed($0) }
      for line in shown.isEmpty ? examples : shown.filter({ $0.hasPrefix("op \(name) ") }) {
        rows.append(Choice.Row(title: String(line.dropFirst(3)), detail: place, line: line))
      }
      rows.append(Choice.Row(title: "\(name) ...", detail: "type your own", line: "op \(name) "))
    }
    guard !rows.isEmpty else { return say(reasonForNoOperation) }
    // The rows never change places under the fingers; the last one is selected, so that Enter repeats it.
    let last = rows.firstIndex { $0.line == prompts.lastOperation } ?? 0
    overlay = .choice(
      Choice(
        title: roster.clients.isEmpty ? "Send a request to a node" : "Send a client request", rows: rows,
        selected: last,
        hint: "Press Enter to send it \(roster.clients.isEmpty ? "to that node" : "from that client")."))
  }

  private var reasonForNoOperation: String {
    roster.ids.contains { world.condition(of: $0) == .down }
      ? "No node is up to take a request. Select a crashed node and press c."
      : "No node accepts a request right now."
  }

  /// The operations that the lesson speaks of here, at most three of a kind for each who asks.
  private func shownOperations(of askers: [String]) -> [String] {
    var counts: [String: Int] = [:]
    return (lesson?.operations ?? []).compactMap { command in
      guard case .call(let asker, let words) = command, askers.contains(roster.name(asker)) else {
        return nil
      }
      let kind = "\(asker.index) \(words.first?.text ?? "")"
      counts[kind, default: 0] += 1
      return counts[kind, default: 0] > 3 ? nil : text.print(command)
    }
  }

  /// Whether a node does not refuse the request at once, as one does that has no part in it.
  private func isServed(_ line: String) -> Bool {
    var trial = session
    guard let command = try? text.parse(line), (try? trial.submit(command)) != nil else { return false }
    return trial.world.history.last?.status != .refused
  }

  /// The dials of the system in their order; in a lesson first those that it has spoken of so far.
  var dials: [ParameterSchema] {
    let named = lesson?.namesInProse ?? []
    let dials = world.parameters
    return dials.filter { named.contains($0.name) } + dials.filter { !named.contains($0.name) }
  }

  mutating func chooseDial(then replayAs: String? = nil) {
    // By hand it is among the parameters; a replay has nobody to deliver.
    let scheduling = world.isManual || replayAs != nil ? [] : [ParameterSchema.scheduling(isManual: false)]
    let rows = (dials + scheduling).flatMap { parameter -> [Choice.Row] in
      let values: [String] =
        switch parameter.type {
        case .symbol(let words): words
        case .bool: ["on", "off"]
        default: []
        }
      func line(_ value: String) -> String {
        let set = "set \(parameter.name) \(value)"
        return replayAs.map { "replay \(session.name) as \($0) with \(set)" } ?? set
      }
      if values.isEmpty {
        let title = "\(parameter.name) \(parameter.value) ..."
        return [
          Choice.Row(title: title, detail: parameter.sentence, line: line(""), about: parameter.sentence)
        ]
      }
      let now = parameter.value.description
      let first = values.first { $0 != now }
      return values.map { value in
        // What the dial is about is said once: it is no account of each value.
        let detail = value == now ? "current value" : value == first ? parameter.sentence : ""
        return Choice.Row(
          title: "\(parameter.name) \(value)", detail: detail, line: line(value), about: parameter.sentence)
      }
    }
    let (title, hint) =
      replayAs == nil
      ? ("Change a setting", "The new value applies from this moment on.")
      : ("Replay with one setting changed", "Replays the same faults from the start with the new setting.")
    overlay = .choice(Choice(title: title, rows: rows, hint: hint))
  }

  mutating func chooseReplay() {
    if let lesson, case .contrast = lesson.page.task {
      if let problem = self.lesson?.replayContrast(in: &session) {
        status = problem
      } else {
        refresh()
        isPlaying = true
        speed = comfortableSpeed(until: session.end)
        status = "Replaying the same faults with one setting changed, as run \(session.name)."
      }
      return
    }
    if let reason = reason(against: .dial) {
      status = "R \(reason)."
      return
    }
    var name = "changed"
    var number = 2
    while session.bookmark(named: name) != nil {
      name = "changed\(number)"
      number = number + 1
    }
    chooseDial(then: name)
  }

  mutating func update(_ choice: Choice, _ key: Key) -> [Request] {
    var choice = choice
    switch key {
    case .escape, .character("q"):
      overlay = nil
      return []
    case .up, .character("k"): choice.move(by: -1)
    case .down, .character("j"): choice.move(by: 1)
    case .enter: if let row = choice.selectedRow { return choose(row) }
    default: if let digit = key.digit, let row = choice.rows[ifPresent: digit - 1] { return choose(row) }
    }
    overlay = .choice(choice)
    return []
  }

  private mutating func choose(_ row: Choice.Row) -> [Request] {
    let requests = open(row.line)
    // Who chose has read why.
    if row.line.hasPrefix("why ") { _ = goToWhy() }
    return requests
  }

  /// Runs a line; one that ends in a blank is put into the prompt to be finished.
  mutating func open(_ line: String) -> [Request] {
    overlay = line.hasSuffix(" ") ? .prompt(Prompt(line)) : nil
    return overlay == nil ? run(line: line) : []
  }

  // MARK: Prompt

  mutating func update(_ prompt: Prompt, _ key: Key) -> [Request] {
    var prompt = prompt
    switch key {
    case .escape:
      overlay = nil
      prompts.pasted = []
      if prompt.isHint { status = "Skipped. Press H for the next line of the solution." }
      return []
    case .enter: return enter(prompt)
    case .character(let scalar): prompt.insert(Character(scalar))
    case .backspace:
      if prompt.text.isEmpty {
        overlay = nil
        return []
      }
      prompt.deleteBack()
    case .delete: prompt.deleteForward()
    case .control("w"): prompt.deleteWordBack()
    case .left: prompt.move(by: -1)
    case .right: prompt.move(by: 1)
    case .home, .control("a"): prompt.cursor = 0
    case .end, .control("e"): prompt.cursor = prompt.text.count
    case .control("u"): prompt.replace(with: "")
    case .tab:
      prompt.complete(in: self)
    case .up, .down:
      let last = prompts.entered.count - 1
      let index = (prompt.recalled ?? last + 1) + (key == .up ? -1 : 1)
      if prompts.entered.indices.contains(index) {
        prompt.replace(with: prompts.entered[index])
        prompt.recalled = index
      } else if key == .down {
        prompt.replace(with: "")
        prompt.recalled = nil
      }
    default: break
    }
    overlay = .prompt(prompt)
    return []
  }

  private mutating func enter(_ prompt: Prompt) -> [Request] {
    let line = prompt.text.split(separator: " ").joined(separator: " ")
    guard !line.isEmpty else {
      overlay = nil
      return []
    }
    let filled = filledIn(line)
    do {
      if try ViewCommand.parse(line) == nil, try deliveries(in: filled) == nil { _ = try text.parse(filled) }
    } catch {
      // What the problem's place counts in.
      var wrong = filled == line ? prompt : Prompt(filled)
      wrong.problem = Self.explained(error, in: wrong.text)
      overlay = .prompt(wrong)
      return []
    }
    overlay = nil
    if prompts.entered.last != line { prompts.entered.append(line) }
    let requests = run(line: line)
    if prompt.isHint, lesson?.hasHandedOutAll == true, lesson?.stage == .open, !isWorking {
      status += " That was the last line. Press Space to play."
    }
    return requests
  }
}
