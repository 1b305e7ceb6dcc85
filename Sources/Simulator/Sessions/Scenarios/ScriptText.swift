import Engine

/// A list of timed commands, read from a script file or a lesson.
package struct Script: Equatable, Sendable {
  /// The commands, sorted by position.
  package var commands: [Timed<Command>]
  /// Where the run ends, or nil if the script has no `until` line.
  package var until: Position?
  /// The moves that name a role, which aren't among the `commands`.
  package var roleMoves: [RoleMove] = []

  package init(commands: [Timed<Command>] = [], until: Position? = nil) {
    self.commands = commands
    self.until = until
  }
}

/// Parses a script line by line. A script contains only timed commands and an optional `until`.
package struct ScriptReader {
  private let parser: TimedLineParser
  private var commands: [Timed<Command>] = []
  /// The position of each line's latest command, for reporting a line that's scheduled after `until`.
  private var lastPositionPerLine: [(line: Int, position: Position)] = []
  private var until: Position?
  private var roleMoves: [RoleMove] = []
  /// Whether a move can name a role. If so, the caller has to add the script's `roleMoves` to its run.
  package var acceptsRoles = false

  package init(commandText: CommandText) { parser = TimedLineParser(commandText: commandText) }

  package mutating func read(_ text: String, line: Int) throws(Diagnostic) {
    var reader = try TokenReader(text, line: line)
    guard let firstToken = reader.peek else { return }
    if reader.take(word: "until") {
      guard until == nil else { throw reader.diagnostic("until appears twice", at: firstToken) }
      until = try reader.position()
      try reader.expectEnd()
      return
    }
    guard TimedLineParser.isTimedLine(reader) else {
      if reader.peek(anyOf: ScenarioReader.statementNames) != nil {
        throw reader.diagnostic(
          "\(firstToken.text) belongs in a scenario; a script has only timed lines and until", at: firstToken)
      }
      throw reader.unexpected("a time such as 4s, every or until", suggesting: ["every", "until", "at"])
    }
    let capacity = TextLimits.maxCommands - commands.count - roleMoves.count
    if acceptsRoles,
      let moves = try parser.roleMoves(in: reader, after: commands.count, maxCommands: capacity)
    {
      roleMoves += moves
      lastPositionPerLine += moves.suffix(1).map { (line, $0.position) }
      return
    }
    let newCommands = try parser.read(&reader, maxCommands: capacity)
    commands += newCommands
    if let lastPosition = newCommands.map(\.position).max() {
      lastPositionPerLine.append((line, lastPosition))
    }
  }

  /// Returns the parsed script.
  ///
  /// - Throws: A diagnostic if a command is scheduled after `until`, where it would never execute.
  package func finish() throws(Diagnostic) -> Script {
    if let until, let lateLine = lastPositionPerLine.first(where: { $0.position > until }) {
      let message = "\(lateLine.position.text) is after the end, until \(until.text)"
      throw Diagnostic(line: lateLine.line, column: 1, message)
    }
    var script = Script(commands: sortedByPosition(commands), until: until)
    script.roleMoves = roleMoves.map { $0.placed(among: commands) }
    return script
  }
}

/// Parses and prints scripts.
package enum ScriptText {
  /// Parses a script. Line numbers in diagnostics start at 1.
  package static func read(
    _ lines: [String], commandText: CommandText, acceptsRoles: Bool = false
  ) throws(Diagnostic) -> Script {
    var reader = ScriptReader(commandText: commandText)
    reader.acceptsRoles = acceptsRoles
    for (index, line) in lines.enumerated() { try reader.read(line, line: index + 1) }
    return try reader.finish()
  }

  /// Formats a script as lines that `read` parses back to an equal value.
  package static func print(_ script: Script, commandText: CommandText) -> [String] {
    script.commands.map { "\($0.position.text) \(commandText.print($0.content.quotedForTyping))" }
      + (script.until.map { ["until \($0.text)"] } ?? [])
  }
}
