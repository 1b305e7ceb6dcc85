import Engine

/// Earlier moments of a shadow run, for the what-ifs to start from.
struct ShadowSnapshots: Sendable {
  private static let spacing: Duration = .seconds(2)
  private static let maxBeforeMoves: Int = 12
  private static let maxAfterMoves: Int = 16

  /// From shortly before the latest moves, which is where a changed version begins to differ.
  private var beforeMoves: [ShadowRun] = []

  /// From the time in which those moves' effects are measured, so that the actual version needn't be played
  /// all over again. Until there's a move after time zero, that time has no end, so one is taken at every
  /// `spacing`.
  private var afterMoves: [ShadowRun] = []

  /// Keeps a snapshot if it may be of use.
  ///
  /// - Parameter precedesMove: Whether there's a move before the next sample.
  mutating func offer(_ snapshot: ShadowRun, precedesMove: Bool) {
    guard let time = snapshot.time else { return }
    let sinceMove = beforeMoves.last?.time.map { time - $0 }
    guard sinceMove ?? Self.spacing >= Self.spacing else { return }
    if precedesMove {
      beforeMoves = beforeMoves.suffix(Self.maxBeforeMoves - 1) + [snapshot]
    } else if sinceMove ?? .zero <= WhatIfSchedule.maxAftermath + Self.spacing,
      time - (afterMoves.last?.time ?? .zero) >= Self.spacing
    {
      afterMoves = afterMoves.suffix(Self.maxAfterMoves - 1) + [snapshot]
    }
  }

  func latest(before time: Instant) -> ShadowRun? {
    (beforeMoves + afterMoves).filter { $0.time ?? time < time }.max { $0.time ?? .zero < $1.time ?? .zero }
  }

  mutating func forget(after time: Instant) {
    beforeMoves.removeAll { $0.time ?? .zero > time }
    afterMoves.removeAll { $0.time ?? .zero > time }
  }

  mutating func recast(as cast: TraceReader.Cast) {
    for index in beforeMoves.indices { beforeMoves[index].memory.reader.cast = cast }
    for index in afterMoves.indices { afterMoves[index].memory.reader.cast = cast }
  }
}
