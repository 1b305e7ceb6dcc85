import Engine
import Stage
import Stories

/// What the Story tab lists: each episode's impact and outline, or where those are withheld, the bare lines.
struct StoryListing {
  private let allLines: [Story.Line]
  private let episodes: [Story.Episode]
  private let showsDetails: Bool
  private let context: ViewContext

  init(_ context: ViewContext, showsDetails: Bool) {
    let bookmark = context.storyTab.bookmark
    allLines = bookmark?.lines ?? context.run.storyLines ?? []
    episodes = context.audience == .everyone ? bookmark?.episodes ?? context.episodes : []
    self.showsDetails = showsDetails
    self.context = context
  }

  /// The lines that are shown.
  var lines: [Story.Line] { episodes.isEmpty ? allLines : episodes.flatMap(lines(of:)) }

  var hasDetails: Bool { episodes.contains { $0.outline.detailCount > 0 } }
  var needsExplaining: Bool { episodes.contains(where: \.needsExplaining) }

  /// Returns whether an entry starts a line that's folded away.
  func hides(_ entry: StoryEntry) -> Bool {
    allLines.index(startingWith: entry) != nil && lines.index(startingWith: entry) == nil
  }

  var items: [StoryItem] {
    guard let concerns = context.run.concerns else { return [] }
    let groups = episodes.map { group(for: $0, concerns: concerns) }.filter { !$0.isEmpty }
    let items =
      episodes.isEmpty
      ? allLines.map { StoryItem($0, concerns: concerns) }
      : Array(groups.joined(separator: [StoryItem(text: " ", part: .separator)]))
    return items.interleaved(with: context.run.programProblems)
  }

  private func lines(of episode: Story.Episode) -> [Story.Line] {
    showsDetails ? episode.lines : episode.outline.lines
  }

  private func group(for episode: Story.Episode, concerns: Concerns) -> [StoryItem] {
    let harms = episode.hasMoves || episodes.count == 1 ? episode.impact.harms : []
    let remarks = episode.hasMoves && !episode.hasJustBegun ? episode.impact.remarks : []
    var items = [
      StoryItem(
        text: harms.joined(separator: " "), state: episode.isStillHarmful ? .waiting : .normal, isBold: true,
        part: .header),
      StoryItem(text: remarks.joined(separator: " "), isBold: harms.isEmpty, part: .header),
    ]
    .filter { !$0.text.isEmpty }
    if !items.isEmpty { items[0].label = "Impact" }
    items += lines(of: episode).map { StoryItem($0, concerns: concerns) }
    if !showsDetails, episode.outline.detailCount > 0 {
      items.append(
        StoryItem(text: "(\(counted(episode.outline.detailCount, "detail")) hidden)", state: .muted))
    }
    return items
  }
}

extension Story.Episode {
  /// Until some time has passed, it means nothing that a move has done no harm.
  var hasJustBegun: Bool { hasMoves && span.lowerBound == span.upperBound }
}

extension ViewContext {
  /// The episodes up to the playhead, which no node can know about.
  package var episodes: [Story.Episode] { run.storyTracker == nil ? [] : storyTab.cache.episodes }
}
