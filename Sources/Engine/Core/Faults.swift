/// Validating and executing faults on nodes, clients, links, messages and clocks.
extension Core {
  /// Throws if the command can't be executed in the current state. `Simulation` does the checks that depend
  /// on the system.
  func check(_ command: Command) throws(CommandError) {
    switch command {
    case .set(let name, let value):
      guard name != scheduling.name || isManual(after: value) != nil else {
        throw .badValue(parameter: name, value, range: scheduling.range)
      }
    case .call(let id, _): if condition(of: id.index) == .down { throw .isDown(id) }
    case .fault(let fault): try check(fault)
    }
  }

  private func check(_ fault: Fault) throws(CommandError) {
    switch fault {
    case .crash(let id, let kind):
      if condition(of: id.index) == .down { throw .isDown(id) }
      if kind != .plain, setup.roster.isClient(id) { throw .clientHasNoDisk(id) }
      if kind == .torn, !schema.hasTornWrite { throw .noTornWrite(id, system: schema.description.name) }
    case .restart(let id): if condition(of: id.index) != .down { throw .isUp(id) }
    case .freeze(let id, _):
      if condition(of: id.index) == .down { throw .isDown(id) }
      if condition(of: id.index) == .frozen { throw .isFrozen(id) }
    case .thaw(let id): if condition(of: id.index) != .frozen { throw .isNotFrozen(id) }
    case .slow(let id, _): if setup.roster.isClient(id) { throw .clientIsNoNode(id) }
    case .fire(let id, let name):
      if setup.roster.isClient(id) { throw .clientIsNoNode(id) }
      let runningTimers = nodes[id.index].timers.filter { $0.state == .running }
      let names = runningTimers.map { schema.timers[$0.kind] }
      if !names.contains(name) { throw .noTimer(id, name, running: names) }
    case .partition(let sides):
      if !(2...64).contains(sides.count) { throw .sideCount(sides.count) }
      for id in setup.roster.ids.prefix(nodeCount) where !sides.contains(where: { $0.contains(id) }) {
        throw .nodeOnNoSide(id)
      }
    case .isolate(let ids): try check(.partition(sides(isolating: ids)))
    case .cut(let set, let kind), .mend(let set, let kind):
      try check(set)
      if let kind, !kinds.contains(kind) { throw .unknownKind(kind, known: kinds) }
    case .link(let set, _), .clog(let set, _): try check(set)
    case .heal, .clock: break
    case .drop(let name), .duplicate(let name), .deliver(let name): _ = try find(name)
    case .corrupt(let name):
      let slot = try find(name)
      if !schema.hasDamage { throw .noCorruptForm(name, system: schema.description.name) }
      if let slot, flights[slot].isCorrupt { throw .alreadyCorrupt(name) }
    case .hold(let name):
      if let slot = try find(name), flights[slot].state == .held { throw .alreadyHeld(name) }
    case .release(let name):
      if let slot = try find(name), flights[slot].state != .held { throw .notHeld(name) }
    }
  }

  private func check(_ set: LinkSet) throws(CommandError) {
    switch set {
    case .one(let a, let b) where a == b, .both(let a, let b) where a == b: throw .sameNode(a)
    default: break
    }
  }

  /// Executes a fault. `Simulation` applies any effects on a node's memory and disk.
  mutating func carryOut(_ fault: Fault) throws(CommandError) {
    switch fault {
    case .crash(let id, let kind): crash(id.index, kind)
    case .restart(let id): restart(id.index)
    case .freeze(let id, let duration): freeze(id.index, for: duration)
    case .thaw(let id): thaw(id.index)
    case .slow(let id, let factor): nodes[id.index].slowness = factor
    case .fire(let id, let name): fire(id.index, name)
    case .partition(let sides): network.partition(sides)
    case .isolate(let ids): network.partition(sides(isolating: ids))
    case .cut(let set, let kind): network.cut(set, kind: kind.flatMap(kinds.firstIndex))
    case .mend(let set, let kind): network.mend(set, kind: kind.flatMap(kinds.firstIndex))
    case .clog(let set, let duration): clog(set, for: duration)
    case .heal: heal()
    case .link(let set, let change): network.change(set, change, asScenario: eventCount == 0)
    case .drop(let name), .duplicate(let name), .hold(let name), .release(let name), .deliver(let name),
      .corrupt(let name):
      if let slot = try find(name) {
        act(fault, on: slot)
      } else {
        deferredFaults.append(DeferredFault(name: name, fault: fault, record: trace.records.count - 1))
      }
    case .clock(let id, let jump, let drift): changeClock(id.index, jump, drift)
    }
  }

  // MARK: Nodes

  mutating func crash(_ index: Int, _ kind: CrashKind) {
    guard index < nodeCount else {
      crashClient(index - nodeCount)
      return
    }
    nodes[index].condition = .down
    nodes[index].crash = kind
    nodes[index].since = now.microseconds
    nodes[index].freeOrder = 0
    nodes[index].thawOrder = 0
    if kind == .wipe { nodes[index].isWiped = true }
    for timer in nodes[index].timers.indices { nodes[index].timers[timer].state = .idle }
    for case .flight(let slot) in nodes[index].waiting { lose(slot, .receiverCrashed) }
    nodes[index].waiting = []
  }

  private mutating func crashClient(_ client: Int) {
    for call in clients[client].calls {
      operations[call.operation].status = .unknown
      operations[call.operation].returned = nil
      close(call.operation)
    }
    for case .flight(let slot) in clients[client].waiting { lose(slot, .receiverCrashed) }
    clients[client].calls = []
    clients[client].waiting = []
    contexts[nodeCount + client] = [:]
    clients[client].thawOrder = 0
    clients[client].condition = .down
    clients[client].since = now.microseconds
  }

