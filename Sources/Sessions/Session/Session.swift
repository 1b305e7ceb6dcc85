import Engine

/// An interactive run: a world, the commands so far, and the methods to move in time.
///
/// It reads no clock and knows no terminal. Every action adds lines for the recording (`takeLines`).
package struct Session: Sendable {
  package private(set) var scenario: Scenario
  package private(set) var name: String
  /// The bookmarked runs, oldest first.
  package private(set) var bookmarks: [Run] = []
  package private(set) var branches = Branches()
  /// The marks on the timeline, up to the live edge.
  package private(set) var marks = Marks()
  /// A counter that grows with every new run, command, undo and redo. While it is unchanged, the name of a
  /// message and the index of a trace record refer to the same thing.
  package private(set) var generation = 0
  var playback: Playback
  private(set) var snapshots: [Playback] = []
  private var lines: [String] = []
  /// The number of events at the start of the scenario. The user cannot go back before them.
  private var startCount = 0

  /// The number of events between two snapshots. With or without an observer, they take about half a
  /// millisecond to execute.
  private var stride: Int { playback.observer == nil ? 8_192 : 500 }

  /// Begins a run. All events of the scenario's first instant have then happened.
  package init(
    _ scenario: Scenario, name: String = "main", observer: (any Observer)? = nil
  ) {
    self.scenario = scenario.withCurrentVersion
    self.name = name
    playback = Playback(scenario, observer: observer)
    open(observer)
  }

  /// Continues a run where it ended.
  package init(resuming run: Run, bookmarks: [Run] = [], observer: (any Observer)? = nil) {
    self.init(run.scenario, name: run.name, observer: observer)
    self.bookmarks = bookmarks.map {
      Run(name: $0.name, scenario: $0.scenario.withCurrentVersion, branches: $0.branches)
    }
    branches = run.branches
    lines = []
    replay(from: Array(snapshots.prefix(1)))
  }

  package var world: any World { playback.world }
  package var observer: (any Observer)? { playback.observer }
  package var now: Instant { playback.world.now }
  /// The live edge: the time up to which the run has been played.
  package var end: Instant { max(branches.end.instant, now) }
  /// The world at the live edge, even if the playhead is further back.
  package var worldAtEnd: any World { playbackAtEnd.world }
  private var playbackAtEnd: Playback {
    var last = isAtEdge ? playback : snapshots.last ?? playback
    last.observer = nil
    last.run(branches.commands, to: branches.end)
    return last
  }
  package var isAtEdge: Bool { !playback.position.isPast(of: branches.end) }
  package var text: CommandText { CommandText(roster: scenario.roster, schema: playback.world.schema) }

  // MARK: Beginning anew

  /// Begins another run, and keeps the bookmarks.
  package mutating func begin(
    _ scenario: Scenario, name: String, observer: (any Observer)? = nil
  ) {
    playback = Playback(scenario, observer: observer)
    self.scenario = scenario.withCurrentVersion
    self.name = name
    branches = Branches()
    marks = Marks()
    open(observer)
  }

  private mutating func open(_ observer: (any Observer)?) {
    generation += 1
    snapshots = [playback]
    lines += RecordingText.lines(of: Run(name: name, scenario: scenario))
    playback.run([], to: Position(.zero))
    startCount = playback.world.eventCount
    snapshots.append(playback)
    noteProgress()
  }

  /// Attaches another observer, and replays the run from its start so that the observer sees all of it.
  package mutating func observe(with observer: (any Observer)?) {
    guard observer != nil else {
      playback.observer = nil
      for index in snapshots.indices { snapshots[index].observer = nil }
      return
    }
    guard var first = snapshots.first else { return }
    let position = playback.position
    let count = playback.world.eventCount
    first.observer = observer
    first.observer?.observe(first.world)
    snapshots = [first]
    playback = first
    run(to: position, orEvent: count)
    // Time may have passed since the last event.
    if now < position.instant { run(to: position) }
  }

  /// Updates the observer with data that the world does not contain.
  package mutating func updateObserver<O: Observer>(_ update: (inout O, any World) -> Void) {
    guard var observer = playback.observer as? O else { return }
    update(&observer, playback.world)
    playback.observer = observer
  }

  /// The time of the next event or command; nil if nothing is left to happen.
  package var nextTime: Instant? { playback.nextTime(branches.commands) }

  // MARK: Acting

  /// Executes a command at the playhead. In the past, this cuts off everything later, and `undo` restores it.
  package mutating func submit(_ command: Command) throws(CommandError) {
    let place = playback.place
    let before = playback.position
    try playback.submit(command)
    generation += 1
    snapshots.removeAll { before.isPast(of: $0.position) }
    if branches.wouldCut(at: place) { marks = Marks() }
    branches.submit(command, at: place)
    playback.applyDue(branches.commands)
    lines.append(line(.command(Timed(place, command))))
    noteProgress()
  }

  /// Undoes the last action, and shows the world as it was before it. Returns false if there is none.
  package mutating func undo() -> Bool {
    guard let place = branches.undo() else { return false }
    lines.append(line(.undo))
    rebuild(to: place)
    return true
  }

  package mutating func redo() -> Bool {
    guard let place = branches.redo() else { return false }
    lines.append(line(.redo))
    rebuild(to: place)
    return true
  }

  /// Switches to the previous or next branch by undos or redos. Returns false if there is none.
  package mutating func switchBranch(toNext isNext: Bool) -> Bool {
    let steps = isNext ? branches.redosToBranch : branches.undosToBranch
    guard steps > 0 else { return false }
    var place = playback.position
    for _ in 0..<steps {
      guard let action = isNext ? branches.redo() : branches.undo() else { break }
      place = min(place, action)
      lines.append(line(isNext ? .redo : .undo))
    }
    rebuild(to: place)
    return true
  }
  /// The name of the present branch: the name of the run, and a number from the second branch on.
  package var branchName: String { branchName(branches.number) }
  package func branchName(_ number: Int) -> String { number == 1 ? name : "\(name)/\(number)" }

  /// Replays the run after its commands have changed from `place` on.
  private mutating func rebuild(to place: Position) {
    // A snapshot at exactly this position may already contain the old command.
    let kept = snapshots.prefix { $0.position.isPast(of: place) }
    replay(from: Array(kept.isEmpty ? snapshots.prefix(1) : kept))
    seek(to: place)
  }

  /// Replays the run from the last of these snapshots to the live edge, so that all marks are known.
  private mutating func replay(from kept: [Playback]) {
    generation += 1
    snapshots = kept
    if let last = kept.last { playback = last }
    run(to: branches.end)
    marks = Marks()
    marks.read(playback.world)
  }

  // MARK: Time

  /// Executes the next event. Returns false if nothing is left to happen.
  package mutating func step() -> Bool {
    let hasStepped = playback.step(branches.commands, limit: nil)
    noteProgress()
    return hasStepped
  }

  /// Goes back to just after the previous event, or to the last command after it. Returns false at the start.
  package mutating func stepBack() -> Bool {
    let count = playback.world.eventCount
    // Time that has passed since the last event is a step of its own.
    let target = playback.world.eventsAtNow == 0 ? count : count - 1
    guard target > startCount || now > .zero else { return false }
    let position = playback.position
    goBack { $0.world.eventCount <= target && $0.position < position }
    run(to: nil, orEvent: max(target, startCount))
    var next = playback
    while next.step(branches.commands, limit: nil), next.position < position { playback = next }
    return true
  }

  /// Lets simulated time pass. Returns false if the observer asked for a pause.
  @discardableResult
  package mutating func advance(by duration: Duration) -> Bool {
    let isUndisturbed = run(to: Position(now + duration), pausing: true)
    noteProgress()
    return isUndisturbed
  }

  /// The result of `advance(to:mostEvents:)`.
  package enum Advance: Hashable, Sendable { case reached, paused, underWay }

  /// Lets time pass up to an instant, with at most `mostEvents` events.
  package mutating func advance(to instant: Instant, mostEvents: Int) -> Advance {
    let count = playback.world.eventCount
    let limit = count + min(mostEvents, .max - count)
    let isUndisturbed = run(to: Position(instant), orEvent: limit, pausing: true)
    let isUnderWay = isUndisturbed && playback.world.eventCount >= limit
    noteProgress()
    return !isUndisturbed ? .paused : isUnderWay ? .underWay : .reached
  }

  /// Shows the world at `instant`, or at the live edge if that is earlier.
  package mutating func seek(to instant: Instant) { seek(to: Position(min(instant, end))) }

  private mutating func seek(to place: Position) {
    let nearest = lastSnapshot { !place.isPast(of: $0.position) } ?? snapshots.first
    // A seek with an observer never jumps forward, because the observer in a snapshot lacks later updates.
    let count = playback.observer == nil ? playback.world.eventCount : .max
    if let nearest, place.isPast(of: playback.position) || nearest.world.eventCount > count {
      playback = nearest
    }
    run(to: place)
  }

  /// Goes to the last snapshot that fits, or else to the first one.
  private mutating func goBack(while fits: (Playback) -> Bool) {
    if let snapshot = lastSnapshot(where: fits) ?? snapshots.first { playback = snapshot }
  }

  /// Returns the last snapshot that fits, by binary search. All snapshots before one that fits must fit too.
  private func lastSnapshot(where fits: (Playback) -> Bool) -> Playback? {
    snapshots[..<snapshots.partitioningIndex { !fits($0) }].last
  }

  /// Plays up to a position, or until the run has `limit` events, and takes snapshots on the way. Returns
  /// false if the observer asked for a pause.
  @discardableResult
  private mutating func run(to place: Position?, orEvent limit: Int = .max, pausing: Bool = false) -> Bool {
    let commands = branches.commands
    playback.applyDue(commands)
    while playback.world.eventCount < limit {
      let next = (snapshots.last?.world.eventCount ?? 0) + stride
      // After the last snapshot, the run must stop where the next one is due. Before it, it need not.
      let most = playback.world.eventCount < next ? min(limit, next) : limit
      if !playback.runFreely(commands, before: place, mostEvents: most) {
        if !playback.step(commands, limit: place) { break }
      }
      if playback.world.eventCount >= next {
        snapshots.append(playback)
        thinSnapshots()
      }
      if pausing, playback.observer?.wantsPause == true { return false }
    }
    return true
  }

  /// Removes every second snapshot while all together take too much memory. So older ones lie further apart.
  private mutating func thinSnapshots() {
    guard snapshots.count * playback.world.stateBytes > Self.mostSnapshotBytes else { return }
    while snapshots.count > 3,
      snapshots.reduce(0, { $0 + $1.world.stateBytes }) > Self.mostSnapshotBytes
    {
      let last = snapshots.count - 1
      // The first two are the start of the run. The next one is counted from the last.
      snapshots = snapshots.indices.filter { $0 < 2 || (last - $0) % 2 == 0 }.map { snapshots[$0] }
    }
  }
  private static let mostSnapshotBytes = 60_000_000

  private mutating func noteProgress() {
    branches.reach(playback.position)
    if isAtEdge { marks.read(playback.world) }
  }

  // MARK: Runs

  /// The whole run, up to the live edge.
  package var run: Run { Run(name: name, scenario: scenario, branches: branches) }

  /// Returns the run up to the playhead, as a bookmark with this name keeps it.
  package func kept(as name: String) -> Run { run.kept(until: playback.position, as: name) }

  /// Bookmarks the run up to the playhead. An earlier bookmark with the same name is replaced.
  package mutating func bookmark(_ name: String) {
    keep(kept(as: name))
    lines.append(line(.bookmark(name, at: playback.position)))
  }

  package mutating func keep(_ run: Run) {
    bookmarks.removeAll { $0.name == run.name }
    bookmarks.append(run)
  }

  package func bookmark(named name: String) -> Run? { bookmarks.last { $0.name == name } }

  /// Returns a run with the same seed, scenario and commands, but with one setting changed from the start.
  package static func replay(_ run: Run, as name: String, with command: Command) -> Run {
    let scenario = run.scenario.beginning(with: command)
    let commands = run.commands.without(settingOf: command)
      .translated(from: run.scenario.roster, to: scenario.roster)
    return Run(name: name, scenario: scenario, branches: Branches(commands: commands, end: run.end))
  }

  /// Makes another run the present one, and shows it at its end.
  package mutating func open(_ run: Run, observer: (any Observer)? = nil) {
    begin(run.scenario, name: run.name, observer: observer)
    let text = self.text
    for timed in run.commands { lines.append(RecordingText.line(.command(timed), in: text)) }
    branches = Branches(commands: run.commands, end: run.end)
    replay(from: Array(snapshots.prefix(1)))
    lines.append(line(.reached(playback.position)))
  }

  // MARK: Recording

  /// Returns the lines that the recording does not have yet. The next call returns only newer ones.
  package mutating func takeLines() -> [String] {
    defer { lines = [] }
    return lines
  }
  /// Adds a line to the recording that says how far the run was played.
  package mutating func noteReached() { lines.append(line(.reached(branches.end))) }
  /// Adds a line to the recording that ends the run, with the digest of its world.
  package mutating func finish() {
    let last = playbackAtEnd
    lines.append(line(.end(last.position, digest: RunDigest(of: last.world))))
  }
  package mutating func note(lesson step: LessonStep) { lines.append(line(.lesson(step))) }
  package mutating func note(_ claim: Claim) { lines.append(line(.claim(claim))) }
  package mutating func note(fog node: NodeID?) { lines.append(line(.fog(node.map(text.print)))) }

  private func line(_ line: RecordingLine) -> String { RecordingText.line(line, in: text) }
}
