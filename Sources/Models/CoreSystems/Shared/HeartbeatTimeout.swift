import Engine
import Figures

extension Simulation {
  /// Returns the true time until `observer` gives up on a peer, or nil unless a heartbeat is overdue and
  /// there's still time for one.
  ///
  /// - Parameter lastHeard: When the last heartbeat arrived, by the observer's monotonic clock.
  package func timeLeft(of timeout: Duration, at observer: NodeID, lastHeard: Instant, interval: Duration)
    -> Duration?
  {
    guard condition(of: observer) == .up else { return nil }
    let clock = MonotonicClock(of: observer, in: self)
    let deadline = clock.trueTime(of: lastHeard + timeout)
    return clock.trueTime(of: lastHeard + interval * 3 / 2) < now && now < deadline ? deadline - now : nil
  }
}
