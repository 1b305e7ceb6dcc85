import Engine

// A run's nodes are fixed, so a move that changes their number starts it over with another scenario. To vary
// that move or leave it out takes the `original` scenario, from before it was resized.

extension Run {
  /// Returns the learner's last change to a setting, if they made one.
  package func lastChange(to setting: String) -> Timed<Command>? {
    commands.last { $0.content.settingName == setting }
  }

  /// Returns the run with another value in the learner's last change to a setting. If they never changed it,
  /// it has that value from the start.
  package func varying(_ setting: Command, named name: String, resizedFrom original: Scenario?) -> Run {
    guard let varied = commands.replacingLastChange(with: setting) else {
      return Session.makeReplay(of: self, named: name, with: setting)
    }
    // The last instant may have more events than it did.
    let branches = Branches(commands: varied, end: Position(end.instant))
    return Run(name: name, scenario: scenario, branches: branches).restarted(from: original ?? scenario)
  }

  /// Returns the same commands in another scenario, with as many nodes as they call for.
  package func restarted(from original: Scenario) -> Run {
    let resized = original.resized(by: commands.map(\.content))
    var moves = commands.translated(from: scenario.roster, to: resized.roster)
    if resized.roster != scenario.roster {
      // A count of events would now put an opening move before some of the nodes have started.
      moves = moves.map { $0.position.instant == .zero ? Timed(Position(.zero), $0.content) : $0 }
    }
    return Run(name: name, scenario: resized, branches: Branches(commands: moves, end: end))
  }
}

extension [Timed<Command>] {
  /// Returns the moves with another value in the last change to a setting, or nil if none of them changes it.
  package func replacingLastChange(with setting: Command) -> Self? {
    guard let name = setting.settingName, let index = lastIndex(where: { $0.content.settingName == name })
    else { return nil }
    let earlier = self[..<index].filter { !$0.isAdjusted(with: self[index]) }
    return earlier + [Timed(self[index].position, setting)] + self[(index + 1)...]
  }
}

extension Timed<Command> {
  /// Returns whether both commands change one setting at one instant, as the notches of a slider do.
  package func isAdjusted(with other: Self) -> Bool {
    guard case .set(let name, _) = content, case .set(let otherName, _) = other.content else { return false }
    return name == otherName && position.instant == other.position.instant
  }
}
