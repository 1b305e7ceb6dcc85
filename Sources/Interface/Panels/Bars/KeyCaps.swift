import Engine
import Stage
import TUI

/// The names of some keys, in the form that `Key.list` reads, and what they do.
package typealias KeyHint = (key: String, label: String)

/// A row of keys, each drawn as a key cap with a label after it.
struct KeyCaps {
  private static let gap = 2

  private(set) var items: [KeyHint] = []

  /// Keeps as many leading items as fit in `width` columns.
  init(_ items: [KeyHint], width: Int) {
    for item in items {
      guard self.width + (self.items.isEmpty ? 0 : Self.gap) + Self.width(of: item) <= width else { break }
      self.items.append(item)
    }
  }

  var width: Int { items.map(Self.width).reduce(0, +) + Self.gap * max(0, items.count - 1) }

  func draw(on canvas: inout Canvas, at point: Point, theme: Theme) {
    var x = point.x
    for item in items {
      canvas.write(Self.spans(of: item, theme: theme), at: Point(x, point.y), width: Self.width(of: item))
      x += Self.width(of: item) + Self.gap
    }
  }

  /// Draws keys along the bottom edge of a panel.
  static func draw(_ items: [KeyHint], on canvas: inout Canvas, atBottomOf panel: Rect, theme: Theme) {
    guard panel.height > 1 else { return }
    Self(items, width: panel.width - 3).draw(
      on: &canvas, at: Point(panel.x + 2, panel.maxY - 1), theme: theme)
  }

  /// A click on the label presses the cap's last key, unless that would pick an answer at random.
  static func spans(of item: KeyHint, theme: Theme) -> [Span] {
    let cap = KeyCap(item.key)
    return cap.spans(theme: theme) + [
      Span(" " + item.label, theme.style(.muted), key: cap.isRange ? nil : cap.keys.last)
    ]
  }

  private static func width(of item: KeyHint) -> Int {
    KeyCap(item.key).text.columns + (item.label.isEmpty ? 0 : item.label.columns + 1)
  }
}
