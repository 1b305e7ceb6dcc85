import Incidents
import Sampling
import Testing

@Suite struct RatingTests {
  /// Plays moves such as `0 escalate, 5 tries 1`, and rates them.
  private func judge(_ script: String, in incident: Incident) -> Postmortem {
    let moves = script.split(separator: ", ").map { $0.split(separator: " ", maxSplits: 1) }
      .map { TimedAction(second: Int($0[0]) ?? 0, action: String($0[1])) }
    var postmortem = Postmortem(IncidentProof(incident).shift(after: moves))
    #expect(postmortem.shift.moves.count == moves.count)
    while !postmortem.isRated { postmortem.advance() }
    return postmortem
  }

  @Test(
    .long,
    arguments: [
      ("0 escalate", Rating.clean), ("0 admit 75, 10 admit 100, 12 escalate", .clean),
      ("0 escalate, 0 tries 1", .untidy), ("0 escalate, 0 tries 1, 5 fail open on, 10 backoff 0s", .careless),
      ("0 escalate, 0 admit 25, 100 admit 100", .careless),
      ("0 escalate, 50 restart db1a", .careless), ("0 escalate, 30 idempotency keys off", .unsafe),
      ("0 escalate, 0 idempotency keys off, 20 idempotency keys on", .careless), ("0 tries 1", .unresolved),
    ])
  func `the rating follows the judgment, and not just the recovery`(script: String, rating: Rating) throws {
    let judgment = judge(script, in: try starter()).judgment
    #expect(judgment.rating == rating, "\(judgment.reason)")
  }

  @Test func `the best response starts when the learner does, and late orders count`() throws {
    var postmortem = judge("7 escalate", in: try starter())
    postmortem.finish()
    let yours = try #require(postmortem.outcome(of: .yours))
    #expect(postmortem.outcome(of: .best) == yours)
    #expect(try #require(postmortem.outcome(of: .nothing))[.late] > yours[.late])
  }

  @Test(.long) func `a long delay isn't clean and earns no praise, but a live clock allows more`() throws {
    var paused = judge("80 escalate", in: try starter())
    var live = Postmortem(paused.shift, isLive: true)
    paused.finish()
    live.finish()
    #expect(paused.judgment.rating == .untidy && paused.standing == nil)
    #expect(live.standing == .noDifference)
  }

  @Test func `an extra safeguard is clean`() throws {
    let incident = try starter([("set rate 10", "set rate 10\nset retry_budget off")])
    #expect(judge("0 escalate, 0 retry budget on", in: incident).judgment.rating == .clean)
  }

  @Test(
    .long,
    arguments: [
      ("lagging-replica", 7, "0 promote db1b, 10 reconcile logs", Decision.Verdict.harmful),
      ("noisy-neighbor", 3, "0 block 5252, 5 block 1868", .gamble),
      ("slow-primary", 2, "0 promote db1b, 15 retry budget on, 20 restart db1b", .drastic),
      ("double-charges", 4, "0 refund duplicates, 3 idempotency keys on", .premature),
      ("retry-storm", 1, "0 tries 1, 0 restart db1a", .drastic),
      ("stale-server-list", 1, "30 restart lb1", .drastic),
      ("lagging-replica", 12, "0 replication sync, 0 read from primary", .gamble),
      ("lagging-replica", 12, "0 read from primary, 7 flush all, 20 flush all", .gamble),
      ("lagging-replica", 12, "0 flush all, 10 read from primary", .harmful),
      ("deep-health-check", 10, "0 health check shallow, 35 health check deep", .abandoned),
      ("deep-health-check", 10, "230 health check shallow, 266 health check deep", .abandoned),
      ("retry-storm", 13, "0 retry budget on, 0 admit 25, 120 admit 100", .mitigation),
      ("retry-storm", 13, "0 skip expired on, 0 admit 50, 120 admit 100", .harmful),
      ("retry-storm", 13, "0 admit 5, 3 skip expired on, 100 admit 100", .harmful),
      ("retry-storm", 13, "0 skip expired on, 0 admit 25, 40 admit 50, 70 admit 100", .needless),
      ("slow-primary", 2, "0 promote db1b, 0 tries 1, 10 admit 5, 75 admit 100", .harmful),
      ("slow-provider", 1, "0 payment timeout 3s, 0 charge in checkout, 5 worker threads 8", .drastic),
      ("retry-storm", 13, "0 skip expired on, 45 admit 50, 85 admit 100", .harmful),
      ("lagging-replica", 12, "0 read from primary, 0 restart db1b", .drastic),
    ])
  func `a bad habit isn't clean, even if it works`(
    id: String, seed: Int, script: String, verdict: Decision.Verdict
  ) throws {
    let postmortem = judge(script, in: try incidents.incident(id: id, seed: UInt64(seed)))
    #expect(postmortem.decisions.map(\.verdict).contains(verdict))
    #expect([.careless, .untidy].contains(postmortem.judgment.rating))
  }

