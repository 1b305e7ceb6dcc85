import Lessons
import Sampling
import TUI
import Testing

@testable import App

/// Finding lessons in the menu, by browsing or by searching for standard terms.
@Suite(.long) struct MenuSearchTests {
  private static func menu(finding text: String = "") -> Menu {
    var menu = AppFlowTests.Home().app().menu
    _ = menu.update(.character("/"), on: Size(80, 24))
    for scalar in text.unicodeScalars { _ = menu.update(.character(scalar), on: Size(80, 24)) }
    while menu.hasPendingWork { menu.doPendingWork() }
    return menu
  }

  @Test(
    arguments: [
      ("Lamport", "lamport-clocks"), ("idempotency", "idempotency"), ("quorum", "quorums"),
      ("two generals", "two-generals"),
    ])
  func `a lesson is found by what it teaches`(_ text: String, _ id: String) {
    var menu = Self.menu(finding: text)
    #expect(menu.rows.first?.item == .lesson(id: id), "\(menu.rows.map(\.view.title))")
    #expect(menu.update(.enter, on: Size(80, 24)) == [.openLesson(id, step: nil)])
  }

  @Test(
    arguments: [
      ("Berkeley's", "Berkeley algorithm", "clock-synchronization"),
      ("2PL", "two-phase locking", "isolation-levels"), ("3PC", "three-phase commit", "two-phase-commit"),
      ("zookeeper", "ZooKeeper", "leases-and-fencing"), ("chain repl", "chain replication", "primary-backup"),
    ])
  func `a topic without a lesson leads to the nearest one`(_ text: String, _ term: String, _ id: String) {
    #expect(Self.menu(finding: text).rows.contains { $0.item == .glossaryTerm(term, lesson: id) })
  }

  @Test(arguments: ["2PC", "3PC", "BFT", "HLC", "MITM", "OCC", "SMR", "SPOF", "WAL"])
  func `the glossary knows common abbreviations`(_ text: String) {
    #expect(Glossary.entries(for: text).flatMap(\.alternateForms).contains { $0.hasSuffix(text) })
  }

  @Test func `the search takes a shell's editing keys, and pasted text`() {
    var menu = Self.menu(finding: "a")
    for (key, query) in [(Key.control("u"), ""), (.paste("zq"), "zq"), (.control("w"), "")] {
      _ = menu.update(key, on: Size(80, 24))
      #expect(menu.query == query)
    }
  }

  @Test func `searching for CAP lists the CAP theorem first`() {
    let menu = Self.menu(finding: "CAP")
    #expect(menu.rows.first?.item == .lesson(id: "cap-theorem"), "\(menu.rows.map(\.view.title))")
    #expect(menu.selectedIndex == 0)
  }

  @Test func `a search from free play selects a system, although lessons match too`() {
    var menu = AppFlowTests.Home().app().menu
    for key in [Key.tab, .tab] + "/raft".unicodeScalars.map(Key.character) {
      _ = menu.update(key, on: Size(80, 24))
    }
    #expect(menu.rows.first?.isLesson == true)
    #expect(menu.rows[menu.selectedIndex].item == .system("raft"))
  }

  @Test func `searching for an on-screen label finds its definition and its lesson`() throws {
    let menu = Self.menu(finding: "PRIM")
    let entry = try #require(Glossary.entry(of: "primary"))
    let row = try #require(menu.rows.first { $0.item == .glossaryTerm("primary", lesson: "primary-backup") })
    #expect(row.view.title == "primary" && row.view.details.first == entry.definition)
  }

