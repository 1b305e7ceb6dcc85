import Engine

/// A text in the lessons' format that has no simulation, such as a lab.
///
/// Every section is written like a recap, so it can have `###` headings, lists and `text` fences.
package struct ProseDocument {
  /// The text under a `## id · Title` heading.
  package struct Section {
    package let id: String
    package let title: String
    /// The number of the heading's line.
    package let line: Int
    /// The text, with its markup.
    package let prose: [ProseLine]
    /// The fences other than `text`.
    package let fences: [Fence]

    /// Returns the first fence of a kind, or throws if there is none.
    package func fence(_ kind: String) throws(Diagnostic) -> Fence {
      if let fence = fences.first(where: { $0.kind == kind }) { return fence }
      throw Diagnostic(line: line, column: 1, "this section needs a \(kind) fence")
    }
  }

  package struct Fence {
    package let kind: String
    /// The words that follow the kind on the opening line.
    package let arguments: [String]
    /// The number of the opening line.
    package let line: Int
    package let lines: [(number: Int, text: String)]

    /// The words of a command line, without its comments. An editor may have turned `--` into a long dash.
    package var words: [String] {
      lines.flatMap { removingComment(from: $0.text).words }.map { word in
        let hasLongDash = word.text.first != "-" && word.text.first?.isDash == true
        return plainSpelling(of: hasLongDash ? "--" + word.text.drop(while: \.isDash) : word.text)
      }
    }
  }

  package let header: DocumentHeader
  /// The values of the front matter's extra keys.
  package let fields: [String: String]
  package let sections: [Section]

  /// Parses a document whose front matter can have `extraKeys` as well as a lesson's keys.
  ///
  /// - Throws: A `Diagnostic` for the first mistake.
  package init(parsing text: String, extraKeys: [String]) throws(Diagnostic) {
    let source = DocumentSource(text, isAllProse: true)
    if let problem = source.problems.first { throw problem }
    var frontMatter = FrontMatter(source.frontMatter, extraKeys: extraKeys)
    guard let header = frontMatter.header(requiring: ["id", "title"]) else { throw frontMatter.problems[0] }
    self.header = header
    fields = frontMatter.extraFields
    sections = source.steps.map(Section.init)
  }

  /// Returns the section with this id, or throws if there is none.
  package func section(_ id: String) throws(Diagnostic) -> Section {
    if let section = sections.first(where: { $0.id.spells(id) }) { return section }
    throw Diagnostic(line: 1, column: 1, "this file needs a section that starts with ## \(id) · Title")
  }
}

extension ProseDocument.Section {
  fileprivate init(_ step: DocumentSource.Step) {
    var paragraphs: [(role: ProseRole, lines: [String])] = []
    var fences: [ProseDocument.Fence] = []
    for part in step.parts {
      switch part {
      case .fence(let fence):
        fences.append(
          ProseDocument.Fence(
            kind: fence.kind, arguments: fence.words.dropFirst().map(\.text), line: fence.line,
            lines: fence.lines.map { ($0.number, $0.text) }))
      case .paragraph(let lines, let role): paragraphs.append((role, lines.map(\.text)))
      }
    }
    let prose = ProseLine.lines(of: paragraphs).map { $0 == .code("") ? .text("") : $0 }
    self.init(id: step.id, title: step.title, line: step.line, prose: prose, fences: fences)
  }
}
