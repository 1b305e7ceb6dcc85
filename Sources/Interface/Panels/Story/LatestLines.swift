import Engine
import Sessions
import Stage
import Stories
import TUI

/// The two sentences under free play's picture: what the latest moves have cost, and the news or the reason.
/// ```
///  The cluster had no working leader for 163 ms.
///  n5 became the leader of term 2, with 3 of 5 votes.
/// ```
/// A large window adds the lines before that one, with their times.
package struct LatestLines: Pane {
  /// The key that explains an episode.
  package static let whyKey = "W"

  /// More than any window has room for.
  private static let maxCount = 24

  /// For this long, a line keeps its place even if that leaves no room for the cost.
  private static let newsTime = Duration.seconds(2)

  /// How long the news stays at the system's usual speed, before the reason for the cost comes back.
  private static let readingTime: Duration = .seconds(5)

  private let context: ViewContext
  private let isDated: Bool
  private let theme: Theme

  package init(_ context: ViewContext, on window: Size, theme: Theme) {
    self.context = context
    isDated = Self.isDated(on: window)
    self.theme = theme
  }

  static func isDated(on window: Size) -> Bool { window.width >= 120 && window.height >= 35 }

  /// Whether the newest line says part of what the status would.
  var coversStatus: Bool { context.status?.textBesideStory != nil && latest.newest != nil }

  /// Returns how many rows a status has to leave for the newest line.
  func keptRows(width: Int) -> Int {
    guard isDated || coversStatus, case (let items, let newest?) = latest else { return 0 }
    return rows(of: items[newest], width: width - 1, labelColumns: items.labelColumns).count
  }

  /// The items to choose from. They include the one that was told last, however long ago its subject began.
  private var latest: (items: [StoryItem], newest: Int?) {
    let lines = context.run.storyLines ?? []
    let newest = lines.newest?.entry
    let recent =
      lines.dropLast(Self.maxCount).filter { $0.entry.isSame(as: newest) } + lines.suffix(Self.maxCount)
    let dated = recent.withTalliesAtTheirEnds
    let told = context.run.concerns.map { concerns in dated.map { StoryItem($0, concerns: concerns) } } ?? []
    var items = told.map { $0.dated(beside: context.now) }.interleaved(with: context.run.programProblems)
    guard let last = items.last else { return ([], nil) }
    let index = items.lastIndex { last.target == nil || $0.target?.entry?.isSame(as: newest) == true } ?? 0
    for other in items.indices { items[other].isOld = other != index }
    if isDated { return (items, index) }
    guard let entry = items[index].target?.entry else { return ([items[index]], 0) }
    // The learner knows what they just did, and whatever came before that is out of date.
    if isOwnMove(entry) { return ([], nil) }
    guard var reason = isWorthKeeping(items[index], entry) ? nil : reason(among: items, insteadOf: entry)
    else { return ([items[index]], 0) }
    reason.isOld = false
    return ([reason], 0)
  }

  /// Returns whether the newest line should stay, even if an earlier one explains the cost.
  private func isWorthKeeping(_ item: StoryItem, _ entry: StoryEntry) -> Bool {
    guard let world = context.run.session?.world, let episode = context.episodes.last, !episode.isOver,
      item.state != .bad
    else { return true }
    switch entry.kind {
    case .move, .response: return true
    // A count of failed requests would only repeat the cost.
    case .traffic: return false
    default: return context.now - entry.timeTold <= world.playground.simulatedTime(in: Self.readingTime)
    }
  }

  /// Returns the latest line since the last move that gives a reason, and preferably a reason for harm.
  private func reason(among items: [StoryItem], insteadOf newest: StoryEntry) -> StoryItem? {
    let reasons: [(item: StoryItem, isHarm: Bool)] = items.reversed().prefix { !$0.isMove }.compactMap {
      guard case .problem(let index)? = $0.target?.entry?.kind else { return nil }
      return ($0, context.run.concerns?[index].severity != .notable)
    }
    // Any other reason may be for what went well, which would seem to deny that requests failed.
    return (reasons.first(where: \.isHarm) ?? (newest.kind == .traffic ? nil : reasons.first))?.item
  }

  private func isOwnMove(_ entry: StoryEntry) -> Bool {
    guard let command = entry.command else { return false }
    return entry.isSetup || context.run.session?.branches.commands.contains { $0.content == command } == true
  }

  /// The cost of the episode that's under way, from the least that it could say to the most: each sentence
  /// alone, with the first one last, and in a large window, the first two, and so on.
  private var costs: [StoryItem] {
    if let world = context.run.session?.world, context.run.storyTracker?.isBehind(world) == true {
      return [StoryItem(text: "The story is catching up…", state: .muted)]
    }
    guard let episode = context.episodes.last, !episode.isOver, episode.hasMoves else { return [] }
    let harms: [String] = episode.impact.liveHarms
    let full: [String] = harms.indices.prefix(isDated ? .max : 1).map { harms[...$0].joined(separator: " ") }
    // The color already says that it's still going on.
    return (episode.impact.briefHarms.reversed() + full).map {
      StoryItem(label: "So far", text: $0, state: episode.isStillHarmful ? .waiting : .normal)
    }
  }

  private func rows(of item: StoryItem, width: Int, labelColumns: Int) -> [TextRows.Row] {
    isDated
      ? item.rows(width: width, labelColumns: labelColumns, theme: theme)
      : TextRows.Row.wrapping(item.text, item.style(theme), after: [Span(" ")], width: width)
  }

  private func rows(in size: Size) -> [TextRows.Row] {
    let (items, newest) = latest
    func rows(_ item: StoryItem) -> [TextRows.Row] {
      self.rows(of: item, width: size.width, labelColumns: items.labelColumns)
    }
    func cost(within height: Int) -> [TextRows.Row] {
      height > 0 ? costs.lazy.map(rows).last { $0.count <= height } ?? [] : []
    }
    guard let newest else { return cost(within: size.height) }
    var shown: [Int: [TextRows.Row]] = [newest: rows(items[newest])]
    var room: Int = size.height - rows(items[newest]).count
    // A reply counts as one of the two sentences.
    let hasReply: Bool = context.status?.besideStory.fullText.isEmpty == false
    let above: [TextRows.Row] = cost(within: hasReply && !isDated ? 0 : min(2, room))
    if above.isEmpty, !(hasReply && coversStatus), room < 0 || !isNews(items[newest]) {
      let alone: [TextRows.Row] = cost(within: size.height)
      if !alone.isEmpty || room < 0 && hasReply { return alone }
    }
    room -= above.count
    for index in items.indices.reversed() where index != newest {
      let older = rows(items[index])
      guard older.count <= room else { break }
      shown[index] = older
      room -= older.count
    }
    return above + items.indices.flatMap { shown[$0] ?? [] }
  }

  private func isNews(_ item: StoryItem) -> Bool {
    item.state == .bad || item.target?.entry.map { context.now - $0.timeTold <= Self.newsTime } != false
  }

  package func draw(on canvas: inout Canvas, in rect: Rect) {
    let area = rect.inset(right: 1)
    canvas.withClip(to: rect) { canvas in
      canvas.fill(rect)
      TextRows(rows(in: Size(area.width, area.height)), width: area.width, theme: theme)
        .draw(on: &canvas, in: area)
      theme.applyASCIIFallback(&canvas, in: rect)
    }
  }
}

extension ViewContext {
  /// What free play's title says while harm goes on, such as `Stuck for 3.0 s`.
  package var ongoingHarm: String? {
    guard lesson == nil, let episode = episodes.last, episode.isStillHarmful else { return nil }
    guard let problem = episode.ongoingProblem else {
      return episode.hasMoves && !episode.impact.harms.isEmpty ? "Degraded" : nil
    }
    let length: Duration = now - (problem.first.conditionStart ?? problem.first.date)
    return problem.label + (length < .seconds(1) ? "" : " for \(abbreviated(length))")
  }
}

extension [Story.Line] {
  /// The line that was told last. A condition is listed by when it began, so it may not come last.
  package var newest: Story.Line? {
    reversed().max { $0.entry.timeTold < $1.entry.timeTold }
  }
}
