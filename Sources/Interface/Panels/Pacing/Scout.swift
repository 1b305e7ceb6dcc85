import Engine
import Figures
import Sessions

/// A copy of a run that goes ahead of the playhead, to see what's coming.
struct Scout {
  private var session: Session
  private let end: Instant?
  private let eventLimit: Int

  /// - Parameters:
  ///   - end: The time at which playback stops, or nil if it doesn't.
  ///   - maxEvents: How many events it may simulate in all.
  init(_ session: Session, until end: Instant?, maxEvents: Int) {
    self.session = session
    self.end = end
    eventLimit = session.world.eventCount + maxEvents
  }

  var world: any World { session.world }

  /// The time of the next event or command, or nil if there's none before playback stops.
  var nextTime: Instant? {
    guard let time = session.nextTime, time <= end ?? time, world.stopReason == nil else { return nil }
    return max(time, session.now)
  }

  /// Simulates everything up to and including `time`. Returns false if that's too many events.
  mutating func advance(to time: Instant) -> Bool {
    // A lesson's conditions are slow, and its pauses would get in the way.
    if session.observer != nil { session.removeObserver() }
    return session.advance(to: time, maxEvents: max(0, eventLimit - world.eventCount)) == .reached
  }

  /// Returns how long each of some captions is sure to stay, leaving out those that outlast `horizon`.
  ///
  /// It looks after every event at first. In a busy run its steps then grow to about a frame each.
  func ends(ofCaptions gists: [String], within horizon: Duration, picture: PictureChoice?) -> [Instant] {
    var scout = self
    var remaining = gists
    var ends: [Instant] = []
    let start = session.now
    let limit = min(start + horizon, end ?? start + horizon)
    while !remaining.isEmpty, scout.session.now < limit {
      let now = scout.session.now
      let stride = max(horizon / 200, min((now - start) / 4, horizon / 50), .microseconds(1))
      // A caption can also change with the time alone, so don't jump over a long silence.
      let nextChange = min(scout.nextTime ?? limit, now + max(stride, horizon / 8), limit)
      guard scout.advance(to: min(max(nextChange, now + stride), limit)) else { return ends + [nextChange] }
      let shown = scout.world.declaredDiagram(picture: picture)?.captionGists ?? []
      if !remaining.allSatisfy(shown.contains) { ends.append(nextChange) }
      remaining.removeAll { !shown.contains($0) }
    }
    return ends
  }
}

extension Diagram {
  /// The captions that are more than background, without their numbers. One that counts is still the same
  /// caption, and needn't be read again.
  var captionGists: [String] {
    allCaptions { caption, _ in caption.state != .muted }.map { $0.text.filter { !$0.isNumber } }
  }
}
