/// Reads and writes the text of commands, for a run with these nodes, clients and groups. Reading the text of
/// a command gives the same command: `parse(print(c)) == c`.
///
/// The same parser reads the commands of keys, the prompt, lessons, scenarios, scripts and recordings. With a
/// schema, it refuses what the system does not have: parameters, their values, requests, kinds of message and
/// timers.
public struct CommandText: Sendable {
  public let roster: Roster
  public let schema: Schema?
  /// The names of all endpoints, in the order of their ids.
  let names: [String]
  private let ids: [String: NodeID]
  private let groups: [String: [NodeID]]

  public init(roster: Roster, schema: Schema? = nil) {
    self.roster = roster
    self.schema = schema
    names = roster.names
    var ids: [String: NodeID] = [:]
    for (index, name) in names.enumerated() where ids[name] == nil { ids[name] = NodeID(index) }
    var groups: [String: [NodeID]] = [:]
    for group in roster.groups { groups[group.name] = group.members.compactMap { ids[$0] } }
    self.ids = ids
    self.groups = groups
  }

  /// The names of all commands.
  public static let names = [
    "crash", "restart", "freeze", "thaw", "slow", "partition", "isolate", "cut", "restore", "clog", "heal",
    "link", "drop", "duplicate", "hold", "release", "deliver", "corrupt", "clock", "fire", "op", "set",
  ]

  /// The former name of `restore`. Saved recordings contain it, so it's accepted but never offered.
  static let formerRestore = "mend"

  /// Whether a command can start with this word.
  public static func isCommand(_ word: String) -> Bool { names.contains(word) || word == formerRestore }

  /// Words that cannot be the name of a node, client or group.
  public static let reservedNames = ["rest", "all"]

  /// Reads a line with one command, without a time before it.
  ///
  /// - Throws: `Diagnostic`, also if the line has several commands because it names a group.
  public func parse(_ line: String, at number: Int = 1, column: Int = 1) throws(Diagnostic) -> Command {
    var reader = try TokenReader(line, line: number, column: column)
    return try parseOne(&reader)
  }

  /// What can follow the beginning of a command, in the order in which the grammar looks for it.
  public func continuations(after text: String) -> [Continuation] {
    guard var reader = try? TokenReader(text, isUnfinished: true) else { return [] }
    _ = try? parse(&reader)
    return reader.continuations ?? []
  }

  /// Reads one command from the rest of a line.
  public func parseOne(_ reader: inout TokenReader) throws(Diagnostic) -> Command {
    let start = reader
    let commands = try parse(&reader)
    guard commands.count == 1 else {
      let count = "expected one command, found a group that expands to \(commands.count)"
      throw start.problem("\(count); name one node", at: start.peek)
    }
    return commands[0]
  }

  /// Reads the commands of a line, at least one. There are several if a rack or region stands for its nodes.
  public func parseAll(
    _ line: String, at number: Int = 1, column: Int = 1
  ) throws(Diagnostic) -> [Command] {
    var reader = try TokenReader(line, line: number, column: column)
    return try parse(&reader)
  }

  /// Reads the commands of the rest of a line, at least one.
  public func parse(_ reader: inout TokenReader) throws(Diagnostic) -> [Command] {
    let start = reader
    let isFormer = !reader.isAtEnd && reader.take(word: CommandText.formerRestore)
    let word: String? = isFormer ? "restore" : reader.take(anyOf: CommandText.names)
    guard let name = word else {
      throw reader.unexpected(
        "a command (\(CommandText.names.joined(separator: ", ")))", among: CommandText.names)
    }
    let commands: [Command]
    switch name {
    case "op": commands = [try call(&reader)]
    case "set": commands = [try setting(&reader)]
    default: commands = try faults(name, &reader).map { .fault($0) }
    }
    guard !commands.isEmpty else { throw start.problem("no node or link matches this", at: start.peek) }
    return commands
  }

  /// Reads the name of a message: `n1>user reply#1`, `n1>user reply#1 copy 2`.
  public func parseMessage(
    _ text: String, at number: Int = 1, column: Int = 1
  ) throws(Diagnostic) -> MessageName {
    var reader = try TokenReader(text, line: number, column: column)
    let start = reader.peek
    let messages = try messages(&reader)
    try reader.expectEnd()
    guard messages.count == 1 else { throw reader.problem("expected the name of one message", at: start) }
    return messages[0]
  }

  /// Reads the name of one node or client.
  public func parseNode(_ text: String, at number: Int = 1, column: Int = 1) throws(Diagnostic) -> NodeID {
    var reader = try TokenReader(text, line: number, column: column)
    let id = try node(&reader)
    try reader.expectEnd()
    return id
  }
}

// MARK: - Names

