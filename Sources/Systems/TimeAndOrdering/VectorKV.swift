import Engine

/// Three replicas that all take writes; with `rule vectors`, a write replaces only values that it knew of.
///
/// The replicas take reads and writes at any time, and send each other the writes. Each answer gives its
/// client a context: the writes that the client knows of now. The client sends it with its next write,
/// whichever replica takes that. With `rule vectors`, the write replaces the values that its context has. The
/// others stay beside it as siblings, until a client that has read them overwrites them. With `rule lamport`,
/// only the value with the larger Lamport stamp stays; at equal stamps the later replica wins. This is the
/// classic bug, because it loses a write that nobody has read.
///
/// `merge` reads all values of its replica, and writes over them.
///
/// Contexts, siblings and client-side merges follow §4.4 of the Dynamo paper.
struct VectorKV: System {
  enum Rule: String, CaseIterable, Sendable { case vectors, lamport }
  var rule = Rule.vectors
  var sync = Duration.seconds(1)

  init() {}
  static let description = SystemDescription(
    name: "vector-kv", version: 4, title: "Version vectors",
    summary: "A, B and C all accept writes, and version vectors determine which values supersede which.",
    sources: [
      "Parker et al., Detection of Mutual Inconsistency in Distributed Systems, IEEE TSE 1983",
      "DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store, SOSP 2007",
      "Preguiça et al., Dotted Version Vectors: Logical Clocks for Optimistic Replication, 2010",
    ],
    leftOut: "version vector pruning",
    shape: .ring, nodes: ["A", "B", "C"],
    clients: [Client(name: "ann", near: "A"), Client(name: "ben", near: "B")],
    examples: ["read plan", "write plan tea", "write plan cake", "merge plan both"])
  static let latency = Duration.milliseconds(30)
  /// An acknowledged write may be missing only if a write that knew of it has replaced it.
  static let keepsOnlyLastWrite = false
  static let hasOrderedReads = false
  static let parameters: [Parameter<VectorKV>] = [
    .choice(
      "rule", \.rule, "which values are kept: all concurrent ones, or the one with the highest timestamp"),
    .time(
      "sync", \.sync, .milliseconds(100)...(.seconds(60)),
      "how long a replica waits before resending unacknowledged writes"),
  ]
  static let tables: [Table<VectorKV>] = [
    Table(
      "siblings", "concurrent values of the same key on each replica",
      [
        FieldSchema("node", .node, "the replica"), FieldSchema("key", .text, "the key"),
        FieldSchema("value", .text, "the value"),
        FieldSchema("vector", .clock, "its version vector"),
        FieldSchema("client", .node, "who wrote it"),
      ]
    ) { run in
      rows(of: run) { id, item in
        item.versions.count < 2
          ? []
          : item.versions.map {
            let client = run.operation($0.call).client
            return [
              .node(id), .text(item.key), .text($0.value), .clock($0.clock.known.counts), .node(client),
            ]
          }
      }
    },
    Table(
      "replicas", "every key on every replica",
      [
        FieldSchema("node", .node, "the replica"), FieldSchema("key", .text, "the key"),
        FieldSchema("values", .int, "how many values it keeps"),
        FieldSchema("vector", .clock, "how many writes it has seen from each replica"),
      ]
    ) { run in
      rows(of: run) { id, item in
        [[.node(id), .text(item.key), .int(item.versions.count), .clock(item.seen.counts)]]
      }
    },
    Table(
      "writes", "every write a replica accepted",
      [
        FieldSchema("key", .text, "the key"), FieldSchema("value", .text, "what was written"),
        FieldSchema(
          "client", .node, "who wrote it"), FieldSchema("node", .node, "the replica that accepted it"),
        FieldSchema("vector", .clock, "its version vector"),
        FieldSchema("merged", .bool, "whether it knowingly replaced two or more siblings"),
      ]
    ) { run in
      run.replicas.flatMap { $0.disk?.written ?? [] }.map { write in
        [
          .text(write.key), .text(write.version.value), .node(run.operation(write.version.call).client),
          .node(write.version.clock.dot.node), .clock(write.version.clock.known.counts),
          .bool(write.replaced > 1),
        ]
      }
    },
  ]
  private static func rows(
    of run: Simulation<VectorKV>, _ body: (NodeID, Server.Item) -> [[Value]]
  ) -> [[Value]] {
    run.replicas.flatMap { replica in (replica.disk?.items ?? []).flatMap { body(replica.id, $0) } }
  }
  static let invariants = [
    Invariant<Server>("siblings are always concurrent") { servers in
      servers.allSatisfy { server in
        server.settings.rule == .lamport
          || server.disk.items.allSatisfy { $0.versions == $0.versions.latest }
      }
    },
    Invariant<Server>("each dot identifies exactly one write") { servers in
      servers.allSatisfy { server in
        servers.allSatisfy { other in server.id >= other.id || server.disk.agrees(with: other.disk) }
      }
    },
  ]
  static let historyGuarantees = [HistoryGuarantee.lostAcked]
  static let eventualInvariants = [
    Invariant<Server>("all replicas hold the same values") { servers in
      let first = servers.first?.disk.items.sorted { $0.key < $1.key }.map(\.versions)
      return servers.allSatisfy { $0.disk.items.sorted { $0.key < $1.key }.map(\.versions) == first }
    }
  ]
  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    if case .restart(let disk) = power { return Server(id: id, nodes: nodes, settings: self, disk: disk) }
    return Server(id: id, nodes: nodes, settings: self, disk: Server.Disk())
  }
  func adjust(_ node: inout Server) { node.settings = self }
  /// A write counts as held while there is a value that knew of it.
  func survivingWrites(in replicas: [Replica<Server>]) -> SurvivingWrites {
    let disks = replicas.compactMap(\.disk)
    return .numbers(
      disks.flatMap(\.written).filter { write in
        disks.contains { disk in
          disk.versions(of: write.key).contains { write.version.clock.isKnown(to: $0.clock) }
        }
      }.map(\.version.call))
  }

  /// One value of a key.
  struct Version: Versioned, CustomStringConvertible {
    let value: String
    let clock: DottedVersionVector
    /// The Lamport stamp: one more than any count that its replica had seen.
    let count: Int
    /// The number of the operation that wrote it.
    let call: Int

    private static func isOlder(_ a: Version, _ b: Version) -> Bool {
      (a.count, a.clock.dot.node) < (b.count, b.clock.dot.node)
    }
    /// Returns the versions that stay under a rule. Their order does not depend on the order of `versions`.
    static func latest(of versions: [Version], by rule: Rule) -> [Version] {
      rule == .vectors ? versions.latest : versions.max(by: isOlder).map { [$0] } ?? []
    }
    var description: String { text(.vectors) }
    func text(_ rule: Rule) -> String {
      rule == .vectors ? "\(value) \(clock)" : "\(value) L\(count)"
    }
  }
}

