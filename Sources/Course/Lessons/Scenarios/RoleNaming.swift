import Engine
import Sessions

extension ScenarioFile {
  /// Looking for roles mustn't hold up saving, however late the moves are.
  private static let maxEventsToNameRoles: Int = 200_000

  /// The file's `lines`, with `leader` in place of the leader's name, so that its faults still hit the
  /// leader on another seed. A role is only used if it reads back as the same node.
  package var linesNamingRoles: [String] {
    let plain = lines
    var named = plain
    var driver = WorldDriver(scenario)
    var parser = CommandText(roster: scenario.roster, schema: scenario.system.schema)
    var victims: [NodeID] = []
    for (index, move) in scenario.script.enumerated() where move.position.instant > .zero {
      guard let (node, text) = Self.textNamingLeader(move.content, printedBy: parser, after: victims) else {
        continue
      }
      driver.replaceScript(with: Array(scenario.script[..<index]))
      guard driver.run([], to: move.position, maxEvents: Self.maxEventsToNameRoles) else { break }
      parser.roles = RoleLookup(in: driver.world)
      let line = "at \(move.position.text) \(parser.print(move.content))"
      guard (try? parser.parse(text)) == move.content, let lineIndex = named.firstIndex(of: line) else {
        // Named by its role, a fault would get a repair that's meant for another node.
        if move.content.kind.isRepair { return plain }
        continue
      }
      named[lineIndex] = "at \(move.position.text) \(text)"
      victims.append(node)
    }
    guard named != plain else { return plain }
    let file = try? ScenarioFile.read(named.joined(separator: "\n"), systems: Catalog([scenario.system]))
    return file?.scenario.script == scenario.script ? named : plain
  }

  /// Returns a move on one node, as it would be written if that node were the leader.
  private static func textNamingLeader(
    _ command: Command, printedBy parser: CommandText, after victims: [NodeID]
  )
    -> (node: NodeID, text: String)?
  {
    guard case .fault(let fault) = command else { return nil }
    let node: NodeID
    switch fault {
    case .crash(let id, _), .freeze(let id, _): node = id
    case .isolate(let ids) where ids.count == 1: node = ids[0]
    case .restart(let id) where victims.contains(id), .thaw(let id) where victims.contains(id): node = id
    default: return nil
    }
    var words = parser.print(command).split(separator: " ")
    words[1] = "leader"
    return (node, words.joined(separator: " "))
  }
}
