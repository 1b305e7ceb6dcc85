import Testing
import Sampling

@testable import Engine

@Suite struct DelayTests {
  /// Sends 3,000 messages over a link with the given settings, and returns their delays in milliseconds.
  private func delays(_ link: String, seed: UInt64 = 1) throws -> [Double] {
    let sends = (1...3_000).map { "\($0)ms op n1 send a n2 \($0)" }
    let world = try runScript("link n1>n2 \(link)\n" + sends.joined(separator: "\n"), until: "1h", seed: seed)
    return world.delays("n1>n2").map { Double($0) / 1_000 }
  }

  private func mean(_ values: [Double]) -> Double { values.reduce(0, +) / Double(values.count) }
  private func median(_ values: [Double]) -> Double { values.sorted()[values.count / 2] }

  @Test(.long) func `exponential delays have the given mean, and a median of ln 2 times the mean`() throws {
    let delays = try delays("exponential 10ms")
    #expect(delays.count == 3_000)
    #expect(abs(mean(delays) - 10) < 0.8 && abs(median(delays) - 6.93) < 0.8)
    #expect((delays.min() ?? 1) < 0.05 && (delays.max() ?? 0) > 50)
  }

  @Test(.long) func `log-normal delays have the given median and a higher mean`() throws {
    let delays = try delays("lognormal 10ms sigma 0.5")
    // The mean is median * exp(sigma^2 / 2).
    #expect(abs(median(delays) - 10) < 0.4 && abs(mean(delays) - 11.33) < 0.5)
    #expect(try self.delays("lognormal 10ms sigma 0").allSatisfy { $0 == 10 })
  }

  @Test(.long) func `Pareto delays never fall below the minimum and have a heavy tail`() throws {
    let delays = try delays("pareto 1ms alpha 2.5")
    #expect((delays.min() ?? 0) >= 1 && (delays.min() ?? 9) < 1.01)
    // The mean is minimum * alpha / (alpha - 1), and the median is minimum * 2^(1 / alpha).
    #expect(abs(mean(delays) - 1.667) < 0.15 && abs(median(delays) - 1.32) < 0.04)
  }

  @Test func `delays are capped at the longest duration that the parser accepts`() throws {
    let world = try runScript("link all pareto 1000d alpha 0.1\n10ms op n1 send a n2 1")
    let due = Instant(microseconds: 10_000) + Duration.maxParsable
    #expect(world.inFlightMessages.map(\.due) == [due])
  }

  @Test func `loss, duplication and reordering work with every unbounded distribution`() throws {
    for delay in ["exponential 10ms", "lognormal 10ms sigma 1", "pareto 1ms alpha 1.5"] {
      let sends = (1...300).map { "\($0)ms op n1 send a n2 \($0)" }
      let world = try runScript(
        "link n1>n2 \(delay) loss 20% dup 20% reorder 20%\n" + sends.joined(separator: "\n"), until: "1d")
      let arrivals = world.records(.receive)
      #expect((30...90).contains(world.losses.count), "\(delay)")
      #expect((25...90).contains(arrivals.count { $0.message?.copy != nil }), "\(delay)")
      #expect(
        arrivals.compactMap { $0.message?.number } != arrivals.compactMap { $0.message?.number }.sorted())
    }
  }
}
