import Lessons
import Sampling
import Testing

@testable import App

/// The first lesson's last goal takes any partition of the servers that stops a write, and nothing else.
@Suite(.long) struct PartitionGoalTests {
  private func wins(_ moves: String) throws -> Bool {
    let lesson = try AppFlowTests.Home().app().library.lesson("what-is-a-distributed-system")
    var play = PlayScreen(lesson, step: "split")
    var transcript = Transcript()
    transcript.start(&play)
    for line in moves.replacing("write", with: "op user write greeting bye").split(separator: "; ") {
      _ = transcript.handle(String(line), in: &play)
    }
    return play.lesson?.taskState == .done
  }

  @Test(arguments: [
    "isolate chicago; write", "partition boston user | rest; write", "partition miami user | rest; write",
    "partition chicago user | rest; write", "partition chicago | miami | boston user; write",
    "write; partition miami | rest; write; partition chicago | rest; write",
  ])
  func `answers other than ours win`(moves: String) throws { #expect(try wins(moves)) }

  @Test(arguments: [
    "partition user | rest; write", "partition user | rest; write; partition miami | rest; play",
    "partition miami | rest; partition user | rest; write", "partition miami | rest; write",
    "partition chicago | rest; heal; write", "partition chicago | rest; play", "crash chicago; write",
    "partition chicago user | rest; op user read greeting",
  ])
  func `shortcuts don't win`(moves: String) throws { #expect(try !wins(moves)) }
}
