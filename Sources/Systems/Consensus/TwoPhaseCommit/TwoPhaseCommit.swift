import Engine

/// A transfer between two branches of a bank is carried out by both or by neither.
///
/// The first node coordinates, the next two are the branches. With `mode two_phase`, the coordinator first
/// asks both branches whether they can do their part. A branch that votes yes writes this to its disk, and
/// locks its account until it hears the decision. The decision is `commit` if both vote yes, and it counts
/// from the moment at which the coordinator has it on its disk. It is `abort` if a branch votes no, or if a
/// vote is missing after `timeout` or after a crash of the coordinator.
/// With `wait off`, a branch that hears no decision for `timeout` aborts by itself. This is the classic bug:
/// the other branch may have heard `commit`.
///
/// With `mode replicated`, `commit` counts only when two of the three nodes have it on their disks. So a
/// branch that hears nothing can ask the other one, and the two decide without the coordinator. With
/// `majority off`, each node decides alone.
/// With `mode saga`, nobody votes, and nothing is locked: both branches do their part at once. If one of them
/// refuses or is silent, the coordinator has the other part undone. Meanwhile everybody sees the wrong
/// balances. With `resend off`, the order to undo is sent only once, and can get lost.
/// With `mode naive`, nobody votes. One branch takes the money away, then the other one adds it. The
/// coordinator keeps in memory only how far this is, so a crash between the two steps loses the money.
///
/// The rules follow §7.3 and §7.4 of Bernstein et al. The group follows §4 of Gray & Lamport, but makes one
/// decision instead of one per vote.
struct TwoPhaseCommit: System {
  enum Mode: String, CaseIterable, Sendable {
    case naive
    case twoPhase = "two_phase"
    case replicated, saga
  }
  var mode = Mode.twoPhase
  var wait = true
  var majority = true
  var resend = true
  var timeout = Duration.milliseconds(500)

  init() {}
  static let description = SystemDescription(
    name: "two-phase-commit", version: 2, title: "Two-phase commit and sagas",
    summary: "paris coordinates a transfer from lyon to milan. Either both branches commit or neither does.",
    sources: [
      "Gray, Notes on Data Base Operating Systems, 1978",
      "Bernstein, Hadzilacos & Goodman, Concurrency Control and Recovery in Database Systems, 1987, "
        + "chapter 7",
      "Gray & Lamport, Consensus on Transaction Commit, ACM Transactions on Database Systems 31(1), 2006",
      "Garcia-Molina & Salem, Sagas, SIGMOD 1987",
    ],
    leftOut: "cooperative termination in two_phase, and coordinator replicas on separate machines",
    shape: .tree, nodes: ["paris", "lyon", "milan"],
    clients: [
      Client(name: "ana", near: "paris"), Client(name: "shop", near: "lyon"),
      Client(name: "ben", near: "milan"),
    ],
    examples: ["transfer 100", "return 100", "balance"])
  static let latency = Duration.milliseconds(20)
  static let parameters: [Parameter<Self>] = [
    .choice(
      "mode", \.mode,
      "who decides a transfer: nobody, paris, or two of three nodes; a saga compensates instead"),
    .flag("wait", \.wait, "whether a branch that voted yes blocks until it hears the decision"),
    .flag("majority", \.majority, "in replicated mode: whether two nodes must agree, or each decides alone"),
    .flag("resend", \.resend, "whether a saga retries a compensation until it succeeds"),
    .time(
      "timeout", \.timeout, .milliseconds(10)...(.seconds(10)),
      "how long the coordinator waits for votes, and a branch waits before asking for the decision"),
  ]
  static let metrics = [
    Metric<Self>("total", .int, "the money in all accounts together", god: true) { run in
      .int(run.replicas.reduce(0) { $0 + ($1.disk?.balance ?? 0) })
    }
  ]
  static let invariants = [
    Invariant<Server>("no transfer is committed at one node and aborted at another") { servers in
      func transfers(_ state: State) -> Set<Transfer> {
        // The parts of a saga may differ until one of them is undone.
        Set(servers.flatMap { $0.disk.log.filter { $0.state == state }.map(\.transfer) })
          .filter { $0.mode != .saga }
      }
      return transfers(.committed).isDisjoint(with: transfers(.aborted))
    },
    Invariant("no money is missing unless a transfer is in progress") { servers in
      servers.contains { $0.disk.log.contains(where: \.isOpen) } || isComplete(servers)
    },
  ]
  static let historyGuarantees = [HistoryGuarantee.lostAcked]
  static let eventualInvariants = [
    Invariant<Server>("no money is missing") { isComplete($0) },
    Invariant("no account is locked") { servers in servers.allSatisfy { $0.lock == nil } },
    Invariant("no customer is left waiting") { servers in servers.allSatisfy(\.waiting.isEmpty) },
  ]
  static let keepsOnlyLastWrite = false
  static let hasOrderedReads = false

