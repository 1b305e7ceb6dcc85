import Engine
import Incidents
import OnlineShop
import Panels
import Stage
import TUI

/// One frame of the console.
struct ConsoleScreen {
  let console: Console
  let situation: Situation
  let size: Size
  let theme: Theme
  let layout: ConsoleLayout
  /// How many times faster than real time the clock is running, or nil if it's paused.
  var speed: Int?
  var isReplay = false
  var status = ""

  private let alertText: TextRows

  init(_ console: Console, _ situation: Situation, size: Size, theme: Theme) {
    self.console = console
    self.situation = situation
    self.size = size
    self.theme = theme
    var text = TextRows(width: size.width - 2, theme: theme)
    // On a small screen, the page makes way for the evidence once the clock has started.
    if situation.second == 0 || size.height >= 30 {
      let bad = theme.style(.bad)
      text.add(situation.alert.page, prefix: [Span(" PAGE ", bad.adding(.reverse)), Span(" ")], style: bad)
    }
    text.add(situation.alert.goal, prefix: [Span(" GOAL ", theme.palette.neutralFill), Span(" ")])
    alertText = text
    let services = situation.dashboard.services
    let groups = situation.actionGroups(for: services[console.selectedIndex].name)
    let usualRows = size.width < 160 ? 2 : 1
    let caps = Self.caps(for: groups, in: Rect(Size(max(0, size.width - 2), usualRows)), theme: theme)
    layout = ConsoleLayout(
      size, alertHeight: text.rows.count, serviceCount: services.count,
      actionRows: max(usualRows, caps.last?.rect.maxY ?? 0), tab: console.tab)
  }

  var actionGroups: [Situation.ActionGroup] { situation.actionGroups(for: service.name) }

  /// How many of the expanded pane's rows don't fit.
  var hiddenRowCount: Int {
    guard let pane = console.expanded else { return 0 }
    let text = parts(width: layout.body.width).content(of: pane, height: 0, isExpanded: true).text
    return max(0, text.rows.count - contentRect(of: pane, in: layout.body).height)
  }

  private var service: Dashboard.Service { situation.dashboard.services[console.selectedIndex] }
  private var muted: Style { theme.style(.muted) }

  private var visiblePanes: [(pane: Console.Pane, rect: Rect)] {
    console.expanded.map { [($0, layout.body)] } ?? layout.panes
  }

  private func parts(width: Int) -> ConsolePanes {
    ConsolePanes(situation: situation, service: service, width: width, theme: theme)
  }

  func draw(on canvas: inout Canvas) {
    drawTitle(on: &canvas, in: layout.title)
    if console.expanded == nil {
      alertText.draw(on: &canvas, in: layout.alert)
      let graphs = situation.dashboard.overview
      parts(width: layout.overview.width).graphs(
        graphs, height: layout.overview.height, perBand: graphs.count
      )
      .draw(on: &canvas, in: layout.overview)
    }
    for (pane, rect) in visiblePanes { canvas.withClip(to: rect) { draw(pane, on: &$0, in: rect) } }
    canvas.withClip(to: layout.actions) { canvas in
      guard situation.isOpen else { return }
      canvas.drawHeading(
        [Span("Act on \(service.name)", Style(attributes: .bold))], in: layout.actions, theme: theme)
      for cap in actionCaps { canvas.write(cap.spans, at: cap.rect.origin, width: cap.rect.width) }
      guard actionGroups.isEmpty else { return }
      let note = Span("There are no actions for \(service.name). Select another service to act on.", muted)
      canvas.write([note], at: layout.actions.inset(top: 1).origin, width: layout.actions.width)
    }
    let warning = situation.warning.map { Span($0, theme.style(.waiting)) }
    canvas.write(
      [status.isEmpty ? warning ?? Span("") : Span(status)], at: layout.status.origin,
      width: layout.status.width)
    footer.draw(on: &canvas, in: layout.footer)
    if let chooser = console.chooser {
      canvas.dim(in: Rect(size), theme.palette.dimmed)
      chooser.pane(theme).draw(on: &canvas, in: Rect(size))
    }
  }

  // MARK: Clicks

  /// Returns the key that a click stands for.
  func key(at point: Point) -> Key? {
    actionCaps.first { $0.rect.contains(point) && layout.actions.contains(point) }.flatMap { Key($0.key) }
      ?? footer.key(at: point, in: layout.footer)
  }

  func serviceIndex(at point: Point) -> Int? {
    guard let frame = visiblePanes.first(where: { $0.pane == .services })?.rect else { return nil }
    let rect = contentRect(of: .services, in: frame)
    let count = situation.dashboard.services.count
    let index = offset(of: .services, hiddenCount: max(0, count - rect.height), in: rect) + point.y - rect.y
    return rect.contains(point) && index < count ? index : nil
  }

  // MARK: The top

