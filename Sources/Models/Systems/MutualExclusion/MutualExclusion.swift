import Engine

/// Ricart and Agrawala's mutual exclusion: a process enters its critical section once every other process has
/// said OK, and timestamps decide who has to wait.
///
/// The algorithm is in `MutualExclusionPeer.swift`.
///
/// It's safe because a process that has said OK to a request gives its own later requests higher timestamps.
/// So a timestamp that a scenario chooses can only move a clock forward, and the clock is kept on disk.
/// `catch_up off` and a wiped disk both break that rule. With `silence consent`, a crash no longer blocks
/// everyone, but a partition lets two processes in.
struct MutualExclusion: System {
  /// What a process does about a peer that doesn't answer a probe.
  enum Silence: String, CaseIterable, Sendable { case wait, consent }

  var holdTime = Duration.milliseconds(400)
  var timeout = Duration.seconds(3)
  var silence = Silence.wait
  var catchesUp = true
  var processCount = 3
  private(set) var ids = NodeNumbers([])

  static let description = SystemDescription(
    name: "mutual-exclusion", version: 1, title: "Ricart-Agrawala lock",
    summary: "A process needs everyone's OK to enter its critical section. The lowest timestamp goes first.",
    sources: [
      "Ricart and Agrawala, An Optimal Algorithm for Mutual Exclusion in Computer Networks, CACM 1981",
      "Coulouris et al., Distributed Systems: Concepts and Design, 5th edition, 2011",
    ],
    omissions: "clocks that tick at every event, as in some textbooks (ours only count requests, but you can "
      + "choose timestamps); ties that go to the higher ID (ours go to the lower); counting a multicast as "
      + "one message, which makes an entry cost N instead of 2(N-1); Lamport's lock, which costs 3(N-1); "
      + "Carvalho and Roucairol's reuse of an OK. Most textbooks have no probes, so we don't count those, "
      + "or an OK that's repeated",
    algorithmFile: "Systems/MutualExclusion/MutualExclusionPeer.swift",
    nodes: ["p1", "p2", "p3"], examples: ["enter"])

  static let labels = Labels([.message("ok"): "OK", .field("counter"): "logical clock"])

  static let parameters: [Parameter<Self>] = [
    .choice(
      "silence", label: "Silence rule", \.silence,
      "whether to wait for a peer that ignores a probe, or assume its consent"),
    .time(
      "timeout", \.timeout, .milliseconds(200)...(.seconds(60)),
      "how long to wait for an OK before a probe, and then for its answer"),
    .time(
      "hold", label: "Time inside", \.holdTime, .milliseconds(10)...(.seconds(10)),
      "how long a process stays in its critical section"),
    .flag(
      "catch_up", label: "Clocks catch up", \.catchesUp,
      "whether a clock jumps to the highest timestamp that it has seen"),
    .nodes("processes", \.processCount, 2...6, "how many there are; the number that ends a name is its ID"),
  ]

  static let safety = "at most one process is in its critical section"

  static let invariants = [Invariant<Peer>(safety) { peers in peers.count { $0.state == .held } <= 1 }]

  static let witness: (any Witness<Peer>)? = Entries()

  static let metrics: [Metric<Self>] = [
    Metric("entry_order", .list(.node), "who entered, in order (the last 100)", needsGlobalView: true) {
      run in
      .list(run.witness(Entries.self).recent.map { .node($0.node) })
    },
    Metric("total_cost", .int, "requests and OKs sent, without probes or repeats", needsGlobalView: true) {
      .int($0.witness(Entries.self).messageCount)
    },
  ]

  static let tables: [Table<Self>] = [
    Table(
      "entries", "the last 100 entries into the critical section, in order",
      [
        FieldSchema("node", .node, "who entered"), FieldSchema("timestamp", .int, "its request's timestamp"),
        FieldSchema("at", .time, "when it entered"),
        FieldSchema("cost", .int, "how many requests and OKs that took"),
      ]
    ) { run in
      run.witness(Entries.self).recent.map {
        [.node($0.node), .int($0.timestamp), .time($0.time - .zero), .int($0.cost)]
      }
    }
  ]

  /// A probe replaces whatever was lost, and then everyone gets a turn.
  var recoveryTime: Duration { max(Self.defaultRecoveryTime, (timeout + holdTime * processCount) * 2) }

  var settingConflicts: [String] { ids.conflicts(in: 0...9_999) }

  static func losesRequests(in crash: CrashKind) -> Bool { true }

  mutating func adopt(_ roster: Roster) { ids = NodeNumbers(roster.nodes) }

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Peer.Disk>) -> Peer {
    let disk = if case .restart(let saved) = power { saved } else { Peer.Disk() }
    return Peer(others: nodes.filter { $0 != id }, settings: self, disk: disk)
  }

  func reconfigure(_ node: inout Peer) { node.settings = self }

  /// Has a process ask for its critical section. The response is the timestamp with which it entered.
  struct Request: ClientRequest {
    /// The timestamp to use, if the process's clock allows it.
    private(set) var timestamp: Int?

    static let usages = [
      Usage(
        "enter", ["[TIMESTAMP]"],
        "asks to enter, if it's idle; TIMESTAMP is 1 to 99999, and is raised above any that it has seen, "
          + "so make concurrent requests at the same time")
    ]

    init?(words: [Word]) {
      guard words.first?.text == "enter", words.count <= 2 else { return nil }
      guard words.count == 2 else { return }
      guard let number = Int(words[1].text), (1...99_999).contains(number) else { return nil }
      timestamp = number
    }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }
}

extension MutualExclusion.Peer {
  static let fields: [NodeField<Self>] = [
    NodeField("state", .symbol(State.allCases.map(\.rawValue)), "whether it's idle, waiting or inside") {
      .text($0.state.rawValue)
    },
    NodeField("timestamp", .int, "its request's timestamp; nil while it's idle") {
      $0.state == .released ? .none : .int($0.timestamp)
    },
    NodeField("missing", .list(.node), "whose OK it still needs") { .list($0.missing.map(Value.node)) },
    NodeField("deferred", .list(.node), "who gets its OK when it leaves, in order of arrival") {
      .list($0.deferred.map(Value.node))
    },
    NodeField("counter", .int, "its logical clock") { .int($0.disk.clock) },
  ]

  var badge: Badge { state == .held ? Badge("HELD", tone: .strong) : Badge() }
}
