import Engine
import Panels
import Sessions
import Stage
import TUI

/// The box in which a note is typed. It leaves the picture that the note is about in view.
struct NoteEditor: Dialog {
  private var field: TextField
  private let time: Instant
  /// Why the last key did nothing.
  private var problem: String = ""

  init(_ text: String, at time: Instant) {
    field = TextField(text)
    self.time = time
  }

  /// Returns typed text as a recording will have it.
  static func storable(_ text: String) -> String {
    func singleSpaced(_ text: String) -> String {
      text.split(whereSeparator: \.isWhitespace).joined(separator: " ")
    }
    // Storing it can drop a stray accent, and leave the space that was next to it.
    return singleSpaced(RecordingText.storable(singleSpaced(text)))
  }

  private var length: Int { Self.storable(field.text).count }

  var style: DialogStyle { .floating }
  var statusText: StatusText? { nil }
  var typedText: String? { field.text }

  func footer(in context: some DialogContext) -> [KeyHint] {
    [("enter", "save (empty deletes)"), ("esc", "cancel")]
  }

  mutating func handle(_ key: Key, in context: some DialogContext) -> [DialogIntent] {
    let before = field
    problem = ""
    switch key {
    case .escape: return [.close]
    case .mouse: break
    case .enter where length > RunNote.maxLength: problem = "That's too long. Shorten it to save it."
    case .enter: return [.close, .run(NoteCommand(words: field.text, isFromEditor: true))]
    case .paste(let text): field.handle(.paste(Self.storable(text)))
    default:
      field.handle(key)
      if field == before { problem = "Type the note, and press Enter to save it." }
    }
    return []
  }

  /// Draws the box just above the footer.
  func draw(on canvas: inout Canvas, in _: Rect, _ context: some DialogContext, theme: Theme) {
    let area: Rect = Prompt.area(in: canvas.size)
    let (rows, cursor) = rows(width: max(2, area.width - 4))
    let box = area.split(bottom: max(2, rows.count) + 2).1
    canvas.fill(box)
    canvas.removeButtons(in: area)
    var frame = theme.dialogFrame(
      "Note at \(timestampText(time)) s", note: problem, rightNote: "\(length)/\(RunNote.maxLength)")
    if length > RunNote.maxLength { frame.noteStyle = theme.style(.bad) }
    let inside = frame.draw(on: &canvas, in: box, glyphs: theme.glyphs).inset(left: 1, right: 1)
    for (y, row) in zip(inside.y..<inside.maxY, rows) {
      canvas.write([Span(row)], at: Point(inside.x, y), width: inside.width)
    }
    let point = Point(inside.x + cursor.x, inside.y + cursor.y)
    canvas.withClip(to: inside) { $0.dim(in: Rect(cell: point), theme.style(.selection)) }
    canvas.moveCursor(to: point)
    theme.applyASCIIFallback(&canvas, in: box)
  }

  /// Breaks the text wherever a row is full, which keeps every character under the cursor that moves to it.
  private func rows(width: Int) -> (rows: [String], cursor: Point) {
    var rows = [""]
    var cursor = Point(0, 0)
    for (index, character) in (field.text + " ").enumerated() {
      let text = escapingControls(String(character))
      if rows[rows.count - 1].columns + text.columns > width { rows.append("") }
      if index == field.cursor { cursor = Point(rows[rows.count - 1].columns, rows.count - 1) }
      rows[rows.count - 1] += text
    }
    return (rows, cursor)
  }
}
