import App
import ArgumentParser
import Console
import Lessons
import Panels
import Platform
import Sessions
import Stage
import Systems
import TUI

/// Fills a folder with copies of one sitting, and times the key that opens their list, up to its first frame.
struct RecordingsBenchmark: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "recordings", abstract: "Measure how long it takes to open the list of recordings.")

  @Option(help: "The number of recordings.") var count = 1_000
  @OptionGroup var runs: RunsOption

  func validate() throws {
    guard count >= 1 else { throw ValidationError("--count must be at least 1.") }
  }

  func run() throws {
    let folder = FileManager.default.temporaryDirectory.path + "/netsplit-recordings-\(UUID().uuidString)"
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let files = UserFiles(environment: ["HOME": folder])
    let library = LessonLibrary(.current(), systems: .netsplit, panels: PanelInfo.lessonNames)
    var app = App(files: files, library: library, theme: Theme())
    try app.open(system: "raft")
    for second in 1...20 {
      let move = second.isMultiple(of: 2) ? ":restart n1" : ":crash n1"
      for line in [":seek \(second)s", move, ":note What happens after \(second) s?"] {
        for key in line.unicodeScalars.map(Key.character) + [.enter] { _ = app.update(key) }
        while app.hasPendingWork { app.doPendingWork() }
      }
    }
    app.close()
    guard let path = files.listRecordings().first?.path, let summary = RecordingSummary(reading: path) else {
      throw ExitStatus.checkFailed.error("nothing was recorded in \(folder)")
    }
    let text = try TextFile(reading: path).text
    for number in 1..<count { try TextFile.create("\(files.recordingsPath)/\(number).netsplit", text) }

    let times = try (0..<runs.count).map { _ in
      var app = App(files: files, library: library, theme: Theme())
      let start = ContinuousClock.now
      _ = app.update(.backTab)
      let frame = app.frame(Size(120, 35))
      let time = ContinuousClock.now - start
      guard frame.rows.contains(where: { $0.contains(summary.line) }) else {
        throw ExitStatus.checkFailed.error("the list didn't open")
      }
      return seconds(time) * 1_000
    }
    print("recordings=\(count) open_ms=\(formatDecimals(1, of: median(times)))")
  }
}
