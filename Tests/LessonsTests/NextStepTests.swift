import Engine
import Lessons
import Sessions
import Testing

/// Tests how timeouts and branches choose the next step.
@Suite struct NextStepTests {
  /// Returns a lesson whose step `middle` has the given fence, and follows a 3 s run in which n2 crashes.
  private func text(fence: String, _ body: String) -> String {
    """
    ---
    id: toy
    title: A toy
    chapter: 1
    needs: [hello]
    minutes: 5
    breaks: [M1]
    ---

    ## start · Start
    ```scenario
    system ping-stream
    nodes n1 n2
    ```
    ```run first
    at 1s crash n2
    until 3s
    ```

    ## middle · Middle
    Some words.

    ```\(fence)
    \(body)
    ```

    ## following · Following
    More words.

    ## target · Target
    Last words.
    """
  }

  private func openMiddle(fence: String, _ body: String) throws -> (LessonRun, Session) {
    let (parsed, problems) = parseLesson(text(fence: fence, body))
    let lesson = try #require(parsed, "\(problems)")
    var run = LessonRun(lesson)
    var session = LessonRun.makeSession(for: lesson)
    run.open(step: "middle", in: &session)
    return (run, session)
  }

  @Test(arguments: [("n1.down", "target"), ("now >= 5s", "following")])
  func `a wait leads to its timeout's step unless the condition holds in time`(
    _ condition: String, _ nextStep: String
  ) throws {
    var (run, session) = try openMiddle(fence: "await", "\(condition)\ntimeout 2s -> target")
    for _ in 0..<2 {
      #expect(run.taskState == .open)
      session.advance(by: .seconds(1))
      run.refresh(&session)
    }
    #expect(run.nextPage(in: &session) == nil)
    #expect(run.step.id == nextStep)
  }

  @Test(arguments: [("n2", "target"), ("n1", "following")])
  func `a branch can query an earlier run`(_ node: String, _ nextStep: String) throws {
    var (run, session) = try openMiddle(fence: "branch", "when in_run(first, \(node).down) -> target")
    #expect(run.nextPage(in: &session) == nil)
    #expect(run.step.id == nextStep)
  }

  @Test(arguments: [
    ("watch", "it fell: in_run(first, n2.down) -> pause \"See?\""),
    ("hint", "when: in_run(first, n2.down)\n1. Look."),
  ])
  func `watches and hints can't query other runs`(_ fence: String, _ body: String) {
    let messages = parseLesson(text(fence: fence, body)).problems.map(\.message)
    #expect(messages == ["a \(fence) can't query other runs with in_run or runs"])
  }
}
