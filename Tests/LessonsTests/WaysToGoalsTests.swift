import Views
import Engine
import Lessons
import Sampling
import Sessions
import Systems
import Testing

/// What `prove` tells an author about random ways to a goal.
@Suite struct WaysToGoalsTests {
  @Test(.long) func theShortestWayHasOnlyNeededCommandsEvenIfTheSearchHasUsedUpItsEvents() throws {
    // By 9 s every random run has had many commands, and the goal needs only a crash.
    let skeleton = LessonSkeleton(id: "ring", system: Catalog.template).text
    let text = skeleton.replacing("any(ops)", with: "now >= 9s")
    let lesson = try #require(
      LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames).lesson)
    let seeds = UInt64(0)..<40
    let finding = try #require(Proof.of(lesson, seeds: seeds).first { $0.sentence.contains("random runs") })
    let played = try #require(finding.sentence.firstMatch(of: #/of (\d+) random runs/#)?.output.1)
    #expect(try #require(Int(played)) < seeds.count, "the search must end early: \(finding.sentence)")
    let verbs = try #require(finding.counterexample).lines.map { $0.split(separator: " ")[1] }
    #expect(finding.holds && verbs == ["crash"], "\(finding)")
  }
}
