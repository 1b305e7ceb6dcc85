import Panels
import Sessions
import Stage
import TUI

/// Says why an attempt can't be played, in place of its picture.
struct ReplayFailurePane: Pane {
  let failure: ReplayError
  let attempt: RecordedAttempt
  let theme: Theme

  func draw(on canvas: inout Canvas, in rect: Rect) {
    var text = TextRows(width: min(60, rect.width), theme: theme)
    text.add(failure.message(offeringRerun: "Press Enter"), style: theme.style(.waiting))
    for paragraph in failure.canRerun ? account : [] {
      text.addBlankRow()
      text.add(paragraph)
    }
    text.draw(on: &canvas, in: rect.centered(Size(text.width, max(6, text.rows.count))))
  }

  /// What remains of an attempt whose model has changed.
  private var account: [String] {
    let labels = attempt.words?[.goal] ?? []
    let verdict = try? CheckedVerdict(of: attempt) { [.won, .lost] }
    return [
      labels.isEmpty ? nil : "**Goal:** \(labels.joined(separator: " · "))", verdict?.text,
      attempt.outcome.map { "The recording says how it ended: \($0)" },
    ].compactMap(\.self)
  }
}
