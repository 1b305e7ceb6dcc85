import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Checks `Session.lastChange` against a brute-force oracle.
@Suite struct ChangesTests {
  /// Reads every observable value after every event, and records when each one last changed.
  struct ChangeOracle: Observer {
    struct LastChange: Hashable {
      var instant: Instant
      var traceCount: Int
      var text: String
    }

    var lastChanges: [ObservedValue: LastChange] = [:]
    var currentValues: [ObservedValue: String] = [:]

    private var processedCount = 0
    private let diskFieldNames = ["epoch", "log epoch", "voted for", "log", "torn"]

    mutating func observe(_ world: any World) {
      // A clog expires without an event, so only count link changes that come from a command.
      let hasCommand = (processedCount..<world.traceCount).contains { world.traceKind($0) == .command }
      for id in world.roster.ids {
        let node = world.node(id)
        for field in node.inspection?.fields ?? [] {
          record(.field(id, field.name), "\(field.value)", world)
        }
        let disk = world.disk(of: id)
        for name in Set(disk.map(\.name) + diskFieldNames) {
          if processedCount == 0 { currentValues[.disk(id, name)] = "none" }
          record(.disk(id, name), disk.first { $0.name == name }.map { "\($0.value)" } ?? "none", world)
        }
        record(.node(id), "\(node.condition) \(node.inspection?.fields.map { "\($0)" } ?? [])", world)
        record(.condition(id), "\(node.condition)", world)
        record(.lamport(id), "\(node.lamport)", world)
        for name in world.schema.timers where !world.roster.isClient(id) {
          let timer = node.timers.first { $0.name == name }.map { "\($0.setAt) \($0.due)" }
          record(.timer(id, name), timer ?? "-", world)
        }
        for to in world.roster.ids where to != id {
          let link = world.link(from: id, to: to)
          record(.link(from: id, to: to), "\(link)", world, ignoringChange: !hasCommand)
        }
      }
      processedCount = world.traceCount
    }

    private mutating func record(
      _ value: ObservedValue, _ text: String, _ world: any World, ignoringChange: Bool = false
    ) {
      if let old = currentValues[value], old != text, !ignoringChange {
        lastChanges[value] = LastChange(instant: world.now, traceCount: world.traceCount, text: text)
      }
      currentValues[value] = text
    }
  }

  static func session(_ system: String, seed: UInt64, seconds: Int64 = 40) throws -> Session {
    let entry = try Catalog.netsplit.entry(named: system)
    let chaos = Chaos(entry, until: Instant(microseconds: seconds * 1_000_000))
    let run = chaos.play(try chaos.plan(seed), seed: seed)
    let scenario = Scenario(
      system: try Catalog.netsplit.entry(named: system), seed: seed, roster: chaos.roster)
    var session = Session(scenario)
    session.open(
      Run(
        name: "main", scenario: scenario, branches: Branches(commands: run.commands, end: Position(chaos.end))
      ))
    return session
  }

  @Test(
    .long, arguments: ["heartbeat-failover", "replicated-kv", "udp-and-tcp"], isSweep ? [UInt64(1), 4] : [1])
  func `lastChange agrees with a brute-force search`(_ system: String, _ seed: UInt64) throws {
    var session = try Self.session(system, seed: seed)
    var comparisonCount = 0
    for second in [isSweep ? Int64(40) : 20, 11, 3, 0] {
      session.seek(to: Instant(microseconds: second * 1_000_000 + 137))
      let digest = session.world.digest
      var driver = WorldDriver(session.run.scenario, observer: ChangeOracle())
      driver.run(session.run.branches.commands, to: Position(session.now))
      #expect(driver.world.digest == digest)
      let oracle = try #require(driver.observer as? ChangeOracle)
      for value in oracle.currentValues.keys {
        let actual = session.lastChange(of: value)
        let expected = oracle.lastChanges[value]
        #expect(
          actual?.instant == expected?.instant && actual?.recordIndices.upperBound == expected?.traceCount,
          "\(value) at \(second) s of netsplit run \(system) --seed \(seed) --faults \(seed) --until 40s")
        comparisonCount += 1
      }
      #expect(session.world.digest == digest, "searching doesn't move the playhead")
    }
    #expect(comparisonCount > 60)
  }

  @Test func `a value that returns to its original state still has a last change`() throws {
    var session = Session(
      Scenario(
        system: try Catalog.netsplit.entry(named: "heartbeat-failover"), seed: 1,
        roster: Roster(nodes: ["n1", "n2", "n3"])))
    let text = session.commandText
    session.advance(by: .seconds(1))
    try session.submit(try text.parse("freeze n1"))
    session.advance(by: .seconds(1))
    try session.submit(try text.parse("thaw n1"))
    session.advance(by: .seconds(500))
    let change = try #require(session.lastChange(of: .condition(NodeID(0))))
    #expect(change.instant == Instant(microseconds: 2_000_000) && change.new == .condition(.up))
    let record = try #require(change.causeIndex)
    #expect(session.world.traceView(record).text == "thaw n1")
    session.seek(toRecord: record)
    #expect(session.now == change.instant && session.world.condition(of: NodeID(0)) == .up)
    let didStepBack = session.stepBack()
    #expect(didStepBack)
    #expect(session.world.condition(of: NodeID(0)) == .frozen)
  }

  @Test func `a value that never changed has no last change`() throws {
    var session = Session(
      Scenario(
        system: try Catalog.netsplit.entry(named: "udp-and-tcp"), seed: 1,
        roster: Roster(nodes: ["n1", "n2"])))
    session.advance(by: .seconds(3))
    #expect(session.lastChange(of: .condition(NodeID(0))) == nil)
    #expect(session.lastChange(of: .link(from: NodeID(0), to: NodeID(1))) == nil)
    #expect(session.lastChange(of: .field(NodeID(1), "received")) != nil)
  }
}
