/// The interviewer's scorecard.
package struct Rubric: Sendable {
  package struct Row: Sendable {
    package let name: String
    /// What the score counts.
    package let comment: String
    /// Whether each item went well, or nil if it was skipped.
    let marks: [Bool?]

    package var score: Int { marks.count { $0 == true } }
    package var skippedCount: Int { marks.count { $0 == nil } }
    package var maximum: Int { marks.count }
  }

  package let rows: [Row]

  /// Scores an interview.
  ///
  /// - Parameters:
  ///   - asked: The IDs of the questions that the candidate asked.
  ///   - guesses: The answer to each of the brief's estimates, or nil if it was skipped.
  ///   - reports: The report on the test that counts in each round, if there was one.
  ///   - firstReports: The report on the first test of each round that had one.
  ///   - followUps: Whether each follow-up that was answered was right.
  package init(
    brief: Brief, asked: [String], guesses: [Double?], reports: [DesignReport?], firstReports: [DesignReport],
    followUps: [Bool]
  ) {
    let found: [Bool?] = brief.questions.flatMap { question in
      question.requirements.map { _ in asked.isEmpty ? nil : asked.contains(question.id) }
    }
    let close = zip(brief.estimates, guesses).map { estimate, guess in guess.map(estimate.accepts) }
    let rounds = zip(["Design", "Curveball"], reports).map { name, report in
      Row(
        name: name, comment: "requirements met, counting the budget",
        marks: report?.findings.map { $0.passes } ?? [nil])
    }
    let firstTests = Row(name: "First tests", comment: "passed", marks: firstReports.map { $0.passes })
    let answers = brief.followUps.indices.map { followUps.dropFirst($0).first }
    let all =
      [
        Row(name: "Questions", comment: "requirements found by asking", marks: found),
        Row(name: "Estimates", comment: "within a factor of three", marks: close),
      ] + rounds + [firstTests, Row(name: "Follow-ups", comment: "right", marks: answers)]
    rows = all.filter { $0.maximum > 0 }
  }

  /// The average of the rows, from 0 to 100.
  package var percentage: Int { rows.reduce(0) { $0 + 100 * $1.score / $1.maximum } / rows.count }
}
