import Conditions
import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

extension CommandTopic {
  /// Selecting nodes, links and messages, and moving between panels.
  static let selection = CommandTopic([
    DigitCommand.self, MoveCommand.self, CycleTabsCommand.self, FocusCommand.self,
    SelectCommand.self,
  ])
}

/// Handles a number key. Unless the focused panel uses the key, this answers the open question, or selects a
/// node if no question is open.
struct DigitCommand: UserCommand {
  static let bindings = [binding(for: 1)]

  let digit: Int
  var traits: CommandTraits { .onlyLooks }

  static func binding(for digit: Int) -> RunBinding {
    let help = "pick a numbered node or answer"
    return RunBinding("\(digit)", help, example: "select n1", DigitCommand(digit: digit))
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if play.send(.digit(digit), to: play.workspace.focus) != nil { return nil }
    if let lesson = play.lesson, lesson.isQuestionOpen, play.abilities.takesLesson {
      guard (1...lesson.optionCount).contains(digit) else { return .message(lesson.optionCountMessage) }
      // Nobody means to answer a question that's on a later sheet.
      if play.turnSheet() { return nil }
      return .redirect(AnswerCommand(option: digit))
    }
    // A second number is a change of mind, and not a wish to inspect a node.
    if let page = play.lesson?.page, case .question = page.task, page.activity == nil,
      play.abilities.takesLesson
    {
      return .message("You've answered this one. \(press: .enter) to continue.")
    }
    let continued = play.node(completing: digit)
    guard let id = continued ?? play.nodeNumbers.first(where: { $0.value == digit })?.key,
      !play.moves(on: .node(id)).isEmpty || play.isInPicture(id)
    else { return .message("Nothing in the picture has the number \(digit).") }
    play.perform(SelectTargetCommand(target: .node(id)))
    if continued == nil { play.selectionState.isTypingNumber = true } else { play.endKeySequence() }
    play.focus(on: play.context.homePanel)
    return nil
  }
}

/// Handles an arrow key. Unless it turns a page, or the focused panel uses it, this selects the next or
/// previous message or node.
struct MoveCommand: UserCommand {
  static let bindings = [
    RunBinding("left", "move the selection", MoveCommand(move: .left)),
    RunBinding("right", "move the selection", MoveCommand(move: .right)),
    RunBinding("up", "move the selection, or scroll", MoveCommand(move: .up)),
    RunBinding("down", "move the selection, or scroll", MoveCommand(move: .down)),
  ]

  /// These aren't in the table, because in play, the same letters can be moves.
  static let vimBindings = [
    RunBinding("j", "down", MoveCommand(move: .down)), RunBinding("k", "up", MoveCommand(move: .up)),
  ]

  let move: ArrowKey
  var traits: CommandTraits { [.omittedFromPlainHelp, .onlyLooks] }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if play.isOnPage, !move.isVertical { return .redirect(TurnPageCommand(step: move.step)) }
    if play.send(.move(move), to: play.workspace.focus) != nil { return nil }
    if case .message = play.selection, play.actionableNode == nil {
      return .redirect(CycleMessagesCommand(step: move.step))
    }
    return .redirect(SelectTargetCommand(target: .node(destination(in: play))))
  }

  /// Returns the node or client to select, by its position on the stage or else in the roster's order.
  private func destination(in play: PlayScreen) -> NodeID {
    let current = if case .message(let name) = play.selection { name.from } else { play.selection?.node }
    let ids = play.selectableNodes
    guard play.abilities.hasPanels, let current, let map = play.workspace.stageMap(in: play.context),
      let neighbor = map.neighbor(of: current, toward: move)
    else { return ids.cycle(from: current, by: move.step) ?? NodeID(0) }
    guard neighbor == current, move == .right else { return neighbor }
    // Whatever the picture has no room for lies beyond its right edge.
    return ids.first { map.places[$0] == nil && !play.moves(on: .node($0)).isEmpty } ?? current
  }
}

/// Opens the next or previous tab. In a comparison, it highlights the other run.
struct CycleTabsCommand: UserCommand {
  static let bindings = [
    RunBinding("tab", "next tab", CycleTabsCommand(step: 1)),
    RunBinding("shift-tab", "previous tab", CycleTabsCommand(step: -1)),
  ]

