import Engine
import Figures
import TUI

/// Evenly spaced arrows that move along a wire, to show a rate. They're thin, since a dot is one message.
struct RateStream: Sendable {
  /// How fast the arrows move, in cells per second of simulated time.
  private static let speed: Int64 = 12

  let cells: [Point]

  /// The number of cells from one arrow to the next.
  let spacing: Int

  /// A head start in cells, which keeps the arrows of neighboring wires from lining up.
  let offset: Int

  let color: State

  func draw(at now: Instant, on board: inout Board) {
    let distance = board.theme.motion.hasTail ? max(0, now.microseconds) * Self.speed / 1_000_000 : 0
    for index in stride(from: (Int(distance) + max(0, offset)) % spacing, to: cells.count, by: spacing) {
      let wire = board.occupancy[cells[index]]
      // An arrow would hide a junction, and a dashed wire carries nothing.
      guard wire.content == .line, wire.arms == .horizontal || wire.arms == .vertical, !wire.isDashed else {
        continue
      }
      let (before, after) = (cells[max(0, index - 1)], cells[min(cells.count - 1, index + 1)])
      guard let heading = Heading(from: before, to: after) else { continue }
      board.put(heading.thinArrow, board.theme.style(color), at: cells[index])
    }
  }
}
