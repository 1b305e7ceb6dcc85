import Engine
import Testing

@testable import Sessions

/// A chaos test notices the loss of a write even if a later one overwrites it.
@Suite struct HiddenLossTests {
  /// Plays a plan in which eu crashes with the only copy of a write, and us then overwrites the key.
  private func play(crash: String) throws -> FaultPlanRun {
    let forum = try chaos("forum")
    let lines = [
      "1s isolate eu", "1.1s op eu write k a", "1.2s \(crash)", "2s restart eu", "2s heal",
      "4s op us write k b",
    ]
    let script = try ScriptText.read(lines, commandText: CommandText(roster: forum.roster))
    var plan = try forum.plan(0)
    plan.steps = script.commands.map { Timed($0.position, FaultPlan.Step.command($0.content)) }
    return forum.play(plan, seed: 0, findsLoss: true)
  }

  @Test func `a wiped write is lost, although the end of the run doesn't show it`() throws {
    let run = try play(crash: "crash eu wipe")
    #expect(run.world.lostAcknowledgedCount == 0)
    let loss = try #require(run.loss)
    #expect(loss.violation.guarantee == HistoryGuarantee.lostAcked.summary)
    #expect(loss.commands == Array(run.commands.dropLast()))
  }

  @Test func `a write that comes back with its disk isn't lost`() throws {
    let run = try play(crash: "crash eu")
    #expect(run.world.history.count(where: { $0.isAcknowledged }) == 2)
    #expect(run.loss?.violation.guarantee == nil)
  }
}
