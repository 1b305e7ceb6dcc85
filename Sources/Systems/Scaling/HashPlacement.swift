import Engine

/// A thousand keys lie on some servers. When a server joins or leaves, keys move, because their places follow
/// from the list of the servers.
///
/// With `placement mod`, the hash of a key modulo the number of the servers says where it lies. So nearly all
/// keys move when that number changes (the classic mistake). With `placement ring`, a key lies on the server
/// that follows on its hash on a ring. So only the keys between a new server and the one before it move. With
/// few `virtual_nodes`, the parts of the ring are very unequal.
///
/// Any server takes a new list from a client, and tells it to the others. Each of them sends away the keys
/// that belong elsewhere, `batch` of them in one message. It keeps them until the other one has confirmed
/// that they are on its disk. With `confirm off`, it does not, so that a lost message loses keys.
///
/// Virtual nodes, and giving more of them to stronger servers, follow §4.2 of the Dynamo paper.
struct HashPlacement: System {
  enum Placement: String, CaseIterable, Sendable { case mod, ring }
  var placement = Placement.ring
  var virtualNodes = 100
  var batch = 10
  var confirm = true
  var patience = Duration.milliseconds(500)
  var servers = 6

  /// The places of the keys on the ring. Their names are the numbers from 1 on.
  static let places = (1...1_000).map { HashRing.place(of: "\($0)") }
  /// The keys of each eighth of the ring.
  static let eighths = (0..<8).map { part in
    KeySet(places.indices.filter { places[$0].multipliedFullWidth(by: 8).high == part })
  }
  /// How many of the servers are on the list from the start: the first ones.
  static let founders = 4

  init() {}
  static let description = SystemDescription(
    name: "hash-placement", version: 4, title: "Consistent hashing",
    summary: "Four servers share 1,000 keys, which move as servers join and leave.",
    sources: [
      "Karger et al., Consistent Hashing and Random Trees, STOC 1997",
      "DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store, SOSP 2007",
    ],
    leftOut: "replication, writes during a move, and hot keys",
    shape: .ring, nodes: ["A", "B", "C", "D", "E", "F"], clients: [Client(name: "admin", near: "A")],
    examples: ["join E", "leave B", "reweight E 2", "find 17"], strip: "ring")
  static let latency = Duration.milliseconds(50)
  static let parameters: [Parameter<HashPlacement>] = [
    .choice("placement", \.placement, "how keys are placed: hash mod N, or a hash ring"),
    .count("virtual_nodes", \.virtualNodes, 1...200, "how many positions each server has on the ring"),
    .count("batch", \.batch, 1...100, "how many keys move in one message"),
    .flag("confirm", \.confirm, "whether a server keeps a key until its new owner confirms it"),
    .time(
      "ack_timeout", \.patience, .milliseconds(10)...(.seconds(10)),
      "how long a server waits for confirmation before resending keys"),
    .nodes("servers", \.servers, 5...26, "how many servers exist; the first four start out with the keys"),
  ]
  static let metrics: [Metric<HashPlacement>] = [
    Metric("moved", .percent, "keys moved since the last membership change") { run in
      share(of: run.arrivals.reduce(into: KeySet()) { $0.formUnion($1.keys) }.count)
    },
    Metric("misses", .percent, "keys that aren't yet where clients look for them") { run in
      let found = run.replicas.compactMap(\.process).reduce(into: KeySet()) { $0.formUnion($1.found) }
      return share(of: places.count - found.count)
    },
    Metric("lost", .int, "keys that aren't on any disk") { run in
      let kept = run.replicas.compactMap(\.disk?.keys).reduce(into: KeySet()) { $0.formUnion($1) }
      return .int(places.count - kept.count)
    },
  ]
  private static func share(of count: Int) -> Value { .percent(ppm: count * 1_000_000 / places.count) }
  static let tables: [Table<HashPlacement>] = [
    Table(
      "moves", "key transfers since the last membership change",
      [
        FieldSchema("from", .node, "the old owner"), FieldSchema("to", .node, "the new owner"),
        FieldSchema("keys", .int, "how many"),
      ]
    ) { run in
      run.arrivals.map { [.node($0.from), .node($0.to), .int($0.keys.count)] }
    }
  ]
  static let series = [
    Series<HashPlacement>(
      "arrived", "keys that moved to another server", unit: .perSecond, chart: "Keys on the move"
    ) { run in
      let each = run.servers.map(\.arrivedEachSecond.values)
      return (0..<(each.map(\.count).max() ?? 0)).map { second in
        each.reduce(0) { $0 + ($1.indices.contains(second) ? $1[second] : 0) }
      }
    }
  ]
  static let invariants = [
    Invariant<Server>("no key is lost") { servers in
      // A server that is down has the missing ones, unless all run.
      servers.count < (servers.first?.nodes.count ?? 1)
        || servers.reduce(into: KeySet()) { $0.formUnion($1.disk.keys) }.count == places.count
    }
  ]
  static let eventualInvariants = [
    Invariant<Server>("all servers agree on the membership") { servers in
      servers.allSatisfy { $0.disk.list == servers[0].disk.list }
    },
    Invariant<Server>("every key is stored only on its owner") { servers in
      servers.allSatisfy { $0.found == $0.disk.keys }
    },
  ]
  /// A server may have to give away all keys.
  var recovery: Duration { Self.settling + .milliseconds(200) * (Self.places.count / batch) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    Server(id: id, nodes: nodes, settings: self, power)
  }
  func adjust(_ node: inout Server) { node.settings = self }
}

