import Engine

/// The time that's left before a node decides something, such as starting an election or giving up a lease.
public struct Countdown: Equatable, Sendable {
  public let label: Caption

  /// How much is left, from 0 to 1.
  public let fraction: Double

  /// Nil in the node's own view, where the true time would give away how fast its clock runs.
  public private(set) var timeLeft: Duration?

  /// The time that a full bar stands for, if the timer is racing those of other nodes. With one scale for
  /// all of them, the shortest bar fires first.
  public private(set) var scale: Duration?

  /// The label's wordings that a time completes, as in "retries in 40 ms".
  private var leadIn: Caption?

  public init(_ label: Caption, timeLeft: Duration, of total: Duration) {
    self.label = label
    self.timeLeft = max(.zero, timeLeft)
    fraction = min(1, max(0, timeLeft / max(.microseconds(1), total)))
  }

  /// Counts down one of a node's timers. Returns nil if it isn't running.
  public init?<S>(_ label: String, timer: S.Process.Timer, of node: NodeID, in run: Simulation<S>) {
    guard let timer = run.timer(timer, of: node) else { return nil }
    self.init(
      Caption(label, or: "timeout", "timer", state: .muted), timeLeft: timer.due - run.now,
      of: timer.due - timer.setAt)
  }

  /// Creates a countdown whose label the time completes, such as "times out in".
  public init(leadIn: Caption, timeLeft: Duration, of total: Duration) {
    self.init(leadIn, timeLeft: timeLeft, of: total)
    self.leadIn = leadIn
  }

  /// Counts down one of a node's timers, with a label that the time completes.
  public init?<S>(leadIn: String, timer: S.Process.Timer, of node: NodeID, in run: Simulation<S>) {
    self.init(leadIn, timer: timer, of: node, in: run)
    self.leadIn = Caption(leadIn)
  }

  /// Returns the countdown as one of several that race each other, the longest of which can last `scale`.
  public func racing(onScale scale: Duration) -> Countdown {
    var countdown = self
    countdown.scale = max(.microseconds(1), scale)
    return countdown
  }

  /// How full the bar is, from 0 to 1.
  public var barFraction: Double {
    guard let scale, let timeLeft else { return fraction }
    return min(1, timeLeft / scale)
  }

  mutating func hideTrueTime() { timeLeft = nil }

  /// The label's state, until the time is about to run out.
  public var state: State { fraction < 0.35 ? .waiting : label.state }

  /// Returns the countdown in words alone. Without a bar, "timeout 40 ms" would read as the whole timeout.
  public func caption(withTime time: String) -> Caption {
    (leadIn?.map { "\($0) \(time)" } ?? label.map { "\($0) \(time) left" }).with(state)
  }

  /// The countdown as a label and a bar.
  public var line: Card.Line { Card.Line(label, gauge: .bar(fraction, state)) }
}
