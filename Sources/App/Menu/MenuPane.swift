import Views
import TUI

/// What the menu shows: sections of rows, one of which is selected.
package struct MenuView: Equatable, Sendable {
  /// A lesson's progress, drawn as a symbol before its title. Other rows have `none`.
  package enum Mark: Hashable, Sendable { case none, open, begun, done, broken }

  /// The text of a selectable row.
  package struct Row: Equatable, Sendable {
    package var title: String
    /// A short right-aligned note, such as `8 min`, `step 4 of 8` or a date.
    package var note: String
    package var mark: Mark
    /// A short description, shown after the title if there's room.
    package var about: String
    /// Paragraphs for the details pane. They can use `**strong**`, `` `code` `` and `- ` list items.
    package var details: [String]

    package init(
      _ title: String, note: String = "", mark: Mark = .none, about: String = "", details: [String] = []
    ) {
      self.title = title
      self.note = note
      self.mark = mark
      self.about = about
      self.details = details
    }
  }

  /// A group of rows under a heading.
  package struct Section: Equatable, Sendable {
    /// The heading. It's empty for the offers at the top of the menu (resume and review).
    package var title: String
    package var rows: [Row]
    /// Shown after the title while the section is collapsed.
    package var topics: String

    package init(_ title: String, _ rows: [Row], topics: String = "") {
      self.title = title
      self.rows = rows
      self.topics = topics
    }
  }

  package var sections: [Section]
  /// Whether sections that don't fit collapse to one line. The selected row's section never collapses.
  package var folds = false
  /// The index of the selected row among all rows.
  package var selected: Int
  /// A welcome message above the list, for first-time users.
  package var welcome: String?
  /// The learner's overall progress, such as `2 of 44 lessons done`.
  package var tally: String
  package var status: String
  package var keys: [Key]

  /// A key and its label in the footer.
  package struct Key: Equatable, Sendable {
    package var key: String
    package var label: String

    package init(_ key: String, _ label: String) {
      self.key = key
      self.label = label
    }
  }

  package static let usualKeys = [
    Key("↑↓", "choose"), Key("Enter", "open"), Key("Tab", "next section"), Key("?", "help"),
    Key("q", "quit"),
  ]

  package init(
    _ sections: [Section], selected: Int = 0, welcome: String? = nil, tally: String = "",
    status: String = "", keys: [Key] = MenuView.usualKeys
  ) {
    self.sections = sections
    self.selected = selected
    self.welcome = welcome
    self.tally = tally
    self.status = status
    self.keys = keys
  }

  var rows: [Row] { sections.flatMap(\.rows) }
  var row: Row? { rows.indices.contains(selected) ? rows[selected] : nil }
}

