/// A word that the stage draws as a filled shape, so that it can be picked out without reading.
///
/// A chip is part of a `Caption`, whose wordings contain its `text`.
public indirect enum Chip: Hashable, Sendable {
  /// A written value. Its hue is less than `hueCount`, and says which write it is, but never that it's the
  /// newest. Without a hue, it's neutral.
  case value(String, hue: Int?)

  /// The word for a node that believes it leads, such as `LEADER`.
  case leader(String)

  /// How many writes can be told apart by their hues.
  public static let hueCount = 3

  public var word: String {
    switch self {
    case .value(let word, _), .leader(let word): word
    }
  }

  /// The word with a column on each side. A value has brackets there, which a fill replaces.
  public var text: String {
    switch self {
    case .value(let word, _): "[\(word)]"
    case .leader(let word): " \(word) "
    }
  }

  public var hue: Int? { if case .value(_, let hue) = self { hue } else { nil } }

  /// The chip as a caption of its own.
  public var caption: Caption {
    switch self {
    case .value: Caption(text).showing(self)
    case .leader: Caption(text, or: word, state: .strong).showing(self)
    }
  }
}

extension Caption {
  /// Creates a caption for a key and its value, which drops the key where there's no room for both.
  public init(key: String, value chip: Chip) {
    self = Caption("\(key) \(chip.text)", or: chip.text, "1 value", state: .muted)
      .showing(chip).spoken(as: "\(key)=\(chip.word)")
  }

  /// The caption without its chip's hue, which says something about writes that a node may never have seen.
  var withoutHue: Caption {
    guard case .value(let word, _)? = chip else { return self }
    return showing(.value(word, hue: nil))
  }

  /// Creates a candidate's title, with a pip for each voter. The ones that have voted for it are filled.
  ///
  /// - Parameters:
  ///   - titles: What to call the candidate, in full and then briefly.
  ///   - tallies: The votes and the voters in each group whose majority it needs.
  public init(candidate titles: (full: String, brief: String), tallies: [(votes: Int, voters: Int)]) {
    let pips = tallies.map {
      String(repeating: "●", count: $0.votes) + String(repeating: "○", count: $0.voters - $0.votes)
    }
    .joined(separator: " ")
    let counts = tallies.map { "\($0.votes) of \($0.voters)" }.joined(separator: " & ")
    self = Caption("\(titles.full) \(pips)", or: "\(titles.brief) \(pips)", titles.full, state: .waiting)
      .spoken(as: "\(titles.full) \(counts) votes")
  }
}
