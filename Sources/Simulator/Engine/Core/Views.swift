/// Converts the core's compact internal state into the public views that `World` returns.
extension Core {
  // MARK: Nodes

  /// Returns the current state of a node or client. For a client, `inspection` is nil and `timers` is empty.
  func view(of id: NodeID, _ inspection: Inspection?, _ timers: [TimerView]) -> NodeSnapshot {
    let name = setup.roster.name(id)
    let index = id.index
    let clock = clocks[index]
    let lamport = Int(logicalClocks.lamport[index])
    let vector = logicalClocks.vector(of: index)
    guard index < nodeCount else {
      let slot = clients[index - nodeCount]
      return NodeSnapshot(
        id: id, name: name, isClient: true, condition: slot.condition,
        since: Instant(microseconds: slot.since), slowdown: 1, clock: clock.reading(at: now),
        clockError: clock.error(at: now), driftPPM: clock.driftPPM, inspection: nil, timers: [],
        lamport: lamport, vector: vector, queueLength: slot.backlog.count,
        initialClockError: clock.initialError)
    }
    let slot = nodes[index]
    return NodeSnapshot(
      id: id, name: name, isClient: false, condition: slot.condition,
      since: Instant(microseconds: slot.since), slowdown: slot.slowdown, clock: clock.reading(at: now),
      clockError: clock.error(at: now), driftPPM: clock.driftPPM,
      inspection: inspection?.resolvingNames(in: setup.roster), timers: timers, lamport: lamport,
      vector: vector,
      queueLength: slot.backlog.count,
      queuedMessageCount: slot.backlog.count { if case .message = $0 { true } else { false } },
      crash: slot.condition == .down ? slot.lastCrash : nil,
      slewRatePPM: clock.slewRatePPM(at: now), initialClockError: clock.initialError)
  }

  // MARK: Messages in flight

  var hasInFlightMessages: Bool { inFlight.contains { $0.isInFlight } }

  /// The indices in `Trace.messages` of what nodes have sent each other, and is in flight or in a backlog.
  var undeliveredIndices: [Int] {
    inFlight.filter { $0.state != .free && !$0.isClientMessage }.map { Int($0.receivedIndex) }
  }

  /// Returns the messages in flight, in the order they were sent.
  func inFlightViews(_ payloads: @escaping MessagePayloads, _ nodeMessages: @escaping NodeMessages)
    -> [MessageSnapshot]
  {
    inFlight.filter(\.isInFlight).sorted { $0.messageIndex < $1.messageIndex }.map { message in
      var view = view(of: message, payloads)
      view.nodeMessages = nodeMessages
      if message.isClientMessage { view.describe(trace.clientMessages[Int(message.content)]) }
      view.needsDelivery = isManual && !message.isClearedForDelivery
      return view
    }
  }

  private func view(of message: InFlightMessage, _ payloads: @escaping MessagePayloads) -> MessageSnapshot {
    let stall = stalls.first { $0.messageIndex == message.messageIndex }
    let isStalled = message.state != .inTransit
    let isAwaitingDelivery = message.state == .awaitingDelivery
    let remainingDelay = isStalled ? message.due : message.due - now.microseconds
    let lastMovedAt = isStalled ? stall?.since ?? now.microseconds : now.microseconds
    let travelTime = max(0, lastMovedAt - message.sentAt - (stall?.accumulatedDuration ?? 0))
    let header = trace.messages[Int(message.messageIndex)]
    let from = Int(header.from)
    let to = Int(header.to)
    let kind = header.kind
    return MessageSnapshot(
      name: MessageName(header, kinds), index: message.receivedIndex, payloads: payloads,
      sentAt: Instant(microseconds: message.sentAt),
      due: isStalled ? nil : Instant(microseconds: message.due),
      progress: isAwaitingDelivery ? 1 : Double(travelTime) / Double(max(1, remainingDelay + travelTime)),
      isRequest: kind >= nodeMessageKindCount && kind < kinds.count - 1, isReply: kind == kinds.count - 1,
      willBeBlocked: network.hasBlockedLinks
        && (network.isCut(from: from, to: to) || network.isPartitioned(from: from, to: to)
          || network.isCut(from: from, to: to, kind: kind)),
      isClogged: message.state == .clogged, isCorrupt: message.isCorrupt,
      isAwaitingDelivery: isAwaitingDelivery,
      deliveriesSinceSent: manualDeliveryCount(since: message.messageIndex), labels: schema.labels)
  }

