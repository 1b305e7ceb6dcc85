import App
import Console
import Engine
import TextLayout

/// A command that an error offers, ready to paste.
struct Suggestion {
  /// How many matches for a name are worth offering.
  static let maxMatches = 4

  /// What follows `netsplit`, quoted for the shell.
  let arguments: String
  let purpose: String

  init(_ arguments: String, _ purpose: String) {
    self.arguments = arguments
    self.purpose = purpose
  }

  init(_ subcommand: String, opening candidate: NameResolver.Candidate) {
    self.init("\(subcommand) \(shellQuoted(candidate.id))", candidate.title)
  }

  static func asking(_ question: String) -> Suggestion {
    let words = question.split(separator: " ").map { shellQuoted(String($0)) }
    return Suggestion("ask " + words.joined(separator: " "), "Search the course")
  }

  /// Lays out the end of an error. Each purpose is a shell comment.
  static func text(of suggestions: [Suggestion]) -> String {
    var seen = Set<String>()
    let rows = suggestions.filter { seen.insert($0.arguments).inserted }
      .map { ["netsplit \($0.arguments)", "# \($0.purpose)"] }
    return (["Try:"] + TextTable(rows).lines.map { "  " + $0 }).joined(separator: "\n")
  }
}

extension ExitStatus {
  /// Prints a problem and what to try instead, and returns an error that exits with this status.
  func error(_ problem: String, suggesting suggestions: [Suggestion]) -> any Error {
    error(problem + "\n" + Suggestion.text(of: suggestions))
  }
}
