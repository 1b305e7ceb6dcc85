import Engine

/// A key-value store with a replica in each region. Every replica answers from its own copy, and sends the
/// writes that it has accepted to the others in batches.
///
/// The algorithm is in `ForumServer.swift`.
struct Forum: System {
  /// Which writes a client's session token keeps track of.
  enum TokenScope: String, CaseIterable, Sendable { case off, writes, all }

  /// The order in which a replica applies the other replicas' writes.
  enum Delivery: String, CaseIterable, Sendable { case fifo, causal }

  var tokenScope = TokenScope.off
  var delivery = Delivery.fifo
  var interval = Duration.milliseconds(500)

  static let description = SystemDescription(
    name: "forum", version: 1, title: "Session guarantees",
    summary: "Three regions each answer from their own copy. A client that times out tries the next one.",
    sources: [
      "Terry et al., Session Guarantees for Weakly Consistent Replicated Data, PDIS 1994",
      "Birman, Schiper and Stephenson, Lightweight Causal and Atomic Group Multicast, TOCS 1991",
    ],
    omissions: "relaying other replicas' writes, clock skew, merging the tokens of overlapping requests, "
      + "and health checks (a client always tries its nearest replica first)",
    algorithmFile: "Systems/Forum/ForumServer.swift",
    nodes: ["us", "eu", "asia"], accepts: .count(2...5),
    clients: [("alice", "us"), ("bob", "eu"), ("carol", "asia")].map {
      Client(name: $0, near: $1, timeout: .milliseconds(300), maxAttempts: 3)
    },
    examples: ["write question lunch", "read question", "write answer pizza", "read answer"])

  static let latency = Duration.milliseconds(40)

  static let labels = Labels([.choice("fifo"): "FIFO"])

  static let parameters: [Parameter<Forum>] = [
    .choice(
      "token", label: "Session token", \.tokenScope,
      "what a session token tracks: nothing, the client's own writes, or all the writes it has seen"),
    .choice("delivery", \.delivery, "apply writes in each sender's order, or also after their causes"),
    .time(
      "interval", label: "Send interval", \.interval, .milliseconds(50)...(.seconds(2)),
      "how long a replica collects writes before it sends or resends them"),
  ]

  static let metrics: [Metric<Forum>] = [
    Metric(
      "is_causal", .bool, "whether the latest requests are causally consistent", needsGlobalView: true
    ) { SessionCheck($0).isCausal.map(Value.bool) ?? .none }
  ]

  static let tables: [Table<Forum>] = [
    Table(
      "anomalies", "the session guarantees that the latest requests broke, once for each client and key",
      [
        FieldSchema("guarantee", .symbol(SessionCheck.guarantees.map(\.symbol)), "the broken guarantee"),
        FieldSchema("client", .node, "whose read broke it"),
        FieldSchema("key", .text, "the key that it read"),
      ]
    ) { run in
      SessionCheck(run).anomalies?.map {
        [.text($0.guarantee.symbol), .node($0.read.client), .text($0.read.key ?? "")]
      } ?? []
    }
  ]

  static let invariants = [
    Invariant<Server>("no replica has a write that its origin doesn't") { servers in
      servers.allSatisfy { origin in
        servers.allSatisfy { $0.disk.applied[origin.id] <= origin.disk.log.count }
      }
    }
  ]

  static var witness: (any Witness<Server>)? { Overwrites() }

  static let historyGuarantees = [HistoryGuarantee.lostAcked]

  static let eventualInvariants = [
    Invariant<Server>("all replicas hold the same values") { servers in
      servers.allSatisfy { $0.disk.values.map(\.timestamp) == servers.first?.disk.values.map(\.timestamp) }
    },
    Invariant<Server>("no write is held back") { servers in servers.allSatisfy(\.heldBack.isEmpty) },
  ]

  /// A long backlog takes several batches, and each may have to wait for another replica's.
  var recoveryTime: Duration { max(Self.defaultRecoveryTime, interval * 12) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    if case .restart(let disk) = power { return Server(id: id, nodes: nodes, settings: self, disk: disk) }
    return Server(id: id, nodes: nodes, settings: self, disk: Server.Disk())
  }

