import Engine

/// The point at which a recording of the learner's programs ran out of room for their output. A replay can't
/// go any further, because it has no program to ask.
///
/// In a recording, it's a line such as `10.2s truncated`, in the run that it cuts short.
package struct Truncation: Equatable, Sendable {
  /// The most output that's recorded for a run, which keeps the file small enough to open.
  package static let maxOutputBytes = 12 << 20
  static let keyword = "truncated"

  package let time: Instant
  /// False if it's in a bookmark, or in a run that was followed by another.
  private var isInLastRun = true

  package init(at time: Instant) { self.time = time }

  /// Finds the last truncation in a recording.
  ///
  /// - Parameter earlier: The last truncation in the lines that came before these.
  package init?(in lines: [String], after earlier: Truncation? = nil) {
    var last = earlier
    for line in lines where !line.hasPrefix(OutputLogCursor.linePrefix) {
      if line.hasPrefix("run ") { last?.isInLastRun = false }
      let suffix = " \(Self.keyword)"
      if line.hasSuffix(suffix), let position = try? Position(parsing: String(line.dropLast(suffix.count))) {
        last = Truncation(at: position.instant)
      }
    }
    guard let last else { return nil }
    self = last
  }

  /// Finds where the replay of a run has stopped for lack of output. Returns nil if it got to the end.
  package init?(of run: Run, replayedAs world: any World) {
    guard run.isTruncated, case .halted(let time, _)? = world.stopReason, run.isInSync(with: world) != true
    else { return nil }
    self.init(at: time)
  }

  package var line: String { "\(Position(time).text) \(Self.keyword)" }

  /// A one-sentence explanation for the user, without a final period.
  package var summary: String {
    let subject = isInLastRun ? "The recording" : "An earlier run in the recording"
    let lastMillisecond = Duration.milliseconds(time.microseconds / 1_000)
    return "\(subject) stops at \(lastMillisecond.text), because the nodes' output exceeded "
      + "\(Self.maxOutputBytes >> 20) MiB"
  }
}
