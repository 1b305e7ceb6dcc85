import Engine
import Lessons
import Panels
import TUI

/// A screen that takes more of a run's commands than the preferences, which work everywhere.
protocol CommandScreen: Screen {
  /// The run whose nodes and settings a command can name, if there is one.
  var shownRun: PlayScreen? { get }

  func refusal(of command: any UserCommand) -> Refusal?
  /// Performs a command that it hasn't refused.
  mutating func perform(command: any UserCommand, on size: Size) -> [Request]
}

/// What the palette offers on any screen but a run: its keys, and the commands that work there.
struct ScreenCommands: PromptContext {
  let screen: any Screen
  let size: Size
  let terms: TermLookup
  let promptHistory: PromptHistory

  var shownRun: PlayScreen? { (screen as? any CommandScreen)?.shownRun }

  var commandNames: [String] {
    shownRun?.commandNames ?? [PreferenceCommand.name, HelpCommand.name, QuitCommand.name]
      + (screen is any CommandScreen ? CommandTable.names : [])
  }

  var paletteEntries: [Prompt.Entry] {
    let keys = screen.keys.paletteBindings.map {
      Prompt.Entry(key: $0.keys[0].description, $0.label.capitalizedFirst, action: .press($0))
    }
    let others = screen.keys.keylessBindings.map {
      Prompt.Entry($0.label, detail: $0.command, isSuggested: false, action: .press($0))
    }
    return keys + others + CommandTable.bindings.filter(\.keys.isEmpty).compactMap(entry)
  }

  private func entry(for binding: RunBinding) -> Prompt.Entry? {
    guard let example = try? CommandParser.parseNamed(binding.command), refusal(of: example) == nil,
      shownRun.flatMap({ binding.action?.requirement($0) }) == nil
    else { return nil }
    let prefix = binding.action?.promptText
    return Prompt.Entry(
      binding.label.capitalizedFirst, detail: ":" + (prefix.map { $0 + "…" } ?? binding.command),
      isSuggested: false, action: prefix.map(Prompt.Action.type) ?? .run(example))
  }

  func refusal(of command: any UserCommand) -> Refusal? {
    if command is HelpCommand || command is QuitCommand { return nil }
    if command is PreferenceCommand || command is OpenPassageCommand { return nil }
    guard let screen = screen as? any CommandScreen else { return .other("only works in a run") }
    return screen.refusal(of: command)
  }
}

/// What gets past the dialogs to the screen.
enum ScreenInput: Sendable {
  case key(Key)
  /// The label of an entry in the palette that has no key.
  case choice(String)
  /// A command from the palette, which hasn't been refused.
  case command(any UserCommand)
  /// What the export dialog has decided on. The app does that, and the screen has no part in it.
  case export(ExportJob)
  /// What a dialog asks of the app.
  case requests([Request])

  func deliver(to screen: inout any Screen, on size: Size) -> [Request] {
    switch self {
    case .key(let key): return screen.update(key, on: size)
    case .choice(let label): return screen.choose(label, on: size)
    case .export: return []
    case .requests(let requests): return requests
    case .command(let command as OpenPassageCommand): return [.openPassage(command.passage)]
    case .command(is QuitCommand): return [.quit]
    case .command(let command):
      if var receiver = screen as? any CommandScreen {
        defer { screen = receiver }
        return receiver.perform(command: command, on: size)
      }
      return (command as? PreferenceCommand).map { screen.apply($0.setting) } ?? []
    }
  }
}

extension Screen {
  /// Confirms a preference, and returns the request that changes it.
  mutating func apply(_ setting: Setting) -> [Request] {
    status = setting.confirmation
    return [.set(setting)]
  }
}
