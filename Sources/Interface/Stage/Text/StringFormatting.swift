import TUI

extension String {
  /// Breaks the string into lines with `wrap`, but never between a figure and its unit.
  package func keepingUnits(_ wrap: (String) -> [String]) -> [String] {
    let units: Set<Substring> = ["s", "ms", "µs", "min", "h", "KB", "MB", "GB", "TB"]
    let glue: Character = "\u{A0}"
    var text: String = ""
    for (index, word) in split(separator: " ", omittingEmptySubsequences: false).enumerated() {
      let isUnit: Bool = text.last?.isNumber == true && units.contains(word.prefix(while: \.isLetter))
      if index > 0 { text.append(isUnit ? glue : " ") }
      text += word
    }
    return text == self ? wrap(self) : wrap(text).map { String($0.map { $0 == glue ? " " : $0 }) }
  }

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
