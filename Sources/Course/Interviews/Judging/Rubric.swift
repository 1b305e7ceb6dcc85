import Engine

/// The interviewer's scorecard.
package struct Rubric: Sendable {
  package struct Row: Sendable {
    package let name: String
    package let score: Int
    package let maximum: Int
    /// What the score counts.
    package let comment: String
  }

  package let rows: [Row]
  /// The average of the rows, from 0 to 100.
  package let percentage: Int
  /// "Strong hire", "Hire", "Leaning no" or "No hire". Being hired means passing both rounds.
  package let verdict: String

  /// Scores an interview.
  ///
  /// - Parameters:
  ///   - asked: The IDs of the questions that the candidate asked.
  ///   - guesses: The answer to each of the brief's estimates, or nil if it was skipped.
  ///   - design: The report on the test that counts in the first round, if there was one.
  ///   - curveball: The report on the test that counts in the curveball, if there was one.
  ///   - followUps: Whether each follow-up question was answered correctly.
  package init(
    brief: Brief, asked: [String], guesses: [Double?], design: DesignReport?, curveball: DesignReport?,
    followUps: [Bool]
  ) {
    let useful = brief.questions.filter(\.isUseful)
    let close = zip(brief.estimates, guesses).count { estimate, guess in guess.map(estimate.accepts) == true }
    func row(_ name: String, _ report: DesignReport?, _ round: Round) -> Row {
      Row(
        name: name, score: report?.findings.count(where: \.passes) ?? 0,
        maximum: round.requirements.count + 1,
        comment: report == nil ? "not tested" : "requirements met, counting the budget")
    }
    rows = [
      Row(
        name: "Requirements", score: min(useful.count { asked.contains($0.id) }, brief.questionLimit),
        maximum: min(useful.count, brief.questionLimit), comment: "questions that shaped the design"),
      Row(
        name: "Estimates", score: close, maximum: brief.estimates.count, comment: "within a factor of three"),
      row("Design", design, brief.round), row("Curveball", curveball, brief.curveball.round),
      Row(
        name: "Follow-ups", score: followUps.count { $0 }, maximum: followUps.count,
        comment: "right about your own design"),
    ]
    let scored = rows.filter { $0.maximum > 0 }
    let mean = scored.reduce(0) { $0 + Double($1.score) / Double($1.maximum) } / Double(scored.count)
    percentage = Int(mean * 100)
    let passCount = [design, curveball].count { $0?.passes == true }
    if passCount == 2 {
      verdict = mean >= 0.85 ? "Strong hire" : "Hire"
    } else {
      verdict = mean >= 0.5 ? "Leaning no" : "No hire"
    }
  }
}
