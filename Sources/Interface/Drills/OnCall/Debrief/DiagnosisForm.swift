import App
import Documents
import Engine
import Incidents
import Lessons
import Stage
import TUI

/// The questions of a diagnosis, asked one at a time, with no feedback until they've all been answered.
struct DiagnosisForm: Sendable {
  let questions: [DiagnosisQuestion]
  /// The ids of the chosen options.
  private(set) var answers: [String] = []
  /// Nil until the learner moves it, so that a key meant for the console can't submit an answer.
  private var cursor: Int?

  init(_ questions: [DiagnosisQuestion]) { self.questions = questions }

  private var question: DiagnosisQuestion? { questions.dropFirst(answers.count).first }
  var isComplete: Bool { question == nil }
  /// The number of right answers.
  var score: Int { zip(questions, answers).count { $0.accepted.contains($1) } }

  /// Answers the current question. Returns false if it has no option with this id.
  mutating func answer(_ id: String) -> Bool {
    guard question?.options.contains(where: { $0.id == id }) == true else { return false }
    answers.append(id)
    cursor = nil
    return true
  }

  mutating func goBack() {
    guard let id = answers.popLast() else { return }
    cursor = question?.options.firstIndex { $0.id == id }
  }

  // MARK: The screen

  private static let digitCount = 9

  /// The name of each option's key. A digit answers at once, so the options after the ninth get letters.
  private var optionKeys: [String] {
    var letters = Mnemonics(excluding: "")
    return (question?.options ?? []).indices.map {
      $0 < Self.digitCount ? "\($0 + 1)" : letters.take(for: "")
    }
  }

  var keymap: Keymap<Debrief.Action> {
    typealias Binding = KeyBinding<Debrief.Action>
    let options = question?.options ?? []
    let isLast = answers.count + 1 == questions.count
    let verb = isLast ? "submit" : "answer"
    let warning = isLast ? "The postmortem shows the answers, so your diagnosis is final." : nil
    let lettered = zip(optionKeys, options).dropFirst(Self.digitCount).filter { !$0.0.isEmpty }.map {
      Binding($0, verb, .answer($1.id), warning: warning)
    }
    var footer = Binding.answers(
      count: options.count, selected: cursor, verb: verb, warning: warning
    ) { .answer(options[$0].id) }
    if !answers.isEmpty { footer.append(Binding("z backspace", "undo", .undoAnswer, command: "undo")) }
    return Keymap(
      footer: footer,
      others: lettered + [.unavailable("enter", because: "Pick an option first: press its key.")])
  }

  /// Moves the cursor. Returns false if the key doesn't.
  mutating func handle(_ key: Key, heading: String, on size: Size) -> Bool {
    guard let options = question?.options else { return false }
    if let point = key.click {
      let (page, optionRows) = layout(heading: heading, on: size, theme: Theme())
      guard page.area.contains(point) else { return true }
      cursor = optionRows.firstIndex { $0.contains(page.offset + point.y - page.area.y) } ?? cursor
    } else if let distance = key.scrollDistance(pageHeight: size.height) {
      let previous = cursor
      cursor = ((cursor ?? -1) + distance).clamped(toLast: options.count - 1)
      return cursor != previous
    } else {
      return key.isMouse
    }
    return true
  }

  /// Draws the form below the console's title and tabs.
  func draw(on canvas: inout Canvas, heading: String, status: StatusText, theme: Theme) {
    let page = layout(heading: heading, on: canvas.size, theme: theme).page
    page.text.drawMarkingOverflow(on: &canvas, in: page.area, offset: page.offset, theme: theme)
    let advice: StatusText = "Press an option's key. The other tabs have the evidence."
    canvas.drawStatus(
      status, or: advice, below: Rect(canvas.size).inset(bottom: 2), theme: theme)
  }

  private func layout(heading: String, on size: Size, theme: Theme) -> (
    page: ScrollingText, optionRows: [Range<Int>]
  ) {
    let area = Rect(size).inset(top: 3, left: 2, bottom: 2, right: 2).centered(Size(76, 26))
    var text = TextRows(width: area.width, theme: theme)
    text.add(heading, style: Style(attributes: .bold))
    for (asked, id) in zip(questions, answers) {
      text.add("\(asked.prompt) \(asked.text(of: id))", style: theme.style(.muted))
    }
    text.addBlankRow()
    text.add(numberedPrompt, style: theme.style(.accent).adding(.bold))
    text.addBlankRow()
    var optionRows: [Range<Int>] = []
    for (index, option) in (question?.options ?? []).enumerated() {
      let firstRow = text.rows.count
      let isSelected = index == cursor
      let style = theme.style(isSelected ? .selection : .text)
      let name = optionKeys[index]
      let key = Key.list(name).first
      let cap = key == nil ? [Span("   ", style)] : KeyCap(name).spans(theme: theme, isFilled: true)
      text.add(
        option.text, prefix: cap + [Span(isSelected ? "►" : " ", style)], style: style, fill: style,
        isSelected: isSelected, key: key)
      optionRows.append(firstRow..<text.rows.count)
    }
    let cursorEnd = cursor.map { optionRows[$0].upperBound } ?? 0
    return (ScrollingText(text, in: area, offset: cursorEnd - area.height), optionRows)
  }

  private var numberedPrompt: String {
    "Question \(answers.count + 1) of \(questions.count): \(question?.prompt ?? "")"
  }

  // MARK: Plain mode

  var lines: [ProseLine] {
    let options = (question?.options ?? []).enumerated().map {
      ProseLine.text("\($0 + 1). \($1.text)")
    }
    let back = answers.isEmpty ? "" : ", or `undo` to change your last answer"
    return [.heading(numberedPrompt)] + options
      + [.text("Type a number\(back). The commands that show the evidence still work.")]
  }

  /// Takes an option's number or id, or `undo`. Returns false for any other word.
  mutating func respond(to word: String) -> Bool {
    if word == "undo" {
      goBack()
      return true
    }
    return answer(question?.options.enumerated().first { "\($0.offset + 1)" == word }?.element.id ?? word)
  }
}
