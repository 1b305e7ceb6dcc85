import Engine
import Sampling
import Sessions
import Testing

@testable import Lessons

/// Checks that the course's design puzzles agree with the advice in their recaps.
@Suite struct DesignGoalTests {
  @Test(.long, arguments: [3, 4, 6, 9, 12, 16, 25, 32, 47, 64])
  func `any bucket count wins if it spreads well enough`(_ count: Int) throws {
    let lesson = try #require(parseLesson(lessonText("09-services-at-web-scale/57-resharding")).lesson)
    let goal = try #require(lesson.steps.flatMap(Page.pages).first { $0.goalID == "spread" }?.goal)
    let end = Instant.zero + .seconds(6)
    var attempt = ChallengeAttempt(goal, in: lesson.scenario(of: goal), until: end, maxEvents: 100_000)
    attempt.make(Timed(Position(.zero), .set(parameter: "order_key", to: .text("customer"))))
    attempt.make(Timed(Position(.zero), .set(parameter: "buckets", to: .int(count))))
    attempt.advance(to: Position(end))
    #expect(attempt.moves.count == 2)
    #expect(count >= 12 ? attempt.wonAt != nil : attempt.isLost)
  }

  /// `RegionFailoverTests` checks the recap's other claim, that such a pair never loses a write.
  @Test(.long) func `failover between two copies wins, and its lesson proves what it can't survive`() throws {
    let lesson = try #require(parseLesson(lessonText("11-running-in-production/66-region-failover")).lesson)
    let findings = Proof.findings(for: lesson, seeds: 0..<1)
    #expect(findings.filter { !$0.holds }.map(\.text) == [])
    #expect(Set(findings.map(\.subject)).isSuperset(of: ["goal ready", "predict p2"]))
  }
}
