import TUI

/// The bar at the bottom of the screen that lists the currently relevant keys.
package struct FooterBar: Pane {
  package var items: [(key: String, label: String)]

  /// The number of trailing items, typically help and quit, that stay visible when not everything fits.
  package var pinnedCount: Int

  package var theme: Theme

  package init(items: [(key: String, label: String)], pinnedCount: Int = 0, theme: Theme) {
    self.items = items
    self.pinnedCount = min(pinnedCount, items.count)
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    guard rect.width > 2 else { return }
    canvas.withClip(to: rect) { canvas in
      for (row, items) in rows(width: rect.width - 2, count: rect.height).enumerated() {
        var spans: [Span] = []
        for item in items {
          if !spans.isEmpty { spans.append(Span("  ")) }
          spans.append(Span(item.key))
          if !item.label.isEmpty { spans.append(Span(" " + item.label, theme.style(.muted))) }
        }
        canvas.write(spans, at: Point(rect.x + 1, rect.y + row), width: rect.width - 2)
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Returns the key whose item is drawn at a point, or nil if there's no item there or the item stands for
  /// several keys, such as `up down`.
  package func key(at point: Point, in rect: Rect) -> Key? {
    let rows = rows(width: rect.width - 2, count: rect.height)
    guard rows.indices.contains(point.y - rect.y) else { return nil }
    var x = rect.x + 1
    for item in rows[point.y - rect.y] {
      let itemWidth = Self.displayWidth(of: item)
      // Clicking the ellipsis opens the full list of keys.
      if (x..<x + itemWidth).contains(point.x) { return Key(item.key == Self.ellipsis ? "?" : item.key) }
      x += itemWidth + 2
    }
    return nil
  }

  private typealias Item = (key: String, label: String)
  private static let ellipsis = "…"

  /// Breaks the items into at most `count` rows. If they don't all fit, an ellipsis replaces as many of the
  /// last unpinned items as necessary.
  private func rows(width: Int, count: Int) -> [[Item]] {
    let itemWidths = items.map(Self.displayWidth)
    let trailingWidths = [1] + itemWidths.suffix(pinnedCount)
    if let ends = rowEnds(itemWidths, width: width, count: count) { return Self.split(items, at: ends) }
    // Drop unpinned items from the end until the rest fit along with the ellipsis and the pinned items.
    var leadingCount = max(0, items.count - pinnedCount - 1)
    func ends(_ leadingCount: Int) -> [Int]? {
      rowEnds(Array(itemWidths.prefix(leadingCount)) + trailingWidths, width: width, count: count)
    }
    while leadingCount > 0, ends(leadingCount) == nil { leadingCount -= 1 }
    guard let ends = ends(leadingCount) else { return [] }
    return Self.split(
      items.prefix(leadingCount) + [(Self.ellipsis, "")] + items.suffix(pinnedCount), at: ends)
  }

  private static func displayWidth(of item: Item) -> Int {
    item.key.columns + (item.label.isEmpty ? 0 : item.label.columns + 1)
  }

  /// Returns the index just past the last item of each row, or nil if the items don't fit in `count` rows.
  private func rowEnds(_ itemWidths: [Int], width: Int, count: Int) -> [Int]? {
    var ends: [Int] = []
    var usedWidth = 0
    for (index, itemWidth) in itemWidths.enumerated() {
      if usedWidth > 0, usedWidth + 2 + itemWidth > width {
        ends.append(index)
        usedWidth = 0
      }
      guard itemWidth <= width, ends.count < count else { return nil }
      usedWidth += itemWidth + (usedWidth > 0 ? 2 : 0)
    }
    return ends + [itemWidths.count]
  }

  private static func split(_ items: [Item], at ends: [Int]) -> [[Item]] {
    zip([0] + ends, ends).map { Array(items[$0..<$1]) }
  }
}
