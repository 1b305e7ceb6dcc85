import Engine
import Export
import Foundation
import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App

/// The Recordings tab, and the pages that it exports.
@Suite(.long) struct RecordingsListTests {
  private let studio: Studio
  private var files: UserFiles { UserFiles(environment: studio.environment, workingFolder: studio.folder) }
  private var loader: ReplayLoader {
    ReplayLoader(files: files, library: Studio.library, drills: DrillCatalog())
  }

  init() throws { studio = try Studio() }

  /// Plays two attempts, and returns the path of their recording.
  private func record() throws -> String {
    var app = studio.makeApp()
    try app.open(system: "raft")
    for line in ["pause", "seek 20ms", "crash n2", "seek 40ms", "undo", "freeze n3", "seek 50ms"] {
      app.type(line)
    }
    app.close()
    return try #require(files.listRecordings().first).path
  }

  private func add(_ text: String, named name: String) throws {
    try TextFile.create("\(files.recordingsPath)/\(name).netsplit", text)
  }

  private func list(after keys: [Key] = []) -> App {
    var app = studio.makeApp()
    for key in [.backTab] + keys { _ = app.update(key) }
    return app
  }

  private func sittings(in app: App) -> [RecordingIndex.Entry] {
    app.menu.recordings?.entries.filter { $0.file != nil } ?? []
  }

  private func typing(_ text: String) -> [Key] { text.unicodeScalars.map(Key.character) }

  @Test func `damaged files are listed as such, and empty sittings aren't listed`() throws {
    let path = try record()
    try add("?\n", named: "garbage")
    try add(TextFile(reading: path).text + "nonsense\n", named: "tail")
    try add("\(RecordingText.header)\n\(RecordingText.sittingLine(title: "Only read"))\n", named: "empty")
    let entries = sittings(in: list())
    #expect(Set(entries.filter { $0.isDamaged == true }.map(\.file?.name)) == ["garbage", "tail"])
    #expect(entries.filter { $0.isDamaged != true }.map(\.source) == [.file(path)])
  }

  @Test func `a long list shows which ways it scrolls`() throws {
    let text = try TextFile(reading: record()).text
    func arrows(after keys: [Key]) -> [String] {
      var app = list(after: keys)
      let screen = app.frame(Size(80, 24)).rows.joined()
      return ["▲", "▼"].filter { screen.contains("\($0) more") }
    }
    #expect(arrows(after: []) == [])
    for number in 0..<20 { try add(text, named: "\(number)") }
    #expect([[], [.pageDown], [.end]].map(arrows) == [["▼"], ["▲", "▼"], ["▲"]])
  }

  @Test func `a sitting without an attempt can be resumed at its step, or watched`() throws {
    var app = studio.makeApp()
    try app.open(lesson: "quorums", step: "3")
    app.close()
    #expect(studio.makeApp().menu.rows.first?.view.details.first?.contains("step 3 of") == true)
    let path = try #require(files.listRecordings().first).path
    #expect(RecordingSummary(reading: path)?.attempts == [])
    let recording = try loader.recording(of: .file(path))
    _ = try recording.simulate(attempt: 0)
    #expect(!recording.isOwn)
  }

  @Test func `a renamed recording keeps its day, and outlasts a thousand newer ones`() throws {
    let path = try record()
    let text = try TextFile(reading: path).text
    try FileManager.default.setAttributes(
      [.modificationDate: Date(timeIntervalSince1970: 1e9)], ofItemAtPath: path)
    let day = sittings(in: list()).first?.group
    let title = #"zq "X" \ é"#
    _ = list(after: [.character("n"), .control("u"), .enter] + typing(title) + [.enter])
    for number in 0..<1_000 { try add(text, named: "\(number)") }
    _ = try record()
    #expect(sittings(in: list()).count < 50)

    var app = list(after: typing("/zq") + [.enter])
    #expect((app.screen as? ReplayScreen)?.recording.title == title)
    _ = app.update(.character("q"))
    #expect(app.menu.selectedItem == .recording(.file(path)))
    #expect(sittings(in: app).count == 1_002 && sittings(in: app).last?.group == day)
  }

  @Test func `deleting asks first, and spares progress and a sitting that's under way`() throws {
    var learner = studio.makeApp()
    try learner.open(lesson: "split-brain", step: "hook")
    learner.type("crash n1")
    #expect(sittings(in: list(after: [.delete, .enter])).count == 1)
    learner.close()
    let progress = try TextFile(reading: files.progressPath)
    let path = try #require(files.listRecordings().first).path
    #expect(sittings(in: list(after: [.delete, .escape])).count == 1)
    let app = list(after: [.delete, .enter, .tab])
    #expect(sittings(in: app).isEmpty && files.listRecordings().isEmpty)
    #expect(!app.menu.rows.contains { $0.item == .resume(path: path) })
    #expect(try TextFile(reading: files.progressPath) == progress)
  }

  @Test func `the preview loads, comes to rest, and draws at any size`() throws {
    _ = try record()
    var app = list()
    while app.isAnimating { app.tick(.milliseconds(30)) }
    let preview = try #require(app.menu.recordings?.preview)
    #expect(preview.contents?.picture != nil && !preview.lengthText.isEmpty)
    #expect(app.frame(Size(80, 24)).rows.contains { $0.contains(preview.lengthText) })
    _ = app.update(.character("n"))
    for width in [1, 5, 13, 40, 72] {
      for height in [1, 4, 8, 24] { _ = app.frame(Size(width, height)) }
    }
  }

  @Test
  func `the list, the player and the subcommand export the same narrated attempts`() throws {
    let path = try record()
    let replay = try loader.recording(of: .file(path))
    try #require(replay.attempts.count == 2)
    let narration = try (0..<2).flatMap { try replay.simulate(attempt: $0).narration.map(\.text) }
    let film = try ReplayFilm(camera: Camera(), progress: nil).film(replay)
    #expect(
      narration.count >= 2 && film.markers.map(\.label).filter { !$0.hasPrefix("Attempt ") } == narration)
    _ = list(after: [.character("X"), .enter])
    var app = list(after: [.enter])
    while app.hasPendingWork { app.doPendingWork() }
    for key in Key.list("X up left enter") { _ = app.update(key) }
    _ = try studio.export("\(path) -o page.html")
    #expect(try studio.fileNames.map { try studio.read($0) == PlayerPage(film).html } == [true, true, true])
  }

  @Test
  func `every classic failure plays, in its lesson's picture`() throws {
    let entries = try #require(list().menu.recordings?.entries)
    #expect(entries.count >= 3 && Studio.library.outline.problems.isEmpty)
    for entry in entries {
      let replayed = try loader.recording(of: entry.source).simulate(attempt: 0)
      #expect((replayed as? ReplayedRun)?.play.lesson != nil, "\(entry.title)")
      #expect(replayed.narration.contains { $0.kind == .move }, "\(entry.title)")
    }
  }

  @Test func `work on an assignment is listed too, unless it might be a classmate's`() throws {
    let path = try record()
    let folder = files.seedsPath(of: "ann", in: "week-1").replacing("/seeds", with: "/recordings")
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    try FileManager.default.moveItem(atPath: path, toPath: "\(folder)/work.netsplit")
    try TextFile.create(folder.replacing("/ann/recordings", with: "/.DS_Store"), "")
    #expect(sittings(in: list()).map(\.source) == [.file("\(folder)/work.netsplit")])
    let other = folder.replacing("/ann/", with: "/bob/")
    try FileManager.default.createDirectory(atPath: other, withIntermediateDirectories: true)
    #expect(sittings(in: list()).isEmpty)
  }
}
