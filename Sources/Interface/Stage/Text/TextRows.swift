import TUI

/// Styled text that's been wrapped to a fixed width, ready to be drawn at any scroll offset.
package struct TextRows {
  package struct Row: Equatable {
    package var spans: [Span]

    /// The background style for the full width of the row, or nil for none.
    package var fill: Style?

    /// Whether the terminal's cursor goes on this row.
    package var isSelected: Bool

    /// The key that a click on this row presses.
    package var key: Key?

    package init(spans: [Span], fill: Style? = nil, isSelected: Bool = false) {
      self.spans = spans
      self.fill = fill
      self.isSelected = isSelected
    }
  }

  package let width: Int
  private let theme: Theme
  package private(set) var rows: [Row]

  package init(_ rows: [Row] = [], width: Int, theme: Theme) {
    self.rows = rows
    self.width = max(1, width)
    self.theme = theme
  }

  /// Appends a blank row, unless it would be the first row or follow another blank one.
  package mutating func addBlankRow() {
    if let last = rows.last, !last.spans.isEmpty { rows.append(Row(spans: [])) }
  }

  /// Appends a single row without wrapping it.
  package mutating func addRow(_ spans: [Span]) { rows.append(Row(spans: spans)) }

  /// Wraps and appends text that may contain emphasis markup. `prefix` goes before the first line, and later
  /// lines get a hanging indent of the same width.
  package mutating func add(
    _ text: String, prefix: [Span] = [], style: Style = .plain, fill: Style? = nil, isSelected: Bool = false,
    key: Key? = nil
  ) {
    let indent = prefix.reduce(0) { $0 + $1.text.columns }
    for (index, line) in Self.flow(text, width: max(1, width - indent)).lines.enumerated() {
      let margin = index == 0 ? prefix : [Span(String(repeating: " ", count: indent), fill ?? .plain)]
      let body = line.runs.flatMap { run -> [Span] in
        guard run.emphasis == .key else { return [Span(run.text, theme.style(run.emphasis, on: style))] }
        return KeyCap(run.text.replacing(Self.keyPadding, with: "")).spans(theme: theme, isFilled: true)
      }
      rows.append(
        Row(spans: indent > 0 ? margin + body : body, fill: fill, isSelected: isSelected && index == 0))
      rows[rows.count - 1].key = key
    }
  }

  private struct FlowKey: Hashable {
    let text: String
    let width: Int
  }

  /// A lesson's page is wrapped many times for each frame and key, to see what fits.
  private static let flows = Memo<FlowKey, TextFlow>(capacity: 512)

  private static func flow(_ text: String, width: Int) -> TextFlow {
    flows.value(for: FlowKey(text: text, width: width)) { TextFlow(padKeys(in: text), width: width) }
  }

  /// A non-breaking space, which keeps a key cap in one piece while the text is wrapped.
  private static let keyPadding = "\u{A0}"

  private static func padKeys(in text: String) -> String {
    guard text.utf8.contains(UInt8(ascii: "<")) else { return text }
    return text.replacing("<kbd>", with: "<kbd>" + keyPadding).replacing(
      "</kbd>", with: keyPadding + "</kbd>")
  }

  /// Wraps and appends text whose first `labelWidth` characters are a label in a different style.
  package mutating func add(
    _ text: String, prefix: [Span] = [], style: Style = .plain, labelWidth: Int, labelStyle: Style
  ) {
    let firstRow = rows.count
    add(text, prefix: prefix, style: style)
    guard rows.indices.contains(firstRow) else { return }
    let index = prefix.count
    guard rows[firstRow].spans.indices.contains(index) else { return }
    let scalars = rows[firstRow].spans[index].text.unicodeScalars
    let parts = [
      Span(String(String.UnicodeScalarView(scalars.prefix(labelWidth))), labelStyle),
      Span(
        String(String.UnicodeScalarView(scalars.dropFirst(labelWidth))), rows[firstRow].spans[index].style),
    ]
    rows[firstRow].spans.replaceSubrange(index...index, with: parts)
  }

  /// Draws as many rows as fit, starting with the row at `offset`.
  package func draw(on canvas: inout Canvas, in rect: Rect, offset: Int = 0) {
    for (index, row) in rows.dropFirst(max(0, offset)).prefix(rect.height).enumerated() {
      let origin = Point(rect.x, rect.y + index)
      if let fill = row.fill {
        canvas.fill(Rect(x: rect.x, y: origin.y, width: rect.width, height: 1), with: Cell(" ", fill))
      }
      if let key = row.key {
        canvas.addButton(key, in: Rect(x: rect.x, y: origin.y, width: rect.width, height: 1))
      }
      canvas.write(row.spans, at: origin, width: rect.width)
      if row.isSelected { canvas.moveCursor(to: origin) }
    }
  }
}

extension Theme {
  /// Returns the style for emphasized text whose surroundings have the style `base`. In a selected row, code
  /// spans keep the base style so that they don't interrupt the highlight.
  func style(_ emphasis: TextFlow.Emphasis, on base: Style) -> Style {
    switch emphasis {
    case .none: base
    case .strong: base.adding(.bold)
    case .code: base.attributes.contains(.reverse) ? base : style(.focusedFrame)
    case .key: palette.keyCap
    }
  }

  /// Returns the border for a dialog, which always has focus.
  package func dialogFrame(_ title: String, right: String = "", note: String = "", rightNote: String = "")
    -> Frame
  {
    Frame(
      title, right: right, note: note, rightNote: rightNote, style: style(.frame),
      titleStyle: Style(attributes: .bold), noteStyle: style(.muted))
  }
}

extension Rect {
  /// Returns a rectangle of the given size, centered in this one and shrunk to fit.
  package func centered(_ size: Size) -> Rect {
    let width = min(size.width, self.width)
    let height = min(size.height, self.height)
    return Rect(
      x: x + (self.width - width) / 2, y: y + (self.height - height) / 2, width: width, height: height)
  }
}

/// Joins as many leading `texts` as fit in `width` columns, and drops the rest.
package func joinedToFit(_ texts: [String], by separator: String = " · ", width: Int) -> String {
  var result = ""
  for text in texts {
    let candidate = result.isEmpty ? text : result + separator + text
    if candidate.columns > width { break }
    result = candidate
  }
  return result
}

extension Canvas {
  /// Moves the terminal's cursor to a point, unless the point is clipped or off the canvas.
  package mutating func moveCursor(to point: Point) {
    if clip.contains(point), Rect(size).contains(point) { cursor = point }
  }
}
