import Engine
import Figures
import Sampling
import Sessions
import Systems
import TUI
import TestSupport
import Testing

@testable import App
@testable import Lessons
@testable import Panels

/// A replay shows what the learner saw.
@Suite struct WitnessedReplayTests {
  private static let library = AppFlowTests.Home().app().library
  private static let sizes = [Size(80, 24), Size(120, 35), Size(200, 60)]
  private static let examples = ["cap-theorem", "idempotency", "timeouts"]

  @Test(.long, arguments: Sample.of(library.course.map(\.id), examples: examples))
  func `a lesson replays as it was played`(_ id: String) throws {
    let size = Self.sizes[(Self.examples.firstIndex(of: id) ?? id.count) % Self.sizes.count]
    let witness = Witness(of: id, on: size)
    try witness.takeLesson()
    if Self.examples.contains(id) { #expect(witness.kindsSeen == Set(Witness.Kind.allCases)) }
    try witness.checkReplays()
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names, examples: ["kafka"]))
  func `each of a system's pictures replays as it was played`(_ name: String) throws {
    let witness = Witness(of: name, on: Self.sizes[name.count % Self.sizes.count])
    try witness.visitPictures()
    try witness.checkReplays()
  }
}

/// What a screen shows of a run.
private struct Sight: Equatable {
  let picture: PictureChoice?
  let figures: [String]
  let headlines: [String]
  let settings: [Value]
  let view: PanelID
  let questions: [String]
  /// The room that the figure is laid out in, which decides its arrangement.
  var room: Size?

  init(of play: PlayScreen, questions: [String]) {
    picture = play.context.picture
    let diagram = play.world.declaredDiagram(picture: picture)
    figures = diagram?.figures.map { "\(type(of: $0))" } ?? []
    headlines = diagram?.headlines.filter(play.context.stageOptions.shows).map(\.sentence) ?? []
    settings = play.world.parameters.map(\.value)
    view = play.workspace.stage
    self.questions = questions
    let layout = play.layout
    room = layout[.diagram].map { Size($0.width, $0.height + layout.coveredDiagramRows) }
  }
}

/// Plays through the real screen, remembers what it saw at each result, and looks for that in the replay.
private final class Witness {
  enum Kind: CaseIterable { case prediction, loss, win, freePlay }

  private struct Memory {
    let path: String
    let attempt: Int
    let time: Instant
    let sight: Sight
    let place: Comment
  }

  private let home = AppFlowTests.Home()
  private let name: String
  private let size: Size
  private var app: App
  private var memories: [Memory] = []
  private(set) var kindsSeen: Set<Kind> = []

  init(of name: String, on size: Size) {
    self.name = name
    self.size = size
    app = home.app()
  }

