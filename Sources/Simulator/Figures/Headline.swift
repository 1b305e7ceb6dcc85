import Engine

/// A number that says how a system is doing, such as its p99 latency.
public struct Headline: Equatable, Identifiable, Sendable {
  /// Identifies what's measured from one moment to the next: the label, in the singular if it has one.
  public let id: String

  /// The measurement, or nil if it's unknown.
  public private(set) var value: Quantity?

  /// What follows the number, such as `s`, `%` or `of 5`. It stays when the value becomes unknown.
  public let unit: String

  /// What's measured, in lowercase, worded to follow the number and its unit: `uncommitted writes`.
  public var label: String

  /// Some context, such as `p50 is 28 ms`. It's the first thing to go on a narrow screen.
  public var detail: String

  public var state: State

  /// The node that knows this number by itself, or nil if it takes a global view.
  public var knownTo: NodeID?

  /// How long a sample counts as recent.
  public static let maxSampleAge = Duration.seconds(3)

  /// Creates a headline whose label doesn't depend on its value.
  public init(
    _ value: Quantity?, _ label: String, detail: String = "", state: State = .normal, knownTo: NodeID? = nil
  ) {
    id = label
    unit = value?.unit ?? ""
    self.value = value
    self.label = label
    self.detail = detail
    self.state = state
    self.knownTo = knownTo
  }

  /// Creates a headline whose label agrees with a count, such as `2 seats sold twice`.
  ///
  /// - Parameters:
  ///   - noun: What's counted, in the singular: `seat`.
  ///   - plural: The noun's plural, if it's irregular.
  ///   - ending: The rest of the label, which doesn't depend on the count: `sold twice`.
  public init(
    count: Int, _ noun: String, plural: String? = nil, _ ending: String = "", detail: String = "",
    state: State = .normal, knownTo: NodeID? = nil
  ) {
    let suffix = ending.isEmpty ? "" : " " + ending
    self.init(.count(count), noun + suffix, detail: detail, state: state, knownTo: knownTo)
    label = inflected(noun, plural: plural, for: count) + suffix
  }

  /// Whether the headline has no number to show.
  public var isUnknown: Bool { value == nil }

  /// The number to plot, or nil if it's unknown.
  public var number: Double? { value?.number }

  /// The number as it's written, such as `1.6`, or dashes. A question mark would look like the help key.
  public var numeral: String { value?.numeral ?? "--" }

  /// The number with its unit: `1.6 s`, `87%`.
  public var valueText: String { unit.isEmpty || unit == "%" ? numeral + unit : "\(numeral) \(unit)" }

  /// The whole headline, for plain mode.
  public var sentence: String {
    // A screen reader would skip the dashes.
    let percentSign = unit == "%" ? "% " : ""
    let statement = value == nil ? "Unknown: \(percentSign)\(label)" : "\(valueText) \(label)"
    return "\(statement)\(detail.isEmpty ? "" : " (\(detail))")."
  }

  /// Returns the headline with dashes for its number, and `reason` for its detail.
  public func unknown(_ reason: String) -> Headline {
    var headline = self
    headline.value = nil
    headline.detail = reason
    headline.state = .muted
    return headline
  }

  /// Returns the headline if its newest sample is recent, and otherwise one that says that there are none.
  ///
  /// Every rate, share and latency needs this, or it keeps its last value when the traffic stops.
  ///
  /// - Parameter time: The true time of the newest sample, or nil if there hasn't been one.
  public func sampled(at time: Instant?, now: Instant, maxAge: Duration = maxSampleAge) -> Headline {
    time.map { now - $0 <= maxAge } == true ? self : unsampled(since: time)
  }

  /// Returns the headline without its number, for lack of samples since `time`, or ever if that's nil.
  public func unsampled(since time: Instant?) -> Headline {
    unknown(time == nil ? "no samples yet" : "no recent samples")
  }
}
