import Lessons
import TUI

/// Questions of a lesson: open, committed, scored.
extension PageText {
  func question(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    if quiz.state == .scored { return answered(quiz, &rows) }
    var others = Array(quiz.options.indices)
    if density == .dense, quiz.state == .open, let picked = quiz.picked,
      quiz.options.indices.contains(picked - 1)
    {
      // What Enter would commit must be seen also in three rows.
      option(picked - 1, of: quiz, &rows)
      confidence(quiz, &rows)
      others.removeAll { $0 == picked - 1 }
    }
    prompt(quiz, &rows)
    if density == .roomy { rows.gap() }
    for index in others { option(index, of: quiz, &rows) }
    if density != .dense, quiz.picked != nil {
      if density == .roomy { rows.gap() }
      confidence(quiz, &rows)
    }
  }

  private func option(_ index: Int, of quiz: LessonView.Quiz, _ rows: inout TextRows) {
    let isPicked = quiz.picked == index + 1
    let isOpen = quiz.state == .open
    let fill = isPicked && isOpen ? theme.style(.selection) : nil
    let style = fill ?? (isOpen ? .plain : isPicked ? Style(attributes: .bold) : theme.style(.muted))
    let sign = isPicked ? theme.glyph(.selection) : " "
    rows.add(
      quiz.options[index].text, lead: [Span("\(sign)\(index + 1)  ", style)], style: style, fill: fill,
      isSelected: isPicked)
  }

  private func prompt(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    let label = quiz.isPrediction ? "PREDICT" : "CHECK"
    if density == .dense {
      rows.add(quiz.prompt, lead: [Span(label + "  ", theme.style(.accent))])
    } else {
      rows.add("\(label) \(quiz.prompt)", label: label.columns, labelStyle: theme.style(.accent))
    }
  }

  /// The optional confidence rating, or a reminder of the prediction once it's submitted.
  private func confidence(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    guard quiz.state == .open else {
      rows.add("**You predicted \(quiz.picked ?? 0).** Let's run it and see.", style: theme.style(.waiting))
      return
    }
    let spans = Self.levels.enumerated().map { index, level in
      Span(level, quiz.sure == index + 1 ? theme.style(.selection) : .plain)
    }
    let question = Span(Self.howSure, theme.style(.muted))
    if confidenceRows == 1 {
      rows.row([question] + spans)
    } else {
      rows.row([question])
      rows.row(spans)
    }
  }

  private static let howSure = "How sure? (optional, ←→) "
  private static let levels = [" guess ", " likely ", " certain "]
  /// How many rows the question of how sure takes, from its first key to its last.
  var confidenceRows: Int {
    let words = [Self.howSure] + Self.levels
    return words.reduce(0) { $0 + $1.columns } <= width ? 1 : 2
  }

  // MARK: Scored

  /// Every option with its mark, and the reason for each.
  private func answered(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    if density == .dense {
      verdict(quiz, &rows)
      return
    }
    headline(quiz, &rows)
    if !newsOnly { rows.add(quiz.prompt) }
    if density == .roomy { rows.gap() }
    for (index, option) in quiz.options.enumerated() {
      let isPicked = quiz.picked == index + 1
      let style = option.isRight ? theme.style(.good) : isPicked ? theme.style(.bad) : theme.style(.muted)
      let sign = option.isRight ? theme.glyph(.done) : isPicked ? theme.glyph(.lost) : " "
      if index > 0 { space(&rows) }
      let strong = option.isRight || isPicked ? style.adding(.bold) : style
      rows.add(option.text, lead: [Span("\(sign)\(index + 1)  ", strong)], style: strong)
      reason(option, isPlain: option.isRight || isPicked, &rows)
    }
  }

  /// What was said and what it was, with the reasons for both.
  func verdict(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    headline(quiz, &rows)
    if density != .dense, !newsOnly { rows.add(quiz.prompt, style: theme.style(.muted)) }
    let right = quiz.options.firstIndex(where: \.isRight)
    let wanted = quiz.isRight ? [right] : [quiz.picked.map { $0 - 1 }, right]
    for case let index? in wanted where quiz.options.indices.contains(index) {
      let option = quiz.options[index]
      let style = theme.style(option.isRight ? .good : .bad).adding(.bold)
      let sign = option.isRight ? theme.glyph(.done) : theme.glyph(.lost)
      if density == .roomy { rows.gap() }
      rows.add(option.text, lead: [Span("\(sign)\(index + 1)  ", style)], style: style)
      reason(option, isPlain: true, &rows)
    }
  }

  private func headline(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    let style = theme.style(quiz.isRight ? .good : .bad).adding(.bold)
    rows.row([Span(quiz.verdict, style)])
  }

  private func reason(_ option: LessonView.Quiz.Option, isPlain: Bool, _ rows: inout TextRows) {
    guard !option.reason.isEmpty else { return }
    rows.add(option.reason, lead: [Span("    ")], style: isPlain ? .plain : theme.style(.muted))
  }

  // MARK: Keys

  static let next = "Enter next"
  /// The keys that matter on this page, the most important first.
  static func keys(of view: LessonView) -> [String] {
    if view.isFinished {
      return (view.next == nil ? [] : ["Enter next lesson"]) + ["L lessons", "Backspace back"]
    }
    var keys: [String] = []
    if view.isDone {
      keys = [next]
    } else if let quiz = view.quiz {
      keys =
        quiz.picked == nil
        ? ["1-\(quiz.options.count) answer", "arrows choose"]
        : ["Enter submit", "1-\(quiz.options.count) change answer"]
    } else if view.run != nil {
      keys = ["space plays", "Enter to the end"]
    } else if let replay = view.replay {
      keys = replay.isReady ? ["R replays"] : []
    } else if case .goal(_, let isStretch) = view.task {
      keys =
        isStretch
        ? ["0 restart", next]
        : view.mayRestart ? ["0 restart"] : []
    } else {
      keys = [next]
    }
    if view.hasMoreHints, !view.isDone { keys.append(view.hints.isEmpty ? "H hint" : "H next hint") }
    keys.append("Backspace back")
    return keys
  }
}
