import Engine
import Sessions

/// How the selected recording ends, and how long it takes to watch. Both take a simulation, so they load in
/// the background once the selection has rested.
struct RecordingPreview: Sendable {
  struct Contents: Sendable {
    var recording: LoadedRecording?
    /// The last attempt that was won, or else the main line, at its end.
    var picture: (any ReplayedAttempt)?
    var problem: String?
    var canBeOpened = true

    var isDamaged: Bool { canBeOpened && (recording == nil || recording?.damage != nil) }
  }

  private enum State {
    case waiting(Duration)
    case loading(Job<Contents>)
    case timing(Job<Duration>)
    case done(length: Duration)
  }

  let source: ReplaySource
  private(set) var contents: Contents?
  private var state = State.waiting(MenuPreview.loadDelay)

  init(of source: ReplaySource) { self.source = source }

  var isLoading: Bool { if case .done = state { false } else { true } }

  /// Such as `2 min to watch`. It's empty until that's known.
  var lengthText: String {
    guard case .done(let length) = state, length > .zero else { return "" }
    let seconds = length.components.seconds
    return (seconds < 60 ? "\(seconds) s" : "\((seconds + 30) / 60) min") + " to watch"
  }

  mutating func advance(by elapsed: Duration, loader: ReplayLoader) {
    switch state {
    case .waiting(let delay) where delay > elapsed: state = .waiting(delay - elapsed)
    case .waiting: state = .loading(Job { [source] in Self.load(source, with: loader, progress: $0) })
    case .loading(let job):
      guard let loaded = job.takeOutput(within: .zero) else { return }
      contents = loaded
      state = .timing(Job { Self.length(of: loaded.recording, progress: $0) })
    case .timing(let job): if let length = job.takeOutput(within: .zero) { state = .done(length: length) }
    case .done: break
    }
  }

  private static func load(_ source: ReplaySource, with loader: ReplayLoader, progress: JobProgress)
    -> Contents
  {
    var contents = Contents()
    do {
      let recording = try loader.recording(of: source)
      contents = Contents(recording: recording, problem: recording.damage)
      let win: Int? = recording.attempts.lastIndex { $0.summary.result == .won }
      let (shown, index) = win.map { (recording, $0) } ?? recording.mainAttempt
      var replayed = try shown.simulate(attempt: index, progress: progress)
      if var run = replayed as? ReplayedRun {
        run.showOnlyPictures()
        replayed = run
      }
      replayed.seek(to: replayed.end)
      contents.picture = replayed
    } catch {
      if case .file(let path) = source { contents.canBeOpened = AccessProblem(path) == nil }
      let message = (error as? ReplayError)?.message(offeringRerun: "Open it") ?? "\(error)"
      contents.problem = joinedNotices(contents.problem, message)
    }
    return contents
  }

  private static func length(of recording: LoadedRecording?, progress: JobProgress) -> Duration {
    guard let recording else { return .zero }
    var length = Duration.zero
    try? recording.playThrough(in: .player, progress: progress) { autoplay, _ in
      while !autoplay.isFinished, !progress.isCanceled {
        autoplay.tick(ReplayFilm.tick)
        length += ReplayFilm.tick
      }
    }
    return length
  }
}
