import Engine
import Lessons
import Sampling
import TUI
import Testing

@testable import App
@testable import Panels

/// A puzzle's settings, which go in the action bar, and the prompts that follow a move.
@Suite struct SettingsBarTests {
  private static let library = AppFlowTests.Home().app().library

  @Test(.long, arguments: Sample.of(Lesson.allIDs, every: 6))
  func `every setting is in view, and costs the picture none of its width`(_ id: String) throws {
    let lesson = try Self.library.lesson(id)
    for step in lesson.steps {
      for (index, page) in Page.pages(of: step).enumerated() {
        guard let activity = page.activity, activity.listedKinds.contains(.set) else { continue }
        var play = PlayScreen(lesson, step: step.id, isPreview: true)
        if index != play.lesson?.pageIndex { play.turnPage(.to(page: index)) }
        play.perform(OpenSettingsCommand())
        for size in PageProof.sizes {
          play.size = size
          let report = play.report("netsplit learn \(id) --step \(step.id)")
          let bar = try #require(play.layout.settingsBar, report)
          let picture = try #require(play.layout[.diagram], report)
          #expect(picture.intersection(bar).isEmpty, report)
          #expect(picture.height >= ScreenLayout.fullDiagram.height - 1, report)
          #expect(picture.width >= 80 || play.context.lessonPanels.contains { $0 != .settings }, report)
          let text = play.renderScreen().cropped(to: bar).rows.joined()
          #expect(
            activity.allowedSettings.allSatisfy { text.contains(play.world.labels[.setting($0)]) }, report)
        }
      }
    }
  }

  @Test func `a click selects a setting and shows its help, and the picture holds still`() throws {
    var play = PlayScreen(try Self.library.lesson("circuit-breakers"), step: "choose")
    let layout = play.layout
    let bar = try #require(layout.settingsBar)
    let setting = try #require(play.world.parameters.first { $0.name == "fallback" })
    let row = play.renderScreen().rows[bar.y]
    let x = row[..<(try #require(row.firstRange(of: setting.label))).lowerBound].count
    _ = play.update(Mouse(.press, Point(x, bar.y)), on: nil)
    #expect(play.status.lowercased() == setting.summary.lowercased() && play.session.movesSoFar.isEmpty)
    _ = play.update(.right)
    #expect(play.session.movesSoFar.map(\.content) == [.set(parameter: "fallback", to: .bool(true))])
    #expect(play.layout[.diagram] == layout[.diagram])
  }

  @Test func `a request that's turned down on the spot says why`() throws {
    var play = PlayScreen(try Self.library.lesson("system-models"), step: "restart")
    _ = play.update(.character("t"))
    #expect(
      play.visibleStatusLine.isPause, play.report("netsplit learn system-models --step restart, then t"))
  }

  @Test(arguments: [("secure-channels", "rob", "i"), ("truetime", "audit", "left")])
  func `a puzzle that still needs a request offers another move first`(
    id: String, step: String, key: String
  )
    throws
  {
    var play = PlayScreen(try Self.library.lesson(id), step: step)
    _ = play.update(try #require(Key(key)))
    try #require(play.session.movesSoFar.count == 1)
    #expect(!play.renderScreen().rows.joined().contains("Press Space"))
  }
}
