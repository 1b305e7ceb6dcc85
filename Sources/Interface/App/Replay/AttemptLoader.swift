import Engine
import Panels
import Sessions
import Stage
import Synchronization

/// Simulates an attempt for the player in the background, and hands it over as it gets ready.
struct AttemptLoader: Sendable {
  typealias Loaded = Result<any ReplayedAttempt, ReplayError>

  /// Something that the viewer has asked for, which needs more of the run than is ready.
  enum Wish: Sendable {
    case action(ReplayAction)
    case command(any UserCommand)
  }

  /// Tells the job which moment's picture can't wait for the story.
  private final class Awaited: Sendable { let time: Mutex<Instant?> = Mutex(nil) }

  /// The attempt that has just ended, if this one should carry on from there.
  let previous: (any ReplayedAttempt)?
  /// What the viewer is waiting for, and how far the run has to be ready for it.
  var wait: (wish: Wish, time: Instant)? { didSet { awaited.time.withLock { $0 = pictureTime } } }
  private let awaited: Awaited = Awaited()
  private let job: Job<Loaded>
  /// How far the last preview that was handed over went.
  private var ready: Instant?

  init(attempt index: Int, of recording: LoadedRecording, after previous: (any ReplayedAttempt)?) {
    self.previous = previous
    job = Job(publishing: { [awaited] progress, publish in
      do throws(ReplayError) {
        let whole: any ReplayedAttempt = try recording.simulate(attempt: index, progress: progress) {
          publish(.success($0))
          return awaited.time.withLock { $0 }
        }
        return .success(whole)
      } catch { return .failure(error) }
    })
  }

  /// Loads a run beside the same moves with one setting changed.
  init(comparing run: ReplayedRun, with setting: Command) {
    previous = nil
    job = Job { progress in
      var both = ReplayedComparison(of: run, with: setting, progress: progress)
      both.comparison.skipSharedPast()
      return .success(both)
    }
  }

  /// The moment that the viewer is waiting to see, if that's what they asked for.
  var pictureTime: Instant? {
    switch wait?.wish {
    case .action(.go), .action(.seek): wait?.time
    default: nil
    }
  }

  /// Returns the whole attempt, or why it can't be shown. It's nil if that isn't known within `timeout`.
  func result(within timeout: Duration) -> Loaded? { job.output(within: timeout) }

  /// Waits for the whole attempt, and for its check against the recording.
  func awaitResult(progress: (any ProgressReporting)?) -> Loaded {
    progress?.start("Checking the rest of the recording")
    while progress?.report(job.progress.current.fraction ?? 0) != false {
      if let loaded = result(within: .milliseconds(50)) { return loaded }
    }
    return .failure(.canceled)
  }

  /// Returns a preview that goes further than the last one, and beyond the moment where playback starts.
  mutating func takePreview() -> ReplayedRun? {
    guard case .success(let run as ReplayedRun) = job.partialOutput, let time = run.preview?.ready,
      time > ready ?? previous.flatMap(run.forkTime) ?? .zero
    else { return nil }
    ready = time
    return run
  }

  func progressNotice(hasPicture: Bool, theme: Theme) -> ProgressNotice {
    var fraction = job.progress.current.fraction
    if let wait, let ready { fraction = (ready - .zero) / (wait.time - .zero) }
    let title: String = hasPicture ? "Working out the story" : "Preparing the replay"
    return ProgressNotice(title, fraction: fraction, theme: theme)
  }
}
