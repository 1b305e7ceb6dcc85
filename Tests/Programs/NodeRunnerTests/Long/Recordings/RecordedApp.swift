import Engine
import Lessons
import Maelstrom
import Panels
import Sessions
import Stage
import Systems
import TUI
import Testing

@testable import App
@testable import NodeRunner

/// The app, without a terminal, saving its files in a temporary folder.
struct RecordedApp {
  static let systems = Catalog.netsplit.readingProgramRecordings
  private static let library = LessonLibrary(
    LessonSearchPaths(environment: [:], workingFolder: "/", hasBuiltIn: true), systems: systems,
    panels: PanelInfo.lessonNames)

  let shell: LearnerShell
  let files: UserFiles
  var app: App

  init() throws {
    shell = try LearnerShell()
    files = UserFiles(environment: ["HOME": shell.folder.path], workingFolder: shell.folder.path)
    app = App(files: files, library: Self.library, theme: Theme())
  }

  /// Opens a cluster that runs a few lines of Python, as `netsplit play` does.
  init(script: String, _ options: ClusterOptions, seed: UInt64 = 1) throws {
    try self.init()
    let cluster = ProgramCluster(ScriptedCluster.program(script), options, seed: seed)
    app.open(ProgramLaunch(cluster.scenario, isIdle: false))
  }

  var play: PlayScreen { get throws { try #require(app.play) } }

  mutating func press(_ keys: [Key]) {
    for key in keys {
      _ = app.update(key)
      while app.hasPendingWork { app.doPendingWork() }
    }
  }

  /// Closes any dialog, and enters each line at the prompt.
  mutating func type(_ lines: String...) {
    for line in lines {
      for _ in 0..<3 where app.play?.dialog != nil { press([.escape]) }
      press([.character(":"), .paste(line), .enter])
    }
  }

  func read(_ name: String) throws -> Recording {
    try files.readRecording(files.path(typed: name), systems: Self.systems).recording
  }

  func replay(at name: String) throws -> LoadedRecording {
    try LoadedRecording(
      reading: files.path(typed: name), files: files, library: app.library, drills: DrillCatalog())
  }

  /// Quits, and reads back every automatic recording, newest first.
  mutating func quit() throws -> [Recording] {
    app.close()
    return try files.listRecordings().map { try read($0.path) }
  }
}
