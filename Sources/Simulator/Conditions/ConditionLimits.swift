/// Limits that stop an untrusted lesson's conditions from hanging the program.
package enum ConditionLimits {
  /// The maximum number of nodes in a syntax tree.
  package static let maxSize = 2_000
  /// The maximum nesting depth.
  package static let maxDepth = 64
  /// The maximum number of events that a query over pairs of events examines.
  package static let maxPairedEvents = 4_000
  /// The maximum number of row combinations that nested queries may scan, as estimated by the type checker.
  package static let maxCombinations = 1_000_000
  /// The number of rows that the type checker assumes for any table other than `nodes` and `links`.
  package static let assumedRowCount = 100
  /// The step budget for one evaluation, where a step evaluates one term for one row. A condition that
  /// exceeds its budget has no value.
  package static let maxStepsPerEvaluation = 10_000_000
  /// The step budget for observing a whole run.
  package static let maxStepsPerRun = 400_000_000
}