  let step: Int
  var traits: CommandTraits { [.worksWhileComparing, .needsScreen, .onlyLooks] }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if let outcome = play.controller.mode.comparison?.highlightOtherRun() { return outcome }
    let tabs = play.layout.tabs
    guard tabs.panels.count > 1 else {
      return .message("This page has one view. \(press: .help) and type view for others.")
    }
    return .redirect(OpenTabCommand(panel: tabs.panel(after: step)))
  }
}

/// Shows one of the views, or the lesson's text.
struct OpenTabCommand: UserCommand {
  let panel: PanelID
  var traits: CommandTraits { .onlyLooks }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if panel == .lesson {
      play.showText()
      if !play.takesMoves { play.focus(on: .lesson) }
      return nil
    }
    if play.layout.tabs.current == .lesson { play.workspace.isReading = false }
    play.bringForward(StagedView(panel: panel))
    if panel == .diagram, play.takesMoves, play.context.lessonPanels.contains(.settings) {
      play.focus(on: .settings)
    }
    // After a jump, or a look at the clocks, the status line says how to get back here.
    let hasReturned = panel == .story && play.storyController.state.bookmark != nil || play.isExplaining
    return hasReturned ? .message("") : nil
  }
}

/// Focuses a panel by name.
struct FocusCommand: NamedCommand {
  static let name = "focus"
  static let bindings = [
    RunBinding.prompt("focus ", "give a panel the arrow keys", example: "focus inspector")
  ]

  let panelName: String
  var arguments: String { panelName }
  var traits: CommandTraits { [.needsScreen, .onlyLooks] }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    reader.offer(.panel)
    return Self(panelName: try reader.unquotedToken("a panel such as lesson").text)
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    let focusable = play.workspace.focusablePanels(in: play.context)
    guard let panel = PanelID(named: panelName.lowercased()), focusable.contains(panel) else {
      return .invalid(StatusText(unknownNameMessage("No panel", panelName, among: focusable.map(\.rawValue))))
    }
    play.focus(on: panel)
    return nil
  }
}

/// Selects a node or a link by name, or the next message in flight.
enum SelectCommand: NamedCommand {
  case named(String)
  case nextMessage

  static let name = "select"
  static let bindings = [
    RunBinding("m", "next message in flight", SelectCommand.nextMessage)
      .adding(.hiddenInNodeView)
      .refused {
        $0.world.hasInFlightMessages || CycleMessagesCommand.mayRunAhead(in: $0) ? nil : .needsMessageInFlight
      }
  ]

  var traits: CommandTraits { self == .nextMessage ? [.hiddenInNodeView, .onlyLooks] : .onlyLooks }
  var arguments: String { if case .named(let name) = self { name } else { "message" } }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    reader.offer(.endpoint)
    if reader.take(word: "message") { return .nextMessage }
    reader.joinLink()
    return .named(try reader.unquotedToken("a node such as n2, a link such as n1>n2, or message").text)
  }

  /// Returns the node or link with a name such as `n2`, `n1>n2` or `n1-n2`.
  static func target(named name: String, in roster: Roster) -> Selection? {
    if let id = roster.id(spelled: name) { return .node(id) }
    // A name such as `lin-kv` has a dash of its own, so try every place to split.
    for index in name.indices where ">-".contains(name[index]) {
      let ends = [name[..<index], name[index...].dropFirst()].compactMap { roster.id(spelled: String($0)) }
      if ends.count == 2, ends[0] != ends[1] { return .link(Direction(ends[0], ends[1])) }
    }
    return nil
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    guard case .named(let name) = self else { return CycleMessagesCommand(step: 1).run(in: &play) }
    guard let target = Self.target(named: name, in: play.roster) else {
      return .invalid(
        StatusText(unknownNameMessage("No node or client named", name, among: play.roster.names)))
    }
    return .redirect(SelectTargetCommand(target: target))
  }
}

/// Selects the message that's `step` positions away among those in flight.
struct CycleMessagesCommand: UserCommand {
  private static let maxEventsAhead = 500

  let step: Int
  var traits: CommandTraits { .onlyLooks }

  /// Returns whether the clock may run until there's a message. Catching one would otherwise take reflexes.
  static func mayRunAhead(in play: PlayScreen) -> Bool {
    play.lesson == nil && play.takesMoves && play.abilities.playsInRealTime && !play.world.hasPrograms
      && play.session.nextTime != nil
  }

