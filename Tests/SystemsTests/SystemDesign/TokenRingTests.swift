import Engine
import Sampling
import Sessions
import Systems
import Testing
import Wording

/// The rules of `TokenRing`'s header.
@Suite struct TokenRingTests {
  private static let system = "token-ring"

  @Test func theTokenGoesAroundAndTheClientIsToldItsNumber() throws {
    // Held for 200 ms, on its way for 10 ms.
    let world = try play(Self.system, "300ms op user use", until: "1s")
    #expect(
      ["n1", "n2", "n3"].map { world.field($0, "number") } == [.int(4), .int(5), .int(3)], "\(world.story)")
    #expect(world.history[0].output == .int(4))
  }

  @Test func aTokenThatIsLostIsSentAgain() throws {
    let world = try play(Self.system, "100ms cut n1>n2\n900ms restore n1>n2", until: "1100ms")
    #expect(world.field("n2", "state") == .text("holds"), "\(world.story)")
  }

  /// What the fault plans of 40 seeds break, each with the command that repeats it.
  private func violations(_ options: String = "", kinds: [FaultKind]? = nil, _ settings: [Command] = [])
    throws
    -> [(promise: String, command: String)]
  {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: settings, kinds: kinds)
    return try (UInt64(0)..<40).flatMap { seed in
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      return RunVerdict(of: run.world, demandsProgress: true).violations.map {
        ($0.promise, "netsplit run \(Self.system) --seed \(seed) --faults \(seed) --until 60s\(options)")
      }
    }
  }

  @Test(.long) func noFaultThatItSurvivesBreaksAPromise() throws {
    let found = try violations()
    #expect(found.isEmpty, "\(found)")
  }

  @Test(.long) func withoutTheCheckTwoStationsHoldTheToken() throws {
    let found = try violations(" --set check=off", [.set(parameter: "check", to: .bool(false))])
    #expect(found.contains { $0.promise == "at most one station holds the token" }, "\(found)")
  }

  @Test(.long) func aTokenThatIsLostWithItsDiskNeverArrivesAgain() throws {
    let found = try violations(" --kinds wipe", kinds: [.wipe])
    #expect(found.contains { $0.promise == "the token arrives somewhere at least every 5s" }, "\(found)")
  }
}
