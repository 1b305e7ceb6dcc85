import Conditions
import Engine
import Lessons
import Sampling
import Sessions
import TestSupport
import Testing

/// Tests `impossible under:` claims, and the random search that tries to refute them.
@Suite struct ImpossibleGoalsTests {
  private static let originalClaim = "impossible under: set rule majority"

  private func lesson(under claim: String = originalClaim) throws -> Lesson {
    let text = try SampleLesson.failover.text()
    try #require(text.ranges(of: Self.originalClaim).count == 1)
    let (lesson, problems) = parseLesson(text.replacing(Self.originalClaim, with: claim))
    return try #require(lesson, "\(problems)")
  }

  @Test(.long)
  func `random faults lose no acknowledged writes under the majority rule`() throws {
    let findings = Proof.findings(for: try lesson(), seeds: 0..<10).filter { $0.subject == "goal g1" }
    let message = "is not reached under set rule majority by 10 of 10 random fault scripts"
    #expect(findings.contains { $0.holds && $0.message == message }, "\(findings.map(\.text))")
  }

  @Test(.long)
  func `a false claim is refuted with a script that reaches the goal`() throws {
    let lesson = try lesson(under: "impossible under: set promote_after 700ms")
    let failures = Proof.findings(for: lesson, seeds: 36..<46).filter { !$0.holds }
    let counterexample = try #require(failures.first?.counterexample)
    #expect(failures.count == 1 && (36..<46).contains(counterexample.seed))
    #expect(failures[0].text.contains("the faults of seed \(counterexample.seed) reach it at"))

    // The printed script must reach the goal when it's replayed on its own.
    let text = CommandText(
      roster: lesson.scenario.roster, schema: lesson.scenario.system.schema)
    var script = try ScriptText.read(counterexample.lines, commandText: text)
    script.until = Position(Instant.zero + .seconds(40))
    #expect(script.commands.count < 10)
    let goal = try #require(lesson.goal("g1"))
    var run = makeRun("found", lesson, script)
    run = Session.makeReplay(of: run, named: "found", with: try text.parse("set promote_after 700ms"))
    let driver = WorldDriver(playing: run, observer: GoalMonitor(goal))
    #expect((driver.observer as? GoalMonitor)?.isReached == true)
  }

  @Test func `a claim must name a setting, and its goal can't query other runs`() throws {
    let text = try SampleLesson.failover.text()

    func problems(_ claim: String) -> [String] {
      parseLesson(text.replacing(Self.originalClaim, with: claim)).problems.map(\.description)
    }
    let line = lineNumber(containing: Self.originalClaim, in: text)
    #expect(
      problems("impossible under: crash n1")
        == ["\(line):19: use set to change a setting: impossible under: set NAME VALUE"])
    #expect(problems("impossible under: set rule most").first?.hasPrefix("\(line):28: ") == true)
    #expect(problems("impossible under:").first?.hasPrefix("\(line):18: ") == true)
    let crossRunText = text.replacing("```goal g2\n", with: "```goal g2\nimpossible under: set rule alone\n")
    let messages = parseLesson(crossRunText).problems.map(\.message)
    #expect(messages == ["this goal queries the run majority, which random faults can't affect"])
  }
}

/// Records whether all parts of a goal ever held simultaneously.
private struct GoalMonitor: Observer {
  var parts: [Evaluator]
  var isReached = false
  init(_ goal: Goal) { parts = goal.parts.map { Evaluator($0.condition) } }

  mutating func observe(_ world: any World) {
    for index in parts.indices { parts[index].observe(world) }
    isReached = isReached || parts.allSatisfy { $0.holds(in: world) }
  }
}
