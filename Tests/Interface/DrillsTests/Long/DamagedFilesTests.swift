import Drills
import Foundation
import Lessons
import Panels
import Sampling
import Stage
import Systems
import TUI
import TestSupport
import Testing

@testable import App

/// The rule for everything that netsplit saves: if it can't read a file, it keeps it, says so and carries on.
@Suite(.long) struct DamagedFilesTests {
  enum SavedFile: CaseIterable { case progress, lessonRecording, freePlayRecording, settings }

  private static let library = LessonLibrary(
    LessonSearchPaths(folder: SampleLesson.folder, environment: [:], workingFolder: SampleLesson.folder),
    systems: .netsplit, panels: PanelInfo.lessonNames)
  private static let catalog = DrillCatalog([InterviewSeries(library: DrillHome().library())])
  private static let seeds = Sample.of(
    Array(0..<UInt64(Damage.Kind.allCases.count * Sample.count(1, full: 100))))

  private let home = DrillHome()
  private var files: UserFiles { home.files }

  private func launch() -> App {
    let (settings, problems) = files.readSettings()
    return App(
      files: files, library: Self.library, theme: Theme(), settings: settings, drills: Self.catalog,
      problem: problems.first)
  }

  /// Does a little of an interview and of a lesson, and quits.
  private func work(in app: inout App) throws {
    try app.open(.latest(Self.catalog.ids[0]))
    app.updateScreen { _ = $0.respond(to: "1") }
    try app.open(lesson: "failover", step: "predict")
    for line in ["answer 2", "seek 500ms"] { _ = app.updatePlay { $0.run(line: line) } }
    app.close()
  }

  /// Fills the home folder, and returns the path of one of its files.
  private func create(_ file: SavedFile) throws -> String {
    var app = launch()
    try work(in: &app)
    switch file {
    case .progress:
      // An attempt's id is random, and its digits would move the damage from one run to the next.
      let text = try String(contentsOfFile: files.progressPath, encoding: .utf8)
      try text.replacing(#/[0-9A-F]{8}-[-0-9A-F]{27}/#, with: "AAAAAAAA-AAAA-4AAA-8AAA-AAAAAAAAAAAA")
        .write(toFile: files.progressPath, atomically: false, encoding: .utf8)
      return files.progressPath
    case .settings:
      let folder = URL(filePath: files.configurationPath).deletingLastPathComponent()
      try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
      try "theme mono\nmouse off\n".write(
        toFile: files.configurationPath, atomically: false, encoding: .utf8)
      return files.configurationPath
    case .lessonRecording: break
    case .freePlayRecording:
      try app.open(system: "heartbeat-failover")
      for line in ["seek 300ms", "crash n1", "seek 1s"] { _ = app.updatePlay { $0.run(line: line) } }
      app.close()
    }
    return try #require(files.listRecordings().first).path
  }

  private func isReadable(_ file: SavedFile, at path: String) -> Bool {
    switch file {
    case .progress: return (try? files.progressFile.peek()) != nil
    case .settings: return files.readSettings().problems.isEmpty
    case .lessonRecording, .freePlayRecording:
      guard let (recording, text) = try? files.readRecording(path, systems: .netsplit) else { return false }
      return !recording.runs.isEmpty && !text.hasPartialLastLine
    }
  }

  @Test(arguments: SavedFile.allCases, seeds)
  func `a damaged file is kept and reported, and the learner can carry on`(_ file: SavedFile, seed: UInt64)
    throws
  {
    let damage = Damage(seed: seed)
    let hint: Comment =
      "\(damage.kind): NETSPLIT_LONG=full NETSPLIT_CASE=\(seed) swift test --filter DamagedFilesTests"
    let path = try create(file)
    try #require(isReadable(file, at: path))
    let bytes = Data(damage.applied(to: Array(try Data(contentsOf: URL(filePath: path)))))
    try bytes.write(to: URL(filePath: path))
    let wasReadable = isReadable(file, at: path)

    var app = launch()
    var messages = app.menu.status
    var damageOnScreen: String?
    if files.listRecordings().contains(where: { $0.path == path }) {
      _ = app.perform([.openRecording(path)])
      messages += app.play?.status ?? app.menu.status
      damageOnScreen = (app.screen as? ReplayScreen)?.recording.damage
    }
    let answerCount = app.autosaver.progress.answers.count
    #expect(throws: Never.self, hint) { try work(in: &app) }
    if file == .progress, files.progressFile.upgradeNotice != nil {
      // A damaged version number can't be told from a newer release's, whose file stays where it is.
      #expect([.extremeNumber, .flippedBit].contains(damage.kind), hint)
      #expect(app.finishSaving()?.contains(path) == true, hint)
      #expect(FileManager.default.contents(atPath: path) == bytes, hint)
      return
    }
    #expect(app.finishSaving() == nil, hint)
    let progress = try #require(try? files.progressFile.peek(), hint)
    #expect(progress.answers.count >= max(1, answerCount) && !progress.drills.attempts.isEmpty, hint)
    #expect(launch().damageNotice == nil, hint)

    // Progress that still makes sense is updated as usual, and a recording only grows.
    if wasReadable, file == .progress { return }
    let keptPath = try #require(
      [path + ".kept", path].first { FileManager.default.contents(atPath: $0)?.starts(with: bytes) == true },
      hint)
    #expect(wasReadable || damageOnScreen != nil || messages.contains(keptPath), "\(hint)\n\(messages)")
  }

  @Test(arguments: UserFiles.StateItem.allCases, [true, false])
  func `a stray file or folder in the state folder survives, and blocks nothing`(
    _ item: UserFiles.StateItem, isFolder: Bool
  ) throws {
    let state = URL(filePath: files.progressPath).deletingLastPathComponent()
    let suffix = isFolder ? "/notes" : ""
    let stray = state.appending(path: item.rawValue + suffix)
    try FileManager.default.createDirectory(
      at: stray.deletingLastPathComponent(), withIntermediateDirectories: true)
    try Data("mine".utf8).write(to: stray)
    var app = launch()
    try work(in: &app)
    #expect(app.finishSaving() == nil)
    #expect(try files.progressFile.peek().answers.count == 1)
    #expect(!files.listRecordings().isEmpty)
    do {
      _ = try files.saveFailure("", named: "seed-1")
    } catch { #expect(!error.message.contains("Cocoa")) }
    let places = [stray.path, "\(state.path)/\(item.rawValue).kept\(suffix)"]
    #expect(places.contains { FileManager.default.contents(atPath: $0) == Data("mine".utf8) })
  }

  @Test func `one damaged file doesn't hide the report of another`() throws {
    let paths = try [SavedFile.progress, .settings, .freePlayRecording].map(create)
    for path in paths { try "?\n".write(toFile: path, atomically: false, encoding: .utf8) }
    var app = launch()
    let status = app.menu.status
    #expect(paths.dropLast().allSatisfy { status.contains($0) }, "\(status)")
    app.showRecordings()
    let damaged = app.menu.recordings?.entries.filter { $0.isDamaged == true }
    #expect(damaged?.map(\.source) == [.file(paths[2])])
  }
}
