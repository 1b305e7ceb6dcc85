import Engine

/// Each member knows which members run. How much it sends for that does not depend on their number.
///
/// Once in a period, a member pings another one. If no answer comes, it asks `indirect` others to ping that
/// one as well. Whoever answers nobody is suspected, and is dead after the time `suspicion`, unless it
/// contradicts. Pings and their answers carry such rumors along. Each rumor has an incarnation number. Only
/// the member that it is about can raise it, so a contradiction is newer than the suspicion.
/// With `refute off`, nobody contradicts, and whoever was silent for too long stays dead for the others: the
/// classic bug.
/// With `detector all_to_all`, each member sends a heartbeat to every other one, and there are no rumors.
///
/// In the SWIM paper, see §3.1 for pings, §4.1 for rumors, §4.2 for suspicion and §4.3 for the ping order.
/// There, death is permanent. Here, as in HashiCorp's memberlist and Serf, a dead member can refute its death
/// and each member pings a dead one after every round, so a partition heals.
struct SWIM: System {
  enum Detector: String, CaseIterable, Sendable { case swim, allToAll = "all_to_all" }
  enum Order: String, CaseIterable, Sendable { case roundRobin = "round_robin", random }
  var members = 12
  var detector = Detector.swim
  var indirect = 3
  var suspicion = Duration.seconds(3)
  var order = Order.roundRobin
  var refute = true

  /// The time between two pings of a member, and how long it waits before it asks others.
  static let period = Duration.milliseconds(500)
  static let patience = Duration.milliseconds(150)
  /// The most rumors in one message.
  static let mostRumors = 6
  /// How often a member passes on a rumor: three times the decimal logarithm of the members, rounded up.
  /// Source: `retransmitLimit` of HashiCorp's memberlist; section 4.1 has λ log n.
  static func copies(members: Int) -> Int { members < 1 ? 0 : 3 * String(members).utf8.count }

  init() {}
  static let description = SystemDescription(
    name: "swim", version: 2, title: "SWIM membership",
    summary: "Members take turns pinging each other, and gossip about who is suspected or dead.",
    sources: [
      "Das, Gupta & Motivala, SWIM: Scalable Weakly-consistent Infection-style Process Group Membership "
        + "Protocol, DSN 2002"
    ],
    leftOut: "new members joining, and adapting the protocol period to measured delays",
    shape: .ring, nodes: (1...12).map { "n\($0)" })
  static let parameters: [Parameter<SWIM>] = [
    .nodes("members", \.members, 6...64, "how many members there are"),
    .choice("detector", \.detector, "who monitors whom: one member at a time, or all-to-all"),
    .count("indirect", \.indirect, 0...3, "how many members are asked to ping an unresponsive one"),
    .time(
      "suspicion", \.suspicion, .zero...(.seconds(60)),
      "how long a suspected member has to refute the suspicion"),
    .choice("order", \.order, "how the next ping target is picked: round-robin or at random"),
    .flag("refute", \.refute, "whether a member refutes rumors that it's suspected or dead"),
  ]
  static let eventualInvariants = [
    Invariant<Member>("every member knows exactly which members are down") { members in
      let running = Set(members.map(\.id))
      return members.allSatisfy { member in
        member.suspects.isEmpty && member.dead.count == member.nodes.count - running.count
          && running.isDisjoint(with: member.dead)
      }
    }
  ]
  /// So long that a message can be followed on the screen, and that an answer by way of another member comes
  /// within the period.
  static let latency = Duration.milliseconds(40)
  /// Twice the longest round of the pings, and the time for a suspicion.
  static let settling = Duration.seconds(40)

