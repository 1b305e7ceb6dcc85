import Engine
import Sampling
import Sessions
import TUI
import TestSupport
import Testing

@testable import App
@testable import Lessons
@testable import Panels

/// Wins the course's puzzles through the real screen, with the steps that `prove` takes.
@Suite(.long) struct ScreenPlayTests {
  private typealias Place = (lesson: Lesson, step: LessonStep, index: Int, page: Page)

  /// Every page of every lesson and challenge.
  private static let places = Result<[Place], any Error> {
    let library = AppFlowTests.Home().app().library
    return try Lesson.allIDs.flatMap { id in
      let lesson = try library.lesson(id)
      return lesson.steps.flatMap { step -> [Place] in
        Page.pages(of: step).enumerated().map { (lesson, step, $0, $1) }
      }
    }
  }

  private func puzzle(at place: Place) -> Puzzle? { Puzzle(place.page, in: place.step, of: place.lesson) }

  private func player(at place: Place, using device: ScreenPlayer.Device) throws -> ScreenPlayer {
    try ScreenPlayer(place.lesson.header.id, step: place.step.id, page: place.index, using: device)
  }

  private func win(at place: Place, using device: ScreenPlayer.Device) throws {
    var playthrough = HeadlessGame(try #require(puzzle(at: place)))
    try playthrough.playSolution()
    let player = try player(at: place, using: device)
    let height = try player.play.layout[.diagram]?.height
    for step in playthrough.steps {
      #expect(try player.play.layout[.diagram]?.height == height, player.screen)
      try player.take(step.content)
    }
    #expect(try player.play.lesson?.taskState == .done, player.screen)
  }

  @Test(
    arguments: Sample.of(
      [
        "crash", "freeze", "drop", "release", "duplicate", "deliver", "op", "partition", "heal", "cut",
        "clock",
        "set",
      ], examples: ["crash", "drop", "partition", "set"]),
    ScreenPlayer.Device.allCases)
  func `each kind of move wins a puzzle`(_ name: String, _ device: ScreenPlayer.Device) throws {
    let place = try Self.places.get().first { place in
      puzzle(at: place)?.solution?.script.commands.contains { $0.content.name == name } == true
    }
    try win(at: #require(place), using: device)
  }

  @Test(arguments: ScreenPlayer.Device.allCases)
  func `an exercise is answered in the action bar`(_ device: ScreenPlayer.Device) throws {
    let place = try Self.places.get().first { $0.page.activity?.permissions == [.view(.label)] }
    let player = try player(at: #require(place), using: device)
    for _ in 0..<20 where try player.play.lesson?.taskState == .open {
      let play = try player.play
      guard let pair = play[SpaceTimePanel.self].causalityExercise.question(in: play.context)?.map(\.index)
      else {
        try player.press("Next pair")
        continue
      }
      let order = Causality(play.visibleWorld, from: pair[0], to: pair[1]).order(pair[0], pair[1])
      try player.press(order == .concurrent ? "Concurrent" : "A \(order.rawValue) B")
    }
    #expect(try player.play.lesson?.taskState == .done, player.screen)
  }

  @Test(arguments: ["next", "previous"])
  func `a scene of another system can be left, whatever is selected or open`(_ command: String) throws {
    let places = try Self.places.get().filter { place in
      let opensPart = place.lesson.steps.first { $0.part == place.step.part }?.id == place.step.id
      return place.page.scene?.scenario != nil
        || opensPart && place.step.part > 0 && place.index == 0
          && place.page.task == .read
    }
    try #require(!places.isEmpty)
    for place in places {
      let start = try player(at: place, using: .keys).play
      let node = start.roster.name(try #require(start.roster.ids.last))
      let views = ["space-time", "inspector", "history", "events"].map { "view \($0)" }
      for setup in views + ["node-view \(node)", "select \(node)", "select message"] {
        var play = start
        for line in ["select \(node)", setup, command, command] {
          _ = play.run(line: line)
          _ = play.renderScreen()
        }
        #expect(play.lesson?.page != place.page, "\(place.lesson.header.id), \(place.step.id): \(setup)")
      }
    }
  }

  private func place(_ lesson: String, _ step: String) throws -> Place {
    try #require(
      Self.places.get().first { $0.lesson.header.id == lesson && $0.step.id == step && $0.page.goal != nil })
  }

  @Test(arguments: [("heterogeneity", "upgrade"), ("safe-deploys", "push"), ("safe-deploys", "migrate")])
  func `the right moves win if each is made as soon as it's the learner's turn`(lesson: String, step: String)
    throws
  {
    var game = HeadlessGame(try #require(puzzle(at: place(lesson, step))))
    for move in game.puzzle.solution?.script.commands ?? [] { try game.make(move.content) }
    try game.play([])
    #expect(game.verdict == .won)
  }

  @Test(arguments: [("cap-theorem", "theft", 0), ("unreliable-networks", "act", 1)])
  func `the clock doesn't wait after the winning move`(lesson: String, step: String, passes: Int) throws {
    var game = HeadlessGame(try #require(puzzle(at: place(lesson, step))))
    try game.playSolution()
    #expect(game.verdict == .won && game.steps.reversed().prefix { $0.content == .run }.count == passes)
  }

  @Test(arguments: ["ann", "ben"], 0...2)
  func `a merge wins one turn after the network heals`(client: String, earlierTurns: Int) throws {
    var game = HeadlessGame(try #require(puzzle(at: place("vector-clocks", "resolve"))))
    for _ in 0..<earlierTurns { game.run() }
    try game.make(.fault(.heal))
    game.run()
    try game.make(game.session.commandText.parse("op \(client) merge plan picnic"))
    #expect(game.verdict == .won)
  }

  /// Asks for each hint, and loses by waiting.
  private func expectInstructions(at place: Place) throws {
    func expect(_ news: String, in play: PlayScreen) throws {
      for size in [Size(80, 24), Size(100, 30), Size(120, 35)] {
        var play = play
        play.size = size
        let view = try #require(play[LessonPanel.self].pane(in: play.context)?.view)
        let texts = view.prose + view.goalParts.map(\.label) + [place.page.activity?.given ?? news, news]
        let isShown = texts.allSatisfy(play.showsInLesson)
        #expect(isShown, play.report("netsplit learn \(place.lesson.header.id) --step \(place.step.id)"))
      }
    }
    var lost = try player(at: place, using: .keys).play
    var hinted = lost
    for hint in place.page.hints.flatMap(\.texts) {
      _ = hinted.update(.character("H"))
      try expect(hint, in: hinted)
    }
    for _ in 0..<100 where lost.controller.undecidedPuzzle != nil {
      lost.setPlaying(true)
      lost.advance(by: .seconds(600))
    }
    if let setback = lost.lesson?.setback(in: lost.session) { try expect(setback.reason, in: lost) }
  }

  private func puzzles(in id: String) throws -> [Place] {
    try Self.places.get().filter { $0.lesson.header.id == id && puzzle(at: $0) != nil }
  }

  @Test(arguments: Sample.of(Lesson.allIDs, examples: ["scaling-bottlenecks", "cap-theorem"]))
  func `a hint or a loss never hides the instructions`(_ id: String) throws {
    for place in try puzzles(in: id) { try expectInstructions(at: place) }
  }

  /// `prove` already wins every puzzle, so only a full run takes all of them through the screen.
  @Test(
    arguments: Sample.of(Lesson.allIDs, examples: ["electing-a-leader", "timeouts"]))
  func `puzzles are won with the keys on the screen`(_ id: String) throws {
    for place in try puzzles(in: id) {
      #expect(throws: Never.self, "netsplit learn \(id) --step \(place.step.id)") {
        try win(at: place, using: .keys)
      }
    }
  }
}
