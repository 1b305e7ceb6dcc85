import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// One attempt with a playhead: a run, a drill, or two runs side by side.
package protocol ReplayedAttempt: Sendable {
  var now: Instant { get }
  var end: Instant { get }
  /// What happened in the whole attempt, in order. Each line says only what was known at its time.
  var narration: [NarrationLine] { get }
  /// The latest lines as they read at the playhead, where repeats have been counted up to it.
  var narrationSoFar: [NarrationLine] { get }
  /// How it ended, or nil if it was neither won nor lost.
  var verdict: CheckedVerdict? { get }
  /// Says that these are the recorded moves on a model that has since changed; nil if it's the original run.
  var rerunNotice: String? { get }
  /// What the learner was trying to do, with markup, or nil if they were only playing.
  var goal: String? { get }
  /// The predictions that this run tested.
  var predictions: [ReplayedPrediction] { get }
  /// What the learner was told afterward, if anything.
  var debrief: ReferenceCard? { get }
  /// The moments that playback mustn't hurry past, in order.
  var stops: [Instant] { get }
  /// When something next happens, whether or not the picture shows it. It's nil if nothing will.
  var nextEventTime: Instant? { get }
  /// Whether more moves follow at this same instant. Each step forward makes one.
  var isBetweenMoves: Bool { get }

  /// Returns the moment from which this attempt differs from an earlier one, or nil if it isn't a branch of
  /// that one.
  func forkTime(from earlier: any ReplayedAttempt) -> Instant?
  /// Returns how many moves were made at an instant.
  func moveCount(at time: Instant) -> Int
  /// Goes to just before the moves of the current instant, so that they can be shown one by one.
  mutating func rewindInstant()
  /// Moves the playhead, but not outside the attempt.
  mutating func seek(to time: Instant)
  /// Does the same, but leaves the views of that instant to be opened one by one.
  mutating func arrive(at time: Instant)
  mutating func step(isForward: Bool)
  /// Returns how much of the attempt to play in some wall-clock time.
  mutating func simulatedTime(for elapsed: Duration) -> Duration
  func timeline(theme: Theme) -> TimelinePane
  /// Draws the picture at the playhead.
  func draw(on canvas: inout Canvas, in rect: Rect, theme: Theme, isPlaying: Bool)
}

extension ReplayedAttempt {
  package var narrationSoFar: [NarrationLine] {
    narration.prefix { $0.time <= now }.suffix(NarrationPane.maxRows)
  }
  package var predictions: [ReplayedPrediction] { [] }
  package mutating func arrive(at time: Instant) { seek(to: time) }
  package var stops: [Instant] { narration.map(\.time) }
  package var isBetweenMoves: Bool { false }
  package func moveCount(at time: Instant) -> Int { narration.count { $0.time == time && $0.kind == .move } }
  package mutating func rewindInstant() {}

  /// Whether the story would give away a fault that the learner has yet to find.
  package var hidesStory: Bool { (self as? ReplayedRun)?.play.hidesStory == true }

  /// In a design challenge, each requirement with its verdict.
  package var requirementVerdicts: [String] { (self as? ReplayedRun)?.requirements ?? [] }

  /// The cards that follow the attempt.
  var conclusions: [ReferenceCard] { predictions.map(\.closingCard) + [debrief].compactMap(\.self) }

  var isAtEnd: Bool { now >= end && !isBetweenMoves }
}
