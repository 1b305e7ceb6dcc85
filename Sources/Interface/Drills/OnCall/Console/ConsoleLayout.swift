import TUI

/// Where each part of the console goes.
struct ConsoleLayout {
  let title: Rect
  /// The page and the goal.
  let alert: Rect
  let overview: Rect
  /// Everything between the title and the actions, for a pane that's expanded.
  let body: Rect
  /// Each includes a row for its heading.
  let panes: [(pane: Console.Pane, rect: Rect)]
  /// Whether there's room for only one pane besides the services.
  let hasTabs: Bool
  let actions: Rect
  let status: Rect
  let footer: Rect

  init(_ size: Size, alertHeight: Int, serviceCount: Int, actionRows: Int, tab: Console.Pane) {
    hasTabs = size.width < 110 || size.height < 30
    let gap = size.height >= 33 ? 1 : 0
    let isTall = size.height >= 48
    var rest = Rect(size).inset(left: 1, right: 1)
    func takeTop(_ rows: Int, then gap: Int = 0) -> Rect {
      defer { rest = rest.inset(top: rows + gap) }
      return rest.split(top: rows).0
    }
    func takeBottom(_ rows: Int) -> Rect {
      defer { rest = rest.inset(bottom: rows) }
      return rest.split(bottom: rows).1
    }
    title = takeTop(1, then: isTall ? 1 : 0)
    footer = Rect(size).split(bottom: 1).1
    _ = takeBottom(1)
    status = takeBottom(1)
    actions = takeBottom(1 + actionRows)
    body = rest
    alert = takeTop(alertHeight, then: gap)
    overview = takeTop(isTall ? 8 : size.height >= 30 ? 5 : size.height >= 20 ? 3 : 0, then: gap)
    let tableHeight = min(
      max(serviceCount + 2, hasTabs ? 0 : 10), max(3, rest.height - (hasTabs ? 5 : 7 + gap)))
    let upper = takeTop(tableHeight, then: gap)
    if hasTabs {
      panes = [(.services, upper), (tab, rest)]
      return
    }
    let metrics = isTall ? [(Console.Pane.metrics, takeTop(7, then: gap))] : []
    let sideWidth = upper.width * 2 / 5
    let (services, side) = upper.split(right: min(sideWidth, max(upper.width / 3, upper.width - 90)))
    let (changes, started) = side.split(bottom: max(3, side.height / 3))
    let (logs, traces) = rest.split(right: sideWidth)
    panes =
      [
        (.services, services.inset(right: 2)), (.changes, changes), (.actions, started),
        (.logs, logs.inset(right: 2)), (.traces, traces),
      ] + metrics
  }
}
