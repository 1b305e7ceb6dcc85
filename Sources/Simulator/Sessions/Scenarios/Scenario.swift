import Engine

/// The setup for a run: its system, seed, nodes and clients, and any scripted commands.
package struct Scenario: Equatable, Sendable {
  package var system: SystemEntry
  /// The version of the system that the scenario specifies, if any.
  package var version: Int?
  package var seed: UInt64
  package var roster: Roster
  /// The scripted commands, sorted by position. Commands without a time execute at the start.
  package var script: [Timed<Command>]
  package var workload = BackgroundWorkload()
  /// The most that a clock can be off at the start, which the `skew` statement sets.
  package var maxClockOffset = Duration.zero

  package init(
    system: SystemEntry, version: Int? = nil, seed: UInt64 = 1, roster: Roster, script: [Timed<Command>] = []
  ) {
    self.system = system
    self.version = version
    self.seed = seed
    self.roster = roster
    self.script = script
  }

  package var setup: Setup {
    var setup = Setup(seed: seed, roster: roster)
    setup.workloadTimers = workload.timers
    setup.maxClockOffset = maxClockOffset
    return setup
  }

  /// The world once it has been set up, before any event.
  package var initialWorld: any World {
    var driver = WorldDriver(self)
    driver.applyDueCommands([])
    return driver.world
  }

  package var hasWorkload: Bool { workload != BackgroundWorkload() }

  /// A copy of the scenario with `version` set to the system's current version.
  package var withCurrentVersion: Scenario {
    var copy = self
    copy.version = system.schema.description.version
    return copy
  }

  /// Returns a copy of the scenario with `command` applied at the start. A `set` command replaces the
  /// setting's initial value. If it takes another number of nodes, the roster is resized.
  package func starting(with command: Command) -> Scenario {
    var copy = self
    copy.script = script.removingInitialSettings(replacedBy: command)
    if let newRoster = system.schema.resized(roster, by: command) {
      copy.script = copy.script.translated(from: roster, to: newRoster)
      let requests = workload.requests.map { Timed(.start, $0) }
      copy.workload.requests = requests.translated(from: roster, to: newRoster).map(\.content)
      copy.roster = newRoster
      if nodeCountSetting != nil { return copy }
    }
    // Insert the command after the other initial ones, so that they can't override it.
    let index = copy.script.prefix { $0.position == .start }.count
    copy.script.insert(Timed(.start, command), at: index)
    return copy
  }
}

extension [Timed<Command>] {
  /// Returns when the first command happens that isn't in both lists, or nil if they're the same. Two runs of
  /// one scenario are identical before that instant.
  package func firstDifference(from other: Self) -> Instant? {
    let sharedCount = zip(self, other).prefix { $0 == $1 }.count
    return [self, other].compactMap { $0.dropFirst(sharedCount).first?.position.instant }.min()
  }

  /// Removes any commands at time zero that set the same parameter as `command`, since they would override
  /// it.
  func removingInitialSettings(replacedBy command: Command) -> Self {
    guard case .set(let parameter, _) = command else { return self }
    return filter {
      guard case .set(let otherParameter, _) = $0.content else { return true }
      return otherParameter != parameter || $0.position.instant != .zero
    }
  }
}
