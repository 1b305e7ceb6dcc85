/// The type-erased interface to a simulation. Anything that's independent of the system is left to the core.
extension Simulation: World {
  public var setup: Setup { core.setup }
  public var schema: Schema { core.schema }
  public var now: Instant { core.now }
  public var eventCount: Int { core.eventCount }
  public var eventsAtNow: Int { core.eventsAtNow }
  public var nextEventTime: Instant? { core.nextEventTime }
  public var isManualScheduling: Bool { core.isManual }
  public var isWorkloadOn: Bool { core.isWorkloadOn }
  public var stateBytes: Int { core.stateBytes }

  public var stopReason: CommandError? {
    guard let stopTime = core.memoryUse.stoppedAt else { return nil }
    if let reason = core.memoryUse.haltReason { return .halted(since: stopTime, reason: reason) }
    // The schema's parameters hold the default values, which the error suggests going back to.
    let changedParameters = schema.parameters.filter { !$0.isNodeCount && $0.value != global($0.name) }
    return .runTooLarge(since: stopTime, defaults: changedParameters.map { "\($0.name) \($0.value)" })
  }

  public var recoveryTime: Duration { system.recoveryTime }
  public var unmetAssumption: String? { system.unmetAssumption }
  public var restarted: any World { Simulation(system, setup: setup) }

  public func settingConflicts(assuming changes: [String: Value]) -> [String] {
    var system = system
    var conflicts: [String] = []
    for parameter in S.parameters {
      if let value = changes[parameter.name] { _ = parameter.write(&system, value) }
      guard parameter.otherNodeCount != nil else { continue }
      let setting = parameter.schema(of: system, nodeCount: core.nodeCount)
      if case .int(let count) = setting.value, setting.limits?.contains(Int64(count)) == false {
        conflicts.append(
          "\(setting.label) can't be \(count): this run has the nodes for \(setting.rangeText)")
      }
    }
    return conflicts + system.settingConflicts
  }

  public mutating func run(until end: Instant) {
    if run(until: end, maxEvents: .max) { core.advanceTime(to: end) }
  }

  // MARK: Nodes

  public func node(_ id: NodeID) -> NodeSnapshot {
    let inspection =
      id.index < core.nodeCount ? inspectionsAtCrash[id] ?? processes[id.index].inspection : nil
    return core.view(of: id, inspection, timers(of: id))
  }

  public func condition(of id: NodeID) -> NodeCondition { core.condition(of: id.index) }
  public func slowdown(of id: NodeID) -> Int { id.index < core.nodeCount ? core.nodes[id.index].slowdown : 1 }
  public func lamport(of id: NodeID) -> Int { Int(core.logicalClocks.lamport[id.index]) }

  public func timers(of id: NodeID) -> [TimerView] {
    guard id.index < core.nodeCount else { return [] }
    // A `CaseIterable` timer has no associated values, so skip the reflection.
    let describer = N.Timer.self is any CaseIterable.Type ? nil : PayloadDescriber(roster: setup.roster)
    let slots = core.nodes[id.index].timers
    return slots.indices.filter { slots[$0].state == .running }.map { slot in
      TimerView(
        name: schema.timers[slots[slot].kind],
        detail: describer?.detail(of: timers[id.index][slot]) ?? "",
        setAt: Instant(microseconds: slots[slot].setAt), due: Instant(microseconds: slots[slot].due))
    }
  }

  public func clockChanges(of id: NodeID) -> [ClockChange] {
    core.trace.clockChanges.filter { $0.node == id }
  }

  public var epochChangeCount: Int { core.trace.epochs.count }
  public func epochChange(_ index: Int) -> EpochChange { core.trace.epochs[index] }

  // MARK: Network

  public var inFlightMessages: [MessageSnapshot] { core.inFlightViews(payloads, nodeMessages) }
  public var hasInFlightMessages: Bool { core.hasInFlightMessages }
  public func link(from: NodeID, to: NodeID) -> LinkSnapshot { core.link(from: from, to: to) }
  public var hasDefaultLinks: Bool { core.network.matchesScenario }
  public var partitionSides: [[NodeID]] { core.network.sides }

