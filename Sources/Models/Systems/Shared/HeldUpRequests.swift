import Engine
import Figures

extension World {
  /// Returns what has hindered a client's requests. A node can be its own client, with no message between.
  func obstacle(toRequestsBy client: NodeID, at server: NodeID) -> Obstacle? {
    client == server ? obstacle(toWorkOf: [server]) : obstacle(to: .calls(from: [client], to: [server]))
  }
}

extension Concern {
  /// Reports a request that's held up by the server that it was sent to, or by its client's link.
  static func heldUpRequests(over normal: Duration, remedy: Remedy = Remedy()) -> Concern {
    condition("requests are held up", .degraded, remedy: remedy) { run in
      let slowed = run.slowedNodes
      let suspects = run.replicas.map(\.id).filter {
        !run.hasDefaultLinks || slowed.contains($0) || run.condition(of: $0) == .frozen
      }
      let waits = suspects.flatMap { server in
        let clients = run.roster.clients(attachedTo: server).filter { run.condition(of: $0) == .up }
        return (clients + [server]).compactMap { client -> Symptom? in
          guard let obstacle = run.obstacle(toRequestsBy: client, at: server), !obstacle.losesMessages,
            obstacle.isOutage || !run.hasWaitFromPastOutage
          else {
            return nil
          }
          return Symptom(
            "A request had to wait for its response while \(obstacle.clause).",
            witness: .waited(over: normal, by: [client], at: [server])
          ).citing(obstacle)
        }
      }
      return Symptom(anyOf: waits)
    }
  }
}
