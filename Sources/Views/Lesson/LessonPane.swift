import TUI

/// Draws a lesson page: its heading, prose and task, with key hints on the border.
///
/// The page gets the loosest spacing that fits. In a very short pane, feedback on the learner's last action
/// goes above the prose. Anything that still doesn't fit scrolls.
package struct LessonPane: Pane {
  package var view: LessonView
  /// The number of rows scrolled off the top. It's clamped when drawing.
  package var offset: Int
  package var theme: Theme
  package var isFocused: Bool
  /// The key hints on the border, or nil to use the page's own.
  package var keys: [String]?

  package init(_ view: LessonView, offset: Int = 0, theme: Theme, isFocused: Bool = false) {
    self.view = view
    self.offset = offset
    self.theme = theme
    self.isFocused = isFocused
  }

  /// The maximum width of the text, in columns. Longer lines are hard to read.
  private static let maxTextWidth = 74
  /// At this height or less, a page that doesn't fit is abridged.
  private static let abridgedHeight = 6

  private func textWidth(in inside: Rect) -> Int { min(Self.maxTextWidth, inside.width - 2) }

  /// Returns the height that the page needs without any blank lines, including the border.
  package func minHeight(width: Int) -> Int {
    let text = PageText(
      view, theme: theme, width: min(Self.maxTextWidth, width - 4), density: .packed, feedbackOnly: true)
    return text.content.rows.count + text.reservedRows + 2
  }

  /// Returns the offset at which the last row comes into view.
  package func maxOffset(in rect: Rect) -> Int {
    let inside = rect.inset(by: 1)
    return max(0, rows(in: inside).text.rows.count - inside.height)
  }

  /// Returns the content at the loosest density that fits, and whether its title goes on the border.
  private func rows(in inside: Rect) -> (text: TextRows, isTitleInFrame: Bool) {
    let width = textWidth(in: inside)
    func text(_ density: PageText.Density, feedbackFirst: Bool = false, feedbackOnly: Bool = false)
      -> PageText
    {
      PageText(
        view, theme: theme, width: width, density: density, feedbackFirst: feedbackFirst,
        feedbackOnly: feedbackOnly)
    }
    if inside.height <= Self.abridgedHeight {
      let packed = text(.packed)
      if packed.isTitleInFrame, packed.content.rows.count + packed.reservedRows <= inside.height {
        return (packed.content, true)
      }
      return (text(.abridged, feedbackFirst: true, feedbackOnly: true).content, true)
    }
    for feedbackOnly in view.hasSeenProse ? [false, true] : [false] {
      for density in [PageText.Density.spacious, .normal, .compact, .packed] {
        let text = text(density, feedbackOnly: feedbackOnly)
        let rows = text.content
        if rows.rows.count + text.reservedRows <= inside.height { return (rows, text.isTitleInFrame) }
      }
    }
    let fallback = text(.packed, feedbackFirst: true, feedbackOnly: true)
    return (fallback.content, fallback.isTitleInFrame)
  }

  /// Returns the offset nearest to the current one at which the picked option is fully visible.
  package func offset(revealingSelectionIn rect: Rect) -> Int {
    let inside = rect.inset(by: 1)
    let rows = rows(in: inside).text.rows
    guard let first = rows.firstIndex(where: \.isSelected) else { return offset }
    let end = rows[first...].firstIndex { $0.fill != rows[first].fill } ?? rows.count
    return max(0, min(first, max(offset, end - inside.height)))
  }

  /// Returns the smallest offset at which the last hint is visible. When a page doesn't fit, its task and
  /// hints come first, so only those are measured.
  func offset(showingHintsIn rect: Rect) -> Int {
    let inside = rect.inset(by: 1)
    guard inside.height > Self.abridgedHeight, maxOffset(in: rect) > 0 else { return 0 }
    var taskOnly = view
    taskOnly.prose = []
    taskOnly.instruction = nil
    let text = PageText(
      taskOnly, theme: theme, width: textWidth(in: inside), density: .packed, feedbackFirst: true,
      feedbackOnly: true)
    return max(0, text.content.rows.count - inside.height)
  }

  /// Returns the text of each row, for searching.
  func text(in rect: Rect) -> [String] {
    rows(in: rect.inset(by: 1)).text.rows.map { $0.spans.map(\.text).joined() }
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    guard rect.width >= 2, rect.height >= 2 else { return }
    canvas.withClip(to: rect) { canvas in
      let inside = rect.inset(by: 1)
      let (content, isTitleInFrame) = rows(in: inside)
      let offset = min(max(0, offset), max(0, content.rows.count - inside.height))
      let rowsBelow = content.rows.count - offset - inside.height
      frame(rect, isTitleInFrame, rowsBelow: rowsBelow, isScrolled: offset > 0).draw(
        on: &canvas, in: rect, glyphs: theme.glyphs)
      let width = textWidth(in: inside)
      guard width > 0 else { return }
      let column = Rect(
        x: inside.x + (inside.width - width) / 2, y: inside.y, width: width, height: inside.height)
      canvas.withClip(to: column) { canvas in content.draw(on: &canvas, in: column, offset: offset) }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  private func frame(_ rect: Rect, _ isTitleInFrame: Bool, rowsBelow: Int, isScrolled: Bool) -> Frame {
    let width = rect.width - 4
    let step = "\(view.step)/\(view.stepCount)"
    let right = [goalProgress, step].compactMap { $0 }.joined(separator: " · ")
    let isShort = rect.height <= 8
    let title = isTitleInFrame ? "\(view.lesson) > \(view.title)" : view.lesson
    let key = scrollKey.map { ": \($0)" } ?? ""
    let endNote = isScrolled ? "▲ end" : ""
    let scrollNote = rowsBelow > 0 ? "▼ \(rowsBelow) more\(key)" : endNote
    let scrollNoteWidth = scrollNote.isEmpty ? 0 : scrollNote.columns + 3
    var keys = keys ?? PageText.keys(of: view, hasRowsBelow: rowsBelow > 0)
    if isShort, rowsBelow > 0, isFocused { keys.insert("Z zoom", at: max(0, keys.count - 1)) }
    var frame = theme.frame(
      title.truncated(to: max(3, width - right.columns - 5)), right: right,
      note: joinedToFit(keys, width: width - 2 - scrollNoteWidth), isFocused: isFocused)
    frame.rightNote = scrollNote
    return frame
  }

  /// The key that reveals the rows below the visible ones, or nil if the key hints already mention it or the
  /// arrow keys are busy with a question.
  private var scrollKey: String? {
    if keys != nil || view.isTaskDone { return nil }
    if view.quiz != nil { return isFocused ? nil : "Tab" }
    return isFocused ? "down" : "Tab"
  }

  /// How many parts of the goal hold, such as `2 of 3`, or nil if the page has no goal.
  private var goalProgress: String? {
    guard !view.goalParts.isEmpty, !view.isLessonFinished else { return nil }
    return "\(view.goalParts.count(where: \.holds)) of \(view.goalParts.count)"
  }
}