  static let metrics = [
    Metric<SWIM>("load", .int, "average messages per member per second") { run in
      let seconds = Int((run.now - .zero).inMicroseconds / 1_000_000)
      let sent = messagesEachSecond(in: run).prefix(seconds).reduce(0, +)
      let all = max(1, seconds * run.setup.roster.nodes.count)
      return .int((sent + all / 2) / all)
    },
    Metric<SWIM>(
      "wrongly_dead", .int, "live members that another member considers dead", god: true
    ) { run in
      let members = run.replicas.compactMap(\.process)
      let running = Set(members.map(\.id))
      return .int(Set(members.flatMap(\.dead)).intersection(running).count)
    },
  ]
  static let tables = [
    Table<SWIM>(
      "rumors", "members that any live member suspects or considers dead",
      [
        FieldSchema("member", .node, "who the rumor is about"),
        FieldSchema("up", .bool, "whether it's up (frozen counts as up)", god: true),
        FieldSchema("suspect", .int, "how many suspect it"),
        FieldSchema("dead", .int, "how many consider it dead"),
        FieldSchema(
          "spread", .time,
          "the time from the first to the last member declaring it dead; nil until all have"),
      ], rumors)
  ]
  static let series = [
    Series<SWIM>(
      "sent", "average messages per member in that second", unit: .perSecond,
      chart: "Messages per member"
    ) { run in
      messagesEachSecond(in: run).map { $0 / run.setup.roster.nodes.count }
    }
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Member {
    Member(id: id, nodes: nodes, settings: self)
  }
  func adjust(_ node: inout Member) { node.settings = self }

  private static func messagesEachSecond(in run: Simulation<SWIM>) -> [Int] {
    var sums: [Int] = []
    for node in run.setup.roster.nodes.indices {
      for (second, count) in (run.process(lastAt: NodeID(node))?.sent.values ?? []).enumerated() {
        if second < sums.count { sums[second] += count } else { sums.append(count) }
      }
    }
    return sums
  }
  private static func rumors(in run: Simulation<SWIM>) -> [[Value]] {
    let members = run.replicas.compactMap(\.process)
    let named = Set(members.flatMap { $0.suspects + $0.dead }).sorted()
    return named.map { id in
      let isUp = members.contains { $0.id == id }
      let since = members.filter { $0.dead.contains(id) }.map { $0.opinions[id.index].since }
      let isKnown = since.count == members.count - (isUp ? 1 : 0)
      let spread = isKnown ? since.max().flatMap { last in since.min().map { last - $0 } } : nil
      return [
        .node(id), .bool(isUp), .int(members.count { $0.suspects.contains(id) }), .int(since.count),
        spread.map(Value.time) ?? .none,
      ]
    }
  }

  /// What a member holds of another. The later case wins where the incarnation is the same: section 4.2.
  enum State: Sendable, Comparable { case alive, suspected, dead }
  struct Opinion: Sendable {
    fileprivate(set) var state = State.alive
    fileprivate(set) var incarnation = 0
    /// By the clock of the member that holds it.
    fileprivate(set) var since = Instant.zero
  }
  struct Rumor: Sendable {
    let member: NodeID
    let state: State
    let incarnation: Int
    fileprivate func overrides(_ opinion: Opinion) -> Bool {
      (incarnation, state) > (opinion.incarnation, opinion.state)
    }
  }
  /// What every ping and every answer carries along: the sender's own incarnation, and rumors about others.
  struct News: Sendable, Readable {
    let incarnation: Int
    let rumors: [Rumor]
    var fields: [Field] {
      let words = rumors.map { Value.list([.node($0.member), .text("\($0.state)"), .int($0.incarnation)]) }
      return [Field(name: "incarnation", value: .int(incarnation))]
        + (words.isEmpty ? [] : [Field(name: "rumors", value: .list(words))])
    }
  }

  struct Member: Node {
    enum Message: NamedKinds {
      /// `by` wants to know whether the receiver runs. It is the sender, or has asked the sender.
      case ping(by: NodeID, round: Int, News)
      /// The receiver is to ping this member for the sender.
      case pingReq(about: NodeID, round: Int, News)
      case ack(of: NodeID, to: NodeID, round: Int, News)
      case heartbeat
    }
    enum Timer: Hashable, NamedKinds {
      case period, ackTimeout, verdict(NodeID)
    }

    let id: NodeID
    let nodes: [NodeID]
    fileprivate(set) var settings: SWIM {
      didSet { if settings.detector != oldValue.detector { (heard, asked) = ([], nil) } }
    }
    /// What it holds of each member; of itself, its own incarnation.
    fileprivate private(set) var opinions: [Opinion]
    private(set) var suspects: [NodeID] = []
    private(set) var dead: [NodeID] = []
    /// The others that are not dead in the order of its pings, and how many of them had their turn.
    private var turns: [NodeID]
    private var turn: Int
    /// Whom it has pinged in this round, until the answer comes.
    private var asked: NodeID?
    private var round = 0
    /// About whom it has something new, and how often it still passes that on.
    private var fresh: [(member: NodeID, copies: Int)] = []
    /// With `all_to_all`: when it heard each member last.
    private var heard: [Instant] = []
    fileprivate private(set) var sent = EachSecond()

    init(id: NodeID, nodes: [NodeID], settings: SWIM) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      opinions = nodes.map { _ in Opinion() }
      turns = nodes.filter { $0 != id }
      turn = turns.count
    }
    mutating func keepMeasures(of last: Member) { sent = last.sent }

    static let fields: [NodeField<Member>] = [
      NodeField("suspects", .list(.node), "the members it suspects") { .list($0.suspects.map(Value.node)) },
      NodeField("dead", .list(.node), "the members it considers dead") { .list($0.dead.map(Value.node)) },
      NodeField("pings", .node, "the member whose ack it's waiting for; nil if none") {
        $0.asked.map(Value.node) ?? .none
      },
      NodeField("incarnation", .int, "how many times it has refuted a rumor about itself") {
        .int($0.opinions[$0.id.index].incarnation)
      },
    ]
    var badge: Badge {
      guard suspects.isEmpty else { return Badge("ALERT", tone: .waiting) }
      return dead.isEmpty ? Badge() : Badge("EVICT", tone: .strong)
    }

    mutating func start(_ io: inout Effects<Self>) {
      // The periods of the members begin at different times.
      io.setTimer(.period, after: io.random.duration(.zero...SWIM.period))
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .period:
        io.setTimer(.period, after: SWIM.period)
        if settings.detector == .swim { pingNext(&io) } else { beat(&io) }
      case .ackTimeout: askOthers(&io)
      case .verdict(let member):
        let opinion = opinions[member.index]
        guard opinion.state == .suspected else { return }
        io.note("declares \(member) dead: no refutation within \(settings.suspicion)")
        hear(Rumor(member: member, state: .dead, incarnation: opinion.incarnation), &io)
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .ping(let asker, let round, let news):
        hear(news, from: sender, &io)
        send(.ack(of: id, to: asker, round: round, self.news(for: sender)), to: sender, &io)
      case .pingReq(let member, let round, let news):
        hear(news, from: sender, &io)
        send(.ping(by: sender, round: round, self.news(for: member)), to: member, &io)
      case .ack(let member, let asker, let round, let news):
        hear(news, from: sender, &io)
        if asker != id {
          send(.ack(of: member, to: asker, round: round, self.news(for: asker)), to: asker, &io)
        } else if member == asked, round == self.round {
          asked = nil
          io.cancel(.ackTimeout)
        }
      case .heartbeat: hearHeartbeat(of: sender, &io)
      }
    }
    private mutating func send(_ message: Message, to target: NodeID, _ io: inout Effects<Self>) {
      sent.count(at: io.monotonic.microseconds)
      io.send(message, to: target)
    }

