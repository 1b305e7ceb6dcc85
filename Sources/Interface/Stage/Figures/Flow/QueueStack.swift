import Figures
import TUI

/// Arranges a queue's items in the space in front of its station.
///
/// A queue that outgrows the space keeps growing in density: first it fills the gaps between its items, and
/// then it turns solid, starting at its head.
struct QueueStack {
  /// An item, or several that are drawn as one.
  struct Item {
    let mark: Mark

    /// The distance from the station in columns, starting at 1.
    let distance: Int
    let row: Int

    /// Whether the item is in the part of the queue that has turned solid.
    let isSolid: Bool

    /// A symbol with a meaning of its own, such as a letter or a cross, stays and gets a solid background.
    func span(in theme: Theme) -> Span {
      guard isSolid else { return theme.span(of: mark) }
      let style = theme.style(mark.state)
      guard mark == Mark(mark.state) else { return Span(String(mark.symbol), style.adding(.reverse)) }
      return Span(theme.glyphs == .ascii ? "@" : "█", style)
    }
  }

  let queue: Flow.Queue
  let area: Rect

  /// The columns per item while there's room: 2 to leave a gap, or else 1.
  let pitch: Int

  /// The row of the wire, which is filled first so that a short queue sits on it.
  let portRow: Int

  var items: [Item] {
    let rows = area.y..<area.maxY
    if queue.hasLanes, queue.runs.count <= rows.count {
      let laneHeight = rows.count / max(1, queue.runs.count)
      return queue.runs.enumerated().flatMap { lane, run in
        items(of: [(run.mark, run.count)], rows: Array(rows.dropFirst(lane * laneHeight).prefix(laneHeight)))
      }
    }
    let freeCount = max(0, (queue.capacity ?? 0) - queue.length)
    let runs = queue.runs.map { ($0.mark, $0.count) } + [(Mark.free, freeCount)]
    return items(of: runs, rows: rows.sorted { (abs($0 - portRow), $0) < (abs($1 - portRow), $1) })
  }

  private func items(of runs: [(mark: Mark, count: Int)], rows: [Int]) -> [Item] {
    let total = runs.reduce(0) { $0 + $1.count }
    let spacedColumns = area.width / pitch
    let cellCount = spacedColumns * pitch * rows.count
    // A queue with a limit has an end to grow toward, so it's drawn to scale instead.
    let shown = min(total, queue.capacity == nil ? cellCount : spacedColumns * rows.count)
    guard shown > 0 else { return [] }
    let gapColumns = max(0, (shown + rows.count - 1) / rows.count - spacedColumns)
    let distances = (1...spacedColumns * pitch).filter { $0 % pitch == 0 || $0 / pitch < gapColumns }
    // The solid share approaches the whole without reaching it: half at 4 times the space, 3/4 at 16 times.
    let solidShare = queue.capacity == nil ? 1 - (Double(shown) / Double(total)).squareRoot() : 0
    let solidCount = Int((solidShare * Double(shown)).rounded())
    return marks(of: runs, total: total, shown: shown).enumerated().map { index, mark in
      Item(
        mark: mark, distance: distances[index / rows.count], row: rows[index % rows.count],
        isSolid: index < solidCount)
    }
  }

  /// Returns `shown` marks from head to tail, in the same proportions as the runs.
  private func marks(of runs: [(mark: Mark, count: Int)], total: Int, shown: Int) -> [Mark] {
    var marks: [Mark] = []
    var sum = 0
    for run in runs where run.count > 0 {
      sum += run.count
      marks += Array(repeating: run.mark, count: (sum * shown + total - 1) / total - marks.count)
    }
    return marks
  }
}
