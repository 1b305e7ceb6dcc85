import Engine
import Sessions
import Systems

/// Returns the guarantees that a system with these settings violates under random faults, across all the
/// seeds.
func guaranteesViolatedUnderChaos(
  in system: String, with settings: KeyValuePairs<String, Value> = [:], seeds: Range<UInt64> = 0..<3,
  kinds: [FaultKind]? = nil
) throws -> Set<String> {
  let chaos = Chaos(
    try Catalog.netsplit.entry(named: system), until: Instant(microseconds: 60_000_000),
    settings: settings.map { .set(parameter: $0.key, to: $0.value) }, kinds: kinds)
  var guarantees: Set<String> = []
  for seed in seeds {
    let world = chaos.play(try chaos.plan(seed), seed: seed).world
    guarantees.formUnion(RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee))
  }
  return guarantees
}
