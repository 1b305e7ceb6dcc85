/// One character cell: a scalar that is one column wide, and its style.
package struct Cell: Hashable, Sendable {
  /// The whole cell in one machine word, so that it is fast to compare and copy. From the lowest bit on: the
  /// scalar (32 bits), the foreground plus 1 (12), the background plus 1 (12), and the attributes (8).
  package private(set) var bits: UInt64

  package init(_ scalar: Unicode.Scalar, _ style: Style = .plain) {
    bits = UInt64(scalar.value) | Self.bits(of: style)
  }
  package var scalar: Unicode.Scalar {
    get { Unicode.Scalar(UInt32(truncatingIfNeeded: bits)) ?? "?" }
    set { bits = bits & ~0xFFFF_FFFF | UInt64(newValue.value) }
  }
  package var style: Style {
    get {
      Style(
        foreground: Int16(truncatingIfNeeded: bits >> 32 & 0xFFF) - 1,
        background: Int16(truncatingIfNeeded: bits >> 44 & 0xFFF) - 1,
        attributes: Style.Attributes(rawValue: UInt32(truncatingIfNeeded: bits >> 56)))
    }
    set { bits = bits & 0xFFFF_FFFF | Self.bits(of: newValue) }
  }
  private static func bits(of style: Style) -> UInt64 {
    let front = style.foreground + 1
    let back = style.background + 1
    return (UInt64(truncatingIfNeeded: front) & 0xFFF) << 32
      | (UInt64(truncatingIfNeeded: back) & 0xFFF) << 44
      | (UInt64(style.attributes.rawValue) & 0xFF) << 56
  }
  /// The replacement for a cell whose scalar is not one column wide.
  fileprivate var refused: Cell { Cell("?", style) }
  package static let blank = Cell(" ")
}

/// A cell with its position. If `isUnder` is set, it is drawn only where the canvas is blank.
package struct PlacedCell: Sendable {
  package let place: Point
  package let cell: Cell
  package let isUnder: Bool
  package init(_ cell: Cell, at place: Point, isUnder: Bool) {
    self.cell = cell
    self.place = place
    self.isUnder = isUnder
  }
}

/// A set of canvas rows in 256 bits. Rows that are 256 apart share a bit. So `contains` may be true for a row
/// that was never inserted, but it is never false for one that was.
package struct RowSet: Sendable {
  private var bits: SIMD4<UInt64>
  package static let none = RowSet(bits: .init(repeating: 0))
  package static let all = RowSet(bits: .init(repeating: .max))
  package func contains(_ row: Int) -> Bool { bits[row >> 6 & 3] &>> UInt64(row & 63) & 1 == 1 }
  package mutating func insert(_ row: Int) { bits[row >> 6 & 3] |= 1 &<< UInt64(row & 63) }
  package mutating func formUnion(_ other: RowSet) { bits |= other.bits }
}

