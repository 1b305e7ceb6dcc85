import Testing
import Sampling

@testable import Engine
@testable import Sessions

/// A system whose only node stores another list of `size` numbers every millisecond and never frees any.
private struct LeakySystem: System {
  var size = 10

  static let description = SystemDescription(
    name: "hoard", version: 1, title: "", summary: "", sources: [], omissions: "", nodes: ["n1"])

  static let parameters: [Parameter<LeakySystem>] = [.count("size", \.size, 0...10_000, "how much it keeps")]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> LeakyNode {
    LeakyNode(list: Array(repeating: 7, count: size))
  }

  func reconfigure(_ node: inout LeakyNode) { node.list = Array(repeating: 7, count: size) }

  struct LeakyNode: Node {
    typealias Request = Never
    enum Message: String, CaseIterable, NamedKinds { case none }
    enum Timer: String, CaseIterable, NamedKinds { case tick }
    /// Every element of `lists` shares this storage, so the test itself uses little memory.
    var list: [Int]
    var lists: [[Int]] = []

    static let fields: [NodeField<LeakyNode>] = [
      NodeField("lists", .int, "how many it has") { .int($0.lists.count) }
    ]

    mutating func start(_ io: inout Effects<Self>) { io.setTimer(.tick, after: .milliseconds(1)) }
    mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {}

    mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
      lists.append(list)
      io.setTimer(.tick, after: .milliseconds(1))
    }
  }

  static func scenario(size: Int) -> Scenario {
    let entry = SystemEntry(LeakySystem.self)
    let setting = Timed(Position.start, Command.set(parameter: "size", to: .int(size)))
    return Scenario(system: entry, roster: entry.schema.roster(), script: [setting])
  }
}

@Suite struct MemoryTests {
  private func simulate(size: Int, for duration: Duration) -> any World {
    var driver = WorldDriver(LeakySystem.scenario(size: size))
    driver.run([], to: Position(.zero + duration))
    return driver.world
  }

  @Test func `a run with unbounded growth stops, names the setting, and rejects commands`() throws {
    var world = simulate(size: 1_500, for: .seconds(60))
    let reason = try #require(world.stopReason)
    #expect(
      reason.message(in: world.roster)
        == "nothing happens after 16.3 s, because the run became too large: end it earlier, or set size 10")
    #expect(world.now == Instant.zero + .seconds(60) && world.nextEventTime == nil)
    #expect(throws: reason) { try world.apply(.fault(.crash(NodeID(0), .plain)), by: .learner) }
    #expect(simulate(size: 10, for: .seconds(60)).stopReason == nil)
  }

  @Test func `node state counts several times, since snapshots copy it`() {
    // The state is 68 MB when first measured, which only exceeds the limit once copies are counted.
    let world = simulate(size: 512, for: .seconds(17))
    #expect(world.stateBytes < MemoryUse.maxBytes / 2 && world.stopReason != nil)
  }

  @Test func `the contents of dictionaries and sets count toward memory use`() {
    let list = Array(repeating: 0, count: 1_000)
    #expect(heapBytes(of: [1: list, 2: list]) > 16_000)
    #expect(heapBytes(of: Set([list])) > 8_000)
  }

  @Test(arguments: [16, 20_000]) func `a large element counts only as often as it occurs`(period: Int) {
    let log = Array(repeating: 0, count: 50_000)
    let messages = (0..<20_000).map { $0.isMultiple(of: period) ? log : [] }
    let actual = 8 * log.count * messages.count / period
    #expect((actual / 2...2 * actual + 5_000_000).contains(heapBytes(of: messages)))
  }

  @Test(arguments: [(340_500, "340 ms"), (118_251_604, "118 s"), (18_125_000_000, "5.0 h")])
  func `the stop time is rounded for readability`(microseconds: Int, text: String) {
    let error = CommandError.runTooLarge(since: Instant(microseconds: Int64(microseconds)), defaults: [])
    #expect(error.message(in: LeakySystem.scenario(size: 1).roster).contains("after \(text),"))
  }

  @Test func `a run stops at the same event no matter how it's batched`() {
    let unbatchedWorld = simulate(size: 1_500, for: .seconds(60))
    var driver = WorldDriver(LeakySystem.scenario(size: 1_500))
    for second in 1...60 {
      var eventLimit = 0
      while !driver.run([], to: Position(Instant.zero + .seconds(second)), maxEvents: eventLimit) {
        eventLimit += 777
      }
    }
    #expect(
      driver.world.eventCount == unbatchedWorld.eventCount && driver.world.digest == unbatchedWorld.digest
    )
  }

  @Test(.long) func `large snapshots are thinned out, and seeking still works`() {
    var session = Session(LeakySystem.scenario(size: 36))
    session.advance(by: .seconds(100))
    #expect(session.world.stopReason == nil && session.world.stateBytes > 25_000_000)
    #expect(session.snapshots.all.reduce(0) { $0 + $1.world.stateBytes } <= SnapshotStore.maxBytes)
    for second in [3, 41, 77] {
      session.seek(to: Instant.zero + .seconds(second))
      #expect(session.world.digest == simulate(size: 36, for: .seconds(second)).digest)
    }
  }
}
