import Stage
import TUI

/// What every chart of bars is made of, whether its rows are what-ifs or the points of a sweep.
package enum ChartParts {
  /// Returns a rule with a title, and a label at the start of each column.
  package static func heading(_ title: String, labels: [(text: String, start: Int)], width: Int, theme: Theme)
    -> [Span]
  {
    var spans = [Span(" \(title) ", Style(attributes: .bold))]
    func extendRule(to end: Int) {
      spans.append(Span(String(repeating: "─", count: max(0, end - spans.columns)), theme.style(Role.faint)))
    }
    for (label, start) in labels {
      extendRule(to: start - 1)
      spans.append(Span(" \(label)\(start + label.columns < width ? " " : "")", theme.style(Role.muted)))
    }
    extendRule(to: width)
    return spans
  }

  /// Returns a bar for a share of the full width. One that `matters` is never too short to see.
  package static func bar(_ share: Double, width: Int, matters: Bool) -> String {
    String(repeating: "■", count: max(matters ? 1 : 0, Int((share * Double(width)).rounded())))
  }
}
