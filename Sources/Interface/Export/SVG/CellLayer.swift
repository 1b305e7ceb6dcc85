import TUI

/// What one layer of an image draws in a cell.
struct Ink: Equatable {
  /// The character, in the plain style.
  let glyph: Cell
  let color: String
  var isBold = false
  var isUnderlined = false
}

/// The cells of a film, grouped by the frames during which they stay the same.
struct CellLayer {
  struct Group {
    let frames: Range<Int>
    /// The cells, in reading order.
    let cells: [(point: Point, ink: Ink)]
  }

  /// The groups, ordered by their first frame and then by their last.
  let groups: [Group]

  /// - Parameter ink: What the layer draws for a cell that looks a certain way, or nil if it draws nothing.
  init(_ film: Film, colors: ColorScheme, ink: (Cell, ColorScheme.Appearance) -> Ink?) {
    let width = film.size.width
    var showing = [(ink: Ink, since: Int)?](repeating: nil, count: width * film.size.height)
    var finished: [Range<Int>: [(point: Point, ink: Ink)]] = [:]
    func finish(_ index: Int, before frame: Int) {
      guard let old = showing[index] else { return }
      finished[old.since..<frame, default: []].append((Point(index % width, index / width), old.ink))
    }
    for (number, frame) in film.frames.enumerated() {
      for run in frame.changes {
        let appearance: ColorScheme.Appearance = colors.appearance(of: run.style)
        for (index, cell) in zip((run.origin.y * width + run.origin.x)..., Cell.row(run.text, run.style)) {
          let new = ink(cell, appearance)
          guard new != showing[index]?.ink else { continue }
          finish(index, before: number)
          showing[index] = new.map { ($0, number) }
        }
      }
    }
    for index in showing.indices { finish(index, before: film.frames.count) }
    groups = finished.map { Group(frames: $0.key, cells: $0.value) }.sorted {
      ($0.frames.lowerBound, $0.frames.upperBound) < ($1.frames.lowerBound, $1.frames.upperBound)
    }
  }
}
