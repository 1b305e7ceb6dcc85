import Engine
import Sampling
import ServiceParts
import Sessions
import Testing

@testable import Systems

/// Most tests use the lesson's stall: 80 requests per second, a capacity of 100, and a 3 s freeze at 10 s.
@Suite struct QueueServerTests {
  private static func stalled(
    _ settings: String..., seed: UInt64 = 1, then extraLines: String = "", until end: String = "40s"
  ) throws -> any World {
    let settingLines = (["queue_cap 0"] + settings).map { "0s set \($0)" }
    let script = settingLines + ["10s freeze server for 3s", extraLines]
    return try play("queue-server", seed: seed, script.joined(separator: "\n"), until: end)
  }

  /// Returns the seconds from the end of the stall until goodput stays at 60 or more for five seconds, or nil
  /// if it never does.
  private static func recoverySeconds(_ world: any World) -> Int? {
    let goodput = world.series(\.goodput)
    return (13..<max(13, goodput.count - 5)).first { second in
      goodput[second..<second + 5].allSatisfy { $0 >= 60 }
    }.map { $0 - 13 }
  }

  private static func metric(_ name: String, _ world: any World) -> Int {
    if case .int(let value) = world.global(name) { value } else { -1 }
  }

  // MARK: The lesson's numbers

  @Test(.long) func `three immediate retries keep goodput at zero for the remaining 77 seconds`() throws {
    for seed in UInt64(1)...Sample.count(1, full: 20) {
      let world = try Self.stalled(seed: seed, until: "90s")
      let goodput = world.series(\.goodput)
      let offered = world.series(\.offered)
      #expect(goodput.count >= 90 && goodput[13..<90].allSatisfy { $0 == 0 }, "seed \(seed): \(goodput)")
      #expect(goodput[2..<10].reduce(0, +) > 500, "seed \(seed): it should be healthy before the stall")
      // Every client sends four attempts.
      let mean = offered[20..<90].reduce(0, +) / 70
      #expect((300...340).contains(mean), "seed \(seed): \(mean) per second")
    }
  }

  @Test(.long) func `backoff with jitter is not enough to recover`() throws {
    for seed in UInt64(1)...Sample.count(1, full: 20) {
      let world = try Self.stalled(
        "backoff exponential", seed: seed, until: Sample.depth("40s", full: "90s"))
      #expect(world.series(\.goodput)[13...].allSatisfy { $0 == 0 }, "seed \(seed)")
      // Backoff delays retries, but doesn't reduce their number.
      let mean = world.series(\.offered)[25..<40].reduce(0, +) / 15
      #expect((300...340).contains(mean), "seed \(seed): \(mean) per second")
    }
  }

  /// The queue length is a random walk from about 280 down to about 90, shrinking by 100 - 88 = 12 per
  /// second. That takes 16 s on average, with a standard deviation of 5 s. The test allows three standard
  /// errors.
  @Test(.long) func `a 10 percent retry budget always recovers, in about 16 seconds on average`() throws {
    let seconds = try (UInt64(1)...Sample.count(5, full: 40)).map { seed in
      let world = try Self.stalled("budget on", seed: seed, until: Sample.depth("45s", full: "70s"))
      return try #require(Self.recoverySeconds(world), "seed \(seed)")
    }
    let count = Double(seconds.count)
    let mean = Double(seconds.reduce(0, +)) / count
    #expect(abs(mean - 16) < 3 * 5 / count.squareRoot(), "starting with seed 1: \(seconds)")
  }