  func reconfigure(_ node: inout Server) { node.settings = self }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    .numbers(Self.newestWrites(in: run).map(\.timestamp))
  }

  /// Returns the newest write to each key on any disk, sorted by key.
  static func newestWrites(in run: Simulation<Forum>) -> [Write] {
    var merged = Server.Disk()
    for write in run.replicas.flatMap({ $0.disk?.values ?? [] }) { merged.apply(write) }
    return merged.values
  }

  /// How many of each replica's writes something includes, counting from that replica's first.
  struct VersionVector: Hashable, Sendable, CustomStringConvertible {
    /// Indexed by node. The nodes after the last entry count as zero.
    private var counts: [Int] = []

    init() {}

    /// Parses the format of `description`.
    init?(_ text: String) {
      let entries = text.dropFirst().dropLast().split(separator: " ")
      counts = entries.compactMap { Int($0) }
      guard description == text else { return nil }
    }

    var description: String { "[\(counts.map(String.init).joined(separator: " "))]" }

    subscript(node: NodeID) -> Int { node.index < counts.count ? counts[node.index] : 0 }

    /// The latest write from each replica that has any.
    var dots: [Dot] { counts.enumerated().filter { $1 > 0 }.map { Dot(node: NodeID($0), number: $1) } }

    /// Adds a write, along with its replica's earlier ones.
    mutating func include(_ dot: Dot) {
      while counts.count <= dot.node.index { counts.append(0) }
      counts[dot.node.index] = max(self[dot.node], dot.number)
    }

    /// Returns one of `other`'s writes that this vector lacks, or nil if it has them all.
    func firstMissing(from other: VersionVector) -> Dot? { other.dots.first { self[$0.node] < $0.number } }
  }

  struct Write: CallRecord, CustomStringConvertible {
    let id: Dot
    let key: String
    let value: String
    /// The number of the client's operation. The highest one wins.
    let timestamp: Int
    /// The writes that its replica had applied before it.
    let dependencies: VersionVector

    var description: String { "\(key)=\(value)" }

    var loggedCall: Int? { timestamp }
  }

  /// A read or a write, followed by the client's session token if it has one: `read post token "[1 0 2]"`.
  struct Request: ClientRequest {
    let action: KeyValueRequest
    private(set) var token = VersionVector()

    private static let tokenWord = "token"
    static var usages: [Usage] { KeyValueRequest.usages }

    init?(words: [Word]) {
      let length = words.first?.text == "write" ? 3 : 2
      guard let action = KeyValueRequest(words: Array(words.prefix(length))) else { return nil }
      self.action = action
      // The client appends its own token even if the learner has typed one.
      var rest = words.dropFirst(length)
      while let label = rest.popFirst() {
        guard label.text == Self.tokenWord, let vector = rest.popFirst().flatMap({ VersionVector($0.text) })
        else { return nil }
        for dot in vector.dots { token.include(dot) }
      }
    }

    var effect: Operation.Effect { action.effect }
    var key: String? { action.key }
    var input: Value? { action.input }
    var contextKey: String? { Self.tokenWord }

    /// Returns the token that the client should send once it has seen this write, or nil if it's unchanged.
    func context(including write: Write) -> ClientContext? {
      var next = token
      next.include(write.id)
      let words = [Word(Self.tokenWord), Word(next.description)]
      return next == token ? nil : ClientContext(key: Self.tokenWord, words: words)
    }
  }
}

extension Forum.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("keys", .list(.text), "the keys that it has a value for") { node in
      .list(node.disk.values.map { .text($0.key) })
    },
    NodeField("applied", .clock, "how many of each replica's writes it has applied") { node in
      .clock(node.nodes.map { node.disk.applied[$0] })
    },
    NodeField("held_back", .int, "the writes that are waiting for earlier ones") {
      .int($0.heldBack.count)
    },
    NodeField("waiting", .int, "the requests that it's too far behind to answer") {
      .int($0.waiting.count)
    },
  ]

  var badge: Badge { waiting.isEmpty && heldBack.isEmpty ? Badge() : Badge("WAIT", tone: .waiting) }
}
