import Engine
import Foundation
import Lessons
import Panels
import Stage
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// Jumping to a lesson's steps, from its table of contents or from anywhere else.
@Suite struct ContentsTests {
  private let folder: TemporaryFolder

  /// The steps are `hello`, `pull` (a goal), `after` and `recap`.
  init() throws {
    folder = try TemporaryFolder()
    let scenario = try #require(PlugLesson.text.firstMatch(of: /```scenario[^`]*```\n/)).output
    let text =
      PlugLesson.text.replacing(scenario, with: "")
      .replacing("## pull", with: "## hello · Hello\nWelcome.\n\n\(scenario)\n## pull")
      + "\n## recap · Recap\nThat's all.\n"
    try text.write(toFile: folder.path + "/plug.lesson.md", atomically: true, encoding: .utf8)
  }

  private func makeApp(assigning lines: [String]? = nil) throws -> App {
    let search = LessonSearchPaths(folder: folder.path, environment: [:], workingFolder: "/")
    func library(_ work: Coursework?) -> LessonLibrary {
      LessonLibrary(search, systems: .netsplit, panels: PanelInfo.lessonNames, coursework: work)
    }
    let work = try lines.map {
      Coursework(
        try Assignment(parsing: [Assignment.header, "name week"] + $0, library: library(nil), knownLabs: []),
        student: "ada", seeds: [1], handInPath: folder.path + "/ada.submission", command: "")
    }
    let files = UserFiles(environment: ["HOME": folder.path], coursework: work)
    return App(files: files, library: library(work), theme: Theme())
  }

  private func solve(in app: inout App) throws {
    try app.press(keys: "2 c")
    for _ in 0..<100 where app.play?.lesson?.taskState == .open {
      if app.isAnimating { app.tick(.seconds(1)) } else { try app.press(keys: "space") }
    }
    try #require(app.play?.lesson?.reachedGoals.count == 1)
  }

  @Test func `jumping alone changes nothing, and one q comes back from any number of steps`() throws {
    var app = try makeApp()
    try app.open(lesson: "plug", step: "pull")
    try app.press(keys: "3 c")
    let before = app
    let recordingCount = app.files.listRecordings().count
    let dots = try #require(app.frame(Size(80, 24)).buttons.first { $0.key == Key(ContentsCommand.key) })
    _ = app.update(.mouse(Mouse(.press, dots.rect.origin)))
    try app.press(keys: "1 J 3 J 4")
    #expect(app.play?.lesson?.isFinished == true)
    #expect(try makeApp().autosaver.progress == before.autosaver.progress)
    try app.press(keys: "q")
    #expect(app.play?.session.movesSoFar == before.play?.session.movesSoFar)
    #expect(app.files.listRecordings().count == recordingCount)
  }

