import Engine

extension RPC {
  /// The payment server, which keeps a balance, a ledger and a table of idempotency keys.
  ///
  /// The client retries when it gets no response. Every attempt at a call carries the same idempotency key
  /// (`k1` for the first call). The server applies a payment in one event and responds in the next. With
  /// `dedupe atomic`, it stores the key together with the ledger entry, and responds to a duplicate without
  /// charging again. With `dedupe separate`, it stores the key only when it responds, so a crash in between
  /// loses the key. With `dedupe off`, it stores no keys (the classic bug). Keys expire after `key_ttl`, by
  /// the server's clock.
  struct Server: Node {
    typealias Request = RPC.Request

    /// Servers do not send messages to each other.
    enum Message: NamedKinds {}

    enum Timer: Hashable, NamedKinds {
      case respond(CallID)
    }

    /// One payment in the ledger.
    struct LedgerEntry: Equatable, Sendable {
      let order: String
      let amount: Int
      let time: Instant
      /// The idempotency key: the client's call number, which every attempt shares.
      let key: Int
    }

    /// An idempotency key with the balance that was returned for it.
    struct StoredResult: CallRecord {
      let key: Int
      let time: Instant
      let balance: Int
      var loggedCall: Int? { key }
    }

    struct Disk: Sendable, Inspectable {
      var balance: Int
      private(set) var ledger = PersistentArray<LedgerEntry>()
      /// The keys in the ledger. Only the invariant and the display use them.
      private(set) var chargedKeys = CallSet()
      private(set) var keys = CallLog<StoredResult>()
      /// The earliest time in `keys`, which needn't be the first one's if the clock has jumped.
      private var oldestKeyTime: Instant?

      init(balance: Int) { self.balance = balance }

      var hasDoubleCharge: Bool { chargedKeys.count < ledger.count }

      mutating func append(_ entry: LedgerEntry) {
        ledger.append(entry)
        chargedKeys.insert(entry.key)
      }

      mutating func store(_ result: StoredResult) {
        keys.append(result)
        oldestKeyTime = min(oldestKeyTime ?? result.time, result.time)
      }

      mutating func expireKeys(at now: Instant, lifetime: Duration) {
        guard let oldest = oldestKeyTime, now - oldest >= lifetime else { return }
        keys.removeAll { now - $0.time >= lifetime }
        oldestKeyTime = keys.map(\.time).min()
      }
    }

    var settings: RPC
    private(set) var disk: Disk
    /// Payments that have been applied but not yet acknowledged. They're only in memory, so a crash loses
    /// them.
    private(set) var unacknowledged: [(call: CallID, result: StoredResult)] = []

    init(settings: RPC, disk: Disk) {
      self.settings = settings
      self.disk = disk
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .check(let order):
        io.reply(.list(disk.ledger.filter { $0.order == order }.map { .int($0.amount) }), to: call)
      case .pay(let order, let amount): pay(order: order, amount: amount, call: call, &io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {}

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      guard case .respond(let call) = timer, let index = unacknowledged.firstIndex(where: { $0.call == call })
      else {
        return
      }
      let result = unacknowledged.remove(at: index).result
      if settings.dedupe == .separate { disk.store(result) }
      io.reply(.int(result.balance), to: call)
    }

    private mutating func pay(order: String, amount: Int, call: CallID, _ io: inout Effects<Self>) {
      disk.expireKeys(at: io.clock, lifetime: settings.keyTTL)
      if settings.dedupe != .off, let result = storedResult(forKey: call.number) {
        io.report(
          RPCDecision.recognizeDuplicate(order: order, key: call.number),
          marking: .recognizedDuplicate(key: call.number))
        io.reply(.int(result.balance), to: call)
        return
      }
      disk.balance -= amount
      disk.append(LedgerEntry(order: order, amount: amount, time: io.clock, key: call.number))
      let result = StoredResult(key: call.number, time: io.clock, balance: disk.balance)
      if settings.dedupe == .atomic { disk.store(result) }
      io.report(
        RPCDecision.charge(amount, order: order, key: call.number, balance: disk.balance),
        marking: .charged(amount: amount, key: call.number))
      unacknowledged.append((call, result))
      io.setTimer(.respond(call), after: .zero)
    }

    /// Looks up an idempotency key's result on disk, and then among the unacknowledged payments.
    private func storedResult(forKey key: Int) -> StoredResult? {
      disk.keys.last(ofCall: key) ?? unacknowledged.last { $0.result.key == key }?.result
    }

    // MARK: For the checkers and the picture

    enum Milestone: Sendable { case charged(amount: Int, key: Int), recognizedDuplicate(key: Int) }
  }
}

extension RPC.Server.Disk {
  /// The balance, followed by the most recent ledger entries and idempotency keys.
  var fields: [Field] {
    let ledgerRows = ledger.suffix(8).map { entry -> [Value] in
      [
        .text("\(entry.order)=\(entry.amount)"), .text(RPC.name(ofKey: entry.key)),
        .time(entry.time - .zero),
      ]
    }
    let keyRows = keys.suffix(8).map { result -> [Value] in
      [.text(RPC.name(ofKey: result.key)), .text("result"), .int(result.balance)]
    }
    return [
      Field(name: "balance", value: .int(balance)), Field(name: "ledger", value: .table(ledgerRows)),
      Field(name: "keys", value: .table(keyRows)),
    ]
  }
}
