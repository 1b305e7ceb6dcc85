import Testing

/// Leaves a test or a suite out of the quick tests.
package struct LongTrait: TestTrait, SuiteTrait {
  fileprivate let reasonToSkipCI: String?

  package var isRecursive: Bool { true }

  package func prepare(for test: Test) async throws {
    // Only the first trait gets to skip a test, and that may be its suite's `.long`.
    let reason = reasonToSkipCI ?? test.traits.compactMap { ($0 as? Self)?.reasonToSkipCI }.first
    let skipped: CaseLog.Status = reason == nil ? .skipped : .tooSlowForCI
    if !test.isSuite { CaseLog.record(test, as: Sample.isLong ? .ran : skipped) }
    let summary = reason.map { "a long test that \($0)" } ?? "a long test"
    let comment = Comment(rawValue: "\(summary); set NETSPLIT_LONG=1 to run it")
    try await ConditionTrait.enabled(if: Sample.isLong, comment).prepare(for: test)
  }
}

extension Trait where Self == LongTrait {
  /// Marks a test that takes more than about a second in the debug build.
  ///
  /// `swift test` skips these tests, even with `--filter`, unless `NETSPLIT_LONG=1` is set. `Tests/run --ci`,
  /// `Tests/run --all` and `Tests/Scripts/sweep` include them.
  package static var long: Self { LongTrait(reasonToSkipCI: nil) }

  /// Marks a long test that `Tests/run --ci` leaves out. On a suite, it makes every test long.
  ///
  /// - Parameter reason: What takes the time, such as "exports every system".
  package static func tooSlowForCI(_ reason: String) -> Self { LongTrait(reasonToSkipCI: reason) }
}
