import Checkers
import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Runs the linearizability checkers on histories that the engine produces under random faults.
@Suite struct LinearizableRunsTests {
  private func chaos(_ system: String, _ settings: [(String, Value)], kinds: [FaultKind]? = nil) throws
    -> Chaos
  {
    Chaos(
      try Catalog.netsplit.entry(named: system), until: Instant(microseconds: 30_000_000),
      settings: settings.map { .set(parameter: $0.0, to: $0.1) }, kinds: kinds, requiresLinearizability: true)
  }

  /// Counts the seeds whose runs aren't linearizable, and expects every check to be conclusive.
  private func nonlinearizableCount(_ chaos: Chaos, seeds: Range<UInt64>) throws -> Int {
    try seeds.count { seed in
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      let verdict = RunVerdict(of: world, requiresProgress: false, requiresLinearizability: true)
      #expect(verdict.inconclusiveReasons == [], "seed \(seed)")
      return verdict.violations.contains { $0.guarantee == Violation.linearizabilityGuarantee }
    }
  }

  @Test func `an inconclusive linearizability check doesn't count as a pass`() throws {
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "heartbeat-failover"),
      settings: [.set(parameter: "rule", to: .text("majority"))], requiresLinearizability: true)
    #expect(try chaos.failure(of: 6) == nil)
    let error = #expect(throws: ChaosError.self) { try chaos.failure(of: 6, within: Bounds(steps: 1)) }
    if case .undecided = error { return }
    Issue.record("expected an undecided check, not \(String(describing: error))")
  }

  @Test(.long) func `majority failover is linearizable under every fault it claims to survive`() throws {
    #expect(
      try nonlinearizableCount(chaos("heartbeat-failover", [("rule", .text("majority"))]), seeds: 0..<20) == 0
    )
  }

  @Test(.long) func `unilateral failover violates linearizability`() throws {
    #expect(
      try nonlinearizableCount(chaos("heartbeat-failover", [("rule", .text("alone"))]), seeds: 0..<20) > 0)
  }

  @Test(.long) func `serving reads from any replica violates linearizability`() throws {
    #expect(try nonlinearizableCount(chaos("replicated-kv", []), seeds: 0..<30) > 0)
  }

  /// If a write were applied twice, the second attempt could overwrite another client's write.
  @Test(.long)
  func `leader reads are linearizable because retried writes apply only once`()
    throws
  {
    let chaos = try chaos("replicated-kv", [("reads", .text("leader"))])
    #expect(try nonlinearizableCount(chaos, seeds: 0..<30) == 0)
  }

  /// These faults cause no retries or duplicate messages, so deduplication isn't involved.
  @Test func `leader reads are linearizable under reordering and clock faults`() throws {
    let chaos = try chaos("replicated-kv", [("reads", .text("leader"))], kinds: [.reorder, .clock])
    #expect(try nonlinearizableCount(chaos, seeds: 0..<20) == 0)
  }

  @Test(.long, arguments: ["heartbeat-failover", "replicated-kv"])
  func `the online checker agrees with the offline search`(system: String) throws {
    let chaos = try chaos(system, [])
    var violationCount = 0
    for seed in UInt64(0)..<8 {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      var keys: [String] = []
      for operation in world.history {
        if let key = operation.key, !keys.contains(key) { keys.append(key) }
      }
      for key in keys {
        let operations = world.history
        var checker = OnlineChecker(key: key, of: world)
        // Feed the checker the history as it stood after each invocation and response.
        for traceCount in Set(
          operations.flatMap { [$0.startTraceIndex + 1, ($0.endTraceIndex ?? $0.startTraceIndex) + 1] }
        ).sorted() {
          checker.update(
            with: operations.filter { $0.startTraceIndex < traceCount }.map {
              $0.rewound(toTraceCount: traceCount)
            })
        }
        checker.update(with: operations)
        let (_, report) = Linearizability.check(operations, of: world, key: key)
        if report.verdict == .notOk { violationCount += 1 }
        #expect(
          checker.verdict == report.verdict,
          "key \(key); reproduce: netsplit run \(system) --seed \(seed) --faults \(seed) --linearizable")
      }
    }
    #expect(violationCount > 0)
  }

  @Test func `a history gets the same verdict after a round trip through EDN`() throws {
    let chaos = try chaos("replicated-kv", [])
    for seed in UInt64(0)..<10 {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      let lines = HistoryText.lines(of: History(of: world))
      let parsedHistory = try HistoryText.read(lines.joined(separator: "\n") + "\n")
      let report = try Linearizability.check(parsedHistory, model: .register)
      #expect(report.verdict == Linearizability.check(world.history, of: world).1.verdict, "seed \(seed)")
    }
  }
}

extension Engine.Operation {
  /// Returns the operation as it stood when the trace had `traceCount` records.
  fileprivate func rewound(toTraceCount traceCount: Int) -> Engine.Operation {
    let endsLater = if let endIndex = endTraceIndex { endIndex >= traceCount } else { status != .pending }
    guard endsLater else { return self }
    return Engine.Operation(
      number: number, client: client, words: words, kind: kind, effect: effect, key: key, input: input,
      invoked: invoked, node: node, startTraceIndex: startTraceIndex)
  }
}
