import Conditions
import Documents
import Engine
import Lessons
import Sessions
import TUI

/// The current page of a lesson, reduced to what's displayed. Its strings may contain Markdown for bold text
/// and code spans.
package struct LessonView: Equatable, Sendable {
  /// A multiple-choice question and the learner's progress in answering it.
  package struct Quiz: Equatable, Sendable {
    package struct Option: Equatable, Sendable {
      package var text: String
      /// Why the option is right or wrong.
      package var reason: String
      package var isCorrect: Bool

      package init(_ text: String, reason: String, isCorrect: Bool = false) {
        self.text = text
        self.reason = reason
        self.isCorrect = isCorrect
      }
    }

    package enum State: Hashable, Sendable {
      case open
      /// The learner has submitted a prediction, and a run will score it.
      case committed
      /// The correct answer can be revealed.
      case scored
    }

    package var prompt: String
    package var options: [Option]
    package var isPrediction: Bool
    /// The picked option, counting from 1.
    package var picked: Int?
    package var state = State.open

    init(_ question: Question, isPrediction: Bool) {
      let options = question.options.map { Option($0.text, reason: $0.reason, isCorrect: $0.isCorrect) }
      self.init(question.prompt, options, isPrediction: isPrediction)
    }

    package init(_ prompt: String, _ options: [Option], isPrediction: Bool) {
      self.prompt = prompt
      self.options = options
      self.isPrediction = isPrediction
    }

    /// The text of the picked option, or an empty string if there is none.
    package var pickedText: String { pickedOption?.text ?? "" }

    /// The headline of the feedback.
    package var verdict: String { isCorrect ? "Correct." : "Not quite." }

    package var isCorrect: Bool { pickedOption?.isCorrect == true }

    private var pickedOption: Option? { picked.flatMap { options[ifPresent: $0 - 1] } }
  }

  /// One of the conditions that make up a goal.
  package struct GoalPart: Equatable, Sendable {
    package var label: String
    package var holds: Bool
    /// Whether it held at the start, so that it's a rule to keep and not something to achieve.
    package var isConstraint: Bool
    /// How the run measures up so far, such as `cost: 7`.
    var measurements: [String] = []

    /// The label, followed by any measurements.
    var text: String {
      measurements.isEmpty ? label : "\(label) (**\(measurements.joined(separator: ", "))**)"
    }

    /// The part as an item of a list, in plain mode.
    package var listItem: String {
      let state =
        if isConstraint {
          holds ? "rule" : "broken rule"
        } else {
          holds ? "done" : "open"
        }
      return "- \(state): \(text)"
    }

    package init(_ label: String, _ holds: Bool, isConstraint: Bool = false) {
      self.label = label
      self.holds = holds
      self.isConstraint = isConstraint
    }
  }

  /// A scripted run that the learner watches.
  package struct Run: Equatable, Sendable {
    package var name: String
    /// The fraction of the run that has been played, from 0 to 1.
    package var progress: Double
    /// The run's length, formatted in seconds.
    package var durationText: String
    /// The message that explains an automatic pause.
    package var pauseMessage: String?
  }

  /// A bookmarked run to replay with one change.
  package struct Replay: Equatable, Sendable {
    /// What's different, such as `handoff turned on`.
    package var change: String
    /// Whether there's a run to replay.
    package var isReady: Bool
    /// Whose run it is, such as `our solution`.
    package var subject = "the run"
  }

  /// The lesson's title.
  package var lesson: String
  /// The current step's title.
  package var title: String
  /// The current step, counting from 1.
  package var step: Int
  package var stepCount: Int
  package var prose: [String] = []
  /// A numbered list after the prose, whose items a digit or a click opens.
  package var links: [String] = []
  package var linksHeading: String?
  /// The lines of the lesson's closing recap, which the recap page shows instead of `prose`.
  package var recap: [ProseLine] = []
  /// What the recap has after its summary. The last page shows one or the other.
  package var restOfRecap: [ProseLine] = []
  package var showsRestOfRecap = false
  package var task: Page.Task = .read
  /// The task's question, if it has one.
  package var quiz: Quiz?
  /// The parts of the task's goal.
  package var goalParts: [GoalPart] = []
  package var facts = Briefing.Facts()
  var puzzleExtent: PuzzleText.Extent?
  /// Whether the hints have run out, so that asking again shows the solution.
  package var offersSolution = false
  package var withholdsSolution = false
  /// Whether the run began as our solution.
  package var isSolution = false
  /// Whether the learner has reached the goal themselves, in this run or another.
  package var hasOwnWin = false
  /// What "Show me" is about to do, or nil if it isn't playing.
  var solutionCaption: String?
  /// Why the goal can no longer be reached in this run, or nil if it can.
  package var setback: String?
  /// What would have saved the run, if that's known.
  var advice: String?
  /// The message of the pause at which the run has stopped, whatever the page's task is.
  package var pauseMessage: String?
  package var run: Run?
  package var replay: Replay?
  /// Whether simulated time is advancing.
  package var isPlaying = false
  /// Whether the learner has completed this page's task.
  package var isTaskDone = false
  /// Whether the task was completed while the page was open, so the learner has seen the prose and only the
  /// outcome is new.
  package var hasSeenProse = false
  /// The predictions that are waiting to be scored.
  package var pendingPredictions: [Quiz] = []
  /// The predictions that this page's run has scored.
  package var scoredPredictions: [Quiz] = []
  /// The hints that have been revealed so far.
  package var hints: [String] = []
  package var hasMoreHints = false
  /// Whether the learner has just asked for the latest hint, so that it comes before anything else.
  var isHintNew = false
  /// Whether to suggest a hint without being asked.
  package var offersHint = false
  /// Whether the whole lesson is over, so that the page shows the results.
  package var isLessonFinished = false
  /// Whether the learner has finished the lesson without reaching its goals.
  package var isFailed = false
  /// How the finished lesson ended, in a few words.
  private var lessonVerdict = "Lesson done"
  /// Whether the learner skipped the previous task, so the text about its outcome has been left out.
  package var followsSkip = false
  /// The results of the finished lesson: its answers and goals.
  package var results: [String] = []
  /// The title of the next lesson, or after a challenge, of the next challenge.
  package var nextLessonTitle: String?
  /// The titles of the challenges that the lesson offers at its end.
  package var challengeTitles: [String] = []
  /// The titles of its design challenges, which aren't among those.
  package var designTitles: [String] = []
  /// The title of the sweep that the last page offers.
  package var curveTitle: String?
  /// The titles of the lessons that go deeper.
  package var deeperTitles: [String] = []
  /// False if the learner has reached the last page without playing anything.
  package var offersReplay = true
  /// Whether the page is a challenge rather than part of a lesson.
  package var isChallenge = false
  /// How the challenge was won, such as `You won in 4 moves, 1 over par`.
  package var winSummary: String?

  package init(lesson: String, title: String, step: Int, of stepCount: Int) {
    self.lesson = lesson
    self.title = title
    self.step = step
    self.stepCount = stepCount
  }
}

