/// What people, lessons and files can see of a run, as far as it does not depend on the system.

extension Core {
  // MARK: Nodes

  /// The current state of a node or client.
  ///
  /// - Parameters:
  ///   - inspection: what the system shows of the node; nil for a client.
  ///   - timers: the running timers of the node.
  func view(of id: NodeID, _ inspection: Inspection?, _ timers: [TimerView]) -> NodeView {
    let name = setup.roster.name(id)
    let index = id.index
    let clock = clocks[index]
    let lamport = Int(stamps.lamport[index])
    let vector = stamps.vector(of: index)
    guard index < nodeCount else {
      let slot = clients[index - nodeCount]
      return NodeView(
        id: id, name: name, isClient: true, condition: slot.condition,
        since: Instant(microseconds: slot.since), slowness: 1, clock: clock.reading(at: now),
        clockError: clock.error(at: now), driftPPM: clock.driftPPM, inspection: nil, timers: [],
        lamport: lamport, vector: vector, waiting: slot.waiting.count)
    }
    let slot = nodes[index]
    return NodeView(
      id: id, name: name, isClient: false, condition: slot.condition,
      since: Instant(microseconds: slot.since), slowness: slot.slowness, clock: clock.reading(at: now),
      clockError: clock.error(at: now), driftPPM: clock.driftPPM,
      inspection: inspection?.named(in: setup.roster), timers: timers, lamport: lamport, vector: vector,
      waiting: slot.waiting.count, crash: slot.condition == .down ? slot.crash : nil,
      slewRatePPM: clock.slewRatePPM(at: now))
  }

  // MARK: Messages under way

  var hasFlights: Bool { flights.contains { $0.isUnderWay } }

  /// The messages under way, in the order in which they were sent.
  func flightViews(_ payloads: @escaping MessagePayloads) -> [MessageView] {
    let mayStop = network.stopsAny
    return flights.filter(\.isUnderWay).sorted { $0.message < $1.message }
      .map { view(of: $0, payloads, mayStop: mayStop) }
  }
  /// - Parameter mayStop: whether a cut or a partition stops messages anywhere.
  private func view(
    of flight: InFlightMessage, _ payloads: @escaping MessagePayloads, mayStop: Bool
  ) -> MessageView {
    let hold = holds.first { $0.message == flight.message }
    let isStill = flight.state != .flying
    let isReady = flight.state == .ready
    let left = isStill ? flight.due : flight.due - now.microseconds
    let end = isStill ? hold?.since ?? now.microseconds : now.microseconds
    let passed = max(0, end - flight.sent - (hold?.before ?? 0))
    let message = trace.messages[Int(flight.message)]
    let from = Int(message.from)
    let to = Int(message.to)
    let kind = message.kind
    return MessageView(
      name: MessageName(message, kinds), place: flight.shown, payloads: payloads,
      sent: Instant(microseconds: flight.sent), due: isStill ? nil : Instant(microseconds: flight.due),
      progress: isReady ? 1 : Double(passed) / Double(max(1, left + passed)),
      isRequest: kind >= messageKindCount && kind < kinds.count - 1, isReply: kind == kinds.count - 1,
      willBeBlocked: mayStop
        && (network.isCut(from: from, to: to) || network.isParted(from: from, to: to)
          || network.isCut(from: from, to: to, kind: kind)),
      isClogged: flight.state == .clogged, isCorrupt: flight.isCorrupt, isReady: isReady,
      passedOver: deliveries(since: flight.message))
  }

  func link(from: NodeID, to: NodeID) -> LinkView {
    let rule = network.rule(from: from.index, to: to.index)
    return LinkView(
      delay: rule.delay, usual: network.scenarioRule(from: from.index, to: to.index).delay,
      lossPPM: rule.lossPPM, duplicatePPM: rule.duplicatePPM, reorderPPM: rule.reorderPPM,
      isCut: network.isCut(from: from.index, to: to.index),
      cutKinds: kinds.indices.filter { network.isCut(from: from.index, to: to.index, kind: $0) }
        .map { kinds[$0] },
      cloggedUntil: network.clog(from: from.index, to: to.index).map { Instant(microseconds: $0.until) },
      isParted: network.isParted(from: from.index, to: to.index),
      isChanged: network.isChanged(from: from.index, to: to.index))
  }

