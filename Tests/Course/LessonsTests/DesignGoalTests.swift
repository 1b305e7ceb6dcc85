import Engine
import Sampling
import Sessions
import Testing

@testable import Lessons

/// Checks that the course's design puzzles agree with the advice in their recaps.
@Suite(.long)
struct DesignGoalTests {
  @Test(arguments: Array(3...17) + [25, 47, 64])
  func `any bucket count wins if it spreads well enough`(_ count: Int) throws {
    let lesson = try #require(parseLesson(lessonText("09-services-at-web-scale/65-resharding")).lesson)
    let goal = try #require(lesson.steps.flatMap(Page.pages).first { $0.goalID == "spread" }?.goal)
    // With ten buckets, one shard's share is 40%, and chance keeps it over the limit for a few more seconds.
    let end = Instant.zero + .seconds(9)
    var attempt = ChallengeAttempt(goal, in: lesson.scenario(of: goal), until: end, maxEvents: 100_000)
    attempt.make(Timed(Position(.zero), .set(parameter: "order_key", to: .text("customer"))))
    attempt.make(Timed(Position(.zero), .set(parameter: "buckets", to: .int(count))))
    attempt.advance(to: Position(end))
    #expect(attempt.moves.count == 2)
    let spreadsWell = [3, 4].allSatisfy { shardCount in
      let mostBuckets = (count + shardCount - 1) / shardCount
      return mostBuckets * shardCount * 100 <= count * 120
    }
    #expect(spreadsWell ? attempt.wonAt != nil : attempt.isLost)
  }

  /// `RegionFailoverTests` checks the recap's other claim, that such a pair never loses a write.
  @Test func `failover between two copies wins, and its lesson proves what it can't survive`() throws {
    let text = try lessonText("11-running-in-production/75-region-failover")
    let lesson = try #require(parseLesson(text).lesson)
    let findings = Proof.findings(for: lesson, seeds: 0..<1)
    #expect(findings.filter { !$0.holds }.map(\.text) == [])
    #expect(Set(findings.map(\.subject)).isSuperset(of: ["goal ready", "predict p2"]))
    // The goal is won without a third party, so the recap may only require one for what p2 shows.
    let claims = text.split(separator: ".").filter { $0.contains("third party") }
    #expect(!claims.isEmpty && claims.allSatisfy { $0.contains("either region") }, "\(claims)")
  }
}
