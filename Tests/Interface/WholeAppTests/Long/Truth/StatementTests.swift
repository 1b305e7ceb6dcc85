import Engine
import Figures
import Lessons
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Breaks every system in every simple way, and checks what its diagram says against what really happened.
@Suite(.long)
struct StatementTests {
  @Test(
    arguments: Sample.of(
      Catalog.netsplit.names, examples: ["heartbeat-failover", "two-phase-commit", "lease-lock"]))
  func `headlines and captions are true under every disturbance`(_ name: String) throws {
    let opening = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    let system = try #require(
      opening.world as? any AuditedWorld, "Add \(name) to Tests/Interface/WholeAppTests/Long/Truth/Facts")
    var audit = DiagramAudit(system.facts)
    let lessons = try Self.lessons.get().filter { $0.scenarios.contains { $0.system.name == name } }
    let steps = lessons.flatMap { lesson in
      lesson.steps.filter { lesson.scenarios[$0.part].system.name == name }
    }
    let pictures = ([nil] + steps.map(\.layout?.picture)).uniqued()
    for disturbance in Disturbance.standard(for: opening) + system.scripts.map(Disturbance.init) {
      for moment in try disturbance.moments(from: opening) {
        if moment.startsRun { audit.startRun() }
        // A learner can leave the script in a lesson too, so check the diagrams that only lessons ask for.
        audit.check(moment.play.world, pictures: pictures, moment.reproduction)
      }
    }
    audit.findings.report()
    // `CourseWalkTests` audits the lessons, so they're only needed here if they say something more.
    for lesson in lessons where !audit.unusedPatterns.isEmpty {
      audit.check(LessonWalk(lesson), system: name)
    }
    #expect(audit.unusedPatterns == [], "\(name) never says these. Add a script that triggers them.")
  }

  @Test(arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `facts reject a wrong number`(_ name: String) throws {
    let opening = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    var audit = DiagramAudit(try #require(opening.world as? any AuditedWorld).facts)
    let moments = try Disturbance(lines: ["wait 1500ms", "wait 3s"]).moments(from: opening)
    let credulous = Set(moments.flatMap { audit.credulousPatterns(in: $0.play.world) })
    #expect(credulous == [], "These facts of \(name) have to check every number that they match.")
  }

  private static let lessons = Result { try TextScenes.lessonPaths.map(TextScenes.lesson) }
}
