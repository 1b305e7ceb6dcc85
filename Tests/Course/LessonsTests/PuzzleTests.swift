import Documents
import Engine
import Foundation
import Sessions
import Systems
import TestSupport
import Testing

@testable import Lessons

/// Checks the rules that every puzzle shares: its moves, its turns, its verdicts and undo.
@Suite struct PuzzleTests {
  /// Returns a lesson whose goal is to have n2 down at 3 s, with the given lines in its `do` fence.
  private static func text(_ rules: String, solution: String = "at 1s crash n2") -> String {
    """
    ---
    id: puzzle
    title: A puzzle
    summary: One goal.
    minutes: 1
    ---
    ## only · The goal
    Have n2 down.

    ```scenario
    system heartbeat-failover
    nodes n1 n2 n3
    client west near n1
    ```
    ```do
    \(rules)
    reset: mine
    ```
    ```goal down
    Have n2 down at 3 s: n2.down and now >= 3s
    lost: n3.down and now >= 2s -> "n3 has to be up."
    ```
    ```solution down
    \(solution)
    until 3s
    ```

    """
  }

  private struct Game {
    let puzzle: Puzzle
    var session: Session

    init(_ rules: String) throws {
      let (lesson, problems) = parseLesson(PuzzleTests.text(rules))
      self.init(try #require(lesson?.puzzles.first, "\(problems)"))
    }

    init(_ puzzle: Puzzle) {
      self.puzzle = puzzle
      session = puzzle.makeSession()
    }

    var moves: [Move] { puzzle.legalMoves(in: session).all }
    var offered: [String] { moves.map { session.commandText.print($0.command) } }
    var made: [String] { session.movesSoFar.map { session.commandText.print($0.content) } }

    func refusal(of line: String) throws -> MoveRefusal? {
      puzzle.legalMoves(in: session).refusal(of: try session.commandText.parse(line))
    }

    @discardableResult
    mutating func make(_ line: String) throws -> Puzzle.Sequel {
      try #require(try refusal(of: line) == nil)
      return try puzzle.make(try session.commandText.parse(line), in: &session)
    }

    /// Plays to the verdict in frames of some length, and returns the time of each stop.
    @discardableResult
    mutating func finish(frame: Duration = .seconds(60)) -> [Instant] {
      var times: [Instant] = []
      while puzzle.verdict(in: session) == nil {
        if puzzle.advance(&session, to: session.now + frame) != nil { times.append(session.now) }
      }
      return times
    }

    mutating func run() { _ = puzzle.advance(&session) }
    mutating func undo() { _ = puzzle.recover(in: &session) ?? puzzle.undo(in: &session) }
  }

  @Test(arguments: [
    ("crash n2", "restart n2"), ("freeze n2", "thaw n2"), ("cut n1>n2", "restore n1>n2"),
    ("cut n1-n2", "heal"), ("clog n1-n2 for 5s", "heal"), ("cut n1-n2", "restore n2-n1"),
    ("partition n1 | rest", "heal"), ("hold n1>n2 heartbeat#9", "release n1>n2 heartbeat#9"),
  ])
  func `a move includes its inverse, unless the puzzle forbids it`(move: String, inverse: String) throws {
    let rules = "allow: \(move.prefix { $0 != " " })\nmoves: 1"
    var game = try Game(rules)
    try game.make(move)
    try game.make(inverse)
    #expect(try game.refusal(of: move) == .outOfMoves(limit: 1))

    game = try Game(rules + "\nforbid: \(inverse.prefix { $0 != " " })")
    try game.make(move)
    #expect(try game.refusal(of: inverse) == .permanent)
    // A cut has two repairs, and forbidding `heal` leaves the other.
    #expect(Set(game.offered) == (move == "cut n1-n2" && inverse == "heal" ? ["restore n1-n2"] : []))
  }

