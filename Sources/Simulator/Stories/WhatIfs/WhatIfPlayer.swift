import Engine
import Figures
import Sessions

/// Simulates the alternative versions of an episode that a `WhatIfPlan` builds, and fills in their results.
///
/// Each version is *rerun* from a snapshot taken before it differs from the actual run. The actual version is
/// played first, and becomes the *baseline* that the others are compared with.
///
/// If the plan explains a *breach* (a broken guarantee), the main question is whether a version *repeats* it.
/// One that doesn't can get a *follow-up*: we simulate a little longer, in case the breach was only delayed.
///
/// A rerun is a `StoryTracker`, which simulates a run and checks it for problems at regular *samples*. Its
/// `story` is only brought up to date by `show`. A *concern* is a kind of problem: a problem's `index`
/// identifies its concern, and a rerun's `focus` lists the concerns to check.
struct WhatIfPlayer {
  /// The most events that one follow-up may take, so that a busy system doesn't keep the learner waiting.
  private static let maxFollowUpEvents = 15_000

  /// The length of a follow-up, as a multiple of the time that the system takes to settle.
  private static let followUpSettlingTimes = 3

  let plan: WhatIfPlan

  /// The tracker of the actual version, once that has been played.
  private(set) var baseline: StoryTracker?

  /// How many more events may be simulated. A limit in seconds would give different results on each machine.
  private var eventBudget = 6_000_000

  var isExhausted: Bool { eventBudget <= 0 }
  private var span: ClosedRange<Instant> { plan.span }

  /// A breach that's reported after this time doesn't count as a repeat. Nil means that there's no limit.
  private let searchEnd: Instant?

  init(_ plan: WhatIfPlan) {
    self.plan = plan
    searchEnd = plan.searchEnd
  }

  /// Returns a what-if with its results, or nil if it couldn't be played far enough to tell anything.
  ///
  /// Every version but the actual one stops as soon as it repeats the breach.
  ///
  /// - Parameter followsUp: Whether a version that avoids the breach gets a follow-up.
  mutating func play(_ whatIf: WhatIf, followsUp: Bool = false) -> WhatIf? {
    guard !isExhausted else { return nil }
    let isActual = whatIf.kind == .actual
    // The actual version has already been told up to the episode's end, which comes before any dropped move.
    let start = isActual ? min(plan.episode.span.upperBound, whatIf.run.end.instant) : whatIf.divergence
    let (concerns, impact) = (plan.tracker.concerns, plan.episode.impact)
    let harms: [Int] = whatIf.soloStart == nil ? [] : impact.harmfulIndicators
    let reasons: [Int] = concerns.sampled.filter { index in
      harms.contains { concerns[index].explained.contains(impact.indicators[$0].label) }
    }
    var rerun = plan.tracker.rerun(
      whatIf.run, differingFrom: start, focus: concerns.guarantees + whatIf.problems.map(\.index) + reasons)
    let worldAtEpisodeEnd = advance(&rerun, through: whatIf.run, stoppingAtBreach: !isActual)

    var result = whatIf
    recordBreaches(from: rerun.story, in: &result)
    result.isFinished = rerun.latestWorld.now >= whatIf.run.end.instant && rerun.latestWorld.stopReason == nil
    if isActual { baseline = rerun }
    // An unfinished rerun has no costs, so it's only useful if it got as far as the breach.
    guard result.isFinished else { return result.repeatsBreach ? result : nil }

    result.costs = rerun.measurements.costs(over: span)
    result.costsSoFar = worldAtEpisodeEnd.map {
      rerun.measurements.known(in: $0).costs(over: plan.episode.span)
    }
    result.cure = whatIf.problems.compactMap { cureSentence(for: $0, in: rerun.story) }.first
    if let start = whatIf.soloStart, !harms.isEmpty {
      result.solo = SoloStory(
        of: result, from: start, harms: harms, toldBy: rerun, at: worldAtEpisodeEnd ?? rerun.latestWorld)
    }
    guard !isActual, let baseline else { return result }

    recordDifferences(of: rerun, from: baseline, in: &result)
    if followsUp, !result.repeatsBreach {
      // The rerun may already have had the breach, after `searchEnd`.
      if repeatedBreach(in: rerun.story) == nil { followUp(&rerun) }
      result.followUpEnd = rerun.latestWorld.now
      result.laterBreachTime = repeatedBreach(in: rerun.story)?.first.time
    }
    return result
  }

  private func recordBreaches(from story: Story, in result: inout WhatIf) {
    if let repetition = repeatedBreach(in: story) {
      result.breach = repetition
      result.repeatsBreach = repetition.first.isReported(by: searchEnd)
    } else {
      result.breach = otherBreach(in: story)
      result.repeatsBreach = false
    }
    result.brokenGuarantees = story.firstBreaches.map(\.concern.name)
  }

