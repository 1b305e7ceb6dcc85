import Engine
import Figures

/// The readings of one indicator. A reading is only kept if something has changed.
struct IndicatorSeries: Sendable {
  private struct Reading {
    let time: Instant
    /// The index of the latest trace record at that time.
    let record: Int
    /// A total's change, a request's share of the cost, or else the current level.
    var amount = 0
    var values: [Int] = []
    var subjects: [String] = []
    var request: (number: Int, sent: Instant)?
  }

  /// A count that has grown within this long is still growing.
  private static let recentPast = Duration.seconds(1)

  let schema: IndicatorSchema
  private var readings: [Reading] = []
  private var longestRequest = Duration.zero

  init(schema: IndicatorSchema) { self.schema = schema }

  private var addsUpChanges: Bool { schema.kind == .counter || schema.kind == .losses }

  /// Whatever was in the state that's being timed, at the last reading.
  var subjects: [String] { readings.last?.subjects ?? [] }

  mutating func add(subjects newSubjects: [String], in world: any World) {
    guard newSubjects != subjects else { return }
    readings.append(Reading(time: world.now, record: world.traceCount - 1, subjects: newSubjects))
  }

  var readingCount: Int { readings.count }

  mutating func add(values: [Int], in world: any World) {
    let previous = readings.last?.values ?? []
    // A counter has no totals while they can't be known.
    guard values != previous, !values.isEmpty else { return }
    let increases = values.enumerated().map { index, value in
      let old = index < previous.count ? previous[index] : 0
      let hasRestarted = value < old && schema.kind == .counter
      return hasRestarted ? value : value - old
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

  mutating func forget(after time: Instant, record: Int) {
    let end = readings.partitioningIndex { $0.time > time || $0.record > record }
    // Removing nothing would still copy the readings.
    if end < readings.count { readings.removeSubrange(end...) }
  }

  /// Returns the cost of a span. A request counts if it was open at any time in it, whenever it ended.
  func cost(over span: ClosedRange<Instant>) -> Cost {
    let readings = readings(over: span)
    var cost = Cost()
    switch schema.kind {
    case .requests, .counter, .losses:
      cost.count = max(0, readings.reduce(0) { $0 + $1.amount })
      cost.requests = readings.compactMap(\.request?.number)
      cost.isOngoing = readings.contains {
        $0.amount > 0 && span.upperBound - ($0.request?.sent ?? $0.time) < Self.recentPast
      }
    case .slowestRequest, .peak:
      cost.count = readings.map(\.amount).max() ?? 0
      cost.isOngoing = schema.kind == .peak && readings.last.map(showsHarm) == true
    case .outcome:
      cost.count = readings.last?.amount ?? 0
      cost.isOngoing = readings.last?.time == span.upperBound
    case .time:
      let ends = readings.dropFirst().map(\.time) + [span.upperBound]
      for (reading, end) in zip(readings, ends) where showsHarm(reading) {
        cost.count += Int((end - max(reading.time, span.lowerBound)).inMicroseconds)
      }
      cost.subjects = readings.flatMap(\.subjects).uniqued()
      cost.isOngoing = readings.last.map(showsHarm) == true
    }
    return cost
  }

  /// Returns the last moment of a span at which there was harm, or nil if there was none.
  func lastHarm(in span: ClosedRange<Instant>) -> Instant? {
    let readings = readings(over: span)
    guard let index = readings.lastIndex(where: showsHarm) else { return nil }
    guard schema.kind == .time || schema.kind == .peak else {
      return min(readings[index].time, span.upperBound)
    }
    return index + 1 < readings.count ? readings[index + 1].time : span.upperBound
  }

  /// Returns the time from each start or end of a timed state to the next.
  func stateLengths(over span: ClosedRange<Instant>) -> [Duration] {
    guard schema.kind == .time else { return [] }
    let readings = readings(over: span)
    let changes = zip([false] + readings.map(showsHarm), readings).filter { $0 != showsHarm($1) }.map(
      \.1.time)
    return zip(changes, changes.dropFirst()).map { $1 - $0 }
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
      let end = readings.partitioningIndex { $0.time > span.upperBound + longestRequest }
      return readings[start..<end].filter { $0.request?.sent ?? .zero <= span.upperBound }
    }
    let end = readings.partitioningIndex { $0.time > span.upperBound }
    // A level holds until it changes, so the reading before the span counts too.
    return Array(readings[(addsUpChanges ? start : max(0, start - 1))..<end])
  }
}

extension IndicatorSchema {
  /// Returns whether one cost is higher than another by more than a change of timing would explain.
  func isWorse(_ cost: Cost, than other: Cost) -> Bool {
    let excess = cost.count - other.count
    switch kind {
    case .outcome: return excess > noise
    case .peak, .slowestRequest: return cost.count > noise && excess * 2 > other.count
    case .time: return excess > max(noise, other.count / 5)
    // A count of random events varies by about its square root.
    case .requests, .counter, .losses:
      return excess > max(noise, other.count / 5) && excess * excess > other.count * 2
    }
  }

  /// Returns a cost as it's shown in a table, with a plus sign if it hadn't stopped growing.
  package func text(of cost: Cost) -> String {
    let amount = isDuration && cost.count > 0 ? abbreviated(cost.duration) : String(cost.count)
    return amount + (isStillGrowing(cost) ? "+" : "")
  }

  func isStillGrowing(_ cost: Cost) -> Bool { cost.isOngoing && kind != .peak && cost.count > noise }
}
