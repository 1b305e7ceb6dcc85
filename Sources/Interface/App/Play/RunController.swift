import Engine
import Figures
import Lessons
import Panels
import Sessions
import Stories

/// Plays and edits a run within the limits of its mode. It knows nothing about the screen.
///
/// Methods that return an optional outcome return nil if there's nothing to report.
struct RunController: Sendable {
  /// The most events that one frame or one command simulates before it lets the screen catch up.
  static let maxEventsPerUpdate = 40_000
  /// How far ahead `step()` looks for the next event in a node's view. A node that's down may never have one.
  private static let stepHorizon = Duration.seconds(10)

  var session: Session
  var mode: Mode
  var attempts = Attempts()
  var isPlaying = false {
    didSet {
      ranOutOfEvents = false
      readingTime = .zero
    }
  }
  /// How much longer playback lingers on a puzzle's remark, in wall-clock time.
  var readingTime = Duration.zero
  /// Whether the clock stopped only because nothing was scheduled, as opposed to being paused.
  private(set) var ranOutOfEvents = false
  /// Whether the run is a recording in the player, which can be looked at but not changed.
  var isReplay = false
  /// Whether the learner has changed, annotated or rewound a run. From then on, only they start a new one.
  var isTouched = false
  @Boxed var clock = SpeedControl()
  /// The script that's playing outside a lesson, whose end playback should reach in good time.
  @Boxed var script: OpenScenario?
  /// Where the run came from, if it was taken from a recording or a page.
  var source = RunSource()
  /// Who is looking, which limits what's shown.
  var audience = Audience.everyone {
    didSet { if audience != oldValue { session.record(audience) } }
  }
  /// The picture that the learner has chosen in free play, or that a recording names.
  var chosenPicture: PictureChoice?
  /// Saves `visibleRun` from scanning the whole trace every time.
  private var knownRecords = KnownRecords()
  /// The run's story. A lesson has its own text, so there it's nil until the learner asks for it.
  @Boxed var storyTracker: StoryTracker?
  /// Whether the story has been worked out to the end of a run that won't change, as for a replay or a film.
  var hasWholeStory = false
  /// The message that the latest turn is about, until the screen has selected it.
  var turnMessage: MessageName?
  /// The move that undo has just returned to, until the screen has selected its subject.
  var undoneMove: Command?
  /// The last experiment, whose commands undo and redo treat as one action.
  @Boxed var experiment: ExperimentRun?
  private var trafficStops = TrafficStops()
  /// The notes and answers so far, for saving a run that has no lesson to keep track of them.
  var claims: [Claim] = []
  /// The titles of the programs' problems that the learner has been told about.
  var reportedProblems: Set<String> = []
  /// The run and lesson state from before the last restart, so that undo can bring them back.
  @Boxed var beforeRestart: (run: Run, lesson: LessonRun?)?

  init(_ session: Session, mode: Mode) {
    self.session = session
    self.mode = mode
  }

  var lesson: LessonRun? { mode.lesson }
  private var world: any World { session.world }

  /// The run as the audience knows it. Whatever is shown to the learner should be read from here.
  var visibleRun: VisibleRun { VisibleRun(session, for: audience, knownRecords, toldBy: storyTracker) }

  /// Keeps `visibleRun` fast after the run or the audience has changed.
  mutating func updateKnownRecords() { knownRecords.update(from: session, for: audience) }

  /// Returns why the mode rules out a command, or nil if it doesn't.
  func refusal(traits: CommandTraits) -> Refusal? {
    if isReplay, !traits.contains(.onlyLooks) { return .replaying }
    if mode.isComparing, !traits.contains(.worksWhileComparing) { return .comparing }
    if let node = audience.node, traits.contains(.hiddenInNodeView) {
      return .hidden(from: world.roster.name(node))
    }
    return nil
  }

  // MARK: Playing

  mutating func play() -> CommandOutcome {
    isPlaying = true
    let speed = constantSpeed.map { " at x\($0.text)" } ?? ""
    return .message("Playing\(speed). Press Space to pause, or + and - to change the speed.")
  }

  /// Pauses, and passes `reason` through so that callers can return it.
  mutating func pause(with reason: CommandOutcome?) -> CommandOutcome? {
    isPlaying = false
    return reason
  }

  /// The picture to draw, or nil for the system's usual one.
  var picture: PictureChoice? { chosenPicture ?? lesson?.layout.picture }

  /// The pictures that the learner could switch to. A lesson chooses its own.
  var otherPictures: [PictureList.Entry] {
    lesson == nil ? world.pictures.menu(without: picture) : []
  }

