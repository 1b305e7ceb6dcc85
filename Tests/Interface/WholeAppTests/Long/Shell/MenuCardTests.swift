import Lessons
import Sampling
import TUI
import Testing

@testable import App

/// Lessons' recaps, opened from the menu.
@Suite struct MenuCardTests {
  typealias Home = AppFlowTests.Home

  private static func app(_ home: Home, done: [String]) -> App {
    var progress = CourseProgress()
    for id in done { progress.finish(id) }
    _ = home.files.createFolders()
    _ = home.files.progressFile.apply([.merge(progress)], fallingBackTo: CourseProgress())
    var app = home.app()
    app.resize(to: Size(80, 24))
    return app
  }

  private static func press(_ keys: [Key], _ app: inout App) { for key in keys { _ = app.update(key) } }

  @Test func `r opens a finished lesson's card, which scrolls to its end and no further`() throws {
    let home = Home()
    var app = Self.app(home, done: ["what-is-a-distributed-system"])
    Self.press([.home, .character("r")], &app)
    #expect(app.menu.card?.id == "what-is-a-distributed-system")
    _ = app.frame(Size(80, 24))
    Self.press(Array(repeating: .pageDown, count: 40), &app)
    let maxOffset = try #require(app.menu.card).offset
    #expect(maxOffset > 0)
    Self.press([.down, .end], &app)
    #expect(app.menu.card?.offset == maxOffset)
    let screen = Golden.text(app.frame(Size(80, 24)))
    #expect(screen.contains("▲ end"), "\(screen)")
    Self.press([.home], &app)
    #expect(app.menu.card?.offset == 0)
    app.resize(to: Size(300, 100))
    Self.press([.end], &app)
    #expect(app.menu.card?.offset == 0, "the whole card fits")
    Self.press([.escape], &app)
    #expect(app.menu.card == nil)
    Self.press([.character("r"), .enter], &app)
    guard let play = app.play else {
      Issue.record("the lesson is not open")
      return
    }
    #expect(play.lesson?.lesson.header.id == "what-is-a-distributed-system")
  }

  @Test func `unfinished lessons and systems have no card`() {
    let home = Home()
    var app = Self.app(home, done: [])
    Self.press([.home, .character("r")], &app)
    #expect(app.menu.card == nil && app.menu.status.contains("recap"))
    Self.press([.tab, .tab, .character("r")], &app)
    #expect(app.menu.card == nil && app.menu.status == "Only lessons have recaps.")
  }

  @Test(.long) func `a card can be drawn at any screen size`() {
    let home = Home()
    var app = Self.app(home, done: ["what-is-a-distributed-system"])
    Self.press([.home, .character("r"), .pageDown], &app)
    #expect(app.menu.card?.id == "what-is-a-distributed-system")
    for width in stride(from: 0, through: 120, by: 7) {
      for height in stride(from: 0, through: 40, by: 3) {
        app.resize(to: Size(width, height))
        #expect(app.frame(Size(width, height)).size == Size(width, height))
      }
    }
  }
}
