/// Writes a table for a spreadsheet, in the format of RFC 4180.
package enum CSV {
  /// - Parameter rows: Numbers, and text that has been through `cell`.
  package static func text(of rows: [[String]]) -> String {
    rows.map { $0.joined(separator: ",") + "\r\n" }.joined()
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