  @Test func `matches are ranked by where they were found, and a recap opens at its match`() throws {
    let course = try QuizCourse()
    let filler = String(repeating: "Some filler.\n\n", count: 30)
    let recap = "## recap · Recap\n\(filler)First this. The old primary\nis fenced off.\n"
    let lessons = [
      "a": QuizCourse.lesson("a") + recap + "```hint\n1. zebra\n```\n",
      "b": QuizCourse.lesson("b").replacing("minutes: 1", with: "minutes: 1\nconcepts: [fenced primary]")
        + recap,
      "c": QuizCourse.lesson("c").replacing("Lesson c", with: "A fenced primary") + recap,
      "d": QuizCourse.lesson("d") + "A fenced primary.\n## recap · Recap\nAn unfenced primary.\n",
    ]
    for (id, text) in lessons { try course.write(text, to: "\(id).lesson.md") }
    var app = course.app()
    app.ask("/Fenced prim")
    #expect(app.menu.rows.prefix(2).map(\.item) == [.lesson(id: "c"), .lesson(id: "b")])
    #expect(app.menu.view.sections.map(\.title) == ["In the title", "In the topics", CourseSearch.heading])
    try app.press(keys: "esc down")
    let origin = app.menu.selectedItem
    app.ask("/is the old primary fenced off")
    try #require(app.menu.selectedItem?.passage?.lesson != nil)
    try app.press(keys: "enter")
    #expect(app.screenText.contains("Some filler") && app.screenText.contains("is fenced off"))
    try app.press(keys: "esc esc")
    #expect(app.menu.selectedItem == origin && course.progress.isEmpty)
    app.ask("/zebra")
    #expect(app.menu.rows.isEmpty, "hints and solutions aren't part of the recap")
  }

  @Test func `a glossary term is found by its definition`() throws {
    let entry = try #require(Glossary.entry(of: "primary"))
    let rows = Self.menu(finding: entry.definition).rows
    #expect(rows.contains { $0.item.passage?.place == .term(entry.term, lesson: entry.lesson) })
  }

  @Test func `Esc returns to the row where the search began`() throws {
    var app = AppFlowTests.Home().app()
    try app.press(keys: "down down")
    let view = app.menu.view
    try app.press(keys: "/ paste-TrueTime esc")
    #expect(app.menu.query == nil && app.menu.view == view)
  }

  @Test func `a search that finds nothing says so`() {
    let menu = Self.menu(finding: "zebra")
    #expect(menu.rows.isEmpty && menu.status.contains("zebra"))
  }

  @Test func `chapters other than the selected one collapse to fit a small screen`() {
    var app = AppFlowTests.Home().app()
    _ = app.update(.left)
    let first = app.menu.page.sections[0]
    let second = app.menu.page.sections[1]
    let lesson = second.rows[1].view.title
    let rowsBefore = app.frame(Size(80, 24)).rows
    #expect(
      rowsBefore.contains { $0.contains(second.title) && $0.contains("0/\(second.rows.count)") })
    #expect(!rowsBefore.contains { $0.contains(lesson) })
    _ = app.update(.pageDown)
    let rowsAfter = app.frame(Size(80, 24)).rows
    #expect(rowsAfter.contains { $0.contains(lesson) })
    #expect(
      rowsAfter.contains { $0.contains(first.title) && $0.contains("0/\(first.rows.count)") })
  }

  @Test(arguments: ["home", "left", "right", "tab", "tab right", "tab tab"])
  func `no row of the menu is truncated at 80x24`(_ keys: String) throws {
    var app = AppFlowTests.Home().app()
    var drawnLines: [String] = []
    try app.press(keys: keys)
    for row in app.menu.rows {
      let screen = app.frame(Size(80, 24)).rows
      let line = try #require(screen.first { $0.hasPrefix("►") })
      #expect(line.contains(row.view.title) && !line.contains("…"), "\(line)")
      #expect(row.view.note.isEmpty || screen.contains { $0.contains(row.view.note) }, "\(line)")
      drawnLines += screen
      _ = app.update(.down)
    }
    // Every chapter is collapsed on at least one of these screens.
    for section in app.menu.page.sections where app.menu.page.collapsesSections {
      let heading = section.title
      let tally = "\(app.menu.tab == .freePlay ? " " : "0/")\(section.rows.count)"
      let isShownInFull = drawnLines.contains { $0.contains(heading) && $0.contains(tally) }
      #expect(isShownInFull, "\(heading)")
    }
  }

  @Test func `a lesson is found by a term in bold, even across lines`() throws {
    let course = try QuizCourse()
    try course.write(QuizCourse.lesson("a") + "`2**8` is a **zebra\ncrossing**.\n", to: "a.lesson.md")
    try course.write(QuizCourse.lesson("b") + "**One** zebra crossing, **two**.\n", to: "b.lesson.md")
    var app = course.app()
    app.ask("/zebra crossing")
    #expect(app.menu.rows.filter(\.isLesson).map(\.item) == [.lesson(id: "a")])
  }
}
