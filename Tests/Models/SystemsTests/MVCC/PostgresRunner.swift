@testable import Systems

/// Runs schedules on a real server, with a `psql` for each session and one more that watches for locks.
struct PostgresRunner: ScheduleRunner {
  /// The turns whose statements look for a deadlock as soon as they wait, or nil for all of them.
  ///
  /// The victim is whoever looks first, which normally depends on timing. The other statements never look. If
  /// the model names the wrong turns, the sessions are reported as waiting, so this can't hide a difference.
  var deadlockTurns: [Int]?

  private(set) var outcomes: [[MVCCDatabase.Outcome]] = []
  private let observer: Psql
  private let sessions: [Psql]

  /// Each session's statement that has no reply yet, and whether it looks for deadlocks.
  private var pending: [Int: (query: Query, detectsDeadlock: Bool)] = [:]

  init(_ server: PostgresServer) throws {
    observer = try server.connect()
    sessions = try Schedule.sessions.map { _ in try server.connect() }
    try observer.query("CREATE TABLE test (id int PRIMARY KEY, value int);")
  }

  mutating func begin(_ level: MVCCDatabase.Level) throws {
    guard pending.isEmpty else { throw PostgresFailure(description: "the last schedule is still waiting") }
    for session in sessions { try session.query("ROLLBACK \\; BEGIN ISOLATION LEVEL \(level.text);") }
    // A statement locks rows in the order in which they're stored, so start from an empty file.
    let rows = Schedule.initialRows.map { "(\($0.key), \($0.value))" }.joined(separator: ", ")
    try observer.query("TRUNCATE test \\; INSERT INTO test VALUES \(rows);")
    outcomes = sessions.map { _ in [] }
  }

  mutating func send(_ query: Query, to session: Int, turn: Int) throws {
    let detectsDeadlock = deadlockTurns?.contains(turn) ?? true
    sessions[session].send("SET deadlock_timeout = '\(detectsDeadlock ? "1ms" : "1d")' \\; \(query.sql)")
    pending[session] = (query, detectsDeadlock)
    outcomes[session].append(.waiting(for: session))
    repeat { try collectReplies() } while try !isSettled()
  }

  func committedRows() throws -> [MVCCDatabase.Row] { Self.rows(in: try observer.query("TABLE test;")) }

  private mutating func collectReplies() throws {
    for (session, statement) in pending where sessions[session].hasReply {
      report(try Self.outcome(of: statement.query, sessions[session].reply()), to: session)
      pending[session] = nil
    }
  }

  /// Returns whether nothing more can happen until the next statement, and if so, records who waits for whom.
  private mutating func isSettled() throws -> Bool {
    var blockers: [Int: Int] = [:]
    for session in pending.keys {
      let backends = try observer.query("SELECT unnest(pg_blocking_pids(\(sessions[session].backend)));")
      guard let blocker = sessions.firstIndex(where: { backends.contains($0.backend) }) else { return false }
      blockers[session] = blocker
    }
    // Without a cycle, every chain of waits ends at an idle session.
    let hasCycle = blockers.keys.contains { first in
      Array(sequence(first: first) { blockers[$0] }.prefix(sessions.count + 1)).count > sessions.count
    }
    if hasCycle, pending.values.contains(where: \.detectsDeadlock) { return false }
    for (session, blocker) in blockers { report(.waiting(for: blocker), to: session) }
    return true
  }

  private mutating func report(_ outcome: MVCCDatabase.Outcome, to session: Int) {
    outcomes[session][outcomes[session].count - 1] = outcome
  }

  private static func outcome(of query: Query, _ reply: Psql.Reply) throws -> MVCCDatabase.Outcome {
    switch (reply.code, query.statement) {
    case ("00000", .select): .rows(rows(in: reply.lines))
    case ("00000", .commit): .committed
    case ("00000", .rollback): .aborted(.rollback)
    case ("00000", _): .changed(reply.rowCount)
    case ("40P01", _): .aborted(.deadlock)
    case ("40001", _): .aborted(reply.lines[0].contains("dependencies") ? .dependencies : .concurrentUpdate)
    default: throw PostgresFailure(description: "\(query.sql): \(reply.lines)")
    }
  }

  private static func rows(in lines: [String]) -> [MVCCDatabase.Row] {
    lines.map { $0.split(separator: "|") }
      .map { MVCCDatabase.Row(key: String($0[0]), value: Int($0[1]) ?? .min) }.sorted { $0.key < $1.key }
  }
}
