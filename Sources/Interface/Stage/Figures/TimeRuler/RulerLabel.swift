import Figures
import TUI

/// Text that goes in the best free spot near a shape on a ruler. It's left out if there is none.
struct RulerLabel {
  let caption: Caption

  /// Best first.
  let spots: [Spot]

  /// The style, if not that of the caption's state.
  var style: Style?

  /// Whether to try the second wording before covering a line with the first.
  var shortensToAvoidLines = false

  /// Writes the longest wording that has a spot inside `area`. It prefers a spot where it covers no lines,
  /// and never covers a shape. Returns whether it found one.
  @discardableResult
  func draw(on board: inout Board, in area: Rect) -> Bool {
    let wordings = caption.alternatives
    let preferred = wordings.prefix(shortensToAvoidLines ? 2 : 0).map { ($0, Occupancy.Cover.background) }
    let others = wordings.flatMap { wording in [Occupancy.Cover.background, .lines].map { (wording, $0) } }
    for (wording, cover) in preferred + others {
      let spots = spots.map { $0.sliding(into: area, width: wording.text.columns) }
      guard let label = board.label(wording, at: spots, over: cover, margin: 1, within: area, style: style)
      else {
        continue
      }
      // A dot of the baseline right next to the text would read as punctuation.
      for end in [Point(label.x - 1, label.y), Point(label.maxX, label.y)]
      where board.content(at: end) == .background {
        board.erase(Rect(cell: end))
      }
      return true
    }
    return false
  }
}

extension RulerLabel {
  /// Creates a label for a point on a line, which goes on the preferred side if it can.
  init(_ caption: Caption, beside point: Point, prefersLeft: Bool = true) {
    let offsets = [0, -1, 1].flatMap { row in [2, 4].map { Point($0, row) } }
    let left = offsets.map { Spot(point.x - $0.x, point.y + $0.y, .right) }
    let right = offsets.map { Spot(point.x + $0.x, point.y + $0.y, .left) }
    self.init(caption: caption, spots: prefersLeft ? left + right : right + left)
  }
}
