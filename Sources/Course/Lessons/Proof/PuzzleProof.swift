import Documents
import Engine
import Sessions

/// Checks a puzzle by playing it as a person does: first the author's solution, then without moving at all,
/// and then at random.
struct PuzzleProof {
  /// The most times that anyone should have to press Space in one attempt.
  private static let maxPasses = 20
  /// Conditions are evaluated after every event, so this budget largely determines how long `prove` takes.
  private static let eventsPerSeed = 1_000

  let puzzle: Puzzle
  /// The line of the goal in its file.
  let line: Int

  /// Returns the findings and, if the solution wins, its run with the moves at their turns.
  func check(seeds: Range<UInt64>) -> (findings: [ProofFinding], win: Run?) {
    let start = HeadlessGame(puzzle)
    var game = start
    do { try game.playSolution() } catch { return ([failure(of: game, error), watch(from: start)], nil) }
    let solution = finding(game.verdict == .won && game.passCount <= Self.maxPasses, "by turns", game.summary)
    let plan = RandomPlan(moveCount: game.steps.count - game.passCount, passCount: game.passCount)
    let findings = [solution, watch(from: start)] + playAtRandom(from: start, plan: plan, seeds: seeds)
    return (findings, game.verdict == .won ? game.session.run : nil)
  }

  /// Checks that someone who only presses Space gets a verdict in good time.
  private func watch(from start: HeadlessGame) -> ProofFinding {
    var game = start
    while game.verdict == nil, game.passCount <= Self.maxPasses { game.run() }
    let needsMoves = puzzle.solution?.script.commands.isEmpty == false
    let holds = game.passCount <= Self.maxPasses && !(needsMoves && game.verdict == .won)
    return finding(holds, "without a move", game.summary)
  }

  // MARK: Random play

  /// A random player makes about as many moves as the solution does, over about as many turns.
  private struct RandomPlan {
    let moveCount: Int
    let passCount: Int
  }

  /// Reports how often luck wins. Whether that's too often is the author's call, so it isn't a failure.
  private func playAtRandom(from start: HeadlessGame, plan: RandomPlan, seeds: Range<UInt64>)
    -> [ProofFinding]
  {
    var eventsLeft = seeds.count * Self.eventsPerSeed
    var wins: [(seed: UInt64, game: HeadlessGame)] = []
    var attemptCount = 0
    for seed in seeds where eventsLeft > 0 {
      var game = start
      var random = Random(seed: seed, stream: "puzzle")
      if let failure = play(&game, plan: plan, random: &random) { return [failure] }
      attemptCount += 1
      eventsLeft -= game.session.world.eventCount - start.session.world.eventCount
      if game.verdict == .won { wins.append((seed, game)) }
    }
    guard attemptCount > 0 else { return [] }
    var result = finding(true, "at random", "wins \(wins.count) of \(counted(attemptCount, "attempt"))")
    if let (seed, game) = wins.min(by: { $0.game.session.movesSoFar.count < $1.game.session.movesSoFar.count }
    ) {
      let script = Script(commands: game.session.movesSoFar)
      result.counterexample = UnexpectedWin(
        seed: seed, lines: ScriptText.print(script, commandText: game.session.commandText))
    }
    return [result]
  }

  /// Plays one attempt to its verdict. Returns a failure if an offered move is refused or can't be undone.
  private func play(_ game: inout HeadlessGame, plan: RandomPlan, random: inout Random) -> ProofFinding? {
    var movesLeft = plan.moveCount + random.integer(below: 2)
    var beforeLastMove: Session?
    for _ in 0..<1_000 where game.verdict == nil {
      // The solution's last pass only shows the result.
      let wantsToMove = random.integer(below: max(1, plan.moveCount + plan.passCount - 1)) < plan.moveCount
      guard movesLeft > 0, wantsToMove, let command = randomMove(in: game.session, random: &random) else {
        if movesLeft > 0 { game.run() } else { game.finish() }
        continue
      }
      let before = game.session
      do { try game.make(command) } catch { return failure(of: game, error) }
      movesLeft -= 1
      // Adjusting a setting again, or starting over, replaces moves instead of adding one.
      let moves = game.session.movesSoFar
      let isAdded = moves.dropLast() == before.movesSoFar[...] && moves.last?.position.instant == before.now
      beforeLastMove = isAdded ? before : nil
    }
    guard game.verdict != nil else { return finding(false, "at random", game.summary) }
    guard let beforeLastMove else { return nil }
    var undone = game.session
    _ = puzzle.undo(in: &undone)
    let isRestored =
      undone.now == beforeLastMove.now && undone.world.digest == beforeLastMove.world.digest
      && puzzle.verdict(in: undone) == nil
    return isRestored ? nil : finding(false, "undo", "doesn't take back the last move: \(game.summary)")
  }

  /// Picks a kind of move first, so that a setting with forty values is no likelier than a crash.
  private func randomMove(in session: Session, random: inout Random) -> Command? {
    let moves = puzzle.legalMoves(in: session)
    var commands = moves.all.map(\.command)
    if moves.canPartition {
      let ids = Array(session.world.roster.ids)
      let side = session.world.idsInUse.filter { _ in random.flipCoin() }
      let others = ids.filter { !side.contains($0) }
      if !side.isEmpty, !others.isEmpty { commands.append(.fault(.partition([side, others]))) }
    }
    guard !commands.isEmpty else { return nil }
    let kind = random.element(of: commands.map { $0.settingName ?? $0.name }.uniqued())
    return random.element(of: commands.filter { $0.settingName ?? $0.name == kind })
  }

  // MARK: Findings

  private func failure(of game: HeadlessGame, _ obstacle: HeadlessGame.Obstacle) -> ProofFinding {
    let printer = game.session.commandText
    let problem =
      switch obstacle {
      case .notOffered(let command, let refusal):
        "\(printer.print(command)) isn't offered. "
          + (refusal?.message.onScreen ?? "Check the step's offer:, values: and turns: lines.")
      case .rejected(let command, let error):
        "\(printer.print(command)) is offered, but \(error.message(in: game.session.world.roster))"
      }
    let time = (game.session.now - .zero).text
    return finding(false, "by turns", (game.stepTexts + ["at \(time), \(problem)"]).joined(separator: "; "))
  }

  private func finding(_ holds: Bool, _ label: String, _ message: String) -> ProofFinding {
    ProofFinding(line: line, subject: "goal \(puzzle.goal.id)", label: label, holds: holds, message: message)
  }

  fileprivate static func advice(forPassCount count: Int) -> [String] {
    count > maxPasses ? ["that's more than \(maxPasses) turns, so narrow turns: or shorten wait:"] : []
  }
}

extension HeadlessGame {
  fileprivate var passCount: Int { steps.count { $0.content == .run } }

  fileprivate var stepTexts: [String] {
    steps.prefix(40).map { step in
      guard case .move(let move) = step.content else { return "\(step.position.text) run" }
      return "\(step.position.text) \(session.commandText.print(move.command))"
    }
  }

  /// The whole attempt on one line, such as `0s run; 1s crash n1; 1s run; wins at 2s`.
  var summary: String {
    let time = (session.now - .zero).text
    let ending =
      switch verdict {
      case .won: "wins at \(time)"
      case .lost(let setback): "loses at \(time): \(setback.reason)"
      default: "has no verdict by \(time)"
      }
    return (stepTexts + [ending] + PuzzleProof.advice(forPassCount: passCount)).joined(separator: "; ")
  }
}
