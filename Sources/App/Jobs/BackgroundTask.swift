import Platform
import Dispatch
import Synchronization

/// Something that is worked out on a thread of its own, so that the screen goes on meanwhile.
///
/// It works with copies. So whoever no longer waits for it finds everything as it was before.
final class BackgroundTask<Outcome: Sendable>: @unchecked Sendable {
  let progress = TaskProgress()
  private let finished = DispatchSemaphore(value: 0)
  /// Written before `finished` is signalled, and read after it.
  private var outcome: Outcome?

  init(_ work: @escaping @Sendable (TaskProgress) -> Outcome) {
    // A thread of a pool would not do: tasks that nobody waits for any more could take all of them.
    detachThread { [self] in
      outcome = work(progress)
      finished.signal()
    }
  }

  /// Returns the outcome once, or nil when it has not come within so long.
  func take(within patience: Duration) -> Outcome? {
    let (seconds, attoseconds) = patience.components
    let nanoseconds = Int(seconds) * 1_000_000_000 + Int(attoseconds / 1_000_000_000)
    guard finished.wait(timeout: .now() + .nanoseconds(nanoseconds)) == .success else { return nil }
    defer { outcome = nil }
    return outcome
  }
}

/// How far a task is: the thread that works on it tells the one that shows it. In the other direction it
/// tells whether anybody still waits.
final class TaskProgress: Sendable {
  private let known = Mutex<(title: String, share: Double?)>(("Working", nil))
  private let isWanted = Atomic(true)

  /// The title of what is worked on, and how much of it is done (0 to 1), where that can be told.
  var shown: (title: String, share: Double?) { known.withLock { $0 } }

  func begin(_ title: String) { known.withLock { $0 = (title, 0) } }
  /// Notes how much is done, from 0 to 1. Returns false when nobody waits for the rest.
  func report(_ share: Double) -> Bool {
    known.withLock { $0.share = share }
    return isAwaited
  }
  /// Whether anybody waits for the rest.
  var isAwaited: Bool { isWanted.load(ordering: .relaxed) }
  func abandon() { isWanted.store(false, ordering: .relaxed) }
}
