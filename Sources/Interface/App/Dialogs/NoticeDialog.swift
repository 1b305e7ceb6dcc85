import Engine
import Figures
import Panels
import Stage
import TUI

/// Shows notices, such as what's wrong with the learner's program, until the learner has read them.
struct NoticeDialog: Dialog {
  let notices: [Notice]
  /// False if the notices are about the whole run.
  let showsTimes: Bool
  private var scroller: Scroller = Scroller()

  init(_ notices: [Notice], showsTimes: Bool = true) {
    self.notices = notices
    self.showsTimes = showsTimes
  }

  func footer(in context: some DialogContext) -> [KeyHint] { [("up down", "scroll"), ("esc", "close")] }

  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    if [.escape, .enter, .character("q"), .character("!")].contains(key) { return [.close] }
    let area: Rect = context.dialogArea
    let (maxOffset, hints) = (pane(theme: Theme()).maxOffset(in: area), footer(in: context))
    scroller.handle(key, pageHeight: area.height / 2, maxOffset: maxOffset, offering: hints)
    return []
  }

  func draw(on canvas: inout Canvas, in area: Rect, _ context: some DialogContext, theme: Theme) {
    pane(theme: theme).draw(on: &canvas, in: area)
  }

  func plainForm(in play: PlayScreen, _ commands: SuggestedCommands) -> PlainForm {
    .text(
      notices.flatMap { notice in
        [notice.title + (showsTimes ? ", at \(timestampText(notice.time))s:" : ":")]
          + notice.text.split(separator: "\n").map(String.init)
      })
  }

  private func pane(theme: Theme) -> NoticePane {
    NoticePane(
      notices, showsTimes: showsTimes, offset: scroller.offset, advice: scroller.advice, theme: theme)
  }
}
