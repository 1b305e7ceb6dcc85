import Engine

/// A time axis with one lane for each node, which compares the nodes' clocks and activities with true time.
public struct TimeRuler: Figure {
  /// The unit in which clock readings and the axis are labeled.
  public enum Unit: Sendable {
    case milliseconds, seconds

    public var symbol: String { self == .seconds ? "s" : "ms" }

    /// Formats a clock reading without its unit: `110` or `110.5` in milliseconds, and `2.202` in seconds.
    public func text(_ time: Instant) -> String {
      self == .seconds ? timestampText(time) : millisecondsText(time.microseconds / 100 * 100)
    }
  }

  /// A timestamp that matters to every lane, drawn as a vertical line.
  public struct Guide: Sendable {
    public var stamp: Instant
    public var label: Caption
    public var knownTo: [NodeID]

    public init(at stamp: Instant, _ label: Caption, knownTo: [NodeID]) {
      self.stamp = stamp
      self.label = label
      self.knownTo = knownTo
    }
  }

  /// A message, drawn as a line from the moment it was sent to the moment it arrives.
  public struct Arrow: Sendable {
    public var transit: Transit
    public var label: Caption?
    public var state: State

    public init(_ transit: Transit, _ label: Caption? = nil, state: State = .muted) {
      self.transit = transit
      self.label = label
      self.state = state
    }
  }

  /// A symbol that the legend explains.
  public enum LegendEntry: Sendable {
    case clock
    case bounds(String)
    case mark(Mark.Symbol, String, State = .normal)
    case period(Period.Texture, String, State = .normal)
  }

  public private(set) var now: Instant
  public let unit: Unit

  /// The stretches of time on the axis, oldest first. The last one contains `now`.
  public private(set) var windows: [ClosedRange<Instant>]

  public var lanes: [Lane]

  /// Most important first.
  public var guides: [Guide] = []

  public var arrows: [Arrow] = []

  /// Most important first.
  public var legend: [LegendEntry] = []

  /// Whether messages take too little time to show on the axis. If so, the latest events stay a little to the
  /// left of the line that marks the present, and labels go on the same row as their events.
  public var hasInstantMessages = false

  /// The ruler that a node's view starts from, if this one's windows or lanes depend on something that the
  /// node can't know.
  public var ownRulers: [NodeID: TimeRuler] = [:]

  /// Whether the ruler only adds the recent past to another figure, which shows the links and the messages.
  public private(set) var isCompanion = false

  /// The node whose clock the axis shows, or nil if it shows true time.
  public private(set) var viewpoint: NodeID?

  /// Creates a ruler. Every node or client without a lane gets an empty one, and each lane gets the periods
  /// in which its node was frozen or down.
  ///
  /// - Parameters:
  ///   - window: The stretch of time around the present.
  ///   - earlier: Another stretch to keep in view. If it's long ago, the axis has a break between the two.
  public init(
    of world: some World, in unit: Unit, window: ClosedRange<Instant>,
    keeping earlier: ClosedRange<Instant>? = nil, lanes: [Lane]
  ) {
    now = world.now
    self.unit = unit
    windows = Self.windows(window, keeping: earlier)
    let others = world.roster.ids.filter { id in !lanes.contains { $0.node == id } }
    let outages = world.outages()
    self.lanes = (lanes + others.map { Lane(Card($0), isMinor: true) }).map { lane in
      var lane = lane
      lane.outages = outages.filter { $0.node == lane.node }
      lane.clockError = world.node(lane.node).clockError
      return lane
    }
  }

  /// Creates a ruler that shows the recent past of some nodes below another figure.
  ///
  /// - Parameter length: The most time that the axis covers.
  public init(accompanying world: some World, length: Duration, lanes: [Lane]) {
    let window = Self.window(endingAt: world.now + length / 8, length: min(length, .seconds(2))...length)
    self.init(of: world, in: .seconds, window: window, lanes: lanes)
    self.lanes.removeAll(where: \.isMinor)
    isCompanion = true
  }

  private static func windows(_ present: ClosedRange<Instant>, keeping earlier: ClosedRange<Instant>?)
    -> [ClosedRange<Instant>]
  {
    guard let earlier else { return [present] }
    if present.lowerBound - earlier.upperBound > present.length / 2 { return [earlier, present] }
    return [min(earlier.lowerBound, present.lowerBound)...max(earlier.upperBound, present.upperBound)]
  }

