import Engine

/// A payment server that, with `dedupe atomic`, applies each payment at most once, no matter how often the
/// client retries.
///
/// The algorithm is in `RPCServer.swift`.
///
/// As in Birrell & Nelson, all attempts at a call share an identifier that the callee remembers.
struct RPC: System {
  enum Dedupe: String, CaseIterable, Sendable { case off, atomic, separate }

  var dedupe = Dedupe.atomic
  var keyTTL = Duration.seconds(86_400)
  var timePerEvent = Duration.milliseconds(10)
  var openingBalance = 500

  init() {}

  static let description = SystemDescription(
    name: "rpc", version: 3, title: "RPC retries and idempotency",
    summary: "A client asks the server to pay for an order, and retries if it gets no response.",
    sources: [
      "Birrell & Nelson, Implementing Remote Procedure Calls, ACM TOCS 2(1), 1984",
      "Helland, Idempotence Is Not a Medical Condition, ACM Queue 10(4), 2012",
    ],
    omissions: "overdraft checks (the balance can go negative)",
    algorithmFile: "Systems/RPC/RPCServer.swift",
    nodes: ["server"],
    clients: [Client(name: "user", near: "server", timeout: .seconds(1), maxAttempts: 3)],
    examples: ["pay o1 100", "check o1"])

  static let latency = Duration.milliseconds(50)
  static let keepsOnlyLastWrite = false

  static let parameters: [Parameter<RPC>] = [
    .choice(
      "dedupe", label: "Deduplicate", \.dedupe,
      "when the server records an idempotency key: never, with the ledger entry, or after it"),
    .time(
      "key_ttl", label: "Key lifetime", \.keyTTL, .milliseconds(1)...(.seconds(2_592_000)),
      "how long idempotency keys are kept, by the server's clock"),
    .time(
      "service", label: "Service time", \.timePerEvent, .milliseconds(1)...(.seconds(60)),
      "how long the server takes to process an event"),
    .count("opening", label: "Opening balance", \.openingBalance, 0...1_000_000, "the opening balance"),
  ]

  static let metrics: [Metric<RPC>] = [
    Metric("balance", .int, "the first server's balance") { run in
      .int(run.replicas.first?.disk?.balance ?? run.system.openingBalance)
    },
    Metric(
      "cause", .symbol(TimeoutCause.allCases.map(\.rawValue)),
      "why the last request timed out; nil if it didn't, or is still pending",
      needsGlobalView: true
    ) { run in TimeoutCause(in: run).map { .text($0.rawValue) } ?? .none },
    Metric("client_view", .text, "everything the first client has observed") { run in
      .text(clientView(of: run))
    },
  ]

  static let tables: [Table<RPC>] = [
    Table(
      "ledger", "every entry of the servers' ledgers, oldest first",
      [
        FieldSchema("order", .text, "what was paid for"), FieldSchema("amount", .int, "the amount"),
        FieldSchema("at", .time, "when, by the server's clock"),
        FieldSchema("key", .text, "the request's idempotency key"),
      ]
    ) { run in
      run.replicas.flatMap { $0.disk?.ledger ?? [] }.map { entry in
        [.text(entry.order), .int(entry.amount), .time(entry.time - .zero), .text(name(ofKey: entry.key))]
      }
    }
  ]

  static let invariants = [
    Invariant<Server>("no request is charged twice") { servers in
      servers.indices.allSatisfy { index in
        let disk = servers[index].disk
        return !disk.hasDoubleCharge
          && servers[..<index].allSatisfy { $0.disk.chargedKeys.intersection(disk.chargedKeys).isEmpty }
      }
    }
  ]

  static let witness: (any Witness<Server>)? = Charges()

  static let historyGuarantees = [HistoryGuarantee.lostAcked, .staleReads]

  static let eventualInvariants = [
    Invariant<Server>("every payment gets a response") { servers in
      servers.allSatisfy(\.unacknowledged.isEmpty)
    }
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    switch power {
    case .restart(let disk): Server(settings: self, disk: disk)
    case .first, .wiped: Server(settings: self, disk: Server.Disk(balance: openingBalance))
    }
  }