    // MARK: Pings (sections 3.1 and 4.3)

    private mutating func pingNext(_ io: inout Effects<Self>) {
      if let asked, opinions[asked.index].state == .alive { suspect(asked, &io) }
      round += 1
      let next = next(&io)
      asked = next
      send(.ping(by: id, round: round, news(for: next)), to: next, &io)
      io.setTimer(.ackTimeout, after: SWIM.patience)
    }
    /// Each that is not dead once in a round, and then a dead one, which may be back. Every round has a new
    /// order, so the next ping of a member comes after two rounds at the latest.
    private mutating func next(_ io: inout Effects<Self>) -> NodeID {
      if settings.order == .random {
        let place = Int(io.random.below(Int64(nodes.count - 1)))
        return nodes[place < id.index ? place : place + 1]
      }
      if turn >= turns.count {
        turn = 0
        for place in turns.indices.dropFirst() {
          turns.swapAt(place, Int(io.random.below(Int64(place + 1))))
        }
        if !dead.isEmpty { return dead[Int(io.random.below(Int64(dead.count)))] }
      }
      turn += 1
      return turns[turn - 1]
    }
    private mutating func askOthers(_ io: inout Effects<Self>) {
      guard let asked, opinions[asked.index].state != .dead else { return }
      var others = turns.filter { $0 != asked }
      for _ in 0..<min(settings.indirect, others.count) {
        let other = others.remove(at: Int(io.random.below(Int64(others.count))))
        send(.pingReq(about: asked, round: round, news(for: other)), to: other, &io)
      }
    }
    private mutating func suspect(_ member: NodeID, _ io: inout Effects<Self>) {
      let state: State = settings.suspicion == .zero ? .dead : .suspected
      let verdict: Note = state == .dead ? "declares \(member) dead" : "suspects \(member)"
      let others = settings.indirect == 0 ? "" : ", directly or indirectly"
      io.note("\(verdict): got no ack\(others)")
      hear(Rumor(member: member, state: state, incarnation: opinions[member.index].incarnation), &io)
    }

