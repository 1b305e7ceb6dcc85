/// One sentence of an author's prose, pause or caption.
package struct ProseSentence: Equatable, Sendable {
  /// The openings that the lesson format reserves for instructions, which `netsplit help lesson` lists.
  private static let instructionOpenings: [String] = ["Press ", "The next page "]

  package let markup: String

  /// Whether it's about the terminal's keys or pages, which a replay, an export and the website don't have.
  package var isInstruction: Bool {
    markup.contains("<kbd>") || Self.instructionOpenings.contains { markup.hasPrefix($0) }
  }

  /// Splits text after each word that ends with a period, a question mark or an exclamation point.
  package static func all(in markup: String) -> [ProseSentence] {
    var sentences: [[Substring]] = [[]]
    for word in markup.split(separator: " ") {
      sentences[sentences.count - 1].append(word)
      if let last = word.last, ".?!".contains(last) { sentences.append([]) }
    }
    return sentences.filter { !$0.isEmpty }.map { ProseSentence(markup: $0.joined(separator: " ")) }
  }
}
