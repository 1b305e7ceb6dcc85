import Engine

extension ServiceRegistry {
  /// Checks that the registry never returns an empty list if the latest heartbeat from every instance said
  /// `up`.
  struct EvictionMonitor: Monitor {
    /// The latest status of each instance that the registry has heard from since it started.
    private var statuses: [NodeID: Status] = [:]

    mutating func accepts(_ step: Step<Server>) -> Bool {
      guard step.process.registry != nil else { return true }
      switch step.trigger {
      case .start: statuses = [:]
      case .message(.heartbeat(let status, _), let instance): statuses[instance] = status
      default: break
      }
      for case (.list(let list), _) in step.sentMessages where list.isEmpty {
        return statuses.isEmpty || statuses.values.contains { $0 != .up }
      }
      return true
    }
  }

  /// Checks that the gateway tries a second instance, if one is listed, before it fails a request.
  struct RetryMonitor: Monitor {
    /// The latest list that the gateway received.
    private var latestList: [NodeID] = []
    /// The instances tried so far for each waiting visitor.
    private var attempts: [Int: [NodeID]] = [:]
    private var failureCount = 0

    mutating func accepts(_ step: Step<Server>) -> Bool {
      guard let outcomes = step.process.gateway?.outcomes else { return true }
      let hasNewFailure = outcomes.failedCount > failureCount
      failureCount = outcomes.failedCount
      for case (.request(let visitor), let instance) in step.sentMessages {
        attempts[visitor, default: []].append(instance)
      }
      var triedInstances: [NodeID] = []
      switch step.trigger {
      case .start:
        latestList = []
        attempts = [:]
      case .message(.list(let list), _): latestList = list
      case .message(.response(let visitor), _): attempts[visitor] = nil
      case .timer(.timeout(let visitor)) where hasNewFailure:
        triedInstances = attempts.removeValue(forKey: visitor) ?? []
      default: break
      }
      return !hasNewFailure || triedInstances.count >= 2 || latestList.allSatisfy(triedInstances.contains)
    }
  }
}
