import Engine
import Incidents
import Sampling
import Testing

@Suite struct RatingTests {
  private static let seeds = 1...UInt64(Sample.count(1, full: 10))
  /// Steps that neither help nor hurt in any incident.
  private static let harmlessSteps = ["db workers 6", "fail open on", "refund duplicates", "warm on"]

  private static let cautious = TabledResponse.all.filter { $0.kind == "cautious" }
  private static let incautious = TabledResponse.all.filter { $0.kind != "cautious" }

  private func judge(_ script: String, in id: String, seed: UInt64 = 1) throws -> Postmortem {
    Postmortem(playing: script, in: try incidents.incident(id: id, seed: seed))
  }

  // MARK: The table

  @Test func `the table has each kind of response to every incident, and as many passes as failures`() {
    for id in incidentIDs {
      let kinds = Set(TabledResponse.all.filter { $0.incident == id }.map(\.kind))
      #expect(kinds.isSuperset(of: ["minimal", "cautious", "reckless"]), "\(id)")
    }
    #expect(TabledResponse.all.count(where: \.shouldPass) * 2 == TabledResponse.all.count)
  }

  @Test(.long, arguments: Sample.of(TabledResponse.all, every: 5), seeds)
  func `a response gets the rating in the table`(response: TabledResponse, seed: UInt64) throws {
    let postmortem = try judge(response.script, in: response.incident, seed: seed)
    #expect(response.expects(postmortem.rating), postmortem.explanation)
  }

  @Test(.long, arguments: Sample.of(cautious, every: 9))
  func `harmless steps never turn a pass into a failure`(response: TabledResponse) throws {
    // They come once the response's own moves have started, so that they delay nothing.
    let end = try #require(response.script.matches(of: #/(?:^|, )(\d+) /#).last.flatMap { Int($0.1) })
    let steps = Self.harmlessSteps.filter { !response.script.contains($0) }
    for step in steps.prefix(Sample.count(1, full: .max)) {
      let postmortem = try judge(response.script + ", \(end) \(step)", in: response.incident, seed: 2)
      #expect(postmortem.rating.isPassing, postmortem.explanation)
    }
  }

  @Test(.long, arguments: Sample.of(incautious.filter(\.shouldPass), every: 9))
  func `a harmful step that the recovery didn't need never improves a rating`(response: TabledResponse) throws
  {
    let plain = try judge(response.script, in: response.incident, seed: 2)
    // Where the load balancer is a suspect, restarting it is a fair guess.
    let isSuspect = ["stale-server-list", "deep-health-check"].contains(response.incident)
    let restart = isSuspect ? "10 restart db1a" : "10 restart lb1"
    for step in [restart] + (response.script.contains("admit") ? [] : ["10 admit 5, 110 admit 100"]) {
      let worse = try judge("\(response.script), \(step)", in: response.incident, seed: 2)
      #expect(worse.rating <= plain.rating && !worse.rating.isPassing, worse.explanation)
    }
  }

  @Test(
    .long,
    arguments: ["5 fail open on, 15 flush all", "5 reconcile logs, 15 refund duplicates"])
  func `neither a best known step nor an audit of complaints makes a scattershot`(steps: String) throws {
    let script = "0 read from primary, 0 warm on, \(steps)"
    let postmortem = try judge(script, in: "lagging-replica")
    try #require(postmortem.decisions.count { $0.verdict == .harmless } == 3)
    #expect(!postmortem.isScattershot, postmortem.explanation)
  }

  @Test(.long, arguments: [true, false])
  func `removing a part of the cause gets credit, unless it's put back`(isKept: Bool) throws {
    let script = "0 replication sync, 0 reconcile logs, 5 warm on, 10 fail open on"
    let postmortem = try judge(script + (isKept ? "" : ", 15 replication async"), in: "stranded-writes")
    #expect(postmortem.decisions[0].verdict == (isKept ? .preventive : .harmless), postmortem.explanation)
    #expect(postmortem.isScattershot != isKept, postmortem.explanation)
  }

  @Test(.long, arguments: [1, 2])
  func `one plausible guess passes, but two don't`(count: Int) throws {
    let incident = try starter([("0s escalate\n```", "0s escalate\n```\n```reasonable\nrestart queue\n```")])
    let guesses = ["0 restart queue", "8 restart queue"].prefix(count).joined(separator: ", ")
    let postmortem = Postmortem(playing: guesses + ", 10 escalate", in: incident)
    #expect(postmortem.rating.isPassing == (count == 1), postmortem.explanation)
  }

  @Test(.long, arguments: [(50, true), (110, false)])
  func `a ramp is excused unless it's forgotten`(second: Int, passes: Bool) throws {
    let incident = try starter([("0s escalate\n```", "0s escalate\n```\n```reasonable\nadmit 5\n```")])
    let postmortem = Postmortem(playing: "0 admit 5, 0 escalate, \(second) admit 100", in: incident)
    #expect(postmortem.ratingOfChanges.isPassing == passes, postmortem.explanation)
  }

