import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// The help dialog: the list of keys, the system model ("The machine"), or the searchable palette of all
/// commands.
struct Help: Sendable {
  private static let rowsPerPage = 10

  private(set) var page: HelpPane.Page
  var filter = ""
  private var selectedIndex = 0

  init(_ page: HelpPane.Page) { self.page = page }

  // MARK: Keys

  var footer: [Footer.Item] {
    if page == .machine { return [("tab", "the keys"), ("esc", "close")] }
    let listKeys = [("enter", "run it"), ("up down", "move"), ("pgup pgdn", "page"), ("a-z", "find")]
    return listKeys + (page == .keys ? [("tab", "the machine")] : []) + [("esc", "close")]
  }

  mutating func handle(_ key: Key, in play: PlayScreen) -> [OverlayIntent] {
    let entries = entries(in: play)
    switch key {
    case .escape: return [.close]
    case .backspace where filter.isEmpty: return [.close]
    case .enter:
      guard let binding = entries[ifPresent: selectedIndex] else { return [.close] }
      return [.close, .activate(binding)]
    case .up: selectedIndex -= 1
    case .down: selectedIndex += 1
    case .pageUp: selectedIndex -= Self.rowsPerPage
    case .pageDown: selectedIndex += Self.rowsPerPage
    case .home: selectedIndex = 0
    case .end: selectedIndex = entries.count - 1
    case .control("p"): self = Help(.palette)
    case .tab where page != .palette: page = page == .keys ? .machine : .keys
    // People type a slash out of habit to start a search, but any typing already searches here.
    case .character("/") where filter.isEmpty && page != .palette: break
    case .character(let scalar):
      if page == .machine { page = .keys }
      filter.append(Character(scalar))
      selectedIndex = 0
    case .backspace:
      filter.removeLast()
      selectedIndex = 0
    default: break
    }
    selectedIndex = selectedIndex.clamped(toLast: entries.count - 1)
    return []
  }

  // MARK: Entries

  private func entries(in play: PlayScreen) -> [KeyBinding] {
    switch page {
    case .machine: []
    case .keys: matchingKeys(focus: play.workspace.focus) + matchingTerms(adding: play.ownTerms)
    case .palette: paletteEntries(in: play)
    }
  }

  /// Returns the bindings that match the filter: the focused panel's keys, the global keys, other panels'
  /// keys, and then commands without a key.
  private func matchingKeys(focus: PanelID) -> [KeyBinding] {
    func section(of binding: KeyBinding) -> Int {
      if let panel = binding.panel { return panel == focus ? 0 : 2 }
      return binding.keys.isEmpty ? 3 : 1
    }
    let query = filter.lowercased()
    let matches = CommandTable.bindings.filter { binding in
      query.isEmpty || binding.help.lowercased().contains(query) || binding.example.contains(query)
        || binding.keys.contains { $0.description == filter }
    }
    return matches.sorted { section(of: $0) < section(of: $1) }
  }

  private func matchingTerms(adding ownTerms: [Glossary.Entry]) -> [KeyBinding] {
    let entries = filter.isEmpty ? Glossary.all + ownTerms : Glossary.entries(for: filter, adding: ownTerms)
    return entries.map(DefineTermCommand.init).map { KeyBinding("", $0.definition, $0) }
  }

  /// Returns every binding, setting and node that matches the filter, best match first.
  private func paletteEntries(in play: PlayScreen) -> [KeyBinding] {
    let nodes = play.roster.names.map(SelectCommand.named).map { KeyBinding.keyless($0.text, $0) }
    let all = CommandTable.bindings + play.world.parameters.flatMap(Self.bindings) + nodes
    let matches = all.compactMap { binding -> (binding: KeyBinding, score: Int)? in
      let scores = [binding.help, binding.example].compactMap { FuzzyMatch.score(filter, in: $0) }
      return scores.max().map { (binding, $0) }
    }
    return matches.sorted { $0.score > $1.score }.map(\.binding)
  }

  private static func bindings(for parameter: ParameterSchema) -> [KeyBinding] {
    let help = "setting: \(parameter.summary)"
    let prefix = "set \(parameter.name) "
    guard !parameter.choices.isEmpty else { return [.prompt(prefix, help, example: prefix)] }
    return parameter.choices.map {
      KeyBinding("", help, example: prefix + $0.text, SubmitCommand($0.setting))
    }
  }

  // MARK: Drawing

  func pane(in play: PlayScreen, theme: Theme) -> HelpPane {
    HelpPane(rows(in: play), filter: filter, selectedIndex: selectedIndex, page: page, theme: theme)
  }

  /// Returns the rows to draw. In the unfiltered list of keys, the first row of each section has a heading.
  func rows(in play: PlayScreen) -> [HelpPane.Row] {
    let hasHeadings = page == .keys && filter.isEmpty
    var previousHeading: String?
    return entries(in: play).map { binding in
      let command = binding.command(play)
      let exactLine = command?.line(in: play)
      let line = exactLine ?? binding.tailoredExample(play) ?? binding.example
      var row = HelpPane.Row(
        binding.keys.map(\.description).joined(separator: " "), binding.tailoredHelp(play) ?? binding.help,
        command: line, isExample: exactLine == nil && !line.isEmpty,
        refusal: binding.refusal(in: play)?.reason)
      let term = command as? DefineTermCommand
      row.teachingLesson = term?.entry.lesson
      let heading =
        term == nil ? Self.heading(of: binding, focus: play.workspace.focus) : "Terms on the screen"
      if hasHeadings, heading != previousHeading { row.heading = heading }
      previousHeading = heading
      return row
    }
  }

  private static func heading(of binding: KeyBinding, focus: PanelID) -> String {
    if let panel = binding.panel {
      return panel == focus ? "In this panel" : "In the \(panel.rawValue) panel"
    }
    return binding.keys.isEmpty ? "Commands without a key" : binding.topic
  }
}
