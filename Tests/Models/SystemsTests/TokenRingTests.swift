import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests the behavior documented on `TokenRing`.
@Suite struct TokenRingTests {
  private static let system = "token-ring"

  @Test func `the token circulates, and the client gets its number`() throws {
    // Each station holds the token for 200 ms, and passing it takes 10 ms.
    let world = try play(Self.system, "300ms op user use", until: "1s")
    #expect(
      ["n1", "n2", "n3"].map { world.field($0, "number") } == [.int(4), .int(5), .int(3)],
      "\(world.traceDump)")
    #expect(world.history[0].output == .int(4))
  }

  @Test func `a lost token is resent`() throws {
    let world = try play(Self.system, "100ms cut n1>n2\n900ms restore n1>n2", until: "1100ms")
    #expect(world.field("n2", "state") == .text("holds"), "\(world.traceDump)")
  }

  /// Returns the guarantees violated in 40 chaos runs, each with a command that reproduces it.
  private func violations(_ options: String = "", kinds: [FaultKind]? = nil, _ settings: [Command] = [])
    throws
    -> [(guarantee: String, command: String)]
  {
    let entry = try Catalog.netsplit.entry(named: Self.system)
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: settings, kinds: kinds)
    return try (UInt64(0)..<40).flatMap { seed in
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      return RunVerdict(of: run.world, requiresProgress: true).violations.map {
        ($0.guarantee, "netsplit run \(Self.system) --seed \(seed) --faults \(seed) --until 60s\(options)")
      }
    }
  }

  @Test(.long) func `the guarantees hold under every fault the system claims to survive`() throws {
    let failures = try violations()
    #expect(failures.isEmpty, "\(failures)")
  }

  @Test(.long) func `without the duplicate check, two stations can hold the token`() throws {
    let failures = try violations(" --set check=off", [.set(parameter: "check", to: .bool(false))])
    #expect(failures.contains { $0.guarantee == "at most one station holds the token" }, "\(failures)")
  }

  @Test(.long) func `a token lost in a disk wipe never comes back`() throws {
    let failures = try violations(" --kinds wipe", kinds: [.wipe])
    #expect(
      failures.contains { $0.guarantee == "the token arrives somewhere at least every 5s" }, "\(failures)")
  }
}
