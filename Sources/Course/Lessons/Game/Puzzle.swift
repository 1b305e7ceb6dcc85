import Conditions
import Engine
import Sessions

/// A goal as a turn-based game: when it waits for the learner, what a move does, and when it's over.
///
/// The screen, plain mode and `prove` all play through this type. It has no state of its own. Everything that
/// changes is in the session, whose observer judges the goal.
package struct Puzzle: Sendable {
  /// Why the clock has stopped.
  package enum Stop: Equatable, Sendable {
    case turn(Turn)
    /// A watch has fired, and `LessonRun.takeAlert` has its message. The learner may move here, too.
    case watch(message: MessageName?)
    /// A watch has fired with nothing to decide, so the clock goes on once its message has been shown.
    case remark
    case won
    case lost(Setback)

    package var isVerdict: Bool {
      switch self {
      case .won, .lost: true
      case .turn, .watch, .remark: false
      }
    }
  }

  /// What follows a move.
  package enum Sequel: Equatable, Sendable {
    /// It's still the learner's turn. If the move sent a message that's worth a turn, this is about it.
    case wait(Turn?)
    /// The move was a request, or left nothing to decide, so the clock runs to the next turn.
    case run
    /// The move was a setting that took the run back to its start.
    case startedOver
  }

  /// How often the goal is checked when nothing happens, since the passage of time can decide it.
  static let checkInterval = Duration.milliseconds(50)

  /// The most events to simulate in order to see whether waiting wins, which keeps a frame from stalling.
  private static let maxLookahead = 5_000

  private(set) var goal: Goal
  private(set) var activity: Activity
  let solution: Solution?
  let lessonScenario: Scenario
  private let watches: [Watch]
  private let isChallenge: Bool
  /// Whether to skip the turns once waiting would win. Finding that out plays the rest of the run each time.
  var skipsTurnsWhenWinning = true

  /// Fails unless the page has a goal with a run of its own, in which the learner can make moves.
  package init?(_ page: Page, in step: LessonStep, of lesson: Lesson) {
    guard page.hasOwnRun, let goal = page.goal, let activity = page.activity, activity.hasMoves else {
      return nil
    }
    self.goal = goal
    self.activity = activity
    solution = lesson.solution(of: goal.id)
    lessonScenario = lesson.scenario(for: page)
    watches = step.watches
    isChallenge = lesson.challenge != nil
  }

  var solutionMoves: [Timed<Command>] {
    lessonScenario.preparing(for: solution?.script.commands ?? []).commands
  }

  /// Whether the goal only asks for the right settings, and not for changing them at the right time.
  var isChoiceOfSettings: Bool {
    guard activity.permittedKinds == [.set], !isChallenge, let solution else { return false }
    return solution.script.commands.allSatisfy { $0.position.instant <= activity.start }
  }

  /// Otherwise, the verdict on the new values would include the time spent under the old ones.
  private func startsOverOnAnyChange(_ session: Session) -> Bool {
    isChoiceOfSettings && session.now > activity.start
  }

  // MARK: Starting

  /// Returns a session that's at the first turn.
  package func makeSession() -> Session {
    var session = Session(lessonScenario, name: activity.newRunName ?? "main")
    start(lessonScenario, in: &session)
    return session
  }

  private func start(_ scenario: Scenario, in session: inout Session) {
    let observer = LessonObserver(goal: goal, watches: watches, learnerState: LearnerState())
    session.start(scenario, name: session.name, observer: observer)
    session.advanceIgnoringWatches(to: activity.start)
  }

  /// Starts another attempt, with these settings as its first moves.
  private func startOver(with settings: [Command], in session: inout Session) throws(CommandError) {
    let resizes = settings.filter { lessonScenario.isResized(by: $0) }
    start(lessonScenario.resized(by: resizes), in: &session)
    let changes = settings.filter { resizes.contains($0) || !session.world.isAlreadySet(by: $0) }
    for change in changes.suffix(activity.maxMoves ?? .max) { try session.submit(change) }
  }

  // MARK: Verdicts

  /// Returns `won` or `lost`, or nil if the attempt is still open at the playhead.
  package func verdict(in session: Session) -> Stop? {
    guard let observer = session.observer as? LessonObserver else { return nil }
    if observer.isGoalReached { return .won }
    if let setback = observer.setback { return .lost(setback) }
    let deadline = deadline(in: session)
    let world = session.world
    let hasStopped =
      world.stopReason != nil || world.eventCount >= LessonLimits.maxEvents || Cancellation.isRequested
    guard world.now >= deadline || hasStopped else { return nil }
    let unmet = zip(goal.parts, observer.partResults(in: world)).first { !$1 }?.0 ?? goal.parts[0]
    // Where the learner sends the requests, running out the clock misses nothing, so they may carry on.
    let mayCarryOn = activity.permits(.request) && hasMovesLeft(in: session) && world.now >= deadline
    var cause = world.now < deadline ? "The run has stopped. " : mayCarryOn ? "" : "Time ran out. "
    if session.movesSoFar.isEmpty { cause = "Waiting alone didn't do it. " }
    let pause = Pause(message: "\(cause)Still to do: \(unmet.quoted(in: activity.hidesStory ? nil : world)).")
    return .lost(Setback(pause: pause, time: min(deadline, world.now), isFinal: !mayCarryOn))
  }

  private func hasMovesLeft(in session: Session) -> Bool {
    activity.maxMoves.map { MoveCost(of: session.movesSoFar, in: session.world).total < $0 } ?? true
  }

  /// Returns when the attempt ends, unless the learner moves again.
  private func deadline(in session: Session) -> Instant {
    lastMoveTime(in: session) + patience
  }

  private var patience: Duration {
    let solutionLength = (solution?.end.instant ?? activity.start) - activity.start
    return activity.patience ?? max(solutionLength * 2, .seconds(2))
  }

  /// Returns the puzzle without its `lost:` lines, and with its wait extended to a time.
  func withoutLosses(before time: Instant) -> Puzzle {
    var puzzle = self
    puzzle.goal.failures = []
    puzzle.activity.patience = patience + (time - activity.start)
    puzzle.skipsTurnsWhenWinning = false
    return puzzle
  }

  func lastMoveTime(in session: Session) -> Instant {
    session.movesSoFar.last?.position.instant ?? activity.start
  }

  package func legalMoves(in session: Session) -> LegalMoves {
    let phase: LegalMoves.Phase =
      switch verdict(in: session) {
      case .won: .won
      case .lost(let setback) where setback.isFinal: .lost
      default: .playing
      }
    var activity = activity
    // Another attempt gets a new allowance of moves.
    if startsOverOnAnyChange(session) { activity.maxMoves = nil }
    return LegalMoves(in: session, activity: activity, phase: phase)
  }

  // MARK: Turns

  /// Returns whether the learner has anything to do at the playhead, other than to run the clock.
  package func hasChoice(in session: Session) -> Bool {
    for case .unless(let condition) in activity.turnRules ?? [] {
      if Evaluator(condition).value(in: session.world) == .bool(true) { return false }
    }
    return activity.asksToLook || activity.permits(.set) && hasMovesLeft(in: session)
      || legalMoves(in: session).hasActions
  }

  /// Runs the clock to the next turn or the verdict. Returns nil if it reaches one of the limits first.
  ///
  /// It skips the turns with nothing to decide: there's no move to make, or the moves so far already win.
  ///
  /// - Parameters:
  ///   - maxEvents: About how many events to simulate.
  ///   - stopsAtRemarks: Whether there's anyone to show them to.
  package func advance(
    _ session: inout Session, to limit: Instant? = nil, maxEvents: Int = .max, stopsAtRemarks: Bool = false
  ) -> Stop? {
    let firstEvent = session.world.eventCount
    var eventsLeft = maxEvents
    var isWinning = false
    repeat {
      let stop = advanceToAnyStop(&session, to: limit, maxEvents: eventsLeft)
      switch stop {
      case .watch where !hasChoice(in: session):
        if stopsAtRemarks { return .remark }
      case .turn:
        guard !isWinning, hasChoice(in: session) else { break }
        guard skipsTurnsWhenWinning, winsByWaiting(session) else { return stop }
        isWinning = true
      default: return stop
      }
      eventsLeft = maxEvents - (session.world.eventCount - firstEvent)
    } while eventsLeft > 0 && limit.map { session.now < $0 } != false
    return nil
  }

  /// Passes every turn. Returns the verdict, or nil if it takes more than about `maxEvents` events.
  func finish(_ session: inout Session, maxEvents: Int = .max) -> Stop? {
    let firstEvent = session.world.eventCount
    var eventsLeft = maxEvents
    while eventsLeft > 0, let stop = advanceToAnyStop(&session, maxEvents: eventsLeft, isPassing: true) {
      if stop.isVerdict { return stop }
      eventsLeft = maxEvents - (session.world.eventCount - firstEvent)
    }
    return nil
  }

  private func winsByWaiting(_ session: Session) -> Bool {
    // Looking ahead is costly, and it mustn't take away a turn at which the author's solution moves.
    guard session.movesSoFar.count >= max(1, solution?.script.commands.count ?? 0) else { return false }
    var future = session
    return finish(&future, maxEvents: Self.maxLookahead) == .won
  }

  private func advanceToAnyStop(
    _ session: inout Session, to limit: Instant? = nil, maxEvents: Int, isPassing: Bool = false
  ) -> Stop? {
    session.discardAlert()
    if let verdict = verdict(in: session) { return verdict }
    var detector = detector(in: session, isPassing: isPassing)
    let deadline = deadline(in: session)
    let firstEvent = session.world.eventCount
    repeat {
      let check = session.now.next(multipleOf: Self.checkInterval, from: .zero)
      let stop = [limit, deadline, detector.nextCheck(in: session)].compactMap(\.self).reduce(check, min)
      let isPaused = session.advance(to: stop, maxEvents: LessonLimits.maxEvents) == .paused
      if isPaused, verdict(in: session) == nil { session.finishInstant(session.now) }
      let found = detector.check(session.world) ?? (isPaused ? finishRequest(in: &session) : nil)
      // At the very instant of a response, the next request would count as concurrent with this one.
      if found?.endsRequest == true { session.finishInstant(session.now + .microseconds(1)) }
      if found != nil || session.now == check || session.now == deadline {
        session.updateObserver { (observer: inout LessonObserver, world) in observer.checkGoal(in: world) }
      }
      if let verdict = verdict(in: session) { return verdict }
      if isPaused { return .watch(message: found?.turn.message) }
      if let found { return .turn(found.turn) }
    } while session.now != limit && session.world.eventCount - firstEvent < maxEvents
    return nil
  }

  /// Moves a watch's pause to a response that's about to arrive, so that they don't take two turns. Where the
  /// learner could inject a fault between the two, the pause stays.
  private func finishRequest(in session: inout Session) -> (turn: Turn, endsRequest: Bool)? {
    guard TurnRule.defaults(for: activity).isEmpty else { return nil }
    var detector = detector(in: session)
    var later = session
    while let next = detector.nextCheck(in: later), next > later.now, next <= session.now + Self.checkInterval
    {
      later.finishInstant(next)
      guard let found = detector.check(later.world) else { continue }
      guard found.endsRequest, verdict(in: later) == nil,
        (later.observer as? LessonObserver)?.alert == (session.observer as? LessonObserver)?.alert
      else { return nil }
      session = later
      return found
    }
    return nil
  }

  /// - Parameter isPassing: Whether nobody will take the turns. Looking for one after every event is slow, so
  ///   that leaves only the rules that go by the clock, whose turns also check the goal.
  private func detector(in session: Session, isPassing: Bool = false) -> TurnDetector {
    var rules = activity.turnRules ?? TurnRule.defaults(for: activity)
    if isPassing { rules.removeAll { $0.interval == nil } }
    // With no moves left, there's nothing to decide unless one of them can still be reversed.
    let mayMove = hasMovesLeft(in: session) || legalMoves(in: session).hasActions
    return TurnDetector(mayMove ? rules : [], of: activity, in: session)
  }

  // MARK: Moves

  /// Tells the learner whether it's their move, and what can start the clock, as `make(_:in:)` decides it.
  package func prompt(in session: Session) -> TurnPrompt {
    guard hasChoice(in: session) else { return .nothingToDecide }

    if [Command.Kind.drop, .hold, .duplicate].contains(where: activity.permits) {
      let legalMoves = legalMoves(in: session)
      let messages = session.world.inFlightMessages
      // Space wouldn't let a held message through.
      if !messages.contains(where: \.isHeld),
        let message = messages.first(where: { !legalMoves.moves(on: $0).isEmpty })
      {
        return .messages(count: messages.count, moves: legalMoves.moves(on: message).map(\.command.kind))
      }
    }

    let sendsRequests = activity.permits(.request)
    let canRunOut =
      !activity.asksToLook && !activity.hasReversibleMoves && activity.permittedKinds.contains { $0 != .set }
      && (activity.maxMoves != nil || !sendsRequests && !activity.permits(.set))
    return .move(runsOnRequest: sendsRequests, runsOnLastMove: canRunOut)
  }

  /// Returns what to say after a move that left the clock stopped. Only the learner knows whether they've
  /// finished their turn, so this tells them to run the clock only if there's nothing else to do.
  package func promptAfterMove(in session: Session) -> StatusText {
    guard hasChoice(in: session) else { return "\(press: .play) to run the clock." }
    // The next step may be a request, in which case running the clock would lead nowhere.
    return activity.permits(.request)
      ? "It's still your turn." : "\(press: .play) when you're ready to run."
  }

  /// Makes a move that `legalMoves(in:)` doesn't refuse.
  ///
  /// - Throws: `CommandError` if the system rejects it, in which case the session is unchanged.
  package func make(_ command: Command, in session: inout Session) throws(CommandError) -> Sequel {
    if case .set(let name, _) = command {
      var changed = session
      let sequel = try change(setting: name, with: command, in: &changed)
      session = changed
      return sequel
    }
    let traceCount = session.world.traceCount
    var earlier = command.kind == .request ? self.detector(in: session) : nil
    try session.submit(command)
    if case .fault(.deliver) = command { session.finishInstant(session.now) }
    if verdict(in: session) == nil, !hasChoice(in: session) { return .run }
    guard case .call = command else { return .wait(nil) }
    let detector = detector(in: session)
    if let turn = detector.send(among: traceCount..<session.world.traceCount, in: session.world) {
      return .wait(turn)
    }
    if detector.awaitsRequest { return session.world.isManualScheduling ? .wait(nil) : .run }
    // The request ended at once, so no later turn can say what came of it.
    return .wait(earlier?.takeChange(in: session.world).map { Turn(sentence: $0) })
  }

  private func change(setting name: String, with command: Command, in session: inout Session)
    throws(CommandError) -> Sequel
  {
    let moves = session.movesSoFar
    var startsOver = session.scenario.isResized(by: command)
    let verdict = verdict(in: session)
    if verdict == nil, startsOverOnAnyChange(session) { startsOver = true }
    if case .lost(let setback) = verdict, setback.isFinal { startsOver = true }
    if !startsOver {
      // The values that a control passes through on its way are not moves, so each replaces the last.
      if let last = moves.last, last == session.branches.commands.last, last.position.instant == session.now,
        last.content.settingName == name
      {
        takeBackLastMove(in: &session)
      }
      do {
        if !session.world.isAlreadySet(by: command) { try session.submit(command) }
        return .wait(nil)
      } catch {
        guard case .fixedAfterStart = error else { throw error }
      }
    }
    try startOver(with: (moves.map(\.content) + [command]).latestSettings, in: &session)
    return .startedOver
  }

  /// Returns the first turn by which a run had won part of a goal that takes a change of setting in mid-run.
  /// Going further back to make that change would only lose this part instead.
  private func checkpoint(in session: Session) -> Instant? {
    let times = (solution?.script.commands ?? []).filter { $0.content.kind == .set }.map(\.position.instant)
    guard activity.maxMoves == nil, let lastChange = times.last, lastChange != times.first else { return nil }
    func results(at time: Instant) -> [Bool] {
      var earlier = session
      earlier.seek(to: time)
      return (earlier.observer as? LessonObserver)?.partResults(in: earlier.world) ?? []
    }
    let opening = results(at: activity.start)
    return turnTimes(since: activity.start, in: session).first { time in
      time > activity.start && time <= lastChange && zip(opening, results(at: time)).contains { !$0 && $1 }
    }
  }

  // MARK: Undo

  package func canUndo(in session: Session) -> Bool {
    !session.branches.commands.isEmpty || session.now > activity.start
  }

  /// Takes back the last move or, if there's none, some waiting.
  ///
  /// - Returns: Where that led, or nil if there was nothing to take back.
  package func undo(in session: inout Session) -> Retreat? {
    guard canUndo(in: session) else { return nil }
    guard let last = session.branches.commands.last else {
      let turn = verdict(in: session) == nil ? turnTimes(since: activity.start, in: session).last : nil
      session.seek(to: turn ?? activity.start)
      return turn == nil ? .start : .previousTurn
    }
    repeat {
      takeBackLastMove(in: &session)
    } while session.branches.commands.last?.isDelivered(with: last) == true
    return .beforeMove(last.content)
  }

  /// Takes a lost attempt back to where our solution shows that it can still be won. If settings are the only
  /// moves, it returns to the `checkpoint` instead. A `Foul` is simply taken back.
  ///
  /// - Returns: Where that led, or nil if this is a case for `undo(in:)`.
  func recover(in session: inout Session) -> Retreat? {
    guard canUndo(in: session), case .lost = verdict(in: session) else { return nil }
    if let foul = Foul(ending: session, in: self) {
      session = foul.sessionBefore
      return .beforeFoul(foul.move)
    }
    if let recovery = recovery(from: session) {
      session = recovery.session
      return recovery.retreat
    }
    guard let time = checkpoint(in: session),
      session.branches.commands.allSatisfy({ $0.position.instant < time })
    else { return nil }
    session.seek(to: time)
    return .afterPartialWin
  }

  /// Returns the latest point from which our solution wins, or nil if settings are the only moves.
  func recovery(from attempt: Session) -> Recovery? {
    activity.permittedKinds == [.set] ? nil : RecoverySearch.recovery(from: attempt, in: self)
  }

  /// Returns a run at the first moment after its last move at which the clock waits, or the goal is lost.
  func turn(after move: Timed<Command>, in session: Session) -> Session {
    var moved = session
    // The receiver's response is part of a delivery.
    moved.seek(to: move.isDelivery ? Position(move.position.instant) : move.position)
    let awaitsRequest =
      move.content.kind == .request && detector(in: moved).awaitsRequest && !moved.world.isManualScheduling
    guard awaitsRequest || !hasChoice(in: moved) else { return moved }
    var later = moved
    return advance(&later) == .won ? moved : later
  }

  func takeBackMoves(after count: Int, in session: inout Session) {
    // Undoing a move that was made in the past brings back the ones that it replaced, so those go too.
    while session.branches.commands.count > count { takeBackLastMove(in: &session) }
  }

  private func takeBackLastMove(in session: inout Session) {
    var moves = session.branches.commands
    guard let last = moves.popLast() else { return }
    if lessonScenario.isResized(by: last.content) {
      // These settings were accepted at the start of this attempt, so they will be again.
      try? startOver(with: moves.map(\.content), in: &session)
    } else if !session.undo() {
      // A run that was reopened has no history.
      let branches = Branches(commands: moves, end: last.position)
      let observer = LessonObserver(goal: goal, watches: watches, learnerState: LearnerState())
      session.open(
        Run(name: session.name, scenario: session.scenario, branches: branches), observer: observer)
    }
    session.discardAlert()
  }

  /// Returns the times of the turns between an earlier moment and the playhead, excluding both.
  func turnTimes(since start: Instant, in session: Session) -> [Instant] {
    var replay = session
    replay.seek(to: start)
    var times: [Instant] = []
    while advance(&replay, to: session.now)?.isVerdict == false, replay.now < session.now {
      times.append(replay.now)
    }
    return times
  }
}

extension Lesson {
  /// The goals that are played in turns.
  package var puzzles: [Puzzle] {
    steps.flatMap { step in Page.pages(of: step).compactMap { Puzzle($0, in: step, of: self) } }
  }
}

extension [Command] {
  /// The last change to each setting, in order.
  fileprivate var latestSettings: [Command] {
    reduce([]) { kept, next in
      next.kind == .set ? kept.filter { $0.settingName != next.settingName } + [next] : kept
    }
  }
}

extension World {
  fileprivate func isAlreadySet(by command: Command) -> Bool {
    parameters.contains { command == .set(parameter: $0.name, to: $0.value) }
  }
}
