import Engine
import Lessons
import Sessions
import Stage
import Stories
import TUI

extension PanelID { package static let spaceTime = PanelID("space-time") }

/// The run as a space-time diagram.
///
/// Where there's a story, it starts with that, and only the messages behind it. Otherwise it shows
/// everything, and the learner selects an event to see its causes and effects, picks two events to say how
/// they're ordered, or draws a snapshot.
struct SpaceTimePanel: Panel {
  static let info = PanelInfo(
    id: .spaceTime, title: "Space-time", traits: [.showsInNodeView],
    view: ViewInfo(
      name: "space-time", help: "the space-time diagram",
      parseArgument: { $0.take(word: "turned") ? "turned" : "" }),
    keys: [
      PanelKey(
        key: .enter, help: "pick this event, to compare it with another",
        example: "label before"),
      PanelKey(
        key: .character("S"), help: "put the snapshot line after this event",
        example: "snapshot n1 3 n2 5 n3 4"),
      PanelKey(key: .character("A"), help: "show every message, or only the story's"),
      PanelKey(key: RequestBrowser.key, help: "follow a request, or the next that failed", example: "follow"),
      PanelKey(key: .character("I"), help: "zoom in"),
      PanelKey(key: .character("O"), help: "zoom out"),
      PanelKey(key: .character("L"), help: "show Lamport clocks, vector clocks or neither"),
      PanelKey(key: StoryDiagramPane.earlierKey, help: "scroll up", requirement: "scrolls only the story"),
      PanelKey(key: StoryDiagramPane.laterKey, help: "scroll down", requirement: "scrolls only the story"),
    ],
    commands: [.label, .snapshot])

  /// The maximum number of events that one search of the trace examines.
  private static let scanLimit = 50_000

  /// How far the whole run's diagram zooms. Any further out, and it would have too many events to read.
  private static let zoomLimits = -3...4

  private var story = StoryBrowser()
  /// Whether the learner has asked for every message, although there's a story.
  private var showsEverything = false
  private var zoom = 0
  /// Whether the axes are swapped from the default for the panel's shape.
  private var isTurned = false
  /// The last event that was selected. It may have been rewound since; see `selectedEvent(in:)`.
  var selected: TraceEvent?
  /// Where the playhead was when an event was last selected. The diagram stays scrolled to that event until
  /// the playhead moves.
  private var playheadAtSelection: Playhead?
  private(set) var causalityExercise = CausalityExercise()
  private var snapshotExercise = SnapshotExercise()
  private var answerLifetime = AnswerLifetime()
  /// The kind of timestamp that the learner or the lesson has asked for.
  private(set) var chosenTimestampKind: TimestampKind?
  private var timestampLog = TimestampLog()
  private var cones: CausalCones?
  /// The session's generation when `cones` was computed. It changes with a switch to a different run.
  private var conesGeneration = 0

  private struct Playhead: Equatable, Sendable {
    var now: Instant
    var traceCount: Int

    init(_ world: any WorldView) {
      now = world.now
      traceCount = world.traceCount
    }
  }

  let preferredSize: PreferredSize? = PreferredSize(size: Size(100, 28), minimumWidth: 70)

  static func availability(in context: ViewContext) -> Availability { context.showsSpaceTime ? .all : [] }

  mutating func refresh(in context: ViewContext) {
    if context.stage != Self.id { isTurned = false }
    guard context.showsSpaceTime else { return }
    let world = context.world
    let generation = context.generation
    if context.audience == .everyone { timestampLog.update(clocks(in: context).kind, in: context) }
    if showsStory(in: context) { return story.refresh(clocks(in: context), in: context) }
    let selected = selectedEvent(in: context)
    if cones?.event != selected || conesGeneration != generation { cones = selected.map(CausalCones.init) }
    conesGeneration = generation
    cones?.extend(in: world)
  }

  /// Returns the selected event, unless it's been undone or rewound.
  func selectedEvent(in context: ViewContext) -> TraceEvent? {
    selected.flatMap(context.world.eventIfStillInTrace)
  }

