import Engine
import Lessons
import Sampling
import Sessions
import Systems
import Testing

/// Tests what `prove` reports about random solutions to a goal.
@Suite struct RandomSolutionsTests {
  @Test(.long) func `the shortest solution is shrunk even if the search exhausted its event budget`() throws {
    // By 9 s, every random run has issued many commands, but the goal needs only a crash.
    let skeleton = LessonTemplate(id: "ring", system: Catalog.template).text
    let text = skeleton.replacing("any(ops)", with: "now >= 9s")
    let lesson = try #require(parseLesson(text).lesson)
    let seeds = UInt64(0)..<40
    let finding = try #require(
      Proof.findings(for: lesson, seeds: seeds).first { $0.message.contains("random runs") })
    let runCount = try #require(finding.message.firstMatch(of: #/of (\d+) random runs/#)?.output.1)
    #expect(try #require(Int(runCount)) < seeds.count, "the search must end early: \(finding.message)")
    let commandNames = try #require(finding.counterexample).lines.map { $0.split(separator: " ")[1] }
    #expect(finding.holds && commandNames == ["crash"], "\(finding)")
  }
}
