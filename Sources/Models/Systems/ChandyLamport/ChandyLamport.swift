import Engine

/// A bank whose branches keep sending each other coins while an audit counts them all.
///
/// The algorithm is in `ChandyLamportBranch.swift`.
///
/// With `audit markers`, the audit is a Chandy-Lamport snapshot. With `audit naive`, each branch just reports
/// its balance when asked. That's the classic bug: coins in flight are counted twice or not at all.
///
/// The snapshot algorithm needs reliable FIFO links. Our links deliver in order as long as their delay is
/// constant.
///
/// The snapshot follows §3.1 and §3.2 of Chandy & Lamport.
struct ChandyLamport: System {
  enum Rule: String, CaseIterable, Sendable { case markers, naive }

  var auditRule = Rule.markers
  var processCount = 3
  private var chosenSenderCount: Int?
  var openingBalances = [400, 300, 300, 300, 300]
  var transferInterval = Duration.milliseconds(300)

  /// The number of coins that the bank starts with.
  var totalCoins: Int { openingBalances.prefix(processCount).reduce(0, +) }

  /// Every node is a sender, unless a number has been set.
  var senderCount: Int {
    get { chosenSenderCount ?? processCount }
    set { chosenSenderCount = newValue }
  }

  init() {}

  static let description = SystemDescription(
    name: "chandy-lamport", version: 5, title: "Distributed snapshots",
    summary: "oslo, bern and rome keep sending each other coins while an audit tries to count them all.",
    sources: [
      "Chandy & Lamport, Distributed Snapshots: Determining Global States of Distributed Systems, TOCS 3(1), "
        + "1985"
    ],
    omissions: "resending, deduplicating and ordering messages, which the algorithm leaves to its channels; "
      + "abandoning an audit after a crash; restarting from a snapshot",
    algorithmFile: "Systems/ChandyLamport/ChandyLamportBranch.swift",
    nodes: ["oslo", "bern", "rome"], spareNames: ["lima", "kyiv"],
    clients: [Client(name: "auditor", near: "oslo", timeout: .seconds(5))],
    examples: ["audit", "pay bern 50"], conservedQuantity: "coins")

  static let latency = Duration.milliseconds(200)

  static let parameters: [Parameter<Self>] =
    [
      .choice(
        "audit", \.auditRule, "how coins are counted: with markers, or by asking each branch what it holds"),
      .count(
        "senders", \.senderCount, 0...10, "how many branches send coins on their own, starting from the first"
      )
      .countingNodes(),
      .time(
        "every", label: "Send interval", \.transferInterval, .milliseconds(50)...(.seconds(60)),
        "the average time between a branch's transfers, give or take 50%"),
      .nodes("processes", label: "Branches", \.processCount, 2...5, "how many branches the bank has"),
    ] + Self().openingBalances.indices.map(openingBalance)

  private static func openingBalance(at index: Int) -> Parameter<Self> {
    Parameter<Self>.count(
      "balance\(index + 1)", label: "Balance \(index + 1)", \.openingBalances[index], 0...10_000,
      "how many coins branch \(index + 1) starts with" + (index < 2 ? "" : ", if there is one")
    ).fixedAfterStart
  }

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
          .text(audit.rule.rawValue), .bool(audit.isComplete), .int(audit.totalBalance + audit.coinsInFlight),
          .int(audit.totalBalance), .int(audit.coinsInFlight),
        ]
      }
    },
    Table<Self>(
      "recorded", "the balance that each branch recorded in the latest audit's snapshot",
      [FieldSchema("node", .node, "the branch"), FieldSchema("coins", .int, "its recorded balance")]
    ) { run in
      run.latestSnapshots.map { [.node($0.node), .int($0.snapshot.balance)] }
    },
    Table<Self>(
      "channels", "the channels on which the latest audit's snapshot found coins",
      [
        FieldSchema("from", .node, "the sender"), FieldSchema("to", .node, "the receiver"),
        FieldSchema("coins", .int, "the coins in flight"),
        FieldSchema("transfers", .list(.int), "the coins in each message, in order of arrival"),
      ]
    ) { run in
      run.latestSnapshots.flatMap { node, snapshot in
        snapshot.channels.map {
          [.node($0.sender), .node(node), .int($0.coins), .list($0.transfers.map(Value.int))]
        }
      }
    },
  ]

  static let invariants = [
    Invariant<Branch>.atEachNode("a completed snapshot counts every coin exactly once") { !$0.hasMiscounted },
    Invariant<Branch>("no branch creates coins") { branches in
      branches.map(\.disk.coins).reduce(0, +) <= branches.first?.settings.totalCoins ?? 0
    },
  ]

  static let eventualInvariants = [
    Invariant<Branch>("no branch is left waiting on an audit") { branches in
      branches.allSatisfy { $0.pendingAuditCount == 0 }
    }
  ]

  static let survives: [FaultKind] = [.freeze, .slow, .clog, .clock]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Branch.Disk>) -> Branch {
    let balance = openingBalances[id.index]
    return switch power {
    case .first: Branch(id, nodes, self, Branch.Disk(coins: balance, opening: balance))
    case .wiped: Branch(id, nodes, self, Branch.Disk(coins: 0, opening: balance))
    case .restart(let disk): Branch(id, nodes, self, disk)
    }
  }

  func reconfigure(_ node: inout Branch) {
    node.settings = self
    node.applyOpeningBalance()
  }

  enum Request: ClientRequest, Equatable {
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
}

extension ChandyLamport.Branch {
  fileprivate var pendingAuditCount: Int {
    snapshots.count { !$0.awaitingMarkerFrom.isEmpty } + disk.audits.count { !$0.isComplete }
  }

  static let fields: [NodeField<Self>] = [
    NodeField("coins", .int, "the coins that this branch holds") { .int($0.disk.coins) },
    NodeField("counting", .int, "how many audits are waiting here for a marker or a reply") {
      .int($0.pendingAuditCount)
    },
  ]

  var badge: Badge { pendingAuditCount > 0 ? Badge("COUNT", tone: .waiting) : Badge() }
}
