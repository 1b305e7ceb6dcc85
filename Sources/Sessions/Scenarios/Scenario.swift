import Engine

/// The start of a run: its system, its seed, its nodes and clients, and the commands of its script.
package struct Scenario: Equatable, Sendable {
  package var system: SystemEntry
  /// The version of the model that the text names; nil if it names none.
  package var version: Int?
  package var seed: UInt64
  package var roster: Roster
  /// The commands, ordered by position. Commands without a time are at 0 s.
  package var script: [Timed<Command>]

  package init(
    system: SystemEntry, version: Int? = nil, seed: UInt64 = 1, roster: Roster, script: [Timed<Command>] = []
  ) {
    self.system = system
    self.version = version
    self.seed = seed
    self.roster = roster
    self.script = script
  }
  package var setup: Setup { Setup(seed: seed, roster: roster) }

  /// The same scenario, labeled with the model version that this program runs, whichever one it named before.
  var withCurrentVersion: Scenario {
    var copy = self
    copy.version = system.schema.description.version
    return copy
  }

  /// The same scenario with one setting changed from the start, or with another command at the start.
  package func beginning(with command: Command) -> Scenario {
    var copy = self
    copy.script = script.without(settingOf: command)
    if let roster = system.schema.resized(roster, by: command) {
      copy.script = copy.script.translated(from: self.roster, to: roster)
      copy.roster = roster
      return copy
    }
    // The other commands at the start could change the setting too, so the new one comes after them.
    let place = copy.script.prefix { $0.position == .start }.count
    copy.script.insert(Timed(.start, command), at: place)
    return copy
  }
}

extension [Timed<Command>] {
  /// The same commands without an old value of a setting at the start, which would replace the new one.
  func without(settingOf command: Command) -> Self {
    guard case .set(let new, _) = command else { return self }
    return filter {
      guard case .set(let old, _) = $0.content else { return true }
      return old != new || $0.position.instant != .zero
    }
  }

  /// The same commands for another roster, where the same names can have other places. Commands for somebody
  /// who does not take part there are left out.
  package func translated(from old: Roster, to new: Roster) -> Self {
    guard old.names != new.names else { return self }
    let before = CommandText(roster: old)
    let after = CommandText(roster: new)
    return compactMap { timed in
      (try? after.parse(before.print(timed.content))).map { Timed(timed.position, $0) }
    }
  }
}

extension Schema {
  /// The parameter that is the number of nodes; nil if a system has no such parameter.
  package var nodeCount: ParameterSchema? { parameters.first(where: \.isNodeCount) }

  /// Who takes part if a scenario names nobody: the nodes and clients of the description, or as many nodes as
  /// one of the settings says.
  package func roster(with settings: [Command] = []) -> Roster {
    let usual = Roster(nodes: description.nodes, clients: description.clients)
    return settings.reduce(usual) { resized($0, by: $1) ?? $0 }
  }

  /// The roster with as many nodes as a setting says; nil for every other command. The first nodes stay. New
  /// ones have their usual names, and then the next letters or names such as `n13`.
  package func resized(_ roster: Roster, by setting: Command) -> Roster? {
    guard case .set(let name, .int(let count)) = setting, name == nodeCount?.name else { return nil }
    var new = roster
    new.nodes = Array(roster.nodes.prefix(count))
    if description.nodes.starts(with: new.nodes) { new.nodes = Array(description.nodes.prefix(count)) }
    let letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ".map(String.init)
    if letters.starts(with: new.nodes) {
      new.nodes = Array(letters.filter { name in !roster.clients.contains { $0.name == name } }.prefix(count))
    }
    var number = new.nodes.count
    while new.nodes.count < count {
      number += 1
      if !roster.names.contains("n\(number)") { new.nodes.append("n\(number)") }
    }
    for index in new.clients.indices where !new.nodes.contains(new.clients[index].near) {
      new.clients[index].near = new.nodes[0]
    }
    let names = new.names
    for index in new.groups.indices { new.groups[index].members.removeAll { !names.contains($0) } }
    // A region or rack without members can't be written in a recording.
    new.groups.removeAll(where: \.members.isEmpty)
    return new
  }
}
