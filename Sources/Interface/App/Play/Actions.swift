import Conditions
import Engine
import Figures
import Lessons
import Panels
import Stage
import TUI

/// What the action bar lists. Keys and clicks are looked up in the same list, so it's all that they can do.
struct Actions {
  private let play: PlayScreen
  private let legalMoves: LegalMoves

  private(set) var groups: [ActionBar.Group] = []
  /// The moves behind the buttons, including those in menus.
  private(set) var moves: [Move] = []
  /// What each button does. The buttons that are missing here have a key binding.
  private(set) var commands: [Key: any UserCommand] = [:]

  init(_ play: PlayScreen) {
    self.play = play
    legalMoves = play.controller.legalMoves
    guard play.takesMoves else { return }
    let answers = play.workspace.status(of: play.workspace.focus, in: play.context).buttons
    let ownButtons = add(play.selection.map(play.moves) ?? [])
    let buttons = ownButtons + answers + selectors(hasMoves: !ownButtons.isEmpty) + addGeneralButtons()
    if !buttons.isEmpty {
      groups.append(ActionBar.Group(ownButtons.isEmpty ? "" : selectionName, buttons, isSelected: true))
    }
    // A pause may move the selection to a message, but that mustn't take away the key that ends a fault.
    if case .message = play.selection, let node = play.selectionState.lastNode {
      let repairs = add(play.moves(on: .node(node)).filter(\.command.kind.isRepair))
      if !repairs.isEmpty { groups.append(ActionBar.Group(play.roster.name(node), repairs)) }
    }
    let row = RequestRow(play, legalMoves: legalMoves)
    for id in row.senders {
      var buttons = add(row.moves.filter { $0.sender == id })
      if id == row.senders.last, let (label, command) = row.senderSwitch {
        buttons.append(add(ReservedKey.nextSender.rawValue, label, command))
      }
      let name = play.roster.name(id)
      if groups.first?.subject == name {
        groups[0] = ActionBar.Group(name, groups[0].buttons + buttons, isSelected: true)
      } else if !buttons.isEmpty {
        groups.append(ActionBar.Group(name, buttons))
      }
    }
    if groups.isEmpty, !play.controller.isPlaying, play.controller.openPuzzle != nil {
      groups = [ActionBar.Group("Nothing to act on right now.", [])]
    }
  }

  /// Returns why one of the moves' keys does nothing right now, or nil if it isn't such a key.
  func explanation(of key: Key) -> String? {
    guard let moveKey = MoveKey.allCases.first(where: { Key(letter: $0.rawValue) == key }) else { return nil }
    if let refusal = play.controller.refusal(traits: []) {
      return refusal.message(for: key.description)
    }
    if play.lesson?.awaitsPrediction == true { return MoveRefusal.awaitingPrediction.message }
    guard play.takesMoves else { return MoveRefusal.notAllowed(allowed: []).message }
    guard play.controller.audience == .everyone else { return "Press Esc to leave this node's view first." }
    switch legalMoves.all.first(where: { Key(letter: $0.key) == key })?.subject {
    case .node: return "That doesn't apply to \(selectionName). Select a node with its number or the arrows."
    case .message: return "Select a message first: press m."
    default: break
    }
    if moveKey == .wipe, let refusal = legalMoves.refusal(of: .fault(.crash(NodeID(0), .wipe))) {
      return refusal.message
    }
    return legalMoves.refusal(ofAny: moveKey.kinds)?.message
      ?? "There's nothing to \(moveKey.kinds[0].rawValue) right now."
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
    let figures = play.world.declaredDiagram(topics: play.lesson?.layout.fields ?? [])?.figures ?? []
    let arrows = figures.compactMap { $0 as? SequenceFigure }.flatMap(\.events.messages)
    return arrows.last { $0.name == name }?.label.wordings.first { (1...12).contains($0.columns) }
  }

  /// Returns a button for each key. A key that has several moves opens a menu of them.
  private mutating func add(_ newMoves: [Move]) -> [ActionBar.Button] {
    moves += newMoves
    return newMoves.map(\.key).uniqued().map { key in
      let choices = newMoves.filter { $0.key == key }
      let first = choices[0]
      if choices.count == 1, first.sender == nil || first.menu == nil {
        return add(key, first.label, SubmitCommand(first.command, startsClock: true))
      }
      let title = first.menu ?? first.command.name.capitalizedFirst
      let subject = first.sender.map(play.roster.name) ?? selectionName
      return add(key, "\(title)…", OpenMoveMenuCommand(menu: MoveMenu(title: subject, moves: choices)))
    }
  }

