import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Tests `ReplicatedRegister` against the papers it cites. Replicas are 20 ms apart, and each client is 1 ms
/// from its replica: west uses n1, mid uses n2, and east uses n3.
@Suite(.long)
struct ReplicatedRegisterTests {
  // MARK: Under random faults

  private func chaos(_ settings: [Command], kinds: [FaultKind]? = nil) throws -> Chaos {
    Chaos(
      try Catalog.netsplit.entry(named: "replicated-register"), until: Instant(microseconds: 60_000_000),
      settings: settings, kinds: kinds)
  }

  @Test
  func `in local mode, a running replica responds to every request it receives`()
    throws
  {
    let kinds = FaultKind.defaultKinds.filter { $0 != .duplicate }
    let chaos = try chaos([.set(parameter: "mode", to: .text("local"))], kinds: kinds)
    var totalRequests = 0
    for seed in UInt64(0)..<20 {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      let events = (0..<world.traceCount).map(world.traceEvent)
      let requests = events.count { $0.kind == .receive && ["read", "write"].contains($0.message?.kind) }
      #expect(events.count { $0.kind == .send && $0.message?.kind == "reply" } == requests, "seed \(seed)")
      totalRequests += requests
    }
    #expect(totalRequests > 500)
  }

  @Test func `in local mode, only client guarantees are violated, and the replicas converge`() throws {
    let chaos = try chaos([.set(parameter: "mode", to: .text("local"))])
    var guarantees: Set<String> = []
    for seed in UInt64(0)..<30 {
      let world = chaos.play(try chaos.plan(seed), seed: seed).world
      guarantees.formUnion(RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee))
    }
    #expect(
      guarantees.isSubset(of: chaos.entry.schema.guarantees.historyGuarantees.map(\.summary)), "\(guarantees)"
    )
    #expect(guarantees.contains(HistoryGuarantee.linearizable.summary))
  }

  @Test
  func `histories are linearizable with write-back, but not without it`()
    throws
  {
    let withWriteBack = try chaos([])
    let withoutWriteBack = try chaos([.set(parameter: "write_back", to: .bool(false))])
    func violatedGuarantees(_ chaos: Chaos) throws -> [String] {
      try (UInt64(0)..<60).flatMap { seed in
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        let verdict = RunVerdict(of: world, requiresProgress: true)
        #expect(verdict.inconclusiveReasons == [], "seed \(seed)")
        return verdict.violations.map(\.guarantee)
      }
    }
    #expect(try violatedGuarantees(withWriteBack) == [], "netsplit chaos replicated-register --seeds 0...59")
    let guarantees = try Set(violatedGuarantees(withoutWriteBack))
    #expect(guarantees == [HistoryGuarantee.linearizable.summary], "--set write_back=off")
  }
}
