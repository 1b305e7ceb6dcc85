import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests the behavior described in `Bigtable`'s documentation.
///
/// Latency is 10 ms between nodes and 1 ms from a client to its server. Initially, t1 serves rows a-d and
/// m-p, t2 serves e-h and q-t, and t3 serves the rest.
@Suite struct BigtableTests {
  private func world(_ script: String, until end: String = "12s") throws -> any World {
    try play("bigtable", script, until: end)
  }

  private func cell(_ column: String, of rows: String, in world: any World) -> Value? {
    let index = world.column("rows", of: "tablets").firstIndex(of: .text(rows))
    return index.map { world.column(column, of: "tablets")[$0] }
  }

  private func violatedGuarantees(_ world: any World) -> [String] {
    RunVerdict(of: world, requiresProgress: false, requiresLinearizability: true).violations.map(\.guarantee)
  }

  @Test func `a write is logged before it's applied to the memtable and acknowledged`() throws {
    let write = "1s op west write ana 20"
    let early = try world(write, until: "1015ms")
    #expect(cell("log", of: "a-d", in: early) == .text("ana=20"), "\(early.traceDump)")
    #expect(cell("memtable", of: "a-d", in: early) == .text("-") && early.history[0].status == .pending)
    let late = try world(write, until: "1030ms")
    #expect(cell("memtable", of: "a-d", in: late) == .text("ana=20") && late.history[0].status == .ok)
  }

  private let crashScript = "1s op west write ana 20\n2s crash t1\n3s op east read ana\n6s op east read ana"

  @Test func `a crashed server's rows are unavailable until another server replays their logs`() throws {
    let world = try world(crashScript)
    #expect(world.history.map(\.status) == [.ok, .timeout, .ok], "\(world.traceDump)")
    #expect(world.history[2].output == .text("20") && violatedGuarantees(world) == [])
    #expect(cell("moves", of: "a-d", in: world) == .int(1) && cell("moves", of: "e-h", in: world) == .int(0))
  }

  /// t1 is paused long enough to lose its lock, and the tablet's new owner accepts a write.
  private let freezeScript = "1s op west write ana 20\n2s freeze t1\n6s op east write ana 90\n8s thaw t1\n"

  @Test func `a paused server notices that it lost its lock and forwards requests`() throws {
    let world = try world(
      freezeScript + "9s op west read ana\n10s op west write ana 95\n11s op east read ana")
    #expect(world.history.map(\.status) == [.ok, .ok, .ok, .ok, .ok], "\(world.traceDump)")
    #expect(world.history[2].output == .text("90") && world.history[4].output == .text("95"))
    #expect(world.traceDump.contains("stops serving its tablets") && violatedGuarantees(world) == [])
  }

  @Test func `without the lock check, a paused server serves stale reads`() throws {
    let world = try world("set check off\n" + freezeScript + "9s op west read ana")
    #expect(world.history[2].output == .text("20"), "\(world.traceDump)")
    #expect(cell("stale_owner", of: "a-d", in: world) == .text("t1"))
    #expect(violatedGuarantees(world).contains(HistoryGuarantee.staleReads.summary))
  }

  @Test func `GFS rejects a write with a stale fencing token`() throws {
    let world = try world("set check off\n" + freezeScript + "9s op west write ana 95")
    #expect(
      world.history[2].status == .timeout && world.global("late_writes") == .int(1), "\(world.traceDump)")
    #expect(cell("log", of: "a-d", in: world) == .text("ana=20 ana=90"))
  }

  private func chaosViolations(_ settings: [Command], seeds: Range<UInt64> = 0..<16) throws -> Set<String> {
    let entry = try Catalog.netsplit.entry(named: "bigtable")
    let chaos = Chaos(entry, until: Instant(microseconds: 60_000_000), settings: settings)
    return try Set(
      seeds.flatMap { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        return RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee)
      })
  }

  @Test(.long)
  func `chaos finds violations only when the lock check is off`() throws {
    #expect(try chaosViolations([]) == [], "netsplit chaos bigtable --seeds 0...15")
    let violations = try chaosViolations([.set(parameter: "check", to: .bool(false))], seeds: 60..<61)
    #expect(violations.contains(HistoryGuarantee.staleReads.summary), "--set check=off --seeds 60")
  }
}
