import Engine

extension APIGateway {
  /// Checks that when a request for one service arrives, calls to the other service don't hold every thread.
  struct StarvationMonitor: Monitor {
    /// The service that each unfinished call went to, by call number.
    private var serviceByCall: [Int: NodeID] = [:]

    mutating func accepts(_ step: Step<Server>) -> Bool {
      guard step.node == gateway else { return true }
      for case (.request(let number), let service) in step.sentMessages { serviceByCall[number] = service }
      switch step.trigger {
      case .start: serviceByCall = [:]
      case .message(.response(let number, _), _), .timer(.timeout(let number)): serviceByCall[number] = nil
      case .timer(.arrive(let service)):
        return serviceByCall.count < step.process.settings.threadCount
          || serviceByCall.values.contains(service)
      default: break
      }
      return true
    }
  }
}
