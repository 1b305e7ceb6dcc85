import Foundation
import Testing

/// Decides which cases run, and reports the others as skipped.
///
/// The quick tests leave out whatever is marked `.long` or `.tooSlowForCI`. A long run goes wide: it adds
/// those, with a sample of their slowest cases. `Tests/Scripts/sweep` goes deep: it runs every case, with
/// many more seeds.
package enum Sample {
  /// One of a test's arguments, with the rule that decides whether it's in the sample.
  package enum Case {
    /// Always runs. Naming it lets the sweep take a slow test one case at a time.
    case each(String)
    /// A thorough audit of a system, which the sample gives to only a few.
    case system(String)
    /// A thorough audit of a lesson, which is sampled if the lesson uses one of those systems.
    case lesson(String, systems: [String])
    /// In the sample if it's one of the test's own examples.
    case example(String, of: [String])
    /// Runs only in the sweep.
    case deep(String)

    fileprivate var name: String {
      switch self {
      case .each(let name), .system(let name), .lesson(let name, _), .example(let name, _), .deep(let name):
        name
      }
    }

    fileprivate var isSampled: Bool {
      switch self {
      case .each: true
      case .system(let name): auditedSystems.contains(name)
      case .lesson(_, let systems): systems.contains(where: auditedSystems.contains)
      case .example(let name, let examples): examples.contains(name)
      case .deep: false
      }
    }

    fileprivate var isRequested: Bool? {
      if let only = environment["NETSPLIT_CASE"] { return name == only }
      guard let requested = environment["NETSPLIT_SYSTEMS"]?.components(separatedBy: ",") else { return nil }
      if case .lesson(_, let systems) = self { return systems.contains(where: requested.contains) }
      return requested.contains(name)
    }
  }

  private static let environment = ProcessInfo.processInfo.environment
  private static let isSweep = environment["NETSPLIT_SWEEP"] != nil
  static let isLong = isSweep || environment["NETSPLIT_LONG"] != nil
  private static let auditedSystems = [
    "heartbeat-failover", "raft", "queue-server", "two-phase-commit", "lease-lock", "kafka",
  ]

  /// Returns whether a case should run, and reports it as skipped if not. Call it first thing in a test.
  ///
  /// `NETSPLIT_CASE=NAME` asks for just one case, and `NETSPLIT_SYSTEMS=A,B` for the cases of some systems.
  package static func includes(_ testCase: Case) -> Bool {
    let isIncluded = testCase.isRequested ?? (isSweep || testCase.isSampled)
    if let test = Test.current { CaseLog.record(test, case: testCase.name, as: isIncluded ? .ran : .skipped) }
    if isIncluded { return true }
    // The runner prints nothing for a canceled case, and can't cancel one at all before Swift 6.3.
    print("➜ Skipped. To run it, set NETSPLIT_CASE='\(testCase.name)'")
    #if compiler(>=6.3)
      _ = try? Test.cancel("not in this run's sample")
    #endif
    return false
  }

  /// Returns how deep a case should go, such as how many seeds or which window sizes it tries.
  package static func depth<Amount>(_ usual: Amount, sweep: Amount) -> Amount { isSweep ? sweep : usual }

  /// Returns the first name and every `step`th one after it, as examples for `Case.example`.
  package static func every(_ step: Int, of names: [String]) -> [String] {
    stride(from: 0, to: names.count, by: step).map { names[$0] }
  }
}