  // MARK: Trace

  public var traceCount: Int { core.trace.records.count }
  public var traceBytes: Int { core.trace.bytes + messages.bytes }
  public func traceView(_ index: Int) -> TraceEntry { core.traceView(index, payloads) }
  public func traceKind(_ index: Int) -> TraceEntry.Kind { TraceEntry.Kind(core.trace.records[index].kind) }
  public func traceEvent(_ index: Int) -> TraceEvent { core.traceEvent(index) }

  public func losses(since start: Instant, inLast maxRecords: Int) -> [Int] {
    core.losses(since: start, inLast: maxRecords)
  }

  public var landmarkCount: Int { core.trace.landmarks.count }
  public func traceIndex(ofLandmark index: Int) -> Int { Int(core.trace.landmarks[index]) }
  public var ignoredCommands: [IgnoredCommand] { core.ignoredCommands }

  public func digest(of scope: DigestScope, stride: Int) -> UInt64 {
    // This ignores `inspectionsAtCrash`, which is only for display, so that older recordings still match.
    let roster = setup.roster
    let inspections = roster.ids.map { latestProcess(at: $0)?.inspection.resolvingNames(in: roster) }
    let store = messageStore
    // Hashing a whole log for each message that carries it would take quadratic time.
    let abridgesLogs = if case .release1 = scope { false } else { true }
    var texts = MessageTexts(store: store, abridgesLogs: abridgesLogs)
    return core.digest(of: scope, inspections, { texts.text(ofMessage: Int($0)) }, stride: stride)
  }

  // MARK: The story

  public mutating func takeTurningPoints() -> [TurningPoint] {
    defer { core.turningPoints = [] }
    return core.turningPoints
  }

  public func notableRecords(in range: Range<Int>) -> [Int] { core.notableRecords(in: range) }

  public func records(matching pattern: EventPattern, in range: Range<Int>) -> [Int] {
    core.records(matching: pattern, in: range)
  }

  public func origin(ofRecord index: Int) -> Origin? {
    let record = core.trace.records[index]
    return record.kind == .command ? Origin(rawValue: record.detail) : nil
  }

  public func operationNumber(endingAt index: Int) -> Int? {
    let record = core.trace.records[index]
    return record.kind == .outcome ? Int(record.content) : nil
  }

  public func isStaleRead(_ number: Int) -> Bool { core.operationIndex.isStale(number) }

  // MARK: Operations and guarantees

  public var history: [Operation] { Array(core.operations) }
  public var operationCount: Int { core.operations.count }
  public func operation(_ number: Int) -> Operation { core.operations[number] }
  public func initialValue(of key: String) -> Value { S.initialValue(of: key) }

  public var violations: [String] {
    zip(core.violationFlags, schema.guarantees.invariants).compactMap { isViolated, name in
      isViolated ? name : nil
    }
  }

  public var progressCounts: [Int] {
    let running = runningProcesses
    return S.progressProperties.map { $0.count(running) }
  }

  public var unmetEventualInvariants: [String] {
    let running = runningProcesses
    return S.eventualInvariants.filter { !$0.holds(running) }.map(\.name)
  }

  // MARK: Parameters, fields and tables

  public var parameters: [ParameterSchema] {
    S.parameters.map { $0.schema(of: system, nodeCount: setup.roster.nodes.count) }
      + (isManualScheduling ? [core.schedulingParameter] : [])
  }

  public func rows(of table: String, columns: ColumnSet) -> [[Value]]? {
    if table == "nodes" {
      // A generic node can't store its fields, so it builds them each time.
      let fields: [NodeField<N>] = N.fields
      return core.nodeRows(columns) { node, field in fields[field].value(processes[node]) }
    }
    if let rows = core.rows(
      of: table, columns, in: self, survivingWrites: { system.survivingWrites(in: self) })
    {
      return rows
    }
    guard let index = schema.indexOfSystemTable(table) else { return nil }
    return core.resolvingNames(S.tables[index].rows(self))
  }

