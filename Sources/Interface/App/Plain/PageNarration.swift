import Engine
import Lessons
import Panels
import Sessions

/// Describes a lesson's page, or what has changed on it, as paragraphs for plain mode.
struct PageNarration: Sendable {
  private static let afterRunInstructions = "Press Enter to continue, or rewind with seek -1s or step back."

  let view: LessonView
  private var stepIndex = 0
  private var pageIndex = 0
  /// A challenge's moves so far, and its par.
  private var score: String?
  private var runLabel: String?
  private var winMessage = ""
  private var canSkip = false
  private var hasMoves = false
  private var hasSceneToPlay = false
  private var hasJustJumped = false

  private var closingInstructions: String {
    "Press Enter to \(hasJustJumped ? "leave" : "quit"), or type previous to go back."
  }

  /// The part of a track that the lesson completes.
  var finishedPart: CourseOutline.Part?

  /// Narrates a page that isn't part of a lesson, such as a review question.
  init(_ view: LessonView) { self.view = view }

  /// - Parameters:
  ///   - next: The title of whatever follows the lesson, and the command that opens it.
  ///   - challenges: The same for each of the lesson's challenges.
  ///   - deeper: The same for each lesson that goes deeper.
  ///   - curve: The title of the sweep that it offers.
  init(
    _ run: LessonRun, session: Session, next: String?, challenges: [(isDesign: Bool, text: String)] = [],
    deeper: [String] = [],
    curve: String? = nil
  ) {
    var view = LessonView(run, session: session, next: next)
    view.designTitles = challenges.filter(\.isDesign).map(\.text)
    view.challengeTitles = challenges.filter { !$0.isDesign }.map(\.text)
    view.deeperTitles = deeper
    view.curveTitle = curve
    self.view = view
    score = run.score(in: session)
    runLabel = run.runLabel(in: session)
    hasJustJumped = run.hasJustJumped
    winMessage = run.winMessage(in: session)
    canSkip = run.canSkip
    // There's no story to read out while a prediction is open or a fault is hidden.
    hasSceneToPlay = run.page.scene != nil && run.sceneStart != nil && !run.isPrediction && !run.hidesStory
    hasMoves = !session.branches.commands.isEmpty
    stepIndex = run.stepIndex
    pageIndex = run.pageIndex
  }

  func isSamePage(as other: PageNarration) -> Bool {
    stepIndex == other.stepIndex && pageIndex == other.pageIndex
      && view.isLessonFinished == other.view.isLessonFinished
  }

  // MARK: The whole page

  /// Returns everything on the page. The step's title is left out if the previous page belongs to the same
  /// step.
  func paragraphs(after previous: PageNarration? = nil) -> [String] {
    var output = view.followsSkip && previous != nil ? ["You skipped that, so its result is hidden."] : []
    if view.isLessonFinished { return output + closingParagraphs }
    if previous?.stepIndex != stepIndex || previous?.view.isLessonFinished == true {
      output += ["", view.isChallenge ? view.title : "Step \(view.step) of \(view.stepCount): \(view.title)"]
    }
    if let runLabel, runLabel != previous?.runLabel, view.replay == nil {
      output += ["", "(This is \(runLabel).)"]
    }
    for paragraph in view.prose { output += [""] + paragraph.split(separator: "\n").map(String.init) }
    if hasSceneToPlay { output += ["", "Type play to follow this as it happens."] }
    output += ReferenceCard(title: "", lines: view.recap).paragraphs.dropFirst()
    output += view.pendingPredictions.map(prediction)
    for quiz in view.scoredPredictions { output += [""] + feedback(on: quiz) }
    return output + [""] + task + view.hints.indices.map(hint)
  }

  /// What the learner is asked to do.
  var task: [String] {
    if let quiz = view.quiz { return question(quiz) }
    if let run = view.run {
      if view.isTaskDone { return [runOverMessage(run.name)] }
      return [
        "Watch the run \(run.name), which ends at \(run.durationText). Press Enter to run to the next key "
          + "event, or type step to advance one event, or next to run to the end."
      ]
    }
    if let replay = view.replay {
      if view.isTaskDone { return ["Replayed with \(replay.change). Press Enter to continue."] }
      if !replay.isReady { return ["There's no run to replay yet. Type previous to go back."] }
      return ["Press Enter to replay \(replay.subject) with \(replay.change)."]
    }
    switch view.task {
    case .experiment:
      return ["Try things out: type moves to see what you can do.", "Press Enter to continue."]
    case .goal: return goal()
    case .read, .question, .run, .replay: return ["Press Enter to continue."]
    }
  }

  private func runOverMessage(_ name: String) -> String {
    "The run \(name) is over. \(Self.afterRunInstructions)"
  }

  private func question(_ quiz: LessonView.Quiz) -> [String] {
    switch quiz.state {
    case .open:
      return ["\(quiz.isPrediction ? "Predict" : "Check"): \(quiz.prompt)"]
        + numberedList(quiz.options.map(\.text))
        + ["Type an option's number."]
    case .committed: return [quiz.prompt, prediction(quiz)]
    case .scored: return feedback(on: quiz)
    }
  }

  private func prediction(_ quiz: LessonView.Quiz) -> String {
    "You said: \(quiz.pickedText) Let's find out."
  }

