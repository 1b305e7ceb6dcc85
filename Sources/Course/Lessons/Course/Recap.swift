extension LessonStep {
  static let recapID = "recap"

  /// Whether this is a lesson's closing summary. It scrolls, and can have headings, lists and code blocks.
  package var isRecap: Bool { id == Self.recapID }
}

extension ReferenceCard {
  /// Creates a card from the lesson's recap, or returns nil if it has none.
  package init?(recapOf lesson: Lesson) {
    let paragraphs = lesson.step(LessonStep.recapID).map(Page.pages)?.flatMap(\.prose) ?? []
    guard !paragraphs.isEmpty else { return nil }
    self.init(title: lesson.header.title, lines: Self.lines(of: paragraphs) { $0.markup() })
  }

  /// Converts paragraphs to card lines. A blank line separates paragraphs, except between list items and
  /// around headings.
  ///
  /// - Parameter markup: Returns the text of any paragraph other than a code block.
  package static func lines(of paragraphs: [Paragraph], markup: (Paragraph) -> String) -> [Line] {
    var lines: [Line] = []
    var previous = Paragraph.Role.heading
    for paragraph in paragraphs {
      let continuesList = previous == .item && paragraph.role == .item
      if previous != .heading, paragraph.role != .heading, !continuesList { lines.append(.text("")) }
      switch paragraph.role {
      case .heading: lines.append(.heading(markup(paragraph)))
      case .item: lines.append(.item(markup(paragraph)))
      case .body, .instruction: lines.append(.text(markup(paragraph)))
      case .codeBlock: for case .code(let line) in paragraph.spans { lines.append(.code(line)) }
      }
      previous = paragraph.role
    }
    return lines
  }
}
