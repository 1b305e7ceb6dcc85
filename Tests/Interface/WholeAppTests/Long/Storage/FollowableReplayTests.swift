import Engine
import Foundation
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

/// Whether someone who wasn't there can follow a replay.
@Suite struct FollowableReplayTests {
  private let home = AppFlowTests.Home()

  private static let lesson = PlugLesson.text
    .replacing(
      "```solution", with: "It took {max(attempts of ops)} tries. Press <kbd>Enter</kbd> now.\n```solution"
    )
    .replacing(
      "```run example",
      with:
        "```predict p\nIs n3 up?\n- [ ] Surely.\n  why: No.\n- [x] Hardly.\n  why: Yes.\n```\n```run example")

  private static func time(_ milliseconds: Int) -> Instant { .zero + .milliseconds(milliseconds) }

  private func run(_ lines: [String], in app: inout App) {
    for line in lines {
      _ = app.updatePlay { $0.run(line: line) }
      while app.hasPendingWork { app.doPendingWork() }
    }
  }

  private func openLesson(_ text: String = Self.lesson) throws -> App {
    var app = try makeApp(with: text)
    try app.open(lesson: "plug")
    return app
  }

  private func makeApp(with text: String) throws -> App {
    try FileManager.default.createDirectory(atPath: home.folder, withIntermediateDirectories: true)
    try text.write(toFile: home.folder + "/plug.lesson.md", atomically: true, encoding: .utf8)
    let places = LessonSearchPaths(folder: home.folder, environment: [:], workingFolder: home.folder)
    let library = LessonLibrary(places, systems: .netsplit, panels: PanelInfo.lessonNames)
    return App(files: home.files, library: library, theme: Theme())
  }

