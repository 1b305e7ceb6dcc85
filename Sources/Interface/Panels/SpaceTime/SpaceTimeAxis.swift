import Engine
import Stage
import TUI

/// Draws the time axis of a space-time diagram, below the lanes or to their left.
struct SpaceTimeAxis {
  let pane: SpaceTimePane
  let scale: TimeScale

  /// The whole diagram, including the axis.
  let rect: Rect

  private var now: Instant { pane.world.now }

  func draw(on canvas: inout Canvas) {
    let muted = pane.theme.style(.muted)
    let step = Plot.ceiling(Int(scale.microsecondsPerCell) * (scale.isVertical ? 4 : 12))
    let nowPosition = min(scale.timePosition(now), scale.isVertical ? scale.area.maxY - 1 : rect.maxX)
    let digits = step >= 1000 ? 3 : 6
    for instant in (scale.start...scale.end).multiples(ofMicroseconds: step) where instant < scale.end {
      let position = scale.timePosition(instant)
      let label = axisLabel(instant, digits)
      if scale.isVertical {
        // Skip labels that would collide with the marker for the current time.
        if abs(position - nowPosition) > 1 {
          canvas.write(
            label.truncated(to: scale.area.x - rect.x - 1), at: Point(rect.x, position), style: muted)
        }
      } else if position + label.columns <= rect.maxX,
        position + label.columns < nowPosition - label.columns - 5
          || position > nowPosition + label.columns + 7
      {
        canvas.write(label, at: Point(position, rect.maxY - 1), style: muted)
      }
    }
    drawNow(on: &canvas)
  }

  /// Marks the current time on the axis, or points toward it if it's out of view.
  private func drawNow(on canvas: inout Canvas) {
    let position = scale.timePosition(now)
    let accent = pane.selectedStyle
    let time = timestampText(now)
    if scale.isVertical {
      let row = min(position, scale.area.maxY - 1)
      let pointer = scale.contains(now) ? "now►" : "now▼"
      canvas.write(pointer.truncated(to: scale.area.x - rect.x), at: Point(rect.x, row), style: accent)
      return
    }
    let label = scale.contains(now) ? "▲ now \(time)" : "now \(time) ►"
    if scale.contains(now), position + label.columns <= rect.maxX {
      canvas.write(label, at: Point(position, rect.maxY - 1), style: accent)
    } else {
      let text = scale.contains(now) ? "now \(time) ▲" : label
      let end = scale.contains(now) ? position + 1 : rect.maxX
      canvas.write(text, at: Point(max(rect.x, end - text.columns), rect.maxY - 1), style: accent)
    }
  }

  private func axisLabel(_ instant: Instant, _ digits: Int) -> String {
    digits == 3 ? timestampText(instant) : fixedPointText(instant.microseconds, places: 6)
  }
}
