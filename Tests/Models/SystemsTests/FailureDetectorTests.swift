import Engine
import Sessions
import Testing

@Suite struct FailureDetectorTests {
  /// The lesson's setup: n1 is nearby, n2 is far away, and n3 is far away and sometimes busy.
  static let lessonSetup = """
    link n1-monitor 5ms
    link n2-monitor 80ms jitter 40ms
    link n3-monitor 80ms jitter 40ms
    set late 2
    """

  /// Returns the suspected node of each false suspicion, or of each correct one.
  private func suspects(_ world: any World, falsely isFalse: Bool) -> [String] {
    zip(world.column("node", of: "suspicions"), world.column("wrong", of: "suspicions"))
      .filter { $0.1 == .bool(isFalse) }.map(\.0.description)
  }

  // MARK: Suspicions

  @Test func `a heartbeat clears the suspicion`() throws {
    let world = try play("failure-detector", "2s freeze n2 for 3s", until: "8s")
    #expect(
      suspects(world, falsely: true) == ["n2"] && world.global("false_suspicions") == .int(1),
      "\(world.traceDump)")
    #expect(world.field("monitor", "suspects") == .list([]))
    #expect(world.column("until", of: "suspicions") == [.time(.milliseconds(5_010))])
  }

  /// Eventual accuracy, from the same section. The network is stable after 10 s.
  @Test func `no live node is suspected once the network is stable`() throws {
    let faults = "1s isolate n1\n2s freeze n2 for 3s\n3s crash n3\n9s heal\n9s restart n3"
    for detector in ["fixed", "phi"] {
      let world = try play("failure-detector", "set detector \(detector)\n\(faults)", until: "20s")
      #expect(world.field("monitor", "suspects") == .list([]), "\(detector)")
      #expect(world.unmetEventualInvariants.isEmpty, "\(detector)")
      #expect(
        suspects(world, falsely: true).contains("n1") && suspects(world, falsely: false) == ["n3"],
        "\(world.traceDump)")
    }
  }

  // MARK: Tuning

  @Test func `a 300 ms timeout causes a few false suspicions, all of the busy node`() throws {
    for seed in UInt64(1)...5 {
      let world = try play(
        "failure-detector", seed: seed, Self.lessonSetup + "\nset timeout 300ms", until: "60s")
      let falseSuspects = suspects(world, falsely: true)
      #expect(
        (1...12).contains(falseSuspects.count) && Set(falseSuspects) == ["n3"],
        "seed \(seed): \(falseSuspects)")
      #expect(suspects(world, falsely: false) == [])
    }
  }

  @Test func `a longer timeout makes fewer mistakes but detects crashes later`() throws {
    var mistakeCounts: [Int] = []
    var times: [Value] = []
    for timeout in ["300ms", "600ms", "1200ms", "5s"] {
      let world = try play(
        "failure-detector", seed: 4, Self.lessonSetup + "\nset timeout \(timeout)\n59s crash n3", until: "70s"
      )
      mistakeCounts.append(suspects(world, falsely: true).count)
      times += world.column("detect_time", of: "suspicions").suffix(1)
    }
    #expect(
      mistakeCounts == mistakeCounts.sorted(by: >) && mistakeCounts[0] > 2 && mistakeCounts[2] == 0,
      "\(mistakeCounts) \(times)")
    let detectionTimes = times.compactMap { if case .time(let time) = $0 { time } else { nil } }
    #expect(
      detectionTimes.count == 4 && detectionTimes == detectionTimes.sorted()
        && detectionTimes[3] > .seconds(4), "\(times)")
  }

  @Test func `phi waits longer for a node with irregular heartbeats`() throws {
    let world = try play(
      "failure-detector", seed: 4, Self.lessonSetup + "\nset detector phi\n50s crash n1\n50s crash n2",
      until: "55s")
    let detectionTimes = Dictionary(
      zip(
        world.column("node", of: "suspicions"), world.column("detect_time", of: "suspicions")
      ).filter { $0.1 != .none }, uniquingKeysWith: { $1 })
    guard case .time(let near)? = detectionTimes[.text("n1")],
      case .time(let far)? = detectionTimes[.text("n2")]
    else {
      Issue.record("\(world.traceDump)")
      return
    }
    #expect(near < .milliseconds(320) && far > .milliseconds(350) && far < .milliseconds(600))
  }

  @Test func `phi avoids the false suspicions of an equally fast fixed timeout`() throws {
    func run(_ setting: String) throws -> any World {
      let script = Self.lessonSetup + "\nset late 0\nset deviation 60ms\n\(setting)\n60s crash n1"
      return try play("failure-detector", seed: 6, script, until: "62s")
    }
    let phi = try run("set detector phi")
    #expect(suspects(phi, falsely: true) == [] && suspects(phi, falsely: false) == ["n1"])
    let fixed = try run("set timeout 310ms")
    #expect(suspects(fixed, falsely: true).count >= 5)
    let times = [phi, fixed].compactMap { world -> Duration? in
      if case .time(let time)? = world.column("detect_time", of: "suspicions").last(where: { $0 != .none }) {
        time
      } else {
        nil
      }
    }
    #expect(times.count == 2 && abs((times[0] - times[1]).inMicroseconds) < 10_000, "\(times)")
  }

  /// There are about 1,500 intervals in 300 s.
  @Test(.long, arguments: [(1, 110...190), (2, 5...28), (8, 0...0)])
  func `with normally distributed intervals, each step of phi makes mistakes ten times rarer`(
    _ threshold: Int, _ expected: ClosedRange<Int>
  ) throws {
    let script = "set deviation 50ms\nset detector phi\nset threshold \(threshold)"
    let count = suspects(try play("failure-detector", script, until: "300s"), falsely: true).count
    #expect(expected.contains(count), "\(count)")
  }

  @Test func `rare stalls fool phi at its usual threshold`() throws {
    let world = try play("failure-detector", seed: 6, Self.lessonSetup + "\nset detector phi", until: "60s")
    #expect(suspects(world, falsely: true).contains("n3"))
  }
}
