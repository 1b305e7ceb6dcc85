import Checkers
import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// The command line, with editing, history and completion.
struct Prompt: Sendable {
  /// Where the initial text came from.
  enum Source: Equatable {
    case learner
    /// A line of the lesson's solution, offered once the hints have run out.
    case solution
    case pasted(line: String)
  }

  /// The maximum length of a line, in characters.
  static let maxLength = 400
  private static let maxVisibleCompletions = 6

  private(set) var text: String
  /// The number of characters before the cursor.
  private(set) var cursor: Int
  /// Why the line couldn't be parsed. Any edit clears it.
  private(set) var error: Diagnostic?
  let source: Source
  /// The index of the history entry that's showing; nil for a new line.
  private var historyIndex: Int?

  init(_ text: String = "", source: Source = .learner) {
    self.text = text
    self.source = source
    cursor = text.count
  }

  // MARK: Keys

  var footer: [Footer.Item] {
    source == .solution
      ? [("enter", "run this line, then H for the next"), ("esc", "cancel")]
      : [("enter", "run"), ("tab", "complete"), ("up", "history"), ("esc", "cancel")]
  }

  mutating func handle(_ key: Key, in play: PlayScreen) -> [OverlayIntent] {
    switch key {
    case .enter: return submit(to: CommandParser(play, isTyped: source != .solution))
    case .escape where source == .solution:
      return [
        .close, .discardPastedLines, .show(.message("Skipped. Press H for the next line of the solution.")),
      ]
    case .escape: return [.close, .discardPastedLines]
    case .backspace where text.isEmpty: return [.close]
    case .character(let scalar): insert(Character(scalar))
    case .backspace: deleteBackward()
    case .delete: deleteForward()
    case .control("w"): deleteWordBackward()
    case .control("u"): replaceText(with: "")
    case .left: cursor = max(0, cursor - 1)
    case .right: cursor = min(text.count, cursor + 1)
    case .home, .control("a"): cursor = 0
    case .end, .control("e"): cursor = text.count
    case .tab: complete(in: play)
    case .up: recallHistory(step: -1, from: play.promptHistory.lines)
    case .down: recallHistory(step: 1, from: play.promptHistory.lines)
    default: break
    }
    return []
  }

  /// Runs the line if it parses. Otherwise the prompt stays open and points at the error.
  private mutating func submit(to parser: CommandParser) -> [OverlayIntent] {
    let line = text.split(separator: " ").joined(separator: " ")
    guard !line.isEmpty else { return [.close] }
    do {
      let command = try parser.parse(line)
      return [
        .close, .addToHistory(line),
        .run(source == .solution ? SolutionLineCommand(command: command) : command),
      ]
    } catch {
      // The error's column refers to the line with the selection filled in, so show that line.
      let fullLine = parser.insertingSelection(into: line)
      if fullLine != line { self = Prompt(fullLine) }
      self.error = addingKeyboardAdvice(to: error)
      return []
    }
  }

  /// Suggests switching the keyboard layout if the offending word starts with a non-Latin letter.
  private func addingKeyboardAdvice(to error: Diagnostic) -> Diagnostic {
    var keyboard = Keyboard()
    guard let letter = text.dropFirst(error.column - 1).unicodeScalars.first, letter.properties.isAlphabetic,
      keyboard.translate(.character(letter)) != .character(letter)
    else { return error }
    let message = "\(error.message). Switch the keyboard to Latin letters (English)."
    return Diagnostic(line: error.line, column: error.column, message)
  }

  // MARK: Editing

  mutating func insert(_ character: Character) {
    guard text.count < Self.maxLength else { return }
    // A combining accent doesn't add a character, so measure the cursor from the end.
    let countAfterCursor = text.count - cursor
    text.insert(character, at: text.index(text.startIndex, offsetBy: cursor))
    cursor = max(0, text.count - countAfterCursor)
    error = nil
  }

  private mutating func deleteBackward() {
    guard cursor > 0 else { return }
    text.remove(at: text.index(text.startIndex, offsetBy: cursor - 1))
    cursor = min(cursor - 1, text.count)
    error = nil
  }

  private mutating func deleteForward() {
    guard cursor < text.count else { return }
    cursor += 1
    deleteBackward()
  }

  /// Deletes the word before the cursor and any spaces after that word, like Ctrl-W in a shell.
  private mutating func deleteWordBackward() {
    while text.prefix(cursor).last == " " { deleteBackward() }
    while let last = text.prefix(cursor).last, last != " " { deleteBackward() }
  }

