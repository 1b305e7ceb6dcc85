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

extension Microservices {
  /// The page that each web server finished last, in true time.
  struct LatestPages: Witness {
    private var lastPages: [NodeID: (page: FinishedPage, time: Instant)] = [:]
    /// When each web server got its first visitor since it last finished a page.
    private var waitingSince: [NodeID: Instant] = [:]

    /// Returns a web server's latest page, unless that's more than a second old.
    func recentPage(of web: NodeID, at now: Instant) -> FinishedPage? {
      lastPages[web].flatMap { now - $0.time <= .seconds(1) ? $0.page : nil }
    }

    /// Returns whether a web server's visitors have been waiting for a while without getting anything.
    func isStuck(_ web: NodeID, at now: Instant) -> Bool {
      recentPage(of: web, at: now) == nil && now - (waitingSince[web] ?? now) >= .milliseconds(500)
    }

    mutating func observe(_ step: Step<Instance>) {
      switch step.trigger {
      case .start: waitingSince[step.node] = nil
      case .timer(.visit) where waitingSince[step.node] == nil: waitingSince[step.node] = step.time
      default: break
      }
      if step.process.lastPage == nil { lastPages[step.node] = nil }
      guard let page = step.process.lastPage, page.number != lastPages[step.node]?.page.number else { return }
      lastPages[step.node] = (page, step.time)
      waitingSince[step.node] = nil
    }
  }
}
