import Engine
import Figures

extension LamportClocks: MultiPicture {
  enum Picture: String, NamedPicture {
    case withClocks = "with-clocks"
    case lamportLog = "lamport-log"
    case wallClockLog = "wall-clock-log"
    case vectorClocks = "vector-clocks"
    case withoutClocks = "without-clocks"

    var title: String {
      switch self {
      case .withClocks: "With clocks"
      case .lamportLog: "Log by Lamport clock"
      case .wallClockLog: "Log by wall clock"
      case .vectorClocks: "Vector clocks"
      case .withoutClocks: "Without clocks"
      }
    }
  }

  static func diagram(of run: Simulation<Self>, as picture: Picture, options: [NoOption]) -> Diagram {
    switch picture {
    case .withoutClocks: return causalityDiagram(of: run)
    case .vectorClocks: return vectorDiagram(of: run)
    case .wallClockLog: return Diagram(logByWallClock(of: run), messages: chatCaptions { _ in "message" })
    case .lamportLog:
      let (headline, sequence) = clockPicture(of: run)
      let log = logByLamportClock(of: sequence, in: run)
      return Diagram(headlines: [headline], log, sequence, messages: chatCaptions { "L=\($0.time)" })
    case .withClocks:
      let (headline, sequence) = clockPicture(of: run)
      return Diagram(headlines: [headline], sequence)
    }
  }

  private static func chatCaptions(_ label: @escaping @Sendable (Member.Message) -> Caption)
    -> MessageCaptions
  {
    MessageCaptions { message(in: $0).map(label) }
  }

  private static func clockPicture(of run: Simulation<LamportClocks>) -> (Headline, SequenceFigure) {
    let clients = run.roster.ids.filter(run.roster.isClient).map { id in
      SequenceFigure.Lifeline(client: id, latest: run.latestOperations.last { $0.client == id }) { _ in "ok" }
    }
    let events = SequenceEvents(of: run, labeledBy: ClockLabeler(run))
    let highest = run.replicas.map(clock).max() ?? 0
    var figure = SequenceFigure(
      run.replicas.map { lifeline(of: $0, highestClock: highest, in: run.roster) } + clients, events: events,
      detail: .lamportTimestamps, remark: clockRemark(in: run))
    figure.keyEvents = keepingLatestArithmetic(of: events)
    let headline = Headline(
      .count(highest), "highest Lamport timestamp (L)",
      detail: "local events and sends each add 1")
    return (headline, figure)
  }

  /// Leaves out the arithmetic of all but the last two receives, which would crowd a small stage.
  private static func keepingLatestArithmetic(of events: SequenceEvents) -> SequenceEvents {
    var events = events
    let sums = events.marks.indices.filter { events.marks[$0].caption.shortText.hasPrefix("max(") }
    // A muted mark never takes a row of its own, so the rows stay put when it goes.
    for index in sums.suffix(2) { events.marks[index].hindsight = events.marks[index].caption.with(.muted) }
    for index in sums.dropLast(2).reversed() { events.marks.remove(at: index) }
    return events
  }

  private static func clock(of replica: Replica<Member>) -> Int { replica.disk?.time ?? 0 }

  private static func causalityDiagram(of run: Simulation<LamportClocks>) -> Diagram {
    var events = SequenceEvents(of: run, labeledBy: ChatLabeler(roster: run.roster))
    let lifelines = run.roster.ids.map { id in
      let last = events.messages.filter { $0.name.to == id && $0.fate == .delivered }
        .max { $0.ended?.index ?? 0 < $1.ended?.index ?? 0 }
      let text = last.map { "last heard \(run.roster.name($0.name.from))" } ?? "nothing new"
      return SequenceFigure.Lifeline(Card(id, [Card.Line(text, or: "node", state: .muted)]))
    }
    let overtaken = labelCausesAndEffects(in: &events)
    var remark = Caption(
      "One event happens before another if a chain of arrows connects them", or: "Follow the arrows",
      state: .muted)
    if !run.partitionSides.isEmpty {
      remark = Caption(
        "No arrows cross the partition, so new events on its sides are concurrent",
        or: "The sides are concurrent", state: .waiting)
    } else if let name = overtaken.last?.name {
      let sender = run.roster.name(name.from)
      let receiver = run.roster.name(name.to)
      remark = Caption(
        "Causal order violated: \(receiver) got a reaction to \(sender)'s news before the news itself",
        or: "An effect arrived before its cause", state: .bad)
    }
    let headline = Headline(
      count: overtaken.count, "effect before its cause", plural: "effects before their causes",
      detail: "among recent messages", state: overtaken.isEmpty ? .normal : .bad)
    return Diagram(
      headlines: [headline], SequenceFigure(lifelines, events: events, detail: .causality, remark: remark))
  }

  /// Labels each message that was overtaken by its own effect, and that effect. Returns the former.
  private static func labelCausesAndEffects(in events: inout SequenceEvents) -> [SequenceEvents.Message] {
    var causes: [SequenceEvents.Message] = []
    for (index, message) in events.messages.enumerated() {
      guard let effect = effect(overtaking: message, among: events.messages),
        let effectIndex = events.messages.firstIndex(where: { $0.name == effect.name })
      else { continue }
      causes.append(message)
      events.messages[index].hindsight = Caption(
        "cause: arrives 2nd", or: "cause", state: .waiting)
      events.messages[effectIndex].hindsight = Caption("effect: arrives 1st", or: "effect", state: .bad)
    }
    return causes
  }

