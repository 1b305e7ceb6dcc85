import Lessons
import TUI

/// Lays out a lesson page as rows of text.
struct PageText {
  /// How tightly the page is laid out, from loosest to tightest.
  enum Density {
    /// Blank lines between all elements.
    case roomy
    /// Blank lines between paragraphs and sections.
    case tight
    /// Blank lines between sections only.
    case close
    /// No blank lines.
    case packed
    /// No blank lines, and abridged for a pane of only a few rows.
    case dense
  }

  let view: LessonView
  let theme: Theme
  let width: Int
  let density: Density

  /// Whether feedback, such as a picked option, a score or a reached goal, comes before the prose.
  let newsFirst: Bool
  /// Whether to show only the feedback, and omit the prose that the learner has already read.
  let newsOnly: Bool

  init(
    _ view: LessonView, theme: Theme, width: Int, density: Density, newsFirst: Bool = false,
    newsOnly: Bool = false
  ) {
    self.view = view
    self.theme = theme
    self.width = max(1, width)
    self.density = density
    self.newsFirst = newsFirst
    self.newsOnly = newsOnly && view.isRead && !view.isFinished
  }

  /// The whole page, in reading order.
  var all: TextRows {
    var rows = TextRows(width: width, theme: theme)
    if newsOnly {
      task(&rows)
      rows.trim()
      return rows
    }
    if !isTitleInFrame {
      rows.add(view.title, style: theme.style(.accent).adding(.bold))
      if density == .roomy { rows.gap() }
    }
    if view.isFinished {
      finished(&rows)
      return rows
    }
    let sections: [(inout TextRows) -> Void] =
      if !newsFirst || !hasNews {
        [prose, task, hints]
      } else if density == .dense, !view.hints.isEmpty {
        [lastHint, task, prose, hints]
      } else {
        [task, hints, prose]
      }
    for (index, addSection) in sections.enumerated() {
      let needsGap = density == .roomy || density == .tight || (density == .close && index > 0)
      if needsGap { rows.gap() }
      addSection(&rows)
    }
    rows.trim()
    return rows
  }

  /// Whether the title goes on the border to save a row.
  var isTitleInFrame: Bool { density == .dense || density == .packed && width >= 70 }

  private var hasNews: Bool {
    if !view.scored.isEmpty || view.run?.pause != nil { return true }
    if let quiz = view.quiz { return quiz.picked != nil }
    let isGoal = !view.parts.isEmpty
    return (density == .dense || isGoal) && !view.hints.isEmpty
      || density == .dense && view.parts.contains(where: \.holds)
  }

  /// The number of extra rows to reserve for an open question, so that the layout doesn't shift when the
  /// learner picks an option.
  var growth: Int {
    guard let quiz = view.quiz, quiz.state == .open else { return 0 }
    let maxConfidenceRows = 2
    return quiz.picked == nil
      ? maxConfidenceRows + (density == .roomy ? 1 : 0) : maxConfidenceRows - confidenceRows
  }

  /// Adds a blank line if the density allows it.
  func space(_ rows: inout TextRows) { if density == .roomy { rows.gap() } }

  // MARK: Prose

  private func prose(_ rows: inout TextRows) {
    for (index, paragraph) in view.prose.enumerated() {
      if index > 0, density == .roomy || density == .tight { rows.gap() }
      rows.add(paragraph)
    }
    rows.add(view.recap, theme: theme)
    if let instruction = view.instruction, !view.isDone || view.task == .act {
      if density == .roomy || density == .tight { rows.gap() }
      labelled("TRY", instruction, &rows)
    }
  }

  // MARK: Task

  private func task(_ rows: inout TextRows) {
    for quiz in view.scored {
      verdict(quiz, &rows)
      space(&rows)
    }
    for quiz in view.expected { labelled("YOU SAID", quiz.pickedText, &rows) }
    if let quiz = view.quiz { question(quiz, &rows) }
    if let run = view.run {
      self.run(run, &rows)
      return
    }
    if let replay = view.replay { contrast(replay, &rows) }
    switch view.task {
    case .act where view.isDone || view.instruction != nil: break
    case .act:
      let commands = view.commands.isEmpty ? "anything goes" : view.commands.joined(separator: ", ")
      labelled("TRY", commands, &rows)
    case .await: labelled("WAIT", view.isDone ? "Done." : "Press <kbd>Space</kbd> to run the clock.", &rows)
    case .goal(_, let isStretch): goal(isStretch, &rows)
    case .read, .question, .run, .contrast: break
    }
  }

