import Conditions
import Drawing
import Engine
import Lessons
import TUI
import Wording

extension PanelID { package static let spaceTime = PanelID("space-time") }

/// The run as a space-time diagram, in which events are selected, and two of them compared.
struct SpaceTimePanel: Panel {
  static let id = PanelID.spaceTime
  static let keys = [
    TableRow(
      .enter(id), "enter", "pick two events, then 1 before, 2 after, 3 concurrent", "pick",
      "label before", in: id),
    TableRow(
      .view(.snapshot(nil)), "S", "draw or move the snapshot line to just after the selected event",
      nil, "snapshot n1 3 n2 5 n3 4", in: id),
  ]
  static let verbs: [ViewVerb] = [.scale, .label, .snapshot, .set]
  static let comesFirst = true
  static let viewName: String? = "space-time"
  static func title(in play: Play) -> String { "Space-time" }
  static func isOpen(in play: Play) -> Bool { play.isSpaceTimeSeen }
  static func isPicture(on size: Size) -> Bool { true }

  /// Time runs the other way than the panel's shape suggests.
  var isTurned = false
  /// Steps to a coarser scale of time; below zero to a finer one.
  private var coarser = 0
  var selected: TraceEvent?
  /// The moment in which it was selected: the picture shows it until the playhead moves.
  private var moment: RunPosition?
  /// Two at most: A, then B.
  private(set) var picks: [TraceEvent] = []
  /// Whether it was said rightly how the two stand: the next pick begins anew.
  private var isAnswered = false
  /// Whether the last label was one of two events, rightly or not.
  var isJudged = false
  /// The snapshot that was drawn last.
  var snapshot: DrawnSnapshot?
  /// What stands beside events.
  var stamps = Stamps.lamport
  private var log = StampLog()
  private var cones = CausalCones()
  /// The events that the page asks about, as far as they have happened.
  private var asked = EventFinder()

  /// A state of the run that is shown.
  private struct RunPosition: Equatable, Sendable {
    var now: Instant
    var traceCount: Int
    init(_ world: any World) {
      now = world.now
      traceCount = world.traceCount
    }
  }

  mutating func follow(_ play: Play) {
    if play.picture != Self.id { isTurned = false }
    guard play.isSpaceTimeSeen else { return }
    let world = play.world
    let generation = play.session.generation
    if stamps == .vector { log.follow(world, generation: generation) }
    asked.follow(world, names: play.lesson?.layout.events ?? [], generation: generation)
    if let selected = chosen(in: play) { cones.follow(selected, in: world, generation: generation) }
  }

  /// The selected event, where it is one of this run and has happened.
  func chosen(in play: Play) -> TraceEvent? { selected.flatMap(play.world.present) }

  // MARK: Drawing

  func draw(on canvas: inout Canvas, in rect: Rect, _ play: Play, _ frame: PanelFrame) {
    pane(play, frame.theme, isFocused: play.focus == Self.id).draw(on: &canvas, in: rect)
  }

  /// The diagram as it is now. What was selected in a future that is no more is left out.
  func pane(_ play: Play, _ theme: Theme, isFocused: Bool = false) -> SpaceTimePane {
    let world = play.world
    let selected = chosen(in: play)
    let fog = play.fog
    var pane = SpaceTimePane(
      world, theme: theme, selected: selected?.index, picks: picks.compactMap(world.present).map(\.index),
      asks: asksForOrder, node: play.selection?.node, fog: fog, isTurned: isTurned, isFocused: isFocused)
    pane.own = fog.map { OwnClock(of: $0, in: world) }
    (pane.stamps, pane.log, pane.cones) = (stamps, log, cones)
    pane.generation = play.session.generation
    // In fog only what its node does is known.
    pane.asked = asked.events.map { $0.flatMap(world.present) }
      .map { fog == nil || $0?.node == fog ? $0 : nil }
    pane.snapshot = fog == nil ? snapshot?.shown(in: world) : nil
    pane.drawsSnapshot = showsSnapshot(in: play)
    pane.wish.earliest = pane.asked.compactMap { $0?.time }.min()
    pane.wish.coarser = coarser
    if moment == RunPosition(world) { pane.wish.anchor = selected?.time }
    return pane
  }
  private func scale(in play: Play) -> TimeScale {
    pane(play, Theme()).scale(in: (play.layout[Self.id] ?? Rect(play.size)).inset(by: 1))
  }

  static func readView(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    reader.take(word: "turned") ? "turned" : ""
  }
  mutating func show(_ argument: String, in play: inout Play) {
    isTurned = argument == "turned"
    play.status =
      isTurned
      ? "Space-time, with time running the other way."
      : "Space-time: select an event with the arrows to see its causal past and future."
  }

  var viewArgument: String { isTurned ? "turned" : "" }

  mutating func perform(_ command: ViewCommand, in play: inout Play) -> Bool {
    switch command {
    case .scale(let change): scale(change, in: &play)
    case .set(.stamps(let new)): stamps = new
    case .label(let order): label(order, in: &play)
    case .labelEvents(let named): label(named, in: &play)
    case .snapshot(let given): take(given, in: &play)
    default: return false
    }
    return isJudged || command.verb == .scale || command.verb == .set
  }

