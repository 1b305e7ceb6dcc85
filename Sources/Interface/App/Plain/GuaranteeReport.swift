import Checkers
import Engine
import Sessions

/// Says which of a system's guarantees a run has kept up to the playhead, for plain mode.
struct GuaranteeReport {
  /// The run is checked after every line, so the search has to give up long before the usual limit.
  private static let bounds = Bounds(steps: 500_000)

  private let world: any World
  private let verdict: RunVerdict

  init(_ world: any World) {
    self.world = world
    verdict = RunVerdict(of: world, requiresProgress: false, within: Self.bounds)
  }

  var violations: [Violation] { verdict.violations }

  static func sentence(for violation: Violation) -> String { violation.summary.capitalizedFirst + "." }

  var paragraphs: [String] {
    let guarantees = world.schema.guarantees
    let undecided = verdict.linearizabilityUnknownReason == nil ? [] : [Violation.linearizabilityGuarantee]
    let kept = (guarantees.invariants + guarantees.historyGuarantees.map(\.summary)).filter {
      !(violations.map(\.guarantee) + undecided).contains($0)
    }
    let unmet = world.unmetEventualInvariants
    let eventual = guarantees.eventualInvariants.map { "\($0) (\(unmet.contains($0) ? "not " : "")true now)" }
    let sections = [
      ("Violated:", violations.map(Self.sentence)), ("Holding:", kept), ("Couldn't be checked:", undecided),
      ("Promised once all faults heal:", eventual + guarantees.progressProperties.map(\.summary)),
    ]
    let output = sections.flatMap { title, items in items.isEmpty ? [] : [title] + items.map { "- " + $0 } }
    if world.schema.isExternal { return output + ["For a full check of your program, run netsplit test."] }
    guard !output.isEmpty else { return ["This system declares no guarantees."] }
    return output + (world.unmetAssumption.map { ["These may not survive faults: \($0)."] } ?? [])
  }
}