extension VectorKV {
  enum Request: ClientRequest {
    case read(key: String)
    /// `context` is nil if the client has not got any answer about the key.
    case write(key: String, value: String, context: KnownWrites?)
    case merge(key: String, value: String, context: KnownWrites?)

    static var usages: [Usage] {
      [
        Usage("read", ["KEY"], "returns all of the key's values"),
        Usage("write", ["KEY", "VALUE"], "overwrites the values this client has read or written"),
        Usage("merge", ["KEY", "VALUE"], "reads, then overwrites all of this replica's values"),
      ]
    }
    init?(words: [Word]) {
      let texts = words.map(\.text)
      let context = texts.count == 5 && texts[3] == Self.contextWord ? KnownWrites(texts[4]) : nil
      switch (texts.first, texts.count) {
      case ("read", 2): self = .read(key: texts[1])
      case ("write", 3), ("write", 5): self = .write(key: texts[1], value: texts[2], context: context)
      case ("merge", 3), ("merge", 5): self = .merge(key: texts[1], value: texts[2], context: context)
      default: return nil
      }
    }
    /// Stands between the value and the context of a write.
    private static let contextWord = "after"
    fileprivate static func context(_ key: String, _ known: KnownWrites) -> Context {
      Context(key: key, words: [Word(contextWord), Word(known.description)])
    }
    var contextKey: String? { key }
    var effect: Operation.Effect { if case .read = self { .read } else { .write } }
    /// Reads have no key, because the engine would expect them to return all values that were written.
    var key: String? {
      switch self {
      case .read: nil
      case .write(let key, _, _), .merge(let key, _, _): key
      }
    }
    var input: Value? {
      switch self {
      case .read: nil
      case .write(_, let value, _), .merge(_, let value, _): .text(value)
      }
    }
  }

