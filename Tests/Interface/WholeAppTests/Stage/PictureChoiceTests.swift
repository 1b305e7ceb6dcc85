import Engine
import Figures
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The lessons' pictures in free play.
@Suite struct PictureChoiceTests {
  @Test func `one key switches to TrueTime's regions and back`() throws {
    var play = try PlayScreen.free("truetime")
    let key = try #require(Key(ViewTabs.pictureKey))
    for showsRuler in [false, true] {
      #expect(play.renderScreen().buttons.contains { $0.key == key })
      _ = play.update(key)
      let figure = play.world.declaredDiagram(topics: play.context.topics)?.figures.first
      #expect((figure is TimeRuler) == showsRuler)
    }
  }

  @Test(.tooSlowForCI("visits every step of the course"))
  func `free play offers every kind of figure that a lesson asks for`() throws {
    for lesson in try TextScenes.lessonPaths.map(TextScenes.lesson) {
      for step in lesson.steps {
        guard let topics = step.layout?.fields else { continue }
        let scenario = lesson.scenarios[step.part]
        let world = Session(scenario).world
        func kinds(_ topics: [String]) -> [String] {
          world.declaredDiagram(topics: topics)?.figures.map { "\(type(of: $0))" } ?? []
        }
        let offered = Set(kinds([]) + world.pictures.flatMap { kinds($0.topics) })
        #expect(offered.isSuperset(of: kinds(topics)), "Add \(topics) to \(scenario.system.name)'s pictures")
      }
    }
  }

  @Test(
    .tooSlowForCI("draws each system's pictures"),
    arguments: try Catalog.netsplit.names.filter { try !PlayScreen.free($0).world.pictures.isEmpty })
  func `each picture is clean, and differs from the others`(_ name: String) throws {
    guard Sample.includes(.system(name)) else { return }
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    play.advance(by: .seconds(2))
    var seen: Set<[String]> = []
    for number in 1...play.world.pictures.count {
      _ = play.run(line: "picture \(number)")
      let reproduction = "netsplit play \(name), then picture \(number) at 2s"
      expectCleanScreens(play, reproduction)
      let rows = play.renderScreen().cropped(to: try #require(play.layout[.diagram])).rows
      let isNew = seen.insert(rows).inserted
      #expect(isNew, play.report(reproduction))
    }
  }
}
