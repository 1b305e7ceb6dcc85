import Engine
import ManyRuns
import Panels
import Sessions
import Stage
import TUI

/// Shows a hunt as it fills in: a row for each set of faults, and the details of the selected one.
struct HuntDialog: Dialog {
  /// What it was asked about, which still has free play's traffic.
  let scenario: Scenario
  private var search: Ongoing<Hunt>
  /// Nil until the learner chooses one, so that the selection follows the search.
  private var chosenRow: Int?
  private var offset: Int = 0
  /// The answer to the last key, if that did nothing.
  private var advice: String = ""

  init(_ scenario: Scenario) {
    self.scenario = scenario
    search = Ongoing(Hunt(scenario)) { hunt, progress in
      if !hunt.isFinished { hunt.advance { !progress.isCanceled } }
      return !hunt.isFinished
    }
  }

  var hunt: Hunt { search.value }
  var style: DialogStyle { .page }
  var isWorking: Bool { search.isRunning }
  var outlastsClosing: Bool { true }

  mutating func poll(waiting timeout: Duration) { search.poll(waiting: timeout) }
  mutating func stop() { search.stop { $0.stop() } }

  func plainForm(in play: PlayScreen, _ commands: SuggestedCommands) -> PlainForm {
    var lines: [String] = hunt.paragraphs
    if hunt.found != nil { lines.append("Type hunt watch to open that run.") }
    if hunt.found?.safeguard != nil { lines.append("Type hunt safeguard to hunt again with the safeguard.") }
    return .text(lines)
  }