  private func recordDifferences(of rerun: StoryTracker, from baseline: StoryTracker, in result: inout WhatIf)
  {
    let conflicts = Set(rerun.latestWorld.settingConflicts(assuming: [:]))
    result.hasNewConflict = !conflicts.isSubset(of: baseline.latestWorld.settingConflicts(assuming: [:]))
    result.skippedMoves = SkippedMoves(
      among: plan.actual.run.allMoves, in: baseline.latestWorld, rerun: rerun.latestWorld)
    if plan.breach != nil { result.price = priceSentence(for: rerun, comparedTo: baseline) }
    if result.kind == .withoutMove {
      result.sideEffect = newDecision(in: rerun, since: result.divergence)?.text
    }
  }

  /// Plays a version only far enough to tell whether it repeats the breach, so its costs are incomplete.
  mutating func probe(_ whatIf: WhatIf) -> WhatIf? {
    let run = searchEnd.map { whatIf.run.droppingMoves(after: $0, endingAt: $0) } ?? whatIf.run
    return play(WhatIf(kind: whatIf.kind, title: whatIf.title, run: run, divergence: whatIf.divergence))
  }

  /// Continues a finished rerun for a few settling times, or until it repeats the breach.
  private func followUp(_ rerun: inout StoryTracker) {
    guard let breach = plan.breach else { return }
    // A follow-up normally starts where the rerun ended. But later moves make the rerun longer, and that
    // extra time counts as following up. So start at the first such move, or at the earliest that the rerun
    // could have ended, whichever is later.
    var start = rerun.latestWorld.now
    let nextMove = plan.episode.lines.first { $0.entry.command != nil && $0.time > breach.worst.time }
    if let nextMove {
      let earliestSpanEnd = breach.worst.time + WhatIfSchedule.minTimeAfterBreach
      start = max(nextMove.time, earliestSpanEnd + plan.world.roster.maxOperationTime)
    }
    let end = start + rerun.concerns.settlingTime * Self.followUpSettlingTimes
    guard end > rerun.latestWorld.now else { return }
    rerun.advance(to: end, maxEvents: Self.maxFollowUpEvents) { entries in
      entries.contains { $0.kind == .problem(breach.index) }
    }
    // Linearizability is too expensive to check at every sample, so it's checked once, at the end.
    if breach.concern.kind == .history(.linearizable),
      let entry = rerun.linearizabilityBreach(in: rerun.latestWorld)
    {
      rerun.add(entry)
    }
    rerun.show(rerun.latestWorld)
  }

  /// Returns everything that a version's story tells, up to the breach that's being explained.
  mutating func entries(of whatIf: WhatIf) -> [StoryEntry] {
    var rerun = plan.tracker.rerun(whatIf.run, differingFrom: whatIf.divergence, focus: nil)
    _ = advance(&rerun, through: whatIf.run, stoppingAtBreach: true)
    return rerun.entries
  }

  /// Plays a whole run, and returns a snapshot from the end of the episode, if it gets that far.
  private mutating func advance(_ rerun: inout StoryTracker, through run: Run, stoppingAtBreach: Bool)
    -> (any World)?
  {
    let breachKind = plan.breach.map { StoryEntry.Kind.problem($0.index) }
    let shouldStop: ([StoryEntry]) -> Bool = { [earliestBreachTime, searchEnd] entries in
      guard stoppingAtBreach else { return false }
      return entries.contains {
        $0.kind == breachKind && $0.time >= earliestBreachTime && $0.isReported(by: searchEnd)
      }
    }

    var snapshot: WorldDriver?
    let episodeEnd = plan.episode.span.upperBound
    if episodeEnd <= min(span.upperBound, run.end.instant) {
      // The episode can end between two samples. Stop at the earlier one, and let a copy play the rest.
      let lastSample = rerun.concerns.lastSample(before: episodeEnd + .microseconds(1))
      if advanceWithinBudget(&rerun, to: lastSample, until: shouldStop) {
        snapshot = rerun.driver
        snapshot?.run(run.commands, to: Position(episodeEnd))
      }
    }

    _ = advanceWithinBudget(&rerun, to: run.end.instant, until: shouldStop)
    if !shouldStop(rerun.entries), let breach = rerun.linearizabilityBreach(in: rerun.latestWorld) {
      rerun.add(breach)
    }
    rerun.show(rerun.latestWorld)
    return snapshot?.world
  }

