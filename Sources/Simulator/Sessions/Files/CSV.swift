import Engine

/// Reads and writes a table for a spreadsheet, in the format of RFC 4180.
package enum CSV {
  /// - Parameter rows: Numbers, and text that has been through `cell`.
  package static func text(of rows: [[String]]) -> String {
    let text: String = rows.map { $0.joined(separator: ",") + "\r\n" }.joined()
    // Excel garbles UTF-8 without a byte-order mark, which would only get in a script's way in ASCII.
    return text.utf8.allSatisfy { $0 < 0x80 } ? text : "\u{FEFF}" + text
  }

  /// Quotes text that someone else may have chosen, so that a spreadsheet can't take it for a formula.
  ///
  /// Some spreadsheets split at semicolons and ignore the quotes, so what follows a separator is guarded too.
  package static func cell(_ text: String) -> String {
    var cell = ""
    var isAtStart = true
    for scalar in printablePath(text).unicodeScalars.prefix(2_000) {
      if isAtStart, "=+-@".unicodeScalars.contains(scalar) { cell += "'" }
      cell += scalar == "\"" ? "\"\"" : String(scalar)
      isAtStart = scalar == ";" || scalar == "," || isAtStart && (scalar == " " || scalar == "\"")
    }
    return cell.unicodeScalars.contains { ",;\"".unicodeScalars.contains($0) } ? "\"\(cell)\"" : cell
  }
}

extension CSV {
  package struct Row: Equatable, Sendable {
    /// The number of the line on which it starts.
    package let line: Int
    /// The cells, without their quotes or the spaces around them.
    package var cells: [String]

    package init(line: Int, cells: [String]) {
      self.line = line
      self.cells = cells
    }
  }

  /// What spreadsheets put between cells, depending on their language.
  package static let separators: [Character] = ["\t", ";", ","]

  /// Splits lines into rows. A cell in quotes can hold separators, doubled quotes and line breaks.
  ///
  /// - Throws: A diagnostic if a quote is never closed.
  package static func rows(of lines: [String], separator: Character) throws(Diagnostic) -> [Row] {
    var rows: [Row] = []
    var cell = ""
    var isQuoted = false
    var hasQuotes = false
    func finishCell() {
      while cell.last?.isWhitespace == true { cell.removeLast() }
      rows[rows.count - 1].cells.append(cell)
      cell = ""
      hasQuotes = false
    }
    for (number, line) in zip(1..., lines) {
      if isQuoted { cell += " " } else { rows.append(Row(line: number, cells: [])) }
      var previous: Character?
      for character in line {
        if character == "\"", hasQuotes || cell.isEmpty {
          if hasQuotes, !isQuoted, previous == "\"" { cell.append(character) }
          isQuoted.toggle()
          hasQuotes = true
        } else if character == separator, !isQuoted {
          finishCell()
        } else if !cell.isEmpty || !character.isWhitespace {
          cell.append(character)
        }
        previous = character
      }
      if !isQuoted { finishCell() }
    }
    guard !isQuoted else {
      throw Diagnostic(line: rows[rows.count - 1].line, column: 1, "a cell in this row has no closing quote")
    }
    return rows
  }
}