/// The grid of cells on which everything is drawn. Drawing outside of it, or outside of `clip`,
/// has no effect.
///
/// A canvas never has a control character, or any other scalar that is not one column wide. It shows `?`
/// instead. So no text can send a command to the terminal, wherever the text comes from.
package struct Canvas: Equatable, Sendable {
  package let size: Size
  package private(set) var cells: [Cell]
  /// The area that drawing can change. At first it is the whole canvas.
  package var clip: Rect { didSet { open = clip.intersection(Rect(size)) } }
  /// The part of `clip` that lies on the canvas.
  private var open: Rect
  /// The position of the terminal's cursor: at the selected item, or in the prompt. Magnifiers and screen
  /// readers follow it.
  package var cursor: Point?
  /// The rows that were drawn on since the caller last emptied this set. A new canvas has all rows in it.
  package var dirtyRows = RowSet.all

  package init(_ size: Size) {
    self.size = size
    cells = Array(repeating: .blank, count: size.width * size.height)
    clip = Rect(size)
    open = clip
  }
  package static func == (a: Canvas, b: Canvas) -> Bool {
    a.size == b.size && a.clip == b.clip && a.cursor == b.cursor && a.cells == b.cells
  }
  package subscript(point: Point) -> Cell {
    get { Rect(size).contains(point) ? cells[point.y * size.width + point.x] : .blank }
    set {
      guard open.contains(point) else { return }
      dirtyRows.insert(point.y)
      cells[point.y * size.width + point.x] = newValue.scalar.isOneColumn ? newValue : newValue.refused
    }
  }
  /// Writes `text` from `point` to the right, one cell for each scalar. Returns the column after it.
  @discardableResult
  package mutating func write(_ text: String, at point: Point, style: Style = .plain) -> Int {
    let open = open
    let blank = Cell(" ", style)
    var x = point.x
    guard point.y >= open.y, point.y < open.maxY else { return x + text.columns }
    dirtyRows.insert(point.y)
    let start = point.y * size.width
    // Most texts are ASCII, which needs no decoding.
    let count = text.utf8.withContiguousStorageIfAvailable { bytes -> Int? in
      for byte in bytes where byte >= 0x80 { return nil }
      let first = max(0, open.x - x)
      let end = min(bytes.count, open.maxX - x)
      guard first < end else { return bytes.count }
      cells.withUnsafeMutableBufferPointer { cells in
        for index in first..<end {
          var cell = blank
          cell.scalar = (0x20...0x7E).contains(bytes[index]) ? Unicode.Scalar(bytes[index]) : "?"
          cells[start + x + index] = cell
        }
      }
      return bytes.count
    }
    if case .some(.some(let count)) = count { return x + count }
    for scalar in text.unicodeScalars {
      if x >= open.x, x < open.maxX {
        var cell = blank
        cell.scalar = scalar.isOneColumn ? scalar : "?"
        cells[start + x] = cell
      }
      x += 1
    }
    return x
  }
  package mutating func fill(_ rect: Rect, with cell: Cell = .blank) {
    let rect = rect.intersection(open)
    let cell = cell.scalar.isOneColumn ? cell : cell.refused
    guard rect.width > 0 else { return }
    let width = size.width
    for y in rect.y..<rect.maxY { dirtyRows.insert(y) }
    cells.withUnsafeMutableBufferPointer { cells in
      for y in rect.y..<rect.maxY {
        cells[y * width + rect.x..<y * width + rect.maxX].update(repeating: cell)
      }
    }
  }
  /// Copies a rectangle into a new canvas. Cells that lie outside of this canvas are blank.
  package func part(_ rect: Rect) -> Canvas {
    var part = Canvas(Size(rect.width, rect.height))
    let inside = rect.intersection(Rect(size))
    for y in inside.y..<inside.maxY {
      let from = y * size.width + inside.x
      let to = (y - rect.y) * rect.width + inside.x - rect.x
      part.cells.replaceSubrange(to..<to + inside.width, with: cells[from..<from + inside.width])
    }
    return part
  }
  /// Copies another canvas into this one, with its top left corner at `origin`. Cells outside of
  /// `clip` are skipped.
  ///
  /// - Parameter rows: the rows of this canvas that may change.
  package mutating func put(_ other: Canvas, at origin: Point, rows: RowSet = .all) {
    let place = Rect(x: origin.x, y: origin.y, width: other.size.width, height: other.size.height)
    let inside = place.intersection(open)
    for y in inside.y..<inside.maxY where rows.contains(y) {
      dirtyRows.insert(y)
      let from = (y - origin.y) * other.size.width + inside.x - origin.x
      let to = y * size.width + inside.x
      cells.replaceSubrange(to..<to + inside.width, with: other.cells[from..<from + inside.width])
    }
  }
  /// Draws cells at their positions. Those with `isUnder` are drawn only where the canvas is blank.
  package mutating func put(_ placed: [PlacedCell]) {
    let open = open
    let width = size.width
    var dirtyRows = dirtyRows
    cells.withUnsafeMutableBufferPointer { cells in
      for index in placed.indices where open.contains(placed[index].place) {
        let place = placed[index].place
        let start = place.y * width
        if placed[index].isUnder, cells[start + place.x].scalar != " " { continue }
        cells[start + place.x] = placed[index].cell
        dirtyRows.insert(place.y)
      }
    }
    self.dirtyRows = dirtyRows
  }
  /// Draws with `clip` reduced to its intersection with `rect`.
  package mutating func clipped(to rect: Rect, _ draw: (inout Canvas) -> Void) {
    let before = clip
    clip = clip.intersection(rect)
    draw(&self)
    clip = before
  }
  package var rows: [String] {
    (0..<size.height).map { y in
      String(String.UnicodeScalarView(cells[y * size.width..<(y + 1) * size.width].map(\.scalar)))
    }
  }
}
