import Engine

extension ServiceRegistry {
  /// Rejects an empty list from a registry whose instances all last reported that they were up.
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

  /// Rejects an error for a visitor after fewer than two tries, if the gateway was told of another instance.
  struct RetryMonitor: Monitor {
    /// The latest list that the gateway received.
    private var listed: [NodeID] = []
    /// The instances that were asked for each waiting visitor.
    private var asked: [Int: [NodeID]] = [:]
    private var errors = 0

    mutating func accepts(_ step: Step<Party>) -> Bool {
      guard let outcomes = step.process.gateway?.outcomes else { return true }
      let hasFailed = outcomes.failed > errors
      errors = outcomes.failed
      for case (.request(let visitor), let instance) in step.sent {
        asked[visitor, default: []].append(instance)
      }
      var tried: [NodeID] = []
      switch step.trigger {
      case .start:
        listed = []
        asked = [:]
      case .message(.list(let list), _): listed = list
      case .message(.response(let visitor), _): asked[visitor] = nil
      case .timer(.timeout(let visitor)) where hasFailed: tried = asked.removeValue(forKey: visitor) ?? []
      default: break
      }
      return !hasFailed || tried.count >= 2 || listed.allSatisfy(tried.contains)
    }
  }
}