  /// What the accounts hold at the start, in the order of the branches.
  private static let openings = [600, 400]
  private static func isComplete(_ servers: [Server]) -> Bool {
    // The account of a branch that is down cannot be seen.
    guard let count = servers.first?.nodes.count, servers.count == count else { return true }
    let money = servers.reduce(0) { $0 + ($1.disk.balance ?? 0) }
    return money == openings.prefix(count - 1).reduce(0, +)
  }
  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    if case .restart(let disk) = power { return Server(id: id, nodes: nodes, settings: self, disk: disk) }
    let branch = id.index - 1
    let balance = Self.openings.indices.contains(branch) ? Self.openings[branch] : nil
    return Server(id: id, nodes: nodes, settings: self, disk: Server.Disk(balance: balance))
  }
  func adjust(_ node: inout Server) { node.settings = self }
  func survivingWrites(in replicas: [Replica<Server>]) -> SurvivingWrites {
    // A branch that has voted yes will still commit a transfer that was acknowledged.
    let held = replicas.dropFirst().prefix(2).map { branch in
      (branch.disk?.log ?? []).filter { $0.state != .aborted }.map(\.transfer.number)
    }
    guard held.count == 2 else { return .numbers([]) }
    let second = Set(held[1])
    return .numbers(held[0].filter(second.contains))
  }

  /// The state of a transfer in the log of a node.
  enum State: String, Sendable {
    /// The coordinator waits for votes.
    case voting
    /// The branch has voted yes, and does not know the decision.
    case prepared
    /// The coordinator of a saga waits until both branches have undone their parts.
    case undoing
    case committed, aborted
  }
  struct Transfer: Hashable, Sendable, CustomStringConvertible {
    /// The number of the client's operation, so that a copy of the request begins no second transfer.
    let number: Int
    /// The money that goes from the first branch to the second; below zero if it goes back.
    let amount: Int
    /// The rules under which it began. It keeps them when the mode of the system is changed.
    let mode: Mode
    var description: String { "t\(number + 1)" }
  }

  enum Request: ClientRequest {
    case transfer(Int), balance

    static var usages: [Usage] {
      [
        Usage("transfer", ["AMOUNT"], "at the coordinator: moves money from the first branch to the second"),
        Usage("return", ["AMOUNT"], "at the coordinator: moves money back"),
        Usage("balance", [], "at a branch: returns the account balance"),
      ]
    }
    init?(words: [Word]) {
      if words.map(\.text) == ["balance"] {
        self = .balance
        return
      }
      guard words.count == 2, let amount = Int(words[1].text), (1...1_000_000).contains(amount) else {
        return nil
      }
      switch words[0].text {
      case "transfer": self = .transfer(amount)
      case "return": self = .transfer(-amount)
      default: return nil
      }
    }
    var effect: Operation.Effect { if case .transfer = self { .write } else { .read } }
    var key: String? { if case .transfer = self { "money" } else { nil } }
    var input: Value? { if case .transfer(let amount) = self { .int(amount) } else { nil } }
  }
}
