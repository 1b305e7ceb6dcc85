/// A duration as it's shown: in one unit, and rounded toward zero.
package struct RoundedDuration: CustomStringConvertible {
  package enum Unit: String {
    case milliseconds = "ms", seconds = "s", minutes = "min", hours = "h"

    package var microseconds: Int64 {
      switch self {
      case .milliseconds: 1_000
      case .seconds: 1_000_000
      case .minutes: 60_000_000
      case .hours: 3_600_000_000
      }
    }
  }

  package let unit: Unit
  package let milliseconds: Double
  /// The number without its unit. Milliseconds have no trailing zeros.
  package let numeral: String

  /// Rounds to a number of decimal places, from 0 to 3.
  package init(_ time: Duration, in unit: Unit, places: Int) {
    let step = (0..<places).reduce(unit.microseconds) { step, _ in step / 10 }
    let count = time.inMicroseconds / step
    self.unit = unit
    milliseconds = Double(count * step) / 1_000
    if unit == .milliseconds {
      numeral = millisecondsText(count * step)
    } else {
      numeral = places == 0 ? String(count) : fixedPointText(count, places: places)
    }
  }

  /// Rounds to at most three significant digits, in the most readable unit.
  package init(_ time: Duration) {
    switch time.inMicroseconds.magnitude {
    case ..<1_000: self.init(time, in: .milliseconds, places: 3)
    case ..<10_000: self.init(time, in: .milliseconds, places: 1)
    case ..<1_000_000: self.init(time, in: .milliseconds, places: 0)
    default: self.init(coarse: time)
    }
  }

  /// Rounds to tenths of a second, or to more for a long duration.
  init(coarse time: Duration) {
    switch time.inMicroseconds.magnitude / 1_000_000 {
    case ..<100: self.init(time, in: .seconds, places: 1)
    case ..<600: self.init(time, in: .seconds, places: 0)
    case ..<7_200: self.init(time, in: .minutes, places: 0)
    default: self.init(time, in: .hours, places: 1)
    }
  }

  package var description: String { "\(numeral) \(unit.rawValue)" }
}
