import Foundation
import Lessons
import Testing

@testable import App

/// Saved progress and recordings outlive the steps, questions and goals that they name.
@Suite struct RewrittenLessonTests {
  /// What a learner saved yesterday, after taking two sample lessons.
  private var oldProgress: CourseProgress {
    var progress = CourseProgress().applying([
      .finish("greeting"), .reach(step: "rule", lesson: "failover"), .goal("g1", lesson: "failover"),
    ])
    for (lesson, questions) in [("greeting", ["p1", "why", "q-pause"]), ("failover", ["p1", "why"])] {
      for question in questions {
        let occasion = CourseProgress.Occasion(
          question == "p1" ? .predict : .check, day: course.files.today - 1,
          lessonsFinished: progress.finishedCount(excluding: lesson))
        progress.record(
          .init(
            lesson: lesson, question: question, fingerprint: "0", option: 2,
            isCorrect: lesson == "failover", occasion: occasion))
      }
    }
    return progress
  }

  /// The end of that learner's recording.
  private static let oldRecording = """
    netsplit recording 2
    run alone
    system heartbeat-failover version 3
    seed 21
    nodes n1 n2 n3
    client west near n1
    client east near n2
    link all 20ms
    set heartbeat 200ms
    set promote_after 600ms
    set rule alone
    0s/0 reached
    0s/3 partition n1 west | n2 n3 east
    1s/2 reached
    1s/2 op west write cart book
    1s/2 op east write cart lamp
    2s/2 reached
    2s/2 heal
    3s/1 bookmark alone
    3s/1 reached
    lesson failover step rule scenario=a9cf29464968723e runs=37900e41f11cd163 text=188266d60fafd4ee
    3s/1 end digest=2225bd13e30dcfa8

    """

  private let course: QuizCourse

  init() throws { course = try QuizCourse() }

  /// Installs the old progress, and rewrites both of its lessons so that they reuse the question id `why`.
  private func updateCourse(stepID: String = "start") throws {
    try oldProgress.text.write(toFile: course.files.progressPath, atomically: false, encoding: .utf8)
    for id in ["greeting", "failover"] {
      let text = QuizCourse.lesson(id).replacing("quiz q1", with: "quiz why")
      try course.write(text.replacing("## start", with: "## \(stepID)"), to: "\(id).lesson.md")
    }
  }

  @Test(arguments: [("start", "starts over"), ("rule", "same step")])
  func `a rewritten lesson resumes with a notice, and without its old answers`(
    _ stepID: String, _ notice: String
  ) throws {
    try updateCourse(stepID: stepID)
    var app = course.app()
    #expect(app.notice == nil)
    try app.open(lesson: "failover")
    let play = try #require(app.play)
    #expect(play.status.contains(notice) && play.resumeNotice == play.statusText)
    #expect(play.lesson?.step.id == stepID && play.lesson?.isQuestionOpen == true)
    #expect(play.lesson?.answers == [] && course.progress.state(of: "greeting") == .done)

    _ = app.updatePlay { $0.run(line: "answer 1") }
    app = course.app()
    try app.open(lesson: "failover")
    #expect(app.play?.resumeNotice == nil && app.play?.lesson?.answers.count == 1)
  }

  @Test(arguments: ["start", "rule"])
  func `an old recording of a rewritten lesson starts over with a notice`(_ stepID: String) throws {
    try updateCourse(stepID: stepID)
    let path = course.files.recordingsPath + "/failover"
    try Self.oldRecording.write(toFile: path, atomically: false, encoding: .utf8)
    var app = course.app()
    try app.resume(path)
    let play = try #require(app.play, "\(app.menu.status)")
    #expect(
      play.resumeNotice?.onScreen.hasSuffix("starts over.") == true && play.lesson?.isQuestionOpen == true)
    #expect(course.progress.state(of: "greeting") == .done)
  }

  @Test func `a review asks current questions instead of rewritten ones, and only once`() throws {
    try updateCourse()
    var app = course.app()
    #expect(app.menu.dueCount == 3)
    try app.press(keys: "v q")
    #expect(app.menu.dueCount == 3, "looking changes nothing")
    try app.press(keys: "v")
    #expect(try app.answerQuestions() == [["greeting", "why"], ["greeting", "q2"], ["failover", "why"]])
    #expect(course.app().menu.dueCount == 0)
    try course.waitUntilTomorrow()
    #expect(course.app().menu.dueCount == 3)
  }

  @Test func `due questions that nothing replaces stop being due`() throws {
    try course.take("a")
    try course.waitUntilTomorrow()
    try course.write(QuizCourse.lesson("a").replacing("- [x]", with: "review: no\n- [x]"), to: "a.lesson.md")
    var app = course.app()
    try app.press(keys: "v")
    #expect(app.isInMenu && app.menu.dueCount == 0 && course.progress.state(of: "a") == .done)
  }

  @Test(arguments: [
    ("The right one.", "The best one.", false), ("question 1", "question one", false),
    ("This is the reason.", "Here's why.", true), ("## start · Start", "## start · Go", true),
  ])
  func `an answer is restored only while its prompt and options are unchanged`(
    _ old: String, _ new: String, _ isRestored: Bool
  ) throws {
    var app = course.app()
    try app.open(lesson: "a")
    _ = app.updatePlay { $0.run(line: "answer 1") }
    try course.write(QuizCourse.lesson("a").replacing(old, with: new), to: "a.lesson.md")
    app = course.app()
    try app.open(lesson: "a")
    #expect(app.play?.lesson?.answers.isEmpty == !isRestored)
  }

  @Test(arguments: [("down", 1), ("up", 0)])
  func `a goal stays reached only while its condition is unchanged`(_ state: String, _ count: Int) throws {
    func write(_ state: String) throws {
      let goal =
        "```goal g1\nDo it: n2.\(state) and now >= 1s\n```\n```solution g1\nuntil 1s\n```\n```quiz q1"
      try course.write(QuizCourse.lesson("a").replacing("```quiz q1", with: goal), to: "a.lesson.md")
    }
    try write("down")
    var app = course.app()
    try app.open(lesson: "a")
    for line in ["crash n2", "seek 1s"] { _ = app.updatePlay { $0.run(line: line) } }
    try write(state)
    app = course.app()
    try app.open(lesson: "a")
    #expect(app.play?.lesson?.goalCount.reached == count)
  }
}
