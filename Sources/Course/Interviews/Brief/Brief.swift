import Engine

/// A system design problem, read from a `*.brief.md` file. Prose is a list of paragraphs.
package struct Brief: Sendable {
  /// Something that the candidate may ask. Its requirements apply whether or not it's asked.
  package struct Question: Sendable {
    package let id: String
    package let text: String
    package let answer: [String]
    package let requirements: [Requirement]
    /// Whether the answer has any bearing on the design.
    package let isUseful: Bool
  }

  /// A design that the brief's author makes a claim about.
  package struct Example: Sendable {
    package let title: String
    package let explanation: [String]
    package let design: Design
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

  package let id: String
  package let title: String
  package let opening: [String]
  package let questions: [Question]
  /// How many of the questions the candidate has time for.
  package let questionLimit: Int
  package let estimates: [Estimate]
  package let round: Round
  package let curveball: Curveball
  package let references: [Example]
  package let temptations: [Example]
  package let modelAnswer: [String]
}

/// A back-of-the-envelope calculation.
package struct Estimate: Sendable {
  package let question: String
  package let unit: String
  package let value: Double
  /// The calculation, such as `100,000 redirects a second ÷ 10,000 per server = 10 servers`.
  package let working: String

  /// Whether a guess is within a factor of three.
  package func accepts(_ guess: Double) -> Bool { guess >= value / 3 && guess <= value * 3 }

  /// Reads a number such as `1,500`, `2.5k`, `40M` or `6B`. Returns nil unless it's from 0 to 10^18.
  package static func number(_ text: String) -> Double? {
    let multipliers: [Character: Double] = ["k": 1e3, "m": 1e6, "b": 1e9, "t": 1e12]
    let digits = text.lowercased().filter { $0 != "," && $0 != " " }
    let multiplier = digits.last.flatMap { multipliers[$0] }
    guard let number = Double(digits.dropLast(multiplier == nil ? 0 : 1)) else { return nil }
    let value = number * (multiplier ?? 1)
    return (0...1e18).contains(value) ? value : nil
  }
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
