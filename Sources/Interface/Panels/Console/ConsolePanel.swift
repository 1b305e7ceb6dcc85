import Engine
import Figures
import Sessions
import Stage
import TUI

extension PanelID { static let console = PanelID("console") }

/// The on-call console's dashboard, for a run that's `Monitored`.
struct ConsolePanel: Panel {
  static let info = PanelInfo(
    id: .console, title: "The console", traits: [.searchable, .scrollable],
    view: ViewInfo(
      name: "console", help: "an operator's metrics, logs and traces", parseArgument: parseArgument),
    keys: [
      PanelKey(key: .pageUp, help: "scroll the console up"),
      PanelKey(key: .pageDown, help: "scroll the console down"),
    ])

  /// How far back the charts go.
  private static let length = Duration.seconds(120)
  private static let absence = "This system has no console."

  private var browser: DashboardBrowser?
  /// The run's selected node at the last refresh.
  private var followedName: String?

  /// It has a map of its own, so it takes the diagram's place at any size.
  var preferredSize: PreferredSize? { .column(width: 10_000, rows: 24) }

  private static func parseArgument(_ reader: inout TokenReader) throws(Diagnostic) -> String {
    let names = DashboardBrowser.Page.standard.map { $0.title.lowercased() }
    reader.offer(words: names)
    return reader.isAtEnd ? "" : try reader.choice(of: names)
  }

  mutating func refresh(in context: ViewContext) {
    guard isOpen(in: context), let session = context.run.session else { return }
    // Telemetry arrives once a second.
    let isFresh = browser?.dashboard.now.timeOfDay == context.now.timeOfDay && context.isPlaying
    let start = max(.zero, context.now - Self.length)
    if !isFresh, var dashboard = (session.world as? any Monitored)?.dashboard(since: start) {
      let commands = sortedByPosition(session.scenario.script + session.branches.commands)
      dashboard.changes = commands.filter { $0.position.instant <= context.now }.suffix(50).reversed().map {
        guard case .set(let name, let value) = $0.content else {
          return Dashboard.Entry(context.commandText.print($0.content), at: $0.position.instant)
        }
        return Dashboard.Entry(
          context.world.labels.change(ofSetting: name, to: value), at: $0.position.instant)
      }
      if browser == nil { browser = DashboardBrowser(dashboard) } else { browser?.update(dashboard) }
    }
    let name = context.selectedNode.map(context.roster.name)
    // The support desk isn't a node, so the run's selection can't follow the console there.
    guard name != followedName else { return }
    followedName = name
    if let index = browser?.dashboard.services.firstIndex(where: { $0.name == name }) {
      browser?.select(index)
    }
  }

  private func tabBar(of browser: DashboardBrowser, _ theme: Theme) -> TabBar {
    let index = browser.pages.firstIndex(of: browser.page)
    return TabBar(browser.pages.map(\.title), selectedIndex: index, keys: "left right", theme: theme)
  }

  private func areas(in rect: Rect) -> (tabs: Rect, page: Rect) {
    rect.inset(left: 1, right: 1).split(top: 1)
  }

  func draw(on canvas: inout Canvas, in rect: Rect, _ context: ViewContext, _ frame: PanelFrame) {
    let (tabs, page) = areas(in: rect)
    guard !tabs.isEmpty else { return }
    guard let browser else {
      return canvas.withClip(to: tabs) { _ = $0.write(Self.absence, at: tabs.origin) }
    }
    tabBar(of: browser, frame.theme).draw(on: &canvas, in: tabs)
    DashboardPane(browser, theme: frame.theme).draw(on: &canvas, in: page)
  }

  func describe(in context: ViewContext) -> [String] {
    guard isOpen(in: context) else { return [] }
    guard let browser else { return [Self.absence] }
    let text = DashboardText(browser.dashboard)
    func list(_ entries: [Dashboard.Entry]) -> [String] {
      entries.flatMap { ["\($0.time.timeOfDay) \($0.text)"] + $0.details }
    }
    switch browser.page {
    case .map: return text.map
    case .metrics: return [browser.service.name] + text.charts(browser.service.graphs)
    case .logs: return [browser.service.name] + list(browser.logLines.suffix(20))
    case .traces: return list(text.traces())
    case .changes: return list(browser.dashboard.changes)
    case .deadLetters: return list(browser.dashboard.deadLetters ?? [])
    default: return [DashboardText.windowNote] + text.services
    }
  }

  mutating func handle(_ event: PanelEvent, in context: ViewContext) -> [Intent]? {
    if browser == nil { refresh(in: context) }
    guard let current = browser else { return nil }
    let (tabs, page) = areas(in: context.rect ?? Rect(context.size))
    let pane = DashboardPane(current, theme: Theme())
    switch event {
    case .show(let name):
      browser?.show(current.pages.first { $0.title.lowercased() == name } ?? .overview)
      return nil
    case .find: browser?.show(.logs, searchingFor: context.searchText)
    case .close where !current.query.isEmpty: browser?.show(.logs)
    case .move(let arrow) where arrow.isVertical:
      browser?.navigate(arrow == .up ? .up : .down, pane, in: page)
    case .move(let arrow): browser?.show(current.pages.cycle(from: current.page, by: arrow.step) ?? .overview)
    case .key(let key): browser?.navigate(key, pane, in: page)
    case .click(let click) where tabs.contains(click.point):
      let index = tabBar(of: current, Theme()).index(atColumn: click.point.x, in: tabs)
      browser?.show(index.map { current.pages[$0] } ?? current.page)
    case .click(let click):
      if let index = pane.serviceIndex(at: click.point, in: page) { browser?.select(index) }
    default: return nil
    }
    // The action bar acts on the run's selection.
    return browser.flatMap { $0.dashboard.node(of: $0.service) }.map { [.highlight(.node($0))] } ?? []
  }
}
