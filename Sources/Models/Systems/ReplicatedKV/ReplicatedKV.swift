import Engine
import Figures

/// A key-value store with three replicas that, with `ack majority`, never loses an acknowledged write.
///
/// The leader handles every write and replicates its log to the followers. Reads are served by the replica
/// that receives them (`reads own`) or by the leader (`reads leader`). A write is acknowledged once a
/// majority has it (`ack majority`) or immediately (`ack at_once`, the classic bug). With `checksum on`, a
/// replica drops corrupted messages, and discards a torn log entry when it restarts. With `checksum off`, it
/// accepts both (the other classic bug).
///
/// The log follows Schneider's state machine approach (ACM Computing Surveys, 1990).
struct ReplicatedKV: System {
  enum AckPolicy: String, CaseIterable, Sendable {
    case majority
    case atOnce = "at_once"
  }

  enum ReadPolicy: String, CaseIterable, Sendable { case own, leader }

  var ack = AckPolicy.majority
  var reads = ReadPolicy.own
  var persist = true
  var checksum = true
  var retryInterval = Duration.milliseconds(200)
  var replicaCount = 3

  init() {}

  static let description = SystemDescription(
    name: "replicated-kv", version: 4, title: "Replicated key-value store",
    summary: "The leader, n1, replicates every write to n2 and n3. Any replica can serve reads.",
    sources: ["Alsberg & Day, A Principle for Resilient Sharing of Distributed Resources, ICSE 1976"],
    omissions: "leader failover (while n1 is down, no writes are accepted), "
      + "and health checks (a client always tries its nearest replica first)",
    nodes: ["n1", "n2", "n3"],
    clients: [Client(name: "user", near: "n2", timeout: .milliseconds(500), maxAttempts: 2)],
    examples: ["read greeting", "write greeting bye"], firstVoter: 0)

  static let latency = Duration.milliseconds(20)

  static let labels = Labels([.field("acked"): "acknowledged"])

  static let parameters: [Parameter<ReplicatedKV>] = [
    .choice(
      "ack", label: "Acknowledge", \.ack,
      "when the leader acknowledges a write: once a majority has it, or immediately"),
    .choice(
      "reads", \.reads, "who serves a read: the replica that receives it, or the leader"),
    .flag(
      "persist", label: "Save to disk", \.persist,
      "whether a restarted replica recovers its state from disk"),
    .flag("checksum", \.checksum, "whether checksums detect corrupted messages and torn writes"),
    .time(
      "retry", label: "Retry after", \.retryInterval, .milliseconds(10)...(.seconds(10)),
      "how long the leader waits before resending"
    ),
    .nodes("replicas", \.replicaCount, 2...7, "how many replicas there are, including the leader"),
  ]

  static let invariants = [
    Invariant<Server>("every replica's log is a prefix of the leader's, or vice versa") {
      servers in
      guard let leader = servers.first(where: \.isLeader) else { return true }
      return servers.allSatisfy {
        leader.disk.log.hasPrefix($0.disk.log) || leader.disk.log.count < $0.disk.log.count
      }
    },
    Invariant("acknowledged writes are on disk on a majority of replicas") { servers in
      guard let leader = servers.first(where: \.isLeader), leader.acknowledgedCount > 0 else { return true }
      // `servers` omits crashed replicas, but their disks may hold the write too.
      let crashedCount = leader.nodes.count - servers.count
      return servers.count { $0.disk.log.count >= leader.acknowledgedCount } + crashedCount >= leader.majority
    },
  ]

  static let historyGuarantees = [HistoryGuarantee.lostAcked]
  static let survives = FaultKind.allCases.filter { FaultKind.defaultKinds.contains($0) || $0 == .corrupt }

  static let eventualInvariants = [
    Invariant<Server>("all replicas hold the same log") { servers in
      servers.allSatisfy { $0.disk.log == servers.first?.disk.log }
    }
  ]

