import Engine
import Export

/// A line of the story, which a film marks on its scrubber and lists among its events.
struct Highlight: Sendable {
  /// More markers than this would bury a scrubber.
  private static let maxCount = 200

  let instant: Instant
  let kind: Film.Marker.Kind
  let label: String

  /// Returns the highlights in a range, in order. If there are too many, it keeps an even sample that
  /// includes the first failure.
  static func all(of lines: [NarrationLine], during range: ClosedRange<Instant>) -> [Highlight] {
    let all = lines.filter { range.contains($0.time) && !$0.isSetup }
    let interval = all.count / maxCount + 1
    let firstFailure = all.firstIndex { $0.kind == .failure }
    return all.indices.filter { $0 % interval == 0 || $0 == firstFailure }.map { Highlight(all[$0]) }
  }

  /// - Parameter pauses: Whether a player should stop there, as it does at a caption.
  init(_ line: NarrationLine, pauses: Bool = false) {
    instant = line.time
    label = line.note.map { "Note: \($0)" } ?? line.text.replacing("`", with: "")
    kind =
      switch line.kind {
      case .move, .event: pauses ? .pause : Self.kind(of: line.command)
      case .failure: .violation
      case .success: .goal
      case .note: .pause
      }
  }

  func marker(atFrame index: Int) -> Film.Marker {
    Film.Marker(frameIndex: index, kind: kind, label: label, instant: instant)
  }

  private static func kind(of command: Command?) -> Film.Marker.Kind {
    switch command {
    case nil, .call, .fault(.deliver): .move
    case .set: .setting
    case .fault(.restart), .fault(.thaw), .fault(.heal), .fault(.restore), .fault(.release): .repair
    case .fault(.slow(_, times: 1)): .repair
    case .fault: .fault
    }
  }
}
