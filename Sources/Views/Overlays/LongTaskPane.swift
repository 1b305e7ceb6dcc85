import TUI

/// How far a long piece of work is: a bar, what is done, and the key that stops it.
package struct LongTaskPane: Pane {
  package var title: String
  /// 0 to 1; nil where nobody can tell.
  package var share: Double?
  package var detail: String
  package var theme: Theme

  package init(_ title: String, share: Double?, detail: String, theme: Theme) {
    self.title = title
    self.share = share.map { min(1, max(0, $0)) }
    self.detail = detail
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.clipped(to: rect) { canvas in
      let box = rect.centred(Size(60, 6))
      let frame = theme.dialog(title, right: share.map { "\(Int($0 * 100)) %" } ?? "", note: "Esc stops")
      let inside = frame.draw(on: &canvas, in: box, glyphs: theme.glyphs)
      let room = Rect(x: inside.x + 2, y: inside.y, width: inside.width - 4, height: inside.height)
      canvas.clipped(to: room) { canvas in
        let y = room.y + (room.height >= 4 ? 1 : 0)
        if let share {
          canvas.write(bar(share, width: room.width), at: Point(room.x, y), style: theme.style(.good))
        }
        canvas.write([Span(detail)], at: Point(room.x, y + 1), width: room.width)
      }
      theme.settle(&canvas, in: box)
    }
  }
}
