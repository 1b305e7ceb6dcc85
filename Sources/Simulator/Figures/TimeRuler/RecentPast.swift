import Engine

extension MessageSnapshot {
  /// Whether the whole trip is too short to show on a ruler that has instant messages.
  public var isInstant: Bool { due.map { $0 - sentAt <= .milliseconds(100) } ?? false }
}

extension MessageCaptions {
  /// For a ruler that has instant messages, whose arrows say all that there is to say about them.
  public static let exceptInstant = MessageCaptions { $0.isInstant ? .unlabeled : nil }
}

extension World {
  /// Returns the reading of a node's monotonic clock.
  public func monotonicTime(at node: NodeID) -> Instant {
    MonotonicClock(of: node, in: self).reading(at: now)
  }
}

/// Converts readings of a node's monotonic clock, which drifts but never jumps, to true time.
public struct MonotonicClock {
  /// From `start` until the next segment, the clock runs at `rate` times the true rate.
  private struct Segment {
    let start: Instant
    let reading: Instant
    let rate: Double
  }

  private var segments = [Segment(start: .zero, reading: .zero, rate: 1)]

  public init(of node: NodeID, in world: some World) {
    for change in world.clockChanges(of: node) where !change.isCorrection {
      let last = segments[segments.count - 1]
      let reading = last.reading + (change.instant - last.start) * last.rate
      let rate = 1 + Double(change.clock.driftPPM) / 1_000_000
      segments.append(Segment(start: change.instant, reading: reading, rate: rate))
    }
  }

  /// Returns what the clock reads at a true time that's no earlier than its last change of rate.
  fileprivate func reading(at time: Instant) -> Instant {
    let last = segments[segments.count - 1]
    return last.reading + (time - last.start) * last.rate
  }

  public func trueTime(of reading: Instant) -> Instant {
    let segment = segments.last { $0.reading <= reading } ?? segments[0]
    let elapsed = Double((reading - segment.reading).inMicroseconds) / max(segment.rate, 1e-6)
    return segment.start + .microseconds(Int64(elapsed.rounded()))
  }
}
