import Engine
import Sessions

/// A solution that loses, because one of its moves was left out, delayed, misdirected or swapped with the
/// next.
struct NearMiss {
  private typealias Step = HeadlessGame.Step

  let game: HeadlessGame
  /// The moves before the mistake.
  let opening: [Timed<Command>]

  /// Returns a puzzle's near misses, with the earliest mistakes first.
  ///
  /// - Throws: `HeadlessGame.Obstacle` if the solution itself can't be played.
  static func all(in puzzle: Puzzle) throws(HeadlessGame.Obstacle) -> [NearMiss] {
    var correct = HeadlessGame(puzzle)
    var solved = correct
    try solved.playSolution()
    let steps = solved.steps.map(\.content)
    var misses: [NearMiss] = []
    for (index, step) in steps.enumerated() {
      defer { correct.take([step]) }
      guard case .move(let move) = step else { continue }
      for ending in spoiledEndings(of: move, before: Array(steps[(index + 1)...]), in: correct) {
        var game = correct
        game.take(ending)
        while game.verdict == nil { game.run() }
        let moves = game.session.movesSoFar
        guard game.verdict != .won, !misses.contains(where: { $0.game.session.movesSoFar == moves })
        else { continue }
        // A wrong setting can replace the right one before it.
        let opening = zip(correct.session.movesSoFar, moves).prefix { $0 == $1 }.map(\.0)
        misses.append(NearMiss(game: game, opening: opening))
      }
    }
    return misses
  }

  /// Returns the ways to get a solution's next move wrong, each followed by the rest of its steps.
  private static func spoiledEndings(of move: Move, before rest: [Step], in game: HeadlessGame) -> [[Step]] {
    var endings = [rest, [.run, .move(move)] + rest]
    let others = game.puzzle.legalMoves(in: game.session).all.filter { $0.command != move.command }
    if let wrong = others.first(where: { $0.command.kind == move.command.kind }) ?? others.first {
      endings.append([.move(wrong)] + rest)
    }
    if let next = rest.firstIndex(where: { $0 != .run }) {
      var swapped = [.move(move)] + rest
      swapped.swapAt(0, next + 1)
      endings.append(swapped)
    }
    return endings
  }
}

extension HeadlessGame {
  /// Takes whichever steps are still possible.
  fileprivate mutating func take(_ steps: [Step]) {
    for step in steps where verdict == nil {
      if case .move(let move) = step { try? make(move.command) } else { run() }
    }
  }
}