  private mutating func add(_ key: Character, _ label: String, _ command: some UserCommand)
    -> ActionBar.Button
  {
    commands[Key(letter: key)] = command
    return ActionBar.Button(Key(letter: key), label)
  }

  /// Returns the buttons that lead to the moves of whatever isn't selected.
  private func selectors(hasMoves: Bool) -> [ActionBar.Button] {
    guard play.controller.audience == .everyone else { return [] }
    var buttons: [ActionBar.Button] = []
    let isOnMessage = if case .message = play.selection { true } else { false }
    // Messages come and go too quickly for a button to follow them.
    let hasMessages =
      play.controller.isPlaying
      ? play.lesson == nil
      : play.world.inFlightMessages.contains {
        play.selection != .message($0.name) && !legalMoves.moves(on: $0).isEmpty
      }
    if hasMessages { buttons.append(.init(.character("m"), isOnMessage ? "Next message" : "Messages")) }
    guard !hasMoves || isOnMessage, play.numbersNodes else { return buttons }
    let numbers = play.nodeNumbers.filter { !legalMoves.moves(on: $0.key).isEmpty }.values.sorted()
    guard let first = numbers.first, let last = numbers.last, let key = Key("\(first)") else {
      return buttons
    }
    // Typing two digits reaches n10 and up.
    let lastTyped = play.selectableNodes.last {
      $0.index >= 9 && play.roster.name($0) == "n\($0.index + 1)" && !legalMoves.moves(on: $0).isEmpty
    }
    let cap = first == last ? nil : "\(first)-\(lastTyped.map { $0.index + 1 } ?? last)"
    return buttons + [.init(key, hasMoves ? "Nodes" : "Select a node", cap: cap)]
  }

  private mutating func addGeneralButtons() -> [ActionBar.Button] {
    var buttons: [ActionBar.Button] = []
    let viewer = play.controller.audience.node
    if legalMoves.canPartition {
      buttons.append(add(MoveKey.partition.rawValue, "Partition…", EditPartitionCommand()))
    }
    // No node knows whether there's anything to heal.
    if viewer == nil { buttons += add(legalMoves.networkMoves) }
    if play.world.parameters.contains(where: {
      legalMoves.refusal(of: .set(parameter: $0.name, to: $0.value)) == nil
    }) {
      let button = add(MoveKey.settings.rawValue, "Settings", OpenSettingsCommand())
      if play.workspace.focus != .settings { buttons.append(button) }
    }
    if let node = play.selection?.node,
      viewer != nil || play.lesson?.page.activity?.permits(.view(.nodeView)) != false
    {
      buttons.append(.init(.character("v"), node == viewer ? "Show everything" : "View as \(selectionName)"))
    }
    return buttons
  }
}

extension PlayScreen {
  /// Whether the learner is in control of the run, as opposed to reading, watching or comparing.
  var takesMoves: Bool {
    switch controller.mode {
    case .free: true
    case .compare: false
    case .lesson(let lesson):
      !lesson.isFinished
        && (lesson.page.activity != nil || lesson.goal != nil || lesson.page.task == .experiment)
    }
  }

  /// Whether the digits select nodes, because nothing else on the screen is numbered.
  var numbersNodes: Bool {
    overlay?.partitionEditor != nil || lesson?.isQuestionOpen != true && workspace.focus != .deliveries
  }

  /// The moves that the action bar lists, including those in its menus and those that don't fit.
  var offeredMoves: [Move] { Actions(self).moves }

  func actionBar(theme: Theme) -> ActionBar {
    switch overlay {
    case .moveMenu(let menu): menu.pages(in: self).bar(showing: menu.cursor, hasCursor: true, theme: theme)
    case .partitionEditor(let editor):
      editor.pages(in: self).bar(showing: editor.firstVisible, hasCursor: false, theme: theme)
    default: ActionBar(Actions(self).groups, theme: theme)
    }
  }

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
  init(letter: Character) { self = .character(letter.unicodeScalars[letter.unicodeScalars.startIndex]) }
}

extension MessageName {
  /// Returns a name such as `claim paris → dublin`. A label replaces the message's kind.
  func words(in roster: Roster, label: String? = nil) -> String {
    "\(label ?? kind) \(roster.name(from)) → \(roster.name(to))"
  }
}
