/// A probability distribution of durations, in microseconds.
///
/// It's sampled by inverse transform: each sample consumes one uniform random number, and a larger number
/// never yields a shorter duration.
public enum Distribution: Equatable, Sendable {
  /// The intervals between independent events, as in a Poisson process. `mean` must not be negative.
  case exponential(mean: Double)
  /// `sigma` is the standard deviation of the logarithm, and must not be negative. With 0.5, the 99th
  /// percentile is 3.2 times the median.
  case lognormal(median: Double, sigma: Double)
  /// A heavy tail: the probability of exceeding t is proportional to `t^-alpha`. `alpha` must be positive.
  /// The mean is infinite for `alpha <= 1`, and the variance for `alpha <= 2`.
  case pareto(minimum: Double, alpha: Double)

  /// The upper limit on a sample: almost 32 years.
  public static let maxMicroseconds: Int64 = 1_000_000_000_000_000

  /// Returns the quantile (inverse CDF) at probability `u`, in microseconds. Requires `0 < u < 1`.
  public func quantile(_ u: Double) -> Double {
    switch self {
    case .exponential(let mean): -mean * Numerics.ln(1 - u)
    case .lognormal(let median, let sigma): median * Numerics.exp(sigma * Numerics.normalQuantile(u))
    case .pareto(let minimum, let alpha): minimum * Numerics.exp(-Numerics.ln(1 - u) / alpha)
    }
  }

  /// Returns the quantile at `u`, rounded to the nearest microsecond and clamped to `0...maxMicroseconds`.
  public func microseconds(_ u: Double) -> Int64 {
    let time = quantile(u)
    guard time > 0 else { return 0 }
    guard time < Double(Self.maxMicroseconds) else { return Self.maxMicroseconds }
    let whole = Int64(time)
    return time - Double(whole) < 0.5 ? whole : whole + 1
  }
}

extension Random {
  /// Returns a uniform random number strictly between 0 and 1.
  public mutating func uniform() -> Double { Self.uniform(next()) }

  /// Maps random bits to the midpoint of one of 2^52 equal intervals. With 2^53 intervals, the last midpoint
  /// would round to 1.
  static func uniform(_ bits: UInt64) -> Double { (Double(bits >> 12) + 0.5) * 0x1p-52 }

  /// Returns a sample of the distribution, in microseconds.
  public mutating func microseconds(_ distribution: Distribution) -> Int64 {
    distribution.microseconds(uniform())
  }

  /// Returns a sample of the distribution, rounded to whole microseconds.
  public mutating func duration(_ distribution: Distribution) -> Duration {
    .microseconds(microseconds(distribution))
  }

  /// Returns the time until the next event of a Poisson process with the given mean interval.
  public mutating func exponential(mean: Duration) -> Duration {
    duration(.exponential(mean: Double(mean.inMicroseconds)))
  }

  /// Returns a sample of the standard normal distribution (mean 0, standard deviation 1). Its magnitude is
  /// always below 8.21.
  public mutating func normal() -> Double { Numerics.normalQuantile(uniform()) }
}
