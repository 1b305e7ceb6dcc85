import Engine
import Lessons
import Panels
import Sampling
import Sessions
import Systems
import Testing

@testable import App

/// A learner who skips an exercise is never shown its outcome.
@Suite struct SkippingTests {
  /// The screen and `--plain` both show what the `LessonRun` gives them, so this covers both.
  @Test(.long, arguments: try Sample.of(TextScenes.lessonPaths, every: 6))
  func `skipping through a lesson shows no outcome, verdict or credit`(_ path: String) throws {
    let lesson = try TextScenes.lesson(path)
    var run = LessonRun(lesson)
    var session = LessonRun.makeSession(for: lesson)
    run.open(step: nil, in: &session)
    let reproSteps = "netsplit learn \(lesson.header.id) --plain, then answer 1 and press Enter throughout"
    var skippedSteps: Set<Int> = []
    var skippedGoals = 0
    var untestedPredictions: Set<String> = []
    var pendingPredictions: [String] = []
    for _ in 0..<400 where !run.isFinished {
      let before = run
      if case .question(let question, isPrediction: true) = before.page.task {
        pendingPredictions.append(question.id)
      }
      if run.isQuestionOpen {
        run.selectOption(1)
        _ = run.submitAnswer(in: &session)
      }
      _ = run.nextPage(in: &session, skipping: true)
      let hasMoved = run.isFinished || (run.stepIndex, run.pageIndex) != (before.stepIndex, before.pageIndex)
      if hasMoved, before.taskState == .open, before.goal != nil || before.isReplayPage {
        skippedSteps.insert(before.stepIndex)
        if before.goal != nil { skippedGoals += 1 }
        untestedPredictions.formUnion(pendingPredictions)
      }
      pendingPredictions.removeAll(where: run.scoredPredictions.contains)
      #expect(untestedPredictions.isDisjoint(with: run.scoredPredictions), "\(reproSteps)")
      guard !run.isFinished else { continue }
      #expect(
        !skippedSteps.contains(run.stepIndex), "step \(run.step.id) continues after a skip: \(reproSteps)")
      if run.page.task == .read || run.isQuestionOpen, session.now == .zero, !skippedSteps.isEmpty {
        let spans = run.prose(in: session).flatMap(\.spans)
        #expect(
          !spans.contains { if case .live = $0 { true } else { false } }, "\(run.step.id): \(reproSteps)")
      }
    }
    #expect(run.isFinished && skippedGoals > 0, "\(reproSteps)")
    #expect(
      run.answers.filter { !run.hasVerdict(on: $0.question) }.count == untestedPredictions.count,
      "\(reproSteps)")
    #expect(run.goalCount.total - run.goalCount.reached >= skippedGoals, "\(reproSteps)")
  }

  private static let text = """
    ---
    id: small
    title: Small
    chapter: 1
    minutes: 3
    ---
    ## try · Try
    ```scenario
    system udp-and-tcp
    seed 1
    nodes n1 n2
    ```
    ```predict p1
    Is n2 down afterward?
    - [x] Yes.
          why: VERDICT.
    - [ ] No.
          why: VERDICT.
    ```
    ```do
    reset: mine
    ```
    ```goal g1
    Crash n2: n2.down
    ```
    OUTCOME-SAME-STEP
    ```solution g1
    at 1s crash n2
    until 2s
    ```
    ## later · Later
    OUTCOME-VALUE {n2.down}

    OUTCOME-NAMED {in_run(mine, n2.down)}

    ALWAYS
    ## again · Again
    ```contrast
    replay mine as other with set count 3
    ```
    OUTCOME-REPLAY
    ## end · End
    The end.
    """

  /// Goes to the end of the lesson and back to its start, and returns the pages as `--plain` prints them.
  private func pages(trying command: String, isPreview: Bool = false, replaying: Bool = true) throws -> String
  {
    let parsed = LessonText.parse(Self.text, systems: .netsplit, panels: PanelInfo.lessonNames)
    let lesson = try #require(parsed.lesson, "\(parsed.problems)")
    var play = PlayScreen(
      LessonRun(lesson, isPreview: isPreview), LessonRun.makeSession(for: lesson), step: nil)
    var output: [String] = []
    func type(_ line: String) {
      _ = play.run(line: line)
      if let run = play.lesson { output += PageNarration(run, session: play.session, next: nil).paragraphs() }
    }
    for line in ["answer 1", "seek 1s", command, "seek 2s"] { type(line) }
    for _ in 0..<20 where play.lesson?.isFinished == false {
      if replaying, play.lesson?.awaitsReplay == true { _ = play.update(.character(" ")) }
      type(play.lesson?.canSkip == true ? "skip" : "next")
    }
    for _ in 0..<8 { type("previous") }
    return output.joined(separator: "\n")
  }

  private static let outcomes = ["SAME-STEP", "VALUE", "NAMED", "REPLAY"]

  @Test func `an attempt that misses its goal shows no outcome, even when paging back`() throws {
    let output = try pages(trying: "crash n1", replaying: false)
    #expect(
      !output.contains("OUTCOME") && !output.contains("VERDICT") && output.contains("ALWAYS"), "\(output)")
    #expect(output.contains("0 of 1 goal") && output.contains("1 prediction not tested"), "\(output)")
  }

  @Test func `the replay of a skipped goal uses its solution, and shows only the replay's outcome`() throws {
    let output = try pages(trying: "crash n1")
    let shown = Self.outcomes.filter { output.contains("OUTCOME-" + $0) }
    #expect(shown == ["REPLAY"] && output.contains("0 of 1 goal"), "\(output)")
  }

  @Test func `two replays can't be of each other`() {
    let replays = "replay last as other with set count 3\n```\n```contrast\nreplay other as last"
    let text = Self.text.replacing("replay mine as other", with: replays)
    let parsed = LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames)
    #expect(parsed.lesson == nil && parsed.problems.count == 1, "\(parsed.problems)")
  }

  @Test func `reaching the goal shows every outcome`() throws {
    let output = try pages(trying: "crash n2")
    #expect(Self.outcomes.allSatisfy { output.contains("OUTCOME-" + $0) }, "\(output)")
    #expect(output.contains("VERDICT") && output.contains("1 of 1 goal") && !output.contains("not tested"))
  }

  @Test func `an author sees every page without solving the lesson`() throws {
    let output = try pages(trying: "crash n1", isPreview: true)
    #expect(Self.outcomes.allSatisfy { output.contains("OUTCOME-" + $0) }, "\(output)")
  }
}
