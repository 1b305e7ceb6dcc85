import TUI

/// The axis limits and bar symbols that the stage's charts share.
package enum Chart {
  /// Returns the smallest number that's at least `value` and is 1, 2 or 5 times a power of ten.
  package static func ceiling(_ value: Int) -> Int {
    var power = 1
    while power < Int.max / 1000 {
      for multiplier in [1, 2, 5] where power * multiplier >= value { return power * multiplier }
      power *= 10
    }
    return value
  }

  /// Returns the character for one row of a bar. A value of `axisMax` fills all `rows`, and row 0 is at the
  /// bottom.
  static func barSymbol(_ value: Int?, axisMax: Int, row: Int, rows: Int, _ glyphs: GlyphLevel)
    -> Unicode.Scalar
  {
    let levels: [Unicode.Scalar] =
      switch glyphs {
      case .braille: [" ", "⣀", "⣤", "⣶", "⣿"]
      case .plain: [" ", "▁", "▂", "▃", "▄", "▅", "▆", "▇", "█"]
      case .ascii: [" ", ".", ":", "#"]
      }
    guard let value, value > 0 else { return " " }
    let steps = levels.count - 1
    let height = max(1, min(value, axisMax) * steps * rows / max(1, axisMax))
    return levels[min(steps, max(0, height - row * steps))]
  }
}
