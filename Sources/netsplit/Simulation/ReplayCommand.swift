import App
import ArgumentParser
import Console
import Engine
import Lessons
import NodeRunner
import Panels
import Sessions
import Systems

/// `netsplit replay`, which plays back a recording's last run. With `--headless`, it instead verifies the
/// run's digest, a hash of everything that happened.
struct ReplayCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "replay", abstract: "Play back a recording, with the usual time controls.")

  @Argument(help: "A recording (*.netsplit), or an incident or interview (*.drill).", completion: .replayable)
  var file: String
  @Flag(help: "Run it headless and print the results. A run ends with its digest; a drill gives a report.")
  var headless = false
  @Flag(help: "Print JSON.") var json = false
  @OptionGroup var screen: ScreenOptions

  func validate() throws {
    guard headless || json else { return }
    try reject(
      [
        "--glyphs": screen.glyphs != nil, "--theme": screen.theme != nil, "--lessons": screen.lessons != nil,
      ], with: headless ? "--headless" : "--json")
  }

  func run() throws {
    if file.hasSuffix(SavedDrill.fileExtension) { return try replayDrill() }
    let (recording, lastRun) = try loadRecording(file)
    guard headless || json else {
      try screen.run { $0.replay(lastRun, of: recording) }
      return
    }
    let world = WorldDriver(playing: lastRun).world
    let report = RunReport(world)
    if json { try printJSON(report) } else { report.print() }
    if let truncation = Truncation(of: lastRun, replayedAs: world) {
      throw ExitStatus.unknown.error("\(printablePath(file)): \(truncation.summary)")
    }
    if let reason = world.stopReason { throw ExitStatus.unknown.error(reason.message(in: world.roster)) }
    if let digest = lastRun.digest, !digest.matches(world) {
      throw ExitStatus.checkFailed.error(
        "\(printablePath(file)): out of sync: it was recorded with \(digest.text)")
    }
  }

  private func replayDrill() throws {
    try reject(["--json": json], with: "a drill")
    let record = try loadDrill(file).record
    guard headless else {
      return try screen.run { app in try withDrillErrors { try app.open(.replay(record)) } }
    }
    let drill = try withDrillErrors { try DrillCatalog(library: LessonLibrary()).caughtUp(with: record) }
    printLine(sanitizedForTerminal(drill.report.markdown), terminator: "")
  }
}

/// Reads a recording and prints its warnings.
///
/// - Throws: An exit code if the file is unreadable or malformed, or has no run.
func loadRecording(_ path: String) throws -> (recording: Recording, lastRun: Run) {
  let textFile = try readTextFile(path, mayBeTruncated: true)
  do throws(Diagnostic) {
    let result = try RecordingText.read(textFile.text, systems: .netsplit.readingProgramRecordings)
    for warning in result.warnings { printError(locatedMessage(path, warning)) }
    guard let lastRun = result.recording.runs.last else {
      throw Diagnostic(line: 1, column: 1, "the recording contains no run; play and save one")
    }
    return (result.recording, lastRun)
  } catch { throw ExitStatus.badInput.error(withLocation: locatedMessage(path, error)) }
}
