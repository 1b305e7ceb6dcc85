/// The words of some text, for finding phrases in it. Whatever is in quotes is data, and is left out.
struct Prose {
  /// Words to look for, such as `none * was|were lost`.
  ///
  /// `|` separates alternatives. `*` stands for a few words of the same clause, and `-ing` for a participle.
  struct Phrase: ExpressibleByStringLiteral {
    fileprivate let parts: [[String]]

    init(stringLiteral text: String) {
      parts = text.split(separator: " ").map { $0.split(separator: "|").map(String.init) }
    }
  }

  private static let maxGap = 4
  private static let punctuation: Set<String> = [",", ".", ":", ";", ")"]

  private var words: [String] = []

  init(_ text: String) {
    let pieces = text.lowercased().split(separator: "\"", omittingEmptySubsequences: false)
    for (index, piece) in pieces.enumerated() where index.isMultiple(of: 2) {
      for word in piece.split(separator: " ") {
        let mark = String(word.suffix(1))
        words += Self.punctuation.contains(mark) ? [String(word.dropLast()), mark] : [String(word)]
      }
    }
  }

  func contains(_ phrase: Phrase) -> Bool { words.indices.contains { matches(phrase.parts[...], at: $0) } }

  private func matches(_ parts: ArraySlice<[String]>, at index: Int) -> Bool {
    guard let choices = parts.first else { return true }
    guard index < words.count else { return false }
    func restMatches(at next: Int) -> Bool { matches(parts.dropFirst(), at: next) }
    let word = words[index]
    switch choices {
    case ["*"]:
      let gap = words[index...].prefix(Self.maxGap).prefix { !Self.punctuation.contains($0) }
      return (index...gap.endIndex).contains(where: restMatches)
    case ["-ing"]: return word.hasSuffix("ing") && !word.hasSuffix("thing") && restMatches(at: index + 1)
    default: return choices.contains(word) && restMatches(at: index + 1)
    }
  }
}
