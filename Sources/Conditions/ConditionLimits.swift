/// Limits for conditions, which may come from a stranger and must not block the program.
package enum ConditionLimits {
  /// The maximum number of syntax nodes in a condition, and of nested levels.
  package static let size = 2_000
  package static let depth = 64
  /// The maximum number of events for a query over pairs of events.
  package static let pairedEvents = 4_000
  /// The maximum number of combinations of rows that queries inside each other may go through. A table that
  /// grows with the run counts as `usualRows` rows.
  package static let combinations = 1_000_000
  package static let usualRows = 100
  /// The maximum number of steps of one evaluation of a condition, and of all its evaluations in a run. A
  /// step is the value of one part for one row. A condition that needs more has no value.
  package static let evaluationSteps = 10_000_000
  package static let runSteps = 400_000_000
}
