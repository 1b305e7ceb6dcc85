import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Checks that "refused" means that a request had no effect, and never will.
@Suite struct RefusedRequestTests {
  /// Lines that duplicate a message that's in flight at `time`, and keep the original back until 9 s.
  private static func lateCopy(of message: String, at time: String) -> String {
    "\(time) duplicate \(message)\n\(time) hold \(message)\n9s release \(message)\n"
  }

  private static let writeAtBackup =
    "1s op east write desk oak\n" + lateCopy(of: "east>n2 write#1", at: "1s") + "2s crash n1\n"
  private static let unlike =
    "set type g-counter\n1s op ann unlike\n" + lateCopy(of: "ann>n1 unlike#1", at: "1s")
    + "2s set type pn-counter\n"

  /// In each script, the reason for a refusal is gone by the time that another copy arrives.
  private static let lateCopies: [(system: String, script: String)] = [
    ("heartbeat-failover", writeAtBackup),
    ("heartbeat-failover", writeAtBackup + "3s crash n2\n3s restart n2"),
    ("crdt", unlike),
    (
      "chandy-lamport",
      "set senders 0\n1s op auditor pay bern 450\n2s op rome pay oslo 200\n"
        + lateCopy(of: "auditor>oslo pay#1", at: "1s")
    ),
    (
      "primary-backup",
      "1s op n2 promote\n2s op user add oak\n3s op n1 promote\n" + lateCopy(of: "user>n1 add#1", at: "2s")
    ),
    (
      "primary-backup", "1s op user promote\n2s op n2 promote\n" + lateCopy(of: "user>n1 promote#1", at: "1s")
    ),
    (
      "kafka",
      "1s crash n2\n1s crash n3\n4s op producer send ana 7\n5s restart n2\n"
        + lateCopy(of: "producer>n1 send#1", at: "4s")
    ),
    (
      "seat-booking",
      "1s hold paris>dublin claim#1\n1s op ana book 3F\n1s op ben book 3F\n3s op ben cancel 3F\n"
        + "9s release paris>dublin claim#1"
    ),
    (
      "consistent-hashing",
      "1s op A leave B\n1s op A leave C\n1s op A leave D\n2s op admin leave A\n3s op A join B\n"
        + lateCopy(of: "admin>A leave#1", at: "2s")
    ),
    (
      "raft-membership",
      "10ms fire n1 election\n1s op west remove n1 n2 n3\n2s op n1 add n4\n"
        + lateCopy(of: "west>n1 remove#1", at: "1s")
    ),
  ]

  @Test(arguments: lateCopies)
  func `a late copy of a refused request has no effect`(system: String, script: String) throws {
    let world = try play(system, script, until: "12s")
    #expect(world.history.count { $0.status == .refused } == 1)
    #expect(world.falseRefusals == [])
  }

  @Test func `the check catches a node that forgets its refusals`() throws {
    let amnesia = Self.writeAtBackup + "2s crash n3\n3s crash n2 wipe\n3s restart n2"
    #expect(try play("heartbeat-failover", amnesia).falseRefusals.map(\.evidence) == [.stored])
    let read = try play("heartbeat-failover", amnesia + "\n9500ms op east read desk")
    #expect(read.falseRefusals.map(\.evidence) == [.read(read.history[1])])
    let counter = try play("crdt", Self.unlike + "3s crash n1 wipe\n3s restart n1")
    #expect(counter.falseRefusals.map(\.evidence) == [.acknowledged])
  }

  @Test func `a write isn't refused just because the backup turned its retry away`() throws {
    let world = try play("primary-backup", "1s cut n1>n2\n1s op user add oak\n4s heal\n6s op user read")
    #expect(world.history.map(\.status) == [.unknown, .ok])
    #expect(world.history[1].output == .list([.text("oak")]))
    #expect(RunVerdict(of: world, requiresProgress: false, requiresLinearizability: true).violations == [])
  }

  @Test func `a former primary doesn't refuse a copy of a write that it accepted`() throws {
    let script = """
      1s drop n1>west reply#1
      8500ms op west write desk oak
      8600ms fire n2 promote
      \(Self.lateCopy(of: "west>n1 write#1", at: "8500ms"))
      """
    #expect(try play("heartbeat-failover", script).history.map(\.status) == [.unknown])
  }

  @Test func `an aborted transfer has no effect, even while both branches are still prepared`() throws {
    let world = try play("two-phase-commit", "1s op ana transfer 30\n1030ms partition paris ana | rest")
    #expect(world.history.map(\.status) == [.refused] && world.falseRefusals == [])
    #expect(["lyon", "milan"].allSatisfy { world.field($0, "lock") != Value.none })
  }

  @Test(.long, arguments: ["primary-backup", "heartbeat-failover"])
  func `failover is linearizable under retries and duplicates`(system: String) throws {
    let settings: [Command] =
      system == "primary-backup" ? [] : [.set(parameter: "rule", to: .text("majority"))]
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: system), settings: settings, requiresLinearizability: true)
    for seed in Array(UInt64(0)..<40) + [922] {
      #expect(try chaos.failure(of: seed)?.violation.summary == nil, "seed \(seed)")
    }
  }

  @Test(.long)
  func `no system's refusals take effect under random faults`() throws {
    for entry in Catalog.netsplit.all where !entry.schema.requests.isEmpty {
      let chaos = Chaos(entry)
      for seed in UInt64(0)..<Sample.count(1, full: 100) {
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        #expect(world.falseRefusals == [], "netsplit chaos \(entry.schema.description.name) --seeds \(seed)")
      }
    }
  }
}
