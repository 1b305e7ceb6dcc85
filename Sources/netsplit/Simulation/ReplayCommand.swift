import ArgumentParser
import Console
import Engine
import Sessions
import Systems

struct ReplayCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "replay", abstract: "Play back a recording, with the usual time controls.")
  @Argument(help: "A recording (*.netsplit).") var file: String
  @Flag(help: "Run it headless and print the results. The last line is the digest.")
  var headless = false
  @Flag(help: "Print JSON.") var json = false
  @OptionGroup var screen: ScreenOptions

  func validate() throws {
    guard headless || json else { return }
    try reject(
      [
        "--glyphs": screen.glyphs != nil, "--theme": screen.theme != nil, "--lessons": screen.lessons != nil,
        "--lang": screen.language.lang != nil,
      ], with: headless ? "--headless" : "--json")
  }

  func run() throws {
    let recording = try read()
    guard let last = recording.runs.last else {
      throw ExitStatus.badInput.error(
        at: located(file, Diagnostic(line: 1, column: 1, "the recording contains no run; play and save one")))
    }
    if !headless, !json { return try screen.run { $0.replay(last, of: recording) } }
    let world = Playback(playing: last).world
    let report = RunReport(world)
    if json { try printJSON(report) } else { report.print() }
    if let stop = world.stopReason { throw ExitStatus.unknown.error(stop.sentence(in: world.roster)) }
    if let digest = last.digest, !digest.matches(world) {
      throw ExitStatus.checkFailed.error(
        "\(shownPath(file)): out of sync: it was recorded with \(digest.text)")
    }
  }

  private func read() throws -> Recording {
    let text = try open(file, mayBeCut: true)
    do {
      let result = try RecordingText.read(text.text, systems: .netsplit)
      for warning in result.warnings { warn(located(file, warning)) }
      return result.recording
    } catch { throw ExitStatus.badInput.error(at: located(file, error)) }
  }
}
