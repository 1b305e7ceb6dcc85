import Checkers
import Documents
import Engine
import Export
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// The palette, which lists what can be done and takes typed commands, with history and completion.
struct Prompt: Dialog {
  enum Action: Sendable {
    case run(any UserCommand)
    /// Does what one of the screen's keys does.
    case press(KeyBinding<Void>)
    /// Parses and runs a command line.
    case submit(String)
    /// Replaces the text, and leaves the palette open.
    case type(String)
  }

  typealias Entry = CommandPalette<Action>.Entry

  @Boxed var palette: CommandPalette<Action>
  /// The index of the history entry that's showing; nil for a new line.
  private var historyIndex: Int?
  /// The terms that it was opened to define.
  private(set) var definedTerms: [Glossary.Entry] = []
  /// The search that the text is waiting for, while the course is still being indexed.
  private var awaitedPassages: PassageLookup?
  /// Whether a lone letter means the key that's listed. After a colon, it's a command, as in vim's `:x`.
  private var isHelp = false

  private static let questionWords: Set<Substring> = [
    "are", "can", "do", "does", "how", "is", "should", "what", "what's", "when", "where", "which", "who",
    "why",
  ]

  init(_ text: String = "", in context: some DialogContext) {
    let terms = context.terms
    let placeholder =
      if terms.isWithheld {
        "Type a command, or search the commands. A test has no glossary."
      } else if terms.passages == nil {
        "Type a command, or search the commands and the glossary"
      } else {
        "Type a command or a term, or ask the course a question"
      }
    palette = CommandPalette(
      context.paletteEntries, terms: { query in terms.entries(matching: query).map { terms.row(for: $0) } },
      placeholder: placeholder)
    replaceField(with: TextField(text), in: context)
  }

  init(openedBy key: Key, in context: some DialogContext) {
    self.init(in: context)
    isHelp = key == .character("?") || key == .f(1)
  }

  /// Opens on a list of terms, with the first one's definition. Typing searches as usual.
  init(defining uses: [TermUse], title: String, in context: some DialogContext) {
    self.init(in: context)
    let terms = context.terms
    palette.list(uses.map { terms.row(for: $0.entry, writtenAs: $0.form) }, title: title)
    definedTerms = uses.map(\.entry)
  }

  var style: DialogStyle { .floating }
  var statusText: StatusText? { nil }
  var typedText: String? { text }
  var isWorking: Bool { awaitedPassages != nil }
  var text: String { palette.field.text }
  private var line: String { CommandTable.resolvingAlias(text.split(separator: " ").joined(separator: " ")) }

  /// Returns the part of the screen that's above the footer.
  static func area(in size: Size) -> Rect { Rect(size).inset(bottom: 1) }

  func draw(on canvas: inout Canvas, in area: Rect, _ context: some DialogContext, theme: Theme) {
    palette.draw(on: &canvas, in: Self.area(in: canvas.size), theme: theme)
  }

  func plainForm(in play: PlayScreen, _ commands: SuggestedCommands) -> PlainForm {
    guard !definedTerms.isEmpty else { return .status("Type the whole command, starting with: \(text)") }
    return .text(
      definedTerms.map { entry in
        let command = play.terms.otherLesson(teaching: entry).map { " (\(commands.lesson($0.id)))" } ?? ""
        return "- \(entry.term): \(entry.definition) \(play.terms.source(of: entry))\(command)"
      })
  }

  mutating func poll(waiting timeout: Duration) {
    if let search = awaitedPassages?.search(within: timeout) { addPassages(from: search) }
  }

  // MARK: Input

