import Engine
import Lessons
import Sessions
import Stories

/// Writes down what the screen said about each attempt, so that its replay doesn't depend on the lesson or
/// the model staying as they are.
struct WordKeeper {
  /// A lesson tells its story only when it's asked to. For more events than this, that would hold up a frame.
  private static let maxEventsToTell: Int = 4_000

  /// What the recording has so far.
  private var written: ShownWords?
  /// The page, the run and the win that those words are for. Working them out can take a simulation.
  private var subject: Subject?
  private var isOutcomeDue: Bool = false

  private struct Subject: Equatable {
    let step: Int
    let page: Int
    let runName: String
    let wonAttempt: Int?
  }

  /// Returns the lines that have to come before a batch, if that reports an attempt.
  mutating func lines(before batch: [String], of play: PlayScreen) -> [String] {
    guard batch.contains(where: AttemptSummary.isReported) else { return [] }
    isOutcomeDue = true
    guard let lesson = play.lesson else { return [] }
    let attempts = play.controller.attempts
    let current = Subject(
      step: lesson.stepIndex, page: lesson.pageIndex, runName: play.session.name,
      wonAttempt: attempts.current?.result == .won ? attempts.count : nil)
    guard current != subject else { return [] }
    subject = current
    let words = Self.words(of: lesson, in: play, isWon: current.wonAttempt != nil)
    defer { written = words }
    return words.lines(replacing: written)
  }

  /// Returns the lines for a run that's saved on its own, which has no verdict.
  static func lines(forSaving play: PlayScreen) -> [String] {
    play.lesson.map { words(of: $0, in: play, isWon: false).lines(replacing: nil) } ?? []
  }

  /// Only a win earns the debrief. The accounts leave out whatever an assignment withholds.
  private static func words(of lesson: LessonRun, in play: PlayScreen, isWon: Bool) -> ShownWords {
    var words = ShownWords()
    let bookmarks = play.session.bookmarks
    if let page = PageAccount(of: lesson, introducing: play.session, bookmarks: bookmarks) {
      words[.premise] = [page.title] + page.paragraphs
    }
    words[.goal] = lesson.goal?.parts.map(\.label) ?? []
    guard isWon else { return words }
    var session = play.session.judged(at: play.controller.attempts.verdictMark)
    for run in bookmarks { session.addBookmark(run) }
    words[.win] = [lesson.goal?.winSentence].compactMap(\.self)
    words[.debrief] = GoalAccount(of: lesson, attemptedIn: session)?.debrief ?? []
    return words
  }

  /// Returns the line with the outcome of the attempt that was reported last, once its story has caught up.
  mutating func outcomeLines(of play: PlayScreen) -> [String] {
    guard isOutcomeDue, !play.controller.isStoryBehind else { return [] }
    isOutcomeDue = false
    var controller = play.controller
    guard let (run, result) = controller.attempts.current, run.end.instant == play.session.now,
      controller.audience == .everyone, play.lesson?.hidesStory != true
    else { return [] }
    if controller.storyTracker == nil, result != .played, play.world.eventCount <= Self.maxEventsToTell {
      controller.updateStory(isWanted: true)
    }
    guard let tracker = controller.storyTracker, !controller.isStoryBehind else { return [] }
    let harms = tracker.impact(since: .zero, in: play.world).harms
    let outcome = (harms.prefix(1) + controller.visibleRun.storyEnding.prefix(harms.isEmpty ? 2 : 1)).joined(
      separator: " ")
    return outcome.isEmpty ? [] : [AttemptSummary.line(outcome: outcome, of: controller.attempts.count)]
  }
}
