import Conditions
import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

extension CommandTopic {
  /// Selecting nodes, links and messages, and moving between panels.
  static let selection = CommandTopic(
    "Selecting and moving",
    [
      DigitCommand.self, MoveCommand.self, CycleFocusCommand.self, FocusCommand.self, ZoomCommand.self,
      SelectCommand.self, PreviousMessageCommand.self, NextLinkCommand.self,
    ])
}

/// Handles a number key. Unless the focused panel uses the key, this answers the open question, or selects a
/// node if no question is open.
struct DigitCommand: UserCommand {
  static let bindings = [binding(for: 1)]

  let digit: Int

  static func binding(for digit: Int) -> KeyBinding {
    let help = "select a node (n12: 1, then 2); answer a question"
    return KeyBinding("\(digit)", help, label: "node", example: "select n1", DigitCommand(digit: digit))
  }

  func line(in play: PlayScreen) -> String? {
    guard play.lesson?.isQuestionOpen != true, let name = play.roster.names[ifPresent: digit - 1] else {
      return nil
    }
    return SelectCommand.named(name).text
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if play.send(.digit(digit), to: play.workspace.focus) != nil { return nil }
    if let lesson = play.lesson, lesson.isQuestionOpen {
      guard (1...lesson.optionCount).contains(digit) else { return .message(lesson.optionCountMessage) }
      // Nobody means to answer a question that's on a later sheet.
      if play.turnSheet() { return nil }
      return .redirect(AnswerCommand(option: digit, confidence: lesson.confidence))
    }
    let roster = play.roster
    guard let number = play.selectionState.numberEntry.number(appending: digit, in: roster),
      number <= roster.count
    else {
      play.selectionState.numberEntry = NodeNumberEntry()
      return .message("There are \(play.world.idsInUse.count) nodes and clients here.")
    }
    // Keep the number even if it selects nothing, because it may be the start of a longer one.
    defer { play.selectionState.numberEntry.number = number }
    guard play.world.idsInUse.contains(NodeID(number - 1)) else {
      return .message("Nothing on the stage has the number \(number).")
    }
    play.perform(SelectTargetCommand(target: .node(NodeID(number - 1))))
    play.workspace.focus = play.context.homePanel
    return nil
  }
}

/// Handles an arrow key. Unless the focused panel uses the key, this selects the next or previous message or
/// node.
struct MoveCommand: UserCommand {
  static let bindings = [
    KeyBinding("left h", "move the selection", example: "select n1", MoveCommand(move: .left)),
    KeyBinding("right l", "move the selection", example: "select n2", MoveCommand(move: .right)),
    KeyBinding("up k", "move the selection, or scroll", example: "select n1", MoveCommand(move: .up)),
    KeyBinding("down j", "move the selection, or scroll", example: "select n2", MoveCommand(move: .down)),
  ].map { $0.withExample { _ in "" } }

  let move: ArrowKey
  var traits: CommandTraits { .omittedFromPlainHelp }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if play.send(.move(move), to: play.workspace.focus) != nil { return nil }
    if case .message = play.selection { return .redirect(CycleMessagesCommand(step: move.step)) }
    return .redirect(SelectTargetCommand(target: .node(destination(in: play))))
  }

  /// Returns the node or client to select, by its position on the stage or else in the roster's order.
  func destination(in play: PlayScreen) -> NodeID {
    let current = play.selection?.node
    if play.hasScreen, let current,
      let neighbor = play.workspace.neighbor(of: current, toward: move, in: play.context)
    {
      return neighbor
    }
    return play.world.idsInUse.cycle(from: current, by: move.step) ?? NodeID(0)
  }
}

/// Focuses the next or previous panel. In a comparison, it highlights the other run.
struct CycleFocusCommand: UserCommand {
  static let bindings = [
    KeyBinding("tab", "next panel", label: "panel", example: "focus lesson", CycleFocusCommand(step: 1)),
    KeyBinding("shift-tab", "previous panel", example: "focus diagram", CycleFocusCommand(step: -1)),
  ]

  let step: Int
  var traits: CommandTraits { [.worksWhileComparing, .needsScreen] }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if let outcome = play.controller.mode.comparison?.highlightOtherRun() { return outcome }
    let order = play.workspace.tabOrder(in: play.context)
    let current = order.firstIndex(of: play.workspace.focus) ?? 0
    play.workspace.detail = nil
    if let next = order.indices.cycle(from: current, by: step) { play.workspace.focus = order[next] }
    play.refreshPanels()
    return .focusChanged
  }
}

