import Engine
import Lessons
import Sessions

/// Diagnoses an attempt at a puzzle in the background, so that its verdict never has to wait.
struct Coach: Sendable {
  /// A point in an attempt that's worth diagnosing.
  private struct Moment: Equatable {
    let generation: Int
    let moves: [Timed<Command>]
    /// When the attempt was lost or, if it's still open, the playhead.
    let time: Instant
    let isOpen: Bool

    /// Fails wherever a diagnosis would be an unfair hint.
    init?(in play: PlayScreen) {
      let session = play.session
      guard let lesson = play.lesson, lesson.taskState == .open, let puzzle = lesson.guidedPuzzle,
        play.abilities.takesLesson, !play.isShowingSolution, play.controller.audience == .everyone,
        play.controller.isGoalOutOfReach || play.isAtTurn, puzzle.mayDiagnose(session)
      else { return nil }
      generation = session.generation
      moves = session.movesSoFar
      time = lesson.setback(in: session)?.time ?? session.now
      isOpen = puzzle.verdict(in: session) == nil
    }

    /// Returns whether only more waiting has led from an earlier moment to this one.
    func isLaterTurn(after earlier: Moment) -> Bool {
      isOpen && generation == earlier.generation && moves == earlier.moves && time > earlier.time
    }
  }

  private struct Finding {
    let diagnosis: AttemptDiagnosis?
    /// Whether there's a known way to win without going back.
    let isWinnable: Bool

    /// - Parameter earlier: What was found at an earlier turn, with the same moves. Most of it still holds.
    init(about session: Session, in puzzle: Puzzle, earlier: Finding?) {
      diagnosis = earlier?.diagnosis ?? puzzle.diagnosis(of: session)
      let needsMove = diagnosis != nil || puzzle.verdict(in: session) != nil
      isWinnable = needsMove && earlier?.isWinnable != false && puzzle.canStillWin(session)
    }

    /// Returns what to say. An open attempt has no verdict, so it's also told where it stands.
    func remarks(isOpen: Bool) -> [AttemptDiagnosis] {
      let needsOutlook = isOpen && diagnosis != .waitingLoses
      let remarks: [AttemptDiagnosis?] = [diagnosis, needsOutlook ? .waitingLoses : nil]
      return remarks.compactMap { isWinnable ? $0?.whileWinnable : $0 }
    }
  }

  private var job: Job<Finding>?
  /// What the job, or else the advice, is about.
  private var moment: Moment?
  private var advice: String?
  /// The latest turn from which waiting was shown to lose. Showing that again at every turn would be slow.
  private var lostByWaiting: (moment: Moment, finding: Finding)?

  /// Whether there's an attempt for `follow` to forget.
  var isAttending: Bool { moment != nil }

  /// Returns whether there's a diagnosis to start, or to wait for.
  func isDue(in play: PlayScreen) -> Bool {
    guard let current = Moment(in: play) else { return false }
    return job != nil || current != moment
  }

  /// Returns the sentence that goes beside the reason for a loss, once it's known.
  func advice(in play: PlayScreen) -> String? { advice != nil && moment == Moment(in: play) ? advice : nil }

  /// Forgets an attempt that the learner has left behind, which cancels its job.
  mutating func follow(_ play: PlayScreen) {
    if let moment, moment != Moment(in: play) { self = Coach(lostByWaiting: lostByWaiting) }
  }

  /// Starts the diagnosis if it's due, and waits for it for up to `timeout`.
  mutating func poll(_ play: PlayScreen, waiting timeout: Duration) -> [PlayEffect] {
    guard isDue(in: play), let current = Moment(in: play), let puzzle = play.lesson?.puzzle else { return [] }
    if current != moment {
      let earlier = lostByWaiting.flatMap { current.isLaterTurn(after: $0.moment) ? $0.finding : nil }
      let job = Job { [session = play.session] _ in Finding(about: session, in: puzzle, earlier: earlier) }
      self = Coach(job: job, moment: current)
    }
    guard let finding = job?.output(within: timeout) else { return [] }
    job = nil
    if current.isOpen {
      guard finding.diagnosis != nil else { return [] }
      lostByWaiting = (current, finding)
    }
    let remarks = finding.remarks(isOpen: current.isOpen).map { remark in
      remark.sentence { $0.predicate(in: play.world, activity: play.lesson?.page.activity) }
    }
    advice = remarks.isEmpty ? nil : remarks.joined(separator: " ")
    // An attempt that can go on has no loss on the page, so the advice joins the turn's sentence.
    guard play.isAtTurn, case .turn(let turn) = play.lastOutcome else { return [] }
    var news = turn.isTick ? "" : turn.sentence
    if case .lost(let setback) = puzzle.verdict(in: play.session) { news = setback.reason }
    let sentence = [news, advice ?? ""].filter { !$0.isEmpty }.joined(separator: " ")
    return [
      .show(.turn(finding.isWinnable ? .askingForMove(after: sentence) : .offeringUndo(after: sentence)))
    ]
  }
}
