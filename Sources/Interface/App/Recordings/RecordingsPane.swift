import Engine
import Panels
import Sessions
import Stage
import TUI

/// Draws the recordings by day, beside the selected one's picture and attempts.
struct RecordingsPane {
  private enum Line: Equatable {
    case heading(String)
    case title(Int)
    case summary(Int)
    case outcome(Int)
  }

  private static let minPictureRows = 9

  let list: RecordingsList
  let theme: Theme

  private var muted: Style { theme.style(.muted) }

  // MARK: The list

  /// Returns the index of the entry at a point, or nil if there is none.
  func entry(at point: Point, in rect: Rect) -> Int? {
    switch rect.contains(point) ? lines(forHeight: rect.height)[ifPresent: point.y - rect.y] : nil {
    case .title(let index), .summary(let index), .outcome(let index): index
    case .heading, nil: nil
    }
  }

  func drawList(on canvas: inout Canvas, in rect: Rect) {
    let lines = lines(forHeight: rect.height)
    for (y, line) in zip(rect.y..., lines) {
      let row = Rect(x: rect.x, y: y, width: rect.width, height: 1).inset(left: 1, right: 1)
      switch line {
      case .heading(let text): canvas.write([Span(text, muted)], at: row.origin, width: row.width)
      case .title(let index): drawTitle(ofEntry: index, on: &canvas, in: row)
      case .outcome(let index):
        let text = list.entries[index].outcome?.withoutMarkup ?? ""
        canvas.write([Span("   "), Span(text, muted)], at: row.origin, width: row.width)
      case .summary(let index):
        let entry = list.entries[index]
        let span = entry.isDamaged == true ? Span("damaged", theme.style(.bad)) : Span(entry.summary, muted)
        canvas.write([Span("   "), span], at: row.origin, width: row.width)
      }
    }
    guard list.selectedIndex > 0, !lines.contains(.title(0)), case .heading = lines.first else { return }
    let mark = "▲ more"
    canvas.write(mark, at: Point(rect.maxX - 2 - mark.columns, rect.y), style: muted)
  }

  /// Returns the lines in view, keeping the selection centered where possible.
  private func lines(forHeight height: Int) -> [Line] {
    let entries = list.entries
    guard !entries.isEmpty else { return [.heading("What you play will be listed here.")] }
    var lines: [Line] = []
    for index in (list.selectedIndex - height..<list.selectedIndex + height).clamped(to: entries.indices) {
      if entries[index].group != entries[ifPresent: index - 1]?.group {
        lines += (index > 0 ? [.heading("")] : []) + [.heading(entries[index].group)]
      }
      let hasSummary: Bool = entries[index].file != nil || entries[index].isFold
      lines += hasSummary ? [.title(index), .summary(index)] : [.title(index)]
      if entries[index].outcome != nil { lines.append(.outcome(index)) }
    }
    let selected = lines.firstIndex(of: .title(list.selectedIndex)) ?? 0
    var visible = Array(
      lines.dropFirst(max(0, min(selected - height / 2, lines.count - height))).prefix(height))
    guard height >= 4 else { return visible }
    // A time means little without its day, so the heading stays in view.
    if case .outcome = visible[2], case .summary = visible[1] { visible.removeFirst() }
    if case .outcome = visible[1] { visible.removeFirst() }
    if case .summary = visible[1] { visible.removeFirst() }
    if case .title(let index) = visible[1] { visible[0] = .heading(entries[index].group) }
    if case .summary(let index) = visible[0] { visible[0] = .heading(entries[index].group) }
    if case .outcome(let index) = visible[0] { visible[0] = .heading(entries[index].group) }
    // There's no count, since the files further down haven't been read yet.
    if !visible.contains(.title(entries.count - 1)) {
      visible = visible.prefix(height - 1) + [.heading("▼ more")]
    }
    return visible
  }

  private func drawTitle(ofEntry index: Int, on canvas: inout Canvas, in row: Rect) {
    let entry = list.entries[index]
    let inside = row.inset(left: 1, right: 1)
    var cursor = row.origin
    if index == list.selectedIndex, let field = list.newTitle {
      cursor = field.draw(on: &canvas, in: inside)
    } else {
      write(Span(entry.title), note: entry.time, on: &canvas, in: inside)
    }
    guard index == list.selectedIndex else { return }
    canvas.write(String(theme.glyph(.selection)), at: row.origin)
    canvas.dim(in: row, list.newTitle == nil ? theme.style(.selection) : theme.palette.keyCap)
    if list.newTitle != nil { canvas.dim(in: Rect(cell: cursor), theme.style(.selection)) }
    canvas.moveCursor(to: cursor)
  }