  struct Server: Node {
    typealias Request = VectorKV.Request
    enum Message: NamedKinds {
      /// All versions of a key that the sender holds.
      case replicate(key: String, versions: [Version])
      /// The writes that the sender has seen.
      case ack(key: String, vector: KnownWrites)
    }
    enum Timer: String, CaseIterable, NamedKinds { case sync }
    /// The state of one key on a replica.
    struct Item: Sendable {
      let key: String
      var versions: [Version] = []
      /// The writes that have come here, and those that their writers knew of.
      var seen: KnownWrites
    }
    /// A write that this replica took. The protocol does not use this record; tables and checks do.
    struct Written: Sendable {
      let key: String
      let version: Version
      /// The number of versions that the write knew of and replaced.
      let replaced: Int
    }
    struct Disk: Sendable, Readable {
      var items: [Item] = []
      /// The key whose versions changed last.
      var changedKey = ""
      var count = 0
      var written: [Written] = []

      /// The versions of each key, the writes that have been seen, and the writes that this replica took.
      var fields: [Field] {
        let keys = items.map { item in
          let values = item.versions.enumerated().map { place, version -> [Value] in
            [.text(place == 0 ? "value" : "sibling"), .text(version.value), .text(version.clock.description)]
          }
          return Field(
            name: item.key, value: .table(values + [[.text("seen"), .text(item.seen.description)]]))
        }
        let newest = written.last.map { Value.text("\($0.key)=\($0.version)") } ?? .none
        return keys + [
          Field(name: "count", value: .int(count)), Field(name: "taken", value: .int(written.count)),
          Field(name: "newest", value: newest),
        ]
      }

      func versions(of key: String) -> [Version] { items.first { $0.key == key }?.versions ?? [] }
      fileprivate func agrees(with other: Disk) -> Bool {
        items.allSatisfy { item in
          let theirs = other.versions(of: item.key)
          return item.versions.allSatisfy { mine in
            theirs.allSatisfy { $0.clock.dot != mine.clock.dot || $0 == mine }
          }
        }
      }
    }

    let id: NodeID
    let nodes: [NodeID]
    fileprivate(set) var settings: VectorKV
    private(set) var disk: Disk
    /// The writes of each key that each node has confirmed.
    private var confirmed: [[String: KnownWrites]]
    private var isWaiting = false

    init(id: NodeID, nodes: [NodeID], settings: VectorKV, disk: Disk) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      confirmed = nodes.map { _ in [:] }
    }
    private var peers: [NodeID] { nodes.filter { $0 != id } }

    static let fields: [NodeField<Server>] = [
      NodeField(
        "value", .text, "the value of its most recently changed key, with its vector or timestamp"
      ) { node in node.changedVersions.first.map { .text($0.text(node.settings.rule)) } ?? .none },
      NodeField("sibling", .text, "that value's siblings") { $0.otherValues },
      NodeField("keys", .int, "how many keys it holds") { .int($0.disk.items.count) },
    ]
    var badge: Badge {
      let isSplit = disk.items.contains { $0.versions.count > 1 }
      return Badge(isSplit ? "BOTH" : disk.items.isEmpty ? "NONE" : "ONE", tone: isSplit ? .waiting : .plain)
    }
    private var changedVersions: [Version] { disk.versions(of: disk.changedKey) }
    private var otherValues: Value {
      let others = changedVersions.dropFirst().map { $0.text(settings.rule) }
      return others.isEmpty ? .none : .text(others.joined(separator: ", "))
    }

