import Engine

/// A type that inspects the world after every event and command, for example to evaluate a lesson's goals. An
/// observer's state is saved and restored with each snapshot.
package protocol Observer: Sendable {
  mutating func observe(_ world: any World)

  /// Whether playback should pause at the event that was just observed.
  var wantsPause: Bool { get }
}

extension Observer {
  package var wantsPause: Bool { false }
}

/// Drives a world forward, applying a run's commands as they come due and notifying an observer.
/// `WorldDriver` is a value type, so a copy serves as a snapshot.
///
/// Commands come from three sources. The scenario's script and its workload are stored here. The user's
/// commands can change during a run, so the caller passes them to each method as `commands`.
package struct WorldDriver: Sendable {
  package internal(set) var world: any World
  package var observer: (any Observer)?
  /// The index of the next command in the scenario's script.
  private(set) var scriptIndex = 0
  /// The index of the next command issued by the user.
  private(set) var commandIndex = 0
  /// The number of the workload's next request.
  private var requestNumber = 0
  private var script: [Timed<Command>]
  private let workload: BackgroundWorkload
  /// If it isn't nil, this collects the script's and the user's commands in the order that they're executed.
  private var log: [(move: Timed<Command>, precedesEvents: Bool)]?

  package init(_ scenario: Scenario, observer: (any Observer)? = nil) {
    world = scenario.system.makeWorld(scenario.setup)
    script = scenario.script
    workload = scenario.workload
    self.observer = observer
    notifyObserver()
  }

  private mutating func notifyObserver() { observer?.observe(world) }

  package mutating func collectTurningPoints() { world.collectTurningPoints() }
  package mutating func takeTurningPoints() -> [TurningPoint] { world.takeTurningPoints() }

  package var position: Position { Position(world.now, eventCount: world.eventsAtNow) }

  /// How much there is to replay from the start: the events, the commands and the workload's requests. A node
  /// that answers by itself can serve any number of requests without an event.
  var workCount: Int { world.eventCount + scriptIndex + commandIndex + requestNumber }

  /// The scripted commands that haven't been executed yet.
  package var remainingScript: [Timed<Command>] { Array(script[scriptIndex...]) }

  /// Carries on with another script, which must start with the commands that have been executed.
  package mutating func replaceScript(with newScript: [Timed<Command>]) {
    precondition(newScript.starts(with: script[..<scriptIndex]), "the past can't change")
    script = newScript
  }

  /// The position to record for a command issued now. The position includes an event count only if the
  /// current instant has events, whether executed or still pending.
  package var commandPosition: Position {
    let hasEventsNow = world.eventsAtNow != 0 || world.nextEventTime == world.now
    return Position(world.now, eventCount: hasEventsNow ? world.eventsAtNow : nil)
  }

  /// Returns true if everything before `target` has happened.
  ///
  /// When a run is replayed with different settings, an instant may have fewer events than `target`
  /// specifies. In that case, `target` is reached after the last of them.
  private func hasReached(_ target: Position) -> Bool {
    if world.now != target.instant { return world.now > target.instant }
    if let events = target.eventCount, world.eventsAtNow >= events { return true }
    return world.nextEventTime.map { $0 > target.instant } ?? true
  }

  /// A sender that's down just misses its turn, and so does a frozen client.
  private mutating func sendTraffic(_ request: Command) {
    if case .call(let id, _) = request, world.condition(of: id) == .frozen, world.roster.isClient(id) {
      return
    }
    try? world.apply(request, by: .workload)
  }

  /// Executes the commands that are due. The user's go last, because they had already seen the effects of the
  /// others. The workload's go first, so that a move does the same in a script as it does by hand.
  package mutating func applyDueCommands(_ commands: [Timed<Command>]) {
    while true {
      if let number = nextRequestNumber, hasReached(Position(workload.time(ofRequest: number))) {
        requestNumber = number + 1
        sendTraffic(workload.request(number))
      } else if scriptIndex < script.count, hasReached(script[scriptIndex].position) {
        scriptIndex += 1
        replay(script[scriptIndex - 1].content, by: .script)
      } else if commandIndex < commands.count, hasReached(commands[commandIndex].position) {
        commandIndex += 1
        replay(commands[commandIndex - 1].content, by: .learner)
      } else {
        return
      }
      notifyObserver()
    }
  }

  private mutating func replay(_ command: Command, by origin: Origin) {
    let entry = (Timed(position, command), world.nextEventTime == world.now)
    log?.append(entry)
    world.replay(command, by: origin)
  }

  /// Returns one script that does what a run's script and its user's commands do together. A position has an
  /// event count only where the time alone wouldn't do.
  ///
  /// This replays the run, because sorting can't tell whether `4s` came before or after `4s/2`.
  package static func script(reproducing run: Run) -> [Timed<Command>] {
    var driver = WorldDriver(run.scenario)
    driver.log = []
    driver.run(run.commands, to: run.end)
    var reversed = Array(driver.remainingScript.reversed())
    for (move, precedesEvents) in (driver.log ?? []).reversed() {
      let time = Position(move.position.instant)
      let wouldOvertake = reversed.last.map { $0.position < time } == true
      let needsCount = precedesEvents || wouldOvertake || move.position == .start
      reversed.append(needsCount ? move : Timed(time, move.content))
    }
    return reversed.reversed()
  }

  /// The number of the workload's next request, skipping any that came due while it was off. Nil if the
  /// workload is off or has no requests, or if the run has stopped and would refuse them all.
  private var nextRequestNumber: Int? {
    guard !workload.requests.isEmpty, world.isWorkloadOn, world.stopReason == nil else { return nil }
    return max(requestNumber, workload.firstRequest(from: world.now))
  }

  /// Returns the time of the next command from any source.
  private func nextCommandTime(_ commands: [Timed<Command>]) -> Instant? {
    let userTime = commandIndex < commands.count ? commands[commandIndex].position.instant : nil
    let scriptTime = scriptIndex < script.count ? script[scriptIndex].position.instant : nil
    return earlier(earlier(userTime, scriptTime), nextRequestNumber.map(workload.time))
  }

  private func earlier(_ first: Instant?, _ second: Instant?) -> Instant? {
    guard let first, let second else { return first ?? second }
    return min(first, second)
  }

  /// Executes a new user command. The caller must also add it to the `commands` passed to later calls.
  package mutating func submit(_ command: Command) throws(CommandError) {
    try world.apply(command, by: .learner)
    commandIndex += 1
    notifyObserver()
  }

  /// Returns the time of the next event or command, or nil if nothing is scheduled.
  package func nextTime(_ commands: [Timed<Command>]) -> Instant? {
    earlier(nextCommandTime(commands), world.nextEventTime)
  }

  /// Executes the next event, along with any commands that are due before or after it. If a command is
  /// scheduled for an earlier instant than the event, advances to that command and executes it instead.
  ///
  /// - Returns: False if nothing is scheduled before `limit`, in which case time advances to `limit`. With no
  ///   limit, time stays at the last event or command.
  package mutating func step(_ commands: [Timed<Command>], limit: Position?) -> Bool {
    applyDueCommands(commands)
    if let limit, hasReached(limit) { return false }
    let commandTime = nextCommandTime(commands)
    let horizon = limit?.instant ?? Instant(microseconds: .max)
    if let eventTime = world.nextEventTime, eventTime <= horizon, eventTime <= (commandTime ?? horizon) {
      _ = world.step()
      notifyObserver()
      applyDueCommands(commands)
      return true
    }
    guard let commandTime, commandTime <= horizon else {
      if let limit { world.run(until: limit.instant) }
      return false
    }
    world.run(until: commandTime)
    applyDueCommands(commands)
    return true
  }

  /// Runs until `target`. Returns false if the world's total event count reaches `maxEvents` first, or the
  /// work is canceled.
  @discardableResult
  package mutating func run(
    _ commands: [Timed<Command>], to target: Position, maxEvents: Int = .max
  ) -> Bool {
    applyDueCommands(commands)
    let firstEvent = world.eventCount
    var stepCount = 0
    while !hasReached(target) {
      if world.eventCount >= maxEvents { return false }
      if Cancellation.interrupts(after: max(stepCount, world.eventCount - firstEvent)) { return false }
      stepCount += 1
      if fastForward(commands, before: target, maxEvents: maxEvents) { continue }
      if !step(commands, limit: target) { break }
    }
    return true
  }

  /// Executes a batch of the events before the next command, which is faster than stepping. If `limit` has
  /// an event count, the batch stops short of its instant.
  ///
  /// - Returns: False, without doing anything, if there's an observer or the batch would be empty.
  package mutating func fastForward(
    _ commands: [Timed<Command>], before limit: Position?, maxEvents: Int
  ) -> Bool {
    guard observer == nil, let eventTime = world.nextEventTime else { return false }
    var endMicroseconds = limit?.instant.microseconds ?? .max
    if limit?.eventCount != nil { endMicroseconds -= 1 }
    if let commandTime = nextCommandTime(commands) {
      endMicroseconds = min(endMicroseconds, commandTime.microseconds - 1)
    }
    guard eventTime.microseconds <= endMicroseconds else { return false }
    let batchLimit = min(maxEvents, world.eventCount + Cancellation.checkInterval)
    _ = world.run(until: Instant(microseconds: endMicroseconds), maxEvents: batchLimit)
    return true
  }

  /// Replays a run from start to end, stopping early after `maxEvents` events.
  package init(playing run: Run, maxEvents: Int = .max, observer: (any Observer)? = nil) {
    self.init(run.scenario, observer: observer)
    self.run(run.commands, to: run.end, maxEvents: maxEvents)
  }

  /// Replays a run from start to end. Stops early if `shouldContinue` returns false, the world hits a
  /// resource limit, or there's a message storm, in which messages multiply without bound.
  package init(untilStormOrEndOf run: Run, while shouldContinue: () -> Bool = { true }) {
    self.init(run.scenario)
    // Run in batches, so that `shouldContinue` is called regularly.
    var stormThreshold = FaultPlanRun.stormThreshold(for: run.scenario.roster, until: run.end.instant)
    var eventLimit = 0
    while shouldContinue() {
      eventLimit = min(stormThreshold, eventLimit + FaultPlanRun.stopCheckInterval)
      if self.run(run.commands, to: run.end, maxEvents: eventLimit) || world.stopReason != nil { return }
      guard eventLimit == stormThreshold else { continue }
      if world.isStorm { return }
      // The system is just busy, so stop checking for a storm.
      stormThreshold = .max
    }
  }
}