  private func drawTitle(on canvas: inout Canvas, in rect: Rect) {
    let state = speed.map { "► \(isReplay ? "Replay" : "Live")" + ($0 > 1 ? " ×\($0)" : "") } ?? "Paused"
    let right = [
      Span("\(situation.dashboard.failedCount)", theme.style(.bad).adding(.bold)),
      Span(
        size.width < 110
          ? " failed  " : " \(inflected("failed request", for: situation.dashboard.failedCount))  ", muted),
      Span(
        situation.countdown + "  ", theme.style(situation.healthySeconds > 0 ? Stage.Role.good : .waiting)),
      Span(state + "  "), Span(situation.dashboard.now.timeOfDay, Style(attributes: .bold)),
    ]
    let isWide = size.width >= 110
    let left = [
      Span((isWide ? "On call: " : "") + situation.alert.title, Style(attributes: .bold)),
      Span("  seed \(situation.seed)", muted),
    ]
    canvas.drawTitle(left, right: right, in: rect)
  }

  // MARK: Panes

  /// On a small screen, the table's header doubles as its heading.
  private func contentRect(of pane: Console.Pane, in rect: Rect) -> Rect {
    rect.inset(top: pane == .services && !layout.hasTabs ? 2 : 1)
  }

  private func offset(of pane: Console.Pane, hiddenCount: Int, in rect: Rect) -> Int {
    if pane == .services { return max(0, min(console.selectedIndex - rect.height / 2, hiddenCount)) }
    let distance = min(console.scrollDistance, hiddenCount)
    return pane.opensAtEnd ? hiddenCount - distance : distance
  }

  private func draw(_ pane: Console.Pane, on canvas: inout Canvas, in frame: Rect) {
    let parts = parts(width: frame.width)
    let rect = contentRect(of: pane, in: frame)
    let isExpanded = console.expanded != nil
    let (title, text) = parts.content(of: pane, height: frame.height, isExpanded: isExpanded)
    let hiddenCount = max(0, text.rows.count - rect.height)
    let offset = offset(of: pane, hiddenCount: hiddenCount, in: rect)
    var heading = [Span(title, Style(attributes: .bold))]
    if pane == .services {
      let header = [Span(parts.tableHeader, muted)]
      if layout.hasTabs { heading = header }
      canvas.write(header, at: Point(rect.x, rect.y - 1), width: rect.width)
      canvas.moveCursor(to: Point(rect.x, rect.y + console.selectedIndex - offset))
    } else if layout.hasTabs, !isExpanded {
      heading = tabs
    }
    let arrows = (offset > 0 ? "▲" : "") + (offset < hiddenCount ? "▼" : "")
    let note = arrows.isEmpty ? "" : isExpanded ? " \(arrows) more" : " \(arrows) \(pane.rawValue) expands"
    canvas.drawHeading(heading, note: note, in: frame, theme: theme)
    text.draw(on: &canvas, in: rect, offset: offset)
  }

  private var tabs: [Span] {
    Console.Pane.tabs.flatMap { pane -> [Span] in
      let style = pane == console.tab ? Style(attributes: [.bold, .underline]) : muted
      return [Span(" \(pane.rawValue) ", theme.palette.keyCap), Span(" "), Span("\(pane)", style), Span(" ")]
    }
  }

  // MARK: The bottom

  private typealias KeyCap = (key: String, spans: [Span], rect: Rect)

  private var actionCaps: [KeyCap] {
    Self.caps(for: actionGroups, in: layout.actions.inset(top: 1), theme: theme)
  }

  /// Wraps the actions' key caps onto as many rows as it takes. They leave out durations if `area` is tight.
  private static func caps(for groups: [Situation.ActionGroup], in area: Rect, theme: Theme) -> [KeyCap] {
    let muted = theme.style(.muted)
    func place(showsTimes: Bool) -> [KeyCap] {
      var point = area.origin
      return groups.enumerated().map { index, group in
        let key = "\((index + 1) % 10)"
        let detail = group.actions.count > 1 ? "…" : showsTimes ? " \(group.actions[0].seconds) s" : ""
        let spans = [Span(" \(key) ", theme.palette.keyCap), Span(" " + group.name), Span(detail, muted)]
        let width = spans.reduce(0) { $0 + $1.text.columns }
        if point.x + width > area.maxX { point = Point(area.x, point.y + 1) }
        defer { point.x += width + (showsTimes ? 3 : 1) }
        return (key, spans, Rect(Size(width, 1), at: point))
      }
    }
    let roomy = place(showsTimes: true)
    return roomy.allSatisfy { area.encloses($0.rect) } ? roomy : place(showsTimes: false)
  }

  private var footer: FooterBar {
    let clock = [("space", speed == nil ? "run" : "pause"), ("enter", "+\(Console.skipSeconds) s")]
    let time = situation.isOpen ? clock : isReplay ? [] : [("enter", "diagnosis")]
    let panes = layout.hasTabs ? [] : [("l", "logs"), ("m", "metrics"), ("t", "traces")]
    var items = [("up down", "service")] + time + panes
    if let pane = console.expanded {
      items = [("esc", "back"), ("up down", pane == .services ? "service" : "scroll")]
      items += (pane == .logs || pane == .metrics ? [("left right", "service")] : []) + time
    }
    if situation.isOpen { items += [("H", "ask a colleague"), ("f", "speed"), ("G", "give up")] }
    items += (console.expanded == nil ? [("q", "menu")] : []) + [("?", "help")]
    return FooterBar(items: items.map { (key: $0.0, label: $0.1) }, pinnedCount: 1, theme: theme)
  }
}