  /// Puts away what is picked, then what is selected, then the view.
  mutating func close(in play: inout Play) -> Bool {
    if !picks.isEmpty {
      picks = []
      play.status = "Picks cleared. Press Enter to pick the selected event."
    } else if snapshot?.shown(in: play.world) != nil {
      snapshot = nil
      play.status = "Snapshot line cleared."
    } else if selected != nil {
      selected = nil
      play.status = "No event is selected."
    } else {
      isTurned = false
      play.show(.cluster)
      play.isSpaceTimePutAway = false
    }
    return true
  }

  mutating func scale(_ change: ViewCommand.Scale, in play: inout Play) {
    switch change {
    case .finer: coarser -= 1
    case .coarser: coarser += 1
    case .usual: coarser = 0
    }
    coarser = min(max(-12, coarser), 12)
    let scale = scale(in: play)
    let cell = scale.isVertical ? "row" : "column"
    play.status = "Space-time: \(brief(.microseconds(scale.perCell))) per \(cell)."
  }

  // MARK: Selecting an event

  /// How many records an arrow looks through for the next event.
  private static let reach = 50_000

  mutating func move(_ move: Action.Move, in play: inout Play) {
    guard let current = chosen(in: play) else { return selectLatest(in: &play) }
    let isAlong = scale(in: play).isVertical == move.isUpright
    let step = move.step
    let found = isAlong ? neighbour(of: current, step, in: play) : nearest(to: current, step, in: play)
    guard let found else {
      let name = current.node.map(play.roster.name) ?? ""
      return play.say(
        isAlong
          ? step > 0 ? "Nothing more has happened on \(name) yet." : "This is the first event on \(name)."
          : "There are no more events in that direction.")
    }
    select(found, in: &play)
  }

  mutating func selectLatest(in play: inout Play) {
    let node = play.selection?.node
    let own = latest(in: play) { node == nil || $0.node == node }
    guard let event = own ?? latest(in: play, where: { _ in true }) else {
      return play.say(
        play.fog.map { "\(play.roster.name($0)) hasn't seen any events. Press V to leave its view." }
          ?? "Nothing has happened yet. Press Space to play, or . for the first event.")
    }
    select(event, in: &play)
  }
  private func latest(in play: Play, where fits: (TraceEvent) -> Bool) -> TraceEvent? {
    next(from: play.world.traceCount, -1, in: play, where: fits)
  }

  /// The next event on the same line.
  private func neighbour(of event: TraceEvent, _ step: Int, in play: Play) -> TraceEvent? {
    next(from: event.index, step, in: play) { $0.node == event.node }
  }
  private func next(
    from index: Int, _ step: Int, in play: Play, where fits: (TraceEvent) -> Bool
  ) -> TraceEvent? {
    let world = play.world
    let fog = play.fog
    let end = step > 0 ? min(world.traceCount, index + Self.reach) : max(-1, index - Self.reach)
    return stride(from: index + step, to: end, by: step).lazy.map(world.traceEvent)
      .first { $0.isCounted && (fog == nil || $0.node == fog) && fits($0) }
  }
  /// The event of the next line in that direction that is nearest in time.
  private func nearest(to event: TraceEvent, _ step: Int, in play: Play) -> TraceEvent? {
    guard let node = event.node else { return nil }
    for index in stride(from: node.index + step, to: step > 0 ? play.roster.count : -1, by: step) {
      let id = NodeID(index)
      let before = next(from: event.index, -1, in: play) { $0.node == id }
      let after = next(from: event.index, 1, in: play) { $0.node == id }
      guard let before else {
        if let after { return after }
        continue
      }
      guard let after, after.time - event.time < event.time - before.time else { return before }
      return after
    }
    return nil
  }

  mutating func press(_ click: Click, in rect: Rect, in play: inout Play) -> [Request] {
    if let event = pane(play, Theme()).event(at: click.point, in: rect) { select(event, in: &play) }
    return []
  }

  mutating func select(_ event: TraceEvent, in play: inout Play) {
    play.isPlaying = false
    selected = event
    moment = RunPosition(play.world)
    if let node = event.node { play.selection = .node(node) }
    let stamp = play.fog == nil ? pane(play, Theme()).stampWords(event).map { ", \($0)" } ?? "" : ""
    // Counting a long trace at every key would make the keys slow.
    let name = event.index < Self.reach ? play.world.name(of: event) : nil
    let number = name.map { ": event \($0.text)" } ?? ""
    let words = play.world.traceLine(event.index).sentence
    let sentence = words.hasSuffix(".") ? String(words.dropLast()) : words
    play.status = "\(sentence) at \(clock(play.localTime(event.time)))\(number)\(stamp)."
  }

  func why(in play: Play) -> WhyAnswer? { chosen(in: play).map(play.why) }
}

// MARK: Before, after or concurrent?

extension SpaceTimePanel {
  func hasChoice(in play: Play) -> Bool { true }

