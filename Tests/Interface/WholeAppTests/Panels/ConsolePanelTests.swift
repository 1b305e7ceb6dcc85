import Engine
import Figures
import Sessions
import Stage
import TUI
import Testing

@testable import App
@testable import Panels

/// The on-call console, as a tab in free play.
@Suite struct ConsolePanelTests {
  @Test func `only a monitored system has the tab`() throws {
    #expect(try PlayScreen.free("shop").layout.tabs.panels.contains(.console))
    #expect(try !PlayScreen.free("raft").layout.tabs.panels.contains(.console))
  }

  @Test func `a move acts on the console's selection, and rewinding takes it off the console`() throws {
    var play = try PlayScreen.free("shop")
    _ = play.run(line: "seek 2s")
    for key in [Key.tab, .tab, .down, .character("c")] { _ = play.update(key) }
    func isSilent(at time: String) -> Bool {
      _ = play.run(line: "seek \(time)")
      return play.renderScreen().rows.contains { $0.contains("web1") && $0.contains("no data") }
    }
    #expect(isSilent(at: "5s"))
    #expect(!isSilent(at: "1500ms"))
  }

  /// An incident draws the same pane, and there the learner has to infer these faults from their symptoms.
  @Test func `the service map shows no partition, loss or wrong clock`() throws {
    var play = try PlayScreen.free("shop", Size(120, 35))
    for line in ["seek 1s", "isolate web1", "clock web2 +7s", "seek 2500ms"] { _ = play.run(line: line) }
    _ = play.run(line: "clocks off")
    var browser = DashboardBrowser(try #require((play.world as? any Monitored)?.dashboard(since: .zero)))
    browser.show(.map)
    var canvas = Canvas(play.size)
    DashboardPane(browser, theme: Theme()).draw(on: &canvas, in: Rect(canvas.size))
    let map = canvas.rows.joined(separator: "\n")
    let picture = play.renderScreen().rows.joined(separator: "\n")
    #expect(map.contains("web1"), "\(map)")
    for sign in ["╳", "cut off", "lost", "clock"] {
      #expect(picture.contains(sign) && !map.contains(sign), "\(sign)\n\(picture)\n\(map)")
    }
  }

  @Test func `unhealthy services keep their rows, wherever they are in the list`() {
    let names = (10..<30).map { "web\($0)" }
    var dashboard = Dashboard(period: Instant.zero...Instant.zero, roster: Roster(nodes: names))
    dashboard.services = names.map(Dashboard.Service.init)
    for (index, name) in names.enumerated().reversed().prefix(10) {
      dashboard.services[index].state = .waiting
      var canvas = Canvas(Size(78, 13))
      DashboardPane(DashboardBrowser(dashboard), theme: Theme()).draw(on: &canvas, in: Rect(canvas.size))
      #expect(
        names[index...].allSatisfy { name in canvas.rows.contains { $0.hasPrefix(" " + name) } }, "\(name)")
    }
  }
}
