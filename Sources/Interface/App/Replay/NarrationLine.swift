import Engine
import Stories

/// A sentence about one moment of an attempt: a line of its story, a notice or its verdict.
package struct NarrationLine: Equatable, Sendable {
  package enum Kind: Sendable { case move, event, failure, success, note }

  /// When it's told.
  package let time: Instant
  package let kind: Kind
  package let text: String
  /// The command that it's about, if any.
  var command: Command?
  /// For a condition, how long it had lasted by then.
  var delay = Duration.zero
  /// Whether a script is only setting up its run.
  var isSetup = false
  /// Whether it tells of a broken guarantee.
  var isBreach = false
  /// What someone wrote, if it's a note. `text` has it with a label, and as markup.
  package internal(set) var note: String?

  /// When it began, which is the time that's shown beside it.
  var onset: Instant { time - delay }
}

extension NarrationLine {
  /// - Parameter move: What was done in a drill, in words that follow "you".
  init(move: String, at time: Instant, isOwn: Bool) {
    self.init(time: time, kind: .move, text: isOwn ? "You \(move)." : "\(move.capitalizedFirst).")
  }

  /// - Parameter world: A moment of the line's run that comes after it.
  init(_ line: Story.Line, in world: any World, concerns: Concerns) {
    let kind: Kind =
      switch line.kind {
      case .move where world.origin(ofRecord: line.entry.record) == .learner: .move
      case .problem(let index) where concerns[index].severity != .notable: .failure
      default: .event
      }
    self.init(
      time: line.entry.timeTold, kind: kind, text: line.text, command: line.entry.command,
      delay: line.entry.timeTold - line.time, isSetup: line.entry.isSetup)
    if case .problem(let index) = line.kind { isBreach = concerns[index].severity == .broken }
  }
}
