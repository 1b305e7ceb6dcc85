/// Formats `value / scale` as an exact decimal with no trailing zeros, such as `2` or `-0.25`.
///
/// - Precondition: `scale` is a power of ten.
public func fixedPointText(_ value: some BinaryInteger, scale: UInt64) -> String {
  let sign = value < 0 ? "-" : ""
  let (whole, fraction) = UInt64(value.magnitude).quotientAndRemainder(dividingBy: scale)
  guard fraction != 0 else { return "\(sign)\(whole)" }
  var decimals = String(fraction + scale).dropFirst()
  while decimals.hasSuffix("0") { decimals.removeLast() }
  return "\(sign)\(whole).\(decimals)"
}

/// Formats a number whose last `places` digits are decimals, and keeps them all: 2,500 with three places is
/// `2.500`.
public func fixedPointText(_ value: some BinaryInteger, places: Int) -> String {
  let digits = zeroPadded(value.magnitude, to: places + 1)
  return "\(value < 0 ? "-" : "")\(digits.dropLast(places)).\(digits.suffix(places))"
}

/// Formats a count with commas, such as `12,400`.
public func groupedText(_ count: Int) -> String {
  count < 1_000 ? String(count) : groupedText(count / 1_000) + "," + zeroPadded(count % 1_000, to: 3)
}

/// Formats a number with enough leading zeros to have `length` digits.
public func zeroPadded(_ number: some BinaryInteger, to length: Int) -> String {
  let digits = String(number)
  return String(repeating: "0", count: max(0, length - digits.utf8.count)) + digits
}

/// Formats a number with at most two decimal places, such as `27.81` or `12`. A number that would round to
/// zero gets as many places as it takes to show a digit: `0.004`.
public func roundedText(_ number: Double) -> String {
  guard number.magnitude < 1e12 else { return number.description }
  var scale = 100.0
  while number != 0, (number * scale).rounded() == 0, scale < 1e18 { scale *= 10 }
  return fixedPointText(Int64((number * scale).rounded()), scale: UInt64(scale))
}

/// Formats parts per million as an exact percentage with up to four decimal places: `1%`, `0.25%`.
public func percentText(ppm: Int) -> String { fixedPointText(ppm, scale: 10_000) + "%" }

/// A measured share in whole percent, such as `87%`.
///
/// It's rounded down, so only everything is `100%`, and only nothing is `0%`: a tiny share is `<1%`.
public struct Percentage: Equatable, Sendable, CustomStringConvertible {
  /// The percentage, rounded down.
  public let whole: Int
  private let isZero: Bool

  /// Creates the share that `part` has of `total`. A share of nothing is zero.
  public init(_ part: Int, of total: Int) {
    whole = total == 0 ? 0 : part * 100 / total
    isZero = part == 0 || total == 0
  }

  /// Creates a share from a fraction between 0 and 1.
  public init(fraction: Double) {
    // In floating point, 0.29 * 100 is just under 29.
    whole = Int(fraction * 100 + 1e-9)
    isZero = fraction <= 0
  }

  /// The percentage to plot. `<1%` counts as 0.1, so that a chart can tell it from zero.
  public var approximation: Double { whole == 0 && !isZero ? 0.1 : Double(whole) }

  /// The number without its percent sign.
  public var number: String { whole == 0 && !isZero ? "<1" : String(whole) }

  public var description: String { number + "%" }
}
