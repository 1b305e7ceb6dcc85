/// Parses and prints commands, using the node, client and group names of one run.
///
/// Printing and parsing round-trip: `parse(print(c)) == c`. Commands from key bindings, the prompt,
/// lessons, scenarios, scripts and recordings all go through this parser. Given a schema, it also rejects
/// parameters, values, requests, message kinds and timers that the system doesn't define.
public struct CommandText: Sendable {
  public let roster: Roster
  public let schema: Schema?

  /// Lets a role, such as `leader`, stand for a node. A node or group with the same name comes first.
  package var roles: RoleLookup?

  /// The names of all nodes and clients, indexed by `NodeID`.
  let endpointNames: [String]

  private let ids: [String: NodeID]
  private let groups: [String: [NodeID]]

  public init(roster: Roster, schema: Schema? = nil) {
    self.roster = roster
    self.schema = schema
    endpointNames = roster.names
    var ids: [String: NodeID] = [:]
    for (index, name) in endpointNames.enumerated() where ids[name] == nil { ids[name] = NodeID(index) }
    var groups: [String: [NodeID]] = [:]
    for group in roster.groups { groups[group.name] = group.members.compactMap { ids[$0] } }
    self.ids = ids
    self.groups = groups
  }

  /// The names of all commands.
  public static let commandNames = Command.Kind.allCases.map(\.rawValue)

  /// Returns whether a command can start with `word`.
  public static func isCommand(_ word: String) -> Bool {
    commandNames.contains(word)
  }

  /// Keywords that can't be used to name a node, client or group.
  public static let reservedNames = ["rest", "all"]

  /// Parses a line that contains exactly one command, with no leading time.
  ///
  /// - Parameters:
  ///   - line: The text to parse.
  ///   - lineNumber: The line number to report in diagnostics.
  ///   - column: The column at which `line` starts in its source.
  /// - Throws: A `Diagnostic` if the line is invalid, or if it names a group that expands to several
  ///   commands.
  public func parse(_ line: String, at lineNumber: Int = 1, column: Int = 1) throws(Diagnostic) -> Command {
    var reader = try TokenReader(line, line: lineNumber, column: column)
    return try parseOne(&reader)
  }

  /// Parses a line that `print` wrote, by the rules of a recording. Returns nil if it doesn't fit this run.
  public func parse(printed line: String) -> Command? {
    guard var reader = try? TokenReader(line, isStored: true) else { return nil }
    return try? parseOne(&reader)
  }

  /// Returns the completions for a partial command, in the order in which the parser tries them.
  public func continuations(after text: String) -> [Continuation] {
    guard var reader = try? TokenReader(text, collectsContinuations: true) else { return [] }
    _ = try? parse(&reader)
    return reader.continuations ?? []
  }

  /// Parses the rest of a line as exactly one command.
  public func parseOne(_ reader: inout TokenReader) throws(Diagnostic) -> Command {
    let start = reader
    let commands = try parse(&reader)
    guard commands.count == 1 else {
      let message = "expected one command, found a group that expands to \(commands.count)"
      throw start.diagnostic("\(message); name one node", at: start.peek)
    }
    return commands[0]
  }

  /// Parses a line into one or more commands. A rack or region expands to one command per member.
  public func parseAll(
    _ line: String, at lineNumber: Int = 1, column: Int = 1
  ) throws(Diagnostic) -> [Command] {
    var reader = try TokenReader(line, line: lineNumber, column: column)
    return try parse(&reader)
  }

