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
    [
      "email", "emailaddress", "emails", "emailaddresses", "mail", "studentemail", "primaryemail",
      "studentemailaddress", "schoolemail", "universityemail", "campusemail", "emailid", "courriel",
      "courriels",
      "adressecourriel", "adressedecourriel", "adresseemail", "adressemail", "emailadresse", "mailadresse",
      "emailadres", "epost", "correo",
      "correoelectrónico", "correoelectronico", "direccióndecorreo", "indirizzoemail", "endereçodeemail",
    ],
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
  /// Words in the headings of the columns that can differ between one student's rows.
  private static let sectionWords: [String] = [
    "section", "group", "course", "class", "team", "role", "timestamp",
  ]
  /// What Canvas calls the account with which a teacher tries out a course.
  private static let testStudents: [String] = ["Student, Test", "Test Student"]

  /// - Throws: A diagnostic for the first row that doesn't clearly have a new student's ID.
  package init(parsing lines: [String]) throws(Diagnostic) {
    let allRows = try Self.rows(of: lines)
    var rows = allRows
    let isTable = rows.contains { $0.cells.count > 1 }
    let column = try findColumn(in: &rows, isTable: isTable)
    let hasAddresses = rows.contains { Self.isAddress($0.cells.dropFirst(column).first ?? "") }
    let needsAddresses =
      hasAddresses && (heading.map { Self.headings[0].contains(Self.letters(of: $0)) } ?? isTable)
    let headingRow: [String] = allRows.dropLast(rows.count).last?.cells ?? []
    let cells: [String] = rows.compactMap { $0.cells.dropFirst(column).first }
    let allowsPrefix = cells.allSatisfy { $0.isEmpty || $0 == heading || $0.hasPrefix("#") }
    let testRows: [Int] = Self.linesOfTestStudent(in: rows, under: headingRow)
    var seen: [String: String] = [:]
    var details: [String: [String]] = [:]
    for row in rows {
      func error(_ message: String) -> Diagnostic { Diagnostic(line: row.line, column: 1, message) }
      let cell = row.cells.dropFirst(column).first ?? ""
      // Two lists may have been pasted together.
      if cell == heading || testRows.contains(row.line) { continue }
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
      guard Assignment.isValid(id: id), allowsPrefix || !cell.hasPrefix("#") else {
        let shown = cell.hasPrefix("#") ? cell : id
        throw error(
          "\(quotedForMessage(shown)) isn't an ID. Each line needs one, which has \(Assignment.idRule).")
      }
      guard !needsAddresses || Self.isAddress(id) else {
        throw error(
          "\(quotedForMessage(cell)) isn't an address, as the others are. Fix it, or delete the row.")
      }
      let detail = Self.details(in: row, besides: column, under: headingRow)
      if let other = seen.updateValue(id, forKey: Assignment.canonical(id)) {
        // A table has a row for each section that a student is in.
        if isTable, other == id, Self.isAddress(id), details[id] == detail { continue }
        throw error(
          "\(quotedForMessage(id)) would be graded as the same student as \(other). Change one of them.")
      }
      details[id] = detail
      students.append(id)
    }
  }

  /// Finds Canvas's test student by its login, which is 40 hexadecimal digits, since its name is translated.
  private static func linesOfTestStudent(in rows: [CSV.Row], under headingRow: [String]) -> [Int] {
    guard let column = headingRow.firstIndex(where: { letters(of: $0) == "sisloginid" }) else { return [] }
    let matches: [CSV.Row] = rows.filter {
      $0.cells.dropFirst(column).first?.wholeMatch(of: /[0-9a-f]{40}/) != nil
    }
    // A course has only one, so several such logins are real students'.
    return Set(matches.map { $0.cells[column] }).count == 1 ? matches.map(\.line) : []
  }

  /// Returns the cells that say who a row is about, other than the ID.
  private static func details(in row: CSV.Row, besides column: Int, under headingRow: [String]) -> [String] {
    row.cells.indices.compactMap { (index: Int) -> String? in
      guard index != column, !row.cells[index].isEmpty else { return nil }
      if index < headingRow.count {
        let title = headingRow[index].lowercased()
        if title == "#" || sectionWords.contains(where: { title.contains($0) }) { return nil }
      }
      return row.cells[index].lowercased()
    }
  }

  /// Whether the first column has IDs, and every row under its heading starts with a number sign, as some
  /// course sites write them. Otherwise, such a row may be commented out.
  private static func hasPrefixedIDs(_ lines: [String]) -> Bool {
    let starts: [Substring] = lines.map { (line: String) -> Substring in
      line.drop { $0.isWhitespace || $0 == "\"" || CSV.separators.contains($0) }
    }
    guard let last = starts.last(where: { !$0.isEmpty && !$0.hasPrefix("#") && !$0.hasPrefix("```") })
    else { return false }
    let title = String(last.prefix { !CSV.separators.contains($0) })
    return headings.joined().contains(letters(of: title))
  }

  /// Returns the rows that have something in them, without any empty cells at their ends.
  private static func rows(of written: [String]) throws(Diagnostic) -> [CSV.Row] {
    let isPrefixed = hasPrefixedIDs(written)
    func hasPrefixedID(_ line: String) -> Bool { line.wholeMatch(of: /\s*#[^\s#,;]+\s*(?:[,;\t].*)?/) != nil }
    if !isPrefixed, let index = written.firstIndex(where: hasPrefixedID) {
      throw Diagnostic(
        line: index + 1, column: 1,
        "this row starts with #, but others don't, so it could be a student or a comment. Start every "
          + "student's row in the same way, and put a space after the # of a comment.")
    }
    let lines = written.map { (line: String) -> String in
      if hasPrefixedID(line) { return String(line.trimmed.dropFirst()) }
      // A number sign can also be a column's heading.
      let isComment = line.trimmed.hasPrefix("#") && line.wholeMatch(of: /\s*#[,;\t]\S.*/) == nil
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
      // Beside addresses with a heading that we don't know, a site's own numbers may not be what's meant.
      for names in known where names != ["id", "ids"] || !isTable || firstAddress == nil {
        guard let column = rows[index].cells.firstIndex(where: { names.contains(Self.letters(of: $0)) }),
          below.isEmpty || below.contains(where: { $0.cells.dropFirst(column).first?.isEmpty == false })
        else { continue }
        heading = rows[index].cells[column]
        rows = Array(below)
        return column
      }
    }
    return try findAddresses(in: rows, from: firstAddress, isTable: isTable)
  }

  /// Returns the index of the column that has the IDs, where no heading says which it is.
  private func findAddresses(in rows: [CSV.Row], from first: Int?, isTable: Bool)
    throws(Diagnostic) -> Int
  {
    guard isTable else {
      guard rows.count > 1 else { return 0 }
      let cell = rows[0].cells[0]
      let others: [String] = rows.dropFirst().map { $0.cells[0] }
      func doubt(_ kind: String, _ title: String) -> Diagnostic {
        Diagnostic(
          line: rows[0].line, column: 1,
          "\(quotedForMessage(cell)) may be a heading, since the rest are \(kind). "
            + "If so, change it to \(title). If it's a student, move it down.")
      }
      let isWord = !cell.contains { $0.isNumber || $0 == "." }
      // One address says little about the line above it, unless that has a capital.
      let looksLikeHeading = isWord && (others.count > 1 || cell.first?.isUppercase == true)
      if first == 1, others.allSatisfy(Self.isAddress), looksLikeHeading || !Assignment.isValid(id: cell) {
        throw doubt("addresses", "Email")
      }
      if first == nil, !cell.contains(where: \.isNumber),
        others.allSatisfy({ Self.id(in: $0).allSatisfy(\.isNumber) })
      {
        throw doubt("numbers", "ID")
      }
      return 0
    }
    let row = rows[first ?? 0]
    let columns = row.cells.indices.filter { Self.isAddress(row.cells[$0]) }
    guard let first, columns.count == 1 else {
      throw Diagnostic(
        line: row.line, column: 1,
        rows.count == 1 && first == nil
          ? "this could be one student's row, or a list of students. Put each ID on a line of its own."
          : "it isn't clear which column has the students' IDs. Put the heading Email or Username above it.")
    }
    if let index = rows[..<first].lastIndex(where: { $0.cells.dropFirst(columns[0]).first?.isEmpty == false })
    {
      let cell = rows[index].cells[columns[0]]
      // Further down, it's a student whose address is wrong.
      if rows[..<index].allSatisfy({ $0.cells.count == 1 }), !cell.contains(/\w\.\w+$/) {
        throw Diagnostic(
          line: rows[index].line, column: 1,
          "\(quotedForMessage(cell)) may be a heading, or a student's missing address. Fill in the address, "
            + "or put the heading Email or Username above the students' own IDs.")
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
