import Conditions
import Engine
import Figures
import Lessons
import Panels
import Stage
import TUI

/// Gives the legal moves their buttons in the action bar.
struct MoveBindings {
  typealias Group = Keymap<RunAction>.Group

  private let play: PlayScreen
  private let keys: RunKeys
  private let legalMoves: LegalMoves

  init(_ play: PlayScreen, keys: RunKeys) {
    self.play = play
    self.keys = keys
    legalMoves = play.controller.legalMoves
  }

  var groups: [Group] {
    guard play.takesMoves else { return [] }
    let own = bindings(for: play.selection.map(play.moves) ?? [])
    let answers = keys.facts.focusedPanel.buttons.flatMap { keys.bindings(for: ($0.keys, $0.label)) }
    let others = selectors(hasMoves: !own.isEmpty) + generalBindings
    var first = Group(
      subject: own.isEmpty ? "" : selectionName, bindings: own + answers + others, isSelected: true)
    guard play.lesson == nil else { return lessonGroups(startingWith: first) }
    let isSettings = { (binding: RunBinding) in binding.key == Key(MoveKey.settings) }
    first.bindings = answers + byImportance(own + others.filter { !isSettings($0) }, hasRow: answers.isEmpty)
    let settings = others.filter(isSettings).map { $0.pinned() }
    return KeyBudget(play: play).trimmed(freePlayGroups(startingWith: first, settings: settings))
  }

  /// One row is for the selection, and the other is for the system as a whole.
  private func freePlayGroups(startingWith selection: Group, settings: [RunBinding]) -> [Group] {
    var requests = requestGroups
    if case .message = play.selection {
      // A message has so many moves of its own that the requests make way.
      requests = requests.map { group in
        Group(subject: group.subject, bindings: group.bindings.map { $0.modified { $0.isRare = true } })
      }
      requests.append(Group(subject: "", bindings: []))
    }
    let senders = repairGroups + requests
    var row: Keymap<RunAction> = Keymap(footer: [])
    row.groups = senders.isEmpty ? [Group(subject: "", bindings: [])] : senders
    row.groups[row.groups.count - 1].bindings += settings
    if row.actionBar(theme: Theme()).fits(in: Rect(Size(play.size.width, 1))) {
      return [selection] + row.groups
    }
    // The faults are the same in every system, so it's better to hide one of those than a request.
    var selection = selection
    selection.bindings += settings
    return [selection] + senders
  }

  private func lessonGroups(startingWith first: Group) -> [Group] {
    var groups = (first.bindings.isEmpty ? [] : [first]) + repairGroups
    for group in requestGroups {
      if groups.first?.subject == group.subject {
        groups[0].bindings += group.bindings
      } else {
        groups.append(group)
      }
    }
    guard groups.isEmpty, !play.controller.isPlaying, play.demonstration == nil,
      play.controller.undecidedPuzzle != nil, !keys.facts.context.hasSettingsBar
    else { return groups }
    return [Group(subject: "No move to make now", bindings: keys.bindings(for: ("space", "Run the clock")))]
  }

  /// Leads with the basic moves and the system's featured ones, and keeps those that end a fault in view.
  ///
  /// - Parameter hasRow: Whether the moves have their row to themselves, without a panel's buttons.
  private func byImportance(_ bindings: [RunBinding], hasRow: Bool) -> [RunBinding] {
    let budget = KeyBudget(play: play)
    let order = budget.featuredKeys
    func rank(_ binding: RunBinding) -> Int { binding.key.flatMap(order.firstIndex) ?? .max }
    // A message's own moves come first, whatever the system.
    let keepsOrder = play.selection != nil && play.selection?.node == nil
    let sorted = keepsOrder ? bindings : bindings.sorted { rank($0) < rank($1) }
    // The settings' own keys fill the row, and the one that closes them mustn't be pushed out.
    let mayPin = play.workspace.focus != .settings
    let pinnedKeys = hasRow && !keepsOrder && play.size.width >= 80 ? KeyBudget.basics.map { Key($0) } : []
    let rareKeys = budget.rareKeys
    return sorted.map { binding in
      let isRepair = binding.action?.moves?.contains(where: \.command.kind.isRepair) == true
      return binding.modified {
        $0.isPinned = mayPin && (isRepair || $0.keys.contains(where: pinnedKeys.contains))
        $0.isRare = !isRepair && $0.keys.contains(where: rareKeys.contains)
        if $0.key == Key(MoveKey.heal) { $0.label = "Heal" }
      }
    }
  }

  /// A pause may move the selection to a message, but that mustn't take away the key that ends a fault.
  private var repairGroups: [Group] {
    guard case .message = play.selection, let node = play.selectionState.lastNode else { return [] }
    let repairs = bindings(for: play.moves(on: .node(node)).filter(\.command.kind.isRepair))
    return repairs.isEmpty
      ? [] : [Group(subject: play.roster.name(node), bindings: repairs.map { $0.pinned(play.lesson == nil) })]
  }

