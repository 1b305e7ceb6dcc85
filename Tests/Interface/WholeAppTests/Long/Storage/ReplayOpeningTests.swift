import Engine
import Foundation
import Lessons
import Panels
import Sessions
import Stage
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// A replay moves at once, and leaves the reading to a pause.
@Suite struct ReplayOpeningTests {
  private let home = AppFlowTests.Home()

  private static let tick = Duration.milliseconds(100)
  private static let sizes = [Size(80, 24), Size(120, 35)]
  private static let premise = ["Make the client try another server", "A read takes two tries"]

  /// Records a win, and then a prediction.
  private func lessonRecording(filler: String = "") throws -> LoadedRecording {
    let question = "```predict p\nIs n3 up?\n- [ ] Surely.\n  why: No.\n- [x] Hardly.\n  why: Yes.\n```\n"
    let lesson = PlugLesson.text.replacing("```run example", with: question + "```run example")
      .replacing("Make the", with: filler + "Make the")
    try FileManager.default.createDirectory(atPath: home.folder, withIntermediateDirectories: true)
    try TextFile.create(home.folder + "/plug.lesson.md", lesson)
    let places = LessonSearchPaths(folder: home.folder, environment: [:], workingFolder: home.folder)
    let library = LessonLibrary(places, systems: .netsplit, panels: PanelInfo.lessonNames)
    var app = App(files: home.files, library: library, theme: Theme())
    try app.open(lesson: "plug")
    return try recording(of: ["freeze n2", "seek 2s", "next", "answer 1", "next", "seek 1s"], in: &app)
  }

  private func recording(of lines: [String], in app: inout App) throws -> LoadedRecording {
    for line in lines {
      _ = app.updatePlay { $0.run(line: line) }
      while app.hasPendingWork { app.doPendingWork() }
    }
    app.close()
    return try app.recording(at: #require(home.files.listRecordings().first).path)
  }

  private func player(of recording: LoadedRecording, attempt: Int = 0, on size: Size) -> ReplayScreen {
    var player = ReplayScreen(recording, from: ReplayMoment(attempt: attempt))
    player.resize(to: size, theme: Theme())
    while player.hasPendingWork { player.doPendingWork() }
    return player
  }

  private func screen(of player: ReplayScreen, _ size: Size) -> Canvas {
    var canvas = Canvas(size)
    player.draw(on: &canvas, theme: Theme(), cache: DiagramCache())
    return canvas
  }

  private func shows(_ phrase: String, in player: ReplayScreen, _ size: Size) -> Bool {
    screen(of: player, size).rows.contains { $0.contains(phrase) }
  }

  /// Plays for up to two seconds, and returns whether anything but a number changed on the stage.
  private func moves(_ player: inout ReplayScreen, _ size: Size) throws -> Bool {
    func picture() throws -> [String] {
      let stage = try #require(player.shownRun?.workspace.replayArea)
      return screen(of: player, size).cropped(to: stage).rows.map { $0.filter { !$0.isNumber } }
    }
    let first = try picture()
    for _ in 0..<20 {
      player.tick(Self.tick)
      if try picture() != first { return true }
    }
    return false
  }

  @Test(arguments: sizes) func `a puzzle and a prediction move within two seconds`(_ size: Size) throws {
    let recording = try lessonRecording()
    try #require(recording.attempts.count == 2)
    for attempt in recording.attempts.indices {
      var player = player(of: recording, attempt: attempt, on: size)
      #expect(shows(attempt == 0 ? Self.premise[1] : "Surely", in: player, size))
      #expect(try moves(&player, size) && player.autoplay?.card == nil)
    }
  }

  @Test(arguments: [false, true])
  func `neither idle time nor a move that changes nothing holds it up`(isAfterSeek: Bool) throws {
    var app = home.app()
    try app.openIdle(system: "replicated-kv")
    let links = (1...3).flatMap { ["seek \($0 * 100)s", "heal"] }
    let recording = try recording(of: links + ["seek 400s", "crash n1", "seek 401s"], in: &app)
    let size = Self.sizes[0]
    var player = player(of: recording, on: size)
    if isAfterSeek {
      _ = player.perform(.seek(.time(.seconds(150))), on: size)
      _ = player.perform(.setPlaying(true), on: size)
    }
    #expect(try moves(&player, size))
  }

  @Test func `the premise stays beside the picture if there's room, and a pause adds nothing`() throws {
    let size = Self.sizes[1]
    var player = player(of: try lessonRecording(), on: size)
    try #require(try moves(&player, size))
    #expect(Self.premise.allSatisfy { shows($0, in: player, size) })
    _ = player.perform(.setPlaying(false), on: size)
    #expect(player.autoplay?.card == nil)
  }

  @Test func `a pause shows a premise that has no room, until it's closed`() throws {
    let size = Self.sizes[0]
    let filler = String(repeating: "There's a lot to say. ", count: 10) + "\n\n"
    var player = player(of: try lessonRecording(filler: filler), on: size)
    _ = player.perform(.setPlaying(false), on: size)
    #expect(shows("a lot to say", in: player, size))
    _ = player.perform(.setPlaying(true), on: size)
    #expect(try moves(&player, size) && player.autoplay?.card == nil)
    _ = player.perform(.setPlaying(false), on: size)
    _ = player.perform(.closeCard, on: size)
    #expect(Self.premise.allSatisfy { shows($0, in: player, size) })
    for action in [ReplayAction.closeCard, .setPlaying(true), .setPlaying(false)] {
      _ = player.perform(action, on: size)
      #expect(player.autoplay?.card == nil)
    }
  }

  @Test func `an export still waits for the page to be read`() throws {
    var autoplay = Autoplay(try lessonRecording().simulate(attempt: 0), in: .export)
    for _ in 0..<20 { autoplay.tick(Self.tick) }
    #expect(autoplay.cardKind == .premise)
  }
}
