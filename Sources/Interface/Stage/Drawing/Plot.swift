import TUI

/// Scales values to the height of a chart, as bars or as the dots of a line. Values outside its range are
/// clamped.
package struct Plot {
  private let rows: Int
  private let range: ClosedRange<Double>

  package init(rows: Int, range: ClosedRange<Double>) {
    self.rows = rows
    self.range = range
  }

  /// Creates a plot that starts at zero unless a value is negative. Its top is `whole` if the values are
  /// parts of one, or else a round number above the peak.
  init(rows: Int, fitting values: [Double], whole: Double? = nil) {
    func roundedUp(_ value: Double) -> Double {
      value > 0 ? Double(Self.ceiling(Int(min(value, 1e15).rounded(.up)))) : 0
    }
    let lowest = values.min() ?? 0
    let peak = values.max() ?? 0
    if let whole, lowest >= 0, peak <= whole {
      self.init(rows: rows, range: 0...whole)
    } else {
      self.init(rows: rows, range: -roundedUp(-lowest)...roundedUp(peak))
    }
  }

  /// Returns the smallest number that's at least `value` and is 1, 2 or 5 times a power of ten.
  package static func ceiling(_ value: Int) -> Int {
    var power = 1
    while power < Int.max / 1000 {
      for multiplier in [1, 2, 5] where power * multiplier >= value { return power * multiplier }
      power *= 10
    }
    return value
  }

  /// Returns the characters of a bar, from the bottom up. Even the lowest value gets a sliver, to tell it
  /// from a missing one.
  package func bar(for value: Double, glyphs: GlyphLevel) -> [Unicode.Scalar] {
    guard rows > 0 else { return [] }
    let symbols = Glyph.sparklineBars(for: glyphs)
    let height = max(1, Int(scale(value, to: rows * symbols.count)))
    return stride(from: height, to: 0, by: -symbols.count).map { symbols[min($0, symbols.count) - 1] }
  }

  /// Returns how far below the top a line passes, in the dots of a `DotCanvas`. Only the lowest value
  /// touches the bottom.
  package func dotRow(for value: Double) -> Int {
    let bottom = 4 * rows - 1
    return bottom - Int(scale(value, to: bottom).rounded(.up))
  }

  private func scale(_ value: Double, to steps: Int) -> Double {
    guard value > range.lowerBound else { return 0 }
    return min(
      Double(steps), Double(steps) * (value - range.lowerBound) / (range.upperBound - range.lowerBound))
  }
}
