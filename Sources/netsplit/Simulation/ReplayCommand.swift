import App
import ArgumentParser
import Console
import Engine
import Lessons
import NodeRunner
import Panels
import Platform
import Sessions
import Systems

/// `netsplit replay`, which plays a recording's attempts. With `--headless`, it instead checks each one
/// and prints its results.
struct ReplayCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "replay", abstract: "Watch a recording, or list yours.")

  @Argument(
    help: """
      A file (*.netsplit), last, a number from --list, a lesson or system that you've played, or - for \
      standard input. Leave it out to choose one.
      """, completion: .recording)
  var recording: String?
  @Flag(help: "List your recordings, newest first.") var list = false
  @Option(help: "The attempt to start with, or with --headless, the only one to check.") var attempt: Int?
  @Option(help: ArgumentHelp("The moment of that attempt to pause at, such as 2s.", valueName: "time"))
  var at: String?
  @Flag(help: "Check each attempt and print its results. Exits with 1 if one differs, or is a failed test.")
  var headless = false
  @Flag(help: "With --headless: tell every line of the story, instead of the main ones.") var details = false
  @Flag(help: "Start over at the end, as for a display that nobody attends.") var loop = false
  @Flag(help: "If the model has changed, run the recorded moves on the current one.") var rerun = false
  @OptionGroup var trace: TraceOptions
  @Flag(help: "With --trace: replace the file even if it holds something else.") var force = false
  @OptionGroup var screen: ScreenOptions

  func validate() throws {
    if force, trace.path == nil { throw ValidationError("--force needs --trace.") }
    if trace.path != nil, !headless { throw ValidationError("--trace needs --headless.") }
    if details, !headless { throw ValidationError("--details needs --headless.") }
    if details { try reject(["--trace -": trace.replacesReport], with: "--details") }
    if list { try reject(["A recording": recording != nil, "--headless": headless], with: "--list") }
    if recording == nil, headless || loop || rerun || attempt != nil || at != nil {
      throw ValidationError("Name the recording to \(headless ? "check" : "play").")
    }
    _ = try instant(at, of: "--at")
    guard headless else { return }
    if attempt != nil { try reject(["--trace": trace.path != nil], with: "--attempt") }
    try reject(
      ["--glyphs": screen.glyphs != nil, "--theme": screen.theme != nil, "--loop": loop, "--at": at != nil],
      with: "--headless")
  }

  func run() throws {
    try requireFolder(ofLessons: screen.lessons)
    if list { return SavedRecordings(lessons: screen.lessons).printList() }
    guard let name = recording else {
      return try screen.run(textCommand: "replay --list") { $0.showRecordings() }
    }
    let file =
      try SavedRecordings.isPath(name) ? name : SavedRecordings(lessons: screen.lessons).path(named: name)
    guard headless else { return try watch(file) }
    let library = LessonLibrary(in: .current(folder: screen.lessons))
    let traceFile = try trace.file(force: force, inputs: [file])
    let replay = HeadlessReplay(
      recording: try parseRecording(file), path: file, library: library, allowsReruns: rerun,
      includesDetails: details, onlyAttempt: attempt)
    if trace.path != nil { try trace.write(replay.traceText(trace), to: traceFile) }
    if trace.replacesReport { try replay.requireSuccess() } else { try replay.run() }
  }

  /// As with `export`, a time without an attempt is on the main line, or else in the last one played.
  private func start(in recording: LoadedRecording) throws -> ReplayMoment? {
    let attempts: [RecordedAttempt] = recording.attempts
    let chosen = try attempt.map { try attemptIndex(numbered: $0, among: attempts.map(\.summary)) }
    guard let time = try instant(at, of: "--at") else { return chosen.map { ReplayMoment(attempt: $0) } }
    let index = chosen ?? recording.mainIndex
    if let end = attempts[index].end, time > end {
      throw ExitStatus.usage.error(
        "--at \(Position(time).text): attempt \(index + 1) runs from 0s to \(Position(end).text)")
    }
    return recording.moment(reading: time, inAttempt: index)
  }

  private func watch(_ file: String) throws {
    try screen.run(textCommand: "replay \(shellQuoted(self.recording ?? file)) --headless") { app in
      var recording: LoadedRecording
      do throws(StoreError) {
        recording = try app.recording(at: file)
      } catch {
        // A file that can't be opened has an exit code of its own.
        if file != "-" { _ = try readTextFile(file, mayBeTruncated: true) }
        throw ExitStatus.badInput.error(withLocation: error.message)
      }
      recording.allowsReruns = rerun
      app.watch(recording, from: try start(in: recording), isLooping: loop)
      // The recording has used up standard input, so take the keys from the terminal that we draw on.
      if ["-", "/dev/stdin"].contains(file), FileDescriptor.standardOutput.isTerminal {
        _ = try? FileDescriptor.standardOutput.duplicate(as: .standardInput)
      }
    }
  }
}

/// Reads a recording and prints its warnings.
///
/// - Throws: An exit code if the file is unreadable or malformed, or has no run.
func loadRecording(_ path: String) throws -> (recording: Recording, lastRun: Run) {
  let recording = try parseRecording(path)
  return (recording, try requireRun(in: recording, at: path))
}

func requireRun(in recording: Recording, at path: String) throws -> Run {
  if let run = recording.runs.last { return run }
  let problem = Diagnostic(line: 1, column: 1, "the recording contains no run; play and save one")
  throw ExitStatus.badInput.error(withLocation: locatedMessage(path, problem))
}

private func parseRecording(_ path: String) throws -> Recording {
  let textFile = try readTextFile(path, mayBeTruncated: true)
  do throws(Diagnostic) {
    let result = try RecordingText.read(textFile.text, systems: .netsplit.readingProgramRecordings)
    for warning in result.warnings { printError(locatedMessage(path, warning)) }
    return result.recording
  } catch { throw ExitStatus.badInput.error(withLocation: locatedMessage(path, error)) }
}