  /// What the automatic speed needs to know about the run.
  var plan: Pacer.Plan {
    let expectedEnd = mode.comparison?.runs.end ?? lesson?.runEnd ?? lesson?.estimatedRunEnd ?? script?.end
    return Pacer.Plan(
      length: sceneLengthForPacing ?? expectedEnd.map { $0 - .zero }, end: lesson?.playbackEnd,
      picture: picture
    )
  }

  /// The speed of playback, or nil while it's paced by events.
  var constantSpeed: Speed? {
    if isBoundToRealTime { return .realTime }
    // Pacing would tell a node about events elsewhere, and it can't follow two runs at once.
    guard clock.chosenSpeed == nil, audience != .everyone || mode.isComparing else {
      return clock.chosenSpeed
    }
    return Speed(atLeast: Tempo.steadyRate(of: world, length: plan.length))
  }

  /// Converts elapsed wall-clock time to the simulated time to play; nil if there's nothing to play yet.
  mutating func simulatedTime(for elapsed: Duration) -> Duration? {
    if linger(for: elapsed) { return nil }
    if let constantSpeed { return clock.simulatedTime(for: elapsed, at: constantSpeed) }
    return clock.simulatedTime(for: elapsed, in: session, plan: plan).map { slowedForScene($0, in: elapsed) }
  }

  /// Plays a span of simulated time, pausing early at the end of the run or at an alert (a condition that the
  /// lesson watches for).
  mutating func advance(by span: Duration, maxEvents: Int = .max) -> CommandOutcome? {
    if mode.isComparing {
      guard let reason = mode.comparison?.advance(by: span) else { return nil }
      return pause(with: reason)
    }
    if advanceScene(by: span) { return nil }
    defer { didPlay() }
    if let openPuzzle { return advance(openPuzzle, by: span, maxEvents: maxEvents) }
    if let requestForMove { return pause(with: requestForMove) }
    var span = span
    if let end = lesson?.playbackEnd { span = min(span, max(.zero, end - session.now)) }
    let rest = nextRest(within: span)
    if let rest { span = min(span, rest - session.now) }
    // Discard any stale alert that fired during a seek.
    _ = takeAlert()
    if let lesson, lesson.hasHitEventLimit(in: session) {
      return pause(with: .message(lesson.eventLimitMessage))
    }
    let hadSetback = lesson?.setback(in: session) != nil
    var outcome: CommandOutcome?
    if session.advance(to: session.now + span, maxEvents: maxEvents) == .paused {
      outcome = pause(with: takeAlert())
    }
    let wasTaskOpen = lesson?.taskState == .open
    outcome = updateLesson() ?? outcome
    if wasTaskOpen, let lesson, lesson.taskState == .done {
      let runOver = CommandOutcome.messageRepeatingPage(
        "The run is over. Press Enter to continue, or 0 to start over.")
      return pause(with: lesson.runEnd == nil ? outcome : runOver)
    }
    // A setback can also come between events, when a deadline passes.
    if !hadSetback, lesson?.setback(in: session) != nil { return pause(with: outcome ?? takeAlert()) }
    guard isPlaying, let reason = reasonToStop ?? (session.now == rest ? restOutcome : nil) else {
      return outcome
    }
    isPlaying = false
    ranOutOfEvents = session.nextTime == nil
    return reason
  }

  private var reasonToStop: CommandOutcome? {
    if isAtPlayEnd { return endOfRunOutcome }
    if world.hasPrograms, world.stopReason != nil { return .stalled("The run has stopped.") }
    if awaitsRestart || isFinishingScenario { return nil }
    guard session.isAtLatest, session.nextTime == nil, lesson?.runEnd == nil || lesson?.taskState == .done
    else {
      return nil
    }
    if let experiment, experiment.caption(at: session) != nil {
      return .message(about: session, experiment.caption)
    }
    if lesson?.setback(in: session)?.isFinal == true { return .stalled(MoveRefusal.lost.message) }
    return world.inFlightMessages.contains(where: \.isAwaitingDelivery)
      ? .stalled("Messages are waiting. Press m to select one, then g to deliver it.")
      : .stalled(lastResponse ?? "Nothing else is scheduled, so the clock waits for a move.")
  }

  // MARK: Stepping and seeking

