import Engine

/// A document's lines without their `<!-- comments -->`. Every line keeps its number.
package struct UncommentedLines {
  package private(set) var lines: [String]
  /// The number of the line that starts a comment that never ends.
  package private(set) var unclosedLine: Int?

  package init(_ written: [String]) {
    lines = written
    let mayHaveComment = { (line: String) in line.utf8.contains(UInt8(ascii: "<")) && line.contains("<!--") }
    guard written.contains(where: mayHaveComment) else { return }
    /// Returns, for each line, whether a later one closes a comment before the block ends.
    func closings(until isEnd: (String) -> Bool) -> [Bool] {
      var closes: [Bool] = Array(repeating: false, count: written.count)
      for index in written.indices.dropFirst().reversed() where !isEnd(written[index]) {
        closes[index - 1] = closes[index] || written[index].contains("-->")
      }
      return closes
    }
    let closesInParagraph: [Bool] = closings { $0.trimmed.isEmpty }
    let closesInFence: [Bool] = closings { $0.fenceMarker != nil }
    var fence: (marker: Substring, isCode: Bool)?
    for (index, line) in written.enumerated() {
      let marker = unclosedLine == nil ? line.fenceMarker : nil
      if let marker, let open = fence {
        if marker.starts(with: open.marker) { fence = nil }
      } else if let marker {
        fence = (marker, line.trimmed.dropFirst(marker.count).trimmed.spells("text"))
      }
      // The other fences aren't code, so a comment in a quiz is no more for the learner than one in prose.
      guard fence?.isCode != true, unclosedLine != nil || mayHaveComment(line) else { continue }
      let isInFence: Bool = fence != nil || marker != nil
      let (kept, unclosed) = uncommented(line, number: index + 1, isInFence: isInFence)
      lines[index] = kept
      // As in Markdown, a mark in the middle of a line is just text unless its block closes it, or
      // the line starts with a comment, which makes all of it HTML.
      let isClosed: Bool = isInFence ? closesInFence[index] : closesInParagraph[index]
      if unclosedLine == index + 1, !isClosed, !kept.trimmed.isEmpty, !line.trimmed.hasPrefix("<!--") {
        lines[index] = kept + unclosed
        unclosedLine = nil
      }
    }
  }

  /// Returns what isn't in a comment, and the rest of the line from where its last comment starts.
  private mutating func uncommented(_ line: String, number: Int, isInFence: Bool) -> (String, Substring) {
    var kept = ""
    var lastComment: Substring = ""
    var rest = line[...]
    while let character = rest.first {
      if unclosedLine != nil {
        guard let end = rest.firstRange(of: "-->") else { break }
        rest = rest[end.upperBound...]
        unclosedLine = nil
        if kept.last?.isBlank == true, rest.first?.isLetter != true { kept.removeLast() }
      } else if rest.hasPrefix("<!--") {
        lastComment = rest
        rest = rest.dropFirst("<!".count)
        unclosedLine = number
      } else {
        // Code and strings are literal. A mark that follows a word ends a span that was wrapped.
        let isMark: Bool = character == "`" || isInFence && character == "\""
        let opens: Bool = isMark && kept.last.map { $0.isBlank || "([=,*".contains($0) } != false
        let partner: String.Index? = opens ? rest.dropFirst().firstIndex(of: character) : nil
        if opens, partner == nil, character == "`" { return (kept + rest, lastComment) }
        let end: String.Index = rest.index(after: partner ?? rest.startIndex)
        kept += rest[..<end]
        rest = rest[end...]
      }
    }
    return (kept, lastComment)
  }
}

extension String {
  /// The backticks or tildes with which the line opens or closes a fence, if it does.
  var fenceMarker: Substring? {
    let first = utf8.first { $0 != UInt8(ascii: " ") && $0 != UInt8(ascii: "\t") }
    guard let first, first == UInt8(ascii: "`") || first == UInt8(ascii: "~") || first >= 0x80 else {
      return nil
    }
    let text = drop(while: \.isBlank)
    let marker = text.prefix { $0 == text.first && ($0 == "`" || $0 == "~") }
    return marker.count >= 3 ? marker : nil
  }
}
