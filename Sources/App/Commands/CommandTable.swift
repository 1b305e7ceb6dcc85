import Conditions
import TUI
import Views

/// A group of related commands, which share a file and a heading in the help.
struct CommandTopic: Sendable {
  let title: String
  let definitions: [any CommandDefinition.Type]

  init(_ title: String, _ definitions: [any CommandDefinition.Type]) {
    self.title = title
    self.definitions = definitions
  }
}

/// The index of all commands and bindings. Keys, the parser, the footer and the help are derived from it.
package enum CommandTable {
  static let topics: [CommandTopic] = [
    .time, .selection, .faults, .requests, .views, .runs, .lesson, .general,
  ]

  /// Every binding in help order: the global keys, each panel's entries, and then the commands without a key.
  package static let bindings: [Binding] = {
    let all = topics.flatMap { topic in
      topic.definitions.flatMap { $0.bindings }.map { $0.modified { $0.topic = topic.title } }
    }
    let keyless = all.filter(\.keys.isEmpty).sorted { keylessRank(of: $0) < keylessRank(of: $1) }
    return all.filter { !$0.keys.isEmpty } + PanelInfo.all.flatMap(PanelBindings.all) + keyless
  }()

  /// The first words of the commands that don't go to the simulation. `set` is left out, since it can.
  package static let names: [String] = {
    let verbs = ViewCommandName.allCases.map(\.rawValue).filter { namedCommands[$0] != nil }
    let others = namedCommands.keys.filter { ViewCommandName(rawValue: $0) == nil }.sorted()
    return (verbs + others).filter { $0 != PreferenceCommand.name }
  }()

  static let namedCommands: [String: any NamedCommand.Type] = {
    let types = topics.flatMap(\.definitions).compactMap { $0 as? any NamedCommand.Type }
    return Dictionary(uniqueKeysWithValues: types.map { ($0.name, $0) })
  }()

  /// Returns what a key does while a panel has focus. The panel's own keys take precedence.
  static func binding(for key: Key, in panel: PanelID?) -> Binding? {
    if let digit = key.digit, digit > 1 { return DigitCommand.binding(for: digit) }
    let candidates = bindingsByKey[key] ?? []
    return candidates.first { $0.panel == panel } ?? candidates.first { $0.panel == nil }
  }

  private static let bindingsByKey: [Key: [Binding]] = bindings.reduce(into: [:]) { index, binding in
    for key in binding.keys { index[key, default: []].append(binding) }
  }

  /// The order of the commands without a key, by how their examples start. Any others follow, by topic.
  private static let keylessOrder = [
    "restart", "thaw", "restore", "release", "isolate", "cut", "clog", "link", "corrupt", "deliver",
    "set scheduling", "fire", "crash", "label", "scale", "pause", "why", "save-", "note", "answer", "seek",
    "speed", "compare", "reset", "chaos",
  ]

  private static func keylessRank(of binding: Binding) -> Int {
    keylessOrder.firstIndex(where: binding.example.hasPrefix) ?? keylessOrder.count
  }
}
