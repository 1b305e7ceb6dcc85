import Conditions
import Engine
import Lessons
import Sessions
import TUI
import Wording

/// What a learner sees of a lesson now, as plain words and marks. Texts carry `**strong**` and `` `code` ``.
package struct LessonView: Equatable, Sendable {
  /// A question before it is committed, after it, and when it is scored.
  package struct Quiz: Equatable, Sendable {
    package struct Option: Equatable, Sendable {
      package var text: String
      package var reason: String
      package var isRight: Bool
      package init(_ text: String, reason: String, isRight: Bool = false) {
        self.text = text
        self.reason = reason
        self.isRight = isRight
      }
    }
    package enum State: Hashable, Sendable {
      case open
      /// A prediction that the run will score.
      case committed
      /// The answers may be shown.
      case scored
    }
    package var prompt: String
    package var options: [Option]
    package var isPrediction: Bool
    /// Counted from 1.
    package var picked: Int?
    package var sure: Int?
    package var state = State.open
    package init(_ prompt: String, _ options: [Option], isPrediction: Bool) {
      self.prompt = prompt
      self.options = options
      self.isPrediction = isPrediction
    }
    /// The text of the option that was picked.
    package var pickedText: String {
      picked.map { options.indices.contains($0 - 1) ? options[$0 - 1].text : "" } ?? ""
    }
    /// The confidence after an arrow key: 1 to 3, or nil to the left of 1.
    package static func confidence(_ sure: Int?, movedBy step: Int) -> Int? {
      let level = min(3, (sure ?? 0) + step)
      return level >= 1 ? level : nil
    }
    /// The first words of the feedback.
    package var verdict: String { isRight ? "Correct." : "Not quite." }
    package var isRight: Bool {
      picked.map { options.indices.contains($0 - 1) && options[$0 - 1].isRight } ?? false
    }
  }
  package struct Part: Equatable, Sendable {
    package var label: String
    package var holds: Bool
    package init(_ label: String, _ holds: Bool) {
      self.label = label
      self.holds = holds
    }
  }
  /// A run that plays by itself: how far it is (0 to 1), and where it ends.
  package struct Run: Equatable, Sendable {
    package var name: String
    package var progress: Double
    package var end: String
    /// Why it has paused by itself, where it is now.
    package var pause: String?
  }
  /// A run that is played again with another rule, as soon as there is a run of that name.
  package struct Replay: Equatable, Sendable { package var run: String, command: String, isReady: Bool }

  /// The titles of the lesson and of its step.
  package var lesson: String
  package var title: String
  /// Counted from 1.
  package var step: Int
  package var stepCount: Int
  package var prose: [String] = []
  /// The keys to press on this page.
  package var instruction: String?
  /// The content of the recap, which takes the place of the prose in that step.
  package var recap: [ReferenceCard.Line] = []
  package var task: Page.Task = .read
  /// What belongs to the task: its question, the parts of its goal, its run, and the commands that it is
  /// about (none: all).
  package var quiz: Quiz?
  package var parts: [Part] = []
  package var run: Run?
  package var replay: Replay?
  package var commands: [String] = []
  package var isDone = false
  /// Whether it was read before it was done: only what has come of it is new.
  package var isRead = false
  /// Predictions that this page's run will score, and those that it has scored.
  package var expected: [Quiz] = []
  package var scored: [Quiz] = []
  package var hints: [String] = []
  package var hasMoreHints = false
  /// Whether the lesson itself offers a hint now.
  package var offersHint = false
  /// Whether the run of the goal is the learner's own, to be begun anew.
  package var mayRestart = false
  package var isFinished = false
  /// Whether the lesson is finished but its scorecard isn't passed.
  package var isFailed = false
  /// Whether the learner has just skipped a task, and its outcome was left out.
  package var followsSkip = false
  /// The results of the finished lesson: its scorecard if it has one, or else its answers and goals.
  package var tally: [String] = []
  /// The title of the lesson that follows.
  package var next: String?

  package init(lesson: String, title: String, step: Int, of stepCount: Int) {
    self.lesson = lesson
    self.title = title
    self.step = step
    self.stepCount = stepCount
  }
}

extension LessonView {
  /// - Parameter next: the title of the lesson that follows in the course.
  package init(_ run: LessonRun, session: Session, next: String? = nil) {
    self.init(
      lesson: run.lesson.header.title, title: run.step.title, step: run.stepIndex + 1,
      of: run.lesson.steps.count)
    self.next = next
    isDone = run.stage == .done
    isRead = isDone && !run.wasDoneAtOnce && run.page.allowed?.holdsTime != true
    mayRestart = run.hasOwnRun && !run.isFinished
    isFinished = run.isFinished
    isFailed = run.isFinished && !run.isPassed
    followsSkip = run.followsSkip
    hints = run.hints
    hasMoreHints = run.hasMoreHints
    offersHint = run.offersHint(in: session)
    addProse(of: run, session)
    scored = isDone ? run.scored.compactMap { Self.quiz($0, isPrediction: true, in: run) } : []
    if run.stage == .open, !run.isQuestionOpen {
      expected = run.unscored.compactMap { Self.quiz($0, isPrediction: true, in: run) }
    }
    addTask(of: run, session)
    if isFinished { tally = run.grade.map { Self.scorecard($0, of: run.lesson) } ?? Self.tally(of: run) }
  }

