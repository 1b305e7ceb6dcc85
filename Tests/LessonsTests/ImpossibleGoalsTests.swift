import Views
import Conditions
import Engine
import Lessons
import Sampling
import Sessions
import Systems
import Testing
import Wording

/// Goals that a rule makes impossible, and random faults against that claim.
@Suite struct ImpossibleGoalsTests {
  private static let mark = "impossible under: set rule majority"

  private func lesson(under mark: String = mark) throws -> Lesson {
    let text = try lessonText("05-consensus/25-split-brain")
    try #require(text.ranges(of: Self.mark).count == 1)
    let (lesson, problems) = LessonText.parse(
      text.replacing(Self.mark, with: mark), systems: .netsplit, panels: PanelInfo.lessonNames)
    return try #require(lesson, "\(problems)")
  }

  @Test(.long) func theMajorityRuleLosesNoAcknowledgedWriteToRandomFaults() throws {
    let findings = Proof.of(try lesson(), seeds: 0..<10).filter { $0.subject == "goal g1" }
    let sentence = "is not reached under set rule majority by 10 of 10 random fault scripts"
    #expect(findings.contains { $0.holds && $0.sentence == sentence }, "\(findings.map(\.text))")
  }

  @Test(.long) func aGoalThatIsPossibleIsReachedByAScriptThatSaysHow() throws {
    let lesson = try lesson(under: "impossible under: set promote_after 700ms")
    let failed = Proof.of(lesson, seeds: 36..<46).filter { !$0.holds }
    let found = try #require(failed.first?.counterexample)
    #expect(failed.count == 1 && (36..<46).contains(found.seed))
    #expect(failed[0].text.contains("the faults of seed \(found.seed) reach it at"))

    // The script that is printed does it in a run of its own.
    let text = CommandText(
      roster: lesson.scenario.roster, schema: lesson.scenario.system.schema)
    var script = try ScriptText.read(found.lines, text: text)
    script.until = Position(Instant.zero + .seconds(40))
    #expect(script.commands.count < 10)
    let goal = try #require(lesson.goal("g1"))
    var run = makeRun("found", lesson, script)
    run = Session.replay(run, as: "found", with: try text.parse("set promote_after 700ms"))
    let played = Playback(playing: run, observer: AllAtOnce(goal))
    #expect((played.observer as? AllAtOnce)?.isReached == true)
  }

  @Test func aTranslationMayRepeatTheMarkButNotChangeIt() throws {
    let text = try lessonText("05-consensus/25-split-brain")
    let lesson = try lesson()
    func problems(_ mark: String) -> [String] {
      let copy = text.replacing("lang: en", with: "lang: de").replacing(Self.mark, with: mark)
      return LessonTranslation.apply(copy, to: lesson, original: text, lang: "de").problems.map(\.message)
    }
    #expect(problems(Self.mark) == [])
    #expect(
      problems("impossible under: set rule alone")
        == ["the original does not say that this goal is impossible under set rule alone"])
  }

  @Test func onlyASettingIsARuleAndOnlyTheGoalsOwnRunIsPlayed() throws {
    let text = try lessonText("05-consensus/25-split-brain")
    func problems(_ mark: String) -> [String] {
      LessonText.parse(
        text.replacing(Self.mark, with: mark), systems: .netsplit, panels: PanelInfo.lessonNames
      ).problems.map(\.description)
    }
    let line = lineNumber(containing: Self.mark, in: text)
    #expect(
      problems("impossible under: crash n1")
        == ["\(line):19: use set to change a setting: impossible under: set NAME VALUE"])
    #expect(problems("impossible under: set rule most").first?.hasPrefix("\(line):28: ") == true)
    #expect(problems("impossible under:").first?.hasPrefix("\(line):18: ") == true)
    let other = text.replacing("```goal g2\n", with: "```goal g2\nimpossible under: set rule alone\n")
    let found = LessonText.parse(other, systems: .netsplit, panels: PanelInfo.lessonNames).problems.map(
      \.message)
    #expect(found == ["this goal queries the run majority, which random faults can't affect"])
  }
}

private struct AllAtOnce: Observer {
  var parts: [Evaluator]
  var isReached = false
  init(_ goal: Goal) { parts = goal.parts.map { Evaluator($0.condition) } }
  mutating func observe(_ world: any World) {
    for index in parts.indices { parts[index].observe(world) }
    isReached = isReached || parts.allSatisfy { $0.holds(in: world) }
  }
}

/// Steps that nobody can come to.
@Suite struct LessonPathsTests {
  private func problems(_ branches: String) throws -> [String] {
    let text = try lessonText("05-consensus/25-split-brain")
    let old = "when g1 -> rule\nwhen tries >= 4 -> rescue"
    try #require(text.ranges(of: old).count == 1)
    return LessonText.parse(
      text.replacing(old, with: branches), systems: .netsplit, panels: PanelInfo.lessonNames
    ).problems.map(
      \.description)
  }

  @Test func aStepThatIsAlwaysBranchedPastIsFoundWithItsPlace() throws {
    let line = lineNumber(containing: "## rescue ", in: try lessonText("05-consensus/25-split-brain"))
    let expected =
      "\(line):4: nothing leads to the step \"rescue\": \"break\" always branches past it, and no branch or "
      + "timeout names it"
    #expect(try problems("when g1 -> rule\nwhen not g1 -> rule") == [expected])
    #expect(try problems("when g1 -> rule\nwhen true -> check") == [expected])
  }

  @Test func aBranchBehindOneThatAlwaysHoldsIsNeverTaken() throws {
    let line = lineNumber(containing: "-> rescue", in: try lessonText("05-consensus/25-split-brain"))
    #expect(
      try problems("when true -> rescue\nwhen g1 -> rule")
        == ["\(line):6: this branch is never taken: an earlier one always matches"])
  }

  @Test func aStepThatSomeBranchMayNameIsReached() throws {
    #expect(try problems("when g1 -> rule\nwhen not g1 -> rescue") == [])
    #expect(try problems("when tries >= 4 -> check") == [])
  }
}
