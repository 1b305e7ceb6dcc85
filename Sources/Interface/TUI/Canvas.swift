/// One character on the screen: a Unicode scalar and its style.
package struct Cell: Hashable, Sendable {
  /// The cell packed into one word, so that comparing and copying are fast. Starting at the low bit: the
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
    let foreground = style.foreground + 1
    let background = style.background + 1
    return (UInt64(truncatingIfNeeded: foreground) & 0xFFF) << 32
      | (UInt64(truncatingIfNeeded: background) & 0xFFF) << 44
      | (UInt64(style.attributes.rawValue) & 0xFF) << 56
  }

  /// What's drawn in place of this cell if its scalar isn't one column wide.
  fileprivate var placeholder: Cell { Cell("?", style) }
  package static let blank = Cell(" ")
}

/// A cell and the point where it should be drawn.
package struct PlacedCell: Sendable {
  package let point: Point
  package let cell: Cell
  /// Whether to draw the cell only if the canvas is blank at that point.
  package let isUnderlay: Bool

  package init(_ cell: Cell, at point: Point, isUnderlay: Bool) {
    self.cell = cell
    self.point = point
    self.isUnderlay = isUnderlay
  }
}

/// An approximate set of row numbers, stored in 256 bits. Rows 256 apart share a bit, so `contains` can
/// return a false positive, but never a false negative.
package struct RowSet: Sendable {
  private var bits: SIMD4<UInt64>
  package static let none = RowSet(bits: .init(repeating: 0))
  package static let all = RowSet(bits: .init(repeating: .max))

  package func contains(_ row: Int) -> Bool { bits[row >> 6 & 3] &>> UInt64(row & 63) & 1 == 1 }
  package mutating func insert(_ row: Int) { bits[row >> 6 & 3] |= 1 &<< UInt64(row & 63) }
  package mutating func formUnion(_ other: RowSet) { bits |= other.bits }
}

