import Engine

/// Looks at the world after every event and command. An observer can keep state, as conditions do.
package protocol Observer: Sendable {
  mutating func observe(_ world: any World)
  /// Whether playback should pause at the event that was just observed.
  var wantsPause: Bool { get }
}

extension Observer {
  package var wantsPause: Bool { false }
}

/// Plays the commands of a run in a world, one after the other, and calls an observer. A copy is a snapshot.
package struct Playback: Sendable {
  package internal(set) var world: any World
  package var observer: (any Observer)?
  /// The number of commands that were executed, from the scenario's script and from the user.
  private(set) var scripted = 0
  private(set) var played = 0
  private let script: [Timed<Command>]

  package init(_ scenario: Scenario, observer: (any Observer)? = nil) {
    world = scenario.system.make(scenario.setup)
    script = scenario.script
    self.observer = observer
    notifyObserver()
  }

  private mutating func notifyObserver() { observer?.observe(world) }

  package var position: Position { Position(world.now, events: world.eventsAtNow) }

  /// The script's commands that playback hasn't reached.
  package var remainingScript: [Timed<Command>] { Array(script[scripted...]) }

  /// The position of a command that is given now. It counts events only if some belong to this instant.
  package var place: Position {
    let isSettled = world.eventsAtNow == 0 && world.nextEventTime != world.now
    return Position(world.now, events: isSettled ? nil : world.eventsAtNow)
  }

  /// Whether everything before `target` has happened. With another setting, an instant can have fewer events
  /// than `target` counts. Then `target` comes after all of them.
  private func hasReached(_ target: Position) -> Bool {
    if world.now != target.instant { return world.now > target.instant }
    if let events = target.events, world.eventsAtNow >= events { return true }
    return world.nextEventTime.map { $0 > target.instant } ?? true
  }

  /// Executes the commands that are due now. Those of the script come first, because the user has already
  /// seen their effects when acting here.
  package mutating func applyDue(_ commands: [Timed<Command>]) {
    while true {
      if scripted < script.count, hasReached(script[scripted].position) {
        scripted += 1
        world.replay(script[scripted - 1].content, by: .script)
      } else if played < commands.count, hasReached(commands[played].position) {
        played += 1
        world.replay(commands[played - 1].content, by: .learner)
      } else {
        return
      }
      notifyObserver()
    }
  }

  /// Returns the instant of the next command, from the script or from the user.
  private func nextCommandInstant(_ commands: [Timed<Command>]) -> Instant? {
    let ours = played < commands.count ? commands[played].position.instant : nil
    let theirs = scripted < script.count ? script[scripted].position.instant : nil
    guard let ours, let theirs else { return ours ?? theirs }
    return min(ours, theirs)
  }

  /// Executes a new command, and counts it as the next one of the user.
  package mutating func submit(_ command: Command) throws(CommandError) {
    try world.apply(command, by: .learner)
    played += 1
    notifyObserver()
  }

  /// Returns the time of the next event or command; nil if nothing is left to happen.
  func nextTime(_ commands: [Timed<Command>]) -> Instant? {
    let command = nextCommandInstant(commands)
    guard let event = world.nextEventTime else { return command }
    return command.map { min($0, event) } ?? event
  }

  /// Executes the next event if it comes before `limit`, and then the commands that are due. If a command
  /// comes at an earlier instant, this step executes only the command.
  ///
  /// Returns false if neither comes before `limit`. The time is then at `limit`. Without a limit it stays at
  /// the last event or command.
  package mutating func step(_ commands: [Timed<Command>], limit: Position?) -> Bool {
    applyDue(commands)
    while !(limit.map(hasReached) ?? false) {
      let command = nextCommandInstant(commands)
      let horizon = limit?.instant ?? Instant(microseconds: .max)
      if let event = world.nextEventTime, event <= horizon, command.map({ event <= $0 }) ?? true {
        _ = world.step()
        notifyObserver()
        applyDue(commands)
        return true
      }
      guard let command, command <= horizon else {
        if let limit { world.run(until: limit.instant) }
        return false
      }
      world.run(until: command)
      applyDue(commands)
      return true
    }
    return false
  }

  /// Plays up to `target`. Returns false if the world has executed `mostEvents` events before that.
  @discardableResult
  package mutating func run(
    _ commands: [Timed<Command>], to target: Position, mostEvents: Int = .max
  ) -> Bool {
    applyDue(commands)
    while !hasReached(target) {
      if world.eventCount >= mostEvents { return false }
      if runFreely(commands, before: target, mostEvents: mostEvents) { continue }
      if !step(commands, limit: target) { break }
    }
    return true
  }

  /// Executes all events before the next command in one fast call, but none at the instant of a limit that
  /// counts events. Returns false if there is an observer, or no such event.
  package mutating func runFreely(
    _ commands: [Timed<Command>], before limit: Position?, mostEvents: Int
  ) -> Bool {
    guard observer == nil, let event = world.nextEventTime else { return false }
    var end = limit?.instant.microseconds ?? .max
    if limit?.events != nil { end -= 1 }
    if let command = nextCommandInstant(commands) { end = min(end, command.microseconds - 1) }
    guard event.microseconds <= end else { return false }
    _ = world.run(until: Instant(microseconds: end), mostEvents: mostEvents)
    return true
  }

  /// Plays a run from its start to its end, or until it has executed `mostEvents` events.
  package init(playing run: Run, mostEvents: Int = .max, observer: (any Observer)? = nil) {
    self.init(run.scenario, observer: observer)
    self.run(run.commands, to: run.end, mostEvents: mostEvents)
  }
  /// Plays a run from its start to its end, or until its messages multiply without end, or until nobody waits
  /// for it.
  package init(untilStormOrEndOf run: Run, while isAwaited: () -> Bool = { true }) {
    self.init(run.scenario)
    var most = PlannedRun.mostEvents(of: run.scenario.roster, until: run.end.instant)
    var count = 0
    while isAwaited() {
      count = min(most, count + PlannedRun.eventsBetweenLooks)
      if self.run(run.commands, to: run.end, mostEvents: count) || world.stopReason != nil { return }
      guard count == most else { continue }
      if world.isStorm { return }
      most = .max
    }
  }
}
