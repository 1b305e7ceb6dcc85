import Engine
import Sessions
import TUI
import Testing

@testable import App
@testable import Lessons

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

  /// Types commands, and after each, lets the clock run until it waits for the learner.
  private func enter(_ lines: String, _ id: String, _ step: String) throws -> PlayScreen {
    var play = try play(id, step, "")
    for line in lines.split(separator: "; ") {
      _ = play.run(line: String(line))
      play.finishLongTask()
      if line.hasPrefix("op ") { play.setPlaying(true) }
      if play.controller.isPlaying { play.skipToNextStop() }
    }
    return play
  }

  @Test(arguments: [
    ("clock-skew", "small", "op ben write title hello; op ann write title update"),
    ("what-is-a-distributed-system", "split", "partition user miami | rest; op user write greeting bye"),
    ("heterogeneity", "hook", "set reads v2; op s2 upgrade; op s3 upgrade"),
    ("heterogeneity", "hook", "set reads v2; seek 2s; op s2 upgrade; seek 3.5s; op s3 upgrade"),
    ("tail-latency", "index", "crash n6; op user search paxos; op user search majority vote"),
    ("secure-channels", "inside", "op recs ask profile movies ana; op recs ask profile movies ben"),
  ])
  func `a right answer that isn't ours wins`(id: String, step: String, lines: String) throws {
    var play = try enter(lines, id, step)
    finish(&play)
    #expect(play.controller.isSolved, "netsplit learn \(id) --step \(step): \(lines). \(play.status)")
  }

  @Test(arguments: [
    (
      "what-is-a-distributed-system", "split", "isolate miami; isolate user; op user write greeting bye",
      "can't reach any server"
    ),
    ("heterogeneity", "hook", "set reads v2; seek 5.9s; op s2 upgrade", "for 3 seconds"),
    ("scaling-bottlenecks", "budget", "set databases 2", "only 240 queries"),
    ("scaling-bottlenecks", "budget", "set web 1", "only 50 pages"),
    ("hash-ring", "grow", "op admin join K; op admin join K", "already on the ring"),
    ("lamport-clocks", "hook", "op r local", "hear from another node"),
  ])
  func `a wrong answer is told its own mistake`(id: String, step: String, lines: String, words: String) throws
  {
    var play = try enter(lines, id, step)
    finish(&play)
    let reason = play.lesson?.setback(in: play.session)?.reason
    #expect(reason?.contains(words) == true, "netsplit learn \(id) --step \(step): \(lines). \(play.status)")
  }

  @Test func `a search for other words does not win`() throws {
    var play = try enter("crash n6; op user search paxos", "tail-latency", "index")
    finish(&play)
    #expect(!play.controller.isSolved)
  }

  @Test func `asking about someone else is pointed out, and neither wins nor loses`() throws {
    let play = try enter("op recs ask profile movies ana", "secure-channels", "inside")
    #expect(play.controller.undecidedPuzzle != nil && play.status.contains("about Ben"), "\(play.status)")
  }

  @Test(arguments: [
    ("heterogeneity", "silent", "1000 set reads v2; 2000 op s2 upgrade; 3500 op s3 upgrade"),
    ("heterogeneity", "silent", "1000 set reads v2; 5900 op s2 upgrade; 5900 op s3 upgrade"),
    ("secure-channels", "private", "0 op recs ask profile movies ana; 2500 op recs ask profile movies ben"),
    ("tail-latency", "vanish", "0 crash n6; 0 op user search paxos"),
  ])
  func `moves that won in 1.7 keep their credit`(id: String, goalID: String, lines: String) throws {
    let lesson = try AppFlowTests.Home().app().library.lesson(id)
    let goal = try #require(lesson.gradedGoals.first { $0.id == goalID })
    var attempt = try #require(goal.modelWin).parse(in: lesson)
    let scenario = attempt.run.scenario
    let parser = CommandText(roster: scenario.roster, schema: scenario.system.schema)
    var moves = attempt.run.commands
    moves.removeAll()
    for line in lines.split(separator: "; ") {
      let words = line.split(separator: " ", maxSplits: 1)
      let time = try #require(Int(words[0]))
      let command = try parser.parse(String(words[1]))
      moves.append(Timed(Position(Instant.zero + .milliseconds(time)), command))
    }
    let end = Position(Instant.zero + .seconds(8))
    attempt.run = Run(name: "main", scenario: scenario, branches: Branches(commands: moves, end: end))
    #expect(try goal.judge(movesOf: goal.win(attempt)) > 0)
  }

  @Test func `a goal that accepts more answers keeps the key that 1.7 saved it under`() throws {
    #expect(try play("clock-skew", "small", "").lesson?.page.taskKey == "close-548bf2")
  }

  @Test func `nobody is sent back who can win by ending their fault and starting again`() throws {
    var play = try play("what-is-a-distributed-system", "act", "1 c w")
    finish(&play)
    let puzzle = try #require(play.lesson?.puzzle)
    #expect(!play.controller.isSolved && puzzle.canStillWin(play.session))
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
    #expect(transcript.takeOutput().last?.contains("Still to do") == true)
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

  /// Opens a puzzle whose solution is to crash n2 at once.
  private func puzzle(_ goal: String, turns: String = "every 100ms") throws -> PlayScreen {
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
      allow: crash partition
      forbid: restart
      turns: \(turns)
      wait: 2s
      reset: mine
      ```
      ```goal g1
      Take n2 down: \(goal)
      ```
      That did it.

      ```solution g1
      at 0s crash n2
      until 1s
      ```
      """
    return PlayScreen(try .parse(source), step: "break")
  }

  @Test(arguments: [("n2.down", true), ("ever(n2.down and now < 1s)", false)])
  func `a move is carried back only if it would have worked when it was made`(goal: String, works: Bool)
    throws
  {
    var play = try puzzle(goal + "\nlost: now >= 1500ms and n2.up -> \"It's still up.\"", turns: "none")
    var prompt = play
    press("2 space", in: &play)
    try #require(play.controller.isGoalOutOfReach)
    press("c", in: &play)
    #expect(play.controller.isSolved == works && !play.controller.isGoalOutOfReach, "\(play.status)")
    if !works { press("2 c", in: &play) }
    #expect(play.controller.isSolved && play.status.contains("back in time") == works, "\(play.status)")
    var undone = play
    press("z 2 c", in: &undone)
    #expect(undone.controller.isSolved && !undone.status.contains("rewind"), "\(undone.status)")
    press("0 2 c", in: &play)
    press("2 c", in: &prompt)
    for direct in [play, prompt] {
      #expect(direct.lastOutcome?.isWin == true && !direct.status.contains("back in time"))
    }
  }

  @Test(arguments: [("2 c", true), ("z 2 c", true), ("z z 2 c", false)])
  func `a win took a rewind if it builds on moves that one kept`(keys: String, isRewound: Bool) throws {
    var play = try puzzle("n2.down\nlost: now >= 1500ms and n2.up -> \"It's still up.\"")
    press("1 c", in: &play)
    finish(&play)
    try #require(play.controller.isGoalOutOfReach)
    press(keys, in: &play)
    if !play.controller.isSolved { press("2 c", in: &play) }
    #expect(play.controller.isSolved && play.status.contains("back in time") == isRewound, "\(play.status)")
  }

  @Test func `a mistake in an open attempt comes with where the attempt stands`() throws {
    var play = try play("clock-skew", "small", "a space b space space")
    let advice = try #require(awaitAdvice(in: &play))
    #expect(advice.contains("wrong order") && advice.lowercased().contains("waiting"), "\(advice)")
  }

  @Test func `reading too late doesn't win a puzzle about reading in time`() throws {
    let play = try play("why-distribute", "vanish", "3 c w c space r")
    #expect(!play.controller.isSolved && play.session.movesSoFar.count == 3, "\(play.status)")
  }

  private func offersUndo(_ play: PlayScreen) -> Bool? {
    if case .turn(let turn) = play.lastOutcome { turn.offersUndo } else { nil }
  }

  @Test(arguments: [("1 c", false), ("3 c", true)])
  func `waiting sends the learner back only if no move wins from there`(keys: String, isLost: Bool) throws {
    var play = try puzzle("n2.down and n3.up")
    press("\(keys) space space", in: &play)
    try #require(awaitAdvice(in: &play) != nil)
    #expect(offersUndo(play) == isLost, "\(play.status)")
    var plain = try puzzle("n2.down and n3.up")
    var transcript = Transcript()
    transcript.start(&plain)
    for line in ["crash n\(keys.prefix(1))", "play", "play"] { _ = transcript.handle(line, in: &plain) }
    _ = transcript.takeOutput()
    transcript.coach(&plain)
    let advice = transcript.takeOutput()
    #expect(!advice.isEmpty && advice.contains { $0.contains("undo") } == isLost, "\(advice)")
  }

  @Test func `a plan that isn't ours is still one move from winning`() throws {
    var play = try play("idempotency", "late", "")
    _ = play.run(line: "drop shop>bank pay#1")
    for _ in 0..<5 where !play.world.hasInFlightMessages { press("space", in: &play) }
    _ = play.run(line: "duplicate shop>bank pay#2")
    _ = play.run(line: "hold shop>bank pay#2")
    for _ in 0..<10 where awaitAdvice(in: &play) == nil { press("space", in: &play) }
    try #require(play.context.advice != nil)
    #expect(offersUndo(play) == false, "\(play.status)")
  }

  @Test func `running out the clock doesn't send back someone who can carry on and win`() throws {
    var play = try play("clock-skew", "small", "a space b")
    finish(&play)
    #expect(offersUndo(play) == false, "\(play.status)")
    _ = awaitAdvice(in: &play)
    #expect(offersUndo(play) == false && play.lesson?.puzzle?.diagnosis(of: play.session) == .wrongOrder)
  }

  @Test(arguments: [("ever(n3.down and now < 50ms)", true), ("n3.down", false)])
  func `timing is blamed before the move, if the move wins a turn later`(rule: String, isTiming: Bool) throws
  {
    var play = try puzzle("n2.down and now >= 1s\nlost: now >= 500ms and \(rule) -> \"Not n3.\"")
    press("2 c 3 c", in: &play)
    finish(&play)
    let move = play.session.movesSoFar.last?.content
    #expect(
      play.lesson?.puzzle?.diagnosis(of: play.session) == (isTiming ? .harmlessLater(move) : .extraMove(move))
    )
  }

  @Test func `a second partition is said to replace the first`() throws {
    var play = try play("electing-a-leader", "stall", "")
    _ = play.run(line: "partition n2 n3 | rest")
    #expect(!play.status.contains("replaces"))
    var repeated = play
    _ = repeated.run(line: "partition rest | n3 n2")
    #expect(!repeated.status.contains("replaces"))
    _ = play.run(line: "partition n4 n5 | rest")
    #expect(play.status.contains("replaces"))
    finish(&play)
    // The lesson has its own sentence for this loss.
    #expect(play.lesson?.puzzle?.diagnosis(of: play.session) != .replacedPartition)
    var unexplained = try puzzle("n2.down")
    for line in ["partition n1 | rest", "partition n3 | rest"] { _ = unexplained.run(line: line) }
    finish(&unexplained)
    #expect(unexplained.lesson?.puzzle?.diagnosis(of: unexplained.session) == .replacedPartition)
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
