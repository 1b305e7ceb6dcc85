import Engine
import Sampling
import Sessions
import Testing

@testable import Lessons

@Suite(.long)
struct PossibleResultsTests {
  /// Otherwise, the player would refuse an honest recording from release 1.0.
  @Test func `a recording of any puzzle's solution is accepted as a win`() throws {
    var confirmedCount = 0
    let ids = Sample.of(courseLessons.map(\.header.id), every: 6)
    for lesson in courseLessons where ids.contains(lesson.header.id) {
      for puzzle in lesson.puzzles {
        let name = "\(lesson.header.id) \(puzzle.goal.id)"
        let attempt = try #require(ClassicFailure(parsing: "- \(name): Title")).attempt(in: lesson)
        guard case .run(let run, let step?) = attempt?.content else { continue }
        let results = lesson.possibleResults(of: Session(resuming: run), at: step)
        #expect(results.contains(.won), "\(name)")
        if results == [.won] { confirmedCount += 1 }
      }
    }
    #expect(confirmedCount >= ids.count)
  }
}
