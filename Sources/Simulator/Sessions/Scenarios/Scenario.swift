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
    return setup
  }

  package var hasWorkload: Bool { workload != BackgroundWorkload() }

  /// A copy of the scenario with `version` set to the system's current version.
  var withCurrentVersion: Scenario {
    var copy = self
    copy.version = system.schema.description.version
    return copy
  }

  /// Returns a copy of the scenario with `command` applied at the start. A `set` command replaces the
  /// setting's initial value. If it sets the node count, the roster is resized instead.
  package func starting(with command: Command) -> Scenario {
    var copy = self
    copy.script = script.removingInitialSettings(replacedBy: command)
    if let newRoster = system.schema.resized(roster, by: command) {
      copy.script = copy.script.translated(from: roster, to: newRoster)
      let requests = workload.requests.map { Timed(.start, $0) }
      copy.workload.requests = requests.translated(from: roster, to: newRoster).map(\.content)
      copy.roster = newRoster
      return copy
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

  /// Maps the commands to another roster, in which the same names may have different IDs. Commands that refer
  /// to a node or client missing from `newRoster` are dropped.
  package func translated(from oldRoster: Roster, to newRoster: Roster) -> Self {
    guard oldRoster.names != newRoster.names else { return self }
    let printer = CommandText(roster: oldRoster)
    let parser = CommandText(roster: newRoster)
    return compactMap { timed in
      (try? parser.parse(printer.print(timed.content))).map { Timed(timed.position, $0) }
    }
  }
}

extension Schema {
  /// The parameter that sets the number of nodes, if the system has one.
  package var nodeCountParameter: ParameterSchema? { parameters.first(where: \.isNodeCount) }

  /// Returns the system's default nodes and clients, resized if one of `settings` sets the node count.
  package func roster(with settings: [Command] = []) -> Roster {
    let defaultRoster = Roster(nodes: description.nodes, clients: description.clients)
    return settings.reduce(defaultRoster) { resized($0, by: $1) ?? $0 }
  }

  /// Returns `roster` resized to the node count in `setting`, or nil if `setting` doesn't set the node count.
  ///
  /// Existing nodes keep their names. Added nodes take the system's default names first, then continue with
  /// letters or with names such as `n13`.
  package func resized(_ roster: Roster, by setting: Command) -> Roster? {
    guard case .set(let name, .int(let count)) = setting, name == nodeCountParameter?.name else { return nil }
    var result = roster
    result.nodes = Array(roster.nodes.prefix(count))
    if description.nodes.starts(with: result.nodes) { result.nodes = Array(description.nodes.prefix(count)) }
    let letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ".map(String.init)
    if letters.starts(with: result.nodes) {
      result.nodes = Array(
        letters.filter { name in !roster.clients.contains { $0.name == name } }.prefix(count))
    }
    var number = result.nodes.count
    while result.nodes.count < count {
      number += 1
      if !roster.names.contains("n\(number)") { result.nodes.append("n\(number)") }
    }
    for index in result.clients.indices where !result.nodes.contains(result.clients[index].nearestNode) {
      result.clients[index].nearestNode = result.nodes[0]
    }
    let names = result.names
    for index in result.groups.indices { result.groups[index].members.removeAll { !names.contains($0) } }
    // The recording format can't represent an empty region or rack.
    result.groups.removeAll(where: \.members.isEmpty)
    return result
  }
}