extension LessonView {
  /// - Parameter next: The title of the next lesson in the course.
  package init(_ run: LessonRun, session: Session, next: String? = nil) {
    self.init(
      lesson: run.lesson.header.title, title: run.step.title, step: run.stepIndex + 1,
      of: run.lesson.steps.count)
    nextLessonTitle = next
    isTaskDone = run.taskState == .done
    hasSeenProse =
      isTaskDone && !run.wasDoneOnOpen && run.page.task != .read
    isLessonFinished = run.isFinished
    isFailed = run.isReadToEnd && !run.isSolved
    if isLessonFinished { lessonVerdict = run.verdict }
    followsSkip = run.followsSkip
    pauseMessage = run.pauseMessage(in: session)
    hints = run.revealedHints
    hasMoreHints = run.hasMoreHints
    offersHint = run.shouldSuggestHint(in: session)
    addProse(of: run, session)
    scoredPredictions =
      isTaskDone ? run.testedPredictions.compactMap { Self.quiz($0, isPrediction: true, in: run) } : []
    if run.taskState == .open, !run.isQuestionOpen {
      pendingPredictions = run.unscoredPredictions.compactMap { Self.quiz($0, isPrediction: true, in: run) }
    }
    addTask(of: run, session)
    if run.isReadToEnd { results = Self.tally(of: run) }
    if run.challenge != nil { addChallenge(of: run, session) }
  }

  /// Whether a scripted run has started but not ended, even if it's paused.
  var isRunUnderWay: Bool {
    guard let run, !isTaskDone else { return false }
    return run.progress < 1 && (isPlaying || run.progress > 0)
  }

