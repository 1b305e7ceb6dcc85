import Figures
import TUI

/// Draws a packet as a box for each field, with the rows running through all of them.
struct PacketView {
  let packet: Packet

  /// The columns that are kept for the rows' titles on the left, and for their notes on the right.
  private static let titleWidth = 14
  private static let noteWidth = 11

  /// Returns the height with `pitch` rows for each of the packet's, including the bracket.
  func height(pitch: Int) -> Int { (packet.rows.count - 1) * pitch + 4 }

  /// The width with one column between cells.
  var minimumWidth: Int { width(gap: 1) }

  private func width(gap: Int) -> Int {
    packet.fields.reduce(Self.titleWidth + Self.noteWidth) { $0 + Self.width(of: $1, gap: gap) }
  }

  private static func width(of field: Packet.Field, gap: Int) -> Int {
    field.cellLabels.count * (field.cellWidth + gap) + gap + 2
  }

  /// Draws the packet in an area of at least `minimumWidth` columns and `height(pitch:)` rows.
  func draw(on board: inout Board, in rect: Rect, pitch: Int) {
    let gap = (1...4).last { width(gap: $0) <= rect.width * 3 / 4 } ?? 1
    let left = rect.x + (rect.width - width(gap: gap)) / 2 + Self.titleWidth
    var x = left
    var bracketed: [Rect] = []
    for (index, field) in packet.fields.enumerated() {
      let box = Rect(
        x: x, y: rect.y, width: Self.width(of: field, gap: gap), height: height(pitch: pitch) - 1)
      draw(fieldAt: index, on: &board, in: box, gap: gap, pitch: pitch)
      if field.isBracketed { bracketed.append(box) }
      x = box.maxX
    }
    for (index, row) in packet.rows.enumerated() {
      let y = rect.y + 1 + index * pitch
      board.draw(partOf: row.node) { board in
        board.label(row.title, at: [Spot(left - 2, y, .right, width: Self.titleWidth - 1)])
        if let note = row.note { board.label(note, at: [Spot(x + 1, y, width: rect.maxX - x - 1)]) }
      }
    }
    guard let first = bracketed.first, let last = bracketed.last else { return }
    let span = Rect(x: first.x, y: first.maxY, width: last.maxX - first.x, height: 1)
    let line = "╰" + String(repeating: "─", count: span.width - 2) + "╯"
    board.overwrite(line, board.theme.style(packet.bracket.state), at: span.origin, as: .border)
    board.label(packet.bracket.padded, at: [Spot(centeredOn: span, y: span.y, width: span.width - 2)])
    board.reserve(span)
  }

  private func draw(fieldAt index: Int, on board: inout Board, in box: Rect, gap: Int, pitch: Int) {
    let field = packet.fields[index]
    let theme = board.theme
    func center(ofCell cell: Int) -> Int {
      box.x + 1 + gap + cell * (field.cellWidth + gap) + field.cellWidth / 2
    }
    board.box(box, theme.style(.frame))
    board.label(field.title.padded, at: [Spot(centeredOn: box, y: box.y, width: box.width - 2)])
    for (cell, label) in field.cellLabels.enumerated() {
      board.label(Caption(label, state: .muted), at: [Spot(center(ofCell: cell), box.maxY - 1, .center)])
    }
    for (cell, command) in field.cellRequests.enumerated() {
      let x = center(ofCell: cell) - field.cellWidth / 2
      board.map.requests.append(
        (Rect(x: x, y: box.y + 1, width: field.cellWidth, height: box.height - 1), command))
    }
    for (rowIndex, row) in packet.rows.enumerated() where row.cells.indices.contains(index) {
      for (cell, caption) in row.cells[index].enumerated() {
        let isMarked = caption.state == .bad
        // The marks tell a changed cell apart without color.
        let text = isMarked ? caption.map { "[\($0)]" } : caption
        let spot = Spot(center(ofCell: cell), box.y + 1 + rowIndex * pitch, .center)
        board.draw(partOf: row.node) {
          _ = $0.label(text, at: [spot], style: isMarked ? theme.fill(.bad) : nil)
        }
      }
    }
    board.reserve(box)
  }
}
