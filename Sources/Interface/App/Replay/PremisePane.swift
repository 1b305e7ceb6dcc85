import Stage
import TUI

/// What the learner had read before an attempt, in as many whole paragraphs as fit.
struct PremisePane: Pane {
  /// They have markup.
  let paragraphs: [String]
  let theme: Theme

  /// Returns the rows that fit in an area, and whether they're all that there is.
  func rows(in area: Rect) -> (text: TextRows, isWhole: Bool) {
    let label = "Premise"
    var shown = TextRows(width: area.width, theme: theme)
    for paragraph in paragraphs {
      var longer = shown
      if shown.rows.isEmpty {
        longer.add(
          "\(label): \(paragraph)", labelWidth: label.count + 1,
          labelStyle: theme.style(.accent).adding(.bold))
      } else {
        longer.add(paragraph)
      }
      guard longer.rows.count <= area.height else { return (shown, false) }
      shown = longer
    }
    return (shown, true)
  }

  func draw(on canvas: inout Canvas, in rect: Rect) {
    rows(in: rect).text.draw(on: &canvas, in: rect)
  }
}
