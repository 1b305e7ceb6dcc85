import Engine
import Figures

extension Indicator {
  /// Measures how long the node that generates the load was down, frozen or slowed.
  package static func heldUpTraffic(from source: @escaping @Sendable (Run) -> NodeID) -> Indicator {
    time("traffic held") { run -> [String] in
      guard run.isWorkloadOn else { return [] }
      if run.condition(of: source(run)) != .up { return ["no"] }
      return run.node(source(run)).slowdown > 1 ? ["fewer"] : []
    } sentence: { cost, run in
      let amount = cost.subjects == ["no"] ? "no" : "fewer"
      return "The \(run.name(source(run))) sent \(amount) requests \(cost.forHowLong)."
    }
  }
}

extension Concern {
  /// Says why there's nothing to do while the node that generates the load is down.
  package static func stoppedTraffic(from source: @escaping @Sendable (Run) -> NodeID) -> Concern {
    condition("the traffic has stopped", .notable, lasting: .milliseconds(200)) { run in
      guard run.isWorkloadOn, run.condition(of: source(run)) == .down else { return nil }
      return Symptom(fact: "All the \(run.name(source(run))) run on one node, and it was down.")
        .citing(run.obstacle(toWorkOf: [source(run)]))
    }.explaining("traffic held")
  }

  /// Says the same while that node is frozen or slowed, which also delays the answers that it's waiting for.
  ///
  /// - Parameter label: The indicator that those delays show up in.
  package static func sluggishTraffic(
    delaying label: String, from source: @escaping @Sendable (Run) -> NodeID
  )
    -> Concern
  {
    condition("the traffic is held up", .notable, lasting: .milliseconds(200)) { run in
      let id = source(run)
      let isSlow = run.condition(of: id) == .up && run.slowedNodes.contains(id)
      guard run.isWorkloadOn, isSlow || run.condition(of: id) == .frozen else { return nil }
      let state = isSlow ? "running slowly" : "frozen"
      return Symptom(fact: "All the \(run.name(id)) run on one node, and it was \(state).")
        .citing(run.obstacle(toWorkOf: [id]))
    }.explaining("traffic held", label)
  }

  /// Says why a clock that has jumped makes no difference.
  package static func harmlessClockJump(
    _ reason: String = "Timeouts here use a monotonic clock, so the time of day makes no difference."
  ) -> Concern {
    condition("a clock has jumped", .notable) { run in
      let ids = run.replicas.map(\.id).filter { id in
        let error = run.addedClockError(of: id)
        return error != .zero && abs((error - (run.monotonicTime(at: id) - run.now)).inMicroseconds) > 1_000
      }
      return ids.isEmpty ? nil : Symptom(fact: reason, about: ids)
    }
  }
}
