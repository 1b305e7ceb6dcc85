import Engine

/// A bank whose branches keep sending each other coins while an audit counts them all.
///
/// With `audit markers`, the audit is a Chandy-Lamport snapshot. Each branch records its balance, sends a
/// marker on every link before sending anything else, and counts the coins that arrive on each link until
/// that link's marker does. With `audit naive`, each branch just reports its balance when asked. That's the
/// classic bug: coins in flight are counted twice or not at all.
///
/// Markers need reliable FIFO links. Our links deliver in order as long as their delay is constant.
///
/// The snapshot follows §3.1 and §3.2 of Chandy & Lamport.
struct TokenBank: System {
  enum Rule: String, CaseIterable, Sendable { case markers, naive }

  var audit = Rule.markers
  var senders = 3
  var every = Duration.milliseconds(300)

  init() {}

  static let description = SystemDescription(
    name: "token-bank", version: 4, title: "Distributed snapshots",
    summary: "oslo, bern and rome keep sending each other coins while an audit tries to count them all.",
    sources: [
      "Chandy & Lamport, Distributed Snapshots: Determining Global States of Distributed Systems, TOCS 3(1), "
        + "1985"
    ],
    leftOut: "links that drop, duplicate or reorder messages, and branches that crash during an audit",
    shape: .ring, nodes: ["oslo", "bern", "rome"],
    clients: [Client(name: "auditor", near: "oslo", timeout: .seconds(5))],
    examples: ["audit", "pay bern 50"], conserved: "coins")

  static let latency = Duration.milliseconds(200)

  static let parameters: [Parameter<Self>] = [
    .choice("audit", \.audit, "how coins are counted: with markers, or by asking each branch what it holds"),
    .count(
      "senders", \.senders, 0...10, "how many branches send coins on their own, starting from the first"),
    .time(
      "every", \.every, .milliseconds(50)...(.seconds(60)),
      "the average time between a branch's transfers, give or take 50%"),
  ]

  static let tables = [
    Table<Self>(
      "audits", "every audit and its count so far",
      [
        FieldSchema("rule", .symbol(Rule.allCases.map(\.rawValue)), "the counting method"),
        FieldSchema("complete", .bool, "whether all branches have reported"),
        FieldSchema("total", .int, "the total coins counted"),
        FieldSchema("held", .int, "coins held by branches"),
        FieldSchema("moving", .int, "coins in flight, which only markers can find"),
      ]
    ) { run in
      run.replicas.flatMap { $0.disk?.audits ?? [] }.map { audit in
        [
          .text(audit.rule.rawValue), .bool(audit.isComplete), .int(audit.held + audit.moving),
          .int(audit.held), .int(audit.moving),
        ]
      }
    }
  ]

  static let invariants = [
    Invariant<Branch>("a completed snapshot counts every coin exactly once") { branches in
      branches.allSatisfy { branch in
        branch.disk.audits.allSatisfy {
          $0.rule == .naive || !$0.isComplete || $0.held + $0.moving == branch.wealth
        }
      }
    },
    Invariant<Branch>("no branch creates coins") { branches in
      branches.map(\.disk.coins).reduce(0, +) <= branches.first?.wealth ?? 0
    },
  ]

  static let eventualInvariants = [
    Invariant<Branch>("every audit finishes") { branches in branches.allSatisfy { $0.counting == 0 } }
  ]

  static let survives: [FaultKind] = [.freeze, .slow, .clog, .clock]

