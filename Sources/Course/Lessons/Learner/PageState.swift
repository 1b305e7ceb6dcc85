import Conditions
import Engine
import Sessions

extension LessonRun {
  /// Whether the current page's task has been completed.
  package enum TaskState: Hashable, Sendable {
    /// The task isn't done yet.
    case open
    /// The task is done, so Enter moves to the next page.
    case done
  }

  /// A message from a watch that paused the run. A watch is a condition that the lesson checks after every
  /// event.
  package struct Alert: Sendable {
    package let pause: Pause
    package var message: String { pause.message }
    /// The simulated time at which the watch fired.
    package let time: Instant
  }
}

/// Everything that lasts only as long as the learner stays on a page. Opening a page replaces it.
struct PageState: Sendable {
  var taskState = LessonRun.TaskState.open
  /// Whether the task was already done when the page opened, as opposed to being completed on the page.
  var wasDoneOnOpen = false
  /// Whether the learner got here by skipping a task, and therefore missed a page or a prediction's result.
  var followsSkip = false
  /// Whether the learner pressed Enter and was reminded of the task. The next Enter ends an experiment.
  var wasWarned = false

  /// The on-screen number of the selected option, counting from 1.
  var selectedOption: Int?
  /// The ids of the predictions that this page's run has scored.
  var scoredPredictions: [String] = []
  /// How many times the learner has asked for a hint. One more than the page has is the offer of "Show me".
  var hintLevel = 0
  /// The indices of the goal's parts that hold at the start, which makes them rules to keep.
  var constraints: [Int] = []
  var briefing: Briefing?
  /// If the attempt was taken back after a loss, the moves that were kept.
  var movesKeptByRewind: [Timed<Command>]?

  /// The time at which the page's replay ends, or nil until the replay starts.
  var replayEnd: Instant?
  /// The end of the earlier run that this page discusses, or nil if the learner may play past it.
  var earlierRunEnd: Instant?
  /// When the page's scene starts to play, or nil if it's a still.
  var sceneStart: Instant?
  /// Whether the learner changed a run that they were only meant to watch. If so, playback no longer
  /// stops at the run's end.
  var hasChangedRun = false
  /// The alert that last paused the run, if any.
  var alert: LessonRun.Alert?
  var liveValues = LiveValues()
  /// How a challenge was won in the run on the screen.
  private(set) var win: ChallengeWin?

  /// Creates the state of a page whose task is open.
  init() {}

  /// Creates the state of a page, taking into account the learner's earlier answers and goals.
  init(_ page: Page, answers: AnswerSheet, tasks: LessonTaskProgress) {
    switch page.task {
    case .read: taskState = .done
    case .question(let question, _):
      guard let answer = answers.answer(to: question.id) else { break }
      selectedOption = question.displayNumber(of: answer)
      taskState = .done
    case .goal:
      let isReached = page.goalID.map(tasks.reachedGoals.contains) == true
      if isReached { taskState = .done }
    case .experiment, .run, .replay: break
    }
  }

  /// Works out what the learner has to be told about the page's goal.
  mutating func brief(on page: Page, of lesson: Lesson, maxEvents: Int) {
    briefing = Briefing(page, of: lesson)
    guard page.hasOwnRun, page.goal?.parts.count != 1 else { return }
    let observer = LessonObserver(goal: page.goal, watches: [], learnerState: LearnerState())
    // An observer slows the run down, and only a part that depends on the past has to see every event.
    let needsTrace = observer.parts.contains(where: \.condition.needsTrace)
    var session = Session(lesson.scenario(for: page), observer: needsTrace ? observer : nil)
    session.advanceIgnoringWatches(to: page.activity?.start ?? .zero, maxEvents: maxEvents)
    let results = (session.observer as? LessonObserver ?? observer).partResults(in: session.world)
    constraints = results.indices.filter { results[$0] }
  }

  /// Takes note of a challenge's win, or of its absence. If that's news, this opens the task again, so that
  /// it's judged afresh, and returns true.
  mutating func update(_ newWin: ChallengeWin?) -> Bool {
    if newWin?.isSameMoment(as: win) ?? (win == nil) { return false }
    win = newWin
    taskState = .open
    return true
  }
}