  private var requestGroups: [Group] {
    let row = RequestRow(play, legalMoves: legalMoves)
    return row.senders.compactMap { id in
      var own = bindings(for: row.moves.filter { $0.sender == id })
      if id == row.senders.last, let (label, command) = row.senderSwitch {
        let next: RunBinding = binding(ReservedKey.nextSender.rawValue, label, command)
        own.append(next.modified { $0.isRare = play.lesson == nil })
      }
      return own.isEmpty ? nil : Group(subject: play.roster.name(id), bindings: own)
    }
  }

  /// Returns why a move's key, or any letter on a page, does nothing right now. It's nil for other keys.
  func explanation(of key: Key) -> StatusText? {
    if play.isOnPage, !play.takesMoves, case .character(let letter) = key, ("a"..."z").contains(letter) {
      let next: StatusText =
        play.lesson?.isQuestionOpen == true ? "Press a number to answer" : "\(press: .enter) to continue"
      let detour: StatusText = DetourCommand.refusal(in: play) == nil ? ", \(key: .detour) to break it" : ""
      return "\(key) does nothing here. \(next)\(detour), or \(key: .help) for help."
    }
    guard let moveKey = MoveKey.allCases.first(where: { Key($0) == key }) else {
      return presetExplanation(of: key)
    }
    if let refusal = play.controller.refusal(traits: []) {
      return refusal.message(for: key.description)
    }
    if play.lesson?.awaitsPrediction == true { return MoveRefusal.awaitingPrediction.message }
    guard play.takesMoves else { return MoveRefusal.notAllowed(allowed: []).message }
    if moveKey == .settings, play.workspace.focus == .settings {
      return "The settings are open. Use the arrows."
    }
    guard play.controller.audience == .everyone else {
      return "\(press: .closeNodeView) to leave this node's view first."
    }
    // In vim, this key is undo.
    if moveKey == .duplicate {
      let isAllowed = legalMoves.refusal(ofAny: moveKey.kinds) == nil
      let selecting: StatusText = play.hasScreen ? "select it with m" : "first \(key: .selectMessage)"
      let problem: StatusText =
        isAllowed ? "To duplicate a message, \(selecting)." : "\(key) does nothing here."
      return "\(problem) To undo, \(press: .undo)."
    }
    switch legalMoves.all.first(where: { Key(letter: $0.key) == key })?.subject {
    case .node:
      return play.selection?.node.flatMap(legalMoves.refusal(ofMovesOn:))?.message
        ?? "That doesn't apply to \(selectionName). Select a node with its number or the arrows."
    case .message: return "Select a message first: \(press: .selectMessage)."
    default: break
    }
    if moveKey == .wipe, let refusal = legalMoves.refusal(of: .fault(.crash(NodeID(0), .wipe))) {
      return refusal.message
    }
    return legalMoves.refusal(ofAny: moveKey.kinds)?.message
      ?? "There's nothing to \(moveKey.kinds[0].rawValue) right now."
  }

  /// Returns why the key of one of the system's own requests or timers does nothing right now.
  private func presetExplanation(of key: Key) -> StatusText? {
    guard play.takesMoves, play.lesson == nil, play.controller.audience == .everyone else { return nil }
    let playground = play.world.playground
    if let preset = playground.timers.first(where: { Key(letter: $0.key) == key }) {
      return "\"\(preset.label)\" doesn't apply to \(selectionName) right now. Select another node."
    }
    guard let preset = playground.requests.first(where: { Key(letter: $0.key) == key }) else { return nil }
    let senders = preset.senders(in: play.roster)
    return senders.allSatisfy { play.world.condition(of: $0) == .down }
      ? "\"\(preset.label)\" has no sender that's up. Restart \(play.roster.name(senders[0])) first."
      : "\"\(preset.label)\" doesn't apply with the current nodes and settings."
  }

  private var selectionName: String {
    switch play.selection {
    case .node(let id): play.roster.name(id)
    case .link(let link): "\(play.roster.name(link.from)) → \(play.roster.name(link.to))"
    case .message(let name):
      name.words(in: play.roster, label: arrowLabel(of: name) ?? play.world.labels[.message(name.kind)])
    case nil: ""
    }
  }

  /// Returns what a sequence diagram calls a message, if that's short enough for the bar.
  private func arrowLabel(of name: MessageName) -> String? {
    let figures = play.world.declaredDiagram(picture: play.controller.picture)?.figures ?? []
    let arrows = figures.compactMap { $0 as? SequenceFigure }.flatMap(\.events.messages)
    return arrows.last { $0.name == name }?.label.wordings.first { (1...12).contains($0.columns) }
  }

  /// Returns a binding for each key. A key that has several moves opens a menu of them.
  private func bindings(for moves: [Move]) -> [RunBinding] {
    moves.map(\.key).uniqued().map { key in
      let choices = moves.filter { $0.key == key }
      let first = choices[0]
      if choices.count == 1, first.sender == nil || first.menu == nil {
        return binding(key, first.label, SubmitCommand(first.command, startsClock: true), moves: choices)
      }
      let subject = first.sender.map(play.roster.name) ?? selectionName
      let menu = OpenMoveMenuCommand(menu: MoveMenu(title: subject, moves: choices))
      return binding(key, "\(first.menu ?? first.command.name.capitalizedFirst)…", menu, moves: choices)
    }
  }