  /// Recovery is slow, because a lagging replica catches up by only one write per round trip.
  static let defaultRecoveryTime = Duration.seconds(15)

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    var disk = Server.Disk(log: [])
    var tornEntry: Entry?
    switch power {
    case .first:
      disk.log = [Self.initialEntry]
      return Server(id: id, nodes: nodes, settings: self, disk: disk, initialCount: 1)
    case .restart(let savedDisk) where persist:
      disk = savedDisk
      if disk.isTorn, checksum { tornEntry = disk.log.popLast() }
      disk.isTorn = false
    case .restart, .wiped: break
    }
    var server = Server(id: id, nodes: nodes, settings: self, disk: disk)
    server.discardedEntry = tornEntry
    return server
  }

  func reconfigure(_ node: inout Server) { node.settings = self }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    let replicas = run.replicas
    // The leader's log determines which writes survive, even while the leader is down.
    var unreadEntries = (replicas.first?.disk?.log ?? [])[...]
    var latestValues: [String: Value] = [:]
    return .writes { write in
      guard let key = write.key else { return false }
      // All keys share one backward pass over the log, so each entry is read only once.
      while latestValues[key] == nil, let entry = unreadEntries.popLast() {
        if latestValues[entry.key] == nil { latestValues[entry.key] = .text(entry.value) }
      }
      guard let value = latestValues[key] else { return false }
      return value == write.input
    }
  }

  private static let initialEntry = Entry(key: "greeting", value: "hello")

  static func initialValue(of key: String) -> Value {
    key == initialEntry.key ? .text(initialEntry.value) : .none
  }

  var detectsCorruption: Bool { checksum }

  /// Corrupts a message by flipping one bit.
  static let messageCorruption: MessageCorruption<Server>? = { content, random in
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
  static let tornWrite: TornWrite<Server>? = { disk, previousDisk in
    guard let previousDisk, let lastEntry = disk.log.last, disk.log != previousDisk.log else { return disk }
    let tornEntry = Entry(
      key: lastEntry.key, value: String(lastEntry.value.prefix(lastEntry.value.count / 2)))
    return Server.Disk(log: CallLog(disk.log.dropLast()) + [tornEntry], isTorn: true)
  }

  /// A replica. The first one is always the leader.
  struct Server: Node {
    typealias Request = KeyValueRequest

    enum Message: NamedKinds {
      /// A client request, forwarded to the leader.
      case forward(KeyValueRequest, CallID)
      case replicate(index: Int, entry: Entry)
      /// Confirms that the sender holds the first `count` entries.
      case ack(count: Int)
      /// Asks the leader for the entries after the first `count`. This corrects the leader's record of the
      /// follower's progress after a restart, or when an entry would leave a gap in the follower's log.
      case catchUp(count: Int)
    }

    enum Timer: String, CaseIterable, NamedKinds { case retry }

    struct Disk: Sendable {
      var log: CallLog<Entry>
      /// Whether a crash left the last entry half written, so that its checksum is wrong.
      var isTorn = false

      /// The latest entry for each key, in the order the keys were first written.
      fileprivate var values: [Value] {
        var latest: [Entry] = []
        for entry in log {
          if let index = latest.firstIndex(where: { $0.key == entry.key }) {
            latest[index] = entry
          } else {
            latest.append(entry)
          }
        }
        return latest.map { .text($0.text) }
      }
    }

    let id: NodeID
    let nodes: [NodeID]
    fileprivate(set) var settings: ReplicatedKV
    private(set) var disk: Disk
    /// On the leader: how many entries each replica has confirmed.
    private var confirmedCounts: [Int]
    /// On the leader: unacknowledged writes, each with the log length that a majority must reach.
    private(set) var pendingWrites: [(call: CallID, logLength: Int)] = []
    /// On the leader: the log length as of the last write that it acknowledged. A restart resets this to 0.
    private(set) var acknowledgedCount = 0
    /// Whether this replica must report its log length to the leader on startup.
    private let needsCatchUp: Bool
    /// The torn entry that was discarded on restart, if any.
    fileprivate(set) var discardedEntry: Entry?

    /// - Parameter initialCount: How many entries every replica is known to have; 0 after a restart.
    init(id: NodeID, nodes: [NodeID], settings: ReplicatedKV, disk: Disk, initialCount: Int = 0) {
      self.id = id
      self.nodes = nodes
      self.settings = settings
      self.disk = disk
      confirmedCounts = nodes.map { _ in initialCount }
      needsCatchUp = initialCount == 0
    }

    var isLeader: Bool { id == nodes.first }
    fileprivate var majority: Int { nodes.count / 2 + 1 }

    /// The number of entries that a majority holds.
    private var committedCount: Int {
      var counts = confirmedCounts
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
        $0.isLeader ? .int(min($0.committedCount, $0.disk.log.count)) : .none
      },
    ]

    var badge: Badge { isLeader ? Badge("LEAD", tone: .strong) : Badge("FOLL") }

    mutating func start(_ io: inout Effects<Self>) {
      if let entry = discardedEntry { io.report(ReplicatedKVDecision.discardTorn(entry)) }
      if disk.log.isEmpty { io.report(ReplicatedKVDecision.startEmpty(isLeader: isLeader)) }
      if isLeader {
        resend(&io)
      } else if needsCatchUp {
        io.send(.catchUp(count: disk.log.count), to: nodes[0])
      }
    }

    mutating func serve(_ request: Request, call: CallID, _ io: inout Effects<Self>) {
      switch request {
      case .read where settings.reads == .leader && !isLeader:
        io.note("forwards the read to the leader")
        io.send(.forward(request, call), to: nodes[0])
      case .read(let key): serveRead(of: key, call: call, &io)
      case .write where !isLeader:
        io.note("forwards the write to the leader")
        io.send(.forward(request, call), to: nodes[0])
      case .write(let key, let value):
        append(Entry(key: key, value: value, callNumber: call.number), call: call, &io)
      }
    }

    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {
      switch message {
      case .forward(.write(let key, let value), let call):
        append(Entry(key: key, value: value, callNumber: call.number), call: call, &io)
      case .forward(.read(let key), let call): serveRead(of: key, call: call, &io)
      case .replicate(let index, let entry):
        guard index <= disk.log.count else {
          io.send(.catchUp(count: disk.log.count), to: sender)
          return
        }
        if index == disk.log.count || disk.log[index] != entry {
          if index < disk.log.count { io.report(ReplicatedKVDecision.truncate(disk.log, from: index)) }
          disk.log.removeSubrange(index...)
          disk.log.append(entry)
          io.note("stores \(entry.text)")
        }
        io.send(.ack(count: min(disk.log.count, index + 1)), to: sender)
      case .ack(let count):
        // Send the next entry only when the count advances. Responding to duplicate acks would multiply
        // messages without bound (Sorcerer's Apprentice Syndrome, RFC 1123, 4.2.3.1).
        guard isLeader, count > confirmedCounts[sender.index] else { return }
        confirmedCounts[sender.index] = min(count, disk.log.count)
        acknowledgeCommittedWrites(&io)
        replicateNext(to: sender, &io)
      case .catchUp(let count):
        guard isLeader else { return }
        confirmedCounts[sender.index] = min(count, disk.log.count)
        replicateNext(to: sender, &io)
      }
    }

    private func serveRead(of key: String, call: CallID, _ io: inout Effects<Self>) {
      io.reply(value(of: key).map(Value.text) ?? .none, to: call)
    }

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) { resend(&io) }

    private mutating func append(_ entry: Entry, call: CallID, _ io: inout Effects<Self>) {
      // Acknowledge a retried request, but don't append it again, which could overwrite later writes.
      let existingIndex = disk.log.lastIndex(ofCall: call.number)
      if existingIndex == nil {
        disk.log.append(entry)
        for peer in nodes where peer != id { replicateNext(to: peer, &io) }
        io.setTimer(.retry, after: settings.retryInterval)
      }
      if settings.ack == .atOnce {
        io.note("acknowledges \(entry.text) before replicating it")
        acknowledgedCount = disk.log.count
        io.reply(.none, to: call)
      } else {
        let index = existingIndex ?? disk.log.count - 1
        pendingWrites.append((call, index + 1))
        acknowledgeCommittedWrites(&io)
      }
    }

    private mutating func acknowledgeCommittedWrites(_ io: inout Effects<Self>) {
      let committedCount = committedCount
      for (call, logLength) in pendingWrites where logLength <= committedCount {
        io.reply(.none, to: call)
        acknowledgedCount = max(acknowledgedCount, logLength)
      }
      pendingWrites.removeAll { $0.logLength <= committedCount }
    }

    private func replicateNext(to peer: NodeID, _ io: inout Effects<Self>) {
      let index = confirmedCounts[peer.index]
      if index < disk.log.count { io.send(.replicate(index: index, entry: disk.log[index]), to: peer) }
    }

    /// Resends the next entry to each lagging follower, in case the entry or its ack was lost.
    private func resend(_ io: inout Effects<Self>) {
      let laggingPeers = nodes.filter { $0 != id && confirmedCounts[$0.index] < disk.log.count }
      for peer in laggingPeers { replicateNext(to: peer, &io) }
      if !laggingPeers.isEmpty { io.setTimer(.retry, after: settings.retryInterval) }
    }
  }
}

extension ReplicatedKV.Server.Message: RequestCarrying {
  var forwardedCall: CallID? { if case .forward(_, let call) = self { call } else { nil } }

  func isWork(for operation: Int) -> Bool {
    if case .replicate(_, let entry) = self { entry.callNumber == operation } else { false }
  }
}