  @Test func `solving a goal counts, and moves the place for good`() throws {
    var app = try makeApp()
    try app.open(lesson: "plug")
    try app.press(keys: "J 2")
    try solve(in: &app)
    #expect(app.autosaver.recorder.path != nil)
    try app.press(keys: "q")
    let saved = try makeApp().autosaver.progress
    #expect(
      app.isInMenu && saved.currentStep(in: "plug") == "pull" && saved.reachedGoals(in: "plug").count == 1)
  }

  @Test func `jumping to the end with every goal reached finishes the lesson`() throws {
    var app = try makeApp()
    try app.open(lesson: "plug", step: "pull")
    try solve(in: &app)
    try app.press(keys: "enter")
    try #require(app.play?.lesson?.step.id == "after")
    try app.press(keys: "J 4")
    #expect(try makeApp().autosaver.progress.state(of: "plug") == .done)
  }

  @Test func `a link to another step keeps the place, even through free play and a kill`() throws {
    var app = try makeApp()
    try app.open(lesson: "plug", step: "3")
    try app.followLink(to: "plug", step: "1")
    try app.press(keys: "c")
    var later = try makeApp()
    try later.resume(try #require(app.autosaver.recorder.path))
    try later.press(keys: "q")
    #expect(later.play?.lesson?.step.id == "hello")
    #expect(later.autosaver.progress.currentStep(in: "plug") == "after")
  }

  @Test func `solving an earlier goal keeps the bookmark, and counts on coming back`() throws {
    var app = try makeApp()
    try app.open(lesson: "plug", step: "after")
    try app.press(keys: "J 2")
    try solve(in: &app)
    #expect(try makeApp().autosaver.progress.currentStep(in: "plug") == "after")
    try app.press(keys: "q")
    #expect(app.play?.lesson?.step.id == "after" && app.play?.lesson?.unsolvedStep == nil)
  }

  @Test func `a move after a jump is resumed, and the step that was jumped over is offered`() throws {
    var app = try makeApp()
    try app.open(system: "replicated-kv")
    try app.press(keys: "c")
    _ = app.perform([.jump(lesson: "plug", step: "pull")])
    try app.press(keys: "3 c")
    var later = try makeApp()
    try later.press(keys: "enter")
    #expect(later.play?.lesson?.step.id == "pull" && later.play?.session.movesSoFar.count == 1)
    let offer = ContentsCommand.offer(ofMissedStep: 0)
    try later.open(lesson: "plug")
    #expect(later.play?.status.contains(offer.onScreen) == true)
    try later.press(keys: "J 1 enter")
    try later.open(lesson: "plug")
    #expect(later.play?.status.contains(offer.onScreen) == false)
  }

  @Test func `paging back to a puzzle finds its moves`() throws {
    var app = try makeApp()
    try app.open(lesson: "plug", step: "pull")
    try app.press(keys: "3 c J 1 enter")
    #expect(app.play?.lesson?.step.id == "pull" && app.play?.session.movesSoFar.count == 1)
    try app.press(keys: "q")
    #expect(app.isInMenu)
  }

  @Test func `plain mode finds them too, and says that it's resuming`() throws {
    var app = try makeApp()
    try app.open(lesson: "plug", step: "pull")
    var plain = PlainRun(app)
    _ = plain.start()
    for line in ["crash n3", "contents 1"] { _ = plain.respond(to: line) }
    #expect(plain.respond(to: "next").joined().contains("Resuming"))
    #expect(plain.app.play?.session.movesSoFar.count == 1)
  }

  private func skipToEnd(in app: inout App) throws {
    for _ in 0..<10 where app.play?.lesson?.isFinished == false {
      let line = app.play?.lesson?.goal == nil ? "next" : "skip"
      _ = app.updatePlay { $0.run(line: line) }
    }
    try #require(app.play?.lesson?.isFinished == true)
  }

  @Test func `turning back from the recap saves nothing, and turning to it again isn't reading`() throws {
    var app = try makeApp(assigning: ["lesson plug"])
    try app.followLink(to: "plug", step: "recap")
    try app.press(keys: "backspace")
    #expect(app.play?.lesson?.step.id == "after" && app.autosaver.progress.isEmpty)
    try skipToEnd(in: &app)
    #expect(!app.autosaver.progress.isOnlyRead("plug"))
    #expect((try? Submission(reading: folder.path + "/ada.submission"))?.readLessons.first == nil)
    try app.open(lesson: "plug")
    #expect(app.play?.lesson?.step.id == "hello")
    try skipToEnd(in: &app)
    #expect(app.autosaver.progress.isOnlyRead("plug"))
  }

  @Test func `rereading keeps a place`() throws {
    var app = try makeApp()
    func reopen() throws -> String? {
      app.close()
      app = try makeApp()
      try app.open(lesson: "plug")
      return app.play?.lesson?.step.id
    }
    try app.open(lesson: "plug")
    try skipToEnd(in: &app)
    try app.press(keys: "backspace")
    #expect(try reopen() == "pull")
    try solve(in: &app)
    #expect(try reopen() == "pull")
    for _ in 0..<3 where app.play?.lesson?.step.id == "pull" { try app.press(keys: "enter") }
    #expect(try reopen() == "after")
    try skipToEnd(in: &app)
    #expect(try reopen() == "hello")
  }

  @Test func `an answer after a jump is saved`() throws {
    let course = try QuizCourse()
    var app = course.app()
    try app.followLink(to: "a", step: "1")
    #expect(course.progress.isEmpty)
    try app.press(keys: "1 enter")
    #expect(course.progress.answers.count == 1 && course.progress.currentStep(in: "a") != nil)
  }

  @Test(arguments: [false, true])
  func `a jump comes back to the menu or to free play`(fromFreePlay: Bool) throws {
    var app = try makeApp()
    if fromFreePlay { try app.open(system: "replicated-kv") }
    _ = app.perform([.jump(lesson: "plug", step: "recap")])
    #expect(app.play?.lesson?.step.id == "recap")
    try app.press(keys: "q")
    #expect(fromFreePlay ? app.play?.isFreePlay == true : app.isInMenu)
    #expect(app.autosaver.progress.isEmpty)
  }

  @Test func `a required goal closes the steps after it, and a jump isn't handed in as read`() throws {
    var app = try makeApp(assigning: ["withhold solutions", "lesson plug"])
    try app.open(lesson: "plug")
    try app.press(keys: "J 3")
    #expect(app.play?.lesson?.step.id == "hello")
    _ = app.perform([.jump(lesson: "plug", step: "recap")])
    try solve(in: &app)
    try app.press(keys: "J 4")
    #expect(app.play?.lesson?.isFinished == true)
    let work = try Submission(reading: folder.path + "/ada.submission")
    #expect(work.wins.count == 1 && work.readLessons.isEmpty)
  }

  @Test(arguments: [["contents", "3"], ["J", "3"], ["contents 3"]])
  func `plain mode goes there and back`(lines: [String]) throws {
    var app = try makeApp()
    try app.open(lesson: "plug")
    var plain = PlainRun(app)
    let opening = plain.start()
    #expect(lines.flatMap { plain.respond(to: $0) }.contains("Here's another run."))
    #expect(plain.farewell.joined().contains("step 1 of 4"))
    #expect(plain.respond(to: "q").suffix(opening.count) == opening[...] && !plain.isOver)
  }
}
