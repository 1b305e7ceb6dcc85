import Lessons

/// Finds what matches a query among the menu's rows, the glossary and the lessons' bold terms and recaps.
struct MenuSearch: Sendable {
  /// A shorter query would match nearly every definition and recap.
  private static let minLengthForProse = 3

  private let library: LessonLibrary?
  /// Built by the first search that needs it, so that it doesn't delay the first frame.
  private var recaps: RecapIndex?
  private var boldTerms: TermIndex?

  init(library: LessonLibrary? = nil) { self.library = library }

  /// Returns the matches, grouped by where they were found, with the closest kind of match first.
  mutating func results(for text: String, in sections: [Menu.Section]) -> [Menu.Section] {
    let query = SearchQuery(text)
    let searchesProse = text.count >= Self.minLengthForProse
    let rows = sections.flatMap(\.rows)
    func matches(_ row: Menu.Row) -> Bool {
      query.isMentioned(in: ([row.view.title] + row.keywords).joined(separator: " "))
    }
    boldTerms = boldTerms ?? library.map(TermIndex.init)
    let definers = (boldTerms?.lessons(matching: query) ?? []).map { Menu.Item.lesson(id: $0) }
    var lessons = rows.filter { $0.isLesson && matches($0) }
    lessons += rows.filter { definers.contains($0.item) && !matches($0) }
    var results = [
      Menu.Section(title: "In the title", rows: lessons.filter { query.isMentioned(in: $0.view.title) }),
      Menu.Section(title: "In the topics", rows: lessons.filter { !query.isMentioned(in: $0.view.title) }),
    ]
    results += sections.map { section in
      Menu.Section(title: section.title, rows: section.rows.filter { !$0.isLesson && matches($0) })
    }
    let ownTerms = library?.ownTerms ?? []
    var terms = Glossary.entries(for: text, adding: ownTerms)
    if searchesProse {
      terms += (Glossary.all + ownTerms).filter {
        query.isMentioned(in: "\($0.term) \($0.definition)") && !$0.matches(text)
      }
    }
    results.append(Menu.Section(title: "In the glossary", rows: terms.compactMap { row(of: $0, rows) }))
    if searchesProse, library?.withholdsSolutions != true {
      let otherLessons = rows.filter { $0.isLesson && !lessons.contains($0) }
      results.append(Menu.Section(title: "In the recap of", rows: recapRows(for: query, among: otherLessons)))
    }
    return results.filter { !$0.rows.isEmpty }
  }

  /// Returns the row for a glossary term, or nil if the lesson that teaches it isn't among `rows`.
  private func row(of entry: Glossary.Entry, _ rows: [Menu.Row]) -> Menu.Row? {
    guard let lesson = rows.first(where: { $0.item == .lesson(id: entry.lesson) }) else { return nil }
    let details = [entry.definition, "Taught in: \(lesson.view.title)"]
    return Menu.Row(
      item: .glossaryTerm(entry.term, lesson: entry.lesson),
      view: MenuView.Row(entry.term, subtitle: entry.definition, details: details, action: "Open the lesson"))
  }

  private mutating func recapRows(for query: SearchQuery, among lessons: [Menu.Row]) -> [Menu.Row] {
    recaps = recaps ?? library.map(RecapIndex.init)
    return (recaps?.matches(for: query) ?? []).compactMap { id, sentence in
      guard let lesson = lessons.first(where: { $0.item == .lesson(id: id) }) else { return nil }
      return Menu.Row(
        item: .recap(lesson: id),
        view: MenuView.Row(lesson.view.title, details: [sentence], action: "Read the recap"))
    }
  }
}
