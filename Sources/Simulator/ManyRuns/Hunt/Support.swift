import Engine
import Sessions

/// What one request depended on: the nodes and messages between its start and its answer.
///
/// A fault that touches none of these can't change the answer, so a hunt aims at them first.
///
/// Source: Alvaro, Rosen & Hellerstein, Lineage-driven Fault Injection, SIGMOD 2015.
struct Support: Sendable {
  /// A message that arrived.
  struct Delivery: Sendable {
    let message: MessageName
    let time: Instant
  }

  /// How many events to look ahead, so that aiming costs little even in a busy system.
  private static let maxEvents: Int = 400
  private static let maxDeliveries: Int = 24

  /// The last moment before the request, which is the earliest for a fault.
  let start: Instant
  /// When the request was answered, or nil if it wasn't, or there was none.
  private(set) var answerTime: Instant?
  private(set) var sender: NodeID?
  /// The servers that took part, starting with the busiest.
  private(set) var nodes: [NodeID] = []
  /// The messages that led to the answer, oldest first.
  private(set) var deliveries: [Delivery] = []
  /// The other messages that arrived meanwhile, or just afterward.
  private(set) var otherDeliveries: [Delivery] = []

  /// Plays a copy of a run through a request.
  ///
  /// - Parameter run: A run that hasn't reached `target` yet.
  init(ofRequestAt target: Instant, in run: ProbeRun, scope: HuntScope) {
    start = max(.zero + .milliseconds(1), target - .milliseconds(1))
    var ahead = run
    let firstRecord = ahead.world.traceCount
    let firstOperation = ahead.world.operationCount
    let maxEvents = ahead.world.eventCount + Self.maxEvents
    ahead.play(to: target, maxEvents: maxEvents)
    let number = (firstOperation..<ahead.world.operationCount).first {
      ahead.world.operation($0).invoked == target
    }
    var time = target
    // Some systems answer first, and only tell the other servers a while later.
    func hasSpread(_ world: any World) -> Bool {
      scope.servers.count == 1
        || (firstRecord..<world.traceCount).lazy.map(world.traceEvent).contains { event in
          event.kind == .receive && event.time > target
            && event.message.map { !scope.roster.isClient($0.from) && !scope.roster.isClient($0.to) } == true
        }
    }
    repeat {
      time = time + scope.beat / 10
      ahead.play(to: time, maxEvents: maxEvents)
    } while time < target + scope.beat * 3 / 2
      && (number.map(ahead.world.operation)?.returned == nil || !hasSpread(ahead.world))

    let world = ahead.world
    let events = (firstRecord..<world.traceCount).map(world.traceEvent).filter(\.isOnTimeline)
    let operation = number.map(world.operation)
    let cone = operation.map { Self.records(leadingToAnswerOf: $0, among: events) } ?? []
    sender = operation?.client
    answerTime = operation?.isAcknowledged == true ? operation?.returned : nil
    let arrivals = events.filter { $0.kind == .receive && $0.time > start }
    deliveries = Self.deliveries(among: arrivals.filter { cone.contains($0.index) })
    otherDeliveries = Self.deliveries(among: arrivals.filter { !cone.contains($0.index) })
    let relevant = cone.isEmpty ? events : events.filter { cone.contains($0.index) }
    let counts = scope.servers.map { node in (node: node, count: relevant.count { $0.node == node }) }
    nodes = counts.filter { $0.count > 0 }.sorted { ($1.count, $0.node) < ($0.count, $1.node) }.map(\.node)
  }

  /// Returns the records that are both in the causal future of a request and in the past of its answer.
  private static func records(leadingToAnswerOf operation: Operation, among events: [TraceEvent]) -> Set<Int>
  {
    let span = events.filter { (operation.startTraceIndex..<(operation.endTraceIndex ?? .max)) ~= $0.index }
    let own = span.filter { $0.node == operation.client }
    guard let first = own.first, let last = own.last else { return [] }
    let causality = Causality(span)
    let future = causality.cones(of: first.index).future.union([first.index])
    guard operation.isAcknowledged else { return future }
    return future.intersection(causality.cones(of: last.index).past.union([last.index]))
  }

  private static func deliveries(among arrivals: [TraceEvent]) -> [Delivery] {
    arrivals.prefix(maxDeliveries).compactMap { event in
      event.message.map { Delivery(message: $0, time: event.time) }
    }
  }
}
