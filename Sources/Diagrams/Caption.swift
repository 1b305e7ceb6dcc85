/// What a color on the stage means. A word or a glyph has to say the same thing, because not every terminal
/// has color.
public enum State: Hashable, Sendable {
  /// Healthy and unremarkable.
  case normal
  /// Background information.
  case muted
  /// Healthy and important, such as a leader.
  case strong
  /// Committed or acknowledged.
  case good
  /// Waiting or uncertain.
  case waiting
  /// Broken.
  case bad
  /// Belonging to the term or the owner with this number.
  case identity(Int)
}

/// A few words on the stage, in as many lengths as it takes to avoid truncating them.
public struct Caption: Hashable, Sendable, ExpressibleByStringInterpolation {
  /// Ways to say the same thing, longest first. There's at least one.
  public let wordings: [String]
  public var state: State

  public init(_ text: String, or shorter: String..., state: State = .normal) {
    wordings = [text] + shorter
    self.state = state
  }

  public init(stringLiteral text: String) { self.init(text) }

  /// The longest wording.
  public var text: String { wordings[0] }

  /// The shortest wording.
  public var shortText: String { wordings[wordings.count - 1] }
}
