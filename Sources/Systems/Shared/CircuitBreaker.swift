/// A circuit breaker (Nygard, "Release It!", 2007), with the rules and the defaults of Netflix's Hystrix.
///
/// Ask `admit` before a call. If that gives a permit, make the call, and hand the permit to `record` once,
/// when the call has been answered or has timed out. Times are microseconds of the caller's monotonic clock.
struct CircuitBreaker: Equatable, Sendable {
  struct Settings: Equatable, Sendable {
    /// How far back the breaker looks. It forgets in steps of a tenth of this.
    var window: Int64 = 10_000_000
    /// With fewer calls in the window it stays closed, even if all of them failed.
    var volumeThreshold = 20
    /// It opens when at least this percentage of the calls in the window failed.
    var errorThreshold = 50
    /// How long it stays open before it lets a trial call through.
    var sleepWindow: Int64 = 5_000_000
  }

  enum State: String, Hashable, Sendable {
    case closed, open
    case halfOpen = "half-open"
  }

  /// Leave to make one call. It keeps the outcome of an older call from being taken for that of the trial.
  struct Permit: Equatable, Sendable {
    fileprivate let epoch: Int
  }

  private struct Bucket: Equatable, Sendable {
    let start: Int64
    var calls = 0
    var failures = 0
  }

  private(set) var state = State.closed
  /// How often the state has been set, and when last.
  private var epoch = 0
  private var since: Int64 = 0
  private var buckets: [Bucket] = []

  /// The calls in the window and the failures among them, as of the last call that was counted.
  var calls: Int { buckets.reduce(0) { $0 + $1.calls } }
  var failures: Int { buckets.reduce(0) { $0 + $1.failures } }

  /// A permit, or nil if the call is to fail at once.
  mutating func admit(at now: Int64, _ settings: Settings = Settings()) -> Permit? {
    if state == .closed { return Permit(epoch: epoch) }
    guard state == .open, now - since >= settings.sleepWindow else { return nil }
    enter(.halfOpen, at: now)
    return Permit(epoch: epoch)
  }

  mutating func record(_ permit: Permit, succeeded: Bool, at now: Int64, _ settings: Settings = Settings()) {
    guard permit.epoch == epoch else { return }
    if state == .halfOpen {
      enter(succeeded ? .closed : .open, at: now)
      return
    }
    let start = now - now % max(1, settings.window / 10)
    buckets.removeAll { start - $0.start >= settings.window }
    if buckets.last?.start != start { buckets.append(Bucket(start: start)) }
    buckets[buckets.count - 1].calls += 1
    if !succeeded { buckets[buckets.count - 1].failures += 1 }
    if calls >= settings.volumeThreshold, failures * 100 >= calls * settings.errorThreshold {
      enter(.open, at: now)
    }
  }

  private mutating func enter(_ next: State, at now: Int64) {
    state = next
    since = now
    epoch += 1
    if next == .closed { buckets = [] }
  }
}
