import Engine
import Export
import Panels
import Stage
import Stories
import TUI

/// Draws the export dialog.
/// ```
/// ▌What     This attempt   Part of it   One moment   Whole sitting
///  From     ◄ 1.20 s ►  You crashed n1.
///  Format   html  gif  mp4  svg  cast  markdown  mermaid  scenario
///  File     my-run.gif
/// ```
struct ExportPane: Pane {
  /// A piece of a row. A click on it changes the row's field by `offset` steps.
  private typealias Piece = (span: Span, offset: Int)
  private typealias Row = (field: ExportDialog.Field?, pieces: [Piece])

  private static let width = 76
  private static let labelWidth = 9

  let dialog: ExportDialog
  let theme: Theme

  func draw(on canvas: inout Canvas, in rect: Rect) {
    let (box, rows) = layout(in: rect)
    canvas.withClip(to: rect) { canvas in
      let inside = theme.dialogFrame("Export").draw(on: &canvas, in: box, glyphs: theme.glyphs)
      for (y, row) in zip(inside.y..<inside.maxY, rows) {
        canvas.write(row.pieces.map(\.span), at: Point(inside.x, y), width: inside.width - 1)
        guard row.field == dialog.focus else { continue }
        let typed = dialog.focus == .file ? Self.labelWidth + 2 + visibleName(in: box).cursor : 0
        canvas.moveCursor(to: Point(inside.x + typed, y))
        if typed > 0 { canvas.dim(in: Rect(cell: Point(inside.x + typed, y)), theme.style(.selection)) }
      }
      theme.applyASCIIFallback(&canvas, in: box)
    }
  }

  /// Returns the field at a point, and how far a click there changes it.
  func target(at point: Point, on size: Size) -> (field: ExportDialog.Field, offset: Int)? {
    let (box, rows) = layout(in: Rect(size).inset(bottom: 1))
    guard box.contains(point), let row = rows[ifPresent: point.y - box.y - 1], let field = row.field else {
      return nil
    }
    var x = box.x + 1
    for piece in row.pieces {
      x += piece.span.text.columns
      if point.x < x { return (field, piece.offset) }
    }
    return (field, 0)
  }

  private func layout(in rect: Rect) -> (box: Rect, rows: [Row]) {
    // The box keeps its top as rows come and go, so that nothing moves out from under the pointer.
    var box = rect.centered(Size(Self.width, 14))
    let blank: Row = (nil, [])
    var rows = [blank]
    for field in dialog.fields {
      if field == .format || field == .file { rows.append(blank) }
      let isFocused = field == dialog.focus
      let label = Span(
        (isFocused ? "\(theme.glyph(.selection)) " : "  ") + field.rawValue.padded(to: Self.labelWidth),
        isFocused ? theme.style(.accent).adding(.bold) : theme.style(.muted))
      rows.append((field, [(label, 0)] + pieces(of: field, in: box)))
      if field == .format { rows.append(note(dialog.format.summary.capitalizedFirst, .muted)) }
      if field == .style {
        let summary =
          dialog.isUnedited
          ? "As it was on the screen, in the view that was open"
          : "The setup, the story, the impact and how to try it"
        rows.append(note(summary, .muted))
      }
    }
    let room = box.width - Self.labelWidth - 6
    let problem = dialog.problem.isEmpty ? [] : wrapped(dialog.problem, width: room, splitsWords: true)
    rows += problem.map { note($0, .bad) } + [blank]
    box = Rect(x: box.x, y: box.y, width: box.width, height: min(rows.count + 2, rect.maxY - box.y))
    return (box, rows)
  }

  private func note(_ text: String, _ role: Role) -> Row {
    (nil, [(Span("".padded(to: Self.labelWidth + 2) + text, theme.style(role)), 0)])
  }

  private func pieces(of field: ExportDialog.Field, in box: Rect) -> [Piece] {
    switch field {
    case .part: return options(dialog.parts, chosen: dialog.part, label: dialog.label)
    case .format: return options(dialog.formats, chosen: dialog.format, label: \.rawValue)
    case .style: return options([false, true], chosen: dialog.isUnedited) { $0 ? "Unedited" : "Clip" }
    case .file: return [(Span(visibleName(in: box).text), 0)]
    case .from, .until, .moment:
      guard let mark = dialog.mark(of: field) else { return [] }
      let arrow = theme.style(.accent)
      return [
        (Span("◄ ", arrow), -1), (Span(storyTimeText(mark.time), Style(attributes: .bold)), 0),
        (Span(" ► ", arrow), 1), (Span(" " + mark.text.replacing("`", with: ""), theme.style(.muted)), 0),
      ]
    }
  }

  /// The chosen option has brackets too, for terminals without color.
  private func options<Option: Equatable>(_ all: [Option], chosen: Option, label: (Option) -> String)
    -> [Piece]
  {
    let chosenIndex = all.firstIndex(of: chosen) ?? 0
    return all.enumerated().map { index, option in
      let span =
        index == chosenIndex
        ? Span("[\(label(option))]", theme.style(.accent).adding(.bold)) : Span(" \(label(option)) ")
      return (span, index - chosenIndex)
    }
  }

  /// Returns the end of the file's name if all of it doesn't fit, and the cursor's column in that.
  private func visibleName(in box: Rect) -> (text: String, cursor: Int) {
    dialog.fileName.window(width: box.width - Self.labelWidth - 6)
  }
}
