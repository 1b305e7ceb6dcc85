import Conditions
import Engine
import Sessions

/// Reads a translation `NAME.de.md` of the lesson `NAME.lesson.md` beside it.
///
/// A translation replaces the texts that learners read, and changes nothing else:
///
/// - The front matter has `id` as in the original, `lang`, `title`, `subtitle` and `summary`.
/// - `## step-id · Titel` finds its step by the id. Its paragraphs replace the original ones in order, each
///   with the same live values `{...}`.
/// - The `try:` line of a `do` fence counts as a paragraph, as do recap headings, items and code blocks.
/// - `predict`, `quiz`: the question, all options in order with their reasons, and any `variant:` lines.
/// - `goal`, `stretch`: a line for each label, as `label` or `label: condition`. A label has no colon.
/// - `watch`: a line for each, as `label -> pause "sentence"` or `label: condition -> pause "sentence"`.
/// - `hint`: the numbered hints. A hint that is a command stays as it is.
/// - Conditions, truths, scripts, scenarios and all other fences may be left out, or repeated without change.
///   A `note` may have any text.
///
/// A text without a translation is shown in the language of the original.
package enum LessonTranslation {
  /// Applies the translation `text` to a lesson that was read from the text `original`.
  ///
  /// - Parameter lang: The language in the translation's file name; nil if there is none.
  /// - Returns: The translated lesson, or nil and the errors. `missing` names the texts without a
  ///   translation. Positions are those in the translation.
  package static func apply(
    _ text: String, to lesson: Lesson, original: String, lang: String? = nil
  ) -> (lesson: Lesson?, problems: [Diagnostic], missing: [Diagnostic]) {
    let source = LessonSource(text)
    var reader = TranslationReader(source, original: LessonSource(original))
    guard source.problems.isEmpty || !source.steps.isEmpty else { return (nil, source.problems, []) }
    var matter = FrontMatter(source.frontMatter)
    var result = lesson
    if let header = matter.header(translating: lesson.header, lang: lang) { result.header = header }
    reader.report(matter.problems)
    if !matter.has("title") { reader.miss(1, "the title is not translated") }
    reader.read(into: &result.steps)
    let order = { (a: Diagnostic, b: Diagnostic) in (a.line, a.column) < (b.line, b.column) }
    let problems = reader.problems.sorted(by: order).prefix(LessonSource.problemLimit)
    return (problems.isEmpty ? result : nil, Array(problems), reader.missing.sorted(by: order))
  }
}

/// Replaces the texts in a lesson's steps by their translations, and collects the errors.
struct TranslationReader {
  let source: LessonSource
  let original: LessonSource
  /// Parses the line formats that lessons and translations share.
  let forms: LessonReader
  private(set) var problems: [Diagnostic]
  private(set) var missing: [Diagnostic] = []

  init(_ source: LessonSource, original: LessonSource) {
    self.source = source
    self.original = original
    forms = LessonReader(source)
    problems = source.problems
  }

  mutating func report(_ all: [Diagnostic]) { problems += all }
  mutating func report(_ line: Int, _ column: Int, _ message: String) {
    problems.append(Diagnostic(line: line, column: column, message))
  }
  mutating func report(_ place: SourceLocation, _ message: String) {
    report(place.line, place.column, message)
  }
  mutating func miss(_ line: Int, _ message: String) {
    missing.append(Diagnostic(line: line, column: 1, message))
  }

  mutating func read(into steps: inout [Step]) {
    let ids = steps.map(\.id)
    for raw in source.steps where !ids.contains(raw.id) {
      let message = "the original has no step \(quotedForMessage(raw.id))\(didYouMean(raw.id, among: ids))"
      report(raw.line, 4, message)
    }
    for index in steps.indices {
      var lines: [Int?] = Array(repeating: nil, count: steps[index].blocks.count)
      if let raw = source.steps.first(where: { $0.id == ids[index] }) {
        read(raw, into: &steps[index], &lines)
      } else {
        miss(1, "the step \"\(ids[index])\" is not translated")
      }
      report(steps[index].overlongPages(lines: lines))
    }
  }

  /// Translates one step. `lines` receives the line of each block's translation.
  private mutating func read(
    _ raw: LessonSource.Step, into step: inout Step, _ lines: inout [Int?]
  ) {
    step.title = raw.title
    let prose = step.indices { if case .say = $0 { true } else { false } }
    var paragraphs = 0
    var seen: [[String]] = []
    for part in raw.parts {
      switch part {
      case .paragraph(let text, let role):
        guard let line = text.first?.number else { continue }
        paragraphs += 1
        guard paragraphs <= prose.count else {
          if paragraphs == prose.count + 1 { tooMany(line, "paragraph", prose.count, in: raw.id) }
          continue
        }
        let index = prose[paragraphs - 1]
        guard case .say(let old) = step.blocks[index].content else { continue }
        lines[index] = line
        guard role == old.role else {
          report(
            line, 1, "this doesn't match the original; keep paragraphs, headings and try: lines in order")
          continue
        }
        if let new = paragraph(text, old) { step.blocks[index].content = .say(new) }
      case .fence(let fence):
        guard isKnown(fence) else { continue }
        let name = fence.words.prefix(2).map(\.text)
        read(fence, number: seen.count { $0 == name }, into: &step)
        seen.append(name)
      }
    }
    if paragraphs < prose.count {
      miss(raw.line, "\(paragraphs) of \(prose.count) paragraphs of the step \"\(raw.id)\" are translated")
    }
    missFences(of: step, raw, seen)
  }

