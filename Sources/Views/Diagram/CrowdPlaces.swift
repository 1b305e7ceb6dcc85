import TUI

/// The places of many nodes that are one small cell each: in a ring, whose middle is free for messages, or in
/// rows. Beside them is room for the card of the selected one.
struct CrowdPlaces {
  /// Those above the crowd come first.
  private(set) var cells: [Rect] = []
  /// Nil where the cells need all of the room.
  private(set) var card: Rect?

  /// - Parameters:
  ///   - above: how many others have a row of their own above these.
  ///   - name: the columns of the longest name.
  ///   - isRing: whether a ring is better than rows, where it has room.
  init(_ count: Int, above: Int = 0, name: Int, isRing: Bool, in rect: Rect) {
    guard rect.width > 0, rect.height > 0 else { return }
    // A blank, the sign, and the letter of a side; where that is too much, the sign alone.
    for width in [name + 3, name + 2] {
      for isRing in isRing ? [true, false] : [false] {
        // Rows need the room more than the card does.
        let widths = isRing ? [30, 26, 22, 19] : [22, 19]
        for columns in widths where rect.height >= 5 && rect.width >= 2 * columns {
          let (left, right) = rect.split(right: columns)
          let room = Rect(x: left.x, y: left.y, width: left.width - 2, height: left.height)
          let places =
            isRing ? Self.ring(count, width, room) : Self.rows(count, above, width, room)
          guard let cells = places else { continue }
          let height = min(rect.height, 8)
          self.cells = cells
          card = Rect(
            x: right.x, y: right.y + (rect.height - height) / 2, width: right.width, height: height)
          return
        }
      }
    }
    let all = [name + 3, name + 2, name + 1].lazy.compactMap { Self.rows(count, above, $0, rect) }.first
    if let all {
      cells = all
    } else {
      // What does not fit is left out.
      let width = max(1, name + 1)
      let perRow = max(1, (rect.width + 1) / (width + 1))
      cells = (0..<min(count + above, perRow * rect.height)).map { index in
        Rect(
          x: rect.x + index % perRow * (width + 1), y: rect.y + index / perRow,
          width: min(width, rect.width), height: 1)
      }
    }
  }

  /// Clockwise from the upper left corner; nil where the ring is too long for the room.
  private static func ring(_ count: Int, _ width: Int, _ room: Rect) -> [Rect]? {
    guard room.height >= 5, count >= 8 else { return nil }
    // A row is as high as two columns are wide, so that the cells are equally far from each other.
    let upright = Double(2 * room.height)
    let level = Double(room.width)
    var side = min(room.height - 2, Int((Double(count) * upright / (2 * (upright + level))).rounded()))
    func top() -> Int { (count - 2 * side + 1) / 2 }
    while top() * (width + 1) - 1 > room.width, side < room.height - 2 { side += 1 }
    let top = top()
    let bottom = count - 2 * side - top
    guard top * (width + 1) - 1 <= room.width, bottom >= 2 else { return nil }
    func column(_ index: Int, of count: Int) -> Int { room.x + (room.width - width) * index / (count - 1) }
    func row(_ index: Int) -> Int { room.y + (room.height - 1) * (index + 1) / (side + 1) }
    let places =
      (0..<top).map { Point(column($0, of: top), room.y) }
      + (0..<side).map { Point(room.maxX - width, row($0)) }
      + (0..<bottom).reversed().map { Point(column($0, of: bottom), room.maxY - 1) }
      + (0..<side).reversed().map { Point(room.x, row($0)) }
    return places.map { Rect(x: $0.x, y: $0.y, width: width, height: 1) }
  }

  /// One row for those above the crowd, and below it the crowd, with a free row between where there is one.
  private static func rows(_ count: Int, _ above: Int, _ width: Int, _ room: Rect) -> [Rect]? {
    if above == 0 { return rows(count, width, room) }
    let (top, below) = room.split(top: 1)
    guard let first = rows(above, width, top) else { return nil }
    let rest = rows(count, width, below.split(top: 1).1) ?? rows(count, width, below)
    return rest.map { first + $0 }
  }
  /// From left to right, with free rows between them where there are enough.
  private static func rows(_ count: Int, _ width: Int, _ room: Rect) -> [Rect]? {
    let most = (room.width + 1) / (width + 1)
    guard most > 0, count > 0, (count + most - 1) / most <= room.height else { return nil }
    let square = Int((Double(count) / 2).squareRoot().rounded())
    let rows = max((count + most - 1) / most, min((room.height + 1) / 2, square))
    let perRow = (count + rows - 1) / rows
    return (0..<count).map { index in
      let row = index / perRow
      let column = index % perRow
      return Rect(
        x: room.x + (perRow < 2 ? 0 : (room.width - width) * column / (perRow - 1)),
        y: room.y + (rows < 2 ? room.height / 2 : (room.height - 1) * row / (rows - 1)), width: width,
        height: 1)
    }
  }
}

extension Arrangement {
  /// The nearest one above or below another, for the keys; nil where none is.
  package func neighbour(of index: Int, isUp: Bool) -> Int? {
    guard let here = cards[index]?.centre else { return nil }
    let others = cards.filter { isUp ? $0.value.centre.y < here.y : $0.value.centre.y > here.y }
    return others.min { one, other in
      let a = one.value.centre.distance(to: here)
      let b = other.value.centre.distance(to: here)
      return (a, one.key) < (b, other.key)
    }?.key
  }
}
