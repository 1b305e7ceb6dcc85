import TUI

/// One line of editable text, with a shell's editing keys.
package struct TextField: Equatable, Sendable {
  /// In characters.
  package static let maxLength = 400

  package private(set) var text: String
  /// The number of characters before the cursor.
  package private(set) var cursor: Int

  package init(_ text: String = "") {
    self.text = text
    cursor = text.count
  }

  /// Applies an editing key, and ignores any other.
  package mutating func handle(_ key: Key) {
    switch key {
    case .character(let scalar): insert(Character(scalar))
    case .paste(let pasted):
      for character in pasted.prefix(Self.maxLength) where !character.isNewline { insert(character) }
    case .backspace: deleteBackward()
    case .delete, .control("d"): delete(to: min(text.count, cursor + 1))
    case .control("k"): delete(to: text.count)
    case .alt(.deleteBack): delete(to: wordStart)
    case .alt(.deleteForward): delete(to: wordEnd)
    case .control("w"):
      while text.prefix(cursor).last == " " { deleteBackward() }
      while let last = text.prefix(cursor).last, last != " " { deleteBackward() }
    case .control("u"): self = TextField()
    case .left, .control("b"): cursor = max(0, cursor - 1)
    case .right, .control("f"): cursor = min(text.count, cursor + 1)
    case .alt(.back): cursor = wordStart
    case .alt(.forward): cursor = wordEnd
    case .home, .control("a"): cursor = 0
    case .end, .control("e"): cursor = text.count
    default: break
    }
  }

  package mutating func insert(_ character: Character) {
    guard text.count < Self.maxLength else { return }
    // A combining accent doesn't add a character, so measure the cursor from the end.
    let countAfterCursor = text.count - cursor
    text.insert(character, at: text.index(text.startIndex, offsetBy: cursor))
    cursor = max(0, text.count - countAfterCursor)
  }

  /// Returns the text from far enough along to have the cursor within `width`, and the cursor's column.
  package func window(width: Int) -> (text: String, cursor: Int) {
    var before: Substring = text.prefix(cursor)
    while !before.isEmpty, String(before).columns >= width { before.removeFirst() }
    return (String(text[before.startIndex...]), String(before).columns)
  }

  /// Draws that in an area's first row, and returns where it has put the terminal's cursor.
  @discardableResult
  package func draw(on canvas: inout Canvas, in area: Rect) -> Point {
    let (shown, column) = window(width: area.width)
    canvas.withClip(to: area) { $0.write(shown, at: area.origin) }
    canvas.moveCursor(to: Point(area.x + column, area.y))
    return Point(area.x + column, area.y)
  }

  private var wordStart: Int { Self.countAfterWord(in: text.prefix(cursor).reversed()) }
  private var wordEnd: Int { text.count - Self.countAfterWord(in: Array(text.dropFirst(cursor))) }

  /// Returns how many characters follow the first word. Unlike for Ctrl-W, punctuation ends a word too.
  private static func countAfterWord(in characters: [Character]) -> Int {
    characters.drop { !$0.isLetter && !$0.isNumber }.drop { $0.isLetter || $0.isNumber }.count
  }

  private mutating func deleteBackward() { delete(to: max(0, cursor - 1)) }

  /// Deletes what's between the cursor and an offset on either side of it.
  private mutating func delete(to offset: Int) {
    text = "\(text.prefix(min(cursor, offset)))\(text.dropFirst(max(cursor, offset)))"
    cursor = min(cursor, offset, text.count)
  }
}