  /// Adds labeled text, such as `GOAL  Elect a leader`, with a hanging indent.
  private func labelled(_ label: String, _ text: String, _ rows: inout TextRows, style: Style = .plain) {
    rows.add(text, lead: [Span(label + "  ", theme.style(.accent))], style: style)
  }

  private func run(_ run: LessonView.Run, _ rows: inout TextRows) {
    if view.isDone {
      guard view.scored.isEmpty else { return }
      // A learner who skipped to the end hasn't seen the pause message.
      if let message = run.pause { labelled("EARLIER", message, &rows) }
      labelled("RUN", "Finished. Rewind with <kbd>,</kbd> or <kbd><</kbd>.", &rows)
      return
    }
    if let message = run.pause {
      labelled("PAUSED", message, &rows)
      // A message that wraps replaces the progress bar, so that the page keeps its height.
      if message.columns + 8 > width { return }
    } else {
      let keys =
        run.progress == 0
        ? "Press <kbd>Space</kbd> to start."
        : "<kbd>Space</kbd> plays or pauses. <kbd>Enter</kbd> skips to the end."
      labelled("RUN", keys, &rows)
    }
    space(&rows)
    let suffix = " of \(run.end)"
    let length = max(4, min(30, width - suffix.columns))
    rows.row([
      Span(bar(run.progress, width: length), theme.style(.accent)), Span(suffix, theme.style(.muted)),
    ])
  }

  private func contrast(_ replay: LessonView.Replay, _ rows: inout TextRows) {
    if view.isDone {
      labelled("COMPARE", "That was the same run with `\(replay.command)`.", &rows)
    } else if replay.isReady {
      labelled("COMPARE", "Press <kbd>R</kbd> to replay the run with `\(replay.command)`.", &rows)
    } else {
      labelled("COMPARE", "There's no run to replay yet. <kbd>Backspace</kbd> goes back to it.", &rows)
    }
  }

  private func goal(_ isStretch: Bool, _ rows: inout TextRows) {
    let label = isStretch ? "STRETCH" : "GOAL"
    if view.isDone {
      labelled(label, "reached.", &rows, style: theme.style(.good).adding(.bold))
    } else if density != .dense || isStretch {
      labelled(label, isStretch ? "(optional)" : "", &rows)
    }
    for part in view.parts {
      let style = part.holds ? theme.style(.good) : .plain
      let symbol = part.holds ? theme.glyph(.done) : theme.glyph(.open)
      rows.add(part.label, lead: [Span(" \(symbol) ", style)], style: style)
    }
  }

  // MARK: Hints

  private func hints(_ rows: inout TextRows) {
    if view.hints.isEmpty {
      if view.offersHint { rows.add("Stuck? Press <kbd>H</kbd> for a hint.", style: theme.style(.waiting)) }
      return
    }
    for index in view.hints.indices { hint(index, isFirst: index == 0, &rows) }
  }

  private func hint(_ index: Int, isFirst: Bool, _ rows: inout TextRows) {
    let label = Span(isFirst ? "HINT  " : "      ", theme.style(.waiting))
    rows.add(view.hints[index], lead: [label, Span("\(index + 1)  ", theme.style(.muted))])
  }

  /// Adds only the newest hint, for a pane too small to show them all.
  private func lastHint(_ rows: inout TextRows) {
    hint(view.hints.count - 1, isFirst: true, &rows)
  }

  // MARK: The final page

  private func finished(_ rows: inout TextRows) {
    space(&rows)
    let style = theme.style(view.isFailed ? .bad : .good).adding(.bold)
    let sign = theme.glyph(view.isFailed ? .open : .done)
    rows.add(view.ending, lead: [Span("\(sign) ", style)], style: style)
    space(&rows)
    for line in view.tally { rows.add(line, lead: [Span("  ")]) }
    space(&rows)
    if let next = view.next {
      labelled("NEXT", "\(next)\(next.last == "?" ? "" : ".") Enter opens it.", &rows)
    }
    rows.add("Press <kbd>L</kbd> for the list of lessons, or stay and keep experimenting.")
  }
}
