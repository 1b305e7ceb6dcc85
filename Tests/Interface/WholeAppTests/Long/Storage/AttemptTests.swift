import Engine
import Foundation
import Lessons
import Panels
import Sessions
import Stage
import Systems
import TUI
import TestSupport
import Sampling
import Testing

@testable import App

/// What counts as an attempt, and how the player shows it.
@Suite(.long) struct AttemptTests {
  private let home = AppFlowTests.Home()

  private func openLesson() throws -> App {
    try FileManager.default.createDirectory(atPath: home.folder, withIntermediateDirectories: true)
    try TextFile.create(home.folder + "/plug.lesson.md", PlugLesson.text)
    let places = LessonSearchPaths(folder: home.folder, environment: [:], workingFolder: home.folder)
    let library = LessonLibrary(places, systems: .netsplit, panels: PanelInfo.lessonNames)
    var app = App(files: home.files, library: library, theme: Theme())
    try app.open(lesson: "plug")
    return app
  }

  /// Presses each key, and lets whatever it starts play out.
  private func press(_ keys: String, in app: inout App) {
    for key in Key.list(keys) {
      _ = app.update(key)
      for _ in 0..<1_000 where app.isAnimating || app.hasPendingWork {
        app.doPendingWork()
        app.tick(.milliseconds(100))
      }
      for size in [Size(0, 0), Size(20, 5), Size(80, 24)] { _ = app.frame(size) }
    }
  }

