import Engine

/// An interactive run that supports commands, undo and seeking through time.
///
/// The playhead is the moment being viewed. A session moves it backward by restoring a snapshot and replaying
/// from there. It does no I/O and never reads the wall clock. Each action queues lines for the recording,
/// which the caller collects with `takeLines()`.
package struct Session: Sendable {
  package private(set) var scenario: Scenario
  package private(set) var name: String
  /// The bookmarked runs, oldest first.
  package private(set) var bookmarks: [Run] = []
  package private(set) var branches = Branches()
  /// The timeline's markers, up to the latest moment (the furthest point simulated so far).
  package private(set) var markers = TimelineMarkers()
  /// Incremented by every new run, command, undo and redo. Message names and trace indices are only stable
  /// while this value stays the same.
  package private(set) var generation = 0
  var driver: WorldDriver
  private(set) var snapshots: SnapshotStore
  private var pendingLines: [String] = []
  /// How much of an external system's output is already in the recording.
  private var outputLogCursor = OutputLogCursor()
  /// The number of events in the scenario's first instant. The user can't rewind past them.
  private var initialEventCount = 0

  /// Starts a run and executes all the events of its first instant.
  package init(
    _ scenario: Scenario, name: String = "main", observer: (any Observer)? = nil
  ) {
    self.scenario = scenario.withCurrentVersion
    self.name = name
    driver = WorldDriver(scenario, observer: observer)
    snapshots = SnapshotStore([driver])
    initializeRun(with: observer)
  }

  /// Resumes a run at the point where it ended.
  ///
  /// - Parameters:
  ///   - other: A session without an observer. Whatever past it shares with the run isn't simulated again.
  ///   - progress: Now and then, receives how much of the run has been replayed, from 0 to 1.
  package init(
    resuming run: Run, bookmarks: [Run] = [], observer: (any Observer)? = nil, reusing other: Session? = nil,
    progress: (Double) -> Void = { _ in }
  ) {
    self.init(run.scenario, name: run.name, observer: observer)
    self.bookmarks = bookmarks.map {
      Run(name: $0.name, scenario: $0.scenario.withCurrentVersion, branches: $0.branches)
    }
    branches = run.branches
    if let other, other.scenario == scenario, observer == nil, other.observer == nil {
      let change = other.branches.commands.firstDifference(from: run.commands) ?? run.end.instant
      snapshots = other.snapshots.prefix(before: min(change, run.end.instant))
    }
    replayToEnd { progress(run.fraction(at: $0)) }
    // The run's recording already has these lines.
    _ = takeLines()
  }

  package var world: any World { driver.world }
  package var observer: (any Observer)? { driver.observer }
  /// The time at the playhead.
  package var now: Instant { driver.world.now }
  /// The latest moment, which is how far the run has been simulated.
  package var end: Instant { max(branches.end.instant, now) }
  /// The world at the latest moment, regardless of where the playhead is.
  package var worldAtEnd: any World { playbackAtEnd.world }

  private var playbackAtEnd: WorldDriver {
    var copy = isAtLatest ? driver : snapshots.last
    copy.observer = nil
    copy.run(branches.commands, to: branches.end)
    return copy
  }

  package var isAtLatest: Bool { !driver.position.precedes(branches.end) }
  /// The parser and printer for this run's commands.
  package var commandText: CommandText { CommandText(roster: scenario.roster, schema: driver.world.schema) }

  // MARK: Starting a run

  /// Starts a new run. Bookmarks are preserved.
  package mutating func start(
    _ scenario: Scenario, name: String, observer: (any Observer)? = nil
  ) {
    queueOutputLog()
    driver = WorldDriver(scenario, observer: observer)
    self.scenario = scenario.withCurrentVersion
    self.name = name
    branches = Branches()
    markers = TimelineMarkers()
    initializeRun(with: observer)
  }

  /// Records the start of a new run and executes the events of its first instant.
  private mutating func initializeRun(with observer: (any Observer)?) {
    generation += 1
    snapshots = SnapshotStore([driver])
    outputLogCursor = OutputLogCursor()
    pendingLines += RecordingText.lines(of: Run(name: name, scenario: scenario))
    driver.run([], to: Position(.zero))
    initialEventCount = driver.world.eventCount
    extendToPlayhead()
    assert(now == .zero && snapshots.first.world.eventCount == 0, "Rewinding has to reach the very start.")
  }

  /// Replaces the observer, or removes it if `observer` is nil. The run is replayed from the start so that a
  /// new observer sees every event.
  package mutating func observeFromStart(with observer: (any Observer)?) {
    guard observer != nil else {
      removeObserver()
      return
    }
    var firstSnapshot = snapshots.first
    let position = driver.position
    let eventCount = driver.world.eventCount
    firstSnapshot.observer = observer
    firstSnapshot.observer?.observe(firstSnapshot.world)
    snapshots = SnapshotStore([firstSnapshot])
    driver = firstSnapshot
    run(to: position, maxEvents: eventCount)
    // Time may have passed since the last event.
    if now < position.instant { run(to: position) }
  }

  package mutating func removeObserver() {
    driver.observer = nil
    snapshots.removeObservers()
  }

  /// Lets the caller update the observer with data from outside the world. Does nothing unless the observer
  /// is of type `O`.
  package mutating func updateObserver<O: Observer>(_ update: (inout O, any World) -> Void) {
    guard var observer = driver.observer as? O else { return }
    update(&observer, driver.world)
    driver.observer = observer
  }

  /// The time of the next event or command, or nil if nothing is scheduled.
  package var nextTime: Instant? { driver.nextTime(branches.commands) }

  // MARK: Commands, undo and redo

  /// Executes a command at the playhead. If the playhead is in the past, this starts a new branch, and
  /// `undo()` returns to the old one.
  ///
  /// - Throws: A `CommandError` if the world rejects the command, in which case the run is unchanged.
  package mutating func submit(_ command: Command) throws(CommandError) {
    let commandPosition = driver.commandPosition
    let playhead = driver.position
    try driver.submit(command)
    generation += 1
    snapshots.park(branches) { !playhead.precedes($0.position) }
    if branches.wouldFork(at: commandPosition) { markers = TimelineMarkers() }
    assert(!playhead.precedes(snapshots.last.position), "A snapshot of the old future would outlive it.")
    branches.submit(command, at: commandPosition)
    driver.applyDueCommands(branches.commands)
    pendingLines.append(format(.command(Timed(commandPosition, command))))
    extendToPlayhead()
  }

  /// Undoes the last command and moves the playhead to just before it. Returns false if there's nothing to
  /// undo.
  package mutating func undo() -> Bool {
    let previous = branches
    guard let position = branches.undo() else { return false }
    pendingLines.append(format(.undo))
    leave(previous, at: position)
    return true
  }

  /// Redoes the last undone command. Returns false if there's nothing to redo.
  package mutating func redo() -> Bool {
    let previous = branches
    guard let position = branches.redo() else { return false }
    pendingLines.append(format(.redo))
    leave(previous, at: position)
    return true
  }

  /// The name of the current branch, such as `main` for the first and `main/2` for the second.
  package var branchName: String { branches.number == 1 ? name : "\(name)/\(branches.number)" }

  /// Brings the snapshots and markers up to date after the commands at or after `position` have changed, then
  /// seeks to `position`.
  private mutating func leave(_ previous: Branches, at position: Position) {
    // A snapshot at exactly this position may already contain the old command.
    snapshots.park(previous) { $0.position.precedes(position) }
    snapshots.restore(branches)
    replayToEnd()
    seek(to: position)
  }

  /// Replays from the last snapshot to the latest moment, and rebuilds the markers.
  private mutating func replayToEnd(maxEvents: Int = .max, didReach: (Instant) -> Void = { _ in }) {
    assert(snapshots.last.world.now <= branches.end.instant, "A snapshot is beyond the end of its branch.")
    generation += 1
    driver = snapshots.last
    run(to: branches.end, maxEvents: maxEvents, didReach: didReach)
    markers = TimelineMarkers()
    markers.update(from: driver.world)
  }

  // MARK: Preparing a long run

  /// Replays some more of a run, and makes that the latest moment. Returns whether it has reached the end.
  ///
  /// - Precondition: The session is at its latest moment, and up to there, it's the same as the run.
  package mutating func replayMore(of whole: Run, maxEvents: Int) -> Bool {
    assert(whole.scenario.seed == scenario.seed && now <= whole.end.instant, "That's some other run.")
    let limit = world.eventCount + maxEvents
    branches = whole.branches
    run(to: whole.end, maxEvents: limit)
    branches = Branches(commands: whole.commands, end: driver.position)
    markers.update(from: world)
    return world.eventCount < limit
  }

  /// Takes on the future that another session has simulated, and leaves the playhead where it is. Does
  /// nothing unless that session has the same run, and has come further. Neither may have an observer.
  package mutating func adoptFuture(of other: Session) {
    guard other.scenario == scenario, other.branches.commands == branches.commands,
      !other.branches.end.precedes(branches.end)
    else { return }
    assert(other.observer == nil, "Its snapshots would bring their observer along.")
    snapshots = other.snapshots
    markers = other.markers
    branches.extend(to: other.branches.end)
  }

  // MARK: Time

  /// Executes the next event. Returns false if nothing is scheduled.
  ///
  /// In an external system, this also skips up to a second's worth of events that leave no trace.
  package mutating func step() -> Bool {
    let traceCount = world.traceCount
    // Don't skip past the latest moment, since a recording has no output beyond it.
    let skipLimit = isAtLatest ? Position(now + .seconds(1)) : branches.end
    let didStep = driver.step(branches.commands, limit: nil)
    if didStep, world.schema.isExternal {
      while world.traceCount == traceCount, driver.step(branches.commands, limit: skipLimit) {}
    }
    extendToPlayhead()
    return didStep
  }

  /// Moves the playhead back to just after the event that produced the trace record at `index`.
  package mutating func seek(toRecord index: Int) {
    guard index < driver.world.traceCount else { return }
    let time = driver.world.traceEvent(index).time
    seek(to: max(.zero, time - .microseconds(1)))
    // Limit the steps to the record's instant. Otherwise, if the record is a command between two events, the
    // step that applies it would also execute the next event.
    while driver.world.traceCount <= index, driver.step(branches.commands, limit: Position(time)) {}
  }

  /// Moves back one event. Any commands that came between that event and the next one stay applied. Returns
  /// false if the playhead is already at the start.
  ///
  /// In an external system, this also skips the events that leave no trace.
  package mutating func stepBack() -> Bool {
    guard world.schema.isExternal else { return undoLastEvent() }
    let traceCount = world.traceCount
    while lastTraceTime == now, world.traceCount == traceCount {
      guard undoLastEvent() else { return false }
    }
    if lastTraceTime < now { seek(to: lastTraceTime) }
    return true
  }

  private var lastTraceTime: Instant {
    world.traceCount == 0 ? .zero : world.traceEvent(world.traceCount - 1).time
  }

  private mutating func undoLastEvent() -> Bool {
    let eventCount = driver.world.eventCount
    // If time has passed since the last event, returning to that event counts as a step.
    let targetCount = driver.world.eventsAtNow == 0 ? eventCount : eventCount - 1
    guard targetCount > initialEventCount || now > .zero else { return false }
    let position = driver.position
    driver = snapshots.last { $0.world.eventCount <= targetCount && $0.position < position }
    assert(driver.world.eventCount <= max(targetCount, 0), "The snapshot is already past the event.")
    run(to: nil, maxEvents: max(targetCount, initialEventCount))
    // Reapply any commands that came after that event but before the old playhead.
    var next = driver
    while next.step(branches.commands, limit: nil), next.position < position { driver = next }
    return true
  }

  /// Advances simulated time. Returns false if the observer requested a pause along the way.
  @discardableResult
  package mutating func advance(by duration: Duration) -> Bool {
    let didFinish = run(to: Position(now + duration), allowsPause: true)
    extendToPlayhead()
    return didFinish
  }

  /// Why `advance(to:maxEvents:)` returned.
  package enum AdvanceResult: Hashable, Sendable {
    /// The playhead reached the target.
    case reached
    /// The observer requested a pause.
    case paused
    /// The event limit was hit first. Call again to continue.
    case inProgress
  }

  /// Advances to `instant`, executing at most `maxEvents` additional events.
  package mutating func advance(to instant: Instant, maxEvents: Int) -> AdvanceResult {
    let eventCount = driver.world.eventCount
    let limit = eventCount + min(maxEvents, .max - eventCount)
    let isPaused = !run(to: Position(instant), maxEvents: limit, allowsPause: true)
    extendToPlayhead()
    if isPaused { return .paused }
    return driver.world.eventCount >= limit ? .inProgress : .reached
  }

  /// Moves the playhead to `instant`, clamped to the latest moment.
  package mutating func seek(to instant: Instant) { seek(to: Position(min(instant, end))) }

  /// Moves the playhead to a position that has already been simulated.
  package mutating func seek(to target: Position) {
    let nearest = snapshots.last { !target.precedes($0.position) }
    // Never skip ahead to a snapshot when there's an observer, since the snapshot's copy of the observer may
    // have missed calls to `updateObserver`.
    let skipAheadThreshold = driver.observer == nil ? driver.workCount : .max
    if target.precedes(driver.position) || nearest.workCount > skipAheadThreshold {
      driver = nearest
    }
    // A time that was read from a node's own clock can be before the start.
    assert(now <= max(target.instant, .zero), "A run only goes forward, so start before the target.")
    run(to: target)
  }

  /// Brings a separate copy of the run to the end of an instant, leaving the playhead where it is.
  ///
  /// - Parameter copy: A copy with the same scenario and commands that hasn't passed `instant`, or nil. It's
  ///   replaced if a snapshot is closer.
  /// - Returns: The number of events that had to be replayed.
  package func replay(_ copy: inout WorldDriver?, to instant: Instant) -> Int {
    let nearest = snapshots.last { $0.world.now < instant }
    if copy?.workCount ?? -1 < nearest.workCount {
      copy = nearest
      copy?.observer = nil
    }
    assert(copy?.world.now ?? .zero <= instant, "A copy can't be rewound.")
    let startCount = copy?.world.eventCount ?? 0
    copy?.run(branches.commands, to: Position(instant))
    return (copy?.world.eventCount ?? 0) - startCount
  }

  /// Runs until `target`, or until the total event count reaches `maxEvents`, taking snapshots along the way.
  /// Returns false if `allowsPause` is set and the observer requested a pause.
  @discardableResult
  private mutating func run(
    to target: Position?, maxEvents: Int = .max, allowsPause: Bool = false,
    didReach: (Instant) -> Void = { _ in }
  ) -> Bool {
    let commands = branches.commands
    driver.applyDueCommands(commands)
    let firstEvent = driver.world.eventCount
    var stepCount = 0
    while driver.world.eventCount < maxEvents {
      if Cancellation.interrupts(after: max(stepCount, driver.world.eventCount - firstEvent)) { break }
      stepCount += 1
      let nextOffer = SnapshotStore.nextOffer(after: driver)
      let batchEnd = driver.world.eventCount + nextOffer - driver.workCount
      if !driver.fastForward(commands, before: target, maxEvents: min(maxEvents, batchEnd)) {
        if !driver.step(commands, limit: target) { break }
      }
      if driver.workCount >= nextOffer {
        snapshots.offer(driver)
        didReach(now)
      }
      if allowsPause, driver.observer?.wantsPause == true { return false }
    }
    return true
  }

  /// Extends the current branch and its markers if the playhead has moved past the old latest moment.
  private mutating func extendToPlayhead() {
    branches.extend(to: driver.position)
    if isAtLatest { markers.update(from: driver.world) }
  }

  // MARK: Runs

  /// The entire run, up to the latest moment.
  package var run: Run { Run(name: name, scenario: scenario, branches: branches) }

  /// Returns a renamed copy of the run that ends at the playhead and has no undo history.
  package func runUpToPlayhead(named name: String) -> Run { run.copy(upTo: driver.position, named: name) }

  /// Bookmarks the run up to the playhead, replacing any bookmark with the same name.
  package mutating func bookmark(_ name: String) {
    addBookmark(runUpToPlayhead(named: name))
    pendingLines.append(format(.bookmark(name, at: driver.position)))
  }

  /// Adds `run` to the bookmarks without writing to the recording.
  package mutating func addBookmark(_ run: Run) {
    bookmarks.removeAll { $0.name == run.name }
    bookmarks.append(run)
  }

  package func bookmark(named name: String) -> Run? { bookmarks.last { $0.name == name } }

  /// Returns a copy of `run` with `command` applied at the start, typically to replay the run with one
  /// setting changed. The learner's own changes to that setting would override it, so they're left out.
  package static func makeReplay(of run: Run, named name: String, with command: Command) -> Run {
    let scenario = run.scenario.starting(with: command)
    let commands = run.commands.filter {
      command.kind != .set || $0.content.settingName != command.settingName
    }
    .translated(from: run.scenario.roster, to: scenario.roster)
    return Run(name: name, scenario: scenario, branches: Branches(commands: commands, end: run.end))
  }

  /// Replaces the current run with `run` and moves the playhead to its end.
  ///
  /// - Parameter maxEvents: A run with more events than this is cut short.
  package mutating func open(_ run: Run, observer: (any Observer)? = nil, maxEvents: Int = .max) {
    start(run.scenario, name: run.name, observer: observer)
    branches = Branches(commands: run.commands, end: run.end)
    replayToEnd(maxEvents: maxEvents)
    if world.eventCount >= maxEvents { branches = runUpToPlayhead(named: name).branches }
    let printer = commandText
    for timed in branches.commands { pendingLines.append(RecordingText.line(.command(timed), in: printer)) }
    if !branches.commands.isEmpty { pendingLines.append(format(.settled)) }
    pendingLines.append(format(.reached(driver.position)))
  }

  /// Does the same, but its moves can still be undone, each back to whatever it replaced.
  package mutating func restore(_ run: Run) {
    start(run.scenario, name: run.name)
    branches = run.branches.withoutRedo
    pendingLines += branches.history.map(format)
    replayToEnd()
  }

  // MARK: Recording

  /// Removes and returns the lines that are waiting to be appended to the recording.
  package mutating func takeLines() -> [String] {
    queueOutputLog()
    defer { pendingLines = [] }
    return pendingLines
  }

  /// Returns a complete recording in place of the waiting lines.
  ///
  /// - Parameter keepsHistory: Whether it has what undo and redo need, as it must if later lines continue it.
  package mutating func takeFullRecording(in lesson: StepReference?, keepsHistory: Bool) -> [String] {
    var cursor = OutputLogCursor()
    let lines = RecordingText.lines(of: self, in: lesson, keepsHistory: keepsHistory, advancing: &cursor)
    pendingLines = []
    outputLogCursor = cursor
    return lines
  }

  /// Adds the output of an external system's programs that the pending lines depend on.
  private mutating func queueOutputLog() {
    guard !pendingLines.isEmpty, let outputLog = scenario.system.outputLog else { return }
    pendingLines.insertOutputLog(outputLog.lines(toReach: worldAtEnd, from: &outputLogCursor))
  }

  /// Writes the latest moment to the recording.
  package mutating func recordLatestMoment() { pendingLines.append(format(.reached(branches.end))) }

  /// Records the end of the run, along with the digest of its final state.
  package mutating func finish() {
    let finalPlayback = playbackAtEnd
    assert(finalPlayback.world.now <= end, "The digest would be of a moment that a replay never reaches.")
    pendingLines.append(format(.end(finalPlayback.position, digest: RunDigest(of: finalPlayback.world))))
  }

  package mutating func record(lesson step: StepReference) { pendingLines.append(format(.lesson(step))) }
  package mutating func record(lines: [String]) {
    assert(!lines.contains { $0.utf8.contains(UInt8(ascii: "\n")) }, "A recording is read line by line.")
    pendingLines += lines
  }
  package mutating func record(_ claim: Claim) { pendingLines.append(format(.claim(claim))) }
  package mutating func record(_ audience: Audience) {
    pendingLines.append(format(.nodeView(audience.node.map(commandText.print))))
  }

  private func format(_ line: RecordingLine) -> String { RecordingText.line(line, in: commandText) }
}
