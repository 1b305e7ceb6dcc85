import Engine
import Foundation
import Sampling
import TUI
import TestSupport
import Testing

@testable import App
@testable import Stage

/// How the program treats a student on a class's server.
@Suite struct HostedSeatTests {
  private static let address = "https://class.test/files/"
  private let home = AppFlowTests.Home()
  private let downloads: String
  private let files: UserFiles

  init() throws {
    downloads = home.folder + "/files"
    try FileManager.default.createDirectory(atPath: downloads, withIntermediateDirectories: true)
    files = UserFiles(
      environment: ["XDG_STATE_HOME": home.folder, "NETSPLIT_HOSTED": Self.address], workingFolder: downloads)
  }

  private func freePlay() throws -> App {
    var app = App(files: files, library: home.sampleApp().library, theme: Theme())
    try app.openIdle(system: "raft")
    return app
  }

  /// Returns the status line after a command.
  private func enter(_ command: String, in app: inout App) -> String {
    for key in ":\(command)".unicodeScalars.map(Key.character) + [.enter] { _ = app.update(key) }
    return app.screen.status
  }

  private func names() throws -> [String] {
    try FileManager.default.contentsOfDirectory(atPath: downloads).sorted()
  }

  @Test(.long) func `files stay in the folder, and can't pass for work to grade`() throws {
    var app = try freePlay()
    for command in ["save-run", "export still svg"] {
      for name in ["../out", "a/../../out", home.folder + "/out", ".hidden"] {
        #expect(!enter("\(command) \(name)", in: &app).contains(Self.address), "\(command) \(name)")
      }
      #expect(enter("\(command) hw-bo.submission", in: &app).contains(Self.address))
    }
    #expect(try names() == ["hw-bo.submission.netsplit", "hw-bo.submission.svg"])
  }

  @Test func `a full folder refuses downloads, and the run is still recorded`() throws {
    var app = try freePlay()
    for number in 1..<HostedSeat.Quota.downloads.fileCount {
      try Data().write(to: URL(filePath: "\(downloads)/\(number)"))
    }
    for command in ["save-run last", "save-run extra", "export still svg", "crash n1"] {
      _ = enter(command, in: &app)
    }
    #expect(try names().filter { Int($0) == nil } == ["last.netsplit"])
    #expect(files.listRecordings().count == 1 && app.finishSaving() == nil)
  }

  @Test func `a file is refused before the sandbox would cut it short`() throws {
    let limit = HostedSeat.maxFileMegabytes << 20
    try files.seat?.requireRoom(for: limit, in: downloads)
    #expect(throws: StoreError.self) { try files.seat?.requireRoom(for: limit + 1, in: downloads) }
  }

  @Test func `a reloaded link says where the last run went`() throws {
    #expect(files.reloadNotice(forSystem: "raft") == nil)
    var app = try freePlay()
    _ = enter("crash n1", in: &app)
    #expect(files.reloadNotice(forSystem: "raft")?.contains("Recordings") == true)
    #expect(files.reloadNotice(forSystem: "paxos") == nil)
  }

  @Test(.long, arguments: [(500, 1), (2, 11 << 20)])
  func `at the quota, nothing is deleted, and recording waits for room`(count: Int, size: Int) throws {
    try #require(files.createFolders())
    for number in 1...count {
      try Data(count: size).write(to: URL(filePath: "\(files.recordingsPath)/raft-\(number).netsplit"))
    }
    var app = try freePlay()
    #expect(enter("crash n1", in: &app).contains("limit of 500 files or 20 MB"))
    #expect(files.listRecordings().map(\.byteCount) == Array(repeating: size, count: count))
    try files.listRecordings()[0].delete()
    #expect(app.finishSaving() == nil && files.listRecordings().count == count)
  }

  @Test func `nothing on offer takes a shell or ffmpeg`() throws {
    var app = App(files: files, library: home.app().library, theme: Theme())
    #expect(
      app.menu.allPages.flatMap(\.rows).allSatisfy { !$0.view.subtitle.contains("netsplit") }
    )
    _ = app.perform([.openLab("echo", withHint: false)])
    #expect(app.screen.status == HostedSeat.labNotice)
    #expect(app.update(.control("z")) == .proceed)
    try app.openIdle(system: "raft")
    #expect(!enter("export still png", in: &app).contains("ffmpeg"))
    let play = try #require(app.play)
    #expect(Prompt("export m", in: play).completions(in: play) == ["markdown", "mermaid"])
    for line in ["export pdf", "export still run.cast"] {
      let error = #expect(throws: Diagnostic.self) { try play.parse(typed: line) }
      #expect(error?.message.contains("png") == false, "\(line)")
    }
    try app.press(keys: "X")
    #expect(app.screenText.contains("svg") && !app.screenText.contains(" png  "))
  }

  @Test func `after a kill, a puzzle resumes at its first turn`() throws {
    var killed = home.app()
    try killed.open(lesson: "now-you-see-it")
    var resumed = home.app()
    try resumed.press(keys: "enter")
    let time = try #require(killed.play?.session.now)
    #expect(time > .zero && resumed.play?.session.now == time)
  }

  @Test(arguments: ["play", "pause"]) func `an abandoned run is saved and closed`(command: String) throws {
    var app = try freePlay()
    for line in ["crash n1", command] { _ = enter(line, in: &app) }
    var terminal = MemoryTerminal(Size(80, 24))
    #expect(EventLoop.run(&app, on: &terminal, idleLimit: .milliseconds(20)) == .idle)
    #expect(files.listRecordings().count == 1)
  }
}
