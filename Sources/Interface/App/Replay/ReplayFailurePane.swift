import Panels
import Stage
import TUI

/// Says why an attempt can't be played, in place of its picture.
struct ReplayFailurePane: Pane {
  let failure: ReplayError
  let theme: Theme

  func draw(on canvas: inout Canvas, in rect: Rect) {
    let box = rect.centered(Size(60, 6))
    var text = TextRows(width: box.width, theme: theme)
    text.add(failure.message(offeringRerun: "Press Enter"), style: theme.style(.waiting))
    text.draw(on: &canvas, in: box)
  }
}
