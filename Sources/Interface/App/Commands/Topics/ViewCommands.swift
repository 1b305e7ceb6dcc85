import Conditions
import Engine
import Lessons
import Panels
import Sessions
import Stage

extension CommandTopic {
  /// Changing what's shown, searching, and asking why.
  static let views = CommandTopic(
    "Views",
    [
      ShowViewCommand.self, ScaleCommand.self, LabelCommand.self, OrderCommand.self, SnapshotCommand.self,
      FilterCommand.self, AllEventsCommand.self, FindCommand.self, WhyCommand.self, NodeViewCommand.self,
      ProblemsCommand.self,
    ])
}

/// Opens a panel beside or below the diagram.
struct ShowViewCommand: NamedCommand {
  static let name = "view"
  static let bindings = [
    KeyBinding("t", "toggle the space-time diagram", label: "space-time", example: "view space-time") {
      play in
      ShowViewCommand(view: play.context.homePanel == .spaceTime ? .cluster : .spaceTime)
    },
    KeyBinding(
      "v", "next view: cluster, space-time, space-time turned, and so on",
      example: "view cluster"
    ) { ShowViewCommand(view: $0.workspace.nextView(in: $0.context)) },
  ]

  let view: StagedView
  var arguments: String { view.text }
  var traits: CommandTraits { .needsScreen }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    Self(view: try StagedView(&reader))
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.putOnStage(view)
    return nil
  }
}

/// Toggles a full-screen list of events.
struct AllEventsCommand: UserCommand {
  static let bindings = [KeyBinding("e", "all events", example: "focus events", AllEventsCommand())]
  var traits: CommandTraits { .needsScreen }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    let isOpen = play.workspace.isZoomed && play.workspace.focus == .events
    play.workspace.isZoomed = !isOpen
    play.workspace.focus = isOpen ? play.context.homePanel : .events
    play.workspace.detail = nil
    return nil
  }
}

/// The text that's being searched for. One search serves whichever panel has focus.
struct PanelSearch: Sendable {
  var text = ""

  /// Returns the panel to search: the focused one if it's searchable, and otherwise the events.
  func panel(forFocus focus: PanelID) -> PanelID {
    focus.info?.traits.contains(.searchable) == true ? focus : .events
  }
}

/// Starts a search, or moves to another match.
enum FindCommand: NamedCommand {
  case newSearch(String)
  case next, previous

  static let name = "find"
  static let bindings = [
    KeyBinding("/", "search the events, or the lesson if it has focus", label: "find", example: "find vote") {
      _ in
      OpenPromptCommand(text: "find ")
    },
    KeyBinding("n", "next match, further back in the events", FindCommand.next),
    KeyBinding("N", "previous match", FindCommand.previous),
  ]
  var traits: CommandTraits { .needsScreen }

  var arguments: String {
    switch self {
    case .newSearch(let text): text
    case .next: "next"
    case .previous: "previous"
    }
  }

  static func parse(rawLine line: String) throws(Diagnostic) -> Self? {
    switch freeText(in: line) {
    case nil: nil
    case "next": .next
    case "previous": .previous
    case let text?: .newSearch(text)
    }
  }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    reader.offer(words: ["next", "previous"])
    throw reader.unexpected("text to search for, next or previous")
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if case .newSearch(let text) = self { play.search.text = text }
    guard !play.search.text.isEmpty else { return .message("No search yet. Press / to search.") }
    let panel = play.search.panel(forFocus: play.workspace.focus)
    play.workspace.focus = panel
    let isNewSearch = self != .next && self != .previous
    play.send(.find(step: self == .previous ? -1 : 1, isNewSearch: isNewSearch), to: panel)
    return nil
  }
}

/// The state of a chain of "why?" questions: the learner asks why, jumps to the cause, and asks why again.
struct Inquiry: Sendable {
  /// The cause given by the last explanation. Enter jumps to it.
  var cause: Explanation.Origin?
  /// The trace index of the event that Enter last jumped to. The next "why?" explains this event.
  var subject: Int?

  /// Remembers the explanation's cause, and returns the outcome that shows its text.
  mutating func answer(with explanation: Explanation) -> CommandOutcome {
    cause = explanation.origin
    return .message(explanation.text, hint: cause == nil ? nil : StatusHint.jumpToCause)
  }
}

/// Explains what caused something.
enum WhyCommand: NamedCommand {
  /// Explains the cause that the learner just jumped to. If there is none, it explains whatever is under the
  /// focused panel's cursor, or failing that, the selection.
  case selection
  /// Explains one part of a goal, numbered from 1. If `part` is nil and the goal has several, it lists them.
  case goal(String, part: Int?)

  static let name = "why"
  static let bindings = [
    KeyBinding(
      "y", "why? find the event that caused the selection; Enter jumps to it", label: "why",
      WhyCommand.selection),
    KeyBinding.prompt("why ", "which events made a goal's parts true or false", example: "why g1"),
  ]
  var traits: CommandTraits {
    self == .selection ? .continuesInquiry : [.continuesInquiry, .hiddenInNodeView]
  }

