import Engine
import Sessions
import Systems

/// Runs a script on a system from the catalog and returns the final world.
///
/// Lines without a time run at the start. Unless the script has `nodes` or `client` lines, the system uses
/// the nodes and clients from its description.
///
/// A message fault that has no effect fails the test, since it usually names a message that doesn't exist.
/// Pass `allowsIgnoredFaults` if that's intended.
func play(
  _ system: String, seed: UInt64 = 1, _ script: String = "", until end: String = "10s",
  allowsIgnoredFaults: Bool = false
) throws -> any World {
  var reader = ScenarioReader(systems: .netsplit)
  let lines = ["system \(system)", "seed \(seed)"] + script.split(separator: "\n").map(String.init)
  for (index, text) in lines.enumerated() { try reader.read(text, line: index + 1) }
  let position = try Position(parsing: end)
  let run = try Run(name: "test", scenario: reader.finish(), branches: Branches(end: position))
  let world = WorldDriver(playing: run).world
  if !allowsIgnoredFaults { try world.checkMessageFaults() }
  return world
}

/// Thrown when a script's message fault has no effect.
struct IgnoredFaultError: Error, CustomStringConvertible {
  let description: String
}

extension Command {
  fileprivate var isMessageFault: Bool {
    guard case .fault(let fault) = self else { return false }
    switch fault {
    case .drop, .duplicate, .hold, .release, .deliver, .corrupt: return true
    default: return false
    }
  }
}

extension World {
  /// - Throws: `IgnoredFaultError` if a message fault had no effect.
  func checkMessageFaults() throws {
    guard let ignored = ignoredCommands.first(where: \.command.isMessageFault) else { return }
    let command = CommandText(roster: roster).print(ignored.command)
    throw IgnoredFaultError(description: "\(command) had no effect: \(ignored.explanation(in: roster))")
  }

  func node(_ name: String) -> NodeSnapshot? { nodes.first { $0.name == name } }

  /// Returns a field's value as the inspector shows it, or nil if the node has no such field.
  func field(_ node: String, _ field: String) -> Value? { self.node(node)?.inspection?[field] }

  /// Returns the client's most recent operation.
  func operation(by client: String) -> Operation? {
    history.last { roster.name($0.client) == client }
  }

  /// Returns the values in one column of a table, or an empty array if there's no such column.
  func column(_ field: String, of table: String) -> [Value] {
    guard let schema = schema.tables.first(where: { $0.name == table }), let index = schema.index(of: field)
    else { return [] }
    return rows(of: table)?.map { $0[index] } ?? []
  }

  /// The whole trace, one event per line, for use in failure messages.
  var traceDump: String {
    (0..<traceCount).map { index in
      let line = traceView(index)
      let participants = [line.node, line.peer].compactMap { $0.map(roster.name) }.joined(separator: "-")
      return "\((line.time - .zero).text) \(participants) \(line.kind) \(line.text)"
    }.joined(separator: "\n")
  }
}

/// Returns the `values` field of a `replicated-kv` node that stores only this greeting.
func greeting(_ value: String) -> Value { .list([.text("greeting=\(value)")]) }
