import Stage
import TUI

/// The row of key caps at the bottom of the screen. Keys that don't fit are left out, starting at the end.
package struct FooterBar: Pane {
  package var items: [KeyHint]

  /// The number of trailing items, typically just help, that are always visible at the right edge.
  package var pinnedCount: Int

  package var theme: Theme

  package init(items: [KeyHint], pinnedCount: Int = 0, theme: Theme) {
    self.items = items
    self.pinnedCount = min(pinnedCount, items.count)
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      for group in groups(in: rect) { group.keys.draw(on: &canvas, at: Point(group.x, rect.y), theme: theme) }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Returns the keys on the left and the pinned ones on the right, each with its first column.
  private func groups(in rect: Rect) -> [(keys: KeyCaps, x: Int)] {
    let pinned = KeyCaps(items.suffix(pinnedCount), width: rect.width - 2)
    let reservedWidth = pinned.items.isEmpty ? 0 : pinned.width + 2
    let leading = KeyCaps(items.dropLast(pinnedCount), width: rect.width - 2 - reservedWidth)
    return [(leading, rect.x + 1), (pinned, rect.maxX - 1 - pinned.width)]
  }
}
