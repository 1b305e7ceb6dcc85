import Engine

/// Last-write-wins registers: every replica accepts writes, and they converge because the higher timestamp
/// wins.
///
/// The algorithm is in `LWWRegisterReplica.swift`.
///
/// `stamp` chooses among three kinds of timestamp. Clock readings follow RFC 677, where the site's name
/// breaks ties, and versions follow Lamport's logical clocks. Hybrid timestamps follow Kulkarni et al.,
/// "Logical Physical Clocks", OPODIS 2014, with both parts packed into one number.
struct LWWRegister: System {
  enum TimestampKind: String, CaseIterable, Sendable { case clock, version, hybrid }

  var timestampKind = TimestampKind.clock
  var retryInterval = Duration.milliseconds(500)

  init() {}

  static let description = SystemDescription(
    name: "lww-register", version: 4, title: "Last write wins",
    summary: "A and B both accept writes. When two writes conflict, the higher timestamp wins.",
    sources: [
      "Johnson & Thomas, The Maintenance of Duplicate Databases, RFC 677 (1975)",
      "Lamport, Time, Clocks, and the Ordering of Events, CACM 21(7), 1978",
    ],
    omissions: "deletes; restoring a replica that lost its disk; timestamps chosen by clients; NTP, so a "
      + "wrong clock stays wrong; a hybrid clock's separate counter, since ours adds a microsecond instead",
    algorithmFile: "Systems/LWWRegister/LWWRegisterReplica.swift",
    nodes: ["A", "B"], accepts: .count(2...5),
    clients: [Client(name: "ann", near: "A"), Client(name: "ben", near: "B")],
    examples: ["write title draft", "write title final", "read title"])

  static let latency = Duration.milliseconds(75)

  static let witness: (any Witness<Register>)? = WriteLog()

  static let labels = Labels([.field("stamp"): "timestamp"])

  static let parameters: [Parameter<LWWRegister>] = [
    .choice(
      "stamp", label: "Order writes by", \.timestampKind,
      "how writes are ordered: by clock, version number, or both"),
    .time(
      "retry", label: "Retry after", \.retryInterval, .milliseconds(10)...(.seconds(10)),
      "how long a replica waits before resending"
    ),
  ]

  static let invariants = [
    Invariant<Register>.atEachNode("no write loses to a value its replica already had") {
      $0.discardedWriteCount == 0
    }
  ]

  static let eventualInvariants = [
    Invariant<Register>("all replicas hold the same values") { registers in
      registers.allSatisfy { $0.disk.versions == registers.first?.disk.versions }
    }
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Disk>) -> Register {
    var disk = Disk()
    if case .restart(let savedDisk) = power { disk = savedDisk }
    return Register(id: id, peers: nodes.filter { $0 != id }, settings: self, disk: disk)
  }

  func reconfigure(_ node: inout Register) { node.settings = self }

  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    let replicas = run.replicas
    // Replication retries until it succeeds, so the highest timestamp on any replica eventually wins.
    var winners: [Version] = []
    for replica in replicas {
      for version in replica.disk?.versions ?? [] { winners.merge(version) }
    }
    return .numbers(winners.map(\.callNumber))
  }

  /// Formats a timestamp, such as `2.201s` or `v2`.
  func format(_ stamp: Int64) -> String {
    timestampKind == .version ? "v\(stamp)" : timestampText(Instant(microseconds: stamp)) + "s"
  }
}

extension LWWRegister.Register {
  static let fields: [NodeField<Self>] = [
    NodeField("title", .text, "this replica's value for the key title") { node in
      node.titleVersion.map { .text($0.value) } ?? .none
    },
    NodeField("stamp", .list(.text), "that value's timestamp or version, and who wrote it") {
      $0.titleVersion.map($0.stampValue) ?? .none
    },
    NodeField("held", .list(.text), "all values that it holds") { node in
      .list(node.disk.versions.map { .text($0.description) })
    },
    NodeField("overruled", .int, "writes it accepted but discarded in favor of a value it already had") {
      .int($0.discardedWriteCount)
    },
  ]

  /// The version under the key `title`, which is the key that the fields display.
  private var titleVersion: LWWRegister.Version? { version(of: "title") }

  private func stampValue(_ version: LWWRegister.Version) -> Value {
    .list([.text(settings.format(version.stamp)), .node(version.node)])
  }
}

extension LWWRegister.Disk: Inspectable {
  /// Each key's value and the replica that accepted it.
  var fields: [Field] {
    versions.map { Field(name: $0.key, value: .list([.text($0.value), .text("by"), .node($0.node)])) }
  }
}