  func footer(in context: some DialogContext) -> [KeyHint] {
    let found = hunt.found
    let hints: [(hint: KeyHint, isOffered: Bool)] = [
      (("enter", "watch"), found != nil), (("W", "why"), found != nil),
      (("s", "try the safeguard"), found?.safeguard != nil),
      (("up down", "select"), hunt.rows.count > 1), (("a", "settings"), true),
      (("esc", "stop"), search.isRunning), (("q", "back"), true),
    ]
    return hints.filter(\.isOffered).map(\.hint)
  }

  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    advice = ""
    switch key {
    case .enter where hunt.found != nil: return [.run(FindBreakCommand.watch)]
    case .character("W") where hunt.found != nil: return [.run(FindBreakCommand.explain)]
    case .character("s") where hunt.found?.safeguard != nil: return [.run(FindBreakCommand.withSafeguard)]
    case .escape where search.isRunning: stop()
    case .escape, .character("q"): return [.close]
    case .character("a"): return [.close, .run(ShowViewCommand(view: StagedView(panel: .settings)))]
    case .enter: advice = search.isRunning ? "There's no break to watch yet." : "There's no break to watch."
    default:
      if !move(by: key.resolvingVimKeys, in: hunt, on: context.size) {
        advice = KeyAdvice.text(forScrolling: key, offering: footer(in: context))
      }
    }
    return []
  }

  /// Scrolls the details, and goes on to the next row at either end of them. Returns whether anything moved.
  private mutating func move(by key: Key, in hunt: Hunt, on size: Size) -> Bool {
    let area = Self.regions(in: size, rowCount: hunt.rows.count).details
    guard let distance = key.scrollDistance(pageHeight: area.height) else { return false }
    let row = selectedRow(in: hunt)
    let maxOffset = max(0, details(of: hunt, width: area.width, theme: Theme()).rows.count - area.height)
    let scrolled = max(0, min(offset + distance, maxOffset))
    if scrolled != offset {
      offset = scrolled
      return true
    }
    guard hunt.rows.indices.contains(row + distance.signum()) else { return false }
    chosenRow = row + distance.signum()
    offset = 0
    return true
  }

  private func selectedRow(in hunt: Hunt) -> Int {
    let latest = hunt.rows.firstIndex { $0.found != nil } ?? (hunt.isFinished ? 0 : hunt.rowIndex)
    return (chosenRow ?? latest).clamped(toLast: hunt.rows.count - 1)
  }

  // MARK: Drawing

  private static func regions(in size: Size, rowCount: Int) -> (
    title: Rect, table: Rect, details: Rect, status: Rect
  ) {
    // Long lines are hard to read, so a wide window keeps a margin.
    let area = Rect(x: 1, y: 0, width: max(1, min(size.width - 2, 100)), height: max(0, size.height - 1))
    let (title, body) = area.split(top: 2)
    let (table, rest) = body.split(top: rowCount == 0 ? 0 : rowCount + 2)
    let (details, status) = rest.split(bottom: 1)
    return (title, table, details, status)
  }

  func draw(on canvas: inout Canvas, in area: Rect, _ context: some DialogContext, theme: Theme) {
    let screen = Rect(canvas.size).split(bottom: 1).0
    let regions = Self.regions(in: canvas.size, rowCount: hunt.obstacle == nil ? hunt.rows.count : 0)
    for (index, line) in wrapped(hunt.title, width: regions.title.width).prefix(2).enumerated() {
      canvas.write(line, at: Point(regions.title.x, index), style: Style(attributes: .bold))
    }
    if hunt.obstacle == nil { drawTable(of: hunt, on: &canvas, in: regions.table, theme: theme) }
    let text = details(of: hunt, width: regions.details.width, theme: theme)
    let hiddenCount = text.rows.count - regions.details.height
    text.draw(on: &canvas, in: regions.details, offset: max(0, min(offset, hiddenCount)))
    let note = advice.isEmpty && hiddenCount > offset ? "▼ \(hiddenCount - offset) more" : advice
    canvas.write(
      [Span(note, theme.style(.muted))], at: Point(regions.status.x, regions.status.y),
      width: regions.status.width)
    theme.applyASCIIFallback(&canvas, in: screen)
  }

  private func drawTable(of hunt: Hunt, on canvas: inout Canvas, in rect: Rect, theme: Theme) {
    let cells = hunt.rows.indices.map { [hunt.label(ofRow: $0), "\(hunt.rows[$0].runCount)"] }
    let lines = TextTable([["Faults tried", "Runs"]] + cells, columns: [.left(), .right(4)]).lines
    let heading = Span("  \(lines[0])  Result", theme.style(.muted))
    canvas.write([heading], at: Point(rect.x, rect.y), width: rect.width)
    for (index, row) in hunt.rows.enumerated() {
      let isSelected = index == selectedRow(in: hunt) && hunt.rows.count > 1
      var spans = [
        Span(isSelected ? "► " : "  ", theme.style(.accent).adding(.bold)),
        Span(lines[index + 1] + "  ", isSelected ? Style(attributes: .bold) : .plain),
      ]
      switch row.state {
      case .found: spans.append(Span(row.result, theme.style(.bad).adding(.bold)))
      case .searching:
        spans.append(Span("\(row.result) \(progressBar(hunt.progress, width: 12))", theme.style(.waiting)))
      case .shrinking: spans.append(Span(row.result, theme.style(.waiting)))
      case .noneFound: spans.append(Span(row.result))
      case .waiting, .stopped: spans.append(Span(row.result, theme.style(.muted)))
      }
      canvas.write(spans, at: Point(rect.x, rect.y + 1 + index), width: rect.width)
    }
  }

  private func details(of hunt: Hunt, width: Int, theme: Theme) -> TextRows {
    var rows = TextRows(width: width, theme: theme)
    let index = selectedRow(in: hunt)
    let steps = hunt.obstacle == nil ? hunt.rows[index].found?.steps ?? [] : []
    let timeWidth = (steps.map(\.timeText.columns).max() ?? 0) + 2
    for step in steps {
      for (number, line) in wrapped(step.text, width: max(1, width - timeWidth - 2)).enumerated() {
        let time = Span((number == 0 ? step.timeText : "").rightAligned(to: timeWidth), theme.style(.muted))
        rows.addRow([time, Span("  " + line, step.isFault ? theme.style(.waiting) : .plain)])
      }
    }
    if !steps.isEmpty { rows.addBlankRow() }
    for paragraph in hunt.obstacle.map({ [$0.explanation] }) ?? hunt.remarks(onRow: index) {
      for line in wrapped(paragraph, width: width, splitsWords: true) { rows.addRow([Span(line)]) }
    }
    return rows
  }
}