  private var play: PlayScreen { get throws { try #require(app.play) } }
  private var player: ReplayScreen { get throws { try #require(app.screen as? ReplayScreen) } }

  private func settle() {
    app.resize(to: size)
    while app.hasPendingWork { app.doPendingWork() }
  }

  private func run(_ line: String) {
    _ = app.updatePlay { $0.run(line: line) }
    settle()
  }

  private func runClock() {
    _ = app.updatePlay { play in
      play.setPlaying(true)
      for _ in 0..<100 where play.controller.isPlaying { play.advance(by: .seconds(3_600)) }
      return []
    }
  }

  private func remember(_ kind: Kind) throws {
    let play = try play
    let questions = play.lesson.map { $0.scoredPredictions.compactMap($0.question).map(\.prompt) } ?? []
    let command = "NETSPLIT_LONG=1 NETSPLIT_CASE=\(name) swift test --filter WitnessedReplayTests"
    kindsSeen.insert(kind)
    memories.append(
      Memory(
        path: try #require(app.autosaver.recorder.path), attempt: play.controller.attempts.count - 1,
        time: play.session.now, sight: Sight(of: play, questions: questions),
        place:
          "\(command): \(kind) at \(play.lesson?.step.id ?? play.controller.picture?.text ?? "the start")"))
  }

  // MARK: Playing

  /// Answers wrongly, loses the first puzzle, wins them all, watches every run, and breaks one page.
  func takeLesson() throws {
    try app.open(lesson: name)
    settle()
    for _ in 0..<400 {
      guard let lesson = try play.lesson, !lesson.isFinished else { return }
      if lesson.isQuestionOpen, let wrong = lesson.page.question?.options.firstIndex(where: { !$0.isCorrect })
      {
        run("answer \(wrong + 1)")
      } else if lesson.taskState == .open, let puzzle = lesson.puzzle {
        try solve(puzzle)
      } else if lesson.taskState == .open, lesson.awaitsReplay || lesson.runEnd != nil {
        if lesson.awaitsReplay { try app.press(keys: "space") }
        for _ in 0..<30 where try play.lesson?.taskState == .open { runClock() }
        let isOwnRerun = try lesson.isReplayPage && play.lesson?.origin(in: play.session) == .learner
        if try isOwnRerun || play.lesson?.scoredPredictions.isEmpty == false { try remember(.prediction) }
      } else {
        if !kindsSeen.contains(.freePlay), lesson.page.task == .read,
          try DetourCommand.refusal(in: play) == nil
        {
          try breakPage()
        }
        run(try play.lineToMoveOn)
      }
    }
    Issue.record("\(name) never ended")
  }

  private func solve(_ puzzle: Puzzle) throws {
    if !kindsSeen.contains(.loss) {
      for _ in 0..<100 where try play.controller.undecidedPuzzle != nil { runClock() }
      if try play.controller.attempts.current?.result == .lost { try remember(.loss) }
      run("reset step")
    }
    var game = HeadlessGame(puzzle)
    try game.playSolution()
    for step in game.steps {
      if case .move(let move) = step.content {
        _ = app.updatePlay { $0.perform(SubmitCommand(move.command)) }
        if app.isAnimating { runClock() }
      } else {
        runClock()
      }
    }
    try #require(try play.lesson?.taskState == .done, "\(name): the solution didn't win")
    try remember(.win)
  }

  private func breakPage() throws {
    try app.press(keys: "P")
    settle()
    let play = try play
    let node = try #require(play.world.nodes.first { !$0.isClient && play.world.condition(of: $0.id) == .up })
    run("crash \(node.name)")
    try wait()
    try remember(.freePlay)
    try app.press(keys: "q")
    settle()
  }

  private func wait() throws {
    run("pause")
    run("seek \(Position(try play.session.now + .milliseconds(100)).text)")
  }

  func visitPictures() throws {
    try app.open(system: name)
    settle()
    try wait()
    for picture in try play.world.pictures.entries.reversed() where picture.canDraw {
      try wait()
      if memories.isEmpty { run("crash \(try play.roster.nodes[0])") }
      run("picture \(picture.name) \(picture.options.first ?? "")")
      try remember(.freePlay)
    }
  }

  // MARK: Replaying

  func checkReplays() throws {
    app.showMenu(status: nil)
    for (index, memory) in memories.enumerated() {
      app.watch(try app.recording(at: memory.path), from: ReplayMoment(attempt: memory.attempt))
      while app.hasPendingWork { app.doPendingWork() }
      try #require(try player.failure == nil, memory.place)
      try watch(until: memory.time)
      try expect(memory)
      for time in [try #require(try player.run).end, .zero, memory.time] {
        app.updateScreen { [size] screen in
          guard var player = screen as? ReplayScreen else { return }
          _ = player.perform(command: SeekCommand(target: .time(time - .zero)), on: size)
          screen = player
        }
      }
      try expectQuestion(of: memory)
      // A prediction's reason can borrow rows from the picture, as a debrief does.
      while try player.autoplay?.card != nil { try app.press(keys: "esc") }
      try expect(memory)
      // Taking over simulates the run again, and the first few are of every kind.
      guard index < 4 else { continue }
      _ = app.perform(
        app.updateScreen { [size] screen in
          var player = screen as? ReplayScreen
          return player?.perform(.takeOver, on: size) ?? []
        })
      #expect(try play.context.picture == memory.sight.picture, memory.place)
    }
  }

  /// Presses no key, so only the event loop can tell the player how large the window is.
  private func watch(until time: Instant) throws {
    var terminal = MemoryTerminal(size)
    // The loop caps its ticks, which would take eight times as many frames, so its own clock stands still.
    let now = ContinuousClock.now
    var loop = EventLoop(frameInterval: .milliseconds(33)) { now }
    for _ in 0..<2_000 {
      _ = loop.iterate(&app, on: &terminal)
      let run = try #require(try player.run)
      if run.now >= time, !run.isBetweenMoves, !run.viewTrack.isDue(at: time),
        try player.autoplay?.card == nil
      {
        return
      }
      app.tick(.seconds(2))
    }
  }

  private func expectQuestion(of memory: Memory) throws {
    guard let question = memory.sight.questions.first, try player.run?.goal == nil else { return }
    let text = app.frame(size).rows.joined()
    #expect(question.split { !$0.isLetter }.allSatisfy { text.contains($0) }, memory.place)
  }

  private func expect(_ memory: Memory) throws {
    let run = try #require(try player.run)
    var sight = Sight(of: run.play, questions: run.predictions.map(\.question))
    // A long page can take the picture's place, but the replay still draws it.
    if memory.sight.room == nil { sight.room = nil }
    #expect(run.now == memory.time, memory.place)
    #expect(run.narrationSoFar.allSatisfy { !$0.isSetup }, memory.place)
    #expect(sight == memory.sight, memory.place)
    let text = app.frame(size).rows.joined()
    if try player.autoplay?.card == nil,
      let opening = run.narrationSoFar.last?.text.split(separator: " ").first
    {
      #expect(text.contains(opening.filter { !"*`".contains($0) }), memory.place)
    }
  }
}
