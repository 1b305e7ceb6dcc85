import Engine
import Export
import Platform
import Sessions
import Stage
import TUI

/// Exports something from inside the program. The slow part touches no file of the learner's, so canceling it
/// leaves nothing behind.
package struct ExportJob: Equatable, Sendable {
  /// What there is to do on the main thread once the job has run.
  enum Outcome: Sendable {
    case ask(ExportDialog)
    case write([UInt8], to: OutputFile, summary: String, UserFiles)
    case fail(String)
  }

  private let load: ExportSubject.Loader
  /// Nil if the learner has yet to make them.
  private let choices: ExportChoices?
  private let camera: Camera
  private let files: UserFiles

  init(_ choices: ExportChoices?, camera: Camera, files: UserFiles, load: @escaping ExportSubject.Loader) {
    self.choices = choices
    self.camera = camera
    self.files = files
    self.load = load
  }

  /// Fails if the screen has nothing to export.
  init?(
    _ choices: ExportChoices?, of screen: any Screen, recordingPath: String?, replays: ReplayLoader,
    size: Size,
    theme: Theme
  ) {
    guard let load = ExportSubject.loader(for: screen, recordingPath: recordingPath, replays: replays) else {
      return nil
    }
    // Plain mode's theme describes a terminal that can't draw, which says nothing about the export's viewer.
    let camera = Camera(fitting: size, theme: (screen as? PlayScreen)?.hasScreen == false ? Theme() : theme)
    self.init(choices, camera: camera, files: replays.files, load: load)
  }

  package static func == (a: Self, b: Self) -> Bool { a.choices == b.choices }

  @Sendable func run(_ progress: JobProgress) -> Outcome {
    do {
      progress.start("Preparing the export")
      let subject = try load(progress)
      guard let choices else { return .ask(ExportDialog(subject, camera: camera, files: files)) }
      var camera = camera
      camera.isUnedited = choices.isUnedited
      let exporter = try files.exporter(for: choices.format, camera: camera)
      let name = choices.path ?? files.exportName(for: subject.fileStem, as: choices.format)
      let file = try files.newFile(typed: name, suffix: ".\(choices.format.fileExtension)")
      let contents = try exporter.contents(of: subject.excerpt(choices.extent), progress: progress)
      return .write(contents, to: file, summary: choices.format.summary, files)
    } catch { return .fail("Nothing was exported. \(Self.sentence(for: error))") }
  }

  /// Converts a chart, which is already drawn.
  static func png(of svg: String, named stem: String, files: UserFiles) -> Outcome {
    do {
      guard !files.unavailableFormats.contains(.png) else { throw HostedSeat.refusal(of: .png) }
      let file: OutputFile = try files.newFile(typed: files.exportName(for: stem, as: .png), suffix: ".png")
      return .write(
        try FFmpeg(environment: files.environment).png(of: svg), to: file, summary: "a chart", files)
    } catch { return .fail("Nothing was exported. \(sentence(for: error))") }
  }

  /// Says what went wrong, and what to do about it.
  static func sentence(for error: any Error) -> String {
    switch error {
    case TextFileError.exists: "The file \(error). Choose another name."
    case let error as ReplayError: error.message(offeringRerun: "Open it in the player")
    case is FFmpegError: "\(error)"
    default: "\(error).".capitalizedFirst
    }
  }
}

extension ExportJob.Outcome {
  /// Opens the dialog, or writes the file and says where it is.
  func apply(to screens: inout ScreenStack) {
    switch self {
    case .ask(let dialog): screens.top.dialogs.carryOut(.open(dialog))
    case .fail(let message): screens.top.status = message
    case .write(let contents, let file, let summary, let files):
      do {
        screens.top.status =
          try files.write(contents, to: file) ?? "Exported \(summary) to \(printablePath(file.path))."
      } catch { screens.top.status = "Nothing was exported. \(ExportJob.sentence(for: error))" }
    }
  }
}

extension UserFiles {
  /// Returns a name that no file in the working folder has yet.
  func exportName(for stem: String, as format: ExportFormat) -> String {
    unusedName(stem, suffix: ".\(format.fileExtension)")
  }
}

extension Camera {
  /// Creates a camera whose size is as close to a window's as it can be.
  init(fitting size: Size, theme: Theme) {
    self.init(
      size: Size(size.width.clamped(to: Self.widths), size.height.clamped(to: Self.heights)), theme: theme)
  }
}

extension Int {
  fileprivate func clamped(to range: ClosedRange<Int>) -> Int {
    Swift.min(Swift.max(self, range.lowerBound), range.upperBound)
  }
}
