import Engine
import Figures
import Sessions

/// An episode at a glance: each move with its span, and the main reason for the harm. It takes no reruns.
package struct Synopsis: Sendable {
  /// A fault together with its repair, a change of a setting, or a request.
  package struct Move: Sendable {
    package let line: Story.Line

    /// When it was in effect, such as `2–5 s`, or `2 s–now`.
    package let period: String

    /// The sentence with what the fault took away.
    package var fullText: String { line.withRoles.text }
  }

  /// The episode's moves, after any faults that were left over from earlier ones.
  package let moves: [Move]

  /// The problem that overlaps the most harm, or nil if none overlaps even half of it.
  package let reason: Story.Line?

  init(of episode: Story.Episode, in run: Run, at world: any World, toldBy tracker: StoryTracker) {
    let past = run.keepingMoves { $0.position.instant <= world.now }
    moves = Intervention.all(in: past, toldBy: tracker) { $1.isSetup }
      .filter { !$0.isGiven && $0.entry.hasHappened(in: world) }
      .filter { episode.span.contains($0.start) || $0.isLeftOver(at: episode.span.lowerBound) }
      .map { Move(line: Story.Line(entry: $0.entry, last: $0.entry), period: $0.period(at: world.now)) }
    reason = Self.reason(for: episode, at: world, toldBy: tracker)
  }

  /// A concern can be told several times, as its cause changes. So this picks the concern that overlaps the
  /// most of the main harm, and then the report of it that does.
  private static func reason(for episode: Story.Episode, at world: any World, toldBy tracker: StoryTracker)
    -> Story.Line?
  {
    guard let indicator = episode.impact.mainHarm else { return nil }
    let measurements = tracker.measurements.known(in: world)
    let sendTimes = episode.impact.costs[indicator].requests.map { world.operation($0).invoked }
    func harm(in span: ClosedRange<Instant>) -> Int {
      switch episode.impact.indicators[indicator].kind {
      case .requests: sendTimes.count(where: span.contains)
      // Work that finishes late can have been held up at any time.
      case .outcome: Int((span.upperBound - span.lowerBound).inMicroseconds)
      default: measurements.costs(over: span)[indicator].count
      }
    }
    func overlap(ofConcern index: Int) -> (line: Story.Line, harm: Int)? {
      let reports = episode.lines.filter { $0.kind == .problem(index) && !$0.entry.isDetail }
      let limits = reports.dropFirst().map(\.time) + [episode.span.upperBound]
      let harms = zip(reports, limits).map { report, limit in
        let end = min(limit, tracker.story.problem(on: report)?.end ?? limit)
        return end > report.time ? harm(in: report.time...end) : 0
      }
      return zip(reports, harms).max { $0.1 < $1.1 }.map { ($0.0, harms.reduce(0, +)) }
    }
    func best(of problems: [Problem]) -> Story.Line? {
      let overlaps = problems.map(\.index).uniqued().compactMap(overlap)
      guard let most = overlaps.max(by: { $0.harm < $1.harm }), most.harm > 0 else { return nil }
      return most.harm * 2 >= harm(in: episode.span) ? most.line : nil
    }
    let problems = episode.problems.filter { !$0.isBreach }.sorted {
      $0.concern.severity > $1.concern.severity
    }
    // What's merely notable is often a sign of coping, unless it calls for a remedy.
    return best(of: problems.filter { $0.concern.severity > .notable })
      ?? best(of: problems.filter { !$0.concern.remedy.safeguards.isEmpty || $0.concern.remedy.limit != nil })
  }
}

extension Intervention {
  fileprivate func period(at now: Instant) -> String {
    // A later jump may put the clock right, but that isn't paired with this one as its repair.
    if case .fault(.clock(_, _?, _)) = command { return "\(start.briefSeconds) s" }
    guard let fault else { return "\(start.briefSeconds) s" }
    guard let end = fault.end, end <= now else { return "\(start.briefSeconds) s–now" }
    return [start, end].map(\.briefSeconds).uniqued().joined(separator: "–") + " s"
  }
}

extension Instant {
  /// The number in `storyTimeText`, without its trailing zeros.
  fileprivate var briefSeconds: String {
    var digits = storyTimeText(self).prefix { !$0.isWhitespace }
    while digits.contains("."), digits.last == "0" || digits.last == "." { digits.removeLast() }
    return String(digits)
  }
}
