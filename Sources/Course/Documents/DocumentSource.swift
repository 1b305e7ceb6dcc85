import Engine
import Sessions

/// A document split into front matter, steps, paragraphs and fences (fenced code blocks). The text inside
/// them is still unparsed.
package struct DocumentSource {
  package struct Line: Equatable, Sendable {
    package let number: Int
    package let text: String

    package init(number: Int, text: String) {
      self.number = number
      self.text = text
    }

    /// Returns the line with `marker` replaced by spaces, which preserves column numbers, or nil if the line
    /// doesn't start with it.
    func blankingPrefix(_ marker: String) -> Line? {
      guard text.dropFirst(text.indent).hasPrefix(marker) else { return nil }
      let end = text.indent + marker.count
      return Line(number: number, text: String(repeating: " ", count: end) + text.dropFirst(end))
    }

    /// Returns the line without its bullet, or nil if it isn't a list item.
    fileprivate var item: Line? {
      text.listItem == nil ? nil : blankingPrefix(String(text.trimmed.prefix(2)))
    }

    /// Whether it's `---`, which an editor may have turned into a longer dash.
    fileprivate var isRule: Bool {
      let dashes = text.trimmed
      return dashes == "---" || dashes.utf8.count >= 3 && dashes.allSatisfy(\.isDash)
    }
  }

  package struct Fence {
    /// The words after the opening backticks, with their 1-based columns. The first is the fence's kind.
    package let words: [(text: String, column: Int)]
    package let line: Int
    package var lines: [Line]
    package var kind: String { words.first?.text ?? "" }
    package var id: String? { words.count > 1 ? words[1].text : nil }

    package init(words: [(text: String, column: Int)], line: Int, lines: [Line]) {
      self.words = words
      self.line = line
      self.lines = lines
    }
  }

  package enum Part {
    case paragraph([Line], ProseRole)
    case fence(Fence)

    package var lines: [Line] {
      switch self {
      case .paragraph(let lines, _): lines
      case .fence(let fence): fence.lines
      }
    }

    package func isFence(among kinds: [String]) -> Bool {
      if case .fence(let fence) = self { kinds.contains(fence.kind) } else { false }
    }
  }

  package struct Step {
    package let id: String
    package let title: String
    package let line: Int
    package var parts: [Part] = []

    /// A hash of the title and the text. It leaves out the choice of headlines, since that changes nothing
    /// that a recording or a submission depends on.
    package var hash: UInt64 {
      let lines = parts.filter { !$0.isFence(among: ["headlines"]) }.flatMap { part -> [String] in
        switch part {
        case .paragraph(let lines, _): lines.map(\.text)
        case .fence(let fence): fence.words.map(\.text) + fence.lines.map(\.text)
        }
      }
      return Digest(lines: [title] + lines).value
    }
  }

  package private(set) var frontMatter: [Line] = []
  package var steps: [Step] = []
  package private(set) var problems: [Diagnostic] = []
  private var isAllProse = false
  private var isChallenge = false

  /// The maximum number of errors reported for one file.
  static let maxProblems = 100
  package static let maxBytes = 1 << 20
  package static let maxSteps = 200
  /// The maximum length of a paragraph, in characters.
  package static let maxParagraphLength = 4_000

  /// The id of a lesson's closing summary.
  package static let recapID = "recap"
  /// The id of a challenge's only step, which has no heading.
  package static let challengeStepID = "challenge"

  /// - Parameters:
  ///   - isAllProse: Whether every step can have the headings, lists and code blocks of a recap.
  ///   - isChallenge: Whether the whole text is a single step, without a heading.
  package init(_ text: String, isAllProse: Bool = false, isChallenge: Bool = false) {
    self.isAllProse = isAllProse
    self.isChallenge = isChallenge
    guard text.utf8.count <= Self.maxBytes else {
      report(1, 1, "this file is larger than \(Self.maxBytes >> 20) MiB, the limit for a document")
      return
    }
    let uncommented = UncommentedLines(Self.lines(of: text))
    let lines = uncommented.lines.enumerated().map { Line(number: $0 + 1, text: $1) }
    if let line = uncommented.unclosedLine { report(line, 1, "this comment has no closing -->") }
    reportControlCharacters(in: lines)
    guard problems.isEmpty else { return }
    var rest = lines[...]
    readFrontMatter(&rest)
    if problems.isEmpty { readSteps(&rest) }
  }

  /// Reads only the front matter, which is enough to list the lesson.
  package init(headerOf lines: [String]) {
    var rest = UncommentedLines(lines).lines.enumerated().map { Line(number: $0 + 1, text: $1) }[...]
    readFrontMatter(&rest)
    reportControlCharacters(in: frontMatter)
  }

  /// Whether it's a challenge that has attacks in place of a goal.
  package var isDesignChallenge: Bool {
    isChallenge && steps.flatMap(\.parts).contains { $0.isFence(among: ["attack"]) }
  }

  /// Returns a value from the front matter as it's written, without checking it or the other keys.
  package func field(_ key: String) -> String? {
    frontMatter.first { $0.text.hasKey(key) }.map { $0.text.drop { $0 != ":" }.dropFirst().trimmed }
  }

  private mutating func report(_ line: Int, _ column: Int, _ message: String) {
    guard problems.count < Self.maxProblems else { return }
    problems.append(Diagnostic(line: line, column: column, message))
  }

  private static func lines(of text: String) -> [String] {
    text.utf8.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map { line in
      String(decoding: line.last == UInt8(ascii: "\r") ? line.dropLast() : line, as: UTF8.self)
    }
  }

  /// Reports control characters, which could corrupt the terminal when the text is displayed.
  private mutating func reportControlCharacters(in lines: [Line]) {
    for line in lines {
      for (index, scalar) in line.text.unicodeScalars.enumerated() {
        guard isForbiddenInText(scalar), scalar != "\t" else { continue }
        let code = String(scalar.value, radix: 16, uppercase: true)
        report(line.number, index + 1, "the invisible character U+\(code) isn't allowed here")
        break
      }
    }
  }

  private mutating func readFrontMatter(_ lines: inout ArraySlice<Line>) {
    lines = lines.drop { $0.text.isBlankOrComment }
    guard let first = lines.first, first.isRule else {
      report(1, 1, "the file must begin with front matter between two --- lines")
      return
    }
    let body = lines.dropFirst()
    guard let end = body.firstIndex(where: \.isRule) else {
      report(first.number, 1, "the front matter has no closing --- line")
      lines = []
      return
    }
    frontMatter = Array(body[..<end])
    lines = body[(end + 1)...]
  }

  private mutating func readSteps(_ lines: inout ArraySlice<Line>) {
    var paragraph: [Line] = []
    var hasReportedPreamble = false
    if isChallenge {
      steps = [Step(id: Self.challengeStepID, title: "Challenge", line: lines.first?.number ?? 1)]
    }
    while let line = lines.popFirst() {
      let marker = line.text.fenceMarker
      let isHeading = line.text.hasPrefix("#") || line.text.indent > 0 && line.text.trimmed.hasPrefix("##")
      if marker != nil || isHeading || line.text.trimmed.isEmpty
        || allowsRichText && startsItem(line, after: paragraph)
      {
        addProse(paragraph)
        paragraph = []
      }
      if let marker {
        if let fence = readFence(line, marker: marker, &lines) { add(fence, &hasReportedPreamble) }
      } else if allowsRichText, let heading = line.blankingPrefix("### ") {
        let title = String(repeating: " ", count: heading.text.indent) + heading.text.trimmed
        add([Line(number: heading.number, text: title)], as: .heading)
      } else if isHeading {
        addStep(line)
      } else if !line.text.trimmed.isEmpty {
        if steps.isEmpty {
          reportPreamble(line.number, &hasReportedPreamble)
        } else {
          paragraph.append(line)
        }
      }
    }
    addProse(paragraph)
    if steps.isEmpty, problems.isEmpty { report(1, 1, "the file needs at least one heading: ## id · Title") }
  }

  /// Only `- ` in the margin interrupts a paragraph, since a sentence can be wrapped before any other mark.
  private func startsItem(_ line: Line, after paragraph: [Line]) -> Bool {
    line.text.hasPrefix("- ")
      || line.text.listItem != nil
        && (paragraph.first.map { $0.text.indent >= line.text.indent && $0.item != nil } ?? true)
  }

  private var allowsRichText: Bool { isAllProse || steps.last?.id == Self.recapID }

  /// Reports text that comes before the first step, at most once per file.
  private mutating func reportPreamble(_ line: Int, _ hasReportedPreamble: inout Bool) {
    if !hasReportedPreamble { report(line, 1, "text before the first step: begin with ## id · Title") }
    hasReportedPreamble = true
  }

  /// Adds a fence. A code block is prose, so it becomes a paragraph.
  private mutating func add(_ fence: Fence, _ hasReportedPreamble: inout Bool) {
    guard !steps.isEmpty else {
      reportPreamble(fence.line, &hasReportedPreamble)
      return
    }
    if fence.kind == "text" {
      add(fence.lines, as: .codeBlock)
      return
    }
    steps[steps.count - 1].parts.append(.fence(fence))
  }

  private mutating func addProse(_ lines: [Line]) {
    if allowsRichText, let first = lines.first?.item {
      add([first] + lines.dropFirst(), as: .item)
    } else {
      add(lines, as: .body)
    }
  }

  private mutating func add(_ paragraph: [Line], as role: ProseRole) {
    guard let first = paragraph.first, !steps.isEmpty else { return }
    let length = paragraph.reduce(0) { $0 + $1.text.count + 1 }
    guard length <= Self.maxParagraphLength else {
      report(first.number, 1, "this paragraph has more than \(Self.maxParagraphLength) characters")
      return
    }
    steps[steps.count - 1].parts.append(.paragraph(paragraph, role))
  }

  /// Parses a heading such as `## id · Title`.
  private mutating func addStep(_ line: Line) {
    let text = line.text.trimmed
    guard !isChallenge else {
      report(line.number, 1, "a challenge has no headings")
      return
    }
    guard text.hasPrefix("##"), !text.hasPrefix("###") else {
      report(line.number, 1, "a step's heading is ## id · Title, and only the recap has ### headings")
      return
    }
    let column = line.text.indent + 3 + text.dropFirst(2).indent
    guard var (id, title) = Self.idAndTitle(inHeading: text) else {
      report(line.number, column, "a step needs an id and a title: ## id · Title")
      return
    }
    if id.spells(Self.recapID) { id = Self.recapID }
    if title.hasSuffix("#"), let hashes = title.firstRange(of: /\s#+$/) {
      title = title[..<hashes.lowerBound].trimmed
    }
    guard id.isIdentifier(allowingDashes: true) else {
      report(
        line.number, column, "\(quotedForMessage(id)) is not an id (a letter, then letters, digits, -)")
      return
    }
    if let duplicate = steps.first(where: { isAllProse ? $0.id.spells(id) : $0.id == id }) {
      report(line.number, column, "the step \"\(id)\" already exists on line \(duplicate.line)")
    }
    guard steps.count < Self.maxSteps else {
      let message = "more than \(Self.maxSteps) steps"
      if problems.last?.message != message { report(line.number, 1, message) }
      return
    }
    steps.append(Step(id: id, title: title, line: line.number))
  }

  /// Splits a heading at its `·`, or at the dash, colon or bullet that's easier to type.
  private static func idAndTitle(inHeading heading: String) -> (id: String, title: String)? {
    func isSeparator(_ character: Character) -> Bool { "·•∙⋅・:|".contains(character) || character.isDash }
    let text = heading.dropFirst(2).trimmed
    let id = text.prefix { !$0.isBlank && ($0 == "-" || !isSeparator($0)) }
    let rest = text[id.endIndex...].drop(while: \.isBlank)
    let separator = rest.first == "·" ? rest.prefix(1) : rest.prefix(while: isSeparator)
    guard !separator.isEmpty else {
      // Let the caller say what's wrong with the id.
      return text.firstIndex(of: "·").map { (text[..<$0].trimmed, text[$0...].dropFirst().trimmed) }
    }
    let title = rest[separator.endIndex...].trimmed
    return title.isEmpty ? nil : (String(id), title)
  }

  /// Consumes the body and closing line of the fence that `opening` starts.
  private mutating func readFence(_ opening: Line, marker: Substring, _ lines: inout ArraySlice<Line>)
    -> Fence?
  {
    let fenceLength = marker.count
    let indent = opening.text.indent
    var words = opening.blankingPrefix(String(marker))?.text.words ?? []
    if !words.isEmpty { words[0].text = words[0].text.lowercased() }
    var body: [Line] = []
    while let line = lines.first {
      let text = line.text.trimmed
      let backtickCount = text.prefix { $0 == marker.first }.count
      // Another fence or step starts here, so this fence was never closed.
      if backtickCount >= 3, backtickCount <= fenceLength, backtickCount < text.count { break }
      if line.text.hasPrefix("## "), line.text.contains("·") { break }
      lines.removeFirst()
      if text.count >= fenceLength, backtickCount == text.count {
        return Fence(words: words, line: opening.number, lines: body)
      }
      // As in Markdown, the contents lose as much indentation as the fence has.
      let margin = min(indent, line.text.indent)
      body.append(margin == 0 ? line : Line(number: line.number, text: String(line.text.dropFirst(margin))))
    }
    report(opening.number, 1, "this fence has no closing \(marker)")
    return lines.isEmpty ? nil : Fence(words: words, line: opening.number, lines: body)
  }
}

