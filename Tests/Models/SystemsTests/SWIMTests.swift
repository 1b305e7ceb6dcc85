import Engine
import Sampling
import Sessions
import Testing

@testable import Systems

/// Tests `SWIM` against the paper (Das, Gupta & Motivala, 2002), which the section numbers refer to.
@Suite struct SWIMTests {
  /// Returns the settings for a cluster that skips suspicion and declares unresponsive members dead
  /// immediately.
  private static func noSuspicion(indirect: Int) -> String {
    "set members 12\nset suspicion 0s\nset indirect \(indirect)"
  }

  /// Returns the value of a field on every member that isn't down.
  private func memberValues(in world: any World, field: String) -> [Value] {
    world.nodes.compactMap { $0.condition == .down ? nil : $0.inspection?[field] }
  }

  // MARK: Pings

  /// Section 3.1.
  @Test func `an unresponsive member is suspected, then declared dead after the timeout`() throws {
    let duringSuspicion = try play("swim", "5s crash n7", until: "7s")
    #expect(
      memberValues(in: duringSuspicion, field: "suspects").contains(.list([.text("n7")])),
      "\(duringSuspicion.traceDump)")
    #expect(!memberValues(in: duringSuspicion, field: "dead").contains(.list([.text("n7")])))
    let afterTimeout = try play("swim", "5s crash n7", until: "15s")
    #expect(
      memberValues(in: afterTimeout, field: "dead").allSatisfy { $0 == .list([.text("n7")]) },
      "\(afterTimeout.traceDump)")
    #expect(afterTimeout.unmetEventualInvariants == [])
  }

  /// Section 3.1.
  @Test(.long)
  func `indirect pings keep a single cut link from causing a false positive`() throws {
    let withIndirectPings = try play("swim", "\(Self.noSuspicion(indirect: 3))\n1s cut n3-n7", until: "60s")
    #expect(
      withIndirectPings.global("wrongly_dead") == .int(0) && !withIndirectPings.traceDump.contains("declares")
    )
    let withoutIndirectPings = try play(
      "swim", "\(Self.noSuspicion(indirect: 0))\n1s cut n3-n7", until: "60s")
    #expect(withoutIndirectPings.traceDump.contains("declares n7 dead"), "\(withoutIndirectPings.traceDump)")
  }

  /// Section 4.3: at most 2n - 1 periods for a list of n members.
  @Test func `in round-robin order, every member pings every other within two passes`() throws {
    let peerCount = 11
    let maxGap = 2 * peerCount - 1
    let world = try play("swim", "set order round_robin", until: "120s")
    let pings = pings(in: world)
    for sender in 0..<12 {
      for receiver in 0..<12 where sender != receiver {
        let times = pings.filter { $0.from == sender && $0.to == receiver }.map(\.period)
        let gaps = zip(times, times.dropFirst()).map { $1 - $0 }
        #expect(
          times.count > 15 && gaps.allSatisfy { $0 <= maxGap }, "n\(sender + 1) n\(receiver + 1): \(gaps)")
      }
    }
  }

  /// A ping, and the number of the period in which it was sent.
  private struct Ping {
    let from: Int
    let to: Int
    let period: Int
  }

  private func pings(in world: any World) -> [Ping] {
    let period = SWIM.period.inMicroseconds
    return (0..<world.traceCount).compactMap { index in
      let event = world.traceEvent(index)
      guard event.kind == .send, event.message?.kind == "ping", let from = event.node, let to = event.peer
      else { return nil }
      return Ping(from: from.index, to: to.index, period: Int(event.time.microseconds / period))
    }
  }

  /// Returns the mean number of periods until a member is next pinged, averaged over every member and every
  /// period in which it could have crashed.
  private func meanDetectionTime(_ members: Int, _ order: String, until end: String) throws -> Double {
    let world = try play("swim", seed: 3, "set members \(members)\nset order \(order)", until: end)
    let allPings = pings(in: world)
    let periods = (allPings.map(\.period).max() ?? 0) + 1
    var sum = 0
    var count = 0
    for member in 0..<members {
      var isPinged = Array(repeating: false, count: periods)
      for ping in allPings where ping.to == member { isPinged[ping.period] = true }
      for start in 1..<periods - 20 {
        guard let first = isPinged[start...].firstIndex(of: true) else { continue }
        sum += first - start + 1
        count += 1
      }
    }
    return Double(sum) / Double(count)
  }

  /// Section 3.2: 1 / (1 - (1 - 1/(n - 1))^(n - 1)) periods, which tends to e / (e - 1) = 1.582.
  @Test(.long, arguments: [(10, "400s", 1.5301), (50, "80s", 1.5726)])
  func `with random pings, detection time barely depends on cluster size`(
    _ members: Int, _ end: String, _ expected: Double
  ) throws {
    let mean = try meanDetectionTime(members, "random", until: end)
    #expect(abs(mean - expected) < 0.05, "\(mean)")
    #expect(try meanDetectionTime(members, "round_robin", until: end) < expected + 0.05)
  }

  // MARK: Rumors

  /// Section 4.2.
  @Test func `a suspected member refutes the rumor with a higher incarnation`() throws {
    let world = try play("swim", "set suspicion 6s\n5s freeze n7 for 3s", until: "15s")
    #expect(
      world.traceDump.contains("suspects n7") && !world.traceDump.contains("declares"), "\(world.traceDump)")
    #expect(world.field("n7", "incarnation") != .int(0))
    #expect(
      memberValues(in: world, field: "suspects").allSatisfy { $0 == .list([]) }
        && world.unmetEventualInvariants == [])
  }

  /// Section 4.2.
  @Test func `an ack clears the suspicion of the member that sent the ping`() throws {
    let world = try play("swim", "set refute off\nset suspicion 60s\n2s freeze n7 for 3s", until: "30s")
    #expect(world.traceDump.contains("suspects n7") && world.field("n7", "incarnation") == .int(0))
    #expect(memberValues(in: world, field: "suspects").allSatisfy { $0 == .list([]) })
  }

  @Test(.long)
  func `both sides rediscover each other after a partition heals`() throws {
    let world = try play(
      "swim", "1s partition n1 n2 n3 n4 n5 n6 | rest\n20s heal", until: "60s")
    #expect(
      world.unmetEventualInvariants == [] && world.traceDump.contains("declares n1 dead"),
      "\(world.traceDump)")
  }

  /// Section 4.1: in O(log n) periods.
  @Test(arguments: [12, 24, 64]) func `every member learns of a death within a few periods`(_ members: Int)
    throws
  {
    let world = try play("swim", "set members \(members)\n5s crash n5", until: "20s")
    let spread = try #require(world.column("spread", of: "rumors").first)
    guard case .time(let time) = spread else {
      Issue.record("some members never learned of the death: \(world.rows(of: "rumors") ?? [])")
      return
    }
    #expect(time <= .seconds(4), "\(time)")
    #expect(world.column("dead", of: "rumors") == [.int(members - 1)])
  }

  /// These match HashiCorp's memberlist with a multiplier of 3.
  @Test func `the retransmit limit is three times the logarithm of the cluster size`() {
    #expect([0, 1, 9, 10, 99, 100].map(SWIM.retransmitLimit) == [0, 3, 3, 6, 6, 9])
  }

  // MARK: Load

  @Test(.long)
  func `doubling the cluster doubles each member's load only with all-to-all`() throws {
    func load(_ members: Int, _ detector: String) throws -> Value? {
      try play("swim", "set members \(members)\nset detector \(detector)", until: "10s").global("load")
    }
    #expect(try [12, 24, 48].map { try load($0, "swim") } == [.int(4), .int(4), .int(4)])
    #expect(try [12, 24, 48].map { try load($0, "all_to_all") } == [.int(22), .int(46), .int(94)])
  }

  @Test func `all-to-all also detects a crash and recovers from a false positive`() throws {
    let world = try play(
      "swim", "set detector all_to_all\nset suspicion 1s\n3s crash n2\n5s freeze n7 for 4s", until: "20s")
    #expect(
      world.traceDump.contains("declares n7 dead") && world.unmetEventualInvariants == [],
      "\(world.traceDump)")
  }

  // MARK: The number of members

  @Test func `the members setting determines the roster`() throws {
    for count in [6, 24, 64] {
      let world = try play("swim", "set members \(count)", until: "1s")
      #expect(world.roster.nodes == (1...count).map { "n\($0)" } && world.global("members") == .int(count))
    }
    #expect(try play("swim", until: "1s").roster.nodes.count == 12)
  }

  @Test func `the number of members can't change during a run`() throws {
    var world = try play("swim", "set members 24", until: "1s")
    try world.apply(.set(parameter: "members", to: .int(24)), by: .learner)
    #expect(throws: CommandError.fixedNodeCount(parameter: "members", .int(24))) {
      try world.apply(.set(parameter: "members", to: .int(25)), by: .learner)
    }
    #expect(throws: Diagnostic.self) { try play("swim", "nodes a b c", until: "1s") }
  }

  @Test func `a replay can apply the same faults to a larger cluster`() throws {
    var reader = ScenarioReader(systems: .netsplit)
    for (index, line) in ["system swim", "set members 12", "5s crash n7"].enumerated() {
      try reader.read(line, line: index + 1)
    }
    let run = try Run(
      name: "few", scenario: reader.finish(), branches: Branches(end: try Position(parsing: "20s")))
    let largerRun = Session.makeReplay(of: run, named: "many", with: .set(parameter: "members", to: .int(24)))
    let world = WorldDriver(playing: largerRun).world
    #expect(world.roster.nodes.count == 24)
    #expect(world.column("member", of: "rumors") == [.text("n7")])
    let lines = ScenarioText.print(largerRun.scenario)
    #expect(try ScenarioText.read(lines, systems: .netsplit).roster == largerRun.scenario.roster)
  }
}
