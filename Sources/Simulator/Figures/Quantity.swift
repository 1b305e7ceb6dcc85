import Engine

/// The value of a headline.
public enum Quantity: Equatable, Sendable {
  case count(Int)
  /// Some of a known number of things: `2 of 5`.
  case part(Int, of: Int)
  /// A number per second: `40 req/s`. Leave out the unit if the headline's label has it.
  case rate(Int, unit: String = "")
  /// A multiple: `14 ×`.
  case factor(Int)
  /// A number that's shown with all its decimals, so round it first: `2.5`.
  case decimal(Double)
  case share(Percentage)
  /// A duration in the most readable unit: `900 ms`.
  case duration(Duration)
  /// A duration that's always in seconds: `0.9 s`.
  case seconds(Duration)

  /// The number, as precise as it's shown. Shares are in percent, and durations in milliseconds.
  public var number: Double {
    switch self {
    case .count(let count), .part(let count, _), .rate(let count, _), .factor(let count): Double(count)
    case .decimal(let number): number
    case .share(let share): share.approximation
    case .duration(let time): RoundedDuration(time).milliseconds
    case .seconds(let time): RoundedDuration(time, in: .seconds, places: 1).milliseconds
    }
  }

  /// What `number` is a part of, or nil if it has no limit.
  public var whole: Double? {
    switch self {
    case .part(_, let total): Double(total)
    case .share: 100
    default: nil
    }
  }

  var numeral: String {
    switch self {
    case .count(let count), .part(let count, _), .rate(let count, _), .factor(let count): String(count)
    case .decimal(let number): String(number)
    case .share(let share): share.number
    case .duration(let time): RoundedDuration(time).numeral
    case .seconds(let time): RoundedDuration(time, in: .seconds, places: 1).numeral
    }
  }

  var unit: String {
    switch self {
    case .count, .decimal: ""
    case .part(_, let total): "of \(total)"
    case .rate(_, let unit): unit
    case .factor: "×"
    case .share: "%"
    case .duration(let time): RoundedDuration(time).unit.rawValue
    case .seconds: "s"
    }
  }
}