  // MARK: The trace

  func traceLine(_ index: Int, _ payloads: MessagePayloads) -> TraceView {
    TraceView(traceEvent(index), content(of: index, payloads), roster: setup.roster)
  }

  private func content(of index: Int, _ payloads: MessagePayloads) -> TraceContent {
    let record = trace.records[index]
    let content = Int(record.content)
    switch record.kind {
    case .command: return .command(trace.commands[content])
    case .refusal:
      // A refusal is always recorded right after its command.
      let command = trace.commands[Int(trace.records[index - 1].content)]
      return .refusal(trace.refusals[content], of: command)
    case .boot: return .boot
    case .send, .receive: return .message(payloads(record.content))
    case .lost: return .loss(payloads(record.content), LossReason(rawValue: record.detail) ?? .chance)
    case .damage:
      let damaged = trace.messages[content]
      return .damage(name(of: damaged), from: payloads(damaged.content), to: payloads(record.content))
    case .timer: return .timer(schema.timers[content % schema.timers.count])
    case .serve: return .request(operations[content].words)
    case .note: return .note(trace.notes[content].note)
    case .retry:
      let client = operations[content].client
      let tries = Int(record.detail)
      return .retry(
        after: node(asked: tries, by: client), waited: setup.roster.client(client)?.timeout ?? .zero,
        next: node(asked: tries + 1, by: client))
    case .violation: return .violation(schema.guarantees.invariants[trace.violations[content].invariant])
    case .outcome:
      let operation = operations[content]
      return .outcome(
        of: operation.words, operation.status, answer: operation.output,
        after: operation.returned.map { $0 - operation.invoked })
    }
  }

  func traceEvent(_ index: Int) -> TraceEvent {
    let record = trace.records[index]
    let message: MessageName? =
      switch record.kind {
      case .send, .receive, .lost: name(of: trace.messages[Int(record.content)])
      default: nil
      }
    let (node, other) = ends(of: record)
    return TraceEvent(
      index: index, time: Instant(microseconds: record.time), kind: TraceView.Kind(record.kind),
      node: node < 0 ? nil : NodeID(node), other: other < 0 ? nil : NodeID(other), message: message,
      lamport: Int(record.lamport))
  }

  /// The node or client of a record, and the other end if it is about a message; -1 if there is none.
  func ends(of record: TraceRecord) -> (node: Int, other: Int) {
    let content = Int(record.content)
    switch record.kind {
    case .command, .refusal, .damage: return (-1, -1)
    case .note: return (Int(trace.notes[content].node), -1)
    case .violation: return (Int(trace.violations[content].node), -1)
    case .boot: return (content, -1)
    case .timer: return (content / schema.timers.count, -1)
    case .serve, .retry, .outcome: return (operations[content].client.index, -1)
    case .send, .lost:
      let message = trace.messages[content]
      return (Int(message.from), Int(message.to))
    case .receive:
      // Receiving a message is an event of the receiver.
      let message = trace.messages[content]
      return (Int(message.to), Int(message.from))
    }
  }

  func losses(since oldest: Instant, among most: Int) -> [Int] {
    let records = trace.records
    var found: [Int] = []
    for index in stride(from: records.count - 1, through: max(0, records.count - most), by: -1) {
      let record = records[index]
      if record.time < oldest.microseconds { break }
      if record.kind == .lost { found.append(index) }
    }
    return found
  }
}

extension TraceView.Kind {
  init(_ kind: TraceRecord.Kind) {
    self =
      switch kind {
      case .command: .command
      case .refusal, .note, .damage, .retry: .note
      case .boot: .boot
      case .send: .send
      case .receive: .receive
      case .serve: .serve
      case .lost: .lost
      case .timer: .timer
      case .violation: .violation
      case .outcome: .outcome
      }
  }
}