  private func write(_ title: Span, note: String, on canvas: inout Canvas, in row: Rect) {
    let (left, right) = row.split(right: note.columns)
    canvas.write([title], at: left.origin, width: max(0, left.width - (note.isEmpty ? 0 : 1)))
    canvas.write(note, at: right.origin, style: muted)
  }

  // MARK: The preview

  func drawDetails(on canvas: inout Canvas, in rect: Rect) {
    guard let entry = list.selection, rect.width >= 12 else { return }
    let contents = list.preview?.contents
    let area = rect.inset(left: 1, right: 1)
    let title = Span(entry.title, Style(attributes: .bold))
    let length = list.preview?.lengthText ?? ""
    let fitsBeside = entry.title.columns + length.columns + 2 <= area.width
    write(title, note: fitsBeside ? length : "", on: &canvas, in: area)
    if !fitsBeside { canvas.write(length, at: Point(area.x, area.y + 1), style: muted) }
    let attempts = contents?.recording?.attempts.map(\.summary) ?? entry.attempts
    var text = TextRows(width: area.width, theme: theme)
    for row in rows(of: attempts, width: area.width, maxCount: max(3, area.height / 4)) { text.addRow(row) }
    if entry.isFold {
      text.add("In these, nobody made a move or wrote a note. They're all kept.", style: muted)
    }
    if let outcome = entry.outcome { text.add(outcome, style: muted) }
    if let problem = contents?.problem { text.add(problem, style: theme.style(.bad)) }
    let body = rect.inset(top: 2)
    let (stage, bottom) = body.split(bottom: text.rows.count + 1)
    guard !entry.isFold, contents == nil || contents?.picture != nil, stage.height >= Self.minPictureRows
    else {
      return text.draw(on: &canvas, in: body.inset(left: 1))
    }
    if let picture = contents?.picture { canvas.withClip(to: stage) { draw(picture, on: &$0, in: stage) } }
    text.draw(on: &canvas, in: bottom.inset(top: 1, left: 1))
  }

  /// In a narrow place, draws a run as the menu does, or else tells how it began.
  private func draw(_ picture: any ReplayedAttempt, on canvas: inout Canvas, in stage: Rect) {
    guard let world = (picture as? ReplayedRun)?.play.world, stage.width < 60 else {
      return picture.draw(on: &canvas, in: stage, theme: theme, isPlaying: false)
    }
    let backdrop: Backdrop = StagePane(previewOf: world, theme: theme).backdrop(in: stage)
    guard backdrop.board.map.defects.isEmpty else {
      var text = TextRows(width: stage.width - 2, theme: theme)
      for line in picture.narration.prefix(stage.height) { text.add(line.text) }
      return text.draw(on: &canvas, in: stage.inset(left: 1))
    }
    backdrop.draw([], on: &canvas)
  }

  private func rows(of attempts: [AttemptSummary], width: Int, maxCount: Int) -> [[Span]] {
    let shown = attempts.suffix(attempts.count > maxCount ? maxCount - 1 : maxCount)
    let detailWidth = min(shown.map(\.detail.columns).max() ?? 0, width / 3)
    let titleWidth = min(shown.map(\.title.columns).max() ?? 0, width - 4 - detailWidth)
    let rows = shown.map { attempt in
      let title = attempt.title.truncated(to: titleWidth)
      let gap = String(repeating: " ", count: titleWidth + 2 - title.columns)
      return [
        symbol(for: attempt.result), Span(" \(title)\(gap)"),
        Span(attempt.detail.truncated(to: width - 4 - titleWidth), muted),
      ]
    }
    let earlierCount = attempts.count - shown.count
    return (earlierCount > 0 ? [[Span("  " + counted(earlierCount, "earlier attempt"), muted)]] : []) + rows
  }

  private func symbol(for result: AttemptSummary.Result) -> Span {
    switch result {
    case .won: Span(String(theme.glyph(.done)), theme.style(.good))
    case .lost: Span(String(theme.glyph(.lost)), theme.style(.bad))
    case .played: Span(String(theme.glyph(.separator)), muted)
    }
  }
}