  func footer(in context: some DialogContext) -> [KeyHint] {
    guard let row = palette.selectedRow, !row.definition.isEmpty else {
      return [("enter", "choose"), ("up down", "move"), ("tab", "complete"), ("esc", "close")]
    }
    let open: [KeyHint] =
      switch row.action {
      case nil: []
      case .run(is OpenPassageCommand): [("enter", "go there")]
      default: [("enter", "open that lesson")]
      }
    let move: [KeyHint] = palette.rows.count > 1 ? [("up down", "move")] : []
    return move + open + [("esc", "close")]
  }

  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    if key == .character(":") { isHelp = false }
    let before = (palette.field, palette.selectedIndex, palette.note)
    let intents = respond(to: key, in: context)
    // Enter points out any mistake, and a colon is already on the screen.
    let isAnswered = key == .enter || key == .character(":") || key == .character("/")
    if isAnswered || before != (palette.field, palette.selectedIndex, palette.note) {
      palette.advice = ""
    } else if key == .tab {
      palette.advice = "There's nothing to complete."
    } else {
      let isSideways = key == .left || key == .right
      palette.advice =
        isSideways ? KeyAdvice.atEdge : KeyAdvice.text(forScrolling: key, offering: footer(in: context))
    }
    return intents
  }

  private mutating func respond(to key: Key, in context: some DialogContext) -> [DialogIntent] {
    switch key {
    case .tab: complete(in: context)
    case .up where historyIndex != nil || text.isEmpty && palette.selectedIndex == nil:
      recallHistory(step: -1, in: context)
    case .down where historyIndex != nil: recallHistory(step: 1, in: context)
    case .enter where isWorking && isQuestion: break
    case .enter where palette.rows.isEmpty && context.terms.withholdsPassages && isAsking(in: context): break
    case .enter where palette.rows.isEmpty || palette.error != nil: return submit(line, in: context)
    case .enter where palette.selectedIndex == nil && !line.isEmpty: return submit(line, in: context)
    default:
      let oldText = text
      switch palette.handle(key, in: Self.area(in: context.size)) {
      case .canceled: return [.close, .discardPastedLines]
      case .chosen(.run(let command)): return [.closeAll, .run(command)]
      case .chosen(.press(let binding)): return [.closeAll, .press(binding)]
      case .chosen(.submit(let line)): return submit(CommandTable.resolvingAlias(line), in: context)
      case .chosen(.type(let text)): replaceField(with: TextField(text), in: context)
      case nil: if text != oldText { textDidChange(in: context) }
      }
    }
    return []
  }

  /// Runs a line if it parses. Otherwise the palette stays open and points at the error.
  private mutating func submit(_ line: String, in context: some DialogContext) -> [DialogIntent] {
    // The palette is the help, so it only has to list everything, or look up the topic.
    if line.prefix(while: { $0 != " " }) == HelpCommand.name {
      replaceField(with: TextField(HelpCommand.freeText(in: line) ?? ""), in: context)
      return []
    }
    do {
      return [.closeAll, .addToHistory(line), .run(try context.parse(typed: line))]
    } catch {
      // The error's column refers to the line with the selection filled in, so show that line.
      let fullLine = context.insertingSelection(into: line)
      if !text.hasPrefix(fullLine) { replaceField(with: TextField(fullLine), in: context) }
      palette.error = addingKeyboardAdvice(to: error)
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

  mutating func replaceField(with field: TextField, in context: some DialogContext) {
    guard field.text != text else { return }
    palette.field = field
    textDidChange(in: context)
  }

  /// Moves through the history. Moving past the newest entry clears the line.
  private mutating func recallHistory(step: Int, in context: some DialogContext) {
    let history = context.promptHistory.lines
    let index = (historyIndex ?? history.count) + step
    guard index >= 0 else {
      palette.note = "There's no earlier command."
      return
    }
    replaceField(with: TextField(history[ifPresent: index] ?? ""), in: context)
    historyIndex = index < history.count ? index : nil
  }

  private mutating func textDidChange(in context: some DialogContext) {
    historyIndex = nil
    awaitedPassages = nil
    if isHelp, text.count == 1, palette.rows.contains(where: { $0.key == text }) {
      let rows = palette.rows
      palette.rows = rows.filter { $0.key == text } + rows.filter { $0.key != text }
      return
    }
    if context.terms.withholdsPassages {
      if !isAsking(in: context) { listCommand(in: context) }
      if palette.rows.isEmpty { palette.note = PassageLookup.withheldNotice }
      return
    }
    guard let passages = context.terms.passages, (try? context.parse(typed: line)) == nil else {
      return listCommand(in: context)
    }
    // "why do leases expire" starts with a command's name, but shouldn't be treated as that command.
    if !isQuestion { listCommand(in: context) }
    let listsCommands = palette.rows.contains { $0.definition.isEmpty }
    guard isQuestion || !listsCommands else { return }
    if let search = passages.search() { return addPassages(from: search) }
    awaitedPassages = passages
    palette.note = PassageLookup.waitingNotice
  }

  /// Returns whether the text is a question for the course, and not a command that reads like one.
  func isAsking(in context: some DialogContext) -> Bool {
    isQuestion && (try? context.parse(typed: line)) == nil
  }

  private var isQuestion: Bool {
    if TextIndex.comparedSides(of: line) != nil { return true }
    let words = line.lowercased().split(separator: " ")
    return line.hasSuffix("?") || (words.count > 2 && Self.questionWords.contains(words[0]))
  }

  /// Lists the closest passages, after whatever matches by name.
  private mutating func addPassages(from search: CourseSearch) {
    awaitedPassages = nil
    if isQuestion { palette.isTall = true }
    let answer = search.answer(line)
    palette.soughtWords = answer.words
    let listed = palette.rows.compactMap(\.definition.first)
    let rows = answer.passages.filter { !listed.contains($0.text) }.map { passage in
      let text = passage.text.withoutMarkup
      var row = Entry(passage.title, detail: text, action: .run(OpenPassageCommand(passage: passage)))
      row.definition = [answer.notice].compactMap(\.self) + [text, "(\(passage.context))"]
      return row
    }
    palette.note = palette.rows.isEmpty ? answer.notice : nil
    guard palette.rows.isEmpty, !rows.isEmpty else {
      palette.rows += rows
      return
    }
    // Anything but a question may be a mistyped command, and then Enter should point out the mistake.
    palette.list(rows, title: CourseSearch.heading, selecting: isQuestion ? 0 : nil)
  }

  /// If the text is a command, lists it first, so that Enter never runs something that only resembles it.
  private mutating func listCommand(in context: some DialogContext) {
    let name = String(line.prefix { $0 != " " })
    guard context.commandNames.contains(name) else { return }
    let command = try? context.parse(typed: line)
    let terms = command is FindCommand ? [] : palette.rows.filter { !$0.definition.isEmpty }
    let completions = text.contains(" ") ? completionRows(in: context) : []
    // "clock" is a search so far, and "clock skew" is a term.
    if command == nil, !text.contains(" ") || completions.isEmpty && !terms.isEmpty { return }
    let refusal = command.flatMap { context.refusal(of: $0) }
    let example = CommandTable.bindings.first { $0.command.hasPrefix(name + " ") }?.command
    let advice = completions.isEmpty ? example.map { "such as :\($0)" } : "keep typing, or choose below"
    let fullLine = ":" + context.insertingSelection(into: line)
    let summary = palette.rows.first { $0.detail == fullLine }?.title ?? "run this command"
    let detail: String? = if command == nil { advice } else if refusal == nil { summary } else { nil }
    let others = text.contains(" ") ? completions + terms : palette.rows.filter { $0.detail != fullLine }
    palette.rows = [Entry(fullLine, detail: detail ?? "", action: .submit(line))] + others
    let setting = context.shownRun?.world.parameters.first { text.contains("set \($0.name) ") }
    palette.note =
      refusal?.message(for: name).onScreen
      ?? setting.map { "\($0.summary.capitalizedFirst) (\($0.rangeText))" }
  }

  // MARK: Completion

  /// The text after the last space.
  private var partialWord: Substring {
    text.split(separator: " ", omittingEmptySubsequences: false).last ?? ""
  }

  /// Returns the possible completions of the last word, according to the parsers.
  func completions(in context: some DialogContext) -> [String] {
    var prefix = String(text.dropLast(partialWord.count))
    // In `replay a as b with ...`, the text after `with` is a command itself.
    if prefix.hasPrefix("replay "), let separator = prefix.firstRange(of: " with ") {
      prefix = String(prefix[separator.upperBound...])
    }
    let continuations =
      (context.shownRun?.commandText.continuations(after: prefix) ?? [])
      + CommandParser.continuations(after: String(text.dropLast(partialWord.count)))
    return continuations.flatMap { Self.words(for: $0, after: prefix, in: context.shownRun) }
      .filter { !prefix.isEmpty || context.shownRun != nil || context.commandNames.contains($0) }
      .filter { context.shownRun?.course.unavailableWords.contains($0) != true }
      .filter { $0.hasPrefix(partialWord) && $0 != partialWord }.uniqued()
  }

  private func completionRows(in context: some DialogContext) -> [Entry] {
    let settings = context.shownRun?.world.parameters ?? []
    return completions(in: context).map { word in
      let summary = settings.first { $0.name == word }?.summary
      return Entry(word, detail: summary ?? "", action: .type("\(text.dropLast(partialWord.count))\(word) "))
    }
  }

  private static func words(for continuation: Continuation, after prefix: String, in play: PlayScreen?)
    -> [String]
  {
    guard let play else { return if case .word(let word) = continuation { [word] } else { [] } }
    return switch continuation {
    case .word(let word): [word]
    case .endpoint: play.roster.names
    case .messageInFlight: play.visibleWorld.inFlightMessages.map { play.commandText.print($0.name) }
    case .operation:
      OrderChecker(play.world).operations.indices.map(OrderClaim.letter).filter { letter in
        !prefix.split(separator: " ").contains { $0 == letter }
      }
    case .parameter:
      play.world.parameters.map(\.name).filter { play.lesson?.page.activity?.permitsSetting($0) != false }
    case .run: play.session.runNames
    case .table: play.world.schema.tables.map(\.name)
    case .panel: play.workspace.focusablePanels(in: play.context).map(\.rawValue)
    }
  }

  /// Takes the selected completion, or extends the last word to the candidates' common prefix. If that adds
  /// nothing, it uses the first candidate.
  private mutating func complete(in context: some DialogContext) {
    if let index = palette.selectedIndex, index > 0, case .type(let text) = palette.rows[index].action {
      return replaceField(with: TextField(text), in: context)
    }
    let candidates = completions(in: context)
    guard let first = candidates.first else { return }
    let commonPrefix = candidates.reduce(first) { String(zip($0, $1).prefix { $0 == $1 }.map(\.0)) }
    let word = commonPrefix.count > partialWord.count ? commonPrefix : first
    let ending = candidates.count == 1 ? " " : ""
    replaceField(with: TextField("\(text.dropLast(partialWord.count))\(word)\(ending)"), in: context)
  }
}
