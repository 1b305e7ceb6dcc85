/// One table with PostgreSQL's multiversion concurrency control and its three isolation levels.
///
/// An update adds a version of a row and keeps the old one, and a snapshot decides which one a statement
/// sees. Readers never wait. A writer locks the row until its transaction ends. `PostgresTests` compares all
/// of this with a real server.
struct MVCCDatabase: Sendable {
  /// An index into `transactions`.
  typealias ID = Int
  typealias Predicate = @Sendable (Row) -> Bool

  enum Level: String, CaseIterable, Sendable {
    /// Each statement takes a new snapshot.
    case readCommitted = "read_committed"
    /// Snapshot isolation: the first statement's snapshot lasts for the whole transaction.
    case repeatableRead = "repeatable_read"
    /// Serializable snapshot isolation, which also aborts a transaction that could complete a cycle.
    case serializable

    var text: String { rawValue.replacing("_", with: " ") }
  }

  struct Row: Equatable, Sendable {
    let key: String
    let value: Int
  }

  enum Statement: Sendable {
    case select(where: Predicate)
    /// Adds a row. Its key has to be new, because there's no unique index to check that.
    case insert(Row)
    case update(where: Predicate, set: @Sendable (Int) -> Int)
    case delete(where: Predicate)
    case commit, rollback
  }

  /// What has become of a statement.
  enum Outcome: Equatable, Sendable {
    /// The rows that it read, in the order of their keys.
    case rows([Row])
    /// How many rows it inserted, updated or deleted.
    case changed(Int)
    case waiting(for: ID)
    case committed
    case aborted(AbortReason)
  }

  enum AbortReason: Sendable {
    case rollback, crash, deadlock
    /// It tried to write a row that another transaction changed after its snapshot.
    case concurrentUpdate
    /// It was part of a dangerous structure of read-write dependencies.
    case dependencies
  }

  struct Version: Sendable {
    let row: Row
    /// PostgreSQL's `xmin`. It's nil for a row that the table started with.
    let creator: ID?
    /// PostgreSQL's `xmax`: the last transaction that replaced or deleted this version. It may have aborted.
    fileprivate(set) var deleter: ID?
    /// The index of the version that the deleter replaced this one with.
    fileprivate var successor: Int?
    /// The last transaction that locked this version.
    fileprivate var locker: ID?
  }

  /// A statement's search for the rows that it reads or writes.
  struct Scan: Sendable {
    let matches: Predicate
    /// A snapshot is a number of commits, and sees the transactions that made them.
    fileprivate let snapshot: Int
    /// The later snapshots in which read committed took another look at some of the rows, by key.
    fileprivate var rechecks: [String: Int] = [:]

    func snapshot(of key: String) -> Int { rechecks[key] ?? snapshot }
  }

  /// An update or a delete that's in progress.
  fileprivate struct Write: Sendable {
    var scan: Scan
    /// Returns a row's new value, or nil to delete it.
    let change: @Sendable (Int) -> Int?
    /// The indices of the versions that it has yet to write.
    var targets: [Int]
    var changedCount = 0
  }

  struct Transaction: Sendable {
    let level: Level
    /// One for each statement so far. The last one changes when a wait ends.
    fileprivate(set) var outcomes: [Outcome] = []
    /// The scans of the statements that have finished.
    fileprivate(set) var scans: [Scan] = []
    /// Which commit this was, counting from 1.
    fileprivate(set) var commitNumber: Int?
    /// The dependencies that it had when it aborted, including one that it was denied.
    fileprivate(set) var conflicts: [Dependency] = []
    fileprivate var firstSnapshot: Int?
    fileprivate var write: Write?

    var isCommitted: Bool { commitNumber != nil }
    var isOpen: Bool { !isCommitted && abortReason == nil }
    var abortReason: AbortReason? { if case .aborted(let reason) = outcomes.last { reason } else { nil } }
    /// The transaction whose lock it's waiting for.
    var blocker: ID? { if case .waiting(let holder) = outcomes.last { holder } else { nil } }
  }

  /// Oldest first, which is also the order in which a statement visits them.
  private(set) var versions: [Version]
  private(set) var transactions: [Transaction] = []
  private var commitCount = 0
  /// The transactions that are waiting for locks, in the order in which they began to.
  private var waiters: [ID] = []

  init(rows: [Row]) { versions = rows.map { Version(row: $0, creator: nil) } }

  mutating func begin(_ level: Level) -> ID {
    transactions.append(Transaction(level: level))
    return transactions.count - 1
  }

  /// Runs a statement, and then any others that were waiting for the locks that it releases.
  ///
  /// - Precondition: The transaction is open and isn't waiting.
  mutating func execute(_ statement: Statement, in id: ID) {
    precondition(transactions[id].isOpen && transactions[id].blocker == nil, "the session isn't ready")
    let snapshot = nextSnapshot(of: id)
    if transactions[id].firstSnapshot == nil { transactions[id].firstSnapshot = snapshot }
    switch statement {
    case .select(let predicate):
      transactions[id].scans.append(Scan(matches: predicate, snapshot: snapshot))
      finish(id, with: .rows(rows(seenBy: id).filter(predicate)))
    case .insert(let row):
      versions.append(Version(row: row, creator: id))
      finish(id, with: .changed(1))
    case .update(let predicate, let newValue): startWrite(in: id, where: predicate, change: newValue)
    case .delete(let predicate): startWrite(in: id, where: predicate) { _ in nil }
    case .commit: finish(id, with: .committed)
    case .rollback: abort(id, .rollback)
    }
    while let index = waiters.firstIndex(where: isUnblocked) { resumeWrite(in: waiters.remove(at: index)) }
  }

