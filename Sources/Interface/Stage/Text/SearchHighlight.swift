import TUI

extension Canvas {
  /// Shows every occurrence of `query` in reverse video, ignoring case.
  package mutating func highlight(_ query: String, in rect: Rect) {
    let pattern = Cell.row(query).map { $0.text.lowercased() }
    guard !pattern.isEmpty, pattern.count <= rect.width else { return }
    for y in rect.y..<rect.maxY {
      let row = (rect.x..<rect.maxX).map { self[Point($0, y)].text.lowercased() }
      for start in 0...(row.count - pattern.count) where Array(row[start..<start + pattern.count]) == pattern
      {
        for offset in 0..<pattern.count {
          let point = Point(rect.x + start + offset, y)
          self[point].style = self[point].style.adding(.reverse)
        }
      }
    }
  }
}
