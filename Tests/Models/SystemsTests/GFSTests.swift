import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests the behavior described in `GFS`'s documentation.
///
/// Latency is 10 ms between nodes and 1 ms from the user to the app. Chunks 1, 14 and 19 start out on s1, s3
/// and s5.
@Suite struct GFSTests {
  private func world(_ script: String = "", until end: String = "10s") throws -> any World {
    try play("gfs", script, until: end)
  }

  private func chunks(_ state: String, in world: any World) -> [Int] {
    world.column("state", of: "chunks").enumerated().filter { $1 == .text(state) }.map { $0.offset + 1 }
  }

  private func replicaCounts(in world: any World) -> [Value] { world.column("copies", of: "chunks") }

  private func violatedGuarantees(_ world: any World) -> [String] {
    RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
  }

  // MARK: Reading and appending

  @Test func `data never passes through the master`() throws {
    let world = try world("1s op user append 1 ana\n2s op user read 1\n3s crash s1 wipe")
    let kinds = (0..<world.traceCount).map(world.traceView).compactMap { line -> String? in
      let endpoints = [line.node, line.peer].compactMap { $0.map(world.roster.name) }
      return endpoints.contains("master") ? line.message?.kind : nil
    }
    #expect(Set(kinds) == ["heartbeat", "lease", "find", "found", "lead"], "\(world.traceDump)")
  }

  // MARK: Re-replication

  @Test func `when a disk fails, all its chunks are re-replicated`() throws {
    let before = try world("1s crash s1 wipe", until: "2900ms")
    #expect(
      before.global("degraded") == .int(12) && before.field("s1", "copies") != nil, "\(before.traceDump)")
    let after = try world("1s crash s1 wipe")
    #expect(after.global("degraded") == .int(0), "\(after.traceDump)")
  }

  @Test func `a server that restarts before it's declared dead triggers no re-replication`() throws {
    let world = try world("1s crash s1\n2s restart s1")
    #expect(
      world.global("degraded") == .int(0) && !world.traceDump.contains("re-replicates"), "\(world.traceDump)")
  }

  @Test func `a server that restarts later discards the replicas that were replaced`() throws {
    let world = try world("1s crash s1\n5s restart s1", until: "6s")
    #expect(world.global("degraded") == .int(0), "\(world.traceDump)")
    #expect(world.traceDump.contains("discard") && world.sentKinds.contains("discard"))
  }

  /// The disks of s1 and s3 fail together. The disk of s5 fails after enough time to re-replicate six chunks.
  private let diskFailures = "1s crash s1 wipe\n1s crash s3 wipe\n6500ms crash s5 wipe"

  @Test func `chunks with the fewest replicas are re-replicated first`() throws {
    let world = try world(diskFailures, until: "25s")
    #expect(chunks("lost", in: world) == [] && world.global("degraded") == .int(0), "\(world.traceDump)")
  }

  @Test func `repairing in chunk order loses chunks that are down to one replica`() throws {
    let world = try world("set repair number\n" + diskFailures, until: "20s")
    #expect(chunks("lost", in: world) == [14, 19], "\(world.traceDump)")
  }

  // MARK: Corruption

  private let bitFlipScript = "1s op user append 1 ana\n2s op s1 flip 1\n3s op user read 1"

  @Test func `a read detects a flipped bit and falls back to another replica`() throws {
    let beforeRead = try world(bitFlipScript, until: "2900ms")
    #expect(
      replicaCounts(in: beforeRead)[0] == .int(2) && !beforeRead.traceDump.contains("discards its replica"))
    let world = try world(bitFlipScript)
    #expect(
      world.history[2].output == .list([.text("ana")]) && violatedGuarantees(world) == [],
      "\(world.traceDump)")
    #expect(world.traceDump.contains("checksum mismatch") && replicaCounts(in: world)[0] == .int(3))
  }

  @Test func `without checksums, a client reads corrupt data`() throws {
    let world = try world("set checksum off\n" + bitFlipScript)
    #expect(world.history[2].output != .list([.text("ana")]), "\(world.traceDump)")
    #expect(violatedGuarantees(world) == [HistoryGuarantee.staleReads.summary])
  }

  // MARK: Random faults

  @Test(.long)
  func `tolerated faults never lose a record or leave a chunk under-replicated`() throws {
    let chaos = Chaos(try Catalog.netsplit.entry(named: "gfs"), until: Instant(microseconds: 60_000_000))
    for seed in UInt64(0)..<8 {
      let verdict = RunVerdict(of: chaos.play(try chaos.plan(seed), seed: seed).world, requiresProgress: true)
      let command = "netsplit run gfs --seed \(seed) --faults \(seed) --until 60s"
      #expect(verdict.violations.map(\.summary) == [], "\(command)")
    }
  }
}