/// Focuses a panel by name.
struct FocusCommand: NamedCommand {
  static let name = "focus"

  let panelName: String
  var arguments: String { panelName }
  var traits: CommandTraits { .needsScreen }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    reader.offer(.panel)
    return Self(panelName: try reader.unquotedToken("a panel such as lesson").text)
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    let focusable = play.workspace.focusablePanels(in: play.context)
    guard let panel = PanelID(named: panelName), focusable.contains(panel) else {
      return .invalid(unknownNameMessage("No panel", panelName, among: focusable.map(\.rawValue)))
    }
    play.workspace.focus = panel
    return nil
  }
}

/// Toggles whether the focused panel fills the screen.
struct ZoomCommand: SimpleCommand {
  static let name = "zoom"
  static let bindings = [KeyBinding("Z", "toggle zoom on the focused panel", ZoomCommand())]
  var traits: CommandTraits { .needsScreen }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.workspace.isZoomed.toggle()
    return .message(
      play.workspace.isZoomed ? "Zoomed in. Press Z to see all the panels again." : "Showing all panels.")
  }
}

/// Selects a node or a link by name, or the next message in flight.
enum SelectCommand: NamedCommand {
  case named(String)
  case nextMessage

  static let name = "select"
  static let bindings = [
    KeyBinding("m", "next message in flight", label: "message", SelectCommand.nextMessage)
      .adding(.hiddenInNodeView)
      .refused { $0.world.hasInFlightMessages ? nil : .needsMessageInFlight }
  ]

  var traits: CommandTraits { self == .nextMessage ? .hiddenInNodeView : [] }
  var arguments: String { if case .named(let name) = self { name } else { "message" } }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    reader.offer(.endpoint)
    if reader.take(word: "message") { return .nextMessage }
    return .named(try reader.unquotedToken("a node such as n2, a link such as n1>n2, or message").text)
  }

  /// Returns the node or link with a name such as `n2`, `n1>n2` or `n1-n2`.
  static func target(named name: String, in roster: Roster) -> Selection? {
    if let id = roster.id(named: name) { return .node(id) }
    // A name such as `lin-kv` has a dash of its own, so try every place to split.
    for index in name.indices where ">-".contains(name[index]) {
      let ends = [name[..<index], name[index...].dropFirst()].compactMap { roster.id(named: String($0)) }
      if ends.count == 2, ends[0] != ends[1] { return .link(Direction(ends[0], ends[1])) }
    }
    return nil
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    guard case .named(let name) = self else { return CycleMessagesCommand(step: 1).run(in: &play) }
    guard let target = Self.target(named: name, in: play.roster) else {
      return .invalid(unknownNameMessage("No node or client named", name, among: play.roster.names))
    }
    return .redirect(SelectTargetCommand(target: target))
  }
}

/// Selects the previous message in flight.
struct PreviousMessageCommand: UserCommand {
  static let bindings = [
    KeyBinding("M", "previous message in flight", example: "select message", PreviousMessageCommand())
      .adding([.hiddenInNodeView, .omittedFromPlainHelp])
      .refused { $0.world.hasInFlightMessages ? nil : .needsMessageInFlight }
      .withExample { _ in "" }
  ]

  func run(in play: inout PlayScreen) -> CommandOutcome? { .redirect(CycleMessagesCommand(step: -1)) }
}

/// Selects the message that's `step` positions away among those in flight.
struct CycleMessagesCommand: UserCommand {
  let step: Int

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    let messages = play.world.inFlightMessages.map { Selection.message($0.name) }
    guard let next = messages.cycle(from: play.selection, by: step) else {
      return .message("No messages are in flight. Press Space to play, or . for the next event.")
    }
    if play.world.isManualScheduling { play.workspace.focus = play.context.homePanel }
    return SelectTargetCommand(target: next).run(in: &play)
  }
}

