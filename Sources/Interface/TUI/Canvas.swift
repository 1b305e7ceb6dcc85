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
package struct Canvas: Equatable, Sendable {
  /// An area in which a click presses a key.
  package struct Button: Equatable, Sendable {
    package let key: Key
    package let rect: Rect
  }

  package let size: Size
  /// The cells in row-major order, as they were drawn. To display them, use `visibleCells`.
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
  /// The keys that have been drawn, from back to front. Filling an area removes the ones in it.
  package private(set) var buttons: [Button] = []

  package init(_ size: Size) {
    self.size = size
    cells = Array(repeating: .blank, count: size.width * size.height)
    clip = Rect(size)
    effectiveClip = clip
  }

  /// Compares everything except `dirtyRows` and `buttons`.
  package static func == (lhs: Canvas, rhs: Canvas) -> Bool {
    lhs.size == rhs.size && lhs.clip == rhs.clip && lhs.cursor == rhs.cursor && lhs.cells == rhs.cells
  }

  /// The cell at `point`. Reading outside the canvas returns a blank.
  package subscript(point: Point) -> Cell {
    get { Rect(size).contains(point) ? cells[point.y * size.width + point.x] : .blank }
    set {
      guard effectiveClip.contains(point) else { return }
      dirtyRows.insert(point.y)
      cells[point.y * size.width + point.x] = newValue
    }
  }

  /// Writes `text` starting at `point`, and returns the column just past its end.
  @discardableResult
  package mutating func write(_ text: String, at point: Point, style: Style = .plain) -> Int {
    let bounds = effectiveClip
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
          cells[rowStart + x + index] = Cell(Unicode.Scalar(bytes[index]), style)
        }
      }
      return bytes.count
    }
    if case .some(.some(let count)) = asciiCount { return x + count }
    for cell in Cell.row(text, style) {
      if x >= bounds.x, x < bounds.maxX { cells[rowStart + x] = cell }
      x += 1
    }
    return x
  }

  package mutating func fill(_ rect: Rect, with cell: Cell = .blank) {
    let rect = rect.intersection(effectiveClip)
    guard rect.width > 0 else { return }
    removeButtons(in: rect)
    let width = size.width
    for y in rect.y..<rect.maxY { dirtyRows.insert(y) }
    cells.withUnsafeMutableBufferPointer { cells in
      for y in rect.y..<rect.maxY {
        cells[y * width + rect.x..<y * width + rect.maxX].update(repeating: cell)
      }
    }
  }

  /// Makes a click in the visible part of `rect` press a key.
  package mutating func addButton(_ key: Key, in rect: Rect) {
    let visible = rect.intersection(effectiveClip)
    if !visible.isEmpty { buttons.append(Button(key: key, rect: visible)) }
  }

  package mutating func removeButtons(in rect: Rect) {
    buttons.removeAll { !$0.rect.intersection(rect).isEmpty }
  }

  /// Returns the key that a click at `point` presses, if any.
  package func key(at point: Point) -> Key? { buttons.last { $0.rect.contains(point) }?.key }

  /// Returns the cells in `rect` as a new canvas. Any part outside this canvas is blank.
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

  /// Copies the cells of `other`, with its top left corner at `origin`, respecting `clip`.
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

  /// Calls `draw` with `clip` temporarily narrowed to `rect`.
  package mutating func withClip(to rect: Rect, _ draw: (inout Canvas) -> Void) {
    let previousClip = clip
    clip = clip.intersection(rect)
    draw(&self)
    clip = previousClip
  }

  /// Returns the first `width` cells of a row, or all of them, as they should be displayed. If half of a
  /// double-width character has been covered or cut off, the other half is blank.
  package func visibleCells(inRow y: Int, width: Int = .max) -> [Cell] {
    var row = Array(cells[y * size.width..<y * size.width + min(width, size.width)])
    var x = 0
    while x < row.count {
      let cell = row[x]
      if cell.columns == 2, x + 1 < row.count, row[x + 1].columns == 0, row[x + 1].scalar == cell.scalar {
        row[x + 1] = cell.continuation
      } else if cell.columns != 1 {
        row[x].scalar = " "
      }
      x += row[x].columns
    }
    return row
  }

  /// The text of each row, without styles.
  package var rows: [String] {
    (0..<size.height).map { y in visibleCells(inRow: y).reduce(into: "") { $0 += $1.text } }
  }
}
