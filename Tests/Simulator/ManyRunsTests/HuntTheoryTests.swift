import Engine
import Figures
import Sampling
import Testing

@testable import ManyRuns

/// Compares hunts with what the textbooks say that each design allows.
@Suite struct HuntTheoryTests {
  struct Design: Sendable, CustomTestStringConvertible {
    let system: String
    let settings: [String]
    /// The harms that can happen, with the fewest faults that we know them to take.
    let allowed: KeyValuePairs<ClientHarm, Int>
    /// The harms that can't, under the faults that the system tolerates.
    let prevented: [ClientHarm]

    init(
      _ system: String, _ settings: String..., allows: KeyValuePairs<ClientHarm, Int> = [:],
      prevents: [ClientHarm] = []
    ) {
      self.system = system
      self.settings = settings
      allowed = allows
      prevented = prevents
    }

    var testDescription: String { ([system] + settings).joined(separator: ", ") }
  }

  private static let designs = [
    Design("quorum-kv", "w 1", "r 1", allows: [.lost: 2, .stale: 0], prevents: [.down]),
    Design("quorum-kv", "w 1", "r 2", allows: [.lost: 2, .stale: 1], prevents: [.down]),
    Design("quorum-kv", "w 2", "r 2", allows: [.lost: 3, .stale: 2], prevents: [.down]),
    Design("kafka", "acks one", allows: [.lost: 1], prevents: [.down]),
    Design("kafka", "min_insync 1", allows: [.lost: 2], prevents: [.twice, .down]),
    Design("kafka", "min_insync 2", prevents: [.lost, .twice, .down]),
    Design("kafka", "min_insync 3", allows: [.down: 1], prevents: [.lost, .twice]),
    Design("kafka", "unclean on", allows: [.lost: 2], prevents: [.down]),
    Design("kafka", "commit before", allows: [.rules: 1], prevents: [.twice]),
    Design("kafka", "broker_epochs off", allows: [.lost: 1]),
    Design("primary-backup", "mode sync", allows: [.down: 1], prevents: [.lost, .stale]),
    Design("primary-backup", "mode async", allows: [.lost: 1, .stale: 1, .down: 1]),
    Design("replicated-kv", "reads own", allows: [.down: 1, .stale: 1]),
    Design("replicated-kv", "ack at_once", allows: [.stale: 0]),
    Design("replicated-kv", "reads leader", allows: [.down: 1], prevents: [.stale]),
    Design("replicated-register", "mode majority", allows: [.stale: 2], prevents: [.down]),
    Design("raft", "reads confirmed", "check_quorum on", prevents: [.lost, .stale, .twice, .down]),
    Design("raft", "reads local", allows: [.stale: 1], prevents: [.lost]),
    Design("raft", "reads lease", allows: [.stale: 2], prevents: [.lost]),
    Design("raft", "commit any_term", "noop off", allows: [.rules: 2]),
    Design("dynamo", "handoff on", allows: [.lost: 3, .stale: 1], prevents: [.down]),
    Design("dynamo", "handoff off", prevents: [.down]),
    Design("forum", "token off", allows: [.stale: 0, .overwritten: 0, .lost: 1], prevents: [.down]),
    Design("lww-register", "stamp clock", allows: [.stale: 0, .lost: 1], prevents: [.down]),
    Design("crdt", "type counter", allows: [.twice: 1, .stale: 0]),
    Design("crdt", "type pn-counter", allows: [.stale: 0], prevents: [.twice, .down]),
    Design("heartbeat-failover", "rule alone", allows: [.lost: 1, .stale: 1], prevents: [.down]),
    Design("heartbeat-failover", "rule majority", prevents: [.down]),
    Design("lease-lock", "fencing all", allows: [.down: 1], prevents: [.lost, .stale]),
    Design("lease-lock", "fencing off", allows: [.lost: 1]),
    Design("rpc", "dedupe off", allows: [.twice: 1]),
    Design("rpc", "dedupe atomic", allows: [.down: 1], prevents: [.twice]),
    Design("two-phase-commit", "mode two_phase", allows: [.down: 1], prevents: [.rules]),
    Design("two-phase-commit", "wait off", allows: [.rules: 1]),
    Design("raft", "reads lease", "lease 1s", allows: [.stale: 1]),
    Design("raft", "noop off", allows: [.stale: 1]),
    Design("raft-membership", "change direct", allows: [.rules: 2]),
    Design("raft-membership", "change joint", prevents: [.lost, .stale, .rules]),
  ]

  private static let quick = [
    "kafka, min_insync 1", "forum, token off", "crdt, type counter", "replicated-kv, ack at_once",
  ]

  private func check(_ design: Design, budget: Int) throws {
    let hunt = try hunt(design.system, design.settings, budget: budget)
    func breaks(of harm: ClientHarm) -> [Break] { harm == .rules ? hunt.brokenRules : hunt.breaks(of: harm) }
    for (harm, faultCount) in design.allowed {
      let fewest = breaks(of: harm).map(\.cause.faultCount).min()
      #expect(fewest ?? .max <= faultCount, "\(harm)")
    }
    for harm in design.prevented {
      // Enough cut links can stop a system that no one crash does.
      let found = breaks(of: harm).filter { $0.isWithinClaims && (harm != .down || $0.cause.faultCount == 1) }
      #expect(hunt.isChecked(harm) && found.isEmpty, "\(harm)")
    }
    for found in hunt.harms.flatMap(hunt.breaks) { #expect(try found.replays, "\(found.headline)") }
  }

  @Test(arguments: designs.filter { quick.contains($0.testDescription) })
  func `a short hunt finds what a design allows, and nothing that it prevents`(_ design: Design) throws {
    try check(design, budget: 50_000)
  }

  @Test(.long, arguments: Sample.of(designs))
  func `a whole hunt does, in every design`(_ design: Design) throws {
    try check(design, budget: Hunt.defaultBudget)
  }
}
