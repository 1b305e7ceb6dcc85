import Engine
import Lessons
import Sampling
import Sessions
import TestSupport
import Testing

/// Tests goals that query the runs a learner has bookmarked.
@Suite struct BookmarkedRunsTests {
  private let id = "timeouts"
  private let faults = [
    "drop user>server pay#1", "drop server>user reply#1", "crash server", "freeze server",
  ]

  /// Opens the lesson at the step where the learner bookmarks runs.
  private func openLesson() throws -> (LessonRun, Session) {
    let lesson = try #require(parseLesson(try SampleCourse.text(id)).lesson)
    var run = LessonRun(lesson)
    var session = LessonRun.makeSession(for: lesson)
    run.open(step: "worlds", in: &session)
    return (run, session)
  }

  /// Plays the run in small increments, dismissing any watch that pauses it.
  private func play(_ run: inout LessonRun, _ session: inout Session) {
    for _ in 0..<5 {
      session.advance(by: .milliseconds(500))
      _ = run.takeAlert(in: &session)
    }
  }

  @Test func `a goal that queries all bookmarks is reached when the last run is bookmarked`() throws {
    var (run, session) = try openLesson()
    for (index, fault) in faults.enumerated() {
      #expect(
        run.taskState == .open && run.goalStatus(in: session).map(\.holds).prefix(4).count { $0 } == index)
      try session.submit(session.commandText.parse(fault))
      play(&run, &session)
      session.bookmark("world\(index)")
      run.record(commandName: "bookmark", in: &session)
      if index < faults.count - 1 { run.restart(in: &session) }
    }
    #expect(run.taskState == .done && run.reachedGoals == ["g1"])
    let parts = try #require(run.changes(ofGoal: "g1", in: session))
    #expect(parts.count == 5 && parts.allSatisfy { $0.queriedRuns == .bookmarks && $0.holds })
  }

  @Test func `bookmarking the same failure under several names counts once`() throws {
    var (run, session) = try openLesson()
    for name in ["one", "two", "three", "four"] {
      try session.submit(session.commandText.parse(faults[0]))
      play(&run, &session)
      session.bookmark(name)
      run.record(commandName: "bookmark", in: &session)
      run.restart(in: &session)
    }
    #expect(run.taskState == .open)
    #expect(run.goalStatus(in: session).map(\.holds) == [true, false, false, false, false])
  }

  @Test(.long) func `a goal can have several solutions if each one bookmarks its run`() throws {
    let text = try SampleCourse.text(id)
    let lesson = try #require(parseLesson(text).lesson)
    #expect(
      lesson.solutions(of: "g1").map { $0.bookmarks.map(\.content) } == [
        ["one"], ["two"], ["three"], ["four"],
      ])
    let duplicateNameText = text.replacing("bookmark three", with: "bookmark two")
    let brokenLesson = try #require(parseLesson(duplicateNameText).lesson)
    let failures = Proof.findings(for: brokenLesson).filter { !$0.holds }
    let expectedSuffix =
      "does not hold after its solution, at 2s: any(runs where cause == reply_lost) is false"
    #expect(failures.map(\.subject) == ["goal g1"])
    #expect(failures.first?.text.hasSuffix(expectedSuffix) == true, "\(failures.map(\.text))")
    let missingBookmarkProblems = parseLesson(
      text.replacing("at 1500ms bookmark three", with: "until 2s")
    ).problems
    #expect(missingBookmarkProblems.map(\.message) == ["the goal \"g1\" already has a solution"])
    let invalidNameProblems = parseLesson(
      text.replacing("at 1500ms bookmark three", with: "at 1500ms bookmark 3")
    )
    .problems
    #expect(
      invalidNameProblems.count == 1 && invalidNameProblems[0].message.contains("the name of a run"),
      "\(invalidNameProblems)")
  }
}
