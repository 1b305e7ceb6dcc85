import Engine

/// What a lesson said about an attempt, so that a replay can say it after the lesson has changed.
///
/// Each part has a line, which holds for every later attempt until another line replaces it:
/// ```
/// +shown goal "Mia's money leaves twice" "Nobody crashes"
/// ```
/// The texts have markup. Anyone can edit them, so they're no evidence of a result.
package struct ShownWords: Equatable, Sendable {
  package enum Part: String, CaseIterable, Sendable {
    /// The step's title, and then the page's paragraphs.
    case premise
    /// The labels of the goal's parts.
    case goal
    /// The goal's own sentence for a win.
    case win
    /// The paragraphs that explain a win.
    case debrief
  }

  static let prefix: String = "+shown "

  private var texts: [Part: [String]] = [:]

  package init() {}

  package subscript(part: Part) -> [String] {
    get { texts[part] ?? [] }
    set { texts[part] = newValue.isEmpty ? nil : newValue }
  }

  /// Parses what follows the prefix. A part that we don't know is a later release's, and is skipped.
  mutating func read(_ reader: inout TokenReader) throws(Diagnostic) {
    guard let part = Part(rawValue: try reader.name("a part of the lesson's page").text) else { return }
    self[part] = try reader.paragraphs()
  }

  /// Returns the lines that turn what a recording has so far into these words.
  package func lines(replacing earlier: ShownWords?) -> [String] {
    // Even a page without words needs a line, to tell it from that of a release that recorded none.
    Part.allCases.filter { self[$0] != earlier?[$0] ?? [] || earlier == nil && $0 == .goal }.map {
      Self.prefix + ([$0.rawValue] + self[$0].map(RecordingText.quoted)).joined(separator: " ")
    }
  }
}

extension TokenReader {
  /// Parses the quoted texts that end a line. Only a block of code has line breaks, which were escaped.
  mutating func paragraphs() throws(Diagnostic) -> [String] {
    var texts: [String] = []
    while peek?.kind == .quoted {
      texts.append(RecordingText.storable(try quotedString()).replacing(escapingControls("\n"), with: "\n"))
    }
    try RecordingFields(ending: &self)
    return texts
  }
}
