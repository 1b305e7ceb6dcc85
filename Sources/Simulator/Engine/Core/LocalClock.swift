/// The physical clock of a node or client, which can be offset from true time and can run fast or slow.
///
/// Faults make the clock jump, or make its oscillator drift by `driftPPM`. A node can correct it in two ways:
/// a *step* changes it instantly, and a *slew* applies the change gradually on top of the drift, like
/// adjtime(2).
///
/// Timers follow the oscillator, like a real monotonic clock, so jumps and corrections don't affect them. A
/// timer's delay is converted to true time once, when it's set: at a drift of r ppm, a 1 s timer fires after
/// `1 / (1 + r / 1,000,000)` s. A change in drift only affects timers that are set afterward.
public struct LocalClock: Equatable, Sendable {
  /// How far ahead of true time the clock was when the run began.
  let initialError: Duration
  /// The initial error, plus all jumps and corrections except the latest slew, in microseconds.
  private var offset: Int64
  /// How many microseconds the oscillator had gained by `driftStart`.
  private var accumulatedDrift: Int64 = 0
  /// When the drift last changed, in microseconds.
  private var driftStart: Int64 = 0
  /// How many microseconds the oscillator gains per second of true time.
  public private(set) var driftPPM = 0
  /// The total size of the latest slew in microseconds, or 0 if there is none.
  private var slewTotal: Int64 = 0
  /// When the latest slew started, in microseconds.
  private var slewStart: Int64 = 0
  /// How many microseconds the latest slew adds per second (negative if it slows the clock), or 0 if there
  /// is none.
  private var slewPPM = 0

  /// Creates a clock that starts out ahead of true time by `error`.
  public init(error: Duration = .zero) {
    initialError = error
    offset = error.inMicroseconds
  }

  /// Returns how far the clock is ahead of true time. The result is negative if it's behind.
  public func error(at now: Instant) -> Duration { .microseconds(errorMicroseconds(at: now)) }

  /// Returns what the clock shows at the given true time.
  public func reading(at now: Instant) -> Instant {
    Instant(microseconds: now.microseconds + errorMicroseconds(at: now))
  }

  /// Returns how many microseconds the current slew adds per second, or 0 if none is in progress.
  public func slewRatePPM(at now: Instant) -> Int {
    slewProgress(at: now.microseconds) == slewTotal ? 0 : slewPPM
  }

  /// Returns the monotonic time, which includes drift but not jumps or corrections.
  func monotonicTime(at now: Instant) -> Instant {
    Instant(microseconds: now.microseconds + totalDrift(at: now.microseconds))
  }

  private func errorMicroseconds(at now: Instant) -> Int64 {
    offset + totalDrift(at: now.microseconds) + slewProgress(at: now.microseconds)
  }

  private func totalDrift(at now: Int64) -> Int64 {
    accumulatedDrift + (now - driftStart) * Int64(driftPPM) / 1_000_000
  }

  private func slewProgress(at now: Int64) -> Int64 {
    let progress = (now - slewStart) * Int64(slewPPM) / 1_000_000
    return slewTotal < 0 ? max(slewTotal, progress) : min(slewTotal, progress)
  }

  /// Converts a delay from this clock to true time, in microseconds. A positive delay never rounds to 0.
  func trueDelay(of localDelay: Int64) -> Int64 {
    if driftPPM == 0 { return localDelay }
    let scaled = localDelay.multipliedReportingOverflow(by: 1_000_000)
    guard !scaled.overflow else { return localDelay }
    return max(min(1, localDelay), scaled.partialValue / Int64(1_000_000 + driftPPM))
  }

  mutating func jump(by amount: Duration) { offset += amount.inMicroseconds }

  mutating func setDrift(ppm: Int, at now: Instant) {
    accumulatedDrift = totalDrift(at: now.microseconds)
    driftStart = now.microseconds
    driftPPM = ppm
  }

  /// Applies a node's correction, abandoning the rest of any slew in progress.
  mutating func correct(_ correction: ClockCorrection, at now: Instant) {
    offset += slewProgress(at: now.microseconds)
    slewTotal = 0
    slewStart = now.microseconds
    slewPPM = 0
    switch correction {
    case .step(let step): jump(by: step)
    case .slew(let total, let ppm):
      slewTotal = total.inMicroseconds
      slewPPM = Int(slewTotal.signum()) * ppm
    }
  }
}

/// The physical clocks of all endpoints. Most runs never change a clock, so the array is allocated lazily.
struct LocalClocks: Sendable {
  private let count: Int
  private var clocks: [LocalClock] = []

  /// Each offset comes from a random stream of its own, so it doesn't depend on the size of the cluster. None
  /// is the same as the first, so even two clocks disagree.
  init(_ setup: Setup) {
    count = setup.roster.count
    let maxMilliseconds = Int(setup.maxClockOffset.inMicroseconds / 1_000)
    guard maxMilliseconds > 0 else { return }
    for name in setup.roster.names {
      var random = Random(seed: setup.seed, stream: "clock \(name)")
      let size = Duration.milliseconds(random.integer(in: 1...maxMilliseconds))
      let error = random.flipCoin() ? size : .zero - size
      clocks.append(LocalClock(error: error == clocks.first?.initialError ? .zero - error : error))
    }
  }

  /// Whether every clock is still untouched, and therefore shows true time.
  @inline(__always) var allShowTrueTime: Bool { clocks.isEmpty }

  subscript(index: Int) -> LocalClock {
    get { allShowTrueTime ? LocalClock() : clocks[index] }
    set {
      if allShowTrueTime { clocks = Array(repeating: LocalClock(), count: count) }
      clocks[index] = newValue
    }
  }
}

/// A correction that a node makes to its own clock.
enum ClockCorrection: Sendable {
  case step(Duration)
  case slew(Duration, ppm: Int)
}

/// Records that a command or the node itself changed a node's clock.
public struct ClockChange: Equatable, Sendable {
  public let instant: Instant
  public let node: NodeID
  /// The state of the clock from `instant` on.
  public let clock: LocalClock
  /// Whether the node made the change, as opposed to a command.
  public let isCorrection: Bool
}
