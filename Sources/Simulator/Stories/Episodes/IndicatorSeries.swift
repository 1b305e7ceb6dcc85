import Engine
import Figures

/// The history of one indicator, such as failed requests or downtime, which gives the cost of any span of
/// a run. A reading is only kept if something has changed. What it holds depends on the indicator's kind:
///
///     kind              a reading holds                     the cost of a span is
///     requests          1 for a request that counts         the sum
///     slowestRequest    the request's latency               the maximum
///     counter, losses   the change in some running totals   the sum
///     peak              the current level                   the maximum
///     outcome           the current level                   the last reading
///     time              the names of whatever is affected   how long anything was affected
///
/// A `counter` only grows, unless it's reset. `losses` can also fall, when missing things turn up again. An
/// indicator's `noise` is the most that it comes to in a healthy run.
struct IndicatorSeries: Sendable {
  private struct Reading {
    let time: Instant
    /// The index of the latest trace record at that time.
    let record: Int
    /// The number in the table above. Durations are in microseconds.
    var amount = 0
    /// The totals or levels that `amount` was computed from.
    var values: [Int] = []
    /// For a `time` indicator, the names of whatever is affected.
    var subjects: [String] = []
    var request: (number: Int, sent: Instant)?
  }

  /// A sum counts as ongoing if it grew this close to the end of the span.
  private static let ongoingWindow = Duration.seconds(1)

  let schema: IndicatorSchema
  private var readings: [Reading] = []
  private var longestRequest = Duration.zero

  init(schema: IndicatorSchema) { self.schema = schema }

  private var addsUpChanges: Bool { schema.kind == .counter || schema.kind == .losses }

  /// For a `time` indicator, whatever was affected at the last reading.
  var subjects: [String] { readings.last?.subjects ?? [] }

  mutating func add(subjects newSubjects: [String], in world: any World) {
    guard newSubjects != subjects else { return }
    readings.append(Reading(time: world.now, record: world.traceCount - 1, subjects: newSubjects))
  }

  var readingCount: Int { readings.count }

  mutating func add(values: [Int], in world: any World) {
    let previous = readings.last?.values ?? []
    // An empty array means that the values are unknown for now, and not that they're zero.
    guard values != previous, !values.isEmpty else { return }
    let increases = values.enumerated().map { index, value in
      let old = index < previous.count ? previous[index] : 0
      // A counter that goes from 50 to 3 was reset to 0, and has grown by 3 since.
      let wasReset = value < old && schema.kind == .counter
      return wasReset ? value : value - old
    }
    let amount = (addsUpChanges ? increases : values).reduce(0, +)
    readings.append(Reading(time: world.now, record: world.traceCount - 1, amount: amount, values: values))
  }

  mutating func add(_ request: Operation) {
    guard let end = request.returned, let record = request.endTraceIndex else { return }
    longestRequest = max(longestRequest, end - request.invoked)
    let amount = schema.isDuration ? Int((end - request.invoked).inMicroseconds) : 1
    readings.append(
      Reading(time: end, record: record, amount: amount, request: (request.number, request.invoked)))
  }

  /// Drops the readings that came after a time or a trace record.
  mutating func forget(after time: Instant, record: Int) {
    let end = readings.partitioningIndex { $0.time > time || $0.record > record }
    // Even removing an empty range would trigger a copy-on-write of the array.
    if end < readings.count { readings.removeSubrange(end...) }
  }

  /// Returns the cost of a span. A request counts if it was open at any time in it, whenever it ended.
  func cost(over span: ClosedRange<Instant>) -> Cost {
    let readings = readings(over: span)
    let endsInHarm = readings.last.map(showsHarm) ?? false
    var cost = Cost()
    switch schema.kind {
    case .requests, .counter, .losses:
      cost.count = max(0, readings.reduce(0) { $0 + $1.amount })
      cost.requests = readings.compactMap(\.request?.number)
      cost.isOngoing = readings.contains { reading in
        let time = reading.request?.sent ?? reading.time
        return reading.amount > 0 && span.upperBound - time < Self.ongoingWindow
      }
    case .slowestRequest, .peak:
      cost.count = readings.map(\.amount).max() ?? 0
      cost.isOngoing = schema.kind == .peak && endsInHarm
    case .outcome:
      cost.count = readings.last?.amount ?? 0
      // A reading at the very end means that the value was still changing.
      cost.isOngoing = readings.last?.time == span.upperBound
    case .time:
      cost.count = timeInHarm(of: readings, over: span)
      cost.subjects = readings.flatMap(\.subjects).uniqued()
      cost.isOngoing = endsInHarm
    }
    return cost
  }