  private mutating func replaceText(with line: String) {
    text = line
    cursor = line.count
    error = nil
  }

  /// Moves through the history. Moving past the newest entry clears the line.
  private mutating func recallHistory(step: Int, from history: [String]) {
    let index = (historyIndex ?? history.count) + step
    guard index >= 0 else { return }
    replaceText(with: history[ifPresent: index] ?? "")
    historyIndex = index < history.count ? index : nil
  }

  // MARK: Completion

  /// The text after the last space.
  private var partialWord: Substring {
    text.split(separator: " ", omittingEmptySubsequences: false).last ?? ""
  }

  /// Returns the possible completions of the last word, according to the parsers.
  func completions(in play: PlayScreen) -> [String] {
    // In `replay a as b with ...`, the text after `with` is a command itself.
    if text.hasPrefix("replay "), let separator = text.firstRange(of: " with ") {
      return Prompt(String(text[separator.upperBound...])).completions(in: play)
    }
    let prefix = String(text.dropLast(partialWord.count))
    let continuations =
      play.commandText.continuations(after: prefix) + CommandParser.continuations(after: prefix)
    var seenWords: Set<String> = []
    return continuations.flatMap { Self.words(for: $0, after: prefix, in: play) }
      .filter { $0.hasPrefix(partialWord) && $0 != partialWord && seenWords.insert($0).inserted }
  }

  private static func words(for continuation: Continuation, after prefix: String, in play: PlayScreen)
    -> [String]
  {
    switch continuation {
    case .word(let word): [word]
    case .endpoint: play.roster.names
    case .messageInFlight: play.world.inFlightMessages.map { play.commandText.print($0.name) }
    case .operation:
      OrderChecker(play.world).operations.indices.map(OrderClaim.letter).filter { letter in
        !prefix.split(separator: " ").contains { $0 == letter }
      }
    case .parameter: play.controller.parameters.map(\.name)
    case .run: play.controller.runNames
    case .goal: play.lesson?.goalIDs ?? []
    case .table: play.world.schema.tables.map(\.name)
    case .panel: play.workspace.tabOrder(in: play.context).map(\.rawValue)
    }
  }

  /// Extends the last word to the candidates' common prefix. If that adds nothing, it uses the first
  /// candidate.
  private mutating func complete(in play: PlayScreen) {
    let candidates = completions(in: play)
    guard let first = candidates.first else { return }
    let commonPrefix = candidates.reduce(first) { String(zip($0, $1).prefix { $0 == $1 }.map(\.0)) }
    let word = commonPrefix.count > partialWord.count ? commonPrefix : first
    replaceText(with: text.dropLast(partialWord.count) + word + (candidates.count == 1 ? " " : ""))
  }

  // MARK: Drawing

  func pane(in play: PlayScreen, theme: Theme) -> PromptPane {
    let problem = error.map { PromptPane.Problem(at: $0.column - 1, $0.message) }
    var pane = PromptPane(text, cursor: cursor, problem: problem, theme: theme)
    if source == .pasted(line: text) {
      // Show what the previous line did, and the lines still to come.
      let queuedLines = play.promptHistory.pastedLines
      pane.completions =
        [PromptPane.Completion("", play.status)] + queuedLines.map { PromptPane.Completion("then", $0) }
      pane.keyHints = [
        "Enter runs it",
        queuedLines.isEmpty ? "Esc discards it" : "Esc discards all \(queuedLines.count + 1)",
      ]
      return pane
    }
    pane.completions = visibleCompletions(in: play)
    if pane.completions.isEmpty,
      let parameter = play.world.parameters.first(where: { text.hasPrefix("set \($0.name) ") })
    {
      pane.completions = [PromptPane.Completion(parameter.rangeText, parameter.summary)]
      pane.keyHints = ["Type a value", "Esc closes"]
    }
    return pane
  }

  private func visibleCompletions(in play: PlayScreen) -> [PromptPane.Completion] {
    // A node can't know which messages are in flight.
    let commandName = text.split(separator: " ").first ?? ""
    if play.controller.audience != .everyone, CommandParser.Target(commandName: commandName) == .message {
      return []
    }
    return completions(in: play).prefix(Self.maxVisibleCompletions).map { word in
      PromptPane.Completion(word, text.contains(" ") ? "" : Self.summary(ofCommand: word))
    }
  }

  private static func summary(ofCommand name: String) -> String {
    let binding = CommandTable.bindings.first { $0.example.prefix { $0 != " " } == name }
    return binding.map { "\($0.help): \($0.example)" } ?? ""
  }
}
