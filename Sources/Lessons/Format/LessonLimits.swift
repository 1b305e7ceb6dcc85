import Conditions
import Engine
import Sessions

/// Limits for lessons. A lesson may come from a stranger, so it must not fill the memory or block the
/// program. Each limit has an error message that names it.
package enum LessonLimits {
  package static let bytes = 1 << 20, steps = 200, paragraph = 4_000
  /// The maximum number of words between two actions of the learner.
  package static let words = 60
  /// The maximum number of columns in the table of runs, and of characters in the name of a column.
  package static let columns = 8, columnName = 16
  /// The maximum length of a run that a lesson plays, in simulated time.
  package static let runTime = Duration.seconds(86_400)
  /// The maximum number of events in one run of a lesson, and in all runs of a proof together. A run of that
  /// length takes about 100 MB.
  package static let events = 500_000
  /// The maximum number of events in all random fault scripts against one goal together.
  package static let scriptEvents = 4_000_000

  /// The limits as `netsplit help lesson` prints them.
  package static let sentences = [
    "a lesson: \(bytes >> 20) MiB, \(steps) steps, \(paragraph) characters in a paragraph, "
      + "\(words) words between two actions",
    "a scenario: \(TextLimits.nodes) nodes, \(TextLimits.clients) clients, \(TextLimits.groups) regions and "
      + "racks, \(TextLimits.commands) commands",
    "a run: \(runTime.text) of simulated time, \(events) events",
    "a condition: \(ConditionLimits.size) parts, \(ConditionLimits.depth) levels, "
      + "pairs of the first \(ConditionLimits.pairedEvents) events, "
      + "\(ConditionLimits.combinations) combinations of rows, "
      + "\(ConditionLimits.evaluationSteps) steps",
    "a table of runs: \(columns) columns, \(columnName) characters in the name of one",
  ]
}