  private mutating func isKnown(_ fence: LessonSource.Fence) -> Bool {
    if LessonReader.verbs.contains(fence.verb) { return true }
    let list = LessonReader.verbs.joined(separator: ", ")
    let near = didYouMean(fence.verb, among: LessonReader.verbs)
    report(
      fence.line, fence.words.first?.column ?? 1,
      "unknown fence \(quotedForMessage(fence.verb)); fences are \(list)\(near)")
    return false
  }

  func tooManyMessage(_ what: String, _ count: Int, in step: String) -> String {
    let has = count == 0 ? "no \(what)" : "only \(count) \(what)\(count == 1 ? "" : "s")"
    return "the step \"\(step)\" has \(has) in the original; a translation can't add any"
  }
  private mutating func tooMany(_ line: Int, _ what: String, _ count: Int, in step: String) {
    report(line, 1, tooManyMessage(what, count, in: step))
  }

  /// Reports the fences that contain texts for learners and have no translation.
  private mutating func missFences(of step: Step, _ raw: LessonSource.Step, _ seen: [[String]]) {
    var before: [[String]] = []
    for fence in fences(of: step.id) where Self.readable.contains(fence.verb) {
      let name = fence.words.prefix(2).map(\.text)
      before.append(name)
      if seen.count(where: { $0 == name }) < before.count(where: { $0 == name }) {
        miss(raw.line, "\"\(name.joined(separator: " "))\" of the step \"\(raw.id)\" is not translated")
      }
    }
  }
  /// The fences that contain texts for learners.
  private static let readable = ["predict", "quiz", "goal", "stretch", "watch", "hint"]

  /// Returns the fences of a step in the original.
  func fences(of step: String) -> [LessonSource.Fence] {
    original.steps.first { $0.id == step }?.parts.compactMap { part in
      if case .fence(let fence) = part { fence } else { nil }
    } ?? []
  }

  // MARK: prose

  /// Parses a translated paragraph. Its live values must be those of the original paragraph.
  private mutating func paragraph(_ lines: [LessonSource.Line], _ old: Paragraph) -> Paragraph? {
    if old.role == .codeBlock { return Paragraph(codeBlock: lines) }
    var scanner = ProseScanner(lines)
    if let after = scanner.takeAfterMarker(), after.text != old.after {
      report(after.place, "a translation inherits the [after NAME] of the original; leave it out")
    }
    let values = old.liveValues
    var new = Paragraph(spans: [], wordCount: 0, after: old.after, role: old.role)
    var used: [String] = []
    let before = problems.count
    while let piece = scanner.next() {
      switch piece.kind {
      case .unclosed(let mark): report(piece.place, "\(mark) is not closed in this paragraph")
      case .plain: new.spans.append(.plain(piece.text))
      case .term: new.spans.append(.term(piece.text))
      case .code: new.spans.append(.code(piece.text))
      case .key: new.spans.append(.key(piece.text))
      case .live:
        guard let text = parsed(piece.text, at: piece.place) else { continue }
        guard let value = values.first(where: { $0.text == text }) else {
          let near = didYouMean(text, among: values.map(\.text))
          report(piece.place, "the original has no live value {\(text)} in this paragraph\(near)")
          continue
        }
        used.append(text)
        new.spans.append(.live(value))
        new.wordCount += 1
        continue
      }
      new.wordCount += piece.text.words.filter { $0.text.contains { $0.isLetter || $0.isNumber } }.count
    }
    if problems.count == before, let lost = values.first(where: { !used.contains($0.text) }) {
      report(
        lines[0].number, 1, "the live value {\(lost.text)} of the original is missing in this paragraph")
    }
    return problems.count == before ? new : nil
  }

  /// Returns a condition in the printer's canonical form.
  func printed(_ text: String, at place: SourceLocation) throws(Diagnostic) -> String {
    try ConditionText.parse(text, at: place).text
  }
  private mutating func parsed(_ text: String, at place: SourceLocation) -> String? {
    do { return try printed(text, at: place) } catch {
      report([error])
      return nil
    }
  }

  /// Reports a condition that differs from the original, because a translation cannot change conditions.
  mutating func compare(_ text: String, at place: SourceLocation, with condition: CheckedCondition?) {
    guard !text.isEmpty, let text = parsed(text, at: place), text != condition?.text else { return }
    let old = condition.map { "it is \($0.text) in the original" } ?? "the original has none here"
    report(place, "a translation can't change a condition: \(old); leave it out")
  }
}

extension Step {
  func indices(where isOne: (Block.Content) -> Bool) -> [Int] {
    blocks.indices.filter { isOne(blocks[$0].content) }
  }
}
