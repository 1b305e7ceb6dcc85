import Engine
import Foundation
import Lessons
import Panels
import Sampling
import Sessions
import Stage
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// What replays and exports tell of a lesson's pages, and of what came after a verdict.
@Suite struct ReplayedPageTests {
  private let home = AppFlowTests.Home()

  private static let lesson = PlugLesson.text
    .replacing("```solution", with: "The client retried. The next page has more.\n```solution")
    .replacing(
      "```run example",
      with: """
        ```scene
        at 10ms crash n1
        until 50ms
        ```
        ```predict p
        Is n3 up?
        - [ ] Surely.
          why: No.
        - [x] Hardly.
          why: Its plug is out.
        ```
        ```run example
        """)
  /// The premise, and then the text that's behind the goal.
  private static let phrases = ["try another server", "The client retried", "another run", "Its plug is out"]

  private var lessonPath: String { home.folder + "/plug.lesson.md" }

  private func library(_ coursework: Coursework? = nil) -> LessonLibrary {
    let places = LessonSearchPaths(folder: home.folder, environment: [:], workingFolder: home.folder)
    return LessonLibrary(places, systems: .netsplit, panels: PanelInfo.lessonNames, coursework: coursework)
  }

  private func play(
    _ lines: [String], of lesson: String = Self.lesson, in library: (() throws -> LessonLibrary)? = nil
  ) throws {
    try FileManager.default.createDirectory(atPath: home.folder, withIntermediateDirectories: true)
    try TextFile.create(lessonPath, lesson)
    var app = App(files: home.files, library: try library?() ?? self.library(), theme: Theme())
    try app.open(lesson: "plug")
    for line in lines {
      _ = app.updatePlay { $0.run(line: line) }
      while app.hasPendingWork { app.doPendingWork() }
    }
    app.close()
  }

  private static let wholeLesson = ["freeze n2", "seek 2s", "next", "next", "answer 1", "next", "seek 1s"]

  private func recording(files: UserFiles? = nil, library: LessonLibrary? = nil) throws -> LoadedRecording {
    try LoadedRecording(
      reading: #require(home.files.listRecordings().first).path, files: files ?? home.files,
      library: library ?? self.library(), drills: DrillCatalog())
  }

  private func assignment() throws -> Assignment {
    try Assignment(
      parsing: [Assignment.header, "name week", "withhold solutions", "lesson plug"], library: library(),
      knownLabs: [])
  }

  /// Checks the web page's frames, and the Markdown.
  private func expect(_ told: [String], in recording: LoadedRecording) throws {
    var screens = ""
    try recording.playThrough(progress: nil) { autoplay, index in
      while !autoplay.isFinished {
        var canvas = Canvas(Size(80, 24))
        ReplayView(heading: recording.heading(ofAttempt: index), autoplay: autoplay, theme: Theme())
          .draw(on: &canvas, in: Rect(canvas.size))
        screens += canvas.rows.joined()
        autoplay.tick(.seconds(5))
      }
    }
    for text in [screens, try Writeup(progress: nil).markdown(of: .sitting(recording))] {
      #expect(Self.phrases.filter { text.contains($0) } == told)
      #expect(text.contains("Is n3 up?") && text.contains("You predicted"))
      #expect(!text.contains("next page"))
    }
  }

  @Test(.long) func `the pages are told, even after they change or go missing`() throws {
    try play(Self.wholeLesson)
    try expect(Self.phrases, in: recording())
    let edited = Self.lesson.replacing("Make the", with: "Have the").replacing("Here's", with: "Watch")
    try edited.write(toFile: lessonPath, atomically: true, encoding: .utf8)
    try expect(Self.phrases, in: recording())
    try FileManager.default.removeItem(atPath: lessonPath)
    try expect(Self.phrases, in: recording())
  }

  @Test func `an exported prediction opens on its own scene, and End shows the guess and reason`() throws {
    try play(Self.wholeLesson)
    var player = ReplayScreen(try recording(), from: ReplayMoment(attempt: 1))
    while player.hasPendingWork { player.doPendingWork() }
    #expect(Autoplay(try #require(player.replayed), in: .export).backdrop?.now == .zero + .milliseconds(50))
    _ = player.perform(.seek(.end), on: Size(120, 35))
    let text = try #require(player.autoplay?.card).paragraphs.joined()
    #expect(["You predicted", "Hardly", "Its plug is out"].allSatisfy { text.contains($0) })
  }

  @Test func `the player says that it's playing only while time moves`() throws {
    try play(["freeze n2", "seek 2s"])
    var player = ReplayScreen(try recording())
    while player.hasPendingWork { player.doPendingWork() }
    while player.isAnimating {
      var canvas = Canvas(Size(80, 24))
      player.draw(on: &canvas, theme: Theme(), cache: DiagramCache())
      #expect(canvas.buttons.contains { $0.key == .escape } == (player.autoplay?.card != nil))
      let before = player.replayed?.now
      player.tick(.seconds(2))
      #expect(canvas.rows[0].contains("Playing") == (player.replayed?.now != before))
    }
  }

  @Test func `every card of a long premise has the goal`() throws {
    let filler = String(repeating: "There's a lot to say. ", count: 10)
    try play(["freeze n2", "seek 2s"], of: Self.lesson.replacing("Make the", with: "\(filler)\n\nMake the"))
    let replayed = try recording().simulate(attempt: 0)
    let goal = try #require(replayed.goal)
    let cards = replayed.introCards().map { $0.card.paragraphs.joined() }
    #expect(cards.count > 1 && cards.allSatisfy { $0.contains(goal) })
  }

  @Test func `a hosted seat leaves out the withheld pages`() throws {
    try play(Self.wholeLesson)
    var classwork = Classwork(student: "ada")
    classwork.assignments = [
      AssignmentStanding(try assignment(), file: "week", handInPath: nil, drills: DrillCatalog())
    ]
    var files = home.files
    files.loadClasswork = { [classwork] in classwork }
    try expect([Self.phrases[0]], in: recording(files: files))
  }

  @Test func `an assignment leaves out the withheld pages`() throws {
    func assigned() throws -> LessonLibrary {
      library(
        Coursework(
          try assignment(), student: "ada", seeds: [7], handInPath: home.folder + "/ada", command: ""))
    }
    try play(Self.wholeLesson, in: assigned)
    try expect([Self.phrases[0]], in: recording(library: assigned()))
  }

  @Test(arguments: [("freeze n2", "Goal reached"), ("crash n1", "Goal missed")])
  func `an attempt runs on past its verdict`(move: String, verdict: String) throws {
    // After a loss, another move would go back instead.
    let laterMoves = verdict == "Goal reached" ? ["crash n3"] : []
    try play([move, "seek 2s"] + laterMoves + ["seek 3s"])
    let recording = try recording()
    let replayed = try recording.simulate(attempt: 0)
    #expect(recording.attempts.count == 1 && replayed.verdict?.isConfirmed == true)
    #expect(replayed.end == .zero + .seconds(3))
    #expect(try #require(replayed.narration.first { $0.text.hasPrefix(verdict) }).time < replayed.end)
    let markdown = try Writeup(progress: nil).markdown(of: .sitting(recording))
    #expect(markdown.contains(verdict))
    guard !laterMoves.isEmpty else { return }
    for text in [replayed.narration.map(\.text).joined(), markdown] {
      #expect(
        text[try #require(text.firstRange(of: verdict)).upperBound...].contains("You crashed n3"), "\(text)")
    }
  }
}
