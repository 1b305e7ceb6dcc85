import Engine
import Figures
import Sessions

/// The readings of a run's indicators, from which the cost of any span can be worked out.
struct Measurements: Sendable {
  private var series: [IndicatorSeries]

  // The indices of the indicators that are read in each way. Sorting them out at every sample would add up.
  private let timed: [Int]
  private let ofRequests: [Int]
  private let ofValues: [Int]

  init(of world: any World) {
    let indicators = world.narrated?.indicators ?? []
    series = indicators.map { IndicatorSeries(schema: $0) }
    timed = indicators.indices.filter { indicators[$0].kind == .time }
    ofRequests = indicators.indices.filter { indicators[$0].readsRequests }
    ofValues = indicators.indices.filter { indicators[$0].kind != .time && !indicators[$0].readsRequests }
  }

  var indicators: [IndicatorSchema] { series.map(\.schema) }

  /// It grows whenever an indicator changes.
  var readingCount: Int { series.reduce(0) { $0 + $1.readingCount } }

  var timesStates: Bool { !timed.isEmpty }

  /// Returns whether a timed state kept coming and going so fast that some of it may have been missed.
  func flickers(_ index: Int, over span: ClosedRange<Instant>, sampledEvery interval: Duration) -> Bool {
    let lengths = series[index].stateLengths(over: span)
    return lengths.count > 2 && lengths.contains { $0 < interval }
  }

  /// Returns the cost of a span by each indicator.
  func costs(over span: ClosedRange<Instant>) -> [Cost] { series.map { $0.cost(over: span) } }

  /// Returns how much harm a span had, in units that add up over time.
  func extent(ofHarm indicator: Int, over span: ClosedRange<Instant>) -> Int {
    series[indicator].extent(over: span)
  }

  /// Returns the last moment of a span at which any indicator showed harm, or nil if none did.
  func lastHarm(in span: ClosedRange<Instant>) -> Instant? {
    series.compactMap { $0.lastHarm(in: span) }.max()
  }

  // MARK: Reading

  /// Returns whether something has entered or left a state that's being timed, since the last reading.
  func hasNewState(in world: any World) -> Bool {
    guard let narrated = world.narrated else { return false }
    let isCalm = narrated.isCalm
    return timed.contains { series[$0].subjects != (isCalm ? [] : narrated.subjects(ofIndicator: $0)) }
  }

  /// Reads the indicators of time.
  mutating func readStates(in world: any World) {
    guard let narrated = world.narrated else { return }
    for index in timed {
      series[index].add(subjects: narrated.subjects(ofIndicator: index), in: world)
    }
  }

  /// Goes over an interval again in small steps, to see when a state changed.
  mutating func findChanges(after start: WorldDriver, _ commands: [Timed<Command>], within length: Duration) {
    let stepCount: Int = 20
    var driver = start
    for step in 1..<stepCount {
      driver.run(commands, to: Position(start.world.now + length * step / stepCount))
      readStates(in: driver.world)
    }
  }

  /// Reads the other indicators, including the requests that have ended since a trace record.
  mutating func readNumbers(in world: any World, since record: Int) {
    let notable = ofRequests.isEmpty ? [] : world.notableRecords(in: record..<world.traceCount)
    guard !notable.isEmpty || !ofValues.isEmpty, let narrated = world.narrated else { return }
    for index in ofValues { series[index].add(values: narrated.values(ofIndicator: index), in: world) }
    for record in notable {
      guard let request = world.operationNumber(endingAt: record).map(world.operation) else { continue }
      for index in ofRequests where narrated.indicator(index, counts: request) { series[index].add(request) }
    }
  }

  // MARK: Going back

  mutating func forget(after time: Instant, record: Int = .max) {
    for index in series.indices { series[index].forget(after: time, record: record) }
  }

  /// Returns what's known at a moment, which may lie between two samples.
  func known(in world: any World) -> Measurements {
    var known = self
    known.forget(after: world.now, record: world.traceCount - 1)
    known.readStates(in: world)
    known.readNumbers(in: world, since: world.traceCount)
    return known
  }
}
