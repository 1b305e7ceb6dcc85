import Views
import TUI

/// What the menu shows: sections of rows, one of which is selected.
package struct MenuView: Equatable, Sendable {
  package enum Mark: Hashable, Sendable { case none, open, begun, done, broken }
  package struct Row: Equatable, Sendable {
    package var title: String
    /// A few words at the right: `8 min`, `step 4 of 8`, a date.
    package var note: String
    package var mark: Mark
    /// A short description, shown after the title if there's room.
    package var about: String
    /// Paragraphs for the pane beside the list; `**strong**`, `` `code` ``, `- ` lists.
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
  package struct Section: Equatable, Sendable {
    /// A section without a title is an offer, such as to resume.
    package var title: String
    package var rows: [Row]
    /// Shown after the title while the section is folded.
    package var topics: String
    package init(_ title: String, _ rows: [Row], topics: String = "") {
      self.title = title
      self.rows = rows
      self.topics = topics
    }
  }
  package var sections: [Section]
  /// Whether sections that don't fit collapse to one line. The one with the selected row never does.
  package var folds = false
  /// The index of the selected row among all rows.
  package var selected: Int
  /// A sentence above the list, for first-time users.
  package var welcome: String?
  /// What has been done so far: `2 of 44 lessons`.
  package var tally: String
  package var status: String
  package var keys: [Key]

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
      let places = places(in: rect)
      drawTitle(on: &canvas, in: places.title)
      StatusBar(text: view.status, theme: theme).draw(on: &canvas, in: places.status)
      FooterBar(items: view.keys.map { ($0.key, $0.label) }, pinned: min(2, view.keys.count), theme: theme)
        .draw(on: &canvas, in: places.footer)
      welcome(width: rect.width)?.draw(on: &canvas, in: places.welcome)
      drawList(on: &canvas, in: places.list)
      if !places.details.isEmpty { drawDetails(on: &canvas, in: places.details) }
      theme.settle(&canvas, in: rect)
    }
  }

  /// Returns the index of the row at a point on the screen; nil if there's no row there.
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
    var places = Places(
      title: title, welcome: title, list: middle, details: title, status: status, footer: footer)
    (places.welcome, places.list) = split(middle)
    if rect.width >= 100 {
      // A tall box around a short list would be mostly empty.
      let (filled, _) = places.list.split(top: max(24, lines(in: .max).count + 4))
      (places.list, places.details) = filled.split(left: min(84, filled.width * 54 / 100))
    } else {
      (places.list, places.details) = places.list.split(bottom: places.list.height >= 17 ? 6 : 0)
    }
    return places
  }

  // MARK: Header

  private func drawTitle(on canvas: inout Canvas, in rect: Rect) {
    let name = Span("netsplit", theme.style(.accent).adding(.bold))
    let words = "   take distributed systems apart"
    let fits = rect.width >= words.columns + 10
    let spans = fits ? [name, Span(words, theme.style(.muted))] : [name]
    let end = canvas.write(spans, at: Point(rect.x + 1, rect.y), width: rect.width - 2)
    let start = rect.maxX - 1 - view.tally.columns
    if start > end + 2 { canvas.write(view.tally, at: Point(start, rect.y), style: theme.style(.muted)) }
  }
  private func welcome(width: Int) -> TextRows? {
    guard let welcome = view.welcome, width >= 8 else { return nil }
    var text = TextRows(width: min(96, width - 4), theme: theme)
    text.add(welcome)
    return text
  }
  /// Splits off the area for the welcome sentence from the rest below it.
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

  private enum Line {
    case blank, heading(String), row(Int, MenuView.Row, isOffer: Bool)
    /// A collapsed section, with the index of its first row.
    case folded(Int, MenuView.Section)
  }
  private func lines(in height: Int) -> [Line] {
    var lines: [Line] = []
    var index = 0
    let open = openSections(in: height)
    for (number, section) in view.sections.enumerated() where !section.rows.isEmpty {
      if !open.contains(number) {
        lines.append(.folded(index, section))
        index += section.rows.count
        continue
      }
      if !lines.isEmpty, !view.folds { lines.append(.blank) }
      if !section.title.isEmpty { lines.append(.heading(section.title)) }
      for row in section.rows {
        lines.append(.row(index, row, isOffer: section.title.isEmpty))
        index += 1
      }
    }
    return lines
  }
  /// The expanded sections: the one with the selected row, and then as many as fit, from the top.
  private func openSections(in height: Int) -> Set<Int> {
    var open: Set<Int> = []
    var start = 0
    var used = view.sections.reduce(0) { $0 + ($1.rows.isEmpty ? 0 : $1.title.isEmpty ? $1.rows.count : 1) }
    for (number, section) in view.sections.enumerated() {
      let isSelected = section.rows.indices.contains(view.selected - start)
      if isSelected, !section.title.isEmpty { used += section.rows.count }
      if isSelected || section.title.isEmpty || !view.folds { open.insert(number) }
      start += section.rows.count
    }
    for (number, section) in view.sections.enumerated() where !open.contains(number) {
      if section.rows.count > height - used { continue }
      used += section.rows.count
      open.insert(number)
    }
    return open
  }
  /// `3 of 7 done`, or how many there are.
  private func count(_ section: MenuView.Section) -> String {
    guard section.rows.contains(where: { $0.mark != .none }) else { return "\(section.rows.count)" }
    return "\(section.rows.count { $0.mark == .done }) of \(section.rows.count) done"
  }

  private func drawList(on canvas: inout Canvas, in rect: Rect) {
    let inside = rect.inset(by: 1)
    let lines = lines(in: inside.height)
    let top = top(lines, inside)
    let below = lines.count - top - inside.height
    var frame = theme.frame("Course", isFocused: true)
    frame.rightNote = below > 0 ? "▼ \(below) more" : top > 0 ? "▲ end" : ""
    frame.draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    canvas.clipped(to: inside) { canvas in
      for (offset, line) in lines.dropFirst(top).prefix(inside.height).enumerated() {
        let place = Rect(x: inside.x, y: inside.y + offset, width: inside.width, height: 1)
        switch line {
        case .blank: break
        case .heading(let title):
          canvas.write(
            [Span(title, theme.style(.accent))], at: Point(place.x + 1, place.y), width: place.width - 2)
        case .folded(_, let section):
          let title = section.title
          let count = count(section)
          let start = place.maxX - 1 - count.columns
          let room = start - place.x - title.columns - 3
          let topics = aside(section.topics, style: theme.style(.muted), room: room)
          canvas.write([Span(title)] + topics, at: Point(place.x + 1, place.y), width: place.width - 2)
          if start > place.x + title.columns + 2 {
            canvas.write(count, at: Point(start, place.y), style: theme.style(.muted))
          }
        case .row(let index, let row, let isOffer): draw(row, index, isOffer, on: &canvas, in: place)
        }
      }
    }
  }

  /// The index of the first visible line.
  private func top(_ lines: [Line], _ inside: Rect) -> Int {
    let place = lines.firstIndex { if case .row(view.selected, _, _) = $0 { true } else { false } } ?? 0
    return max(0, min(place - inside.height / 2, lines.count - inside.height))
  }

  private func draw(
    _ row: MenuView.Row, _ index: Int, _ isOffer: Bool, on canvas: inout Canvas, in rect: Rect
  ) {
    let isSelected = index == view.selected
    let fill = isSelected ? theme.style(.selection) : nil
    if let fill {
      canvas.fill(rect, with: Cell(" ", fill))
      canvas[Point(rect.x, rect.y)] = Cell(theme.glyph(.selection), fill)
      canvas.rest(at: Point(rect.x, rect.y))
    }
    let start = rect.x + 2 + (isOffer ? 0 : 1)
    let (sign, style) = mark(row.mark)
    if !isOffer { canvas[Point(start, rect.y)] = Cell(sign, fill ?? style) }
    let x = isOffer ? start : start + 2
    let right = rect.maxX - 1
    let noteWidth = row.note.isEmpty || right - x < 24 ? 0 : min(row.note.columns, (right - x) / 2)
    let body = fill ?? (isOffer ? theme.style(.waiting) : row.mark == .done ? theme.style(.muted) : .plain)
    let room = right - x - (noteWidth > 0 ? noteWidth + 2 : 0)
    let about = aside(row.about, style: fill ?? theme.style(.muted), room: room - row.title.columns)
    canvas.write([Span(row.title, body)] + about, at: Point(x, rect.y), width: room)
    if noteWidth > 0 {
      let note = row.note.fitted(to: noteWidth)
      canvas.write(note, at: Point(right - note.columns, rect.y), style: fill ?? theme.style(.muted))
    }
  }
  /// Text that follows a title. It's left out unless all of it fits.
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
    let isLow = rect.height < 8
    let inside = theme.frame(isLow ? row.title : "About").draw(on: &canvas, in: rect, glyphs: theme.glyphs)
    var text = TextRows(width: min(74, inside.width - 2), theme: theme)
    if !isLow {
      text.add(row.title, style: theme.style(.accent).adding(.bold))
      if !row.note.isEmpty { text.add(row.note + words(row.mark), style: theme.style(.muted)) }
    }
    for detail in row.details {
      if !isLow, !detail.hasPrefix("- ") { text.gap() }
      text.add(detail)
    }
    let place = Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
    canvas.clipped(to: place) { canvas in text.draw(on: &canvas, in: place) }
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
