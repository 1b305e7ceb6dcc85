import Engine
import Stage
import TUI

/// The names of a screen's tabs, after the key that cycles through them.
/// ```
///  Tab  [Picture] Space-time  Events
/// ```
package struct TabBar: Pane {
  private let cap: KeyCap
  private let labels: [String]
  private let selectedIndex: Int?
  private let theme: Theme

  package init(_ titles: [String], selectedIndex: Int?, keys: String = "tab", theme: Theme) {
    cap = KeyCap(keys)
    labels = titles.enumerated().map { $0 == selectedIndex ? "[\($1)]" : " \($1) " }
    self.selectedIndex = selectedIndex
    self.theme = theme
  }

  var width: Int { cap.text.columns + labels.map(\.columns).reduce(0, +) }

  /// Returns the tab that a key or a click opens, if any.
  package func index(after key: Key, in rect: Rect) -> Int? {
    switch key {
    case .tab: labels.indices.cycle(from: selectedIndex, by: 1)
    case .backTab: labels.indices.cycle(from: selectedIndex, by: -1)
    default: key.click.flatMap { rect.contains($0) ? index(atColumn: $0.x, in: rect) : nil }
    }
  }

  /// Returns the tab that a click opens. The key cap opens the next one.
  func index(atColumn column: Int, in rect: Rect) -> Int? {
    var end = rect.x + cap.text.columns
    if column < end { return index(after: .tab, in: rect) }
    return labels.firstIndex { label in
      end += label.columns
      return column < end
    }
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    let spans = labels.enumerated().map {
      Span($1, $0 == selectedIndex ? Style(attributes: .bold) : theme.style(.muted))
    }
    canvas.write(cap.spans(theme: theme) + spans, at: rect.origin, width: rect.width)
    theme.applyASCIIFallback(&canvas, in: rect)
  }
}