  /// A full queue takes 0.8 s to drain on average. In a few percent of runs it takes longer than the clients'
  /// 1 s timeout, and that one bad second restarts the five-second count.
  @Test(.long) func `a queue limit of 80 always recovers, within a second in nine runs out of ten`() throws {
    let seconds = try (UInt64(1)...Sample.depth(3, full: 40)).map { seed in
      try #require(
        Self.recoverySeconds(Self.stalled("queue_cap 80", seed: seed, until: "25s")), "seed \(seed)")
    }
    #expect(seconds.count { $0 > 1 } * 10 <= seconds.count, "starting with seed 1: \(seconds)")
  }

  @Test(.long) func `neither a longer queue nor a server restart helps`() throws {
    let longer = try Self.stalled("queue_cap 1000", until: "30s")
    #expect(longer.series(\.goodput)[13...].allSatisfy { $0 == 0 })
    let restarted = try Self.stalled(then: "20s crash server\n21s restart server", until: "35s")
    #expect(restarted.series(\.goodput)[25...].allSatisfy { $0 == 0 })
  }

  @Test func `LIFO recovers immediately, and dropping late requests recovers within seconds`() throws {
    #expect(Self.recoverySeconds(try Self.stalled("order lifo", until: "25s")) == 0)
    let seconds = try #require(Self.recoverySeconds(Self.stalled("drop_late on")))
    #expect(seconds <= 5)
  }

  @Test func `without retries, spare capacity drains the backlog`() throws {
    // 240 requests arrive during the stall, and responses are on time again once at most 100 are queued.
    let seconds = try #require(Self.recoverySeconds(Self.stalled("max_retries 0")))
    #expect((5...12).contains(seconds))
  }

  // MARK: Behavior

  @Test func `arrival times do not depend on what the server does`() throws {
    // Without retries, every request is a new client, so the offered load must match second by second.
    let quiet = try play("queue-server", "set max_retries 0\nset queue_cap 0", until: "25s")
    let stalled = try Self.stalled("max_retries 0", "work fixed", "order lifo", until: "25s")
    #expect(quiet.series(\.offered) == stalled.series(\.offered))
  }

  @Test func `the server processes requests that clients have abandoned`() throws {
    let world = try Self.stalled("max_retries 0")
    let goodput = world.series(\.goodput)
    let wasted = world.series(\.wasted)
    #expect(goodput[13..<17].allSatisfy { $0 == 0 })
    #expect(wasted[13..<17].allSatisfy { $0 > 70 }, "\(wasted)")
    // The server still handles 100 requests per second, so from the inside it looks healthy.
    #expect(Self.metric("wasted", world) == wasted.reduce(0, +))
  }

  @Test func `a client never exceeds its retry limit`() throws {
    for maxRetries in [0, 1, 3] {
      let world = try Self.stalled("max_retries \(maxRetries)", until: "18s")
      let offered = world.series(\.offered).reduce(0, +)
      let retries = Self.metric("retries", world)
      #expect(retries <= (offered - retries) * maxRetries && (maxRetries == 0) == (retries == 0))
    }
  }

  @Test func `the budget allows one retry per ten calls`() throws {
    let world = try Self.stalled("budget on")
    let offered = world.series(\.offered).reduce(0, +)
    let retries = Self.metric("retries", world)
    #expect(retries > 20 && retries * 10 <= offered - retries, "\(retries) of \(offered)")
  }

  @Test func `requests that arrive at a frozen server count as queued`() throws {
    var world = try Self.stalled("max_retries 0", until: "10s")
    for second in 10..<13 {
      let lengthBefore = Self.metric("queue", world)
      world.run(until: world.now + .seconds(1))
      let arrivals = world.series(\.offered)[second]
      let growth = Self.metric("queue", world) - lengthBefore
      #expect(
        abs(growth - arrivals) <= 2, "second \(second): \(arrivals) arrived, but the queue grew by \(growth)")
    }
    #expect(Self.metric("queue", world) > 200)
  }

  @Test(.long, arguments: ["crash server", "crash server wipe"])
  func `the series survive a crash`(_ crash: String) throws {
    let before = try Self.stalled(until: "20s")
    let down = try Self.stalled(then: "20s \(crash)", until: "22s")
    let after = try Self.stalled(then: "20s \(crash)\n22s restart server", until: "25s")
    for world in [down, after] {
      for name in [\QueueServer.Clients.offered, \.goodput, \.wasted] {
        #expect(world.series(name)[..<20] == before.series(name)[..<20], "\(name)")
      }
    }
    #expect(Self.metric("queue", after) > 0 && Self.metric("queue", down) == 0)
    #expect(Self.metric("wasted", after) == after.series(\.wasted).reduce(0, +))
    let clientRestart = try Self.stalled(then: "20s crash clients\n22s restart clients", until: "25s")
    #expect(clientRestart.series(\.offered)[..<20] == before.series(\.offered)[..<20])
    #expect(clientRestart.series(\.offered)[21] == 0 && clientRestart.series(\.offered)[23] > 0)
  }

  @Test(.long) func `chaos testing finds the unbounded queue bug`() throws {
    let entry = try Catalog.netsplit.entry(named: "queue-server")
    let chaos = Chaos(
      entry, until: Instant(microseconds: 40_000_000),
      settings: [.set(parameter: "queue_cap", to: .int(0))], kinds: [.freeze])
    let violation = try chaos.failure(of: 9)
    #expect(violation?.violation.summary.contains("most requests get a timely response again") == true)
    let bounded = Chaos(entry, until: Instant(microseconds: 40_000_000), kinds: [.freeze])
    #expect(try bounded.failure(of: 9) == nil)
  }

  @Test func `a fast clock does not cause a busy loop of timers`() throws {
    let world = try play("queue-server", "0s clock clients drift 900ppm\n0s cut server>clients", until: "5s")
    #expect(world.eventCount < 10_000)
  }
}

/// Checks the server against queueing theory. With no retries or timeouts, it's a textbook single-server
/// queue.
@Suite struct QueueTheoryTests {
  /// Each request's arrival time and sojourn time (from arrival to response), in microseconds, taken from the
  /// trace.
  private struct RequestTimes {
    var arrivals: [Int64] = []
    var sojourns: [Int64] = []
    var end: Int64

    init(_ world: any World) throws {
      end = world.now.microseconds
      for index in 0..<world.traceCount {
        let event = world.traceEvent(index)
        switch (event.kind, event.message?.kind) {
        case (.receive, "request"): arrivals.append(event.time.microseconds)
        // The queue is FIFO, so the nth response belongs to the nth request.
        case (.send, "response"): sojourns.append(event.time.microseconds - arrivals[sojourns.count])
        default: break
        }
      }
    }