  /// Picks the selected event.
  mutating func enter(in play: inout Play) -> [Request] {
    guard let event = chosen(in: play) else {
      selectLatest(in: &play)
      return []
    }
    if isAnswered || picks.count == 2 || !picks.allSatisfy({ play.world.present($0) != nil }) { picks = [] }
    isAnswered = false
    if picks.contains(event) {
      picks = []
      play.status = "Event unpicked."
      return []
    }
    picks.append(event)
    play.status =
      picks.count == 1
      ? "That's A. Pick B with the arrows and Enter, then say which came first."
      : "Is A before B, after B, or are they concurrent? 1 before, 2 after, 3 concurrent."
    return []
  }
  /// The marks of a page are another's than those that were picked before.
  mutating func turnPage() {
    picks = []
    snapshot = nil
  }

  /// Whether two events wait for an answer.
  var asksForOrder: Bool { picks.count == 2 && !isAnswered }

  func command(of number: Int) -> ViewCommand? {
    let order = asksForOrder ? CausalOrder.allCases.first { $0.number == number } : nil
    return order.map { .label($0) }
  }
  func footer(in play: Play) -> [(key: String, label: String)]? {
    if drawsSnapshot(in: play) { return snapshotKeys(in: play) }
    guard asksForOrder else { return nil }
    return [("1", "before"), ("2", "after"), ("3", "concurrent"), ("esc", "clear"), ("?", "help")]
  }

  /// Says whether A is before, after or concurrent with B, and why.
  mutating func label(_ order: CausalOrder, in play: inout Play) {
    isJudged = false
    let world = play.world
    let picks = picks.compactMap(world.present)
    guard picks.count == 2 else {
      return play.say(
        "Pick two events first (t, arrows, Enter), or name them: label n1 3 n2 5 before.")
    }
    let causality = Causality(world, from: picks[0].index, to: picks[1].index)
    let truth = causality.order(picks[0].index, picks[1].index)
    isAnswered = order == truth
    isJudged = true
    if let first = world.name(of: picks[0]), let second = world.name(of: picks[1]) {
      play.note(.label(EventLabel(first, second, order)))
    }
    let why = reason(for: truth, picks, causality, in: play)
    play.say(
      order == truth ? "Right: \(why)" : "No: \(why)", hint: order == truth ? nil : StatusHint.labelsAgain)
    if order == truth, !picks.allSatisfy({ isAsked($0, in: play) }) {
      play.status += " The page asks about other events."
    }
  }

  /// The same of two events that are named.
  mutating func label(_ label: EventLabel, in play: inout Play) {
    isJudged = false
    let names = [label.first, label.second]
    for name in names {
      guard let node = play.roster.id(named: name.node) else {
        return play.say(unknownName("No node or client is named", name.node, among: play.roster.names))
      }
      if let fog = play.fog, fog != node {
        return play.say("\(name.node) is hidden in this node's view. Press V to switch.")
      }
    }
    guard label.first != label.second else { return play.say("Name two different events.") }
    let events = names.map(play.world.event)
    guard let first = events[0], let second = events[1] else {
      let missing = names[events[0] == nil ? 0 : 1]
      return play.say("\(missing.node) has no event \(missing.number) yet.")
    }
    play.isPlaying = false
    selected = second
    moment = RunPosition(play.world)
    picks = [first, second]
    self.label(label.order, in: &play)
  }

  /// Whether an event is one that the page asks about, or in one dot with it; any where it names none.
  private func isAsked(_ event: TraceEvent, in play: Play) -> Bool {
    var asked = asked
    asked.follow(play.world, names: play.lesson?.layout.events ?? [], generation: play.session.generation)
    let events = asked.events.compactMap { $0 }
    return events.isEmpty || events.contains { $0.node == event.node && $0.time == event.time }
  }

  private func reason(
    for order: CausalOrder, _ picks: [TraceEvent], _ causality: Causality, in play: Play
  ) -> String {
    guard order != .concurrent else {
      let a = picks[0].lamport
      let b = picks[1].lamport
      let isSaid = a != b && stamps == .lamport
      let numbers = isSaid ? ", although \(a) \(a < b ? "<" : ">") \(b) in Lamport time" : ""
      return "A and B are concurrent: no chain of messages leads from one to the other\(numbers)."
    }
    let (first, second) = order == .before ? (picks[0], picks[1]) : (picks[1], picks[0])
    let names = order == .before ? "A is before B" : "A is after B"
    let chain = causality.chain(from: first.index, to: second.index) ?? []
    guard !chain.isEmpty else {
      let node = first.node.map(play.roster.name) ?? "it"
      return "\(names): both happened on \(node), one after the other."
    }
    let shown = chain.prefix(3).map(play.text.print).joined(separator: ", then ")
    let more = chain.count > 3 ? " and \(chain.count - 3) more" : ""
    let (from, to) = order == .before ? ("A", "B") : ("B", "A")
    return "\(names): \(shown)\(more) \(chain.count == 1 ? "carries" : "carry") what \(from) did to \(to)."
  }
}
