import Engine
import Figures
import Sessions

extension Story {
  /// A stretch of a run from a move until its effects are over. Moves whose effects overlap share one.
  ///
  /// Every line of a story is in exactly one episode, so the first may have no move.
  package struct Episode: Equatable, Sendable {
    /// From the first move until things had been quiet for a while, or else up to the playhead.
    package let span: ClosedRange<Instant>

    /// Whether the playhead is past its end.
    package let isOver: Bool

    /// Every line, including the details.
    package let lines: [Line]

    /// What was wrong at any time in it.
    package let problems: [Problem]

    /// The guarantee that broke in it, or the latest one if each had a move of its own.
    package let breach: Problem?

    package let impact: Impact

    /// The few lines that tell how it came about.
    package let outline: Outline

    /// What the system calls the harms among its `leadingBreaches`.
    let breachClauses: [String]

    /// Says when a guarantee first broke in it, or else when it first had a harm that's as bad, and how.
    package var breachSentence: String? {
      guard let breach, let first = problems.leadingBreaches.min(by: { $0.first.date < $1.first.date }) else {
        return nil
      }
      let isPromised: Bool = !first.concern.isUnpromisedHarm
      let adverb: String = breach.worst.date == first.first.date ? "" : "first "
      let lead: String = isPromised ? "A guarantee \(adverb)broke" : "Harm was \(adverb)done"
      let rule: String = impact.harms.isEmpty && isPromised ? ": \"\(first.concern.name)\"" : ""
      let fallback: String = first.concern.kind == .condition ? ": \(first.concern.name)" : rule
      let name: String = breachClauses.isEmpty ? fallback : ": \(listed(breachClauses))"
      return "\(lead) at \(storyTimeText(first.first.date))\(name)."
    }

    /// Whether its harm is still being done at the playhead.
    package var isStillHarmful: Bool { !isOver && impact.isOngoing || ongoingProblem != nil }

    /// The gravest of the conditions that are doing harm at the playhead.
    package var ongoingProblem: Problem? {
      problems.filter { !isOver && $0.end == nil && !$0.isBreach && $0.concern.severity != .notable }
        .max { $0.concern.severity < $1.concern.severity }
    }

    package var hasMoves: Bool { lines.contains { $0.entry.intervention != nil } }

    /// Whether there's anything to say if the reader asks why.
    package var needsExplaining: Bool {
      hasMoves || !impact.harms.isEmpty || problems.contains { $0.concern.severity != .notable }
    }
  }
}

extension [Problem] {
  /// The broken guarantees, or if there are none, the harms that should never happen either.
  fileprivate var leadingBreaches: [Problem] {
    let promised: [Problem] = filter { $0.isBreach && !$0.concern.isUnpromisedHarm }
    return promised.isEmpty ? filter(\.isBreach) : promised
  }
}

/// Divides the story of a run into episodes.
package struct EpisodeList {
  /// After this long without a move, whatever is still wrong has become the new normal.
  static let maxGap = Duration.seconds(60)

  private let story: Story
  private let measurements: Measurements
  private let world: any World
  private let quietTime: Duration
  private let senders: [NodeID]
  private let lostRequirement: LostRequirement?

  /// The index of each episode's first line.
  private var starts = [0]

  /// - Parameter tracker: Showing `world` to everyone.
  package init(_ tracker: StoryTracker, in world: any World) {
    story = tracker.story
    measurements = tracker.measurements.known(in: world)
    self.world = world
    senders = tracker.senders(in: world)
    quietTime = Swift.max(story.concerns.settlingTime, world.roster.maxOperationTime + .seconds(1))
    lostRequirement = tracker.attribution.lostRequirement
    // An attack is judged as a whole.
    guard lostRequirement == nil else { return }
    var lastMove: Instant?
    for (index, line) in story.lines.enumerated() {
      guard line.entry.intervention != nil else { continue }
      let isNew = lastMove.map { opensEpisode(line.entry, after: $0) } ?? (line.time > .zero)
      if isNew { starts.append(index) }
      lastMove = line.time
    }
  }

  /// The episode at the playhead.
  package var latest: Story.Episode { self[endIndex - 1] }

  /// Returns the episode that a moment is in, or that came last before it.
  package func episode(at time: Instant) -> Story.Episode {
    self[indices.last { start(of: $0) <= time } ?? 0]
  }

  private func start(of index: Int) -> Instant { index == 0 ? .zero : story.lines[starts[index]].time }

  private func opensEpisode(_ move: StoryEntry, after lastMove: Instant) -> Bool {
    let time = move.time
    if time - lastMove > Self.maxGap { return true }
    // A repair ends what a fault began, and a request is how one finds out what it did.
    guard !move.isRepair, move.command?.kind != .request, time - lastMove > quietTime else { return false }
    return quietMoment(after: lastMove, upTo: time - .microseconds(1)) < time
  }

  /// Returns when things will have been quiet for long enough, if no harm is done after `limit`.
  private func quietMoment(after move: Instant, upTo limit: Instant) -> Instant {
    Swift.max(move, measurements.lastHarm(in: move...Swift.max(move, limit)) ?? move) + quietTime
  }
}

extension EpisodeList: RandomAccessCollection {
  package var startIndex: Int { 0 }
  package var endIndex: Int { starts.count }

  /// - Complexity: O(n), where n is the number of lines and readings in the episode.
  package subscript(index: Int) -> Story.Episode {
    let isLatest = index == endIndex - 1
    let end = isLatest ? story.lines.count : starts[index + 1]
    let lines = story.lines[starts[index]..<end].withTalliesAtTheirEnds
    let first = start(of: index)
    let limit = isLatest ? world.now : start(of: index + 1) - .microseconds(1)
    let lastMove = lines.last { $0.entry.command != nil }?.time ?? first
    let settled = Swift.max(quietMoment(after: lastMove, upTo: limit), lostRequirement?.time ?? .zero)
    let span = first...Swift.min(limit, settled)
    let problems = story.problems.filter {
      $0.first.time <= limit && ($0.isBreach ? $0.first.time : $0.end ?? limit) >= first
    }
    // A request that was still open when the next episode began belongs to that one.
    var known = measurements
    known.forget(after: limit)
    let breach = story.distinctBreaches.last(where: problems.contains) ?? problems.first(where: \.isBreach)
    var impact = Impact(
      over: span, measuredBy: known, in: world, senders: senders, breach: breach,
      loss: story.loss(among: problems, ofWritesUpTo: limit, in: world),
      durability: isLatest ? story.durability(in: world) : nil,
      namedHarms: breach == nil ? world.harmClauses(among: problems, until: span.upperBound) : [])
    if let lostRequirement, lostRequirement.time <= limit { impact.lostRequirement = lostRequirement }
    return Story.Episode(
      span: span, isOver: span.upperBound < world.now, lines: lines, problems: problems, breach: breach,
      impact: impact,
      outline: Outline(of: lines, impact: impact, concerns: story.concerns, roster: story.roster),
      breachClauses: world.harmClauses(among: problems.leadingBreaches, until: span.upperBound))
  }
}