  /// The headline of the last page.
  package var ending: String { "\(isFailed ? "Not passed yet" : "Lesson done"): \(lesson)" }

  private static func text(of paragraph: Paragraph, _ run: LessonRun, _ session: Session) -> String {
    paragraph.markup { condition in
      run.value(of: condition, in: session).map { value in
        "**\(String(brief(value).map { "*`\n".contains($0) ? "'" : $0 }))**"
      } ?? "(nothing yet)"
    }
  }

  private mutating func addProse(of run: LessonRun, _ session: Session) {
    let paragraphs = run.prose(in: session)
    if run.step.isRecap {
      recap = ReferenceCard.lines(of: paragraphs) { Self.text(of: $0, run, session) }
    } else {
      prose = paragraphs.filter { $0.role != .instruction }.map { Self.text(of: $0, run, session) }
      instruction = paragraphs.last { $0.role == .instruction }.map { Self.text(of: $0, run, session) }
    }
    if paragraphs.isEmpty, !run.page.prose.isEmpty, run.page.task == .read {
      prose = ["This page is about a run you haven't played. Go back to play it."]
    }
  }

  private mutating func addTask(of run: LessonRun, _ session: Session) {
    task = run.page.task
    if run.stage == .open, let end = run.runEnd {
      let share = Double(session.now.microseconds) / Double(max(1, end.microseconds))
      self.run = Run(
        name: session.name, progress: min(1, max(0, share)), end: seconds(end - .zero),
        pause: run.pause(in: session))
      return
    }
    switch task {
    case .question(let question, let isPrediction):
      quiz = Self.quiz(question.id, isPrediction: isPrediction, in: run)
    case .run(let scripted):
      let end = run.runEnd ?? session.end
      self.run = Run(name: scripted.name, progress: 1, end: seconds(end - .zero), pause: run.pause?.sentence)
    case .act: commands = (run.page.allowed?.commands ?? []).map(Verbs.typed)
    case .goal: parts = run.marks(in: session).map { Part($0.label, $0.holds) }
    case .contrast(let contrast):
      replay = Replay(
        run: contrast.original, command: session.text.print(contrast.command),
        isReady: session.bookmark(named: contrast.original) != nil)
    case .read, .await: break
    }
  }

  private static func quiz(_ id: String, isPrediction: Bool, in run: LessonRun) -> Quiz? {
    guard let question = run.question(id) else { return nil }
    var quiz = Quiz(
      question.prompt,
      question.options.map { Quiz.Option($0.text, reason: $0.reason, isRight: $0.isRight) },
      isPrediction: isPrediction)
    if let answer = run.answer(to: id) {
      quiz.picked = question.place(of: answer)
      quiz.sure = answer.sure
      quiz.state = run.hasVerdict(on: id) ? .scored : .committed
    } else {
      quiz.picked = run.picked
      quiz.sure = run.sure
    }
    return quiz
  }

  private static func tally(of run: LessonRun) -> [String] {
    var lines: [String] = []
    let marked = run.answers.filter { run.hasVerdict(on: $0.question) }
    if !marked.isEmpty { lines.append("\(marked.count(where: \.isRight)) of \(marked.count) answers right") }
    let surprises = marked.count { !$0.isRight && $0.sure == 3 }
    if surprises > 0 { lines.append("\(surprises) you were sure of but got wrong: worth another look") }
    let untested = run.answers.count - marked.count
    if untested > 0 { lines.append("\(untested) prediction\(untested == 1 ? "" : "s") not tested") }
    for (name, isStretch) in [("goal", false), ("stretch goal", true)] {
      let (reached, total) = run.goalCount(stretch: isStretch)
      guard total > 0 else { continue }
      lines.append("\(reached) of \(total) \(name)\(total == 1 ? "" : "s") reached")
    }
    return lines
  }

  private static func scorecard(_ grade: Scorecard.Grade, of lesson: Lesson) -> [String] {
    let rows = grade.rows?.map { row in
      "\(brief(row.name)): target \(brief(row.target)), measured \(brief(row.measured)), "
        + "**\(brief(row.result))**"
    }
    let lines = rows ?? ["**Not tested**: you didn't run a test to the end, so there's no result."]
    guard !grade.isPassed, let step = lesson.scorecard.flatMap({ lesson.step($0.step) }) else { return lines }
    return lines + ["Open the lesson again to retry from \"\(step.title)\""]
  }
}
