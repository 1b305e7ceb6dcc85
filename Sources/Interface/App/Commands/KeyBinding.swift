import Engine
import Panels
import TUI

/// Connects keys to a command, and describes that command in the palette.
///
/// A binding may have no keys, in which case it's only an entry in the palette.
package struct KeyBinding: Sendable {
  package let keys: [Key]
  /// The description that the palette shows.
  package let help: String
  /// A typical command line with the same effect; empty if there is none.
  package let example: String
  /// The panel that must have focus; nil if the keys work everywhere.
  package internal(set) var panel: PanelID?
  /// Whether the palette lists it from the start, although it has no key.
  private(set) var isSuggested = false

  private(set) var traits: CommandTraits
  /// Returns the command to run right now; nil if there's nothing to act on.
  let command: @Sendable (PlayScreen) -> (any UserCommand)?

  /// The simulation command that the example names.
  let simulationCommandName: String?
  /// Returns a reason to refuse the binding that doesn't come from the mode, such as an empty selection.
  private var requirement: @Sendable (PlayScreen) -> Refusal? = { _ in nil }

  /// Binds keys to a command that depends on the state of the run.
  ///
  /// - Parameters:
  ///   - keys: The names of the keys, separated by spaces.
  ///   - traits: The traits that decide when the binding is refused. The default is the example's traits.
  init(
    _ keys: String, _ help: String, example: String, traits: CommandTraits? = nil,
    command: @escaping @Sendable (PlayScreen) -> (any UserCommand)?
  ) {
    let exampleCommand = try? CommandParser.parseNamed(example)
    let firstWord = String(example.prefix { $0 != " " })
    self.keys = Key.list(keys)
    self.help = help
    self.example = example
    self.traits = traits ?? exampleCommand?.traits ?? []
    self.command = command
    simulationCommandName =
      exampleCommand == nil && CommandText.commandNames.contains(firstWord) ? firstWord : nil
  }

  /// Binds keys to a fixed command. The example defaults to the command's own text.
  init(
    _ keys: String, _ help: String, example: String? = nil, _ command: some UserCommand
  ) {
    let example = example ?? (command as? any NamedCommand)?.text ?? ""
    self.init(keys, help, example: example, traits: command.traits) { _ in command }
  }

  /// Returns an entry without a key, which opens the prompt with `prefix` already typed.
  static func prompt(_ prefix: String, _ help: String, example: String) -> KeyBinding {
    KeyBinding("", help, example: example) { _ in OpenPromptCommand(text: prefix) }
  }

  /// Returns an entry without a key, which runs a command.
  static func keyless(_ help: String, _ command: some NamedCommand) -> KeyBinding {
    KeyBinding("", help, command)
  }

  /// Returns why the binding can't be used right now, or nil if it can.
  func refusal(in play: PlayScreen) -> Refusal? {
    play.controller.refusal(traits: traits) ?? requirement(play)
  }

  // MARK: Modifiers

  /// Sets an additional reason to refuse the binding. It's only checked if the mode allows the command.
  func refused(_ requirement: @escaping @Sendable (PlayScreen) -> Refusal?) -> KeyBinding {
    modified { $0.requirement = requirement }
  }

  func adding(_ traits: CommandTraits) -> KeyBinding { modified { $0.traits.formUnion(traits) } }

  func suggested() -> KeyBinding { modified { $0.isSuggested = true } }

  func modified(_ change: (inout KeyBinding) -> Void) -> KeyBinding {
    var binding = self
    change(&binding)
    return binding
  }
}
