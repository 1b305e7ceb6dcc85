import Engine
import Sampling
import Sessions
import Testing

@testable import Lessons
@testable import ModelChecking

/// Checks that nothing beats par in the challenges of the systems that can be searched.
///
/// A challenge has a clock, and the search doesn't, so the search can only rule out whole kinds of move. What
/// it leaves is enumerated on the real simulation and judged by the challenge's own goal. Those moves are
/// tried at the start, after every event, and a microsecond before every event, but not at other times.
@Suite(.long)
struct ParTests {
  /// Checks that no sequence of fewer than par moves wins by `seconds`.
  private func expectNoShortcut(in id: String, by seconds: Int, moves: (any World) -> [Fault]) throws {
    let lesson = try lesson(id)
    let par = try #require(lesson.challenge?.par)
    let goal = try #require(lesson.challengePage.goal)
    let activity = try #require(lesson.challengePage.activity)
    let end = Instant.zero + .seconds(seconds)
    var runCount = 0
    func explore(_ start: ChallengeAttempt) {
      runCount += 1
      var attempt = start
      while attempt.moves.count < par - 1, attempt.wonAt == nil, !attempt.isLost {
        let now = Position(attempt.world.now, eventCount: attempt.world.eventsAtNow)
        for move in moves(attempt.world) {
          var branch = attempt
          branch.make(Timed(now, .fault(move)))
          if branch.moves.count > attempt.moves.count { explore(branch) }
        }
        let scripted = attempt.scenario.script.map(\.position.instant).filter { $0 > now.instant }
        guard let next = (scripted + [attempt.world.nextEventTime ?? end]).min(), next < end else { break }
        let justBefore = Instant(microseconds: next.microseconds - 1)
        let eventCount = next == now.instant ? attempt.world.eventsAtNow + 1 : 1
        attempt.advance(
          to: justBefore > now.instant ? Position(justBefore) : Position(next, eventCount: eventCount))
      }
      attempt.advance(to: Position(end))
      #expect(attempt.wonAt == nil, "\(id): \(attempt.moves)")
    }
    var attempt = ChallengeAttempt(goal, in: lesson.scenario(of: goal), until: end, maxEvents: 10_000)
    attempt.advance(to: Position(activity.start))
    explore(attempt)
    #expect(runCount > 50)
  }

  /// The crashes of one kind while every node is up, and otherwise the restarts.
  private func reboots(_ kind: CrashKind, in world: any World) -> [Fault] {
    let down = world.roster.ids.filter { world.condition(of: $0) == .down }
    return down.isEmpty ? world.roster.ids.map { .crash($0, kind) } : down.map { .restart($0) }
  }

  /// Losses, partitions and crashes without a restart only keep messages from arriving. Paxos has endless
  /// runs, so that half of the argument covers only 18 steps, with no retries (or one, in a full run).
  @Test func `selling the house twice takes more than a crash and a restart`() throws {
    let search = try problem("paxos", ["set persists accepted"], steps: 18, timers: Sample.depth(0, full: 1))
    #expect(solve(search).counterexample == nil)
    try expectNoShortcut(in: "sold-twice", by: 15) { reboots(.plain, in: $0) }
  }

  /// Without a wipe and a restart, the ring survives any losses and a reboot, for ten firings of its timers.
  @Test func `a second token takes more than a wipe and a restart`() throws {
    #expect(solve(try problem("token-ring", steps: 100, timers: 10, crashes: 1)).counterexample == nil)
    try expectNoShortcut(in: "one-token-too-many", by: 6) { reboots(.wipe, in: $0) }
  }

  /// This goal depends on time, so every allowed move is enumerated, except wipes, which lose at once.
  @Test func `no two moves keep the money from Ben`() throws {
    try expectNoShortcut(in: "paid-but-not-received", by: 5) { world in
      world.inFlightMessages.map { .drop($0.name) }
        + world.roster.ids.flatMap { [Fault.crash($0, .plain), .restart($0)] }
    }
  }

  /// So does this one. The moves are all the ways to put the nodes and clients on two sides.
  @Test func `no single partition goes unnoticed`() throws {
    try expectNoShortcut(in: "nobody-notices", by: 10) { world in
      let ids = world.roster.ids
      return (1..<1 << (ids.count - 1)).map { mask in
        .partition([0, 1].map { side in ids.filter { mask >> $0.index & 1 == side } })
      }
    }
  }

  @Test func `no two lost messages make a read go back in time`() throws {
    try expectNoShortcut(in: "now-you-see-it", by: 5) { $0.inFlightMessages.map { .drop($0.name) } }
  }
}