  /// Advances to the next event or command.
  mutating func step() -> CommandOutcome {
    isPlaying = false
    if isAtPlayEnd { return endOfRunOutcome }
    defer { didPlay() }
    if let node = audience.node { return step(toEventKnownTo: node) }
    let traceCount = world.traceCount
    let queueLengths = world.nodes.map(\.queueLength)
    if let end = lesson?.playbackEnd, session.nextTime.map({ $0 > end }) ?? true {
      session.seek(to: end)
      if session.now < end { session.advance(by: end - session.now) }
    } else if !session.step() {
      return .stalled("Nothing else is scheduled.")
    }
    // An event that was only queued at a busy node leaves no trace record.
    guard world.traceCount == traceCount,
      let (node, _) = zip(world.nodes, queueLengths).first(where: { $0.queueLength > $1 })
    else { return .describeCurrentEvent }
    return .message("\(node.name) is still busy, so a message or timer is waiting in its queue.")
  }

  /// Advances to the next event that the node knows about. Stopping earlier would reveal that something
  /// happened elsewhere.
  private mutating func step(toEventKnownTo node: NodeID) -> CommandOutcome {
    let horizon = session.now + Self.stepHorizon
    let limit = min(horizon, lesson?.playbackEnd ?? horizon)
    var lookahead = session
    for _ in 0..<Self.maxEventsPerUpdate {
      let firstIndex = lookahead.world.traceCount
      guard let next = lookahead.nextTime, next <= limit, lookahead.step() else { break }
      let newEvents = (firstIndex..<lookahead.world.traceCount).map(lookahead.world.traceEvent)
      if newEvents.contains(where: { audience.canSee($0) }) {
        session = lookahead
        return .describeCurrentEvent
      }
    }
    return .message(
      "\(world.roster.name(node)) has no event coming up soon. Press Space to run the clock.")
  }

  /// Rewinds to the previous event, or in a node's view, to that node's previous event.
  mutating func stepBack() -> CommandOutcome {
    isPlaying = false
    isTouched = true
    let atStart = CommandOutcome.message("You're at the start of the run.")
    guard audience != .everyone else { return session.stepBack() ? .describeCurrentEvent : atStart }
    let now = session.now
    let recentEvents = (0..<world.traceCount).suffix(50_000).lazy.map(world.traceEvent)
    let previous = recentEvents.last { $0.time < now && audience.canSee($0) }
    session.seek(to: previous?.time ?? .zero)
    return now == .zero ? atStart : .describeCurrentEvent
  }

  /// Moves the playhead, simulating past the latest moment if necessary. A slow seek becomes a long task.
  mutating func seek(to time: Instant) -> CommandOutcome? {
    isTouched = true
    guard time > session.end else {
      let isForward = time > session.now
      session.seek(to: time)
      if isForward { didPlay() }
      return .seekFinished
    }
    if isAtPlayEnd { return pause(with: endOfRunOutcome) }
    let start = session.now
    let end = min(lesson?.playbackEnd ?? time, time)
    guard end > start else { return .seekFinished }
    return simulate(to: end, maxEvents: eventBudget)
      ?? .present(.task(LongSeek(start: start, end: end)), message: "Seeking.")
  }

  /// Simulates toward a time, and returns nil if it runs out of events first. A setback always stops it.
  mutating func simulate(to end: Instant, maxEvents: Int) -> CommandOutcome? {
    let hadSetback = lesson?.setback(in: session) != nil
    defer { didPlay() }
    while true {
      switch session.advance(to: end, maxEvents: maxEvents) {
      case .inProgress: return nil
      case .reached: return lesson?.pauseMessage(in: session).map(CommandOutcome.alert) ?? .seekFinished
      case .paused:
        guard let alert = takeAlert() else { return .seekFinished }
        if !hadSetback, lesson?.setback(in: session) != nil { return alert }
      }
    }
  }

  // MARK: Editing the run

