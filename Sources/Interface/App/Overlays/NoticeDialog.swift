import Figures
import Panels
import Stage
import TUI

/// Shows notices, such as what's wrong with the learner's program, until the learner has read them.
struct NoticeDialog: Sendable {
  static let footer: [KeyHint] = [("up down", "scroll"), ("esc", "close")]

  let notices: [Notice]
  /// False if the notices are about the whole run.
  let showsTimes: Bool
  private var offset = 0
  private var advice = ""

  init(_ notices: [Notice], showsTimes: Bool = true) {
    self.notices = notices
    self.showsTimes = showsTimes
  }

  mutating func handle(_ key: Key, in area: Rect) -> [OverlayIntent] {
    if key.isMouseRelease { return [] }
    let previous = offset
    switch key {
    case .escape, .enter, .character("q"), .character("!"): return [.close]
    default: offset += key.resolvingVimKeys.scrollDistance(pageHeight: area.height / 2) ?? 0
    }
    offset = max(0, min(offset, pane(theme: Theme()).maxOffset(in: area)))
    advice = offset == previous ? KeyAdvice.text(forScrolling: key, offering: Self.footer) : ""
    return []
  }

  func pane(theme: Theme) -> NoticePane {
    NoticePane(notices, showsTimes: showsTimes, offset: offset, advice: advice, theme: theme)
  }
}
