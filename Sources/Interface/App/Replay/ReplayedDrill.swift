import Engine
import Lessons
import Panels
import Sessions
import Stage
import TUI

/// A drill's screen at one moment of a replay, which the viewer can look around in.
package protocol DrillFrame: Sendable {
  /// Opens what the viewer was looking at in another of the replay's frames.
  mutating func keepView(of other: any DrillFrame)
  /// Switches tabs, selects or scrolls. Returns false if the key does none of those.
  mutating func navigate(_ key: Key, on size: Size) -> Bool
  func draw(on canvas: inout Canvas, theme: Theme)
}

/// An incident or an interview as a series of pictures, one for each second. A drill can't rewind, so its
/// series plays it through once to fill this in.
package struct ReplayedDrill: ReplayedAttempt {
  /// The version of the model that played it just now.
  package var modelVersion = 1
  /// How many of the drill's seconds play in one.
  package var rate = 1.0
  /// How many rows of each picture belong to the drill's own bars. The last one at the top has its tabs.
  package var margins = (top: 0, bottom: 0)
  /// The verdicts that fit what was played. It's both if the verdict also depends on something else.
  package var possibleResults: Set<AttemptSummary.Result> = [.won, .lost]
  package var goal: String?
  /// Whether its own picture states the goal, so that the player needn't.
  package var showsGoal = false
  /// Whether a hosted student has an assignment that withholds this drill's solution.
  package internal(set) var isWithheld = false
  /// It's dropped unless the attempt has a verdict, since only then has the learner seen it.
  package var debrief: ReferenceCard?
  /// Writes the report of a drill that's still open, which knows more than its recording does.
  var report: (@Sendable () -> ReferenceCard)?
  package private(set) var now = Instant.zero
  package private(set) var narration: [NarrationLine] = []
  package private(set) var verdict: CheckedVerdict?
  package internal(set) var rerunNotice: String?
  private var frames: [(lines: [String], frame: any DrillFrame)] = []
  /// The frame in which the viewer last looked around.
  private var browsed: (any DrillFrame)?
  /// What the drill had cost by each second, if it keeps count.
  private var impacts: [Instant: String] = [:]
  /// The whole record, wherever the playhead is.
  package let recorded: DrillRecord
  private let isOwn: Bool
  private let progress: (any ProgressReporting)?

  init(of record: DrillRecord, isOwn: Bool, progress: (any ProgressReporting)?) {
    recorded = record
    self.isOwn = isOwn
    self.progress = progress
  }

  // MARK: Filling it in

  /// Adds the next second.
  ///
  /// - Parameters:
  ///   - lines: The record up to this moment.
  ///   - fraction: How much of the drill has been played, from 0 to 1.
  /// - Throws: `DrillError` if the viewer has stopped waiting.
  package mutating func append(lines: [String], fraction: Double, frame: any DrillFrame)
    throws(DrillError)
  {
    guard progress?.report(fraction) != false else { throw DrillError("it was canceled") }
    frames.append((lines, frame))
  }

  /// Says what the learner did in the latest second, in words that follow "you".
  package mutating func narrate(move: String) {
    narration.append(NarrationLine(move: move, at: end, isOwn: isOwn))
  }

  package mutating func narrate(_ sentence: String, as kind: NarrationLine.Kind) {
    narration.append(NarrationLine(time: end, kind: kind, text: sentence))
  }

  /// Says what the drill has cost up to the latest second.
  package mutating func tally(impact sentence: String) { impacts[end] = sentence }

  mutating func conclude(with verdict: CheckedVerdict?) {
    self.verdict = verdict
    if let verdict { narrate(verdict.text, as: verdict.kind) } else { debrief = nil }
  }

  func modelChange(since attempt: RecordedAttempt) -> ReplayMismatch.Versions? {
    ReplayMismatch.Versions(recorded: attempt.modelVersion, current: modelVersion)
  }

  // MARK: Playing

  package var end: Instant { .zero + .seconds(max(0, frames.count - 1)) }
  package var nextEventTime: Instant? { .zero + .seconds(second + 1) }
  private var second: Int { Int(now.microseconds / 1_000_000) }

  /// What the drill had cost by the playhead.
  var impact: String? { impacts[.zero + .seconds(second)] }

  /// What had been done by the playhead.
  var record: DrillRecord {
    var record = recorded
    record.lines = frames[ifPresent: second]?.lines ?? []
    return record
  }

  package func forkTime(from earlier: any ReplayedAttempt) -> Instant? {
    guard let earlier = earlier as? ReplayedDrill, earlier.recorded.start == recorded.start else {
      return nil
    }
    let sharedCount = zip(frames, earlier.frames).prefix { $0.lines == $1.lines }.count
    return .zero + .seconds(max(0, sharedCount - 1))
  }

  package mutating func seek(to time: Instant) { now = max(.zero, min(time, end)) }
  package mutating func step(isForward: Bool) {
    seek(to: .zero + .seconds(max(0, second + (isForward ? 1 : -1))))
  }
  package func simulatedTime(for elapsed: Duration) -> Duration { elapsed * rate }

  package func timeline(theme: Theme) -> TimelinePane {
    let markers = narration.filter { $0.kind == .move }.map { TimelinePane.Marker($0.time, .action) }
    return TimelinePane(markers: markers, now: now, latest: end, theme: theme)
  }

  private var frame: (any DrillFrame)? {
    var frame = frames[ifPresent: second]?.frame
    if let browsed { frame?.keepView(of: browsed) }
    return frame
  }

  /// The same drill, drawn with its row of tabs.
  var withTabs: ReplayedDrill {
    var copy = self
    copy.margins.top = max(0, margins.top - 1)
    return copy
  }

  private func screenSize(filling rect: Rect) -> Size {
    Size(rect.width, rect.height + margins.top + margins.bottom)
  }

  /// Passes input to a drill that's drawn `withTabs` in `rect`. Returns false if it has no use for it.
  mutating func navigate(_ input: Key, in rect: Rect) -> Bool {
    var key = input
    if case .mouse(let mouse) = input {
      guard rect.contains(mouse.point) else { return false }
      let point = Point(mouse.point.x - rect.x, mouse.point.y - rect.y + withTabs.margins.top)
      key = .mouse(Mouse(mouse.action, point))
    }
    guard var frame, frame.navigate(key, on: withTabs.screenSize(filling: rect)) else { return false }
    browsed = frame
    return true
  }

  package func draw(on canvas: inout Canvas, in rect: Rect, theme: Theme, isPlaying: Bool) {
    guard !rect.isEmpty else { return }
    var screen = Canvas(screenSize(filling: rect))
    frame?.draw(on: &screen, theme: theme)
    for y in 0..<rect.height {
      for x in 0..<rect.width { canvas[Point(rect.x + x, rect.y + y)] = screen[Point(x, margins.top + y)] }
    }
  }
}
