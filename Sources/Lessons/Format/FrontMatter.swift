import Conditions
import Engine

/// Parses front matter with lines of the form `key: scalar` and `key: [a, b]`. Scalars are kept as text.
///
/// This is a small part of YAML, with quotes, comments and lists of `- item` lines. The library for all of it
/// needs all of Foundation, which adds 40 MB to the program.
struct FrontMatter {
  private(set) var problems: [Diagnostic] = []
  private var values: [(key: String, value: Value, place: SourceLocation)] = []

  private enum Value {
    case scalar(String), list([String])
  }
  private static let keys = [
    "id", "was", "title", "subtitle", "summary", "chapter", "needs", "minutes", "breaks", "concepts", "lang",
  ]
  private static let listKeys = ["needs", "breaks", "concepts"]
  /// The maximum number of lines in the front matter.
  private static let lineLimit = 50

  init(_ lines: [LessonSource.Line]) {
    guard lines.count <= Self.lineLimit, lines.allSatisfy({ $0.text.count <= 1_000 }) else {
      report(
        SourceLocation(2, 1),
        "the front matter has more than \(Self.lineLimit) lines or a line over 1000 characters")
      return
    }
    var rest = lines.filter { !Self.uncommented($0.text).trimmed.isEmpty }[...]
    while let line = rest.popFirst() {
      let more = rest.prefix { $0.text.indent > line.text.indent || $0.text.trimmed.hasPrefix("- ") }
      rest = rest.dropFirst(more.count)
      read(line, continuedBy: more.map { Self.uncommented($0.text).trimmed })
    }
  }

  private mutating func report(_ place: SourceLocation, _ message: String) {
    problems.append(Diagnostic(line: place.line, column: place.column, message))
  }

  private mutating func read(_ line: LessonSource.Line, continuedBy more: [String]) {
    let text = Self.uncommented(line.text)
    let start = SourceLocation(line.number, text.indent + 1)
    guard let colon = text.firstIndex(of: ":"), !text[..<colon].trimmed.isEmpty else {
      return report(start, "write each line of the front matter as key: value")
    }
    let key = text[..<colon].trimmed
    let rest = text[colon...].dropFirst()
    guard Self.keys.contains(key) else {
      let near = didYouMean(key, among: Self.keys)
      let list = Self.keys.joined(separator: ", ")
      return report(start, "unknown key \(quotedForMessage(key)); keys are \(list)\(near)")
    }
    if let first = values.first(where: { $0.key == key }) {
      return report(SourceLocation(first.place.line, 1), "the key \"\(key)\" appears twice, first here")
    }
    let place = SourceLocation(line.number, text.count - rest.count + rest.indent + 1)
    let whole = ([rest.trimmed] + more).joined(separator: " ").trimmed
    var items: [String]?
    if whole.hasPrefix("["), whole.hasSuffix("]") {
      items = Self.split(String(whole.dropFirst().dropLast()), at: ",").map(\.trimmed).filter { !$0.isEmpty }
    } else if whole.hasPrefix("- "), rest.trimmed.isEmpty, more.allSatisfy({ $0.hasPrefix("- ") }) {
      items = more.map { $0.dropFirst().trimmed }
    }
    guard Self.listKeys.contains(key) == (items != nil) else {
      return report(place, "write \"\(key)\" as \(key): \(items == nil ? "[a, b]" : "value")")
    }
    guard items?.contains(where: { $0.hasPrefix("[") }) != true else {
      return report(place, "\"\(key)\" must be a list of words: [a, b]")
    }
    values.append((key, items.map { .list($0.map(Self.unquoted)) } ?? .scalar(Self.unquoted(whole)), place))
  }

  private static func uncommented(_ line: String) -> String {
    line.contains("#") ? String(split(" " + line, at: " #")[0].dropFirst()) : line
  }
  /// Splits a text outside of quotes. A quote counts only where a value begins, so `Little's law` has none.
  private static func split(_ text: String, at separator: String) -> [String] {
    if separator == ",", !text.contains("\""), !text.contains("'") {
      return text.split(separator: ",", omittingEmptySubsequences: false).map(String.init)
    }
    var parts = [""]
    var rest = text[...]
    var quote: Character?
    var last: Character = ","
    while let next = rest.first {
      if quote == nil, rest.hasPrefix(separator) {
        parts.append("")
        rest = rest.dropFirst(separator.count)
        last = ","
        continue
      }
      let isEscape = quote == "\"" && next == "\\" || quote == "'" && rest.hasPrefix("''")
      if next == quote, !isEscape {
        quote = nil
      } else if quote == nil, "\"'".contains(next), ":,[-".contains(last) {
        quote = next
      }
      parts[parts.count - 1] += rest.prefix(isEscape ? 2 : 1)
      rest = rest.dropFirst(isEscape ? 2 : 1)
      if next != " " { last = next }
    }
    return parts
  }
  private static func unquoted(_ text: String) -> String {
    if text.count >= 2, text.first == "'", text.last == "'" {
      return String(text.dropFirst().dropLast()).replacing("''", with: "'")
    }
    guard text.first == "\"", var reader = try? TokenReader(text), let token = reader.take(), reader.isAtEnd
    else { return text }
    return token.text
  }