    /// The sojourn times after the warm-up period, during which the queue is unrepresentatively short.
    var steadyState: ArraySlice<Int64> { sojourns.dropFirst(sojourns.count / 20) }
    /// The mean sojourn time in milliseconds.
    var mean: Double { Double(steadyState.reduce(0, +)) / Double(steadyState.count) / 1_000 }

    func quantile(_ percent: Int) -> Double {
      let sorted = steadyState.sorted()
      return Double(sorted[(sorted.count * percent + 99) / 100 - 1]) / 1_000
    }

    /// Returns the half-width of a statistic's 99.9% confidence interval in milliseconds, from 20 consecutive
    /// batches.
    func halfWidth(_ statistic: ([Int64]) -> Double) -> Double {
      let size = steadyState.count / 20
      let means = (0..<20).map { statistic(Array(steadyState.dropFirst($0 * size).prefix(size))) }
      let mean = means.reduce(0, +) / 20
      let variance = means.reduce(0) { $0 + ($1 - mean) * ($1 - mean) } / 19
      return 3.883 * (variance / 20).squareRoot() / 1_000  // Student's t, 19 degrees of freedom
    }
  }

  private static func run(_ work: String, rate: Int, seconds: Int, seed: UInt64 = 1) throws -> RequestTimes {
    let world = try play(
      "queue-server", seed: seed,
      "set work \(work)\nset rate \(rate)\nset max_retries 0\nset timeout 1d\nset queue_cap 0",
      until: "\(seconds)s")
    #expect(world.global("retries") == .int(0) && world.global("wasted") == .int(0))
    return try RequestTimes(world)
  }

  /// Times are in milliseconds, and the mean service time is 10. In M/M/1, sojourn times are exponential with
  /// mean W = 1 / (mu - lambda). M/D/1 has half the waiting time, by the Pollaczek-Khinchine formula.
  @Test(.long, arguments: Sample.depth([50], full: [50, 80, 90]))
  func `sojourn times match the formulas for exponential and constant service`(_ rate: Int) throws {
    let load = Double(rate) / 100
    let seconds = Sample.count(240, full: 3_600)
    let sojourn = 10 / (1 - load)
    let exponential = try Self.run("exponential", rate: rate, seconds: seconds)
    let width = exponential.halfWidth { Double($0.reduce(0, +)) / Double($0.count) }
    #expect(abs(exponential.mean - sojourn) < width, "W \(exponential.mean), expected \(sojourn) +- \(width)")
    #expect(width < sojourn * Sample.depth(0.15, full: 0.2), "the run is too short to be conclusive")
    for (percent, factor) in [(95, 2.9957), (99, 4.6052)] {
      let expected = factor * sojourn
      let actual = exponential.quantile(percent)
      let width = exponential.halfWidth { batch in
        Double(batch.sorted()[(batch.count * percent + 99) / 100 - 1])
      }
      #expect(abs(actual - expected) < width, "p\(percent) \(actual), expected \(expected) +- \(width)")
    }
    let fixed = try Self.run("fixed", rate: rate, seconds: seconds)
    let wait = 10 * load / (1 - load) / 2
    let fixedWidth = fixed.halfWidth { Double($0.reduce(0, +)) / Double($0.count) }
    #expect(abs(fixed.mean - 10 - wait) < fixedWidth, "Wq \(fixed.mean - 10), expected \(wait)")
  }

  @Test func `the queue obeys Little's law to the microsecond`() throws {
    // Integrate the number of requests at the server over time, and compare that with the total sojourn time.
    let roster = Roster(nodes: ["clients", "server"])
    var system = QueueServer()
    system.maxRetries = 0
    system.timeout = .seconds(86_400)
    system.queueCap = 0
    var world = Simulation(system, setup: Setup(seed: 3, roster: roster))
    var area: Int64 = 0
    var previousTime: Int64 = 0
    var requestCount: Int64 = 0
    while let next = world.nextEventTime, next < Instant(microseconds: 20_000_000), world.step() {
      area += requestCount * (world.now.microseconds - previousTime)
      previousTime = world.now.microseconds
      let server = try #require(world.server)
      requestCount = Int64(server.queue.count + (server.isBusy ? 1 : 0))
    }
    let times = try RequestTimes(world)
    let unfinishedTime = times.arrivals.dropFirst(times.sojourns.count).reduce(0) { $0 + previousTime - $1 }
    #expect(times.sojourns.count > 1_000)
    #expect(area == times.sojourns.reduce(0, +) + unfinishedTime, "L = lambda W")
  }
}

extension World {
  /// Returns what the clients counted in each second.
  fileprivate func series(_ counts: KeyPath<QueueServer.Clients, PerSecondSeries>) -> [Int] {
    (self as? Simulation<QueueServer>)?.measuredClients?[keyPath: counts].series(until: now) ?? []
  }
}