  /// The headline of the last page.
  package var finalHeadline: String {
    winSummary ?? "\(lessonVerdict): \(lesson)"
  }

  /// What Enter leads to from the last page.
  package var finalKeyLabel: String {
    nextLessonTitle == nil ? "lessons" : "continue"
  }

  private mutating func addChallenge(of run: LessonRun, _ session: Session) {
    isChallenge = true
    withholdsSolution = run.lesson.withholdsSolutions
    winSummary = run.winSummary
    if isLessonFinished { results = run.closingProse.map { run.markup(of: $0, in: session) } }
  }

  private mutating func addProse(of run: LessonRun, _ session: Session) {
    let paragraphs = run.prose(in: session)
    if run.step.isRecap {
      let count = run.isFinished ? paragraphs.summaryCount : paragraphs.count
      recap = ReferenceCard.lines(of: Array(paragraphs[..<count])) { run.markup(of: $0, in: session) }
      restOfRecap = ReferenceCard.lines(of: Array(paragraphs[count...])) { run.markup(of: $0, in: session) }
    } else {
      prose = paragraphs.map { run.markup(of: $0, in: session) }
    }
    if paragraphs.isEmpty, !run.page.prose.isEmpty, run.page.task == .read {
      prose = ["This page is about a run you haven't played. Go back to play it."]
    }
  }

  private mutating func addTask(of run: LessonRun, _ session: Session) {
    task = run.page.task
    if run.taskState == .open, let end = run.runEnd {
      let start = run.page.runStart.microseconds
      let fraction = Double(session.now.microseconds - start) / Double(max(1, end.microseconds - start))
      self.run = Run(
        name: session.name, progress: min(1, max(0, fraction)), durationText: secondsText(end - .zero),
        pauseMessage: run.pauseMessage(in: session))
      return
    }
    switch task {
    case .question(let question, let isPrediction):
      quiz = Self.quiz(question.id, isPrediction: isPrediction, in: run)
    case .run(let scripted):
      let end = run.runEnd ?? session.end
      self.run = Run(
        name: scripted.name, progress: 1, durationText: secondsText(end - .zero),
        pauseMessage: run.alert?.message)
    case .goal:
      puzzleExtent = PuzzleText.Extent(run.page, briefing: run.briefing)
      facts = run.briefing?.facts(in: session) ?? facts
      if isTaskDone || run.setback(in: session) != nil { facts.schedule = [] }
      isSolution = run.isShowingSolution(in: session)
      hasOwnWin = run.hasOwnWin
      offersSolution = run.offersSolution && !isTaskDone && !isSolution
      goalParts = run.goalStatus(in: session).map {
        GoalPart($0.label, $0.holds, isConstraint: $0.isConstraint)
      }
      for index in goalParts.indices {
        goalParts[index].measurements = run.measurements(forPart: index, in: session.world)
      }
      setback = run.setback(in: session)?.reason
    case .replay(let contrast):
      replay = Replay(
        change: contrast.change(printedBy: session.commandText), isReady: run.runToReplay(in: session) != nil)
      if let origin = run.origin(ofRunNamed: contrast.originalName, in: session), origin != .example {
        replay?.subject = origin.rawValue
      }
    case .read, .experiment: break
    }
  }

  private static func quiz(_ id: String, isPrediction: Bool, in run: LessonRun) -> Quiz? {
    guard let question = run.question(id) else { return nil }
    var quiz = Quiz(question, isPrediction: isPrediction)
    if let answer = run.answer(to: id) {
      quiz.picked = question.displayNumber(of: answer)
      quiz.state = run.hasVerdict(on: id) ? .scored : .committed
    } else {
      quiz.picked = run.selectedOption
    }
    return quiz
  }

  /// Summarizes the learner's answers and goals.
  private static func tally(of run: LessonRun) -> [String] {
    var lines: [String] = []
    let scoredAnswers = run.answers.filter { run.hasVerdict(on: $0.question) }
    if !scoredAnswers.isEmpty {
      lines.append("\(scoredAnswers.count(where: \.isCorrect)) of \(scoredAnswers.count) answers right")
    }
    let untested = run.answers.count - scoredAnswers.count
    if untested > 0 { lines.append("\(counted(untested, "prediction")) not tested") }
    let (reached, total) = run.goalCount
    if total > 0 { lines.append("\(reached) of \(counted(total, "goal")) reached") }
    return lines
  }
}
