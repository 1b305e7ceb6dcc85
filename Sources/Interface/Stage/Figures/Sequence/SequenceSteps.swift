import Engine
import Figures

/// One thing that happens in a sequence diagram.
struct SequenceStep {
  enum Content {
    /// The start of a bent arrow, which turns downward because its message arrives in a later row.
    case departure(SequenceEvents.Message)
    case arrow(SequenceEvents.Message, isBent: Bool)
    case mark(SequenceEvents.Mark)
    /// A node crashes, freezes or resumes.
    case fault(NodeID, Caption)
    case network(isHealed: Bool)
    case divider(Caption)
  }

  /// The trace index at which the step is shown, or `Int.max` for the present.
  let position: Int

  /// Nil for the present.
  let time: Instant?

  let content: Content

  init(_ content: Content, at moment: SequenceEvents.Moment?) {
    self.content = content
    position = moment?.index ?? .max
    time = moment?.time
  }
}

extension SequenceFigure {
  /// Where a message's arrow goes. It's horizontal, so it has to stand for both the send and the receive.
  private enum Placement {
    case atSend, atArrival
    /// At the arrival, with a bend that leads back up to the send.
    case bent
  }

  /// Everything that the diagram shows, from top to bottom.
  var steps: [SequenceStep] {
    var steps = eventSteps
    let barriers = barriers(among: steps)
    // The position of the last arrow that was delivered to each node.
    var lastArrivals: [NodeID: Int] = [:]
    for message in events.messages.sorted(by: { $0.endIndex < $1.endIndex }) {
      let receiver = message.name.to
      let obstacles = barriers[receiver, default: []] + (message.fate.isLost ? barriers[nil] ?? [] : [])
      let isOvertaken = !message.fate.isLost && lastArrivals[receiver, default: .min] >= message.sent.index
      let placement = placement(of: message, isOvertaken: isOvertaken, obstacles: obstacles)
      if placement == .bent { steps.append(SequenceStep(.departure(message), at: message.sent)) }
      let arrow = SequenceStep(
        .arrow(message, isBent: placement == .bent), at: placement == .atSend ? message.sent : message.ended)
      steps.append(arrow)
      if message.fate == .delivered { lastArrivals[receiver] = arrow.position }
    }
    return rejoiningBroadcasts(in: steps).sorted { $0.sortKey < $1.sortKey }
  }

  /// Keeps a message with the rest of its broadcast if a fault has separated them, since a straight arrow
  /// farther down would look like a retry. Only one that arrives late, or runs into a crash, branches off.
  private func rejoiningBroadcasts(in steps: [SequenceStep]) -> [SequenceStep] {
    let drawnAtSend = steps.compactMap { step -> SequenceEvents.Message? in
      guard case .arrow(let message, _) = step.content else { return nil }
      return step.position == message.sent.index ? message : nil
    }
    return steps.flatMap { step -> [SequenceStep] in
      guard case .arrow(let message, isBent: false) = step.content, step.position > message.sent.index,
        message.fate.isLost || meetsOutage(message), drawnAtSend.contains(where: message.isBroadcast(with:))
      else { return [step] }
      if message.fate.isLost && !wasCaughtByCrash(message) || message.fate == .inFlight {
        return [SequenceStep(step.content, at: message.sent)]
      }
      return [
        SequenceStep(.departure(message), at: message.sent),
        SequenceStep(.arrow(message, isBent: true), at: message.ended),
      ]
    }
  }

  /// Returns whether a message's receiver was down or frozen at some point while it was on its way.
  private func meetsOutage(_ message: SequenceEvents.Message) -> Bool {
    events.outages.contains {
      $0.node == message.name.to && $0.cause.index < message.endIndex
        && $0.endIndex ?? .max > message.sent.index
    }
  }

