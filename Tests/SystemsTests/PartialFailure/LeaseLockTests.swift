import Engine
import Sampling
import Sessions
import Systems
import Testing
import Wording

/// The rules of `LeaseLock`'s header, one by one. Messages take 10 ms. A worker that is asked at 1 s gets the
/// lock at 1.02 s, looks at its lease at 1.14 s, writes at 1.16 s and answers at 1.18 s.
@Suite struct LeaseLockTests {
  private func world(_ script: String, until end: String = "10s") throws -> any World {
    try play("lease-lock", seed: 15, script, until: end)
  }
  private func lines(_ world: any World) -> String { world.field("storage", "lines")?.description ?? "-" }
  private func broken(_ world: any World) -> [String] {
    RunVerdict(of: world, demandsProgress: false).violations.map(\.promise)
  }

  @Test func `a worker takes the lock, adds its line to a copy of the file, and writes the copy back`() throws
  {
    let world = try world("1s op worker1 add nuts\n2s op worker2 add aspirin\n3s op storage read")
    #expect(lines(world) == "[nuts aspirin]", "\(world.story)")
    #expect(world.history[0].returned == Instant(microseconds: 1_180_000))
    #expect(world.history[2].output == .list([.text("nuts"), .text("aspirin")]))
    #expect(world.field("lock", "holder") == Value.none)
  }

  @Test func `while a lease runs, nobody else gets the lock`() throws {
    let script = "1s op worker1 add nuts\n1050ms op worker2 add aspirin"
    let world = try world(script, until: "1100ms")
    #expect(world.field("worker1", "holds") == .bool(true))
    #expect(world.field("worker2", "step") == .text("acquiring"))
    #expect(try lines(self.world(script)) == "[nuts aspirin]")
  }

  @Test func `a lease ends by itself, so a crashed worker stops the others only for that long`() throws {
    let script = "1s op worker1 add nuts\n1100ms crash worker1\n1700ms op worker2 add aspirin"
    let before = try world(script, until: "4009ms")
    let after = try world(script, until: "4011ms")
    #expect(before.field("lock", "holder") == .text("worker1") && after.field("lock", "holder") == Value.none)
    #expect(try lines(world(script, until: "5s")) == "[aspirin]")
  }

  @Test func `a worker that looks at its lease and finds it over asks for the lock again`() throws {
    // worker1 is paused while it edits: before the look.
    let pause =
      "1s op worker1 add nuts\n1100ms freeze worker1\n1700ms op worker2 add aspirin\n6s thaw worker1"
    for fencing in ["off", "writes", "all"] {
      let world = try world("set fencing \(fencing)\n" + pause)
      #expect(lines(world) == "[aspirin nuts]" && broken(world) == [], "\(world.story)")
    }
  }

  /// worker1 is paused between the look and the write.
  private let pause = "1s op worker1 add nuts\n1150ms freeze worker1\n1700ms op worker2 add aspirin\n"

  @Test
  func `a worker that is paused after the look writes without a lease, and two believe that they hold it`()
    throws
  {
    let both = try world("set fencing off\n" + pause, until: "4300ms")
    #expect(both.field("worker1", "holds") == .bool(true) && both.field("worker2", "holds") == .bool(true))
    let world = try world("set fencing off\n" + pause + "6s thaw worker1")
    #expect(lines(world) == "[nuts]" && world.history.allSatisfy(\.isAcknowledged), "\(world.story)")
    #expect(broken(world).contains("no acknowledged write is lost"))
    #expect(world.column("applied", of: "writes") == [.bool(true), .bool(true)])
    #expect(world.column("highest", of: "writes") == [.int(2), .int(2)])
  }

  @Test func `with fencing, storage refuses the older token, and the worker begins again`() throws {
    let world = try world(pause + "6s thaw worker1")
    #expect(lines(world) == "[aspirin nuts]" && broken(world) == [], "\(world.story)")
    #expect(world.column("token", of: "writes") == [.int(2), .int(1), .int(3)])
    #expect(world.column("applied", of: "writes") == [.bool(true), .bool(false), .bool(true)])
  }

  @Test
  func `storage that compares only writes takes one that comes between the next holder's read and write`()
    throws
  {
    // worker2 reads at 4.23 s and writes at 4.37 s.
    let late = pause + "4300ms thaw worker1"
    let mistaken = try world("set fencing writes\n" + late)
    #expect(lines(mistaken) == "[aspirin]" && mistaken.history.allSatisfy(\.isAcknowledged))
    #expect(broken(mistaken).contains("no acknowledged write is lost"), "\(mistaken.story)")
    let world = try world(late)
    #expect(lines(world) == "[aspirin nuts]" && broken(world) == [])
  }

  @Test func `a late message is enough: nobody needs to be paused`() throws {
    let late = """
      1s op worker1 add nuts
      1165ms duplicate worker1>storage write#1
      1166ms hold worker1>storage write#1 copy 1
      1700ms op worker2 add aspirin
      3s release worker1>storage write#1 copy 1
      """
    let mistaken = try world("set fencing off\n" + late)
    #expect(lines(mistaken) == "[nuts]", "\(mistaken.story)")
    let world = try world(late)
    #expect(lines(world) == "[nuts aspirin]" && broken(world) == [], "\(world.story)")
  }

  @Test func `a lock service that was down gives nothing for a whole lease, and no token twice`() throws {
    let world = try world(
      "1s op worker1 add nuts\n1100ms crash lock\n1200ms restart lock\n1300ms op worker2 add aspirin",
      until: "5s")
    #expect(lines(world) == "[nuts aspirin]", "\(world.story)")
    #expect(world.column("token", of: "writes") == [.int(1), .int(2)])
  }

  @Test func `a line that was written, but not confirmed, is not added twice`() throws {
    let world = try world("1s op worker1 add nuts\n1s cut storage>worker1 kind written\n5s heal")
    #expect(lines(world) == "[nuts]" && world.history[0].isAcknowledged, "\(world.story)")
  }

  // MARK: Under random faults

  private func broken(_ settings: [Command]) throws -> Set<String> {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "lease-lock"), until: Instant(microseconds: 60_000_000),
      settings: settings)
    return try (UInt64(0)..<40).reduce(into: []) { found, seed in
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      found.formUnion(RunVerdict(of: world, demandsProgress: true).violations.map(\.promise))
    }
  }

  @Test(.long) func `no fault that it survives breaks a promise`() throws {
    #expect(try broken([]) == [], "netsplit chaos lease-lock --seeds 0...39")
  }

  @Test(.long, arguments: ["off", "writes"])
  func `without a comparison of all requests, acknowledged lines are lost`(_ fencing: String) throws {
    // Slow workers, so that more pauses and late messages come at the wrong moment.
    let time = Value.time(.milliseconds(500))
    let found = try broken([
      .set(parameter: "fencing", to: .text(fencing)), .set(parameter: "edit", to: time),
      .set(parameter: "save", to: time),
    ])
    #expect(
      found.contains("no acknowledged write is lost"),
      "--set fencing=\(fencing) --set edit=500ms --set save=500ms: \(found)")
  }
}
