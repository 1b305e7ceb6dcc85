import Engine
import Lessons
import Sessions

/// What a run contributes to its recording.
extension Play {
  mutating func takeLines() -> [String] { session.takeLines() }
  /// The run from its beginning as a recording, with what the goals of its step count besides: what the
  /// learner has said of it, and whether a node's view of it was looked at.
  func wholeRecording() -> [String] {
    var session = session
    for said in lesson?.evidence.claims ?? [] { session.note(said.claim) }
    if let seen = viewpoint ?? (lesson?.evidence.verbs.contains("node_view") == true ? roster.ids.first : nil)
    {
      session.note(fog: seen)
      if viewpoint == nil { session.note(fog: nil) }
    }
    return RecordingText.lines(of: session, in: lesson?.place) + session.takeLines()
  }
  mutating func noteReached() { session.noteReached() }
  mutating func finish() { session.finish() }
  /// Whether anything has happened that is worth a recording.
  var hasBegun: Bool {
    session.end > .zero || !session.branches.commands.isEmpty || lesson.map { $0.stepIndex > 0 } ?? false
  }
}
