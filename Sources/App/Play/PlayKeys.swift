import Views
import Engine
import Lessons
import Sessions
import TUI
import Wording

extension Play {
  /// Handles a key.
  package mutating func update(_ key: Key) -> [Request] {
    switch key {
    case .control("c"): return [.quit]
    case .control("l"): return [.repaint]
    case .control("z"): return [.suspend]
    default: break
    }
    lesson?.note(idle: .zero)
    defer { if key.digit == nil { typedNumber = nil } }
    switch overlay {
    case .prompt(let prompt): return update(prompt, key)
    case .choice(let choice): return update(choice, key)
    case .help(let help): return update(help, key)
    case .work(let work): return update(work, key)
    case nil: break
    }
    if painting != nil { return paint(key) }
    let action = action(for: key)
    forgetWhy(for: action)
    guard let action else {
      status = "\(key) does nothing here. Press ? for help."
      return []
    }
    return perform(action)
  }

  /// What a key does now: Enter is the lesson's where nothing was chosen in the panel that has the keys.
  private func action(for key: Key) -> Action? {
    if key.digit == 0, number(with: 0) != nil { return .digit(0) }
    let action = CommandTable.action(for: key, in: workspace.focus)
    return key == .enter && isEnterOfLesson ? .confirm : action
  }

  /// Why an action cannot be done now; nil when it can.
  package func reason(against action: Action) -> String? {
    if let reason = reasonWhileComparing(against: action) { return reason }
    if action == .view(.undo), workspace.preview(.undo, to: workspace.focus, in: context) != nil {
      return nil
    }
    let verb = worldVerb(of: action)
    if isReplay, verb != nil || changesRun(action) {
      return "can't change a recording: press L to open a lesson or system"
    }
    if let reason = fogReason(against: action) { return reason }
    if let verb, let lesson, lesson.refusal(of: verb) != nil {
      return lesson.awaitsPrediction
        ? "isn't available yet: press a number to make your prediction"
        : "isn't available yet: this step uses \(actsOfStep)"
    }
    return switch action {
    case .crashOrRestart, .freezeOrThaw, .fog:
      selectedNode == nil ? "needs a selected node: press its number" : nil
    case .wipe, .slowNode, .clock:
      selectedNode.map { roster.isClient($0) ? "needs a node, not a client" : nil }
        ?? "needs a selected node: press its number"
    case .cutOrMend, .slowLink: selectedLink == nil ? "needs a selected link: press K" : nil
    case .drop, .duplicate, .holdOrRelease:
      selectedMessage == nil ? "needs a selected message: press m" : nil
    case .nextMessage, .previousMessage: !world.hasFlights ? "needs a message in flight" : nil
    case .operation: world.schema.requests.isEmpty ? "isn't available: this system takes no requests" : nil
    case .dial: world.schema.parameters.isEmpty ? "isn't available: this system has no settings" : nil
    case .panelKey(let panel, let key): unmetRequirement(of: key, in: panel)
    case .back: lesson == nil ? "only works in a lesson: press L to pick one" : nil
    case .view(.hint):
      lesson == nil
        ? "only works in a lesson: press L to pick one"
        : lesson?.page.hints.isEmpty == true ? "has no hint on this page" : nil
    case .replay: reasonAgainstReplay
    case .view(.panel(.scale)): context.showsSpaceTime ? nil : "needs the space-time diagram: press t"
    case .view(.undo): session.branches.canUndo || putAway != nil ? nil : "has nothing to undo"
    case .view(.redo): session.branches.canRedo ? nil : "has nothing to redo"
    default: nil
    }
  }

  private func unmetRequirement(of key: Key, in panel: PanelID) -> String? {
    guard let requirement = panel.info?.keys.first(where: { $0.key == key })?.requirement else { return nil }
    return workspace.preview(.key(key), to: panel, in: context) == nil ? requirement : nil
  }

