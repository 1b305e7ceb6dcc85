import Engine
import Maelstrom

/// Measurements of one run, or of several together.
package struct TestStatistics: Equatable, Sendable {
  package private(set) var operationCount = 0
  /// How many operations were served; see `Workload.wasServed`.
  package private(set) var servedCount = 0
  /// The nodes that served any.
  package private(set) var servingNodes: Set<NodeID> = []
  package private(set) var timeoutCount = 0
  /// How many requests were sent while another was in progress, leaving out timeouts and the final reads.
  package private(set) var overlapCount = 0
  /// Whether any node sent a message to a service.
  package private(set) var usesServices = false
  /// The messages that had no client at either end.
  package private(set) var serverMessageCount = 0
  /// How long clients waited for the operations that were served.
  package private(set) var latencies = LatencyHistogram()
  /// How long values took to show up in every read. Only broadcast and g-set measure this.
  package private(set) var stableLatencies = LatencyHistogram()

  package init() {}

  init(of world: any World, workload: Workload, stableLatencies: [Duration], finalPhaseStart: Instant?) {
    let history = world.history
    let served = history.filter(workload.wasServed)
    operationCount = history.count
    servedCount = served.count
    servingNodes = Set(served.map(\.node))
    timeoutCount = history.count { $0.status == .timeout }
    serverMessageCount = world.messageCounts.betweenServers
    latencies = LatencyHistogram(served.map { ($0.returned ?? $0.invoked) - $0.invoked })
    self.stableLatencies = LatencyHistogram(stableLatencies)
    usesServices = world.programNodes.contains { $0.isService && $0.record.receivedCount > 0 }
    var busyUntil = Instant.zero
    for operation in history where operation.status != .timeout {
      if let finalPhaseStart, operation.invoked >= finalPhaseStart { break }
      if operation.invoked < busyUntil { overlapCount += 1 }
      busyUntil = max(busyUntil, operation.returned ?? .zero)
    }
  }

  package mutating func merge(_ other: TestStatistics) {
    operationCount += other.operationCount
    servedCount += other.servedCount
    servingNodes.formUnion(other.servingNodes)
    timeoutCount += other.timeoutCount
    overlapCount += other.overlapCount
    usesServices = usesServices || other.usesServices
    serverMessageCount += other.serverMessageCount
    latencies.merge(other.latencies)
    stableLatencies.merge(other.stableLatencies)
  }

  /// The fraction of operations that were served, or nil if there were none.
  package var availability: Double? { perOperation(servedCount) }

  /// The messages between servers for each client operation, or nil if there were no operations.
  package var messagesPerOperation: Double? { perOperation(serverMessageCount) }

  private func perOperation(_ count: Int) -> Double? {
    operationCount == 0 ? nil : Double(count) / Double(operationCount)
  }
}
