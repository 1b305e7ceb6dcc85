import Conditions
import Documents
import Engine

/// Parses prose paragraphs and multiple-choice questions.
extension LessonReader {
  /// Parses prose with the markup `**term**`, `` `code` ``, `<kbd>key</kbd>` and `{expression}`. An
  /// expression in braces is a live value, which is evaluated in the simulation.
  mutating func paragraph(_ lines: [DocumentSource.Line], as role: ProseRole) -> Paragraph? {
    if role == .codeBlock { return Paragraph(spans: lines.map { .code($0.text) }, wordCount: 0, role: role) }
    var scanner = ProseScanner(lines)
    var spans: [Paragraph.Span] = []
    var wordCount = 0
    while let piece = scanner.next() {
      switch piece.kind {
      case .unclosed:
        report(piece.location, "\(piece.text) is not closed in this paragraph")
        return nil
      case .plain, .link: spans.append(.plain(piece.text))
      case .bold: spans.append(.term(piece.text))
      case .code: spans.append(.code(piece.text))
      case .key: spans.append(.key(piece.text))
      case .live:
        wordCount += 1
        if let condition = liveValue(piece.text, at: piece.location) { spans.append(.live(condition)) }
        continue
      }
      wordCount += piece.text.words.filter { $0.text.contains { $0.isLetter || $0.isNumber } }.count
    }
    return Paragraph(spans: spans, wordCount: wordCount, role: role)
  }

  private mutating func liveValue(_ text: String, at location: SourceLocation) -> CheckedCondition? {
    do {
      let expression = try ConditionText.parse(text, at: location)
      guard let scope = currentScope() else { return nil }
      let condition = try ConditionCheck.check(expression, as: nil, in: scope)
      guard !condition.needsTrace else {
        report(location, "a live value shows the current state; it can't query the trace")
        return nil
      }
      return condition
    } catch {
      report([error])
      return nil
    }
  }

  // MARK: Questions

  /// A partially parsed option, whose `why:` and `truth:` lines may not have been read yet.
  private struct OptionDraft {
    var text: String
    var isCorrect: Bool
    var line: Int
    var reason: String?
    var truth: CheckedCondition?
    var hasTruth = false
  }

  mutating func question(_ fence: DocumentSource.Fence) -> Question? {
    var prompt: [String] = []
    var options: [OptionDraft] = []
    var isInReason = false
    var variants: [([Question.Substitution], SourceLocation)] = []
    var staysInLesson = false
    for (text, location) in statements(fence) {
      // With a capital, these two words can also start a sentence.
      let line = splitAtColon(text, at: location)
      if let line, line.key == "review" || line.key.spells("review") && line.rest.words.count == 1 {
        if !line.rest.spells("no") { report(line.location, "write review: no, or leave this line out") }
        staysInLesson = true
      } else if let line, line.key == "variant" || line.key.spells("variant") && line.rest.contains("=") {
        if let substitutions = parseSubstitutions(line.rest, at: line.location) {
          variants.append((substitutions, line.location))
        }
      } else if let option = text.checkbox {
        options.append(OptionDraft(text: option.text, isCorrect: option.isChecked, line: location.line))
        isInReason = false
        if option.text.isEmpty { report(location, "this option is empty") }
      } else if text.hasPrefix("- [") || text.hasPrefix("-[") {
        report(location, "write an option as - [x] right or - [ ] wrong")
      } else if Self.resemblesTruth(text), options.isEmpty || line?.key.spells("truth") != true {
        report(location, "write this line as truth: condition, under the option that it's about")
      } else if options.isEmpty {
        prompt.append(text)
      } else {
        read(text, at: location, into: &options[options.count - 1], &isInReason)
      }
    }
    if prompt.isEmpty { report(fence.line, 1, "\"\(fence.kind)\" needs a question before its options") }
    if prompt.joined(separator: " ").count > LessonLimits.maxQuestionLength {
      report(fence.line, 1, "a question has at most \(LessonLimits.maxQuestionLength) characters")
    }
    check(options, fence)
    guard let id = fence.id else { return nil }
    let finalOptions = options.enumerated().map { index, option in
      Question.Option(
        text: option.text, isCorrect: option.isCorrect, reason: option.reason ?? "", truth: option.truth,
        line: option.line, number: index + 1)
    }
    var question = Question(id: id, prompt: prompt.joined(separator: " "), options: finalOptions)
    question.variants = validatedVariants(variants, for: question)
    question.staysInLesson = staysInLesson
    question.fingerprint = Digest.short(of: [question.prompt] + options.map { "\($0.isCorrect) \($0.text)" })
    return question
  }

  /// Whether a line is meant as `truth: condition`. If it were taken for text, it would give the answer away,
  /// and nothing would check it.
  private static func resemblesTruth(_ text: String) -> Bool {
    let start = text.drop { !$0.isLetter }
    let word = start.prefix(while: \.isLetter).lowercased()
    guard word.first == "t",
      word == "true" || word.count >= 4 && closestMatch(to: word, among: ["truth"]) != nil
    else { return false }
    let rest = start.dropFirst(word.count)
    let marks = rest.prefix { $0.isBlank || $0.isDash || "*_:;=".contains($0) }
    if word == "truth", marks.contains(":") { return true }
    guard let condition = try? ConditionText.parse(rest[marks.endIndex...], at: SourceLocation(1, 1)) else {
      return false
    }
    return marks.contains(":") && word != "true" || condition.text.contains(where: "(<>=".contains)
  }

  /// Parses a line below an option: `why:`, `truth:`, or a continuation of the previous line.
  private mutating func read(
    _ text: String, at location: SourceLocation, into option: inout OptionDraft, _ isInReason: inout Bool
  ) {
    let line = splitAtColon(text, at: location)
    // In the middle of a reason, Why: starts a sentence.
    let isKey = line?.key.spells("truth") == true || line?.key.spells("why") == true && option.reason == nil
    let key = isKey ? line?.key.lowercased() : line?.key
    switch key {
    case "why", "because", "right if":
      if key != "why" { report(location, "feedback is now written why: followed by a full sentence") }
      if option.reason != nil { report(location, "an option can have only one why: line") }
      if line?.rest.isEmpty ?? true { report(location, "this reason is empty") }
      option.reason = line?.rest
      isInReason = true
    case "truth":
      guard let line else { return }
      if option.hasTruth { report(location, "an option can have only one truth: line") }
      option.hasTruth = true
      option.truth = condition(line.rest, at: line.location, includingLaterRuns: true)
    default:
      if isInReason {
        option.reason = (option.reason ?? "") + " " + text
      } else {
        option.text += " " + text
      }
    }
  }

  private mutating func check(_ options: [OptionDraft], _ fence: DocumentSource.Fence) {
    guard (2...9).contains(options.count) else {
      report(fence.line, 1, "a question needs 2 to 9 options, found \(options.count)")
      return
    }
    let correctCount = options.filter(\.isCorrect).count
    if correctCount != 1 {
      report(fence.line, 1, "a question needs exactly one right option, found \(correctCount)")
    }
    for option in options {
      if option.reason == nil {
        report(
          option.line, 1, "this option has no feedback; add a why: line that says why it's right or wrong")
      }
      if option.text.count > LessonLimits.maxOptionLength {
        report(option.line, 1, "an option has at most \(LessonLimits.maxOptionLength) characters")
      }
      if (option.reason ?? "").count > LessonLimits.maxReasonLength {
        report(option.line, 1, "a reason has at most \(LessonLimits.maxReasonLength) characters")
      }
    }
  }
}
