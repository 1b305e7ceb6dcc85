import Conditions
import Engine
import Lessons
import Sessions
import TestSupport
import Testing

/// Tests finding the events that changed whether each part of a goal holds.
@Suite struct GoalChangesTests {
  /// Plays the commands as a learner would, in the step where they have to cause a split brain.
  private func play(_ lines: [String], until end: Duration) throws -> (LessonRun, Session) {
    let lesson = try SampleLesson.failover.lesson()
    var session = LessonRun.makeSession(for: lesson)
    var run = LessonRun(lesson)
    run.open(step: "break", in: &session)
    let script = try ScriptText.read(lines, commandText: session.commandText)
    for timed in script.commands {
      session.advance(by: timed.position.instant - session.now)
      try session.submit(timed.content)
      let commandName = session.commandText.print(timed.content).prefix { $0 != " " }
      run.record(commandName: String(commandName), in: &session)
    }
    session.advance(by: .zero + end - session.now)
    run.refresh(&session)
    return (run, session)
  }

  private static let splitBrainScript = [
    "4s partition n1 west | n2 n3 east", "5s op west write cart \"book\"", "6s op east write cart \"lamp\"",
    "9s heal", "11s op west write cart \"pen\"",
  ]

  /// A reference implementation that finds each condition's changes by single-stepping the run.
  private func expectedChanges(_ conditions: [CheckedCondition], _ session: Session) throws -> [[(
    Instant, Bool
  )]] {
    var driver = WorldDriver(session.scenario)
    var evaluators = conditions.map { Evaluator($0) }
    var previous: [Bool] = []
    var changes: [[(Instant, Bool)]] = conditions.map { _ in [] }

    func compare() {
      let current = evaluators.indices.map { index in
        evaluators[index].observe(driver.world)
        return evaluators[index].holds(in: driver.world)
      }
      for index in current.indices where !previous.isEmpty && previous[index] != current[index] {
        changes[index].append((driver.world.now, current[index]))
      }
      previous = current
    }
    compare()
    let commands = session.branches.commands
    while driver.step(commands, limit: Position(session.now)) { compare() }
    return changes
  }

  @Test func `the first and last changes match those found by single-stepping`() throws {
    let (run, session) = try play(Self.splitBrainScript, until: .seconds(12))
    let parts = try #require(run.changes(ofGoal: "g1", in: session))
    let goal = try #require(run.lesson.goal("g1"))
    let expected = try expectedChanges(goal.parts.map(\.condition), session)
    #expect(parts.map(\.holds) == [true, true, true])
    for (part, changes) in zip(parts, expected) {
      #expect(part.firstChange.map { [$0.instant] } == changes.first.map { [$0.0] }, "\(part.label)")
      #expect(part.lastChange.map { [$0.instant] } == changes.last.map { [$0.0] }, "\(part.label)")
      #expect(part.lastChange?.holds == changes.last?.1)
    }
  }

  @Test func `a change identifies the event that caused it`() throws {
    let (_, session) = try play(["1s crash n1", "3s restart n1"], until: .seconds(4))
    let text = try SampleLesson.failover.text().replacing(
      "any(faults where verb == heal) and count(lost_acked) >= 1", with: "any(nodes where not up)")
    let lesson = try #require(parseLesson(text).lesson)
    let part = try #require(LessonRun(lesson).changes(ofGoal: "g1", in: session)?.last)
    #expect(!part.holds && part.queriedRun == nil)
    let first = try #require(part.firstChange)
    let last = try #require(part.lastChange)
    #expect(first.holds && first.instant == Instant.zero + .seconds(1))
    #expect(!last.holds && last.instant == Instant.zero + .seconds(3))
    let record = try #require(last.traceIndex)
    #expect(session.world.traceView(record).text == "restart n1")
  }

  @Test func `a learner's command counts only from the time it was issued`() throws {
    let text = try SampleLesson.failover.text().replacing(
      "any(faults where verb == heal) and count(lost_acked) >= 1", with: "did(heal)")
    let lesson = try #require(parseLesson(text).lesson)
    var session = LessonRun.makeSession(for: lesson)
    var run = LessonRun(lesson)
    run.open(step: "break", in: &session)
    session.advance(by: .seconds(2))
    try session.submit(try session.commandText.parse("heal"))
    run.record(commandName: "heal", in: &session)
    let part = try #require(run.changes(ofGoal: "g1", in: session)?.last)
    #expect(
      part.holds && part.firstChange?.instant == Instant.zero + .seconds(2)
        && part.firstChange == part.lastChange)
  }

  @Test func `a part that queries another run names that run`() throws {
    let (run, session) = try play(Self.splitBrainScript, until: .seconds(12))
    let parts = try #require(run.changes(ofGoal: "g2", in: session))
    #expect(parts.map(\.queriedRun) == ["majority", "majority"])
    #expect(parts.allSatisfy { !$0.holds && $0.lastChange == nil })
    #expect(run.changes(ofGoal: "g9", in: session) == nil)
  }
}

/// Tests exporting a played run as lesson source.
@Suite struct SavedScenarioTests {
  private func traceLines(_ world: any World) -> [String] {
    (0..<world.traceCount).map { "\(world.traceView($0).time) \(world.traceView($0).text)" }
  }

  @Test(arguments: [UInt64(1), 7, 21])
  func `an exported run replays identically in a lesson`(_ seed: UInt64) throws {
    let lesson = try SampleLesson.failover.lesson()
    var scenario = lesson.scenario
    scenario.seed = seed
    var session = Session(scenario, name: "mine")
    for line in [
      "set promote_after 700ms", "partition n1 west | n2 n3 east", "op west write cart \"book\"", "heal",
    ] {
      try session.submit(try session.commandText.parse(line))
      session.advance(by: .milliseconds(1_370))
    }
    let source = SavedScenario.text(of: session)
    let text = """
      ---
      id: saved
      title: Saved
      chapter: 1
      minutes: 5
      ---

      ## one · One
      \(source)
      """
    let (parsed, problems) = parseLesson(text)
    let exportedLesson = try #require(parsed, "\(problems) \(source)")
    #expect(exportedLesson.scenario.seed == seed && exportedLesson.scenario.roster == scenario.roster)
    let run = exportedLesson.steps.flatMap(\.blocks).compactMap { block in
      if case .run(let run) = block.content { run } else { nil }
    }[0]
    #expect(run.name == "mine")
    let end = Position(exportedLesson.end(of: run))
    // Issued as the learner's commands, the script reproduces the digest. Played as a scripted run, it
    // reproduces the trace.
    let branches = Branches(commands: run.script.commands, end: end)
    let manualPlayback = WorldDriver(
      playing: Run(name: "mine", scenario: exportedLesson.scenario, branches: branches))
    #expect(manualPlayback.world.digest == session.world.digest, "\(source)")
    let scriptedPlayback = WorldDriver(
      playing: Run(name: "mine", scenario: exportedLesson.scenario(of: run), branches: Branches(end: end)))
    #expect(traceLines(scriptedPlayback.world) == traceLines(session.world), "\(source)")
  }
}
