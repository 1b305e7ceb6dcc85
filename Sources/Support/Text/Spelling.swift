// What people type or paste in place of the plain ASCII of our formats.

extension Character {
  /// Whether it's a tab or any kind of space, such as the no-break space that web pages have.
  public var isBlank: Bool {
    if self == " " || self == "\t" { return true }
    return utf8.count > 1 && isWhitespace && !isNewline
  }

  /// Whether it's a hyphen, a minus sign or any kind of dash.
  public var isDash: Bool { self == "-" || utf8.count > 1 && "‐‑‒–—―−﹣－".contains(self) }

  fileprivate var isDoubleQuote: Bool { self == "\"" || utf8.count > 1 && "“”„‟«»″＂".contains(self) }
  fileprivate var isSingleQuote: Bool { self == "'" || utf8.count > 1 && "‘’‚‛".contains(self) }

  /// Whether it's a quotation mark of any style.
  public var isQuote: Bool { isDoubleQuote || isSingleQuote }
}

extension String {
  /// Returns whether this is `word`, in any case of the ASCII letters.
  public func spells(_ word: String) -> Bool {
    func lowercase(_ byte: UInt8) -> UInt8 { byte &- UInt8(ascii: "A") < 26 ? byte | 0x20 : byte }
    return utf8.count == word.utf8.count && utf8.elementsEqual(word.utf8) { lowercase($0) == lowercase($1) }
  }
}

extension [String] {
  /// Returns the element that's equal to `word`, or else the only one that differs from it just by case.
  public func spelling(of word: String) -> String? {
    if contains(word) { return word }
    guard let match = first(where: word.spells), !contains(where: { $0 != match && word.spells($0) }) else {
      return nil
    }
    return match
  }
}

/// The two kinds of line, which differ in what can be next to a quoted string.
public enum LineSyntax: Sendable {
  /// Words between spaces, where `f('a')` is a single value.
  case words
  /// A condition or a list, where punctuation separates words too.
  case expression

  fileprivate func separates(_ character: Character?) -> Bool {
    guard let character else { return true }
    if self == .expression { return !character.isLetter && !character.isNumber && !character.isQuote }
    return character.isBlank || character == "|" || character == "#"
  }
}

/// Returns a line with straight double quotes around its strings, and plain spaces and dashes between them.
///
/// What's inside a string or a comment stays as it is. Single quotes count only around whole words, so
/// `o'clock` and `'tis` keep theirs.
public func plainSpelling(of line: String, as syntax: LineSyntax = .words) -> String {
  guard line.utf8.contains(where: { $0 >= 0x80 || $0 == UInt8(ascii: "'") }) else { return line }
  var result = ""
  var rest = line[...]
  // Searching again after a failure would take quadratic time.
  var mayHaveSingleQuotes = true
  while let character = rest.first {
    if character == "#", result.last?.isBlank != false { break }
    let opensString =
      character.isDoubleQuote
      || character.isSingleQuote && mayHaveSingleQuotes && syntax.separates(result.last)
    if opensString {
      if let end = closingQuote(in: rest, as: syntax) {
        let contents = rest[..<end].dropFirst()
        result += "\"\(character == "\"" ? String(contents) : escapingQuotes(in: contents))\""
        rest = rest[end...].dropFirst()
        continue
      }
      if character.isDoubleQuote { return result + "\"" + rest.dropFirst() }
      mayHaveSingleQuotes = false
    }
    result += plainSpelling(of: character, as: syntax)
    rest.removeFirst()
  }
  return result + rest
}

private func plainSpelling(of character: Character, as syntax: LineSyntax) -> String {
  if character.isASCII { return String(character) }
  if character.isBlank { return " " }
  if character.isDash { return "-" }
  return switch (character, syntax) {
  case ("→", .expression): "->"
  case ("≤", .expression): "<="
  case ("≥", .expression): ">="
  case ("≠", .expression): "!="
  default: String(character)
  }
}

/// Finds the end of the string that `text` starts with.
private func closingQuote(in text: Substring, as syntax: LineSyntax) -> String.Index? {
  var isEscaped = false
  let inside = text.indices.lazy.dropFirst()
  if text.first == "\"" {
    for index in inside {
      if text[index] == "\"", !isEscaped { return index }
      isEscaped = text[index] == "\\" && !isEscaped
    }
  }
  // Editors curl quotes either way, so only a mark's place shows whether it opens or closes. The last
  // closing one before the next string wins, which keeps the apostrophe in 'the nodes' logs'.
  let isSingle = text.first?.isSingleQuote == true
  var end: String.Index?
  var previous: Character = " "
  isEscaped = false
  for index in inside {
    let character = text[index]
    let next = text[index...].dropFirst().first
    if character == "#", previous.isBlank, end != nil || isSingle && next?.isBlank != false { break }
    if character.isQuote, !isEscaped {
      if end != nil, previous.isBlank || "([,=|<>".contains(previous) { break }
      if character.isSingleQuote == isSingle, syntax.separates(next) { end = index }
    }
    isEscaped = character == "\\" && !isEscaped
    previous = character
  }
  return end
}

/// Returns the inside of a string as it has to be written between straight double quotes.
private func escapingQuotes(in contents: Substring) -> String {
  var result = ""
  var isEscaped = false
  for character in contents {
    if isEscaped, character.isSingleQuote { result.removeLast() }
    if character == "\"", !isEscaped { result.append("\\") }
    result.append(isEscaped && character.isDoubleQuote ? "\"" : character)
    isEscaped = character == "\\" && !isEscaped
  }
  return result
}

/// Returns a plainly spelled line up to the `#` that starts its comment. One in `reply#2` doesn't.
public func removingComment(from line: String) -> Substring {
  guard line.utf8.contains(UInt8(ascii: "#")) else { return line[...] }
  var isQuoted = false
  var previous: Character = " "
  var isEscaped = false
  for index in line.indices {
    let character = line[index]
    if character == "\"", !isEscaped { isQuoted.toggle() }
    if character == "#", !isQuoted {
      let isInName = previous.isLetter && line[index...].dropFirst().first?.isNumber == true
      if !isInName { return line[..<index] }
    }
    isEscaped = character == "\\" && !isEscaped
    previous = character
  }
  return line[...]
}
