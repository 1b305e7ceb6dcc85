import Engine
import Lessons
import Panels
import Sessions
import Stage
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// Plays a challenge in the whole app, and tries to get a better score than it deserves.
@Suite struct ChallengePlayTests {
  private let home = AppFlowTests.Home()

  /// Returns an app whose course has one lesson and the given challenges.
  private func makeApp(_ texts: [String] = [SampleChallenge.text]) throws -> App {
    let folder = home.folder + "/lessons"
    try SampleChallenge.install(texts, in: folder)
    let library = LessonLibrary(
      LessonSearchPaths(folder: folder, environment: [:], workingFolder: folder), systems: .netsplit,
      panels: PanelInfo.lessonNames)
    return App(files: home.files, library: library, theme: Theme())
  }

  private func play(_ lines: [String], in texts: [String] = [SampleChallenge.text]) throws -> App {
    var app = try makeApp(texts)
    try app.open(lesson: SampleChallenge.id)
    Self.type(lines, in: &app)
    return app
  }

  private static func type(_ lines: [String], in app: inout App) {
    for line in lines { _ = app.updatePlay { $0.run(line: line) } }
  }

  private var savedBest: Int? {
    home.files.progressFile.read().progress.win(of: SampleChallenge.id)?.moveCount
  }

  private static let overPar = ["seek 1s", "freeze n3", "seek 2s", "crash n1", "crash n2"]

  @Test func `only the moves up to the win count, on the branch that won`() throws {
    var app = try play(["seek 1s", "freeze n3", "undo", "seek 2s", "freeze n2", "seek 1500ms", "crash n1"])
    #expect(app.play?.renderScreen().rows.first?.contains("1 move, par 2") == true && savedBest == nil)
    Self.type(["crash n9", "heal", "crash n2", "crash n3"], in: &app)
    #expect(app.play?.lesson?.win?.moveCount == 2 && app.play?.lesson?.win?.isUnaided == true)
    #expect(savedBest == 2 && app.autosaver.progress.lessonIDs == [])
  }

  @Test func `undoing a win opens the challenge again, and only a better score is saved`() throws {
    var app = try play(Self.overPar + ["next"])
    #expect(savedBest == 3 && app.play?.lesson?.isFinished == true)
    Self.type(["undo", "undo", "undo"], in: &app)
    #expect(app.play?.lesson?.taskState == .open && app.play?.lesson?.isFinished == false)
    Self.type(["crash n1", "crash n2", "reset step"] + Self.overPar, in: &app)
    #expect(app.play?.lesson?.win?.moveCount == 3 && savedBest == 2)
  }

  @Test func `a challenge can't be skipped, or won by anything that it doesn't allow`() throws {
    var app = try play(["skip", "next", "skip", "crash n1", "replay attempt as free with crash n2"])
    Self.type(["set rule majority"], in: &app)
    #expect(app.play?.lastRefusal == .move(.fixedSetting(allowed: ["Heartbeat", "Promote after"])))
    Self.type(["seek 5s"], in: &app)
    #expect(app.play?.lesson?.taskState == .open && app.play?.lesson?.isFinished == false && savedBest == nil)
  }

  @Test func `changing the number of nodes is a move, even though it starts a new run`() throws {
    let text = SampleChallenge.text.replacing("heartbeat-failover", with: "raft")
      .replacing("promote_after", with: "servers")
    let app = try play(["set servers 4", "set servers 5", "crash n4", "crash n5"], in: [text])
    #expect(app.play?.lesson?.win?.moveCount == 3)
  }

  @Test func `the solution plays after the last hint, and earns no score`() throws {
    var app = try play(["hint", "hint", "hint"])
    #expect(app.isAnimating && app.play?.lesson?.taskState == .open)
    Self.type(["next"], in: &app)
    #expect(app.play?.lesson?.win?.isSolution == true && savedBest == nil)
    Self.type(["reset step", "crash n1", "crash n2"], in: &app)
    #expect(app.play?.lesson?.win?.isUnaided == false && savedBest == 2)
  }

  @Test func `a win after watching the solution isn't unaided, even after a reset`() throws {
    let app = try play(["hint", "hint", "hint", "next", "reset lesson yes", "crash n1", "crash n2"])
    #expect(app.play?.lesson?.win?.isUnaided == false)
  }

  @Test func `a win leads on to the next challenge, and shows in the menu`() throws {
    let other = SampleChallenge.text.replacing("two-down", with: "with-luck")
    var app = try play(Self.overPar + ["next"], in: [SampleChallenge.text, other])
    #expect(app.play?.renderScreen().rows.contains { $0.contains("That left 1 running.") } == true)
    Self.type(["next"], in: &app)
    #expect(app.play?.lesson?.challenge?.id == "with-luck")
    Self.type(["lessons"], in: &app)
    #expect(app.menu.selectedItem == .challenge(id: "with-luck"))
    let row = app.menu.rows.first { $0.item == .challenge(id: SampleChallenge.id) }
    #expect(row?.view.marker == .done && row?.view.note == "par 2, best 3")
  }

  @Test func `the menu's search, free play and a finished lesson all lead to a challenge`() throws {
    var app = try makeApp()
    for key in "/two down".unicodeScalars.map(Key.init(typed:)) + [.enter] { _ = app.update(key) }
    #expect(app.play?.lesson?.challenge != nil)

    try app.openIdle(system: "heartbeat-failover")
    for key in [Key.character("E")] + Array(repeating: .down, count: 10) + [.enter] { _ = app.update(key) }
    #expect(app.play?.lesson?.challenge != nil)

    try app.open(lesson: "failover", step: "check")
    _ = app.update(.character("E"))
    #expect(app.play?.lastRefusal == .needsFreePlay)
    try app.open(lesson: "failover", step: "recap")
    #expect(app.play?.renderScreen().rows.contains { $0.contains("Two down") } == true)
    _ = app.update(.character("E"))
    #expect(app.play?.lesson?.challenge != nil)
  }

  @Test func `an attempt can be resumed from its recording`() throws {
    var earlier = try play(["seek 1s", "freeze n3", "crash n1"])
    earlier.close()
    var app = try makeApp()
    _ = app.update(.enter)
    Self.type(["crash n2"], in: &app)
    #expect(savedBest == 3)
  }

  @Test func `plain mode reports the score, and plays the solution`() throws {
    let learner = PlainLearner(try play([]))
    #expect(learner.type("crash n1").contains { $0.contains("1 move, par 2") })
    #expect(learner.type("crash n2").contains { $0.contains("right on par") })
    #expect(learner.type("").contains { $0.contains("That left") })
    #expect(learner.type("hint").joined(separator: " ").contains("crash n2"))
    #expect(learner.run?.win?.isSolution == true)
  }
}