  private func recording(of app: inout App) throws -> LoadedRecording {
    try app.watch(#require(home.files.listRecordings().first).path)
    while app.hasPendingWork { app.doPendingWork() }
    return try #require(app.screen as? ReplayScreen).recording
  }

  /// Returns the player's state at each tick of the whole sitting.
  private func ticks(of recording: LoadedRecording) throws -> [(attempt: Int, autoplay: Autoplay)] {
    var ticks: [(Int, Autoplay)] = []
    try recording.playThrough(progress: nil) { autoplay, index in
      while !autoplay.isFinished {
        ticks.append((index, autoplay))
        autoplay.tick(ReplayFilm.tick)
      }
    }
    return ticks
  }

  @Test func `neither the goal nor the closing card takes the picture's room`() throws {
    var app = try openLesson()
    run(["freeze n2", "seek 2s"], in: &app)
    let ticks = try ticks(of: recording(of: &app))
    try #require(ticks.last?.autoplay.card != nil)
    for tick in [ticks.first(where: { $0.autoplay.card == nil }), ticks.last] {
      var view = ReplayView(heading: ReplayHeading(title: ""), autoplay: tick?.autoplay, theme: Theme())
      view.cache = DiagramCache()
      let layout = view.layout(in: Rect(Size(80, 22)))
      let below = [layout.premise, layout.timeline, layout.story].filter { !$0.isEmpty }
      #expect(layout.stage.height == 15 && below.map(\.y).min() == layout.stage.maxY)
    }
  }

  @Test func `every attempt states its goal, and only the win has a debrief, about its own run`() throws {
    var app = try openLesson()
    run(["crash n1", "seek 2s", "reset step", "freeze n2", "seek 2s"], in: &app)
    let recording = try recording(of: &app)
    let attempts = try (0..<2).map { try recording.simulate(attempt: $0) }
    #expect(attempts.map(\.goal) == ["A read takes two tries", "A read takes two tries"])
    #expect(attempts.map(\.debrief?.lines) == [nil, [.text("It took **2** tries.")]])
    #expect(app.frame(Size(80, 24)).rows.contains { $0.contains("A read takes two tries") })
    let ticks = try ticks(of: recording)
    #expect(ticks.last?.autoplay.card == attempts[1].debrief)
    #expect(ticks.count { $0.attempt == 1 } < 150, "A win in one move shouldn't take 15 seconds to watch.")
  }

  @Test func `a win line is replayed, and so is the debrief, after its step has changed`() throws {
    let text = Self.lesson.replacing("lost: ", with: "win: \"It got through.\"\nlost: ")
    var app = try openLesson(text)
    run(["freeze n2", "seek 2s"], in: &app)
    let original = try recording(of: &app).simulate(attempt: 0)
    #expect(original.verdict?.text.hasSuffix("It got through.") == true && original.debrief != nil)
    var later = try makeApp(with: text.replacing("It took", with: "That took"))
    let old = try recording(of: &later).simulate(attempt: 0)
    #expect(old.verdict == original.verdict && old.debrief == original.debrief && old.goal == original.goal)
  }

  @Test func `a prediction is shown once a run has tested it, with the answer that was given`() throws {
    var app = try openLesson()
    run(["freeze n2", "seek 2s", "next", "next"], in: &app)
    let options = try #require(app.play?.lesson?.question("p")).options
    let wrong = try #require(options.firstIndex { !$0.isCorrect })
    _ = app.update(try #require(Key("\(wrong + 1)")))
    let path = try #require(home.files.listRecordings().first).path
    #expect(try !TextFile(reading: path).text.contains("Hardly"))
    run(["next", "seek 1s"], in: &app)
    let recording = try recording(of: &app)
    #expect(recording.contents.predictions.map { [$0.answer, $0.rightAnswer] } == [["Surely.", "Hardly."]])
    #expect(try ticks(of: recording).last?.autoplay.card?.paragraphs.contains("Is n3 up?") == true)

    // The question was about another scene, so an export hides the run while it's asked.
    let export = Autoplay(try recording.simulate(attempt: recording.attempts.count - 1), in: .export)
    let view = ReplayView(heading: ReplayHeading(title: ""), autoplay: export, theme: Theme())
    #expect(export.card != nil && view.layout(in: Rect(Size(80, 22))).stage.isEmpty)

    // Looking around puts away the page that a pause has opened.
    var player = ReplayScreen(recording, from: ReplayMoment(attempt: recording.attempts.count - 1))
    while player.hasPendingWork { player.doPendingWork() }
    player.resize(to: Size(80, 12), theme: Theme())
    _ = player.perform(.setPlaying(false), on: Size(80, 12))
    try #require(player.autoplay?.card != nil)
    _ = player.perform(command: WhyCommand.explain, on: Size(80, 24))
    #expect(player.autoplay?.card == nil)
  }

  @Test func `a search finds a debrief as it reads on the screen`() throws {
    var app = try openLesson()
    run(["crash n1", "seek 2s", "reset step", "freeze n2", "seek 2s"], in: &app)
    let search = SittingSearch(for: "it took 2 tries", in: try recording(of: &app))
    #expect(search.job.output(within: .seconds(60))?.matches.map(\.moment.attempt) == [1])
  }

  @Test func `an old recording's prediction is shown without a picture`() throws {
    var app = home.app()
    try app.openIdle(system: "replicated-kv")
    run(["crash n1", "seek 1s"], in: &app)
    app.close()
    let text = try TextFile(reading: #require(home.files.listRecordings().first).path).text
    try TextFile.create(home.folder + "/old.netsplit", text + "prediction \"Who?\" \"Ana\" \"Ben\"\n")
    let last = try #require(try ticks(of: app.recording(at: home.folder + "/old.netsplit")).last).autoplay
    let view = ReplayView(heading: ReplayHeading(title: ""), autoplay: last, theme: Theme())
    #expect(
      last.card?.paragraphs.contains("Who?") == true && view.layout(in: Rect(Size(80, 22))).stage.isEmpty)
  }

  @Test func `a search lists every match in an attempt`() throws {
    var app = home.app()
    try app.openIdle(system: "replicated-kv")
    let moves = ["crash n1", "restart n1", "freeze n2", "thaw n2", "crash n3", "restart n3", "freeze n1"]
    for (index, move) in moves.enumerated() { run([move, "seek \(index + 1)s"], in: &app) }
    let search = SittingSearch(for: "you", in: try recording(of: &app))
    #expect(try #require(search.job.output(within: .seconds(60))).matches.count >= moves.count)
  }

  @Test(arguments: [("takes two tries", "A read"), ("took 2 tries", "It took"), ("zebra", "Which")])
  func `a search of the only attempt finds its goal, its debrief and an old prediction`(
    _ query: String, _ context: String
  ) throws {
    var app = try openLesson()
    run(["freeze n2", "seek 2s"], in: &app)
    app.close()
    let text = try TextFile(reading: #require(home.files.listRecordings().first).path).text
    let path = home.folder + "/old.netsplit"
    try TextFile.create(path, text + "prediction \"Which zebra?\" \"Ana\" \"Ben\"\n")
    var player = ReplayScreen(try app.recording(at: path))
    try #require(player.recording.attempts.count == 1)
    while player.hasPendingWork { player.doPendingWork() }
    _ = player.perform(command: FindCommand(arguments: query), on: Size(80, 24))
    while player.hasPendingWork { player.doPendingWork() }
    // Several matches are offered in a list.
    #expect(player.status.contains(context) || player.hasDialog, "\(player.status)")
  }

  @Test func `a search goes to a move in another attempt`() throws {
    var app = home.app()
    try app.openIdle(system: "replicated-kv")
    run(["crash n1", "seek 1s", "reset step", "seek 300ms", "freeze n2", "seek 1s"], in: &app)
    let recording = try recording(of: &app)
    #expect(Set(recording.attempts.map(\.summary.title)).count == 2)
    try app.press(keys: "/ y o u space f r o z e enter")
    while app.hasPendingWork { app.doPendingWork() }
    let player = try #require(app.screen as? ReplayScreen)
    #expect(player.attemptIndex == 1 && player.replayed?.now == Self.time(300) && !player.isPlaying)
  }

  @Test func `a setting that's changed just before starting over is replayed`() throws {
    var app = home.app()
    try app.openIdle(system: "raft")
    run(["seek 100ms", "set reads lease", "reset step"], in: &app)
    #expect(try recording(of: &app).simulate(attempt: 0).moveCount(at: Self.time(100)) == 1)
  }

  @Test(.long) func `an unsolved puzzle's hidden fault stays hidden`() throws {
    var app = home.app()
    try app.open(lesson: "follow-the-trace")
    let move = try #require(app.play?.controller.legalMoves.all.first)
    _ = app.updatePlay { $0.perform(SubmitCommand(move.command)) }
    run(["seek \(Position(try #require(app.play).session.now + .milliseconds(10)).text)"], in: &app)
    let replayed = try recording(of: &app).simulate(attempt: 0)
    #expect(replayed.hidesStory && replayed.narration.allSatisfy { $0.kind != .event })
    try app.press(keys: "end W R")
    let player = try #require(app.screen as? ReplayScreen)
    #expect(player.shownRun?.workspace.stage != .story && !player.hasDialog)
  }

  @Test func `a rewind runs backward to the fork, and the opening isn't played again`() throws {
    var app = home.app()
    try app.openIdle(system: "replicated-kv")
    run(
      ["seek 1s", "crash n1", "seek 4s", "crash n2", "seek 6s", "seek 3s", "crash n3", "seek 5s"], in: &app)
    let second = try ticks(of: recording(of: &app)).filter { $0.attempt == 1 }.map(\.autoplay)
    let backward = second.compactMap(\.rewinding?.now)
    #expect(backward.first == Self.time(6_000) && backward.count > 3 && backward == backward.sorted(by: >))
    #expect(second.map(\.replayed.now).min() == Self.time(3_000))
  }

  @Test func `the views open when they did, until the viewer picks another`() throws {
    var app = home.app()
    try app.openIdle(system: "replicated-kv")
    run(["seek 1s", "view history", "view space-time", "seek 2s", "view cluster", "seek 3s"], in: &app)
    let recording = try recording(of: &app)
    #expect(recording.attempts[0].views.map(\.name).suffix(2) == ["space-time", "diagram"])
    let runs = try ticks(of: recording).compactMap { $0.autoplay.replayed as? ReplayedRun }
    let times = runs.filter { $0.play.workspace.stage == .spaceTime }.map(\.now)
    #expect(times.min() == Self.time(1_000) && times.max() == Self.time(2_000))
    _ = app.update(.tab)
    let chosen = (app.screen as? ReplayScreen)?.shownRun?.workspace.stage
    while app.isAnimating { app.tick(ReplayFilm.tick) }
    #expect((app.screen as? ReplayScreen)?.shownRun?.workspace.stage == chosen && chosen != .diagram)
  }

  @Test func `the picture changes when it did, and loading reports its progress`() throws {
    var app = home.app()
    try app.openIdle(system: "raft")
    run(["seek 100ms", "picture 2", "seek 200ms", "picture 1", "crash n1", "seek 300ms"], in: &app)
    let recording = try recording(of: &app)
    let runs = try ticks(of: recording).compactMap { $0.autoplay.replayed as? ReplayedRun }
    let times = runs.filter { ![nil, $0.play.world.pictures.usual].contains($0.play.controller.picture) }.map(
      \.now)
    #expect(times.min() == Self.time(100) && times.max() == Self.time(200))
    let progress = JobProgress()
    _ = try recording.simulate(attempt: 0, progress: progress)
    #expect(progress.current.fraction == 1)
  }

  @Test(arguments: [(100, false), (2_000, true)])
  func `a view counts only if it stayed open`(milliseconds: Int, isRecorded: Bool) throws {
    var play = try PlayScreen.free("replicated-kv")
    var noteTaker = NoteTaker()
    let start = ContinuousClock.now
    _ = noteTaker.lines(for: play, after: [], at: start)
    _ = play.run(line: "view history")
    #expect(noteTaker.lines(for: play, after: [], at: start).isEmpty)
    _ = play.run(line: "view cluster")
    #expect(
      noteTaker.lines(for: play, before: [], at: start + .milliseconds(milliseconds)).isEmpty != isRecorded)
  }

  @Test func `a looping player goes back to the first attempt`() throws {
    var app = home.app()
    try app.openIdle(system: "replicated-kv")
    run(["crash n1", "seek 1s", "reset step", "crash n2", "seek 1s"], in: &app)
    _ = try recording(of: &app)
    _ = app.update(.character("l"))
    var order: [Int] = []
    for _ in 0..<600 {
      while app.hasPendingWork { app.doPendingWork() }
      app.tick(ReplayFilm.tick)
      let index = try #require(app.screen as? ReplayScreen).attemptIndex
      if order.last != index { order.append(index) }
    }
    #expect(order.starts(with: [0, 1, 0, 1]) && app.isAnimating)
  }
}
