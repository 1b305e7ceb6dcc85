import Engine

/// Several proposers want different values, and the acceptors choose at most one of them, for good.
///
/// The first two nodes propose, all others accept. A value is chosen when a majority of the acceptors has
/// accepted it in the same ballot. A proposer asks all acceptors for a promise first. An acceptor promises to
/// ignore all lower ballots, and tells what it has accepted last. When a majority has promised, the proposer
/// asks them to accept a value. This must be the newest value that it was told; only if it was told none, it
/// may propose its own. When too many refuse, it begins a higher ballot, at once or after a random time.
/// With `adopt off`, a proposer always proposes its own value. With `persists accepted`, an acceptor forgets
/// its promise in a crash; with `persists nothing`, also what it has accepted. These are the classic bugs.
///
/// The two phases and the rules P1a and P2c are from §2.2 and §2.5 of "Paxos Made Simple".
struct Synod: System {
  /// What is on the disk of an acceptor after a crash.
  enum Memory: String, CaseIterable, Sendable { case all, accepted, nothing }
  var adopt = true
  var persists = Memory.all
  var backoff = Duration.zero
  var retry = Duration.milliseconds(500)

  init() {}
  static let description = SystemDescription(
    name: "synod", version: 2, title: "Single-decree Paxos",
    summary: "p1 and p2 propose different values, and acceptors a1, a2 and a3 use Paxos to choose one.",
    sources: [
      "Lamport, The Part-Time Parliament, ACM Transactions on Computer Systems 16(2), 1998",
      "Lamport, Paxos Made Simple, ACM SIGACT News 32(4), 2001",
    ],
    leftOut: "separate learner nodes, and choosing more than one value (Multi-Paxos)",
    shape: .tiers, nodes: ["p1", "p2", "a1", "a2", "a3"], examples: ["propose mia", "propose tom"],
    epoch: "ballot", firstVoter: 2)
  static let latency = Duration.milliseconds(50)
  static let parameters: [Parameter<Self>] = [
    .flag("adopt", \.adopt, "whether a proposer adopts the highest-ballot accepted value it hears about"),
    .choice(
      "persists", \.persists,
      "what an acceptor remembers after a crash: everything, what it accepted, or nothing"),
    .time(
      "backoff", \.backoff, .zero...(.seconds(10)),
      "the maximum random backoff before a rejected proposer's next ballot; 0s for none"),
    .time(
      "retry", \.retry, .milliseconds(10)...(.seconds(3_600)),
      "how long a proposer waits before retrying acceptors that haven't replied"),
  ]
  static let tables: [Table<Self>] = [
    Table(
      "decisions", "every ballot whose value a majority of acceptors accepted",
      [FieldSchema("ballot", .int, "the ballot"), FieldSchema("value", .text, "its value")]
    ) { run in
      let records = run.replicas.dropFirst(proposers).map { $0.disk?.record ?? [] }
      return decisions(records, majority: records.count / 2 + 1).map { [.int($0.ballot), .text($0.value)] }
    }
  ]
  static let invariants = [
    Invariant<Server>("at most one value is chosen") { servers in
      guard let majority = servers.first?.majority else { return true }
      let values = decisions(servers.map(\.disk.record), majority: majority).map(\.value)
      return values.allSatisfy { $0 == values[0] }
    },
    Invariant<Server>("no two proposers learn different values") { servers in
      let values = servers.compactMap(\.decision)
      return values.allSatisfy { $0 == values[0] }
    },
  ]
  static let eventualInvariants = [
    Invariant<Server>("every proposer learns the chosen value") { servers in
      servers.allSatisfy { !$0.isWaiting }
    }
  ]
  static let settling = Duration.seconds(3)

