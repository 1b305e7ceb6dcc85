import Engine

@testable import Systems

/// One statement, for the model and for PostgreSQL.
struct Query: Sendable {
  /// A `WHERE` clause.
  struct Filter: Sendable {
    let sql: String
    let matches: MVCCDatabase.Predicate

    static let all = Filter(sql: "true") { _ in true }
    static func id(_ id: Int) -> Filter { Filter(sql: "id = \(id)") { $0.key == "\(id)" } }
    static func value(_ value: Int) -> Filter { Filter(sql: "value = \(value)") { $0.value == value } }
    static func multiple(of factor: Int) -> Filter {
      Filter(sql: "value % \(factor) = 0") { $0.value.isMultiple(of: factor) }
    }
  }

  let sql: String
  let statement: MVCCDatabase.Statement

  static let commit = Query(sql: "COMMIT;", statement: .commit)
  static let rollback = Query(sql: "ROLLBACK;", statement: .rollback)

  static func select(_ filter: Filter) -> Query {
    Query(sql: "SELECT * FROM test WHERE \(filter.sql);", statement: .select(where: filter.matches))
  }

  static func set(_ filter: Filter, to value: Int) -> Query {
    Query(
      sql: "UPDATE test SET value = \(value) WHERE \(filter.sql);",
      statement: .update(where: filter.matches, set: { _ in value }))
  }

  static func add(_ amount: Int, to filter: Filter) -> Query {
    Query(
      sql: "UPDATE test SET value = value + \(amount) WHERE \(filter.sql);",
      statement: .update(where: filter.matches, set: { $0 + amount }))
  }

  static func insert(_ id: Int, _ value: Int) -> Query {
    Query(
      sql: "INSERT INTO test VALUES (\(id), \(value));",
      statement: .insert(MVCCDatabase.Row(key: "\(id)", value: value)))
  }

  static func delete(_ filter: Filter) -> Query {
    Query(sql: "DELETE FROM test WHERE \(filter.sql);", statement: .delete(where: filter.matches))
  }
}

/// A database that can run a schedule: the model, or PostgreSQL.
protocol ScheduleRunner {
  /// Loads `Schedule.initialRows`, and begins a transaction in each session.
  mutating func begin(_ level: MVCCDatabase.Level) throws

  /// Sends a statement, and waits until every session is idle or blocked.
  mutating func send(_ query: Query, to session: Int, turn: Int) throws

  /// The outcomes of each session's statements so far.
  var outcomes: [[MVCCDatabase.Outcome]] { get }

  func committedRows() throws -> [MVCCDatabase.Row]
}

/// An interleaving of up to three transactions on Hermitage's table. The sessions are numbered from 0.
struct Schedule: Sendable {
  static let sessions = 0..<3
  static let initialRows = [MVCCDatabase.Row(key: "1", value: 10), MVCCDatabase.Row(key: "2", value: 20)]

  let steps: [(session: Int, query: Query)]

  init(_ steps: [(Int, Query)]) { self.steps = steps }

  /// Creates three transactions of up to four statements, with values that often match each other's filters.
  init(seed: UInt64) {
    var random = Random(seed: seed, stream: "schedule")
    func pick(_ count: Int) -> Int { Int(random.below(Int64(count))) }
    func filter() -> Query.Filter {
      [.id(1), .id(1), .id(2), .id(2), .id(3), .all, .value(10 * (1 + pick(3))), .multiple(of: 20)][pick(8)]
    }
    var remaining = Self.sessions.map { _ in 2 + pick(4) }
    var nextID = 3
    var steps: [(Int, Query)] = []
    while remaining.contains(where: { $0 > 0 }) {
      let session = pick(remaining.count)
      guard remaining[session] > 0 else { continue }
      remaining[session] -= 1
      let value = 10 * (1 + pick(4))
      let choices: [Query] =
        remaining[session] == 0
        ? [.commit, .commit, .commit, .commit, .commit, .rollback]
        : [
          .select(filter()), .select(filter()), .select(filter()), .select(filter()),
          .set(filter(), to: value),
          .set(.id(1 + pick(2)), to: value), .add(10, to: filter()), .add(10, to: .id(1 + pick(2))),
          .insert(nextID, value), .delete(filter()),
        ]
      let query = choices[pick(choices.count)]
      if case .insert = query.statement { nextID += 1 }
      steps.append((session, query))
    }
    self.steps = steps
  }