/// Which servers there are, as one of them knows it. Two lists can be joined: for each server, the later
/// change counts.
struct ServerList: Equatable, Sendable, Readable {
  private struct Entry: Equatable, Sendable { var changes = 0, weight: Int }
  private var entries: [Entry]

  fileprivate init(nodes: [NodeID], founders: Int) {
    entries = nodes.map { Entry(weight: $0.index < founders ? 1 : 0) }
  }
  /// 0 if the server is not on the list.
  fileprivate subscript(server: NodeID) -> Int {
    get { entries[server.index].weight }
    set { entries[server.index] = Entry(changes: entries[server.index].changes + 1, weight: newValue) }
  }
  fileprivate var servers: [NodeID] { entries.indices.filter { entries[$0].weight > 0 }.map(NodeID.init) }
  /// How often it has changed. A later list has a larger number.
  fileprivate var changes: Int { entries.reduce(0) { $0 + $1.changes } }
  fileprivate func joined(with other: ServerList) -> ServerList {
    var joined = self
    for (index, entry) in other.entries.enumerated() {
      let mine = entries[index]
      if (entry.changes, entry.weight) > (mine.changes, mine.weight) { joined.entries[index] = entry }
    }
    return joined
  }
  var fields: [Field] { [Field(name: "servers", value: .list(servers.map(Value.node)))] }
}

/// Where all keys belong. Whoever has the same list and the same rule gets the same map, without asking.
private struct KeyMap: Sendable {
  private let servers: [NodeID]
  private let ring: HashRing?
  /// The keys of each node.
  private var keys: [KeySet]

  init(of list: ServerList, by settings: HashPlacement) {
    servers = list.servers
    let tokens = servers.flatMap { HashRing.tokens(of: $0, count: settings.virtualNodes * list[$0]) }
    ring = settings.placement == .ring ? HashRing(tokens: tokens) : nil
    keys = Array(repeating: KeySet(), count: (servers.last?.index ?? 0) + 1)
    for (key, place) in HashPlacement.places.enumerated() {
      if let server = server(at: place) { keys[server.index].insert(key) }
    }
  }
  func server(at place: UInt64) -> NodeID? {
    if let ring { return ring.node(at: place) }
    return servers.isEmpty ? nil : servers[Int(place % UInt64(servers.count))]
  }
  func keys(of server: NodeID) -> KeySet { server.index < keys.count ? keys[server.index] : KeySet() }
}

extension HashPlacement {
  enum Request: ClientRequest {
    /// Puts a server on the list with this weight; 0 takes it off.
    case change(server: String, weight: Int)
    case find(key: String)