  /// The first branch starts with 400 coins, and the others with 300.
  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Branch.Disk>) -> Branch {
    switch power {
    case .first: Branch(id, nodes, self, Branch.Disk(coins: id == nodes.first ? 400 : 300))
    case .wiped: Branch(id, nodes, self, Branch.Disk(coins: 0))
    case .restart(let disk): Branch(id, nodes, self, disk)
    }
  }

  func adjust(_ node: inout Branch) { node.bank = self }

  enum Request: ClientRequest {
    case audit
    case pay(peer: String, coins: Int)

    static var usages: [Usage] {
      [
        Usage("audit", [], "counts the coins at all branches and returns the total"),
        Usage("pay", ["BRANCH", "COINS"], "sends that many coins to that branch", mayBeRefused: true),
      ]
    }

    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("audit", 1): self = .audit
      case ("pay", 3):
        guard let coins = Int(words[2].text), coins > 0 else { return nil }
        self = .pay(peer: words[1].text, coins: coins)
      default: return nil
      }
    }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }

  /// A branch of the bank, which transfers coins and takes part in audits.
  struct Branch: Node {
    enum Message: NamedKinds {
      case coins(Int)
      /// Announces that the sender has recorded its balance. `by` is the branch that started the audit.
      case marker(audit: Int, by: NodeID)
      case request(audit: Int)
      case report(audit: Int, held: Int, moving: Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case pay }

    struct Disk: Sendable {
      fileprivate(set) var coins: Int
      /// The audits that this branch started.
      fileprivate(set) var audits: [Audit] = []
      /// The call numbers of completed client payments, for detecting duplicates.
      fileprivate(set) var paid: [Int] = []
    }

    /// An audit's running totals, kept by the branch that started it.
    struct Audit: Sendable, CustomStringConvertible {
      let call: CallID
      let rule: Rule
      var held = 0
      var moving = 0
      /// The number of branches that have not reported yet.
      var missing: Int
      var isComplete: Bool { missing == 0 }
      var description: String { "\(held) + \(moving)\(isComplete ? "" : " so far")" }
    }

    /// This branch's part of a snapshot.
    private struct Recording: Sendable {
      let audit: Int
      let by: NodeID
      let held: Int
      var moving = 0
      /// The peers whose marker hasn't arrived yet. Coins received from them count as in flight.
      var open: [NodeID]
    }

    private let id: NodeID
    private let peers: [NodeID]
    /// The total number of coins that the bank started with.
    fileprivate let wealth: Int
    fileprivate(set) var bank: TokenBank
    private(set) var disk: Disk
    private var recordings: [Recording] = []
    private var isPaying = false

    fileprivate init(_ id: NodeID, _ nodes: [NodeID], _ settings: TokenBank, _ disk: Disk) {
      self.id = id
      self.bank = settings
      self.disk = disk
      peers = nodes.filter { $0 != id }
      wealth = 100 + 300 * nodes.count
    }

    fileprivate var counting: Int {
      recordings.count { !$0.open.isEmpty } + disk.audits.count { !$0.isComplete }
    }

    static let fields: [NodeField<Branch>] = [
      NodeField("coins", .int, "the coins that this branch holds") { .int($0.disk.coins) },
      NodeField("counting", .int, "how many audits are waiting here for a marker or a reply") {
        .int($0.counting)
      },
    ]

    var badge: Badge { counting > 0 ? Badge("COUNT", tone: .waiting) : Badge() }

    mutating func start(_ io: inout Effects<Self>) { payOn(&io) }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      isPaying = false
      guard pays else { return }
      // Transfer multiples of ten, which are easier to follow on screen.
      let maxTens = min(10, disk.coins / 10)
      let peer = peers[Int(io.random.below(Int64(peers.count)))]
      if maxTens > 0 { pay(10 * (1 + Int(io.random.below(Int64(maxTens)))), to: peer, &io) }
      payOn(&io)
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      payOn(&io)
      switch request {
      case .audit: audit(call, &io)
      case .pay(let name, let coins):
        guard let peer = io.node(named: name), peers.contains(peer) else {
          io.reply(.text("no other branch is named \(name)"), to: call, .refused)
          return
        }
        // Acknowledge a duplicate payment without making it again.
        guard !disk.paid.contains(call.number) else {
          io.reply(.none, to: call)
          return
        }
        guard coins <= disk.coins else {
          io.reply(.text("holds only \(disk.coins)"), to: call, .refused)
          return
        }
        disk.paid.append(call.number)
        pay(coins, to: peer, &io)
        io.reply(.none, to: call)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      payOn(&io)
      switch message {
      case .coins(let coins):
        disk.coins += coins
        for index in recordings.indices where recordings[index].open.contains(sender) {
          recordings[index].moving += coins
        }
      case .marker(let audit, let initiator): take(markerOf: audit, begunBy: initiator, from: sender, &io)
      case .request(let audit): io.send(.report(audit: audit, held: disk.coins, moving: 0), to: sender)
      case .report(let audit, let balance, let inFlight): add(balance, inFlight, to: audit, &io)
      }
    }

    // MARK: Coins

    private var pays: Bool { id.index < bank.senders && !peers.isEmpty }

    private mutating func payOn(_ io: inout Effects<Self>) {
      guard pays, !isPaying else { return }
      isPaying = true
      io.setTimer(.pay, after: io.random.duration(bank.every / 2...bank.every * 3 / 2))
    }

    private mutating func pay(_ coins: Int, to peer: NodeID, _ io: inout Effects<Self>) {
      disk.coins -= coins
      io.send(.coins(coins), to: peer)
    }

    // MARK: Audits

    private mutating func audit(_ call: CallID, _ io: inout Effects<Self>) {
      // Ignore a client's retry of an audit that has already started.
      if disk.audits.contains(where: { $0.call.number == call.number }) { return }
      disk.audits.append(Audit(call: call, rule: bank.audit, missing: peers.count + 1))
      switch bank.audit {
      case .markers: record(call.number, begunBy: id, from: nil, &io)
      case .naive:
        io.broadcast(.request(audit: call.number), to: peers)
        add(disk.coins, 0, to: call.number, &io)
      }
    }

    private mutating func take(
      markerOf audit: Int, begunBy initiator: NodeID, from sender: NodeID, _ io: inout Effects<Self>
    ) {
      guard let index = recordings.firstIndex(where: { $0.audit == audit }) else {
        record(audit, begunBy: initiator, from: sender, &io)
        return
      }
      guard !recordings[index].open.isEmpty else { return }
      recordings[index].open.removeAll { $0 == sender }
      reportIfWhole(recordings[index], &io)  // Marker-Receiving Rule, state already recorded
    }

    /// Records this branch's balance and sends its markers. The link that delivered the first marker is
    /// recorded as empty.
    private mutating func record(
      _ audit: Int, begunBy initiator: NodeID, from sender: NodeID?, _ io: inout Effects<Self>
    ) {
      let snapshot = Recording(
        audit: audit, by: initiator, held: disk.coins, open: peers.filter { $0 != sender })
      recordings.append(snapshot)  // Marker-Receiving Rule, state not yet recorded
      io.broadcast(.marker(audit: audit, by: initiator), to: peers)  // Marker-Sending Rule
      io.note("records its balance of \(.int(disk.coins))")
      reportIfWhole(snapshot, &io)
    }

    private mutating func reportIfWhole(_ snapshot: Recording, _ io: inout Effects<Self>) {
      guard snapshot.open.isEmpty else { return }
      if snapshot.by == id {
        add(snapshot.held, snapshot.moving, to: snapshot.audit, &io)
        return
      }
      let report = Message.report(audit: snapshot.audit, held: snapshot.held, moving: snapshot.moving)
      io.send(report, to: snapshot.by)
    }

    private mutating func add(_ balance: Int, _ inFlight: Int, to audit: Int, _ io: inout Effects<Self>) {
      guard let index = disk.audits.firstIndex(where: { $0.call.number == audit }),
        !disk.audits[index].isComplete
      else { return }
      disk.audits[index].held += balance
      disk.audits[index].moving += inFlight
      disk.audits[index].missing -= 1
      guard disk.audits[index].isComplete else { return }
      let total = disk.audits[index].held + disk.audits[index].moving
      io.note("has counted \(.int(total)) coins")
      io.reply(.int(total), to: disk.audits[index].call)
    }
  }
}