  @Test(
    .long,
    arguments: [
      ("retry-storm", ["0 admit 5", "0 skip expired on", "100 admit 100"], Rating.careless),
      ("retry-storm", ["0 restart db1a", "0 skip expired on"], .untidy),
      ("double-charges", ["0 refund duplicates", "0 idempotency keys on"], .clean),
    ])
  func `two moves in the same second get the same rating in either order`(
    id: String, moves: [String], rating: Rating
  ) throws {
    let incident = try incidents.incident(id: id, seed: 13)
    for order in [moves, [moves[1], moves[0]] + moves.dropFirst(2)] {
      let judgment = judge(order.joined(separator: ", "), in: incident).judgment
      #expect(judgment.rating == rating, "\(order): \(judgment.reason)")
    }
  }

  @Test(.long) func `a repair without its safeguard doesn't pass`() throws {
    let incident = try incidents.incident(id: "double-charges", seed: 15)
    #expect(!judge("0 refund duplicates", in: incident).judgment.rating.isPassing)
  }

  @Test(.long) func `a blind routine fails even when none of its guesses does harm`() throws {
    let others = incidents.bestResponses(seed: 9)
    let proof = IncidentProof(try incidents.incident(id: "slow-primary", seed: 9))
    #expect(proof.findings(others: others).filter { !$0.holds }.map(\.message) == [])
  }

  @Test(.long) func `a repair's safeguard has to stay on`() throws {
    let script = "0 idempotency keys on, 12 refund duplicates, 55 idempotency keys off"
    #expect(
      judge(script, in: try incidents.incident(id: "double-charges", seed: 15)).judgment.rating == .unsafe)
  }

  @Test(.long) func `dead letters are unfinished work, even if the goal ignores them`() throws {
    let postmortem = judge("0 escalate, 0 dead letters on", in: try starter())
    #expect(!postmortem.unfinishedWork.isEmpty && postmortem.judgment.rating < .clean)
  }

  @Test(.long) func `an incident doesn't close over dead-lettered orders`() throws {
    let incident = try incidents.incident(id: "poison-orders", seed: 1)
    #expect(judge("0 dead letters on, 0 worker threads 8", in: incident).judgment.rating == .unresolved)
  }

  @Test(.long) func `a failover and its reversal are one decision, which isn't needed`() throws {
    let incident = try incidents.incident(id: "bad-config", seed: 1)
    let postmortem = judge("0 promote db1b, 10 rollback, 20 promote db1a", in: incident)
    #expect(postmortem.decisions.map(\.moves.count) == [2, 1])
    #expect(postmortem.decisions[0].isUndone && postmortem.decisions[0].verdict == .harmful)
  }

  @Test(
    .long,
    arguments: [
      ("deep-health-check", "0 rollback, 30 fail open on"),
      ("retry-storm", "0 retry budget on, 0 skip expired on"),
      ("retry-storm", "0 tries 1, 60 skip expired on"),
      ("retry-storm", "0 admit 25, 30 skip expired on, 45 admit 100"),
      ("cold-cache", "0 admit 50, 0 skip expired on, 40 admit 100"),
      ("cold-cache", "0 tries 1, 0 admit 5, 65 admit 25, 95 admit 50, 115 admit 75, 135 admit 100"),
      ("double-charges", "0 idempotency keys on, 1 refund duplicates"),
      ("poison-orders", "0 hotfix workers"),
      ("poison-orders", "0 hotfix workers, 1 dead letters on, 47 redrive"),
      ("poison-orders", "0 dead letters on, 10 hotfix workers, 56 redrive, 66 dead letters off"),
      ("stranded-writes", "0 reconcile logs, 5 replication sync"),
      ("slow-provider", "0 payment timeout 10s, 0 worker threads 8"),
    ])
  func `a fix that the author didn't list is clean`(id: String, script: String) throws {
    let judgment = judge(script, in: try incidents.incident(id: id, seed: 1)).judgment
    #expect(judgment.rating == .clean, "\(judgment.reason)")
  }
}