  @Test(arguments: [false, true])
  func `after a loss, going back keeps the part that's won, but a setting starts over`(undoes: Bool) throws {
    let cases = [
      ("32-cap-theorem", "both", "set mode local", ["set mode majority"]),
      ("28-quorums", "fast", "set w 3", ["set w 2", "set r 2"]),
    ]
    for (file, goal, first, later) in cases {
      let url = projectRoot.appending(path: "lessons/05-replication-and-consistency/\(file).lesson.md")
      let (lesson, _) = parseLesson(try String(contentsOf: url, encoding: .utf8))
      var game = Game(try #require(lesson?.puzzles.first { $0.goal.id == goal }))
      try game.make(first)
      game.finish()
      #expect(game.puzzle.verdict(in: game.session) != .won)
      if undoes { game.undo() }
      #expect(try (game.make(later[0]) == .startedOver) == !undoes)
      for change in later.dropFirst() { try game.make(change) }
      game.finish()
      #expect((game.puzzle.verdict(in: game.session) == .won) == undoes, "\(file)")
      if undoes { #expect(game.made == [first] + later) }
    }
  }

  @Test(arguments: [1, 2]) func `a quorum is judged by the W that its write had`(w: Int) throws {
    let url = projectRoot.appending(path: "lessons/05-replication-and-consistency/28-quorums.lesson.md")
    let (lesson, _) = parseLesson(try String(contentsOf: url, encoding: .utf8))
    let puzzle = try #require(lesson?.puzzles.first { $0.goal.id == "fast" })
    var game = Game(puzzle)
    try game.make("set w 3")
    while game.session.now < .zero + .milliseconds(700) { game.run() }
    try game.make("set w \(w)")
    try game.make("set r 2")
    game.run()
    if w == 1, puzzle.verdict(in: game.session) == nil { try game.make("set w 2") }
    game.finish()
    #expect((puzzle.verdict(in: game.session) == .won) == (w == 2))
    // A win that was stored before this rule is judged without it.
    #expect(puzzle.goal.asReleased.failures.count == puzzle.goal.failures.count - 1)
  }

  @Test(arguments: [
    ("500ms cut n1-n3", true), ("0s isolate n3", true), ("500ms link n1-n3 300ms", true),
    ("0s link n1-n3 300ms", false), ("2s cut n1-n3", false), ("500ms crash n1", false),
    ("200ms cut n1-n3\nworkload: at 500ms heal", false),
  ])
  func `a free heal can't lift the puzzle's own faults`(script: String, isRefused: Bool) throws {
    for allowsHeal in [false, true] {
      var game = try Game("allow: cut\(allowsHeal ? " heal" : "")\nstart: at 1s\nworkload: at \(script)")
      try game.make("cut n1-n2")
      #expect(try game.refusal(of: "heal") == (isRefused && !allowsHeal ? .repairsPuzzle : nil))
      #expect(try game.refusal(of: "restore n1-n2") == nil)
    }
  }

  @Test func `a partition that has replaced the puzzle's own can be healed`() throws {
    var game = try Game("allow: partition\nstart: at 1s\nworkload: at 500ms isolate n3")
    try game.make("partition n1 | n2 n3")
    #expect(try game.refusal(of: "heal") == nil)
  }

  @Test(arguments: ["crash leader", "cut n2-primary", "crash nobody"])
  func `a role in a lesson's workload is an error that says so`(move: String) {
    let (_, problems) = parseLesson(Self.text("workload: at 1s \(move)"))
    #expect(!problems.isEmpty && "\(problems)".contains("role") != move.contains("nobody"))
  }

  @Test func `a repair can't get around a puzzle's limits`() throws {
    var game = try Game("allow: cut\nforbid: restore")
    try game.make("cut n1-n2")
    #expect(try game.refusal(of: "heal") == .permanent)
    game = try Game("allow: link\nforbid: heal")
    try game.make("link n1-n2 loss 50%")
    #expect(try game.refusal(of: "link n1-n2 loss 0%") == .permanent)
    game = try Game("allow: cut restore\nmoves: 1")
    try game.make("cut all")
    #expect(try game.refusal(of: "restore n1-n2") == .outOfMoves(limit: 1))
  }

  @Test(arguments: [([], false), (["crash E"], true)] as [([String], Bool)])
  func `a plain read loses the Dynamo lesson's repair puzzle`(faults: [String], wins: Bool) throws {
    let puzzles = try courseLibrary.lesson("dynamo").puzzles
    var game = Game(try #require(puzzles.last))
    for move in faults + ["op mia read cart"] { try game.make(move) }
    game.finish()
    #expect((game.puzzle.verdict(in: game.session) == .won) == wins)
  }

  @Test func `a fault that the step itself injected isn't the learner's to reverse`() throws {
    let game = try Game("allow: crash\nworkload: at 0s crash n1")
    #expect(game.offered == ["crash n2", "crash n3"])
  }

  @Test func `a target that isn't offered can't be reached by typing either`() throws {
    let game = try Game("allow: crash\noffer: crash n2")
    #expect(game.offered == ["crash n2"])
    #expect(try game.refusal(of: "crash n1") == .offLimits(offered: []))
  }

  @Test func `a typed request has to come from someone whose requests are offered`() throws {
    let game = try Game("allow: op crash\noffer: op west read cart -> \"Read it\"")
    #expect(try game.refusal(of: "op west write cart book") == nil)
    #expect(try game.refusal(of: "op n1 read cart") == .offLimits(offered: ["Read it"]))
  }

  @Test func `a request keeps its key when another one is unavailable`() throws {
    var game = try Game("allow: op crash\noffer: op n1 read cart\noffer: op west read cart")
    let key = game.moves.last?.key
    try game.make("crash n1")
    #expect(game.moves.filter { $0.command.kind == .request }.map(\.key) == [key])
  }

  @Test(arguments: ["sends heartbeat", "every 700ms", "changes count(messages) -> \"Traffic.\""])
  func `the turns are the same at any frame rate`(rule: String) throws {
    var slow = try Game("allow: crash\nwait: 2s\nturns: \(rule)")
    var fast = slow
    let times = slow.finish()
    let fastTimes = fast.finish(frame: .microseconds(7_001))
    #expect(times.count > 2)
    #expect(times == fastTimes)
  }

  @Test func `with no move left to make, the clock runs straight to the verdict`() throws {
    var game = try Game("allow: crash\nforbid: restart\nmoves: 1")
    let sequel = try game.make("crash n2")
    game.run()
    #expect(sequel == .run && game.puzzle.verdict(in: game.session) == .won)
  }

  @Test(arguments: [Duration.seconds(60), .microseconds(7_001)])
  func `a win takes no more turns, but a loss that can be averted does`(frame: Duration) throws {
    var winning = try Game("allow: crash")
    var losing = winning
    try winning.make("crash n2")
    try losing.make("crash n3")
    let stops = [winning.finish(frame: frame), losing.finish(frame: frame)]
    #expect(stops.map(\.count) == [1, 2])
  }

  @Test func `there are no turns while an unless line holds`() throws {
    var game = try Game("allow: crash\nturns: every 1s\nturns: unless n1.down and now < 2500ms")
    var idle = game
    idle.run()
    #expect(idle.session.now == .zero + .seconds(1))
    let sequel = try game.make("crash n1")
    game.run()
    #expect(sequel == .run && game.session.now == .zero + .seconds(3))
  }

  @Test func `every turn has a move to offer`() throws {
    var game = try Game("allow: drop\nturns: every 70ms\nwait: 2s")
    var offers: [[String]] = []
    while case .turn = game.puzzle.advance(&game.session) { offers.append(game.offered) }
    #expect(!offers.isEmpty && !offers.contains([]))
  }

  @Test(arguments: [
    ("allow: crash", nil), ("allow: drop", nil),
    ("allow: crash\noffer: crash n2", MoveRefusal.notATarget(node: "n1", targets: ["n2"])),
    ("allow: crash\nworkload: at 0s crash n1", .staysDown(node: "n1")),
  ])
  func `a node that has none of the page's faults says why`(rules: String, refusal: MoveRefusal?) throws {
    let game = try Game(rules)
    #expect(game.puzzle.legalMoves(in: game.session).refusal(ofMovesOn: NodeID(0)) == refusal)
  }

  @Test func `a request runs until just after its response`() throws {
    var game = try Game("allow: op")
    let sequel = try game.make("op west read cart")
    game.run()
    #expect(sequel == .run)
    #expect(game.session.world.history.last?.returned == game.session.now - .microseconds(1))
  }

  @Test func `undo takes back the fatal move, then each of the others, and never returns to the loss`() throws
  {
    var game = try Game("allow: crash\nturns: every 500ms")
    var digests = [game.session.world.digest]
    try game.make("crash n1")
    game.run()
    digests.append(game.session.world.digest)
    try game.make("crash n3")
    game.finish()
    #expect(game.offered == [])
    for digest in digests.reversed() + digests.prefix(1) {
      game.undo()
      #expect(game.session.world.digest == digest)
      #expect(game.puzzle.verdict(in: game.session) == nil)
    }
  }

  @Test func `undo takes back only a move that broke a rule, even after an opening unlike ours`() throws {
    let text = Self.text("allow: crash").replacing(
      "n3.down and now >= 2s", with: "count(nodes where down) > 1")
    var game = Game(try #require(parseLesson(text).0?.puzzles.first))
    for move in ["crash n1", "crash n2"] { try game.make(move) }
    game.undo()
    #expect(game.made == ["crash n1"] && game.puzzle.verdict(in: game.session) == nil)
  }

  @Test func `going back doesn't restore the moves of an abandoned branch`() throws {
    var game = try Game("allow: crash\nturns: every 500ms")
    try game.make("crash n1")
    for _ in 0..<2 { game.run() }
    try game.make("restart n1")
    game.session.seek(to: .zero + .milliseconds(500))
    try game.make("crash n3")
    game.finish()
    game.undo()
    #expect(game.session.branches.commands.count == 1 && game.session.now == .zero + .milliseconds(500))
  }

  @Test func `the search for a way to win ends when it's canceled or out of events`() throws {
    var game = try Game("allow: crash")
    for move in ["crash n2", "crash n3"] { try game.make(move) }
    game.finish()
    func keptCount(maxEvents: Int = RecoverySearch.maxEvents) -> Int {
      RecoverySearch.recovery(from: game.session, in: game.puzzle, maxEvents: maxEvents).session.movesSoFar
        .count
    }
    let canceled = Cancellation.run(until: { true }, { keptCount() })
    let counts: [Int] = [keptCount(), keptCount(maxEvents: 0), canceled]
    #expect(counts == [1, 0, 0])
  }

  @Test(arguments: [(1, true), (3, false)])
  func `the only move is taken back without a search, unless it came after ours`(turns: Int, isFree: Bool)
    throws
  {
    var game = try Game("allow: crash\nmoves: 1\nturns: every 500ms")
    for _ in 0..<turns { game.run() }
    let time = game.session.now
    try game.make("crash n3")
    game.finish()
    let recovery = RecoverySearch.recovery(from: game.session, in: game.puzzle, maxEvents: 1)
    #expect(recovery.session.now == (isFree ? time : .zero))
  }

  @Test(arguments: ["", "\nmoves: 1", "\nforbid: restart", "\nmoves: 1\nforbid: restart"])
  func `the clock is said to start by itself only if it does`(rules: String) throws {
    var game = try Game("allow: crash\noffer: crash n2" + rules)
    let prompt = game.puzzle.prompt(in: game.session)
    let starts = try game.make("crash n2") == .run
    #expect(prompt == .move(runsOnRequest: false, runsOnLastMove: starts))
  }

  @Test func `the prompt names the moves on a message, as long as Space would let it through`() throws {
    var game = try Game("allow: drop hold")
    game.run()
    let messages = game.session.world.inFlightMessages
    #expect(game.puzzle.prompt(in: game.session) == .messages(count: messages.count, moves: [.drop, .hold]))

    _ = try game.puzzle.make(.fault(.hold(try #require(messages.first).name)), in: &game.session)
    #expect(game.puzzle.prompt(in: game.session).hint == nil)

    for message in messages { try game.session.submit(.fault(.drop(message.name))) }
    #expect(game.puzzle.prompt(in: game.session) == .nothingToDecide)
  }

  @Test func `watching first ends in a verdict, and costs nothing`() throws {
    var game = try Game("allow: crash\nstart: at 1s")
    game.finish()
    #expect(game.puzzle.verdict(in: game.session) != .won)
    game.undo()
    #expect(game.session.now == .zero + .seconds(1))
    try game.make("crash n2")
    game.finish()
    #expect(game.puzzle.verdict(in: game.session) == .won)
  }

  @Test func `running out the clock doesn't take away a request that's left`() throws {
    var game = try Game("allow: op\nmoves: 2")
    try game.make("op west read cart")
    game.finish()
    try game.make("op west read cart")
    game.finish()
    #expect(game.offered == [])
  }

  @Test func `a setting is an ordinary move while the learner may carry on`() throws {
    var game = try Game("allow: op set")
    try game.make("op west read cart")
    game.finish()
    let time = game.session.now
    try game.make("set rule majority")
    #expect(game.session.now == time && game.made == ["op west read cart", "set rule majority"])
  }

  @Test func `changing a setting after a loss starts over, and keeps the other settings`() throws {
    var game = try Game("allow: set")
    try game.make("set rule majority")
    game.finish()
    try game.make("set promote_after 2s")
    #expect(game.session.now == .zero)
    #expect(game.made == ["set rule majority", "set promote_after 2s"])
  }

  @Test func `moving a setting and putting it back uses no move`() throws {
    var game = try Game("allow: set\nmoves: 1\nwith: set promote_after 1s")
    for value in ["2s", "3s", "1s"] { try game.make("set promote_after \(value)") }
    #expect(game.made == [])
  }

  @Test(arguments: [
    ("allow: crash", "at 1s crash n2", true),
    ("allow: crash\nturns: every 10ms", "at 1s crash n2", false),
    ("allow: crash set", "at 0s set promote_after 1234ms\nat 1s crash n2", false),
    (
      "allow: crash set\nvalues: promote_after 1234ms", "at 0s set promote_after 1234ms\nat 1s crash n2", true
    ),
    ("allow: crash drop\nturns: none", "at 201ms drop n1>n2 heartbeat#2\nat 1s crash n2", false),
  ])
  func `prove accepts only what a person could play`(rules: String, solution: String, holds: Bool) throws {
    let lesson = try #require(parseLesson(Self.text(rules, solution: solution)).lesson)
    let finding = Proof.findings(for: lesson, seeds: 0..<0).first { $0.label == "by turns" }
    #expect(finding?.holds == holds, "\(finding?.message ?? "")")
  }

  @Test(arguments: [
    ("forbid: crash", "forbid: takes only "),
    ("story: off", "write this line as story: hidden"),
    ("given:", "given: needs a sentence about the step's settings and script"),
    ("values: rule", "write this line as values: SETTING VALUE VALUE ..."),
    ("offer: freeze n1", "freeze n1 is offered, but allow: or settings: leaves it out"),
    ("offer: heal", "heal can't be offered; offer: takes a request, or a fault of one node or link"),
    ("offer: z op west read cart", "cart can't have the key z; a request takes any lowercase letter but "),
    ("offer: op west read cart -> Read", "-> and then some words, in quotes"),
    ("turns: every 0s", "a time from 1ms to"), ("turns: sends gossip", "heartbeat"),
    ("turns: unless n1.down -> \"Down.\"", "unless takes only a condition, so remove the ->"),
    (
      "turns: changes ever(n1.down) -> \"Down.\"",
      "a turn depends only on the present moment, so leave out events, ever, held and the like"
    ),
  ])
  func `a mistake in the rules is reported`(line: String, message: String) {
    let problems = parseLesson(Self.text("allow: crash heal op set\n\(line)")).problems
    #expect(problems.contains { $0.message.contains(message) }, "\(problems)")
  }

  @Test func `adjusting a setting twice doesn't bring back an old pause`() throws {
    let watch = "```watch\nearly: now >= 200ms -> pause \"It's early.\"\n```\n```goal"
    let (lesson, problems) = parseLesson(Self.text("allow: crash set").replacing("```goal", with: watch))
    var game = Game(try #require(lesson?.puzzles.first, "\(problems)"))
    game.run()
    try #require((game.session.observer as? LessonObserver)?.alert != nil)

    game.run()
    for line in ["set heartbeat 300ms", "set heartbeat 250ms"] { try game.make(line) }
    #expect((game.session.observer as? LessonObserver)?.alert == nil)
  }
}