/// Draws the menu screen: a title, the list, the selected row's details, a status line and the keys.
package struct MenuPane: Pane {
  package var view: MenuView
  package var theme: Theme

  package init(_ view: MenuView, theme: Theme) {
    self.view = view
    self.theme = theme
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.clipped(to: rect) { canvas in
      canvas.fill(rect)
      let regions = places(in: rect)
      drawTitle(on: &canvas, in: regions.title)
      StatusBar(text: view.status, theme: theme).draw(on: &canvas, in: regions.status)
      FooterBar(items: view.keys.map { ($0.key, $0.label) }, pinned: min(2, view.keys.count), theme: theme)
        .draw(on: &canvas, in: regions.footer)
      welcome(width: rect.width)?.draw(on: &canvas, in: regions.welcome)
      drawList(on: &canvas, in: regions.list)
      if !regions.details.isEmpty { drawDetails(on: &canvas, in: regions.details) }
      theme.settle(&canvas, in: rect)
    }
  }

  /// Returns the index of the row at a point on the screen, or nil if there's no row there.
  package func row(at point: Point, on size: Size) -> Int? {
    let inside = places(in: Rect(size)).list.inset(by: 1)
    let lines = lines(in: inside.height)
    let index = top(lines, inside) + point.y - inside.y
    guard inside.contains(point), lines.indices.contains(index) else { return nil }
    return switch lines[index] {
    case .row(let row, _, _), .folded(let row, _): row
    case .blank, .heading: nil
    }
  }

  /// The parts of the menu screen.
  private struct Places {
    var title: Rect
    var welcome: Rect
    var list: Rect
    var details: Rect
    var status: Rect
    var footer: Rect
  }

  private func places(in rect: Rect) -> Places {
    let (title, below) = rect.split(top: 1)
    let (upper, footer) = below.split(bottom: 1)
    let (middle, status) = upper.split(bottom: upper.height > 4 ? 1 : 0)
    let (welcome, body) = split(middle)
    let (list, details) = splitListAndDetails(body, isSideBySide: rect.width >= 100)
    return Places(
      title: title, welcome: welcome, list: list, details: details, status: status, footer: footer)
  }

  private func splitListAndDetails(_ rect: Rect, isSideBySide: Bool) -> (Rect, Rect) {
    guard isSideBySide else { return rect.split(bottom: rect.height >= 17 ? 6 : 0) }
    // Limit the height, because a tall box around a short list would be mostly empty.
    let (content, _) = rect.split(top: max(24, lines(in: .max).count + 4))
    return content.split(left: min(84, content.width * 54 / 100))
  }

  // MARK: Header

  private func drawTitle(on canvas: inout Canvas, in rect: Rect) {
    let name = Span("netsplit", theme.style(.accent).adding(.bold))
    let tagline = "   take distributed systems apart"
    let taglineFits = rect.width >= tagline.columns + 10
    let spans = taglineFits ? [name, Span(tagline, theme.style(.muted))] : [name]
    let titleEnd = canvas.write(spans, at: Point(rect.x + 1, rect.y), width: rect.width - 2)
    let tallyStart = rect.maxX - 1 - view.tally.columns
    if tallyStart > titleEnd + 2 {
      canvas.write(view.tally, at: Point(tallyStart, rect.y), style: theme.style(.muted))
    }
  }

  private func welcome(width: Int) -> TextRows? {
    guard let welcome = view.welcome, width >= 8 else { return nil }
    var text = TextRows(width: min(96, width - 4), theme: theme)
    text.add(welcome)
    return text
  }

  /// Splits `rect` into the area for the welcome message and the area below it.
  private func split(_ rect: Rect) -> (Rect, Rect) {
    guard let text = welcome(width: rect.width), rect.height >= 9 else {
      return (Rect(x: rect.x, y: rect.y, width: 0, height: 0), rect)
    }
    let margin = rect.height >= 20 ? 1 : 0
    let (above, below) = rect.split(top: text.rows.count + 2 * margin)
    return (
      Rect(x: above.x + 2, y: above.y + margin, width: above.width - 4, height: above.height - margin), below
    )
  }

  // MARK: List

  /// One screen line of the list.
  private enum Line {
    case blank
    case heading(String)
    /// A selectable row, with its index among all rows.
    case row(Int, MenuView.Row, isOffer: Bool)
    /// A collapsed section, with the index of its first row.
    case folded(Int, MenuView.Section)
  }

  private func lines(in height: Int) -> [Line] {
    var lines: [Line] = []
    var rowIndex = 0
    let expandedIndices = openSections(in: height)
    for (sectionIndex, section) in view.sections.enumerated() where !section.rows.isEmpty {
      if !expandedIndices.contains(sectionIndex) {
        lines.append(.folded(rowIndex, section))
        rowIndex += section.rows.count
        continue
      }
      if !lines.isEmpty, !view.folds { lines.append(.blank) }
      if !section.title.isEmpty { lines.append(.heading(section.title)) }
      for row in section.rows {
        lines.append(.row(rowIndex, row, isOffer: section.title.isEmpty))
        rowIndex += 1
      }
    }
    return lines
  }

  /// Returns the indices of the sections to expand: the selected row's, then as many as fit, from the top.
  private func openSections(in height: Int) -> Set<Int> {
    var expandedIndices: Set<Int> = []
    var firstRow = 0
    // Start from the height with every titled section collapsed to one line.
    var usedHeight = 0
    for section in view.sections where !section.rows.isEmpty {
      usedHeight += section.title.isEmpty ? section.rows.count : 1
    }
    for (index, section) in view.sections.enumerated() {
      let isSelected = section.rows.indices.contains(view.selected - firstRow)
      if isSelected, !section.title.isEmpty { usedHeight += section.rows.count }
      if isSelected || section.title.isEmpty || !view.folds { expandedIndices.insert(index) }
      firstRow += section.rows.count
    }
    for (index, section) in view.sections.enumerated() where !expandedIndices.contains(index) {
      if section.rows.count > height - usedHeight { continue }
      usedHeight += section.rows.count
      expandedIndices.insert(index)
    }
    return expandedIndices
  }

  /// Returns a chapter's progress, such as `3 of 7 done`, or the row count for a section without lessons.
  private func count(_ section: MenuView.Section) -> String {
    guard section.rows.contains(where: { $0.mark != .none }) else { return "\(section.rows.count)" }
    return "\(section.rows.count { $0.mark == .done }) of \(section.rows.count) done"
  }

  private func drawList(on canvas: inout Canvas, in rect: Rect) {
    let inside = rect.inset(by: 1)
    let lines = lines(in: inside.height)
    let top = top(lines, inside)
    let linesBelow = lines.count - top - inside.height
    var frame = theme.frame("Course", isFocused: true)
    if linesBelow > 0 {
      frame.rightNote = "▼ \(linesBelow) more"
    } else if top > 0 {
      frame.rightNote = "▲ end"
    }
    frame.draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    canvas.clipped(to: inside) { canvas in
      for (offset, line) in lines.dropFirst(top).prefix(inside.height).enumerated() {
        let lineRect = Rect(x: inside.x, y: inside.y + offset, width: inside.width, height: 1)
        switch line {
        case .blank: break
        case .heading(let title):
          canvas.write(
            [Span(title, theme.style(.accent))], at: Point(lineRect.x + 1, lineRect.y),
            width: lineRect.width - 2)
        case .folded(_, let section):
          let title = section.title
          let summary = count(section)
          let summaryStart = lineRect.maxX - 1 - summary.columns
          let topicsWidth = summaryStart - lineRect.x - title.columns - 3
          let topics = aside(section.topics, style: theme.style(.muted), room: topicsWidth)
          canvas.write(
            [Span(title)] + topics, at: Point(lineRect.x + 1, lineRect.y), width: lineRect.width - 2)
          if summaryStart > lineRect.x + title.columns + 2 {
            canvas.write(summary, at: Point(summaryStart, lineRect.y), style: theme.style(.muted))
          }
        case .row(let index, let row, let isOffer): draw(row, index, isOffer, on: &canvas, in: lineRect)
        }
      }
    }
  }

  /// Returns the index of the first visible line, keeping the selection centered where possible.
  private func top(_ lines: [Line], _ inside: Rect) -> Int {
    let selectedLine =
      lines.firstIndex { if case .row(view.selected, _, _) = $0 { true } else { false } } ?? 0
    return max(0, min(selectedLine - inside.height / 2, lines.count - inside.height))
  }

  private func draw(
    _ row: MenuView.Row, _ index: Int, _ isOffer: Bool, on canvas: inout Canvas, in rect: Rect
  ) {
    let isSelected = index == view.selected
    let highlight = isSelected ? theme.style(.selection) : nil
    if let highlight {
      canvas.fill(rect, with: Cell(" ", highlight))
      canvas[Point(rect.x, rect.y)] = Cell(theme.glyph(.selection), highlight)
      canvas.rest(at: Point(rect.x, rect.y))
    }
    let start = rect.x + 2 + (isOffer ? 0 : 1)
    let (symbol, symbolStyle) = mark(row.mark)
    if !isOffer { canvas[Point(start, rect.y)] = Cell(symbol, highlight ?? symbolStyle) }
    let x = isOffer ? start : start + 2
    let right = rect.maxX - 1
    let noteWidth = row.note.isEmpty || right - x < 24 ? 0 : min(row.note.columns, (right - x) / 2)
    let titleStyle: Style =
      if let highlight {
        highlight
      } else if isOffer {
        theme.style(.waiting)
      } else if row.mark == .done {
        theme.style(.muted)
      } else {
        .plain
      }
    let textWidth = right - x - (noteWidth > 0 ? noteWidth + 2 : 0)
    let subtitle = aside(
      row.about, style: highlight ?? theme.style(.muted), room: textWidth - row.title.columns)
    canvas.write([Span(row.title, titleStyle)] + subtitle, at: Point(x, rect.y), width: textWidth)
    if noteWidth > 0 {
      let note = row.note.fitted(to: noteWidth)
      canvas.write(note, at: Point(right - note.columns, rect.y), style: highlight ?? theme.style(.muted))
    }
  }

  /// Returns the spans for text that follows a title, or none if the text doesn't fit in full.
  private func aside(_ text: String, style: Style, room: Int) -> [Span] {
    text.isEmpty || text.columns + 2 > room ? [] : [Span("  \(text)", style)]
  }

  private func mark(_ mark: MenuView.Mark) -> (Unicode.Scalar, Style) {
    switch mark {
    case .none: (theme.glyph(.separator), theme.style(.muted))
    case .open: (theme.glyph(.open), .plain)
    case .begun: (theme.glyph(.cursor), theme.style(.waiting))
    case .done: (theme.glyph(.done), theme.style(.good))
    case .broken: (theme.glyph(.lost), theme.style(.bad))
    }
  }

  // MARK: Details

  private func drawDetails(on canvas: inout Canvas, in rect: Rect) {
    guard let row = view.row, rect.width >= 8 else { return }
    let isCompact = rect.height < 8
    let inside = theme.frame(isCompact ? row.title : "About").draw(
      on: &canvas, in: rect, glyphs: theme.glyphs)
    var text = TextRows(width: min(74, inside.width - 2), theme: theme)
    if !isCompact {
      text.add(row.title, style: theme.style(.accent).adding(.bold))
      if !row.note.isEmpty { text.add(row.note + words(row.mark), style: theme.style(.muted)) }
    }
    for detail in row.details {
      if !isCompact, !detail.hasPrefix("- ") { text.gap() }
      text.add(detail)
    }
    let textArea = Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
    canvas.clipped(to: textArea) { canvas in text.draw(on: &canvas, in: textArea) }
    if text.rows.count > inside.height, inside.height > 0 {
      canvas.write(" … ", at: Point(rect.maxX - 5, rect.maxY - 1), style: theme.style(.muted))
    }
  }

  private func words(_ mark: MenuView.Mark) -> String {
    switch mark {
    case .none, .open: ""
    case .begun: " · started"
    case .done: " · done"
    case .broken: " · cannot be opened"
    }
  }
}
