import Dispatch
import Platform
import Synchronization
import Views

/// Cancelable work on its own thread, so that the screen stays responsive.
///
/// A job works on copies, so canceling it leaves everything as it was.
final class Job<Product: Sendable>: Sendable {
  let progress = JobProgress()
  private let finished = DispatchSemaphore(value: 0)
  private let product = Mutex<Product?>(nil)

  init(_ work: @escaping @Sendable (JobProgress) -> Product) {
    // Canceled jobs can keep running for a while, and could exhaust a thread pool.
    detachThread { [self] in
      let result = work(progress)
      product.withLock { $0 = result }
      finished.signal()
    }
  }

  /// Waits for the job and hands over its product. Returns nil if it isn't ready within `timeout`.
  func takeProduct(within timeout: Duration) -> Product? {
    let (seconds, attoseconds) = timeout.components
    let nanoseconds = Int(seconds) * 1_000_000_000 + Int(attoseconds / 1_000_000_000)
    guard finished.wait(timeout: .now() + .nanoseconds(nanoseconds)) == .success else { return nil }
    return product.withLock { $0.take() }
  }
}

/// The link between a job's thread and the screen. Progress goes one way, and cancellation the other.
final class JobProgress: ProgressReporting {
  private let state = Mutex<(title: String, fraction: Double?)>(("Working", nil))
  private let canceled = Atomic(false)

  /// What the job is doing, and the completed fraction from 0 to 1 if that's known.
  var current: (title: String, fraction: Double?) { state.withLock { $0 } }
  var isCanceled: Bool { canceled.load(ordering: .relaxed) }

  func start(_ title: String) { state.withLock { $0 = (title, 0) } }

  func report(_ fraction: Double) -> Bool {
    state.withLock { $0.fraction = fraction }
    return !isCanceled
  }

  func cancel() { canceled.store(true, ordering: .relaxed) }
}
