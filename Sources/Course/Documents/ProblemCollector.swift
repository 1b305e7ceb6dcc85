import Conditions
import Engine

/// A reader that carries on after a mistake, so that an author sees all of them at once.
package protocol ProblemCollector {
  var problems: [Diagnostic] { get set }
}

extension ProblemCollector {
  package mutating func report(_ diagnostics: [Diagnostic]) { problems += diagnostics }

  package mutating func report(_ line: Int, _ column: Int, _ message: String) {
    problems.append(Diagnostic(line: line, column: column, message))
  }

  package mutating func report(_ location: SourceLocation, _ message: String) {
    report(location.line, location.column, message)
  }

  /// The first problems in the file, from top to bottom.
  package var sortedProblems: [Diagnostic] {
    Array(problems.sorted { ($0.line, $0.column) < ($1.line, $1.column) }.prefix(DocumentSource.maxProblems))
  }
}
