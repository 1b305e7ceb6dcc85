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
  public private(set) var wordings: [String]
  public var state: State

  /// The parts of the words that are drawn as chips, in any wording that contains them.
  public private(set) var chips: [Chip] = []

  private var spokenWording: String?

  public init(_ text: String, or shorter: String..., state: State = .normal) {
    wordings = [text] + shorter
    self.state = state
  }

  /// - Parameter wordings: Longest first. There has to be at least one.
  public init(wordings: [String], state: State = .normal) {
    precondition(!wordings.isEmpty, "a caption needs a wording")
    self.wordings = wordings
    self.state = state
  }

  public init(stringLiteral text: String) { self.init(text) }

  /// Returns a caption that only plain mode says, for something that the stage shows without words.
  public static func unwritten(_ text: String) -> Caption { Caption("", state: .muted).spoken(as: text) }

  /// The first of the chips.
  public var chip: Chip? { chips.first }

  /// The longest wording.
  public var text: String { wordings[0] }

  /// The shortest wording.
  public var shortText: String { wordings[wordings.count - 1] }

  /// What plain mode says. It has words for whatever the stage leaves to a mark.
  public var spokenText: String {
    spokenWording ?? chips.reduce(text) { $0.replacing($1.text, with: $1.spokenText) }
  }

  /// Each wording as a caption of its own, longest first.
  public var alternatives: [Caption] { wordings.map { Caption($0, state: state).showing(all: chips) } }

  /// The caption with a space on each side, to set it off from a line that it interrupts.
  public var padded: Caption { map { $0.isEmpty ? "" : " \($0) " } }

  /// Returns the caption with each of its wordings transformed.
  public func map(_ transform: (String) -> String) -> Caption {
    var caption = self
    caption.wordings = wordings.map(transform)
    caption.spokenWording = spokenWording.map(transform)
    return caption
  }

  /// Returns the same words in another state.
  public func with(_ state: State) -> Caption {
    var caption = self
    caption.state = state
    return caption
  }

  /// Returns the same words with a chip among them, or with nothing filled if that's nil.
  public func showing(_ chip: Chip?) -> Caption { showing(all: chip.map { [$0] } ?? []) }

  /// Returns the same words with these chips among them.
  public func showing(all chips: [Chip]) -> Caption {
    var caption = self
    caption.chips = chips
    return caption
  }

  /// Returns the same caption with other words for plain mode.
  public func spoken(as text: String) -> Caption {
    var caption = self
    caption.spokenWording = text
    return caption
  }
}
