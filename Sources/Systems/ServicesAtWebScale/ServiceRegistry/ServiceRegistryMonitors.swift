import Engine

extension ServiceRegistry {
  /// Checks that the registry never returns an empty list while every instance last reported being up.
  struct EvictionMonitor: Monitor {
    /// The latest status of each instance that the registry has heard from since it started.
    private var reported: [NodeID: Status] = [:]

    mutating func accepts(_ step: Step<Party>) -> Bool {
      guard step.process.registry != nil else { return true }
      switch step.trigger {
      case .start: reported = [:]
      case .message(.heartbeat(let status, _), let instance): reported[instance] = status
      default: break
      }
      for case (.list(let list), _) in step.sent where list.isEmpty {
        return reported.isEmpty || reported.values.contains { $0 != .up }
      }
      return true
    }
  }

  /// Checks that the gateway tries a second instance, if one is listed, before it fails a request.
  struct RetryMonitor: Monitor {
    /// The latest list that the gateway received.
    private var listed: [NodeID] = []
    /// The instances tried so far for each waiting visitor.
    private var asked: [Int: [NodeID]] = [:]
    private var errors = 0

    mutating func accepts(_ step: Step<Party>) -> Bool {
      guard let outcomes = step.process.gateway?.outcomes else { return true }
      let hasFailed = outcomes.failed > errors
      errors = outcomes.failed
      for case (.request(let visitor), let instance) in step.sent {
        asked[visitor, default: []].append(instance)
      }
      var triedInstances: [NodeID] = []
      switch step.trigger {
      case .start:
        listed = []
        asked = [:]
      case .message(.list(let list), _): listed = list
      case .message(.response(let visitor), _): asked[visitor] = nil
      case .timer(.timeout(let visitor)) where hasFailed:
        triedInstances = asked.removeValue(forKey: visitor) ?? []
      default: break
      }
      return !hasFailed || triedInstances.count >= 2 || listed.allSatisfy(triedInstances.contains)
    }
  }
}
