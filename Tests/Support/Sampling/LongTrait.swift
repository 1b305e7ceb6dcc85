import Testing

extension Trait where Self == ConditionTrait {
  /// Marks a test that takes more than about a second in the debug build, or a suite of such tests.
  ///
  /// `swift test` skips these, even with `--filter`, unless `NETSPLIT_LONG` is set. `Tests/run` sets it.
  package static var long: Self {
    .enabled(if: Sample.isLong, "a long test; set NETSPLIT_LONG=1 to run it")
  }
}
