import Engine

/// What the rerun with just one of an episode's faults tells. It can't blame any of the others.
struct SoloStory: Equatable, Sendable {
  /// Its reason for one harm, and that harm in words, both up to the playhead and as far as it was played.
  struct Account: Equatable, Sendable {
    var reason: Story.Line
    var costSoFar: String?
    var cost: String?

    /// Returns it with its fault's name, and with the actual story's line for the same thing if there is one.
    /// The rerun's records aren't in the actual trace.
    func placed(in episode: Story.Episode, for fault: Intervention, in world: any World) -> Account {
      let text: String = reason.tally == nil ? reason.entry.text : reason.text
      let own: Story.Line? = episode.lines.first { $0.text == text && $0.time >= fault.start }
      let line: Story.Line = Story.Line(
        reason: text, time: reason.time, record: fault.entry.record, nodes: reason.entry.nodes)
      let label: String = "With only \(fault.noun(in: world)): "
      return Account(
        reason: own ?? line, costSoFar: costSoFar.map { label + $0 }, cost: cost.map { label + $0 })
    }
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

extension Intervention {
  fileprivate func noun(in world: any World) -> String {
    switch command {
    case .fault(.crash(let id, _)): "\(world.roster.possessive(id)) crash"
    case .fault(.freeze(let id, _)): "\(world.roster.possessive(id)) freeze"
    case .fault(.partition), .fault(.isolate): "the partition at \(storyTimeText(start))"
    default: "the fault at \(storyTimeText(start))"
    }
  }
}
