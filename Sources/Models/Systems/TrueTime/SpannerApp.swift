import Engine

extension TrueTime {
  /// The database's client. It keeps track of when its transactions start and return, relative to one
  /// another. That's the real-time order, which doesn't depend on any clock. All of its state is on disk.
  struct App: Sendable {
    /// A transaction that has been acknowledged. `at` is when, by the app's monotonic clock.
    struct Receipt: Sendable {
      let transaction: Transaction
      let stamp: Instant
      let at: Instant
    }

    /// Two transactions whose timestamps contradict their real-time order.
    struct OrderViolation: Sendable {
      let first: Receipt
      let second: Receipt
    }

    /// A transaction that hasn't returned yet.
    struct Pending: Sendable {
      let transaction: Transaction
      /// The transaction with the highest timestamp among those that had returned when this one started.
      fileprivate let predecessor: Receipt?
      let call: Int
    }

    /// A snapshot read of x and y.
    struct Audit: Sendable {
      let call: CallID
      let region: NodeID
      /// The timestamp to read at, or nil for the present.
      fileprivate let time: Instant?
    }

    /// What an audit returned.
    struct Snapshot: Sendable {
      let call: Int
      let stamp: Instant
      let total: Int

      var isBalanced: Bool { total == 2 * openingBalance }
    }

    /// A request for one or more transactions.
    private struct Call: Sendable {
      let id: CallID
      let request: Request
      let start: Instant
      var stamps: [Instant] = []
    }

    private(set) var pending: [Pending] = []
    private(set) var receipts = PersistentArray<Receipt>()
    private(set) var violations = PersistentArray<OrderViolation>()
    private(set) var audits: [Audit] = []
    private(set) var snapshots = PersistentArray<Snapshot>()
    /// Where the latest request went.
    private(set) var lastRegion: NodeID?
    private let regions: [NodeID]
    /// The last known leader of each shard.
    private var leaders: [NodeID] = []
    private var calls: [Int: Call] = [:]
    private var highestReceipt: Receipt?

    init(regions: [NodeID]) {
      self.regions = regions
      guard !regions.isEmpty else { return }
      leaders = Shard.allCases.map { regions[$0.firstLeaderIndex(among: regions.count)] }
      lastRegion = leaders.last
    }

    var isIdle: Bool { pending.isEmpty && audits.isEmpty }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<SpannerServer>) {
      guard !regions.isEmpty else { return io.reply(.none, to: call, .refused) }
      if isIdle { io.setTimer(.retry, after: .seconds(1)) }
      switch request {
      case .commit(let key), .chain(let key, _): begin(key, for: call, &io)
      case .burst(let key, let count): for _ in 0..<count { begin(key, for: call, &io) }
      case .transfer(let payment): begin(Shard.y.account, payment: payment, for: call, &io)
      case .audit(let name, let time):
        guard let region = io.node(named: name), regions.contains(region) else {
          return io.reply(.text("there's no region named \(name)"), to: call, .refused)
        }
        audits.append(Audit(call: call, region: region, time: time))
        return send(.read(call.number, at: time), to: region, &io)
      }
      calls[call.number] = Call(id: call, request: request, start: io.monotonic)
    }

    /// Repeats the unanswered requests. Transactions are resent once their shard's leader has spoken up.
    func retry(_ io: inout Effects<SpannerServer>) {
      if !pending.isEmpty {
        io.report(TrueTimeDecision.findLeaders)
        io.broadcast(.findLeader, to: regions)
      }
      for audit in audits { io.send(.read(audit.call.number, at: audit.time), to: audit.region) }
      if !isIdle { io.setTimer(.retry, after: .seconds(1)) }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<SpannerServer>) {
      switch message {
      case .leader(let shard):
        leaders[shard.rawValue] = sender
        for transaction in pending.map(\.transaction) where Shard(of: transaction.key) == shard {
          send(.txn(transaction), to: sender, &io)
        }
      case .done(let transaction, let stamp):
        finish(Receipt(transaction: transaction, stamp: stamp, at: io.monotonic), &io)
      case .snapshot(let number, let stamp, let x, let y):
        guard let index = audits.firstIndex(where: { $0.call.number == number }) else { return }
        snapshots.append(Snapshot(call: number, stamp: stamp, total: x + y))
        let text = "x has \(dollars(x)) and y has \(dollars(y)) at timestamp \(stampText(stamp))"
        io.reply(.text(text), to: audits.remove(at: index).call)
      default: break
      }
      if isIdle { io.cancel(.retry) }
    }