  /// An arrow goes where its message was sent, unless that would put it above something that happened at the
  /// receiver first.
  private func placement(of message: SequenceEvents.Message, isOvertaken: Bool, obstacles: [Int]) -> Placement
  {
    if wasCaughtByCrash(message) {
      // A bend takes another row, which more than two nodes can spare only to keep timestamps in order.
      let canBend = detail == .lamportTimestamps || lifelines.count <= 2 && detail != .arrivalOrder
      return canBend ? .bent : .atArrival
    }
    switch message.fate {
    case .unknown: return .atSend
    // Until it's released, a held message is easiest to follow where it was sent.
    case .held where detail == .reordering: return .atSend
    // Moving a lost message's straight arrow would carry the send's timestamp past later ones.
    case .lost where detail == .lamportTimestamps: return .atSend
    default: break
    }
    let wasQueued = message.fate == .queued || message.wasDeliveredByHand
    let isStalled = message.wasHeld || message.fate == .held || wasQueued && detail == .arrivalOrder
    // A routine message isn't worth an extra row to show what it crossed.
    let isRoutine = message.label.state == .muted && !detail.isExact && !message.fate.isLost
    let crossesObstacle =
      !isRoutine && obstacles.contains { $0 > message.sent.index && $0 < message.endIndex }
    guard isOvertaken || isStalled || crossesObstacle else { return .atSend }
    let canBend = detail != .arrivalOrder && !message.fate.isLost && message.sent.index < message.endIndex
    return canBend ? .bent : .atArrival
  }

  /// Returns whether a message was on its way when its receiver crashed, so that an arrow at its send
  /// would be lost before the crash.
  private func wasCaughtByCrash(_ message: SequenceEvents.Message) -> Bool {
    guard message.fate == .lost(.receiverDown) || message.fate == .lost(.receiverCrashed) else {
      return false
    }
    return events.outages.contains {
      $0.node == message.name.to && $0.cause.index > message.sent.index && $0.cause.index <= message.endIndex
    }
  }

  /// Returns the positions that an arrow mustn't jump over, by node. Those for the network are under nil.
  private func barriers(among steps: [SequenceStep]) -> [NodeID?: [Int]] {
    let receives = events.receiveIndices
    var barriers: [NodeID?: [Int]] = [:]
    for step in steps {
      switch step.content {
      // A mark that a message caused isn't a barrier, because it moves with the arrow.
      case .mark(let mark) where !receives.contains(step.position):
        barriers[mark.node, default: []].append(step.position)
      case .fault(let node, _): barriers[node, default: []].append(step.position)
      case .network: barriers[nil, default: []].append(step.position)
      default: break
      }
    }
    for message in events.messages where detail.isExact {
      barriers[message.name.from, default: []].append(message.sent.index)
    }
    return barriers
  }

  /// The steps that aren't messages.
  private var eventSteps: [SequenceStep] {
    var steps = events.marks.map { SequenceStep(.mark($0), at: $0.moment) }
    steps += events.networkChanges.map { SequenceStep(.network(isHealed: $0.isHealed), at: $0.moment) }
    steps += events.dividers.map { SequenceStep(.divider($0.caption), at: $0.moment) }
    return steps + events.outages.flatMap(outageSteps)
  }

  /// Returns the steps for the start of an outage and, if the node has resumed, for its end.
  private func outageSteps(_ outage: FaultPeriod) -> [SequenceStep] {
    guard let node = outage.node else { return [] }
    let role = lifelines.first { $0.card.node == node }?.role
    let crash = Caption(role.map { "× \($0) crashed" } ?? "× crashed", state: .bad)
    let start = SequenceStep(
      .fault(node, outage.kind == .down ? crash : Caption("frozen", state: .waiting)),
      at: .init(index: outage.cause.index, time: outage.start))
    let endsInCrash = events.outages.contains {
      $0.node == node && $0.cause.index == outage.endIndex && $0.start == outage.end
    }
    guard let time = outage.end, let index = outage.endIndex, !endsInCrash else { return [start] }
    let caption = Caption(outage.kind == .down ? "restarted" : "resumed", state: .strong)
    return [start, SequenceStep(.fault(node, caption), at: .init(index: index, time: time))]
  }
}

extension SequenceEvents {
  /// The trace indices at which messages were delivered.
  var receiveIndices: Set<Int> { Set(messages.filter { $0.fate == .delivered }.map(\.endIndex)) }
}

extension SequenceEvents.Message {
  /// Returns whether two messages are the same one, sent to different nodes at once.
  func isBroadcast(with other: Self) -> Bool {
    name.from == other.name.from && name.to != other.name.to && name.kind == other.name.kind
      && sent.time == other.sent.time
  }
}

extension SequenceStep {
  /// Orders steps by position. A duplicate departs after its original, and a mark follows its cause.
  fileprivate var sortKey: (Int, Int) {
    switch content {
    case .fault, .network, .divider: (position, 0)
    case .arrow: (position, 1)
    case .departure: (position, 2)
    case .mark: (position, 3)
    }
  }
}
