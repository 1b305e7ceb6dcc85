import Engine
import Figures
import Stage
import Stories
import TUI

/// A sentence of a story as it's drawn: its time, a symbol for its kind, and its text.
struct StoryItem {
  /// What Enter does with an item.
  enum Target {
    case line(Story.Line)
    /// The end of the story, which is selected while no line is.
    case ending

    var entry: StoryEntry? { if case .line(let line) = self { line.entry } else { nil } }
  }

  var label = ""
  var symbol = " "
  var text: String
  var state = State.normal
  var isMove = false
  var isBold = false
  /// Whether a newer line should get the attention.
  var isOld = false
  /// Whether its rows are left empty, to save room for a sentence that isn't known yet.
  var isPlaceholder = false
  var part = StoryPage.Part.content
  /// Nil if the cursor skips the item.
  var target: Target?

  func style(_ theme: Theme) -> Style {
    // The symbol carries the color, except in a cost, which has none, and in a broken guarantee.
    let keepsColor = symbol == " " || state == .bad || state == .muted
    let style = keepsColor ? theme.style(state) : theme.style(textRole)
    return isBold ? style.adding(.bold) : style
  }

  private var textRole: Stage.Role { isOld ? .muted : .text }

  private func symbolStyle(_ theme: Theme) -> Style {
    guard state == .normal else { return theme.style(state) }
    return theme.style(isMove ? Role.accent : .muted)
  }

  /// Returns the wrapped item. Its first column is for the cursor.
  func rows(width: Int, labelColumns: Int, isSelected: Bool = false, theme: Theme) -> [TextRows.Row] {
    let label = String(repeating: " ", count: max(0, labelColumns - label.columns)) + label
    let fill = isSelected ? theme.style(.selection) : nil
    let style = fill ?? style(theme)
    let margin = [
      Span((isSelected ? "►" : " ") + label, fill ?? theme.style(Role.muted)),
      Span(" \(symbol) ", fill ?? symbolStyle(theme)),
    ]
    let rows = TextRows.Row.wrapping(text, style, after: margin, width: width, fill: fill)
    return isPlaceholder ? rows.map { _ in TextRows.Row(spans: []) } : rows
  }
}

extension StoryItem {
  init(_ line: Story.Line, concerns: Concerns) {
    self.init(label: storyTimeText(line.time), text: line.text, target: .line(line))
    switch line.kind {
    case .move:
      symbol = "◆"
      isMove = true
    case .response, .thaw, .traffic: symbol = "○"
    case .turningPoint: symbol = "·"
    case .recovery:
      symbol = "+"
      state = .good
    case .problem(let index):
      let severity = concerns[index].severity
      symbol = "!"
      state = severity.state
      // Any lesser problem is a reason, and mustn't compete with the impact.
      isBold = severity == .broken
      if isBold { text = "Broken: \(text)" }
    }
  }

  /// Creates the item for a problem with the learner's program.
  init(_ notice: Notice) {
    self.init(
      label: storyTimeText(notice.time), symbol: "!", text: "\(notice.title).",
      state: notice.isUrgent ? .bad : .waiting)
  }

  /// Returns the item that leads back to where the reader was before a jump.
  static func back(to bookmark: StoryTabState.Bookmark) -> StoryItem {
    StoryItem(
      label: "Back", symbol: "→", text: "Return to \(storyTimeText(bookmark.shownTime)), where you left off.",
      target: .ending)
  }

  /// Returns the item with a time that's no later than the clock's.
  func dated(beside now: Instant) -> StoryItem {
    guard case .line(let line) = target else { return self }
    var item: StoryItem = self
    item.label = storyTimeText(line.time, beside: now)
    return item
  }

  /// Returns the item in gray if the reader has jumped back to before it.
  func muted(after now: Instant) -> StoryItem {
    guard let entry = target?.entry, entry.time > now else { return self }
    var item = self
    item.state = .muted
    item.isBold = false
    return item
  }
}

extension [StoryItem] {
  /// Returns the items with the problems of the learner's program among them, in order of time.
  func interleaved(with problems: [Notice]) -> [StoryItem] {
    var notices = problems.sorted { $0.time < $1.time }[...]
    var items: [StoryItem] = []
    for item in self {
      while let notice = notices.first, let entry = item.target?.entry, notice.time < entry.time {
        items.append(StoryItem(notices.removeFirst()))
      }
      items.append(item)
    }
    return items + notices.map { StoryItem($0) }
  }

  /// The width that lines up the items' times.
  var labelColumns: Int { reduce(storyTimeText(.zero).columns) { Swift.max($0, $1.label.columns) } }
}

extension ConcernSchema.Severity {
  var state: State { self == .broken ? .bad : .waiting }

  var word: String? {
    switch self {
    case .broken: "broken"
    case .degraded: "degraded"
    case .stuck: "stuck"
    case .overloaded: "overloaded"
    case .notable: nil
    }
  }
}

extension TextRows.Row {
  /// Wraps text with a hanging indent. A story can quote a program, so nothing in it is markup.
  static func wrapping(_ text: String, _ style: Style, after margin: [Span], width: Int, fill: Style? = nil)
    -> [Self]
  {
    let indent = [Span(String(repeating: " ", count: margin.columns), fill ?? .plain)]
    let lines: [String] = text.keepingUnits { wrapped($0, width: width - margin.columns, splitsWords: true) }
    return lines.enumerated().map { index, part in
      Self(
        spans: (index == 0 ? margin : indent) + [Span(part, style)], fill: fill,
        isSelected: fill != nil && index == 0)
    }
  }
}