/// The grid of cells that everything is drawn on. Drawing outside the canvas or its `clip` has no effect.
///
/// A canvas replaces control characters, and any other scalar that isn't one column wide, with `?`. That way,
/// untrusted text can't send an escape sequence to the terminal.
package struct Canvas: Equatable, Sendable {
  package let size: Size
  /// The cells in row-major order.
  package private(set) var cells: [Cell]
  /// The area that drawing is restricted to. Initially the whole canvas.
  package var clip: Rect { didSet { effectiveClip = clip.intersection(Rect(size)) } }
  /// The part of `clip` that lies on the canvas.
  private var effectiveClip: Rect
  /// Where to put the terminal's cursor, such as on the selected item or in the prompt. Screen readers and
  /// magnifiers follow it.
  package var cursor: Point?
  /// The rows drawn on since the caller last cleared this set. In a new canvas, every row is dirty.
  package var dirtyRows = RowSet.all

  package init(_ size: Size) {
    self.size = size
    cells = Array(repeating: .blank, count: size.width * size.height)
    clip = Rect(size)
    effectiveClip = clip
  }

  /// Compares everything except `dirtyRows`.
  package static func == (lhs: Canvas, rhs: Canvas) -> Bool {
    lhs.size == rhs.size && lhs.clip == rhs.clip && lhs.cursor == rhs.cursor && lhs.cells == rhs.cells
  }

  /// The cell at `point`. Reading outside the canvas returns a blank.
  package subscript(point: Point) -> Cell {
    get { Rect(size).contains(point) ? cells[point.y * size.width + point.x] : .blank }
    set {
      guard effectiveClip.contains(point) else { return }
      dirtyRows.insert(point.y)
      cells[point.y * size.width + point.x] = newValue.scalar.isOneColumn ? newValue : newValue.placeholder
    }
  }

  /// Writes `text` starting at `point`, one scalar per cell, and returns the column just past its end.
  @discardableResult
  package mutating func write(_ text: String, at point: Point, style: Style = .plain) -> Int {
    let bounds = effectiveClip
    let blank = Cell(" ", style)
    var x = point.x
    guard point.y >= bounds.y, point.y < bounds.maxY else { return x + text.columns }
    dirtyRows.insert(point.y)
    let rowStart = point.y * size.width
    // Fast path: most text is ASCII, which needs no decoding.
    let asciiCount = text.utf8.withContiguousStorageIfAvailable { bytes -> Int? in
      for byte in bytes where byte >= 0x80 { return nil }
      let first = max(0, bounds.x - x)
      let end = min(bytes.count, bounds.maxX - x)
      guard first < end else { return bytes.count }
      cells.withUnsafeMutableBufferPointer { cells in
        for index in first..<end {
          var cell = blank
          cell.scalar = (0x20...0x7E).contains(bytes[index]) ? Unicode.Scalar(bytes[index]) : "?"
          cells[rowStart + x + index] = cell
        }
      }
      return bytes.count
    }
    if case .some(.some(let count)) = asciiCount { return x + count }
    for scalar in text.unicodeScalars {
      if x >= bounds.x, x < bounds.maxX {
        var cell = blank
        cell.scalar = scalar.isOneColumn ? scalar : "?"
        cells[rowStart + x] = cell
      }
      x += 1
    }
    return x
  }

  package mutating func fill(_ rect: Rect, with cell: Cell = .blank) {
    let rect = rect.intersection(effectiveClip)
    let cell = cell.scalar.isOneColumn ? cell : cell.placeholder
    guard rect.width > 0 else { return }
    let width = size.width
    for y in rect.y..<rect.maxY { dirtyRows.insert(y) }
    cells.withUnsafeMutableBufferPointer { cells in
      for y in rect.y..<rect.maxY {
        cells[y * width + rect.x..<y * width + rect.maxX].update(repeating: cell)
      }
    }
  }

  /// Returns a copy of `rect` as a new canvas. Any part outside this canvas is blank.
  package func cropped(to rect: Rect) -> Canvas {
    var result = Canvas(Size(rect.width, rect.height))
    let overlap = rect.intersection(Rect(size))
    for y in overlap.y..<overlap.maxY {
      let source = y * size.width + overlap.x
      let destination = (y - rect.y) * rect.width + overlap.x - rect.x
      result.cells.replaceSubrange(
        destination..<destination + overlap.width, with: cells[source..<source + overlap.width])
    }
    return result
  }

  /// Copies `other` onto this canvas with its top left corner at `origin`, respecting `clip`.
  ///
  /// - Parameter rows: The rows of this canvas to update. All others are skipped.
  package mutating func put(_ other: Canvas, at origin: Point, rows: RowSet = .all) {
    let target = Rect(x: origin.x, y: origin.y, width: other.size.width, height: other.size.height)
    let overlap = target.intersection(effectiveClip)
    for y in overlap.y..<overlap.maxY where rows.contains(y) {
      dirtyRows.insert(y)
      let source = (y - origin.y) * other.size.width + overlap.x - origin.x
      let destination = y * size.width + overlap.x
      cells.replaceSubrange(
        destination..<destination + overlap.width, with: other.cells[source..<source + overlap.width])
    }
  }

  /// Draws each cell at its point. Unlike the other drawing methods, this doesn't replace unsafe scalars, so
  /// don't pass it untrusted text.
  package mutating func put(_ placedCells: [PlacedCell]) {
    let bounds = effectiveClip
    let width = size.width
    var dirtyRows = dirtyRows
    cells.withUnsafeMutableBufferPointer { cells in
      for index in placedCells.indices where bounds.contains(placedCells[index].point) {
        let point = placedCells[index].point
        let rowStart = point.y * width
        if placedCells[index].isUnderlay, cells[rowStart + point.x].scalar != " " { continue }
        cells[rowStart + point.x] = placedCells[index].cell
        dirtyRows.insert(point.y)
      }
    }
    self.dirtyRows = dirtyRows
  }

  /// Calls `draw` with `clip` temporarily narrowed to `rect`.
  package mutating func withClip(to rect: Rect, _ draw: (inout Canvas) -> Void) {
    let previousClip = clip
    clip = clip.intersection(rect)
    draw(&self)
    clip = previousClip
  }

  /// The text of each row, without styles.
  package var rows: [String] {
    (0..<size.height).map { y in
      String(String.UnicodeScalarView(cells[y * size.width..<(y + 1) * size.width].map(\.scalar)))
    }
  }
}