  /// Returns the cost of a span or, since peaks don't add up, for how long a level was above its noise.
  func extent(over span: ClosedRange<Instant>) -> Int {
    schema.kind == .peak ? timeInHarm(of: readings(over: span), over: span) : cost(over: span).count
  }

  /// Returns microseconds. Each reading holds until the next one.
  private func timeInHarm(of readings: [Reading], over span: ClosedRange<Instant>) -> Int {
    let ends = readings.dropFirst().map(\.time) + [span.upperBound]
    return zip(readings, ends).filter { showsHarm($0.0) }.reduce(0) { total, period in
      total + Int((period.1 - max(period.0.time, span.lowerBound)).inMicroseconds)
    }
  }

  /// Returns the last moment of a span at which there was harm, or nil if there was none.
  func lastHarm(in span: ClosedRange<Instant>) -> Instant? {
    let readings = readings(over: span)
    guard let index = readings.lastIndex(where: showsHarm) else { return nil }
    let lastsUntilNextReading = schema.kind == .time || schema.kind == .peak
    guard lastsUntilNextReading else { return min(readings[index].time, span.upperBound) }
    return index + 1 < readings.count ? readings[index + 1].time : span.upperBound
  }

  /// For a `time` indicator, returns the lengths of the completed periods with and without harm, which
  /// alternate, starting with the first harm.
  func stateLengths(over span: ClosedRange<Instant>) -> [Duration] {
    guard schema.kind == .time else { return [] }
    var transitions: [Instant] = []
    var isHarmed = false
    for reading in readings(over: span) where showsHarm(reading) != isHarmed {
      transitions.append(reading.time)
      isHarmed.toggle()
    }
    return zip(transitions, transitions.dropFirst()).map { start, end in end - start }
  }

  private func showsHarm(_ reading: Reading) -> Bool {
    switch schema.kind {
    case .time: !reading.subjects.isEmpty
    case .peak, .slowestRequest: reading.amount > schema.noise
    case .requests, .counter, .losses, .outcome: reading.amount > 0
    }
  }

  private func readings(over span: ClosedRange<Instant>) -> [Reading] {
    let start = readings.partitioningIndex { $0.time >= span.lowerBound }
    if schema.readsRequests {
      // A request is recorded when it ends, so look past the span for those that were still open.
      let end = readings.partitioningIndex { $0.time > span.upperBound + longestRequest }
      return readings[start..<end].filter { ($0.request?.sent ?? .zero) <= span.upperBound }
    }
    let end = readings.partitioningIndex { $0.time > span.upperBound }
    if addsUpChanges { return Array(readings[start..<end]) }
    // A level holds until it changes, so the reading before the span counts too.
    return Array(readings[max(0, start - 1)..<end])
  }
}

extension IndicatorSchema {
  /// Returns whether one cost is significantly higher than another, since any two runs differ a little.
  func isWorse(_ cost: Cost, than other: Cost) -> Bool {
    let excess = cost.count - other.count
    let isOver20PercentHigher = excess > other.count / 5
    switch kind {
    case .outcome: return excess > noise
    case .peak, .slowestRequest:
      let isOver50PercentHigher = excess * 2 > other.count
      return cost.count > noise && isOver50PercentHigher
    case .time: return excess > noise && isOver20PercentHigher
    case .requests, .counter, .losses:
      guard excess > noise, isOver20PercentHigher else { return false }
      // Two counts of about n random events typically differ by √(2n), so the excess has to be larger. For
      // example, against 8 failures, it takes more than 4 extra. Both sides are squared here.
      return excess * excess > 2 * other.count
    }
  }

  /// Returns a cost as it's shown in a table, with a plus sign if it hadn't stopped growing.
  package func text(of cost: Cost, ifGrowing suffix: String = "+") -> String {
    let amount = isDuration && cost.count > 0 ? abbreviated(cost.duration) : String(cost.count)
    return amount + (isStillGrowing(cost) ? suffix : "")
  }

  func isStillGrowing(_ cost: Cost) -> Bool { cost.isOngoing && kind != .peak && cost.count > noise }
}
