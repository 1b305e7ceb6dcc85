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
      case .message(.heartbeat(let status, _, _), let instance): statuses[instance] = status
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

    mutating func accepts(_ step: Step<Server>) -> Bool {
      guard step.process.gateway != nil else { return true }
      switch step.trigger {
      case .start:
        latestList = []
        attempts = [:]
      case .message(.list(let list), _): latestList = list
      default: break
      }
      for (message, receiver) in step.sentMessages {
        switch message {
        case .request(let visitor): attempts[visitor, default: []].append(receiver)
        case .response(let visitor): attempts[visitor] = nil
        case .failure(let visitor):
          let triedInstances = attempts.removeValue(forKey: visitor) ?? []
          return triedInstances.count >= 2 || latestList.allSatisfy(triedInstances.contains)
        default: break
        }
      }
      return true
    }
  }
}
