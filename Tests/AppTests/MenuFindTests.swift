import Lessons
import Sampling
import TUI
import Testing

@testable import App

/// People find what they look for by the words that books use.
@Suite struct MenuFindTests {
  private static func menu(finding text: String = "") -> Menu {
    var menu = AppFlowTests.Home().app().menu
    _ = menu.update(.character("/"))
    for scalar in text.unicodeScalars { _ = menu.update(.character(scalar)) }
    return menu
  }

  @Test(
    .long,
    arguments: [
      ("Lamport", "lamport-clocks"), ("idempotency", "idempotency"), ("quorum", "quorums"),
      ("two generals", "two-generals"),
    ])
  func `a lesson is found by what it teaches`(_ text: String, _ id: String) {
    var menu = Self.menu(finding: text)
    #expect(menu.rows.first?.item == .lesson(id: id), "\(menu.rows.map(\.view.title))")
    #expect(menu.update(.enter) == [.openLesson(id, step: nil)])
  }

  @Test func `searching for CAP lists the CAP theorem first`() {
    let menu = Self.menu(finding: "CAP")
    #expect(menu.rows.first?.item == .lesson(id: "cap-theorem"), "\(menu.rows.map(\.view.title))")
    #expect(menu.selected == 0)
  }

  @Test func `a word of the screen is explained, and leads to its lesson`() throws {
    let menu = Self.menu(finding: "PRIM")
    let entry = try #require(Glossary.entry(of: "primary"))
    let row = try #require(menu.rows.first { $0.item == .word("primary", lesson: "primary-backup") })
    #expect(row.view.title == "primary" && row.view.details.first == entry.sentence)
  }

  @Test func `Esc lists everything again, with the found lesson selected`() {
    var menu = Self.menu(finding: "TrueTime")
    let found = menu.rows[menu.selected].item
    _ = menu.update(.escape)
    #expect(menu.query == nil && menu.rows.count > 20 && menu.rows[menu.selected].item == found)
    menu = Self.menu(finding: "zebra")
    #expect(menu.rows.isEmpty && menu.status.contains("Nothing matches"))
  }

  @Test func `only the chapter with the selected lesson is open, so that the course fits a small screen`() {
    var app = AppFlowTests.Home().app()
    let first = app.menu.sections[0]
    let second = app.menu.sections[1]
    let lesson = second.rows[1].view.title
    let folded = app.frame(Size(80, 24)).rows
    #expect(folded.contains { $0.contains(second.title) && $0.contains("0 of \(second.rows.count) done") })
    #expect(!folded.contains { $0.contains(lesson) })
    _ = app.update(.tab)
    let open = app.frame(Size(80, 24)).rows
    #expect(open.contains { $0.contains(lesson) })
    #expect(open.contains { $0.contains(first.title) && $0.contains("0 of \(first.rows.count) done") })
  }

  @Test func `no row of the menu is truncated at 80x24`() throws {
    var app = AppFlowTests.Home().app()
    var seen: [String] = []
    _ = app.update(.home)
    for row in app.menu.rows {
      let screen = app.frame(Size(80, 24)).rows
      let line = try #require(screen.first { $0.hasPrefix("│►") })
      #expect(line.contains(row.view.title) && !line.contains("…"), "\(line)")
      #expect(row.view.note.isEmpty || line.contains(row.view.note), "\(line)")
      seen += screen
      _ = app.update(.down)
    }
    // Each chapter is folded on some of these screens.
    for section in app.menu.sections where !section.topics.isEmpty {
      let heading = "\(section.title)  \(section.topics)"
      let tally = "0 of \(section.rows.count) done"
      let isWhole = seen.contains { $0.contains(heading) && $0.contains(tally) }
      #expect(isWhole, "\(heading)")
    }
  }
}