    mutating func start(_ io: inout Effects<Self>) { copyAgain(&io) }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) { copyAgain(&io) }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .read(let key):
        let versions = disk.versions(of: key)
        io.reply(
          .list(versions.map { .text($0.value) }), to: call, context: Request.context(key, known(versions)))
      case .write(let key, let value, let context): write(key, value, after: context ?? nothing, call, &io)
      case .merge(let key, let value, let context):
        var known = known(disk.versions(of: key))
        if let context { known.formUnion(context) }
        write(key, value, after: known, call, &io)
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .replicate(let key, let versions):
        take(versions, of: key, &io)
        io.send(.ack(key: key, vector: seen(of: key)), to: sender)
      case .ack(let key, let vector):
        let known = confirmed[sender.index][key]
        confirmed[sender.index][key] = known?.union(vector) ?? vector
        if isWaiting, !isBehind {
          isWaiting = false
          io.cancel(.sync)
        }
      }
    }

    // MARK: The values of a key

    private var nothing: KnownWrites { KnownWrites(nodes: nodes.count) }
    /// The writes that a client knows of who has read these versions.
    private func known(_ versions: [Version]) -> KnownWrites {
      versions.reduce(into: nothing) { $0.formUnion($1.clock.known) }
    }
    private func seen(of key: String) -> KnownWrites {
      disk.items.first { $0.key == key }?.seen ?? nothing
    }
    /// Adds versions to those of a key.
    private mutating func keep(_ versions: [Version], of key: String) {
      let place = disk.items.firstIndex { $0.key == key } ?? disk.items.count
      if place == disk.items.count { disk.items.append(Item(key: key, seen: nothing)) }
      disk.items[place].seen.formUnion(known(versions))
      let latest = Version.latest(of: disk.items[place].versions + versions, by: settings.rule)
      if latest != disk.items[place].versions { disk.changedKey = key }
      disk.items[place].versions = latest
    }
    private mutating func write(
      _ key: String, _ value: String, after context: KnownWrites, _ call: CallID, _ io: inout Effects<Self>
    ) {
      if let copy = disk.written.first(where: { $0.version.call == call.number }) {
        return io.reply(.none, to: call, context: Request.context(key, copy.version.clock.known))
      }
      disk.count += 1
      let dot = Dot(node: id, number: seen(of: key).last(of: id) + 1)
      let clock = DottedVersionVector(dot: dot, context: context)
      let version = Version(value: value, clock: clock, count: disk.count, call: call.number)
      let replaced = disk.versions(of: key).count { context.contains($0.clock.dot) }
      let written = Written(key: key, version: version, replaced: replaced)
      disk.written.append(written)
      keep([version], of: key)
      say(written, beside: disk.versions(of: key), &io)
      io.reply(.none, to: call, context: Request.context(key, clock.known))
      for peer in peers { io.send(.replicate(key: key, versions: disk.versions(of: key)), to: peer) }
      waitForOthers(&io)
    }
    private func say(_ written: Written, beside versions: [Version], _ io: inout Effects<Self>) {
      let text = written.version.text(settings.rule)
      if versions.count > 1 {
        io.note("keeps \(text) as a sibling of values its client hasn't read")
      } else if written.replaced > 1 {
        io.note("replaces \(written.replaced) siblings with \(text)")
      }
    }
    private mutating func take(_ versions: [Version], of key: String, _ io: inout Effects<Self>) {
      let old = disk.versions(of: key)
      let rule = settings.rule
      disk.count = versions.map(\.count).reduce(disk.count, max)
      keep(versions, of: key)
      let new = disk.versions(of: key)
      let lost = (old + versions).filter { version in !new.contains { version.clock.isKnown(to: $0.clock) } }
      if let gone = lost.first, let winner = new.first {
        io.note("drops \(gone.text(rule)): \(winner.text(rule)) has the higher timestamp")
      } else if new != old, new.count > 1 {
        io.note("keeps \(new.map { $0.text(rule) }.joined(separator: " and ")): they're concurrent")
      } else if new != old, let taken = new.first {
        io.note("applies \(taken.text(rule))\(old.isEmpty ? "" : ", which supersedes the stored value")")
      }
    }

    // MARK: The other replicas

    /// Whether a peer has not confirmed a version that this replica wrote. The writer sends a version until
    /// all have confirmed it.
    private func lacks(_ peer: NodeID, _ item: Item) -> Bool {
      let confirmed = confirmed[peer.index][item.key] ?? nothing
      return item.versions.contains { $0.clock.dot.node == id && !confirmed.contains($0.clock.dot) }
    }
    private var isBehind: Bool { disk.items.contains { item in peers.contains { lacks($0, item) } } }

    private mutating func copyAgain(_ io: inout Effects<Self>) {
      isWaiting = false
      for item in disk.items {
        for peer in peers where lacks(peer, item) {
          io.send(.replicate(key: item.key, versions: item.versions), to: peer)
        }
      }
      waitForOthers(&io)
    }
    private mutating func waitForOthers(_ io: inout Effects<Self>) {
      guard !isWaiting, isBehind else { return }
      isWaiting = true
      io.setTimer(.sync, after: settings.sync)
    }
  }
}
