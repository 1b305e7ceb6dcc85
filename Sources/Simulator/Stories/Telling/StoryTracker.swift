import Checkers
import Engine
import Figures
import Sessions

/// Keeps the story of a run up to date as the run is played, rewound and changed.
///
/// It works slightly ahead of the playhead, so that playback can stop at the very moment that a guarantee
/// breaks. `story` never includes what hasn't happened yet.
package struct StoryTracker: Sendable {
  /// Who is behind a scenario's script.
  package enum ScriptAuthor: Sendable {
    case learner, lesson, scenario
    /// A chaos test, whose faults are moves, but whose requests are only traffic.
    case chaosTest

    /// Works out who wrote the script of one of a recording's runs.
    package init(of run: Run, in recording: Recording) {
      self = recording.lesson != nil || recording.origin != nil ? .lesson : Self(ofRecorded: run.scenario)
    }

    /// Works out who wrote the script of a recording from outside a lesson. Free play puts only its initial
    /// settings there, so a request or any later move came from a file.
    package init(ofRecorded scenario: Scenario) {
      let hasMoves = scenario.script.contains { $0.position.instant > .zero || $0.content.kind == .request }
      self = hasMoves && !scenario.system.schema.isExternal ? .scenario : .learner
    }
  }

  /// The story at the moment that was last passed to `update` or `show`.
  package private(set) var story: Story

  /// Every entry that's known so far, in order, including those ahead of the playhead.
  package private(set) var entries: [StoryEntry] = []

  /// The moves among the entries, and where problems begin and end. Unlike `entries`, it doesn't grow while
  /// the same thing keeps happening.
  package private(set) var landmarks: [StoryEntry] = []

  /// The decisions that a safeguard would have prevented, including those that aren't among the `entries`.
  private(set) var lapses: [StoryEntry] = []

  /// The entry that an expensive check has found, which the shadow run wouldn't find again.
  private var addedEntry: StoryEntry?

  /// A loss from just before the run's end. It only holds while the run neither goes on nor changes.
  private var finalLoss: StoryEntry?

  package let scriptAuthor: ScriptAuthor
  package private(set) var attribution: Attribution
  private(set) var scenario: Scenario
  private var commands: [Timed<Command>]
  private var shadow: ShadowRun

  /// The shadow run's memory after each sample that changed it.
  private var checkpoints: [(time: Instant, memory: ShadowRun.Memory)] = []

  private(set) var measurements: Measurements

  private var snapshots: ShadowSnapshots = ShadowSnapshots()

  /// It's about the shadow run's past, so it has to go whenever that is replaced.
  private var memo: RunMemo = RunMemo()

  /// How many of the entries are in `story`.
  private var shownCount = 0

  /// For real programs, how much of the trace has been read.
  private var readCount = 0

  /// How much of the shadow run's trace is shared with the session.
  private var sharedBytes = 0
  private static let maxUnsharedBytes = 8_000_000

  /// Telling this many events takes about as long as a frame.
  static let eventsPerSlice = 200

  /// Whether the last update gave up before it reached the playhead.
  private var isCatchingUp = false

  package init(
    _ scenario: Scenario, commands: [Timed<Command>] = [], scriptBy author: ScriptAuthor = .learner,
    attribution: Attribution = Attribution()
  ) {
    let driver = WorldDriver(scenario)
    let concerns = Concerns(of: driver.world, including: attribution.huntedHarm)
    let cast = TraceReader.Cast(author, attribution, of: scenario, in: driver.world)
    let reader = TraceReader(cast: cast, concerns: concerns)
    self.scenario = scenario
    self.commands = commands
    measurements = Measurements(of: driver.world)
    scriptAuthor = author
    self.attribution = attribution
    shadow = ShadowRun(
      driver, at: nil, memory: ShadowRun.Memory(reader: reader, sampler: ConditionSampler(concerns)),
      hasWorkload: cast.ignoresScriptedRequests || !scenario.workload.requests.isEmpty
        || !scenario.workload.timers.isEmpty)
    story = Story(concerns: concerns, roster: scenario.roster, for: .everyone)
  }

  /// Tells the whole story of a finished run, including what takes an expensive check.
  ///
  /// - Parameters:
  ///   - world: The end of the run.
  ///   - progress: Now and then, receives how much has been told, from 0 to 1.
  package init(
    telling run: Run, endingIn world: any World, scriptBy author: ScriptAuthor = .learner,
    attribution: Attribution = Attribution(), progress: (Double) -> Void = { _ in }
  ) {
    self.init(run.scenario, commands: run.commands, scriptBy: author, attribution: attribution)
    tellRest(of: run, endingIn: world, progress: progress)
    show(world)
  }

  /// A write counts as lost only once it has been missing for a moment. If the run ends sooner than that,
  /// this plays on to find out.
  private func untoldLoss(in world: any World) -> StoryEntry? {
    guard !isExternal, let index = concerns.index(of: .lostAcked), firstLoss(in: world) == nil,
      concerns.report(on: index, in: world) != nil
    else { return nil }
    var ahead = self
    ahead.advance(to: world.now + .milliseconds(500))
    guard var entry = ahead.entries.first(where: { $0.kind == .problem(index) && $0.date <= world.now })
    else { return nil }
    entry.breachTime = entry.date
    entry.time = world.now
    entry.record = world.traceCount - 1
    entry.delay = .zero
    entry.recordDelay = 0
    return entry
  }

  /// Returns the entry in which a finished run first lost an acknowledged write, without telling the rest.
  package static func firstLoss(in run: Run, endingIn world: any World) -> StoryEntry? {
    var tracker = StoryTracker(run.scenario, commands: run.commands, scriptBy: .chaosTest)
    guard let index = tracker.concerns.index(of: .lostAcked) else { return nil }
    tracker.shadow.branch(to: run.scenario.script, focus: [index])
    tracker.advance(to: world.now) { $0.contains { $0.kind == .problem(index) } }
    return tracker.firstLoss(in: world)
  }

  /// Returns the entry in which an acknowledged write was first lost, if one has been by a moment of the run.
  package func firstLoss(in world: any World) -> StoryEntry? {
    guard let index = concerns.index(of: .lostAcked) else { return nil }
    return entries.first { $0.kind == .problem(index) && $0.hasHappened(in: world) }
  }

  /// Tells the whole story of another run, without going over the past that it shares with this one.
  package mutating func retell(_ session: Session, progress: (Double) -> Void) {
    follow(session)
    tellRest(of: session.run, endingIn: session.worldAtEnd, progress: progress)
    show(session.world)
  }

  private mutating func tellRest(of run: Run, endingIn world: any World, progress: (Double) -> Void) {
    repeat {
      catchUp(with: world, maxEvents: Self.eventsPerSlice)
      progress(run.fraction(at: shadow.time ?? world.now))
    } while isBehind(world) && !Cancellation.isRequested
    if let breach = linearizabilityBreach(in: world) { add(breach) }
    guard let loss = untoldLoss(in: world) else { return }
    insert(loss)
    finalLoss = loss
  }

  package var concerns: Concerns { story.concerns }

  // MARK: Following a session

  /// Brings the story to a session's playhead.
  ///
  /// - Parameter maxEvents: How much to simulate before giving up for now. `isBehind` says if it did.
  package mutating func update(
    with session: Session, for audience: Audience = .everyone, maxEvents: Int = .max
  ) {
    follow(session)
    shareTrace(with: session)
    catchUp(with: session.world, maxEvents: budget(toReach: session.world, outOf: maxEvents))
    isCatchingUp = isBehind(session.world)
    show(session.world, to: audience)
  }

  /// Once the story has fallen behind, it catches up in short slices, which keeps the screen responsive.
  private func budget(toReach world: any World, outOf maxEvents: Int) -> Int {
    guard maxEvents < .max, isBehind(world) else { return maxEvents }
    let isFarBehind = isCatchingUp || world.eventCount - latestWorld.eventCount > maxEvents
    return isFarBehind ? min(maxEvents, Self.eventsPerSlice) : maxEvents
  }

  /// Takes on what another tracker of the same run has worked out, if it has come further.
  package mutating func adoptFuture(of other: StoryTracker) {
    guard other.latestWorld.now > latestWorld.now, other.scenario == scenario, other.commands == commands
    else { return }
    let entry = addedEntry
    self = other
    if let entry, addedEntry == nil { add(entry) }
  }

  /// Changes who makes a session's moves. The story starts over only if that changes what has been told.
  package mutating func reattribute(_ session: Session, to new: Attribution) {
    guard new != attribution else { return }
    follow(session)
    let cast = TraceReader.Cast(scriptAuthor, new, of: scenario, in: WorldDriver(scenario).world)
    let namesSamePeople =
      new.requestLabels == attribution.requestLabels && new.chosenSettings == attribution.chosenSettings
      && cast.scriptAuthor == shadow.memory.reader.cast.scriptAuthor
      && commands.indices.allSatisfy { new.actor(ofCommand: $0) == attribution.actor(ofCommand: $0) }
    guard namesSamePeople || landmarks.allSatisfy({ $0.command == nil }) else {
      self = StoryTracker(scenario, commands: commands, scriptBy: scriptAuthor, attribution: new)
      return
    }
    attribution = new
    shadow.memory.reader.cast = cast
    for index in checkpoints.indices { checkpoints[index].memory.reader.cast = cast }
    snapshots.recast(as: cast)
  }

  /// Returns whether some of a moment's story hasn't been worked out yet.
  package func isBehind(_ world: any World) -> Bool {
    !isExternal && !shadow.hasStopped && shadow.time.map { $0 < world.now } ?? true
  }

  /// Returns the entry in which a guarantee will break for the first time, between a session's playhead and
  /// `end`, or nil if none will. This leaves `story` at the playhead, as everyone sees it.
  package mutating func nextBreach(in session: Session, by end: Instant, maxEvents: Int = .max) -> StoryEntry?
  {
    guard !isExternal else { return nil }
    follow(session)
    let world = session.world
    // If the story can catch up now, it has to, or playback could pass a breach.
    isCatchingUp = false
    advance(to: end, maxEvents: budget(toReach: world, outOf: maxEvents))
    show(world)
    var isAfterMove = false
    return entries[shownCount...].prefix { $0.timeTold <= end }.first { entry in
      if entry.command != nil { isAfterMove = true }
      return story.isNewBreach(entry, afterMove: isAfterMove)
    }
  }

  /// Sets `story` to what an audience knows at one moment of the run.
  package mutating func show(_ world: any World, to audience: Audience = .everyone) {
    let count = entries.partitioningIndex { !$0.hasHappened(in: world) }
    if count < shownCount || audience != story.audience { clearStory(for: audience) }
    story.append(entries[shownCount..<count])
    shownCount = count
  }

  private mutating func clearStory(for audience: Audience) {
    story = Story(concerns: concerns, roster: scenario.roster, for: audience)
    shownCount = 0
  }

  /// Forgets whatever a change to the session's run has made untrue.
  private mutating func follow(_ session: Session) {
    let newCommands = session.branches.commands
    if let loss = finalLoss, session.end != loss.time || newCommands != commands {
      entries.removeAll { $0 == loss }
      landmarks.removeAll { $0 == loss }
      finalLoss = nil
      clearStory(for: story.audience)
    }
    guard session.scenario != scenario || newCommands != commands else { return }
    let change = commands.firstDifference(from: newCommands)
    guard session.scenario == scenario, !isExternal, let change, change > .zero else {
      self = StoryTracker(
        session.scenario, commands: newCommands, scriptBy: scriptAuthor, attribution: attribution)
      return
    }
    commands = newCommands
    // The session has no snapshots to resume from beyond its latest moment.
    let time = concerns.lastSample(before: min(change, session.end + .microseconds(1)))
    guard let reached = shadow.time, reached > time else { return }
    forget(after: time)
    resume(at: time, from: session)
    guard let entry = addedEntry, entry.time > time else { return }
    addedEntry = nil
    let world = session.world
    let isBeforeChange = entry.hasHappened(in: world) && world.operationNumber(endingAt: entry.record) != nil
    if entry.time < change || entry.time == change && isBeforeChange { add(entry) }
  }

  private mutating func forget(after time: Instant) {
    checkpoints.removeAll { $0.time > time }
    snapshots.forget(after: time)
    memo = RunMemo()
    landmarks.removeAll { $0.timeTold > time }
    lapses.removeAll { $0.time > time }
    measurements.forget(after: time)
    entries.removeSubrange(entries.partitioningIndex { $0.timeTold > time }...)
    if shownCount > entries.count { clearStory(for: story.audience) }
  }

  /// Now and then, swaps the shadow run's copy of the run for one of the session's snapshots. They share
  /// their traces, so a long run doesn't take twice the memory.
  private mutating func shareTrace(with session: Session) {
    guard let time = shadow.time, time < session.now, !shadow.hasStopped,
      latestWorld.traceBytes - sharedBytes > Self.maxUnsharedBytes
    else { return }
    resume(at: time, from: session)
  }

  private mutating func resume(at time: Instant, from session: Session) {
    var driver: WorldDriver?
    _ = session.replay(&driver, to: time)
    guard let driver, let memory = checkpoints.last?.memory else { return }
    shadow = shadow.resumed(with: driver, at: time, memory: memory)
    sharedBytes = driver.world.traceBytes
  }

  // MARK: Rerunning

  /// Returns a tracker at the latest snapshot before a time, or else at the start of the run.
  func rewound(before time: Instant) -> StoryTracker {
    guard let snapshot = snapshots.latest(before: time), let reached = snapshot.time else {
      return StoryTracker(scenario, commands: commands, scriptBy: scriptAuthor, attribution: attribution)
    }
    var tracker = self
    tracker.forget(after: reached)
    tracker.shadow = snapshot
    if let addedEntry, addedEntry.time > reached { tracker.addedEntry = nil }
    return tracker
  }

  /// Returns a tracker for a run that's the same as this one before a time.
  ///
  /// - Parameter focus: The indices of the concerns that are of interest, or nil if all are.
  func rerun(_ run: Run, differingFrom time: Instant, focus: [Int]?) -> StoryTracker {
    var tracker =
      time == .zero
      ? StoryTracker(run.scenario, scriptBy: scriptAuthor, attribution: attribution) : rewound(before: time)
    tracker.scenario = run.scenario
    tracker.commands = run.commands
    tracker.shadow.branch(to: run.scenario.script, focus: focus)
    return tracker
  }

  // MARK: Finding entries

  /// Real programs can't be run ahead of the playhead, and have nothing to report but their trace.
  private var isExternal: Bool { scenario.system.schema.isExternal }

  private mutating func catchUp(with world: any World, maxEvents: Int) {
    guard isExternal else { return advance(to: world.now, maxEvents: maxEvents) }
    guard readCount < world.traceCount else { return }
    append(shadow.read(readCount..<world.traceCount, of: world))
    readCount = world.traceCount
  }

  /// Works out the entries up to the first sample at or after `time`.
  ///
  /// - Parameter isDone: Given the newest entries, returns whether to stop early.
  mutating func advance(
    to time: Instant, maxEvents: Int = .max, until isDone: ([StoryEntry]) -> Bool = { _ in false }
  ) {
    var memo = self.memo
    self.memo = RunMemo()
    memo.lend { takeSamples(upTo: time, maxEvents: maxEvents, until: isDone) }
    self.memo = memo
  }

  private mutating func takeSamples(upTo time: Instant, maxEvents: Int, until isDone: ([StoryEntry]) -> Bool)
  {
    // A sample costs about as much as this many events.
    let sampleCost = 20
    var budget = maxEvents
    while shadow.time.map({ $0 < time }) ?? true, !shadow.hasStopped, budget > 0 {
      budget -= sampleCost
      if shadow.skipIdleTime(commands, before: time, measurements: measurements) { continue }
      let start = shadow
      let readingCount = measurements.readingCount
      var newEntries = shadow.advance(commands)
      if !newEntries.isEmpty {
        lapses += newEntries.filter { $0.lapse != nil }
        newEntries.removeAll { $0.lapse?.isTold == false }
        append(newEntries)
      }
      measure(since: start, entries: newEntries)
      snapshots.offer(start, precedesMove: newEntries.contains { $0.command != nil })
      let eventCount = latestWorld.eventCount - start.driver.world.eventCount
      budget -= eventCount
      let isQuiet =
        eventCount == 0 && start.driver.nextTime(commands).map { $0 > latestWorld.now } ?? true
        && newEntries.isEmpty && shadow.memory == start.memory && measurements.readingCount == readingCount
      shadow.quietSamples = isQuiet ? shadow.quietSamples + 1 : 0
      if checkpoints.last?.memory != shadow.memory {
        checkpoints.append((shadow.time ?? .zero, shadow.memory))
      }
      if isDone(newEntries) || Cancellation.isRequested { return }
    }
  }

  /// Reads the indicators for the interval that has just been played.
  private mutating func measure(since start: ShadowRun, entries: [StoryEntry]) {
    measurements.readNumbers(in: latestWorld, since: start.time == nil ? 0 : start.driver.world.traceCount)
    // A move or a decision can bring about a state that's over by the next sample.
    let isEventful = entries.contains { $0.command != nil || $0.kind == .turningPoint && !$0.isDetail }
    guard measurements.timesStates, isEventful || measurements.hasNewState(in: latestWorld) else { return }
    if start.time != nil, !hasStopped {
      measurements.findChanges(after: start.driver, commands, within: concerns.sampleInterval)
    }
    measurements.readStates(in: latestWorld)
  }

  private mutating func append(_ newEntries: [StoryEntry]) {
    entries += newEntries
    for entry in newEntries {
      switch entry.kind {
      case .move, .recovery: landmarks.append(entry)
      case .problem: if landmarks.last?.kind != entry.kind { landmarks.append(entry) }
      case .response, .thaw, .turningPoint, .traffic: break
      }
    }
  }

  /// Whether a message storm has cut the story short.
  var hasStopped: Bool { shadow.hasStopped }

  /// The run at the latest sample.
  var driver: WorldDriver { shadow.driver }
  var latestWorld: any World { shadow.driver.world }

  // MARK: Expensive checks

  /// Whether the system promises linearizability, and hasn't been caught breaking that promise.
  package var needsLinearizabilityCheck: Bool {
    addedEntry == nil && concerns.index(of: .linearizable) != nil
  }

  /// Checks a history for linearizability, which can be slow, and returns an entry to `add` if it fails.
  package func linearizabilityBreach(in world: any World) -> StoryEntry? {
    guard needsLinearizabilityCheck, let index = concerns.index(of: .linearizable) else { return nil }
    return LinearizabilityBreach.entry(in: world, concern: index)
  }

  /// Adds an entry that an expensive check has found.
  ///
  /// - Precondition: The run hasn't changed, up to the entry's time, since it was checked.
  package mutating func add(_ entry: StoryEntry) {
    insert(entry)
    addedEntry = entry
  }

  private mutating func insert(_ entry: StoryEntry) {
    advance(to: entry.time)
    let index = entries.partitioningIndex { ($0.timeTold, $0.recordTold) > (entry.time, entry.record) }
    entries.insert(entry, at: index)
    landmarks.insert(
      entry, at: landmarks.partitioningIndex { ($0.timeTold, $0.recordTold) > (entry.time, entry.record) })
    if index < shownCount { clearStory(for: story.audience) }
  }
}

