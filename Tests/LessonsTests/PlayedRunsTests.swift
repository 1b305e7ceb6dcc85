import Views
import Engine
import Sampling
import Sessions
import Systems
import Testing
import Wording

@testable import Lessons

/// What a page speaks of stays there, however somebody leafs.
@Suite struct PlayedRunsTests {
  private struct Learner {
    var run: LessonRun
    var session: Session
    init(_ path: String) throws {
      let lesson = try #require(
        LessonText.parse(try lessonText(path), systems: .netsplit, panels: PanelInfo.lessonNames).lesson)
      run = LessonRun(lesson)
      session = LessonRun.session(for: lesson)
      run.open(step: nil, in: &session)
    }
    /// Goes on, everything right, until the page is in that step and `isThere` holds.
    mutating func proceed(to step: String, where isThere: (LessonRun) -> Bool = { _ in true }) throws {
      for _ in 0..<100 where !(run.step.id == step && isThere(run)) {
        if case .question(let question, _) = run.page.task, run.isQuestionOpen {
          run.pick((question.options.firstIndex(where: \.isRight) ?? 0) + 1)
          run.rate(3)
          _ = run.commit(in: &session)
        }
        _ = run.next(in: &session)
      }
      try #require(run.step.id == step && isThere(run))
    }
    var shown: String { "\(session.name) at \(session.now.microseconds / 1000)" }
  }

  @Test func `leafing back from a goal and on again leaves the run that it asks about`() throws {
    var learner = try Learner("02-time-and-ordering/10-happens-before")
    try learner.proceed(to: "label")
    #expect(learner.shown == "talk at 7300")
    while learner.run.runEnd == nil {
      learner.run.previous(in: &learner.session)
      #expect(learner.shown == "talk at 7300", "on page \(learner.run.pageIndex + 1) of its step")
    }
    #expect(learner.run.stage == .done, "its own page has played it")
    try learner.proceed(to: "label")
    #expect(learner.shown == "talk at 7300")
  }

  @Test func `a page behind the learner's own run shows that one again, and its goal stays reached`() throws {
    var learner = try Learner("05-consensus/25-split-brain")
    try learner.proceed(to: "break")
    for line in ["partition n1 west | n2 n3 east", "op west write cart book", "op east write cart lamp"] {
      try learner.session.submit(try learner.session.text.parse(line))
      learner.session.advance(by: .seconds(1))
    }
    try learner.session.submit(try learner.session.text.parse("heal"))
    learner.session.advance(by: .seconds(1))
    learner.run.refresh(&learner.session)
    try #require(learner.run.stage == .done)
    let own = learner.session.run
    try learner.proceed(to: "rule")
    learner.run.previous(in: &learner.session)
    #expect(learner.run.step.id == "break", "the step that was passed over is not met on the way back")
    while learner.run.goal == nil { learner.run.previous(in: &learner.session) }
    #expect(learner.run.stage == .done && learner.session.run.commands == own.commands)
    while learner.run.step.id != "see" || learner.run.runEnd == nil {
      learner.run.previous(in: &learner.session)
    }
    #expect(learner.shown == "alone at 12000" && learner.session.run.commands.isEmpty, "the lesson's run")
  }

  @Test func `looking back in a run does not change what the next page says of it`() throws {
    var learner = try Learner("01-networks-and-messages/01-what-is-a-distributed-system")
    try learner.proceed(to: "see") { $0.stage == .done && $0.runEnd != nil }
    learner.session.seek(to: .zero)
    _ = learner.run.next(in: &learner.session)
    #expect(learner.shown == "first at 3000")
  }

  @Test func `what was begun and left is there again, and 0 begins it anew`() throws {
    var learner = try Learner("02-time-and-ordering/08-clock-skew")
    try learner.proceed(to: "act")
    try learner.session.submit(try learner.session.text.parse("clock B +1s"))
    learner.session.advance(by: .seconds(1))
    learner.run.previous(in: &learner.session)
    _ = learner.run.next(in: &learner.session)
    #expect(learner.shown == "mine at 1000" && learner.session.run.commands.count == 1)
    learner.run.restart(in: &learner.session)
    #expect(learner.shown == "mine at 0" && learner.session.run.commands.isEmpty)
  }

  @Test(
    .long, arguments: ["04-replication-and-consistency/20-linearizability", "06-scaling/33-load-balancing"])
  func `who opens a lesson in the middle sees the run that its page speaks of`(_ path: String) throws {
    var walking = try Learner(path)
    for step in walking.run.lesson.steps.map(\.id) {
      try walking.proceed(to: step)
      // Runs of the learner's own are not there for somebody else.
      guard walking.session.bookmark(named: walking.session.name) != nil else { continue }
      var opening = try Learner(path)
      opening.run.open(step: step, in: &opening.session)
      #expect(opening.shown == walking.shown, "in step \(step)")
    }
  }

  @Test func `a page that only looks has an end, and one to act on has none`() throws {
    var learner = try Learner("05-consensus/25-split-brain")
    #expect(learner.run.playEnd == .zero, "no run before the first question")
    try learner.proceed(to: "see") { $0.isQuestionOpen }
    #expect(learner.run.playEnd == learner.session.now)
    try learner.proceed(to: "break")
    #expect(learner.run.playEnd == nil)
  }
}
