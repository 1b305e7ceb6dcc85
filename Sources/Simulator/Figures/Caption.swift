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
    self.init(wordings: [text] + shorter, state: state)
  }

  private init(wordings: [String], state: State) {
    self.wordings = wordings
    self.state = state
  }

  public init(stringLiteral text: String) { self.init(text) }

  /// The longest wording.
  public var text: String { wordings[0] }

  /// The shortest wording.
  public var shortText: String { wordings[wordings.count - 1] }

  /// Each wording as a caption of its own, longest first.
  public var alternatives: [Caption] { wordings.map { Caption($0, state: state) } }

  /// The caption with a space on each side, to set it off from a line that it interrupts.
  public var padded: Caption { map { $0.isEmpty ? "" : " \($0) " } }

  /// Returns the caption with each of its wordings transformed.
  public func map(_ transform: (String) -> String) -> Caption {
    Caption(wordings: wordings.map(transform), state: state)
  }

  /// Returns the same words in another state.
  public func with(_ state: State) -> Caption { Caption(wordings: wordings, state: state) }
}
