/// A word that the stage draws as a filled shape, so that it can be picked out without reading.
///
/// A chip is part of a `Caption`, whose wordings contain its `text`.
public indirect enum Chip: Hashable, Sendable {
  /// How a node holds a value.
  public enum Standing: Sendable {
    /// `[pen]`, which is filled: committed, or in a system that has no such thing, simply there.
    case settled
    /// `(pen)`: stored, but not committed yet.
    case pending
    /// `×pen×`: thrown away for another write.
    case erased
  }

  /// A written value. Its hue is less than `hueCount`, and says which write it is, but never that it's the
  /// newest. Without a hue, it's neutral.
  case value(String, hue: Int?, standing: Standing = .settled)

  /// The word for a node that believes it leads, such as `LEADER`.
  case leader(String)

  /// How many writes can be told apart by their hues.
  public static let hueCount = 3

  public var word: String {
    switch self {
    case .value(let word, _, _), .leader(let word): word
    }
  }

  /// The word with a column on each side. A settled value has brackets there, which a fill replaces.
  public var text: String {
    switch self {
    case .value(let word, _, .settled): "[\(word)]"
    case .value(let word, _, .pending): "(\(word))"
    case .value(let word, _, .erased): "×\(word)×"
    case .leader(let word): " \(word) "
    }
  }

  /// What plain mode says.
  public var spokenText: String {
    switch standing {
    case .settled, nil: word
    case .pending: "\(word) (not committed)"
    case .erased: "\(word) (erased)"
    }
  }

  public var hue: Int? { if case .value(_, let hue, _) = self { hue } else { nil } }

  /// Nil unless the chip is a value.
  public var standing: Standing? { if case .value(_, _, let standing) = self { standing } else { nil } }

  /// The chip as a caption of its own.
  public var caption: Caption {
    switch self {
    case .value: Caption(text).showing(self)
    case .leader: Caption(text, or: word, state: .strong).showing(self)
    }
  }

  /// Returns the same value with another standing.
  public func with(_ standing: Standing) -> Chip {
    if case .value(let word, let hue, _) = self { .value(word, hue: hue, standing: standing) } else { self }
  }
}

extension Caption {
  /// Creates a caption for a key and its value, which drops the key where there's no room for both.
  public init(key: String, value chip: Chip) {
    self = Caption("\(key) \(chip.text)", or: chip.text, "1 value", state: .muted)
      .showing(chip).spoken(as: "\(key)=\(chip.word)")
  }

  /// Creates a caption of chips that are side by side. They close ranks before any is given up.
  ///
  /// - Parameter rows: The chips to show, and then ways to make do with less room. The first can't be empty.
  public init(chips rows: [[Chip]], state: State = .normal) {
    var wordings: [String] = []
    var chips: [Chip] = []
    for row in rows where !row.isEmpty {
      let bare = row.map { $0.standing == nil ? $0.word : $0.text }
      // A value's brackets part it from its neighbors, but a leader's word has none.
      let packed = row.count > 1 && row.contains { $0.standing == nil } ? [] : [bare.joined()]
      let forms = [row.map(\.text).joined(separator: " "), bare.joined(separator: " ")] + packed
      for form in forms where !wordings.contains(form) { wordings.append(form) }
      for chip in row where !chips.contains(chip) { chips.append(chip) }
    }
    self = Caption(wordings: wordings, state: state).showing(all: chips)
      .spoken(as: rows[0].map(\.spokenText).joined(separator: ", "))
  }

  /// The caption without its chips' hues, which say something about writes that a node may never have seen.
  var withoutHue: Caption {
    showing(
      all: chips.map { chip in chip.standing.map { .value(chip.word, hue: nil, standing: $0) } ?? chip })
  }

  /// Returns the caption with its values as settled or as pending. One that's erased stays so.
  func marking(asSettled isSettled: Bool) -> Caption {
    var caption = self
    var marked: [Chip] = []
    for chip in chips {
      let new = chip.standing == .erased ? chip : chip.with(isSettled ? .settled : .pending)
      caption = caption.map { $0.replacing(chip.text, with: new.text) }
      marked.append(new)
    }
    return caption.showing(all: marked)
  }

  /// Creates a candidate's title, with a pip for each voter. The ones that have voted for it are filled.
  ///
  /// - Parameters:
  ///   - titles: What to call the candidate, in full and then briefly.
  ///   - tallies: The votes and the voters in each group whose majority it needs.
  public init(candidate titles: (full: String, brief: String), tallies: [(votes: Int, voters: Int)]) {
    let pips = Self.pips(of: tallies)
    let counts = tallies.map { "\($0.votes) of \($0.voters)" }.joined(separator: " & ")
    self = Caption("\(titles.full) \(pips)", or: "\(titles.brief) \(pips)", titles.full, state: .waiting)
      .spoken(as: "\(titles.full) \(counts) votes")
  }

  /// Creates the title of a candidate that has just won. The last vote makes it the leader, so this is the
  /// only time that its pips can be seen to reach a majority.
  public init(winner chip: Chip, tallies: [(votes: Int, voters: Int)]) {
    let pips = Self.pips(of: tallies)
    self = Caption("\(chip.text) \(pips)", or: "\(chip.word) \(pips)", chip.word, state: .strong)
      .showing(chip).spoken(as: chip.word)
  }

  private static func pips(of tallies: [(votes: Int, voters: Int)]) -> String {
    tallies.map {
      String(repeating: "●", count: $0.votes) + String(repeating: "○", count: $0.voters - $0.votes)
    }
    .joined(separator: " ")
  }
}
