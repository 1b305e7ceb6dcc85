import Engine

/// Three replicas that all accept writes. With `rule vectors`, a write replaces only the values its client
/// has seen.
///
/// The algorithm is in `VersionVectorsServer.swift`.
///
/// With `rule lamport`, only the value with the highest Lamport timestamp survives, with ties going to the
/// higher-numbered replica. That's the classic bug, because it can discard a write that nobody has read.
struct VersionVectors: System {
  enum Rule: String, CaseIterable, Sendable { case vectors, lamport }

  var rule = Rule.vectors
  let syncInterval = Duration.seconds(1)
  var replicaCount = 3

  init() {}

  static let description = SystemDescription(
    name: "version-vectors", version: 5, title: "Version vectors",
    summary: "A, B and C all accept writes, and version vectors determine which values supersede which.",
    sources: [
      "Parker et al., Detection of Mutual Inconsistency in Distributed Systems, IEEE TSE 1983",
      "DeCandia et al., Dynamo: Amazon's Highly Available Key-value Store, SOSP 2007",
      "Preguiça et al., Dotted Version Vectors: Logical Clocks for Optimistic Replication, 2010",
    ],
    omissions:
      "version vector pruning, anti-entropy (a replica resends only its own writes), and noticing a lost "
      + "disk write (after an unsynced crash, a replica can reuse a version number)",
    algorithmFile: "Systems/VersionVectors/VersionVectorsServer.swift",
    nodes: ["A", "B", "C"],
    clients: [Client(name: "ann", near: "A"), Client(name: "ben", near: "B")],
    examples: ["read plan", "write plan tea", "write plan cake", "merge plan both"])

  static let latency = Duration.milliseconds(30)
  /// An acknowledged write may disappear only if a causally later write has replaced it.
  static let keepsOnlyLastWrite = false
  static let hasOrderedReads = false

  static let labels = Labels([.choice("lamport"): "Lamport"])

  static let parameters: [Parameter<VersionVectors>] = [
    .choice(
      "rule", label: "Conflict rule", \.rule,
      "which values are kept: all concurrent ones, or the one with the highest timestamp"),
    .nodes("replicas", \.replicaCount, 2...5, "how many replicas there are, each with an entry in a vector"),
  ]

