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
struct ScreenCommands: DialogContext {
  let screen: any Screen
  let size: Size
  let terms: TermLookup

  var dialogArea: Rect { Rect(size).inset(bottom: 1) }
  var status: String { screen.status }
  var promptHistory: PromptHistory { screen.dialogs.history }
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

extension Screen {
  /// Gives a key to a dialog, or opens one for it, or else lets the screen have it.
  mutating func receive(_ key: Key, on size: Size, terms: TermLookup) -> [Request] {
    guard !drawsOwnKeys else { return update(key, on: size) }
    var commands: ScreenCommands { ScreenCommands(screen: self, size: size, terms: terms) }
    guard let dialog = dialogs.top else {
      let keymap: Keymap<Void> = keys
      if let binding = keymap[key] { return asksToConfirm(binding) ? [] : update(key, on: size) }
      let opensPalette: Bool = key.opensPalette || key == .character("/") && !isEditingText
      guard key == .f(1) || keymap.offersHelp && opensPalette else { return update(key, on: size) }
      let palette: Prompt = Prompt(openedBy: key, in: commands)
      dialogs.present(palette)
      return []
    }
    let context: ScreenCommands = commands
    return dialogs.handle(key, in: context).flatMap { intent -> [Request] in
      switch intent {
      case .request(let request): return [request]
      case .press(let binding, let isConfirmed): return press(binding, isConfirmed: isConfirmed, on: size)
      case .run(let command):
        guard let refusal = context.refusal(of: command) else { return run(command, on: size) }
        statusText = refusal.message(for: dialog.typedText?.trimmed ?? "That")
      case .show(.status(let line)): statusText = line.fullText
      default: dialogs.carryOut(intent)
      }
      return []
    }
  }

  /// Opens a question, and returns true, if a key can't be undone.
  private mutating func asksToConfirm(_ binding: KeyBinding<Void>) -> Bool {
    guard binding.warning != nil, binding.refusal == nil else { return false }
    dialogs.present(AppQuestion(confirming: binding))
    return true
  }

  private mutating func press(_ binding: KeyBinding<Void>, isConfirmed: Bool, on size: Size) -> [Request] {
    guard let key = binding.key else { return choose(binding.label, on: size) }
    // Pending work goes on behind a dialog, so the key may mean something else by now.
    guard let current = keys[key], current.label == binding.label else { return [] }
    return !isConfirmed && asksToConfirm(current) ? [] : update(key, on: size)
  }

  private mutating func run(_ command: any UserCommand, on size: Size) -> [Request] {
    if let command = command as? OpenPassageCommand { return [.openPassage(command.passage)] }
    // Quitting forfeits a test just as leaving does, so it gets the same warning.
    if command is QuitCommand {
      return keys[.character("q")].map { asksToConfirm($0) } == true ? [] : [.quit]
    }
    guard var receiver = self as? any CommandScreen else {
      return (command as? PreferenceCommand).map { apply($0.setting) } ?? []
    }
    defer { self = receiver as? Self ?? self }
    return receiver.perform(command: command, on: size)
  }

  /// Confirms a preference, and returns the request that changes it.
  mutating func apply(_ setting: Setting) -> [Request] {
    status = setting.confirmation
    return [.set(setting)]
  }
}
