import Engine
import Lessons
import Panels
import TUI

package typealias RunBinding = KeyBinding<RunAction>

/// What a key does during a run: a command, which may depend on the state of the run.
package struct RunAction: Sendable {
  /// They decide in which modes the key is disabled.
  var traits: CommandTraits
  /// Returns the command to run right now; nil if there's nothing to act on.
  let command: @Sendable (PlayScreen) -> (any UserCommand)?
  /// Returns a reason to disable the key that doesn't come from the mode, such as an empty selection.
  var requirement: @Sendable (PlayScreen) -> Refusal? = { _ in nil }
  /// The panel that must have focus; nil if the key works everywhere.
  var panel: PanelID?
  /// Whether the palette lists it from the start, although it has no key.
  var isSuggested = false
  /// The moves that it makes, or offers in a menu. It's empty if it opens an editor for a move, and nil if it
  /// has nothing to do with moves.
  var moves: [Move]?
  /// The start of a command, if all it does is type that into the palette.
  var promptText: String?
}

extension KeyBinding where Action == RunAction {
  /// Binds keys to a command that depends on the state of the run.
  ///
  /// - Parameters:
  ///   - example: A typical command line with the same effect.
  ///   - traits: The default is the example's traits.
  init(
    _ keys: String, _ label: String, example: String, traits: CommandTraits? = nil,
    command: @escaping @Sendable (PlayScreen) -> (any UserCommand)?
  ) {
    let traits = traits ?? (try? CommandParser.parseNamed(example))?.traits ?? []
    self.init(keys, label, RunAction(traits: traits, command: command), command: example)
  }

  /// Binds keys to a fixed command. The example defaults to the command's own text.
  init(_ keys: String, _ label: String, example: String? = nil, _ command: some UserCommand) {
    let example = example ?? (command as? any NamedCommand)?.text ?? ""
    self.init(keys, label, example: example, traits: command.traits) { _ in command }
  }

  /// Returns an entry without a key, which opens the prompt with `prefix` already typed.
  static func prompt(_ prefix: String, _ label: String, example: String) -> Self {
    Self("", label, example: example) { _ in OpenPromptCommand(text: prefix) }
      .modifyingAction { $0.promptText = prefix }
  }

  /// Returns an entry without a key, which runs a command.
  static func keyless(_ label: String, _ command: some NamedCommand) -> Self { Self("", label, command) }

  var traits: CommandTraits { action?.traits ?? [] }
  package var panel: PanelID? { action?.panel }

  /// Whether its example changes the simulation, as opposed to the view or the playhead.
  var isSimulationCommand: Bool {
    Command.Kind(rawValue: String(command.prefix { $0 != " " })) != nil
      && (try? CommandParser.parseNamed(command)) == nil
  }

  /// Returns the binding with the reason that it's disabled in this run, if there is one.
  func resolved(in play: PlayScreen) -> Self {
    modified { $0.refusal = play.controller.refusal(traits: traits) ?? action?.requirement(play) }
  }

  // MARK: Modifiers

  /// Sets an additional reason to disable the binding. It's only checked if the mode allows the command.
  func refused(_ requirement: @escaping @Sendable (PlayScreen) -> Refusal?) -> Self {
    modifyingAction { $0.requirement = requirement }
  }

  func adding(_ traits: CommandTraits) -> Self { modifyingAction { $0.traits.formUnion(traits) } }

  func suggested() -> Self { modifyingAction { $0.isSuggested = true } }

  func modifyingAction(_ change: (inout RunAction) -> Void) -> Self {
    map { action in
      var action = action
      change(&action)
      return action
    }
  }
}
