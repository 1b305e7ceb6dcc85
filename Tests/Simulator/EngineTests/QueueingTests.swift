import Engine
import Sampling
import Sessions
import Testing

/// Checks simulated queues against exact results from queueing theory.
///
/// The engine must match Lindley's recursion to the microsecond. The recursion is then compared with the
/// theory, using far more jobs than the engine could simulate in a short test.
///
/// Source: Kleinrock, "Queueing Systems" (1975), for M/M/1, M/M/c (Erlang's C formula) and M/D/1 (Pollaczek
/// and Khinchine); Little, "A Proof for the Queuing Formula L = lambda W" (1961).
@Suite struct QueueingTests {
  /// The theoretical results for a queue with a mean service time of one second, and their sampling errors.
  struct QueueModel: Sendable, CustomTestStringConvertible {
    enum Measure: Sendable { case sojourn, wait }
    let testDescription: String
    let station: Station
    let measure: Measure

    /// The exact mean in seconds, and the standard error of an estimate from three runs.
    let mean: (exact: Double, error: Double)

    /// The exact fraction of jobs that take at most `seconds`, and its standard error.
    let fractions: [(seconds: Double, exact: Double, error: Double)]
  }

  // Consecutive jobs see the same backlog, so the errors are much larger than for independent samples. They
  // were measured as deviations from the exact value over 4,000 repetitions of three runs.
  static let models = [
    QueueModel(
      testDescription: "M/M/1 at 0.5", station: Station(meanInterarrivalTime: .seconds(2), jobs: 2_000),
      measure: .sojourn,
      mean: (2, 0.0755), fractions: [(5.9915, 0.95, 0.0076), (9.2103, 0.99, 0.0037)]),
    QueueModel(
      testDescription: "M/M/1 at 0.8",
      station: Station(meanInterarrivalTime: .microseconds(1_250_000), jobs: 3_500),
      measure: .sojourn, mean: (5, 0.425), fractions: [(14.9787, 0.95, 0.0171), (23.0259, 0.99, 0.0082)]),
    QueueModel(
      testDescription: "M/M/1 at 0.9",
      station: Station(meanInterarrivalTime: .microseconds(1_111_111), jobs: 7_000),
      measure: .sojourn, mean: (10, 1.27), fractions: [(29.9573, 0.95, 0.0254), (46.0517, 0.99, 0.0118)]),
    QueueModel(
      testDescription: "M/M/2 at 0.8",
      station: Station(meanInterarrivalTime: .microseconds(625_000), servers: 2, jobs: 3_500), measure: .wait,
      mean: (1.7778, 0.207), fractions: [(0, 1 - 0.7111, 0.0161)]),
    QueueModel(
      testDescription: "M/M/5 at 0.8",
      station: Station(meanInterarrivalTime: .microseconds(250_000), servers: 5, jobs: 3_500), measure: .wait,
      mean: (0.5541, 0.0787), fractions: [(0, 1 - 0.5541, 0.0228)]),
    QueueModel(
      testDescription: "M/D/1 at 0.8",
      station: Station(
        meanInterarrivalTime: .microseconds(1_250_000), hasConstantServiceTime: true, jobs: 3_500),
      measure: .wait,
      mean: (2, 0.151), fractions: [(0, 0.2, 0.0089)]),
  ]

  /// Accumulates job times in microseconds, and counts how many fall within each of the model's thresholds.
  struct Tally {
    let model: QueueModel
    var jobs = 0
    var sum: Int64 = 0
    private let limits: [Int64]
    private(set) var countsWithinLimits: [Int]

    init(_ model: QueueModel) {
      self.model = model
      limits = model.fractions.map { Int64($0.seconds * 1_000_000) }
      countsWithinLimits = model.fractions.map { _ in 0 }
    }

    mutating func add(arrival: Int64, work: Int64, departure: Int64) {
      let time = model.measure == .sojourn ? departure - arrival : departure - arrival - work
      jobs += 1
      sum += time
      for index in limits.indices where time <= limits[index] { countsWithinLimits[index] += 1 }
    }