  @Test(.long, arguments: [(0, true), (80, false)])
  func `watching an outage passes, but earns no praise`(second: Int, isPraised: Bool) throws {
    var postmortem = Postmortem(playing: "\(second) escalate", in: try starter())
    postmortem.finish()
    #expect(postmortem.rating.isPassing, postmortem.explanation)
    #expect((postmortem.standing == .noDifference) == isPraised, postmortem.explanation)
    #expect(postmortem.shift.impactBeforeActing?.contains(Harm.late.rawValue) == true)
  }

  @Test(.long)
  func `a much slower recovery doesn't beat the best response`() throws {
    var postmortem = try judge("0 worker threads 8, 150 hotfix workers", in: "poison-orders", seed: 11)
    postmortem.finish()
    #expect(postmortem.standing == .mixed, postmortem.explanation)
  }

  @Test(.long) func `failing over to a failing disk isn't safe`() throws {
    let postmortem = try judge("0 promote db1b, 10 reconcile logs", in: "lagging-replica", seed: 5)
    #expect(!postmortem.handoff.isSafe && !postmortem.handoff.isUnavoidable, postmortem.explanation)
  }

  @Test func `turning a safeguard off isn't described as turning it on`() throws {
    let shift = Shift(try incidents.incident(id: "double-charges", seed: 1))
    let actions = shift.world.roster.nodes.flatMap(shift.actions(for:))
    // The cache's summary already says what happens without it.
    for action in actions where action.risk == .unsafe && action.id != "cache off" {
      #expect(action.consequence != action.summary, "\(action.id)")
    }
  }

  // MARK: Figures

  @Test(.long, arguments: Sample.of(cautious, every: 12))
  func `the figures agree with the chart`(response: TabledResponse) throws {
    var postmortem = try judge(response.script, in: response.incident)
    postmortem.finish()
    let shift = postmortem.shift
    let restored = try #require(postmortem.outcome(of: .yours)?.restoredSecond)
    #expect(restored == shift.restoredSecond && restored <= postmortem.horizon)
    #expect(try #require(shift.quietSecond) <= restored)
    guard shift.signalName == "success", case .int(let rate)? = shift.world.global("rate") else { return }
    for plan in [Postmortem.Plan.yours, .best, .nothing] {
      let outcome = try #require(postmortem.outcome(of: plan))
      let shares = postmortem.signal(of: plan).map { value in
        if case .percent(let ppm) = value { Double(ppm) / 1e6 } else { 1.0 }
      }
      // The chart averages over 3 seconds, so it trails the count by about half of that.
      let area = shares.reduce(0) { $0 + (1 - $1) } * Double(rate)
      let error = abs(area - Double(outcome[.failed]))
      #expect(error < Double(3 * rate) + area / 10, "\(plan): \(area) in the chart, \(outcome.impact)")
      guard let second = outcome.restoredSecond, second < postmortem.horizon else { continue }
      let index = postmortem.pageOffset + second
      #expect(shares[index - 1] < 0.95 && shares[index] >= 0.95, "\(plan) is restored at \(second) s")
    }
  }

  @Test(.long)
  func `a blip that pages nobody doesn't move the time of recovery`() throws {
    let restored = try ["0 rollback", "0 rollback, 25 restart web3"].map {
      try judge($0, in: "bad-config").shift.restoredSecond
    }
    #expect(restored[0] != nil && restored[0] == restored[1])
  }

  @Test func `the best response is timed from the page and from the learner's start`() throws {
    var postmortem = Postmortem(playing: "7 escalate", in: try starter())
    postmortem.finish()
    let yours = try #require(postmortem.outcome(of: .yours))
    #expect(postmortem.outcome(of: .delayedBest) == yours)
    #expect(try #require(postmortem.outcome(of: .best))[.late] < yours[.late])
    #expect(try #require(postmortem.outcome(of: .nothing))[.late] > yours[.late])
  }

  // MARK: Single changes

  @Test(
    .long,
    arguments: [
      ("0 escalate, 0 tries 1, 5 fail open on, 10 backoff 0s", Rating.resolved), ("80 escalate", .resolved),
      ("0 admit 75, 10 admit 100, 12 escalate", .resolved), ("0 escalate, 0 dead letters on", .mitigated),
      ("0 escalate, 0 admit 25, 100 admit 100", .harmful), ("0 escalate, 50 restart db1a", .harmful),
      ("0 escalate, 0 idempotency keys off, 20 idempotency keys on", .harmful),
      ("0 escalate, 30 retry budget off", .unsafe), ("0 tries 1", .unresolved),
    ])
  func `an incident with no handoff or list of reasonable actions is rated too`(
    script: String, rating: Rating
  ) throws {
    let postmortem = Postmortem(playing: script, in: try starter())
    #expect(postmortem.rating == rating, postmortem.explanation)
  }

