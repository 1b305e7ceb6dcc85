import App
import ArgumentParser
import Console
import Engine
import Export
import Panels
import Platform
import Sessions

/// `netsplit export`, which turns a run into a file that people can open without netsplit.
struct ExportCommand: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "export", abstract: "Export a run as a web page, a clip, an image, Markdown or a scenario.",
    discussion: """
      The formats are:
      \(ExportFormat.allCases.map { "  \($0): \($0.summary)" }.joined(separator: "\n"))

      gif, mp4 and png need ffmpeg. If it can't read SVG, they also need rsvg-convert.

      For example:
        netsplit export my.netsplit --to html
        netsplit export --course site

      `netsplit help export` has more examples, and explains clips, scenarios and the website.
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
  @Option(
    help: ArgumentHelp(
      "The moment that a png, svg or html still shows, or a scenario opens at.", valueName: "time"))
  var at: String?
  @Option(
    help: ArgumentHelp("Show the run beside the same moves with a setting changed.", valueName: "name=value"))
  var compare: String?
  @OptionGroup(title: "For the picture") var picture: PictureOptions
  @OptionGroup(title: "For the course") var course: CourseExport

  func run() throws {
    guard let folder = course.destination else { return try export() }
    try reject(
      [
        "A run's name": source.recording != nil, "--run": source.run != nil,
        "--experiment": source.experiment != nil, "--seed": source.seed != nil, "--to": format != nil,
        "--output": output != nil, "--from": from != nil, "--until": until != nil,
        "--at": at != nil, "--attempt": source.attempt != nil, "--compare": compare != nil,
        "--rerun": source.rerun,
      ], with: "--course")
    try reject(picture.passedOptions, with: "--course")
    try course.write(to: folder, force: force)
  }

  private func export() throws {
    let format = try chosenFormat()
    try rejectOptions(thatDontApplyTo: format)
    let extent = try extent()
    let subject = try source.subject()
    let file = try destination(for: subject, fileExtension: format.fileExtension)
    let progress = ExportProgress()
    let contents: [UInt8]
    do {
      defer { progress.clear() }
      let environment = ProcessInfo.processInfo.environment
      let exporter = try Exporter(format, camera: picture.camera(), environment: environment)
      let excerpt = try excerpt(of: subject, extent, progress: progress)
      // From here on, there may be a child process and temporary files to clean up.
      if format.needsFFmpeg { progress.catchStopSignals() }
      contents = try exporter.contents(of: excerpt, progress: progress)
    } catch {
      progress.exitIfStopped()
      throw failure(error, exporting: subject)
    }
    guard let file else { return printBytes(contents) }
    guard try file.writeOrFail(contents) else { return }
    printLine("Wrote \(printablePath(file.path)) (\((contents.count + 999) / 1_000) kB).")
  }

  private func excerpt(of subject: ExportSource.Subject, _ extent: Excerpt.Extent, progress: ExportProgress)
    throws -> Excerpt
  {
    var excerpt: Excerpt
    if let recording = try source.sitting(subject, unless: picture.runOptions) {
      if extent == .whole, source.attempt == nil {
        excerpt = .sitting(recording.forExport)
        if case let count = recording.sideNoteCount, count > 0 {
          printError(
            "The main line leaves out \(counted(count, "note")). For another take, add --attempt."
          )
        }
      } else {
        let (shown, index) =
          try source.chosenIndex(among: recording.attempts).map { (recording, $0) } ?? recording.mainAttempt
        excerpt = .attempt(
          try shown.simulate(attempt: index, progress: progress), shown.heading(ofAttempt: index), extent)
      }
    } else {
      let view = try picture.stagedView()
      var footage = try source.footage(
        of: subject, until: try instant(at ?? until, of: "--until"), progress: progress)
      if let view { footage.show(view) }
      excerpt = .footage(footage, extent)
    }
    guard let compare else { return excerpt }
    let comparison = try excerpt.comparison(progress: progress) { scenario in
      let change = try parseSettings([compare], for: scenario.system, option: "--compare")[0]
      try rejectSettingConflict(in: scenario.starting(with: change), option: "--compare")
      return change
    }
    guard let comparison else {
      throw ExitStatus.usage.error("--compare needs a run of one of netsplit's own systems")
    }
    return comparison
  }

  /// Prints why there's no export, unless that has been done, and returns the exit code to throw.
  private func failure(_ error: any Error, exporting subject: ExportSource.Subject) -> any Error {
    switch (error, subject) {
    case (let error as ReplayError, .recording(let path)): error.failingExport(of: path)
    case (let error as FFmpegError, _): ExitStatus.cannotOpen.error("nothing was exported. \(error)")
    case (let error as ExportError, _): ExitStatus.usage.error(error.description)
    default: error
    }
  }

  private func extent() throws -> Excerpt.Extent {
    if let moment = try instant(at, of: "--at") { return .still(moment) }
    return .range(from: try instant(from, of: "--from"), until: try instant(until, of: "--until"))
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
    if !format.holdsStill { try reject(["--at": at != nil], with: "--to \(format)") }
    if format == .png {
      try reject(["--from": from != nil, "--speed": picture.speed != nil], with: "--to png")
    }
    if format.isWritten { try reject(picture.passedOptions, with: "--to \(format)") }
    if compare != nil { try reject(picture.runOptions, with: "--compare") }
    if format.needsFFmpeg, output == "-", FileDescriptor.standardOutput.isTerminal {
      throw ValidationError("A terminal can't show a \(format); name a file with --output.")
    }
    if at != nil {
      try reject(
        ["--from": from != nil, "--until": until != nil, "--speed": picture.speed != nil], with: "--at")
    }
    if output == "-" { try reject(["--force": force], with: "--output -") }
  }

  /// Returns the file to write, or nil for standard output.
  private func destination(for subject: ExportSource.Subject, fileExtension: String) throws -> OutputFile? {
    guard output != "-" else { return nil }
    let inputs: [String] =
      switch subject {
      case .recording(let path), .scenario(_, argument: let path): [path]
      case .lesson, .system: []
      }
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
