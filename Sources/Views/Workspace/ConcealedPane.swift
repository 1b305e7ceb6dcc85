import TUI

/// The placeholder for a panel whose content no single node could know.
struct ConcealedPane: Pane {
  let title: String
  let theme: Theme
  let isFocused: Bool

  func draw(on canvas: inout Canvas, in rect: Rect) {
    guard !rect.isEmpty else { return }
    canvas.clipped(to: rect) { canvas in
      let inside = theme.frame(title, isFocused: isFocused).draw(on: &canvas, in: rect, glyphs: theme.glyphs)
      canvas.clipped(to: inside) { canvas in
        let message = Span("A node can't see this.", theme.style(.muted))
        canvas.write([message], at: Point(inside.x + 1, inside.y), width: inside.width - 2)
      }
      theme.settle(&canvas, in: rect)
    }
  }
}