  mutating func restart(_ index: Int) {
    if index >= nodeCount {
      clients[index - nodeCount].condition = .up
      clients[index - nodeCount].since = now.microseconds
      return
    }
    nodes[index].condition = .up
    nodes[index].since = now.microseconds
    nodes[index].hasStarted = false
    nodes[index].restartOrder = 0
    pendingWork.append(.start(index))
  }

  /// Pauses a node or client. If `duration` is nil, it stays frozen until a command thaws it.
  private mutating func freeze(_ index: Int, for duration: Duration?) {
    var sequence: UInt64 = 0
    if let duration {
      sequence = schedule(.thaw, index: index, at: now.microseconds + duration.inMicroseconds)
    }
    if index < nodeCount {
      nodes[index].condition = .frozen
      nodes[index].since = now.microseconds
      nodes[index].freeOrder = 0
      nodes[index].thawOrder = sequence
    } else {
      clients[index - nodeCount].condition = .frozen
      clients[index - nodeCount].since = now.microseconds
      clients[index - nodeCount].thawOrder = sequence
    }
  }

  /// Unfreezes a node or client, which then handles its backlog in order of arrival.
  mutating func thaw(_ index: Int) {
    guard index < nodeCount else {
      thawClient(index - nodeCount)
      return
    }
    nodes[index].condition = .up
    nodes[index].since = now.microseconds
    nodes[index].thawOrder = 0
    pendingWork += nodes[index].waiting.reversed().map { .take($0, by: index) }
    nodes[index].waiting = []
    // This does nothing unless the node was frozen before it started.
    pendingWork.append(.start(index))
  }

  private mutating func thawClient(_ client: Int) {
    clients[client].condition = .up
    clients[client].since = now.microseconds
    clients[client].thawOrder = 0
    pendingWork += clients[client].waiting.reversed().map { .takeByClient($0) }
    clients[client].waiting = []
  }

  /// Makes the node's first running timer with this name fire immediately.
  private mutating func fire(_ node: Int, _ name: String) {
    for timerIndex in nodes[node].timers.indices {
      let timer = nodes[node].timers[timerIndex]
      guard timer.state == .running, schema.timers[timer.kind] == name else { continue }
      let sequence = nextOrder()
      nodes[node].timers[timerIndex].due = now.microseconds
      nodes[node].timers[timerIndex].order = sequence
      nodes[node].timers[timerIndex].queuedTime = now.microseconds
      nodes[node].timers[timerIndex].queuedOrder = sequence
      push(.timer, index: node << 16 | timerIndex, at: now.microseconds, order: sequence)
      return
    }
  }

  private mutating func changeClock(_ index: Int, _ jump: Duration?, _ drift: Int?) {
    if let jump { clocks[index].jump(by: jump) }
    if let drift { clocks[index].setDrift(ppm: drift, at: now) }
    keepClock(of: index, isCorrection: false)
  }

  /// Records in the trace that a node's clock has changed.
  mutating func keepClock(of index: Int, isCorrection: Bool) {
    trace.clocks.append(
      ClockChange(instant: now, node: NodeID(index), clock: clocks[index], isCorrection: isCorrection))
  }

  // MARK: Messages

  /// Returns a message's slot in `inFlight`, or nil if it hasn't been sent yet.
  ///
  /// - Throws: `CommandError` if the message is no longer in flight or can never exist.
  private func find(_ name: MessageName) throws(CommandError) -> Int? {
    guard let kind = kinds.firstIndex(of: name.kind) else {
      throw .unknownKind(name.kind, known: kinds)
    }
    if name.from == name.to { throw .sameNode(name.from) }
    for (slot, message) in flights.enumerated()
    where message.isUnderWay && self.name(of: message) == name {
      return slot
    }
    if name.copy == nil, name.number > sent(kind: kind, from: name.from.index, to: name.to.index) {
      return nil
    }
    throw .notInFlight(name)
  }

  private func sent(kind: Int, from: Int, to: Int) -> Int {
    kind < sentKinds ? sentCounts[(from * endpointCount + to) * sentKinds + kind] : 0
  }

  /// Applies any faults that were waiting for this message to be sent.
  mutating func applyDeferredFaults(to slot: Int) {
    let name = name(of: flights[slot])
    let faults = deferredFaults.filter { $0.name == name }
    deferredFaults.removeAll { $0.name == name }
    for deferred in faults {
      let hadEffect = flights[slot].state != .free && act(deferred.fault, on: slot)
      if !hadEffect { trace.redundantCommands.append(deferred.record) }
    }
  }

  /// Refuses any faults that were waiting for this message, because it was lost as soon as it was sent.
  mutating func forgetDeferredFaults(_ message: SentMessage) {
    let name = name(of: message)
    for deferred in deferredFaults where deferred.name == name {
      record(.fault(deferred.fault), by: .script)
      recordRefusal(.notInFlight(name))
    }
    deferredFaults.removeAll { $0.name == name }
  }

  /// Applies a fault to a message in flight. Returns false if that changes nothing.
  @discardableResult
  private mutating func act(_ fault: Fault, on slot: Int) -> Bool {
    switch fault {
    case .drop: lose(slot, .dropped)
    case .duplicate: duplicate(slot)
    case .hold where flights[slot].state != .held: hold(slot)
    case .release where flights[slot].state == .held: proceed(slot)
    case .corrupt where !flights[slot].isCorrupt: corrupt(slot)
    case .deliver:
      deliveries.append(UInt32(truncatingIfNeeded: trace.messages.count))
      handOver(slot)
    default: return false
    }
    return true
  }
}
