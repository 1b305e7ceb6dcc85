import Engine
import TUI
import Wording

/// The top line of the screen: breadcrumbs, the playback state, the time, the speed and details of the run.
/// ```
///  RAFT > 3 Leader election      || PAUSED  00:04.182  x1/8   seed 42   run alone
/// ```
package struct TitleBar: Pane {
  /// The breadcrumbs, from the most general to the most specific.
  package var breadcrumbs: [String]

  package var isPlaying: Bool
  package var now: Instant

  /// The playback speed, in simulated seconds per real second, such as `1/8`.
  package var speed: String

  /// Details such as `seed 42`, most important first. They're dropped from the end when space is tight.
  package var details: [String]

  package var theme: Theme

  package init(
    breadcrumbs: [String], isPlaying: Bool, now: Instant, speed: String, details: [String], theme: Theme
  ) {
    self.breadcrumbs = breadcrumbs
    self.isPlaying = isPlaying
    self.now = now
    self.speed = speed
    self.details = details
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    guard rect.width > 2, rect.height > 0 else { return }
    canvas.withClip(to: rect) { canvas in
      let state = isPlaying ? "> PLAYING" : "|| PAUSED"
      let clockText = [state, stopwatchText(now), "x\(speed)".padded(to: 6)].joined(separator: "  ")
      let availableWidth = rect.width - 2
      let breadcrumbsWidth = Self.columns(of: breadcrumbs)
      // The clock is always shown. Details are dropped before the breadcrumbs become unreadable.
      let minBreadcrumbsWidth = min(breadcrumbsWidth, max(18, availableWidth * 2 / 5))
      let maxDetailsWidth = availableWidth - minBreadcrumbsWidth - clockText.columns - 4
      let detailsText = joinedToFit(details, by: "   ", width: maxDetailsWidth)
      let trailingWidth = clockText.columns + (detailsText.isEmpty ? 0 : detailsText.columns + 2)
      let preferredClockX = rect.x + rect.width * 38 / 100
      let maxClockX = rect.maxX - 1 - trailingWidth
      let breadcrumbsEnd = rect.x + 1 + breadcrumbsWidth + 3
      let clockX = max(rect.x + 1, min(max(preferredClockX, breadcrumbsEnd), maxClockX))
      drawBreadcrumbs(on: &canvas, from: rect.x + 1, to: clockX - 2, y: rect.y)
      let stateStyle = theme.style(isPlaying ? .good : .accent).adding(.bold)
      var x = canvas.write(state, at: Point(clockX, rect.y), style: stateStyle)
      x = canvas.write("  \(stopwatchText(now))", at: Point(x, rect.y))
      x = canvas.write("  x\(speed)".padded(to: 8), at: Point(x, rect.y), style: theme.style(.muted))
      canvas.write("  \(detailsText)", at: Point(x, rect.y), style: theme.style(.muted))
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  private static func columns(of names: [String]) -> Int {
    names.reduce(3 * (names.count - 1)) { $0 + $1.columns }
  }

  /// Draws the breadcrumbs. If they don't fit, the most general ones are truncated or dropped first.
  private func drawBreadcrumbs(on canvas: inout Canvas, from x: Int, to end: Int, y: Int) {
    var names = breadcrumbs
    while names.count > 1, Self.columns(of: names) > end - x {
      let overflow = Self.columns(of: names) - (end - x)
      if names[0].columns - overflow >= 8 {
        names[0] = names[0].truncated(to: names[0].columns - overflow)
      } else {
        names.removeFirst()
      }
    }
    var spans: [Span] = []
    for (index, name) in names.enumerated() {
      if index > 0 { spans.append(Span(" > ", theme.style(.muted))) }
      spans.append(Span(name, index == 0 && names.count > 1 ? .plain : Style(attributes: .bold)))
    }
    canvas.write(spans, at: Point(x, y), width: max(0, end - x))
  }
}
