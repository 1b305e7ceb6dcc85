/// The clock of a node or client. It can be wrong, run too fast or too slow, and be corrected by its node.
///
/// The crystal of the clock drifts by `driftPPM`, which a fault sets. A node corrects its clock in one of two
/// ways. A step changes it at once. A slew adds or removes a given time little by little, as adjtime(2) does,
/// in addition to the drift.
///
/// Timers run on the crystal. The delay of a timer is converted to true time once, when the timer is set: at
/// a drift of r ppm, a timer of 1 s goes off after 1 s / (1 + r / 1,000,000) of true time. A running timer
/// keeps the instant at which it is due, whatever happens to the clock. A changed drift counts from the next
/// time that the timer is set. The timers of real nodes are similar: they run on a monotonic clock, which
/// nobody can set.
public struct LocalClock: Equatable, Sendable {
  /// The sum of all jumps and corrections, in microseconds, without the last slew. It is positive if the
  /// clock is ahead of true time.
  private var offset: Int64 = 0
  /// How many microseconds the crystal had gained when the drift was last set, and when that was.
  private var gained: Int64 = 0
  private var since: Int64 = 0
  /// How many microseconds the crystal gains in each second of true time.
  public private(set) var driftPPM = 0
  /// The last slew: its whole size in microseconds, when it began, and how many microseconds it adds in each
  /// second. The size and the rate are 0 if there was none.
  private var slew: Int64 = 0
  private var slewing: Int64 = 0
  private var slewPPM = 0

  public init() {}
  public func error(at now: Instant) -> Duration { .microseconds(errorMicroseconds(at: now)) }
  public func reading(at now: Instant) -> Instant {
    Instant(microseconds: now.microseconds + errorMicroseconds(at: now))
  }
  /// How many microseconds the current slew adds in each second; 0 if none is running.
  public func slewRatePPM(at now: Instant) -> Int { slewed(at: now.microseconds) == slew ? 0 : slewPPM }

  /// The time that the crystal has counted since the start of the run, without jumps and corrections.
  func counted(at now: Instant) -> Instant {
    Instant(microseconds: now.microseconds + drifted(at: now.microseconds))
  }
  private func errorMicroseconds(at now: Instant) -> Int64 {
    offset + drifted(at: now.microseconds) + slewed(at: now.microseconds)
  }
  private func drifted(at now: Int64) -> Int64 { gained + (now - since) * Int64(driftPPM) / 1_000_000 }
  private func slewed(at now: Int64) -> Int64 {
    let done = (now - slewing) * Int64(slewPPM) / 1_000_000
    return slew < 0 ? max(slew, done) : min(slew, done)
  }
  /// Converts a delay on the crystal to true time, both in microseconds. A positive delay stays at least 1.
  func trueDelay(of local: Int64) -> Int64 {
    if driftPPM == 0 { return local }
    let scaled = local.multipliedReportingOverflow(by: 1_000_000)
    guard !scaled.overflow else { return local }
    return max(min(1, local), scaled.partialValue / Int64(1_000_000 + driftPPM))
  }
  mutating func jump(by step: Duration) { offset += step.inMicroseconds }
  mutating func setDrift(ppm: Int, at now: Instant) {
    gained = drifted(at: now.microseconds)
    since = now.microseconds
    driftPPM = ppm
  }
  /// Applies a correction by the node. If a slew is still running, the rest of it is dropped.
  mutating func correct(_ correction: ClockCorrection, at now: Instant) {
    offset += slewed(at: now.microseconds)
    slew = 0
    slewing = now.microseconds
    slewPPM = 0
    switch correction {
    case .step(let step): jump(by: step)
    case .slew(let whole, let ppm):
      slew = whole.inMicroseconds
      slewPPM = slew < 0 ? -ppm : slew > 0 ? ppm : 0
    }
  }
}

/// The clocks of all nodes and clients. It allocates them when the first one is changed, because most runs
/// change none.
struct LocalClocks: Sendable {
  private let count: Int
  private var clocks: [LocalClock] = []

  init(count: Int) { self.count = count }
  /// Whether no clock was ever changed, so that all clocks show the true time.
  @inline(__always) var showTrueTime: Bool { clocks.isEmpty }

  subscript(index: Int) -> LocalClock {
    get { showTrueTime ? LocalClock() : clocks[index] }
    set {
      if showTrueTime { clocks = Array(repeating: LocalClock(), count: count) }
      clocks[index] = newValue
    }
  }
}

/// A correction that a node makes to its own clock.
enum ClockCorrection: Sendable {
  case step(Duration)
  case slew(Duration, ppm: Int)
}

/// A change of a node's clock, by a command or by the node: from `instant` on, its clock is `clock`.
public struct ClockChange: Equatable, Sendable {
  public let instant: Instant
  public let node: NodeID
  public let clock: LocalClock
  /// Whether the node itself changed its clock.
  public let isCorrection: Bool
}