  private func binding(_ key: Character, _ label: String, _ command: some UserCommand, moves: [Move] = [])
    -> RunBinding
  {
    RunBinding(String(key), label, command).modifyingAction { $0.moves = moves }
  }

  /// Returns the buttons that lead to the moves of whatever isn't selected.
  private func selectors(hasMoves: Bool) -> [RunBinding] {
    guard play.controller.audience == .everyone else { return [] }
    let isOnMessage = if case .message = play.selection { true } else { false }
    // Messages come and go too quickly for a button to follow them.
    let hasMessages =
      play.lesson == nil
      || !play.controller.isPlaying
        && play.world.inFlightMessages.contains {
          play.selection != .message($0.name) && !legalMoves.moves(on: $0).isEmpty
        }
    let label = isOnMessage ? "Next message" : ActionBar.messagesLabel
    let messages = hasMessages ? keys.bindings(for: ("m", label)) : []
    guard !hasMoves || isOnMessage, play.numbersNodes else { return messages }
    let numbers = play.nodeNumbers.filter { !legalMoves.moves(on: $0.key).isEmpty }.values.sorted()
    return messages + numbers.flatMap { keys.bindings(for: ("\($0)", hasMoves ? "Nodes" : "Select a node")) }
  }

  private var generalBindings: [RunBinding] {
    var general: [RunBinding] = []
    let viewer = play.controller.audience.node
    if legalMoves.canPartition {
      general.append(binding(MoveKey.partition.rawValue, ActionBar.partitionLabel, EditPartitionCommand()))
    }
    // No node knows whether there's anything to heal.
    if viewer == nil { general += bindings(for: legalMoves.networkMoves) }
    if play.workspace.focus != .settings,
      play.world.parameters.contains(where: {
        legalMoves.refusal(of: .set(parameter: $0.name, to: $0.value)) == nil
      })
    {
      general.append(binding(MoveKey.settings.rawValue, ActionBar.settingsLabel, OpenSettingsCommand()))
    }
    if let node = play.selection?.node,
      viewer != nil || play.lesson?.page.activity?.permits(.view(.nodeView)) != false
    {
      general += keys.bindings(for: ("v", node == viewer ? "Show everything" : "View as \(selectionName)"))
    }
    return general
  }
}

extension Command.Kind {
  var actsOnMessages: Bool { [.drop, .duplicate, .hold, .release, .deliver].contains(self) }
}

extension PlayScreen {
  /// Whether the learner is in control of the run, as opposed to reading, watching or comparing.
  var takesMoves: Bool {
    guard abilities.changesRun else { return false }
    return switch controller.mode {
    case .free: true
    case .compare: false
    case .lesson(let lesson):
      !lesson.isFinished
        && (lesson.page.activity != nil || lesson.goal != nil || lesson.page.task == .experiment)
    }
  }

  /// Whether the digits select nodes, because nothing else on the screen is numbered.
  var numbersNodes: Bool { numbersNodes(withFocusOn: workspace.focus) }

  func numbersNodes(withFocusOn focus: PanelID) -> Bool {
    if lesson?.isFinished == true, !course.deeperLessons.isEmpty { return false }
    return partitionEditor != nil || lesson?.isQuestionOpen != true && focus != .deliveries
  }

  /// The moves that the action bar lists, including those in its menus and those that don't fit.
  var offeredMoves: [Move] { RunKeys(self).groups.flatMap(\.bindings).flatMap { $0.action?.moves ?? [] } }

  /// Returns what can be done to something. In a node's view that's nothing, since a move such as Restart
  /// would give away what the node can't know.
  func moves(on target: Selection) -> [Move] {
    guard takesMoves, controller.audience == .everyone else { return [] }
    let legalMoves = controller.legalMoves
    switch target {
    case .node(let id):
      let drawn = Set(selectableNodes + [id])
      return legalMoves.moves(on: id).filter { drawn.isSuperset(of: $0.endpoints) }
    case .message(let name):
      return world.inFlightMessages.first { $0.name == name }.map { legalMoves.moves(on: $0) } ?? []
    case .link(let link):
      return legalMoves.moves(on: link.from).filter { $0.endpoints.contains(link.to) }
    }
  }
}

extension Move {
  fileprivate var endpoints: [NodeID] { if case .fault(let fault) = command { fault.endpoints } else { [] } }
}

extension Key {
  init(_ key: MoveKey) { self.init(letter: key.rawValue) }
  init(letter: Character) { self = .character(letter.unicodeScalars[letter.unicodeScalars.startIndex]) }
}

extension MessageName {
  /// Returns a name such as `claim paris → dublin`. A label replaces the message's kind.
  func words(in roster: Roster, label: String? = nil) -> String {
    "\(label ?? kind) \(roster.name(from)) → \(roster.name(to))"
  }
}
