import Conditions
import Engine

/// Parses paragraphs of prose, and questions with their options.
extension LessonReader {
  /// Parses prose with the markup `**term**`, `` `code` ``, `<kbd>key</kbd>` and `{live value}`.
  mutating func paragraph(_ lines: [LessonSource.Line], as role: Paragraph.Role) -> Paragraph? {
    if role == .codeBlock { return Paragraph(codeBlock: lines) }
    var scanner = ProseScanner(lines)
    var spans: [Paragraph.Span] = []
    var words = 0
    let after = scanner.takeAfterMarker()
    if let after, !tasksSoFar.contains(after.text) {
      let near = didYouMean(after.text, among: tasksSoFar)
      report(after.place, "no earlier goal or replay is named \(quotedForMessage(after.text))\(near)")
    }
    while let piece = scanner.next() {
      switch piece.kind {
      case .unclosed(let mark):
        report(piece.place, "\(mark) is not closed in this paragraph")
        return nil
      case .plain: spans.append(.plain(piece.text))
      case .term: spans.append(.term(piece.text))
      case .code: spans.append(.code(piece.text))
      case .key: spans.append(.key(piece.text))
      case .live:
        words += 1
        if let condition = liveValue(piece.text, at: piece.place) { spans.append(.live(condition)) }
        continue
      }
      words += piece.text.words.filter { $0.text.contains { $0.isLetter || $0.isNumber } }.count
    }
    return Paragraph(spans: spans, wordCount: words, after: after?.text, role: role)
  }

  private mutating func liveValue(_ text: String, at place: SourceLocation) -> CheckedCondition? {
    do {
      let expression = try ConditionText.parse(text, at: place)
      guard let scope = scopeHere() else { return nil }
      let checked = try ConditionCheck.check(expression, as: nil, in: scope)
      guard !checked.needsTrace else {
        report(place, "a live value shows the current state; it can't query the trace")
        return nil
      }
      return checked
    } catch {
      report([error])
      return nil
    }
  }

  // MARK: questions

  private struct OptionDraft {
    var text: String
    var isRight: Bool
    var line: Int
    var reason: String?
    var truth: CheckedCondition?
    var hasTruth = false
  }

  mutating func question(_ fence: LessonSource.Fence) -> Question? {
    var prompt: [String] = []
    var options: [OptionDraft] = []
    var isInReason = false
    var variants: [(swaps: [Question.Swap], place: SourceLocation)] = []
    for (text, place) in statements(fence) {
      if let line = keyed(text, at: place), line.key == "variant" {
        variants += swaps(line.rest, at: line.place).map { [($0, line.place)] } ?? []
      } else if let option = optionStart(text) {
        options.append(OptionDraft(text: option.text, isRight: option.isRight, line: place.line))
        isInReason = false
        if option.text.isEmpty { report(place, "this option is empty") }
      } else if text.hasPrefix("- [") || text.hasPrefix("-[") {
        report(place, "write an option as - [x] right or - [ ] wrong")
      } else if options.isEmpty {
        prompt.append(text)
      } else {
        read(text, at: place, into: &options[options.count - 1], &isInReason)
      }
    }
    if prompt.isEmpty { report(fence.line, 1, "\"\(fence.verb)\" needs a question before its options") }
    if prompt.joined(separator: " ").count > 600 {
      report(fence.line, 1, "a question has at most 600 characters")
    }
    check(options, fence)
    return fence.id.map { id in
      let finished = options.enumerated().map { index, option in
        Question.Option(
          text: option.text, isRight: option.isRight, reason: option.reason ?? "", truth: option.truth,
          line: option.line, number: index + 1)
      }
      var question = Question(id: id, prompt: prompt.joined(separator: " "), options: finished)
      question.variants = checked(variants, for: question)
      return question
    }
  }

  func optionStart(_ text: String) -> (text: String, isRight: Bool)? {
    if text.hasPrefix("- [x]") || text.hasPrefix("- [X]") { return (text.dropFirst(5).trimmed, true) }
    if text.hasPrefix("- [ ]") { return (text.dropFirst(5).trimmed, false) }
    return nil
  }

