import Engine

extension APIGateway {
  /// Checks that no request arrives to find every thread held by calls to the other service.
  struct StarvationMonitor: Monitor {
    /// The service that each unfinished call went to, by call number.
    private var calls: [Int: NodeID] = [:]

    mutating func accepts(_ step: Step<Server>) -> Bool {
      guard step.node == gateway else { return true }
      for case (.request(let number), let service) in step.sentMessages { calls[number] = service }
      switch step.trigger {
      case .start: calls = [:]
      case .message(.response(let number, _), _), .timer(.timeout(let number)): calls[number] = nil
      case .timer(.arrive(let service)):
        return calls.count < step.process.settings.threads || calls.values.contains(service)
      default: break
      }
      return true
    }
  }
}