  private func newestPath() throws -> String { try #require(home.files.listRecordings().first).path }
  private func player(in app: App) throws -> ReplayScreen { try #require(app.screen as? ReplayScreen) }

  @Test(
    arguments: [
      ("1 c space z 2 f space", [AttemptSummary.Result.lost, .won]), ("1 c z 3 c", [.played]),
      ("space 0 space", [.lost, .lost]), ("1 c space , , , space", [.lost]),
      ("2 f space enter space backspace space", [.won]), ("1 c space H H", [.lost]),
      ("1 c space z z 1 c space", [.lost]), ("1 c space 0 z space", [.lost]),
      ("1 c space 0 z z 2 f space", [.lost, .won]), ("2 f space space", [.won]),
      ("1 c 3 c space z 2 c space", [.lost, .won]),
    ])
  func `only the learner's own runs are attempts`(keys: String, results: [AttemptSummary.Result]) throws {
    var app = try openLesson()
    press(keys, in: &app)
    #expect(try #require(app.play).isShowingSolution == keys.hasSuffix("H"))
    try app.watch(newestPath())
    let replay = try player(in: app).recording
    #expect(replay.attempts.map(\.summary.result) == results)
    #expect(try RecordingSummary(reading: newestPath())?.attempts == replay.attempts.map(\.summary))
    for index in replay.attempts.indices { _ = try replay.simulate(attempt: index) }
  }

  @Test(arguments: [
    (["seek 1s", "crash n1", "seek 2s", "seek start", "seek 3s"], [1]),
    (["crash n1", "seek 1s", "undo", "redo", "seek 2s", "crash n2"], [2]),
    (["seek 1s", "crash n1", "crash n2", "seek start", "crash n3"], [2, 1]),
    (["crash n1", "reset step", "crash n1"], [1, 1]), (["seek 1s", "reset step", "seek 2s"], [0]),
    (["seek 1s", "crash n1", "undo", "crash n2", "seek 2s"], [1]),
    (["seek 1s", "crash n1", "crash n2", "undo", "undo"], [0]),
    (["crash n1", "seek 2s", "seek 1s", "crash n2", "undo"], [1]),
    (["seek 1s", "crash n1", "seek 2s", "undo", "crash n2"], [1, 1]),
  ])
  func `in free play, it takes a new run or a different move to start an attempt`(
    lines: [String], moveCounts: [Int]
  ) throws {
    var app = home.app()
    try app.openIdle(system: "replicated-kv")
    for line in lines { _ = app.updatePlay { $0.run(line: line) } }
    try app.watch(newestPath())
    let recording = try player(in: app).recording
    let replayed = try recording.attempts.indices.map { try recording.simulate(attempt: $0) }
    #expect(replayed.map { ($0 as? ReplayedRun)?.finished.branches.commands.count } == moveCounts)
    #expect(recording.attempts.map(\.summary.number) == Array(1...moveCounts.count))
    #expect(try RecordingSummary(reading: newestPath())?.attempts == recording.attempts.map(\.summary))
  }

  @Test(arguments: [(5, 1), (40, 2)])
  func `with the clock running, a move counts once it has been watched`(tickCount: Int, attemptCount: Int)
    throws
  {
    var app = home.app()
    try app.open(system: "replicated-kv")
    _ = app.updatePlay { $0.run(line: "crash n1") }
    for _ in 0..<tickCount { app.tick(.milliseconds(100)) }
    for line in ["undo", "crash n2"] { _ = app.updatePlay { $0.run(line: line) } }
    try app.watch(newestPath())
    #expect(try player(in: app).recording.attempts.count == attemptCount)
  }

  @Test(arguments: [Array("nonsense\n".utf8), [0xFF, 0x0A], Array("1s cra".utf8)])
  func `a damaged recording plays up to the damage, even once it's renamed`(damage: [UInt8]) throws {
    var app = try openLesson()
    press("1 c space", in: &app)
    app.close()
    let path = try newestPath()
    try Data(TextFile.bytes(of: path) + damage).write(to: URL(filePath: path))
    try RecordingSummary.rename(path, to: "My \"best\"")
    try app.watch(path)
    let replay = try player(in: app).recording
    #expect(replay.damage != nil && replay.title == "My \"best\"")
    #expect(try replay.simulate(attempt: 0).narration.map(\.kind) == [.move, .event, .event, .failure])
  }

  @Test func `moves at the same instant play one by one`() throws {
    var app = try openLesson()
    press("1 c 3 c", in: &app)
    try app.watch(newestPath())
    var autoplay = Autoplay(try player(in: app).recording.simulate(attempt: 0), in: .player)
    var counts: Set<[Int]> = []
    for _ in 0..<50 {
      let run = try #require(autoplay.replayed as? ReplayedRun)
      counts.insert([
        run.narrationSoFar.map(\.text).joined().matches(of: /n\d/).count,
        run.play.roster.ids.count { run.play.world.condition(of: $0) == .down },
      ])
      autoplay.tick(.milliseconds(100))
    }
    #expect(counts == [[0, 0], [1, 1], [2, 2]])
  }

  @Test func `a lesson's recording has all the tabs`() throws {
    var app = try openLesson()
    press("2 f space", in: &app)
    try app.watch(newestPath())
    while app.hasPendingWork { app.doPendingWork() }
    var views: [PanelID] = []
    for _ in 0..<8 {
      press("tab", in: &app)
      views.append(try #require(try player(in: app).shownRun).workspace.stage)
    }
    #expect(
      [.diagram, .story, .spaceTime, .inspector].allSatisfy(views.contains) && !views.contains(.lesson))
  }

  @Test
  func `an idle hour plays in seconds`() throws {
    var app = home.app()
    try app.openIdle(system: "replicated-kv")
    for line in ["crash n1", "seek 3600s", "crash n2"] {
      _ = app.updatePlay { $0.run(line: line) }
      while app.hasPendingWork { app.doPendingWork() }
    }
    try app.watch(newestPath())
    var autoplay = Autoplay(try player(in: app).recording.simulate(attempt: 0), in: .player)
    for _ in 0..<150 { autoplay.tick(.milliseconds(100)) }
    #expect(autoplay.isFinished && autoplay.replayed.now == .zero + .seconds(3_600))
  }

  @Test func `scrubbing and comparing change no file`() throws {
    var app = try openLesson()
    press("2 f space q", in: &app)
    let original = try TextFile(reading: newestPath())
    try app.watch(original.path)
    while app.hasPendingWork { app.doPendingWork() }
    let timeline = try #require(app.frame(Size(80, 24)).rows.lastIndex { $0.hasPrefix(" 0 ") })
    press("+ click-3-\(timeline)", in: &app)
    #expect(try player(in: app).replayed?.now == .zero)
    press("drag-40-10 release-40-10", in: &app)
    let middle = try #require(try player(in: app).replayed)
    #expect(middle.now > .zero && middle.now < middle.end)
    press("c z R enter enter", in: &app)
    let both = try #require(try player(in: app).replayed as? ReplayedComparison).comparison.runs
    #expect(both.left.scenario != both.right.scenario && both.now >= middle.end)
    press("esc", in: &app)
    #expect(try player(in: app).replayed?.now == middle.now)
    #expect(try TextFile(reading: newestPath()) == original)
  }
}
