import Engine
import Figures
import Sessions

/// Plays a run and reads its indicators, at the same samples as its story would, but without telling one.
package struct RunMeter: Sendable {
  package private(set) var driver: WorldDriver
  private var measurements: Measurements
  private let interval: Duration

  /// - Parameter driver: The run at one of its samples, or before any event. Nothing earlier is measured.
  package init(_ driver: WorldDriver) {
    self.driver = driver
    measurements = Measurements(of: driver.world)
    interval = Self.sampleInterval(of: driver.world)
    if measurements.timesStates { self.driver.collectTurningPoints() }
    measurements.readNumbers(in: driver.world, since: driver.world.traceCount)
    measurements.readStates(in: driver.world)
  }

  package static func sampleInterval(of world: any World) -> Duration {
    world.narrated?.sampleInterval ?? .milliseconds(100)
  }

  /// Plays up to the next sample, or to `end` if that comes first.
  ///
  /// - Returns: False if the run reached `maxEvents` on the way.
  package mutating func advance(_ commands: [Timed<Command>], toward end: Instant, maxEvents: Int) -> Bool {
    let (time, record) = (driver.world.now, driver.world.traceCount)
    let next = min(end, time + interval)
    // A copy makes the next event copy the run's state, so only a system that times its states takes one.
    let start = measurements.timesStates ? driver : nil
    guard driver.run(commands, to: Position(next), maxEvents: maxEvents) else { return false }
    measurements.readNumbers(in: driver.world, since: record)
    guard let start else { return true }
    // A move or a decision can bring about a state that's over by the next sample.
    let hasDecision = driver.takeTurningPoints().contains {
      $0.telling.scope == .always && !$0.telling.isDetail
    }
    let nextMove = commands.dropFirst(commands.partitioningIndex { $0.position.instant > time }).first
    let hasMove = nextMove.map { $0.position.instant <= next } ?? false
    guard hasDecision || hasMove || measurements.hasNewState(in: driver.world) else { return true }
    measurements.findChanges(after: start, commands, within: next - time)
    measurements.readStates(in: driver.world)
    return true
  }

  /// Returns the cost of a span by each of the system's indicators.
  package func costs(over span: ClosedRange<Instant>) -> [Cost] { measurements.costs(over: span) }
}
