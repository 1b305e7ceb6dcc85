import Engine
import Lessons
import Stage

extension CommandTopic {
  /// The prompt, the help, preferences, and quitting.
  static let general = CommandTopic(
    "General",
    [
      OpenPromptCommand.self, PaletteCommand.self, HelpCommand.self, CopyCommand.self,
      ToggleMouseCommand.self,
      CloseCommand.self, TerminalCommand.self, QuitCommand.self, PreferenceCommand.self,
    ])
}

/// Opens the prompt, optionally with the start of a command.
struct OpenPromptCommand: UserCommand {
  static let bindings = [
    KeyBinding(":", "command line with completion and history", label: "command", OpenPromptCommand(text: ""))
  ]

  let text: String
  var traits: CommandTraits { .worksWhileComparing }

  func run(in play: inout PlayScreen) -> CommandOutcome? { .present(.prompt(Prompt(text))) }
}

/// Opens the searchable list of all commands.
struct PaletteCommand: UserCommand {
  static let bindings = [KeyBinding("ctrl-p", "search all commands", PaletteCommand())]
  var traits: CommandTraits { .worksWhileComparing }

  func run(in play: inout PlayScreen) -> CommandOutcome? { .present(.help(Help(.palette))) }
}

/// Opens the list of keys.
struct HelpCommand: SimpleCommand {
  static let name = "help"
  static let bindings = [
    KeyBinding("? f1", "this help; Enter runs the selected row", label: "help", HelpCommand())
  ]
  var traits: CommandTraits { .worksWhileComparing }

  func run(in play: inout PlayScreen) -> CommandOutcome? { .present(.help(Help(.keys))) }
}

/// Shows a glossary entry in the status line.
struct DefineTermCommand: UserCommand {
  let entry: Glossary.Entry
  var definition: String { "\(entry.term): \(entry.definition)" }

  func run(in play: inout PlayScreen) -> CommandOutcome? { .message(definition) }
}

/// Copies the focused panel to the clipboard.
struct CopyCommand: SimpleCommand {
  static let name = "copy"
  static let bindings = [KeyBinding("Y", "copy the focused panel as text", CopyCommand())]

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    play.hasScreen ? .request(.copy(play.workspace.focus)) : nil
  }
}

/// Turns mouse input on or off.
struct ToggleMouseCommand: UserCommand {
  static let bindings = [
    KeyBinding(
      "f12", "mouse on / off (off: the terminal selects text)", example: "set mouse off", ToggleMouseCommand()
    )
  ]
  var traits: CommandTraits { .needsScreen }

  func run(in play: inout PlayScreen) -> CommandOutcome? { .request(.toggleMouse) }
}

/// Backs out of one thing, such as a comparison, a panel shown in place of the cluster, a node's view, the
/// zoom or a picked answer.
struct CloseCommand: UserCommand {
  static let bindings = [
    KeyBinding("esc", "close or cancel; never quits", CloseCommand(fallsBackToMenu: false)),
    KeyBinding(
      "q", "close whatever is open, or quit", label: "quit", example: "quit",
      CloseCommand(fallsBackToMenu: true)),
  ]

  /// Whether to return to the menu if there's nothing to close.
  let fallsBackToMenu: Bool
  var traits: CommandTraits { [.worksWhileComparing, .omittedFromPlainHelp] }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if play.controller.mode.isComparing { return CompareCommand.endComparison(in: &play.controller) }
    let focus = play.workspace.focus
    if play.send(.close, to: focus) != nil { return nil }
    if focus == play.workspace.stage, focus != .diagram,
      !play.workspace.status(of: focus, in: play.context).isPinned
    {
      play.apply(.closeView)
      return nil
    }
    if play.workspace.detail != nil, !play.workspace.isZoomed {
      play.workspace.detail = nil
      play.workspace.focus = play.context.homePanel
      return .message("")
    }
    if play.workspace.stage != play.workspace.lessonStage(in: play.context), play.workspace.stage != .diagram,
      focus == .diagram
    {
      play.apply(.closeView)
      return nil
    }
    if play.controller.audience != .everyone {
      play.controller.audience = .everyone
      return .message("Showing everything again.")
    }
    if play.workspace.isZoomed {
      play.workspace.isZoomed = false
      return nil
    }
    if let lesson = play.lesson, lesson.isQuestionOpen, lesson.selectedOption ?? lesson.confidence != nil {
      play.controller.mode.lesson?.clearSelection()
      return .message("Selection cleared.")
    }
    if fallsBackToMenu { return .request(.openMenu) }
    guard focus != play.context.homePanel else { return .message("Nothing to close. Press q to quit.") }
    play.workspace.focus = play.context.homePanel
    return .message("Focus is back on the diagram.\(play.lesson?.pendingQuestionReminder ?? "")")
  }
}

/// Repaints or suspends the terminal.
struct TerminalCommand: UserCommand {
  static let bindings = [
    KeyBinding("ctrl-l", "repaint the screen", TerminalCommand(request: .repaint)),
    KeyBinding("ctrl-z", "suspend", TerminalCommand(request: .suspend)),
  ]

  let request: Request
  var traits: CommandTraits { [.worksWhileComparing, .needsScreen] }

  func run(in play: inout PlayScreen) -> CommandOutcome? { .request(request) }
}

/// Quits the program.
struct QuitCommand: SimpleCommand {
  static let name = "quit"
  static let bindings = [
    KeyBinding("ctrl-c", "quit immediately", QuitCommand()).adding(.omittedFromPlainHelp)
  ]
  var traits: CommandTraits { .worksWhileComparing }

  func run(in play: inout PlayScreen) -> CommandOutcome? { .request(.quit) }
}

/// Changes one of netsplit's own settings. A `set` with any other name goes to the simulated system.
struct PreferenceCommand: NamedCommand {
  static let name = "set"
  static let bindings = [
    KeyBinding.prompt("set theme ", "colors: dark, light or mono", example: "set theme light"),
    KeyBinding.prompt("set glyphs ", "characters: braille, plain or ascii", example: "set glyphs ascii"),
    KeyBinding.prompt(
      "set stamps ", "space-time timestamps: none, lamport or vector", example: "set stamps vector"),
    KeyBinding.prompt("set motion ", "turn message animation on or off", example: "set motion off"),
    KeyBinding.prompt("set speed ", "default playback speed", example: "set speed 1/4"),
  ]

  let setting: Setting
  var arguments: String { setting.text }

  var traits: CommandTraits {
    // Glyphs also apply to what plain mode prints.
    if case .glyphs = setting { .worksWhileComparing } else { [.worksWhileComparing, .needsScreen] }
  }

  static func parse(_ reader: inout TokenReader) throws(Diagnostic) -> Self? {
    guard let name = reader.take(anyOf: Setting.names) else { return nil }
    return Self(setting: try Setting(name, &reader))
  }

  func run(in play: inout PlayScreen) -> CommandOutcome? {
    if case .speed(let speed) = setting { return SpeedCommand(speed: speed).run(in: &play) }
    if case .stamps(let kind) = setting { play.send(.timestampKindChanged(kind), to: .spaceTime) }
    return .request(.set(setting), confirmation: setting.confirmation)
  }
}