  var arguments: String {
    guard case .goal(let id, let part) = self else { return "" }
    return part.map { "\(id) \($0)" } ?? id
  }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    reader.offer(.goal)
    guard !reader.isAtEnd else { return .selection }
    let id = try reader.name("the id of a goal such as g1").text
    return .goal(id, part: reader.isAtEnd ? nil : try reader.integer("the number of a part", in: 1...99))
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.controller.isPlaying = false
    if case .goal(let id, let part) = self { return explainGoal(id, part: part, in: &play) }
    if let index = play.inquiry.subject, index < play.visibleWorld.traceCount {
      return play.inquiry.answer(with: Explainer(play.context).explain(play.visibleWorld.traceEvent(index)))
    }
    if play.send(.why, to: play.workspace.focus) != nil { return nil }
    return play.inquiry.answer(with: Explainer(play.context).explainSelection())
  }

  private func explainGoal(_ id: String, part number: Int?, in play: inout PlayScreen) -> CommandOutcome {
    guard let lesson = play.lesson else {
      return .message("Only lessons have goals. Use why on its own to explain the selection.")
    }
    guard let parts = lesson.changes(ofGoal: id, in: play.session) else {
      let ids = lesson.goalIDs
      let suggestion = didYouMean(id, among: ids)
      let list = ids.isEmpty ? "This lesson has none" : "Goals: \(ids.joined(separator: ", "))"
      return .invalid("No goal \(quotedForMessage(id))\(suggestion.isEmpty ? "." : suggestion) \(list).")
    }
    let explainer = GoalExplainer(play.context)
    if let number = number ?? (parts.count == 1 ? 1 : nil) {
      guard let part = parts[ifPresent: number - 1] else {
        return .invalid("The goal \(id) has \(parts.count) parts.")
      }
      return play.inquiry.answer(with: explainer.explain(part))
    }
    let changes = parts.map { ($0.lastChange?.traceIndex ?? -1, $0.lastChange?.instant ?? .zero) }
    return .goalBreakdown(
      GoalBreakdown(
        goal: id, parts: parts.map { ($0.label, $0.holds, explainer.summary(of: $0)) },
        lastChangedIndex: changes.indices.max { changes[$0] < changes[$1] } ?? 0))
  }
}

/// The parts of a goal, with whether each one holds and what last changed it.
struct GoalBreakdown: Sendable {
  let goal: String
  let parts: [(label: String, holds: Bool, summary: String)]
  let lastChangedIndex: Int

  var title: String { "why \(goal): \(parts.count { $0.holds }) of \(parts.count) hold now" }

  /// Returns the command that explains the part at a zero-based index.
  func question(at index: Int) -> WhyCommand { .goal(goal, part: index + 1) }

  var picker: Picker {
    let rows = parts.enumerated().map { index, part in
      Picker.Row(
        title: "\(part.holds ? "■" : "□") \(part.label)", detail: part.summary,
        command: JumpToCauseCommand(question: question(at: index)))
    }
    return Picker(
      title: title, rows: rows, selectedIndex: lastChangedIndex,
      hint: "Press Enter to jump to the event that made this part true or false.")
  }
}

/// Jumps to the cause given by the last explanation, so that the next "why?" is about that event.
struct JumpToCauseCommand: UserCommand {
  /// A "why?" question to run first, so that the jump goes to the cause that it finds.
  var question: WhyCommand?
  var traits: CommandTraits { .continuesInquiry }

  func line(in play: PlayScreen) -> String? { question?.text }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if let question { play.perform(question) }
    guard let cause = play.inquiry.cause.take() else { return nil }
    let outcome = JumpCommand(destination: cause).run(in: &play)
    guard case .event(let index) = cause, index < play.visibleWorld.traceCount else { return outcome }
    play.inquiry.subject = index
    let event = play.visibleWorld.traceView(index)
    return .message(
      "\(timestampText(event.time)) s, \(event.sentence)", hint: StatusHint.digDeeper)
  }
}

/// Limits the screen to what one node knows, or shows everything again.
struct NodeViewCommand: NamedCommand {
  static let name = "node-view"
  static let bindings = [
    KeyBinding(
      "V", "node's view: show only what the selected node knows", label: "node's view",
      example: "node-view n3"
    ) { play in
      guard let node = play.selection?.node else { return nil }
      return NodeViewCommand(node: play.controller.audience == .node(node) ? nil : play.roster.name(node))
    }
    .refused { $0.selection?.node == nil ? .needsNode : nil }
    .withExample { $0.roster.nodes.first.map { "node-view \($0)" } }
  ]

  /// The node's name; nil to show everything.
  let node: String?
  var arguments: String { node ?? "off" }
  var viewCommandName: ViewCommandName? { node == nil ? nil : .nodeView }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    reader.offer(.endpoint)
    if reader.take(word: "off") || reader.isAtEnd { return Self(node: nil) }
    return Self(node: try reader.name("a node, or off", dashes: true).text)
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    guard let node else {
      play.controller.audience = .everyone
      return .message("Showing everything again. No node in the system has this view.")
    }
    guard let id = play.roster.id(named: node) else {
      play.show(.invalid(unknownNameMessage("No node", node, among: play.roster.names)))
      return .ignored
    }
    play.controller.audience = .node(id)
    play.selection = .node(id)
    return .message("Showing only what \(node) knows. Press V to exit, or V on another node to switch.")
  }
}
