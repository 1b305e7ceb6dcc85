import Engine
import Foundation

@testable import Figures

/// Counts how much data is read from a run's worlds, and can block them from advancing.
final class WorldProbe: @unchecked Sendable {
  private let condition = NSCondition()
  private var count = 0
  private var events = 0
  private var barrier: Instant?
  private var waiterCount = 0

  /// The number of trace records, operations and rows read so far.
  var readCount: Int { condition.withLock { count } }
  func recordReads(_ number: Int = 1) { condition.withLock { count += number } }

  /// The number of events that all of the worlds have executed.
  var eventCount: Int { condition.withLock { events } }
  func recordEvents(_ number: Int) { condition.withLock { events += number } }

  /// Whether some world is being blocked.
  var isHolding: Bool { condition.withLock { waiterCount > 0 } }

  /// Blocks the worlds that have reached a time from advancing, until the next call or `unblock()`.
  func block(from time: Instant? = .zero) {
    condition.withLock {
      barrier = time
      condition.broadcast()
    }
  }

  func unblock() { block(from: nil) }

  func waitWhileBlocked(at time: Instant) {
    condition.withLock {
      waiterCount += 1
      while let barrier, time >= barrier { condition.wait() }
      waiterCount -= 1
    }
  }
}

/// A probed world that hides its system's pictures.
typealias WatchedWorld = ProbedWorld<Void>

/// Marks a probed world that passes on its system's pictures and moves, as a lesson needs.
enum WithPictures {}

/// A wrapper around a world that reports reads to a `WorldProbe`, and waits while the probe blocks it.
struct ProbedWorld<Extras: Sendable>: World {
  var inner: any World
  let watch: WorldProbe

  /// Returns a copy of a system whose worlds all report to the probe.
  static func entry(_ system: SystemEntry, _ watch: WorldProbe) -> SystemEntry {
    SystemEntry(schema: system.schema) { Self(inner: system.makeWorld($0), watch: watch) }
  }

  mutating func run(until end: Instant) {
    _ = run(until: end, maxEvents: .max)
    inner.run(until: end)
  }

  mutating func run(until end: Instant, maxEvents: Int) -> Bool {
    watch.waitWhileBlocked(at: now)
    let firstEvent = eventCount
    defer { watch.recordEvents(eventCount - firstEvent) }
    return inner.run(until: end, maxEvents: maxEvents)
  }

  func traceView(_ index: Int) -> TraceEntry { counted(1, inner.traceView(index)) }
  func traceKind(_ index: Int) -> TraceEntry.Kind { counted(1, inner.traceKind(index)) }
  func traceEvent(_ index: Int) -> TraceEvent { counted(1, inner.traceEvent(index)) }
  func operation(_ number: Int) -> Engine.Operation { counted(1, inner.operation(number)) }
  var history: [Engine.Operation] { counted(inner.operationCount, inner.history) }

  func rows(of table: String, columns: ColumnSet) -> [[Value]]? {
    let rows = inner.rows(of: table, columns: columns)
    return counted(rows?.count ?? 0, rows)
  }

  func digest(of scope: DigestScope, stride: Int) -> UInt64 {
    counted(inner.traceCount / stride, inner.digest(of: scope, stride: stride))
  }

  private func counted<Output>(_ readCount: Int, _ output: Output) -> Output {
    watch.recordReads(readCount)
    return output
  }

