import Engine
import Foundation
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import TestSupport
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Drives the whole app without a terminal, including with thousands of seeded random keys.
@Suite struct AppFlowTests {
  /// A temporary home directory that's deleted when the test ends.
  final class Home {
    let folder = NSTemporaryDirectory() + "netsplit-app-\(UUID().uuidString)"
    deinit { try? FileManager.default.removeItem(atPath: folder) }

    func app(systems: Catalog? = nil) -> App {
      App(files: files, library: systems.map(Self.library) ?? Self.course, theme: Theme())
    }

    /// Returns an app whose course consists of the sample lessons.
    func sampleApp() -> App { App(files: files, library: Self.samples, theme: Theme()) }

    func sampleCourseApp() -> App { App(files: files, library: Self.sampleCourse, theme: Theme()) }

    private static let sampleCourse = library(in: SampleCourse.folder, .netsplit)
    fileprivate static let course = library(.netsplit)
    private static let samples = library(in: SampleLesson.folder, .netsplit)

    private static func library(_ systems: Catalog) -> LessonLibrary {
      library(in: projectRoot.path + "/lessons", systems)
    }

    private static func library(in folder: String, _ systems: Catalog) -> LessonLibrary {
      LessonLibrary(
        LessonSearchPaths(folder: folder, environment: [:], workingFolder: folder), systems: systems,
        panels: PanelInfo.lessonNames)
    }

    var files: UserFiles {
      UserFiles(environment: ["HOME": folder, "XDG_STATE_HOME": folder], workingFolder: folder)
    }
  }

  /// Commands to type at the prompt, including some invalid ones.
  private static let commands = [
    "crash n1", "op user read greeting", "op west write cart book", "seek 2s", "seek -1s", "seek end",
    "node-view n2", "node-view off", "bookmark a", "replay a as b with set rule majority", "compare a b",
    "compare off",
    "é\u{301}x", "set rule majority", "set theme light", "set glyphs ascii", "set motion off",
    "set speed 1/4", "set mouse off", "set mouse on",
    "find vote", "find", "view space-time", "view bars",
    "view history", "set stamps vector", "focus history", "view cluster",
    "partition n1 | n2", "heal", "cut n1>n2", "clog n1>n2 for 1s", "link n1-n2 200ms loss 5%", "hold",
    "drop", "duplicate", "release", "corrupt", "slow n1 10", "clock n2 +400ms drift 50ppm", "freeze n1",
    "restart n1", "undo", "redo", "reset step", "select n1>n2", "help", "lessons", "crash n9",
    "experiment 1", "experiment 9", "set workload off",
    "partition", "", "answer 1", "next", "skip", "hint", "speed 60", "play", "pause", "isolate n1",
  ]
  private static let sizes = [Size(80, 24), Size(100, 30), Size(140, 40), Size(200, 60), Size(300, 100)]

  /// Generates at least `count` random inputs: mostly bound keys, mixed with typed commands, pastes, mouse
  /// events and resizes to arbitrary sizes.
  static func randomKeys(count: Int, using random: inout Splitmix) -> [Key] {
    let boundKeys = (CommandTable.bindings.flatMap(\.keys) + Key.moveKeys + Key.list("r w")).filter {
      $0 != .control("c") && $0 != .control("z")
    }
    var keys: [Key] = []
    var size = Size(80, 24)
    while keys.count < count {
      switch random.next(40) {
      case 0, 1:
        let line = ":" + commands[random.next(commands.count)]
        keys += line.unicodeScalars.map(Key.init(typed:)) + [.enter]
      case 2:
        size = sizes[random.next(sizes.count)]
        keys.append(.resize(size))
      case 3:
        size = Size(random.next(301), random.next(101))
        keys.append(.resize(size))
      case 4...8:
        let point = Point(random.next(size.width + 2), random.next(size.height + 2))
        keys.append(.mouse(Mouse(Mouse.Action.allCases[random.next(5)], point)))
      case 9...16: keys.append(.character(Unicode.Scalar(UInt8(ascii: "1") + UInt8(random.next(9)))))
      case 17:
        keys.append(
          .paste(":\(commands[random.next(commands.count)])\n\(commands[random.next(commands.count)])"))
      case 18...21: keys.append(.enter)
      default: keys.append(boundKeys[random.next(boundKeys.count)])
      }
    }
    return keys
  }

