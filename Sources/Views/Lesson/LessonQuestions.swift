import Lessons
import TUI

/// The layout of a lesson's questions, and the key hints for each kind of page.
extension PageText {
  func addQuestion(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    if quiz.state == .scored {
      addScoredQuestion(quiz, &rows)
      return
    }
    var remaining = Array(quiz.options.indices)
    if density == .abridged, quiz.state == .open, let picked = quiz.picked,
      quiz.options.indices.contains(picked - 1)
    {
      // Put the picked option first, so that it's visible even in a three-row pane.
      addOption(picked - 1, of: quiz, &rows)
      addConfidence(quiz, &rows)
      remaining.removeAll { $0 == picked - 1 }
    }
    addPrompt(quiz, &rows)
    if density == .spacious { rows.addBlankRow() }
    for index in remaining { addOption(index, of: quiz, &rows) }
    if density != .abridged, quiz.picked != nil {
      if density == .spacious { rows.addBlankRow() }
      addConfidence(quiz, &rows)
    }
  }

  private func addOption(_ index: Int, of quiz: LessonView.Quiz, _ rows: inout TextRows) {
    let isPicked = quiz.picked == index + 1
    let isOpen = quiz.state == .open
    let fill = isPicked && isOpen ? theme.style(.selection) : nil
    let closedStyle = isPicked ? Style(attributes: .bold) : theme.style(.muted)
    let style = fill ?? (isOpen ? .plain : closedStyle)
    let symbol = isPicked ? theme.glyph(.selection) : " "
    rows.add(
      quiz.options[index].text, prefix: [Span("\(symbol)\(index + 1)  ", style)], style: style, fill: fill,
      isSelected: isPicked)
  }

  private func addPrompt(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    let label = quiz.isPrediction ? "PREDICT" : "CHECK"
    if density == .abridged {
      rows.add(quiz.prompt, prefix: [Span(label + "  ", theme.style(.accent))])
    } else {
      rows.add("\(label) \(quiz.prompt)", labelWidth: label.columns, labelStyle: theme.style(.accent))
    }
  }

  /// Adds the optional confidence rating, or a reminder of the prediction once it's submitted.
  private func addConfidence(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    guard quiz.state == .open else {
      rows.add("**You predicted \(quiz.picked ?? 0).** Let's run it and see.", style: theme.style(.waiting))
      return
    }
    let spans = Self.confidenceLevels.enumerated().map { index, level in
      Span(level, quiz.confidence == index + 1 ? theme.style(.selection) : .plain)
    }
    let question = Span(Self.confidencePrompt, theme.style(.muted))
    if confidenceRows == 1 {
      rows.addRow([question] + spans)
    } else {
      rows.addRow([question])
      rows.addRow(spans)
    }
  }

  private static let confidencePrompt = "How sure? (optional, ←→) "
  private static let confidenceLevels = [" guess ", " likely ", " certain "]

  /// The number of rows that the confidence rating takes at this width.
  var confidenceRows: Int {
    let labels = [Self.confidencePrompt] + Self.confidenceLevels
    return labels.reduce(0) { $0 + $1.columns } <= width ? 1 : 2
  }

  // MARK: Scored questions

  /// Adds a scored question with all of its options, each marked and explained.
  private func addScoredQuestion(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    if density == .abridged {
      addVerdict(quiz, &rows)
      return
    }
    addHeadline(quiz, &rows)
    if !feedbackOnly { rows.add(quiz.prompt) }
    if density == .spacious { rows.addBlankRow() }
    for (index, option) in quiz.options.enumerated() {
      let isPicked = quiz.picked == index + 1
      let (style, symbol): (Style, String) =
        if option.isCorrect {
          (theme.style(.good), "\(theme.glyph(.done))")
        } else if isPicked {
          (theme.style(.bad), "\(theme.glyph(.lost))")
        } else {
          (theme.style(.muted), " ")
        }
      if index > 0 { addOptionalGap(&rows) }
      let isEmphasized = option.isCorrect || isPicked
      let textStyle = isEmphasized ? style.adding(.bold) : style
      rows.add(option.text, prefix: [Span("\(symbol)\(index + 1)  ", textStyle)], style: textStyle)
      addReason(option, isEmphasized: isEmphasized, &rows)
    }
  }

  /// Adds a scored question with only the learner's answer and the correct one, each explained.
  func addVerdict(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    addHeadline(quiz, &rows)
    if density != .abridged, !feedbackOnly { rows.add(quiz.prompt, style: theme.style(.muted)) }
    let correct = quiz.options.firstIndex(where: \.isCorrect)
    let indices = quiz.isCorrect ? [correct] : [quiz.picked.map { $0 - 1 }, correct]
    for case let index? in indices where quiz.options.indices.contains(index) {
      let option = quiz.options[index]
      let style = theme.style(option.isCorrect ? .good : .bad).adding(.bold)
      let symbol = option.isCorrect ? theme.glyph(.done) : theme.glyph(.lost)
      if density == .spacious { rows.addBlankRow() }
      rows.add(option.text, prefix: [Span("\(symbol)\(index + 1)  ", style)], style: style)
      addReason(option, isEmphasized: true, &rows)
    }
  }

  private func addHeadline(_ quiz: LessonView.Quiz, _ rows: inout TextRows) {
    let style = theme.style(quiz.isCorrect ? .good : .bad).adding(.bold)
    rows.addRow([Span(quiz.verdict, style)])
  }

  private func addReason(_ option: LessonView.Quiz.Option, isEmphasized: Bool, _ rows: inout TextRows) {
    guard !option.reason.isEmpty else { return }
    rows.add(option.reason, prefix: [Span("    ")], style: isEmphasized ? .plain : theme.style(.muted))
  }

  // MARK: Keys

  private static let nextKeyHint = "Enter next"

  /// Returns the key hints for a page, most important first. On a finished page, Enter scrolls instead of
  /// advancing while `hasRowsBelow` is true.
  static func keys(of view: LessonView, hasRowsBelow: Bool) -> [String] {
    if view.isLessonFinished {
      return (view.nextLessonTitle == nil ? [] : ["Enter next lesson"]) + ["L lessons", "Backspace back"]
    }
    var keys: [String] = []
    if view.isTaskDone {
      keys = [hasRowsBelow ? "Enter scrolls" : nextKeyHint]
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
        keys = ["0 restart", nextKeyHint]
      } else if view.canRestart {
        keys = ["0 restart"]
      }
    } else {
      keys = [nextKeyHint]
    }
    if view.hasMoreHints, !view.isTaskDone { keys.append(view.hints.isEmpty ? "H hint" : "H next hint") }
    keys.append("Backspace back")
    return keys
  }
}