  /// Parses the rest of a line into one or more commands.
  public func parse(_ reader: inout TokenReader) throws(Diagnostic) -> [Command] {
    let start = reader
    guard let kind = reader.take(anyOf: CommandText.commandNames).flatMap(Command.Kind.init) else {
      throw reader.unexpected(
        "a command (\(CommandText.commandNames.joined(separator: ", ")))",
        suggesting: CommandText.commandNames)
    }
    let commands: [Command]
    switch kind {
    case .request: commands = [try call(&reader)]
    case .set: commands = [try setting(&reader)]
    default:
      reader.separateList()
      var parser = self
      parser.roles?.command = kind
      commands = try parser.faults(kind, &reader).map { .fault($0) }
    }
    guard !commands.isEmpty else { throw start.diagnostic("no node or link matches this", at: start.peek) }
    return commands
  }

  /// Parses a message name, such as `n1>user reply#1` or `n1>user reply#1 copy 2`.
  public func parseMessage(
    _ text: String, at lineNumber: Int = 1, column: Int = 1
  ) throws(Diagnostic) -> MessageName {
    var reader = try TokenReader(text, line: lineNumber, column: column)
    let start = reader.peek
    let messages = try messages(&reader)
    try reader.expectEnd()
    guard messages.count == 1 else { throw reader.diagnostic("expected the name of one message", at: start) }
    return messages[0]
  }
}

// MARK: - Names

extension CommandText {
  /// Every name that's accepted where a node or group is expected.
  private var nodeAndGroupNames: [String] { endpointNames + roster.groups.map(\.name) }

  func id(named name: String) -> NodeID? { ids[name] }

  /// Returns the name of the node, client, group or role that `text` spells, or else `text` itself.
  private func name(spelled text: String, _ reader: TokenReader) -> String {
    guard ids[text] == nil else { return text }
    return reader.spelling(of: text, among: nodeAndGroupNames + ["leader"] + (schema?.roles ?? [])) ?? text
  }

  func unknownNodeDiagnostic(_ token: Token, _ reader: TokenReader, suggesting candidates: [String])
    -> Diagnostic
  {
    reader.unexpected("a node (\(truncatedList(candidates)))", at: token, suggesting: candidates)
      .caused(by: .unknownNode)
  }

  /// Parses the name of one node or client.
  func node(_ reader: inout TokenReader) throws(Diagnostic) -> NodeID {
    reader.offer(words: endpointNames)
    let token = try reader.unquotedToken("a node (\(truncatedList(endpointNames)))")
    let name = name(spelled: token.text, reader)
    if let id = ids[name] { return id }
    guard let id = try roles?.node(name, at: token, reader) else {
      throw unknownNodeDiagnostic(token, reader, suggesting: endpointNames)
    }
    return id
  }

  /// Parses the name of a node, client or group. A group expands to its members.
  func nodes(_ reader: inout TokenReader) throws(Diagnostic) -> [NodeID] {
    reader.offer(words: nodeAndGroupNames)
    let token = try reader.unquotedToken("a node (\(truncatedList(nodeAndGroupNames)))")
    return try nodes(named: token.text, token, reader)
  }

  func nodes(named text: String, _ token: Token, _ reader: TokenReader) throws(Diagnostic) -> [NodeID] {
    let name = name(spelled: text, reader)
    if let id = ids[name] { return [id] }
    guard let members = groups[name] else {
      if let id = try roles?.node(name, at: token, reader) { return [id] }
      let suggestion = didYouMean(name, among: nodeAndGroupNames)
      let found = quotedForMessage(token.text)
      throw reader.diagnostic(
        "expected a node (\(truncatedList(nodeAndGroupNames))), found \(found)\(suggestion)", at: token
      )
      .caused(by: .unknownNode)
    }
    return members
  }