  /// A full run presses 200,000 keys.
  @Test(.long, arguments: Sample.of(Array(UInt64(1)...100), examples: ["1"]))
  func `random keys never crash the app, and its recordings replay identically`(_ seed: UInt64) throws {
    let home = Home()
    var app = home.app()
    var random = Splitmix(seed)
    var size = Size(80, 24)
    for (index, key) in Self.randomKeys(count: Sample.count(700, full: 2_000), using: &random).enumerated() {
      // Left alone, the keys can spend a whole run in a search box.
      if index % 400 == 200 { try Self.openLessonOrSystem(in: &app, using: &random) }
      if case .resize(let newSize) = key {
        size = newSize
        app.resize(to: size)
      } else {
        _ = app.update(key)
      }
      for _ in 0..<3 where app.hasPendingWork { app.doPendingWork() }
      if app.isAnimating { app.tick(.milliseconds(Int64(random.next(200)))) }
      let reproduction: Comment =
        "key \(index), \(key): NETSPLIT_LONG=1 NETSPLIT_CASE=\(seed) swift test --filter AppFlowTests"
      #expect(Self.givesGuidance(app), reproduction)
      guard index % 10 == 0 else { continue }
      let canvas = app.frame(size)
      #expect(canvas.size == size)
      if let cursor = canvas.cursor {
        #expect(Rect(size).contains(cursor), reproduction)
      }
      #expect(
        size.width < 40 || size.height == 0 || canvas.cells.contains { $0.scalar != " " },
        reproduction)
    }
    app.close()
    let entries = home.files.listRecordings()
    #expect(!entries.isEmpty)
    for entry in entries { try Self.checkReplay(entry) }
    #expect(home.app().menu.rows.count >= 3)
  }

  private static func openLessonOrSystem(in app: inout App, using random: inout Splitmix) throws {
    let systems = Catalog.netsplit.names
    guard random.next(3) > 0 else { return try app.open(system: systems[random.next(systems.count)]) }
    let ids = Home.course.entries.compactMap(\.header?.id)
    let lesson = try Home.course.lesson(ids[random.next(ids.count)])
    try app.open(lesson: lesson.header.id, step: lesson.steps[random.next(lesson.steps.count)].id)
  }

  /// Whether the screen says what to press. It takes a status line, unless a page, a bar or a button does it.
  private static func givesGuidance(_ app: App) -> Bool {
    if app.isInMenu { return !app.menu.view.status.isEmpty || app.menu.keymap[.enter] != nil }
    guard let player = app.screen as? ReplayScreen else {
      return app.play != nil || !app.screen.status.isEmpty
    }
    var canvas = Canvas(Size(80, 24))
    player.drawWithKeys(on: &canvas, theme: Theme())
    let explainsWait =
      player.autoplay != nil || player.failure != nil || canvas.rows.joined().contains("Preparing")
    return explainsWait && canvas.rows.last?.contains { $0 != " " } == true
  }

  /// Checks a recording's digests, then opens it as `netsplit replay` does and presses some keys.
  private static func checkReplay(_ entry: UserFiles.RecordingEntry) throws {
    let text = try String(contentsOfFile: entry.path, encoding: .utf8)
    let result = try RecordingText.read(text, systems: .netsplit)
    #expect(result.warnings == [])
    for run in result.recording.runs where run.digest != nil {
      #expect(run.isInSync(with: WorldDriver(playing: run).world) == true, "\(entry.name), run \(run.name)")
    }
    guard result.recording.attempts?.isEmpty == false else { return }
    var app = Home().app()
    try app.watch(entry.path)
    let replay = try #require(app.screen as? ReplayScreen).recording
    for index in replay.attempts.indices { _ = try replay.simulate(attempt: index) }
    for key in ["space", "+", "]", "c", "tab", "w", "z", "0", "?", "esc", "q"] {
      _ = app.update(try #require(Key(key)))
      app.tick(.milliseconds(30))
      _ = app.frame(Size(100, 30))
    }
  }

  @Test func `the event loop draws, handles keys and exits`() throws {
    let home = Home()
    var app = home.app()
    var terminal = MemoryTerminal(
      Size(80, 24),
      input: [
        .enter, .resize(Size(100, 30)), nil, .enter, .control("l"), .character(":"), .control("l"),
        .control("z"), .escape, nil, .character("q"), nil, .character("q"),
      ])
    #expect(EventLoop.run(&app, on: &terminal, maxWait: .seconds(600)) == .quit)
    #expect(terminal.repaintCount == 2 && terminal.suspendCount == 1)
    #expect(terminal.frames.last?.size == Size(100, 30))
  }

  @Test func `an idle event loop waits for input without a timeout`() throws {
    let home = Home()
    var app = home.sampleApp()
    try app.open(lesson: "numbers")
    var terminal = MemoryTerminal(Size(80, 24), input: [.down])
    #expect(EventLoop.run(&app, on: &terminal, maxWait: .seconds(600)) == .signal(1))
    #expect(terminal.timeouts.allSatisfy { $0 == nil || $0 == .zero })
  }

  @Test(.long) func `an unfinished lesson resumes, and a finished one starts over`() throws {
    let home = Home()
    var app = home.sampleApp()
    try app.open(lesson: "greeting", step: "predict")
    _ = app.update(.character("1"))
    var relaunchedApp = home.sampleApp()
    try relaunchedApp.open(lesson: "greeting")
    let play = try #require(relaunchedApp.play)
    #expect(play.lesson?.step.id == "see" && play.lesson?.answer(to: "p1") != nil)
    for _ in 0..<20 {
      for key in [Key.character("1"), .character("1"), .character("G"), .enter, .enter, .enter]
      where !Self.isFinished(relaunchedApp) {
        _ = relaunchedApp.update(key)
      }
    }
    #expect(Self.isFinished(relaunchedApp))
    // The goals were skipped, which would make the lesson resume at the first of them.
    #expect(home.files.progressFile.apply([.finish("greeting")], fallingBackTo: CourseProgress()).isWritten)
    relaunchedApp = home.sampleApp()
    try relaunchedApp.open(lesson: "greeting")
    let restartedPlay = try #require(relaunchedApp.play)
    #expect(restartedPlay.lesson?.stepIndex == 0 && restartedPlay.lesson?.answers == [])
  }

  private static func isFinished(_ app: App) -> Bool {
    app.play?.lesson?.isFinished == true
  }
}

/// A seeded random number generator (SplitMix64), for choosing keys.
struct Splitmix {
  private var state: UInt64
  init(_ seed: UInt64) { state = seed }

  /// Returns a number in `0..<bound`.
  mutating func next(_ bound: Int) -> Int {
    state &+= 0x9E37_79B9_7F4A_7C15
    var mixed = state
    mixed = (mixed ^ (mixed >> 30)) &* 0xBF58_476D_1CE4_E5B9
    mixed = (mixed ^ (mixed >> 27)) &* 0x94D0_49BB_1331_11EB
    return Int((mixed ^ (mixed >> 31)) % UInt64(bound))
  }
}
