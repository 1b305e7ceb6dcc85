import Engine
import Figures

/// A replica that should have had a change from another by now.
struct ReplicationGap {
  let source: NodeID
  let replica: NodeID
}

/// For the stories of replicas that answer their own clients first, and tell each other afterward.
extension Simulation {
  /// Says why the first of some gaps is there.
  func staleness(_ gaps: [ReplicationGap]) -> Symptom? {
    guard let gap = gaps.first else { return nil }
    let obstacle = obstacle(to: .along([gap.source, gap.replica]))
    let cause = obstacle.map { " while \($0.clause)" } ?? aftermath(of: gap.replica)
    return Symptom(
      fact: "\(name(gap.replica)) was missing changes from \(name(gap.source))\(cause). "
        + "A replica answers from its own copy anyway."
    ).citing(obstacle)
  }

  /// Returns ` after coming back up`, or nothing if a replica hasn't just restarted. It doesn't blame a
  /// wipe, since the missing changes may have been made while the replica was down.
  func aftermath(of id: NodeID) -> String {
    guard let crash = crashes.last(where: { $0.node == id }), now - (crash.end ?? now) < .seconds(1) else {
      return ""
    }
    return " after coming back up"
  }
}

extension Concern {
  /// Says why the other replicas don't need one that has stopped.
  ///
  /// - Parameter write: Asks for a write that succeeded at one of some replicas.
  static func stoppedReplica(write: @escaping @Sendable ([NodeID]) -> Evidence) -> Concern {
    .condition("a replica has stopped", .notable, lasting: .milliseconds(300)) { run in
      let ids = run.replicas.map(\.id)
      let stopped = ids.filter { run.condition(of: $0) != .up }
      guard !stopped.isEmpty, stopped != ids else { return nil }
      return Symptom(
        "A write needs only one replica, so it could still succeed without \(run.names(stopped)).",
        witness: write(ids.filter { !stopped.contains($0) }))
    }
  }
}
