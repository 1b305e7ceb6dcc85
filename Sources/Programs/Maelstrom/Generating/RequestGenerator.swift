import Engine

/// Makes up the requests of a test, from a seed.
///
/// Every value that's written is unique, so a checker can tell which write a read saw. Clients are numbered
/// from 0, and each has at most one request outstanding.
package struct RequestGenerator: Sendable {
  /// How many times a client's final request may fail before it gives up.
  static let maxFinalFailures = 3

  private struct ClientState {
    var consumer = LogConsumer()
    var finalRequestCount = 0
    var finalFailureCount = 0
  }

  private let workload: Workload
  private let maxTransactionLength: Int
  private var random: Random
  private var pool: KeyPool
  private var clients: [ClientState]
  /// Nil unless writes are retried.
  private var retries: RetryQueue?
  private var valueCount = 0
  /// The value that each register was last seen to hold, which gives a `cas` a fair chance of succeeding.
  private var lastValues: [Int: Int] = [:]
  /// The highest offset that was acknowledged in each log.
  private var lastOffsets: [String: Int] = [:]

  package init(_ workload: Workload, options: WorkloadOptions = .init(), clientCount: Int, seed: UInt64) {
    func clamp(_ value: Int, to range: ClosedRange<Int>) -> Int {
      min(max(value, range.lowerBound), range.upperBound)
    }
    self.workload = workload
    maxTransactionLength = clamp(options.maxTransactionLength, to: WorkloadOptions.transactionLengths)
    random = Random(seed: seed, stream: "requests")
    let keyCount = clamp(options.keyCount ?? (workload == .linKV ? 2 : 4), to: WorkloadOptions.keyCounts)
    pool = KeyPool(count: keyCount, maxWritesPerKey: max(1, options.maxWritesPerKey))
    clients = Array(repeating: ClientState(), count: clientCount)
    retries = options.retries ? RetryQueue() : nil
  }

  /// Returns a client's next request. It's empty for `election`, which has none.
  package mutating func next(for client: Int) -> [Word] {
    if let retry = retries?.nextRetry() { return retry }
    let request =
      switch workload {
      case .echo: "echo hello-\(newValue())"
      case .uniqueIDs: "generate"
      case .broadcast: random.flipCoin() ? "broadcast \(newValue())" : "read"
      case .gSet: random.flipCoin() ? "add \(newValue())" : "read"
      case .gCounter: random.flipCoin() ? "add \(random.integer(in: 0...4))" : "read"
      case .pnCounter: random.flipCoin() ? "add \(random.integer(in: -5...4))" : "read"
      case .linKV: registerRequest()
      case .txnListAppend: transaction(writingWith: .append)
      case .txnRWRegister: transaction(writingWith: .write)
      case .kafka: logRequest(for: client)
      case .election: ""
      }
    return Self.words(request)
  }

  /// Learns from an operation that has ended, whether or not it succeeded.
  package mutating func observe(_ finished: Operation, by client: Int) {
    retries?.observe(finished)
    guard finished.isAcknowledged else {
      if clients[client].finalRequestCount > 0 { clients[client].finalFailureCount += 1 }
      return
    }
    guard workload == .linKV || workload == .kafka, let request = workload.request(from: finished.words),
      let reply = finished.reply
    else { return }
    if workload == .linKV, let key = request["key"]?.int {
      lastValues[key] = (reply["value"] ?? request["value"] ?? request["to"])?.int
    } else if request["type"] == "poll" {
      clients[client].consumer.advance(past: reply, to: request)
    } else if let key = request["key"]?.string, let offset = reply["offset"]?.int {
      lastOffsets[key] = max(offset, lastOffsets[key] ?? 0)
    }
  }

  /// Returns a client's next request after the quiet period, or nil if it's done.
  ///
  /// Call `observe` in between, because a failed request is retried, and a log can take several polls.
  package mutating func nextFinal(for client: Int) -> [Word]? {
    let state = clients[client]
    guard workload.hasFinalPhase, workload != .election, state.finalFailureCount < Self.maxFinalFailures
    else { return nil }
    let successCount = state.finalRequestCount - state.finalFailureCount
    clients[client].finalRequestCount += 1
    guard workload == .kafka else { return successCount == 0 ? Self.words("read") : nil }
    if state.finalRequestCount == 0 { clients[client].consumer = LogConsumer() }
    let keys = clients[client].consumer.unfinishedKeys(lastOffsets: lastOffsets)
    // An honest node returns at least one message per poll. A broken one could keep us here forever.
    guard !keys.isEmpty, successCount <= valueCount else { return nil }
    return Self.words(clients[client].consumer.poll(keys.prefix(WorkloadOptions.maxLogsPerRequest)))
  }

  private static func words(_ request: String) -> [Word] {
    request.split(separator: " ").map { Word(String($0)) }
  }

  private mutating func newValue() -> Int {
    valueCount += 1
    return valueCount
  }

  private mutating func registerRequest() -> String {
    if random.flipCoin() { return "read \(pool.keyToRead(&random))" }
    let request = registerUpdate()
    // Some writes have no ID, so a node can't count on one to filter out the copies that it causes itself.
    guard retries != nil, random.below(4) > 0 else { return request }
    return retries?.identifying(request) ?? request
  }

  private mutating func registerUpdate() -> String {
    let key = pool.keyToWrite(&random)
    let value = newValue()
    if random.flipCoin() { return "write \(key) \(value)" }
    // Some should fail, or we'd miss a node that never compares.
    let guess = random.integer(in: max(0, value - 5)...value - 1)
    let expected = random.below(4) == 0 ? guess : lastValues[key] ?? guess
    return "cas \(key) \(expected) \(value)"
  }

  private mutating func transaction(writingWith write: TransactionStep.Function) -> String {
    var request = "txn"
    for _ in 0..<random.integer(in: 1...maxTransactionLength) {
      if random.flipCoin() {
        request += " r \(pool.keyToRead(&random))"
      } else {
        request += " \(write.rawValue) \(pool.keyToWrite(&random)) \(newValue())"
      }
    }
    return request
  }

  private mutating func logRequest(for client: Int) -> String {
    if let commit = clients[client].consumer.commit() { return commit }
    let keys = pool.keysToRead(atMost: WorkloadOptions.maxLogsPerRequest, &random).map(String.init)
    switch random.below(20) {
    case 0..<10: return "send \(pool.keyToWrite(&random)) \(newValue())"
    case 10..<13: return "list_committed_offsets " + keys.joined(separator: " ")
    case 13:
      // Consumers sometimes start over, so a node can't discard what it has delivered.
      clients[client].consumer = LogConsumer()
      return clients[client].consumer.poll(keys)
    default: return clients[client].consumer.poll(keys)
    }
  }
}
