import Foundation
import Sampling
import TestSupport
import Testing

@testable import Systems

/// Compares the model with a real PostgreSQL server. `Tests/run` installs one.
@Suite(.long)
struct PostgresTests {
  private static let randomCount = Sample.count(300, full: 3_000)

  /// Cases that a few hundred random schedules can miss.
  private static let rareCases: KeyValuePairs<String, [(Int, Query)]> = [
    "A row that's skipped after a wait stays locked": [
      (0, .set(.id(1), to: 11)), (1, .delete(.value(10))), (0, .commit), (2, .add(1, to: .id(1))),
      (1, .commit), (2, .commit),
    ],
    "A reader completes a cycle whose pivot has committed": [
      (0, .select(.id(2))), (1, .add(5, to: .id(2))), (1, .commit), (2, .select(.id(2))),
      (0, .set(.id(1), to: 0)), (0, .commit), (2, .select(.id(1))), (2, .commit),
    ],
  ]

  private func withServer(_ body: (PostgresServer, inout PostgresRunner) throws -> Void) throws {
    let server = try PostgresServer()
    var postgres = try PostgresRunner(server)
    // Stop the server first, because a psql that's waiting for a lock wouldn't exit.
    defer { withExtendedLifetime(postgres) { server.stop() } }
    try body(server, &postgres)
  }

  /// Runs a schedule on both, requires the same reads, waits and aborts after every step, and returns them.
  private func compare(
    _ schedule: Schedule, named name: String, at level: MVCCDatabase.Level, _ postgres: inout PostgresRunner
  ) throws -> ScheduleResult {
    let expected = try schedule.runOnModel(at: level)
    postgres.deadlockTurns = expected.deadlockTurns
    let actual = try schedule.run(at: level, on: &postgres)
    let agrees = actual.agrees(with: expected)
    try #require(agrees, "\(name) at \(level.text)\nThe model:\n\(expected)\nPostgreSQL:\n\(actual)")
    return actual
  }

  @Test func `PostgreSQL agrees with the model on classic anomalies and rare cases`() throws {
    try withServer { _, postgres in
      for anomaly in ClassicAnomaly.all {
        for level in MVCCDatabase.Level.allCases {
          let result = try compare(anomaly.schedule, named: anomaly.testDescription, at: level, &postgres)
          #expect(anomaly.occurs(result) == anomaly.isAllowed(at: level), "\(anomaly.testDescription)")
        }
      }
      for (name, steps) in Self.rareCases {
        for level in MVCCDatabase.Level.allCases {
          _ = try compare(Schedule(steps), named: name, at: level, &postgres)
        }
      }
    }
  }

  @Test(arguments: [MVCCDatabase.Level.readCommitted, .repeatableRead])
  func `random schedules have the same reads, waits and aborts`(_ level: MVCCDatabase.Level) throws {
    var results: [(schedule: Schedule, actual: ScheduleResult)] = []
    try withServer { _, postgres in
      for seed in UInt64(0)... {
        let schedule = Schedule(seed: seed)
        if try schedule.runOnModel(at: level).hasRace { continue }
        results.append(
          (schedule, try compare(schedule, named: "Schedule(seed: \(seed))", at: level, &postgres)))
        if results.count == Self.randomCount { break }
      }
    }
    // The schedules have to be hard enough to tell a wrong model from the right one.
    #expect(results.count { $0.actual.turns.contains { !$0.blockers.isEmpty } } >= 50)
    #expect(results.count { !$0.actual.deadlockTurns.isEmpty } >= 5)
    #expect(results.count { !$0.actual.isSerializable } >= 5)
    for other in MVCCDatabase.Level.allCases where other != level {
      #expect(try results.count { try !$0.actual.agrees(with: $0.schedule.runOnModel(at: other)) } >= 5)
    }
  }

  /// PostgreSQL tracks reads by page or by table, so it may abort transactions that the model commits.
  @Test func `neither commits an anomaly at serializable`() throws {
    var commitCounts = (model: 0, postgres: 0)
    try withServer { _, postgres in
      for seed in 0..<UInt64(Self.randomCount) {
        let schedule = Schedule(seed: seed)
        let model = try schedule.runOnModel(at: .serializable)
        let actual = try schedule.run(at: .serializable, on: &postgres)
        #expect(model.isSerializable, "Schedule(seed: \(seed)) on the model:\n\(model)")
        #expect(actual.isSerializable, "Schedule(seed: \(seed)) on PostgreSQL:\n\(actual)")
        commitCounts.model += model.outcomes.count { $0.last == .committed }
        commitCounts.postgres += actual.outcomes.count { $0.last == .committed }
      }
    }
    // Aborting everything would be serializable too.
    #expect(commitCounts.postgres > Self.randomCount && 100 * commitCounts.model > 95 * commitCounts.postgres)
  }

  @Test(arguments: [("REPEATABLE READ", "0", []), ("SERIALIZABLE", "1", ["40001"])])
  func `the recap's recipe for write skew works as written`(_ level: String, count: String, errors: [String])
    throws
  {
    let course = projectRoot.appending(path: "lessons").path
    let lesson = SampleCourse.path(of: "isolation-levels", in: course)
    let recipe = try String(contentsOfFile: lesson, encoding: .utf8).split(separator: "\n")
      .filter { $0.hasPrefix("A> ") || $0.hasPrefix("B> ") }
    try withServer { server, _ in
      let windows = try [server.connect(), server.connect()]
      let replies = try recipe.map { line in
        let window = windows[line.hasPrefix("A") ? 0 : 1]
        window.send(String(line.dropFirst(3)).replacing("REPEATABLE READ", with: level))
        return try window.reply()
      }
      #expect(replies.map(\.code).filter { $0 != "00000" } == errors)
      #expect(replies.filter { $0.code == "00000" }.flatMap(\.lines) == ["2", "2", count])
    }
  }
}
