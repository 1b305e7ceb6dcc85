import Engine
import Sessions
import Stage
import TUI

/// Draws the details of the selected node, message or link as a scrollable list.
package struct InspectorPane: Pane {
  package var scene: Scene
  package var selection: Selection?
  package var theme: Theme
  package var isFocused: Bool
  /// Details of the selected node that `scene` doesn't have, such as its disk.
  var details: InspectorDetails
  /// False if the node has a Lamport clock among its own fields.
  var showsLamportClock = true
  /// The cursor's position, counting only selectable rows.
  package var cursor: Int

  package init(
    _ scene: Scene, selection: Selection?, theme: Theme, isFocused: Bool = false,
    cursor: Int = 0
  ) {
    self.scene = scene
    self.selection = selection
    self.theme = theme
    self.isFocused = isFocused
    self.cursor = cursor
    details = InspectorDetails()
  }

  /// A run of styled text that starts at a column.
  private struct Segment {
    var column: Int
    var text: String
    var style: Style
  }

  /// One line on screen, with the index of the row it came from. A row can wrap onto several lines.
  private struct Line {
    var row: Int
    var segments: [Segment]
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    canvas.withClip(to: rect) { canvas in
      let content = content(maxRows: isFocused ? .max : rect.height)
      let inside = theme.frame(content.title, right: content.badge, isFocused: isFocused).draw(
        on: &canvas, in: rect, glyphs: theme.glyphs)
      if isFocused { KeyCaps.draw([("up down", "scroll")], on: &canvas, atBottomOf: rect, theme: theme) }
      let selectedRow = isFocused ? row(at: cursor, of: content.rows) : nil
      // Without focus the list can't scroll, so lay out only what's visible.
      let lines = layOut(
        content.rows, width: inside.width - 2, maxLines: isFocused ? .max : inside.height + 1)
      let firstLine = scrollOffset(lines, selectedRow: selectedRow, height: inside.height)
      for (y, line) in lines.dropFirst(firstLine).prefix(inside.height).enumerated() {
        draw(
          line, on: &canvas, at: Point(inside.x, inside.y + y), width: inside.width - 2,
          isSelected: line.row == selectedRow)
      }
      drawScrollIndicators(
        on: &canvas, in: rect, inside, hasAbove: firstLine > 0,
        hasBelow: lines.count > firstLine + inside.height)
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  private func draw(
    _ line: Line, on canvas: inout Canvas, at point: Point, width: Int, isSelected: Bool
  ) {
    if isSelected {
      canvas.write(
        String(repeating: " ", count: max(0, width)), at: Point(point.x + 1, point.y),
        style: theme.style(.selection))
    }
    for segment in line.segments {
      let style = isSelected ? theme.style(.selection) : segment.style
      canvas.write(segment.text, at: Point(point.x + 1 + segment.column, point.y), style: style)
    }
    guard isSelected else { return }
    canvas[point] = Cell(theme.glyph(.selection), theme.style(.selection))
    canvas.moveCursor(to: point)
  }

  /// Draws arrows on the border if there's more content above or below.
  private func drawScrollIndicators(
    on canvas: inout Canvas, in rect: Rect, _ inside: Rect, hasAbove: Bool, hasBelow: Bool
  ) {
    guard inside.height > 1 else { return }
    if hasAbove { canvas[Point(rect.maxX - 1, inside.y)] = Cell("▲", theme.style(.accent)) }
    if hasBelow { canvas[Point(rect.maxX - 1, inside.maxY - 1)] = Cell("▼", theme.style(.accent)) }
  }

  /// Returns the first visible line, scrolled to show the selected row and, if possible, the line after it.
  private func scrollOffset(_ lines: [Line], selectedRow: Int?, height: Int) -> Int {
    guard let selectedRow, let first = lines.firstIndex(where: { $0.row == selectedRow }),
      let last = lines.lastIndex(where: { $0.row == selectedRow })
    else { return 0 }
    let maxOffset = max(0, lines.count - height)
    return min(maxOffset, max(0, min(first, max(0, last + 2 - height))))
  }

  /// Wraps rows into lines, stopping after the row that reaches `maxLines`.
  private func layOut(_ rows: [InspectorRow], width: Int, maxLines: Int = .max) -> [Line] {
    var lines: [Line] = []
    for index in rows.indices where lines.count < maxLines {
      lines += layOut(rows[index], at: index, width: width)
    }
    return lines
  }

  private func layOut(_ row: InspectorRow, at index: Int, width: Int) -> [Line] {
    let width = max(0, width)
    let indent = min(12, width / 3)
    let muted = theme.style(.muted)
    func flow(_ text: String, from column: Int, _ style: Style) -> [Segment] {
      TextFlow(text, width: max(1, width - column)).lines.map {
        Segment(column: column, text: $0.text.truncated(to: max(1, width - column)), style: style)
      }
    }
    switch row.body {
    case .blank: return [Line(row: index, segments: [])]
    case .heading(let text):
      let segment = Segment(column: 0, text: text.truncated(to: width), style: theme.style(.accent))
      return [Line(row: index, segments: [segment])]
    case .item(let text):
      // Wrapping collapses the padding between columns, so only wrap if the text doesn't fit.
      guard text.columns + 2 > width else {
        return [Line(row: index, segments: [Segment(column: 2, text: text, style: .plain)])]
      }
      return flow(text, from: 2, .plain).map { Line(row: index, segments: [$0]) }
    case .paragraph(let text, let style):
      return flow(text, from: 0, style).map { Line(row: index, segments: [$0]) }
    case .pair(let name, let value, let style):
      // A long name pushes its value to the right, or else onto the next line.
      let column = name.columns + value.columns < width ? max(indent, name.columns) : indent
      var lines = flow(value, from: column + 1, style).map { Line(row: index, segments: [$0]) }
      if lines.isEmpty || name.columns > column { lines.insert(Line(row: index, segments: []), at: 0) }
      lines[0].segments.insert(Segment(column: 0, text: name.truncated(to: width), style: muted), at: 0)
      return lines
    case .bar(let name, let fraction, let suffix):
      let indent = max(indent, min(name.columns, width - suffix.columns - 2))
      let length = max(0, width - indent - suffix.columns - 2)
      return [
        Line(
          row: index,
          segments: [
            Segment(column: 0, text: name.truncated(to: indent), style: muted),
            Segment(
              column: indent + 1, text: progressBar(fraction, width: length), style: theme.style(.waiting)),
            Segment(column: width - suffix.columns, text: suffix, style: .plain),
          ])
      ]
    }
  }

  // MARK: The cursor

  /// Returns the cursor position of the row that's drawn at a point.
  func cursorPosition(at point: Point, in rect: Rect) -> Int? {
    let inside = rect.inset(by: 1)
    let rows = content.rows
    let lines = layOut(rows, width: inside.width - 2)
    let selectedRow = isFocused ? row(at: cursor, of: rows) : nil
    let index = scrollOffset(lines, selectedRow: selectedRow, height: inside.height) + point.y - inside.y
    guard inside.contains(point), lines.indices.contains(index) else { return nil }
    return rows.indices.filter { rows[$0].isSelectable }.firstIndex(of: lines[index].row)
  }

  private func row(at cursor: Int, of rows: [InspectorRow]) -> Int? {
    let selectable = rows.indices.filter { rows[$0].isSelectable }
    return selectable.isEmpty ? nil : selectable[min(max(0, cursor), selectable.count - 1)]
  }

  /// The number of selectable rows.
  var selectableCount: Int { content.rows.count(where: \.isSelectable) }

  /// The text of the row under the cursor.
  var selectedText: String? {
    let rows = content.rows
    return row(at: cursor, of: rows).flatMap { rows[$0].plainText }
  }

  // MARK: Content

  /// The content as lines of text, for plain mode.
  package var lines: [String] {
    let content = content
    let details = content.rows.compactMap { row -> String? in
      switch row.body {
      case .blank: nil
      case .heading(let text): "\(text):"
      case .item(let text): "- \(text)"
      default: row.plainText
      }
    }
    return [content.badge.isEmpty ? content.title : "\(content.title), \(content.badge)"] + details
  }

  private struct Content {
    var title: String
    var badge: String
    var rows: [InspectorRow]
  }

  private var content: Content { content(maxRows: .max) }

  /// - Parameter maxRows: The number of rows that the caller needs. The result may have more.
  private func content(maxRows: Int) -> Content {
    let viewer = scene.audience.node
    switch selection {
    case .node(let id):
      guard let node = scene.node(id) else { break }
      if let viewer, viewer != id {
        return Content(title: node.name, badge: "?", rows: placeholderRows(viewer))
      }
      return Content(title: node.name, badge: badge(node), rows: rows(node, maxRows: maxRows))
    case .message(let name):
      if let viewer { return Content(title: "Message", badge: "?", rows: placeholderRows(viewer)) }
      if let message = scene.inFlightMessages.first(where: { $0.name == name }) {
        return Content(
          title: scene.labels.applied(to: name).kindAndNumber, badge: state(message), rows: rows(message))
      }
    case .link(let direction):
      if let viewer {
        return Content(title: route(direction), badge: "?", rows: placeholderRows(viewer))
      }
      return Content(title: route(direction), badge: "link", rows: rows(direction))
    case nil: break
    }
    let hint = "Nothing is selected. Press 1-9 for a node, or m for a message."
    return Content(title: "Inspector", badge: "", rows: [.init(.paragraph(hint, theme.style(.muted)))])
  }

  private func placeholderRows(_ viewer: NodeID) -> [InspectorRow] {
    let message = "\(scene.roster.name(viewer)) only knows what has reached it. Press v to leave its view."
    return [.init(.paragraph(message, theme.style(.muted)))]
  }

  private func badge(_ node: NodeSnapshot) -> String {
    switch node.condition {
    case .down: "DOWN"
    case .frozen: "FROZEN"
    case .up: node.inspection?.badge ?? (node.isClient ? "client" : "")
    }
  }

  private func state(_ message: MessageSnapshot) -> String {
    if message.isHeld { return "held" }
    if message.isClogged { return "clogged" }
    return message.isAwaitingDelivery ? "ready" : "in flight"
  }
}
