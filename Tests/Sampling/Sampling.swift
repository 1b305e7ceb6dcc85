import Glibc
import Testing

/// Whether tests try everything of which they otherwise try a sample. `Tests/sweep` asks for this.
package let isSweep = getenv("NETSPLIT_SWEEP") != nil

extension Trait where Self == ConditionTrait {
  /// Marks a test that takes more than about a second in the debug build.
  ///
  /// `Tests/run MODULE` skips such tests, so that it answers within a minute. Every other way runs them.
  package static var long: Self {
    .disabled(if: getenv("NETSPLIT_SHORT") != nil, "long; it runs when you name it")
  }
}
