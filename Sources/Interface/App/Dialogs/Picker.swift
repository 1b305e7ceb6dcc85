import Engine
import Panels
import Stage
import TUI

/// A short list of commands to choose from.
struct Picker: Dialog {
  struct Row: Sendable {
    let title: String
    var detail: String = ""
    var command: (any UserCommand)?
    /// What the status line says while this row is selected, instead of the picker's hint.
    var summary: String?
    /// The list that it leads to, instead of running a command.
    var submenu: Picker?
  }

  static let footer: [KeyHint] = [("enter", "choose"), ("up down", "move"), ("esc", "cancel")]

  let title: String
  let rows: [Row]
  var selectedIndex: Int = 0
  /// What Enter does, for the status line.
  var hint: StatusText = ""
  /// The answer to the last key, if that did nothing.
  var advice: String = ""
  /// Whether plain mode has read it out, and is waiting for a number.
  var isListed: Bool = false

  var statusText: StatusText? {
    rows[ifPresent: selectedIndex]?.summary.map { StatusText($0.capitalizedFirst) } ?? hint
  }

  func footer(in context: some DialogContext) -> [KeyHint] { Self.footer }
  func plainForm(in play: PlayScreen, _ commands: SuggestedCommands) -> PlainForm { .choice(self) }

  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    if key == .escape || key == .character("q") { return [.close] }
    let clicked: Int? = key.click.flatMap { pane(theme: Theme()).row(at: $0, in: Rect(context.size)) }
    guard let index = clicked ?? (key == .enter ? selectedIndex : key.digit.map { $0 - 1 }),
      let row = rows[ifPresent: index]
    else {
      move(with: key)
      return []
    }
    selectedIndex = index
    advice = ""
    return row.submenu.map { [.open($0)] } ?? row.command.map { [.close, .run($0)] } ?? []
  }

  private mutating func move(with key: Key) {
    let previous: Int = selectedIndex
    switch key.resolvingVimKeys {
    case .up: selectedIndex -= 1
    case .down: selectedIndex += 1
    case .tab, .backTab: selectedIndex = rows.indices.cycle(from: previous, by: key == .tab ? 1 : -1) ?? 0
    case .pageUp, .home: selectedIndex = 0
    case .pageDown, .end: selectedIndex = rows.count - 1
    default: break
    }
    selectedIndex = selectedIndex.clamped(toLast: rows.count - 1)
    advice = selectedIndex == previous ? KeyAdvice.text(forScrolling: key, offering: Self.footer) : ""
  }

  func draw(on canvas: inout Canvas, in area: Rect, _ context: some DialogContext, theme: Theme) {
    pane(theme: theme).draw(on: &canvas, in: Rect(canvas.size))
  }

  func pane(theme: Theme) -> PickerPane {
    PickerPane(
      title, rows.map { PickerPane.Row($0.title, $0.detail) }, selectedIndex: selectedIndex, advice: advice,
      theme: theme)
  }
}
