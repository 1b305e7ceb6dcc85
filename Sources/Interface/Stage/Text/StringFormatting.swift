import TUI

extension String {
  /// Shortens the string to fit in `width` columns, including an ellipsis. Prefers to cut at a space outside
  /// brackets.
  package func truncatedAtWord(to width: Int) -> String {
    guard columns > width else { return self }
    var bracketDepth = 0
    var end: Index?
    var column = 0
    for index in indices {
      guard column + 2 <= width else { break }
      if self[index] == " ", bracketDepth == 0 { end = index }
      if "([".contains(self[index]) { bracketDepth += 1 }
      if ")]".contains(self[index]) { bracketDepth = max(0, bracketDepth - 1) }
      column += String(self[index]).columns
    }
    guard let end, end > startIndex else { return truncated(to: width) }
    let visiblePart = self[..<end]
    return visiblePart.hasSuffix(",") || visiblePart.hasSuffix(":")
      ? visiblePart.dropLast() + " …" : visiblePart + " …"
  }
}
