import Engine
import Figures

/// The nodes' sends and receives, merged into one log and sorted by timestamp.
extension LamportClocks {
  static func logByLamportClock(of sequence: SequenceFigure, in run: Simulation<Self>) -> Ordering {
    let entries = entries(among: sequence.events, in: run) { moment, _ in
      moment.lamport.map { ("L=\($0)", $0) }
    }
    let cards = sequence.lifelines.map { Card($0.card.node, Array($0.card.lines.prefix(1))) }
    return Ordering(entries, title: Caption("The log, by Lamport timestamp", or: "Sorted log"), cards: cards)
  }

  static func logByWallClock(of run: Simulation<Self>) -> Ordering {
    let events = SequenceEvents(of: run, labeledBy: ChatLabeler(roster: run.roster))
    let entries = entries(among: events, in: run) { moment, node in
      let reading = wallClock(of: node, at: moment, in: run)
      return ("\(timestampText(reading)) s", Int(reading.microseconds))
    }
    let cards = run.replicas.map { Card(clockOf: $0.id, in: run) } + run.clientCards
    return Ordering(entries, title: Caption("The log, by wall clock", or: "Sorted log"), cards: cards)
  }

  private static func entries(
    among events: SequenceEvents, in run: Simulation<Self>,
    stamp: (SequenceEvents.Moment, NodeID) -> (text: String, value: Int)?
  ) -> [Ordering.Entry] {
    let roster = run.roster
    var entries: [Ordering.Entry] = []
    func add(_ label: String, on node: NodeID, at moment: SequenceEvents.Moment, isNamed: Bool = false) {
      guard let stamp = stamp(moment, node) else { return }
      var entry = Ordering.Entry(
        Caption("\(roster.name(node)) \(label)", or: label), on: node, at: moment.time, stamp: stamp.text,
        label: Caption(label), sortKey: [stamp.value, node.index, moment.index])
      entry.isSubject = isNamed
      entries.append(entry)
    }
    for message in events.messages {
      let name = message.name
      guard !roster.isClient(name.from), !roster.isClient(name.to) else { continue }
      if name.copy == nil {
        let index = message.sent.index
        let given = run.traceEvent(index).givenName(in: run.content(ofRecord: index))
        let action = given.map { "sent \($0)" } ?? "sent"
        add("\(action) to \(roster.name(name.to))", on: name.from, at: message.sent, isNamed: given != nil)
      }
      if message.fate == .delivered, let end = message.ended {
        add("heard from \(roster.name(name.from))", on: name.to, at: end)
      }
    }
    return entries
  }

  /// Returns what a node's clock read at an event, even if it was reset later in the same instant.
  private static func wallClock(of node: NodeID, at moment: SequenceEvents.Moment, in run: Simulation<Self>)
    -> Instant
  {
    let changes = run.clockChanges(of: node).filter { $0.instant <= moment.time }
    let initial = LocalClock(error: run.clockError(of: node) - run.addedClockError(of: node))
    guard changes.last?.instant == moment.time else {
      return (changes.last?.clock ?? initial).reading(at: moment.time)
    }
    let rest = (moment.index + 1..<run.traceCount).prefix { run.traceEvent($0).time == moment.time }
    let laterCount = rest.count { index in
      if case .clock(node, _, _)? = run.traceView(index).fault { true } else { false }
    }
    return (changes.dropLast(laterCount).last?.clock ?? initial).reading(at: moment.time)
  }
}
