import Panels
import Stage
import TUI

/// A row of clickable names, one of which is open. It scrolls to keep that one in view.
struct MenuTabs: Equatable, Sendable {
  var titles: [String] = []
  var selectedIndex: Int?
  /// The cursor's column, if the only title is a search that's being edited in the middle. Otherwise the
  /// cursor stays on the selected row, for screen readers.
  var cursor: Int?

  var width: Int { labels.map(\.columns).reduce(0, +) }
  private var labels: [String] { titles.map { " \($0) " } }

  func index(at point: Point, in rect: Rect) -> Int? {
    rect.contains(point) ? layout(in: rect).first { $0.area.contains(point) }?.index : nil
  }

  func draw(on canvas: inout Canvas, in rect: Rect, selectedStyle: Style, theme: Theme) {
    for (index, area) in layout(in: rect) where area.height > 0 {
      let style = index == selectedIndex ? selectedStyle : theme.style(.muted)
      canvas.write([Span(labels[index], style)], at: area.origin, width: area.width)
    }
  }

  func placeCursor(on canvas: inout Canvas, in rect: Rect) {
    if let cursor, cursor < rect.width, !rect.isEmpty {
      canvas.moveCursor(to: Point(rect.x + cursor, rect.y))
    }
  }

  private func layout(in rect: Rect) -> [(index: Int, area: Rect)] {
    let widths = labels.map(\.columns)
    let selected = selectedIndex ?? 0
    let first = (0..<selected).first { widths[$0...selected].reduce(0, +) <= rect.width } ?? selected
    var rest = rect
    return widths.indices.dropFirst(first).map { index in
      let (area, remainder) = rest.split(left: widths[index])
      rest = remainder
      return (index, area)
    }
  }
}

extension MenuTabs {
  init(searching field: TextField) {
    let label = "Search: "
    let cursor = " \(label)\(field.text.prefix(field.cursor))".columns
    self.init(
      titles: [label + field.text], selectedIndex: 0, cursor: field.cursor < field.text.count ? cursor : nil)
  }
}
