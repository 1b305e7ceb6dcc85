import Stage
import TUI

/// The help dialog: a searchable list of keys or commands, or a summary of what nodes can and can't do.
package struct HelpPane: Pane {
  /// A key, a command or a glossary term.
  package struct Row: Equatable, Sendable {
    package var keys: String
    package var title: String
    /// The command line that does the same thing as the key right now, or else an example.
    package var command: String
    /// Whether `command` is only an example, as opposed to an exact equivalent.
    package var isExample: Bool
    /// Why the key or command can't be used right now; nil if it can.
    package var refusal: String?
    /// For a glossary term, the lesson that teaches it.
    package var teachingLesson: String?
    /// The heading above the row, if it's the first in its section.
    package var heading: String?

    package init(
      _ keys: String, _ title: String, command: String = "", isExample: Bool = false, refusal: String? = nil,
      heading: String? = nil
    ) {
      self.keys = keys
      self.title = title
      self.command = command
      self.refusal = refusal
      self.isExample = isExample
      self.heading = heading
    }

    /// The command as the list shows it.
    var commandLabel: String {
      if command.isEmpty { return "" }
      return isExample ? "e.g. :\(command)" : ":\(command)"
    }
  }

  /// What the dialog shows.
  package enum Page: Hashable, Sendable {
    case keys
    /// The system model, titled "The machine": the facts that hold for every node.
    case machine
    /// All commands, ranked by how well they match the filter.
    case palette
  }

  package var page: Page
  /// The rows that match the filter.
  package var rows: [Row]
  package var filter: String
  package var selectedIndex: Int
  package var theme: Theme

  package init(_ rows: [Row], filter: String = "", selectedIndex: Int = 0, page: Page = .keys, theme: Theme) {
    self.rows = rows
    self.filter = filter
    self.selectedIndex = selectedIndex
    self.page = page
    self.theme = theme
  }

  /// The system model: what holds for every node, both here and in real life.
  package static let machineFacts = [
    "A node handles one thing at a time: a message, a timer, or a request.",
    "It knows only its memory, its disk, its own clock, and what it has received.",
    "A message can arrive late, twice, out of order, or never.",
    "A crash loses memory but not the disk. A freeze loses only time. Neither gives any warning.",
    "There is no shared \"now\". You can see the whole system, but no node can.",
    "A response only tells you about the past.",
  ]

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      // A list grows with the screen, but the system model is prose and reads best in short lines.
      let isList = page != .machine
      // On a small screen, a margin would only show unreadable slivers of the panels.
      let width = rect.width < 100 ? rect.width : min(124, max(90, rect.width - 30))
      let box = rect.centered(Size(isList ? width : 76, isList ? min(40, max(22, rect.height - 10)) : 22))
      switch page {
      case .keys, .palette: drawKeys(on: &canvas, in: box)
      case .machine: drawMachine(on: &canvas, in: box)
      }
      theme.applyASCIIFallback(&canvas, in: box)
    }
  }

  // MARK: Keys

  private func drawKeys(on canvas: inout Canvas, in box: Rect) {
    let machineKey = page == .keys ? ["Tab the machine"] : []
    let purpose = page == .keys ? "filter" : "find"
    let keys = ["Esc closes", "Enter runs it", "type to \(purpose)"] + machineKey
    let position = rows.isEmpty ? "" : "\(min(selectedIndex, rows.count - 1) + 1) of \(rows.count)"
    let title = page == .keys ? "Keys" : "Commands"
    let frame = theme.dialogFrame(title, right: position, note: joinedToFit(keys, width: box.width - 6))
    let inside = frame.draw(on: &canvas, in: box, glyphs: theme.glyphs)
    canvas.withClip(to: inside) { canvas in
      let (top, rest) = inside.split(top: inside.height > 6 ? 1 : 0)
      let (list, bottom) = rest.split(bottom: inside.height > 8 ? 3 : 0)
      drawFilter(on: &canvas, in: top)
      drawList(on: &canvas, in: list)
      drawNoteAndLegend(on: &canvas, in: bottom)
    }
  }

  private func drawFilter(on canvas: inout Canvas, in rect: Rect) {
    guard !rect.isEmpty else { return }
    let placeholder = page == .keys ? "type a key, or a term from the screen" : "type a few letters"
    let text = filter.isEmpty ? Span(placeholder, theme.style(.muted)) : Span(filter)
    canvas.write(
      [Span("find ", theme.style(.accent)), text], at: Point(rect.x + 2, rect.y), width: rect.width - 3)
  }

  private func drawList(on canvas: inout Canvas, in rect: Rect) {
    if rows.isEmpty {
      let text = "No matches. Press Backspace to edit your search."
      canvas.write([Span(text, theme.style(.muted))], at: Point(rect.x + 2, rect.y), width: rect.width - 3)
    }
    let keyWidth = min(14, rows.map(\.keys.columns).max() ?? 0)
    let longestTitle = max(46, rows.map(\.title.columns).max() ?? 0)
    let titleWidth = min(rect.width - keyWidth - 5, min(longestTitle, max(46, rect.width - keyWidth - 46)))
    // If the commands would be truncated beyond use, only the selected row's command is shown, below the
    // list.
    let showsCommands = rect.width - keyWidth - titleWidth - 7 >= 12
    let lines = lines
    let selectedLine = lines.firstIndex(of: .row(selectedIndex)) ?? 0
    let top = max(0, min(selectedLine - rect.height / 2, lines.count - rect.height))
    for (offset, line) in lines.dropFirst(top).prefix(rect.height).enumerated() {
      let y = rect.y + offset
      guard case .row(let index) = line else {
        if case .heading(let text) = line {
          canvas.write(
            [Span(text, theme.style(.accent))], at: Point(rect.x + 2, y), width: rect.width - 3)
        }
        continue
      }
      let row = rows[index]
      let isSelected = index == selectedIndex
      let highlight = isSelected ? theme.style(.selection) : nil
      if let highlight {
        canvas.fill(Rect(x: rect.x, y: y, width: rect.width, height: 1), with: Cell(" ", highlight))
        canvas[Point(rect.x, y)] = Cell(theme.glyph(.selection), highlight)
        canvas.moveCursor(to: Point(rect.x, y))
      }
      let titleStyle = highlight ?? (row.refusal == nil ? .plain : theme.style(.muted))
      let spans = [
        // A glossary term has no key, and its definition needs the space.
        Span(
          row.teachingLesson == nil ? row.keys.truncated(to: keyWidth).padded(to: keyWidth + 2) : "",
          highlight ?? keyStyle(row)),
        Span(
          row.title.truncated(to: row.command.isEmpty || !showsCommands ? rect.width : titleWidth)
            .padded(to: titleWidth + 2), titleStyle),
        Span(showsCommands ? row.commandLabel : "", highlight ?? theme.style(.muted)),
      ]
      canvas.write(spans, at: Point(rect.x + 2, y), width: rect.width - 3)
    }
  }

  /// One line of the scrolling list.
  private enum Line: Equatable { case blank, heading(String), row(Int) }

  private var lines: [Line] {
    rows.indices.flatMap { index -> [Line] in
      guard let heading = rows[index].heading else { return [.row(index)] }
      return (index == 0 ? [] : [.blank]) + [.heading(heading), .row(index)]
    }
  }

  private func keyStyle(_ row: Row) -> Style {
    row.refusal == nil ? theme.style(.focusedFrame) : theme.style(.muted)
  }

  /// Draws a note about the selected row, and the legend for the screen's symbols.
  private func drawNoteAndLegend(on canvas: inout Canvas, in rect: Rect) {
    guard rect.height >= 3, rect.width > 4 else { return }
    for x in rect.x..<rect.maxX { canvas[Point(x, rect.y)] = Cell("─", theme.style(.frame)) }
    if let row = rows[ifPresent: selectedIndex] {
      canvas.write(note(about: row), at: Point(rect.x + 2, rect.y + 1), width: rect.width - 3)
    }
    let legend: [(Glyph, Role, String)] = [
      (.done, .good, "done"), (.pending, .text, "open"), (.message, .activeWire, "message"),
      (.lost, .bad, "lost"), (.partition, .bad, "partition"), (.clog, .waiting, "clog"),
      (.playhead, .accent, "now"),
    ]
    var spans: [Span] = []
    for (glyph, role, word) in legend {
      spans.append(Span("\(theme.glyph(glyph)) ", theme.style(role)))
      spans.append(Span("\(word)  ", theme.style(.muted)))
    }
    spans.append(Span("color: epoch", theme.style(.muted)))
    canvas.write(spans, at: Point(rect.x + 2, rect.y + 2), width: rect.width - 3)
  }

  private func note(about row: Row) -> [Span] {
    let mutedStyle = theme.style(.muted)
    if let refusal = row.refusal { return [Span("not now: ", theme.style(.waiting)), Span(refusal)] }
    if let lesson = row.teachingLesson { return [Span("The lesson \(lesson) covers this term.", mutedStyle)] }
    if row.command.isEmpty { return [Span("Press Enter to run it.", mutedStyle)] }
    let alternative = row.isExample ? "or type something like" : "or type"
    return [Span("Press Enter to run it, \(alternative) ", mutedStyle), Span(":" + row.command)]
  }

  // MARK: The machine

  private func drawMachine(on canvas: inout Canvas, in box: Rect) {
    func typeset(isSpaced: Bool) -> TextRows {
      var text = TextRows(width: max(1, box.width - 6), theme: theme)
      text.add("What's true of every node here, and of every real machine", style: theme.style(.accent))
      for (index, sentence) in Self.machineFacts.enumerated() {
        if isSpaced { text.addBlankRow() }
        text.add(sentence, prefix: [Span("\(index + 1)  ", theme.style(.focusedFrame))])
      }
      return text
    }
    let spacedText = typeset(isSpaced: true)
    let text = spacedText.rows.count + 2 <= box.height ? spacedText : typeset(isSpaced: false)
    let box = box.centered(Size(box.width, text.rows.count + 2))
    let frame = theme.dialogFrame(
      "The machine", note: joinedToFit(["Esc closes", "Tab keys"], width: box.width - 6))
    let inside = frame.draw(on: &canvas, in: box, glyphs: theme.glyphs)
    let content = Rect(x: inside.x + 2, y: inside.y, width: inside.width - 3, height: inside.height)
    canvas.withClip(to: content) { canvas in text.draw(on: &canvas, in: content) }
  }
}
