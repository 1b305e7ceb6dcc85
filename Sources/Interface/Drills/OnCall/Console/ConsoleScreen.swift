import Engine
import Figures
import Incidents
import Panels
import Stage
import TUI

/// One frame of the console.
struct ConsoleScreen {
  static let barHeight = 3

  let console: Console
  let situation: Situation
  let size: Size
  let theme: Theme
  /// What the clock is doing.
  var clockState = "Paused"
  var status: StatusText = ""

  private var muted: Style { theme.style(.muted) }
  /// Everything above the status line.
  private var bounds: Rect { Rect(size).inset(left: 1, bottom: Self.barHeight + 2, right: 1) }
  private var gap: Int { size.height >= 36 ? 1 : 0 }
  var tabRow: Rect { bounds.inset(top: 1).split(top: 1).0 }

  var pageArea: Rect {
    let alertHeight = console.tab == .overview ? alertText.rows.count + gap : 0
    return bounds.inset(top: 2 + gap + alertHeight, bottom: actionsUnderWay.rows.count)
  }

  var tabBar: TabBar {
    let tabs = console.tabs(in: situation)
    return TabBar(tabs.map(\.title), selectedIndex: tabs.firstIndex(of: console.tab), theme: theme)
  }

  var pane: DashboardPane {
    var pane = DashboardPane(console.browser, theme: theme)
    pane.ownContent = console.tab == .actions ? runbook : advice
    return pane
  }

  func draw(on canvas: inout Canvas) {
    drawTitle(on: &canvas, in: bounds)
    tabBar.draw(on: &canvas, in: tabRow)
    guard console.tab != .diagnosis else { return }
    if console.tab == .overview { alertText.draw(on: &canvas, in: bounds.inset(top: 2 + gap)) }
    pane.draw(on: &canvas, in: pageArea)
    if console.searchField == nil, status.onScreen.columns > bounds.width {
      return drawLongStatus(on: &canvas)
    }
    actionsUnderWay.draw(on: &canvas, in: bounds.inset(top: pageArea.maxY))
    var line = [status.isEmpty ? Span(situation.warning ?? "", theme.style(.waiting)) : Span(status.onScreen)]
    if let field = console.searchField {
      let hint = field.text.isEmpty ? " words to find, or -word to leave lines out" : ""
      let (text, cursor) = field.window(width: bounds.width - 1)
      line = [Span("/" + text), Span(hint, muted)]
      canvas.moveCursor(to: Point(bounds.x + 1 + cursor, bounds.maxY))
    }
    canvas.write(line, at: Point(bounds.x, bounds.maxY), width: bounds.width)
  }

  /// Covers the bottom of the page. The actions in flight move up, so that they stay in sight.
  private func drawLongStatus(on canvas: inout Canvas) {
    let extraRows = canvas.drawStatus(status, below: bounds, theme: theme)
    let area = Rect(size).inset(top: pageArea.maxY - extraRows).split(top: actionsUnderWay.rows.count).0
    canvas.fill(area)
    canvas.removeButtons(in: area)
    actionsUnderWay.draw(on: &canvas, in: area.inset(left: 1, right: 1))
  }

  private var alertText: TextRows {
    var text = TextRows(width: size.width - 2, theme: theme)
    // On a small screen, the page makes way for the evidence once the clock has started.
    if situation.second == 0 || size.height >= 30 {
      let bad = theme.style(.bad)
      text.add(situation.alert.page, prefix: [Span(" PAGE ", bad.adding(.reverse)), Span(" ")], style: bad)
    }
    text.add(situation.alert.goal, prefix: [Span(" GOAL ", theme.palette.neutralFill), Span(" ")])
    return text
  }

  private var actionsUnderWay: TextRows {
    var text = TextRows(width: bounds.width, theme: theme)
    for (index, (action, secondsLeft)) in situation.actionsUnderWay.enumerated() where situation.isOpen {
      let bar = progressBar(1 - Double(secondsLeft) / Double(max(1, action.seconds)), width: 10)
      text.addRow([
        Span("In flight \(index + 1)/\(Shift.maxActionsUnderWay) ", muted), Span(bar, theme.style(.waiting)),
        Span(" " + action.title), Span(secondsLeft > 0 ? ", \(secondsLeft) s left" : ", finishing", muted),
      ])
    }
    return text
  }

  private func drawTitle(on canvas: inout Canvas, in rect: Rect) {
    let right = [
      Span("\(situation.dashboard.failedCount)", theme.style(.bad).adding(.bold)),
      Span(
        size.width < 110
          ? " failed  " : " \(inflected("failed request", for: situation.dashboard.failedCount))  ", muted),
      Span(
        situation.countdown + "  ", theme.style(situation.healthySeconds > 0 ? Stage.Role.good : .waiting)),
      Span(clockState + "  "), Span(situation.dashboard.now.timeOfDay, Style(attributes: .bold)),
    ]
    let isWide = size.width >= 110
    let left =
      [
        Span((isWide ? "On call: " : "") + situation.alert.title, Style(attributes: .bold))
      ] + TitleBar.details(forSeed: situation.seed).map { Span("  " + $0, muted) }
    canvas.drawTitle((left + right).columns + 3 < rect.width ? left : [left[0]], right: right, in: rect)
  }

  private func runbook(width: Int) -> DashboardPane.Content {
    var text = TextRows(width: width, theme: theme)
    let service = console.browser.service.name
    for group in situation.actionGroups(for: service) {
      if size.height >= 34 { text.addBlankRow() }
      text.add("**\(group.name)** (\(group.facts))")
      text.add(group.summary, prefix: [Span("  ")], style: muted)
    }
    if text.rows.isEmpty { text.add("Nothing. Select another service.", style: muted) }
    return ("What you can do to \(service)", text)
  }

  private func advice(width: Int) -> DashboardPane.Content {
    var text = TextRows(width: width, theme: theme)
    text.add("**Paged at \(situation.pageTime.timeOfDay).** \(situation.alert.page) \(situation.alert.goal)")
    text.addBlankRow()
    text.add(
      "You have \(Shift.timeLimit) s, and then it has to stay healthy for \(Shift.holdTime) s. "
        + "Actions take time, and can make things worse. You can have \(Shift.maxActionsUnderWay) in flight. "
        + "It's fine to stop the damage before you know the cause.")
    for (index, line) in situation.advice.enumerated() {
      text.addBlankRow()
      text.add(line, prefix: [Span("\(index + 1). ", muted)])
    }
    return ("What your colleague says", text)
  }
}
