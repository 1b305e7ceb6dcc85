import Engine

extension Shop {
  /// Checks that no cache stores a price that was read from the database before the cache's latest
  /// invalidation of it. It follows the price from the query's response to the fill, and ignores the leases.
  struct FillMonitor: Monitor {
    private struct Key: Hashable {
      let cache: NodeID
      let product: Product
    }

    static let invariant = Invariant<Machine>("no fill undoes an invalidation", monitor: FillMonitor())

    /// When the price in each response or fill that's on its way was read, by the ID of its call.
    private var readTimes: [Int: Instant] = [:]
    private var invalidationTimes: [Key: Instant] = [:]

    mutating func accepts(_ step: Step<Machine>) -> Bool {
      // This runs after every event, and most of them don't need a copy of the message.
      var sent: Message? { step.sentMessages.first?.message }
      if case .timer(.done) = step.trigger, let sent, case .response(.price) = sent.body {
        readTimes[sent.header.callID] = step.time
      }
      guard case .message(let message, _) = step.trigger else { return true }
      switch message.body {
      case .response(.price):
        let time = readTimes.removeValue(forKey: message.header.callID)
        if let sent, case .fill = sent.body { readTimes[sent.header.callID] = time }
      case .invalidate(let product): invalidationTimes[Key(cache: step.node, product: product)] = step.time
      case .fill(let product, _, _):
        guard let readTime = readTimes.removeValue(forKey: message.header.callID),
          case .response(.done)? = sent?.body,
          let invalidationTime = invalidationTimes[Key(cache: step.node, product: product)]
        else { return true }
        return invalidationTime <= readTime
      default: break
      }
      return true
    }
  }
}
