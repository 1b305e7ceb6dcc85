import Engine
import Figures

extension Simulation {
  /// Whether a request that's waiting, or just was, dates from an outage that has ended. Its wait says
  /// nothing about the milder faults that remain.
  package var hasWaitFromPastOutage: Bool {
    let ends = faultPeriods.filter { $0.kind != .slow }.compactMap(\.end).filter { $0 <= now }
    guard let end = ends.max() else { return false }
    return (0..<operationCount).suffix(16).map(operation).contains { request in
      let finish = request.returned ?? now
      return request.invoked < end && finish >= end && now - finish <= .milliseconds(100)
    }
  }

  /// Returns whether one of some nodes, or the network, has a fault that began less than `age` ago. A change
  /// in a link's delay or loss doesn't count.
  package func hasFault(newerThan age: Duration, among ids: [NodeID]) -> Bool {
    faultPeriods.contains { period in
      let isActive = period.end.map { $0 > now } ?? true
      return isActive && now - period.start < age && period.node.map(ids.contains) != false
    }
  }

  /// Returns words such as `, because db1 was down`, to end a sentence about a wait that has just failed. A
  /// fault that began during the wait may not have caused it, so it's mentioned without taking the blame.
  package func blaming(_ obstacle: Obstacle?, among ids: [NodeID], forWaitOf wait: Duration) -> String {
    guard let clause = obstacle?.clause else { return "" }
    return hasFault(newerThan: wait, among: ids) ? ". By then, \(clause)" : ", because \(clause)"
  }
}
