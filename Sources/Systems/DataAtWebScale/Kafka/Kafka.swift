import Engine

/// A record that all in-sync replicas have is never lost, and its payment is booked once.
///
/// A topic has two partitions, and each is a log on three brokers. One broker leads a partition and takes its
/// records; the others fetch them. A follower that keeps up is in sync. What all in-sync replicas have lies
/// before the high watermark, and only that is given to consumers. With `acks all`, a client is told ok when
/// its record lies there and at least `min_insync` replicas are in sync. When a leader is silent, the
/// controller lets another in-sync replica lead, in a new epoch. With `unclean on`, any broker may lead if no
/// in-sync one runs. This is the classic mistake, because that broker may lack records.
///
/// A broker that restarts registers with the controller again and leaves the in-sync replicas (ISR) until it
/// has caught up. With `broker_epochs off`, a quick restart goes unnoticed, and a broker with an empty disk
/// can keep leading. While the ISR is smaller than `min_insync`, the high watermark stands still, and the
/// replicas that left last remain eligible to lead.
///
/// The consumers share the partitions, and have one record after the other booked at the bank. With `commit
/// together`, the bank keeps the offset with what it books. Otherwise a consumer commits the offset at the
/// controller, before or after the booking. A crash between the two leaves a payment out, or doubles it.
///
/// Replication also follows KIP-101 (truncation by epoch), KIP-497 (changing the in-sync replicas), KIP-903
/// (broker epochs) and KIP-966 (eligible leader replicas).
struct Kafka: System {
  enum Acks: String, CaseIterable, Sendable { case zero, one, all }
  enum Commit: String, CaseIterable, Sendable { case before, after, together }
  var acks = Acks.all
  var minInSync = 2
  var unclean = false
  var timeout = Duration.seconds(1)
  var commit = Commit.together
  var idempotency = false
  var brokerEpochs = true

  static let partitions = 2
  static let brokers = [NodeID(0), NodeID(1), NodeID(2)]
  static let controller = NodeID(3)
  static let consumers = [NodeID(4), NodeID(5)]
  static let bank = NodeID(6)
  static let nodes = bank.index + 1
  /// Records with the same key go to the same partition.
  static func partition(of key: String) -> Int { key.utf8.reduce(0) { $0 + Int($1) } % partitions }

  init() {}
  static let description = SystemDescription(
    name: "kafka", version: 4, title: "Kafka",
    summary:
      "Three brokers store two partitions of payments. Two consumers read them and post each to a bank.",
    sources: [
      "Kreps, Narkhede & Rao, Kafka: a Distributed Messaging System for Log Processing, NetDB 2011",
      "Wang et al., Building a Replicated Logging System with Apache Kafka, VLDB 2015",
    ],
    leftOut:
      "controller replication, clients that find the leader themselves, and retention limits",
    shape: .tiers, nodes: ["n1", "n2", "n3", "controller", "consumer1", "consumer2", "bank"],
    clients: [Client(name: "producer", near: "n1", tries: 3)], examples: ["send ana 20", "send ben 30"],
    replicaCount: brokers.count)
  static let keepsOnlyLastWrite = false
  static let parameters: [Parameter<Kafka>] = [
    .choice(
      "acks", \.acks,
      "who must have a record before it's acknowledged: nobody, the leader, or the whole ISR (acks)"),
    .count(
      "min_insync", \.minInSync, 1...3,
      "the smallest ISR that accepts writes with acks all (min.insync.replicas)"),
    .flag(
      "unclean", \.unclean,
      "whether an out-of-sync broker can become leader (unclean.leader.election.enable)"),
    .time(
      "timeout", \.timeout, .milliseconds(500)...(.seconds(60)),
      "the timeout for silent nodes and lagging followers (like replica.lag.time.max.ms)"),
    .choice("commit", \.commit, "when the offset is committed: before, after or atomically with the payment"),
    .flag("idempotency", \.idempotency, "whether the bank uses idempotency keys to reject duplicates"),
    .flag("broker_epochs", \.brokerEpochs, "whether a broker that restarts leaves the ISR (KIP-903)"),
  ]
  static let invariants = [
    Invariant<Server>("brokers have the same records up to the high watermark") { servers in
      let logs = servers.filter { brokers.contains($0.id) }.map(\.disk.logs)
      return (0..<partitions).allSatisfy { partition in
        // Where two logs have a record of one epoch at one place, they are equal up to there.
        let end = logs.map { $0[partition].watermark }.min() ?? 0
        return end == 0 || Set(logs.map { $0[partition].records[end - 1] }).count == 1
      }
    },
    Invariant("no payment is posted twice") { servers in !servers.contains(where: \.hasDoubled) },
  ]
  static let historyGuarantees = [HistoryGuarantee.lostAcked]
  static let survives = FaultKind.allCases.filter { FaultKind.usual.contains($0) || $0 == .reimage }
  static let eventualInvariants = [
    Invariant<Server>("each partition has a leader, and all replicas are in sync") { servers in
      servers.filter { $0.id == controller }.flatMap(\.disk.cluster.partitions).allSatisfy {
        $0.leader != nil && $0.inSync.count == brokers.count
      }
    },
    Invariant("every payment below the high watermark is posted") { servers in
      let ends = servers.map { $0.disk.logs.map(\.watermark).reduce(0, +) }
      return servers.filter { $0.id == bank }.allSatisfy { $0.disk.lines.count >= ends.max() ?? 0 }
    },
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    Server(id: id, settings: self, power)
  }
  func adjust(_ node: inout Server) { node.settings = self }
  func survivingWrites(in replicas: [Replica<Server>]) -> SurvivingWrites {
    .numbers((0..<Self.partitions).flatMap { replicas.records(of: $0) }.map(\.call))
  }