  /// Parses a line below an option: its reason, its truth, or the continuation of the line above.
  private mutating func read(
    _ text: String, at place: SourceLocation, into option: inout OptionDraft, _ isInReason: inout Bool
  ) {
    let line = keyed(text, at: place)
    switch line?.key {
    case "why", "because", "right if":
      if line?.key != "why" { report(place, "feedback is now written why: followed by a full sentence") }
      if option.reason != nil { report(place, "an option can have only one why: line") }
      if line?.rest.isEmpty ?? true { report(place, "this reason is empty") }
      option.reason = line?.rest
      isInReason = true
    case "truth":
      guard let line else { return }
      if option.hasTruth { report(place, "an option can have only one truth: line") }
      option.hasTruth = true
      option.truth = condition(line.rest, at: line.place, everyRun: true)
    default:
      if isInReason {
        option.reason = (option.reason ?? "") + " " + text
      } else {
        option.text += " " + text
      }
    }
  }

  private mutating func check(_ options: [OptionDraft], _ fence: LessonSource.Fence) {
    guard (2...9).contains(options.count) else {
      report(fence.line, 1, "a question needs 2 to 9 options, found \(options.count)")
      return
    }
    let right = options.filter(\.isRight).count
    if right != 1 { report(fence.line, 1, "a question needs exactly one right option, found \(right)") }
    for option in options {
      if option.reason == nil {
        report(
          option.line, 1, "this option has no feedback; add a why: line that says why it's right or wrong")
      }
      if option.text.count > 200 { report(option.line, 1, "an option has at most 200 characters") }
      if (option.reason ?? "").count > 400 { report(option.line, 1, "a reason has at most 400 characters") }
    }
  }
}

extension Paragraph {
  init(codeBlock lines: [LessonSource.Line]) {
    self.init(spans: lines.map { .code($0.text) }, wordCount: 0, role: .codeBlock)
  }
}

/// Splits a paragraph into plain text and marked pieces. A line end counts as a blank.
struct ProseScanner {
  enum Kind: Equatable { case plain, term, code, key, live, unclosed(String) }
  struct Piece {
    let kind: Kind
    let text: String
    let place: SourceLocation
  }
  private var characters: [Character] = []
  private var places: [SourceLocation] = []
  private var offset = 0

  init(_ lines: [LessonSource.Line]) {
    for line in lines {
      if !characters.isEmpty {
        characters.append(" ")
        places.append(SourceLocation(line.number, 1))
      }
      let indent = line.text.indent
      for (column, character) in line.text.enumerated() where column >= indent {
        characters.append(character)
        places.append(SourceLocation(line.number, column + 1))
      }
    }
  }

  /// Consumes a leading `[after NAME]`, and returns the name.
  mutating func takeAfterMarker() -> Piece? {
    let opening = Array("[after ")
    guard characters.starts(with: opening), let end = characters.firstIndex(of: "]") else { return nil }
    offset = characters[(end + 1)...].firstIndex { $0 != " " } ?? characters.count
    return Piece(kind: .plain, text: String(characters[opening.count..<end]), place: places[opening.count])
  }

  private func mark(at index: Int) -> (open: String, close: [Character], kind: Kind)? {
    guard index < characters.count else { return nil }
    switch characters[index] {
    case "{": return ("{", ["}"], .live)
    case "`": return ("`", ["`"], .code)
    case "<" where characters[index...].starts(with: "<kbd>"): return ("<kbd>", Array("</kbd>"), .key)
    case "*" where index + 1 < characters.count && characters[index + 1] == "*":
      return ("**", ["*", "*"], .term)
    default: return nil
    }
  }

  mutating func next() -> Piece? {
    guard offset < characters.count else { return nil }
    let start = offset
    guard let mark = mark(at: offset) else {
      while offset < characters.count, self.mark(at: offset) == nil { offset += 1 }
      return Piece(kind: .plain, text: String(characters[start..<offset]), place: places[start])
    }
    let inner = start + mark.open.count
    var end = inner
    while end + mark.close.count <= characters.count {
      if Array(characters[end..<(end + mark.close.count)]) == mark.close {
        offset = end + mark.close.count
        let place = inner < places.count ? places[inner] : places[start]
        return Piece(kind: mark.kind, text: String(characters[inner..<end]), place: place)
      }
      end += 1
    }
    offset = characters.count
    return Piece(kind: .unclosed(mark.open), text: "", place: places[start])
  }
}
