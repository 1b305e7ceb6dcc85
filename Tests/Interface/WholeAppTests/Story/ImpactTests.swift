import Engine
import Figures
import Sampling
import Sessions
import Stories
import StoryRuns
import Systems
import Testing

@Suite struct ImpactTests {
  private static let outage = "1030ms crash n1\n2s restart n1\nuntil 7s"
  private static let longerOutage = "1030ms crash n1\n5500ms restart n1\nuntil 7s"

  private func ring(_ script: String) throws -> ToldRun {
    ToldRun(try Session("token-ring", playing: script, hasTraffic: true).run)
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `nothing is blamed on you if you do nothing, or nothing that matters`(_ system: String) throws {
    let calm = try Session(system, playing: "until 3s", hasTraffic: true)
    let untouched = ToldRun(calm.run)
    #expect(CostAudit(untouched).checkNothingIsBlamed() == [], "\(untouched.recording)")
    #expect(EpisodeList(untouched.tracker, in: untouched.world).allSatisfy { !$0.hasMoves })
    for node in calm.world.nodes.filter({ $0.condition == .up && !$0.isClient }).prefix(
      Sample.count(1, full: 8))
    {
      var session = calm
      try session.submit(.fault(.freeze(node.id, for: .milliseconds(1))))
      // A job can't be compared with another run's until it has finished.
      let hasJob = calm.world.narrated?.indicators.contains { $0.kind == .outcome } == true
      session.advance(by: .seconds(hasJob ? 30 : 2))
      let told = ToldRun(session.run)
      #expect(CostAudit(told).checkNothingIsBlamed() == [], "\(told.recording)")
    }
  }

  @Test func `an outage is timed from when it began, and only up to the playhead`() throws {
    var session = try Session("token-ring", playing: "130ms crash n1\n1270ms restart n1\nuntil 2s")
    var tracker = StoryTracker(session.scenario)
    for (now, length) in [(2_000, 1_140), (777, 647), (131, 1), (129, 0)] {
      session.seek(to: .zero + .milliseconds(now))
      tracker.update(with: session)
      let cost = EpisodeList(tracker, in: session.world).latest.impact.costs[0]
      #expect(cost.duration == .milliseconds(length) && cost.isOngoing == (130..<1_270).contains(now))
    }
  }

  @Test func `a failure isn't counted until the very event at which it happens`() throws {
    var session = try Session("token-ring", playing: Self.longerOutage, hasTraffic: true)
    var tracker = StoryTracker(session.scenario)
    #expect(session.world.history.contains { $0.status == .timeout })
    repeat {
      tracker.update(with: session)
      let counted = EpisodeList(tracker, in: session.world).flatMap { $0.impact.costs[1].requests }
      #expect(counted == session.world.history.filter { $0.status == .timeout }.map(\.number))
    } while session.stepBack()
  }

  @Test func `a condition that's dated earlier doesn't reveal the rest of the instant in which it's told`()
    throws
  {
    let alone = ToldRun(unexplained: try Session("token-ring", playing: "100ms crash n2\nuntil 2s").run)
    let told = try #require(alone.tracker.entries.first { $0.time < $0.timeTold }).timeTold
    var session = try Session(
      "token-ring", playing: "100ms crash n2\n\(Position(told).text) crash n3\nuntil 2s")
    var tracker = StoryTracker(session.scenario)
    tracker.update(with: session)
    #expect(tracker.entries.contains { $0.time < $0.timeTold && $0.timeTold == told })
    var driver = WorldDriver(session.scenario)
    driver.run(Array(session.run.commands.prefix(1)), to: Position(told))
    tracker.show(driver.world)
    #expect(tracker.story.lines.count { $0.entry.command != nil } == 1 && tracker.story.problems.isEmpty)
    session.seek(to: driver.world.now)
    tracker.update(with: session)
    #expect(!tracker.story.problems.isEmpty)
  }

  @Test func `a fault is left out together with its repair`() throws {
    let table = try #require(ring(Self.longerOutage).explanation?.whatIfs)
    let control = try #require(table.control)
    #expect(control.run.commands.isEmpty && control.costs.prefix(2).map(\.count) == [0, 0])
    #expect(!table.isHarmless)
  }

  @Test func `the audits notice the costs of another run`() throws {
    var told = try ring(Self.outage)
    let other = try ring(Self.longerOutage)
    let audit = CostAudit(other)
    #expect(audit.checkImpacts() + audit.checkWhatIfs() + StoryAudit(other).findings == [])
    #expect(audit.checkNothingIsBlamed() != [])
    let table = try #require(other.explanation?.whatIfs)
    #expect(audit.check(table.actual.costs, of: told.run, over: table.span).count == table.indicators.count)
    told.explanation = other.explanation
    #expect(CostAudit(told).checkWhatIfs() != [])
    var mistold = other
    mistold.tracker = told.tracker
    #expect(CostAudit(mistold).checkImpacts().count == table.indicators.count)
    #expect(StoryAudit(mistold).findings.contains { $0.contains("tallies") })
  }

  @Test func `the audit notices a safeguard and a defense that no run shows`() throws {
    let audit = DeclarationAudit(try Catalog.netsplit.entry(named: "token-ring"))
    #expect(audit.checkEverythingIsShown(in: [try ring("until 1s")]).count == 2)
    #expect(audit.checkNames(lessons: []) != [])
  }
}
