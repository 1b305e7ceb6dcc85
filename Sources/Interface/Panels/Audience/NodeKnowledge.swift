import Engine

/// A world as one node knows it: its own state, events and requests, timed by its own clock.
///
/// Records and operations are renumbered, so that not even a gap shows that something happened elsewhere.
struct NodeKnowledge: WorldView {
  private let truth: any World
  private let id: NodeID
  private let known: KnownRecords
  private let initialClock: LocalClock
  private let clockChanges: [ClockChange]
  let traceCount: Int
  let operationCount: Int

  /// - Parameter known: The node's records, up to at least the world's moment.
  init(of id: NodeID, in world: any World, _ known: KnownRecords) {
    truth = world
    self.id = id
    self.known = known
    initialClock = LocalClock(error: world.node(id).initialClockError)
    clockChanges = world.clockChanges(of: id)
    traceCount = known.count(before: world.traceCount)
    operationCount = known.operationNumbers.partitioningIndex { $0 >= world.operationCount }
  }

  var audience: Audience { .node(id) }
  var now: Instant { localTime(truth.now) }

  /// Returns what the node's clock showed at a true time.
  func localTime(_ instant: Instant) -> Instant {
    let clock = clockChanges.last { $0.instant <= instant }?.clock ?? initialClock
    return clock.reading(at: instant)
  }

  // MARK: Configuration

  var schema: Schema { truth.schema }
  var setup: Setup { truth.setup }
  var parameters: [ParameterSchema] { truth.parameters }
  var isManualScheduling: Bool { truth.isManualScheduling }
  var isWorkloadOn: Bool { truth.isWorkloadOn }

  // MARK: Nodes

  /// Returns the node as it knows itself, or only the identity of another. A node can't tell that it's frozen
  /// or slow, or that its clock is off.
  func node(_ nodeID: NodeID) -> NodeSnapshot {
    let node = truth.node(nodeID)
    let isOwn = nodeID == id
    let condition = condition(of: nodeID)
    // Which nodes are in use is part of the configuration.
    let blank = node.isSpare ? Inspection(badge: "", isSpare: true, [:]) : nil
    let timers = (isOwn ? node.timers : []).map {
      TimerView(name: $0.name, detail: $0.detail, setAt: localTime($0.setAt), due: localTime($0.due))
    }
    return NodeSnapshot(
      id: nodeID, name: node.name, isClient: node.isClient, condition: condition,
      since: condition == .down ? localTime(node.since) : .zero, slowdown: 1,
      clock: isOwn ? node.clock : .zero, clockError: .zero, driftPPM: 0,
      inspection: isOwn && condition == .up ? node.inspection : blank, timers: timers, lamport: 0, vector: [],
      queueLength: 0)
  }

  func condition(of node: NodeID) -> NodeCondition {
    node == id && truth.condition(of: id) == .down ? .down : .up
  }

  func slowdown(of node: NodeID) -> Int { 1 }
  func disk(of node: NodeID) -> [Field] { node == id ? truth.disk(of: id) : [] }

  // MARK: Network

  var inFlightMessages: [MessageSnapshot] { [] }
  var hasInFlightMessages: Bool { false }
  var hasDefaultLinks: Bool { true }
  var partitionSides: [[NodeID]] { [] }

  func link(from: NodeID, to: NodeID) -> LinkSnapshot {
    LinkSnapshot(
      delay: truth.link(from: from, to: to).defaultDelay, lossPPM: 0, duplicatePPM: 0, reorderPPM: 0,
      isCut: false, isPartitioned: false, isChanged: false)
  }

  // MARK: Trace

  func traceKind(_ index: Int) -> TraceEntry.Kind { truth.traceKind(known.traceIndices[index]) }

  func traceView(_ index: Int) -> TraceEntry {
    TraceEntry(
      traceEvent(index), truth.traceView(known.traceIndices[index]).content, roster: roster, labels: labels)
  }

  /// Returns a record without its Lamport timestamp, which counts events on other nodes.
  func traceEvent(_ index: Int) -> TraceEvent {
    let event = truth.traceEvent(known.traceIndices[index])
    return TraceEvent(
      index: index, time: localTime(event.time), kind: event.kind, node: event.node, peer: event.peer,
      message: event.message, lamport: 0)
  }

  func firstTraceIndex(after time: Instant) -> Int {
    if clockChanges.isEmpty { return (0..<traceCount).partitioningIndex { traceEvent($0).time > time } }
    // Search backward, because a clock that's been set back leaves the times out of order.
    return (0..<traceCount).last { traceEvent($0).time <= time }.map { $0 + 1 } ?? 0
  }

  func losses(since startTime: Instant, inLast maxRecords: Int) -> [Int] { [] }
  var landmarkCount: Int { 0 }
  func traceIndex(ofLandmark number: Int) -> Int { preconditionFailure("a node knows of no landmarks") }
  var epochChangeCount: Int { 0 }
  func epochChange(_ index: Int) -> EpochChange { preconditionFailure("a node knows only its own epoch") }

  // MARK: History

  var history: [Operation] { (0..<operationCount).map(operation) }
  func initialValue(of key: String) -> Value { truth.initialValue(of: key) }

  func operation(_ number: Int) -> Operation {
    let operation = truth.operation(known.operationNumbers[number])
    return Operation(
      number: number, client: id, words: operation.words, kind: operation.kind, effect: operation.effect,
      key: operation.key, input: operation.input, invoked: localTime(operation.invoked), node: operation.node,
      returned: operation.returned.map(localTime), status: operation.status, output: operation.output,
      attempts: operation.attempts, startTraceIndex: known.count(before: operation.startTraceIndex),
      endTraceIndex: operation.endTraceIndex.map(known.count(before:)))
  }

  // MARK: Metrics

  func rows(of table: String, columns: ColumnSet) -> [[Value]]? { nil }
  func global(_ name: String) -> Value? { nil }
}
