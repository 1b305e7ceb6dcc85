import Engine
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Lessons

/// After a loss, undo goes back to where the goal can still be reached, and "Show me" goes on from there.
@Suite(.long) struct NearMissTests {
  private static let shortLessons = ["what-is-a-distributed-system", "unreliable-networks", "timeouts"]

  private func lesson(_ id: String) throws -> Lesson { try AppFlowTests.Home().app().library.lesson(id) }

  // MARK: Every goal

  @Test(arguments: Sample.of(Lesson.allIDs, examples: shortLessons))
  func `a spoiled solution keeps its good opening, and can be won from there`(_ id: String) throws {
    let lesson = try lesson(id)
    var missCount = 0
    for step in lesson.steps where lesson.challenge == nil {
      for (index, page) in Page.pages(of: step).enumerated() {
        guard let puzzle = Puzzle(page, in: step, of: lesson), puzzle.activity.permittedKinds != [.set]
        else { continue }
        let player = try ScreenPlayer(id, step: step.id, page: index, using: .keys)
        guard try player.play.lesson?.guidedPuzzle != nil else { continue }
        // `prove` checks them all without a screen. The first has the longest opening.
        for (number, miss) in try NearMiss.all(in: puzzle).prefix(2).enumerated() {
          try recover(from: miss, with: player, usesButtons: number == 0 && Self.shortLessons.contains(id))
          player.update { _ = $0.run(line: "reset step") }
          missCount += 1
        }
      }
    }
    if Self.shortLessons.contains(id) { #expect(missCount > 0, "NETSPLIT_CASE=\(id) checked nothing") }
  }

  /// - Parameter usesButtons: Whether to win with the buttons on the screen, which is slower than typing.
  private func recover(from miss: NearMiss, with player: ScreenPlayer, usesButtons: Bool) throws {
    let puzzle = miss.game.puzzle
    for step in miss.game.steps { player.update { $0.type(step.content) } }
    while try player.play.controller.undecidedPuzzle != nil { player.update { $0.type(.run) } }
    var lost = try player.play
    let place = try #require(lost.lesson?.stepReference)
    let lines = miss.game.steps.map { lost.line(for: $0.content) }.joined(separator: "; ")
    let report: Comment = "netsplit learn \(place.lesson) --step \(place.step) --plain: \(lines); undo"
    #expect(lost.controller.undecidedPuzzle == nil && lost.lesson?.taskState == .open, report)

    if Foul(ending: lost.session, in: puzzle) != nil {
      // Only the foul goes. If an earlier move was wrong too, the next loss finds it.
      player.update { _ = $0.update(.character("z")) }
      let kept = try player.play.session.movesSoFar
      #expect(kept[...] == lost.session.movesSoFar.dropLast(), report)
      while try player.play.controller.undecidedPuzzle != nil { player.update { $0.type(.run) } }
      lost = try player.play
      if lost.controller.isSolved { return }
    }
    player.update { _ = $0.update(.character("z")) }
    let landing = try player.play.session
    #expect(puzzle.verdict(in: landing) == nil && landing.movesSoFar.starts(with: miss.opening), report)

    var game = HeadlessGame(puzzle, from: landing)
    game.follow(try #require(puzzle.recovery(from: lost.session)))
    for step in game.steps {
      if usesButtons { try player.take(step.content) } else { player.update { $0.type(step.content) } }
    }
    let isSolved = try player.play.controller.isSolved
    #expect(isSolved, report)
  }

  // MARK: Examples, in plain mode

  private func play(_ lesson: Lesson, _ step: String, _ lines: String) -> PlayScreen {
    typing(lines, in: PlayScreen(lesson, step: step))
  }

  /// Types some lines, which are separated by semicolons. `wait` passes every turn.
  private func typing(_ lines: String, in start: PlayScreen) -> PlayScreen {
    var play = start
    var transcript = Transcript()
    transcript.start(&play)
    for line in lines.split(separator: "; ") {
      if line == "wait" {
        for _ in 0..<50 where play.controller.undecidedPuzzle != nil {
          _ = transcript.handle("play", in: &play)
        }
      } else if line == "show me" {
        for _ in 0..<10 where !play.isShowingSolution { _ = transcript.handle("hint", in: &play) }
      } else {
        _ = transcript.handle(String(line), in: &play)
      }
    }
    return play
  }

  @Test(
    arguments: [
      ("hash-ring", "grow", "op admin join J; op admin join N", 0),
      ("hash-ring", "grow", "op admin join N; op admin join J", 1),
      ("what-is-a-distributed-system", "hook", "crash miami", 0),
      ("caching", "race", "play; play; freeze web1", 0), ("caching", "race", "play; freeze web1", 1),
      ("electing-a-leader", "stall", "crash n1", 1), ("raft-commit-rule", "idle", "set noop on", 1),
      ("raft-commit-rule", "erase", "restart n5; crash n1", 2),
      ("raft-leader-election", "coup", "play; partition n5 | rest", 1),
    ])
  func `undo and the solution keep the same good moves`(id: String, step: String, moves: String, kept: Int)
    throws
  {
    let report: Comment = "netsplit learn \(id) --step \(step) --plain: \(moves), and then wait"
    let open = play(try lesson(id), step, moves)
    let lost = typing("wait", in: open)
    let undone = typing("undo", in: lost)
    #expect(undone.session.movesSoFar.count == kept && undone.controller.undecidedPuzzle != nil, report)
    for attempt in [open, lost] {
      let shown = typing("show me", in: attempt)
      let run = try #require(shown.lesson)
      #expect(shown.session.movesSoFar.starts(with: undone.session.movesSoFar), report)
      #expect(run.taskState == .done, report)
      #expect(!run.hasOwnWin && run.recordedWin(in: shown.session) == nil, report)
    }
  }

  @Test(arguments: [
    ("wait; undo", false, 0), ("undo", false, 1), ("wait; undo-move", false, 1), ("wait; undo", true, 1),
    ("wait; undo; redo", false, 1),
  ])
  func `just one move can be taken back`(lines: String, withholdsSolutions: Bool, kept: Int) throws {
    var lesson = try lesson("what-is-a-distributed-system")
    lesson.withholdsSolutions = withholdsSolutions
    #expect(play(lesson, "hook", "crash miami; crash chicago; \(lines)").session.movesSoFar.count == kept)
  }

  @Test func `the solution doesn't take away the learner's own win`() throws {
    let play = play(try lesson("what-is-a-distributed-system"), "hook", "crash boston; wait; show me")
    #expect(play.isShowingSolution && play.lesson?.hasOwnWin == true)
  }
}

extension PlayScreen {
  fileprivate func line(for step: HeadlessGame.Step) -> String {
    if case .move(let move) = step { commandText.print(move.command) } else { "play" }
  }

  fileprivate mutating func type(_ step: HeadlessGame.Step) {
    _ = run(line: line(for: step))
    if controller.isPlaying { skipToNextStop() }
  }
}
