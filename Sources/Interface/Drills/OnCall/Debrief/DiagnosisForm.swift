import Documents
import Incidents
import Lessons
import Panels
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

  private mutating func goBack() {
    guard let id = answers.popLast() else { return }
    cursor = question?.options.firstIndex { $0.id == id }
  }

  // MARK: The screen

  mutating func update(_ key: Key) {
    guard let options = question?.options, !options.isEmpty else { return }
    if let number = key.digit, options.indices.contains(number - 1) { cursor = number - 1 }
    switch key {
    case .down: cursor = ((cursor ?? -1) + 1) % options.count
    case .up: cursor = ((cursor ?? 0) + options.count - 1) % options.count
    case .enter: if let cursor { _ = answer(options[cursor].id) }
    case .left, .backspace: goBack()
    default: break
    }
  }

  func draw(on canvas: inout Canvas, heading: String, alert: String, theme: Theme) {
    guard let question else { return }
    let (top, rest) = Rect(canvas.size).split(top: 1)
    let (body, footer) = rest.split(bottom: 1)
    let title = [Span("Diagnosis", Style(attributes: .bold)), Span("   " + alert, theme.style(.muted))]
    canvas.write(title, at: Point(1, 0), width: top.width - 2)
    let area = body.inset(top: 1, left: 2, right: 2).centered(Size(76, 26))
    var text = TextRows(width: area.width, theme: theme)
    text.add(heading, style: Style(attributes: .bold))
    for (asked, id) in zip(questions, answers) {
      text.add("\(asked.prompt) \(asked.text(of: id))", style: theme.style(.muted))
    }
    text.addBlankRow()
    text.add(numberedPrompt, style: theme.style(.accent).adding(.bold))
    text.addBlankRow()
    var cursorEnd = 0
    for (index, option) in question.options.enumerated() {
      let isSelected = index == cursor
      let style = theme.style(isSelected ? .selection : .text)
      let number = Span("\(isSelected ? "►" : " ") " + "\(index + 1)".padded(to: 3), style)
      text.add(option.text, prefix: [number], style: style, fill: style, isSelected: isSelected)
      if isSelected { cursorEnd = text.rows.count }
    }
    text.drawMarkingOverflow(on: &canvas, in: area, offset: cursorEnd - area.height, theme: theme)
    let keys =
      [("up down", "choose"), ("enter", "answer"), ("tab", "see the evidence")]
      + (answers.isEmpty ? [] : [("left", "back")]) + [("esc", "menu")]
    FooterBar(items: keys.map { (key: $0.0, label: $0.1) }, theme: theme).draw(on: &canvas, in: footer)
  }

  private var numberedPrompt: String {
    "Question \(answers.count + 1) of \(questions.count): \(question?.prompt ?? "")"
  }

  // MARK: Plain mode

  var lines: [ProseLine] {
    let options = (question?.options ?? []).enumerated().map {
      ProseLine.text("\($0 + 1). \($1.text)")
    }
    let back = answers.isEmpty ? "" : ", or `back` to change your last answer"
    return [.heading(numberedPrompt)] + options
      + [.text("Type a number\(back). The commands that show the evidence still work.")]
  }

  /// Takes an option's number or id, or `back`. Returns false for any other word.
  mutating func respond(to word: String) -> Bool {
    if word == "back" {
      goBack()
      return true
    }
    return answer(question?.options.enumerated().first { "\($0.offset + 1)" == word }?.element.id ?? word)
  }
}
