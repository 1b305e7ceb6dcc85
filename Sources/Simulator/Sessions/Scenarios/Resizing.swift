import Engine

extension Scenario {
  /// Returns whether a command changes the number of nodes, which takes a new run.
  package func isResized(by command: Command) -> Bool {
    system.schema.resized(roster, by: command).map { $0 != roster } ?? false
  }

  /// Returns the scenario with as many nodes as some commands call for.
  package func resized(by commands: [Command]) -> Scenario {
    commands.reduce(self) { $0.isResized(by: $1) ? $0.starting(with: $1) : $0 }
  }

  /// The setting that gives the scenario's number of nodes, such as `set acceptors 5`, if there is one.
  package var nodeCountSetting: Command? {
    guard let parameter = system.schema.sizeParameter, let uncountedNodes = parameter.sizing?.uncountedNodes
    else { return nil }
    return .set(parameter: parameter.name, to: .int(roster.nodes.count - uncountedNodes))
  }
}

extension Schema {
  /// The parameter that can change the number of nodes, if the system has one.
  package var sizeParameter: ParameterSchema? { parameters.first { $0.sizing != nil } }

  /// The parameter whose value follows from the number of nodes, if the system has one.
  package var nodeCountParameter: ParameterSchema? { parameters.first(where: \.isNodeCount) }

  /// Returns the system's default nodes and clients, resized if one of `settings` calls for that.
  package func roster(with settings: [Command] = []) -> Roster {
    let defaultRoster = Roster(nodes: description.nodes, clients: description.clients)
    return settings.reduce(defaultRoster) { resized($0, by: $1) ?? $0 }
  }

  /// Returns `roster` with as many nodes as `setting` calls for, or nil if it's an ordinary command.
  ///
  /// Existing nodes keep their names. A client whose node is removed moves to the first one in that role.
  package func resized(_ roster: Roster, by setting: Command) -> Roster? {
    guard case .set(let name, .int(let count)) = setting, let parameter = sizeParameter,
      name == parameter.name, parameter.isInRange(.int(count))
    else { return nil }
    switch parameter.sizing {
    case .exactly(let leading, let trailing):
      return resized(roster, to: count, leading: leading, trailing: trailing)
    case .atLeast(let trailing) where count > roster.nodes.count:
      let hasDefaultEnd = roster.nodes.suffix(trailing) == description.nodes.suffix(trailing)
      return resized(roster, to: count, leading: 0, trailing: hasDefaultEnd ? trailing : 0)
    default: return nil
    }
  }

  private func resized(_ roster: Roster, to count: Int, leading: Int, trailing: Int) -> Roster {
    let usualNames = Array(description.nodes.dropFirst(leading).dropLast(trailing)) + description.spareNames
    var counted = Array(roster.nodes.dropFirst(leading).dropLast(trailing).prefix(count))
    while counted.count < count {
      let taken = Set(roster.names + roster.groups.map(\.name) + counted)
      let usualName = usualNames.starts(with: counted) ? usualNames.first { !taken.contains($0) } : nil
      counted.append(usualName ?? Self.name(after: counted, avoiding: taken))
    }
    var result = roster
    result.nodes.replaceSubrange(leading..<roster.nodes.count - trailing, with: counted)
    for index in result.clients.indices where !result.nodes.contains(result.clients[index].nearestNode) {
      result.clients[index].nearestNode = counted[0]
    }
    let names = result.names
    for index in result.groups.indices { result.groups[index].members.removeAll { !names.contains($0) } }
    // The recording format can't represent an empty region or rack.
    result.groups.removeAll(where: \.members.isEmpty)
    return result
  }

  /// Continues a series: `s` follows `r`, and `A4` follows `A3`. Any other fourth node is `n4`.
  private static func name(after names: [String], avoiding taken: Set<String>) -> String {
    let last = names.last ?? ""
    for alphabet in ["abcdefghijklmnopqrstuvwxyz", "ABCDEFGHIJKLMNOPQRSTUVWXYZ"] {
      let laterLetters = alphabet.map(String.init).drop { $0 != last }
      if let letter = laterLetters.first(where: { !taken.contains($0) }) { return letter }
    }
    let digits = last.suffix(last.reversed().prefix(while: \.isNumber).count)
    var (stem, number) = ("n", names.count)
    if let lastNumber = Int16(digits) {
      stem = String(last.dropLast(digits.count))
      number = Int(lastNumber)
    }
    repeat { number += 1 } while taken.contains("\(stem)\(number)")
    return "\(stem)\(number)"
  }
}
