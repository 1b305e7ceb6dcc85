import App
import Foundation
import Lessons
import Panels
import Stage
import Systems
import TUI
import TestSupport

/// A temporary folder in which to run netsplit, as both its home and its working folder.
final class Studio {
  static let library = LessonLibrary(
    LessonSearchPaths(environment: [:], workingFolder: "/", hasBuiltIn: true), systems: .netsplit,
    panels: PanelInfo.lessonNames)

  let folder = NSTemporaryDirectory() + "netsplit-export-\(UUID().uuidString)"

  init() throws { try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true) }

  deinit { try? FileManager.default.removeItem(atPath: folder) }

  var environment: [String: String] { ["HOME": folder, "XDG_STATE_HOME": "\(folder)/state"] }

  /// The names of the files in the folder, including hidden ones, but without netsplit's own.
  var fileNames: [String] {
    get throws {
      try FileManager.default.contentsOfDirectory(atPath: folder).filter { $0 != "state" }.sorted()
    }
  }

  /// - Parameter path: Where to look for ffmpeg.
  func makeApp(path: String = "") -> App {
    App(
      files: UserFiles(environment: environment.merging(["PATH": path]) { $1 }, workingFolder: folder),
      library: Self.library,
      theme: Theme())
  }

  func read(_ name: String) throws -> String {
    try String(contentsOfFile: "\(folder)/\(name)", encoding: .utf8)
  }

  func write(_ text: String, to name: String) throws {
    try text.write(toFile: "\(folder)/\(name)", atomically: true, encoding: .utf8)
  }

  /// Runs a shell command in the folder, with `$netsplit` set to the program's path.
  func shell(_ command: String) throws -> ProcessRun {
    let variables = environment.merging(["netsplit": BuiltProgram.path("netsplit")]) { $1 }
    return try ProcessRun(
      ["/bin/sh", "-c", "cd \"$HOME\" && \(command)"], environment: variables, seconds: 120)
  }

  func export(_ arguments: String) throws -> ProcessRun { try shell("\"$netsplit\" export \(arguments)") }

  private static let sampleRecording = Result {
    let studio = try Studio()
    try studio.record(as: "sample.netsplit", then: [])
    return try studio.read("sample.netsplit")
  }

  /// Writes a recording of a second of Raft, with a crash and a restart. The tests share one.
  func record(as name: String) throws { try write(Self.sampleRecording.get(), to: name) }

  /// Records the same run afresh, and then types more commands.
  func record(as name: String, then commands: [String]) throws {
    var app = makeApp()
    try app.open(system: "raft")
    for line in ["seek 400ms", "crash n2", "seek 700ms", "restart n2", "seek 1s"] + commands {
      app.type(line)
    }
    app.type("save-run \(name)")
  }
}

extension App {
  mutating func press(_ keys: String) { for key in Key.list(keys) { _ = update(key) } }

  /// Enters a line at the prompt. It's pasted, since each typed letter would search the palette again.
  mutating func type(_ line: String) {
    for key in [Key.character(":"), .paste(line), .enter] { _ = update(key) }
  }
}
