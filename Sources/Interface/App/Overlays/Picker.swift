import Engine
import Panels
import Stage
import TUI

/// A short list of commands to choose from.
struct Picker: NumberedList, Sendable {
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
  var hint: StatusText = ""
  var advice = ""

  var statusText: StatusText {
    rows[ifPresent: selectedIndex]?.summary.map { StatusText($0.capitalizedFirst) } ?? hint
  }

  mutating func handle(_ key: Key) -> [OverlayIntent] {
    if key == .escape || key == .character("q") { return [.close] }
    guard let index = choice(for: key, among: rows.count) else { return [] }
    return chooseRow(at: index)
  }

  /// Returns the intents that close the picker and run a row; none if the index is out of range.
  func chooseRow(at index: Int) -> [OverlayIntent] {
    guard let row = rows[ifPresent: index] else { return [] }
    return [.close, .run(row.command)]
  }

  func pane(theme: Theme) -> PickerPane {
    PickerPane(
      title, rows.map { PickerPane.Row($0.title, $0.detail) }, selectedIndex: selectedIndex, advice: advice,
      theme: theme)
  }
}
