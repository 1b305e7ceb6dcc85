import Engine
import Export
import Lessons
import Sessions
import TUI

/// A fault, repair, changed setting or violation, which a film marks and mentions in its caption.
struct Highlight: Sendable {
  /// More markers than this would bury a scrubber.
  private static let maxCount = 200
  private static let maxLabelLength = 120

  let instant: Instant
  let kind: Film.Marker.Kind
  let label: String

  var caption: String { "\(timestampText(instant)) s: \(label)" }

  /// Returns the highlights in a range, in order. If there are too many, it keeps an even sample that
  /// includes the first violation.
  static func all(in world: any World, during range: ClosedRange<Instant>) -> [Highlight] {
    let all = (0..<world.landmarkCount).compactMap { number -> Highlight? in
      let record = world.traceView(world.traceIndex(ofLandmark: number))
      return range.contains(record.time) ? Highlight(record, in: world.roster) : nil
    }
    let interval = all.count / maxCount + 1
    let firstViolation = all.firstIndex { $0.kind == .violation }
    return all.indices.filter { $0 % interval == 0 || $0 == firstViolation }.map { all[$0] }
  }

  /// Returns the moves of a solution that `all` leaves out, and the moment at which it reaches its goal.
  static func moves(of solution: Clip) -> [Highlight] {
    let session = solution.end.session
    let moves = session.branches.commands.compactMap { move -> Highlight? in
      let instant = move.position.instant
      guard Self.kind(of: move.content, isAtStart: instant == .zero) == nil else { return nil }
      return Highlight(
        at: instant, kind: .move,
        label: Self.label(of: move.content, in: session.world.roster, labels: session.world.labels))
    }
    let goal = solution.goalTime.map { Highlight(at: $0, kind: .goal, label: "goal reached") }
    return moves + [goal].compactMap(\.self)
  }

  private init(at instant: Instant, kind: Film.Marker.Kind, label: String) {
    self.instant = instant
    self.kind = kind
    self.label = label.truncated(to: Self.maxLabelLength)
  }

  private init?(_ record: TraceEntry, in roster: Roster) {
    let text: String
    switch record.content {
    case .violation(let guarantee):
      kind = .violation
      text = "guarantee violated: \(guarantee)"
    case .command(let command):
      guard let kind = Self.kind(of: command, isAtStart: record.time == .zero) else { return nil }
      self.kind = kind
      text = Self.label(of: command, in: roster, labels: record.labels)
    default: return nil
    }
    instant = record.time
    label = text.truncated(to: Self.maxLabelLength)
  }

  private static func label(of command: Command, in roster: Roster, labels: Labels) -> String {
    switch command {
    case .set(let name, let value): labels.change(ofSetting: name, to: value)
    case .fault, .call: CommandText(roster: roster).print(command)
    }
  }

  /// Returns nil for a request, a manual delivery, or a command that only sets the scene.
  private static func kind(of command: Command, isAtStart: Bool) -> Film.Marker.Kind? {
    switch command {
    case .call, .fault(.deliver): nil
    case .set: isAtStart ? nil : .setting
    case .fault(.link), .fault(.clock): isAtStart ? nil : .fault
    case .fault(.restart), .fault(.thaw), .fault(.heal), .fault(.restore), .fault(.release): .repair
    case .fault(.slow(_, times: 1)): .repair
    case .fault: .fault
    }
  }
}
