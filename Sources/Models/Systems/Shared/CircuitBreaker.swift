/// A circuit breaker (Nygard, "Release It!", 2007) with the rules and defaults of Netflix's Hystrix.
///
/// Call `admit` before each request. If it returns a permit, send the request, and pass the permit to
/// `record` exactly once, when the request completes or times out. Times are in microseconds on the caller's
/// monotonic clock.
struct CircuitBreaker: Equatable, Sendable {
  /// The thresholds that decide when a breaker opens and when it tries again.
  struct Settings: Equatable, Sendable {
    /// The length of the rolling window, which is divided into ten buckets.
    var window: Int64 = 10_000_000
    /// The minimum number of calls in the window. With fewer calls, the breaker stays closed even if all of
    /// them failed.
    var volumeThreshold = 20
    /// The percentage of failed calls in the window at which the breaker opens.
    var errorThreshold = 50
    /// How long the breaker stays open before it admits a trial call.
    var sleepWindow: Int64 = 5_000_000
  }

  /// A closed breaker admits every call, an open one admits none, and a half-open one is running a trial
  /// call.
  enum State: String, Hashable, Sendable {
    case closed, open
    case halfOpen = "half-open"
  }

  /// Permission to make one call. A permit is only valid until the breaker's next state change, so that a
  /// call admitted before the breaker opened can't be mistaken for the trial call.
  struct Permit: Equatable, Sendable {
    fileprivate let epoch: Int
  }

  /// The calls recorded during one tenth of the window.
  private struct Bucket: Equatable, Sendable {
    let start: Int64
    var callCount = 0
    var failureCount = 0
  }

  private(set) var state = State.closed
  /// Incremented on every state change, which invalidates outstanding permits.
  private var epoch = 0
  private var lastTransitionTime: Int64 = 0
  private var buckets: [Bucket] = []

  /// The number of calls in the window, as of the last recorded call.
  var callCount: Int { buckets.reduce(0) { $0 + $1.callCount } }
  /// How many of those calls failed.
  var failureCount: Int { buckets.reduce(0) { $0 + $1.failureCount } }

  /// Returns a permit, or nil if the call should fail fast.
  mutating func admit(at now: Int64, _ settings: Settings = Settings()) -> Permit? {
    if state == .closed { return Permit(epoch: epoch) }
    guard state == .open, now - lastTransitionTime >= settings.sleepWindow else { return nil }
    enter(.halfOpen, at: now)
    return Permit(epoch: epoch)
  }

  /// Records the outcome of a call. Permits issued before the last state change are ignored.
  mutating func record(_ permit: Permit, succeeded: Bool, at now: Int64, _ settings: Settings = Settings()) {
    guard permit.epoch == epoch else { return }
    if state == .halfOpen {
      enter(succeeded ? .closed : .open, at: now)
      return
    }
    let start = now - now % max(1, settings.window / 10)
    buckets.removeAll { start - $0.start >= settings.window }
    if buckets.last?.start != start { buckets.append(Bucket(start: start)) }
    buckets[buckets.count - 1].callCount += 1
    if !succeeded { buckets[buckets.count - 1].failureCount += 1 }
    if callCount >= settings.volumeThreshold, failureCount * 100 >= callCount * settings.errorThreshold {
      enter(.open, at: now)
    }
  }

  private mutating func enter(_ newState: State, at now: Int64) {
    state = newState
    lastTransitionTime = now
    epoch += 1
    if newState == .closed { buckets = [] }
  }
}
