import Checkers
import Engine

/// The bytes of a text that is being parsed. It turns an offset into an error message with line and column.
struct SourceText: Sendable {
  private(set) var bytes: [UInt8]
  init(_ text: String) { bytes = Array(text.utf8) }

  /// An error message for the line and column of a byte.
  /// - Complexity: O(`offset`). This is fast enough, because parsing stops at the first error.
  func diagnostic(at offset: Int, _ message: String) -> Diagnostic {
    let before = bytes[..<min(offset, bytes.count)]
    let start = before.lastIndex(of: UInt8(ascii: "\n")).map { $0 + 1 } ?? 0
    let line = before.count { $0 == UInt8(ascii: "\n") } + 1
    return Diagnostic(line: line, column: text(start..<before.endIndex).count + 1, message)
  }

  func text(_ range: Range<Int>) -> String { String(decoding: bytes[range], as: UTF8.self) }

  /// The range from an offset to the end of its line.
  func line(at offset: Int) -> Range<Int> {
    offset..<(bytes[offset...].firstIndex(of: UInt8(ascii: "\n")) ?? bytes.count)
  }

  /// The number of UTF-8 bytes of the character at an offset.
  func width(at offset: Int) -> Int {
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
  /// Whether a line meets the condition.
  func hasLine(where meets: (Range<Int>) -> Bool) -> Bool {
    var start = 0
    while start < bytes.count {
      let line = line(at: start)
      if meets(line) { return true }
      start = line.upperBound + 1
    }
    return false
  }

  func isSpace(at offset: Int) -> Bool {
    switch bytes[offset] {
    case UInt8(ascii: " "), 0x09...0x0D: true
    default: false
    }
  }
  func skipSpaces(from start: Int, to end: Int) -> Int {
    var offset = start
    while offset < end, isSpace(at: offset) { offset += 1 }
    return offset
  }
  /// The next word behind an offset; empty when there is none.
  func word(from start: Int, to end: Int) -> Range<Int> {
    let first = skipSpaces(from: start, to: end)
    var last = first
    while last < end, !isSpace(at: last) { last += 1 }
    return first..<last
  }
  func isNumber(_ word: Range<Int>) -> Bool {
    !word.isEmpty && word.allSatisfy { (0x30...0x39).contains(bytes[$0]) }
  }

  /// The offset behind the first occurrence of a word in a line.
  func end(of word: StaticString, in line: Range<Int>) -> Int? {
    let count = word.utf8CodeUnitCount
    guard line.count >= count else { return nil }
    return bytes.withUnsafeBufferPointer { bytes in
      for start in line.lowerBound...(line.upperBound - count) where bytes[start] == word.utf8Start[0] {
        if (1..<count).allSatisfy({ bytes[start + $0] == word.utf8Start[$0] }) { return start + count }
      }
      return nil
    }
  }

  /// Replaces the numbers that stand before the maps of a history by spaces, such as those of `cat -n`
  /// (`12 {...}`) and `grep -n` (`12:{...}`). All offsets stay as they are.
  mutating func blankLineNumbers() {
    var start = 0
    while start < bytes.count {
      let line = line(at: start)
      let first = skipSpaces(from: start, to: line.upperBound)
      var end = first
      while end < line.upperBound, (0x30...0x39).contains(bytes[end]) { end += 1 }
      if end > first, end < line.upperBound, bytes[end] == UInt8(ascii: ":") { end += 1 }
      let map = skipSpaces(from: end, to: line.upperBound)
      if end > first, map < line.upperBound, "{#".utf8.contains(bytes[map]) {
        for offset in first..<end { bytes[offset] = UInt8(ascii: " ") }
      }
      start = line.upperBound + 1
    }
  }
}
