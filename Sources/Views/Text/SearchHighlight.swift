import TUI

extension Canvas {
  /// Shows every occurrence of a text in reverse video, ignoring case.
  mutating func highlight(_ needle: String, in rect: Rect) {
    let wanted = Array(needle.lowercased().unicodeScalars)
    guard !wanted.isEmpty, wanted.count <= rect.width else { return }
    for y in rect.y..<rect.maxY {
      let row = (rect.x..<rect.maxX).map { x in
        String(Character(self[Point(x, y)].scalar)).lowercased().unicodeScalars.first ?? " "
      }
      for start in 0...(row.count - wanted.count) where Array(row[start..<start + wanted.count]) == wanted {
        for offset in 0..<wanted.count {
          let point = Point(rect.x + start + offset, y)
          self[point].style = self[point].style.adding(.reverse)
        }
      }
    }
  }
}
