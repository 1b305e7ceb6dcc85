import Engine

/// What the rerun with just one of an episode's faults tells. It can't blame any of the others.
struct SoloStory: Equatable, Sendable {
  /// Its reason for one harm, and that harm in words, both up to the playhead and as far as it was played.
  struct Account: Equatable, Sendable {
    let reason: Story.Line
    var costSoFar: String?
    var cost: String?
  }

  /// By the index of the harm's indicator.
  private(set) var accounts: [Int: Account] = [:]
  /// The words of every problem that it reported.
  let conditions: Set<String>

  /// - Parameter world: The rerun at the end of the episode, since a story never runs ahead of the playhead.
  init(of version: WhatIf, from start: Instant, harms: [Int], toldBy rerun: StoryTracker, at world: any World)
  {
    var tracker: StoryTracker = rerun
    tracker.show(world)
    conditions = Set(tracker.entries.filter { $0.conditionStart != nil }.map(\.text))
    let episode: Story.Episode = EpisodeList(tracker, in: world).episode(at: start)
    let moves: [Intervention] = Synopsis(of: episode, in: version.run, at: world, toldBy: tracker)
      .interventions
    // What a setting did before the fault isn't the fault's reason.
    let settings: Set<Int> = Set(moves.filter { $0.command.kind == .set }.map(\.entry.record))
    let finder: ReasonFinder = ReasonFinder(
      for: episode, moves: moves, clearing: settings, at: world, toldBy: tracker)
    for harm in harms where episode.impact.harmfulIndicators.contains(harm) {
      guard let reason = finder.reason(for: harm) else { continue }
      accounts[harm] = Account(
        reason: reason,
        costSoFar: version.costsSoFar.flatMap { world.narrated?.sentence(for: $0[harm], ofIndicator: harm) },
        cost: rerun.latestWorld.narrated?.sentence(for: version.costs[harm], ofIndicator: harm))
    }
  }
}

extension WhatIf {
  /// Returns its reason for a harm as the actual story has it, or nil if another fault prevented that.
  func account(of harm: Int, beside actual: WhatIf, in episode: Story.Episode) -> SoloStory.Account? {
    guard let account = solo?.accounts[harm], let start = soloStart,
      let line = episode.lines.first(where: {
        $0.entry.text == account.reason.entry.text && $0.last.time >= start
      })
    else { return nil }
    // A cost above the real one would read as a contradiction, and the table explains it.
    guard costs[harm].count <= actual.costs[harm].count else { return SoloStory.Account(reason: line) }
    return SoloStory.Account(reason: line, costSoFar: account.costSoFar, cost: account.cost)
  }
}
