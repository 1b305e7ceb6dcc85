import Engine
import Figures
import Stage
import TUI

/// A dashboard, and the part of it that an operator is looking at.
package struct DashboardBrowser: Sendable {
  package struct Page: Equatable, Sendable {
    package static let overview = Page("Overview", selects: true)
    package static let map = Page("Map", selects: true)
    package static let metrics = Page("Metrics", selects: true)
    package static let logs = Page("Logs", selects: true, opensAtEnd: true)
    package static let traces = Page("Traces")
    package static let changes = Page("Changes")
    package static let deadLetters = Page("DLQ")
    static let standard: [Page] = [.overview, .map, .metrics, .logs, .traces, .changes, .deadLetters]

    package let title: String
    /// Whether the arrows select a service, instead of scrolling.
    package let selects: Bool
    let opensAtEnd: Bool

    package init(_ title: String, selects: Bool = false, opensAtEnd: Bool = false) {
      self.title = title
      self.selects = selects
      self.opensAtEnd = opensAtEnd
    }

    /// Whether it has both a list of services and something to scroll.
    var hasSidebar: Bool { selects && self != .overview && self != .map }
  }

  @Boxed package private(set) var dashboard: Dashboard
  package private(set) var page = Page.overview
  /// What the logs are being searched for.
  package private(set) var query = ""
  private(set) var selectedIndex = 0
  /// How many rows the page is from where it opened.
  private(set) var scrollDistance = 0
  /// The selected service's log, or else the matches of the search.
  private(set) var logLines: [Dashboard.Entry] = []

  package init(_ dashboard: Dashboard) {
    self.dashboard = dashboard
    readLogs()
  }

  package var service: Dashboard.Service { dashboard.services[selectedIndex] }
  /// Changes whenever the selection moves or the page scrolls.
  package var position: (service: Int, row: Int) { (selectedIndex, scrollDistance) }

  package var pages: [Page] { Page.standard.filter { $0 != .deadLetters || dashboard.deadLetters != nil } }

  package mutating func update(_ dashboard: Dashboard) {
    selectedIndex = selectedIndex.clamped(toLast: dashboard.services.count - 1)
    self.dashboard = dashboard
    readLogs()
  }

  package mutating func show(_ page: Page, searchingFor query: String = "") {
    self.page = page
    self.query = query
    scrollDistance = 0
    readLogs()
  }

  mutating func select(_ index: Int) {
    selectedIndex = index.clamped(toLast: dashboard.services.count - 1)
    show(page)
  }

  /// Selects or scrolls, in a pane that's drawn in `rect`. Returns false if the key does neither.
  @discardableResult
  package mutating func navigate(_ key: Key, _ pane: DashboardPane, in rect: Rect) -> Bool {
    if let point = key.click, let index = pane.serviceIndex(at: point, in: rect) {
      select(index)
      return true
    }
    guard let rows = key.scrollDistance(pageHeight: rect.height) else { return false }
    if page.selects, query.isEmpty, !page.hasSidebar || key == .up || key == .down {
      select(selectedIndex + rows)
    } else {
      scrollDistance += page.opensAtEnd ? -rows : rows
      scrollDistance = scrollDistance.clamped(toLast: pane.hiddenRowCount(in: rect))
    }
    return true
  }

  private mutating func readLogs() {
    logLines = query.isEmpty ? dashboard.log(of: service) : dashboard.searchLogs(for: query)
  }
}
