import Engine

/// What mail does to a recording that's pasted into a message. It can't be undone for certain, so we only
/// name it as the cause of an error.
enum MailDamage: String {
  case indented = "indented or quoted"
  case rewrapped
  case curled = "given curly quotes"

  /// The widths at which mail programs break lines.
  private static let widths: ClosedRange<Int> = 40...100

  /// Fails unless the text shows signs of it where the error is.
  init?(in text: String, near error: Diagnostic) {
    let line = error.line
    let lines = text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).lazy
      .map { String(Substring($0)) }
    guard let header = RecordingText.headerIndex(in: lines), header < line, line <= lines.count else {
      return nil
    }
    if lines[header].first?.isLetter == false {
      self = .indented
      return
    }
    if lines[line - 1].dropFirst(max(0, error.column - 1)).first.map("“”".contains) == true {
      self = .curled
      return
    }
    // A line was broken if the word that follows it would have made it the longest.
    let width = lines.filter { $0.contains(" ") }.map(\.count).max() ?? 0
    guard Self.widths.contains(width) else { return nil }
    let wasBroken = (max(header, line - 2)..<min(line, lines.count - 1)).contains { index in
      let next = lines[index + 1].drop(while: \.isBlank).prefix { !$0.isBlank }
      let isUnfinished = error.column > lines[index].count || lines[index].count { $0 == "\"" } % 2 == 1
      return (index == line - 2 || isUnfinished || next.contains("=")) && !next.isEmpty
        && lines[index].count + 1 + next.count > width
    }
    guard wasBroken else { return nil }
    self = .rewrapped
  }

  func explaining(_ error: Diagnostic) -> Diagnostic {
    Diagnostic(
      line: error.line, column: error.column,
      "the recording seems to have been \(rawValue), as by mail, so ask for it as an attachment "
        + "(\(error.message))"
    )
  }
}
