import Engine
import Lessons
import Panels
import TUI

/// What a dialog may know about the screen under it.
protocol DialogContext {
  var size: Size { get }
  /// The part of the screen that's above its bars.
  var dialogArea: Rect { get }
  var status: String { get }
  var terms: TermLookup { get }
  var promptHistory: PromptHistory { get }
  var paletteEntries: [Prompt.Entry] { get }
  /// The words that start a command. Any other text is a search.
  var commandNames: [String] { get }
  /// The run whose nodes and settings a command can name, if there is one.
  var shownRun: PlayScreen? { get }

  /// Returns why a command can't be used here, or nil if it can.
  func refusal(of command: any UserCommand) -> Refusal?
}

extension DialogContext {
  /// Parses a typed line. The column of an error refers to `insertingSelection(into: line)`.
  func parse(typed line: String) throws(Diagnostic) -> any UserCommand {
    if let shownRun { return try CommandParser(shownRun, isTyped: true).parse(line) }
    if let command = try CommandParser.parseNamed(line) { return command }
    var reader = try TokenReader(line)
    if reader.take(word: PreferenceCommand.name) { _ = try reader.choice(of: Setting.names) }
    throw Diagnostic(line: 1, column: 1, "nothing on this screen matches \(quotedForMessage(line))")
  }

  func insertingSelection(into line: String) -> String {
    shownRun.map { CommandParser($0).insertingSelection(into: line) } ?? line
  }
}

extension PlayScreen: DialogContext {
  var dialogArea: Rect { Rect(Size(size.width, layout.barsBottom ?? 0)) }
  var promptHistory: PromptHistory { dialogs.history }
  var paletteEntries: [Prompt.Entry] {
    var uncovered: PlayScreen = self
    uncovered.dialogs = DialogStack()
    return PaletteContents(play: uncovered).entries
  }
  var commandNames: [String] { CommandText.commandNames + CommandTable.names }
  var shownRun: PlayScreen? { self }
  var terms: TermLookup { course.glossary.applied(to: self) }

  func refusal(of command: any UserCommand) -> Refusal? { PaletteContents(play: self).refusal(of: command) }
}