  func reconfigure(_ node: inout Server) { node.settings = self }
  static func losesRequests(in crash: CrashKind) -> Bool { true }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    .numbers(run.replicas.flatMap { $0.disk?.ledger.map(\.key) ?? [] })
  }

  /// The `check` request returns the amounts paid for an order, so an unpaid order reads as an empty list.
  static func initialValue(of key: String) -> Value { .list([]) }

  static func name(ofKey number: Int) -> String { "k\(number + 1)" }

  enum Request: ClientRequest {
    case pay(order: String, amount: Int)
    case check(order: String)

    static var usages: [Usage] {
      [
        Usage("pay", ["ORDER", "AMOUNT"], "pays the amount for the order and returns the balance"),
        Usage("check", ["ORDER"], "returns the amounts paid for the order"),
      ]
    }

    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("pay", 3):
        guard let amount = Int(words[2].text), (1...1_000_000).contains(amount) else { return nil }
        self = .pay(order: words[1].text, amount: amount)
      case ("check", 2): self = .check(order: words[1].text)
      default: return nil
      }
    }

    var effect: Operation.Effect { if case .check = self { .read } else { .write } }

    var key: String? {
      switch self {
      case .pay(let order, _), .check(let order): order
      }
    }

    var input: Value? { if case .pay(_, let amount) = self { .int(amount) } else { nil } }
  }
}

extension RPC.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("balance", .int, "the remaining balance") { .int($0.disk.balance) },
    NodeField("ledger", .list(.text), "what was paid, oldest first, as order=amount") { node in
      .list(node.disk.ledger.map { .text("\($0.order)=\($0.amount)") })
    },
    NodeField("keys", .list(.text), "the idempotency keys in its table, oldest first") { node in
      .list(node.disk.keys.map { .text(RPC.name(ofKey: $0.key)) })
    },
    NodeField("unacked", .int, "payments applied but not yet acknowledged") {
      .int($0.unacknowledged.count)
    },
  ]

  var badge: Badge {
    if disk.hasDoubleCharge { return Badge("DUPE", tone: .bad) }
    return unacknowledged.isEmpty ? Badge("BANK") : Badge("BUSY", tone: .waiting)
  }
}

extension RPC {
  /// Why a client timed out.
  enum TimeoutCause: String, CaseIterable, Sendable {
    case requestLost = "request_lost"
    case replyLost = "reply_lost"
    case crashed, slow
    /// The server applied the payment, then crashed before responding.
    case crashedAfter = "crashed_after"

    /// Diagnoses the final attempt of the most recent operation. Returns nil if that operation didn't time
    /// out.
    init?(in run: Simulation<RPC>) {
      guard run.operationCount > 0 else { return nil }
      let operation = run.operation(run.operationCount - 1)
      guard operation.status == .timeout else { return nil }
      let eventsNewestFirst = (operation.startTraceIndex..<run.traceCount).reversed().lazy.map(run.traceEvent)
      let lastRequest = eventsNewestFirst.first {
        $0.kind == .send && $0.node == operation.client && $0.message?.kind == operation.kind
      }
      guard let request = lastRequest else { return nil }
      let eventsSinceRequest = (request.index..<run.traceCount).map(run.traceEvent)
      let server = operation.node
      guard
        let arrival = eventsSinceRequest.first(where: {
          $0.kind == .receive && $0.node == server && $0.message?.original == request.message
        })
      else {
        let loss = eventsSinceRequest.first { $0.kind == .lost && $0.message?.original == request.message }
        self = TimeoutCause(loss: loss, in: run)
        return
      }
      let eventsAfterArrival = eventsSinceRequest.drop { $0.index <= arrival.index }
      guard let reply = eventsAfterArrival.first(where: { $0.kind == .send && $0.node == server }) else {
        let didCrash = run.node(server).condition == .down || eventsAfterArrival.contains { $0.kind == .boot }
        self = didCrash ? .crashedAfter : .slow
        return
      }
      let isReplyLost = eventsAfterArrival.contains { $0.kind == .lost && $0.message == reply.message }
      self = isReplyLost ? .replyLost : .slow
    }

    /// Diagnoses a request that the server never handled. `loss` is the event in which the request was lost,
    /// or nil if it's still in flight or queued.
    private init(loss: TraceEvent?, in run: Simulation<RPC>) {
      guard let loss else {
        self = .slow
        return
      }
      let reason = run.traceView(loss.index).lossReason
      self = reason == .receiverDown || reason == .receiverCrashed ? .crashed : .requestLost
    }
  }

  /// Describes the first client's requests and their outcomes, such as `o1: no response in 1s`.
  private static func clientView(of run: Simulation<RPC>) -> String {
    (0..<run.operationCount).map(run.operation).filter { $0.client.index == run.roster.nodes.count }
      .map { operation in
        let label = (operation.effect == .write ? "" : "\(operation.kind) ") + (operation.key ?? "")
        let elapsed = operation.returned.map { ($0 - operation.invoked).text } ?? ""
        return switch operation.status {
        case .pending: "\(label): waiting"
        case .timeout: "\(label): no response in \(elapsed)"
        default: "\(label): \(operation.status.text) \(operation.output ?? .none) after \(elapsed)"
        }
      }.joined(separator: "; ")
  }
}