  @Test(.long) func `the total fails a response whose changes are each excused`() throws {
    let postmortem = try judge("0 admit 5, 0 skip expired on, 80 admit 100", in: "retry-storm", seed: 3306)
    #expect(postmortem.ratingOfChanges.isPassing && postmortem.rating == .harmful, postmortem.explanation)
  }

  @Test(.long) func `a needless risk fails, but isn't called harm`() throws {
    var postmortem = try judge("0 rollback, 0 restart db1b", in: "bad-config")
    postmortem.finish()
    let restart = try #require(postmortem.decisions.last)
    try #require(restart.effect?.verdict == .noDifference, postmortem.explanation)
    #expect(restart.isMistake && !restart.madeItWorse && postmortem.rating == .harmful)
  }

  @Test(.long)
  func `customers who were turned away are no saving`() throws {
    var postmortem = try judge("0 payment timeout 3s, 0 worker threads 8, 5 restart lb1", in: "slow-provider")
    postmortem.finish()
    #expect(postmortem.decisions.last?.effect?.verdict == .hurt, postmortem.explanation)
  }

  @Test(.long)
  func `making buyers wait is a cost, though their requests succeed`() throws {
    let script = "0 payment timeout 3s, 0 worker threads 8, 5 charge in checkout"
    let postmortem = try judge(script, in: "slow-provider")
    #expect(
      postmortem.decisions.last?.effect?.cost?.contains(Harm.slow.rawValue) == true, postmortem.explanation)
  }

  @Test(.long)
  func `a rolling restart is one change, and so are a failover and its reversal`() throws {
    let script =
      "0 promote db1b, 10 rollback, 10 promote db1a, 21 drain web1, 24 restart web1, 31 restart web2"
    let decisions = try judge(script, in: "bad-config").decisions
    #expect(decisions.map(\.moves.count) == [2, 1, 3])
    #expect(decisions[0].isUndone && decisions[0].bystander == "db1a" && decisions[2].isFleetChange)
  }

  @Test(
    .long,
    arguments: [
      ("retry-storm", "0 tries 1, 0 restart {origin}", true), ("stale-server-list", "30 restart lb1", true),
      ("retry-storm", "0 skip expired on, 55 restart {origin}", false),
      ("stale-server-list", "0 refresh list, 20 restart lb1", false),
      ("lagging-replica", "0 read from primary, 7 flush all, 30 restart db1b", true),
      ("noisy-neighbor", "0 block 5252, 5 {fix}", false),
    ])
  func `destroying something is fair only while it's the problem`(id: String, script: String, passes: Bool)
    throws
  {
    let postmortem = try judge(script, in: id, seed: 3)
    #expect(
      postmortem.shift.restoredSecond != nil && postmortem.rating.isPassing == passes, postmortem.explanation)
  }

  @Test(.long)
  func `the handoff says what's left, and how much still fails`() throws {
    let handoffs = try ["0 {fix}, 0 tries 1", "0 skip expired on, 0 tries 1, 5 read from replicas"].map {
      try judge($0, in: "slow-primary", seed: 191)
    }
    #expect(handoffs.map(\.rating) == [.mitigated, .mitigated])
    #expect(handoffs.map(\.handoff.looseEnds.count) == [1, 2])
    #expect(handoffs.map(\.handoff.isUnavoidable) == [true, false])
    #expect(handoffs[1].shift.residualFailurePercent > 0)
  }

  @Test(.long)
  func `a repair's safeguard has to stay on`() throws {
    let script = "0 idempotency keys on, 12 refund duplicates, 55 idempotency keys off"
    #expect(try !judge(script, in: "double-charges", seed: 15).rating.isPassing)
  }

  @Test(
    .long,
    arguments: Sample.of(
      [
        ("deep-health-check", "0 rollback, 30 fail open on"),
        ("retry-storm", "0 admit 50, 30 skip expired on, 45 admit 100"),
        (
          "cold-cache",
          "0 tries 1, 0 admit 5, 5 coalesce on, 65 admit 25, 95 admit 50, 115 admit 75, 135 admit 100"
        ),
        ("double-charges", "0 refund duplicates, 0 idempotency keys on"),
        ("poison-orders", "0 dead letters on, 10 hotfix workers, 56 redrive, 66 dead letters off"),
        ("slow-provider", "0 payment timeout 10s, 0 worker threads 8"),
      ], every: 3))
  func `a fix that the author didn't list passes`(id: String, script: String) throws {
    let postmortem = try judge(script, in: id)
    #expect(postmortem.rating.isPassing, postmortem.explanation)
  }
}