extension TraceReader.Cast {
  fileprivate init(
    _ author: StoryTracker.ScriptAuthor, _ attribution: Attribution, of scenario: Scenario,
    in world: any World
  ) {
    let name =
      switch author {
      case .learner: attribution.actor(ofCommand: 0)
      case _ where attribution.isAttack: "The challenge"
      case .lesson: "The lesson"
      case .scenario: "The scenario"
      case .chaosTest: "The test"
      }
    let defaults = world.restatedDefaults(in: scenario).filter { !attribution.chosenSettings.contains($0) }
    self.init(
      scriptAuthor: name,
      ignoresScriptedRequests: author == .chaosTest || author != .learner && scenario.hasScriptedLoad,
      setsScene: author == .lesson || author == .scenario, setup: world.setupCommands + defaults,
      attribution: attribution)
  }
}

extension Scenario {
  /// Whether the script's requests come too fast for anyone to follow them one by one.
  fileprivate var hasScriptedLoad: Bool {
    let times = script.filter { $0.content.kind == .request }.map(\.position.instant)
    return zip(times, times.dropFirst(16)).contains { $1 - $0 < .seconds(10) }
  }
}

extension World {
  /// Returns a scenario's first settings that leave things as usual. The world must be at its start.
  fileprivate func restatedDefaults(in scenario: Scenario) -> [Command] {
    // Real programs mustn't be sent anything that isn't part of the run.
    guard !schema.isExternal else { return [] }
    let settings = scenario.script.filter { $0.position.instant == .zero && $0.content.kind == .set }
    // One setting's default can depend on another, so each is compared with what the others left.
    var trial = self
    var changes: [Command] = []
    for command in settings.map(\.content) {
      guard case .set(let name, let value) = command else { continue }
      if trial.global(name) != value || usualValue(of: name) != value { changes.append(command) }
      try? trial.apply(command, by: .script)
    }
    return settings.map(\.content).filter { !changes.contains($0) }
  }

  /// The commands with which the system opens in free play.
  var setupCommands: [Command] {
    let parser = CommandText(roster: roster, schema: schema)
    // A line about a region stands for a command for each of its nodes.
    return playground.setup.flatMap { line -> [Command] in
      guard var reader = try? TokenReader(line) else { return [] }
      return (try? parser.parse(&reader)) ?? []
    }
  }
}