  /// Parses a one-way link (`n1>n2`), a two-way link (`n1-n2`) or `all`. A group expands to its members'
  /// links.
  func links(_ reader: inout TokenReader) throws(Diagnostic) -> [LinkSet] {
    let expected = "a link such as \(exampleLink), or all"
    reader.offer(words: allLinkNames + ["all"])
    reader.joinLink()
    let token = try reader.unquotedToken(expected)
    if reader.spelling(of: token.text, among: ["all"]) != nil { return [.all] }
    guard let separator = linkSeparator(in: token.text, reader) else {
      throw reader.unexpected(expected, at: token)
    }
    let isOneWay = token.text[separator] == ">"
    let senders = try nodes(named: String(token.text[..<separator]), token, reader)
    let receivers = try nodes(named: String(token.text[token.text.index(after: separator)...]), token, reader)
    var links: [LinkSet] = []
    for a in senders {
      for b in receivers where a != b {
        if isOneWay {
          links.append(.one(from: a, to: b))
        } else {
          // Overlapping groups produce both `a-b` and `b-a`, which are the same link. Keep only one.
          let isDuplicate = b < a && senders.contains(b) && receivers.contains(a)
          if !isDuplicate { links.append(.both(a, b)) }
        }
      }
    }
    guard !links.isEmpty else {
      throw reader.diagnostic(
        "expected two different nodes, found \(quotedForMessage(token.text))", at: token)
    }
    return links
  }

  /// Finds the `>` or `-` between the two ends of a link, whose names may have dashes of their own.
  private func linkSeparator(in text: String, _ reader: TokenReader) -> String.Index? {
    let dashes = text.indices.filter { text[$0] == "-" }
    return text.firstIndex(of: ">")
      ?? dashes.prefix(TokenReader.maxNameLength).first {
        ids[name(spelled: String(text[..<$0]), reader)] != nil
      }
      ?? dashes.first
  }

  private var allLinkNames: [String] {
    roster.nodes.flatMap { a in roster.nodes.filter { $0 != a }.map { "\(a)>\($0)" } }
  }

  private var exampleLink: String {
    endpointNames.count >= 2 ? "\(endpointNames[0])>\(endpointNames[1])" : "n1>n2"
  }

  /// Parses a message name. A group at either end expands to one name per member.
  func messages(_ reader: inout TokenReader) throws(Diagnostic) -> [MessageName] {
    let expected = "a message such as \(exampleLink) reply#1"
    reader.offer(.messageInFlight)
    reader.joinLink()
    let token = try reader.unquotedToken(expected)
    let endpoints = token.text.split(separator: ">", omittingEmptySubsequences: false)
    guard endpoints.count == 2 else { throw reader.unexpected(expected, at: token) }
    let senders = try nodes(named: String(endpoints[0]), token, reader)
    let receivers = try nodes(named: String(endpoints[1]), token, reader)
    let (kind, number) = try kindAndNumber(&reader)
    var copy: Int?
    // Most messages have no duplicates, so don't suggest `copy` at the end of the line.
    if !reader.isAtEnd, reader.take(word: "copy") {
      copy = try reader.integer("the number of the copy", in: 1...1_000_000)
    }
    let isGroup = senders.count > 1 || receivers.count > 1
    return senders.flatMap { sender in
      receivers.filter { !isGroup || $0 != sender }.map { receiver in
        MessageName(from: sender, to: receiver, kind: kind, number: number, copy: copy)
      }
    }
  }

  /// Parses a message's kind and number, such as `reply#1`.
  private func kindAndNumber(_ reader: inout TokenReader) throws(Diagnostic) -> (kind: String, number: Int) {
    let isNumbered = reader.peek?.text.contains("#") == true
    reader.splitAtNumberSign()
    let kind = try messageKind(&reader)
    guard isNumbered || reader.isAtEnd else { throw reader.unexpected("# and a number, as in \(kind)#1") }
    return (kind, try reader.integer("the number of the message", in: 1...1_000_000_000))
  }

  func messageKind(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    let kinds = schema?.allMessageKinds ?? []
    let expected = kinds.isEmpty ? "a kind of message" : "a kind of message (\(truncatedList(kinds)))"
    let kind = try reader.name(expected, suggesting: kinds)
    guard kinds.isEmpty || kinds.contains(kind.text) else {
      throw reader.unexpected(expected, at: kind, suggesting: kinds)
    }
    return kind.text
  }
}
