import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests each rule that `LeaseLock` documents.
///
/// Messages take 10 ms. A worker that gets a request at 1 s acquires the lock at 1.02 s, checks its lease at
/// 1.14 s, writes at 1.16 s and responds at 1.18 s.
@Suite struct LeaseLockTests {
  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play("lease-lock", seed: 15, script, until: end)
  }

  private func lines(_ world: any World) -> String { world.field("storage", "lines")?.description ?? "-" }

  private func violatedGuarantees(_ world: any World) -> [String] {
    RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
  }

  @Test func `a worker acquires the lock, appends its line and writes the file back`() throws {
    let world = try world("1s op worker1 add nuts\n2s op worker2 add aspirin\n3s op storage read")
    #expect(lines(world) == "[nuts aspirin]", "\(world.traceDump)")
    #expect(world.history[0].returned == Instant(microseconds: 1_180_000))
    #expect(world.history[2].output == .list([.text("nuts"), .text("aspirin")]))
    #expect(world.field("lock", "holder") == Value.none)
  }

  /// worker1 is paused between checking its lease and writing.
  private let pauseAfterCheck =
    "1s op worker1 add nuts\n1150ms freeze worker1\n1700ms op worker2 add aspirin\n"

  @Test
  func `without fencing, a worker paused after its check overwrites the next holder`()
    throws
  {
    let twoHolders = try world("set fencing off\n" + pauseAfterCheck, until: "4300ms")
    #expect(
      twoHolders.field("worker1", "holds") == .bool(true)
        && twoHolders.field("worker2", "holds") == .bool(true))
    let world = try world("set fencing off\n" + pauseAfterCheck + "6s thaw worker1")
    #expect(lines(world) == "[nuts]" && world.history.allSatisfy(\.isAcknowledged), "\(world.traceDump)")
    #expect(violatedGuarantees(world).contains(HistoryGuarantee.lostAcked.summary))
    #expect(world.column("applied", of: "writes") == [.bool(true), .bool(true)])
    #expect(world.column("highest", of: "writes") == [.int(2), .int(2)])
  }

  @Test
  func `fencing only writes admits a stale write after the next holder's read`()
    throws
  {
    // worker2 reads at 4.23 s and writes at 4.37 s.
    let script = pauseAfterCheck + "4300ms thaw worker1"
    let buggyRun = try world("set fencing writes\n" + script)
    #expect(lines(buggyRun) == "[aspirin]" && buggyRun.history.allSatisfy(\.isAcknowledged))
    #expect(
      violatedGuarantees(buggyRun).contains(HistoryGuarantee.lostAcked.summary), "\(buggyRun.traceDump)")
    let world = try world(script)
    #expect(lines(world) == "[aspirin nuts]" && violatedGuarantees(world) == [])
  }

  @Test func `a line isn't added twice when its acknowledgment is lost`() throws {
    let world = try world("1s op worker1 add nuts\n1s cut storage>worker1 kind written\n5s heal")
    #expect(lines(world) == "[nuts]" && world.history[0].isAcknowledged, "\(world.traceDump)")
  }

  // MARK: Under random faults

  /// Returns the guarantees that are violated under the fault plans of the first 40 seeds.
  private func chaosViolations(_ settings: [Command]) throws -> Set<String> {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "lease-lock"), until: Instant(microseconds: 60_000_000),
      settings: settings)
    return try (UInt64(0)..<40).reduce(into: []) { guarantees, seed in
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      guarantees.formUnion(RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee))
    }
  }

  @Test(.long)
  func `tolerated faults violate no guarantee`() throws {
    #expect(try chaosViolations([]) == [], "netsplit chaos lease-lock --seeds 0...39")
  }

  @Test(.long, arguments: ["off", "writes"])
  func `unless every request is fenced, acknowledged lines get lost`(_ fencing: String) throws {
    // Slow workers make it more likely that a pause or a late message hits the vulnerable window.
    let time = Value.time(.milliseconds(500))
    let guarantees = try chaosViolations([
      .set(parameter: "fencing", to: .text(fencing)), .set(parameter: "edit", to: time),
      .set(parameter: "save", to: time),
    ])
    #expect(
      guarantees.contains(HistoryGuarantee.lostAcked.summary),
      "--set fencing=\(fencing) --set edit=500ms --set save=500ms: \(guarantees)")
  }
}
