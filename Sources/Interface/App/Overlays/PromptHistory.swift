import Engine

/// The command lines that persist between prompts: those already run, and pasted ones that are waiting to
/// run.
struct PromptHistory: Sendable {
  /// The learner has to confirm each pasted line, so a longer paste belongs in a script.
  private static let maxPastedLines = 200

  /// The lines that were run, oldest first.
  private(set) var lines: [String] = []
  private(set) var pastedLines: [String] = []

  mutating func add(_ line: String) {
    if lines.last != line { lines.append(line) }
  }

  /// Adds the first line of pasted text to a prompt, and queues the rest.
  ///
  /// - Returns: An outcome that presents the prompt or rejects the text; nil if the text has no lines.
  mutating func paste(_ text: String, into prompt: Prompt) -> CommandOutcome? {
    var newLines = Self.printableLines(of: text)
    if prompt.text.isEmpty { newLines = newLines.compactMap(Self.command) }
    guard newLines.count <= Self.maxPastedLines, newLines.allSatisfy({ $0.count <= Prompt.maxLength }) else {
      return .invalid(
        "Paste ignored: the limit is \(Self.maxPastedLines) lines of \(Prompt.maxLength) "
          + "characters. For more, use netsplit play SYSTEM --script FILE.")
    }
    guard let first = newLines.first else { return nil }
    pastedLines = Array(newLines.dropFirst())
    if prompt.text.isEmpty {
      return .present(.prompt(Prompt(first, source: .pasted(line: first))), message: "Nothing has run yet.")
    }
    var prompt = prompt
    for character in first { prompt.insert(character) }
    return .present(.prompt(prompt))
  }

  /// Removes the next pasted line from the queue, and returns a prompt for it.
  mutating func takeNextPasted() -> Prompt? {
    guard !pastedLines.isEmpty else { return nil }
    let line = pastedLines.removeFirst()
    return Prompt(line, source: .pasted(line: line))
  }

  mutating func discardPastedLines() { pastedLines = [] }

  private static func printableLines(of text: String) -> [String] {
    text.split(whereSeparator: \.isNewline).map { line in
      let scalars = line.unicodeScalars.map { $0 == "\t" ? " " : $0 }.filter { !isForbiddenInText($0) }
      return String(String.UnicodeScalarView(scalars))
    }
  }

  /// Strips leading spaces and the prompt's colon. Returns nil for a blank line or a comment.
  private static func command(in line: String) -> String? {
    let command = line.drop { $0 == " " || $0 == ":" }
    return command.isEmpty || command.hasPrefix("#") ? nil : String(command)
  }
}
