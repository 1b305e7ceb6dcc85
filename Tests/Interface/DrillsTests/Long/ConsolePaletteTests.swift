import Lessons
import Sampling
import TUI
import Testing

@testable import App
@testable import Drills

@Suite(.long) struct ConsolePaletteTests {
  private let home = DrillHome()

  @Test func `the palette starts an action on a service that isn't selected`() throws {
    var app = home.app(DrillCatalog([OnCallSeries(library: home.library())]))
    try app.open(.new(DrillRecord(.onCall, subject: "errors", seed: 1)))
    app.catchUp()
    #expect(app.screen.keys.listed.allSatisfy { $0.command != "flush all" })
    for key in [Key.character(":"), .paste("flush the cache"), .enter] { _ = app.update(key) }
    #expect(app.drill?.record.lines == ["at 0 flush all"])
  }

  @Test func `the palette takes waits and actions as plain mode does`() throws {
    var app = home.app(DrillCatalog([OnCallSeries(library: home.library())]))
    try app.open(.new(DrillRecord(.onCall, subject: "errors", seed: 1)))
    for line in ["wait 10", "wait 1", "admit 5"] {
      app.catchUp()
      for key in [Key.character(":"), .paste(line), .enter] { _ = app.update(key) }
    }
    #expect(app.drill?.record.lines.contains("at 11 admit 5") == true)
  }
}
