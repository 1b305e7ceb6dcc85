import Engine
import Figures
import TUI

extension Theme {
  /// A countdown's time gets the same room whatever it is, so that the rest holds still.
  private static let timeWidth = " 999 ms".columns

  /// Returns a gauge as exactly `width` cells. Slots that don't all fit are drawn to scale.
  func spans(of gauge: Gauge, width: Int) -> [Span] {
    let width = max(0, width)
    switch gauge {
    case .bar(let fraction, let state): return bar(fraction, state, width: width)
    case .slots(let used, let total, let state):
      return bar(Double(used) / Double(max(1, total)), state, width: width)
    case .marks(let marks, _):
      // Each cell shows the last of the marks that it stands for.
      return marks.isEmpty ? [] : (0..<width).map { span(of: marks[(($0 + 1) * marks.count - 1) / width]) }
    }
  }

  /// Returns as much of a countdown's label, bar and time as fits in `width` columns.
  func spans(of countdown: Countdown, width: Int) -> [Span] {
    if countdown.scale != nil { return spans(ofRacing: countdown, width: width) }
    let (barWidth, timeWidth) = (5, Self.timeWidth)
    let timedLabel = countdown.label.wording(fitting: width - barWidth - timeWidth - 1)
    let label =
      timedLabel ?? (countdown.label.shortText.columns + 4 <= width ? countdown.label.shortText : nil)
    var spans = label.map { [Span("\($0) ", style(countdown.state))] } ?? []
    spans += bar(countdown.fraction, countdown.state, width: max(0, min(barWidth, width - spans.columns)))
    guard timedLabel != nil, let time = countdown.timeLeft else { return spans }
    let timed = spans + [Span(" \(abbreviated(time))", style(countdown.state))]
    return timed.columns <= width ? timed : spans
  }

  /// Gives the bar all the width that's left, since it's there to be compared with the others.
  private func spans(ofRacing countdown: Countdown, width: Int) -> [Span] {
    let (minBarWidth, minTimedBarWidth) = (4, 12)
    let color = style(countdown.state)
    let name = countdown.label.shortText
    let label = name.columns + minBarWidth <= width ? [Span("\(name) ", color)] : []
    let room = max(0, width - label.columns)
    guard room >= minTimedBarWidth + Self.timeWidth, let time = countdown.timeLeft else {
      return label + bar(countdown.barFraction, countdown.state, width: room)
    }
    let timeText = " \(abbreviated(time))"
    return label + bar(countdown.barFraction, countdown.state, width: room - Self.timeWidth)
      + (timeText.columns <= Self.timeWidth ? [Span(timeText, color)] : [])
  }

  func span(of mark: Mark) -> Span {
    Span(String(mark.symbol), mark == .free ? style(.faint) : style(mark.state))
  }

  private func bar(_ fraction: Double, _ state: State, width: Int) -> [Span] {
    // Round up so that a small amount still shows, but not because of a floating-point error.
    let filled = min(width, max(0, Int((fraction * Double(width) - 1e-9).rounded(.up))))
    return [
      Span(String(repeating: "■", count: filled), style(state == .normal ? .muted : state)),
      Span(String(repeating: "□", count: width - filled), style(.faint)),
    ]
  }
}
