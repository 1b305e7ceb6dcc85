import Lessons

/// Finds the lessons, systems, recordings and glossary terms that match a query.
struct MenuSearch {
  let query: String

  /// Returns the matching rows of each section, followed by the matching terms. Lessons with the query in
  /// their title come before those that only mention it.
  func results(in sections: [Menu.Section]) -> [Menu.Section] {
    let matches = sections.filter { !$0.isOfferSection }.map { section in
      let rows = section.rows.filter { Glossary.isMentioned(query, in: [$0.view.title] + $0.keywords) }
      return Menu.Section(
        title: section.title, rows: rows.filter(isTitleMatch) + rows.filter { !isTitleMatch($0) })
    }
    let rankedMatches =
      matches.filter { $0.rows.contains(where: isTitleMatch) }
      + matches.filter { !$0.rows.contains(where: isTitleMatch) }
    let glossary = Menu.Section(title: "Glossary", rows: terms(taughtIn: sections.flatMap(\.rows)))
    return (rankedMatches + [glossary]).filter { !$0.rows.isEmpty }
  }

  private func isTitleMatch(_ row: Menu.Row) -> Bool {
    if case .lesson = row.item { Glossary.isMentioned(query, in: [row.view.title]) } else { false }
  }

  /// Returns a row for each matching glossary term that's taught by one of the lessons in `rows`.
  private func terms(taughtIn rows: [Menu.Row]) -> [Menu.Row] {
    Glossary.entries(for: query).compactMap { entry in
      guard let lesson = rows.first(where: { $0.item == .lesson(id: entry.lesson) }) else { return nil }
      let details = [entry.definition, "Press Enter for the lesson that teaches it: \(lesson.view.title)."]
      return Menu.Row(
        item: .glossaryTerm(entry.term, lesson: entry.lesson),
        view: MenuView.Row(entry.term, subtitle: entry.definition, details: details))
    }
  }
}