  /// Applies a command to the simulation and records it.
  ///
  /// - Parameter endsMove: False if more commands follow as part of the same move.
  mutating func submit(_ command: Command, endsMove: Bool = true) -> CommandOutcome {
    if let refusal = legalMoves.refusal(of: command) {
      return .refused(.move(refusal), command: command.name)
    }
    let scenario = session.scenario
    if lesson == nil,
      let roster = scenario.system.schema.resized(scenario.roster, by: command), roster != scenario.roster
    {
      return restart(with: command, nodeCount: roster.nodes.count)
    }
    var prefix = session.isAtLatest || lesson?.puzzle != nil ? "" : "New branch (z to undo). "
    let earlierWatch = lesson?.pendingWatch(in: session)
    var suffix = ""
    var sequel = Puzzle.Sequel.wait(nil)
    do {
      if let puzzle = lesson?.puzzle, endsMove {
        sequel = try puzzle.make(command, in: &session)
        beforeRestart = nil
      } else if lesson == nil {
        suffix = try trafficStops.submit(command, to: &session, during: experiment).map { " \($0)" } ?? ""
      } else {
        try session.submit(command)
      }
    } catch {
      let message = error.message(in: world.roster)
      let firstWord = String(message.prefix { $0.isLetter || $0.isNumber || $0 == "_" })
      // A node's name keeps its case, even at the start of a sentence.
      return .invalid((world.roster.names.contains(firstWord) ? message : message.capitalizedFirst) + ".")
    }
    isTouched = true
    if case .wait(let turn) = sequel { turnMessage = turn?.message }
    if sequel == .run, openPuzzle != nil { isPlaying = true }
    if sequel == .startedOver || sequel == .wentBack {
      isPlaying = false
      prefix = sequel == .wentBack ? "Keeping the part that you won: " : "Back at the start: "
      didOpenRun()
    }
    didPlay()
    let description = (sentence(forRequest: command) ?? StatusSentence.describe(command, in: world)) + suffix
    var line = StatusLine(text: prefix + description) { [prefix] in
      StatusSentence.stillHolds(description, of: command, in: $0.world) ? prefix + description : nil
    }
    if audience == .everyone, !command.hasEffectToDescribe {
      line.textBesideStory = prefix + suffix.dropFirst()
    }
    if let outcome = updateLesson(afterCommand: command.name) { return outcome }
    // The command itself can set off a watch, with no event to follow it.
    guard let watch = lesson?.pendingWatch(in: session), watch != earlierWatch else {
      if case .wait(let turn?) = sequel { return .turn(turn) }
      return .status(line)
    }
    return pause(with: takeAlert()) ?? .status(line)
  }

  /// Delivers messages in order and lets their receivers respond. One undo reverts all of them.
  mutating func deliver(_ messages: [MessageName]) -> CommandOutcome {
    var goalOutcome: CommandOutcome?
    for message in messages {
      let outcome = submit(.fault(.deliver(message)), endsMove: message == messages.last)
      if outcome.isFailure { return outcome }
      if case .goalReached = outcome { goalOutcome = outcome }
    }
    isPlaying = false
    let alert = session.advance(by: .zero) ? nil : takeAlert()
    didPlay()
    return updateLesson() ?? goalOutcome ?? alert ?? .describeCurrentEvent
  }

  var canUndo: Bool {
    (lesson?.puzzle?.canUndo(in: session) ?? session.branches.canUndo) || beforeRestart != nil
  }

  /// Undoes the last command. If there is none, it undoes the last restart.
  mutating func undo() -> CommandOutcome {
    if canUndo { isPlaying = false }
    undoneMove = session.branches.commands.last?.content
    if let retreat = lesson?.puzzle?.undo(in: &session) {
      beforeRestart = nil
      let sentence = retreat.sentence(in: session.world, activity: lesson?.page.activity)
      return .message(canUndo ? "\(sentence) Press z to go back further." : sentence)
    }
    // An experiment that needed a new run is undone by going back to the old one.
    let endsExperiment = experiment?.isUndoneByRestoring(in: session) == true && beforeRestart != nil
    if !endsExperiment, let undoneCommand = session.branches.commands.last, session.undo() {
      while let last = session.branches.commands.last, isOneAction(last, undoneCommand), session.undo() {}
      if trafficStops.endsHalfway(session) { _ = session.undo() }
      if isPartOfExperiment(undoneCommand) { return .message("Back to before the experiment.") }
      let retreat = Puzzle.Retreat.beforeMove(undoneCommand.content)
      return .message(retreat.sentence(in: session.world, activity: lesson?.page.activity))
    }
    guard let (run, earlierLesson) = beforeRestart else { return .message("Nothing to undo.") }
    beforeRestart = nil
    session.open(run)
    if let earlierLesson { mode.lesson?.undoRestart(from: earlierLesson, in: &session) }
    didOpenRun()
    return .message("Restored the run from before \(endsExperiment ? "the experiment" : "you started over").")
  }

  mutating func redo() -> CommandOutcome {
    guard session.redo() else { return .message("Nothing to redo.") }
    if trafficStops.endsHalfway(session) { _ = session.redo() }
    if let redoneCommand = session.branches.commands.last {
      while let next = session.branches.nextRedoCommand, isOneAction(next, redoneCommand), session.redo() {}
      if isPartOfExperiment(redoneCommand) { session.seek(to: redoneCommand.position.instant) }
      // Let the receivers respond again.
      if redoneCommand.isDelivery { session.advance(by: .zero) }
    }
    didPlay()
    return .message("Redone.")
  }