extension StringProtocol {
  /// The text without leading or trailing spaces of any kind.
  package var trimmed: String {
    let mayBeBlank = { (byte: UInt8?) in byte.map { $0 <= UInt8(ascii: " ") || $0 >= 0x80 } ?? false }
    // Most text has nothing to trim, and bytes are much cheaper to inspect than characters.
    let whole = String(self)
    guard mayBeBlank(whole.utf8.first) || mayBeBlank(whole.utf8.last) else { return whole }
    var text = whole.drop(while: \.isBlank)
    while text.last?.isBlank == true { text.removeLast() }
    return String(text)
  }

  /// The number of leading spaces and tabs.
  package var indent: Int { prefix(while: \.isBlank).count }

  /// What follows the line's bullet, in any of Markdown's styles or a word processor's, if it has one.
  package var listItem: String? {
    let text = drop(while: \.isBlank)
    guard let bullet = text.first, bullet.isDash || "*+•".contains(bullet),
      text.dropFirst().first?.isBlank == true
    else { return nil }
    return text.dropFirst().trimmed
  }

  /// The parts of a line such as `- [x] Yes.`, if it is one.
  package var checkbox: (text: String, isChecked: Bool)? {
    let text = trimmed
    let item = text.listItem ?? (text.first?.isDash == true ? String(text.dropFirst()) : text)
    guard item.first == "[", let end = item.firstIndex(of: "]") else { return nil }
    let mark = item[..<end].dropFirst().trimmed.lowercased()
    // Without a bullet, [] may be part of a sentence.
    let isBox = item != text || text.hasPrefix("[ ] ") || text.lowercased().hasPrefix("[x] ")
    guard isBox, mark.isEmpty || mark == "x" else { return nil }
    return (item[end...].dropFirst().trimmed, mark == "x")
  }

