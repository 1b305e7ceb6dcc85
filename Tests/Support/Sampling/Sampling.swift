import Foundation
import Testing

private let environment = ProcessInfo.processInfo.environment

/// Whether tests run all of their cases instead of a sample. `Tests/Scripts/sweep` turns this on.
package let isSweep = environment["NETSPLIT_SWEEP"] != nil
private let isLong = isSweep || environment["NETSPLIT_LONG"] != nil

/// Returns how many cases a property test should try in this run.
package func sampleSize(quick: Int, long: Int, sweep: Int) -> Int { isSweep ? sweep : isLong ? long : quick }

extension Trait where Self == ConditionTrait {
  /// Marks a test that takes more than about a second in the debug build.
  ///
  /// `swift test` skips these tests, even with `--filter`, unless `NETSPLIT_LONG=1` is set. `Tests/run --all`
  /// and `Tests/Scripts/sweep` include them.
  package static var long: Self {
    .enabled(if: isLong, "a long test; set NETSPLIT_LONG=1 to run it")
  }
}
