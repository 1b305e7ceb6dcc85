import Documents
import Engine
import Export
import Lessons
import Platform
import Sessions
import Stage
import TUI

/// Exports a page that plays a recording. A drill that's under way also gets a report.
struct ReplayExport: FileJob {
  typealias Page = (fileStem: String, html: String)

  private let load: @Sendable () throws -> LoadedRecording
  private let report: ReferenceCard?
  private let exporter: Exporter
  private let files: UserFiles

  /// Fails unless the screen is a drill, a replay, or the menu with a recording selected.
  init?(of screen: any Screen, loader: ReplayLoader, size: Size, theme: Theme) {
    if let recording = (screen as? ReplayScreen)?.recording {
      load = { recording }
    } else if let drill = screen as? any Drill {
      var record = drill.record
      record.documents = drill.attempt.drill.record.documents
      let saved = SavedDrill(record, result: drill.result)
      load = { LoadedRecording(saved, library: loader.library, drills: loader.drills) }
    } else if case .recording(let source) = (screen as? Menu)?.selectedItem {
      load = { try loader.recording(of: source) }
    } else {
      return nil
    }
    report = (screen as? any Drill)?.report
    exporter = Exporter(.html, camera: Camera(fitting: size, theme: theme))
    files = loader.files
  }

  func render(_ progress: JobProgress) -> Result<Page, any Error> {
    Result {
      let recording = try load()
      return (recording.fileStem, try exporter.text(of: recording, progress: progress))
    }
  }

  func save(_ output: Result<Page, any Error>) -> String {
    do {
      let page = try output.get()
      let stem = files.path(typed: page.fileStem)
      let path = unusedPath(stem, suffix: ".html")
      try OutputFile(creating: path).write(page.html)
      guard let report else { return "Exported a replay to \(printablePath(path))." }
      let reportPath = unusedPath(stem, suffix: ".md")
      try OutputFile(creating: reportPath).write(report.markdown)
      let reportName = FilePath(reportPath).lastComponent?.string ?? ""
      return "Exported a replay to \(printablePath(path)), and a report to \(reportName)."
    } catch let error as ReplayError {
      return "Nothing was exported. \(error)"
    } catch { return "The export failed: \(error)." }
  }
}

extension ReferenceCard {
  /// The card as a Markdown document.
  package var markdown: String {
    var text = "# \(title)\n"
    var previous: ProseLine?
    for line in lines {
      switch (previous, line) {
      case (.item?, .item), (.code?, .code): break
      default: text += "\n"
      }
      // An indented line right after a list would belong to its last item.
      if case (.item?, .code) = (previous, line) { text += "<!-- -->\n\n" }
      switch line {
      case .heading(let heading): text += "## \(heading)\n"
      case .text(let paragraph): text += paragraph + "\n"
      case .item(let item): text += "- \(item)\n"
      case .code(let code): text += "    \(code)\n"
      }
      previous = line
    }
    return text
  }
}
