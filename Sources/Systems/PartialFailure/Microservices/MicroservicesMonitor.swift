import Engine

extension Microservices {
  /// Compares each page that a visitor got with the messages that the web server exchanged for it.
  struct PageMonitor: Monitor {
    /// The traffic for one visit.
    struct Visit: Sendable {
      var asked: [NodeID] = []
      var answered: [NodeID] = []

      func hasAnswer(from replicas: [NodeID]) -> Bool { replicas.contains(where: answered.contains) }
      func triedEverything(_ replicas: [NodeID]) -> Bool {
        hasAnswer(from: replicas) || replicas.allSatisfy(asked.contains)
      }
    }
    typealias Rule = @Sendable (Outcome, Visit, _ server: Instance) -> Bool

    private let rule: Rule
    /// The visits in progress, by web server and visit number.
    private var open: [NodeID: [Int: Visit]] = [:]

    /// - Parameter rule: whether an outcome is justified by the visit's traffic.
    init(_ rule: @escaping Rule) { self.rule = rule }

    mutating func accepts(_ step: Step<Instance>) -> Bool {
      for case (.request(let number), let replica) in step.sent {
        open[step.node, default: [:]][number, default: Visit()].asked.append(replica)
      }
      switch step.trigger {
      case .start:
        open[step.node] = nil
        return true
      case .message(.response(let number), let replica):
        open[step.node]?[number]?.answered.append(replica)
        return judge(number, after: step)
      case .timer(.timeout(_, let number)): return judge(number, after: step)
      default: return true
      }
    }

    private mutating func judge(_ number: Int, after step: Step<Instance>) -> Bool {
      guard let visit = open[step.node]?[number], let outcome = step.process.visits.outcomes[number - 1]
      else {
        return true
      }
      open[step.node]?[number] = nil
      return rule(outcome, visit, step.process)
    }
  }
}
