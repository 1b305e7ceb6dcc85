import Engine

/// The UTF-8 bytes of a file being parsed. All offsets and ranges are in bytes.
struct SourceText: Sendable {
  private(set) var bytes: [UInt8]

  init(_ text: String) {
    bytes = Array(text.utf8)
    // Among other line endings, a lone carriage return is part of what some program logged.
    if !bytes.contains(UInt8(ascii: "\n")) { bytes = bytes.withUnixLineEndings }
  }

  /// Returns a diagnostic with the line and column of the byte at `offset`.
  ///
  /// - Complexity: O(`offset`), which is fine because parsing stops at the first error.
  func diagnostic(at offset: Int, _ message: String) -> Diagnostic {
    let prefix = bytes[..<min(offset, bytes.count)]
    let lineStart = prefix.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
    let line = prefix.count { $0 == UInt8(ascii: "\n") } + 1
    return Diagnostic(line: line, column: text(lineStart..<prefix.endIndex).count + 1, message)
  }

  func text(_ range: Range<Int>) -> String { String(decoding: bytes[range], as: UTF8.self) }

  /// Returns the range from `offset` to the end of its line, excluding the newline.
  func restOfLine(from offset: Int) -> Range<Int> {
    offset..<(bytes[offset...].firstIndex(of: UInt8(ascii: "\n")) ?? bytes.count)
  }

  /// Returns the Unicode scalar at `offset`, as a character.
  func character(at offset: Int) -> Character {
    guard bytes[offset] >= 0x80 else { return Character(Unicode.Scalar(bytes[offset])) }
    return text(offset..<offset + scalarLength(at: offset)).first ?? "?"
  }

  /// Whether a comment starts here: `;` as in EDN, a Markdown fence, or a `#` or `//` that starts no element.
  func startsComment(at offset: Int) -> Bool {
    let next = offset + 1 < bytes.count ? bytes[offset + 1] : UInt8(ascii: " ")
    return switch bytes[offset] {
    case UInt8(ascii: ";"): true
    case UInt8(ascii: "#"): next <= UInt8(ascii: " ")
    case UInt8(ascii: "`"): bytes[offset...].starts(with: "```".utf8)
    case UInt8(ascii: "/"): next == UInt8(ascii: "/")
    default: false
    }
  }

  /// Returns the length in bytes of the Unicode scalar at `offset`.
  func scalarLength(at offset: Int) -> Int {
    let width =
      switch bytes[offset] {
      case 0xF0...: 4
      case 0xE0...: 3
      case 0xC0...: 2
      default: 1
      }
    return min(width, bytes.count - offset)
  }
}

// MARK: - Lines and words

extension SourceText {
  /// Whether any line satisfies the predicate.
  func hasLine(where predicate: (Range<Int>) -> Bool) -> Bool {
    var start = 0
    while start < bytes.count {
      let line = restOfLine(from: start)
      if predicate(line) { return true }
      start = line.upperBound + 1
    }
    return false
  }

  func isSpace(at offset: Int) -> Bool {
    switch bytes[offset] {
    case UInt8(ascii: " "), 0x09...0x0D: true
    case 0x80...: isInUnusualSpace(offset)
    default: false
    }
  }

  /// Whether a byte is part of a no-break space or the like, or of a zero-width one.
  private func isInUnusualSpace(_ offset: Int) -> Bool {
    guard let start = (max(0, offset - 2)...offset).last(where: { bytes[$0] >= 0xC0 }),
      offset < start + scalarLength(at: start)
    else { return false }
    let character = character(at: start)
    return character.isBlank || character == "\u{200B}" || character == "\u{FEFF}"
  }

  /// Returns the offset of the first byte that isn't whitespace, or `end` if there is none.
  func skipSpaces(from start: Int, to end: Int) -> Int {
    var offset = start
    while offset < end, isSpace(at: offset) { offset += 1 }
    return offset
  }

  /// Returns the next whitespace-delimited word, or an empty range if there is none.
  func word(from start: Int, to end: Int) -> Range<Int> {
    let wordStart = skipSpaces(from: start, to: end)
    var wordEnd = wordStart
    while wordEnd < end, !isSpace(at: wordEnd) { wordEnd += 1 }
    return wordStart..<wordEnd
  }

  func isNumber(_ word: Range<Int>) -> Bool {
    !word.isEmpty && word.allSatisfy { bytes[$0].isASCIIDigit }
  }

  /// Returns the offset just past the first occurrence of `substring` in the line, or nil if there is none.
  func endOffset(of substring: StaticString, in line: Range<Int>) -> Int? {
    let count = substring.utf8CodeUnitCount
    guard line.count >= count else { return nil }
    return bytes.withUnsafeBufferPointer { bytes in
      for start in line.lowerBound...(line.upperBound - count) where bytes[start] == substring.utf8Start[0] {
        if (1..<count).allSatisfy({ bytes[start + $0] == substring.utf8Start[$0] }) { return start + count }
      }
      return nil
    }
  }

  /// Blanks out the line number before each EDN map, preserving all offsets. Handles the output of both
  /// `cat -n` (`12 {...}`) and `grep -n` (`12:{...}`).
  mutating func eraseLineNumbers() {
    var start = 0
    while start < bytes.count {
      let line = restOfLine(from: start)
      let numberStart = skipSpaces(from: start, to: line.upperBound)
      var numberEnd = numberStart
      while numberEnd < line.upperBound, bytes[numberEnd].isASCIIDigit { numberEnd += 1 }
      if numberEnd > numberStart, numberEnd < line.upperBound, bytes[numberEnd] == UInt8(ascii: ":") {
        numberEnd += 1
      }
      let mapStart = skipSpaces(from: numberEnd, to: line.upperBound)
      if numberEnd > numberStart, mapStart < line.upperBound, "{#".utf8.contains(bytes[mapStart]) {
        for offset in numberStart..<numberEnd { bytes[offset] = UInt8(ascii: " ") }
      }
      start = line.upperBound + 1
    }
  }
}

extension UInt8 {
  var isASCIIDigit: Bool { (0x30...0x39).contains(self) }
}
