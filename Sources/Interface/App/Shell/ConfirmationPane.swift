import Engine
import Panels
import Stage
import TUI

/// Asks whether to go ahead with something that can't be undone.
struct ConfirmationPane: Pane {
  let binding: KeyBinding<Void>
  let theme: Theme

  private var title: String { binding.label.capitalizedFirst }

  private var buttons: ActionBar {
    ActionBar([.init("", [.init(.enter, title), .init(.escape, "Cancel")])], theme: theme)
  }

  private func layout(in rect: Rect) -> (box: Rect, text: TextRows, buttons: Rect) {
    var text = TextRows(width: min(50, rect.width - 6), theme: theme)
    text.add(binding.warning ?? "")
    let box = rect.centered(Size(text.width + 6, text.rows.count + 6))
    return (box, text, box.inset(left: 2, bottom: 1, right: 2).split(bottom: 2).1)
  }

  func draw(on canvas: inout Canvas, in rect: Rect) {
    let layout = layout(in: rect)
    let inside = theme.dialogFrame(title + "?").draw(on: &canvas, in: layout.box, glyphs: theme.glyphs)
    layout.text.draw(on: &canvas, in: inside.inset(top: 1, left: 2, bottom: 2))
    buttons.draw(on: &canvas, in: layout.buttons)
    theme.applyASCIIFallback(&canvas, in: layout.box)
  }
}