  /// Whether an action changes the run without a command for the world.
  private func changesRun(_ action: Action) -> Bool {
    switch action {
    case .bookmark, .replay: true
    case .view(let command): command.verb.changesRun && command != .reset(.all)
    default: false
    }
  }
  /// The name of the command for the world that an action gives; nil for those that leave the world as it is.
  private func worldVerb(of action: Action) -> String? {
    switch action {
    case .crashOrRestart, .freezeOrThaw, .cutOrMend, .holdOrRelease:
      // What the key does depends on what is selected.
      if let line = line(for: action) { return ViewCommand.worldVerb(of: line) }
    default: break
    }
    if let row = CommandTable.row(for: action) { return row.worldVerb }
    return if case .line(let line) = action { ViewCommand.worldVerb(of: line) } else { nil }
  }
  /// The commands for the world that this step of the lesson permits.
  private var actsOfStep: String {
    let acts = (lesson?.page.allowed?.commands ?? []).filter(CommandText.names.contains)
    return acts.isEmpty ? "playback only" : acts.joined(separator: ", ")
  }

  private var selectedNode: NodeID? { selection?.node }
  private var selectedLink: Direction? { if case .link(let link) = selection { link } else { nil } }
  private var selectedMessage: MessageView? {
    guard case .message(let name) = selection else { return nil }
    return world.flights.first { $0.name == name }
  }

  mutating func perform(_ action: Action) -> [Request] {
    if let reason = reason(against: action) { return refuse(action, reason) }
    if action == .view(.undo), send(.undo, to: workspace.focus) != nil { return [] }
    switch action {
    case .view(let command): return perform(command)
    case .playOrPause: return perform(isPlaying ? ViewCommand.pause : .play)
    case .faster: return perform(ViewCommand.speed(speed.faster))
    case .slower: return perform(ViewCommand.speed(speed.slower))
    case .digit(let number): press(number)
    case .move(let move): if send(.move(move), to: workspace.focus) == nil { moveSelection(move) }
    case .nextPanel: cyclePanel(1)
    case .previousPanel: cyclePanel(-1)
    case .nextMessage: return perform(ViewCommand.selectMessage)
    case .previousMessage: selectMessage(by: -1)
    case .nextLink: selectNextLink()
    case .paint: startPainting()
    case .operation: chooseOperation()
    case .dial: chooseDial()
    case .bookmark: overlay = .prompt(Prompt("bookmark run\(session.bookmarks.count + 1)"))
    case .replay: chooseReplay()
    case .clock: overlay = .prompt(Prompt("clock \(selectedNode.map { roster.name($0) + " " } ?? "")"))
    case .why: return perform(ViewCommand.why)
    case .find: overlay = .prompt(Prompt("find "))
    case .explain(let word): explain(word)
    case .panelKey(let panel, let key):
      if key == .enter, goToWhy() { return [] }
      send(.key(key), to: panel)
    case .allEvents:
      workspace.isZoomed = !(workspace.isZoomed && workspace.focus == .events)
      workspace.focus = workspace.isZoomed ? .events : context.home
    case .fog:
      guard let id = selectedNode else { return [] }
      return perform(ViewCommand.fog(viewpoint == id ? nil : roster.name(id)))
    case .confirm:
      if goToWhy() { return [] }
      if world.isManual, workspace.focus != .lesson, case .message = selection { return deliverSelected() }
      if let command = testCommand { return perform(command) }
      return perform(beginsRun ? ViewCommand.play : .next)
    case .back: return perform(ViewCommand.previous)
    case .spaceTime: return perform(spaceTimeSwitch)
    case .nextView: return perform(ViewCommand.view(workspace.nextView(in: context)))
    case .prompt: overlay = .prompt(Prompt())
    case .copy: return perform(ViewCommand.copy)
    case .toggleMouse: return [.toggleMouse]
    case .palette: overlay = .help(Help(.palette))
    case .line(let line): return open(line)
    case .close: if !close() { returnToPicture() }
    case .leave: if !close() { return [.lessons] }
    case .repaint: return [.repaint]
    case .suspend: return [.suspend]
    case .leaveAtOnce: return [.quit]
    default: if let line = line(for: action) { return run(line: line) }
    }
    refreshPanels()
    return []
  }

