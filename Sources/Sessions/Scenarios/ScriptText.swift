import Engine

/// The timed commands for a run, from a script file or from a lesson.
package struct Script: Equatable, Sendable {
  /// The commands, ordered by position.
  package var commands: [Timed<Command>]
  /// The end of the run; nil if the text has no `until`.
  package var until: Position?
  package init(commands: [Timed<Command>] = [], until: Position? = nil) {
    self.commands = commands
    self.until = until
  }
}

/// Parses a script line by line: timed commands and `until`, but no other statements of a scenario.
package struct ScriptReader {
  private let timed: TimedText
  private var commands: [Timed<Command>] = []
  private var lines: [(line: Int, position: Position)] = []
  private var until: Position?

  package init(text: CommandText) { timed = TimedText(text: text) }

  package mutating func read(_ text: String, line: Int) throws(Diagnostic) {
    var reader = try TokenReader(text, line: line)
    guard let first = reader.peek else { return }
    if reader.take(word: "until") {
      guard until == nil else { throw reader.problem("until appears twice", at: first) }
      until = try reader.position()
      return try reader.expectEnd()
    }
    guard TimedText.begins(reader) else {
      if first.kind == .bare, ScenarioReader.statements.contains(first.text) {
        throw reader.problem(
          "\(first.text) belongs in a scenario; a script has only timed lines and until", at: first)
      }
      throw reader.unexpected("a time such as 4s, every or until", among: ["every", "until", "at"])
    }
    let new = try timed.read(&reader, room: TextLimits.commands - commands.count)
    commands += new
    if let last = new.max(by: { $0.position < $1.position }) { lines.append((line, last.position)) }
  }

  /// - Throws: A diagnostic if a command comes after `until`, because it would never be executed.
  package func finish() throws(Diagnostic) -> Script {
    if let until, let late = lines.first(where: { $0.position > until }) {
      let when = "\(late.position.text) is after the end, until \(until.text)"
      throw Diagnostic(line: late.line, column: 1, when)
    }
    return Script(commands: sortedByPosition(commands), until: until)
  }
}

/// The text format of scripts.
package enum ScriptText {
  /// Parses the lines of a script, which are numbered from 1.
  package static func read(_ lines: [String], text: CommandText) throws(Diagnostic) -> Script {
    var reader = ScriptReader(text: text)
    for (index, line) in lines.enumerated() { try reader.read(line, line: index + 1) }
    return try reader.finish()
  }

  /// Returns the lines of a script. They parse to an equal script.
  package static func print(_ script: Script, text: CommandText) -> [String] {
    script.commands.map { "\($0.position.text) \(text.print($0.content))" }
      + (script.until.map { ["until \($0.text)"] } ?? [])
  }
}
