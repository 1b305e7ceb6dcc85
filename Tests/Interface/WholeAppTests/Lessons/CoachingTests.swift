import Engine
import Lessons
import TUI
import Testing

@testable import App

/// A right idea that's slightly off isn't refused, and a win says what its author wrote.
@Suite struct CoachingTests {
  /// Presses keys, and after each, lets the clock run until it waits for the learner.
  private func play(_ id: String, _ step: String, _ keys: String, withholdsSolutions: Bool = false) throws
    -> PlayScreen
  {
    var lesson = try AppFlowTests.Home().app().library.lesson(id)
    lesson.withholdsSolutions = withholdsSolutions
    var play = PlayScreen(lesson, step: step)
    press(keys, in: &play)
    return play
  }

  private func press(_ keys: String, in play: inout PlayScreen) {
    for key in Key.list(keys) {
      _ = play.update(key)
      if play.controller.isPlaying { play.skipToNextStop() }
    }
  }

  private func finish(_ play: inout PlayScreen) {
    for _ in 0..<100 where play.controller.undecidedPuzzle != nil { press("space", in: &play) }
  }

  private func spaces(_ count: Int) -> String {
    Array(repeating: "space", count: count).joined(separator: " ")
  }

  @Test(arguments: [
    ("clock-skew", "small", "a space b space a"),
    ("clock-skew", "versions", "b space space b x b space space a h"),
    ("tail-latency", "index", "6 c s"), ("hash-ring", "grow", "space k n"),
  ])
  func `an untidy right answer wins`(id: String, step: String, keys: String) throws {
    var play = try play(id, step, keys)
    finish(&play)
    #expect(play.controller.isSolved, "netsplit learn \(id) --step \(step): \(keys). \(play.status)")
  }

  @Test func `a fault can be ended long after it has done its work`() throws {
    for (id, step, keys) in [
      ("unreliable-networks", "reconnect", "x a \(spaces(18)) h"), ("timeouts", "ask", "o \(spaces(7)) o"),
    ] {
      var play = try play(id, step, keys)
      finish(&play)
      #expect(play.controller.isSolved, "netsplit learn \(id) --step \(step): \(keys). \(play.status)")
    }
  }

  @Test(arguments: [true, false])
  func `after a loss, the move that was missing works`(isTyped: Bool) throws {
    var play = try play("electing-a-leader", "crash", "space")
    try #require(play.controller.isGoalOutOfReach)
    if isTyped { _ = play.run(line: "crash n1") } else { press("c", in: &play) }
    #expect(play.session.movesSoFar.map(\.position.instant) == [.zero + .milliseconds(500)])
    #expect(play.status.hasPrefix("You're back at the start."), "\(play.status)")
    press("\(spaces(3)) w", in: &play)
    #expect(play.controller.isSolved)
  }

  @Test func `after a loss, a move's key doesn't scroll instead`() throws {
    var play = try play("heterogeneity", "upgrade", "right right")
    finish(&play)
    press("j", in: &play)
    #expect(play.session.movesSoFar.last?.content.kind == .request, "\(play.status)")
  }

  @Test func `a harmless move isn't called a right one`() throws {
    var play = try play("what-is-a-distributed-system", "act", "r")
    finish(&play)
    #expect(play.lesson?.puzzle?.diagnosis(of: play.session) == .winnableWithAnotherMove)
  }

  @Test func `the move that an author's sentence blames isn't called a right one`() throws {
    var play = try play("heterogeneity", "upgrade", "j")
    finish(&play)
    #expect(play.controller.isGoalOutOfReach && play.lesson?.puzzle?.diagnosis(of: play.session) == nil)
  }

  @Test func `after a loss that a move caused, another move only goes back`() throws {
    var play = try play("electing-a-leader", "crash", "2 c 3 c 4 c")
    try #require(play.controller.isGoalOutOfReach)
    var undone = play
    press("z", in: &undone)
    press("1 c", in: &play)
    #expect(play.session.movesSoFar == undone.session.movesSoFar && play.status.hasSuffix(undone.status))
  }

  @Test func `where solutions are withheld, a loss takes no more moves`() throws {
    let play = try play("electing-a-leader", "crash", "space c", withholdsSolutions: true)
    #expect(play.controller.isGoalOutOfReach && play.session.movesSoFar.isEmpty)
  }

  @Test func `the same settings get the same verdict, however they were reached`() throws {
    var direct = try play("tail-latency", "tame", "")
    var roundabout = direct
    _ = roundabout.run(line: "set hedge 5ms")
    roundabout.setPlaying(true)
    roundabout.advance(by: .milliseconds(300))
    try #require(roundabout.controller.undecidedPuzzle != nil && roundabout.session.now > .zero)
    _ = direct.run(line: "set hedge 30ms")
    _ = roundabout.run(line: "set hedge 30ms")
    finish(&direct)
    finish(&roundabout)
    #expect(roundabout.controller.isSolved && roundabout.session.movesSoFar == direct.session.movesSoFar)
  }

  /// Returns the diagnosis of an attempt, once it has been worked out.
  private func awaitAdvice(in play: inout PlayScreen) -> String? {
    while play.hasPendingWork { play.doPendingWork() }
    return play.context.advice
  }