  /// Aborts every open transaction, as a server does when it recovers from a crash.
  mutating func recover() {
    for id in transactions.indices where transactions[id].isOpen {
      report(.aborted(.crash), to: id)
      transactions[id].write = nil
    }
    waiters = []
  }

  // MARK: Snapshots

  /// Returns the rows that a transaction's next statement would see, or those that are committed for nil.
  func rows(seenBy id: ID?) -> [Row] {
    visibleVersions(to: id).map { versions[$0].row }.sorted { $0.key < $1.key }
  }

  /// Returns the indices of the versions that `rows(seenBy:)` reads.
  func visibleVersions(to id: ID?) -> [Int] {
    let snapshot = id.map(nextSnapshot) ?? commitCount
    func sees(_ writer: ID) -> Bool { writer == id || isCommitted(writer, in: snapshot) }
    return versions.indices.filter {
      versions[$0].creator.map(sees) != false && versions[$0].deleter.map(sees) != true
    }
  }

  func isCommitted(_ id: ID, in snapshot: Int) -> Bool { transactions[id].commitNumber ?? .max <= snapshot }

  private func nextSnapshot(of id: ID) -> Int {
    transactions[id].level == .readCommitted ? commitCount : transactions[id].firstSnapshot ?? commitCount
  }

  // MARK: Writes and locks

  /// Returns the open transaction that has locked a version, if any.
  func lockHolder(of version: Version) -> ID? {
    version.locker.flatMap { transactions[$0].isOpen ? $0 : nil }
  }

  /// Each transaction that's waiting, as a dependency on the one that it's waiting for.
  var waits: [Dependency] {
    waiters.compactMap { id in
      guard let holder = transactions[id].blocker, let target = transactions[id].write?.targets.first else {
        return nil
      }
      return Dependency(.wait, from: holder, to: id, key: versions[target].row.key)
    }
  }

  private func isUnblocked(_ id: ID) -> Bool {
    transactions[id].blocker.map { transactions[$0].isOpen } != true
  }

  private mutating func startWrite(
    in id: ID, where predicate: @escaping Predicate, change: @escaping @Sendable (Int) -> Int?
  ) {
    transactions[id].write = Write(
      scan: Scan(matches: predicate, snapshot: nextSnapshot(of: id)), change: change,
      targets: visibleVersions(to: id).filter { predicate(versions[$0].row) })
    resumeWrite(in: id)
  }

  /// Writes one row after another, until the statement finishes, fails or has to wait.
  private mutating func resumeWrite(in id: ID) {
    guard var write = transactions[id].write else { return }
    transactions[id].write = nil
    while let index = write.targets.first {
      let version = versions[index]
      let key = version.row.key
      if let holder = lockHolder(of: version), holder != id {
        guard !isWaiting(holder, for: id) else {
          return abort(id, .deadlock, denied: Dependency(.wait, from: holder, to: id, key: key))
        }
        transactions[id].write = write
        waiters.append(id)
        return report(.waiting(for: holder), to: id)
      }
      write.targets.removeFirst()
      if let winner = version.deleter, transactions[winner].isCommitted {
        guard transactions[id].level == .readCommitted else {
          return abort(id, .concurrentUpdate, denied: Dependency(.denied, from: winner, to: id, key: key))
        }
        write.scan.rechecks[key] = commitCount
        if let successor = version.successor { write.targets.insert(successor, at: 0) }
        continue
      }
      // A newer version stays locked even if it no longer matches.
      versions[index].locker = id
      guard write.scan.matches(version.row) else { continue }
      replace(index, with: write.change(version.row.value), in: id)
      write.changedCount += 1
    }
    transactions[id].scans.append(write.scan)
    finish(id, with: .changed(write.changedCount))
  }

  private mutating func replace(_ index: Int, with value: Int?, in id: ID) {
    versions[index].deleter = id
    versions[index].successor = value == nil ? nil : versions.count
    guard let value else { return }
    versions.append(Version(row: Row(key: versions[index].row.key, value: value), creator: id))
  }

  /// Returns whether one transaction is waiting for another, directly or through others.
  private func isWaiting(_ waiter: ID, for holder: ID) -> Bool {
    transactions[waiter].blocker.map { $0 == holder || isWaiting($0, for: holder) } ?? false
  }

  // MARK: Ending a statement

  private mutating func finish(_ id: ID, with outcome: Outcome) {
    guard !isInDangerousStructure(id) else { return abort(id, .dependencies) }
    if outcome == .committed {
      commitCount += 1
      transactions[id].commitNumber = commitCount
    }
    report(outcome, to: id)
  }

  private mutating func abort(_ id: ID, _ reason: AbortReason, denied: Dependency? = nil) {
    let conflicts = (denied.map { [$0] } ?? []) + waits + dependencies
    transactions[id].conflicts = conflicts.filter { $0.from == id || $0.to == id }
    report(.aborted(reason), to: id)
  }

  private mutating func report(_ outcome: Outcome, to id: ID) {
    if transactions[id].blocker != nil { transactions[id].outcomes.removeLast() }
    transactions[id].outcomes.append(outcome)
  }
}