  /// Sends each step as soon as its session isn't waiting. An aborted transaction skips its other steps.
  func run(at level: MVCCDatabase.Level, on runner: inout some ScheduleRunner) throws -> ScheduleResult {
    try runner.begin(level)
    var result = ScheduleResult()
    var remaining = steps
    while let index = remaining.firstIndex(where: { runner.outcomes[$0.session].last.isReady }) {
      let step = remaining.remove(at: index)
      try runner.send(step.query, to: step.session, turn: result.turns.count)
      result.turns.append(
        ScheduleResult.Turn(session: step.session, query: step.query, outcomes: runner.outcomes))
    }
    result.rows = try runner.committedRows()
    return result
  }

  func runOnModel(at level: MVCCDatabase.Level) throws -> ScheduleResult {
    var model = ModelRunner()
    return try run(at: level, on: &model)
  }
}

extension MVCCDatabase.Outcome? {
  /// Whether a session can take another statement after this one.
  fileprivate var isReady: Bool {
    switch self {
    case nil, .rows, .changed: true
    case .waiting, .committed, .aborted: false
    }
  }
}

/// Everything that the clients saw while a schedule ran.
struct ScheduleResult: CustomStringConvertible {
  struct Turn {
    let session: Int
    let query: Query
    /// Every session's outcomes, once the statement had finished or blocked.
    let outcomes: [[MVCCDatabase.Outcome]]

    /// The sessions that others are waiting for, once for each waiter.
    var blockers: [Int] {
      outcomes.compactMap { if case .waiting(let holder) = $0.last { holder } else { nil } }
    }
    var deadlockCount: Int { outcomes.count { $0.last == .aborted(.deadlock) } }
  }

  var turns: [Turn] = []
  var rows: [MVCCDatabase.Row] = []

  var outcomes: [[MVCCDatabase.Outcome]] { turns.last?.outcomes ?? [] }

  func agrees(with other: ScheduleResult) -> Bool {
    turns.map(\.outcomes) == other.turns.map(\.outcomes) && rows == other.rows
  }

  /// The turns whose own statement ended in a deadlock, at once.
  var deadlockTurns: [Int] {
    turns.indices.filter { turns[$0].outcomes[turns[$0].session].last == .aborted(.deadlock) }
  }

  /// Whether PostgreSQL's result could depend on how its processes are scheduled. Two statements that wake up
  /// together race for the row, and one that waits twice may look for a deadlock during either wait.
  var hasRace: Bool {
    turns.contains { Set($0.blockers).count < $0.blockers.count }
      || turns.last?.deadlockCount != deadlockTurns.count
  }

  /// Whether running the committed transactions one at a time, in some order, gives the same reads, the same
  /// counts and the same table. It knows nothing about versions or dependencies.
  var isSerializable: Bool {
    func canFinish(_ sessions: [Int], from table: [MVCCDatabase.Row]) -> Bool {
      guard !sessions.isEmpty else { return table == rows }
      return sessions.contains { session in
        var table = table
        let alone = turns.filter { $0.session == session }.map { table.apply($0.query.statement) }
        return alone == outcomes[session] && canFinish(sessions.filter { $0 != session }, from: table)
      }
    }
    return canFinish(outcomes.indices.filter { outcomes[$0].last == .committed }, from: Schedule.initialRows)
  }

  var description: String {
    turns.map { turn in
      let latest = turn.outcomes.map { $0.last.map { "\($0)" } ?? "idle" }
      return "\(turn.session): \(turn.query.sql)  \(latest.joined(separator: " | "))"
    }.joined(separator: "\n") + "\n\(rows)"
  }
}

extension [MVCCDatabase.Row] {
  /// Runs a statement on a plain table that nobody else is using.
  mutating func apply(_ statement: MVCCDatabase.Statement) -> MVCCDatabase.Outcome {
    let before = self
    switch statement {
    case .select(let matches): return .rows(filter(matches))
    case .insert(let row):
      self = (before + [row]).sorted { $0.key < $1.key }
      return .changed(1)
    case .update(let matches, let newValue):
      self = map { matches($0) ? MVCCDatabase.Row(key: $0.key, value: newValue($0.value)) : $0 }
      return .changed(before.count(where: matches))
    case .delete(let matches):
      removeAll(where: matches)
      return .changed(before.count - count)
    case .commit: return .committed
    case .rollback: return .aborted(.rollback)
    }
  }
}

private struct ModelRunner: ScheduleRunner {
  private var database = MVCCDatabase(rows: Schedule.initialRows)

  var outcomes: [[MVCCDatabase.Outcome]] { database.transactions.map(\.outcomes) }

  mutating func begin(_ level: MVCCDatabase.Level) {
    for _ in Schedule.sessions { _ = database.begin(level) }
  }

  mutating func send(_ query: Query, to session: Int, turn: Int) {
    database.execute(query.statement, in: session)
  }

  func committedRows() -> [MVCCDatabase.Row] { database.rows(seenBy: nil) }
}
