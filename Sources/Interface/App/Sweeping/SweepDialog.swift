import Engine
import ManyRuns
import Panels
import Stage
import TUI

/// Shows a sweep as it fills in: a bar for each point, and one of the selected point's runs.
struct SweepDialog: Sendable {
  /// A question that has the keyboard for now.
  private enum Question: Sendable {
    case choice(Picker)
    case values(TextField)
  }

  private var selectedRow: Int
  /// How far the selected run is from the median one, in order of their readings.
  private var runOffset: Int = 0
  private var question: Question?

  init(selecting row: Int) { selectedRow = row }

  var typedText: String? { if case .values(let field) = question { field.text } else { nil } }
  private var isEditingText: Bool { typedText != nil }

  func footer(for search: SweepSearch) -> [KeyHint] {
    if case .choice = question { return Picker.footer }
    if isEditingText { return [("enter", "sweep"), ("esc", "cancel")] }
    let stop: [KeyHint] = search.isRunning ? [("esc", "stop")] : []
    return [("enter", "watch"), ("tab", "measure"), ("e", "values"), ("a", "vary…"), ("X", "export")] + stop
      + [("q", "back")]
  }

  private func selectedRun(in search: SweepSearch) -> SweepRun? {
    guard let spread = search.sweep.spread(ofPoint: selectedRow, by: search.measure) else {
      return search.sweep.points[selectedRow].runs.first { $0.gap != nil }
    }
    return spread.runs[(spread.medianIndex + runOffset).clamped(toLast: spread.runs.count - 1)].run
  }

  // MARK: Input

  mutating func handle(_ key: Key, for search: SweepSearch, on size: Size) -> [OverlayIntent] {
    if key.isMouseRelease { return [] }
    let intents =
      question == nil ? act(on: key, for: search, on: size) : answer(with: key, for: search, on: size)
    return [.show(.message(""))] + intents
  }

  private mutating func act(on key: Key, for search: SweepSearch, on size: Size) -> [OverlayIntent] {
    let sweep = search.sweep
    switch key.resolvingVimKeys {
    case .enter, .character("W"):
      guard let run = selectedRun(in: search) else { return [.show(.message("That point has no run yet."))] }
      return [.run(WatchPointCommand(point: selectedRow, seed: run.seed, explains: key != .enter))]
    case .tab, .backTab:
      runOffset = 0
      let next = sweep.availableMeasures.cycle(from: search.measure, by: key == .tab ? 1 : -1)
      return [.run(DrawCurveCommand.measure(sweep.measures[next ?? search.measure].id))]
    case .character("e"):
      question = .values(TextField(sweep.points.map(\.value.description).joined(separator: ", ")))
    case .character("a"):
      question = .choice(DrawCurveCommand.picker(for: sweep.original, measure: search.chosenMeasure))
    case .character("X"): question = .choice(DrawCurveCommand.exportPicker)
    case .escape where search.isRunning: return [.run(StopSweepCommand())]
    case .escape, .character("q"): return [.run(StopSweepCommand()), .close]
    default:
      guard !move(by: key, in: search, on: size) else { break }
      let advice = KeyAdvice.text(forScrolling: key, offering: footer(for: search))
      return [.show(.message(StatusText([.left, .right].contains(key) ? KeyAdvice.atEdge : advice)))]
    }
    return []
  }

  /// Selects another point, or another of its runs. Returns whether anything moved.
  private mutating func move(by key: Key, in search: SweepSearch, on size: Size) -> Bool {
    let before = (selectedRow, runOffset)
    let layout = Layout(self, search, on: size, theme: Theme())
    if let point = key.click, layout.bars.contains(point) {
      selectedRow = layout.firstPoint + point.y - layout.bars.y
      runOffset = 0
    } else if let distance = key.resolvingVimKeys.scrollDistance(pageHeight: layout.bars.height),
      key != .character(" ")
    {
      selectedRow = (selectedRow + min(distance, Sweep.maxPoints)).clamped(
        toLast: search.sweep.points.count - 1)
      runOffset = 0
    } else if [.left, .right].contains(key),
      let spread = search.sweep.spread(ofPoint: selectedRow, by: search.measure)
    {
      let index = spread.medianIndex + runOffset + (key == .left ? -1 : 1)
      runOffset = index.clamped(toLast: spread.runs.count - 1) - spread.medianIndex
    }
    return before != (selectedRow, runOffset)
  }

  private mutating func answer(with key: Key, for search: SweepSearch, on size: Size) -> [OverlayIntent] {
    switch question {
    case .choice(var picker):
      let clicked = key.click.flatMap { picker.pane(theme: Theme()).row(at: $0, in: Rect(size)) }
      let intents = clicked.map(picker.chooseRow) ?? picker.handle(key)
      // It's the picker that closes, and not the chart.
      question = intents.isEmpty ? .choice(picker) : nil
      return Array(intents.dropFirst())
    case .values where key == .escape: question = nil
    case .values(let field) where key == .enter:
      // A mistake leaves the text to be corrected. Otherwise, a new dialog replaces this one.
      let (run, name) = (search.sweep.original, search.sweep.variable.name)
      return [
        .run(StartSweepCommand(run: run, name: name, values: field.text.trimmed, measure: search.measure))
      ]
    case .values(var field):
      field.handle(key)
      question = .values(field)
    case nil: break
    }
    return []
  }

