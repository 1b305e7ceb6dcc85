import Engine
import Figures
import Sessions

/// Plays its own copy of a run, one sample interval at a time, and writes down what happens.
///
/// Having its own copy keeps the cost of a story out of the engine, and makes the entries independent of how
/// anyone steps through the run.
struct ShadowRun: Sendable {
  /// What has to be remembered, besides the world, to carry on from a sample.
  struct Memory: Equatable, Sendable {
    var reader: TraceReader
    var sampler: ConditionSampler
  }

  /// An interval with more events than this is a message storm, and ends the story.
  private static let maxEventsPerInterval = 300_000

  /// A leap over idle time is this many times shorter than the quiet that came before it.
  private static let quietSamplesPerLeap = 8

  /// A state can come and go on a schedule, such as for one second of `shared-pool`'s 24-second day. So leaps
  /// stay short until a whole cycle has been quiet. Both of these are in samples.
  private static let longestCycle = 300
  private static let maxLeapWithinCycle = 10

  private(set) var driver: WorldDriver
  var memory: Memory
  private let hasWorkload: Bool

  /// The time of the latest sample, or nil before the first one, which is at time zero.
  private(set) var time: Instant?
  private(set) var hasStopped = false

  /// For how many samples nothing has happened or changed.
  var quietSamples = 0

  /// - Parameter driver: The run at the end of `time`, or before any event if that's nil.
  init(_ driver: WorldDriver, at time: Instant?, memory: Memory, hasWorkload: Bool) {
    self.driver = driver
    self.driver.collectTurningPoints()
    self.time = time
    self.memory = memory
    self.hasWorkload = hasWorkload
  }

  /// Returns a shadow run that carries on from an earlier sample.
  func resumed(with driver: WorldDriver, at time: Instant, memory: Memory) -> ShadowRun {
    ShadowRun(driver, at: time, memory: memory, hasWorkload: hasWorkload)
  }

  /// Carries on with another script, and optionally stops sampling all but some concerns.
  mutating func branch(to script: [Timed<Command>], focus: [Int]?) {
    driver.replaceScript(with: script)
    memory.reader.tellsFailures = false
    if let focus { memory.sampler.focus(on: focus) }
  }

  /// Returns the entries for some records of a run that can't be copied and played.
  mutating func read(_ records: Range<Int>, of world: any World) -> [StoryEntry] {
    memory.reader.read(records, [], in: world, hasTraffic: hasWorkload)
  }

  private var concerns: Concerns { memory.reader.concerns }

  /// Leaps over some samples in which nothing happens, and returns whether it did. It stops before `limit`.
  ///
  /// A condition or an indicator can change with time alone, usually soon after an event. So the leaps grow
  /// with the gap, and one that lands on a change is halved until `advance` can find the exact sample. This
  /// only misses a state that both begins and ends within one leap.
  mutating func skipIdleTime(_ commands: [Timed<Command>], before limit: Instant, measurements: Measurements)
    -> Bool
  {
    var count = quietSamples / Self.quietSamplesPerLeap
    if quietSamples < Self.longestCycle { count = min(count, Self.maxLeapWithinCycle) }
    guard count > 1, let time, quietSamples >= ConditionSampler.samplesPerRound(in: driver.world) else {
      return false
    }
    let last = concerns.lastSample(before: min(limit, driver.nextTime(commands) ?? limit))
    count = min(count, Int((last - time).inMicroseconds / concerns.sampleInterval.inMicroseconds))
    while count > 1 {
      var later = self
      later.time = time + concerns.sampleInterval * (count - 1)
      if later.advance(commands).isEmpty, later.memory == memory,
        measurements.known(in: later.driver.world).readingCount == measurements.readingCount
      {
        self = later
        quietSamples += count
        return true
      }
      count /= 2
    }
    return false
  }

  /// Plays up to the next sample, and returns the entries since the last one.
  mutating func advance(_ commands: [Timed<Command>]) -> [StoryEntry] {
    let end = Position(time.map { $0 + concerns.sampleInterval } ?? .zero)
    let start = self
    let firstRecord = time == nil ? 0 : driver.world.traceCount
    let wasTrafficOn = driver.world.isWorkloadOn
    hasStopped = !driver.run(
      commands, to: end, maxEvents: driver.world.eventCount + Self.maxEventsPerInterval)
    var entries = read(from: firstRecord)
    if !hasStopped { entries += memory.sampler.sample(driver.world) }
    // Most intervals are uneventful, so running them in one piece first saves time.
    if !hasStopped, wasTrafficOn != driver.world.isWorkloadOn || entries.contains(where: needsExactMoment) {
      self = start
      entries = step(commands, to: end, from: firstRecord, lookingFor: entries.compactMap(urgentConcern))
    }
    time = end.instant
    for index in entries.indices where entries[index].command != nil && start.time != nil {
      var earlier = start.driver
      earlier.run(commands, to: Position(entries[index].time - .microseconds(1)))
      entries[index].roles = Self.roles(hitBy: entries[index], in: earlier.world)
      if case .set(let name, _)? = entries[index].command,
        let effect = driver.world.narrated?.sideEffect(ofSetting: name, since: earlier.world)
      {
        entries[index].text += " \(effect)"
      }
      for later in entries.indices[index...] { memory.sampler.backdate(&entries[later], to: earlier.world) }
    }
    return entries
  }

  /// Returns what a fault's nodes were doing just before it.
  private static func roles(hitBy entry: StoryEntry, in world: any World) -> [StoryEntry.Role] {
    guard let kind = entry.command?.kind, [.crash, .freeze, .slow, .partition].contains(kind), !entry.isRepair
    else { return [] }
    return entry.nodes.filter { !world.roster.isClient($0) && world.condition(of: $0) != .down }.compactMap {
      node in
      world.narrated?.narratedRole(of: node).map { StoryEntry.Role(name: world.name(node), predicate: $0) }
    }
  }

  private func needsExactMoment(_ entry: StoryEntry) -> Bool {
    switch entry.kind {
    case .response: true
    case .problem(let index): concerns[index].kind == .invariant || urgentConcern(in: entry) != nil
    default: false
    }
  }

  private func urgentConcern(in entry: StoryEntry) -> Int? {
    guard case .problem(let index) = entry.kind, concerns[index].isToldAtOnce else { return nil }
    return concerns.sampled.contains(index) ? index : nil
  }

  private mutating func step(
    _ commands: [Timed<Command>], to end: Position, from firstRecord: Int, lookingFor indices: [Int]
  ) -> [StoryEntry] {
    var entries: [StoryEntry] = []
    var record = firstRecord
    var indices = indices
    var isRunning = true
    while isRunning {
      isRunning = driver.step(commands, limit: end)
      entries += read(from: record)
      record = driver.world.traceCount
      let found = indices.compactMap { memory.sampler.look(for: $0, in: driver.world) }
      indices.removeAll(where: found.compactMap(urgentConcern).contains)
      entries += found
    }
    return entries + memory.sampler.sample(driver.world)
  }

  private mutating func read(from record: Int) -> [StoryEntry] {
    let turningPoints = driver.takeTurningPoints()
    let world = driver.world
    return memory.reader.read(
      record..<world.traceCount, turningPoints, in: world, hasTraffic: hasWorkload && world.isWorkloadOn)
  }
}
