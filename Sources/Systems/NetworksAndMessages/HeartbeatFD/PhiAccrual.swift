import Engine

/// The phi accrual failure detector, which rates how unlikely a silence is after the gaps before it. phi is
/// -log10(1 - F(t)), where F is the exact normal distribution with the mean and the standard deviation of the
/// window.
///
/// If the gaps are normal, a running node reaches phi 1, 2 or 3 in one of 10, 100 or 1000 gaps. The code uses
/// only the four basic operations and the square root, so that every machine computes the same result.
/// Source: Hayashibara, Défago, Yared & Katayama, "The phi Accrual Failure Detector" (SRDS 2004), 4.3. The
/// two gaps that a window begins with, and the lower limit of the deviation, are from Akka.
struct PhiAccrual: Sendable {
  /// The last gaps between arrivals in microseconds, oldest first, at most `capacity` of them.
  private var gaps: [Int64] = []
  private var capacity: Int
  /// The sums are integers, because floating-point sums would lose precision as gaps are added and removed.
  private var sum: Int128 = 0
  private var squares: Int128 = 0
  private(set) var mean = 0.0
  private(set) var deviation = 0.0

  /// - Parameter expected: The gap, in microseconds, that is assumed before any gap is known.
  init(capacity: Int, expected: Int64) {
    self.capacity = max(2, capacity)
    add(expected - expected / 4)
    add(expected + expected / 4)
  }

  mutating func add(_ gap: Int64) {
    take(gap, times: 1)
    gaps.append(gap)
    resize(capacity)
  }
  /// Keeps only the last `capacity` gaps.
  mutating func resize(_ capacity: Int) {
    self.capacity = max(2, capacity)
    let old = max(0, gaps.count - self.capacity)
    for gap in gaps.prefix(old) { take(gap, times: -1) }
    gaps.removeFirst(old)
    let count = Int128(gaps.count)
    mean = Double(sum) / Double(count)
    deviation = Double(count * squares - sum * sum).squareRoot() / Double(count)
  }
  private mutating func take(_ gap: Int64, times: Int128) {
    sum += times * Int128(gap)
    squares += times * Int128(gap) * Int128(gap)
  }

  /// Returns the phi of a silence in microseconds. The deviation counts as at least `floor`.
  func phi(_ silence: Int64, floor: Int64) -> Double {
    NormalTail.phi((Double(silence) - mean) / max(deviation, Double(floor)))
  }
  /// Returns the shortest silence, in microseconds, whose phi is at least `threshold`.
  func silence(reaching threshold: Int, floor: Int64) -> Int64 {
    let time = mean + NormalTail.deviations(reaching: threshold) * max(deviation, Double(floor))
    let whole = Int64(max(0, min(time, Double(Distribution.longest))))
    return Double(whole) < time ? whole + 1 : whole
  }
}

/// The upper tail of the standard normal distribution.
enum NormalTail {
  /// Returns -log10 of the probability of a value above `z`. It is exact to 12 digits, and finite even where
  /// the probability itself is too small for a `Double`.
  ///
  /// Below 3 it uses the series `z + z^3/3 + z^5/15 + ...`, and from 3 on Laplace's continued fraction
  /// `1/(z + 1/(z + 2/(z + 3/...)))`. Both are multiplied by the density.
  static func phi(_ z: Double) -> Double {
    if z < 3 {
      guard z > -8 else { return 0 }
      var term = z
      var sum = z
      var odd = 1.0
      while abs(term) > 1e-17 * abs(sum) {
        odd += 2
        term *= z * z / odd
        sum += term
      }
      return max(0, -Numerics.ln(0.5 - Numerics.exp(-z * z / 2 - lnRoot) * sum) / ln10)
    }
    var fraction = z
    for level in stride(from: 200.0, through: 1, by: -1) { fraction = z + level / fraction }
    return (z * z / 2 + lnRoot + Numerics.ln(fraction)) / ln10
  }
  /// Returns the number of deviations above the mean at which phi is `threshold`.
  static func deviations(reaching threshold: Int) -> Double {
    -Numerics.normalQuantile(Numerics.exp(-Double(threshold) * ln10))
  }

  private static let ln10 = 2.302585092994046
  /// The natural logarithm of the square root of 2 pi.
  private static let lnRoot = 0.9189385332046727
}
