import Documents
import Engine

/// Everything that a search may quote, for the menu, the palette, `netsplit ask` and the website.
///
/// It gives no answers away, so it has no tests, challenges or incidents, and none of a lesson's fences. It
/// also skips the rest of a step after a goal or a question, since that's the debrief.
package struct PassageList: Sendable {
  private static let fencesWithAnswers = ["goal", "predict", "quiz"]
  private static let fencesEndingPage = ["run", "contrast"]
  /// In characters. It's about what the palette can show at 80x24.
  private static let maxSummaryLength = 900

  /// The glossary, and then each document's passages in order.
  package private(set) var passages: [Passage] = []
  /// The documents in full, skipped parts included, for checking that a word appears nowhere in the course.
  private(set) var wholeTexts: [String] = []
  private var boldTermsByLesson: [String: [String]] = [:]

  /// Reads the documents without building their simulations. Unreadable files are left out.
  ///
  /// - Parameter withheld: The lessons and labs whose solutions are left out, even outside an assignment.
  package init(_ library: LessonLibrary, withholding withheld: Set<String> = []) {
    let lessonIDs = Set(library.entries.compactMap(\.header?.id))
    for entry in Glossary.all + library.ownTerms where lessonIDs.contains(entry.lesson) {
      passages.append(
        Passage(
          place: .term(entry.term, lesson: entry.lesson), title: entry.term, lines: [.text(entry.definition)],
          names: [entry.term] + entry.alternateForms))
    }
    for entry in library.entries {
      let isWithheld = library.withholdsSolutions || withheld.contains(entry.header?.id ?? "")
      addLesson(entry, withholdsSolutions: isWithheld)
    }
    if !library.withholdsSolutions {
      for path in library.documents(withSuffix: DocumentKind.lab.suffix) {
        addLab(at: path, unlessIn: withheld)
      }
    }
    for example in library.examples {
      var lines = [ProseLine.text(example.description ?? example.title)]
      if let source = example.source { lines.append(.text("Source: \(source).")) }
      passages.append(
        Passage(
          place: .example(id: example.id), title: example.title,
          lines: lines, names: [example.title]))
    }
    for manual in Manual.all { add(manual) }
  }

  /// Returns a lab's name among what's withheld, where a bare id would mean a lesson.
  package static func withheldName(ofLab id: String) -> String { "lab \(id)" }

  /// Returns the ids of the lessons with a term in bold that mentions `query`.
  package func lessons(defining query: SearchQuery) -> Set<String> {
    Set(boldTermsByLesson.filter { $0.value.contains(where: query.isMentioned(in:)) }.keys)
  }

  /// Returns the text around a passage, such as its whole recap, and the index of the passage's first line.
  package func card(around passage: Passage) -> (card: ReferenceCard, line: Int) {
    var lines: [ProseLine] = []
    var start = 0
    var heading = ""
    for neighbor in passages where neighbor.place == passage.place {
      switch (lines.last, neighbor.lines.first) {
      case _ where neighbor.heading != heading: lines.append(.heading(neighbor.heading))
      case (.item, .item): break
      default: lines.append(.text(""))
      }
      heading = neighbor.heading
      if neighbor == passage { start = lines.count }
      lines += neighbor.lines
    }
    return (ReferenceCard(title: passage.title, lines: lines), start)
  }

  // MARK: Lessons and labs

  private mutating func addLesson(_ entry: LessonLibrary.Entry, withholdsSolutions: Bool) {
    guard let header = entry.header, let text = LessonFile.textToSearch(in: entry.path) else { return }
    wholeTexts.append(text)
    let steps = DocumentSource(text).steps
    boldTermsByLesson[header.id] = steps.flatMap(\.parts).flatMap { ProseScanner.boldTerms(in: $0.lines) }
    for step in steps {
      if step.id != DocumentSource.recapID {
        addPages(of: step, in: header)
      } else if !withholdsSolutions {
        addRecap(
          step, at: .recap(lesson: header.id), title: header.title,
          topics: header.concepts + [header.subtitle])
      }
      // The steps that follow would explain a goal that the student has to solve.
      if withholdsSolutions, step.parts.contains(where: { $0.isFence(among: ["goal"]) }) { break }
    }
  }

  private mutating func addPages(of step: DocumentSource.Step, in header: DocumentHeader) {
    let opening = step.parts.prefix { !$0.isFence(among: Self.fencesWithAnswers) }
    for page in opening.split(whereSeparator: { $0.isFence(among: Self.fencesEndingPage) }) {
      let lines = page.flatMap(Self.prose)
      guard !lines.isEmpty else { continue }
      passages.append(
        Passage(
          place: .step(step.id, lesson: header.id), title: header.title, heading: step.title, lines: lines))
    }
  }

  private mutating func addRecap(
    _ step: DocumentSource.Step, at place: Passage.Place, title: String, topics: [String] = []
  ) {
    let start = passages.count
    let opening = step.parts.prefix { !$0.isFence(among: Self.fencesWithAnswers) }
    add(opening.map(Self.prose), at: place, title: title)
    guard passages.count > start else { return }
    // A recap opens with its summary.
    passages[start].names = [title]
    passages[start].keywords = topics
  }

  private mutating func addLab(at path: String, unlessIn withheld: Set<String>) {
    guard let text = LessonFile.textToSearch(in: path) else { return }
    let source = DocumentSource(text, isAllProse: true)
    guard let id = source.field("id"), let title = source.field("title"),
      let recap = source.steps.first(where: { $0.id == DocumentSource.recapID })
    else { return }
    wholeTexts.append(text)
    guard !withheld.contains(Self.withheldName(ofLab: id)) else { return }
    addRecap(recap, at: .labRecap(lab: path.hasPrefix(LessonFile.builtInPrefix) ? id : path), title: title)
  }

  private static func prose(of part: DocumentSource.Part) -> [ProseLine] {
    guard case .paragraph(let lines, let role) = part else { return [] }
    if role == .codeBlock { return lines.map { $0.text.isEmpty ? .text("") : .code($0.text) } }
    let text = ProseScanner.fixedText(of: lines)
    return text.isEmpty ? [] : ProseLine.lines(of: [(role, [text])])
  }

  // MARK: Manuals

  private mutating func add(_ manual: Manual) {
    let paragraphs = manual.blocks.flatMap { block -> [[ProseLine]] in
      switch block {
      case .heading(let text, _): [[.heading(text)]]
      case .paragraph(let text): [[.text(Manual.replacingLinks(in: text))]]
      case .list(let items): items.map { [.item(Manual.replacingLinks(in: $0))] }
      case .table(_, let rows): rows.map { [.item(Manual.replacingLinks(in: $0.joined(separator: ": ")))] }
      case .code(let lines, _): [lines.map { $0.isEmpty ? .text("") : .code($0) }]
      case .picture: []
      }
    }
    add(paragraphs, at: .manual(name: manual.name), title: manual.title)
  }

  /// Adds a passage for each paragraph. One that ends in a colon keeps the list or the code that follows.
  private mutating func add(_ paragraphs: [[ProseLine]], at place: Passage.Place, title: String) {
    var heading = ""
    var followsColon = false
    for lines in paragraphs {
      switch lines.first {
      case nil: continue
      case .heading(let text):
        heading = text
        followsColon = false
      case .item where followsColon, .code where followsColon:
        passages[passages.count - 1].lines += lines
        // The rest of a long table is quoted row by row.
        followsColon = passages[passages.count - 1].text.count < Self.maxSummaryLength / 2
      case .text(let text) where continuesSummary(text, at: place, under: heading):
        passages[passages.count - 1].lines += [.text("")] + lines
        followsColon = text.hasSuffix(":")
      case let first?:
        passages.append(Passage(place: place, title: title, heading: heading, lines: lines))
        followsColon = lines.count == 1 && first.content.hasSuffix(":")
      }
    }
  }

  /// A summary often has the problem in one paragraph and the fix in the next, so we keep them together.
  private func continuesSummary(_ text: String, at place: Passage.Place, under heading: String) -> Bool {
    guard let last = passages.last, last.isSummary, last.place == place, last.heading == heading else {
      return false
    }
    return last.text.count + text.count <= Self.maxSummaryLength
  }
}
