import Platform
import Engine
import Foundation
import Sampling
import Systems
import TUI
import Testing

@testable import App

/// Recordings as files: who writes them, who may read them, and what they are called.
@Suite struct RecordingFileTests {
  private static func type(_ line: String, _ app: inout App) {
    for key in (":" + line).unicodeScalars.map(Key.init(typed:)) + [.enter] { _ = app.update(key) }
    while app.isWorking { app.work() }
  }

  /// Adds 9 MB of blank lines, as if a person had played for long.
  static func lengthen(_ path: String) throws {
    let blanks = String(repeating: String(repeating: " ", count: 199) + "\n", count: 45_000)
    let file = try #require(FileHandle(forWritingAtPath: path))
    try file.seekToEnd()
    try file.write(contentsOf: Data(blanks.utf8))
    try file.close()
  }

  @Test func `a run that is still open in another program goes on in a copy`() throws {
    let home = AppFlowTests.Home()
    var first = home.app()
    try first.open(system: "heartbeat-failover")
    Self.type("seek 1s", &first)
    Self.type("crash n1", &first)
    let path = try #require(home.files.entries().first).path

    var second = home.app()
    try second.resume(path)
    #expect(second.play?.status.contains("on a copy") == true, "\(second.play?.status ?? "")")
    Self.type("crash n2", &second)
    Self.type("crash n3", &first)
    let commands = try home.files.entries().map { entry in
      try home.files.read(entry.path, systems: .netsplit).recording.runs.last?.commands.map(\.content)
    }
    let down = { (node: Int) in Command.fault(.crash(NodeID(node), .plain)) }
    #expect(Set(commands) == [[down(0), down(1)], [down(0), down(2)]])

    first.close()
    var third = home.app()
    try third.resume(path)
    #expect(third.play?.status.contains("on a copy") == false, "nobody writes the first one any more")
    #expect(home.files.entries().count == 2)
  }

  @Test(arguments: [false, true])
  func `what another program writes while a run is opened is no part of that run`(_ hasLeft: Bool) throws {
    let home = AppFlowTests.Home()
    var first = home.app()
    try first.open(system: "heartbeat-failover")
    for line in ["seek 1s", "crash n1"] { Self.type(line, &first) }
    let path = try #require(home.files.entries().first).path

    // The second program has read the file, and waits in the middle of playing it.
    let watch = Watch()
    let system = try Catalog.netsplit.entry(named: "heartbeat-failover")
    var second = home.app(systems: Catalog([WatchedWorld.entry(system, watch)]))
    second.jobs.longestWait = .zero
    watch.shut()
    defer { watch.open() }
    try second.resume(path)
    Self.type("crash n3", &first)
    if hasLeft { first.close() }
    watch.open()
    _ = second.finishJob(within: .seconds(600))
    second.jobs.longestWait = nil

    Self.type("crash n2", &second)
    let commands = try home.files.entries().map { entry in
      try home.files.read(entry.path, systems: .netsplit).recording.runs.last?.commands.map(\.content)
    }
    let down = { (node: Int) in Command.fault(.crash(NodeID(node), .plain)) }
    #expect(Set(commands) == [[down(0), down(1)], [down(0), down(2)]])
  }

  @Test(.long) func `a recording goes on in a new file before it is too long to be read`() throws {
    let home = AppFlowTests.Home()
    var app = home.app()
    try app.open(system: "heartbeat-failover")
    for line in ["seek 1s", "crash n1", "bookmark first", "crash n2"] { Self.type(line, &app) }
    app.close()
    let path = try #require(home.files.entries().first).path
    try Self.lengthen(path)

    var again = home.app()
    try again.resume(path)
    Self.type("crash n3", &again)
    again.close()
    let entries = home.files.entries()
    #expect(entries.count == 2)
    let short = try #require(entries.first { $0.path != path })
    let recording = try home.files.read(short.path, systems: .netsplit).recording
    #expect(short.bytes < 10_000 && recording.bookmarks.map(\.name) == ["first"])
    #expect(recording.runs.last?.commands.count == 3)
  }

  @Test func `a pipe is read neither as a recording, nor as progress, nor as settings`() throws {
    let home = AppFlowTests.Home()
    let files = home.files
    for path in [files.recordings + "/a.netsplit", files.progress, files.configuration] {
      try FileManager.default.createDirectory(
        at: URL(filePath: path).deletingLastPathComponent(), withIntermediateDirectories: true)
      try #require(mkfifo(path, 0o600) == 0)
    }
    #expect(files.entries().isEmpty)
    #expect(files.progressFile.read().problem?.contains("a pipe") == true)
    #expect(home.files.readSettings().problems.first?.contains("a pipe") == true)
  }

  @Test func `nobody else can read what a person has played`() throws {
    let home = AppFlowTests.Home()
    var app = home.app()
    try app.open(system: "heartbeat-failover")
    Self.type("crash n1", &app)
    let path = try #require(home.files.entries().first).path
    for (path, rights) in [(path, 0o600), (home.files.recordings, 0o700)] {
      let found = try FileManager.default.attributesOfItem(atPath: path)[.posixPermissions] as? Int
      #expect(found == rights, "\(path)")
    }
  }

  @Test func `a clock before 1970 gives a day that progress can be written with`() {
    #expect(LocalTime(Date(timeIntervalSince1970: -400 * 86_400)).dayNumber == 0)
    let time = LocalTime(Date(timeIntervalSince1970: 1_800_000_000))
    #expect(time.day.wholeMatch(of: #/20\d\d-\d\d-\d\d/#) != nil && time.hour.count == 2)
  }
}
