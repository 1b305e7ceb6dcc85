import Engine
import Export
import Lessons
import Panels

/// Turns an excerpt into the contents of a file, in any format.
package struct Exporter: Sendable {
  /// An SVG spends several times as many bytes on a change as a page does.
  private static let svgBudget = 150_000

  private let format: ExportFormat
  private var camera: Camera
  private let ffmpeg: FFmpeg?

  /// - Parameter environment: Where to look for ffmpeg.
  /// - Throws: `missing` if the format needs ffmpeg, and there is none.
  package init(_ format: ExportFormat, camera: Camera = Camera(), environment: [String: String] = [:])
    throws(FFmpegError)
  {
    self.format = format
    self.camera = camera
    ffmpeg = format.needsFFmpeg ? try FFmpeg(environment: environment) : nil
    // Only the page's player can stop at a marker.
    self.camera.holdsPauses = format != .html
    if format == .svg { self.camera.budget = min(camera.budget, Self.svgBudget) }
  }

  /// A PNG of a range shows its end. A PNG, a diagram or a scenario of a sitting has its main line.
  ///
  /// - Throws: `ReplayError` if an attempt can't be played, `FFmpegError`, or `ExportError`.
  package func contents(of excerpt: Excerpt, progress: (any ProgressReporting)? = nil) throws -> [UInt8] {
    if var ffmpeg {
      try ffmpeg.prepare()
      let film = try film(excerpt, progress: progress)
      progress?.start("Making the \(format.rawValue.uppercased())")
      return try ffmpeg.encode(film, as: format) { progress?.report($0) != false }
    }
    let text =
      switch format {
      case .markdown: try Writeup(progress: progress).markdown(of: excerpt)
      case .mermaid: try Writeup(progress: progress).mermaid(of: excerpt)
      case .scenario: try excerpt.scenarioText(progress: progress)
      case .svg: SVGImage(try film(excerpt, progress: progress)).text
      case .cast: Asciicast(try film(excerpt, progress: progress)).text
      default: PlayerPage(try film(excerpt, progress: progress)).html
      }
    return Array(text.utf8)
  }

  private func film(_ excerpt: Excerpt, progress: (any ProgressReporting)?) throws -> Film {
    if format.holdsClip, !excerpt.isStill, !camera.isUnedited, camera.speed == nil {
      return try ClipFilm(of: excerpt, camera: camera, progress: progress).film
    }
    let replay = ReplayFilm(camera: camera, progress: progress)
    let showsOneMoment = excerpt.isStill || format == .png
    switch excerpt {
    case .sitting(let recording) where format != .png: return try replay.film(recording)
    case .footage(let footage, let extent):
      let range = try extent.times(to: footage.end)
      if extent == .still(nil) { return camera.still(of: footage, at: nil) }
      if showsOneMoment { return camera.still(of: footage, at: range.upperBound) }
      return try camera.film(footage, during: range, progress: progress)
    case .sitting, .attempt:
      var (replayed, heading, extent) = try excerpt.lastAttempt(progress: progress)
      // The viewer won't see the other attempts.
      heading.count = nil
      let range = try extent.times(from: replayed.opening, to: replayed.end)
      guard showsOneMoment else { return try replay.film(replayed, heading, during: range) }
      return replay.still(of: replayed, heading, at: extent == .still(nil) ? nil : range.upperBound)
    }
  }
}