  enum Request: ClientRequest {
    case send(key: String, value: String)
    static var usages: [Usage] {
      [Usage("send", ["KEY", "VALUE"], "appends a record to its key's partition")]
    }
    init?(words: [Word]) {
      guard words.count == 3, words[0].text == "send" else { return nil }
      self = .send(key: words[1].text, value: words[2].text)
    }
    var effect: Operation.Effect { .write }
    var key: String? { if case .send(let key, _) = self { key } else { nil } }
    var input: Value? { if case .send(_, let value) = self { .text(value) } else { nil } }
  }
}

extension [Replica<Kafka.Server>] {
  fileprivate subscript(node: NodeID) -> Kafka.Server.Disk { self[node.index].disk ?? Kafka.Server.Disk() }
  fileprivate func state(of partition: Int) -> Kafka.Leadership {
    self[Kafka.controller].cluster.partitions[partition]
  }
  /// The records that consumers will get: those of the leader, or of the replica that may lead next.
  fileprivate func records(of partition: Int) -> [Kafka.Record] {
    let state = state(of: partition)
    let candidates = (state.leader.map { [$0] } ?? []) + state.inSync + state.eligible
    // The controller may not know yet that one of them has lost its disk.
    let disks = candidates.compactMap { self[$0.index].disk }
    return disks.first { !$0.isWiped }?.logs[partition].records ?? []
  }
}

extension Kafka {
  static let tables: [Table<Kafka>] = [
    Table(
      "records", "every record in the topic, as consumers will see it",
      [
        FieldSchema("partition", .int, "the partition number, starting at 0"),
        FieldSchema("index", .int, "its position in the partition, starting at 1"),
        FieldSchema(
          "record", .text, "its key and value, and how many times it was processed: x1 once, x0 skipped"),
        FieldSchema("sent", .int, "the order it was sent in, starting at 1"),
        FieldSchema("read", .int, "the order the bank processed it in; nil if unprocessed"),
        FieldSchema("times", .int, "how many times the bank processed it"),
        FieldSchema(
          "skipped", .bool, "whether it was skipped while a later record in its partition was processed"),
      ]
    ) { run in
      let replicas = run.replicas
      let lines = replicas[bank].lines
      return (0..<partitions).flatMap { partition in
        replicas.records(of: partition).enumerated().map { place, record in
          let booked = lines.indices.filter { lines[$0].record.call == record.call }
          let isLeftOut = booked.isEmpty && place < lines.end(of: partition)
          let mark = isLeftOut || !booked.isEmpty ? " x\(booked.count)" : ""
          return [
            .int(partition), .int(place + 1), .text("\(record)\(mark)"), .int(record.call + 1),
            booked.first.map { .int($0 + 1) } ?? .none, .int(booked.count), .bool(isLeftOut),
          ]
        }
      }
    },
    Table(
      "places", "the high watermark, consumer offset and replica positions in each partition",
      [
        FieldSchema("partition", .int, "the partition number, starting at 0"),
        FieldSchema(
          "mark", .text,
          "HW: high watermark; offset: consumers resume after it; n2: its log end; n2 out: not in the ISR"),
        FieldSchema("index", .int, "the last record this applies to; 0 if none"),
      ]
    ) { run in
      let replicas = run.replicas
      return (0..<partitions).flatMap { partition -> [[Value]] in
        let state = replicas.state(of: partition)
        let end = replicas.records(of: partition).count
        let isTogether = run.system.commit == .together
        var marks = [
          ("HW", brokers.map { replicas[$0].logs[partition].watermark }.max() ?? 0),
          (
            "offset",
            isTogether
              ? replicas[bank].lines.end(of: partition) : replicas[controller].cluster.offsets[partition]
          ),
        ]
        for broker in brokers where broker != state.leader {
          let count = replicas[broker].logs[partition].records.count
          let isOut = !state.inSync.contains(broker)
          if count < end || isOut { marks.append((run.roster.name(broker) + (isOut ? " out" : ""), count)) }
        }
        return marks.map { [.int(partition), .text($0.0), .int(min($0.1, end))] }
      }
    },
  ]
}