  private static let proposers = 2
  /// The ballots that a majority has accepted, in their order.
  ///
  /// - Parameter records: for each acceptor, all proposals that it has accepted.
  private static func decisions(_ records: [[Proposal]], majority: Int) -> [Proposal] {
    var found: [Proposal] = []
    for record in records {
      for proposal in record where !found.contains(proposal) {
        if records.count(where: { $0.contains(proposal) }) >= majority { found.append(proposal) }
      }
    }
    return found.sorted { $0.ballot < $1.ballot }
  }
  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    var disk = Server.Disk()
    if case .restart(let kept) = power { disk = kept }
    let isAcceptor = id.index >= Self.proposers
    if isAcceptor, persists != .all { disk.ballot = 0 }
    if isAcceptor, persists == .nothing { disk.accepted = nil }
    return Server(
      id: id, proposers: Array(nodes.prefix(Self.proposers)),
      acceptors: Array(nodes.dropFirst(Self.proposers)), settings: self, disk: disk)
  }
  func adjust(_ node: inout Server) { node.settings = self }
  func epoch(of node: Server) -> Int? { node.disk.ballot }

  /// A ballot with the value that is proposed in it.
  struct Proposal: Equatable, Sendable, CustomStringConvertible {
    let ballot: Int
    let value: String
    var description: String { "\(ballot):\(value)" }
  }

  enum Request: ClientRequest {
    case propose(String)
    static var usages: [Usage] {
      [Usage("propose", ["VALUE"], "asks a proposer to propose this value; returns the chosen value")]
    }
    init?(words: [Word]) {
      guard words.count == 2, words[0].text == "propose" else { return nil }
      self = .propose(words[1].text)
    }
    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }

  struct Server: Node {
    typealias Request = Synod.Request
    enum Message: NamedKinds {
      case prepare(ballot: Int)
      /// The acceptor ignores lower ballots from now on, and has accepted this proposal last.
      case promise(accepted: Proposal?, ballot: Int)
      case accept(Proposal)
      case accepted(Proposal)
      /// The acceptor has promised a higher ballot than the one it was asked about.
      case reject(ballot: Int, promised: Int)
    }
    enum Timer: String, CaseIterable, NamedKinds { case retry, backoff }
    struct Disk: Sendable, Readable {
      /// The last ballot of a proposer, so that it uses none twice; what an acceptor has promised.
      fileprivate(set) var ballot = 0
      fileprivate(set) var accepted: Proposal?
      /// Everything that an acceptor has ever accepted. The protocol does not read it; checks do.
      fileprivate var record: [Proposal] = []
      var fields: [Field] {
        [
          Field(name: "ballot", value: .int(ballot)),
          Field(name: "accepted", value: accepted.map { .text("\($0)") } ?? .none),
        ]
      }
    }
    /// What a proposer does in its ballot.
    private enum Phase: Sendable { case none, prepare, accept(Proposal) }

    let id: NodeID
    let proposers: [NodeID]
    let acceptors: [NodeID]
    fileprivate(set) var settings: Synod
    private(set) var disk: Disk
    private var wish: String?
    private var calls: [CallID] = []
    private var phase = Phase.none
    /// The acceptors that have agreed in this phase, and the newest proposal that they told.
    private var agreed: [NodeID] = []
    private var newest: Proposal?
    /// The acceptors that have refused this ballot, and the highest ballot that any of them spoke of.
    private var refusing: [NodeID] = []
    private var highest = 0
    fileprivate private(set) var decision: String?

    init(id: NodeID, proposers: [NodeID], acceptors: [NodeID], settings: Synod, disk: Disk) {
      self.id = id
      self.proposers = proposers
      self.acceptors = acceptors
      self.settings = settings
      self.disk = disk
    }
    fileprivate var majority: Int { acceptors.count / 2 + 1 }
    fileprivate var isWaiting: Bool { wish != nil && decision == nil }

    static let fields: [NodeField<Server>] = [
      NodeField("ballot", .int, "a proposer's latest ballot, or the ballot an acceptor has promised") {
        .int($0.disk.ballot)
      },
      NodeField("wants", .text, "the value a client asked this proposer for") {
        $0.wish.map(Value.text) ?? .none
      },
      NodeField("proposes", .text, "the value in a proposer's accept requests") {
        ($0.proposal?.value).map(Value.text) ?? .none
      },
      NodeField(
        "accepted", .text, "the last ballot and value an acceptor accepted, such as 1:red"
      ) { node in node.disk.accepted.map { .text("\($0)") } ?? .none },
      NodeField("knows", .text, "the value a proposer knows was chosen") {
        $0.decision.map(Value.text) ?? .none
      },
    ]
    var badge: Badge {
      Badge(String(badgeText.prefix(5)), tone: isWaiting ? .waiting : decision == nil ? .plain : .strong)
    }
    private var proposal: Proposal? { if case .accept(let proposal) = phase { proposal } else { nil } }
    /// `1:red` was accepted, `red?` is proposed, and `=red` is known to be chosen.
    private var badgeText: String {
      if let decision { return "=\(decision)" }
      return disk.accepted.map { "\($0)" } ?? proposal.map { "\($0.value)?" } ?? ""
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .prepare(let ballot): promise(ballot, to: sender, &io)
      case .accept(let proposal): accept(proposal, from: sender, &io)
      case .promise(let accepted, let ballot):
        guard case .prepare = phase, ballot == disk.ballot else { return }
        hear(of: accepted)
        count(sender, &io)
      case .accepted(let proposal):
        guard case .accept(proposal) = phase else { return }
        count(sender, &io)
      case .reject(let ballot, let promised):
        guard ballot == disk.ballot, !refusing.contains(sender) else { return }
        refusing.append(sender)
        highest = max(highest, promised)
        if acceptors.count - refusing.count < majority { giveUp(&io) }
      }
    }

    // MARK: Acceptors

    private mutating func promise(_ ballot: Int, to proposer: NodeID, _ io: inout Effects<Self>) {
      guard ballot >= disk.ballot else { return refuse(ballot, to: proposer, &io) }
      disk.ballot = ballot
      io.send(.promise(accepted: disk.accepted, ballot: ballot), to: proposer)
    }
    private mutating func accept(
      _ proposal: Proposal, from proposer: NodeID, _ io: inout Effects<Self>
    ) {
      guard proposal.ballot >= disk.ballot else { return refuse(proposal.ballot, to: proposer, &io) }  // P1a
      disk.ballot = proposal.ballot
      disk.accepted = proposal
      if !disk.record.contains(proposal) { disk.record.append(proposal) }
      io.send(.accepted(proposal), to: proposer)
    }
    private func refuse(_ ballot: Int, to proposer: NodeID, _ io: inout Effects<Self>) {
      io.note("rejects ballot \(ballot): it has already promised ballot \(disk.ballot)")
      io.send(.reject(ballot: ballot, promised: disk.ballot), to: proposer)
    }

    // MARK: Proposers

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      guard proposers.contains(id), case .propose(let value) = request else {
        return io.reply(.none, to: call, .refused)
      }
      if let decision { return io.reply(.text(decision), to: call) }
      calls.append(call)
      if wish != nil { return }
      wish = value
      begin(&io)
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .backoff: begin(&io)
      // Those that are silent may be down, and then the others are needed.
      case .retry: if refusing.isEmpty { ask(&io) } else { giveUp(&io) }
      }
    }
    /// Begins a ballot above all that it knows of. The first proposer has the odd ones.
    private mutating func begin(_ io: inout Effects<Self>) {
      let ballot = max(disk.ballot, highest)
      let first = (proposers.firstIndex(of: id) ?? 0) + 1
      let count = proposers.count
      disk.ballot = ballot < first ? first : first + ((ballot - first) / count + 1) * count
      phase = .prepare
      agreed = []
      refusing = []
      newest = nil
      ask(&io)
    }
    /// Asks the acceptors that have not agreed in this phase. Messages can be lost, so it does so again.
    private func ask(_ io: inout Effects<Self>) {
      let silent = acceptors.filter { !agreed.contains($0) }
      switch phase {
      case .none: return
      case .prepare: io.broadcast(.prepare(ballot: disk.ballot), to: silent)
      case .accept(let proposal): io.broadcast(.accept(proposal), to: silent)
      }
      io.setTimer(.retry, after: settings.retry)
    }
    private mutating func hear(of proposal: Proposal?) {
      if let proposal, proposal.ballot > newest?.ballot ?? 0 { newest = proposal }
    }
    private mutating func count(_ acceptor: NodeID, _ io: inout Effects<Self>) {
      if !agreed.contains(acceptor) { agreed.append(acceptor) }
      guard agreed.count >= majority else { return }
      if case .accept(let proposal) = phase { return learn(proposal.value, &io) }
      guard let value = settings.adopt ? newest?.value ?? wish : wish else { return }  // P2c
      if let newest, value != wish {
        io.note("adopts \(value): \(newest) is the highest-ballot proposal in the promises")
      }
      phase = .accept(Proposal(ballot: disk.ballot, value: value))
      agreed = []
      ask(&io)
    }
    private mutating func learn(_ value: String, _ io: inout Effects<Self>) {
      decision = value
      phase = .none
      io.cancel(.retry)
      io.note("learns that \(value) was chosen")
      for call in calls { io.reply(.text(value), to: call) }
      calls = []
    }
    /// Gives up a ballot that was refused, and begins a higher one.
    private mutating func giveUp(_ io: inout Effects<Self>) {
      if case .none = phase { return }
      if settings.backoff == .zero { return begin(&io) }
      phase = .none
      io.cancel(.retry)
      io.setTimer(.backoff, after: io.random.duration(.zero...settings.backoff))
    }
  }
}