    /// Expects the results to match the theory to within `tolerance` standard errors.
    func expectMatchesTheory(within tolerance: Double) {
      let mean = Double(sum) / Double(jobs) / 1_000_000
      #expect(abs(mean - model.mean.exact) < tolerance * model.mean.error, "mean \(mean) s over \(jobs) jobs")
      for (expected, count) in zip(model.fractions, countsWithinLimits) {
        let fraction = Double(count) / Double(jobs)
        #expect(
          abs(fraction - expected.exact) < tolerance * expected.error,
          "\(fraction) of \(jobs) jobs within \(expected.seconds) s")
      }
    }
  }

  /// Computes departure times with the recursion of Lindley (1952) and Kiefer and Wolfowitz (1955): a job
  /// starts as soon as it has arrived and a server is free.
  struct LindleyRecursion {
    private var freeTimes: [Int64]
    init(servers: Int) { freeTimes = Array(repeating: 0, count: servers) }

    mutating func departure(arrival: Int64, work: Int64) -> Int64 {
      var earliest = 0
      for server in freeTimes.indices where freeTimes[server] < freeTimes[earliest] { earliest = server }
      freeTimes[earliest] = max(arrival, freeTimes[earliest]) + work
      return freeTimes[earliest]
    }
  }

  private static func run(_ station: Station, seed: UInt64) throws -> (
    arrivals: [Int64], works: [Int64], departures: [Int64], area: Int64, present: Int64, end: Int64
  ) {
    var world = Simulation(
      station, setup: Setup(seed: seed, roster: Roster(nodes: Station.description.nodes)))
    while world.step() {}
    let inspection = try #require(world.nodes[1].inspection)
    func number(_ value: Value?) throws -> Int64 {
      guard case .int(let number) = value else { throw MissingValue() }
      return Int64(number)
    }
    func numbers(_ name: String) throws -> [Int64] {
      guard case .list(let values) = inspection[name] else { throw MissingValue() }
      return try values.map { try number($0) }
    }
    return try (
      numbers("arrivals"), numbers("works"), numbers("departures"), number(inspection["area"]),
      number(inspection["present"]), world.now.microseconds
    )
  }

  private struct MissingValue: Error {}

  @Test(.long, arguments: models)
  func `departures match the recursion exactly, and their statistics match the theory`(_ model: QueueModel)
    throws
  {
    var tally = Tally(model)
    for seed in UInt64(1)...3 {
      let run = try Self.run(model.station, seed: seed)
      #expect(run.arrivals.count == model.station.jobs && run.works.count == model.station.jobs)
      var recursion = LindleyRecursion(servers: model.station.servers)
      let expected = zip(run.arrivals, run.works).map { recursion.departure(arrival: $0, work: $1) }
      #expect(run.departures == expected, "seed \(seed)")
      #expect(run.present == 0 && run.end == run.departures.max(), "seed \(seed)")
      // The queue starts and ends empty, so Little's law holds exactly, up to rounding in the divisions.
      let totalSojourn = zip(run.departures, run.arrivals).reduce(0) { $0 + ($1.0 - $1.1) }
      #expect(run.area == totalSojourn, "seed \(seed)")
      let meanJobsInSystem = Double(run.area) / Double(run.end)
      let arrivalRate = Double(model.station.jobs) / Double(run.end)
      let meanSojourn = Double(totalSojourn) / Double(model.station.jobs)
      #expect(abs(meanJobsInSystem - arrivalRate * meanSojourn) < 1e-12 * meanJobsInSystem, "seed \(seed)")
      for job in run.arrivals.indices {
        tally.add(arrival: run.arrivals[job], work: run.works[job], departure: run.departures[job])
      }
    }
    tally.expectMatchesTheory(within: 4)
  }

  @Test(.long, arguments: models) func `the recursion converges to the theory over many more jobs`(
    _ model: QueueModel
  ) {
    var arrivalRandom = Random(seed: 4, stream: "gaps")
    var serviceRandom = Random(seed: 4, stream: "works")
    let interarrivalTimes = Distribution.exponential(
      mean: Double(model.station.meanInterarrivalTime.inMicroseconds))
    let serviceTimes = Distribution.exponential(mean: 1_000_000)
    var tally = Tally(model)
    var recursion = LindleyRecursion(servers: model.station.servers)
    var now: Int64 = 0
    // Using 36 times as many jobs divides the standard error by six.
    for _ in 0..<(36 * 3 * model.station.jobs) {
      now += arrivalRandom.microseconds(interarrivalTimes)
      let work = model.station.hasConstantServiceTime ? 1_000_000 : serviceRandom.microseconds(serviceTimes)
      tally.add(arrival: now, work: work, departure: recursion.departure(arrival: now, work: work))
    }
    tally.expectMatchesTheory(within: 4.0 / 6)
  }
}