    static var usages: [Usage] {
      [
        Usage("join", ["SERVER"], "adds a server to the cluster"),
        Usage("leave", ["SERVER"], "removes a server from the cluster"),
        Usage("reweight", ["SERVER", "TIMES"], "multiplies a server's virtual nodes by 1 to 9"),
        Usage("find", ["KEY"], "returns the server that owns a key"),
      ]
    }
    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("join", 2): self = .change(server: words[1].text, weight: 1)
      case ("leave", 2): self = .change(server: words[1].text, weight: 0)
      case ("reweight", 3):
        guard let weight = Int(words[2].text), (1...9).contains(weight) else { return nil }
        self = .change(server: words[1].text, weight: weight)
      case ("find", 2): self = .find(key: words[1].text)
      default: return nil
      }
    }
    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }

  struct Server: Node {
    enum Message: NamedKinds {
      case list(ServerList), listAck(ServerList)
      case keys(KeySet, batch: Int, ServerList)
      case ack(batch: Int)
    }
    enum Timer: String, CaseIterable, NamedKinds { case check, resend }
    struct Disk: Sendable, Readable {
      fileprivate(set) var keys = KeySet()
      fileprivate(set) var list: ServerList
      /// The number of the last keys that it sent. An old confirmation must not count for later keys.
      fileprivate var batch = 0
      /// The changes of the list that were asked for here, because a request can arrive twice.
      fileprivate var done: [Int] = []
      fileprivate init(list: ServerList) { self.list = list }
      var fields: [Field] { [Field(name: "keys", value: .int(keys.count))] + list.fields }
    }

    let id: NodeID
    let nodes: [NodeID]
    fileprivate var settings: HashPlacement {
      didSet {
        let new = settings
        let old = oldValue
        if (new.placement, new.virtualNodes) != (old.placement, old.virtualNodes) { findHomes() }
      }
    }
    private(set) var disk: Disk
    private var homes: KeyMap
    /// The keys that it has sent last, while nobody has confirmed them.
    private var sent: KeySet?
    /// To whom it has sent these. The others have their turn before that one.
    private var target: NodeID
    /// Who may not know its list yet.
    private var uninformed: [NodeID] = []
    /// The keys that came from each node since the last change of the list.
    fileprivate private(set) var arrived: [KeySet]
    fileprivate private(set) var arrivedEachSecond = EachSecond()

    fileprivate init(id: NodeID, nodes: [NodeID], settings: HashPlacement, _ power: PowerOn<Disk>) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      target = id
      arrived = nodes.map { _ in KeySet() }
      disk = Disk(list: ServerList(nodes: nodes, founders: HashPlacement.founders))
      if case .restart(let last) = power { disk = last }
      homes = KeyMap(of: disk.list, by: settings)
      if case .first = power { disk.keys = homes.keys(of: id) } else { uninformed = peers }
    }
    mutating func keepMeasures(of last: Server) {
      arrived = last.arrived
      arrivedEachSecond = last.arrivedEachSecond
    }
    private var peers: [NodeID] { nodes.filter { $0 != id } }
    /// Its keys that belong to it.
    fileprivate var found: KeySet { disk.keys.intersection(homes.keys(of: id)) }

    static let fields: [NodeField<Server>] = [
      NodeField("keys", .int, "how many keys are on its disk") { .int($0.disk.keys.count) },
      NodeField("leaving", .int, "how many of them belong to other servers") { .int($0.leavingCount) },
      NodeField("weight", .int, "its weight: 0 if not a member, 2 for twice the virtual nodes") {
        .int($0.disk.list[$0.id])
      },
      NodeField("ring", .list(.percent), "how much of each eighth of the ring it owns") {
        $0.disk.list[$0.id] == 0 || $0.settings.placement == .mod ? .none : .list($0.ringShares)
      },
    ]
    var badge: Badge {
      leavingCount > 0 ? Badge("MOVE", tone: .waiting) : Badge(disk.list[id] == 0 ? "OUT" : "")
    }
    private var leavingCount: Int { disk.keys.count - found.count }
    /// In whole percents, where 0 means that nothing belongs to it.
    private var ringShares: [Value] {
      let mine = homes.keys(of: id)
      return HashPlacement.eighths.map { part in
        let count = part.intersection(mine).count
        return Value.percent(ppm: count == 0 ? 0 : max(1, 100 * count / part.count) * 10_000)
      }
    }

    mutating func start(_ io: inout Effects<Self>) { check(&io) }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      switch timer {
      case .check: check(&io)
      case .resend:
        sent = nil
        sendNext(&io)
      }
    }
    private mutating func check(_ io: inout Effects<Self>) {
      io.broadcast(.list(disk.list), to: uninformed)
      sendNext(&io)
      io.setTimer(.check, after: .seconds(1))
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .list(let list):
        join(list)
        io.send(.listAck(disk.list), to: sender)
      case .listAck(let list):
        join(list)
        if list == disk.list { uninformed.removeAll { $0 == sender } }
      case .keys(let keys, let batch, let list):
        // With an older list than the sender's, it could send the keys back at once.
        join(list)
        store(keys, from: sender, at: io.monotonic)
        io.send(.ack(batch: batch), to: sender)
      case .ack(let batch):
        guard let keys = sent, batch == disk.batch else { return }
        disk.keys.subtract(keys)
        sent = nil
        io.cancel(.resend)
      }
      sendNext(&io)
    }

    // MARK: The list

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .change(let server, let weight): change(server, to: weight, call, &io)
      case .find(let key):
        io.reply(homes.server(at: HashRing.place(of: key)).map(Value.node) ?? .none, to: call)
      }
    }
    private mutating func change(_ name: String, to weight: Int, _ call: CallID, _ io: inout Effects<Self>) {
      guard let server = io.node(named: name) else {
        return io.reply(
          .text("there is no server \(name); the servers setting adds more"), to: call, .refused)
      }
      guard weight > 0 || disk.list.servers != [server] else {
        return io.reply(.text("\(name) is the last server, so it can't leave"), to: call, .refused)
      }
      io.reply(.none, to: call)
      guard !disk.done.contains(call.number) else { return }
      disk.done.append(call.number)
      guard disk.list[server] != weight else { return }
      disk.list[server] = weight
      findHomes()
      io.note("updates its membership list: \(Value.list(disk.list.servers.map(Value.node)))")
      uninformed = peers
      io.broadcast(.list(disk.list), to: peers)
      sendNext(&io)
    }
    private mutating func join(_ list: ServerList) {
      let joined = disk.list.joined(with: list)
      guard joined != disk.list else { return }
      disk.list = joined
      findHomes()
    }
    private mutating func findHomes() {
      homes = KeyMap(of: disk.list, by: settings)
      arrived = nodes.map { _ in KeySet() }
      // The receiver may send them back now. Then its late confirmation must not delete them here.
      sent = nil
    }

    // MARK: The keys

    private mutating func store(_ keys: KeySet, from sender: NodeID, at now: Instant) {
      var new = keys
      new.subtract(disk.keys)
      disk.keys.formUnion(new)
      arrived[sender.index].formUnion(new)
      for _ in 0..<new.count { arrivedEachSecond.count(at: now.microseconds) }
    }
    /// Sends the next keys that belong elsewhere, once the last ones are confirmed.
    private mutating func sendNext(_ io: inout Effects<Self>) {
      guard sent == nil else { return }
      let turns = nodes[(target.index + 1)...] + nodes[...target.index]
      for node in turns where node != id {
        let keys = disk.keys.intersection(homes.keys(of: node)).prefix(settings.batch)
        if keys.isEmpty { continue }
        disk.batch += 1
        target = node
        sent = keys
        if !settings.confirm { disk.keys.subtract(keys) }
        io.send(.keys(keys, batch: disk.batch, disk.list), to: node)
        return io.setTimer(.resend, after: settings.patience)
      }
    }
  }
}

extension Simulation<HashPlacement> {
  fileprivate var servers: [HashPlacement.Server] {
    setup.roster.nodes.indices.compactMap { process(lastAt: NodeID($0)) }
  }
  /// The keys that went from one server to another since the last change of the list. Whoever does not know
  /// of that change has got none since.
  fileprivate var arrivals: [(from: NodeID, to: NodeID, keys: KeySet)] {
    let last = servers.map(\.disk.list.changes).max()
    return servers.filter { $0.disk.list.changes == last }.flatMap { server in
      server.arrived.enumerated().filter { !$0.element.isEmpty }.map { (NodeID($0), server.id, $1) }
    }
  }
}
