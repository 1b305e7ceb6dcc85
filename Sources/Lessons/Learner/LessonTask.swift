import Engine
import Sessions

/// The task of the page, and what the learner still has to do for it.
extension LessonRun {
  package var isPrediction: Bool {
    if case .question(_, isPrediction: true) = page.task { true } else { false }
  }
  package var isContrast: Bool { if case .contrast = page.task { true } else { false } }

  /// Whether the page is an answered prediction, and the run or replay on the next page will score it.
  package var leadsToRun: Bool {
    guard case .question(let question, isPrediction: true) = page.task, stage == .done,
      unscored.contains(question.id), !isTestOut
    else { return false }
    let isLast = pageIndex + 1 >= pages.count
    if isLast, !step.branches.isEmpty || stepIndex + 1 >= lesson.steps.count { return false }
    let next = isLast ? Page.pages(of: lesson.steps[stepIndex + 1]).first : pages[pageIndex + 1]
    switch next?.task {
    case .run, .contrast: return true
    default: return false
    }
  }
  /// Whether the page waits for the learner to start the replay of a contrast.
  package var awaitsReplay: Bool { isContrast && stage == .open && runEnd == nil }
  /// Whether the page has a run of the learner's own, which can begin again at any time.
  package var hasOwnRun: Bool { goal != nil && (page.allowed?.reset != nil || page.isStretch) }

  /// Whether the page asks for a prediction, and so the run has to wait for it.
  package var awaitsPrediction: Bool {
    isPrediction && stage == .open && page.allowed == nil
  }
  /// Returns the reason why the step does not permit a command; nil if it does.
  package func refusal(of verb: String) -> String? {
    if awaitsPrediction { return "Make your prediction first: press an option's number." }
    guard let allowed = page.allowed, !allowed.permits(verb) else { return nil }
    return
      "This step uses \(allowed.commands.joined(separator: ", ")), so \(verb) isn't available yet."
  }

  /// How many goals there are, and how many of them the learner has reached. Steps that a branch has passed
  /// over don't count.
  package func goalCount(stretch: Bool) -> (reached: Int, total: Int) {
    let passed = min(stepsBefore.first ?? stepIndex, stepIndex)..<stepIndex
    let goals = lesson.placedPages.filter { place, page in
      guard case .goal(_, isStretch: stretch) = page.task else { return false }
      return !passed.contains(place[0]) || stepsBefore.contains(place[0])
    }
    return (goals.count { isCompleted($0.page, at: $0.place) }, goals.count)
  }

  /// Whether the lesson counts as done: it's finished, and its scorecard, if it has one, is passed.
  package var isPassed: Bool { isFinished && (lesson.scorecard == nil || grade?.isPassed == true) }

  /// When the page's test ends, if it's still open. A test is a graded run whose solution has no commands.
  package var testEnd: Instant? {
    guard stage == .open, let name = page.runName, lesson.scorecard?.runs.contains(name) == true,
      let id = page.goalID, let script = lesson.solution(of: id)?.script, script.commands.isEmpty
    else { return nil }
    return script.until?.instant
  }

  /// The run that the scorecard judges: the latest of its runs in which the learner reached the goal.
  var scorecardRun: Run? {
    let places = lesson.placedPages.filter { place, page in
      lesson.scorecard?.runs.contains { $0 == page.runName } == true && hasHappened(page, at: place)
    }.map(\.place)
    return played.last { places.contains($0.place) }?.run
  }

  // MARK: The hints of the page

  /// The hints of the page. Commands for the learner's own run begin with `reset step`.
  var ladder: [String] {
    let rungs = page.hints.flatMap(\.ladder)
    guard hasOwnRun, let last = rungs.last, last.hasPrefix(":"), !last.hasPrefix(Self.backToStart) else {
      return rungs
    }
    return rungs.dropLast() + [Self.backToStart + Self.then + last.dropFirst()]
  }
  private static let backToStart = ":reset step"
  private static let then = ", then :"
  /// Whether the last command of the hint was handed out.
  package var hasHandedOutAll: Bool { handedOut > 0 && handedOut % max(1, hintCommands.count) == 0 }
  /// The commands of the last hint; empty if the hint is prose.
  package var hintCommands: [String] {
    guard let rung = ladder.last, rung.hasPrefix(":") else { return [] }
    return rung.dropFirst().split(separator: Self.then).map(String.init)
  }

  // MARK: What is missing

  /// The sentence that Enter shows if the learner cannot go on yet.
  var reminder: String {
    switch page.task {
    case .read, .run: ""
    case .question: "Pick an option first: press its number."
    case .act, .await: "Press Enter again to continue."
    case .goal(_, let isStretch):
      isStretch
        ? "Press Enter again to skip this for now."
        : "Not reached yet" + (page.hints.isEmpty ? "" : " (H for a hint)") + ". Press Enter again to skip."
    case .contrast: "Press R to replay with one setting changed, or Enter again to skip it."
    }
  }

  /// What the answer to the open question still lacks, and the keys for it. It is nil if nothing is missing
  /// or no question is open.
  package var missing: (key: String, label: String)? {
    guard case .question(let question, _) = page.task, stage == .open, picked == nil else { return nil }
    return ("1-\(question.options.count)", "answer")
  }

  package func question(_ id: String) -> Question? { lesson.questions.first { $0.id == id } }
}