  @Test(arguments: [
    ("electing-a-leader", "crash", "c w", AttemptDiagnosis.tooSoon(nil)),
    ("clock-skew", "small", "b space space space a", .tooLate(nil)),
    ("clock-skew", "versions", "x b space space a", .missingRepair(.restore)),
    ("hash-ring", "grow", "k", .missingMoves(count: 1)),
  ])
  func `a near miss is told what kind of change would have won`(
    id: String, step: String, keys: String, expected: AttemptDiagnosis
  ) throws {
    var play = try play(id, step, keys)
    finish(&play)
    let diagnosis = try #require(play.lesson?.puzzle?.diagnosis(of: play.session))
    switch (diagnosis, expected) {
    case (.tooSoon, .tooSoon), (.tooLate, .tooLate): break
    default: #expect(diagnosis == expected, "netsplit learn \(id) --step \(step): \(keys)")
    }
  }

  @Test func `a verdict doesn't wait for its diagnosis, which goes when the attempt does`() throws {
    var play = try play("electing-a-leader", "crash", "c w")
    finish(&play)
    #expect(play.status.contains("Still to do") && play.context.advice == nil)
    let advice = try #require(awaitAdvice(in: &play))
    #expect(play.status.contains("Still to do") && play.status.contains(advice))
    press("z", in: &play)
    #expect(awaitAdvice(in: &play) == nil)
  }

  @Test func `plain mode gives the diagnosis after the verdict`() throws {
    var play = try play("hash-ring", "grow", "")
    var transcript = Transcript()
    transcript.start(&play)
    _ = transcript.handle("k", in: &play)
    for _ in 0..<20 where play.controller.undecidedPuzzle != nil { _ = transcript.handle("play", in: &play) }
    #expect(transcript.takeOutput().last?.contains("Type undo") == true)
    transcript.coach(&play)
    #expect(transcript.takeOutput() == [AttemptDiagnosis.missingMoves(count: 1).sentence { _ in "" }])
  }

  @Test func `a key that's typed ahead doesn't take back a loss`() throws {
    var play = try play("tail-latency", "index", "1 c")
    _ = play.update(.character("s"))
    _ = play.update(.character("s"))
    #expect(play.controller.isGoalOutOfReach)
  }

  @Test func `where solutions are withheld, there's no diagnosis`() throws {
    for keys in ["c w", "2 c 3 c 4 c"] {
      var play = try play("electing-a-leader", "crash", keys, withholdsSolutions: true)
      finish(&play)
      #expect(awaitAdvice(in: &play) == nil)
    }
  }

  @Test func `waiting for nothing is pointed out, but only after longer than the solution waits`() throws {
    var play = try play("unreliable-networks", "reconnect", "x a")
    var passCount = 0
    while awaitAdvice(in: &play) == nil, play.controller.undecidedPuzzle != nil {
      press("space", in: &play)
      passCount += 1
    }
    #expect(
      passCount > 4 && play.controller.undecidedPuzzle != nil, "after \(passCount) turns: \(play.status)")
    press("h", in: &play)
    finish(&play)
    #expect(play.controller.isSolved)
  }

  @Test func `undo says when it takes back a tick`() throws {
    var play = try play("what-is-a-distributed-system", "act", "3 c w")
    let tick = try #require(play.controller.checkedGoalParts.first)
    press("z", in: &play)
    #expect(play.controller.checkedGoalParts.isEmpty && play.status.contains(tick), "\(play.status)")
  }

  @Test func `dropping one of two acks selects the other`() throws {
    var play = try play("unreliable-networks", "reconnect", "")
    func ackCount() -> Int { play.world.inFlightMessages.count { $0.name.kind == "ack" } }
    let message = try #require(play.world.inFlightMessages.first)
    _ = play.perform(SubmitCommand(.fault(.duplicate(message.name))))
    for _ in 0..<10 where ackCount() < 2 { press("space", in: &play) }
    try #require(ackCount() == 2)
    press("d d", in: &play)
    #expect(ackCount() == 0, "\(play.status)")
  }

  @Test func `a second number after an answer doesn't inspect a node`() throws {
    var play = try play("timeouts", "cards", "1")
    try #require(play.lesson?.isQuestionOpen == false)
    let selection = play.selection
    press("2", in: &play)
    #expect(play.selection == selection && play.workspace.focus == .lesson)
  }

  @Test func `a pause that coincides with a win is shown`() throws {
    var play = try play("cap-theorem", "theft", "p 3 6 enter")
    finish(&play)
    #expect(play.controller.isSolved && play.status.contains("The payment goes through."), "\(play.status)")
  }

  @Test(arguments: [
    ("win: \"You got it.\"", "It fell. You got it. Press Enter to continue."),
    ("win: n2.down", "It fell. Goal reached. Press Enter to continue."),
  ])
  func `a win line replaces the usual words, in plain mode too`(line: String, expected: String) throws {
    let source = """
      ---
      id: one-down
      title: One down
      summary: Take down a node.
      minutes: 5
      ---
      ## break · One down
      Go ahead.

      ```scenario
      system heartbeat-failover
      nodes n1 n2 n3
      ```
      ```do
      allow: crash
      reset: mine
      ```
      ```watch
      fall: n2.down -> pause "It fell."
      ```
      ```goal g1
      Take n2 down: n2.down
      \(line)
      ```
      That did it.

      ```solution g1
      at 0s crash n2
      until 1s
      ```
      """
    var play = PlayScreen(try .parse(source), step: "break")
    var plain = play
    press("2 c", in: &play)
    #expect(play.status == expected)
    var transcript = Transcript()
    transcript.start(&plain)
    _ = transcript.handle("crash n2", in: &plain)
    let output = transcript.takeOutput()
    #expect(output.count { $0.contains(expected) } == 1, "\(output)")
  }
}
