import Engine
import Lessons
import Sampling
import Sessions
import Systems
import Testing

@testable import App

/// Roles that are slow to look up are left for the job that opens a scenario.
@Suite struct DeferredRoleTests {
  private let text = "system raft\nset workload on\nat 8s crash leader\n"

  @Test(.long) func `deferring them gives the same file`() throws {
    var file = try ScenarioFile.read(text, systems: .netsplit, defersSlowRoles: true)
    #expect(file.deferredMoves.count == 1)
    try file.addDeferredMoves()
    #expect(try file == ScenarioFile.read(text, systems: .netsplit))
  }

  @Test(.long) func `a role that nobody has is reported with its line`() throws {
    let file = try ScenarioFile.read(
      text + "at 8001ms crash leader", systems: .netsplit, defersSlowRoles: true)
    let home = AppFlowTests.Home()
    var app = home.app()
    app.open(file, named: "raft")
    #expect(app.isInMenu && app.screen.status.contains("line 4"))
  }
}
