import Engine
import Figures
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// At the default speed, there's time to follow what matters and no waiting for it.
@Suite struct PacingTests {
  private static let frame = Duration.milliseconds(33)

  private func open(_ name: String) throws -> PlayScreen {
    PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
  }

  /// Plays some frames, and returns the simulated time that each one covered.
  private func spans(of play: inout PlayScreen, frames: Int) -> Set<Duration> {
    Set(
      (0..<frames).map { _ in
        let start = play.session.now
        play.tick(Self.frame)
        return play.session.now - start
      })
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `every first experiment can be followed, and holds still`(_ system: String) throws {
    let viewing = try Viewing(system)
    #expect(viewing.tooBrief == [], "netsplit play \(system), experiment 1")
    #expect(viewing.meanings.count == 1, "\(viewing.meanings)")
    #expect(viewing.restlessNodes(on: Size(80, 19)) == [])
    // The shop's count of charges has no shorter wording, so its box widens when it gains a digit.
    #expect(viewing.restlessNodes(on: Size(120, 31), slack: system == "shop" ? 1 : 0) == [])
    #expect((Duration.seconds(1)...Duration.seconds(45)).contains(viewing.length))
  }

  /// At this rate, the pacer doesn't look at the diagram in every frame.
  @Test(.long, arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `nothing is too brief at the screen's own frame rate`(_ system: String) throws {
    #expect(try Viewing(system, frameLength: Self.frame).tooBrief == [])
  }

  /// - Parameter capacity: How many seconds the machine can simulate in one.
  @Test(arguments: [(6, "6× of 60×"), (1_000, "60×")])
  func `a high speed keeps the frames coming, and says what it manages`(capacity: Int, label: String) throws {
    let speed = try #require(Speed("60"))
    var governor = SpeedGovernor()
    var playhead = Instant.zero
    var frameTime = Self.frame
    for _ in 0..<100 {
      governor.record(FrameTiming(actual: frameTime, allowed: .milliseconds(100)), reaching: playhead)
      let span = governor.limit(speed.simulatedTime(in: frameTime), from: playhead)
      playhead = playhead + span
      frameTime = max(Self.frame, span / capacity)
      try #require(frameTime < .milliseconds(110))
    }
    #expect(governor.label(for: speed) == label)
  }

  @Test(arguments: ["raft", "rpc", "two-phase-commit"])
  func `a constant speed doesn't pass for pacing`(_ system: String) throws {
    #expect(try Viewing(system, isConstant: true).tooBrief != [])
  }

  @Test(arguments: [1, 50, 1_000])
  func `a message that's about to arrive doesn't stall the rest of its wave`(microseconds: Int) throws {
    var memory = ViewerMemory()
    let kind = ViewerMemory.MessageKind(name: "ping", state: .normal)
    let allowance = Tempo.Allowance(allowsRenewal: true, spareTime: 1)
    let flight = Duration.milliseconds(20)
    _ = memory.notice(kind, inFlight: Instant.zero..<Instant.zero + .microseconds(microseconds), allowance)
    let rate = memory.notice(kind, inFlight: Instant.zero..<Instant.zero + flight, allowance).rate
    let time = flight / (try #require(rate))
    #expect(time >= Tempo.messageTime && time <= .seconds(2))
  }

  @Test func `a Raft election comes soon, and takes its time`() throws {
    let viewing = try Viewing("raft")
    func isElection(_ frame: Viewing.Frame) -> Bool {
      frame.messages.contains { ["requestVote", "voteReply"].contains($0.kind) }
    }
    #expect(try #require(viewing.time(until: isElection)) <= .milliseconds(2_500))
    #expect(try #require(viewing.time(while: isElection)) >= .milliseconds(1_300))
  }

  @Test func `an occasional request is easy to follow every time`() throws {
    var play = try open("rpc")
    var frameCounts: [Int: Int] = [:]
    for _ in 0..<360 {
      play.tick(Self.frame)
      for message in play.world.inFlightMessages where message.isRequest {
        frameCounts[message.name.number, default: 0] += 1
      }
    }
    #expect((1...5).allSatisfy { frameCounts[$0, default: 0] >= 12 }, "\(frameCounts)")
  }

  @Test(.long) func `routine heartbeats go by faster than a node's view shows them`() throws {
    var play = try PlayScreen.free("raft")
    play.advance(by: .seconds(1))
    play.setPlaying(true)
    _ = spans(of: &play, frames: 150)
    #expect(play.session.now - .zero > .seconds(1) + play.world.playground.simulatedTime(in: .seconds(15)))
  }

  @Test func `a rewound election is shown slowly again`() throws {
    var play = try PlayScreen.free("raft")
    let counts = (0..<2).map { _ in
      play.movePlayhead(to: .zero)
      play.setPlaying(true)
      return (0..<120).count { _ in
        play.tick(Self.frame)
        return play.world.inFlightMessages.contains { $0.name.kind == "requestVote" }
      }
    }
    #expect(counts[0] >= 20 && counts[0] == counts[1])
  }

  @Test func `a chosen speed is constant until it's set back to auto`() throws {
    var play = try open("rpc")
    _ = play.run(line: "speed 1")
    #expect(spans(of: &play, frames: 90) == [Self.frame])
    _ = play.run(line: "speed auto")
    #expect(spans(of: &play, frames: 90).count > 1)
  }

  @Test(arguments: ["raft", "queue-server"], ["+-", "-+"])
  func `faster and slower undo each other`(_ system: String, _ keys: String) throws {
    var play = try open(system)
    let speeds = keys.unicodeScalars.map { key in
      _ = play.update(.character(key))
      return play.controller.constantSpeed
    }
    #expect(speeds[0] != nil && speeds[1] == nil)
  }

  @Test func `a chosen speed outlasts the lesson's page`() throws {
    var play = try PlayScreen.reaching("predict", of: .sample(.retry)) { $0.isQuestionOpen }
    _ = play.run(line: "speed 2")
    play.turnPage(.toStep("naive"))
    #expect(play.controller.constantSpeed == Speed("2"))
  }

  @Test func `the speed of a node's view says nothing about the others`() throws {
    var spansByRun: [Set<Duration>] = []
    for crashes in [[], ["n1", "n2", "n3", "n4"]] {
      var play = try open("raft")
      for line in ["isolate n5"] + crashes.map({ "crash \($0)" }) + ["node-view n5"] {
        _ = play.run(line: line)
      }
      play.setPlaying(true)
      spansByRun.append(spans(of: &play, frames: 200))
    }
    #expect(spansByRun[0].count == 1 && spansByRun[0] == spansByRun[1])
  }
}
