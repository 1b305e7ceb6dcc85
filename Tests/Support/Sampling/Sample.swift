import Foundation
import Testing

/// Decides how many cases and seeds a slow test gets. Every sample is fixed, and has at least one case.
///
/// | `NETSPLIT_LONG` | Set by | Cases | Seeds |
/// |---|---|---|---|
/// | `1` | `Tests/run` | the test's examples | the usual number |
/// | `deep` | `Tests/run --deep` | twice as many | up to three times as many |
/// | `full` | `Tests/run --deep FILTER` | all | the full number |
///
/// `NETSPLIT_CASE` overrides the choice of cases, with `all` or with names, as in `raft,kafka`.
package enum Sample {
  private static let level = ProcessInfo.processInfo.environment["NETSPLIT_LONG"]
  private static let request = ProcessInfo.processInfo.environment["NETSPLIT_CASE"]
  private static let isDeep = level == "deep"
  static let isLong = level != nil

  /// Whether this run can afford everything.
  package static let isFull = level == "full"

  /// Examples for an audit that's too slow for the whole catalog. Each has a different kind of picture.
  package static let systems = [
    "heartbeat-failover", "raft", "queue-server", "two-phase-commit", "lease-lock", "kafka",
  ]

  /// Returns a test's arguments for this run.
  ///
  /// - Precondition: There's at least one example, and each is the name that the runner prints for a case.
  package static func of<Case>(_ cases: [Case], examples: [String]) -> [Case] {
    let names = cases.map(name)
    precondition(!examples.isEmpty && examples.allSatisfy(names.contains), "\(examples) aren't all cases")
    let chosen = choose(from: names, examples: examples)
    return cases.filter { chosen.contains(name(of: $0)) }
  }

  /// Returns a test's arguments for this run, with the first case and every `step`th one as the examples.
  ///
  /// By default, that's all of them, and `NETSPLIT_CASE` can still pick one.
  package static func of<Case>(_ cases: [Case], every step: Int = 1) -> [Case] {
    of(cases, examples: every(step, of: cases.map(name)))
  }

  /// Returns how many seeds or repetitions to try.
  package static func count<Count: BinaryInteger>(_ usual: Count, full: Count) -> Count {
    isDeep ? min(usual * 3, full) : depth(usual, full: full)
  }

  /// Returns any other measure of thoroughness, such as a stride or a list of window sizes.
  package static func depth<Amount>(_ usual: Amount, full: Amount) -> Amount { isFull ? full : usual }

  private static func choose(from names: [String], examples: [String]) -> [String] {
    if let request { return request == "all" ? names : request.components(separatedBy: ",") }
    guard isDeep else { return isFull ? names : examples }
    let others = names.filter { !examples.contains($0) }
    return examples + every(max(1, others.count / examples.count), of: others).prefix(examples.count)
  }

  private static func every(_ step: Int, of names: [String]) -> [String] {
    stride(from: 0, to: names.count, by: step).map { names[$0] }
  }

  private static func name(of testCase: some Any) -> String {
    testCase as? String ?? String(describingForTest: testCase)
  }
}
