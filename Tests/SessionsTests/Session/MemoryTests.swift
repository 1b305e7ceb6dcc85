import Testing
import Sampling

@testable import Engine
@testable import Sessions

/// A node that keeps a list of `size` numbers each millisecond, and never forgets one.
private struct Hoard: System {
  var size = 10
  static let description = SystemDescription(
    name: "hoard", version: 1, title: "", summary: "", sources: [], leftOut: "", shape: .row, nodes: ["n1"])
  static let parameters: [Parameter<Hoard>] = [.count("size", \.size, 0...10_000, "how much it keeps")]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Keeper {
    Keeper(list: Array(repeating: 7, count: size))
  }
  func adjust(_ node: inout Keeper) { node.list = Array(repeating: 7, count: size) }

  struct Keeper: Node {
    typealias Request = Never
    enum Message: String, CaseIterable, NamedKinds { case none }
    enum Timer: String, CaseIterable, NamedKinds { case tick }
    /// One list that is kept many times takes the memory of the test only once.
    var list: [Int]
    var lists: [[Int]] = []
    static let fields: [NodeField<Keeper>] = [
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
    let entry = SystemEntry(Hoard.self)
    let setting = Timed(Position.start, Command.set(parameter: "size", to: .int(size)))
    return Scenario(system: entry, roster: entry.schema.roster(), script: [setting])
  }
}

@Suite struct MemoryTests {
  private func played(size: Int, for length: Duration) -> any World {
    var playback = Playback(Hoard.scenario(size: size))
    playback.run([], to: Position(.zero + length))
    return playback.world
  }

  @Test func `a run that grows without end stops, names the parameter, and takes no more commands`() throws {
    var world = played(size: 1_500, for: .seconds(60))
    let reason = try #require(world.stopReason)
    #expect(
      reason.sentence(in: world.roster)
        == "nothing happens after 16 s, because the run became too large: end it earlier, or set size 10")
    #expect(world.now == Instant.zero + .seconds(60) && world.nextEventTime == nil)
    #expect(throws: reason) { try world.apply(.fault(.crash(NodeID(0), .plain)), by: .learner) }
    #expect(played(size: 10, for: .seconds(60)).stopReason == nil)
  }

  @Test func `node state counts several times, since snapshots copy it`() {
    // 68 MB at the first measurement: well below the limit once, but not with its copies.
    let world = played(size: 512, for: .seconds(17))
    #expect(world.stateBytes < MemoryUse.most / 2 && world.stopReason != nil)
  }

  @Test func `what dictionaries and sets hold is counted`() {
    let list = Array(repeating: 0, count: 1_000)
    #expect(bytesOutside(of: [1: list, 2: list]) > 16_000)
    #expect(bytesOutside(of: Set([list])) > 8_000)
  }

  @Test(arguments: [
    (340_500, "340 ms"), (118_251_604, "1 min 58 s"), (3_600_000_001, "1 h"), (18_125_000_000, "5 h 2 min"),
    (90_061_000_000, "1 d 1 h"),
  ])
  func `the time of the stop is readable`(microseconds: Int, text: String) {
    let error = CommandError.runTooLarge(since: Instant(microseconds: Int64(microseconds)), usual: [])
    #expect(error.sentence(in: Hoard.scenario(size: 1).roster).contains("after \(text),"))
  }

  @Test func `it stops at the same event, however its time is cut into pieces`() {
    let whole = played(size: 1_500, for: .seconds(60))
    var pieces = Playback(Hoard.scenario(size: 1_500))
    for second in 1...60 {
      var next = 0
      while !pieces.run([], to: Position(Instant.zero + .seconds(second)), mostEvents: next) { next += 777 }
    }
    #expect(pieces.world.eventCount == whole.eventCount && pieces.world.digest == whole.digest)
  }

  @Test(.long) func `snapshots that weigh much lie further apart, and time goes back as before`() {
    var session = Session(Hoard.scenario(size: 36))
    session.advance(by: .seconds(100))
    #expect(session.world.stopReason == nil && session.world.stateBytes > 25_000_000)
    #expect(session.snapshots.reduce(0) { $0 + $1.world.stateBytes } <= 60_000_000)
    for second in [3, 41, 77] {
      session.seek(to: Instant.zero + .seconds(second))
      #expect(session.world.digest == played(size: 36, for: .seconds(second)).digest)
    }
  }
}
