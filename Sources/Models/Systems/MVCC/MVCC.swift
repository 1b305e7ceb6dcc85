import Engine

/// A database server whose transactions advance one statement at a time, in whatever order a client asks for.
///
/// The algorithm is in `MVCCServer.swift`.
///
/// `application` chooses the transactions. With `isolation serializable`, those that commit are equivalent to
/// running them one at a time. The two weaker levels each allow some of the classic anomalies.
struct MVCC: System {
  var level = MVCCDatabase.Level.serializable
  var application = Application.onCall

  static let description = SystemDescription(
    name: "mvcc", version: 1, title: "Transactions and isolation levels",
    summary:
      "db runs concurrent transactions as PostgreSQL does, and app picks the order of their statements.",
    sources: [
      "Berenson et al., A Critique of ANSI SQL Isolation Levels, SIGMOD 1995",
      "Ports and Grittner, Serializable Snapshot Isolation in PostgreSQL, PVLDB 5(12), 2012",
      "PostgreSQL documentation, Transaction Isolation",
    ],
    omissions:
      "PostgreSQL's default of read committed (ours is serializable), indexes, constraints, explicit "
      + "locks, vacuuming, and the delay before a deadlock is detected",
    algorithmFile: "Systems/MVCC/MVCCServer.swift",
    nodes: ["db"], clients: [Client(name: "app", near: "db")],
    examples: ["next t1", "next t2", "next t3", "finish t1", "finish t2", "retry t1", "retry t2", "reset"])

  static let parameters: [Parameter<Self>] = [
    .choice("isolation", \.level, "the isolation level of the transactions that begin from now on"),
    .choice("application", \.application, "which table and transactions to load; changing it starts over"),
  ]

  static let metrics = [
    Metric<Self>("anomaly", .bool, "whether the committed transactions depend on each other in a cycle") {
      .bool($0.sessions.database.hasAnomaly)
    },
    Metric<Self>("cycle", .bool, "the same, counting the transactions that are still open") {
      .bool($0.sessions.database.hasCycle)
    },
    Metric<Self>("aborts", .int, "the transactions that have aborted since the table was loaded") {
      .int($0.sessions.abortCount)
    },
    Metric<Self>("deadlocks", .int, "how many of them were aborted to break a deadlock") { run in
      .int(run.sessions.database.transactions.count { $0.abortReason == .deadlock })
    },
  ]

  static let tables = [
    Table<Self>(
      "sessions", "each program's latest transaction",
      [
        FieldSchema("name", .text, "t1, t2 or t3"),
        FieldSchema("state", .symbol(Sessions.Status.allCases.map(\.rawValue)), "how it stands"),
        FieldSchema("statements", .int, "how many statements it has sent"),
        FieldSchema("reads", .list(.int), "the numbers that it has read, in order"),
      ]
    ) { run in
      let sessions = run.sessions
      return sessions.all.map {
        [
          .text($0.name), .text(sessions.status(of: $0).rawValue), .int($0.turns.count),
          .list(sessions.reads(of: $0).map(Value.int)),
        ]
      }
    },
    Table<Self>(
      "rows", "the table's committed rows",
      [FieldSchema("key", .text, "the row's name"), FieldSchema("value", .int, "its latest committed value")]
    ) { run in run.sessions.database.rows(seenBy: nil).map { [.text($0.key), .int($0.value)] } },
  ]

  static let invariants = [
    Invariant<Server>.atEachNode("the committed transactions are serializable") {
      !$0.disk.sessions.database.hasAnomaly
    }
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Server.Disk>) -> Server {
    switch power {
    case .first: Server(level: level, disk: recovered(nil))
    case .restart(let disk):
      Server(level: level, disk: recovered(disk), interrupted: disk.sessions.unfinished)
    case .wiped: Server(level: level, disk: recovered(nil), isWiped: true)
    }
  }

  func reconfigure(_ node: inout Server) {
    node.level = level
    if node.disk.sessions.application != application { node.disk.sessions = Sessions(application) }
  }

  /// Returns what a server makes of its disk when it boots.
  fileprivate func recovered(_ saved: Server.Disk?) -> Server.Disk {
    var disk = saved ?? Server.Disk(sessions: Sessions(application))
    if disk.sessions.application != application { disk.sessions = Sessions(application) }
    disk.sessions.recover()
    return disk
  }

  enum Request: ClientRequest {
    case next(session: String)
    case finish(session: String)
    case retry(session: String)
    case reset

    static var usages: [Usage] {
      [
        Usage("next", ["KEY"], "runs the next statement of t1, t2 or t3", mayBeRefused: true),
        Usage("finish", ["KEY"], "runs its statements until it ends or has to wait", mayBeRefused: true),
        Usage("retry", ["KEY"], "takes it back to its first statement after an abort", mayBeRefused: true),
        Usage("reset", [], "reloads the table, and starts every transaction over"),
      ]
    }

    init?(words: [Word]) {
      switch (words.first?.text, words.count) {
      case ("next", 2): self = .next(session: words[1].text)
      case ("finish", 2): self = .finish(session: words[1].text)
      case ("retry", 2): self = .retry(session: words[1].text)
      case ("reset", 1): self = .reset
      default: return nil
      }
    }

    var effect: Operation.Effect { .none }
    var key: String? { nil }
    var input: Value? { nil }
  }
}

extension MVCC.Server {
  static let fields: [NodeField<Self>] = [
    NodeField("table", .list(.text), "the committed rows") { $0.disk.sessions.committedRows },
    NodeField("progress", .list(.text), "how each session's transaction stands") { node in
      let sessions = node.disk.sessions
      return .list(sessions.all.map { .text("\($0.name)=\(sessions.status(of: $0).rawValue)") })
    },
  ]
}

extension Simulation<MVCC> {
  /// The first node's sessions. While it's down, they're what it will find when it restarts.
  var sessions: MVCC.Sessions {
    let replica = replicas[0]
    return (replica.process?.disk ?? system.recovered(replica.disk)).sessions
  }
}