  private mutating func refuse(_ action: Action, _ reason: String) -> [Request] {
    status = "\(CommandTable.row(for: action)?.key ?? "") \(reason)."
    return []
  }

  private mutating func explain(_ word: String) {
    guard let entry = Glossary.entry(of: word) else { return }
    status = "\(word): \(entry.sentence)"
  }

  /// The command that a fault's key gives, as it applies now.
  func line(for action: Action) -> String? {
    // The footer asks this of many actions in every frame, so only what an action needs is looked up.
    func node(_ line: (String, NodeID) -> String) -> String? {
      selectedNode.map { line(roster.name($0), $0) }
    }
    func message(_ line: (String, MessageView) -> String) -> String? {
      selectedMessage.map { line(text.print($0.name), $0) }
    }
    switch action {
    case .crashOrRestart: return node { (world.condition(of: $1) == .down ? "restart " : "crash ") + $0 }
    case .wipe: return node { name, _ in "crash \(name) wipe" }
    case .freezeOrThaw: return node { (world.condition(of: $1) == .frozen ? "thaw " : "freeze ") + $0 }
    case .slowNode: return node { "slow \($0) \(world.node($1).slowness == 1 ? 10 : 1)" }
    case .heal: return "heal"
    case .cutOrMend: return selectedLink.map { (isCut($0) ? "restore " : "cut ") + name(of: $0) }
    case .slowLink: return selectedLink.map(slowed)
    case .drop: return message { name, _ in "drop \(name)" }
    case .duplicate: return message { name, _ in "duplicate \(name)" }
    case .holdOrRelease: return message { ($1.isHeld ? "release " : "hold ") + $0 }
    default: return nil
    }
  }
  private func isCut(_ link: Direction) -> Bool { world.link(from: link.from, to: link.to).isCut }
  func name(of link: Direction) -> String { "\(roster.name(link.from))>\(roster.name(link.to))" }

  /// Ten times the delay, 200 ms at least; or the scenario's own delay again.
  private func slowed(_ link: Direction) -> String {
    let view = world.link(from: link.from, to: link.to)
    let pair = "\(roster.name(link.from))-\(roster.name(link.to))"
    if view.isChanged { return "link \(pair) \(delayText(view.usual))" }
    return "link \(pair) \(Duration.microseconds(max(200_000, view.delay.typical * 10)).text)"
  }

  // MARK: Selecting

  private mutating func press(_ number: Int) {
    if send(.digit(number), to: workspace.focus) != nil { return }
    if lesson?.isQuestionOpen == true { return answer(with: number) }
    guard let number = self.number(with: number), number <= roster.count else {
      typedNumber = nil
      status = "There are \(roster.count) nodes and clients here."
      return
    }
    _ = perform(ViewCommand.select(roster.name(NodeID(number - 1))))
    typedNumber = number
    workspace.focus = context.home
  }
  /// The number that a digit makes with those pressed right before it, if there are so many nodes and
  /// clients: 1 selects the first one, and 2 after it the twelfth. Nil for a 0 that belongs to no number.
  func number(with digit: Int) -> Int? {
    if let typedNumber, typedNumber * 10 + digit <= roster.count { return typedNumber * 10 + digit }
    return digit == 0 ? nil : digit
  }
  /// Whichever panel has the keys: a question that is open is answered before nodes are selected.
  private mutating func answer(with number: Int) {
    workspace.focus = .lesson
    lesson?.pick(number)
    status =
      lesson?.picked == number
      ? "Press Enter to submit your answer." : "There are \(optionCount ?? 0) options here."
  }

