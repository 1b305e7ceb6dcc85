import Lessons
import TUI

/// Lays out a lesson page as rows of text.
struct PageText {
  /// How tightly the page is laid out, from loosest to tightest.
  enum Density {
    /// Blank lines between all elements.
    case spacious
    /// Blank lines between paragraphs and sections.
    case normal
    /// Blank lines between sections only.
    case compact
    /// No blank lines.
    case packed
    /// No blank lines, and abridged for a pane of only a few rows.
    case abridged
  }

  let view: LessonView
  let theme: Theme
  let width: Int
  let density: Density

  /// Whether feedback, such as a picked option, a score or a reached goal, comes before the prose.
  let feedbackFirst: Bool
  /// Whether to show only the feedback, and omit the prose that the learner has already read.
  let feedbackOnly: Bool

  init(
    _ view: LessonView, theme: Theme, width: Int, density: Density, feedbackFirst: Bool = false,
    feedbackOnly: Bool = false
  ) {
    self.view = view
    self.theme = theme
    self.width = max(1, width)
    self.density = density
    self.feedbackFirst = feedbackFirst
    self.feedbackOnly = feedbackOnly && view.hasSeenProse && !view.isLessonFinished
  }

  /// The whole page, in reading order.
  var content: TextRows {
    var rows = TextRows(width: width, theme: theme)
    if feedbackOnly {
      addTask(&rows)
      rows.trimTrailingBlankRows()
      return rows
    }
    if !isTitleInFrame {
      rows.add(view.title, style: theme.style(.accent).adding(.bold))
      if density == .spacious { rows.addBlankRow() }
    }
    if view.isLessonFinished {
      addResults(&rows)
      return rows
    }
    let sections: [(inout TextRows) -> Void] =
      if !feedbackFirst || !hasFeedback {
        [addProse, addTask, addHints]
      } else if density == .abridged, !view.hints.isEmpty {
        [addLastHint, addTask, addProse, addHints]
      } else {
        [addTask, addHints, addProse]
      }
    for (index, addSection) in sections.enumerated() {
      let needsGap = density == .spacious || density == .normal || (density == .compact && index > 0)
      if needsGap { rows.addBlankRow() }
      addSection(&rows)
    }
    rows.trimTrailingBlankRows()
    return rows
  }

  /// Whether the title goes on the border to save a row.
  var isTitleInFrame: Bool { density == .abridged || density == .packed && width >= 70 }

  private var hasFeedback: Bool {
    if !view.scoredPredictions.isEmpty || view.run?.pauseMessage != nil { return true }
    if let quiz = view.quiz { return quiz.picked != nil }
    let isGoal = !view.goalParts.isEmpty
    return (density == .abridged || isGoal) && !view.hints.isEmpty
      || density == .abridged && view.goalParts.contains(where: \.holds)
  }

  /// The number of extra rows to reserve for an open question, so that the layout doesn't shift when the
  /// learner picks an option.
  var reservedRows: Int {
    guard let quiz = view.quiz, quiz.state == .open else { return 0 }
    let maxConfidenceRows = 2
    return quiz.picked == nil
      ? maxConfidenceRows + (density == .spacious ? 1 : 0) : maxConfidenceRows - confidenceRows
  }

  /// Adds a blank line, but only at the `spacious` density.
  func addOptionalGap(_ rows: inout TextRows) { if density == .spacious { rows.addBlankRow() } }

  // MARK: Prose

  private func addProse(_ rows: inout TextRows) {
    for (index, paragraph) in view.prose.enumerated() {
      if index > 0, density == .spacious || density == .normal { rows.addBlankRow() }
      rows.add(paragraph)
    }
    rows.add(view.recap, theme: theme)
    if let instruction = view.instruction, !view.isTaskDone || view.task == .experiment {
      if density == .spacious || density == .normal { rows.addBlankRow() }
      addLabeled("TRY", instruction, &rows)
    }
  }

  // MARK: Task

  private func addTask(_ rows: inout TextRows) {
    for quiz in view.scoredPredictions {
      addVerdict(quiz, &rows)
      addOptionalGap(&rows)
    }
    for quiz in view.pendingPredictions { addLabeled("YOU SAID", quiz.pickedText, &rows) }
    if let quiz = view.quiz { addQuestion(quiz, &rows) }
    if let run = view.run {
      addRun(run, &rows)
      return
    }
    if let replay = view.replay { addReplay(replay, &rows) }
    switch view.task {
    case .experiment where view.isTaskDone || view.instruction != nil: break
    case .experiment:
      let commands = view.commands.isEmpty ? "anything goes" : view.commands.joined(separator: ", ")
      addLabeled("TRY", commands, &rows)
    case .await:
      addLabeled("WAIT", view.isTaskDone ? "Done." : "Press <kbd>Space</kbd> to run the clock.", &rows)
    case .goal(_, let isStretch): addGoal(isStretch, &rows)
    case .read, .question, .run, .replay: break
    }
  }

