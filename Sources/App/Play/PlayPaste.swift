import Views
import Engine
import TUI

extension Play {
  /// The most lines that are taken at once. Nobody looks at more of them one by one.
  private static let mostPasted = 200

  /// Puts the first line of a pasted text into the prompt, where Enter runs it. The other lines follow it
  /// there one after another.
  mutating func paste(_ text: String) {
    var prompt = Prompt()
    switch overlay {
    case .prompt(let open): prompt = open
    case nil where painting == nil: break
    default:
      status = "Close this first, then paste at the prompt."
      return
    }
    var lines = Self.lines(ofPasted: text, isCommand: prompt.text.isEmpty)
    guard lines.count <= Self.mostPasted, lines.allSatisfy({ $0.count <= Prompt.longest }) else {
      status =
        "Paste ignored: the limit is \(Self.mostPasted) lines of \(Prompt.longest) "
        + "characters. For more, use netsplit play SYSTEM --script FILE."
      return
    }
    guard !lines.isEmpty else { return }
    let first = lines.removeFirst()
    if prompt.text.isEmpty {
      status = "Nothing has run yet."
      prompt = Prompt(pasted: first)
    } else {
      for character in first { prompt.insert(character) }
    }
    prompts.pasted = lines
    overlay = .prompt(prompt)
  }

  /// The lines of a pasted text without blank lines, comments, and the colon of the prompt. A text that goes
  /// into a line that somebody types keeps all of its characters.
  private static func lines(ofPasted text: String, isCommand: Bool) -> [String] {
    text.split(whereSeparator: \.isNewline).compactMap { line in
      let visible = line.unicodeScalars.map { $0 == "\t" ? " " : $0 }.filter { !isForbiddenInText($0) }
      let text = String(String.UnicodeScalarView(visible))
      guard isCommand else { return text }
      let words = text.drop { $0 == " " || $0 == ":" }
      return words.isEmpty || words.hasPrefix("#") ? nil : String(words)
    }
  }

  /// Adds to an error of the prompt that the keyboard has another layout, when the wrong word begins with a
  /// letter of it.
  static func explained(_ error: Diagnostic, in line: String) -> Diagnostic {
    var keyboard = Keyboard()
    guard let letter = line.dropFirst(error.column - 1).unicodeScalars.first, letter.properties.isAlphabetic,
      keyboard.latin(.character(letter)) != .character(letter)
    else { return error }
    let message = "\(error.message). Switch the keyboard to Latin letters (English)."
    return Diagnostic(line: error.line, column: error.column, message)
  }

  /// Puts the next pasted line into the prompt, when nothing else is open.
  mutating func openPasted() {
    guard overlay == nil, painting == nil, !prompts.pasted.isEmpty else { return }
    overlay = .prompt(Prompt(pasted: prompts.pasted.removeFirst()))
  }

  /// What stands above a pasted line, with the keys for it: what the line before it did, and the lines that
  /// follow.
  var pastedRows: ([PromptPane.Completion], [String]) {
    let next = prompts.pasted.map { PromptPane.Completion("then", $0) }
    let rest = prompts.pasted.isEmpty ? "Esc discards it" : "Esc discards all \(prompts.pasted.count + 1)"
    return ([PromptPane.Completion("", status)] + next, ["Enter runs it", rest])
  }
}
