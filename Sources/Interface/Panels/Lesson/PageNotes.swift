import Stage
import TUI

/// The notes, which are the row or two that's left of a page while the learner watches the diagram.
extension PageText {
  /// The most rows that a hint may take below the diagram.
  private static let maxHintRows = 2

  /// Returns the notes that fit in `height` rows.
  func notes(height: Int) -> Block {
    var rows = requiredNotes(height: height)
    for block in optionalNotes(height: height - rows.count) where rows.count + block.count <= height {
      rows += block
    }
    return rows
  }

  /// Returns the notes that matter more than the timeline: the next part of the goal, and then a setback, a
  /// pause or the latest hint. If there's no room for both, a setback or a pause replaces the goal.
  func requiredNotes(height: Int) -> Block {
    let goal = goalNote
    let news = news
    if !news.isEmpty { return Array((goal.count + news.count <= height ? goal + news : news).prefix(height)) }
    return Array((notesIncludeHint(height: height) ? goal + hintNote : goal).prefix(height))
  }

  func notesIncludeHint(height: Int) -> Bool {
    let rows = hintNote.count
    return news.isEmpty && (1...Self.maxHintRows).contains(rows) && goalNote.count + rows <= height
  }

  /// The setback if there is one, or else the message of a pause.
  private var news: Block {
    view.setback == nil ? view.pauseMessage.map(pauseBlock) ?? [] : setbackBlock
  }

  private static let goalTitle = "Goal "

  /// A box for each part of the goal, followed by the first part that doesn't hold.
  private var goalNote: Block {
    guard case .goal = view.task, !view.isLessonFinished,
      let part = view.goalParts.first(where: { !$0.holds }) ?? view.goalParts.last
    else { return [] }
    let style = view.isTaskDone ? theme.style(.good) : .plain
    let title = Span(Self.goalTitle, style.adding(.bold))
    let boxes = view.goalParts.map { $0.holds ? Span("■", theme.style(.good)) : Span("□") }
    return block { $0.add(part.label, prefix: [title] + boxes + [Span(" ")], style: style) }
  }

  /// The latest hint, unless it's a sequence of commands, which the prompt shows one at a time.
  private var hintNote: Block {
    guard !view.isTaskDone, view.hints.last?.hasPrefix(":") == false else { return [] }
    return hintBlock(view.hints.count - 1)
  }

  /// Returns what else is worth a spare row, most useful first.
  private func optionalNotes(height: Int) -> [Block] {
    guard !view.isLessonFinished else { return [] }
    if view.run != nil, !reminderBlocks.isEmpty || !news.isEmpty { return reminderBlocks }
    let offer = view.hints.isEmpty ? hintBlocks : []
    guard view.goalParts.isEmpty else {
      let indent = Span(String(repeating: " ", count: Self.goalTitle.count + view.goalParts.count - 1) + "□ ")
      let laterParts = view.goalParts.filter { !$0.holds }.dropFirst().prefix(1)
      return offer + laterParts.map { part in block { $0.add(part.label, prefix: [indent]) } }
    }
    let invitation = block(addInvitation)
    guard invitation.isEmpty, let text = view.quiz?.prompt ?? view.instruction ?? view.prose.last else {
      return offer + [invitation]
    }
    return offer + [openingSentences(of: text, height: height)]
  }

  /// Returns as many whole sentences from the start of a paragraph as fit in `height` rows.
  private func openingSentences(of paragraph: String, height: Int) -> Block {
    var text = ""
    var rows: Block = []
    for word in paragraph.split(separator: " ") {
      text += text.isEmpty ? String(word) : " \(word)"
      guard word.last == "." || word.last == "?" else { continue }
      let longer = block { $0.add(text) }
      if longer.count > height { break }
      rows = longer
    }
    return rows
  }
}