  /// Returns a window that starts at zero and grows with `end`, and scrolls once it reaches its full length.
  public static func window(endingAt end: Instant, length: ClosedRange<Duration>) -> ClosedRange<Instant> {
    max(.zero, end - length.upperBound)...max(end, .zero + length.lowerBound)
  }

  /// A node can't know the true time, so its view is measured by its own clock.
  public func seen(by viewpoint: NodeID) -> TimeRuler {
    if let own = ownRulers[viewpoint] { return own.seen(by: viewpoint) }
    let error = lanes.first { $0.node == viewpoint }?.clockError ?? .zero
    var ruler = self
    ruler.viewpoint = viewpoint
    ruler.ownRulers = [:]
    ruler.now = now + error
    ruler.windows = windows.map { $0.lowerBound + error...$0.upperBound + error }
    // A companion judges the past in hindsight.
    ruler.lanes = isCompanion ? [] : lanes.map { $0.seen(by: viewpoint, whoseClockIsAheadBy: error) }
    ruler.guides = guides.filter { $0.knownTo.contains(viewpoint) }
    for index in ruler.guides.indices { ruler.guides[index].label.state = .normal }
    ruler.arrows = []
    // An entry for a period that only other nodes have would give it away.
    let textures = ruler.lanes.flatMap(\.periods).map(\.texture)
    ruler.legend = legend.filter { entry in
      if case .period(let texture, _, _) = entry { textures.contains(texture) } else { true }
    }
    return ruler
  }

  public func sentences(in world: any NodeSource) -> [String] {
    guard !isCompanion else { return [] }
    return lanes.flatMap { sentences(about: $0, in: world) }
      + guides.map { "On the time axis: \($0.label.text)." }
  }

  private func sentences(about lane: Lane, in world: any NodeSource) -> [String] {
    let name = world.roster.name(lane.node)
    var sentences = lane.card.sentence(in: world).map { [$0] } ?? []
    if let clock = lane.clock {
      let bound = clock.uncertainty.map { ", give or take \(abbreviated($0))" } ?? ""
      let error = viewpoint == nil ? " (\(lane.clockError.clockErrorText))" : ""
      sentences.append(
        "\(name)'s clock reads \(unit.text(now + lane.clockError)) \(unit.symbol)\(bound)\(error).")
    }
    let recent =
      lane.periods.suffix(2).compactMap { period in
        period.label.map { "\($0.text) from \(unit.text(period.start)) \(unit.symbol)" }
      } + lane.marks.compactMap(\.label?.text).suffix(2)
    if !recent.isEmpty { sentences.append("Recently on \(name): \(recent.joined(separator: "; ")).") }
    if let remark = lane.remark { sentences.append("\(name): \(remark.text).") }
    return sentences
  }
}

extension ClosedRange<Instant> {
  public var length: Duration { upperBound - lowerBound }

  /// Creates the range that covers all of `times` with a margin at each end. Returns nil if there are none.
  public init?(covering times: [Instant], margin: Duration) {
    guard let first = times.min(), let last = times.max() else { return nil }
    self = first - margin...last + margin
  }
}

extension Duration {
  /// The duration without its sign.
  public var magnitude: Duration { self < .zero ? .zero - self : self }

  /// The duration as a clock's error: `4 ms fast`, `1.2 s slow` or `exact`.
  public var clockErrorText: String {
    if self == .zero { return "exact" }
    return "\(clockErrorSize) \(self > .zero ? "fast" : "slow")"
  }

  /// The duration as a clock's offset: `+4 ms`, `-1.2 s` or `exact`.
  public var clockOffsetText: String {
    if self == .zero { return "exact" }
    return (self > .zero ? "+" : "-") + clockErrorSize
  }

  /// Seconds go to the nearest tenth. Otherwise a clock that started 7 ms fast and was set back by 10 s would
  /// be 9.9 s slow.
  private var clockErrorSize: String {
    guard magnitude >= .seconds(1) else { return abbreviated(magnitude) }
    let tenths = (magnitude.inMicroseconds + 50_000) / 100_000
    return abbreviated(Duration.milliseconds(tenths * 100))
  }
}