  /// Returns the header; nil if something is missing or wrong.
  mutating func header() -> Header? {
    let isSound = problems.isEmpty
    for key in ["id", "title", "chapter", "minutes"] where !values.contains(where: { $0.key == key }) {
      if isSound { report(SourceLocation(1, 1), "the front matter has no \"\(key)\"") }
    }
    var header = Header(id: "", title: "", chapter: 0, minutes: 0)
    fill(&header)
    return problems.isEmpty ? header : nil
  }

  private mutating func fill(_ header: inout Header) {
    for (key, value, place) in values {
      switch (key, value) {
      case ("id", .scalar(let text)): header.id = word(text, place)
      case ("title", .scalar(let text)): header.title = line(text, key, limit: 80, place)
      case ("subtitle", .scalar(let text)): header.subtitle = line(text, key, limit: 80, place)
      case ("summary", .scalar(let text)): header.summary = line(text, key, limit: 240, place)
      case ("was", .scalar(let text)): header.formerID = word(text, place)
      case ("chapter", .scalar(let text)): header.chapter = number(text, 1...99, key, place)
      case ("minutes", .scalar(let text)): header.minutes = number(text, 1...240, key, place)
      case ("lang", .scalar(let text)): header.lang = word(text, place)
      case ("needs", .list(let items)): header.needs = items.map { word($0, place) }
      case ("breaks", .list(let items)): header.breaks = items.map { misconception($0, place) }
      case ("concepts", .list(let items)): header.concepts = items.map { concept($0, place) }
      default: report(place, "\"\(key)\" has the wrong form")
      }
    }
  }

  func has(_ key: String) -> Bool { values.contains { $0.key == key } }

  /// Returns the original header with the title and language of a translation; nil if something is wrong.
  ///
  /// - Parameter lang: The language that the file's name contains; nil if there is none.
  mutating func header(translating original: Header, lang: String?) -> Header? {
    let isSound = problems.isEmpty
    for key in ["id", "lang"] where isSound && !has(key) {
      report(SourceLocation(1, 1), "the front matter has no \"\(key)\"")
    }
    var header = original
    fill(&header)
    guard problems.isEmpty else { return nil }
    var expected = original
    expected.title = header.title
    expected.subtitle = header.subtitle
    expected.summary = header.summary
    expected.concepts = header.concepts
    expected.lang = lang ?? header.lang
    guard header == expected, header.lang != original.lang else {
      reportChange(of: original, expected)
      return nil
    }
    return header
  }

  private mutating func reportChange(of original: Header, _ expected: Header) {
    for (key, value, place) in values {
      switch (key, value) {
      case ("id", .scalar(original.id)), ("title", _), ("subtitle", _), ("summary", _), ("concepts", _),
        ("was", .scalar(original.formerID ?? "")), ("needs", .list(original.needs)),
        ("breaks", .list(original.breaks)), ("chapter", .scalar("\(original.chapter)")),
        ("minutes", .scalar("\(original.minutes)")):
        break
      case ("lang", .scalar(original.lang)):
        report(place, "the original is already in \(original.lang)")
      case ("lang", .scalar(expected.lang)): break
      case ("lang", _): report(place, "the file name says that the language is \(expected.lang)")
      case ("id", _): report(place, "this is the translation of \"\(original.id)\" and must use that id")
      default: report(place, "\"\(key)\" differs from the original; leave it out")
      }
    }
  }

  private mutating func word(_ text: String, _ place: SourceLocation) -> String {
    if !text.isIdentifier(dashes: true) {
      report(place, "\(quotedForMessage(text)) is not an id (a letter, then letters, digits, -)")
    }
    return text
  }

  private mutating func line(_ text: String, _ key: String, limit: Int, _ place: SourceLocation) -> String {
    let length = text.count
    if text.trimmed.isEmpty || length > limit || text.contains(where: \.isNewline) {
      report(place, "a \(key) has 1 to \(limit) characters on one line, found \(length)")
    }
    return text
  }

  private mutating func concept(_ text: String, _ place: SourceLocation) -> String {
    if text.trimmed.isEmpty || text.count > 40 || text.contains(where: \.isNewline) {
      report(place, "a concept has 1 to 40 characters, such as Lamport clock")
    }
    return text
  }

  private mutating func number(
    _ text: String, _ range: ClosedRange<Int>, _ key: String, _ place: SourceLocation
  )
    -> Int
  {
    guard let number = Int(text), range.contains(number) else {
      let words = "\(range.lowerBound) to \(range.upperBound)"
      report(place, "\"\(key)\" must be a number from \(words), found \(quotedForMessage(text))")
      return 0
    }
    return number
  }

  private mutating func misconception(_ text: String, _ place: SourceLocation) -> String {
    if Misconception.text(text) == nil {
      let last = Misconception.codes.last ?? ""
      report(
        place,
        "\(quotedForMessage(text)) is not a misconception (M1 to \(last)); see `netsplit help lesson`")
    }
    return text
  }
}