  /// Adds labeled text, such as `GOAL  Elect a leader`, with a hanging indent.
  private func addLabeled(_ label: String, _ text: String, _ rows: inout TextRows, style: Style = .plain) {
    rows.add(text, prefix: [Span(label + "  ", theme.style(.accent))], style: style)
  }

  private func addRun(_ run: LessonView.Run, _ rows: inout TextRows) {
    if view.isTaskDone {
      guard view.scoredPredictions.isEmpty else { return }
      // A learner who skipped to the end hasn't seen the pause message.
      if let message = run.pauseMessage { addLabeled("EARLIER", message, &rows) }
      addLabeled("RUN", "Finished. Rewind with <kbd>,</kbd> or <kbd><</kbd>.", &rows)
      return
    }
    if let message = run.pauseMessage {
      addLabeled("PAUSED", message, &rows)
      // If the message wraps onto a second row, omit the progress bar so that the page keeps its height.
      if message.columns + 8 > width { return }
    } else {
      let keys =
        run.progress == 0
        ? "Press <kbd>Space</kbd> to start."
        : "<kbd>Space</kbd> plays or pauses. <kbd>Enter</kbd> skips to the end."
      addLabeled("RUN", keys, &rows)
    }
    addOptionalGap(&rows)
    let suffix = " of \(run.durationText)"
    let length = max(4, min(30, width - suffix.columns))
    rows.addRow([
      Span(progressBar(run.progress, width: length), theme.style(.accent)), Span(suffix, theme.style(.muted)),
    ])
  }

  private func addReplay(_ replay: LessonView.Replay, _ rows: inout TextRows) {
    if view.isTaskDone {
      addLabeled("COMPARE", "That was the same run with `\(replay.command)`.", &rows)
    } else if replay.isReady {
      addLabeled("COMPARE", "Press <kbd>R</kbd> to replay the run with `\(replay.command)`.", &rows)
    } else {
      addLabeled("COMPARE", "There's no run to replay yet. <kbd>Backspace</kbd> goes back to it.", &rows)
    }
  }

  private func addGoal(_ isStretch: Bool, _ rows: inout TextRows) {
    let label = isStretch ? "STRETCH" : "GOAL"
    if view.isTaskDone {
      addLabeled(label, "reached.", &rows, style: theme.style(.good).adding(.bold))
    } else if density != .abridged || isStretch {
      addLabeled(label, isStretch ? "(optional)" : "", &rows)
    }
    for part in view.goalParts {
      let style = part.holds ? theme.style(.good) : .plain
      let symbol = part.holds ? theme.glyph(.done) : theme.glyph(.pending)
      rows.add(part.label, prefix: [Span(" \(symbol) ", style)], style: style)
    }
  }

  // MARK: Hints

  private func addHints(_ rows: inout TextRows) {
    if view.hints.isEmpty {
      if view.offersHint { rows.add("Stuck? Press <kbd>H</kbd> for a hint.", style: theme.style(.waiting)) }
      return
    }
    for index in view.hints.indices { addHint(index, isFirst: index == 0, &rows) }
  }

  private func addHint(_ index: Int, isFirst: Bool, _ rows: inout TextRows) {
    let label = Span(isFirst ? "HINT  " : "      ", theme.style(.waiting))
    rows.add(view.hints[index], prefix: [label, Span("\(index + 1)  ", theme.style(.muted))])
  }

  /// Adds the newest hint alone, so that a very short pane can show it first.
  private func addLastHint(_ rows: inout TextRows) {
    addHint(view.hints.count - 1, isFirst: true, &rows)
  }

  // MARK: The final page

  private func addResults(_ rows: inout TextRows) {
    addOptionalGap(&rows)
    let style = theme.style(view.isFailed ? .bad : .good).adding(.bold)
    let symbol = theme.glyph(view.isFailed ? .pending : .done)
    rows.add(view.finalHeadline, prefix: [Span("\(symbol) ", style)], style: style)
    addOptionalGap(&rows)
    for line in view.results { rows.add(line, prefix: [Span("  ")]) }
    addOptionalGap(&rows)
    if let next = view.nextLessonTitle {
      addLabeled("NEXT", "\(next)\(next.last == "?" ? "" : ".") Enter opens it.", &rows)
    }
    rows.add("Press <kbd>L</kbd> for the list of lessons, or stay and keep experimenting.")
  }
}
