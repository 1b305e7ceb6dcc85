import Engine
import Figures
import Sessions

extension Scenario {
  /// The most that a clock is off when a system opens.
  private static let maxOffsetMilliseconds = 15

  /// Creates the scenario in which a system opens for free play, with its background workload, and with every
  /// clock a little off.
  ///
  /// If the system's playground doesn't parse, the scenario has no workload.
  package init(playground system: SystemEntry, seed: UInt64) {
    self.init(playground: system, seed: seed, roster: system.schema.roster())
    // A system that's about wall clocks sets its own, and the learner's programs get only what they ask for.
    let setsClocks = script.contains { $0.content.kind == .clock }
    if !setsClocks, !system.schema.isExternal { maxClockOffset = .milliseconds(Self.maxOffsetMilliseconds) }
  }

  private init(playground system: SystemEntry, seed: UInt64, roster: Roster) {
    let bare = Scenario(system: system, seed: seed, roster: roster)
    let lines = ScenarioText.print(bare) + system.makeWorld(bare.setup).playground.scenarioLines
    self = (try? ScenarioText.read(lines, systems: Catalog([system]))) ?? bare
  }

  /// Returns the scenario with some initial settings changed. If they resize it, and it has the playground's
  /// traffic, then it gets the traffic for the new size, so that new nodes take part.
  package func startingFreePlay(with settings: [Command]) -> Scenario {
    var result = settings.reduce(self) { $0.starting(with: $1) }
    guard result.roster != roster, result.settingConflict == nil, !workload.requests.isEmpty,
      workload.requests == playgroundRequests
    else { return result }
    let requests = result.playgroundRequests
    if !requests.isEmpty { result.workload.requests = requests }
    return result
  }

  private var playgroundRequests: [Command] {
    Scenario(playground: system, seed: seed, roster: roster).workload.requests
  }
}
