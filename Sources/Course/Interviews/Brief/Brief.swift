import Engine

/// A system design problem, read from a `*.brief.md` file. Prose is a list of paragraphs.
package struct Brief: Sendable {
  /// Something that the candidate may ask. Its requirements apply whether or not it's asked.
  package struct Question: Sendable {
    package let id: String
    package let text: String
    package let answer: [String]
    package let requirements: [Requirement]
  }

  /// A design that the brief's author makes a claim about.
  package struct Example: Sendable {
    package let title: String
    package let explanation: [String]
    package let design: Design
    /// The round that the claim is about.
    package let round: Round
    /// The ID of the requirement that a tempting design breaks, or `budget`.
    package let breaks: String?
    package let line: Int
  }

  /// The change of plan that follows the first test.
  package struct Curveball: Sendable {
    package let title: String
    package let text: [String]
    package let round: Round
    /// A design that passes the round.
    package let solution: Example
  }

  /// The text of its file.
  package let source: String
  package let id: String
  package let title: String
  package let opening: [String]
  package let questions: [Question]
  package let estimates: [Estimate]
  package let round: Round
  package let curveball: Curveball
  /// Designs that pass, starting with the textbook one.
  package let references: [Example]
  package let temptations: [Example]
  package let followUps: [FollowUpQuestion]
  package let modelAnswer: [String]
  /// Whether an assignment keeps the model answer and designs from the candidate.
  package var withholdsSolutions = false
}

/// Formats a quantity for prose, such as `2.5`, `40,000` or `6 billion`.
package func quantityText(_ number: Double) -> String {
  for (size, name) in [(1e12, "trillion"), (1e9, "billion"), (1e6, "million")] where number >= size {
    return "\(roundedText(number / size)) \(name)"
  }
  return number < 1_000 ? roundedText(number) : groupedText(Int(number.rounded()))
}

/// Formats an amount of money, such as `$12,400`.
package func dollarText(_ dollars: Int) -> String { "$" + groupedText(dollars) }
