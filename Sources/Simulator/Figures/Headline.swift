import Engine

/// A number that says how a system is doing, such as its p99 latency.
public struct Headline: Equatable, Sendable {
  /// The number, such as `1.6`. Digits, a point and a minus sign are drawn large if there's room.
  public var value: String

  /// What follows the number, such as `s`, `%` or `of 5`.
  public var unit: String

  /// What's measured, in lowercase, worded to follow the number and its unit: `uncommitted writes`.
  public var label: String

  /// Some context, such as `p50 is 28 ms`. It's the first thing to go on a narrow screen.
  public var detail: String

  public var state: State

  /// The node that knows this number by itself, or nil if it takes a global view.
  public var knownTo: NodeID?

  public init(
    _ value: String, unit: String = "", _ label: String, detail: String = "", state: State = .normal,
    knownTo: NodeID? = nil
  ) {
    self.value = value
    self.unit = unit
    self.label = label
    self.detail = detail
    self.state = state
    self.knownTo = knownTo
  }

  /// The number with its unit: `1.6 s`, `87%`.
  public var quantity: String { unit.isEmpty || unit == "%" ? value + unit : "\(value) \(unit)" }

  var sentence: String { "\(quantity) \(label)\(detail.isEmpty ? "" : " (\(detail))")." }
}

extension Headline {
  /// Creates a headline for a count of things, such as `2 seats sold twice`.
  ///
  /// - Parameters:
  ///   - noun: What's counted, in the singular: `seat`.
  ///   - ending: The rest of the label, which doesn't depend on the count: `sold twice`.
  public init(
    count: Int, _ noun: String, _ ending: String = "", detail: String = "", state: State = .normal,
    knownTo: NodeID? = nil
  ) {
    let label = inflected(noun, for: count) + (ending.isEmpty ? "" : " " + ending)
    self.init("\(count)", label, detail: detail, state: state, knownTo: knownTo)
  }

  /// Creates a headline for a share, such as `87% of requests succeed`.
  public init(
    _ share: Percentage, _ label: String, detail: String = "", state: State = .normal, knownTo: NodeID? = nil
  ) {
    self.init(share.number, unit: "%", label, detail: detail, state: state, knownTo: knownTo)
  }

  /// Creates a headline for a duration, in the most readable unit.
  public init(_ duration: Duration, _ label: String, detail: String = "", state: State = .normal) {
    let words = abbreviated(duration).split(separator: " ").map(String.init)
    self.init(words[0], unit: words[1], label, detail: detail, state: state)
  }
}

extension Headline {
  private static let unknownValue = "?"

  /// How long a sample counts as recent.
  public static let maxSampleAge = Duration.seconds(3)

  /// Whether the headline has no number to show.
  public var isUnknown: Bool { value == Self.unknownValue }

  /// Returns the headline with a question mark for its number, and `reason` for its detail.
  public func unknown(_ reason: String) -> Headline {
    Headline(Self.unknownValue, unit: unit, label, detail: reason, state: .muted, knownTo: knownTo)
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
