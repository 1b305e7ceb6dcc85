import Engine
import Stage
import Stories
import TUI

/// The latest lines of a narration. A line that would lose its beginning is left out.
struct NarrationPane: Pane {
  static let maxRows = 12

  /// In the order that they were told.
  let lines: [NarrationLine]
  /// When the run ends, which decides how much room the times take.
  let end: Instant
  /// What the clock beside it reads.
  let now: Instant
  let theme: Theme
  /// How things stand, which follows the lines unless that would push out the latest news.
  var ending: [String] = []
  /// What the run cost, which comes before the ending if both fit under the latest news.
  var harms: [String] = []

  private var timeWidth: Int {
    ([end] + lines.map(\.time)).map { storyTimeText($0).columns }.max() ?? 0
  }

  /// Returns how many rows it takes to show the newest line whole.
  func minRows(width: Int) -> Int {
    lines.last.map { rows($0.text, label: "".padded(to: timeWidth), width: width).count } ?? 1
  }

  private func rows(_ text: String, label: String, mark: Span? = nil, style: Style = .plain, width: Int)
    -> [TextRows.Row]
  {
    var rows = TextRows(width: width, theme: theme)
    rows.add(text, prefix: [mark ?? Span("  "), Span("\(label)  ", theme.style(.muted))], style: style)
    return rows.rows
  }

  func draw(on canvas: inout Canvas, in rect: Rect) {
    let timeWidth = timeWidth
    func rows(_ text: String, label: String, mark: Span? = nil, style: Style) -> [TextRows.Row] {
      self.rows(
        text, label: label.rightAligned(to: timeWidth), mark: mark, style: style, width: rect.width)
    }
    var closing =
      ending.isEmpty
      ? [] : rows(ending.joined(separator: " "), label: "Now", style: theme.style(.muted))
    if !harms.isEmpty {
      let impact = rows(harms.joined(separator: " "), label: "Impact", style: theme.style(.waiting))
      let news = lines.filter { $0.time == lines.last?.time }
        .flatMap { rows($0.text, label: "", style: .plain) }
      // The picture shows how things stand, but not what it cost.
      closing = [impact + closing, impact].first { news.count + $0.count <= rect.height } ?? closing
    }
    var shown: [(onset: Instant, row: TextRows.Row)] = []
    for line in lines.reversed() {
      let isLatest = line.time == lines.last?.time
      let more = rows(
        line.text, label: storyTimeText(line.onset, beside: now), mark: mark(of: line),
        style: style(of: line, isLatest: isLatest))
      if isLatest, more.count + shown.count + closing.count > rect.height { closing = [] }
      guard shown.isEmpty || more.count + shown.count + closing.count <= rect.height else { break }
      shown = more.map { (line.onset, $0) } + shown
    }
    if closing.count > rect.height { closing = [] }
    shown.sort { $0.onset < $1.onset }
    TextRows(shown.map(\.row) + closing, width: rect.width, theme: theme).draw(on: &canvas, in: rect)
    theme.applyASCIIFallback(&canvas, in: rect)
  }

  private func style(of line: NarrationLine, isLatest: Bool) -> Style {
    if line.isBreach { return theme.style(Role.bad) }
    return isLatest ? .plain : theme.style(Role.muted)
  }

  private func mark(of line: NarrationLine) -> Span {
    switch line.kind {
    case .move: Span("◆ ", theme.style(Role.accent))
    case .event: Span("· ", theme.style(Role.muted))
    case .failure: Span("! ", theme.style(line.isBreach ? Role.bad : .waiting))
    case .note: Span("\" ", theme.style(Role.accent))
    case .success: Span("+ ", theme.style(Role.good))
    }
  }
}
