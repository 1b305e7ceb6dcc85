import Engine
import Sessions

/// An attempt at a puzzle that's played as a person would play it: only with the moves that the action bar
/// offers, and only while the game waits.
package struct HeadlessGame: Sendable {
  /// One thing that the player does.
  package enum Step: Equatable, Sendable {
    /// Presses Space, and waits for the clock to stop.
    case run
    /// Makes a move and, if it starts the clock, waits for it to stop.
    case move(Move)
  }

  /// Why a move couldn't be made.
  package enum Obstacle: Error, Equatable, Sendable {
    case notOffered(Command, MoveRefusal?)
    case rejected(Command, CommandError)
  }

  package let puzzle: Puzzle
  package private(set) var session: Session
  /// What the player did, and when.
  package private(set) var steps: [Timed<Step>] = []

  package init(_ puzzle: Puzzle) {
    self.puzzle = puzzle
    session = puzzle.makeSession()
  }

  package var verdict: Puzzle.Stop? { puzzle.verdict(in: session) }

  /// Passes this turn.
  package mutating func run() {
    steps.append(Timed(Position(session.now), .run))
    _ = puzzle.advance(&session)
  }

  /// Passes all of the remaining turns, without counting them as steps.
  mutating func finish() { _ = puzzle.finish(&session) }

  /// Makes a move, provided that it's on offer.
  package mutating func make(_ command: Command) throws(Obstacle) {
    let move = try offeredMove(for: command)
    let time = session.now
    let sequel: Puzzle.Sequel
    do { sequel = try puzzle.make(move.command, in: &session) } catch { throw .rejected(command, error) }
    steps.append(Timed(Position(time), .move(move)))
    if sequel == .run { _ = puzzle.advance(&session) }
  }

  package mutating func playSolution() throws(Obstacle) { try play(puzzle.solution?.script.commands ?? []) }

  /// Plays a script to its verdict. Each move is made at the last turn that isn't after its time, or right
  /// away if that time has passed.
  package mutating func play(_ script: [Timed<Command>]) throws(Obstacle) {
    let moves = session.scenario.preparing(for: script).commands
    for move in moves where verdict == nil {
      while session.now < move.position.instant {
        var later = session
        guard puzzle.advance(&later, to: move.position.instant)?.isVerdict == false else { break }
        steps.append(Timed(Position(session.now), .run))
        session = later
      }
      try make(move.content)
    }
    while verdict == nil { run() }
  }

  private func offeredMove(for command: Command) throws(Obstacle) -> Move {
    let moves = puzzle.legalMoves(in: session)
    if case .fault(.partition(let sides)) = command, sides.count == 2,
      Set(sides[0]).isDisjoint(with: sides[1]),
      moves.canPartition, let move = Move(.partition(sides), on: .network, in: session.world.roster)
    {
      return move
    }
    guard let move = moves.all.first(where: { $0.command == command || $0.command == command.mirrored })
    else {
      throw .notOffered(command, moves.refusal(of: command))
    }
    return move
  }
}

extension Command {
  /// The same command, with the ends of a two-way link swapped.
  fileprivate var mirrored: Command {
    switch self {
    case .fault(.cut(.both(let a, let b), let kind)): .fault(.cut(.both(b, a), kind: kind))
    case .fault(.restore(.both(let a, let b), let kind)): .fault(.restore(.both(b, a), kind: kind))
    default: self
    }
  }
}
