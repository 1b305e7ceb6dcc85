import Engine
import Export
import Panels
import TUI

/// Films attempts as the player shows them, with the same goal, story and debrief, but stops for each page.
struct ReplayFilm {
  static let tick = Duration.milliseconds(100)
  /// The most ticks that may go by between two frames, to stay within the camera's budget.
  private static let maxStride = 64

  let camera: Camera
  let progress: (any ProgressReporting)?

  /// - Parameter moment: The time to show, or nil for the playhead.
  func still(of replayed: any ReplayedAttempt, _ heading: ReplayHeading, at moment: Instant?) -> Film {
    var autoplay = Autoplay(replayed, in: .export)
    autoplay.move {
      $0 = replayed
      if let moment { $0.seek(to: moment) }
    }
    var film = camera.makeFilm(titled: heading.title)
    film.append(screen(of: &autoplay, heading), showing: autoplay.replayed.now, for: Camera.finalHold)
    return film
  }

  func film(_ replayed: any ReplayedAttempt, _ heading: ReplayHeading, during range: ClosedRange<Instant>)
    throws(ExportError) -> Film
  {
    var film = camera.makeFilm(titled: heading.title)
    var autoplay = Autoplay(replayed, in: .export, during: range)
    try append(&autoplay, heading, to: &film, budget: camera.budget)
    return film
  }

  /// - Throws: `ReplayError` if an attempt can't be played, or `ExportError.canceled`.
  func film(_ recording: LoadedRecording) throws -> Film {
    var film = camera.makeFilm(titled: recording.title)
    let count = recording.attempts.count
    try recording.playThrough(progress: progress) { autoplay, index in
      if count > 1 {
        let label =
          "\(recording.label(ofAttempt: index)) of \(count): \(recording.attempts[index].summary.title)"
        film.markers.append(Film.Marker(frameIndex: film.frames.count, kind: .setting, label: label))
      }
      try append(&autoplay, recording.heading(ofAttempt: index), to: &film, budget: camera.budget / count)
    }
    return film
  }

  /// Plays an attempt to its end, and adds as many of its frames as the budget allows.
  private func append(_ autoplay: inout Autoplay, _ heading: ReplayHeading, to film: inout Film, budget: Int)
    throws(ExportError)
  {
    progress?.start("Drawing the replay")
    var stride = 1
    while true {
      var (take, trial) = (autoplay, film)
      let limit = stride < Self.maxStride ? budget : .max
      if try shoot(&take, heading, onto: &trial, stride: stride, budget: limit) {
        autoplay = take
        film = trial
        return
      }
      stride *= 2
    }
  }

  /// Adds a frame whenever there's news, and one every `stride` ticks while the picture is only moving.
  /// Returns false as soon as they're over the budget.
  private func shoot(
    _ autoplay: inout Autoplay, _ heading: ReplayHeading, onto film: inout Film, stride: Int, budget: Int
  ) throws(ExportError) -> Bool {
    let start = autoplay.replayed.now
    var lines = autoplay.replayed.narration.filter { $0.time >= start && !$0.isSetup }[...]
    let captions = (autoplay.replayed as? ReplayedRun)?.cues.map { NarrationLine($0) } ?? []
    // The narration of a run that's being played has only its story.
    lines =
      (lines.filter { !captions.contains($0) } + captions.filter { $0.time >= start }).sorted {
        $0.time < $1.time
      }[...]
    var shown: (shot: [Int], now: Instant, isMoving: Bool)?
    var weight = 0
    var tickCount = 0
    while !autoplay.isFinished {
      let now = (autoplay.rewinding ?? autoplay.replayed).now
      if progress?.report(autoplay.completedFraction) == false { throw .canceled }
      let isNews = shown?.shot != autoplay.shot || shown?.isMoving == true && !autoplay.isMoving
      if isNews || shown?.now != now && tickCount.isMultiple(of: stride) {
        while autoplay.isShowingMoves, let line = lines.first, line.time <= now {
          let highlight = Highlight(lines.removeFirst(), pauses: captions.contains(line))
          film.markers.append(highlight.marker(atFrame: film.frames.count))
        }
        film.append(screen(of: &autoplay, heading), showing: now, for: Self.tick)
        shown = (autoplay.shot, now, autoplay.isMoving)
        weight += film.frames[film.frames.count - 1].weight
        if weight > budget { return false }
      } else {
        film.hold(for: Self.tick)
      }
      autoplay.tick(Self.tick)
      tickCount += 1
    }
    return true
  }

  private func screen(of autoplay: inout Autoplay, _ heading: ReplayHeading) -> Canvas {
    autoplay.finishLoading()
    var view = ReplayView(heading: heading, autoplay: autoplay, theme: camera.theme)
    view.isPlaying = autoplay.isMoving
    view.window = camera.size
    view.showsPlayState = false
    var canvas = Canvas(camera.size)
    view.draw(on: &canvas, in: Rect(camera.size))
    return canvas
  }
}

extension Autoplay {
  /// Whether the attempt itself is on the screen, with every move of this instant made.
  fileprivate var isShowingMoves: Bool { rewinding == nil && card == nil && !replayed.isBetweenMoves }
}
