import Engine
import Sampling
import Sessions
import Systems
import TUI
import Testing
import Workloads

@testable import App
@testable import Panels
@testable import Stage

/// Long-running commands show their progress, and Esc stops them.
@Suite struct LongCommandTests {
  private func play(_ system: String, _ lines: String...) throws -> PlayScreen {
    var play = try PlayScreen.free(system)
    for line in lines { _ = play.run(line: line) }
    return play
  }

  private func screen(_ play: PlayScreen) -> String { play.renderScreen().rows.joined(separator: "\n") }

  @Test(.long) func `a long seek shows progress and ends in the same state as a direct advance`() throws {
    var play = try play("heartbeat-failover", "seek 1h")
    #expect(play.hasLongTask)
    play.advanceLongTask()
    let text = screen(play)
    #expect(text.contains("Going to 1:00:00.000") && text.contains("Esc stops"), "\(text)")
    #expect(play.session.now < Instant.zero + .seconds(3_600))
    play.finishLongTask()
    #expect(play.session.now == Instant.zero + .seconds(3_600) && play.status.hasPrefix("At 1:00:00.000."))
    var reference = try self.play("heartbeat-failover").session
    reference.advance(by: .seconds(3_600))
    #expect(play.world.digest == reference.world.digest)
  }

  @Test(.long) func `Esc stops a seek and keeps the progress made so far`() throws {
    var play = try play("heartbeat-failover", "seek 1h")
    for _ in 0..<3 { play.advanceLongTask() }
    _ = play.update(.character("c"))
    #expect(play.hasLongTask, "other keys don't interrupt the seek")
    let stopTime = play.session.now
    _ = play.update(.escape)
    #expect(!play.hasLongTask && play.session.now == stopTime && play.session.end == stopTime)
    #expect(play.status == "Stopped at \(stopwatchText(stopTime)).")
    #expect(play.session.branches.commands.isEmpty)
  }

  @Test func `a short seek finishes immediately`() throws {
    let play = try play("heartbeat-failover", "seek 4s")
    #expect(!play.hasLongTask && play.session.now == Instant.zero + .seconds(4))
  }

  @Test func `chaos finds the planted bug, and Enter opens a minimized run`() throws {
    var play = try play("replicated-kv", "set ack at_once", "chaos 2")
    #expect(screen(play).contains("0 of 2 fault plans, no violations so far"))
    play.finishLongTask()
    guard case .picker(let picker) = play.overlay else {
      Issue.record("\(play.status)")
      return
    }
    #expect(picker.rows.allSatisfy { play.line(of: $0).hasPrefix("chaos seed ") && !$0.detail.isEmpty })
    _ = play.update(.enter)
    #expect(play.hasLongTask)
    play.finishLongTask()
    #expect(play.session.name.hasPrefix("chaos-") && play.session.now == .zero, "\(play.status)")
    #expect(play.session.scenario.script.count <= 6)
    let status = play.status
    play.controller.session.seek(to: play.session.end)
    let violations = RunVerdict(of: play.world, requiresProgress: true).violations
    #expect(
      violations.contains { status.contains($0.summary) },
      "the status describes this run's violation: \(status)")
    _ = play.update(.character("z"))
    #expect(play.session.name == "main", "undo restores the original run: \(play.status)")
  }

  @Test func `stopping chaos reports the results so far`() throws {
    var play = try play("replicated-kv", "chaos 1000")
    play.advanceLongTask()
    _ = play.update(.escape)
    #expect(play.status == "1 fault plan of one minute each: no guarantee was violated.")
  }

  @Test(.long) func `chaos explains why it can't run without guarantees or on a recording`() throws {
    var play = PlayScreen.free(BenchmarkWorkload.pingPong.system)
    _ = play.run(line: "chaos")
    #expect(!play.hasLongTask && play.status.contains("has no guarantees"))
    play = PlayScreen(play.session, mode: .replay(mismatch: nil))
    _ = play.run(line: "chaos")
    #expect(!play.hasLongTask && play.status.contains("recording"))
  }
}
