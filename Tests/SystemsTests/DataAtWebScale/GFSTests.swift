import Engine
import Sampling
import Sessions
import Systems
import Testing
import Wording

/// The rules of `GFS`'s header. Nodes are 10 ms apart, and the user has 1 ms to the app. Chunk 1 is on s1, s3
/// and s5, as are chunks 14 and 19.
@Suite struct GFSTests {
  private func world(_ script: String = "", until end: String = "10s") throws -> any World {
    try play("gfs", script, until: end)
  }
  private func chunks(_ state: String, in world: any World) -> [Int] {
    world.column("state", of: "chunks").enumerated().filter { $1 == .text(state) }.map { $0.offset + 1 }
  }
  private func copies(in world: any World) -> [Value] { world.column("copies", of: "chunks") }
  private func broken(_ world: any World) -> [String] {
    RunVerdict(of: world, demandsProgress: false).violations.map(\.promise)
  }

  // MARK: Reading and appending

  @Test func `a client is told ok when all copies have its record`() throws {
    let world = try world("1s op user append 1 ana\n2s op user append 1 ben\n3s op user read 1")
    let operation = world.history[0]
    let returned = try #require(operation.returned)
    // User, app, master, app, three servers, the first of them again, app, user: 7 times 10 ms, twice 1 ms.
    #expect(returned - operation.invoked == .milliseconds(72), "\(world.story)")
    #expect(world.history[2].output == .list([.text("ana"), .text("ben")]))
  }

  @Test func `the master never carries data`() throws {
    let world = try world("1s op user append 1 ana\n2s op user read 1\n3s crash s1 wipe")
    let kinds = (0..<world.traceCount).map(world.traceLine).compactMap { line -> String? in
      let ends = [line.node, line.other].compactMap { $0.map(world.roster.name) }
      return ends.contains("master") ? line.message?.kind : nil
    }
    #expect(Set(kinds) == ["heartbeat", "lease", "find", "found", "lead"], "\(world.story)")
  }

  @Test func `a dead server in the chain stops a record until the master leaves it out`() throws {
    let world = try world("1s crash s3\n1100ms op user append 1 ana\n4s op user append 1 ben\n5s restart s3")
    #expect(world.history.map(\.status) == [.timeout, .ok], "\(world.story)")
    #expect(broken(world) == [] && copies(in: world).allSatisfy { $0 == .int(3) })
  }

  // MARK: New copies

  @Test func `when a disk dies, each of its chunks gets a third copy again`() throws {
    let before = try world("1s crash s1 wipe", until: "2900ms")
    #expect(before.global("degraded") == .int(12) && before.field("s1", "copies") != nil, "\(before.story)")
    let after = try world("1s crash s1 wipe")
    #expect(after.global("degraded") == .int(0), "\(after.story)")
  }

  @Test func `a server that comes back before it counts as dead needs no new copies`() throws {
    let world = try world("1s crash s1\n2s restart s1")
    #expect(world.global("degraded") == .int(0) && !world.story.contains("re-replicates"), "\(world.story)")
  }

  @Test func `a server that comes back later throws away what has a new copy elsewhere`() throws {
    let world = try world("1s crash s1\n5s restart s1", until: "6s")
    #expect(world.global("degraded") == .int(0), "\(world.story)")
    #expect(world.story.contains("discard") && world.sentKinds.contains("discard"))
  }

  /// The disks of s1 and s3 die together, and that of s5 when six chunks could get a copy.
  private let deaths = "1s crash s1 wipe\n1s crash s3 wipe\n6500ms crash s5 wipe"

  @Test func `the chunks with the fewest copies get new ones first`() throws {
    let world = try world(deaths, until: "25s")
    #expect(chunks("lost", in: world) == [] && world.global("degraded") == .int(0), "\(world.story)")
  }

  @Test func `in the order of their numbers, a chunk with one copy waits until it is lost`() throws {
    let world = try world("set repair number\n" + deaths, until: "20s")
    #expect(chunks("lost", in: world) == [14, 19], "\(world.story)")
  }

  // MARK: Racks

  @Test func `with one copy in each rack, a chunk survives two racks`() throws {
    let crash = "1s crash s1 wipe\n1s crash s2 wipe\n1s crash s3 wipe\n1s crash s4 wipe"
    let apart = try world(crash, until: "2s")
    #expect(copies(in: apart).allSatisfy { $0 == .int(1) }, "\(apart.story)")
    let anywhere = try world("set placement any\n" + crash, until: "2s")
    #expect(anywhere.global("lost") != .int(0), "\(anywhere.story)")
  }

  // MARK: Flipped bits

  private let flip = "1s op user append 1 ana\n2s op s1 flip 1\n3s op user read 1"

  @Test func `a flipped bit is found when the copy is read, and the client gets another copy`() throws {
    let unread = try world(flip, until: "2900ms")
    #expect(copies(in: unread)[0] == .int(2) && !unread.story.contains("discards its replica"))
    let world = try world(flip)
    #expect(world.history[2].output == .list([.text("ana")]) && broken(world) == [], "\(world.story)")
    #expect(world.story.contains("checksum mismatch") && copies(in: world)[0] == .int(3))
  }

  @Test func `without a checksum, a client reads the flipped bit`() throws {
    let world = try world("set checksum off\n" + flip)
    #expect(world.history[2].output != .list([.text("ana")]), "\(world.story)")
    #expect(broken(world) == ["no read misses a write that was acknowledged before it"])
  }

  // MARK: Under random faults

  @Test(.long) func `no fault that it survives loses a record or leaves a chunk without its copies`() throws {
    let chaos = Chaos(try Catalog.netsplit.entry(named: "gfs"), until: Instant(microseconds: 60_000_000))
    for seed in UInt64(0)..<8 {
      let found = RunVerdict(of: chaos.play(try chaos.plan(seed), seed: seed).world, demandsProgress: true)
      let command = "netsplit run gfs --seed \(seed) --faults \(seed) --until 60s"
      #expect(found.violations.map(\.sentence) == [], "\(command)")
    }
  }
}