  /// Explains the options of a question. For a prediction, it covers only the learner's pick and the correct
  /// options.
  private func feedback(on quiz: LessonView.Quiz) -> [String] {
    var output = [quiz.verdict, quiz.prompt]
    for (number, option) in zip(1..., quiz.options) {
      let isPicked = quiz.picked == number
      if quiz.isPrediction, !isPicked, !option.isCorrect { continue }
      let verdict = option.isCorrect ? "right" : "wrong"
      output.append("\(number). \(option.text) (\(verdict)\(isPicked ? ", your answer" : ""))")
      if !option.reason.isEmpty { output.append("   \(option.reason)") }
    }
    return output
  }

  private func goal() -> [String] {
    if view.isTaskDone { return [goalReachedMessage] }
    let facts = [view.facts.text()].filter { !$0.isEmpty }
    let instructions =
      "Type play to run to your next turn, or undo to take back a move. "
      + "Type status to see the current state\(view.hasMoreHints ? ", or hint for a hint" : "")."
      + (canSkip ? " To go on without reaching the goal, type skip." : "")
    let parts = view.goalParts.map(\.listItem)
    return facts + ["Goal:"] + parts + scoreLine + [instructions]
  }

  private var goalReachedMessage: String {
    let credit =
      view.hasOwnWin
      ? "Your own win still counts." : "This run doesn't count as yours: type reset to try it yourself."
    let notice = view.isSolution ? " \(credit)" : ""
    return "\(winMessage)\(notice) Press Enter to continue."
  }
  private var scoreLine: [String] { score.map { ["Score: \($0)."] } ?? [] }

  private func hint(at index: Int) -> String { "Hint \(index + 1): \(view.hints[index])" }

  private var closingParagraphs: [String] {
    var output = ["", view.finalHeadline] + view.results.map { "- \($0)" }
    if view.isChallenge {
      if let next = view.nextLessonTitle { output.append("Next challenge: \(next)") }
      let solution = view.withholdsSolution ? "" : "hint to watch our solution, or "
      return output + ["Type \(solution)reset to start over. Press Enter to leave."]
    }
    output += ReferenceCard(title: "", lines: view.recap).paragraphs.dropFirst()
    if !view.recap.isEmpty { output.append("") }
    if !view.restOfRecap.isEmpty { output.append("Type recap to read the rest of the recap.") }
    if let title = view.curveTitle { output.append("Type sweep to draw a curve: \(title).") }
    output += view.deeperTitles.map { "Go deeper: \($0)" }
    output += view.designTitles.map { "Now defend it: \($0)" }
    output += view.challengeTitles.map { "Extra challenge: \($0)" }
    if let part = finishedPart {
      output +=
        ["", "\(part.heading) ends here. You can now:"] + part.skills.map { "- \($0)" } + [part.advice]
    }
    if let next = view.nextLessonTitle { output.append("Next in the course: \(next)") }
    return output + [closingInstructions]
  }

  /// What the last page leaves out of the recap.
  var restOfRecap: [String] {
    Array(ReferenceCard(title: "", lines: view.restOfRecap).paragraphs.dropFirst())
      + ["", closingInstructions]
  }

  // MARK: Changes

  /// Returns what has changed since an earlier state of the same page.
  func changes(since earlier: PageNarration) -> [String] {
    let oldView = earlier.view
    let justFinished = view.isTaskDone && !oldView.isTaskDone
    var output = score == earlier.score ? [] : scoreLine
    if let quiz = view.quiz, let oldQuiz = oldView.quiz, quiz.state != oldQuiz.state {
      output += quiz.state == .committed ? [prediction(quiz)] : feedback(on: quiz)
      output.append("Press Enter to continue.")
    }
    if case .goal = view.task {
      for (part, oldPart) in zip(view.goalParts, oldView.goalParts) where part.holds != oldPart.holds {
        let (met, unmet) = part.isConstraint ? ("Rule kept again", "Rule broken") : ("Done", "No longer met")
        output.append("\(part.holds ? met : unmet): \(part.label).")
      }
      if justFinished { output.append(goalReachedMessage) }
      if let setback = view.setback, oldView.setback == nil {
        output.append("This attempt is over. \(setback) Type undo to go back, or reset to start over.")
        if hasMoves { output.append("Type why to see what your moves led to.") }
      }
    }
    if justFinished, let run = view.run {
      output.append(runOverMessage(run.name))
    } else if justFinished, let replay = view.replay {
      output.append("That was the replay with \(replay.change). \(Self.afterRunInstructions)")
    }
    for quiz in view.scoredPredictions where !oldView.scoredPredictions.contains(quiz) {
      output += [""] + feedback(on: quiz)
    }
    output += view.hints.indices.dropFirst(oldView.hints.count).map(hint)
    if view.hints.count > oldView.hints.count, view.hasMoreHints { output.append("Type hint for another.") }
    if view.offersSolution, oldView.hasMoreHints {
      output.append("Show me: type hint again to see our solution. It won't count as solved.")
    }
    if view.offersHint, !oldView.offersHint { output.append("Stuck? Type hint. There's no penalty.") }
    return output
  }
}

/// Returns lines such as `1. first` and `2. second`, so that the learner can choose by number.
func numberedList(_ items: [String]) -> [String] { zip(1..., items).map { "\($0). \($1)" } }
