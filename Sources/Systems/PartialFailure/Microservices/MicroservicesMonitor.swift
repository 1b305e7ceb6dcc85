import Engine

extension Microservices {
  /// Checks the outcome of each visit that calls other services against the messages exchanged for it.
  struct PageMonitor: Monitor {
    /// The instances that were called for one visit, and those that responded.
    struct Visit: Sendable {
      var calledInstances: [NodeID] = []
      var responders: [NodeID] = []

      func hasResponse(from instances: [NodeID]) -> Bool { instances.contains(where: responders.contains) }

      /// Whether the server got a response from one of the instances, or else tried all of them.
      func succeededOrTriedAll(_ instances: [NodeID]) -> Bool {
        hasResponse(from: instances) || instances.allSatisfy(calledInstances.contains)
      }
    }

    typealias Rule = @Sendable (Outcome, Visit, _ server: Instance) -> Bool

    private let rule: Rule
    /// The visits in progress, by web server and visit number.
    private var activeVisits: [NodeID: [Int: Visit]] = [:]

    /// - Parameter rule: Returns whether the visit's traffic justifies its outcome.
    init(_ rule: @escaping Rule) { self.rule = rule }

    mutating func accepts(_ step: Step<Instance>) -> Bool {
      for case (.request(let number), let instance) in step.sentMessages {
        activeVisits[step.node, default: [:]][number, default: Visit()].calledInstances.append(instance)
      }
      switch step.trigger {
      case .start:
        activeVisits[step.node] = nil
        return true
      case .message(.response(let number), let instance):
        activeVisits[step.node]?[number]?.responders.append(instance)
        return check(visit: number, after: step)
      case .timer(.timeout(_, let number)): return check(visit: number, after: step)
      default: return true
      }
    }

    /// Applies the rule if this step completed the visit. Returns true for a visit that's still in progress.
    private mutating func check(visit number: Int, after step: Step<Instance>) -> Bool {
      guard let visit = activeVisits[step.node]?[number],
        let outcome = step.process.visits.outcomes[number - 1]
      else {
        return true
      }
      activeVisits[step.node]?[number] = nil
      return rule(outcome, visit, step.process)
    }
  }
}
