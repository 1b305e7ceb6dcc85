import Engine
import Panels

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
  mutating func paste(_ text: String, into prompt: Prompt, in play: PlayScreen) -> CommandOutcome? {
    var newLines = Self.printableLines(of: text)
    if prompt.text.isEmpty { newLines = newLines.compactMap(Self.command) }
    guard newLines.count <= Self.maxPastedLines, newLines.allSatisfy({ $0.count <= TextField.maxLength })
    else {
      return .invalid(
        "Paste ignored: the limit is \(Self.maxPastedLines) lines of \(TextField.maxLength) "
          + "characters. Paste less at a time.")
    }
    guard let first = newLines.first else { return nil }
    pastedLines = Array(newLines.dropFirst())
    if prompt.text.isEmpty {
      let typed = Prompt(first, in: play)
      if pastedLines.isEmpty, typed.isAsking(in: play) { return .present(typed) }
      return .present(self.prompt(for: first, status: "Nothing has run yet.", in: play))
    }
    var prompt = prompt
    var field = prompt.palette.field
    for character in first { field.insert(character) }
    prompt.replaceField(with: field, in: play)
    return .present(prompt)
  }

  /// Removes the next pasted line from the queue, and returns a prompt for it.
  mutating func takeNextPasted(in play: PlayScreen) -> Prompt? {
    guard !pastedLines.isEmpty else { return nil }
    let line = pastedLines.removeFirst()
    return prompt(for: line, status: play.status, in: play)
  }

  /// Returns a prompt that offers only a pasted line, and says what the last one did and what comes next.
  private func prompt(for line: String, status: String, in play: PlayScreen) -> Prompt {
    var prompt = Prompt(line, in: play)
    let keys =
      "Enter runs it, and Esc discards \(pastedLines.isEmpty ? "it" : "all \(pastedLines.count + 1)")."
    prompt.palette.rows = [
      Prompt.Entry(":" + line, detail: pastedLines.first.map { "then \($0)" } ?? "", action: .submit(line))
    ]
    prompt.palette.note = "\(status) \(keys)".trimmed
    return prompt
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