  /// Returns the message that brought news of another to its receiver first, by way of a third node.
  private static func effect(
    overtaking message: SequenceEvents.Message, among messages: [SequenceEvents.Message]
  )
    -> SequenceEvents.Message?
  {
    guard !message.fate.isLost else { return nil }
    let arrival = message.endIndex
    let faster = messages.filter { other in
      other.fate == .delivered && other.sent.index > message.sent.index
        && other.endIndex < arrival
    }
    return faster.first { second in
      second.name.to == message.name.to
        && faster.contains { first in
          first.name.from == message.name.from && first.name.to == second.name.from
            && second.sent.index > first.endIndex
        }
    }
  }

  private static func lifeline(of replica: Replica<Member>, highestClock: Int, in roster: Roster)
    -> SequenceFigure.Lifeline
  {
    let time = clock(of: replica)
    let noun = roster.nodes.count > 3 ? "clock" : "Lamport clock"
    let reading = Card.Line("\(noun) \(time)", or: "L=\(time)", state: .strong)
    let lag = highestClock - time
    let bar = Gauge.bar(Double(time) / Double(max(1, highestClock)), lag == 0 ? .strong : .normal)
    let standing = Card.Line(lag == 0 ? "highest" : "\(lag) behind", or: "", state: .muted, gauge: bar)
    return SequenceFigure.Lifeline(Card(replica.id, [reading, standing.withDecorativeGauge.asHindsight]))
  }

  private static func clockRemark(in run: Simulation<LamportClocks>) -> Caption {
    guard run.partitionSides.isEmpty else {
      return Caption(
        "No message crosses the partition, so new events on its sides are concurrent",
        or: "The sides are concurrent",
        state: .waiting)
    }
    return Caption(
      "On receive: clock = max(own clock, message's timestamp) + 1", or: "receive: max(own, message) + 1",
      state: .muted)
  }
}

struct ChatLabeler: SequenceLabeler {
  typealias Process = LamportClocks.Member

  let roster: Roster

  func label(of message: Process.Message, named name: MessageName) -> Caption {
    if let event = message.names.send { return Caption(event, state: .strong) }
    return Caption("\(roster.name(name.from)) tells \(roster.name(name.to))", or: "chat")
  }

  func annotations(for event: TraceEvent, content: TypedContent<Process>?) -> [LifelineAnnotation] {
    if event.kind != .send, let name = event.givenName(in: content) {
      return [.mark(Caption(name, state: .strong))]
    }
    guard event.ticksLogicalClock, event.message == nil else { return [] }
    return [.mark(Caption("local event", or: "local", state: .muted))]
  }
}

private struct ClockLabeler: SequenceLabeler {
  typealias Process = LamportClocks.Member

  let roster: Roster

  /// The nodes whose clocks agree with the engine's, which don't start over when a disk is wiped.
  let nodesMatchingTrace: [NodeID]

  /// The node whose disk was wiped, by the command's index in the trace.
  var wipes: [Int: NodeID] = [:]

  /// Each node's Lamport clock after its latest event, if it's known.
  var clocks: [NodeID: Int] = [:]

  /// The latest event's node's clock just before that event, if it's known.
  var previousClock: Int?

  init(_ run: Simulation<LamportClocks>) {
    roster = run.roster
    nodesMatchingTrace = run.replicas.filter { $0.disk?.time == run.lamport(of: $0.id) }.map(\.id)
    for record in run.recentFaults {
      if case .crash(let node, .wipe) = record.fault { wipes[record.index] = node }
    }
  }

  /// Follows the nodes' own clocks. A message that a node sends shows what its clock is.
  mutating func timestamp(of event: TraceEvent, content: TypedContent<Process>?) -> Int? {
    if let node = wipes[event.index] { clocks[node] = 0 }
    guard let node = event.node, !roster.isClient(node) else { return nil }
    if event.kind == .boot, event.time == .zero, clocks[node] == nil { clocks[node] = 0 }
    guard event.ticksLogicalClock else { return nil }
    previousClock = clocks[node]
    let stamp = content?.message?.time
    switch (event.kind, content) {
    case (.send, .message?): clocks[node] = stamp
    case (.send, _): return nil
    default:
      clocks[node] =
        previousClock.map { max($0, stamp ?? 0) + 1 }
        ?? (nodesMatchingTrace.contains(node) ? event.lamport : nil)
    }
    // A client's request to send isn't a separate event from the send.
    if event.kind == .receive, case .request(.tell, _)? = content { return nil }
    return clocks[node]
  }

  func label(of message: Process.Message, named name: MessageName) -> Caption {
    let stamp = "L=\(message.time)"
    return message.names.send.map { Caption(event: $0, stamp: stamp) } ?? Caption(stamp)
  }

  mutating func annotations(for event: TraceEvent, content: TypedContent<Process>?) -> [LifelineAnnotation] {
    guard let node = event.node, event.ticksLogicalClock else { return [] }
    if event.kind != .send, let name = event.givenName(in: content), let time = clocks[node] {
      return [.mark(Caption(event: name, stamp: "L=\(time)"))]
    }
    if event.kind == .receive, let own = previousClock, let stamp = content?.message?.time {
      let rule = "max(\(own), \(stamp)) + 1"
      let brief = "max(\(own),\(stamp))+1"
      let jump = Caption("jump: \(rule)", or: rule, brief, state: .strong)
      return [.mark(stamp > own ? jump : Caption(rule, or: brief, state: .muted))]
    }
    if event.kind == .timer || event.kind == .serve, let time = clocks[node] {
      return [.mark(Caption("local event: \(time)", or: "local: \(time)", state: .muted))]
    }
    return []
  }
}
