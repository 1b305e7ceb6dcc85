import Engine

extension Scenario {
  /// Returns a copy in which `set workload on` starts free play's traffic, unless it has its own workload.
  ///
  /// The traffic comes with free play's client options and setup, which the scenario's commands override.
  /// Switched on at time zero, it gives the same run as free play, except that the clocks stay exact.
  ///
  /// - Parameter statements: Returns what free play adds to a scenario, given the start of its run.
  package func supplyingTraffic(from statements: (any World) -> [String]) -> Scenario {
    let on = Command.workload(isOn: true)
    let off = Command.workload(isOn: false)
    guard !hasWorkload, let index = script.firstIndex(where: { [on, off].contains($0.content) }),
      let freePlay = freePlay(from: statements)
    else { return self }
    var copy = self
    guard script.contains(where: { $0.content == on }) else {
      // A system that generates its own load does so unasked, so there's still something to switch off.
      copy.workload.timers = freePlay.workload.timers
      return copy
    }
    // If there's no traffic to start, the command stays, so that it's reported as having had no effect.
    if script[index].content == on, freePlay.hasWorkload {
      if script[index].position.instant == .zero {
        copy.script.remove(at: index)
      } else {
        copy.script.insert(Timed(.start, off), at: 0)
      }
    }
    let setup = script.filter { $0.position == .start }
      .reduce(freePlay.script) { $0.removingInitialSettings(replacedBy: $1.content) }
    copy.script = setup + copy.script
    copy.workload = freePlay.workload
    copy.roster = freePlay.roster
    return copy
  }

  /// Returns free play's scenario for this roster, without any statement about someone who isn't in it.
  private func freePlay(from statements: (any World) -> [String]) -> Scenario? {
    var driver = WorldDriver(self)
    driver.run([], to: .start)
    var reader = ScenarioReader(systems: Catalog([system]))
    for line in ScenarioText.print(Scenario(system: system, roster: roster)) + statements(driver.world) {
      try? reader.read(line, line: 1)
    }
    guard let scenario = try? reader.finish(), scenario.roster.names == roster.names else { return nil }
    return scenario
  }
}
