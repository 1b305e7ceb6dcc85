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
      ("Lamport", "lamport-clock"), ("idempotency", "charge-twice"), ("quorum", "eventual-vs-strong"),
      ("two generals", "two-generals"),
    ])
  func `a lesson is found by what it teaches`(_ text: String, _ id: String) {
    var menu = Self.menu(finding: text)
    #expect(menu.rows.first?.item == .lesson(id: id), "\(menu.rows.map(\.view.title))")
    #expect(menu.update(.enter) == [.openLesson(id, step: nil)])
  }

  @Test func `a word of the screen is explained, and leads to its lesson`() {
    let menu = Self.menu(finding: "PRIM")
    let row = menu.rows.first { if case .word = $0.item { true } else { false } }
    #expect(
      row?.view.title.hasPrefix("primary: ") == true && row?.item == .word("primary", lesson: "split-brain"))
  }

  @Test func `Esc lists everything again, with the found lesson selected`() {
    var menu = Self.menu(finding: "TrueTime")
    let found = menu.rows[menu.selected].item
    _ = menu.update(.escape)
    #expect(menu.needle == nil && menu.rows.count > 20 && menu.rows[menu.selected].item == found)
    menu = Self.menu(finding: "zebra")
    #expect(menu.rows.isEmpty && menu.status.contains("Nothing here is about"))
  }

  @Test func `only the chapter with the selected lesson is open, so that the course fits a small screen`() {
    var app = AppFlowTests.Home().app()
    let folded = app.frame(Size(80, 24)).rows
    #expect(folded.contains { $0.contains("2 Time and order") && $0.contains("0 of 7 done") })
    #expect(!folded.contains { $0.contains("A number that respects causes") })
    _ = app.update(.tab)
    let open = app.frame(Size(80, 24)).rows
    #expect(open.contains { $0.contains("A number that respects causes") })
    #expect(open.contains { $0.contains("1 Messages") && $0.contains("0 of 7 done") })
  }
}
