import Engine

/// Three replicas that answer as one store and, with `ack majority`, lose no acknowledged write.
///
/// One replica is the leader. It takes all writes and copies its log to the others. A read is answered from
/// the replica's own copy (`reads own`) or by the leader (`reads leader`). A write is acknowledged when a
/// majority holds it (`ack majority`), or at once (`ack at_once`: the classic bug). With `checksum on`, a
/// replica drops damaged messages, and after a restart it removes an entry that a crash left half written.
/// With `checksum off` it accepts both (the other classic bug).
///
/// The log follows Schneider, Computing Surveys 1990.
struct ReplicatedKV: System {
  enum Acknowledgement: String, CaseIterable, Sendable {
    case majority
    case atOnce = "at_once"
  }
  enum Reading: String, CaseIterable, Sendable { case own, leader }
  var ack = Acknowledgement.majority
  var reads = Reading.own
  var persist = true
  var checksum = true
  var retry = Duration.milliseconds(200)

  init() {}
  static let description = SystemDescription(
    name: "replicated-kv", version: 4, title: "Replicated key-value store",
    summary: "The leader, n1, replicates every write to n2 and n3. Any replica can serve reads.",
    sources: ["Alsberg & Day, A Principle for Resilient Sharing of Distributed Resources, ICSE 1976"],
    leftOut: "leader failover (while n1 is down, no writes are accepted)",
    shape: .ring, nodes: ["n1", "n2", "n3"],
    clients: [Client(name: "user", near: "n2", timeout: .milliseconds(500), tries: 2)],
    examples: ["read greeting", "write greeting bye"], firstVoter: 0)
  static let latency = Duration.milliseconds(20)
  static let parameters: [Parameter<ReplicatedKV>] = [
    .choice("ack", \.ack, "when the leader acknowledges a write: once a majority has it, or immediately"),
    .choice(
      "reads", \.reads, "who serves a read: the replica that receives it, or the leader"),
    .flag("persist", \.persist, "whether a restarted replica recovers its state from disk"),
    .flag("checksum", \.checksum, "whether checksums detect corrupted messages and torn writes"),
    .time(
      "retry", \.retry, .milliseconds(10)...(.seconds(10)), "how long the leader waits before resending"
    ),
  ]
  static let invariants = [
    Invariant<Server>("every replica's log is a prefix of the leader's, or vice versa") {
      servers in
      guard let leader = servers.first(where: \.isLeader) else { return true }
      return servers.allSatisfy {
        zip($0.disk.log, leader.disk.log).allSatisfy(==) || leader.disk.log.count < $0.disk.log.count
      }
    },
    Invariant("acknowledged writes are on disk on a majority of replicas") { servers in
      guard let leader = servers.first(where: \.isLeader), leader.acknowledged > 0 else { return true }
      // The disk of a crashed replica may hold the write too.
      let unseen = leader.nodes.count - servers.count
      return servers.count { $0.disk.log.count >= leader.acknowledged } + unseen >= leader.majority
    },
  ]
  static let historyGuarantees = [HistoryGuarantee.lostAcked]
  static let survives = FaultKind.allCases.filter { FaultKind.usual.contains($0) || $0 == .corrupt }
  static let eventualInvariants = [
    Invariant<Server>("all replicas hold the same log") { servers in
      servers.allSatisfy { $0.disk.log == servers.first?.disk.log }
    }
  ]
  /// Settling takes long because a replica that is behind gets only one write in each round trip.
  static let settling = Duration.seconds(15)
  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    var disk = Server.Disk(log: [])
    var lost: Entry?
    switch power {
    case .first:
      disk.log = [Self.first]
      return Server(id: id, nodes: nodes, store: self, disk: disk, held: 1)
    case .restart(let kept) where persist:
      disk = kept
      if disk.isTorn, checksum { lost = disk.log.popLast() }
      disk.isTorn = false
    case .restart, .wiped: break
    }
    var server = Server(id: id, nodes: nodes, store: self, disk: disk)
    server.cutOff = lost
    return server
  }
  func adjust(_ node: inout Server) { node.store = self }
  func survivingWrites(in replicas: [Replica<Server>]) -> SurvivingWrites {
    // The leader's log decides which writes will be served, even while the leader is down.
    var rest = (replicas.first?.disk?.log ?? [])[...]
    var latest: [String: Value] = [:]
    return .writes { write in
      guard let key = write.key else { return false }
      // All keys share one backward pass over the log, so each entry is read only once.
      while latest[key] == nil, let entry = rest.popLast() {
        if latest[entry.key] == nil { latest[entry.key] = .text(entry.value) }
      }
      return latest[key].map { $0 == write.input } ?? false
    }
  }
  private static let first = Entry(key: "greeting", value: "hello")
  static func initial(of key: String) -> Value { key == first.key ? .text(first.value) : .none }
  var detectsCorruption: Bool { checksum }
  /// A damaged message has one flipped bit.
  static let damage: Damage<Server>? = { content, random in
    switch content {
    case .message(.forward(.write(let key, let value), let call)):
      .message(.forward(.write(key: key, value: bitFlipped(value, &random)), call))
    case .message(.forward(.read(let key), let call)):
      .message(.forward(.read(key: bitFlipped(key, &random)), call))
    case .message(.replicate(let index, let entry)):
      .message(
        .replicate(index: index, entry: Entry(key: entry.key, value: bitFlipped(entry.value, &random))))
    case .message(.ack(let count)): .message(.ack(count: count ^ 1))
    case .message(.catchUp(let count)): .message(.catchUp(count: count ^ 1))
    case .request(let words):
      .request(
        words.dropLast() + words.suffix(1).map { Word(bitFlipped($0.text, &random), quoted: $0.isQuoted) })
    case .reply(let value): .reply(.text(value == .none ? "?" : bitFlipped(value.description, &random)))
    }
  }
  /// A torn write keeps only the first half of the last entry's value.
  static let tornWrite: TornWrite<Server>? = { disk, before in
    guard let before, let last = disk.log.last, disk.log != before.log else { return disk }
    let half = Entry(key: last.key, value: String(last.value.prefix(last.value.count / 2)))
    return Server.Disk(log: disk.log.dropLast() + [half], isTorn: true)
  }

  struct Server: Node {
    typealias Request = KeyValueRequest
    enum Message: NamedKinds {
      /// A client's request that is forwarded to the leader.
      case forward(KeyValueRequest, CallID)
      case replicate(index: Int, entry: Entry)
      /// The number of entries that this replica holds, up to the entry that it acknowledges.
      case ack(count: Int)
      /// Asks the leader for the entries after the first `count`. A follower sends it after a restart, or
      /// when an entry would leave a gap, because the leader may assume another number.
      case catchUp(count: Int)
    }
    enum Timer: String, CaseIterable, NamedKinds { case retry }
    struct Disk: Sendable {
      var log: [Entry]
      /// Whether a crash left the last entry half written, so that its checksum is wrong.
      var isTorn = false

      /// The last entry of each key, in the order of their first ones.
      fileprivate var values: [Value] {
        var latest: [Entry] = []
        for entry in log {
          if let place = latest.firstIndex(where: { $0.key == entry.key }) {
            latest[place] = entry
          } else {
            latest.append(entry)
          }
        }
        return latest.map { .text($0.text) }
      }
    }

    let id: NodeID
    let nodes: [NodeID]
    fileprivate(set) var store: ReplicatedKV
    private(set) var disk: Disk
    /// On the leader: the number of entries that each replica has confirmed.
    private var held: [Int]
    private var waiting: [(call: CallID, count: Int)] = []
    /// On the leader: the length of the log up to the last write that it has acknowledged since it started.
    fileprivate private(set) var acknowledged = 0
    /// Whether this replica must tell the leader at the start how many entries it holds.
    private let hasNews: Bool
    /// The half-written entry that was removed at power-on.
    fileprivate(set) var cutOff: Entry?

    /// - Parameter held: The number of entries that the leader assumes every replica to hold.
    init(id: NodeID, nodes: [NodeID], store: ReplicatedKV, disk: Disk, held: Int = 0) {
      self.id = id
      self.nodes = nodes
      self.store = store
      self.disk = disk
      self.held = nodes.map { _ in held }
      hasNews = held == 0
    }
    var isLeader: Bool { id == nodes.first }
    fileprivate var majority: Int { nodes.count / 2 + 1 }
    /// The number of entries that a majority holds.
    private var safeCount: Int {
      var counts = held
      counts[id.index] = disk.log.count
      return counts.sorted(by: >)[majority - 1]
    }
    private func value(of key: String) -> String? { disk.log.last { $0.key == key }?.value }

    static let fields: [NodeField<Server>] = [
      NodeField("role", .symbol(["leader", "follower"]), "whether it's the leader or a follower") {
        .text($0.isLeader ? "leader" : "follower")
      },
      NodeField("values", .list(.text), "the current value of each key") { .list($0.disk.values) },
      NodeField("log", .list(.text), "the writes it holds, oldest first") { node in
        .list(node.disk.log.map { .text($0.text) })
      },
      NodeField("acked", .int, "on the leader: how many writes in the log are acknowledged") {
        $0.isLeader ? .int(min($0.safeCount, $0.disk.log.count)) : .none
      },
    ]
    var badge: Badge { isLeader ? Badge("LEAD", tone: .strong) : Badge("FOLL") }
    mutating func start(_ io: inout Effects<Self>) {
      if let cutOff { io.note("discards \(cutOff.text), a torn write") }
      if isLeader {
        resend(&io)
      } else if hasNews {
        io.send(.catchUp(count: disk.log.count), to: nodes[0])
      }
    }
    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .read where store.reads == .leader && !isLeader:
        io.note("forwards the read to the leader")
        io.send(.forward(request, call), to: nodes[0])
      case .read(let key): answer(key, call, &io)
      case .write where !isLeader:
        io.note("forwards the write to the leader")
        io.send(.forward(request, call), to: nodes[0])
      case .write(let key, let value): append(Entry(key: key, value: value, call: call.number), call, &io)
      }
    }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .forward(.write(let key, let value), let call):
        append(Entry(key: key, value: value, call: call.number), call, &io)
      case .forward(.read(let key), let call): answer(key, call, &io)
      case .replicate(let index, let entry):
        guard index <= disk.log.count else { return io.send(.catchUp(count: disk.log.count), to: sender) }
        if index == disk.log.count || disk.log[index] != entry {
          disk.log.removeSubrange(index...)
          disk.log.append(entry)
          io.note("stores \(entry.text)")
        }
        io.send(.ack(count: min(disk.log.count, index + 1)), to: sender)
      case .ack(let count):
        // Only a new count is answered with another entry. If duplicates were answered too, messages would
        // multiply without end (Sorcerer's Apprentice Syndrome, RFC 1123, 4.2.3.1).
        guard isLeader, count > held[sender.index] else { return }
        held[sender.index] = min(count, disk.log.count)
        acknowledge(&io)
        replicateNext(to: sender, &io)
      case .catchUp(let count):
        guard isLeader else { return }
        held[sender.index] = min(count, disk.log.count)
        replicateNext(to: sender, &io)
      }
    }
    private func answer(_ key: String, _ call: CallID, _ io: inout Effects<Self>) {
      io.reply(value(of: key).map(Value.text) ?? .none, to: call)
    }
    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) { resend(&io) }

    private mutating func append(_ entry: Entry, _ call: CallID, _ io: inout Effects<Self>) {
      // A request that arrives again is answered again, but its write would replace later ones.
      let known = disk.log.lastIndex { $0.call == entry.call }
      if known == nil {
        disk.log.append(entry)
        for peer in nodes where peer != id { replicateNext(to: peer, &io) }
        io.setTimer(.retry, after: store.retry)
      }
      if store.ack == .atOnce {
        io.note("acknowledges \(entry.text) before replicating it")
        acknowledged = disk.log.count
        io.reply(.none, to: call)
      } else {
        waiting.append((call, known.map { $0 + 1 } ?? disk.log.count))
        acknowledge(&io)
      }
    }
    private mutating func acknowledge(_ io: inout Effects<Self>) {
      let safe = safeCount
      for (call, count) in waiting where count <= safe {
        io.reply(.none, to: call)
        acknowledged = max(acknowledged, count)
      }
      waiting.removeAll { $0.count <= safe }
    }
    private func replicateNext(to peer: NodeID, _ io: inout Effects<Self>) {
      let index = held[peer.index]
      if index < disk.log.count { io.send(.replicate(index: index, entry: disk.log[index]), to: peer) }
    }
    /// Resends entries, because the network may have lost an entry or its ack.
    private func resend(_ io: inout Effects<Self>) {
      let behind = nodes.filter { $0 != id && held[$0.index] < disk.log.count }
      for peer in behind { replicateNext(to: peer, &io) }
      if !behind.isEmpty { io.setTimer(.retry, after: store.retry) }
    }
  }
}