  // MARK: Drawing

  /// What goes where, which drawing and the mouse share.
  private struct Layout {
    let chart: SweepChart
    let area: Rect
    let bars: Rect
    let firstPoint: Int
    let notes: [[Span]]

    init(_ dialog: SweepDialog, _ search: SweepSearch, on size: Size, theme: Theme) {
      let (sweep, measure) = (search.sweep, search.measure)
      // Long lines are hard to read, so a wide window keeps a margin.
      area = Rect(x: 0, y: 0, width: max(1, min(size.width - 1, 110)), height: max(0, size.height - 2))
      chart = SweepChart(sweep, measure: measure, width: area.width, theme: theme)
      var run = chart.lines(of: dialog.description(ofRunIn: search), style: .plain)
      // The bars hold still as the selection moves.
      run += Array(repeating: [], count: max(0, 2 - run.count))
      let remarks = chart.lines(of: sweep.remarks(on: measure), style: theme.style(.muted))
      let height = min(sweep.points.count, max(3, area.height - 7 - remarks.count))
      bars = Rect(x: 0, y: 4, width: area.width, height: height)
      firstPoint = (dialog.selectedRow - height / 2).clamped(toLast: sweep.points.count - height)
      let hiddenCount = sweep.points.count - firstPoint - height
      let more = hiddenCount > 0 ? [Span("   ▼ \(hiddenCount) more", theme.style(.muted))] : []
      notes = [more] + run + remarks
    }
  }

  private func description(ofRunIn search: SweepSearch) -> [String] {
    guard let run = selectedRun(in: search) else { return [] }
    let text = search.sweep.description(of: run, by: search.measure)
    guard let spread = search.sweep.spread(ofPoint: selectedRow, by: search.measure), spread.runs.count > 1
    else {
      return [text]
    }
    return [
      "\(text) \(runOffset == 0 ? "That's the median; ← → for other runs." : "← → for other runs.")"
    ]
  }

  func draw(_ search: SweepSearch, status: String, on canvas: inout Canvas, theme: Theme) {
    let screen = Rect(canvas.size).split(bottom: 1).0
    let layout = Layout(self, search, on: canvas.size, theme: theme)
    let points = (layout.firstPoint..<layout.firstPoint + layout.bars.height).map {
      layout.chart.line(ofPoint: $0, isSelected: $0 == selectedRow)
    }
    let tabs = Self.tabs(of: search, width: layout.area.width, theme: theme)
    let lines = [layout.chart.title, tabs, [], layout.chart.heading] + points + layout.notes
    canvas.fill(screen)
    for (row, spans) in lines.prefix(layout.area.height).enumerated() {
      canvas.write(spans, at: Point(0, row), width: layout.area.width)
    }
    drawQuestion(or: status, on: &canvas, in: screen, theme: theme)
    theme.applyASCIIFallback(&canvas, in: screen)
  }

  private func drawQuestion(or status: String, on canvas: inout Canvas, in screen: Rect, theme: Theme) {
    let width = max(1, screen.width - 2)
    let text =
      status.isEmpty && isEditingText
      ? "Type a list, or a range as FIRST...LAST, or as FIRST...LAST by STEP." : status
    let lines = wrapped(text, width: width, splitsWords: true).prefix(3)
    let (_, area) = screen.split(bottom: lines.count + (isEditingText ? 1 : 0))
    if !text.isEmpty { canvas.fill(area) }
    for (row, line) in lines.enumerated() { canvas.write(line, at: Point(1, area.y + row)) }
    switch question {
    case .choice(let picker):
      canvas.dim(in: screen, theme.palette.dimmed)
      picker.pane(theme: theme).draw(on: &canvas, in: Rect(canvas.size))
    case .values(let field):
      let label = Span("Values: ", theme.style(.accent).adding(.bold))
      let hidden = max(0, field.cursor + label.text.columns + 1 - width)
      let origin = Point(1, screen.maxY - 1)
      canvas.write([label, Span(String(field.text.dropFirst(hidden)))], at: origin, width: width)
      canvas.moveCursor(to: Point(origin.x + label.text.columns + field.cursor - hidden, origin.y))
    case nil: break
    }
  }

  /// Returns the measures' names, from far enough along that the chosen one and the next are in view.
  private static func tabs(of search: SweepSearch, width: Int, theme: Theme) -> [Span] {
    let measures = search.sweep.availableMeasures
    let chosen = measures.firstIndex(of: search.measure) ?? 0
    let spans = measures.map { index in
      let label = search.sweep.measures[index].label
      return index == search.measure
        ? Span("[\(label)]", theme.style(.accent).adding(.bold)) : Span(" \(label) ", theme.style(.muted))
    }
    let more = Span(" …", theme.style(.muted))
    var shown = spans[...]
    while shown.startIndex < chosen, Array(shown.prefix(chosen + 2 - shown.startIndex)).columns > width - 4 {
      shown.removeFirst()
    }
    while shown.count > 1, Array(shown).columns > width - 4 { shown.removeLast() }
    return [shown.startIndex > 0 ? more : Span(" ")] + shown + (shown.endIndex < spans.count ? [more] : [])
  }
}