    private mutating func send(_ message: Message, to region: NodeID, _ io: inout Effects<SpannerServer>) {
      lastRegion = region
      io.send(message, to: region)
    }

    private mutating func begin(
      _ key: String, payment: Int? = nil, for call: CallID, _ io: inout Effects<SpannerServer>
    ) {
      let transaction = Transaction(number: receipts.count + pending.count + 1, key: key, payment: payment)
      pending.append(Pending(transaction: transaction, predecessor: highestReceipt, call: call.number))
      send(.txn(transaction), to: leaders[Shard(of: key).rawValue], &io)
    }

    private mutating func finish(_ receipt: Receipt, _ io: inout Effects<SpannerServer>) {
      guard let index = pending.firstIndex(where: { $0.transaction == receipt.transaction }) else { return }
      let finished = pending.remove(at: index)
      receipts.append(receipt)
      if let first = finished.predecessor, receipt.stamp <= first.stamp {
        violations.append(OrderViolation(first: first, second: receipt))
        io.report(TrueTimeDecision.noticeMisordering(first: first.transaction, second: receipt.transaction))
      }
      if highestReceipt.map({ $0.stamp < receipt.stamp }) ?? true { highestReceipt = receipt }
      calls[finished.call]?.stamps.append(receipt.stamp)
      if let call = calls[finished.call] { resume(call, &io) }
    }

    /// Starts a call's next transaction, or replies if it has had its last.
    private mutating func resume(_ call: Call, _ io: inout Effects<SpannerServer>) {
      let stamps = call.stamps
      var text = "\(inflected("timestamp", for: stamps.count)) \(listed(stamps.prefix(2).map(stampText)))"
      switch call.request {
      case .chain(_, let key) where stamps.count == 1: return begin(key, for: call.id, &io)
      case .burst(_, let count):
        guard stamps.count == count else { return }
        text = "\(counted(count, "commit")) in \(abbreviated(io.monotonic - call.start))"
      default: break
      }
      calls[call.id.number] = nil
      io.reply(.text(text), to: call.id)
    }
  }

  /// A request to the app.
  enum Request: ClientRequest {
    case commit(String)
    /// Commits on one key and, once that has returned, on the other.
    case chain(String, String)
    /// Starts `count` transactions on the key at once.
    case burst(String, count: Int)
    /// Moves this many dollars from x to y. It's negative for the other direction.
    case transfer(Int)
    /// Reads x and y in the named region, at a timestamp or, if that's nil, at the present.
    case audit(String, at: Instant?)

    private static let maxBurstSize = 1_000

    static var usages: [Usage] {
      [
        Usage("commit", ["KEY"], "runs one transaction on the key's shard"),
        Usage("chain", ["KEY", "KEY"], "runs one transaction, then another once it returns"),
        Usage("burst", ["KEY", "COUNT"], "runs that many transactions at once"),
        Usage("transfer", ["FROM", "TO"], "moves $10 from x to y, or from y to x"),
        Usage("audit", ["REGION", "TIME"], "reads x and y there, at a timestamp such as 300ms, or now"),
      ]
    }

    init?(words: [Word]) {
      let words = words.map(\.text)
      switch (words.first, words.count) {
      case ("commit", 2): self = .commit(words[1])
      case ("chain", 3): self = .chain(words[1], words[2])
      case ("burst", 3):
        guard let count = Int(words[2]), (1...Self.maxBurstSize).contains(count) else { return nil }
        self = .burst(words[1], count: count)
      case ("transfer", 3) where words.dropFirst().sorted() == ["x", "y"]:
        self = .transfer(words[1] == "x" ? 10 : -10)
      case ("audit", 3) where words[2] == "now": self = .audit(words[1], at: nil)
      case ("audit", 3):
        guard var reader = try? TokenReader(words[2], line: 1, isStored: true), let time = try? reader.time()
        else {
          return nil
        }
        self = .audit(words[1], at: .zero + time)
      default: return nil
      }
    }

    var effect: Operation.Effect { .none }

    var key: String? {
      switch self {
      case .commit(let key), .chain(let key, _), .burst(let key, _): key
      case .transfer, .audit: nil
      }
    }

    var input: Value? { nil }
  }
}