    // MARK: Rumors (sections 4.1 and 4.2)

    /// What a message to `receiver` carries: what is said of the receiver itself, so that it can contradict,
    /// and the rumors that this member has passed on least often.
    private mutating func news(for receiver: NodeID) -> News {
      var rumors: [Rumor] = []
      if opinions[receiver.index].state != .alive { rumors.append(rumor(about: receiver)) }
      if !fresh.isEmpty {
        fresh.sort { ($0.copies, $1.member) > ($1.copies, $0.member) }
        for place in fresh.indices.prefix(SWIM.mostRumors) {
          fresh[place].copies -= 1
          if fresh[place].member != receiver { rumors.append(rumor(about: fresh[place].member)) }
        }
        fresh.removeAll { $0.copies == 0 }
      }
      return News(incarnation: opinions[id.index].incarnation, rumors: rumors)
    }
    private func rumor(about member: NodeID) -> Rumor {
      let opinion = opinions[member.index]
      return Rumor(member: member, state: opinion.state, incarnation: opinion.incarnation)
    }
    private mutating func hear(_ news: News, from sender: NodeID, _ io: inout Effects<Self>) {
      hear(Rumor(member: sender, state: .alive, incarnation: news.incarnation), &io)
      for rumor in news.rumors { hear(rumor, &io) }
    }
    private mutating func hear(_ rumor: Rumor, _ io: inout Effects<Self>) {
      if rumor.member == id {
        if rumor.state != .alive, settings.refute { contradict(rumor, &io) }
      } else if rumor.overrides(opinions[rumor.member.index]) {
        hold(rumor, &io)
        passOn(rumor.member)
      }
    }
    private mutating func contradict(_ rumor: Rumor, _ io: inout Effects<Self>) {
      if rumor.incarnation >= opinions[id.index].incarnation {
        opinions[id.index].incarnation = rumor.incarnation + 1
        io.note("hears that it's \(rumor.state == .dead ? "dead" : "suspected"), and refutes the rumor")
      }
      passOn(id)
    }
    private mutating func passOn(_ member: NodeID) {
      fresh.removeAll { $0.member == member }
      fresh.append((member, SWIM.copies(members: nodes.count)))
    }
    /// Changes its opinion.
    private mutating func hold(_ rumor: Rumor, _ io: inout Effects<Self>) {
      let member = rumor.member
      let before = opinions[member.index].state
      opinions[member.index] = Opinion(
        state: rumor.state, incarnation: rumor.incarnation, since: io.monotonic)
      if before == .suspected { io.cancel(.verdict(member)) }
      if rumor.state == .suspected { io.setTimer(.verdict(member), after: settings.suspicion) }
      guard before != rumor.state else { return }
      suspects.removeAll { $0 == member }
      dead.removeAll { $0 == member }
      if rumor.state == .suspected { suspects.append(member) }
      if rumor.state == .dead {
        dead.append(member)
        if let place = turns.firstIndex(of: member) {
          turns.remove(at: place)
          if place < turn { turn -= 1 }
        }
      } else if before == .dead {
        // Somewhere in the order, so that not all ping it next.
        let place = Int(io.random.below(Int64(turns.count + 1)))
        turns.insert(member, at: place)
        if place < turn { turn += 1 }
      }
    }

    // MARK: All to all

    private mutating func beat(_ io: inout Effects<Self>) {
      if heard.isEmpty { heard = nodes.map { _ in io.monotonic } }
      for member in nodes where member != id {
        send(.heartbeat, to: member, &io)
        let opinion = opinions[member.index]
        let silence = io.monotonic - heard[member.index]
        if opinion.state == .dead || silence <= SWIM.period * 2 + settings.suspicion { continue }
        io.note("declares \(member) dead: silent for \(silence)")
        hold(Rumor(member: member, state: .dead, incarnation: opinion.incarnation), &io)
      }
    }
    private mutating func hearHeartbeat(of sender: NodeID, _ io: inout Effects<Self>) {
      if !heard.isEmpty { heard[sender.index] = io.monotonic }
      let opinion = opinions[sender.index]
      if opinion.state == .alive { return }
      hold(Rumor(member: sender, state: .alive, incarnation: opinion.incarnation), &io)
    }
  }
}
