import App
import ArgumentParser
import Console
import Engine
import Export
import Lessons
import NodeRunner
import Panels
import Platform
import Sessions
import Systems

/// `netsplit export`, which turns a run into a file that people can open without netsplit.
struct ExportCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "export", abstract: "Export a run to share as a web page, an image or a terminal recording.",
    discussion: """
      The formats are:
      \(ExportFormat.allCases.map { "  \($0): \($0.summary)" }.joined(separator: "\n"))

      For example:
        netsplit export my.netsplit --to html
        netsplit export raft --experiment 1 --stage-only -o raft.svg
        netsplit export my.netsplit --from 2s --until 2.5s --to cast -o -
        netsplit export --course site

      A sitting plays every attempt, with the player's narration. If you choose a \
      time, a speed, a view or --stage-only, you get only its last attempt.

      If a lesson and a system share a name, you get the system unless you pass --run. A busy run gets fewer \
      frames, so that a page stays under 1 MB; export a shorter range to see more detail. In netsplit \
      itself, press X to export the run on the screen.

      --course writes every lesson and challenge as a web page, with its pictures, questions and solutions. \
      The site works from a folder or from any web server. Exporting again updates it and leaves your own \
      files in the folder alone. \
      If you've edited one of the site's files, it takes --force to replace that.
      """)

  @OptionGroup var source: ExportSource
  @Option(
    name: .customLong("to"),
    help: ArgumentHelp("The format. Default: the one that --output's extension implies.", valueName: "format")
  )
  var format: ExportFormat?
  @Option(
    name: .shortAndLong, help: "The file to create, or - for standard output. Default: named after the run.",
    completion: .file())
  var output: String?
  @Flag(
    help: """
      Replace the file if it exists. With --course: replace edited files, or use a folder that isn't empty.
      """)
  var force = false
  @Option(help: ArgumentHelp("The simulated time to start at, such as 2s.", valueName: "time")) var from:
    String?
  @Option(
    help: ArgumentHelp("The simulated time to stop at. Default: the end of the run.", valueName: "time"))
  var until: String?
  @Option(help: ArgumentHelp("Export a still of this moment, as html or svg.", valueName: "time")) var at:
    String?
  @OptionGroup(title: "For the picture") var picture: PictureOptions
  @OptionGroup(title: "For the course") var course: CourseExport

  func run() throws {
    guard let folder = course.destination else {
      if let path = source.recording, exportsEveryAttempt(of: path) { return try exportReplay(at: path) }
      return try exportRun()
    }
    try reject(
      [
        "A run's name": source.recording != nil, "--run": source.run != nil,
        "--experiment": source.experiment != nil, "--seed": source.seed != nil, "--to": format != nil,
        "--output": output != nil, "--from": from != nil, "--until": until != nil,
        "--at": at != nil,
      ], with: "--course")
    try reject(picture.passedOptions, with: "--course")
    try course.write(to: folder, force: force)
  }

  private func exportRun() throws {
    let format = try chosenFormat()
    try rejectOptions(thatDontApplyTo: format)
    let exporter = Exporter(format, camera: try picture.camera())
    let view = try picture.stagedView()
    let times = try Times(from: from, until: until, at: at)
    let subject = try source.subject()
    let file = try destination(for: subject, fileExtension: format.fileExtension)
    let progress = ExportProgress()
    defer { progress.clear() }
    var footage = try source.footage(of: subject, until: times.at ?? times.until, progress: progress)
    if let view { footage.show(view) }
    let text = try exporter.text(of: footage, times.extent(endingBy: footage.end), progress: progress)
    progress.clear()
    try write(text, to: file)
  }

  /// The options that apply only to a single run, and whether the user passed each.
  private var runOptions: KeyValuePairs<String, Bool> {
    [
      "--run": source.run != nil, "--experiment": source.experiment != nil, "--seed": source.seed != nil,
      "--from": from != nil, "--until": until != nil, "--speed": picture.speed != nil,
      "--view": picture.view != nil, "--stage-only": picture.stageOnly,
    ]
  }

  private func exportsEveryAttempt(of path: String) -> Bool {
    // A pipe can be read only once.
    guard FilePath(path).metadata?.isRegularFile == true, let summary = RecordingSummary(reading: path),
      summary.attempts != [RecordingSummary.savedRun]
    else { return false }
    return summary.system == nil || at == nil && !runOptions.contains { $0.value }
  }

  private func exportReplay(at path: String) throws {
    try reject(runOptions, with: "a drill")
    let format = try chosenFormat()
    try rejectOptions(thatDontApplyTo: format)
    let camera = try picture.camera()
    let moment = try Times(from: nil, until: nil, at: at).at
    let file = try destination(for: .recording(path: path), fileExtension: format.fileExtension)
    let library = LessonLibrary(
      .current(), systems: .netsplit.readingProgramRecordings, panels: PanelInfo.lessonNames)
    let drills = DrillCatalog(library: library)
    let files = UserFiles(environment: ProcessInfo.processInfo.environment)
    let replay = try withDrillErrors {
      try LoadedRecording(reading: path, files: files, library: library, drills: drills)
    }
    if let damage = replay.damage { printError(damage) }
    do {
      try write(Exporter(format, camera: camera).text(of: replay, stillAt: moment), to: file)
    } catch let error as ReplayError { throw error.failingExport(of: path) }
  }

  private func write(_ text: String, to file: OutputFile?) throws {
    guard let file else { return printLine(text, terminator: "") }
    guard try file.writeOrFail(text) else { return }
    printLine("Wrote \(printablePath(file.path)) (\((text.utf8.count + 999) / 1_000) kB).")
  }

  private func chosenFormat() throws -> ExportFormat {
    let inferred = output.flatMap(ExportFormat.init(inferredFrom:))
    guard let chosen = format ?? inferred else {
      let names = alternatives(ExportFormat.allCases.map(\.rawValue))
      throw ValidationError("Choose a format with --to: \(names).")
    }
    if let output, let inferred, inferred != chosen {
      throw ValidationError(
        "--output \(output) is a name for \(inferred), not \(chosen); change one of them.")
    }
    return chosen
  }

  private func rejectOptions(thatDontApplyTo format: ExportFormat) throws {
    if format != .html, format != .svg { try reject(["--at": at != nil], with: "--to \(format)") }
    if at != nil {
      try reject(
        ["--from": from != nil, "--until": until != nil, "--speed": picture.speed != nil], with: "--at")
    }
    if output == "-" { try reject(["--force": force], with: "--output -") }
  }

  /// Returns the file to write, or nil for standard output.
  private func destination(for subject: ExportSource.Subject, fileExtension: String) throws -> OutputFile? {
    guard output != "-" else { return nil }
    let inputs: [String] = if case .recording(let path) = subject { [path] } else { [] }
    do {
      // People edit exported pages and images, so not even an earlier export is safe to replace.
      return try OutputFile(
        output ?? "\(subject.name).\(fileExtension)", replacing: force ? .anything : .nothing,
        inputs: inputs)
    } catch {
      guard case .exists(let path) = error else { throw ExitStatus.cannotOpen.error(error.description) }
      throw ExitStatus.cannotOpen.error(
        "\(printablePath(path)) already exists; pass --force to replace it, or --output for another name")
    }
  }
}

