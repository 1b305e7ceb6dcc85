import Engine
import Stage
import TUI

/// The control to the right of a setting's label. A number has a slider if there's room, with `×` for the
/// values that the other settings rule out.
/// ```
/// ►Timeout     ━━━━●──── ◄ 150 ms ►
///  PreVote               ◄  off  ►
///  Reads             ◄ confirmed ►
/// ```
struct SettingControl {
  let setting: ParameterSchema
  /// The values that the control offers, in order.
  let stops: [Value]
  /// The stops that would be refused. Choosing one says why.
  var conflicts: [Value] = []
  var labels = Labels()
  /// Whether the value only stands for several that differ, as the delays of links may.
  var isTypical: Bool = false

  var isSlider: Bool { [.int, .time, .percent].contains(setting.type) }
  var text: String { (isTypical ? "~" : "") + labels.text(ofSetting: setting.value) }
  private var index: Int { stops.firstIndex(of: setting.value) ?? 0 }

  /// Returns the next value up or down, or nil at the end of a slider. Toggles and choices wrap around.
  func value(after step: Int) -> Value? {
    isSlider ? stops[ifPresent: index + step] : stops.cycle(from: setting.value, by: step)
  }

  /// Returns the value that a click on the arrows picks. They reach the stops that a short track skips.
  func value(onStepperAt x: Int, in area: Rect) -> Value? {
    let offset = x - (area.maxX - stepperWidth)
    if offset < 2 { return offset < 0 ? nil : value(after: -1) }
    return isSlider && offset < stepperWidth - 2 ? nil : value(after: 1)
  }

  func value(onTrackAt x: Int, in area: Rect) -> Value? {
    let lastColumn = track(in: area).count - 1
    guard lastColumn > 0 else { return nil }
    let column = min(max(0, x - area.x), lastColumn)
    // One column can cover several stops, and clicking the knob shouldn't nudge it.
    if column == knobColumn(in: area) { return setting.value }
    return stops[(column * (stops.count - 1) + lastColumn / 2) / lastColumn]
  }

  /// Returns the slider's columns, which are none if there's no slider.
  func track(in area: Rect) -> Range<Int> {
    let width = area.width - stepperWidth - 1
    return area.x..<area.x + (isSlider && width >= 3 ? width : 0)
  }

  func draw(on canvas: inout Canvas, in area: Rect, isSelected: Bool, theme: Theme) {
    let (active, quiet) = Self.styles(isSelected: isSelected, theme: theme)
    let trackWidth = track(in: area).count
    if trackWidth > 0 {
      let knob = knobColumn(in: area)
      let spans = [
        Span(String(repeating: "━", count: knob), quiet), Span("●", active),
        Span(String(repeating: "─", count: trackWidth - knob - 1), theme.style(.faint)),
      ]
      canvas.write(spans, at: Point(area.x, area.y), width: trackWidth)
      for x in track(in: area) where value(onTrackAt: x, in: area).map(conflicts.contains) == true {
        canvas.write("×", at: Point(x, area.y), style: theme.style(.faint))
      }
    }
    let spans = stepper(width: stepperWidth, isSelected: isSelected, theme: theme)
    canvas.write(spans, at: Point(area.maxX - stepperWidth, area.y), width: stepperWidth)
  }

  /// Returns the value between its two arrows.
  func stepper(width: Int, isSelected: Bool, theme: Theme) -> [Span] {
    let (active, quiet) = Self.styles(isSelected: isSelected, theme: theme)
    let centered = String(repeating: " ", count: max(0, width - 2 - text.columns) / 2) + text
    func arrow(_ symbol: String, step: Int) -> Span {
      Span(value(after: step).map(conflicts.contains) == true ? "×" : symbol, quiet)
    }
    return [arrow("◄", step: -1), Span(centered.padded(to: width - 2), active), arrow("►", step: 1)]
  }

  private static func styles(isSelected: Bool, theme: Theme) -> (active: Style, quiet: Style) {
    let accent = theme.style(.accent).adding(.bold)
    return isSelected ? (accent, accent) : (.plain, theme.style(.muted))
  }

  /// The width of the value and its arrows. A number's stay put, for clicking again and again, and a long
  /// choice reaches into the label's column.
  private var stepperWidth: Int { max(10, text.columns + (isSlider ? 2 : 4)) }

  private func knobColumn(in area: Rect) -> Int {
    let lastStop = max(1, stops.count - 1)
    return (index * max(0, track(in: area).count - 1) + lastStop / 2) / lastStop
  }
}
