import Engine
import Panels
import Stage
import TUI

/// Runs one slow job at a time in the background, so that no key press freezes the screen.
struct JobRunner {
  /// Applies a job's result on the event loop's thread.
  typealias Completion = (inout App) -> LoopStep

  /// A job whose output type has been erased.
  private struct RunningJob {
    let progress: JobProgress
    /// Waits for the result for up to the given duration, and returns nil if it isn't ready.
    let poll: (Duration) -> Completion?
    var elapsed = Duration.zero
    var needsCleanup = false
    var opensFirstScreen = false
  }

  /// How long a job runs before its progress appears. For a quick job, it would only flicker.
  private static let progressDelay = Duration.milliseconds(200)
  private static let progressRedrawInterval = Duration.milliseconds(100)
  private static let cleanupTimeout = Duration.seconds(2)

  /// How long to block on a new job before leaving it to finish in the background. It's nil if there's no
  /// event loop, and then `App` runs jobs synchronously.
  var maxWait: Duration?
  /// The keys that were pressed while the program was busy, oldest first.
  var queuedKeys: [Key] = []
  /// Whether the key that's being handled opens a field, so that the letters after it are text.
  var isOpeningField: Bool = false
  private var job: RunningJob?
  /// The canceled jobs that may still be cleaning up.
  private var stoppingJobs: [RunningJob] = []

  var isRunning: Bool { job != nil }

  /// Whether the job is opening what the command line named, so that there's no screen to show yet.
  var opensFirstScreen: Bool {
    get { job?.opensFirstScreen == true }
    set { job?.opensFirstScreen = newValue }
  }

  /// Whether the job has run long enough to show its progress.
  var isSlow: Bool { job.map { $0.elapsed >= Self.progressDelay } ?? false }

  mutating func start<Output: Sendable>(
    _ work: @escaping @Sendable (JobProgress) -> Output,
    then completion: @escaping (inout App, Output) -> LoopStep
  ) {
    let newJob = Job(work)
    job = RunningJob(progress: newJob.progress) { timeout in
      guard let output = newJob.takeOutput(within: timeout) else { return nil }
      return { app in completion(&app, output) }
    }
  }

  /// Waits for the job to finish, removes it and returns its completion. Returns nil on timeout or if there's
  /// no job.
  mutating func takeCompletion(within timeout: Duration) -> Completion? {
    guard let completion = job?.poll(timeout) else { return nil }
    job = nil
    isOpeningField = false
    return completion
  }

  /// Asks the job to stop, and discards its result.
  mutating func cancel() {
    job?.progress.cancel()
    if let job, job.needsCleanup { stoppingJobs.append(job) }
    job = nil
    isOpeningField = false
  }

  /// Keeps a key for when the program is no longer busy. By then, a click could land on something else.
  mutating func enqueue(_ key: Key) {
    switch key {
    case .mouse, .resize, .terminated: break
    default: queuedKeys.append(key)
    }
  }

  /// Returns whether a key stops the work whose progress is on the screen. After other keys, q may be a
  /// letter in a command.
  func isCanceled(by key: Key, isTyping: Bool) -> Bool {
    key == .escape
      || key == .character("q") && !isTyping && !isOpeningField && queuedKeys.allSatisfy { $0 == key }
  }

  /// Cancels the job, and drops the keys that counted on it. Returns a notice if there were any.
  mutating func cancelWithQueuedKeys() -> String? {
    cancel()
    // An earlier Esc was only an attempt to do the same.
    let count = queuedKeys.count { $0 != .escape }
    queuedKeys = []
    return count == 0 ? nil : "Skipped \(counted(count, "key")) that you typed ahead."
  }

  /// Declares that the job may have a child process or temporary files, which would outlast the program.
  mutating func requireCleanup() { job?.needsCleanup = true }

  /// Gives any such jobs that were canceled time to stop. Call it before the program exits.
  mutating func waitForCleanup() {
    while let job = stoppingJobs.popLast() { _ = job.poll(Self.cleanupTimeout) }
  }

  /// Adds wall-clock time to the job's running time. Returns whether its progress should be redrawn.
  mutating func addElapsed(_ time: Duration) -> Bool {
    guard let previous = job?.elapsed else { return false }
    job?.elapsed += time
    return Int((previous + time) / Self.progressRedrawInterval) > Int(previous / Self.progressRedrawInterval)
  }

  /// Returns the job's progress; nil if there's no job, or it has only just started.
  func progressNotice(theme: Theme) -> ProgressNotice? {
    guard let job, isSlow else { return nil }
    let (title, fraction) = job.progress.current
    let keys = queuedKeys.isEmpty ? [] : ["\(counted(queuedKeys.count, "key")) waiting"]
    let time = job.elapsed < .seconds(1) ? [] : ["\(job.elapsed.components.seconds) s"]
    return ProgressNotice(title, fraction: fraction, details: keys + time, theme: theme)
  }
}
