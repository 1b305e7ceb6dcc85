import Engine
import Sessions

/// A run of a probe, to which faults are added as it goes.
struct ProbeRun: Sendable {
  private var driver: WorldDriver
  private(set) var commands: [Timed<Command>]

  init(_ probe: Probe, scope: HuntScope) {
    driver = WorldDriver(scope.scenario(seed: probe.seed))
    commands = probe.requests
  }

  var world: any World { driver.world }

  /// - Precondition: The commands are still in the future, or due right now.
  mutating func add(_ new: [Timed<Command>]) {
    precondition(new.allSatisfy { $0.position.instant >= world.now }, "the past can't change")
    commands = sortedByPosition(commands + new)
  }

  /// Returns false if the run's events reach `maxEvents` first.
  @discardableResult
  mutating func play(to time: Instant, maxEvents: Int) -> Bool {
    driver.run(commands, to: Position(time), maxEvents: maxEvents)
  }

  /// Plays up to a request, stopping early enough to strike before it, and returns what it will depend on.
  mutating func approach(_ target: Instant, scope: HuntScope) -> Support {
    if target > .zero { play(to: target - .milliseconds(2), maxEvents: HuntRun.maxEvents) }
    return Support(ofRequestAt: target, in: self, scope: scope)
  }
}
