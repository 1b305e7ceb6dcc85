import Engine
import Lessons

/// Reads a fault with several targets, such as `crash n1 n2`, `restart all` or `cut all>n3`, as one command
/// for each. Only those are recorded, so a replay doesn't have to work out what `all` meant at the time.
struct FaultTargets {
  private static let all = "all"

  let commandText: CommandText
  /// Nil in a node's view, where `all` mustn't give away who is up.
  let world: (any World)?

  private var roster: Roster { commandText.roster }
  private var servers: [NodeID] { (world?.idsInUse ?? Array(roster.ids)).filter { !roster.isClient($0) } }

  /// Returns at least one command. Any other kind of line is left to `commandText`.
  func parse(_ line: String) throws(Diagnostic) -> [Command] {
    var reader = try TokenReader(line)
    guard let name = reader.take()?.text, let kind = Command.Kind(rawValue: name), kind != .isolate,
      let target = CommandParser.Target(commandName: name[...]), target != .message
    else { return [try commandText.parse(line)] }
    if let commands = try? commandText.parseAll(line) { return commands }

    reader.separateList()
    var tokens: [Token] = []
    while let token = reader.peek, target == .node ? isNode(token.text, of: kind) : isLink(token.text) {
      tokens.append(token)
      _ = reader.take()
    }
    let options = line.dropFirst(reader.column - 1)
    var commands: [Command] = []
    for token in tokens {
      let names = target == .node ? try nodes(meantBy: token, of: kind) : links(meantBy: token.text)
      for head in names.map({ "\(name) \($0) " }) {
        do throws(Diagnostic) {
          commands += try commandText.parseAll("\(head)\(options)")
        } catch {
          // Point into the line as it was typed.
          let offset = error.column - head.count
          let column = offset < 0 ? token.column : reader.column + max(0, offset - 1)
          throw Diagnostic(line: 1, column: column, error.message)
        }
      }
    }
    if commands.isEmpty { return [try commandText.parse(line)] }
    return commands.uniqued()
  }

  /// A name with the wrong number counts too, so that the error lists the nodes.
  private func isNode(_ typed: String, of kind: Command.Kind) -> Bool {
    let word = typed.lowercased()
    if kind == .fire, commandText.schema?.timers.contains(word) == true { return false }
    let stem = word.filter { !$0.isNumber }
    let stems = (roster.names + roster.groups.map(\.name)).map { name in
      name.lowercased().filter { !$0.isNumber }
    }
    return word == Self.all || stems.contains(stem) || commandText.schema?.isRole(word) == true
  }

  private func isLink(_ word: String) -> Bool {
    word.contains(where: ">→".contains) || word.dropFirst().contains("-")
  }

  /// `all` means the servers that the fault applies to, or whatever needs the repair.
  private func nodes(meantBy token: Token, of kind: Command.Kind) throws(Diagnostic) -> [String] {
    guard token.text.spells(Self.all), roster.id(named: token.text) == nil else { return [token.text] }
    guard let world else {
      throw Diagnostic(line: 1, column: token.column, "a node can't tell who is up, so name the nodes")
    }
    let (ids, state): ([NodeID], String) =
      switch kind {
      case .restart: (roster.ids.filter { world.condition(of: $0) == .down }, "down")
      case .thaw: (roster.ids.filter { world.condition(of: $0) == .frozen }, "frozen")
      case .freeze, .fire: (servers.filter { world.condition(of: $0) == .up }, "running")
      case .crash: (servers.filter { world.condition(of: $0) != .down }, "up")
      default: (servers, "in use")
      }
    guard !ids.isEmpty else {
      let message = "no node is \(state), so there's nothing to \(kind.rawValue)"
      throw Diagnostic(line: 1, column: token.column, message)
    }
    return ids.map(roster.name)
  }

  /// At one end of a link, `all` means every server that isn't at the other.
  private func links(meantBy word: String) -> [String] {
    if word.wholeMatch(of: /(?i)all[>-]all/) != nil { return [Self.all] }
    if let match = word.wholeMatch(of: /(?i)all([>-])(.+)/) {
      return servers(besides: match.2).map { "\($0)\(match.1)\(match.2)" }
    }
    guard let match = word.wholeMatch(of: /(?i)(.+)([>-])all/) else { return [word] }
    return servers(besides: match.1).map { "\(match.1)\(match.2)\($0)" }
  }

  private func servers(besides name: Substring) -> [String] {
    // The parser knows who a group or a role stands for.
    let crashes = (try? commandText.parseAll("crash \(name)")) ?? []
    return servers.filter { !crashes.contains(.fault(.crash($0, .plain))) }.map(roster.name)
  }
}
