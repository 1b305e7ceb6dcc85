import Engine
import Figures

extension World {
  /// Returns totals for an `Indicator.counter` of the messages lost between nodes, other than duplicates.
  ///
  /// One total would mean reading the whole trace. Instead, three take turns: each counts for a second, holds
  /// for another so that a sample sees it, and then goes back to zero.
  func lossTotals() -> [Int] {
    let second = Duration.seconds(1).inMicroseconds
    let start = Instant(microseconds: max(0, now.microseconds / second - 1) * second)
    var totals = [0, 0, 0]
    for event in losses(since: start, inLast: traceCount).map(traceEvent) {
      guard let name = event.message, name.copy == nil, !roster.isClient(name.from), !roster.isClient(name.to)
      else { continue }
      totals[Int(event.time.microseconds / second) % totals.count] += 1
    }
    return totals
  }
}
