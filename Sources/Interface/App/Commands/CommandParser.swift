import Engine
import Stage

/// Parses command lines for one run. A line is either a `NamedCommand` or a command for the simulation.
struct CommandParser {
  /// The kind of thing that a simulation command acts on.
  enum Target {
    case node, link, message

    init?(commandName: Substring) {
      switch Command.Kind(rawValue: String(commandName)) {
      case .crash, .restart, .freeze, .thaw, .isolate, .slow, .clock, .fire: self = .node
      case .cut, .restore, .clog, .link: self = .link
      case .drop, .duplicate, .hold, .release, .deliver, .corrupt: self = .message
      default: return nil
      }
    }
  }

  private var commandText: CommandText
  private let targets: FaultTargets
  private let selection: Selection?
  private let isManualScheduling: Bool
  private let startsClock: Bool

  /// - Parameter isTyped: Whether a person typed the line. If so, a request starts the clock.
  init(_ play: PlayScreen, isTyped: Bool = false) {
    startsClock = isTyped
    commandText = play.commandText
    // A node's view mustn't give away who really leads.
    if play.controller.audience == .everyone { commandText.roles = RoleLookup(in: play.world) }
    targets = FaultTargets(
      commandText: commandText, world: play.controller.audience == .everyone ? play.world : nil)
    selection = play.selection
    isManualScheduling = play.world.isManualScheduling
  }

  /// Parses a line. The column of an error refers to `insertingSelection(into: line)`.
  func parse(_ typed: String) throws(Diagnostic) -> any UserCommand {
    let line = Self.withPlainName(typed)
    if let command = try Self.parseNamed(line) {
      guard let change = (command as? RerunCommand)?.change else { return command }
      do {
        _ = try commandText.parse(change)
      } catch {
        throw Diagnostic(line: 1, column: line.count - change.count + error.column, error.message)
      }
      return command
    }
    let whole = insertingSelection(into: line)
    guard isManualScheduling, whole.hasPrefix("deliver ") else {
      return SubmitCommand(all: try targets.parse(whole), startsClock: startsClock)
    }
    // One line can match several messages, and then it delivers all of them.
    let messages = try commandText.parseAll(whole).compactMap { command in
      if case .fault(.deliver(let message)) = command { message } else { nil }
    }
    return DeliverCommand(messages: messages)
  }

  /// Returns a line with its first word in lowercase, and with plain spaces before its second.
  static func withPlainName(_ line: String) -> String {
    let indent = line.prefix(while: \.isBlank)
    let name = line[indent.endIndex...].prefix { !$0.isBlank }
    let gap = line[name.endIndex...].prefix(while: \.isBlank)
    return String((indent + name + gap).map { $0.isBlank ? " " : $0 }).lowercased() + line[gap.endIndex...]
  }

  /// Inserts the selected node, link or message into a command that needs one but doesn't name any.
  func insertingSelection(into line: String) -> String {
    let parts = line.split(separator: " ", maxSplits: 1)
    guard let commandName = parts.first else { return line }
    let arguments = parts.dropFirst()
    let firstArgument = arguments.first?.split(separator: " ").first.map(String.init)
    guard let target = implicitTarget(of: commandName, firstArgument: firstArgument) else { return line }
    return ([commandName, target[...]] + arguments).joined(separator: " ")
  }

  private func implicitTarget(of commandName: Substring, firstArgument: String?) -> String? {
    /// Returns whether the line leaves out the target. That's the case if it has no arguments, or if they
    /// start with a keyword, a digit or a sign.
    func omitsTarget(keywords: [String]) -> Bool {
      guard let firstArgument, let first = firstArgument.first else { return true }
      return keywords.contains(firstArgument) || first.isNumber || first == "+" || first.isDash
        || keywords.contains(firstArgument.lowercased()) && commandText.roster.id(named: firstArgument) == nil
    }
    switch (Target(commandName: commandName), selection) {
    case (.node, .node(let id)):
      let keywords =
        commandName == "fire"
        ? commandText.schema?.timers ?? [] : CrashKind.allCases.map(\.rawValue) + ["for", "drift"]
      return omitsTarget(keywords: keywords) ? commandText.print(id) : nil
    case (.link, .link(let link)):
      return omitsTarget(keywords: CommandText.linkWords) ? commandText.print(link.oneWay) : nil
    case (.message, .message(let name)): return firstArgument == nil ? commandText.print(name) : nil
    default: return nil
    }
  }

  // MARK: Named commands

  /// Parses a line as a named command. Returns nil if it doesn't start with one.
  static func parseNamed(_ line: String) throws(Diagnostic) -> (any NamedCommand)? {
    if let name = line.split(separator: " ").first, let type = CommandTable.namedCommands[String(name)],
      let command = try type.parse(rawLine: line)
    {
      return command
    }
    var reader = try TokenReader(line)
    return try parseNamed(&reader)
  }

  /// Returns what can come next in a partly typed named command, in the order that the parser tries.
  static func continuations(after text: String) -> [Continuation] {
    guard var reader = try? TokenReader(text, collectsContinuations: true) else { return [] }
    _ = try? parseNamed(&reader)
    return reader.continuations ?? []
  }

  private static func parseNamed(_ reader: inout TokenReader) throws(Diagnostic) -> (any NamedCommand)? {
    guard let name = reader.take(anyOf: [PreferenceCommand.name] + CommandTable.names),
      let command = try CommandTable.namedCommands[name]?.parse(&reader)
    else { return nil }
    try reader.expectEnd()
    return command
  }
}

extension Direction {
  /// This direction of the link, as commands refer to it.
  var oneWay: LinkSet { .one(from: from, to: to) }
}
