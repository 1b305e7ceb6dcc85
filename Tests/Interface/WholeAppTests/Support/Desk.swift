import Engine
import Foundation
import Lessons
import Panels
import Sessions
import Stage
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// The whole app in a folder of its own, for someone who presses its keys and reads its screen.
final class Desk {
  static let size = Size(100, 30)

  let home = AppFlowTests.Home()
  var app: App

  /// - Parameter lesson: The text of the only lesson that's installed.
  init(lesson: String? = nil) throws {
    try FileManager.default.createDirectory(atPath: home.folder + "/own", withIntermediateDirectories: true)
    app = home.sampleApp()
    try install(lesson)
  }

  /// Starts the app again, with another lesson.
  func install(_ lesson: String?, withholding: Bool = false) throws {
    app.close()
    let folder = home.folder + "/own"
    try? FileManager.default.removeItem(atPath: folder + "/a.lesson.md")
    if let lesson { try TextFile.create(folder + "/a.lesson.md", lesson) }
    func library(_ coursework: Coursework?) -> LessonLibrary {
      let places = LessonSearchPaths(folder: folder, environment: [:], workingFolder: folder)
      return LessonLibrary(places, systems: .netsplit, panels: PanelInfo.lessonNames, coursework: coursework)
    }
    var coursework: Coursework?
    if withholding {
      let lines = [Assignment.header, "name week", "withhold solutions", "lesson plug"]
      let assignment = try Assignment(parsing: lines, library: library(nil), knownLabs: [])
      coursework = Coursework(
        assignment, student: "ada", seeds: [7], handInPath: home.folder + "/ada", command: "")
    }
    app = App(files: home.files, library: library(coursework), theme: Theme())
    app.resize(to: Self.size)
  }

  func open(scenario text: String) throws {
    app.open(try ScenarioFile.read(text, systems: .netsplit), named: "demo")
    press("")
  }

  var play: PlayScreen { get throws { try #require(app.play) } }
  var player: ReplayScreen { get throws { try #require(app.screen as? ReplayScreen) } }
  var path: String { get throws { try #require(home.files.listRecordings().first).path } }
  var file: String { get throws { try TextFile(reading: path).text } }
  var recording: LoadedRecording { get throws { try app.recording(at: path) } }
  var markdown: String { get throws { try Writeup(progress: nil).markdown(of: .sitting(recording)) } }

  var screen: String {
    var canvas = Canvas(Self.size)
    app.draw(on: &canvas)
    return canvas.rows.joined(separator: "\n")
  }

  func press(_ keys: String) { send(Key.list(keys)) }

  func type(_ text: String) { send(text.unicodeScalars.map(Key.character) + [.enter]) }

  func run(_ lines: String...) {
    for line in lines {
      _ = app.updatePlay { $0.run(line: line) }
      send([])
    }
  }

  func note(_ text: String) {
    press("N ctrl-u")
    type(text)
  }

  /// Lets the clock run until it stops by itself.
  func wait() {
    for _ in 0..<600 where app.isAnimating { app.tick(.milliseconds(500)) }
    #expect(!app.isAnimating)
  }

  private func send(_ keys: [Key]) {
    while app.hasPendingWork { app.doPendingWork() }
    for key in keys {
      _ = app.update(key)
      while app.hasPendingWork { app.doPendingWork() }
    }
  }
}