  func link(from: NodeID, to: NodeID) -> LinkSnapshot {
    let rule = network.rule(from: from.index, to: to.index)
    let usual = network.scenarioRule(from: from.index, to: to.index)
    var link = LinkSnapshot(
      delay: rule.delay, defaultDelay: usual.delay, defaultLossPPM: usual.lossPPM,
      lossPPM: rule.lossPPM, duplicatePPM: rule.duplicatePPM, reorderPPM: rule.reorderPPM,
      isCut: network.isCut(from: from.index, to: to.index),
      cutKinds: kinds.indices.filter { network.isCut(from: from.index, to: to.index, kind: $0) }
        .map { kinds[$0] },
      cloggedUntil: network.clog(from: from.index, to: to.index).map { Instant(microseconds: $0.until) },
      isPartitioned: network.isPartitioned(from: from.index, to: to.index),
      isChanged: network.isChanged(from: from.index, to: to.index))
    if link.cutKinds.isEmpty { return link }
    let firstCounter = (from.index * endpointCount + to.index) * sendableKindCount
    let usedKinds = (0..<sendableKindCount).filter { sentCounts[firstCounter + $0] > 0 }.map { kinds[$0] }
    link.isEveryUsedKindCut = !usedKinds.isEmpty && usedKinds.allSatisfy(link.cutKinds.contains)
    return link
  }

  // MARK: The trace

  func traceView(_ index: Int, _ payloads: MessagePayloads) -> TraceEntry {
    TraceEntry(traceEvent(index), content(of: index, payloads), roster: setup.roster, labels: schema.labels)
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
    case .lost: return .loss(payloads(record.content), LossReason(rawValue: record.detail) ?? .random)
    case .corruption:
      let corrupted = trace.messages[content]
      return .corruption(name(of: corrupted), from: payloads(corrupted.content), to: payloads(record.content))
    case .timer: return .timer(schema.timers[content % schema.timers.count])
    case .serve: return .request(operations[content].words)
    case .note: return .note(trace.notes[content].note)
    case .retry:
      let retry = trace.retries[content]
      let timeout = setup.roster.client(retry.client)?.timeout ?? .zero
      return .retry(previousNode: retry.from, timeout: timeout, nextNode: retry.to)
    case .violation: return .violation(schema.guarantees.invariants[trace.violations[content].invariant])
    case .outcome:
      let operation = operations[content]
      return .outcome(
        of: operation.words, operation.status, response: operation.output,
        latency: operation.returned.map { $0 - operation.invoked })
    }
  }

  func traceEvent(_ index: Int) -> TraceEvent {
    let record = trace.records[index]
    let message: MessageName? =
      switch record.kind {
      case .send, .receive, .lost: name(of: trace.messages[Int(record.content)])
      default: nil
      }
    let (node, peer) = endpoints(of: record)
    var event = TraceEvent(
      index: index, time: Instant(microseconds: record.time), kind: TraceEntry.Kind(record.kind),
      node: node < 0 ? nil : NodeID(node), peer: peer < 0 ? nil : NodeID(peer), message: message,
      lamport: Int(trace.lamportTimestamps[index]))
    if record.kind == .lost { event.lossReason = LossReason(rawValue: record.detail) ?? .random }
    return event
  }

  /// Returns the endpoint that a record belongs to and, for a message, the other end. Each is -1 if absent.
  func endpoints(of record: TraceRecord) -> (node: Int, peer: Int) {
    let content = Int(record.content)
    switch record.kind {
    case .command, .refusal, .corruption: return (-1, -1)
    case .note: return (Int(trace.notes[content].node), -1)
    case .violation: return (Int(trace.violations[content].node), -1)
    case .boot: return (content, -1)
    case .timer: return (content / schema.timers.count, -1)
    case .retry: return (trace.retries[content].client.index, -1)
    case .serve, .outcome: return (operations[content].client.index, -1)
    case .send, .lost:
      let message = trace.messages[content]
      return (Int(message.from), Int(message.to))
    case .receive:
      // A delivery belongs to the receiver.
      let message = trace.messages[content]
      return (Int(message.to), Int(message.from))
    }
  }

  /// Returns the trace indices of the messages lost at or after `start`, newest first. Searches only the last
  /// `maxRecords` records.
  func losses(since start: Instant, inLast maxRecords: Int) -> [Int] {
    let records = trace.records
    var indices: [Int] = []
    for index in stride(from: records.count - 1, through: max(0, records.count - maxRecords), by: -1) {
      let record = records[index]
      if record.time < start.microseconds { break }
      if record.kind == .lost { indices.append(index) }
    }
    return indices
  }
}

extension TraceEntry.Kind {
  init(_ kind: TraceRecord.Kind) {
    self =
      switch kind {
      case .command: .command
      case .refusal, .note, .corruption, .retry: .note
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
