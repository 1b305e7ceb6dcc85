import Engine
import Platform

func seconds(_ time: Duration) -> Double {
  time / .seconds(1)
}

/// Formats a number with the given number of decimal places.
func formatDecimals(_ digits: Int, of number: Double) -> String {
  guard number.magnitude < 1e12 else { return "\(number)" }
  let scale = (0..<digits).reduce(1) { scale, _ in scale * 10 }
  return fixedPointText(Int((number * Double(scale)).rounded()), places: digits)
}

/// Returns the median. For an even count, that's the upper of the two middle values. The collection must not
/// be empty.
func median<Number: Comparable>(_ numbers: some Collection<Number>) -> Number {
  numbers.sorted()[numbers.count / 2]
}

/// The peak resident memory of this process so far.
func peakResidentMegabytes() -> Int {
  CurrentProcess.peakResidentBytes >> 20
}