extension CommandText {
  /// All names that are allowed where nodes are expected.
  private var known: [String] { names + roster.groups.map(\.name) }

  func id(named name: String) -> NodeID? { ids[name] }

  func noNode(_ token: Token, _ reader: TokenReader, of known: [String]) -> Diagnostic {
    reader.unexpected("a node (\(listed(known)))", at: token, among: known)
  }

  /// Reads one endpoint.
  func node(_ reader: inout TokenReader) throws(Diagnostic) -> NodeID {
    reader.offer(words: names)
    let token = try reader.bare("a node (\(listed(names)))")
    guard let id = ids[token.text] else { throw noNode(token, reader, of: names) }
    return id
  }

  /// Reads one endpoint, or a group, which stands for all its members.
  func nodes(_ reader: inout TokenReader) throws(Diagnostic) -> [NodeID] {
    reader.offer(words: known)
    let token = try reader.bare("a node (\(listed(known)))")
    return try nodes(named: token.text, token, reader)
  }
  func nodes(named name: String, _ token: Token, _ reader: TokenReader) throws(Diagnostic) -> [NodeID] {
    if let id = ids[name] { return [id] }
    guard let members = groups[name] else {
      let near = didYouMean(name, among: known)
      let found = quotedForMessage(token.text)
      throw reader.problem("expected a node (\(listed(known))), found \(found)\(near)", at: token)
    }
    return members
  }

  /// Reads a link, both directions of it, or all links. A group stands for the links of all its members.
  func links(_ reader: inout TokenReader) throws(Diagnostic) -> [LinkSet] {
    let expected = "a link such as \(exampleLink), or all"
    reader.offer(words: everyLink + ["all"])
    let token = try reader.bare(expected)
    if token.text == "all" { return [.all] }
    guard let sign = token.text.firstIndex(where: { $0 == ">" || $0 == "-" }) else {
      throw reader.unexpected(expected, at: token)
    }
    let isOneWay = token.text[sign] == ">"
    let from = try nodes(named: String(token.text[..<sign]), token, reader)
    let to = try nodes(named: String(token.text[token.text.index(after: sign)...]), token, reader)
    var links: [LinkSet] = []
    for a in from {
      for b in to where a != b {
        if isOneWay {
          links.append(.one(from: a, to: b))
        } else if !(b < a && from.contains(b) && to.contains(a)) {
          links.append(.both(a, b))
        }
      }
    }
    guard !links.isEmpty else {
      throw reader.problem(
        "expected two different nodes, found \(quotedForMessage(token.text))", at: token)
    }
    return links
  }
  private var everyLink: [String] {
    roster.nodes.flatMap { a in roster.nodes.filter { $0 != a }.map { "\(a)>\($0)" } }
  }
  private var exampleLink: String { names.count >= 2 ? "\(names[0])>\(names[1])" : "n1>n2" }

  /// Reads the name of a message. A group stands for the messages from or to each of its members.
  func messages(_ reader: inout TokenReader) throws(Diagnostic) -> [MessageName] {
    let expected = "a message such as \(exampleLink) reply#1"
    reader.offer(.messageInFlight)
    let token = try reader.bare(expected)
    let ends = token.text.split(separator: ">", omittingEmptySubsequences: false)
    guard ends.count == 2 else { throw reader.unexpected(expected, at: token) }
    let from = try nodes(named: String(ends[0]), token, reader)
    let to = try nodes(named: String(ends[1]), token, reader)
    let (kind, number) = try numberedKind(&reader)
    let copy =
      // Most messages have no copies, so the word is not offered.
      !reader.isAtEnd && reader.take(word: "copy")
      ? try reader.integer("the number of the copy", in: 1...1_000_000) : nil
    let isGroup = from.count > 1 || to.count > 1
    return from.flatMap { sender in
      to.filter { !isGroup || $0 != sender }.map { receiver in
        MessageName(from: sender, to: receiver, kind: kind, number: number, copy: copy)
      }
    }
  }

  /// Reads the kind and number of a message: `reply#1`, or `reply 1` as older texts have it.
  private func numberedKind(_ reader: inout TokenReader) throws(Diagnostic) -> (kind: String, number: Int) {
    reader.splitNumber()
    let kind = try kindOfMessage(&reader)
    return (kind, try reader.integer("the number of the message", in: 1...1_000_000_000))
  }

  func kindOfMessage(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    let kinds = schema?.allMessageKinds ?? []
    let what = kinds.isEmpty ? "a kind of message" : "a kind of message (\(listed(kinds)))"
    let kind = try reader.name(what, among: kinds)
    guard kinds.isEmpty || kinds.contains(kind.text) else {
      throw reader.unexpected(what, at: kind, among: kinds)
    }
    return kind.text
  }
}
