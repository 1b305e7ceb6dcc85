import Labs
import Maelstrom
import Sampling
import Testing

/// Runs a correct and a broken node for each workload that `LabSolutionTests` doesn't cover.
@Suite(.long, .serialized) struct WorkloadRunTests {
  struct Example: CustomTestStringConvertible {
    let workload: Workload
    /// The file with the correct node.
    let solution: String
    /// The class in `mistakes.py`, and the kind of failure that it causes.
    let mistake: String
    let kind: String

    var testDescription: String { workload.rawValue }
    var options: String { "\(workload.rawValue) \(WorkloadRunTests.options)" }
  }

  /// The latency makes requests overlap, which the races need.
  static let options = "--node-count 3 --rate 40 --time-limit 3 --latency 10 --nemesis-interval 1"

  static let examples = [
    Example(workload: .gSet, solution: "g_set.py", mistake: "OverwritesTheSet", kind: "lost-element"),
    Example(workload: .gCounter, solution: "g_counter.py", mistake: "TrustsStaleReads", kind: "wrong-total"),
    Example(
      workload: .txnRWRegister, solution: "transactions.py", mistake: "CommitsBlindly", kind: "lost-update"),
  ]

  private let seeds = Sample.depth("--seeds 0...1", full: "--seeds 0...99")

  @Test func `every workload has a lab or an example`() {
    let covered = Lab.all.map(\.workload) + Self.examples.map(\.workload.rawValue)
    #expect(Set(covered) == Set(Workload.allCases.map(\.rawValue)))
  }

  @Test(arguments: examples)
  func `a correct node passes`(example: Example) throws {
    try LearnerShell().expectPass("\(example.options) \(seeds)", node: LearnerShell.python(example.solution))
  }

  @Test(.needsVirtualTime, arguments: examples)
  func `a broken node fails for the right reason`(example: Example) throws {
    try LearnerShell().expectFailure(
      example.kind, "\(example.options) --seeds 0...9 --no-shrink",
      node: LearnerShell.mistake(example.mistake))
  }

  /// The examples and the labs use the other three services.
  @Test
  func `the timestamp oracle stays reachable during partitions`() throws {
    try LearnerShell().expectPass(
      "unique-ids \(Self.options) --availability total \(seeds)",
      node: LearnerShell.python("timestamp_ids.py"))
  }
}
