import Engine

/// Replicas of a bank account, which broadcast every update and apply it when it's delivered.
///
/// The algorithm is in `BankBroadcastBranch.swift`.
struct BankBroadcast: System {
  enum Guarantee: String, CaseIterable, Sendable {
    case bestEffort = "best_effort"
    case reliable, fifo, causal, total
  }

  var guarantee = Guarantee.total
  var replicaCount = 3

  init() {}

  static let description = SystemDescription(
    name: "bank-broadcast", version: 1, title: "Broadcast",
    summary: "Three replicas of a bank account broadcast deposits and interest payments to each other.",
    sources: [
      "Hadzilacos and Toueg, A Modular Approach to Fault-Tolerant Broadcasts and Related Problems, 1994",
      "van Steen and Tanenbaum, Distributed Systems, 3rd edition, 2017",
    ],
    omissions: "replacing a crashed sequencer; forgetting old updates; restoring a replica that lost its "
      + "disk; uniform delivery; waiting for an update's delivery before acknowledging the request",
    algorithmFile: "Systems/BankBroadcast/BankBroadcastBranch.swift",
    nodes: ["n1", "n2", "n3"], examples: ["deposit", "interest"])

  static let latency = Duration.milliseconds(100)
  static let resendInterval = Duration.seconds(1)
  static let sequencer = NodeID(0)

  static let labels = Labels([.choice("fifo"): "FIFO"])

  static let parameters: [Parameter<Self>] = [
    Parameter.choice("broadcast", \.guarantee, "what the broadcast protocol guarantees").fixedAfterStart,
    .nodes("replicas", \.replicaCount, 2...5, "how many replicas keep the account"),
  ]

  static let invariants = [
    Invariant<Branch>("the replicas deliver updates in the same order", reading: { $0.disk.order }) { logs in
      let longest = logs.max { $0.count < $1.count } ?? []
      return logs.allSatisfy(longest.hasPrefix)
    }
  ]

  static let eventualInvariants = [
    Invariant<Branch>("every replica delivers every update") { branches in
      branches.allSatisfy { $0.disk.heldBack.isEmpty && $0.disk.log.count == branches[0].disk.log.count }
    }
  ]

  static let witness: (any Witness<Branch>)? = LostLogs()

  /// Notices the replicas that have restarted without updates that they had received.
  struct LostLogs: Witness {
    private(set) var losses = DataLosses<Int>()

    mutating func observe(_ step: Step<Branch>) {
      losses.observe(step, data: step.process.disk.received.count)
    }
  }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Branch.Disk>) -> Branch {
    var disk = Branch.Disk(deliveredCounts: nodes.map { _ in 0 })
    if case .restart(let savedDisk) = power { disk = savedDisk }
    return Branch(id: id, others: nodes.filter { $0 != id }, guarantee: guarantee, disk: disk)
  }

  func reconfigure(_ node: inout Branch) { node.guarantee = guarantee }

  /// A change to the account. The two kinds don't commute.
  enum Request: String, ClientRequest {
    case deposit, interest

    static var usages: [Usage] {
      [
        Usage("deposit", [], "broadcasts a deposit of $100"),
        Usage("interest", [], "broadcasts an interest payment of 1%"),
      ]
    }

    init?(words: [Word]) {
      guard words.count == 1 else { return nil }
      self.init(rawValue: words[0].text)
    }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }

    var noun: String { self == .deposit ? "deposit" : "interest payment" }

    /// Returns the new balance in whole dollars. It's capped, so that compound interest can't overflow.
    func applied(to balance: Int) -> Int {
      min(balance + (self == .deposit ? 100 : balance / 100), 999_999_999)
    }
  }
}

extension BankBroadcast.Branch {
  static let fields: [NodeField<Self>] = [
    NodeField("balance", .int, "the balance in dollars") { .int($0.disk.balance) },
    NodeField("delivered", .int, "how many updates it has delivered") { .int($0.disk.log.count) },
    NodeField("waiting", .int, "how many updates it's holding back") { .int($0.disk.heldBack.count) },
    NodeField("log", .list(.int), "the updates it has delivered, numbered as they were requested") {
      .list($0.disk.log.map { .int($0.id + 1) })
    },
    NodeField("causal_vector", .clock, "how many of each replica's broadcasts it has delivered") {
      .clock($0.disk.deliveredCounts)
    },
  ]
}

extension BankBroadcast: LeaderNaming {
  func leaders(in run: Simulation<Self>) -> [NodeID] { guarantee == .total ? [Self.sequencer] : [] }
}
