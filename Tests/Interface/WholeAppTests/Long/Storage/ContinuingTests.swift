import Engine
import Lessons
import Panels
import Sampling
import Sessions
import Stage
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// Leaving a goal keeps its moves, and taking over a replay disturbs neither them nor the saved step.
@Suite struct ContinuingTests {
  private let home = AppFlowTests.Home()

  init() throws {
    try SampleChallenge.install(in: home.folder)
    try TextFile.create(home.folder + "/plug.lesson.md", PlugLesson.text)
  }

  private func launch(_ lesson: String? = nil, pressing keys: String = "") throws -> App {
    let places = LessonSearchPaths(folder: home.folder, environment: [:], workingFolder: home.folder)
    let library = LessonLibrary(places, systems: .netsplit, panels: PanelInfo.lessonNames)
    var app = App(files: home.files, library: library, theme: Theme())
    if let lesson { try app.open(lesson: lesson) }
    press(keys, in: &app)
    return app
  }

  /// Presses each key, and lets any run that it starts play out.
  private func press(_ keys: String, in app: inout App) {
    for key in Key.list(keys) {
      _ = app.update(key)
      for _ in 0..<5_000 where app.play?.isAnimating == true { app.tick(.milliseconds(100)) }
    }
  }

  private func moves(in app: App) -> [String]? { app.play?.session.branches.commands.map(\.content.name) }

  private func takeOver(after keys: String, in app: inout App) throws {
    try app.watch(#require(home.files.listRecordings().first).path)
    while app.hasPendingWork { app.doPendingWork() }
    press("\(keys) enter", in: &app)
  }

  @Test(.long, arguments: ["plug", SampleChallenge.id])
  func `a move survives leaving and quitting, and so does undoing it`(id: String) throws {
    var app = try launch(id, pressing: "3 c q enter")
    #expect(moves(in: app) == ["crash"])
    app.close()
    app = try launch(id)
    #expect(moves(in: app) == ["crash"])
    press("z q enter", in: &app)
    #expect(moves(in: app) == [])
  }

  @Test func `a move survives a visit to something else, and still wins`() throws {
    _ = try launch("plug", pressing: "2 c q")
    _ = try launch(SampleChallenge.id, pressing: "1 c q")
    #expect(try launch("plug", pressing: "space").autosaver.progress.reachedGoals(in: "plug").count == 1)
  }

  @Test func `the point that undo found survives leaving, and a win from there counts`() throws {
    var app = try launch("plug", pressing: "1 c 3 c space z q enter")
    #expect(moves(in: app) == ["crash"] && app.play?.controller.undecidedPuzzle != nil)
    press("2 c space", in: &app)
    #expect(app.autosaver.progress.reachedGoals(in: "plug").count == 1)
  }

  @Test(arguments: ["esc", "enter"])
  func `a solution that kept a move earns nothing after resuming`(key: String) throws {
    var app = try launch("plug", pressing: "2 c H")
    for key in Key.list("H \(key)") { _ = app.update(key) }
    try #require(app.play?.isShowingSolution == true && moves(in: app) == ["crash"])
    app.close()
    #expect(try launch("plug", pressing: "space").autosaver.progress.reachedGoals(in: "plug").isEmpty)
  }

  @Test func `a loss that was rewound doesn't come back`() throws {
    var app = try launch("plug", pressing: "1 c space")
    _ = app.updatePlay { $0.run(line: "seek 100ms") }
    press("q enter", in: &app)
    #expect(moves(in: app) == ["crash"] && app.play?.controller.undecidedPuzzle != nil)
  }

  @Test func `a won challenge, our solution and a named step all start afresh`() throws {
    #expect(moves(in: try launch(SampleChallenge.id, pressing: "1 c 2 c q enter")) == [])
    var app = try launch("plug", pressing: "H H q enter")
    #expect(moves(in: app) == [] && app.play?.isShowingSolution == false)
    press("3 c q", in: &app)
    try app.open(lesson: "plug", step: "pull")
    #expect(moves(in: app) == [])
  }

  @Test(.long, arguments: [("0", 0), ("left", 0), ("end [ [ [ [", 0), (".", 1), ("right", 1)])
  func `taking over at the start leaves the first move to make`(keys: String, moveCount: Int) throws {
    var app = try launch("plug", pressing: "2 c space q")
    try takeOver(after: keys, in: &app)
    #expect(moves(in: app)?.count == moveCount && app.play?.controller.undecidedPuzzle != nil)
  }

  @Test func `taking over changes neither the original nor the saved step`() throws {
    var app = try launch("plug", pressing: "2 c space enter q")
    let original = try TextFile(reading: #require(home.files.listRecordings().first).path)
    let progress = app.autosaver.progress
    try takeOver(after: "0", in: &app)
    press("3 c space q", in: &app)
    #expect(try TextFile(reading: original.path) == original)
    #expect(try launch().autosaver.progress == progress)
    #expect(try launch(pressing: "enter").play?.lesson?.step.id == "pull", "Resume offers the takeover")
    #expect(try launch("plug").play?.lesson?.step.id == "after")
  }

  @Test func `taking over keeps the moves in progress, until it gets further`() throws {
    var app = try launch("plug", pressing: "3 c q")
    try takeOver(after: "0", in: &app)
    press("1 f q", in: &app)
    #expect(moves(in: try launch("plug")) == ["crash"])
    try takeOver(after: "0", in: &app)
    press("2 c space enter", in: &app)
    #expect(app.autosaver.progress.currentStep(in: "plug") == "after")
  }
}
