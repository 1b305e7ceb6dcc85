import Foundation
import Lessons
import Sampling
import Stage
import TUI
import Testing

@testable import App
@testable import Drills

@Suite(.long) struct DrillExportTests {
  private let home = DrillHome()

  @Test func `the console shows all of a long path`() throws {
    var app = home.app(DrillCatalog([OnCallSeries(library: home.library())]))
    try app.open(.new(DrillRecord(.onCall, subject: "errors", seed: 1)))
    app.catchUp()
    var drill = try #require(app.drill as? OnCallDrill)
    let path = String(repeating: "/folder", count: 20) + "/incident.html"
    drill.status = "Saved \(path)"
    var canvas = Canvas(Size(80, 24))
    drill.drawWithKeys(on: &canvas, theme: Theme())
    #expect(canvas.rows.joined().replacing(" ", with: "").contains(path), "\(canvas.rows)")
  }

  @Test func `X exports an incident as a page, or as a report`() throws {
    var app = home.app(DrillCatalog([OnCallSeries(library: home.library())]))
    try app.open(.new(DrillRecord(.onCall, subject: "errors", seed: 1)))
    app.catchUp()
    try app.press(". X enter X left left enter")
    let drill = try #require(app.drill)
    let stem = "\(home.folder)/\(drill.record.fileStem)"
    #expect(FileManager.default.fileExists(atPath: stem + ".html"))
    #expect(try String(contentsOfFile: stem + ".md", encoding: .utf8).contains(drill.report.title))
  }
}
