/// A box around a panel or node, with words in its edges:
/// ```
/// ╭─ Cluster ───────── 4 in flight ─╮
/// │                                 │
/// ╰─ 1 2 3 answer ──────── H hint ──╯
/// ```
package struct Frame: Hashable, Sendable {
  package var kind: BorderKind
  /// The texts in the top edge: a name on the left, and a state on the right.
  package var title: String
  package var rightTitle: String
  /// The texts in the bottom edge: keys on the left, and a count on the right.
  package var note: String
  package var rightNote: String
  package var style: Style
  package var titleStyle: Style
  package var noteStyle: Style
  /// The style of the right title, if it differs from that of the left one.
  package var rightStyle: Style?
  /// Whether the inside is cleared before drawing.
  package var clears: Bool

  /// - Parameters:
  ///   - titleStyle: the style of both titles; nil for the style of the border.
  ///   - noteStyle: the style of both notes; nil for the style of the border.
  package init(
    _ title: String = "", right rightTitle: String = "", note: String = "", rightNote: String = "",
    kind: BorderKind = .rounded, style: Style = .plain, titleStyle: Style? = nil, noteStyle: Style? = nil,
    clears: Bool = true
  ) {
    self.title = title
    self.rightTitle = rightTitle
    self.note = note
    self.rightNote = rightNote
    self.kind = kind
    self.style = style
    self.clears = clears
    self.titleStyle = titleStyle ?? style
    self.noteStyle = noteStyle ?? style
  }

  /// Draws the box along the sides of `rect`, and returns the area inside it.
  @discardableResult
  package func draw(on canvas: inout Canvas, in rect: Rect, glyphs level: GlyphLevel) -> Rect {
    guard rect.width >= 2, rect.height >= 2 else { return Rect(x: rect.x, y: rect.y, width: 0, height: 0) }
    let border = Border(kind, level)
    let inside = rect.inset(by: 1)
    let right = rect.maxX - 1
    let bottom = rect.maxY - 1
    for y in [rect.y, bottom] {
      let edge = Rect(x: inside.x, y: y, width: inside.width, height: 1)
      canvas.fill(edge, with: Cell(border.horizontal, style))
    }
    for x in [rect.x, right] {
      let edge = Rect(x: x, y: inside.y, width: 1, height: inside.height)
      canvas.fill(edge, with: Cell(border.vertical, style))
    }
    canvas[Point(rect.x, rect.y)] = Cell(border.topLeft, style)
    canvas[Point(right, rect.y)] = Cell(border.topRight, style)
    canvas[Point(rect.x, bottom)] = Cell(border.bottomLeft, style)
    canvas[Point(right, bottom)] = Cell(border.bottomRight, style)
    if clears { canvas.fill(inside) }
    let ellipsis = Glyph.ellipsis.at(level)
    let edges = [rect.y, bottom].map { Rect(x: rect.x, y: $0, width: rect.width, height: 1) }
    words(title, rightTitle, in: edges[0], (titleStyle, rightStyle ?? titleStyle), ellipsis, &canvas)
    words(note, rightNote, in: edges[1], (noteStyle, noteStyle), ellipsis, &canvas)
    return inside
  }

  /// Writes ` left ` and ` right ` into an edge. At least one cell of border stays next to each corner and
  /// between the texts. If there is no room for both, only the left text is written, shortened if necessary.
  private func words(
    _ left: String, _ right: String, in edge: Rect, _ styles: (Style, Style), _ ellipsis: Unicode.Scalar,
    _ canvas: inout Canvas
  ) {
    let room = edge.width - 4  // a corner and one cell of border on each side
    guard room >= 3 else { return }
    let leftWidth = left.isEmpty ? 0 : left.columns + 2
    if !left.isEmpty {
      let shown = left.fitted(to: room - 2, ellipsis: ellipsis)
      write(shown, at: Point(edge.x + 2, edge.y), styles.0, &canvas)
    }
    let rightWidth = right.columns + 2
    guard !right.isEmpty, leftWidth + rightWidth + (left.isEmpty ? 0 : 1) <= room else { return }
    write(right, at: Point(edge.maxX - 2 - rightWidth, edge.y), styles.1, &canvas)
  }
  /// Writes a text with a space on each side.
  private func write(_ text: String, at point: Point, _ style: Style, _ canvas: inout Canvas) {
    canvas[point] = Cell(" ", style)
    let end = canvas.write(text, at: Point(point.x + 1, point.y), style: style)
    canvas[Point(end, point.y)] = Cell(" ", style)
  }
}