  /// Returns whether the rerun reached `time` and can continue.
  private mutating func advanceWithinBudget(
    _ rerun: inout StoryTracker, to time: Instant, until shouldStop: ([StoryEntry]) -> Bool
  ) -> Bool {
    let eventsBefore = rerun.latestWorld.eventCount
    if !shouldStop(rerun.entries) { rerun.advance(to: time, maxEvents: eventBudget, until: shouldStop) }
    eventBudget -= rerun.latestWorld.eventCount - eventsBefore
    if rerun.hasStopped || shouldStop(rerun.entries) { return false }
    let wasCutShort = rerun.latestWorld.now < time
    // Nothing else stopped the rerun, so it must have hit the limit on events.
    if wasCutShort { eventBudget = 0 }
    return !isExhausted
  }

  // MARK: Finding breaches

  /// If the same guarantee also broke earlier in the run, this time excludes those earlier breaches.
  private var earliestBreachTime: Instant {
    guard let breach = plan.breach, plan.isRepeat else { return .zero }
    return breach.first.time
  }

  private func repeatedBreach(in story: Story) -> Problem? {
    let earliest = earliestBreachTime
    return story.problems.first { $0.index == plan.breach?.index && !$0.hasEnded(before: earliest) }
  }

  /// Returns a breach during the episode, or an earlier one that the actual version doesn't have. While the
  /// actual version itself is being played, there's no baseline yet, so only the first kind counts.
  private func otherBreach(in story: Story) -> Problem? {
    let brokenInActualRun = (baseline?.story ?? story).firstBreaches.map(\.index)
    return story.problems.first { problem in
      let isDuringEpisode = problem.first.time >= span.lowerBound
      return problem.isBreach && (isDuringEpisode || !brokenInActualRun.contains(problem.index))
    }
  }

  // MARK: Explaining differences

  /// Returns the first decision (a `turningPoint`) that the target of an intervention makes only in the
  /// rerun. For example, once n1's crash is left out, a partitioned n2 might start an election.
  private func newDecision(in rerun: StoryTracker, since start: Instant) -> StoryEntry? {
    let targets = rerun.landmarks.filter { $0.intervention != nil && !$0.isRepair }.flatMap(\.nodes)
    let actualTexts = Set(plan.tracker.entries.map(\.text))
    return rerun.entries.first { entry in
      guard entry.kind == .turningPoint, let decider = entry.nodes.first else { return false }
      let isInRange = entry.time >= start && entry.time <= plan.world.now
      return isInRange && targets.contains(decider) && !actualTexts.contains(entry.text)
    }
  }

  /// Says which requests fail only in the rerun, or returns nil if it's no worse than the baseline.
  private func priceSentence(for rerun: StoryTracker, comparedTo baseline: StoryTracker) -> String? {
    let rerunWorld = rerun.latestWorld
    let actualWorld = baseline.latestWorld
    let actualRequests = baseline.story.requestRecords.compactMap(actualWorld.operation(startedBy:))
    let rerunRequests = rerun.story.requestRecords.compactMap(rerunWorld.operation(startedBy:))
    for request in rerunRequests where !request.isAcknowledged {
      let actuallySucceeded = actualRequests.contains {
        $0.isAcknowledged && $0.invoked == request.invoked && $0.words == request.words
      }
      if actuallySucceeded { return "But \(RequestSentence(request, in: rerunWorld).hypotheticalFailure)." }
    }
    let actualFailures = failureCount(in: actualWorld)
    guard failureCount(in: rerunWorld) > actualFailures else { return nil }
    return actualFailures == 0 ? "But some requests fail." : "But more requests fail."
  }

  private func failureCount(in world: any World) -> Int {
    world.requests(sentIn: span).count { RequestFailure($0, in: world.schema) != nil }
  }

  /// Says that a rerun prevents or ends one of the actual run's problems, or returns nil if it does neither.
  private func cureSentence(for problem: Problem, in story: Story) -> String? {
    guard let counterpart = story.problems.last(where: { $0.index == problem.index }),
      (counterpart.end ?? span.upperBound) > span.lowerBound
    else {
      return "It prevents this, at least up to \(storyTimeText(span.upperBound)): \(problem.first.text)"
    }
    // Ending it after the playhead proves nothing, since the actual run might recover by then too.
    guard problem.end == nil, let end = counterpart.end, end < plan.world.now else { return nil }
    return "By \(storyTimeText(end)), it ends the trouble that began at \(storyTimeText(problem.first.time))."
  }
}

extension Problem {
  fileprivate func hasEnded(before time: Instant) -> Bool {
    guard let end else { return false }
    return end < time
  }
}

extension StoryEntry {
  fileprivate func isReported(by deadline: Instant?) -> Bool {
    guard let deadline else { return true }
    return timeTold <= deadline
  }
}