  mutating func switchBranch(toNext isNext: Bool) {
    guard !isReplay else { return pause("A recording only shows its last branch.") }
    guard session.switchBranch(toNext: isNext) else {
      let isOnly = session.branches.count == 1
      let place =
        isOnly ? "only branch. Rewind and act to start another" : isNext ? "last branch" : "first branch"
      status = "\(session.branchName) is the \(place)."
      return
    }
    isPlaying = false
    let from = session.branches.fork.map { ", forked at \(minutes($0.instant))" } ?? ""
    status = "Branch \(session.branchName)\(from). This is where it diverges."
    refresh()
  }

  /// Selects the next message, or the next node.
  mutating func moveSelection(_ move: Move) {
    if case .message = selection { return selectMessage(by: move.step) }
    _ = perform(ViewCommand.select(roster.name(node(after: selectedNode, move))))
  }
  /// The next node or client; among many, up and down lead to the nearest one above or below.
  func node(after id: NodeID?, _ move: Move) -> NodeID {
    if move.isVertical, let id, let room = layout[.diagram]?.inset(by: 1) {
      let members = Members(world)
      let arrangement = Arrangement(members, in: DiagramCache.room(inside: room))
      if arrangement.isCrowd {
        return arrangement.neighbour(of: id.index, isUp: move == .up).map(NodeID.init) ?? id
      }
    }
    return NodeID((0..<roster.count).cycle(from: id?.index, by: move.step) ?? 0)
  }

  private mutating func selectNextLink() {
    let ids = roster.ids.filter { !roster.isClient($0) }
    var links = ids.flatMap { from in ids.filter { $0 != from }.map { Direction(from, $0) } }
    for id in roster.ids where roster.isClient(id) {
      guard let near = roster.client(id).flatMap({ roster.id(named: $0.near) }) else { continue }
      links += [Direction(id, near), Direction(near, id)]
    }
    guard let next = links.cycle(from: selectedLink, by: 1) else {
      return say("There are no links to select: this system has only one node.")
    }
    selection = .link(next)
    tellSelectedLink()
  }
  /// Says what the selected link is like, and what can be done to it.
  mutating func tellSelectedLink() {
    guard let link = selectedLink else { return }
    if viewpoint != nil {
      status = "\(name(of: link)) is hidden, because nodes can't see links. Press V to exit."
      return
    }
    let view = world.link(from: link.from, to: link.to)
    var words = ["takes \(view.delay.brief)"]
    if view.isCut { words.append("is cut") }
    if view.isParted { words.append("is blocked by the partition") }
    words += view.cutKinds.map { "blocks \($0)" }
    if let end = view.cloggedUntil { words.append("is clogged for \(brief(end - world.now))") }
    if view.lossPPM > 0 { words.append("loses \(percentText(ppm: view.lossPPM))") }
    let keys = StatusHint.linkKeys(isCut: view.isCut, isChanged: view.isChanged)
    say("\(name(of: link)) \(words.joined(separator: ", ")).", hint: keys)
  }

  /// Closes what lies over the run. False when nothing did.
  @discardableResult
  private mutating func close() -> Bool {
    if overlay != nil {
      overlay = nil
    } else if painting != nil {
      endPainting()
    } else if closeComparison() || closeInPanel() {
      return true
    } else if viewpoint != nil {
      setFogOff()
    } else if workspace.isZoomed {
      workspace.isZoomed = false
    } else if lesson?.isQuestionOpen == true, lesson?.picked != nil {
      lesson?.unpick()
      status = "Selection cleared."
    } else {
      return false
    }
    return true
  }
  /// Gives the keys back to the picture, which then has its place again.
  private mutating func returnToPicture() {
    guard workspace.focus != context.home else {
      status = "Nothing to close. Press q to quit."
      return
    }
    workspace.focus = context.home
    let missing = lesson?.missing.map { " Question pending: \($0.key) \($0.label)." } ?? ""
    status = "Focus is back on the diagram." + missing
  }
  private mutating func setFogOff() {
    viewpoint = nil
    status = "Showing everything again."
  }
}