extension ExportFormat: ExpressibleByArgument {}

/// The values of `--from`, `--until` and `--at`.
private struct Times {
  let from: Instant?
  let until: Instant?
  let at: Instant?

  init(from: String?, until: String?, at: String?) throws {
    self.from = try from.map { try Self.parse($0, option: "--from") }
    self.until = try until.map { try Self.parse($0, option: "--until") }
    self.at = try at.map { try Self.parse($0, option: "--at") }
  }

  /// Returns the part of the run that the options select, given the time at which the run ends.
  func extent(endingBy end: Instant) throws -> Exporter.Extent {
    for case (let option, let time?) in [("--from", from), ("--until", until), ("--at", at)] where time > end
    {
      throw ExitStatus.usage.error("\(option) is too late: the run ends at \(Position(end).text)")
    }
    if let at { return .still(at) }
    let start = from ?? .zero
    let stop = until ?? end
    guard start < stop || (from == nil && until == nil) else {
      throw ExitStatus.usage.error(
        "there's nothing from \(Position(start).text) until \(Position(stop).text); "
          + "--from has to be earlier than --until")
    }
    return .range(start...stop)
  }

  private static func parse(_ text: String, option: String) throws -> Instant {
    guard let position = try? Position(parsing: text), position.eventCount == nil else {
      throw ValidationError("\(option) \(quotedForMessage(text)): expected a time such as 2.5s or 300ms.")
    }
    return position.instant
  }
}