/// Selects the next link. Links between nodes come first, then those between each client and its nearest
/// node.
struct NextLinkCommand: UserCommand {
  static let bindings = [
    KeyBinding(
      "K", "next link, one direction at a time", label: "link", example: "select n1>n2", NextLinkCommand()
    )
    .adding([.hiddenInNodeView, .omittedFromPlainHelp])
    .withExample { play in
      let nodes = play.roster.nodes
      return nodes.count > 1 ? "select \(nodes[0])>\(nodes[1])" : nil
    }
  ]

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    let roster = play.roster
    let nodes = play.world.idsInUse.filter { !roster.isClient($0) }
    var links = nodes.flatMap { from in nodes.filter { $0 != from }.map { Direction(from, $0) } }
    for id in roster.ids {
      guard let client = roster.client(id), let node = roster.id(named: client.nearestNode) else { continue }
      links += [Direction(id, node), Direction(node, id)]
    }
    let firstOfSelectedNode = links.first { play.selection == .node($0.from) }.map(Selection.link)
    guard let next = firstOfSelectedNode ?? links.map(Selection.link).cycle(from: play.selection, by: 1)
    else {
      return .message("There are no links to select: this system has only one node.")
    }
    return SelectTargetCommand(target: next).run(in: &play)
  }
}

/// Selects a node, link or message, and describes it.
struct SelectTargetCommand: UserCommand {
  let target: Selection
  var viewCommandName: ViewCommandName? { if case .message = target { nil } else { .select } }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.selection = target
    switch target {
    case .node(let id):
      let audience = play.controller.audience
      guard audience.canSee(id) else {
        return .message("\(play.roster.name(id)) is hidden. Press V to switch to its view.")
      }
      return .message(about: play.session) { StatusSentence.describe(audience.view(of: id, in: $0.world)) }
    case .link(let link): return describe(link, in: play)
    case .message(let name):
      play.controller.isPlaying = false
      return play.world.inFlightMessages.first { $0.name == name }.map { describe($0, in: play) }
    }
  }

  private func describe(_ direction: Direction, in play: PlayScreen) -> CommandOutcome {
    let name = play.commandText.print(direction.oneWay)
    guard play.controller.audience == .everyone else {
      return .message("\(name) is hidden, because nodes can't see links. Press V to exit.")
    }
    let link = play.world.link(from: direction.from, to: direction.to)
    let keys = StatusHint.linkKeys(isCut: link.isCut, isChanged: link.isChanged)
    return .message(about: play.session, hint: keys) { "\(name) \(Self.state(of: direction, in: $0.world))." }
  }

  private static func state(of direction: Direction, in world: any World) -> String {
    let link = world.link(from: direction.from, to: direction.to)
    var facts = ["takes \(link.delay.abbreviated)"]
    if link.isCut { facts.append("is cut") }
    if link.isPartitioned { facts.append("is blocked by the partition") }
    facts += link.cutKinds.map { "blocks \($0)" }
    if let end = link.cloggedUntil { facts.append("is clogged for \(abbreviated(end - world.now))") }
    if link.lossPPM > 0 { facts.append("loses \(percentText(ppm: link.lossPPM))") }
    return facts.joined(separator: ", ")
  }

  private func describe(_ message: MessageSnapshot, in play: PlayScreen) -> CommandOutcome {
    var subject = play.commandText.print(message.name)
    if let field = message.payload.parts.first {
      subject += " (\(field.label.map { "\($0)=" } ?? "")\(field.roundedText))"
    }
    let isHeld = message.due == nil && !message.isClogged && !message.isAwaitingDelivery
    var moves = [
      ("drop", "d drops"), ("duplicate", "u duplicates"),
      isHeld ? ("release", "o releases") : ("hold", "o holds"),
    ]
    if play.world.isManualScheduling { moves.insert(("deliver", "Enter delivers"), at: 0) }
    let keys = moves.filter { play.controller.refusal(traits: [], simulationCommandName: $0.0) == nil }.map(
      \.1)
    let line = StatusLine(
      text: "\(subject) \(message.deliveryState(at: play.world.now)).",
      hint: keys.isEmpty ? nil : keys.joined(separator: ", ") + " it.")
    // In a lesson, a second row would cut off the pause's message.
    return .status(play.lesson == nil ? StatusLine(text: line.fullText) : line)
  }
}

extension MessageSnapshot {
  /// Returns a phrase such as `arrives in 20 ms` or `is held`.
  func deliveryState(at now: Instant) -> String {
    if let due { return "arrives in \(abbreviated(due - now))" }
    if isClogged { return "is stuck on a clogged link" }
    return isAwaitingDelivery ? "is ready to deliver" : "is held"
  }
}
