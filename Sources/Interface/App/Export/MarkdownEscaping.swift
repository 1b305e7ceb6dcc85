import Sessions

extension String {
  /// The text with nothing left that Markdown would interpret. Use it for values, names and titles.
  var asLiteralMarkdown: String {
    // An underscore inside a word means nothing, and many names have one.
    let markup = #/[A-Za-z0-9]+(?:_[A-Za-z0-9]+)+|[<\[\\`*_~&$]/#.matchingSemantics(.unicodeScalar)
    let blockStart = #/^( *)([#>+-]|\d+[.)](?= |$))/#.matchingSemantics(.unicodeScalar)
    return escapingControls(self).escapingSingleScalars(matching: markup).withoutAutomaticLinks
      .replacing(blockStart) { "\($0.1)\($0.2.dropLast())\\\($0.2.suffix(1))" }
      // A heading would lose these.
      .replacing(#/ (#+ *)$/#) { " \\\($0.1)" }
  }

  /// The text with its emphasis and code spans, but nothing that could become HTML, a link or an image. Use
  /// it for prose, which can come from someone else's recording.
  package var asSafeMarkdown: String {
    let markup = #/[<\[\\`]/#.matchingSemantics(.unicodeScalar)
    let pieces = #/(`[^`]+`(?!`))|[^`]+|`+/#.matchingSemantics(.unicodeScalar)
    return escapingControls(self).matches(of: pieces).map { piece in
      piece.1.map(String.init)
        ?? String(piece.0).escapingSingleScalars(matching: markup).withoutAutomaticLinks
    }.joined()
  }

  private func escapingSingleScalars(matching pattern: Regex<Substring>) -> String {
    var result = ""
    var rest = unicodeScalars.startIndex
    for match in matches(of: pattern) where match.0.unicodeScalars.count == 1 {
      result.unicodeScalars += unicodeScalars[rest..<match.range.lowerBound] + ["\\"]
      rest = match.range.lowerBound
    }
    return result + String(unicodeScalars[rest...])
  }

  /// GitHub turns a bare address into a link, which also swallows any backslash or backtick that follows.
  private var withoutAutomaticLinks: String {
    escapingSingleScalars(matching: #/:(?=\/\/)/#.matchingSemantics(.unicodeScalar))
      .replacing(#/(?i)(www)\./#.matchingSemantics(.unicodeScalar)) { "\($0.1)\\." }
      // It finds mail addresses only after the backslashes are gone, so those have to be split in two. The
      // comment must never start a block, or the rest of its line would be HTML.
      .replacing(#/([^\s>])@(?=[\w\\-]+\.\w)/#) { "\($0.1)<!---->@" }
  }
}
