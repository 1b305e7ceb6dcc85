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
@Suite(.long) struct LongCommandTests {
  private func play(_ system: String, _ lines: String...) throws -> PlayScreen {
    var play = try PlayScreen.free(system)
    for line in lines { _ = play.run(line: line) }
    return play
  }

  private func screen(_ play: PlayScreen) -> String { play.renderScreen().rows.joined(separator: "\n") }

  @Test
  func `a long seek shows progress and ends in the same state as a direct advance`() throws {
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

  @Test
  func `Esc stops a seek and keeps the progress made so far`() throws {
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

}
