import Engine

extension [Timed<Command>] {
  /// Maps the commands to another roster, in which the same names may have different IDs. This leaves out
  /// those that have no clear meaning there, which `SkippedMoves` reports.
  package func translated(from oldRoster: Roster, to newRoster: Roster) -> Self {
    guard oldRoster.names != newRoster.names else { return self }
    return compactMap { timed in
      timed.content.translated(from: oldRoster, to: newRoster).map { Timed(timed.position, $0) }
    }
  }
}

extension Command {
  /// The setting that the command changes, or nil if it isn't a `set`.
  package var settingName: String? { if case .set(let name, _) = self { name } else { nil } }

  /// Returns the command for another roster, or nil if it has no clear meaning there.
  package func translated(from oldRoster: Roster, to newRoster: Roster) -> Command? {
    guard oldRoster.names != newRoster.names else { return self }
    guard case .fault(.partition(let sides)) = self else {
      return CommandText(roster: newRoster).parse(printed: CommandText(roster: oldRoster).print(self))
    }
    var newSides = sides.map { $0.map(oldRoster.name).compactMap(newRoster.id(named:)) }
    if oldRoster.names.sorted() == newRoster.names.sorted() { return .fault(.partition(newSides)) }
    // A partition cuts some nodes off from the rest, so only its largest side can grow or shrink.
    let sizes = sides.map { $0.count { !oldRoster.isClient($0) } }
    let largest = sizes.indices.filter { sizes[$0] == sizes.max() }
    guard largest.count == 1, let rest = largest.first else { return nil }
    newSides[rest] += newRoster.nodes.filter { !oldRoster.nodes.contains($0) }.compactMap(
      newRoster.id(named:))
    newSides[rest].sort()
    guard sides.indices.allSatisfy({ $0 == rest || newSides[$0].count == sides[$0].count }),
      !newSides[rest].allSatisfy(newRoster.isClient)
    else { return nil }
    return .fault(.partition(newSides))
  }
}