  var schema: Schema { inner.schema }
  var setup: Setup { inner.setup }
  var now: Instant { inner.now }
  var eventCount: Int { inner.eventCount }
  var eventsAtNow: Int { inner.eventsAtNow }
  var nextEventTime: Instant? { inner.nextEventTime }
  var parameters: [ParameterSchema] { inner.parameters }
  var isManualScheduling: Bool { inner.isManualScheduling }
  var isWorkloadOn: Bool { inner.isWorkloadOn }
  var stopReason: CommandError? { inner.stopReason }
  var stateBytes: Int { inner.stateBytes }
  var ignoredCommands: [IgnoredCommand] { inner.ignoredCommands }
  var restarted: any World { inner.restarted }
  var recoveryTime: Duration { inner.recoveryTime }
  var unmetAssumption: String? { inner.unmetAssumption }
  func settingConflicts(assuming changes: [String: Value]) -> [String] {
    inner.settingConflicts(assuming: changes)
  }
  func node(_ id: NodeID) -> NodeSnapshot { inner.node(id) }
  func condition(of id: NodeID) -> NodeCondition { inner.condition(of: id) }
  func slowdown(of id: NodeID) -> Int { inner.slowdown(of: id) }
  func lamport(of id: NodeID) -> Int { inner.lamport(of: id) }
  func timers(of id: NodeID) -> [TimerView] { inner.timers(of: id) }
  func memory(of id: NodeID) -> NodeMemory? { inner.memory(of: id) }
  func isUnchanged(_ memory: NodeMemory, _ id: NodeID) -> Bool { inner.isUnchanged(memory, id) }
  func disk(of id: NodeID) -> [Field] { inner.disk(of: id) }
  var inFlightMessages: [MessageSnapshot] { inner.inFlightMessages }
  var hasInFlightMessages: Bool { inner.hasInFlightMessages }
  func link(from: NodeID, to: NodeID) -> LinkSnapshot { inner.link(from: from, to: to) }
  var hasDefaultLinks: Bool { inner.hasDefaultLinks }
  var partitionSides: [[NodeID]] { inner.partitionSides }
  var traceCount: Int { inner.traceCount }
  func losses(since oldest: Instant, inLast limit: Int) -> [Int] {
    inner.losses(since: oldest, inLast: limit)
  }
  var landmarkCount: Int { inner.landmarkCount }
  func traceIndex(ofLandmark index: Int) -> Int { inner.traceIndex(ofLandmark: index) }
  var epochChangeCount: Int { inner.epochChangeCount }
  func epochChange(_ index: Int) -> EpochChange { inner.epochChange(index) }
  func clockChanges(of id: NodeID) -> [ClockChange] { inner.clockChanges(of: id) }
  var operationCount: Int { inner.operationCount }
  func initialValue(of key: String) -> Value { inner.initialValue(of: key) }
  var violations: [String] { inner.violations }
  var falseRefusals: [FalseRefusal] { inner.falseRefusals }
  var unmetEventualInvariants: [String] { inner.unmetEventualInvariants }
  var progressCounts: [Int] { inner.progressCounts }
  func notableRecords(in range: Range<Int>) -> [Int] { inner.notableRecords(in: range) }
  func origin(ofRecord index: Int) -> Origin? { inner.origin(ofRecord: index) }
  var traceBytes: Int { inner.traceBytes }
  func global(_ name: String) -> Value? { inner.global(name) }

  func validate(_ command: Command) throws(CommandError) { try inner.validate(command) }

  mutating func apply(_ command: Command, by origin: Origin) throws(CommandError) {
    try inner.apply(command, by: origin)
  }

  mutating func replay(_ command: Command, by origin: Origin) { inner.replay(command, by: origin) }
}

extension ProbedWorld: IllustratedWorld, MultiPictureWorld, PlayableWorld where Extras == WithPictures {
  var usualDiagram: Diagram {
    guard let diagram = inner.declaredDiagram() else { preconditionFailure("The system has no diagram.") }
    return diagram
  }

  var declaredPictures: PictureList { inner.pictures }
  var declaredPlayground: Playground { inner.playground }
  func chosenDiagram(_ choice: PictureChoice) -> Diagram? { inner.declaredDiagram(picture: choice) }

  func offers(_ request: [Word], from sender: NodeID) -> Bool {
    (inner as? any PlayableWorld)?.offers(request, from: sender) ?? true
  }
}

/// Waits for another thread to make a condition true. Returns false if that takes over a minute.
func eventually(_ condition: () -> Bool) -> Bool {
  (0..<6_000).contains { _ in
    Thread.sleep(forTimeInterval: 0.01)
    return condition()
  }
}
