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
      #expect(Prompt(in: play).palette.rows.contains { $0.key == key.description })
      _ = play.update(key)
      let figure = play.world.declaredDiagram(picture: play.context.picture)?.figures.first
      #expect((figure is TimeRuler) == showsRuler)
    }
  }

  @Test func `reloading a lesson keeps its view and its place in the course`() throws {
    let lesson = try TextScenes.lesson(TextScenes.lessonPaths[0])
    var play = PlayScreen(LessonRun(lesson, isPreview: true), LessonRun.makeSession(for: lesson), step: nil)
    play.course.lessonTitle = { $0.uppercased() }
    play.size = Size(120, 35)
    play.selection = .node(NodeID(1))
    play.putOnStage(StagedView(panel: .spaceTime))
    play.reload(lesson)
    #expect(play.course.lessonTitle("quorums") == "QUORUMS")
    #expect(
      play.size == Size(120, 35) && play.selection == .node(NodeID(1)) && play.workspace.stage == .spaceTime)
  }

  @Test func `a chosen picture is drawn, whatever the settings`() throws {
    var play = try PlayScreen.free("raft")
    _ = play.run(line: "set reads lease")
    #expect(play.controller.otherPictures.map(\.name) == ["cluster", "logs"])
    for line in ["picture 1", "picture cluster"] {
      _ = play.run(line: "picture reads")
      _ = play.run(line: line)
      #expect(play.world.declaredDiagram(picture: play.context.picture)?.figures.last is ReplicaRows)
    }
    for line in ["picture 0", "picture log", "picture logs plain-words"] {
      _ = play.run(line: line)
      #expect(
        play.lastOutcome?.isFailure == true && play.context.picture == PictureChoice("cluster"), "\(line)")
    }
  }

  @Test(arguments: ["checkout", "payments"])
  func `a picture whose parts are missing is refused, except in a recording`(_ name: String) throws {
    let shop = "system shop\nnodes users web1 db1a\n"
    var play = PlayScreen(Session(try ScenarioFile.read(shop, systems: .netsplit).scenario))
    for line in ["picture deploys", "picture \(name)"] { _ = play.run(line: line) }
    #expect(play.lastOutcome?.isFailure == true && play.context.picture == PictureChoice("deploys"))
    let text = shop + "picture \(name)\n"
    #expect(throws: Diagnostic.self) { try ScenarioFile.read(text, systems: .netsplit) }
    #expect(try ScenarioFile.read(text, systems: .netsplit, isRecorded: true).picture == nil)
  }

  @Test func `the list opens on the picture that's shown, even if that has an option`() throws {
    var play = try PlayScreen.free("raft")
    for line in ["picture logs voters", "picture"] { _ = play.run(line: line) }
    _ = play.update(.enter)
    #expect(play.context.picture == PictureChoice("logs"))
  }

  @Test(.long)
  func `free play offers every kind of figure that a lesson asks for`() throws {
    for lesson in try TextScenes.lessonPaths.map(TextScenes.lesson) {
      for step in lesson.steps {
        guard let picture = step.layout?.picture else { continue }
        let scenario = lesson.scenarios[step.part]
        let world = Session(scenario).world
        func kinds(_ picture: PictureChoice?) -> [String] {
          world.declaredDiagram(picture: picture)?.figures.map { "\(type(of: $0))" } ?? []
        }
        let offered = Set(kinds(nil) + world.pictures.menu.flatMap { kinds($0.choice) })
        #expect(
          offered.isSuperset(of: kinds(picture)), "Add \(picture) to \(scenario.system.name)'s pictures")
      }
    }
  }

  @Test(
    .long,
    arguments: Sample.of(
      try Catalog.netsplit.names.filter { try PlayScreen.free($0).world.pictures.menu.count > 1 }, every: 3))
  func `each picture is clean, and differs from the others`(_ name: String) throws {
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    play.advance(by: .seconds(2))
    var seen: Set<[String]> = []
    for number in 1...play.world.pictures.menu.count {
      _ = play.run(line: "picture \(number)")
      let reproduction = "netsplit play \(name), then picture \(number) at 2s"
      expectCleanScreens(play, reproduction)
      let rows = play.renderScreen().cropped(to: try #require(play.layout[.diagram])).rows
      let isNew = seen.insert(rows).inserted
      #expect(isNew, play.report(reproduction))
    }
  }
}
