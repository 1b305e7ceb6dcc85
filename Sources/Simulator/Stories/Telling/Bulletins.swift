import Engine

extension StoryTracker {
  /// Returns each line of the story as it read at the moment that it appeared, so without the repeats that
  /// came later. These are for labeling moments, as a film's markers do, so they're in order of `timeTold`.
  ///
  /// - Parameter world: The moment at which to stop.
  package func bulletins(upTo world: any World, for audience: Audience = .everyone) -> [Story.Line] {
    let entries = entries.prefix { $0.hasHappened(in: world) }
    var story = Story(concerns: concerns, roster: story.roster, for: audience)
    var bulletins: [Story.Line] = []
    var topics: Set<String> = []
    var toldCount = 0
    var hasNews = false
    for (index, entry) in entries.enumerated() {
      if entry.command != nil { topics = [] }
      if entry.topic.map({ topics.insert($0).inserted }) != false { hasNews = true }
      guard hasNews, index == entries.count - 1 || entries[index + 1].timeTold > entry.timeTold else {
        continue
      }
      story.forgetSettledLines()
      story.append(entries[toldCount...index])
      for var line in story.lines where line.entry.timeTold == entry.timeTold {
        // A film stops for a broken guarantee where the run does.
        line.entry.breachTime = nil
        bulletins.append(line)
      }
      toldCount = index + 1
      hasNews = false
    }
    return bulletins
  }

  /// Returns what the run has cost from a time up to the moment that's being shown, whatever its episodes.
  package func impact(since start: Instant, in world: any World) -> Impact {
    Impact(
      over: min(start, world.now)...world.now, measuredBy: measurements.known(in: world), in: world,
      senders: senders(in: world), breach: story.problems.first(where: \.isBreach),
      loss: story.loss(among: story.problems, ofWritesUpTo: world.now, in: world), durability: nil)
  }

  /// Returns the nodes and clients that send the background traffic.
  func senders(in world: any World) -> [NodeID] {
    world.isWorkloadOn ? scenario.workload.requests.flatMap(\.subjects).uniqued() : []
  }
}
