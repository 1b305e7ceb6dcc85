import Foundation
import Lessons
import TUI
import Testing

@testable import App

/// The fast track and lesson prerequisites. Both are only advice: no lesson is ever locked.
@Suite struct MenuFastTrackTests {
  typealias Home = AppFlowTests.Home

  private static func menu(_ home: Home) -> Menu { home.app().menu }

  private static func lessons(_ menu: Menu) -> [String] {
    menu.rows.compactMap { if case .lesson(let id) = $0.item { id } else { nil } }
  }

  @Test func `f toggles the fast track and selects its next lesson`() {
    let home = Home()
    var progress = CourseProgress()
    let finishedID = CourseOutline.builtIn.fastTrack[0]
    progress.finish(finishedID)
    _ = home.files.createFolders()
    _ = home.files.progressFile.apply([.merge(progress)], fallingBackTo: CourseProgress())
    var menu = Self.menu(home)
    let allIDs = Self.lessons(menu)
    _ = menu.update(.character("f"))
    #expect(Self.lessons(menu) == allIDs.filter(CourseOutline.builtIn.fastTrack.contains))
    #expect(!menu.rows.contains { if case .system = $0.item { true } else { false } })
    let tally = "1 of \(Self.lessons(menu).count) done."
    #expect(menu.status.hasPrefix("System design interview prep: \(tally)"))
    guard case .lesson(let id) = menu.rows[menu.selectedIndex].item else {
      Issue.record("no lesson is selected")
      return
    }
    #expect(id == CourseOutline.builtIn.fastTrack.first { allIDs.contains($0) && $0 != finishedID })
    #expect(menu.update(.enter) == [.openLesson(id, step: nil)])
    _ = menu.update(.character("f"))
    #expect(Self.lessons(menu) == allIDs && menu.rows[menu.selectedIndex].item == .lesson(id: id))
  }

  @Test func `fast-track lessons say so in their details, and the filter survives opening a lesson`() throws {
    let home = Home()
    var app = home.app()
    for id in Self.lessons(app.menu) {
      let row = try #require(app.menu.rows.first { $0.item == .lesson(id: id) })
      let isMarked = row.view.details.contains { $0.hasPrefix("Interview prep: lesson ") }
      #expect(isMarked == CourseOutline.builtIn.fastTrack.contains(id), "\(id)")
    }
    _ = app.update(.character("f"))
    _ = app.update(.enter)
    guard app.play != nil else {
      Issue.record("no lesson is open")
      return
    }
    for key in [Key.escape, .character("L")] { _ = app.update(key) }
    #expect(
      app.menu.showsFastTrackOnly
        && Self.lessons(app.menu).allSatisfy(CourseOutline.builtIn.fastTrack.contains))
  }

  @Test func `the advice about prerequisites reflects the learner's progress`() throws {
    let home = Home()
    let title = try #require(home.app().library.title(of: "what-is-a-distributed-system"))
    func advice() throws -> String {
      let row = try #require(Self.menu(home).rows.first { $0.item == .lesson(id: "unreliable-networks") })
      return try #require(row.view.details.first { $0.contains(title) })
    }
    #expect(try advice() == "Recommended first: \(title).")
    var progress = CourseProgress()
    progress.finish("what-is-a-distributed-system")
    _ = home.files.createFolders()
    _ = home.files.progressFile.apply([.merge(progress)], fallingBackTo: CourseProgress())
    #expect(try advice() == "Builds on: \(title) (done).")
  }
}