  public func global(_ name: String) -> Value? {
    if let value = core.global(name) { return value }
    guard let index = schema.indexOfSystemGlobal(name) else { return nil }
    let metrics = S.metrics
    if index < metrics.count { return metrics[index].value(self).resolvingNames(in: setup.roster) }
    return S.parameters[index - metrics.count].read(system)
  }
}

/// Accessors for a system's metrics and tables.
extension Simulation {
  /// The in-memory state and disk of every node, ordered by ID.
  public var replicas: [Replica<N>] {
    processes.indices.map { node in
      Replica(
        id: NodeID(node), process: core.nodes[node].condition == .down ? nil : processes[node],
        disk: disks[node].content)
    }
  }

  /// Returns a node's state, or nil for a client.
  ///
  /// If the node is down, this is its state just before the crash, so that its statistics remain available.
  public func latestProcess(at node: NodeID) -> N? {
    node.index < core.nodeCount ? processes[node.index] : nil
  }

  /// Returns what the system's witness has seen so far.
  ///
  /// - Precondition: `type` is the type of `System.witness`.
  public func witness<W: Witness<N>>(_ type: W.Type) -> W {
    guard let witness = witness as? W else { preconditionFailure("\(S.self)'s witness isn't a \(type)") }
    return witness
  }

  /// The acknowledged writes that the system would no longer serve, oldest first.
  public var lostWrites: [Operation] {
    core.lostWrites { system.survivingWrites(in: self) }.map(operation)
  }

  /// The numbers of the reads that missed a write which was acknowledged before they began, in order.
  public var staleReadNumbers: some RandomAccessCollection<Int> {
    core.operationIndex.staleReads.lazy.map { Int($0) }
  }

  /// Returns the numbers of the last `count` writes to a key, oldest first, and how many it has had in all.
  /// A write counts from the moment that it's issued, whatever becomes of it.
  public func latestWrites(to key: String, count: Int) -> (numbers: [Int], total: Int) {
    core.operationIndex.latestWrites(to: key, count: count)
  }

  /// Returns the arrival times of the messages that are queued at a frozen or busy node, oldest first.
  public func arrivalTimes(queuedAt node: NodeID) -> [Instant] {
    node.index < core.nodeCount ? core.arrivalTimes(queuedAt: node.index) : []
  }

  /// Returns how far a node's clock is ahead of true time. The result is negative if it's behind.
  public func clockError(of id: NodeID) -> Duration { core.clocks[id.index].error(at: now) }

  /// Returns the part of a clock's error that comes from faults and corrections, and not from how it started.
  public func addedClockError(of id: NodeID) -> Duration {
    clockError(of: id) - core.clocks[id.index].initialError
  }
}

extension Core {
  fileprivate func notableRecords(in range: Range<Int>) -> [Int] {
    range.filter { index in
      let kind = trace.records[index].kind
      return kind == .command || kind == .violation || kind == .outcome
    }
  }

  fileprivate func arrivalTimes(queuedAt node: Int) -> [Instant] {
    nodes[node].backlog.compactMap { input in
      guard case .message(let slot) = input else { return nil }
      return Instant(microseconds: inFlight[slot].due)
    }
  }
}

extension Parameter {
  /// Describes this parameter, with its current value in `system`.
  func schema(of system: S, nodeCount: Int? = nil) -> ParameterSchema {
    var limits = self.limits
    var rangeText = self.rangeText
    if let nodeCount, let otherNodeCount, let declared = limits {
      let lowest = declared.lowerBound
      let highest = max(lowest, min(declared.upperBound, Int64(nodeCount - otherNodeCount)))
      limits = lowest...highest
      rangeText = "\(lowest) to \(highest)"
    }
    return ParameterSchema(
      name: name, type: type, summary: summary, rangeText: rangeText, value: read(system), limits: limits,
      sizing: sizing, label: label, group: group)
  }
}
