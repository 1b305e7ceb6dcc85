import Lessons
import TUI

/// The layout of a lesson's questions, and the key hints for each kind of page.
extension PageText {
  func question(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    if quiz.state == .scored {
      answered(quiz, &rows)
      return
    }
    var remaining = Array(quiz.options.indices)
    if density == .dense, quiz.state == .open, let picked = quiz.picked,
      quiz.options.indices.contains(picked - 1)
    {
      // Put the picked option first, so that it's visible even in a three-row pane.
      option(picked - 1, of: quiz, &rows)
      confidence(quiz, &rows)
      remaining.removeAll { $0 == picked - 1 }
    }
    prompt(quiz, &rows)
    if density == .roomy { rows.gap() }
    for index in remaining { option(index, of: quiz, &rows) }
    if density != .dense, quiz.picked != nil {
      if density == .roomy { rows.gap() }
      confidence(quiz, &rows)
    }
  }

  private func option(_ index: Int, of quiz: LessonView.Quiz, _ rows: inout TextRows) {
    let isPicked = quiz.picked == index + 1
    let isOpen = quiz.state == .open
    let fill = isPicked && isOpen ? theme.style(.selection) : nil
    let closedStyle = isPicked ? Style(attributes: .bold) : theme.style(.muted)
    let style = fill ?? (isOpen ? .plain : closedStyle)
    let symbol = isPicked ? theme.glyph(.selection) : " "
    rows.add(
      quiz.options[index].text, lead: [Span("\(symbol)\(index + 1)  ", style)], style: style, fill: fill,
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

  /// Adds the optional confidence rating, or a reminder of the prediction once it's submitted.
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

  /// The number of rows that the confidence rating takes at this width.
  var confidenceRows: Int {
    let labels = [Self.howSure] + Self.levels
    return labels.reduce(0) { $0 + $1.columns } <= width ? 1 : 2
  }

  // MARK: Scored questions

  /// Adds a scored question with all of its options, each marked and explained.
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
      let (style, symbol): (Style, String) =
        if option.isRight {
          (theme.style(.good), "\(theme.glyph(.done))")
        } else if isPicked {
          (theme.style(.bad), "\(theme.glyph(.lost))")
        } else {
          (theme.style(.muted), " ")
        }
      if index > 0 { space(&rows) }
      let isEmphasized = option.isRight || isPicked
      let textStyle = isEmphasized ? style.adding(.bold) : style
      rows.add(option.text, lead: [Span("\(symbol)\(index + 1)  ", textStyle)], style: textStyle)
      reason(option, isPlain: isEmphasized, &rows)
    }
  }

  /// Adds a scored question with only the learner's answer and the correct one, each explained.
  func verdict(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    headline(quiz, &rows)
    if density != .dense, !newsOnly { rows.add(quiz.prompt, style: theme.style(.muted)) }
    let correct = quiz.options.firstIndex(where: \.isRight)
    let indices = quiz.isRight ? [correct] : [quiz.picked.map { $0 - 1 }, correct]
    for case let index? in indices where quiz.options.indices.contains(index) {
      let option = quiz.options[index]
      let style = theme.style(option.isRight ? .good : .bad).adding(.bold)
      let symbol = option.isRight ? theme.glyph(.done) : theme.glyph(.lost)
      if density == .roomy { rows.gap() }
      rows.add(option.text, lead: [Span("\(symbol)\(index + 1)  ", style)], style: style)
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

  /// Returns the key hints for a page, most important first.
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
      if isStretch {
        keys = ["0 restart", next]
      } else if view.mayRestart {
        keys = ["0 restart"]
      }
    } else {
      keys = [next]
    }
    if view.hasMoreHints, !view.isDone { keys.append(view.hints.isEmpty ? "H hint" : "H next hint") }
    keys.append("Backspace back")
    return keys
  }
}
