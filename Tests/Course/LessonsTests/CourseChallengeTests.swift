import Engine
import Foundation
import Panels
import Sampling
import Systems
import Testing

@testable import Lessons

/// Checks the course's challenges as a whole. `Tests/run` proves each of them.
@Suite struct CourseChallengeTests {
  @Test func `every system has a challenge`() {
    let missing = Set(Catalog.netsplit.names).subtracting(courseLibrary.challenges.map(\.system))
    #expect(missing == [])
  }

  @Test func `every challenge is named after its file and belongs to a lesson or a test`() throws {
    let files = try FileManager.default.contentsOfDirectory(atPath: lessonFolder.path() + "/challenges")
    #expect(courseLibrary.problems == [])
    #expect(Set(courseLibrary.challenges.map { $0.id + ".challenge.md" }) == Set(files))
    let lessonIDs = courseLibrary.entries.compactMap(\.header?.id)
    let tests = try courseLibrary.outline.tracks.compactMap { try courseLibrary.test(of: $0) }
    let others = courseLibrary.challenges.filter { !lessonIDs.contains($0.lesson ?? "") }
    #expect(Set(others.map(\.id)) == Set(tests.flatMap(\.challenges).map(\.content.id)))
  }
}
