import Text

/// Word-wrapped text, with support for `**strong**`, `` `code` `` and `<kbd>key</kbd>` markup.
package struct TextFlow: Hashable, Sendable {
  /// The markup that applies to a span of text.
  package enum Emphasis: Hashable, Sendable { case none, strong, code, key }

  /// A span of text with a single emphasis.
  package struct Run: Hashable, Sendable {
    package var text: String
    package var emphasis: Emphasis

    package init(_ text: String, _ emphasis: Emphasis = .none) {
      self.text = text
      self.emphasis = emphasis
    }
  }

  /// One line of wrapped text.
  package struct Line: Hashable, Sendable {
    package var runs: [Run] = []
    package var text: String { runs.map(\.text).joined() }
    package var columns: Int { runs.reduce(0) { $0 + $1.text.columns } }

    /// Draws the line, and returns the column just past its end.
    @discardableResult
    package func draw(
      on canvas: inout Canvas, at point: Point, style: (Emphasis) -> Style
    ) -> Int {
      var x = point.x
      for run in runs {
        x = canvas.write(run.text, at: Point(x, point.y), style: style(run.emphasis))
      }
      return x
    }
  }

  package let lines: [Line]

  /// Wraps `text` to `width` columns, treating each of its lines as a paragraph.
  ///
  /// Continuation lines get a hanging indent, so they line up after any leading spaces and list marker, such
  /// as `-`, `*` or `1.`.
  package init(_ text: String, width: Int) {
    guard width > 0 else {
      lines = []
      return
    }
    // Fast path: most text is a few plain words that already fit.
    if TextFlow.isPlain(text), text.columns <= width {
      lines = [Line(runs: [Run(text)])]
      return
    }
    lines = text.split(separator: "\n", omittingEmptySubsequences: false).flatMap { paragraph in
      TextFlow.lines(of: String(paragraph), width: width)
    }
  }

  /// A scalar and its emphasis.
  private struct StyledScalar {
    var scalar: Unicode.Scalar
    var emphasis: Emphasis
  }

  private static func lines(of paragraph: String, width: Int) -> [Line] {
    if isPlain(paragraph), paragraph.columns <= width { return [Line(runs: [Run(paragraph)])] }
    let preferredIndent = hangingIndent(of: paragraph)
    let indent = preferredIndent < width ? preferredIndent : 0  // drop an indent that leaves no room for text
    var result: [Line] = []
    var currentLine: [StyledScalar] = []
    for (index, word) in splitIntoWords(parseMarkup(in: paragraph[...])).enumerated() {
      if index == 0, word.first?.scalar == " " {  // the paragraph's leading spaces
        currentLine = Array(word.prefix(width - 1))
        continue
      }
      var remainder = word[...]
      let needsSpace = currentLine.contains { $0.scalar != " " }
      if needsSpace, columns(of: currentLine) + 1 + columns(of: word) > width {
        result.append(makeLine(currentLine))
        currentLine = blanks(indent)
      } else if needsSpace {
        // A space inherits the emphasis that its neighbors share, except between two `<kbd>` keys.
        let nextEmphasis = remainder.first?.emphasis ?? .none
        let spaceEmphasis =
          currentLine.last?.emphasis == nextEmphasis && nextEmphasis != .key ? nextEmphasis : .none
        currentLine.append(StyledScalar(scalar: " ", emphasis: spaceEmphasis))
      }
      while true {  // break a word that's too long for one line
        let room = max(
          1, remainder.prefix(fitting: width - columns(of: currentLine), by: \.scalar.columns).count)
        guard room < remainder.count else { break }
        // A code span counts as one word, but it's better broken at one of its spaces.
        let space = remainder.prefix(room + 1).dropFirst().lastIndex { $0.scalar == " " }
        let prefixLength = space.map { $0 - remainder.startIndex } ?? room
        result.append(makeLine(currentLine + remainder.prefix(prefixLength)))
        remainder = remainder.dropFirst(space == nil ? prefixLength : prefixLength + 1)
        currentLine = blanks(indent)
      }
      currentLine += remainder
    }
    result.append(makeLine(currentLine))
    return result
  }

  /// Whether `text` is a single paragraph with no markup and no leading, trailing or repeated spaces.
  private static func isPlain(_ text: String) -> Bool {
    var previous = UInt8(ascii: " ")
    for byte in text.utf8 {
      switch byte {
      case UInt8(ascii: "*"), UInt8(ascii: "`"), UInt8(ascii: "<"), UInt8(ascii: "\n"): return false
      case UInt8(ascii: " ") where previous == byte: return false
      default: previous = byte
      }
    }
    return previous != UInt8(ascii: " ")
  }

  private static func columns(of scalars: [StyledScalar]) -> Int {
    scalars.reduce(0) { $0 + $1.scalar.columns }
  }

  private static func blanks(_ count: Int) -> [StyledScalar] {
    Array(repeating: StyledScalar(scalar: " ", emphasis: .none), count: count)
  }

  /// Groups consecutive scalars with the same emphasis into runs.
  private static func makeLine(_ scalars: [StyledScalar]) -> Line {
    var line = Line()
    for element in scalars {
      if line.runs.last?.emphasis == element.emphasis {
        line.runs[line.runs.count - 1].text.unicodeScalars.append(element.scalar)
      } else {
        line.runs.append(Run(String(Character(element.scalar)), element.emphasis))
      }
    }
    return line
  }

  /// The column where a paragraph's text starts, after any leading spaces and list marker.
  private static func hangingIndent(of paragraph: String) -> Int {
    let scalars = Array(paragraph.unicodeScalars)
    let start = scalars.prefix { $0 == " " }.count
    var end = start
    if end < scalars.count, "-*".unicodeScalars.contains(scalars[end]) {
      end += 1
    } else {
      while end < scalars.count, ("0"..."9").contains(scalars[end]) { end += 1 }
      guard end > start, end < scalars.count, ".)".unicodeScalars.contains(scalars[end]) else { return start }
      end += 1
    }
    let isFollowedBySpace = scalars[end...].first == " "
    return isFollowedBySpace ? end + 1 : start
  }

  /// Strips the markup, and returns each remaining scalar with its emphasis. An unclosed marker is literal
  /// text.
  private static func parseMarkup(in text: Substring, within outer: Emphasis = .none) -> [StyledScalar] {
    InlineMarkup(text, as: .screen).flatMap { span -> [StyledScalar] in
      if span.kind == .bold { return parseMarkup(in: span.text, within: .strong) }
      let emphasis: Emphasis =
        if span.kind == .key { .key } else if span.kind == .code { .code } else { outer }
      return span.text.unicodeScalars.map { StyledScalar(scalar: $0, emphasis: emphasis) }
    }
  }

  /// Splits at spaces, except inside code spans. Any leading spaces are returned as the first element.
  private static func splitIntoWords(_ scalars: [StyledScalar]) -> [[StyledScalar]] {
    let indent = scalars.prefix { $0.scalar == " " }
    var result = indent.isEmpty ? [] : [Array(indent)]
    var word: [StyledScalar] = []
    for element in scalars.dropFirst(indent.count) {
      if element.scalar == " ", element.emphasis != .code {
        if !word.isEmpty { result.append(word) }
        word = []
      } else {
        word.append(element)
      }
    }
    if !word.isEmpty { result.append(word) }
    return attachingUnits(result)
  }

  /// Joins each number with its unit, as in `300 ms`, so that a line break can't separate them.
  private static func attachingUnits(_ words: [[StyledScalar]]) -> [[StyledScalar]] {
    var result: [[StyledScalar]] = []
    for word in words {
      guard let last = result.last?.last, ("0"..."9").contains(last.scalar), isUnit(word) else {
        result.append(word)
        continue
      }
      let spaceEmphasis = last.emphasis == word.first?.emphasis ? last.emphasis : .none
      result[result.count - 1] += [StyledScalar(scalar: " ", emphasis: spaceEmphasis)] + word
    }
    return result
  }

  private static func isUnit(_ word: [StyledScalar]) -> Bool {
    var text = String.UnicodeScalarView(word.map(\.scalar))
    while let last = text.last, ".,;:?!)".unicodeScalars.contains(last) { text.removeLast() }
    return ["s", "ms", "us", "min", "h"].contains(String(text))
  }
}
