import Conditions
import Documents
import Engine

extension Lesson {
  /// Problems with the questions that don't stop the lesson from running.
  package var questionWarnings: [Diagnostic] {
    questions.compactMap(\.guessabilityWarning) + steps.flatMap(Page.pages).misplacedPredictions
  }

  /// The advice on style that `netsplit check` gives for a lesson that parses successfully.
  package var warnings: [Diagnostic] {
    let longPages = steps.flatMap { $0.pageLengthDiagnostics() }
    guard challenge == nil else { return longPages }
    return longPages + unmentionedConceptWarnings + questionWarnings + handsOnWarnings + reviewWarnings
      + missingDebriefWarnings + missingRecapWarnings
      + ungradableGoals.map { Diagnostic(line: $0.line, column: 1, $0.warning) }
  }

  /// Warnings for a lesson in which the learner mostly watches.
  private var handsOnWarnings: [Diagnostic] {
    var warnings: [Diagnostic] = []
    if !steps.prefix(3).flatMap(Page.pages).contains(where: isHandsOn) {
      let message = "let the learner act on the system within the first three steps, with a do fence"
      warnings.append(Diagnostic(line: steps.prefix(3).last?.line ?? 1, column: 1, message))
    }
    let goalPages = steps.flatMap(Page.pages).filter { $0.goal != nil }
    if !goalPages.contains(where: isHandsOn) {
      warnings.append(
        Diagnostic(line: 1, column: 1, "give the learner a problem to solve, with a goal fence"))
    }
    for goal in goalPages.compactMap(\.goal) {
      guard let part = goal.parts.first(where: \.condition.readsOtherRuns) else { continue }
      if solution(of: goal.id) == nil {
        let message =
          "this goal only confirms runs that were already played; ask a question about them instead"
        warnings.append(Diagnostic(line: part.line, column: 1, message))
      }
    }
    return warnings
  }

  /// Whether the learner does something on a page besides playing the clock and picking an option.
  private func isHandsOn(_ page: Page) -> Bool {
    guard let goal = page.goal else {
      guard page.task == .experiment, let activity = page.activity else { return false }
      return activity.hasMoves
    }
    guard let solution = solution(of: goal.id) else { return false }
    return !solution.script.commands.isEmpty || !solution.claims.isEmpty
  }

  private var missingDebriefWarnings: [Diagnostic] {
    let message =
      "this goal has no debrief; add a paragraph after it, in the same step, on why the win worked"
    return steps.map(Page.pages).flatMap { pages in
      pages.indices.compactMap { index -> Diagnostic? in
        guard let goal = pages[index].goal, pages[(index + 1)...].allSatisfy(\.prose.isEmpty) else {
          return nil
        }
        return Diagnostic(line: goal.parts.first?.line ?? 1, column: 1, message)
      }
    }
  }

  private var missingRecapWarnings: [Diagnostic] {
    guard ReferenceCard(recapOf: self) == nil else { return [] }
    let message = "this lesson has no recap; end it with a step ## \(DocumentSource.recapID) · Recap"
    return [Diagnostic(line: steps.last?.line ?? 1, column: 1, message)]
  }

  private var unmentionedConceptWarnings: [Diagnostic] {
    func normalized(_ text: String) -> String {
      text.lowercased().replacing("**", with: "").replacing("-", with: " ").replacing("–", with: " ")
        .replacing(" + ", with: "+")
    }
    let passages = steps.flatMap { [$0.title] + $0.blocks.flatMap(\.content.visibleText) }
    let text = normalized(passages.joined(separator: "\n"))
    return header.concepts.filter { !text.contains(normalized($0)) }.map { concept in
      let message = "the text never mentions the concept \(quotedForMessage(concept)); teach it or remove it"
      return Diagnostic(line: 1, column: 1, message)
    }
  }
}

extension Block.Content {
  /// The text that a learner sees.
  var visibleText: [String] {
    switch self {
    case .paragraph(let paragraph): [paragraph.markup()]
    case .predict(let question), .quiz(let question): [question.allText]
    case .goal(let goal): goal.parts.map(\.label) + goal.failures.map(\.pause.message)
    case .watch(let watch): [watch.pause.message]
    case .hint(let hints): hints.texts
    default: []
    }
  }
}

extension [Page] {
  /// Warnings for predictions whose `truth:` conditions name runs, but not the next run. A prediction is
  /// always scored by the next run, so the learner could get the verdict before seeing the outcome.
  fileprivate var misplacedPredictions: [Diagnostic] {
    indices.compactMap { index in
      guard case .question(let question, isPrediction: true) = self[index].task,
        let scoringRun = self[index...].lazy.compactMap(\.runName).first
      else { return nil }
      let runs = question.options.flatMap { $0.truth?.runs ?? [] }
      guard !runs.isEmpty, !runs.contains(scoringRun) else { return nil }
      return Diagnostic(
        line: question.options[0].line, column: 1,
        "the run \(scoringRun) scores this prediction, but \(runs[0]) answers it: ask right before \(runs[0])"
      )
    }
  }
}

extension Question {
  /// A warning if the correct option is so much longer than the rest that learners could guess it.
  ///
  /// Authors tend to word the correct option more carefully than the others, and learners pick up on that
  /// quickly.
  var guessabilityWarning: Diagnostic? {
    guard let correctOption = options.first(where: \.isCorrect) else { return nil }
    let longestDistractor = options.filter { !$0.isCorrect }.map(\.text.count).max() ?? 0
    // A single extra word doesn't give the answer away.
    guard correctOption.text.count > longestDistractor * 5 / 4,
      correctOption.text.count > longestDistractor + 8
    else { return nil }
    return Diagnostic(
      line: correctOption.line, column: 1,
      "the right option is much longer than the others, so learners can guess it: shorten it, "
        + "or move words into its \"why:\"")
  }
}
