import Lessons
import Sampling
import TUI
import Testing

@testable import App

/// A page that discusses a cut or an ordering shows it, however the learner got there.
@Suite(.long) struct DrawnAnswerTests {
  struct Exercise {
    let lesson: String
    let step: String
    /// The commands that reach the goal.
    let lines: [String]
    /// What the picture says only while it has the answer.
    let evidence: String
  }

  static let exercises = [
    Exercise(
      lesson: "distributed-snapshots", step: "draw", lines: ["snapshot oslo 8 bern 10 rome 7"],
      evidence: "= 1060 coins"),
    Exercise(
      lesson: "linearizability", step: "two", lines: ["seek 10s", "next", "order a c b d"],
      evidence: "3.  b lee"),
  ]

  private let home = AppFlowTests.Home()

  /// Opens the lesson, types some commands, checks the page that they lead to, and quits.
  private func visit(_ exercise: Exercise, step: String? = nil, typing lines: [String], isOwn: Bool) throws {
    var app = home.app()
    try app.open(lesson: exercise.lesson, step: step)
    try check(exercise, in: &app, typing: lines, isOwn: isOwn)
  }

  private func check(_ exercise: Exercise, in app: inout App, typing lines: [String], isOwn: Bool) throws {
    for line in lines { _ = app.updatePlay { $0.run(line: line) } }
    #expect(app.frame(Size(80, 24)).rows.contains { $0.contains(exercise.evidence) }, "\(lines)")
    let play = try #require(app.play)
    #expect((play.lesson?.origin(in: play.session) != .solution) == isOwn)
    app.close()
  }

  @Test(arguments: exercises) func `it's there after paging back, and after resuming`(_ exercise: Exercise)
    throws
  {
    try visit(
      exercise, step: exercise.step, typing: exercise.lines + ["next", "next", "previous"], isOwn: true)
    // The bookmark is a step further on, but the menu offers to resume where the learner left off.
    var app = home.app()
    try app.press(keys: "enter")
    try check(exercise, in: &app, typing: ["next"], isOwn: true)
  }

  @Test(arguments: exercises) func `ours stands in for an earlier visit's, and says so`(_ exercise: Exercise)
    throws
  {
    var app = home.app()
    try app.open(lesson: exercise.lesson, step: exercise.step)
    for line in exercise.lines + ["next", "next"] { _ = app.updatePlay { $0.run(line: line) } }
    app.close()
    try visit(exercise, typing: ["previous"], isOwn: false)
  }
}
