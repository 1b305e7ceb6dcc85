import Engine
import Sessions

extension Play {
  /// Shows a recorded run from its start, and warns if it no longer replays the way it was recorded.
  init(replaying run: Run, of recording: Recording) {
    var session = Session(resuming: run, bookmarks: recording.bookmarks)
    let mismatch = ReplayMismatch(of: run, replayedAs: session.world)
    session.seek(to: .zero)
    self.init(session, isReplay: true)
    var note: String?
    for case .note(let words) in recording.claims { note = "Note: \(words)" }
    if let mismatch { say("\(mismatch.sentence).", hint: note) } else if let note { say(note) }
    self.mismatch = mismatch
  }

  /// Plays the scenario's script, so that its markers are in place, and then rewinds to the start.
  mutating func show(playedTo end: Instant) {
    // A script can bring about a storm of messages, which would take for ever.
    let most = PlannedRun.mostEvents(of: roster, until: end)
    while session.advance(to: end, mostEvents: most) == .paused {}
    if session.now < end, !world.isStorm { session.advance(by: end - session.now) }
    let verdict = RunVerdict(of: world, demandsProgress: true)
    session.seek(to: .zero)
    speed = Self.comfortable(for: world, end: end)
    let result =
      verdict.violations.first.map { "In this run: \($0.sentence)" } ?? "No guarantee is violated"
    status = "Press Space to play, ] for the next marker. \(result)."
  }
}
