import Lessons
import Sessions
import Testing
import Wording

@Suite struct TestOutTests {
  @Test func `testing out counts as done and is saved on its own line`() throws {
    var progress = CourseProgress()
    progress.testOut(of: "a")
    progress.finish("b")
    progress.testOut(of: "b")
    #expect(progress.text == "netsplit progress 2\ntested a\ndone b\ntested b\n")
    #expect(try CourseProgress(parsing: progress.text) == progress)
    #expect(progress.state(of: "a") == .done && progress.isOnlyTestedOut("a"))
    #expect(progress.state(of: "b") == .done && !progress.isOnlyTestedOut("b"))
    var other = CourseProgress()
    other.merge(progress)
    #expect(other.isOnlyTestedOut("a") && other.state(of: "b") == .done)
    other.forget("a")
    #expect(other.state(of: "a") == .notStarted)
  }

  @Test func `reaching a stretch goal with a hint doesn't count as testing out`() throws {
    let text = """
      ---
      id: small
      title: Small
      chapter: 1
      needs: []
      minutes: 5
      breaks: [M3]
      ---

      ## try · Try
      Some words.

      ```scenario
      system ping-stream
      nodes n1 n2
      ```
      ```stretch
      all came: n2.received == [1, 2, 3, 4, 5]
      ```
      ```hint
      1. Wait.
      ```

      """
    let lesson = try #require(
      parseLesson(text).lesson,
      "\(parseLesson(text).problems)")
    for usesHint in [false, true] {
      var session = LessonRun.makeSession(for: lesson)
      var run = LessonRun(lesson)
      let didOpen = run.openStretchGoal(in: &session)
      #expect(didOpen && run.isTestingOut)
      if usesHint { #expect(run.revealHint() == nil) }
      run.restart(in: &session)
      session.advance(by: .seconds(1))
      run.refresh(&session)
      #expect(run.taskState == .done && run.hasReachedStretchGoalUnaided != usesHint)
      _ = run.nextPage(in: &session)
      #expect(run.isFinished)
    }
    let lessonWithoutStretch = try #require(
      parseLesson(LabelTests.text("at 1s label n1 1 n1 2 before")).lesson)
    var session = LessonRun.makeSession(for: lessonWithoutStretch)
    var run = LessonRun(lessonWithoutStretch)
    let didOpen = run.openStretchGoal(in: &session)
    #expect(!didOpen && !run.isTestingOut)
  }
}
