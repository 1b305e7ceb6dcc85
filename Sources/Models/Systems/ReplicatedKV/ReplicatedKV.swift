import Engine
import Figures

/// A key-value store with three replicas that, with `ack majority`, never loses an acknowledged write.
///
/// The algorithm is in `ReplicatedKVServer.swift`.
///
/// A write is acknowledged once a majority has it (`ack majority`) or immediately (`ack at_once`, the classic
/// bug). With `checksum on`, a replica drops corrupted messages, and discards a torn log entry when it
/// restarts. With `checksum off`, it accepts both (the other classic bug).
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
    algorithmFile: "Systems/ReplicatedKV/ReplicatedKVServer.swift",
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
}

extension ReplicatedKV.Server {
  static let fields: [NodeField<Self>] = [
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
}

extension ReplicatedKV.Server.Disk {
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
