import Conditions
import Engine

/// A reader that carries on after a mistake, so that an author sees all of them at once.
protocol ProblemCollector {
  var problems: [Diagnostic] { get set }
}

extension ProblemCollector {
  mutating func report(_ diagnostics: [Diagnostic]) { problems += diagnostics }

  mutating func report(_ line: Int, _ column: Int, _ message: String) {
    problems.append(Diagnostic(line: line, column: column, message))
  }

  mutating func report(_ location: SourceLocation, _ message: String) {
    report(location.line, location.column, message)
  }

  /// The first problems in the file, from top to bottom.
  var sortedProblems: [Diagnostic] {
    Array(problems.sorted { ($0.line, $0.column) < ($1.line, $1.column) }.prefix(LessonSource.maxProblems))
  }
}
