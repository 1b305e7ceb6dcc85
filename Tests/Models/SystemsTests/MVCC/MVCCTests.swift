import Engine
import Sampling
import Testing

@testable import Systems

@Suite struct MVCCTests {
  /// Sends requests 100 ms apart, starting at 100 ms.
  private func run(
    _ application: String, at level: String, _ requests: [String], faults: String = ""
  ) throws -> any World {
    let lines = requests.enumerated().map { "\(100 * ($0 + 1))ms op app \($1)" }
    let settings = ["set application \(application)", "set isolation \(level)"]
    return try play("mvcc", (settings + lines + [faults]).joined(separator: "\n"), until: "3s")
  }

  @Test(arguments: ClassicAnomaly.all)
  func `each level prevents the anomalies in Hermitage's table`(_ anomaly: ClassicAnomaly) throws {
    for level in MVCCDatabase.Level.allCases {
      let result = try anomaly.schedule.runOnModel(at: level)
      #expect(anomaly.occurs(result) == anomaly.isAllowed(at: level), "at \(level.text):\n\(result)")
    }
  }

  @Test func `a new setting doesn't change what a crashed server had in memory`() throws {
    func table(after faults: String) throws -> Value? {
      try run("deposits", at: "serializable", ["finish t1"], faults: faults).field("db", "table")
    }
    let change = "1s crash db\n1100ms set application audit\n1200ms set application receipts"
    #expect(try table(after: change) == table(after: "1s crash db"))
    #expect(try table(after: change + "\n2s restart db") != table(after: "1s crash db"))
  }

  /// Returns the end of every interleaving of an application's statements.
  private func endings(from sessions: MVCC.Sessions, at level: MVCCDatabase.Level) -> [MVCC.Sessions] {
    let ready = sessions.all.indices.filter(sessions.canAdvance)
    guard !ready.isEmpty else { return [sessions] }
    return ready.flatMap { index in
      var next = sessions
      next.advance(index, level: level)
      return endings(from: next, at: level)
    }
  }

  /// Returns whether running some sessions one at a time gives the same reads and the same table.
  private func hasSerialOrder(
    _ remaining: [MVCC.Sessions.Session], from table: [MVCCDatabase.Row], in ending: MVCC.Sessions
  ) -> Bool {
    guard !remaining.isEmpty else { return table == ending.database.rows(seenBy: nil) }
    return remaining.contains { session in
      var table = table
      let outcomes = session.program.lines.map {
        table.apply($0.statement(ending.reads(of: session).first ?? 0))
      }
      return outcomes == ending.transaction(of: session)?.outcomes
        && hasSerialOrder(remaining.filter { $0.name != session.name }, from: table, in: ending)
    }
  }

  @Test(
    .long,
    arguments: [
      (MVCC.Application.audit, [MVCCDatabase.Level.readCommitted]), (.deposits, [.readCommitted]),
      (.onCall, [.readCommitted, .repeatableRead]), (.transfers, []),
      (.receipts, [.readCommitted, .repeatableRead]),
    ])
  func `an interleaving has a cycle exactly when no serial order explains it`(
    _ application: MVCC.Application, unsafeLevels: [MVCCDatabase.Level]
  ) {
    for level in MVCCDatabase.Level.allCases {
      let endings = endings(from: MVCC.Sessions(application), at: level)
      for ending in endings {
        let committed = ending.all.filter { ending.status(of: $0) == .committed }
        let isSerializable = hasSerialOrder(committed, from: application.rows, in: ending)
        #expect(ending.database.hasAnomaly != isSerializable, "at \(level.text): \(ending.all.map(\.turns))")
        #expect(!committed.isEmpty && ending.database.waits.isEmpty)
      }
      #expect(endings.contains(where: \.database.hasAnomaly) == unsafeLevels.contains(level))
    }
  }

  @Test func `a session takes no statement while it waits or after it ends`() throws {
    let requests = ["next t1", "next t2", "next t1", "next t2", "next t2", "retry t2", "next t1", "next t1"]
    let world = try run("deposits", at: "read_committed", requests + ["next t3"])
    #expect(world.history.filter { $0.status == .refused }.map(\.number) == [4, 5, 7, 8])
  }

  @Test(.long, arguments: MVCC.Application.allCases)
  func `serializable transactions stay serializable under random faults`(_ application: MVCC.Application)
    throws
  {
    #expect(
      try guaranteesViolatedUnderChaos(in: "mvcc", with: ["application": .text(application.rawValue)]) == [])
  }
}
