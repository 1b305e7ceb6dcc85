import Engine
import Figures
import Foundation
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Stage

/// The live picture beside the menu's list.
@Suite(.long) struct MenuPreviewTests {
  private static let size = Size(80, 24)

  /// Returns the text of the area in which the picture goes.
  private static func picture(in app: inout App) -> [Substring] {
    app.frame(size).rows[6..<14].map { $0.dropFirst(38) }
  }

  private static func isBlank(_ picture: [Substring]) -> Bool { picture.joined().allSatisfy(\.isWhitespace) }

  private static func waitForPicture(in app: inout App) {
    while app.isAnimating, isBlank(picture(in: &app)) {
      app.tick(.milliseconds(33))
      Thread.sleep(forTimeInterval: 0.01)
    }
  }

  @Test func `the preview moves, and then stops by itself`() {
    let home = AppFlowTests.Home()
    var app = home.app()
    Self.waitForPicture(in: &app)
    var pictures: Set<[Substring]> = []
    for _ in 0..<Int(MenuPreview.playTime / .milliseconds(250)) {
      app.tick(.milliseconds(250))
      pictures.insert(Self.picture(in: &app))
    }
    #expect(pictures.count > 5)
    #expect(!app.isAnimating && !Self.isBlank(Self.picture(in: &app)))
  }

  @Test func `most frames redraw only the messages, and none is stale for long`() {
    let home = AppFlowTests.Home()
    var app = home.app()
    Self.waitForPicture(in: &app)
    var (reusedCount, staleCount) = (0, 0)
    for _ in 0..<120 {
      app.tick(.milliseconds(33))
      let frame = app.frame(Self.size)
      var fresh = Canvas(Self.size)
      app.menu.drawWithKeys(on: &fresh, theme: app.theme)
      if !frame.dirtyRows.contains(0) { reusedCount += 1 }
      staleCount = frame.cells == fresh.cells ? 0 : staleCount + 1
      #expect(staleCount < 3)
    }
    #expect(reusedCount > 100)
  }

  @Test func `moving through the list doesn't wait for a preview`() {
    let home = AppFlowTests.Home()
    var app = home.app()
    for index in 1...5 {
      _ = app.update(.down)
      app.tick(.milliseconds(33))
      #expect(app.menu.selectedIndex == index && !app.jobs.isRunning)
      #expect(Self.isBlank(Self.picture(in: &app)))
    }
  }

  @Test(arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `a small preview has few words, and none that collide`(_ name: String) throws {
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    play.controller.session.advance(by: play.world.playground.simulatedTime(in: .seconds(3)))
    let board = StagePane(previewOf: play.world, theme: Theme()).backdrop(in: Rect(Size(42, 10))).board
    let words = board.canvas.rows.flatMap { $0.split { !$0.isLetter && !$0.isNumber } }
    #expect(words.count <= 40 && board.map.defects == [], Comment(rawValue: Golden.text(board.canvas)))
  }

  @Test(arguments: ["left", "tab", "tab tab"])
  func `every lesson and system has a picture and its whole summary at 80x24`(_ keys: String) throws {
    let home = AppFlowTests.Home()
    var app = home.app()
    try app.press(keys: keys)
    for row in app.menu.rows {
      Self.waitForPicture(in: &app)
      #expect(!Self.isBlank(Self.picture(in: &app)), "\(row.view.title)")
      let details = app.frame(Self.size).rows.map { $0.dropFirst(38) }.joined().filter(\.isLetter)
      let summary = try #require(row.view.details.first)
      #expect(details.contains(summary.filter(\.isLetter)), "\(row.view.title)")
      _ = app.update(.down)
    }
  }
}