  /// Returns whether two commands are part of one manual delivery, one adjustment or one experiment.
  private func isOneAction(_ command: Timed<Command>, _ other: Timed<Command>) -> Bool {
    command.isDelivered(with: other) || command.isAdjusted(with: other)
      || (isPartOfExperiment(command) && isPartOfExperiment(other))
  }

  /// Restarts the lesson's current step, or in free play the whole run, with the same seed.
  mutating func restart() -> CommandOutcome {
    settleAttempt()
    saveForUndo()
    defer { didOpenRun() }
    guard lesson != nil else { return restartFreePlay() }
    mode.lesson?.restart(in: &session)
    return .message("Started this step over with the same seed. Press z to undo.")
  }

  mutating func saveForUndo() {
    isTouched = true
    beforeRestart = (session.run, lesson)
    experiment?.replacedRun = false
  }

  // MARK: The lesson

  /// Re-evaluates the lesson's task after the run has changed.
  ///
  /// - Parameter commandName: The command that caused the change, for `did(...)` conditions.
  /// - Returns: `.goalReached` if the change completed the page's goal, and otherwise nil.
  mutating func updateLesson(afterCommand commandName: String? = nil) -> CommandOutcome? {
    guard !isReplay, var lesson else { return nil }
    let wasTaskOpen = lesson.taskState == .open
    if let commandName {
      lesson.record(commandName: commandName, in: &session)
    } else {
      lesson.refresh(&session)
    }
    mode.lesson = lesson
    didCheckGoal()
    guard wasTaskOpen, lesson.taskState == .done, lesson.goal != nil else { return nil }
    return .goalReached(byAnswer: commandName.map(Claim.commandNames.contains) == true)
  }

  /// Returns the alert that paused the run, and clears it.
  mutating func takeAlert() -> CommandOutcome? {
    mode.lesson?.takeAlert(in: &session).map(CommandOutcome.alert)
  }

  /// Records a claim (a note, or the learner's answer to an exercise). An answer is also checked and passed
  /// to the lesson.
  mutating func record(_ claim: Claim) {
    if let checkedClaim = claim.checked(in: world) { mode.lesson?.record(checkedClaim) }
    isTouched = true
    claims.append(claim)
    session.record(claim)
  }

  /// Calls `change` with the lesson and the session, and returns its result. Returns nil outside a lesson.
  @discardableResult
  mutating func changeLesson<Result>(_ change: (inout LessonRun, inout Session) -> Result?) -> Result? {
    guard var lesson else { return nil }
    defer { mode.lesson = lesson }
    return change(&lesson, &session)
  }

  /// Sets up playback for a page that was just opened.
  mutating func startPage(of lesson: LessonRun) {
    beforeRestart = nil
    audience = .everyone
    didOpenRun()
    isPlaying = lesson.page.activity?.startsPlaying == true && lesson.taskState == .open && !lesson.isFinished
  }

  /// Whether the page has a scripted run that hasn't been watched to its end.
  var isWatchingRun: Bool { lesson?.taskState == .open && lesson?.runEnd != nil }

  /// Whether the page has a scripted run that hasn't started.
  var isBeforeScriptedRun: Bool {
    [.zero, lesson?.page.runStart].contains(session.now) && !isPlaying && !mode.isComparing && isWatchingRun
  }

  /// Whether Enter starts the page's run or replay instead of turning the page. This keeps an accidental
  /// extra press from skipping the run.
  var startsRunOnEnter: Bool {
    guard let lesson, lesson.awaitsReplay else { return isBeforeScriptedRun }
    return lesson.runToReplay(in: session) != nil
  }

  /// Whether the page's run has reached its end and can't be played any further.
  var isAtPlayEnd: Bool {
    guard !mode.isComparing, let end = lesson?.playbackEnd else { return false }
    return session.now >= end && !isWatchingRun
  }

  /// The response to an attempt to play past the end of the page's run.
  var endOfRunOutcome: CommandOutcome {
    guard let lesson, lesson.playbackEnd == .zero else {
      return .message("This run ends here. Press Enter to continue, or 0 to start over.")
    }
    let advice = lesson.isQuestionOpen ? "Make your prediction first." : "Press Enter to continue."
    return .message("Nothing to play yet. \(advice)")
  }
}
