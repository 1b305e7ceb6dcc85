import Engine
import Panels
import Stage
import TUI

/// A short list of commands to choose from.
struct Picker: Sendable {
  struct Row: Sendable {
    let title: String
    var detail: String
    let command: any UserCommand
    /// What the status line says while this row is selected, instead of the picker's hint.
    var summary: String?
  }

  static let footer: [KeyHint] = [("enter", "choose"), ("up down", "move"), ("esc", "cancel")]

  let title: String
  let rows: [Row]
  var selectedIndex = 0
  /// What Enter does, for the status line.
  var hint = ""

  var statusText: String { rows[ifPresent: selectedIndex]?.summary?.capitalizedFirst ?? hint }

  mutating func handle(_ key: Key) -> [OverlayIntent] {
    switch key.resolvingVimKeys {
    case .escape, .character("q"): return [.close]
    case .enter: return chooseRow(at: selectedIndex)
    case .up: moveSelection(by: -1)
    case .down: moveSelection(by: 1)
    case .pageUp, .home: selectedIndex = 0
    case .pageDown, .end: moveSelection(by: rows.count)
    default: if let digit = key.digit { return chooseRow(at: digit - 1) }
    }
    return []
  }

  /// Returns the intents that close the picker and run a row; none if the index is out of range.
  func chooseRow(at index: Int) -> [OverlayIntent] {
    guard let row = rows[ifPresent: index] else { return [] }
    return [.close, .run(row.command)]
  }

  private mutating func moveSelection(by step: Int) {
    selectedIndex = (selectedIndex + step).clamped(toLast: rows.count - 1)
  }

  func pane(theme: Theme) -> PickerPane {
    PickerPane(
      title, rows.map { PickerPane.Row($0.title, $0.detail) }, selectedIndex: selectedIndex, theme: theme)
  }
}