  /// The words of a name such as `timeout 1s`, plainly spelled, in lowercase, and without a comment.
  package var plainName: String {
    let words = removingComment(from: plainSpelling(of: String(self))).lowercased().words.map(\.text)
    return words.reduce("") { name, word in
      let unit = name.last?.isNumber == true ? timeUnit(spelled: word) : nil
      return name + (unit ?? (name.isEmpty ? word : " \(word)"))
    }
  }

  /// The line's first word in lowercase, without any colon.
  package var firstKeyword: String { drop(while: \.isBlank).prefix { !$0.isBlank && $0 != ":" }.lowercased() }

  /// Whether the line starts with a key, in any case, and a colon.
  package func hasKey(_ key: String) -> Bool {
    firstIndex(of: ":").map { self[..<$0].trimmed.spells(key) } ?? false
  }

  /// The words separated by spaces or tabs, each with its 1-based column.
  package var words: [(text: String, column: Int)] {
    var words: [(text: String, column: Int)] = []
    var word = ""
    for (offset, character) in self.enumerated() {
      if character.isBlank {
        if !word.isEmpty { words.append((word, offset + 1 - word.count)) }
        word = ""
      } else {
        word.append(character)
      }
    }
    if !word.isEmpty { words.append((word, count + 1 - word.count)) }
    return words
  }

  /// Like `words`, but commas separate them too.
  package var listedWords: [(text: String, column: Int)] { String(map { $0 == "," ? " " : $0 }).words }

  /// Whether the text is an ASCII letter followed by letters, digits or `_`, up to 64 characters in all. If
  /// `allowingDashes` is true, `-` is accepted too.
  package func isIdentifier(allowingDashes: Bool) -> Bool {
    guard let first, count <= TextLimits.maxIdentifierLength, first.isASCII, first.isLetter else {
      return false
    }
    return allSatisfy { character in
      let isAlphanumeric = character.isASCII && (character.isLetter || character.isNumber)
      return isAlphanumeric || character == "_" || (allowingDashes && character == "-")
    }
  }
}
