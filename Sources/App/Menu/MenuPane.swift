import Views
import TUI

/// What the menu shows: sections of rows, one of which is selected.
package struct MenuView: Equatable, Sendable {
  /// A lesson's progress, drawn as a symbol before its title. Other rows have `none`.
  package enum Marker: Hashable, Sendable { case none, notStarted, inProgress, done, broken }

  /// The text of a selectable row.
  package struct Row: Equatable, Sendable {
    package var title: String
    /// A short right-aligned note, such as `8 min`, `step 4 of 8` or a date.
    package var note: String
    package var marker: Marker
    /// A short description, shown after the title if there's room.
    package var subtitle: String
    /// Paragraphs for the details pane. They can use `**strong**`, `` `code` `` and `- ` list items.
    package var details: [String]

    package init(
      _ title: String, note: String = "", marker: Marker = .none, subtitle: String = "",
      details: [String] = []
    ) {
      self.title = title
      self.note = note
      self.marker = marker
      self.subtitle = subtitle
      self.details = details
    }
  }

  /// A group of rows under a heading.
  package struct Section: Equatable, Sendable {
    /// The heading, which is empty if `isOfferSection` is true.
    package var title: String
    package var rows: [Row]
    /// Shown after the title while the section is collapsed.
    package var topics: String

    /// Whether this is an untitled section at the top, which offers to resume a run or start a review.
    var isOfferSection: Bool { title.isEmpty }

    package init(_ title: String, _ rows: [Row], topics: String = "") {
      self.title = title
      self.rows = rows
      self.topics = topics
    }
  }

  package var sections: [Section]
  /// Whether sections that don't fit collapse to one line. The selected row's section never collapses.
  package var collapsesSections = false
  /// The index of the selected row among all rows.
  package var selectedIndex: Int
  /// A welcome message above the list, for first-time users.
  package var welcome: String?
  /// The learner's overall progress, such as `2 of 44 lessons done`.
  package var progressSummary: String
  package var status: String
  package var keys: [KeyHint]

  /// A key and its label in the footer.
  package struct KeyHint: Equatable, Sendable {
    package var key: String
    package var label: String

    package init(_ key: String, _ label: String) {
      self.key = key
      self.label = label
    }
  }

  package static let defaultKeys = [
    KeyHint("↑↓", "choose"), KeyHint("Enter", "open"), KeyHint("Tab", "next section"), KeyHint("?", "help"),
    KeyHint("q", "quit"),
  ]

  package init(
    _ sections: [Section], selectedIndex: Int = 0, welcome: String? = nil, progressSummary: String = "",
    status: String = "", keys: [KeyHint] = MenuView.defaultKeys
  ) {
    self.sections = sections
    self.selectedIndex = selectedIndex
    self.welcome = welcome
    self.progressSummary = progressSummary
    self.status = status
    self.keys = keys
  }

  var rows: [Row] { sections.flatMap(\.rows) }
  var selectedRow: Row? { rows.indices.contains(selectedIndex) ? rows[selectedIndex] : nil }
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
    canvas.withClip(to: rect) { canvas in
      canvas.fill(rect)
      let regions = makeRegions(in: rect)
      drawTitle(on: &canvas, in: regions.title)
      StatusBar(text: view.status, theme: theme).draw(on: &canvas, in: regions.status)
      FooterBar(
        items: view.keys.map { ($0.key, $0.label) }, pinnedCount: min(2, view.keys.count), theme: theme
      )
      .draw(on: &canvas, in: regions.footer)
      welcomeText(width: rect.width)?.draw(on: &canvas, in: regions.welcome)
      drawList(on: &canvas, in: regions.list)
      if !regions.details.isEmpty { drawDetails(on: &canvas, in: regions.details) }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Returns the index of the row at a point on the screen, or nil if there's no row there.
  package func row(at point: Point, on size: Size) -> Int? {
    let inside = makeRegions(in: Rect(size)).list.inset(by: 1)
    let lines = lines(forHeight: inside.height)
    let index = firstVisibleLine(of: lines, in: inside) + point.y - inside.y
    guard inside.contains(point), lines.indices.contains(index) else { return nil }
    return switch lines[index] {
    case .row(let row, _, _), .collapsed(let row, _): row
    case .blank, .heading: nil
    }
  }

  /// The parts of the menu screen.
  private struct Regions {
    var title: Rect
    var welcome: Rect
    var list: Rect
    var details: Rect
    var status: Rect
    var footer: Rect
  }

  private func makeRegions(in rect: Rect) -> Regions {
    let (title, below) = rect.split(top: 1)
    let (upper, footer) = below.split(bottom: 1)
    let (middle, status) = upper.split(bottom: upper.height > 4 ? 1 : 0)
    let (welcome, body) = splitOffWelcome(from: middle)
    let (list, details) = splitListAndDetails(body, isSideBySide: rect.width >= 100)
    return Regions(
      title: title, welcome: welcome, list: list, details: details, status: status, footer: footer)
  }

  private func splitListAndDetails(_ rect: Rect, isSideBySide: Bool) -> (Rect, Rect) {
    guard isSideBySide else { return rect.split(bottom: rect.height >= 17 ? 6 : 0) }
    // Limit the height, because a tall box around a short list would be mostly empty.
    let (content, _) = rect.split(top: max(24, lines(forHeight: .max).count + 4))
    return content.split(left: min(84, content.width * 54 / 100))
  }

  // MARK: Header

  private func drawTitle(on canvas: inout Canvas, in rect: Rect) {
    let name = Span("netsplit", theme.style(.accent).adding(.bold))
    let tagline = "   take distributed systems apart"
    let taglineFits = rect.width >= tagline.columns + 10
    let spans = taglineFits ? [name, Span(tagline, theme.style(.muted))] : [name]
    let titleEnd = canvas.write(spans, at: Point(rect.x + 1, rect.y), width: rect.width - 2)
    let summaryStart = rect.maxX - 1 - view.progressSummary.columns
    if summaryStart > titleEnd + 2 {
      canvas.write(view.progressSummary, at: Point(summaryStart, rect.y), style: theme.style(.muted))
    }
  }

  private func welcomeText(width: Int) -> TextRows? {
    guard let welcome = view.welcome, width >= 8 else { return nil }
    var text = TextRows(width: min(96, width - 4), theme: theme)
    text.add(welcome)
    return text
  }

  /// Splits `rect` into the area for the welcome message and the area below it.
  private func splitOffWelcome(from rect: Rect) -> (Rect, Rect) {
    guard let text = welcomeText(width: rect.width), rect.height >= 9 else {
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
    /// A selectable row, with its index among all rows. An offer (to resume or review) is highlighted.
    case row(Int, MenuView.Row, isOffer: Bool)
    /// A collapsed section, with the index of its first row.
    case collapsed(Int, MenuView.Section)
  }

  private func lines(forHeight height: Int) -> [Line] {
    var lines: [Line] = []
    var rowIndex = 0
    let expandedIndices = expandedSections(forHeight: height)
    for (sectionIndex, section) in view.sections.enumerated() where !section.rows.isEmpty {
      if !expandedIndices.contains(sectionIndex) {
        lines.append(.collapsed(rowIndex, section))
        rowIndex += section.rows.count
        continue
      }
      if !lines.isEmpty, !view.collapsesSections { lines.append(.blank) }
      if !section.isOfferSection { lines.append(.heading(section.title)) }
      for row in section.rows {
        lines.append(.row(rowIndex, row, isOffer: section.isOfferSection))
        rowIndex += 1
      }
    }
    return lines
  }

  /// Returns the indices of the sections to expand: the selected row's section, the untitled ones, and then
  /// as many others as fit, from the top.
  private func expandedSections(forHeight height: Int) -> Set<Int> {
    var expandedIndices: Set<Int> = []
    var firstRow = 0
    // Start with the height that the list needs if every titled section is collapsed to one line.
    var usedHeight = 0
    for section in view.sections where !section.rows.isEmpty {
      usedHeight += section.isOfferSection ? section.rows.count : 1
    }
    for (index, section) in view.sections.enumerated() {
      let isSelected = section.rows.indices.contains(view.selectedIndex - firstRow)
      if isSelected, !section.isOfferSection { usedHeight += section.rows.count }
      if isSelected || section.isOfferSection || !view.collapsesSections { expandedIndices.insert(index) }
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
  private func collapsedSummary(of section: MenuView.Section) -> String {
    guard section.rows.contains(where: { $0.marker != .none }) else { return "\(section.rows.count)" }
    return "\(section.rows.count { $0.marker == .done }) of \(section.rows.count) done"
  }

  private func drawList(on canvas: inout Canvas, in rect: Rect) {
    let inside = rect.inset(by: 1)
    let lines = lines(forHeight: inside.height)
    let top = firstVisibleLine(of: lines, in: inside)
    let linesBelow = lines.count - top - inside.height
    var frame = theme.frame("Course", isFocused: true)
    if linesBelow > 0 {
      frame.rightNote = "▼ \(linesBelow) more"
    } else if top > 0 {
      frame.rightNote = "▲ end"
    }
    frame.draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    canvas.withClip(to: inside) { canvas in
      for (offset, line) in lines.dropFirst(top).prefix(inside.height).enumerated() {
        let lineRect = Rect(x: inside.x, y: inside.y + offset, width: inside.width, height: 1)
        switch line {
        case .blank: break
        case .heading(let title):
          canvas.write(
            [Span(title, theme.style(.accent))], at: Point(lineRect.x + 1, lineRect.y),
            width: lineRect.width - 2)
        case .collapsed(_, let section):
          let title = section.title
          let summary = collapsedSummary(of: section)
          let summaryStart = lineRect.maxX - 1 - summary.columns
          let topicsWidth = summaryStart - lineRect.x - title.columns - 3
          let topics = subtitleSpans(section.topics, style: theme.style(.muted), maxWidth: topicsWidth)
          canvas.write(
            [Span(title)] + topics, at: Point(lineRect.x + 1, lineRect.y), width: lineRect.width - 2)
          if summaryStart > lineRect.x + title.columns + 2 {
            canvas.write(summary, at: Point(summaryStart, lineRect.y), style: theme.style(.muted))
          }
        case .row(let index, let row, let isOffer):
          drawRow(row, at: index, isOffer: isOffer, on: &canvas, in: lineRect)
        }
      }
    }
  }

  /// Returns the index of the first visible line, keeping the selection centered where possible.
  private func firstVisibleLine(of lines: [Line], in inside: Rect) -> Int {
    let selectedLine =
      lines.firstIndex { if case .row(view.selectedIndex, _, _) = $0 { true } else { false } } ?? 0
    return max(0, min(selectedLine - inside.height / 2, lines.count - inside.height))
  }

  private func drawRow(
    _ row: MenuView.Row, at index: Int, isOffer: Bool, on canvas: inout Canvas, in rect: Rect
  ) {
    let isSelected = index == view.selectedIndex
    let highlight = isSelected ? theme.style(.selection) : nil
    if let highlight {
      canvas.fill(rect, with: Cell(" ", highlight))
      canvas[Point(rect.x, rect.y)] = Cell(theme.glyph(.selection), highlight)
      canvas.moveCursor(to: Point(rect.x, rect.y))
    }
    let start = rect.x + 2 + (isOffer ? 0 : 1)
    let (symbol, symbolStyle) = appearance(of: row.marker)
    if !isOffer { canvas[Point(start, rect.y)] = Cell(symbol, highlight ?? symbolStyle) }
    let x = isOffer ? start : start + 2
    let right = rect.maxX - 1
    let noteWidth = row.note.isEmpty || right - x < 24 ? 0 : min(row.note.columns, (right - x) / 2)
    let titleStyle: Style =
      if let highlight {
        highlight
      } else if isOffer {
        theme.style(.waiting)
      } else if row.marker == .done {
        theme.style(.muted)
      } else {
        .plain
      }
    let textWidth = right - x - (noteWidth > 0 ? noteWidth + 2 : 0)
    let subtitle = subtitleSpans(
      row.subtitle, style: highlight ?? theme.style(.muted), maxWidth: textWidth - row.title.columns)
    canvas.write([Span(row.title, titleStyle)] + subtitle, at: Point(x, rect.y), width: textWidth)
    if noteWidth > 0 {
      let note = row.note.truncated(to: noteWidth)
      canvas.write(note, at: Point(right - note.columns, rect.y), style: highlight ?? theme.style(.muted))
    }
  }

  /// Returns the spans for text that follows a title, or none if the text doesn't fit in full.
  private func subtitleSpans(_ text: String, style: Style, maxWidth: Int) -> [Span] {
    text.isEmpty || text.columns + 2 > maxWidth ? [] : [Span("  \(text)", style)]
  }

  private func appearance(of marker: MenuView.Marker) -> (Unicode.Scalar, Style) {
    switch marker {
    case .none: (theme.glyph(.separator), theme.style(.muted))
    case .notStarted: (theme.glyph(.pending), .plain)
    case .inProgress: (theme.glyph(.inProgress), theme.style(.waiting))
    case .done: (theme.glyph(.done), theme.style(.good))
    case .broken: (theme.glyph(.lost), theme.style(.bad))
    }
  }

  // MARK: Details

  private func drawDetails(on canvas: inout Canvas, in rect: Rect) {
    guard let row = view.selectedRow, rect.width >= 8 else { return }
    let isCompact = rect.height < 8
    let inside = theme.frame(isCompact ? row.title : "About").draw(
      on: &canvas, in: rect, glyphs: theme.glyphs)
    var text = TextRows(width: min(74, inside.width - 2), theme: theme)
    if !isCompact {
      text.add(row.title, style: theme.style(.accent).adding(.bold))
      if !row.note.isEmpty { text.add(row.note + noteSuffix(for: row.marker), style: theme.style(.muted)) }
    }
    for detail in row.details {
      if !isCompact, !detail.hasPrefix("- ") { text.addBlankRow() }
      text.add(detail)
    }
    let textArea = Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
    canvas.withClip(to: textArea) { canvas in text.draw(on: &canvas, in: textArea) }
    if text.rows.count > inside.height, inside.height > 0 {
      canvas.write(" … ", at: Point(rect.maxX - 5, rect.maxY - 1), style: theme.style(.muted))
    }
  }

  private func noteSuffix(for marker: MenuView.Marker) -> String {
    switch marker {
    case .none, .notStarted: ""
    case .inProgress: " · started"
    case .done: " · done"
    case .broken: " · cannot be opened"
    }
  }
}
