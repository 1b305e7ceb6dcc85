import Stage
import TUI

/// Draws a lesson page: its heading, its prose and its task.
///
/// A page that doesn't fit is split into sheets. Apart from the recap, that only happens in a small window,
/// because `netsplit check` keeps pages short enough.
package struct LessonPane: Pane {
  /// How much of the page is shown, and what goes around it.
  enum Form {
    /// Beside the diagram, behind a rule, with the heading at the top and the keys at the bottom.
    case column
    /// Across the screen, below a heading. The footer has the keys.
    case strip
    /// Only a row or two about what's happening, below a diagram that the learner is watching.
    case notes

    /// The form for a pane in the given place on the screen.
    init(_ rect: Rect) { self = if rect.x > 0 { .column } else if rect.height > 3 { .strip } else { .notes } }
  }

  /// What would go out of sight if the page were shorter.
  enum Loss {
    /// At most its heading, its blank rows or an optional note.
    case nothing
    /// The end of its prose, which moves to another sheet.
    case prose
    /// Part of a goal, a question, a verdict or a pause's message.
    case task
  }

  /// The heading and the blank rows around the text, in a column that has no keys.
  private static let columnMarginRows = 3

  package var view: LessonView
  /// The index of the visible sheet. It's clamped when drawing.
  package var sheet: Int
  package var theme: Theme
  /// Whether a column shows the keys that continue from the page.
  package var showsKeys = true
  /// Whether Enter is one of those keys, which it isn't while another panel uses it.
  var offersEnter = true

  package init(_ view: LessonView, sheet: Int = 0, theme: Theme) {
    self.view = view
    self.sheet = sheet
    self.theme = theme
  }

  // MARK: Measuring

  /// Returns whether a strip has room for the heading and everything that the learner has to read.
  func fits(inStrip size: Size) -> Bool {
    // Feedback appears where its question was.
    var unanswered = self
    unanswered.view.quiz?.state = .open
    return max(stripRows(width: size.width), unanswered.stripRows(width: size.width)) < size.height
  }

  var withoutPause: LessonPane {
    var pane = self
    pane.view.run?.pauseMessage = nil
    return pane
  }

  /// Returns the rows that a strip takes with its heading, and with its paragraphs set apart.
  func spacedRows(width: Int) -> Int {
    PageText(view, theme: theme, width: Self.stripTextWidth(in: width), density: .normal).requiredRowCount + 1
  }

  /// Returns the fewest rows that the page's text takes in a strip, without the heading.
  func stripRows(width: Int) -> Int { packedText(width: width).requiredRowCount }

  /// Returns how many rows a puzzle's page needs in a strip, with its heading. It's constant for the page.
  func puzzleRows(width: Int) -> Int {
    (PuzzleText(packedText(width: width))?.rowCount ?? stripRows(width: width)) + 1
  }

  /// Returns the height at which a puzzle's page shows a loss or a new hint along with its instructions, or 0
  /// if it has neither. A strip does without its heading.
  func rowsWithNews(as form: Form, width: Int) -> Int {
    let text =
      form == .column
      ? PageText(view, theme: theme, width: width - 4, density: .packed) : packedText(width: width)
    let rows = PuzzleText(text)?.rowCountWithNews ?? 0
    return rows > 0 && form == .column ? rows + 4 : rows
  }

  /// Returns how many rows of a column the page takes, which is all of them if it needs several sheets.
  func columnRows(within rect: Rect) -> Int {
    let sheets = sheets(in: rect)
    guard sheets.count == 1 else { return rect.height }
    return min(rect.height, max(1, sheets[0].count) + Self.columnMarginRows)
  }

  /// Returns how many rows of a column a puzzle's page takes with its longest loss or hint, or else 0.
  func puzzleColumnRows(width: Int) -> Int {
    let text = PuzzleText(PageText(view, theme: theme, width: width - 4, density: .normal))
    return text.map { $0.rowCountWithLongestNews + Self.columnMarginRows } ?? 0
  }

  /// Returns how many rows of an area the notes need.
  func noteRows(within size: Size) -> Int {
    packedText(width: size.width).requiredNotes(height: size.height).count
  }

  /// Returns what a page below the picture would lose by giving up one row.
  func loss(ofRowFrom rect: Rect) -> Loss {
    let rest = rect.inset(top: 1)
    if Form(rect) == .notes, view.puzzleExtent == nil {
      return noteRows(within: Size(rect.width, rect.height)) <= rest.height ? .nothing : .task
    }
    guard Form(rest) == .strip else { return .task }
    if max(stripRows(width: rect.width), rowsWithNews(as: .strip, width: rect.width)) <= rest.height {
      return .nothing
    }
    return view.puzzleExtent == nil && view.quiz == nil && !view.hasVerdict ? .prose : .task
  }

  /// Returns whether a puzzle's page has the rows for the hint that the learner has just asked for.
  func fitsNewHint(in rect: Rect) -> Bool {
    let area = textArea(in: rect)
    let hint = PageText(view, theme: theme, width: area.width, density: .packed).newHint
    return view.puzzleExtent != nil && hint?.count ?? 0 <= area.height
  }

  private func packedText(width: Int) -> PageText {
    PageText(view, theme: theme, width: Self.stripTextWidth(in: width), density: .packed)
  }

  private static func stripTextWidth(in width: Int) -> Int { min(96, width - 2) }

  /// Splits the page into sheets, at the loosest spacing that needs only one.
  package func sheets(in rect: Rect) -> [[TextRows.Row]] {
    if Form(rect) == .notes { return [packedText(width: rect.width).notes(height: rect.height)] }
    let area = textArea(in: rect)
    var densities: [PageText.Density] = area.height < 12 ? [.normal] : [.spacious, .normal]
    if area.height < 12 || Form(rect) == .strip && view.recap.isEmpty || view.puzzleExtent != nil {
      densities.append(.packed)
    }
    // Doing without blank lines is worth it only if that gets the ending onto one sheet.
    if view.isClosingRecap, !view.showsRestOfRecap, area.height >= 12 { densities += [.packed, .normal] }
    var sheets: [[TextRows.Row]] = []
    for density in densities where sheets.count != 1 {
      let text = PageText(view, theme: theme, width: area.width, density: density)
      sheets = text.sheets(height: max(1, area.height), keepsProse: density != densities.last)
    }
    return sheets
  }

  func textArea(in rect: Rect) -> Rect {
    let form = Form(rect)
    if form == .column {
      // The blank rows around the text give way to a loss or a hint.
      let margin = rect.height < rowsWithNews(as: form, width: rect.width) ? 1 : 2
      return rect.inset(top: margin, left: 3, bottom: showsKeys ? margin : 1, right: 1)
    }
    // A tall strip has a blank row below the heading. If a status message has taken a row that the text
    // needs, the heading makes up for it.
    var top = if form == .notes { 0 } else if rect.height >= 16 { 2 } else { 1 }
    if view.isClosingRecap, !view.showsRestOfRecap { top = min(top, 1) }
    let spareRows = rect.height - stripRows(width: rect.width)
    if spareRows >= 0, view.recap.isEmpty { top = min(top, spareRows) }
    if rect.height - top < rowsWithNews(as: form, width: rect.width) { top = 0 }
    let width = Self.stripTextWidth(in: rect.width)
    return Rect(
      x: rect.x + (rect.width - width) / 2, y: rect.y + top, width: width, height: rect.height - top)
  }

  /// Returns the index of the sheet to draw. The picked option is in view, unless a hint is newer.
  private func visibleIndex(among sheets: [[TextRows.Row]]) -> Int {
    let picked = view.isHintNew ? nil : sheets.firstIndex { $0.contains(where: \.isSelected) }
    return picked ?? sheet.clamped(toLast: sheets.count - 1)
  }

  func visibleRows(in rect: Rect) -> [TextRows.Row] {
    let sheets = sheets(in: rect)
    return sheets[ifPresent: visibleIndex(among: sheets)] ?? []
  }

  /// Returns whether there's another sheet that the learner hasn't read.
  func hasMore(in rect: Rect) -> Bool {
    let isRead = view.hasPickedOption || view.isRunUnderWay || view.hasSeenProse && !view.hasVerdict
    guard !isRead || view.isLessonFinished else { return false }
    let sheets = sheets(in: rect)
    return visibleIndex(among: sheets) < sheets.count - 1
  }

  // MARK: Drawing

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    let area = textArea(in: rect)
    guard !area.isEmpty else { return }
    let sheets = sheets(in: rect)
    let index = visibleIndex(among: sheets)
    let heading = heading(sheet: index, of: sheets.count)
    canvas.withClip(to: rect) { canvas in
      if Form(rect) == .column {
        Self.drawRule(on: &canvas, beside: rect, theme: theme)
        drawColumnHeading(heading, on: &canvas, at: Point(area.x, rect.y), width: area.width)
        keyCaps(in: rect).draw(on: &canvas, at: Point(area.x, rect.maxY - 1), theme: theme)
      } else if area.y > rect.y {
        drawStripHeading(heading, on: &canvas, at: Point(area.x, rect.y), width: area.width)
      }
      TextRows(sheets[ifPresent: index] ?? [], width: area.width, theme: theme).draw(on: &canvas, in: area)
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Draws the line between the diagram and a column.
  package static func drawRule(on canvas: inout Canvas, beside column: Rect, theme: Theme) {
    let rule = column.split(left: 1).0
    canvas.fill(rule, with: Cell("│", theme.style(.faint)))
    theme.applyASCIIFallback(&canvas, in: rule)
  }

  private func heading(sheet index: Int, of count: Int) -> [Span] {
    let title =
      view.isClosingRecap && !view.showsRestOfRecap
      ? Span(view.finalMark + view.finalHeadline, view.headlineStyle(in: theme))
      : Span(view.title, Style(attributes: .bold))
    guard count > 1 else { return [title] }
    let hidesClue = index == 0 && view.startsWithHint && offersEnter
    let note = hidesClue ? "  Enter shows the clue" : "  \(index + 1)/\(count)"
    return [title, Span(note, theme.style(.muted), key: hidesClue ? .enter : nil)]
  }

  private func drawStripHeading(_ heading: [Span], on canvas: inout Canvas, at point: Point, width: Int) {
    let end = canvas.write(heading, at: point, width: width)
    let rule = Rect(x: end + 1, y: point.y, width: point.x + width - end - 1, height: 1)
    canvas.fill(rule, with: Cell("─", theme.style(.faint)))
  }

  /// Draws the heading, which wraps into the blank row below it if it's long.
  private func drawColumnHeading(_ heading: [Span], on canvas: inout Canvas, at point: Point, width: Int) {
    let lines = TextFlow(heading[0].text, width: width).lines.prefix(2).map(\.text)
    for (row, line) in lines.enumerated() {
      let end = canvas.write(line, at: Point(point.x, point.y + row), style: heading[0].style)
      guard row == lines.count - 1, let count = heading[ifPresent: 1],
        end + count.text.columns <= point.x + width
      else { continue }
      canvas.write([count], at: Point(end, point.y + row), width: count.text.columns)
    }
  }

  // MARK: Keys

  /// Returns the keys that continue from the page, most important first.
  ///
  /// - Parameter rect: Where the page is drawn, or nil if it isn't on the screen.
  func keys(in rect: Rect?) -> [KeyHint] {
    view.keys(hasMore: rect.map(hasMore) ?? false).filter { offersEnter || $0.key != "enter" }
  }

  private func keyCaps(in rect: Rect) -> KeyCaps {
    KeyCaps(showsKeys ? keys(in: rect) : [], width: textArea(in: rect).width)
  }
}

extension LessonView {
  /// Whether the learner has moved to an answer with the arrow keys, but not submitted it yet.
  var hasPickedOption: Bool { quiz?.state == .open && quiz?.picked != nil }

  /// Whether a goal's page has a hint on its first sheet, ahead of the clue.
  var startsWithHint: Bool {
    puzzleExtent != nil && (offersSolution || !hints.isEmpty) && setback == nil && !isTaskDone && !isSolution
  }

  /// Whether the page says if an answer was right.
  var hasVerdict: Bool { !isLessonFinished && (quiz?.state == .scored || !scoredPredictions.isEmpty) }

  fileprivate func keys(hasMore: Bool) -> [KeyHint] {
    let hint: [(String, String)] =
      if offersSolution {
        [("H", "show me")]
      } else if hasMoreHints && !isTaskDone {
        [("H", "hint")]
      } else {
        []
      }
    if !recap.isEmpty, !isLessonFinished {
      return [("enter", hasMore ? "more" : "finish")]
    }
    // The last sheet offers this key itself.
    if hasMore, !restOfRecap.isEmpty {
      return [("enter", "more"), (Self.recapKey, showsRestOfRecap ? "summary" : "recap")]
    }
    // The hint comes first, since the footer may not have room for both.
    if hasMore, puzzleExtent != nil, !isTaskDone { return hint + [("enter", "more")] }
    if hasMore { return [("enter", "more")] + hint }
    if isLessonFinished { return [("enter", finalKeyLabel)] }
    if isTaskDone { return [("enter", "next")] }
    if let quiz {
      return quiz.picked == nil ? [("1-\(quiz.options.count)", "answer")] : [("enter", "answer")]
    }
    if let run {
      if isPlaying { return [("enter", "skip ahead")] }
      return run.progress == 0 ? [("space", "play")] : [("space", "continue"), ("enter", "skip ahead")]
    }
    if let replay { return replay.isReady ? [("space", "replay")] : [("backspace", "back")] }
    return puzzleExtent == nil ? [("enter", "next")] + hint : hint
  }
}
