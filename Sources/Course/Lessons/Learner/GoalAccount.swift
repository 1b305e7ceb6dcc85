import Conditions
import Engine
import Sessions

/// What a lesson says about one of its goals, for someone who watches an attempt at it. It has no prose
/// from the pages that an assignment withholds.
package struct GoalAccount: Sendable {
  /// The paragraph that sets the task, with markup, or nil if it quotes values from a run.
  package let introduction: String?
  /// The labels of the goal's parts, with markup.
  package let parts: [String]
  /// The paragraphs that explain a win, with markup. They're true only if the run has reached the goal.
  package let debrief: [String]

  /// Fails unless the session's run is an attempt at one of the current step's goals.
  ///
  /// - Parameter session: The run at its verdict.
  package init?(of lesson: LessonRun, attemptedIn session: Session) {
    let pages = lesson.pages
    let candidates = pages.indices.filter { pages[$0].goal != nil }
    let owner = candidates.first { [pages[$0].runName, pages[$0].solutionRunName].contains(session.name) }
    let sharers = candidates.filter { !pages[$0].hasOwnRun }
    guard let index = owner ?? (sharers.count == 1 ? sharers.first : nil), let goal = pages[index].goal
    else { return nil }
    parts = goal.parts.map(\.label)
    let prose = lesson.withholdsFromViewers(page: index) ? [] : pages[index].prose
    introduction = prose.last.flatMap {
      $0.liveValues.isEmpty ? withoutKeyAdvice(lesson.markup(of: $0, in: session)) : nil
    }
    var session = session
    session.addBookmark(session.runUpToPlayhead(named: session.name))
    let nextPage = lesson.withholdsFromViewers(page: index + 1) ? nil : pages.dropFirst(index + 1).first
    // A page's live values describe its scene.
    if let scene = nextPage?.scene, nextPage?.prose.allSatisfy(\.liveValues.isEmpty) == false,
      let run = lesson.lesson.run(of: scene, preferring: session.bookmarks)
    {
      session.open(run)
    }
    debrief = (nextPage?.paragraphsAboutLastPage ?? [])
      .filter { $0.liveValues.allSatisfy { lesson.value(of: $0, in: session) != nil } }
      .compactMap {
        $0.role == .codeBlock ? $0.markup() : withoutKeyAdvice(lesson.markup(of: $0, in: session))
      }
  }
}

extension LessonStep {
  /// Returns the goal that a run of this step is an attempt at, if the goal has a run of its own.
  package func goal(ofRunNamed name: String) -> Goal? {
    Page.pages(of: self).first { $0.goal != nil && $0.runName == name }?.goal
  }
}

extension LessonStep {
  /// Returns the index of the page that a run is from, for a step whose pages may have moved since.
  package func page(ofRunNamed name: String, isWatched: Bool) -> Int? {
    let pages = Page.pages(of: self)
    let owner = pages.firstIndex { $0.runName == name && (isWatched || $0.activity != nil) }
    let sharers = pages.indices.filter { pages[$0].goal != nil && !pages[$0].hasOwnRun }
    return owner ?? (!isWatched && sharers.count == 1 ? sharers.first : nil)
  }
}

extension ShownWords {
  /// The debrief of a former step, with its live values read from a run at its verdict. As in a lesson, a
  /// paragraph is left out if one of its values is missing.
  package func debrief(in session: Session) -> [String] {
    let runs = session.bookmarks.filter { $0.name != session.name } + [session.run]
    let scope = ConditionScope(session.world.schema, roster: session.world.roster, runs: runs.map(\.name))
    return self[.debrief].compactMap { paragraph in
      var text = paragraph
      for span in InlineMarkup(paragraph[...], as: .lesson) where span.kind == .live {
        guard let expression = try? ConditionText.parse(String(span.text), at: SourceLocation(1, 1)),
          let condition = try? ConditionCheck.check(expression, as: nil, in: scope)
        else { return nil }
        let value = Evaluator(condition).value(
          in: session.world, learnerState: LearnerState(), runs: BookmarkedRuns(runs: runs))
        guard value != .none else { return nil }
        text.replace("{\(span.text)}", with: value.markup)
      }
      return text
    }
  }
}

extension Value {
  /// The value in bold, with nothing left in it that could be parsed as markup.
  var markup: String { "**\(String(abbreviated(self).map { "*`\n".contains($0) ? "'" : $0 }))**" }
}

extension Page {
  /// If the page sets another task, its last paragraph introduces that.
  var paragraphsAboutLastPage: [Paragraph] {
    switch task {
    case .read, .question(_, isPrediction: false): prose
    case .question, .run, .experiment, .goal, .replay: prose.dropLast()
    }
  }
}

/// Returns prose without its sentences about the terminal's keys and pages, or nil if that leaves nothing.
package func withoutKeyAdvice(_ markup: String) -> String? {
  let text = ProseSentence.all(in: markup).filter { !$0.isInstruction }.map(\.markup).joined(separator: " ")
    .trimmed
  return text.isEmpty ? nil : text
}
