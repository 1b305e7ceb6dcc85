import Conditions
import Panels
import TUI

/// A group of related commands, which share a file.
struct CommandTopic: Sendable {
  let definitions: [any CommandDefinition.Type]

  init(_ definitions: [any CommandDefinition.Type]) {
    self.definitions = definitions
  }
}

/// The index of a run's commands and their bindings, for `RunKeys`, the parser, the palette and the help.
package enum CommandTable {
  static let topics: [CommandTopic] = [
    .time, .selection, .faults, .requests, .views, .story, .runs, .lesson, .general,
  ]

  /// Every binding in help order: the global keys, each panel's entries, and then the commands without a key.
  /// The global keys and the keyless commands are each in topic order.
  package static let bindings: [RunBinding] = {
    let all = topics.flatMap(\.definitions).flatMap { $0.bindings }
    return all.filter { !$0.keys.isEmpty } + PanelInfo.all.flatMap(PanelBindings.all)
      + all.filter(\.keys.isEmpty)
  }()

  /// The names of the commands that the app handles itself. `set` is left out, because it's also a
  /// simulation command.
  package static let names: [String] = {
    let knownToLessons = ViewCommandName.allCases.map(\.rawValue).filter { namedCommands[$0] != nil }
    let others = namedCommands.keys.filter { ViewCommandName(rawValue: $0) == nil }.sorted()
    return (knownToLessons + others).filter { $0 != PreferenceCommand.name }
  }()

  static let namedCommands: [String: any NamedCommand.Type] = {
    let types = topics.flatMap(\.definitions).compactMap { $0 as? any NamedCommand.Type }
    return Dictionary(uniqueKeysWithValues: types.map { ($0.name, $0) })
  }()

  /// Returns the command that a line would mean in vim or a shell, or else the line itself.
  static func resolvingAlias(_ line: String) -> String {
    switch line.lowercased() {
    case "q", "q!", "qa", "qa!", "wq", "wq!", "x", "exit": QuitCommand.name
    case "h": HelpCommand.name
    default: line
    }
  }

  /// Returns the bindings that have a key while a panel has focus. The panel's own come first.
  static func keyedBindings(in panel: PanelID?) -> [RunBinding] {
    panelKeys.filter { $0.panel == panel } + globalKeys
  }

  static func binding(for key: Key, in panel: PanelID?) -> RunBinding? {
    keyedBindings(in: panel).first { $0.keys.contains(key) }
  }

  private static let panelKeys = bindings.filter { $0.key != nil && $0.panel != nil }
  private static let globalKeys =
    bindings.filter { $0.key != nil && $0.panel == nil } + (2...9).map(DigitCommand.binding)
}