  /// Returns how long it takes until a message is in flight, or nil if none is sent soon.
  private static func timeUntilMessage(in session: Session) -> Duration? {
    var ahead = session
    for _ in 0..<maxEventsAhead {
      guard ahead.step() else { break }
      if ahead.world.hasInFlightMessages { return ahead.now - session.now + .microseconds(1) }
    }
    return nil
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if !play.world.hasInFlightMessages, Self.mayRunAhead(in: play),
      let wait = Self.timeUntilMessage(in: play.session)
    {
      play.advance(by: wait)
    }
    let all = play.world.inFlightMessages.map { Selection.message($0.name) }
    let actionable = play.actionableMessages
    let messages = actionable.isEmpty ? all : actionable
    guard let next = messages.cycle(from: play.selection, by: step) else {
      return .message(
        "No messages are in flight. \(press: .play) to play, or \(key: .step) for the next event.")
    }
    guard next != play.selection else { return .message("There's no other message to select.") }
    return SelectTargetCommand(target: next).run(in: &play)
  }
}

/// Selects a node, link or message, and describes it.
struct SelectTargetCommand: UserCommand {
  let target: Selection
  var viewCommandName: ViewCommandName? { if case .message = target { nil } else { .select } }
  var traits: CommandTraits { .onlyLooks }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.selection = target
    play.selectionState.keysSincePick = 0
    switch target {
    case .node(let id):
      let audience = play.controller.audience
      guard audience.canSee(id) else {
        let name = play.roster.name(id)
        let advice = Advice("v", command: "node-view \(name)")
        return .message("\(name) is hidden. \(press: advice) to switch to its view.")
      }
      // The action bar has no room to say why it offers nothing.
      if play.takesMoves, play.abilities.hasPanels, audience == .everyone,
        let refusal = play.controller.legalMoves.refusal(ofMovesOn: id),
        play.offeredMoves.allSatisfy({ $0.subject != .request(from: id) })
      {
        return .message(refusal.message)
      }
      // Why the puzzle has stopped matters more, and the action bar names the selection.
      if play.visibleStatusLine.isPause, play.abilities.hasPanels { return nil }
      // A lesson's picture already shows what matters about a node, in the lesson's own words.
      if play.lesson != nil, play.abilities.hasPanels, audience == .everyone {
        return .message("\(play.roster.name(id)) is selected.")
      }
      return .message(about: play.session) {
        StatusText(StatusSentence.describe(audience.view(of: id, in: $0.world), in: $0.world.schema))
      }
    case .link(let link): return describe(link, in: play)
    case .message(let name):
      play.pause()
      return play.world.inFlightMessages.first { $0.name == name }.map { describe($0, in: play) }
    }
  }

  private func describe(_ direction: Direction, in play: PlayScreen) -> CommandOutcome {
    let name = play.commandText.print(direction.oneWay)
    guard play.controller.audience == .everyone else {
      return .message("\(name) is hidden, because nodes can't see links. \(press: .closeNodeView) to exit.")
    }
    return .message(about: play.session) { "\(name) \(Self.state(of: direction, in: $0.world))." }
  }

  private static func state(of direction: Direction, in world: any World) -> String {
    let link = world.link(from: direction.from, to: direction.to)
    var facts = ["takes \(link.delay.abbreviated)"]
    if link.isCut { facts.append("is cut") }
    if link.isPartitioned { facts.append("is blocked by the partition") }
    facts += link.cutKinds.map { "blocks \(world.labels[.message($0)])" }
    if let end = link.cloggedUntil { facts.append("is clogged for \(abbreviated(end - world.now))") }
    if link.lossPPM > 0 { facts.append("loses \(percentText(ppm: link.lossPPM))") }
    return facts.joined(separator: ", ")
  }

  private func describe(_ message: MessageSnapshot, in play: PlayScreen) -> CommandOutcome {
    var subject = message.name.words(in: play.roster, label: message.label)
    if let field = message.labeledPayload.parts.first {
      subject += " (\(field.label.map { "\($0)=" } ?? "")\(field.roundedText))"
    }
    let now = play.world.now
    let text: StatusText = "\(subject) \(message.deliveryState(at: now))."
    return .message(about: play.session) { $0.now == now ? text : nil }
  }
}

extension MessageSnapshot {
  /// Returns a phrase such as `arrives in 20 ms` or `is held`.
  func deliveryState(at now: Instant) -> String {
    if let due, !needsDelivery { return "arrives in \(abbreviated(due - now))" }
    if isClogged { return "is stuck on a clogged link" }
    return isHeld ? "is held" : "is ready to deliver"
  }
}
