import Lessons
import TUI

/// The words of a lesson's page, set in rows.
struct PageText {
  /// How much air there is: everywhere, around the prose, below it, nowhere; and the few rows of a low pane.
  enum Density { case roomy, tight, close, packed, dense }
  let view: LessonView
  let theme: Theme
  let width: Int
  let density: Density

  /// Whether the news of the page come before its prose: what was picked, scored or reached.
  let newsFirst: Bool
  /// Whether there is nothing but the news: what was read before is left out.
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

  /// Everything, in the order in which it is read.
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
    let isHint = density == .dense && !view.hints.isEmpty
    let parts: [(inout TextRows) -> Void] =
      !newsFirst || !hasNews
      ? [prose, task, hints] : isHint ? [lastHint, task, prose, hints] : [task, hints, prose]
    for (index, part) in parts.enumerated() {
      let isAiry = density == .roomy || density == .tight || (density == .close && index > 0)
      if isAiry { rows.gap() }
      part(&rows)
    }
    rows.trim()
    return rows
  }

  /// Whether the frame says what it is about: where rows are few and wide.
  var isTitleInFrame: Bool { density == .dense || density == .packed && width >= 70 }

  private var hasNews: Bool {
    if !view.scored.isEmpty || view.run?.pause != nil { return true }
    if let quiz = view.quiz { return quiz.picked != nil }
    let isGoal = !view.parts.isEmpty
    return (density == .dense || isGoal) && !view.hints.isEmpty
      || density == .dense && view.parts.contains(where: \.holds)
  }
  /// How many rows an open question is given besides those that it has: nothing moves from the first key to
  /// the last.
  var growth: Int {
    guard let quiz = view.quiz, quiz.state == .open else { return 0 }
    let most = 2
    return quiz.picked == nil ? most + (density == .roomy ? 1 : 0) : most - confidenceRows
  }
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
    if let run = view.run { return self.run(run, &rows) }
    if let replay = view.replay { contrast(replay, &rows) }
    switch view.task {
    case .act where view.isDone || view.instruction != nil: break
    case .act:
      let words = view.commands.isEmpty ? "anything goes" : view.commands.joined(separator: ", ")
      labelled("TRY", words, &rows)
    case .await: labelled("WAIT", view.isDone ? "Done." : "Press <kbd>Space</kbd> to run the clock.", &rows)
    case .goal(_, let isStretch): goal(isStretch, &rows)
    case .read, .question, .run, .contrast: break
    }
  }

  /// `GOAL  words`, the words hanging below each other.
  private func labelled(_ label: String, _ words: String, _ rows: inout TextRows, style: Style = .plain) {
    rows.add(words, lead: [Span(label + "  ", theme.style(.accent))], style: style)
  }

  private func run(_ run: LessonView.Run, _ rows: inout TextRows) {
    if view.isDone {
      guard view.scored.isEmpty else { return }
      // Who skipped to the end has not read it.
      if let sentence = run.pause { labelled("EARLIER", sentence, &rows) }
      labelled("RUN", "Finished. Rewind with <kbd>,</kbd> or <kbd><</kbd>.", &rows)
      return
    }
    if let sentence = run.pause {
      labelled("PAUSED", sentence, &rows)
      // A long sentence takes the row of the bar, so that the page stays as high as it was.
      if sentence.columns + 8 > width { return }
    } else {
      let keys =
        run.progress == 0
        ? "Press <kbd>Space</kbd> to start."
        : "<kbd>Space</kbd> plays or pauses. <kbd>Enter</kbd> skips to the end."
      labelled("RUN", keys, &rows)
    }
    space(&rows)
    let words = " of \(run.end)"
    let length = max(4, min(30, width - words.columns))
    rows.row([Span(bar(run.progress, width: length), theme.style(.accent)), Span(words, theme.style(.muted))])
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
      let sign = part.holds ? theme.glyph(.done) : theme.glyph(.open)
      rows.add(part.label, lead: [Span(" \(sign) ", style)], style: style)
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
  /// What was just asked for, where there is room for little else.
  private func lastHint(_ rows: inout TextRows) {
    hint(view.hints.count - 1, isFirst: true, &rows)
  }

  // MARK: The end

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
