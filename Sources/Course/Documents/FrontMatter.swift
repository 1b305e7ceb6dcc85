import Conditions
import Engine

/// Parses a document's front matter, whose lines have the form `key: scalar` or `key: [a, b]`.
///
/// This is a small subset of YAML that includes quotes, comments and `- item` lists. A full YAML library
/// would pull in all of Foundation and add 40 MB to the executable.
package struct FrontMatter: ProblemCollector {
  package var problems: [Diagnostic] = []
  /// The values of the keys that lessons don't have.
  private(set) var extraFields: [String: String] = [:]
  private var extraKeys: [String] = []
  private let keys: [String]
  private var entries: [(key: String, value: Value, location: SourceLocation)] = []

  private enum Value {
    case scalar(String), list([String])
  }

  private static let lessonKeys = [
    "id", "title", "subtitle", "summary", "chapter", "needs", "minutes", "breaks", "concepts", "deeper",
    "formerly", "aliases", "curve",
  ]

  private static let challengeKeys = ["id", "title", "summary", "par", "lesson", "formerly"]

  private static let listKeys = ["needs", "breaks", "concepts", "deeper", "formerly", "aliases", "curve"]
  private static let maxLines = 50
  private static let maxLineLength = 1_000

  package init(_ lines: [DocumentSource.Line], extraKeys: [String] = [], isChallenge: Bool = false) {
    self.init(lines, keys: isChallenge ? Self.challengeKeys : Self.lessonKeys + extraKeys)
    self.extraKeys = extraKeys
  }

  /// Parses front matter that can have only these keys.
  package init(_ lines: [DocumentSource.Line], keys: [String]) {
    self.keys = keys
    guard lines.count <= Self.maxLines,
      lines.allSatisfy({ $0.text.unicodeScalars.count <= Self.maxLineLength })
    else {
      report(
        SourceLocation(2, 1),
        "the front matter has more than \(Self.maxLines) lines "
          + "or a line over \(Self.maxLineLength) characters"
      )
      return
    }
    var rest = lines.filter { !Self.strippingComment($0.text).trimmed.isEmpty }[...]
    while let line = rest.popFirst() {
      let continuationLines = rest.prefix {
        $0.text.indent > line.text.indent || $0.text.listItem != nil
      }
      rest = rest.dropFirst(continuationLines.count)
      read(line, continuedBy: continuationLines.map { Self.strippingComment($0.text).trimmed })
    }
  }

  private mutating func read(_ line: DocumentSource.Line, continuedBy continuationLines: [String]) {
    let text = Self.strippingComment(line.text)
    let start = SourceLocation(line.number, text.indent + 1)
    guard let colon = text.firstIndex(of: ":"), !text[..<colon].trimmed.isEmpty else {
      report(start, "write each line of the front matter as key: value")
      return
    }
    let key = text[..<colon].trimmed.lowercased()
    let rest = text[colon...].dropFirst()
    guard keys.contains(key) else {
      let suggestion = didYouMean(key, among: keys)
      let list = keys.joined(separator: ", ")
      report(start, "unknown key \(quotedForMessage(key)); keys are \(list)\(suggestion)")
      return
    }
    if let first = entries.first(where: { $0.key == key }) {
      report(SourceLocation(first.location.line, 1), "the key \"\(key)\" appears twice, first here")
      return
    }
    let location = SourceLocation(line.number, text[...colon].count + rest.indent + 1)
    let valueText = ([rest.trimmed] + continuationLines).joined(separator: " ").trimmed
    var items: [String]?
    if valueText.hasPrefix("["), valueText.hasSuffix("]") {
      items = Self.split(String(valueText.dropFirst().dropLast()), at: ",").map(\.trimmed).filter {
        !$0.isEmpty
      }
    } else if !valueText.isEmpty, rest.trimmed.isEmpty, continuationLines.allSatisfy({ $0.listItem != nil }) {
      items = continuationLines.compactMap(\.listItem)
    } else if Self.listKeys.contains(key), !valueText.isEmpty, !valueText.contains(where: "[]".contains) {
      items = Self.split(valueText, at: ",").map(\.trimmed).filter { !$0.isEmpty }
    }
    guard Self.listKeys.contains(key) == (items != nil) else {
      report(location, "write \"\(key)\" as \(key): \(items == nil ? "[a, b]" : "value")")
      return
    }
    guard items?.contains(where: { $0.hasPrefix("[") }) != true else {
      report(location, "\"\(key)\" must be a list of words: [a, b]")
      return
    }
    let value: Value =
      if let items { .list(items.map(Self.unquoted)) } else { .scalar(Self.unquoted(valueText)) }
    entries.append((key, value, location))
  }

  private static func strippingComment(_ line: String) -> String {
    line.utf8.contains(UInt8(ascii: "#")) ? String(split(" " + line, at: " #")[0].dropFirst()) : line
  }

  /// Splits `text` at separators outside of quotes. A quoted string can begin only at the start of a value,
  /// so the apostrophe in `Little's law` doesn't count.
  private static func split(_ text: String, at separator: String) -> [String] {
    if separator == ",", !text.contains(where: \.isQuote) {
      return text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    }
    var parts = [""]
    var rest = text[...]
    var openQuote: Character?
    var lastNonSpace: Character = ","
    while let next = rest.first {
      if openQuote == nil, rest.hasPrefix(separator) {
        parts.append("")
        rest = rest.dropFirst(separator.count)
        lastNonSpace = ","
        continue
      }
      let isEscape = (openQuote == "\"" && next == "\\") || (openQuote == "'" && rest.hasPrefix("''"))
      if next == openQuote || openQuote == "“" && next == "”", !isEscape {
        openQuote = nil
      } else if openQuote == nil, "\"'“".contains(next), ":,[-".contains(lastNonSpace) {
        openQuote = next
      }
      parts[parts.count - 1] += rest.prefix(isEscape ? 2 : 1)
      rest = rest.dropFirst(isEscape ? 2 : 1)
      if !next.isBlank { lastNonSpace = next }
    }
    return parts
  }

  private static func unquoted(_ text: String) -> String {
    if text.count >= 2, text.first == "'", text.last == "'" {
      return String(text.dropFirst().dropLast()).replacing("''", with: "'")
    }
    guard text.first?.isQuote == true, var reader = try? TokenReader(text), let token = reader.take(),
      reader.isAtEnd,
      token.kind == .quoted
    else { return text }
    return token.text
  }

  /// Returns the header, or nil if a required key is missing or a value is invalid. See `problems` for the
  /// errors.
  package mutating func header(requiring keys: [String] = ["id", "title", "minutes"]) -> DocumentHeader? {
    require(keys)
    var header = DocumentHeader(id: "", title: "", chapter: 0, minutes: 0)
    fill(&header)
    return problems.isEmpty ? header : nil
  }

  /// The entries that aren't lists, in file order.
  package var scalars: [(key: String, text: String, location: SourceLocation)] {
    entries.compactMap { if case .scalar(let text) = $0.value { ($0.key, text, $0.location) } else { nil } }
  }

  /// Returns the ids in a list, or none if the key is missing.
  package mutating func identifiers(in key: String) -> [String] {
    guard case (_, .list(let items), let location)? = entries.first(where: { $0.key == key }) else {
      return []
    }
    return items.map { parseIdentifier($0, location) }
  }

  /// Reports the keys that are missing, unless there's already an error that may be the reason.
  package mutating func require(_ keys: [String]) {
    guard problems.isEmpty else { return }
    for key in keys where !hasKey(key) { report(SourceLocation(1, 1), "the front matter has no \"\(key)\"") }
  }

  private mutating func fill(_ header: inout DocumentHeader) {
    for (key, value, location) in entries {
      switch (key, value) {
      case ("id", .scalar(let text)): header.id = parseIdentifier(text, location)
      case ("title", .scalar(let text)): header.title = parseSingleLine(text, key, limit: 80, location)
      case ("subtitle", .scalar(let text)): header.subtitle = parseSingleLine(text, key, limit: 80, location)
      case ("summary", .scalar(let text)): header.summary = parseSingleLine(text, key, limit: 240, location)
      case ("chapter", .scalar(let text)):
        header.chapter = parseNumber(text, DocumentHeader.chapterNumbers, key, location)
      case ("minutes", .scalar(let text)):
        let number: Substring = text.prefix(while: \.isNumber)
        let hasUnit: Bool = timeUnit(spelled: text.dropFirst(number.count).trimmed) == "m"
        header.minutes = parseNumber(hasUnit ? String(number) : text, 1...240, key, location)
      case ("needs", .list(let items)): header.prerequisites = items.map { parseIdentifier($0, location) }
      case ("deeper", .list(let items)): header.deeperLessons = items.map { parseIdentifier($0, location) }
      case ("formerly", .list): header.formerIDs = identifiers(in: key)
      case ("breaks", .list(let items)):
        header.misconceptions = items.map { parseMisconception($0, location) }
      case ("concepts", .list(let items)): header.concepts = items.map { parseConcept($0, location) }
      case ("curve", .list(let items)):
        header.curve = items.map { parseSingleLine($0, "curve", limit: 80, location) }
      case ("aliases", .list(let items)):
        header.aliases = items.map { parseSingleLine($0, "name", limit: 80, location) }
      case (_, .scalar(let text)) where extraKeys.contains(key): extraFields[key] = text
      default: report(location, "\"\(key)\" has the wrong form")
      }
    }
  }

  func hasKey(_ key: String) -> Bool { entries.contains { $0.key == key } }

  package mutating func parseIdentifier(_ text: String, _ location: SourceLocation) -> String {
    if !text.isIdentifier(allowingDashes: true) {
      report(location, "\(quotedForMessage(text)) is not an id (a letter, then letters, digits, -)")
    }
    return text
  }

  package mutating func parseSingleLine(_ text: String, _ key: String, limit: Int, _ location: SourceLocation)
    -> String
  {
    let length = text.count
    if text.trimmed.isEmpty || length > limit || text.contains(where: \.isNewline) {
      report(location, "a \(key) has 1 to \(limit) characters on one line, found \(length)")
    }
    return text
  }

  private mutating func parseConcept(_ text: String, _ location: SourceLocation) -> String {
    if text.trimmed.isEmpty || text.count > 40 || text.contains(where: \.isNewline) {
      report(location, "a concept has 1 to 40 characters, such as Lamport clock")
    }
    return text
  }

  package mutating func parseNumber(
    _ text: String, _ range: ClosedRange<Int>, _ key: String, _ location: SourceLocation
  )
    -> Int
  {
    guard let number = Int(text), range.contains(number) else {
      let rangeText = "\(range.lowerBound) to \(range.upperBound)"
      report(location, "\"\(key)\" must be a number from \(rangeText), found \(quotedForMessage(text))")
      return 0
    }
    return number
  }

  private mutating func parseMisconception(_ text: String, _ location: SourceLocation) -> String {
    if Misconception.text(text) == nil {
      let lastCode = Misconception.codes.last ?? ""
      report(
        location,
        "\(quotedForMessage(text)) is not a misconception (M1 to \(lastCode)); see `netsplit help lesson`")
    }
    return text
  }
}