  /// A lesson that opens the diagram is about its events, and a node doesn't know what became of a message.
  private func hasStory(in context: ViewContext) -> Bool {
    if context.followedRequest != nil { return true }
    return context.audience == .everyone && !context.lessonPanels.contains(Self.id)
      && context.run.storyLines != nil
  }

  func showsStory(in context: ViewContext) -> Bool { !showsEverything && hasStory(in: context) }

  private func clocks(in context: ViewContext) -> StoryBrowser.Clocks {
    StoryBrowser.Clocks(
      kind: chosenTimestampKind ?? (hasStory(in: context) ? .none : .lamport), log: timestampLog)
  }

  // MARK: Drawing

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    guard var pane = storyPane(in: context, frame.theme) else {
      return pane(in: context, frame.theme, isFocused: isFocused(in: context)).draw(on: &canvas, in: rect)
    }
    pane.keys = keys(in: context)
    pane.draw(on: &canvas, in: rect)
  }

  /// Returns nil unless the panel is showing the story.
  func storyPane(in context: ViewContext, _ theme: Theme) -> StoryDiagramPane? {
    showsStory(in: context) ? story.pane(clocks(in: context), in: context, theme) : nil
  }

  private func keys(in context: ViewContext) -> [KeyHint] {
    guard isFocused(in: context), hasStory(in: context), !awaitsAnswer(in: context) else { return [] }
    let display: [KeyHint] = [("I", "zoom in"), ("O", "zoom out"), ("L", "clocks")]
    if showsEverything { return [("left right", "event"), ("A", "story only")] + display }
    if let requests = story.requests(in: context) {
      return requests.keys + [("A", "show all"), ("L", "clocks")]
    }
    let follow: [KeyHint] =
      context.mayFollowRequests ? [(RequestBrowser.key.description, "follow a request")] : []
    return [("up down", "story")] + follow + [("A", "show all")] + display
  }

  /// Plain mode asks for this when it's following a request.
  func describe(in context: ViewContext) -> [String] {
    guard context.showsSpaceTime, let choice = context.followedRequest,
      let diagram = story.diagram(clocks(in: context), in: context)
    else { return [] }
    return ["Request \(choice.text), \(diagram.title):"] + diagram.sentences(in: context.roster)
  }

  func pane(in context: ViewContext, _ theme: Theme, isFocused: Bool = false) -> SpaceTimePane {
    let world = context.world
    let question = causalityExercise.question(in: context)
    // A selection's causal cones would answer the lesson's question.
    let selected = question == nil ? selectedEvent(in: context) : nil
    var pane = SpaceTimePane(
      world: world, theme: theme, selected: selected?.index,
      picks: (question ?? causalityExercise.picks).compactMap(world.eventIfStillInTrace).map(\.index),
      awaitsAnswer: awaitsAnswer(in: context),
      node: context.selectedNode, isFocused: isFocused)
    pane.keys = keys(in: context)
    pane.timestampKind = clocks(in: context).kind
    pane.timestampLog = timestampLog
    if conesGeneration == context.generation { pane.cachedCones = cones }
    pane.snapshot = snapshotExercise.validSnapshot(in: world) ?? SnapshotExercise.example(in: context)
    pane.explainsSnapshot =
      pane.snapshot != nil && (context.isDiscussingAnswer || context.lesson?.layout.cut != nil)
    pane.isSnapshotMode = pane.explainsSnapshot || SnapshotExercise.isPageAboutSnapshots(in: context)
    pane.scaleOptions.isTurned = isTurned
    pane.scaleOptions.zoom = zoom
    pane.isQuiz = CausalityExercise.isQuiz(in: context)
    let pairedEvents = (context.lesson?.layout.pairs ?? []).joined().map(world.event)
    pane.isAboutPairs = !pairedEvents.isEmpty
    pane.scaleOptions.earliest = pairedEvents.compactMap { $0?.time }.min()
    if playheadAtSelection == Playhead(world) {
      pane.scaleOptions.anchor = selected?.time ?? StoryBrowser.selectedLine(in: context)?.time
    }
    return pane
  }

  private func scale(in context: ViewContext) -> TimeScale {
    pane(in: context, Theme()).scale(in: (context.rect ?? Rect(context.size)).inset(by: 1))
  }

  // MARK: Input

  private func awaitsAnswer(in context: ViewContext) -> Bool {
    CausalityExercise.isQuiz(in: context)
      ? causalityExercise.question(in: context) != nil : causalityExercise.awaitsAnswer
  }

  func status(in context: ViewContext) -> PanelStatus {
    if showsStory(in: context) {
      if context.followedRequest != nil {
        return PanelStatus(buttons: [.init(.enter, "Go to its end")], handlesEnter: true)
      }
      guard StoryBrowser.selectedLine(in: context) != nil else { return PanelStatus() }
      return PanelStatus(buttons: [.init(.enter, "Go to this moment")], handlesEnter: true)
    }
    var status = PanelStatus(handlesEnter: true)
    let isQuiz = CausalityExercise.isQuiz(in: context)
    if SnapshotExercise.isActive(in: context) {
      let label = selectedEvent(in: context) == nil ? "Select an event" : "Draw the line after this event"
      status.buttons = [.init(.enter, label), .init(.escape, "Clear")]
    } else if awaitsAnswer(in: context) {
      status.handlesEnter = !isQuiz
      status.buttons = [
        .init(.character("1"), "A before B"), .init(.character("2"), "A after B"),
        .init(.character("3"), "Concurrent"),
      ]
    } else if isQuiz || selectedEvent(in: context) != nil {
      status.buttons = [.init(.enter, isQuiz ? "Next pair" : "Pick this event")]
    }
    return status
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    if CausalityExercise.isQuiz(in: context), let intents = handleInQuiz(event, in: context) {
      return intents
    }
    // The screen closes a request, since it knows which view to go back to.
    if case .close = event, context.followedRequest != nil { return nil }
    if showsStory(in: context), let intents = story.handle(event, clocks(in: context), in: context) {
      return intents
    }
    switch event {
    case .key(.character("A")): return [toggleEverything(in: context)]
    case .key(RequestBrowser.key): return [.follow(nil)]
    case .requestChosen:
      showsEverything = false
      return []
    case .key(.character("I")): return [zoom(by: 1, in: context)]
    case .key(.character("O")): return [zoom(by: -1, in: context)]
    case .key(.character("L")): return [showNextClocks(in: context)]
    case .move where showsStory(in: context), .digit where showsStory(in: context): return nil
    case .show(let argument):
      isTurned = argument == "turned"
      if isTurned { showsEverything = true }
      return [.showMessage(StatusText(introduction(in: context)))]
    case .move(let direction): return move(direction, in: context)
    case .click(let click):
      let target = context.rect.flatMap { pane(in: context, Theme()).event(at: click.point, in: $0) }
      return target.map { select($0, in: context) } ?? []
    case .key(.character("S")): return [.run(.snapshot(nil))]
    case .key(.enter):
      if SnapshotExercise.isActive(in: context) { return [.run(.snapshot(nil))] }
      guard let event = selectedEvent(in: context) else { return selectLatest(in: context) }
      return [causalityExercise.pick(event, in: context.world)]
    case .digit(let number) where causalityExercise.awaitsAnswer:
      return CausalOrder.allCases.first { $0.shortcutDigit == number }.map { [.run(.orderPickedEvents($0))] }
    case .command(let command):
      // The exercises are about single events, which only the whole diagram has.
      showsEverything = true
      return perform(command, in: context)
    case .close: return [close(in: context)]
    case .timestampKindChanged(let kind):
      chosenTimestampKind = kind
      return []
    case .pageChanged:
      if !answerLifetime.survivesPageTurn(in: context) {
        causalityExercise = CausalityExercise()
        snapshotExercise = SnapshotExercise()
      }
      if case .snapshot(let cut)? = context.lesson?.drawnAnswer {
        _ = snapshotExercise.draw(cut, in: context)
      }
      return []
    default: return nil
    }
  }

  /// Returns what the status line says when the view opens. A request needs nothing, since it has a title.
  private func introduction(in context: ViewContext) -> String {
    if isTurned { return "Space-time, with time running the other way." }
    guard showsStory(in: context) else {
      return "Space-time: select an event with the arrows to see its causal past and future."
    }
    return story.requests(in: context) == nil ? "Space-time: the story, and the messages behind it." : ""
  }

  /// While the lesson picks the events, the keys that would select one bring up its next question instead.
  private mutating func handleInQuiz(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    switch event {
    case .digit(let number) where awaitsAnswer(in: context):
      return CausalOrder.allCases.first { $0.shortcutDigit == number }.map { [.run(.orderPickedEvents($0))] }
    case .move, .click, .digit, .key(.enter), .close:
      selected = nil
      return [causalityExercise.askNext(in: context)]
    default: return nil
    }
  }

  private mutating func perform(_ command: PanelCommand, in context: ViewContext) -> [Intent]? {
    switch command {
    case .orderPickedEvents(let order):
      if CausalityExercise.isQuiz(in: context) {
        causalityExercise.pickQuestion(in: context)
        selected = causalityExercise.picks.first
      }
      return causalityExercise.answer(order, stamps: clocks(in: context).kind, in: context)
    case .orderEvents(let label):
      if let problem = causalityExercise.pick(label, in: context) { return [.showMessage(problem)] }
      selected = causalityExercise.picks.last
      playheadAtSelection = Playhead(context.world)
      return [.pause] + causalityExercise.answer(label.order, stamps: clocks(in: context).kind, in: context)
    case .snapshot where context.audience != .everyone:
      return [.showMessage("A snapshot needs all nodes. \(press: .leaveNodeView) to see them.")]
    case .snapshot(let requested?): return snapshotExercise.draw(requested, in: context)
    case .snapshot(nil):
      guard let event = selectedEvent(in: context) else { return selectLatest(in: context) }
      return snapshotExercise.move(to: event, in: context)
    default: return nil
    }
  }

  /// Clears one thing at a time: the picked events, the snapshot line, the selection, and then the view
  /// itself.
  private mutating func close(in context: ViewContext) -> Intent {
    if !causalityExercise.picks.isEmpty {
      causalityExercise = CausalityExercise()
      return .showMessage("Picks cleared. \(press: .enter) to pick the selected event.")
    }
    if snapshotExercise.validSnapshot(in: context.world) != nil {
      snapshotExercise = SnapshotExercise()
      return .showMessage("Snapshot line cleared.")
    }
    if selected != nil {
      selected = nil
      return .showMessage("No event is selected.")
    }
    return .closeView
  }

  // MARK: Choosing what to show

  private mutating func toggleEverything(in context: ViewContext) -> Intent {
    guard hasStory(in: context) else { return .showMessage("This view already shows all that it can.") }
    showsEverything.toggle()
    selected = nil
    causalityExercise = CausalityExercise()
    playheadAtSelection = Playhead(context.world)
    return .showMessage(
      showsEverything
        ? "Showing every message, to scale. Select an event to see its past and future."
        : "Showing the story, and the messages behind it.")
  }

  private mutating func zoom(by step: Int, in context: ViewContext) -> Intent {
    if showsStory(in: context) { return story.zoom(by: step, in: context) }
    guard Self.zoomLimits.contains(zoom + step) else {
      return .showMessage(step > 0 ? "This is as close as it gets." : "This is as far out as it goes.")
    }
    zoom += step
    let scale = scale(in: context)
    return .showMessage(
      "Each \(scale.cellName) is now \(abbreviated(.microseconds(scale.microsecondsPerCell))).")
  }

  private mutating func showNextClocks(in context: ViewContext) -> Intent {
    guard context.audience == .everyone else {
      return .showMessage("Clock values would give away what happened on the other nodes.")
    }
    let kinds = TimestampKind.allCases
    let next = kinds[((kinds.firstIndex(of: clocks(in: context).kind) ?? 0) + 1) % kinds.count]
    chosenTimestampKind = next
    return .showMessage(next.name.map { "Showing \($0) clocks." } ?? "The clock values are hidden.")
  }

  // MARK: Selecting an event

  private mutating func move(_ move: ArrowKey, in context: ViewContext) -> [Intent] {
    guard let current = selectedEvent(in: context) else { return selectLatest(in: context) }
    let isAlongLane = scale(in: context).isVertical == move.isVertical
    guard isAlongLane else {
      guard let event = nearest(to: current, move.step, in: context) else {
        return [.showMessage("There are no more events in that direction.")]
      }
      return select(event, in: context)
    }
    if let event = next(from: current.index, move.step, in: context, where: { $0.node == current.node }) {
      return select(event, in: context)
    }
    let name = current.node.map(context.roster.name) ?? ""
    return [
      .showMessage(
        move.step > 0 ? "Nothing more has happened on \(name) yet." : "This is the first event on \(name).")
    ]
  }

  /// Selects the selected node's latest event, or the latest event overall if that node has no events.
  private mutating func selectLatest(in context: ViewContext) -> [Intent] {
    let node = context.selectedNode
    let end = context.world.traceCount
    let latest = next(from: end, -1, in: context) { node == nil || $0.node == node }
    if let event = latest ?? next(from: end, -1, in: context, where: { _ in true }) {
      return select(event, in: context)
    }
    guard let viewer = context.audience.node else {
      return [
        .showMessage(
          "Nothing has happened yet. \(press: .play) to play, or \(key: .step) for the first event.")
      ]
    }
    return [
      .showMessage(
        "\(context.roster.name(viewer)) hasn't seen any events. \(press: .leaveNodeView) to leave its view.")
    ]
  }

  /// Returns the nearest event on a timeline that matches, within `scanLimit` events after `index`
  /// (before it if `step` is -1).
  private func next(
    from index: Int, _ step: Int, in context: ViewContext, where matches: (TraceEvent) -> Bool
  ) -> TraceEvent? {
    let world = context.world
    let end = step > 0 ? min(world.traceCount, index + Self.scanLimit) : max(-1, index - Self.scanLimit)
    // A timer shares a dot with the send that it sets off, and a cut can't come between the two.
    let skipsTimers = SnapshotExercise.isPageAboutSnapshots(in: context)
    return stride(from: index + step, to: end, by: step).lazy.map(world.traceEvent)
      .first { $0.isOnTimeline && !(skipsTimers && $0.kind == .timer) && matches($0) }
  }

  /// Returns the event that's closest in time on the next node in the given direction.
  private func nearest(to event: TraceEvent, _ step: Int, in context: ViewContext) -> TraceEvent? {
    guard let node = event.node else { return nil }
    for index in stride(from: node.index + step, to: step > 0 ? context.roster.count : -1, by: step) {
      let id = NodeID(index)
      let before = next(from: event.index, -1, in: context) { $0.node == id }
      let after = next(from: event.index, 1, in: context) { $0.node == id }
      guard let before else {
        if let after { return after }
        continue
      }
      guard let after, after.time - event.time < event.time - before.time else { return before }
      return after
    }
    return nil
  }

  mutating func select(_ event: TraceEvent, in context: ViewContext) -> [Intent] {
    selected = event
    playheadAtSelection = Playhead(context.world)
    let stamp = pane(in: context, Theme()).labeledTimestamp(event)
    // Numbering an event scans the trace up to it, which is too slow late in a long run.
    let name = event.index < Self.scanLimit ? context.world.name(of: event) : nil
    let details = (name.map { ": event \($0.text)" } ?? "") + (stamp.map { ", \($0)" } ?? "")
    let sentence = context.world.traceView(event.index).sentence
    let clause = sentence.hasSuffix(".") ? String(sentence.dropLast()) : sentence
    var intents: [Intent] = [
      .pause, .showMessage("\(clause) at \(eventTimeText(event.time))\(details)."),
    ]
    if let node = event.node { intents.append(.highlight(.node(node))) }
    return intents
  }
}

extension TraceSource {
  /// Returns the event if it's still in the trace, or nil if it has been undone or rewound.
  func eventIfStillInTrace(_ event: TraceEvent) -> TraceEvent? {
    event.index < traceCount && traceEvent(event.index) == event ? event : nil
  }
}
