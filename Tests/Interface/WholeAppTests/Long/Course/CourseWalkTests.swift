import Engine
import Lessons
import Sampling
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Takes every lesson as a diligent learner and as a hasty one, and inspects each screen.
///
/// To check something about the whole course, add an inspection here instead of walking it again.
@Suite struct CourseWalkTests {
  private static let library = AppFlowTests.Home().app().library

  @Test(.long, arguments: Sample.of(library.outline.defaultTrack.lessons))
  func `every page of the introduction passes inspection in a small window`(_ id: String) throws {
    let walk = try inspect(Self.library.lesson(id), isDiligent: true, sizes: [Size(80, 24)])
    ExampleInspection(walk: walk).expectOneLayout()
    let choosesHeadlines = walk.stops.allSatisfy { $0.play.lesson?.page.headlines != nil }
    #expect(choosesHeadlines, "\(id) has to start with a headlines fence.")
    let stillness = StillnessInspection(lessonID: id, walk: walk)
    stillness.expectStillBoxes(on: [Size(80, 24), Size(120, 35)])
  }

  @Test(
    .long, arguments: Sample.of(library.course.map(\.id), examples: ["split-brain"]),
    [true, false])
  func `every page of a lesson passes inspection`(_ id: String, isDiligent: Bool) throws {
    let lesson = try Self.library.lesson(id)
    let sizes = Sample.depth(isDiligent ? Size.audited : [Size(80, 24)], full: Size.audited)
    try inspect(lesson, isDiligent: isDiligent, sizes: sizes)
  }

  @discardableResult
  private func inspect(_ lesson: Lesson, isDiligent: Bool, sizes: [Size]) throws -> LessonWalk {
    let walk = LessonWalk(lesson, isDiligent: isDiligent)
    let endsWithRecap = walk.isFinished && walk.stops.last?.play.lesson?.step.isRecap == true
    #expect(endsWithRecap, "netsplit learn \(lesson.header.id)")
    let recap = PlayScreen(LessonRun(lesson), LessonRun.makeSession(for: lesson), step: "recap")
    #expect(recap.lesson?.step.isRecap == true, "netsplit learn \(lesson.header.id) --step recap")
    for stop in walk.stops {
      expectCleanScreens(stop.play, stop.reproduction, sizes: sizes)
      let page = try #require(PageInspection(stop))
      page.expectFixedLayouts()
      page.expectWholeColumn()
      page.expectPauseBesidePicture()
      page.expectRestartKey()
      stop.play.expectHarmlessClocks(stop.reproduction)
      guard stop.moment == .opening, isDiligent || Sample.isFull else { continue }
      page.expectOneSheet()
      page.expectGoalWhileActing()
      page.expectAllOptions()
      page.expectWholeRecap()
      guard isDiligent else { continue }
      page.expectEvidence()
      page.expectHintsToReachGoal()
    }
    if isDiligent {
      #expect(PageProof.headlineFindings(at: walk.stops).filter { !$0.holds }.map(\.text) == [])
    }
    try expectTrueDiagrams(in: walk)
    return walk
  }

  private func expectTrueDiagrams(in walk: LessonWalk) throws {
    for system in walk.stops.map(\.play.session.scenario.system.name).uniqued() {
      let stop = walk.stops.first { $0.play.session.scenario.system.name == system }
      var audit = DiagramAudit(try #require(stop?.play.world as? any AuditedWorld).facts)
      audit.check(walk, system: system)
      audit.findings.report()
    }
  }
}

extension DiagramAudit {
  /// Checks the pages that show one system, since the facts are about that one, and a lesson can show others.
  mutating func check(_ walk: LessonWalk, system: String) {
    for stop in walk.stops where stop.play.session.scenario.system.name == system {
      startRun()
      check(stop.play.world, pictures: [stop.play.context.picture], stop.reproduction)
    }
  }
}
