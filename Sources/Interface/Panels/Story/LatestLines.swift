import Engine
import Stage
import Stories
import TUI

/// The last lines of the story and how things stand, which sit under the timeline in free play.
/// ```
///      Now   n2 is the primary, in epoch 2.                     W  Why?
///   3.04 s · n1 stepped down, because it heard of epoch 2.
///   3.08 s ! Broken: west was told that "book" was saved, and now it's gone.
/// ```
package struct LatestLines: Pane {
  /// The key that explains an episode.
  package static let whyKey = "W"

  /// More than any window has room for.
  private static let maxCount = 24

  /// For this long, a line keeps its place even if that leaves no room to say how things stand.
  private static let newsTime = Duration.seconds(2)

  private let context: ViewContext
  private let theme: Theme

  package init(_ context: ViewContext, theme: Theme) {
    self.context = context
    self.theme = theme
  }

  /// The last items, which include the one that was told last, however long ago its subject began.
  private var latest: (items: [StoryItem], newest: Int) {
    let lines = context.run.storyLines ?? []
    let newest = lines.newest?.entry
    let recent =
      lines.dropLast(Self.maxCount).filter { $0.entry.isSame(as: newest) } + lines.suffix(Self.maxCount)
    let dated = recent.withTalliesAtTheirEnds
    let told = context.run.concerns.map { concerns in dated.map { StoryItem($0, concerns: concerns) } } ?? []
    var items = told.map { $0.dated(beside: context.now) }.interleaved(with: context.run.programProblems)
    guard let last = items.last else { return ([StoryItem(text: StoryPanel.emptyMessage, state: .muted)], 0) }
    let index = items.lastIndex { last.target == nil || $0.target?.entry?.isSame(as: newest) == true } ?? 0
    for other in items.indices { items[other].isOld = other != index }
    return (items, index)
  }

  /// Returns how many rows it takes to show the newest line whole.
  func minRows(width: Int) -> Int {
    let (items, newest) = latest
    return items[newest].rows(width: width - 1, labelColumns: items.labelColumns, theme: theme).count
  }

  /// The cost of the episode that's under way, or else the ending, from the least that it could say to the
  /// most: each sentence alone, with the first one last, then the first two, and so on.
  private var standings: [StoryItem] {
    if let world = context.run.session?.world, context.run.storyTracker?.isBehind(world) == true {
      return [StoryItem(text: "The story is catching up…", state: .muted)]
    }
    guard context.run.storyLines?.isEmpty == false else { return [] }
    let impact = context.episodes.last.flatMap { $0.isOver || !$0.hasMoves ? nil : $0.impact }
    let harms = impact?.harms ?? []
    let sentences = harms.isEmpty ? context.run.storyEnding : harms
    // "So far" and the color already say that it's still going on.
    let brief = (harms.isEmpty ? sentences : impact?.briefHarms ?? []).reversed()
    let full = sentences.indices.map { sentences[...$0].joined(separator: " ") }
    return (brief + full).map {
      StoryItem(
        label: harms.isEmpty ? "Now" : "So far", text: $0,
        state: !harms.isEmpty && context.episodes.last?.isStillHarmful == true ? .waiting : .normal)
    }
  }

  /// Returns how things stand, in as many whole sentences as fit.
  private func standing(in size: Size, labelColumns: Int) -> [TextRows.Row] {
    guard size.height > 0 else { return [] }
    return standings.lazy.map { $0.rows(width: size.width, labelColumns: labelColumns, theme: theme) }
      .last { $0.count <= size.height } ?? []
  }

  /// Returns the rows for an area, with at least one for the button unless the newest line needs it.
  private func rows(in size: Size, buttonColumns: Int) -> (lines: [TextRows.Row], standing: [TextRows.Row]) {
    let (items, newest) = latest
    let labelColumns = items.labelColumns
    func rows(at index: Int) -> [TextRows.Row] {
      items[index].rows(width: size.width, labelColumns: labelColumns, theme: theme)
    }
    var shown = [newest: rows(at: newest)]
    var room = size.height - rows(at: newest).count
    let width = size.width - buttonColumns
    if room < 1, size.height > 1, items[newest].state != .bad, let entry = items[newest].target?.entry,
      context.now - entry.timeTold > Self.newsTime
    {
      let rows = standing(in: Size(width, size.height), labelColumns: labelColumns)
      if !rows.isEmpty { return ([], rows) }
    }
    var standing = standing(in: Size(width, min(2, max(0, room))), labelColumns: labelColumns)
    if standing.isEmpty, room > 0, buttonColumns > 0 { standing = [TextRows.Row(spans: [])] }
    room -= standing.count
    for index in items.indices.reversed() where index != newest {
      let older = rows(at: index)
      guard older.count <= room else { break }
      shown[index] = older
      room -= older.count
    }
    return (items.indices.flatMap { shown[$0] ?? [] }, standing)
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    let width = rect.width - 1
    let button = button()
    let (lines, standing) = rows(in: Size(width, rect.height), buttonColumns: button.columns)
    let area = rect.inset(right: 1)
    canvas.withClip(to: rect) { canvas in
      canvas.fill(rect)
      TextRows(standing + lines, width: width, theme: theme).draw(on: &canvas, in: area)
      if standing.isEmpty {
        drawButton(on: &canvas, in: area, beside: lines)
      } else {
        canvas.write(button, at: Point(area.maxX - button.columns, area.y), width: button.columns)
      }
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }

  /// Without a row to spare, the button goes after the newest line, or else in the margin under its time.
  private func drawButton(on canvas: inout Canvas, in rect: Rect, beside rows: [TextRows.Row]) {
    guard let last = rows.prefix(rect.height).last else { return }
    let button = button(isBrief: true)
    let fits = last.spans.columns + button.columns <= rect.width
    guard fits || rect.height > 1 else { return }
    let origin = Point(fits ? rect.maxX - button.columns : rect.x, rect.maxY - 1)
    canvas.write(button, at: origin, width: button.columns)
  }

  /// Returns the key that says more about the latest episode, if there's anything to say.
  private func button(isBrief: Bool = false) -> [Span] {
    func spans(_ key: String, _ label: String, _ style: Style) -> [Span] {
      [Span(" ")] + KeyCap(key).spans(theme: theme) + [Span(" \(label)", style, key: Key(key))]
    }
    let episode = context.episodes.last
    if episode?.breach != nil {
      return spans(Self.whyKey, isBrief ? "Why?" : "Why did it break?", theme.style(Role.bad))
    }
    if !context.run.programProblems.isEmpty { return spans("!", isBrief ? "More" : "Read more", .plain) }
    guard let episode, episode.needsExplaining else { return [] }
    return spans(Self.whyKey, "Why?", .plain)
  }
}

extension [Story.Line] {
  /// The line that was told last. A condition is listed by when it began, so it may not come last.
  package var newest: Story.Line? {
    reversed().max { $0.entry.timeTold < $1.entry.timeTold }
  }
}
