import Dispatch
import Figures
import Panels
import Platform
import Sessions
import Synchronization

/// Cancelable work on its own thread, so that the screen stays responsive.
///
/// A job works on copies, so canceling it leaves everything as it was. Letting go of it cancels it too.
final class Job<Output: Sendable>: Sendable {
  /// Where the thread leaves its output. The thread holds on to this, and not to the job.
  private final class Mailbox: Sendable {
    let isFinished = Atomic(false)
    let output = Mutex<Output?>(nil)
    let partialOutput = Mutex<Output?>(nil)
  }

  let progress = JobProgress()
  private let didFinish = DispatchSemaphore(value: 0)
  private let mailbox = Mailbox()

  convenience init(_ work: @escaping @Sendable (JobProgress) -> Output) {
    self.init(publishing: { progress, _ in work(progress) })
  }

  /// Starts work that has something to show before it's done, which it passes to its second argument.
  init(publishing work: @escaping @Sendable (JobProgress, _ publish: (Output) -> Void) -> Output) {
    // A job can block on a program, and could exhaust a thread pool, so each job gets its own thread.
    detachThread { [progress, mailbox, didFinish] in
      let result = Cancellation.run(until: { progress.isCanceled }) {
        work(progress) { partialOutput in
          if !progress.isCanceled { mailbox.partialOutput.withLock { $0 = partialOutput } }
        }
      }
      // A canceled simulation stops halfway, so its result is meaningless.
      if !progress.isCanceled { mailbox.output.withLock { $0 = result } }
      mailbox.isFinished.store(true, ordering: .releasing)
      didFinish.signal()
    }
  }

  deinit {
    if !mailbox.isFinished.load(ordering: .acquiring) { progress.cancel() }
  }

  /// The latest version of the output that the job has published.
  var partialOutput: Output? { mailbox.partialOutput.withLock { $0 } }

  /// Waits for the job and returns its output, or nil if that isn't ready within `timeout`.
  func takeOutput(within timeout: Duration) -> Output? {
    isFinished(within: timeout) ? mailbox.output.withLock { $0.take() } : nil
  }

  /// Does the same, but leaves the output for any other copy of the screen that holds the job.
  func output(within timeout: Duration) -> Output? {
    isFinished(within: timeout) ? mailbox.output.withLock { $0 } : nil
  }

  private func isFinished(within timeout: Duration) -> Bool {
    let (seconds, attoseconds) = timeout.components
    let nanoseconds = Int(seconds) * 1_000_000_000 + Int(attoseconds / 1_000_000_000)
    guard didFinish.wait(timeout: .now() + .nanoseconds(nanoseconds)) == .success else { return false }
    didFinish.signal()
    return true
  }
}

/// The state that a job's thread shares with the event loop. The job reports its progress here, and checks
/// whether the learner has canceled it.
final class JobProgress: ProgressReporting {
  private let state = Mutex<(title: String, fraction: Double?)>(("Working", nil))
  private let cancelFlag = Atomic(false)
  private let programs = Mutex<Programs?>(nil)

  /// What the job is doing, and the completed fraction from 0 to 1 if that's known.
  var current: (title: String, fraction: Double?) { state.withLock { $0 } }
  var isCanceled: Bool { cancelFlag.load(ordering: .relaxed) }

  /// There's no bar until the first `report`, since some jobs can't tell how far along they are.
  func start(_ title: String) { state.withLock { $0 = (title, nil) } }

  func report(_ fraction: Double) -> Bool {
    state.withLock { $0.fraction = fraction }
    return !isCanceled
  }

  /// Declares that the job may have to wait for programs, so that canceling it interrupts them.
  func willWait(for programs: Programs?) {
    guard let programs, programs.areAvailable else { return }
    self.programs.withLock { $0 = programs }
    state.withLock { $0 = ("Waiting for your program", nil) }
  }

  func cancel() {
    cancelFlag.store(true, ordering: .relaxed)
    programs.withLock { $0.take() }?.interrupt()
  }
}
