import Engine
import Sampling
import Systems
import TUI
import Testing

@testable import App

/// Makes the moves that everyone tries first, in every system. `StatementTests`, `StageWalkTests` and
/// `WireTests` apply the same checks to many more moves, but CI has time for only a few systems there.
@Suite struct OrdinaryFaultTests {
  @Test(.long, arguments: Sample.of(Catalog.netsplit.names))
  func `the screen stays clean and true through a crash and a partition`(_ name: String) throws {
    var lecture = try Lecture(name)
    var audit = DiagramAudit(try #require(lecture.world as? any AuditedWorld).facts)
    var steps = "netsplit play \(name)"

    func pressAndInspect(_ keys: String) throws {
      lecture.press(keys)
      lecture.wait(.milliseconds(1_500))
      steps += ", \(keys), :seek +1500ms"
      expectCleanScreens(lecture.play, steps, sizes: [lecture.play.size])
      audit.check(lecture.world, pictures: [nil], steps)
      let stage = try #require(DrawnStage(lecture.play, size: lecture.play.size), lecture.play.report(steps))
      #expect(stage.problems.map { "\($0): \($1)" } == [], lecture.play.report(steps))
    }

    try pressAndInspect("1")
    let first = try #require(lecture.play.nodeNumbers.first { $0.value == 1 }).key
    try pressAndInspect("c")
    #expect(lecture.world.condition(of: first) == .down, lecture.play.report(steps))
    try pressAndInspect("p 2 enter")
    #expect(hasBrokenLink(lecture.world), lecture.play.report(steps))
    try pressAndInspect("h")
    #expect(!hasBrokenLink(lecture.world), lecture.play.report(steps))
    audit.findings.report()
  }

  private func hasBrokenLink(_ world: any World) -> Bool {
    let ids = world.roster.ids
    let evidence = Evidence(world: world)
    return ids.contains { from in ids.contains { $0 != from && !evidence.isOpen(from: from, to: $0) } }
  }
}
