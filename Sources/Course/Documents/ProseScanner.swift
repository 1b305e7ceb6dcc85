import Conditions
import Engine

/// Splits a document's paragraph into spans, and says where each one is. Line breaks count as spaces.
package struct ProseScanner: Sequence, IteratorProtocol {
  package struct Piece {
    package let kind: InlineMarkup.Kind
    package let text: String
    package let location: SourceLocation
  }

  private var text: String = ""
  /// The source location of each byte.
  private var locations: [SourceLocation] = []
  private var spans: InlineMarkup

  package init(_ lines: [DocumentSource.Line]) {
    for line in lines {
      if !text.isEmpty {
        text.append(" ")
        locations.append(SourceLocation(line.number, 1))
      }
      let indent = line.text.indent
      for (column, character) in line.text.enumerated() where column >= indent {
        text.append(character)
        locations += repeatElement(SourceLocation(line.number, column + 1), count: character.utf8.count)
      }
    }
    spans = InlineMarkup(text[...], as: .lesson)
  }

  package mutating func next() -> Piece? {
    guard let span = spans.next() else { return nil }
    let offset = text.utf8.distance(from: text.startIndex, to: span.text.startIndex)
    return Piece(kind: span.kind, text: String(span.text), location: locations[offset])
  }

  /// Returns the terms that a paragraph has in bold.
  package static func boldTerms(in lines: [DocumentSource.Line]) -> [String] {
    guard lines.contains(where: { $0.text.utf8.contains(UInt8(ascii: "*")) }) else { return [] }
    return ProseScanner(lines).filter { $0.kind == .bold }.map(\.text)
  }

  /// Returns a paragraph on one line, without the sentences that need a simulation to fill in a value.
  package static func fixedText(of lines: [DocumentSource.Line]) -> String {
    let text = lines.map(\.text.trimmed).joined(separator: " ")
    guard text.utf8.contains(UInt8(ascii: "{")) else { return text }
    // A document can't contain this character.
    let placeholder = "\0"
    let masked = ProseScanner(lines).filter { $0.kind == .live }.reduce(text) {
      $0.replacing("{\($1.text)}", with: placeholder)
    }
    var sentences: [[Substring]] = [[]]
    for word in masked.split(separator: " ") {
      sentences[sentences.count - 1].append(word)
      let closingMarks = "\")*"
      if let end = word.last(where: { !closingMarks.contains($0) }), ".?!".contains(end) {
        sentences.append([])
      }
    }
    return sentences.filter { !$0.joined().contains(placeholder) }.joined().joined(separator: " ")
  }
}
