import Documents
import Engine
import Sessions

/// The students in a roster, which is a list of IDs, or a table from a spreadsheet or a course site.
package struct ClassList: Equatable, Sendable {
  /// Their IDs, in lowercase.
  package private(set) var students: [String] = []
  /// The heading of the column that the IDs are from, if it has one.
  package private(set) var heading: String?

  /// The headings of the columns that can identify a student, best first, without spaces or punctuation.
  private static let headings: [[String]] = [
    ["email", "emailaddress", "emails", "emailaddresses", "mail", "studentemail", "primaryemail"],
    [
      "sisloginid", "loginid", "login", "logins", "username", "usernames", "netid", "netids",
    ],
    ["studentid", "studentids", "studentnumber", "idnumber", "SID", "sisuserid", "userid", "orgdefinedid"],
    ["id", "ids"],
  ]
  /// The headings that can be above a list of IDs, but that mean a person's name in a table.
  private static let listHeadings: [String] = [
    "student", "students", "user", "users", "name", "names", "roster", "address",
  ]
  /// The labels of the rows that a course site or a spreadsheet adds to the students.
  private static let summaryLabels: [String] = [
    "pointspossible", "points", "date", "total", "totals", "average", "classaverage", "mean", "count",
  ]
  /// What Canvas calls the account with which a teacher tries out a course.
  private static let testStudents: [String] = ["Student, Test", "Test Student"]

  /// - Throws: A diagnostic for the first row that doesn't clearly have a new student's ID.
  package init(parsing lines: [String]) throws(Diagnostic) {
    var rows = try Self.rows(of: lines)
    let isTable = rows.contains { $0.cells.count > 1 }
    let column = try findColumn(in: &rows, isTable: isTable)
    let hasAddresses = rows.contains { Self.isAddress($0.cells.dropFirst(column).first ?? "") }
    let needsAddresses = hasAddresses && (heading.map { Self.letters(of: $0).contains("mail") } ?? isTable)
    var seen: [String: String] = [:]
    for row in rows {
      func error(_ message: String) -> Diagnostic { Diagnostic(line: row.line, column: 1, message) }
      let cell = row.cells.dropFirst(column).first ?? ""
      // Two lists may have been pasted together.
      if cell == heading { continue }
      let isHeadingNote = students.isEmpty && cell.isEmpty && row.cells.prefix(2).allSatisfy(\.isEmpty)
      let isSummary = cell.isEmpty && Self.summaryLabels.contains(Self.letters(of: row.cells[0]))
      if isTable, isHeadingNote || isSummary || Self.testStudents.contains(row.cells[0]) { continue }
      guard !cell.isEmpty else {
        let subject = heading.map { "nothing under \(quotedForMessage($0))" } ?? "no address"
        throw error("this row has \(subject). Fill that in, or delete the row.")
      }
      let id = Self.id(in: cell)
      guard id.wholeMatch(of: /\d[.,]?\d*e\+\d+/) == nil else {
        throw error(
          "a spreadsheet has rounded this ID to \(cell). Format its column as text, and export it again.")
      }
      guard Assignment.isValid(id: id) else {
        throw error(
          "\(quotedForMessage(id)) isn't an ID. Each line needs one, which has \(Assignment.idRule).")
      }
      guard !needsAddresses || Self.isAddress(id) else {
        throw error(
          "\(quotedForMessage(cell)) isn't an address, as the others are. Fix it, or delete the row.")
      }
      if let other = seen.updateValue(id, forKey: Assignment.canonical(id)) {
        // A table has a row for each section that a student is in.
        if isTable, other == id, Self.isAddress(id) { continue }
        throw error(
          "\(quotedForMessage(id)) would be graded as the same student as \(other). Change one of them.")
      }
      students.append(id)
    }
  }

  /// Returns the rows that have something in them, without any empty cells at their ends.
  private static func rows(of written: [String]) throws(Diagnostic) -> [CSV.Row] {
    let lines = written.map { line in
      // A number sign can also be a column's heading, or come before an ID.
      let isComment = line.trimmed.hasPrefix("#") && line.wholeMatch(of: /\s*#\w*[,;\t]\S.*/) == nil
      return isComment || line.hasPrefix("```") || line.trimmed.lowercased().hasPrefix("sep=") ? "" : line
    }
    let uncommented = lines.map { String($0.prefix { $0 != "#" }).trimmed }
    if uncommented.allSatisfy({ !$0.contains { $0 == "\"" || CSV.separators.contains($0) } }) {
      return zip(1..., uncommented).filter { !$1.isEmpty }.map { CSV.Row(line: $0, cells: [$1]) }
    }
    // Names can have commas, so another mark that's on most lines is the separator.
    let counts = CSV.separators.map { separator in lines.count { $0.trimmed.contains(separator) } }
    let separator = zip(CSV.separators, counts).first { $1 * 2 > counts.max() ?? 0 }?.0
    var rows = try CSV.rows(of: lines, separator: separator ?? ",")
    for index in rows.indices {
      if let comment = rows[index].cells.firstIndex(where: { $0.hasPrefix("# ") }) {
        rows[index].cells.removeSubrange(comment...)
      }
      while rows[index].cells.last == "" { rows[index].cells.removeLast() }
    }
    rows.removeAll(where: \.cells.isEmpty)
    // The To line of a message has them side by side.
    guard rows.count == 1, rows[0].cells.allSatisfy(isAddress) else { return rows }
    return rows[0].cells.map { CSV.Row(line: rows[0].line, cells: [$0]) }
  }

  /// Returns the index of the column that has the IDs, and removes the rows down to its heading.
  private mutating func findColumn(in rows: inout [CSV.Row], isTable: Bool) throws(Diagnostic) -> Int {
    let firstAddress = rows.firstIndex { $0.cells.contains(where: Self.isAddress) }
    let known = Self.headings + (isTable ? [] : [Self.listHeadings])
    // Only a title can be above the heading, and a title isn't an ID.
    let firstID = isTable ? nil : rows.firstIndex { Assignment.isValid(id: $0.cells[0]) }
    let top = rows.prefix(firstAddress ?? rows.count).prefix((firstID ?? 20) + 1)
    let candidates = top.indices.filter {
      top[$0].cells.contains { known.joined().contains(Self.letters(of: $0)) }
    }
    // A title can have one of those words too, but it has fewer cells.
    let width = candidates.map { rows[$0].cells.count }.max()
    if let index = candidates.first(where: { rows[$0].cells.count == width }) {
      let below = rows[(index + 1)...]
      // A site's own numbers are the last resort, even if the addresses have a heading that we don't know.
      for names in known where names != ["id", "ids"] || !isTable || firstAddress == nil {
        guard let column = rows[index].cells.firstIndex(where: { names.contains(Self.letters(of: $0)) }),
          below.isEmpty || below.contains(where: { $0.cells.dropFirst(column).first?.isEmpty == false })
        else { continue }
        heading = rows[index].cells[column]
        rows = Array(below)
        return column
      }
    }
    return try findAddresses(in: &rows, from: firstAddress, isTable: isTable)
  }

  /// Does the same where no heading says which column it is.
  private mutating func findAddresses(in rows: inout [CSV.Row], from first: Int?, isTable: Bool)
    throws(Diagnostic) -> Int
  {
    guard isTable else {
      guard first == 1, rows.dropFirst().allSatisfy({ Self.isAddress($0.cells[0]) }) else { return 0 }
      let cell = rows[0].cells[0]
      if Self.letters(of: cell).contains("mail") || !Assignment.isValid(id: cell) {
        heading = rows.removeFirst().cells[0]
      } else if rows.count > 2 {
        throw Diagnostic(
          line: rows[0].line, column: 1,
          "\(quotedForMessage(cell)) may be a heading, since the rest are addresses. "
            + "If so, change it to Email. If it's a student, move it down.")
      }
      return 0
    }
    let row = rows[first ?? 0]
    let columns = row.cells.indices.filter { Self.isAddress(row.cells[$0]) }
    guard let first, columns.count == 1 else {
      throw Diagnostic(
        line: row.line, column: 1,
        "it isn't clear which column has the students' IDs. Put the heading Email or Username above it.")
    }
    if let index = rows[..<first].lastIndex(where: { $0.cells.dropFirst(columns[0]).first?.isEmpty == false })
    {
      let cell = rows[index].cells[columns[0]]
      // Further down, it's a student whose address is wrong.
      if rows[..<index].allSatisfy({ $0.cells.count == 1 }), !cell.contains(/\w\.\w+$/) {
        heading = cell
        rows.removeFirst(index + 1)
      }
    }
    return columns[0]
  }

  private static func letters(of cell: String) -> String {
    let letters = cell.lowercased().filter(\.isLetter)
    // Sid is a name, unlike SID.
    return cell.contains(where: \.isNumber) || letters == "sid" ? cell : letters
  }

  private static func isAddress(_ cell: String) -> Bool {
    let id = id(in: cell)
    return id.contains("@") && !id.contains(" ")
  }

  /// Returns the ID in a cell such as `Ada <ada@example.edu>`, `mailto:ada@example.edu` or `="0042"`.
  private static func id(in cell: String) -> String {
    var text = cell[...]
    if let open = text.lastIndex(of: "<"), text.last == ">" { text = text[open...].dropFirst().dropLast() }
    if let comment = text.firstRange(of: " #") { text = text[..<comment.lowerBound] }
    if text.hasPrefix("=\"") { text.removeFirst() }
    if text.count > 1, text.first?.isQuote == true, text.last?.isQuote == true {
      text = text.dropFirst().dropLast()
    }
    return Assignment.id(typed: String(text.trimmed.trimmingPrefix("mailto:").trimmingPrefix("#")))
  }
}
