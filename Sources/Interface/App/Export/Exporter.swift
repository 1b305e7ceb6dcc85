import Engine
import Export
import Lessons
import Panels

/// Turns a run into the text of a file, in any format.
package struct Exporter: Sendable {
  /// The part of a run to export.
  package enum Extent: Sendable {
    case range(ClosedRange<Instant>)
    /// A single moment, or the playhead if it's nil.
    case still(Instant?)
  }

  /// An SVG spends several times as many bytes on a change as a page does.
  private static let svgBudget = 150_000

  private let format: ExportFormat
  private var camera: Camera

  package init(_ format: ExportFormat, camera: Camera = Camera()) {
    self.format = format
    self.camera = camera
    // Only the page's player can stop at a marker.
    self.camera.holdsPauses = format != .html
    if format == .svg { self.camera.budget = min(camera.budget, Self.svgBudget) }
  }

  /// Films a replay, or takes a still of one moment of it.
  ///
  /// - Throws: `ReplayError` if an attempt can't be played, or `ExportError.canceled` if `progress` says so.
  package func text(
    of recording: LoadedRecording, stillAt moment: Instant? = nil,
    progress: (any ProgressReporting)? = nil
  )
    throws -> String
  {
    let film = ReplayFilm(recording: recording, camera: camera, progress: progress)
    return text(of: try moment.map { try film.still(at: $0) } ?? film.film())
  }

  /// - Throws: `canceled` if `progress` says so.
  package func text(of footage: Footage, _ extent: Extent, progress: (any ProgressReporting)? = nil)
    throws(ExportError) -> String
  {
    switch extent {
    case .range(let range): text(of: try camera.film(footage, during: range, progress: progress))
    case .still(let instant): text(of: camera.still(of: footage, at: instant))
    }
  }

  private func text(of film: Film) -> String {
    switch format {
    case .html: PlayerPage(film).html
    case .svg: SVGImage(film).text
    case .cast: Asciicast(film).text
    }
  }
}