  static let tables: [Table<VersionVectors>] = [
    Table(
      "siblings", "concurrent values of the same key on each replica",
      [
        FieldSchema("node", .node, "the replica"), FieldSchema("key", .text, "the key"),
        FieldSchema("value", .text, "the value"),
        FieldSchema("vector", .clock, "its version vector"),
        FieldSchema("client", .node, "who wrote it"),
      ]
    ) { run in
      rows(of: run) { id, keyState in
        guard keyState.versions.count > 1 else { return [] }
        return keyState.versions.map { version in
          let client = run.operation(version.callNumber).client
          return [
            .node(id), .text(keyState.key), .text(version.value), .clock(version.clock.causalHistory.counts),
            .node(client),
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
      rows(of: run) { id, keyState in
        [[.node(id), .text(keyState.key), .int(keyState.versions.count), .clock(keyState.seenWrites.counts)]]
      }
    },
    Table(
      "writes", "every write a replica accepted",
      [
        FieldSchema("key", .text, "the key"), FieldSchema("value", .text, "what was written"),
        FieldSchema("client", .node, "who wrote it"),
        FieldSchema("node", .node, "the replica that accepted it"),
        FieldSchema("vector", .clock, "its version vector"),
        FieldSchema("merged", .bool, "whether it knowingly replaced two or more siblings"),
      ]
    ) { run in
      run.replicas.flatMap { $0.disk?.acceptedWrites ?? [] }.map { write in
        [
          .text(write.key), .text(write.version.value), .node(run.operation(write.version.callNumber).client),
          .node(write.version.clock.dot.node), .clock(write.version.clock.causalHistory.counts),
          .bool(write.replaced.count > 1),
        ]
      }
    },
  ]

  private static func rows(
    of run: Simulation<VersionVectors>, _ body: (NodeID, Server.KeyState) -> [[Value]]
  ) -> [[Value]] {
    run.replicas.flatMap { replica in (replica.disk?.keyStates ?? []).flatMap { body(replica.id, $0) } }
  }

  static let invariants = [
    Invariant<Server>.atEachNode("siblings are always concurrent") { server in
      server.settings.rule == .lamport
        || server.disk.keyStates.allSatisfy { $0.versions == $0.versions.withoutSuperseded }
    },
    Invariant<Server>("each dot identifies exactly one write") { servers in
      servers.allSatisfy { server in
        servers.allSatisfy { other in server.id >= other.id || server.disk.agrees(with: other.disk) }
      }
    },
    Invariant("a write replaces only values that its client has seen", monitor: UnreadValueMonitor()),
  ]

  static let historyGuarantees = [HistoryGuarantee.lostAcked]

  static let eventualInvariants = [
    Invariant<Server>("all replicas hold the same values") { servers in
      let first = servers.first?.disk.keyStates.sorted { $0.key < $1.key }.map(\.versions)
      return servers.allSatisfy { $0.disk.keyStates.sorted { $0.key < $1.key }.map(\.versions) == first }
    }
  ]

  static let witness: (any Witness<Server>)? = Ancestry()

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    switch power {
    case .first: Server(id: id, nodes: nodes, settings: self, disk: Server.Disk())
    case .restart(let disk): Server(id: id, nodes: nodes, settings: self, disk: disk)
    case .wiped: Server(id: id, nodes: nodes, settings: self, disk: Server.Disk(), isWiped: true)
    }
  }

  func reconfigure(_ node: inout Server) { node.settings = self }

  /// A write survives as long as some replica holds it or a causally later value.
  func survivingWrites(in run: Simulation<Self>) -> SurvivingWrites {
    let lineages = run.witness(Ancestry.self).lineages
    let versions = run.replicas.flatMap { $0.disk?.keyStates.flatMap(\.versions) ?? [] }
    let current = versions.compactMap { lineages[$0.callNumber] }
    return .writes { write in current.contains { $0.contains(write.number) } }
  }
}

extension VersionVectors.Server {
  static let fields: [NodeField<Self>] = [
    NodeField(
      "value", .text, "the value of its most recently changed key, with its vector or timestamp"
    ) { node in
      node.lastChangedVersions.first.map { .text($0.description(under: node.settings.rule)) } ?? .none
    },
    NodeField("sibling", .text, "that value's siblings") { $0.siblingsValue },
    NodeField("keys", .int, "how many keys it holds") { .int($0.disk.keyStates.count) },
  ]

  var badge: Badge {
    let hasSiblings = disk.keyStates.contains { $0.versions.count > 1 }
    if hasSiblings { return Badge("BOTH", tone: .waiting) }
    return Badge(disk.keyStates.isEmpty ? "NONE" : "ONE")
  }

  private var lastChangedVersions: [VersionVectors.Version] { disk.versions(of: disk.lastChangedKey) }

  private var siblingsValue: Value {
    let siblings = lastChangedVersions.dropFirst().map { $0.description(under: settings.rule) }
    return siblings.isEmpty ? .none : .text(siblings.joined(separator: ", "))
  }
}

extension VersionVectors.Server.Disk {
  /// Each key's versions and seen writes, followed by a summary of the writes that this replica accepted.
  var fields: [Field] {
    let keys = keyStates.map { keyState in
      let values = keyState.versions.enumerated().map { index, version -> [Value] in
        [.text(index == 0 ? "value" : "sibling"), .text(version.value), .text(version.clock.description)]
      }
      return Field(
        name: keyState.key,
        value: .table(values + [[.text("seen"), .text(keyState.seenWrites.description)]]))
    }
    let newest = acceptedWrites.last.map { Value.text("\($0.key)=\($0.version)") } ?? .none
    return keys + [
      Field(name: "count", value: .int(lamportTime)),
      Field(name: "taken", value: .int(acceptedWrites.count)),
      Field(name: "newest", value: newest),
    ]
  }

  /// Whether versions that share a dot are identical on both disks.
  fileprivate func agrees(with other: Self) -> Bool {
    keyStates.allSatisfy { keyState in
      let otherVersions = other.versions(of: keyState.key)
      return keyState.versions.allSatisfy { version in
        otherVersions.allSatisfy { $0.clock.dot != version.clock.dot || $0 == version }
      }
    }
  }
}
