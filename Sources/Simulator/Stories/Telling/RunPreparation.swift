import Engine
import Sessions

/// Simulates a run and tells its story, a slice at a time, so that its start can be watched before its end
/// is ready.
package struct RunPreparation: Sendable {
  /// What has been simulated so far, with the playhead at its end.
  package private(set) var session: Session
  package private(set) var tracker: StoryTracker
  /// Whether there's nothing left to simulate. The story may still have some way to go.
  package private(set) var isSimulated = false
  private let run: Run

  /// - Parameter tracker: A tracker of the run's scenario, which decides whom the story names.
  package init(of run: Run, toldBy tracker: StoryTracker) {
    self.run = run
    self.tracker = tracker
    session = Session(resuming: run.copy(upTo: Position(.zero), named: run.name))
    advance()
  }

  package var isFinished: Bool { isSimulated && !tracker.isBehind(session.world) }

  /// How far both the simulation and the story have come.
  package var time: Instant { tracker.isBehind(session.world) ? tracker.latestWorld.now : session.now }

  /// How much of the run is ready, from 0 to 1.
  package var fraction: Double { run.fraction(at: time) }

  /// Does about a frame's worth of work.
  package mutating func advance() {
    if !isSimulated, time == session.now {
      isSimulated = session.replayMore(of: run, maxEvents: StoryTracker.eventsPerSlice)
    }
    tracker.update(with: session, maxEvents: StoryTracker.eventsPerSlice)
  }

  /// Simulates for about a frame, if that's still short of a time, and leaves the story behind.
  package mutating func hurry(to time: Instant) {
    guard !isSimulated, session.now < time else { return }
    isSimulated = session.replayMore(of: run, maxEvents: StoryTracker.eventsPerSlice * 25)
  }

  /// Makes what has been simulated so far the end of the run.
  package mutating func cutShort() { isSimulated = true }
}
