import Sampling
import Systems
import Testing

@testable import Engine
@testable import Sessions

/// Changes a run's state without any event.
private protocol NodeCopying { func copyingFirstNodeToSecond() -> any World }

extension Simulation: NodeCopying {
  func copyingFirstNodeToSecond() -> any World {
    var copy = self
    copy.processes[1] = processes[0]
    return copy
  }
}

@Suite struct RunDigestTests {
  private func session(_ lines: String..., for duration: Duration) throws -> Session {
    var session = Session(try ScenarioText.read(["system heartbeat-failover"] + lines, systems: .netsplit))
    session.advance(by: duration)
    return session
  }

  private func lastRun(_ lines: [String]) throws -> Run {
    let text = ([RecordingText.header] + lines).joined(separator: "\n") + "\n"
    return try #require(try RecordingText.read(text, systems: .netsplit).recording.runs.last)
  }

  @Test func `a short run gets the full digest`() throws {
    let world = try session(for: .seconds(2)).world
    #expect(RunDigest(of: world) == RunDigest(bits: world.digest(of: .events, stride: 1), stride: 1))
  }

  @Test(.long) func `a long run is sampled, and its recording replays in sync`() throws {
    var session = try self.session(for: .seconds(10))
    while session.world.traceCount < 3 * RunDigest.sampleSize { session.advance(by: .seconds(10)) }
    session.finish()
    let run = try lastRun(session.takeLines())
    let digest = try #require(run.digest)
    #expect(digest.stride > 1)
    #expect(run.isInSync(with: WorldDriver(playing: run).world) == true)
  }

  @Test func `a report's digest differs if the events do, or only the final state`() throws {
    let worlds = try ["book", "lamp"].map {
      try session("at 1s op n1 write cart \($0)", for: .seconds(2)).world
    }
    #expect(worlds[0].reportedDigest != worlds[1].reportedDigest)

    let changed = try #require(worlds[0] as? any NodeCopying).copyingFirstNodeToSecond()
    #expect(changed.digest(of: .events, stride: 1) == worlds[0].digest(of: .events, stride: 1))
    #expect(changed.reportedDigest != worlds[0].reportedDigest)
  }

  @Test func `a sampled digest notices a small change between its samples`() throws {
    let earlyCrash = try session("at 1001ms crash n3", "at 1050ms restart n3", for: .seconds(3)).world
    let lateCrash = try session("at 1002ms crash n3", "at 1050ms restart n3", for: .seconds(3)).world
    let stride = earlyCrash.traceCount + 1
    #expect(earlyCrash.digest(of: .events, stride: stride) != lateCrash.digest(of: .events, stride: stride))
  }

  @Test func `a sampled digest notices a different value in a move`() throws {
    let digests = try ["book", "lamp"].map { value in
      let run = try lastRun([
        "run a", "system heartbeat-failover", "1s op n1 write cart \(value)", "2s reached",
      ])
      return WorldDriver(playing: run).world.digest(of: .events, stride: 1_000_001)
    }
    #expect(digests[0] != digests[1])
  }

  @Test func `a second digest for the same run doesn't replace the first`() throws {
    let ends = ["4s end digest=0000000000000001", "4s end digest=0000000000000002"]
    #expect(try lastRun(["run a", "system heartbeat-failover"] + ends).digest?.bits == 1)
  }

  @Test(arguments: ["stride=0", "stride=-3", "stride=x", "stride="])
  func `a bad stride is an error`(_ stride: String) {
    #expect(throws: Diagnostic.self) {
      try lastRun(["run a", "system heartbeat-failover", "4s end digest=0000000000000001 \(stride)"])
    }
  }
}
