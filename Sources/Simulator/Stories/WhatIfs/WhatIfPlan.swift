import Engine
import Figures
import Sessions

/// Builds the alternative versions of an episode, which answer questions like "What if n2 hadn't crashed?"
/// `WhatIfPlayer` then simulates them, and `WhatIfTable` picks the ones to show.
///
/// An *episode* is a stretch of a run: some *moves* (faults, requests and changes of settings) and their
/// effects. A *version* is the same run, edited in one of three ways:
///
/// - It leaves out *interventions*. An intervention is a group of moves that only make sense together, such
///   as a crash and the restart that repairs it. The *control* leaves out all of the episode's.
/// - It adds a *safeguard*: settings that the system suggests to reduce the harm.
/// - It turns off a *defense*: a mechanism that may have protected the actual run.
///
/// A *given* intervention, such as a lesson's setup, is never left out.
///
/// A plan explains one of two things:
///
/// - What the episode cost, using `control` and `variations`.
/// - A *breach* (a broken guarantee), using `suspects`, `sparingDisks`, `untouchedSettings` and
///   `versions(with:)`.
///
/// A run's `allMoves` are its scenario's `script`, followed by the learner's `commands`. Nodes can't be added
/// partway, so a move such as `set acceptors 5` *resizes* the scenario: it rewrites it to have those nodes
/// from the start. Undoing that move therefore also takes the original, `unresizedScenario`.
struct WhatIfPlan {
  /// The most interventions to leave out one at a time. With more, each omission says little.
  private static let maxOmissions = 10

  /// What every version is measured over. It goes past the playhead if the last move is too recent to judge.
  let span: ClosedRange<Instant>

  /// The run without later episodes. It goes on after `span`, until the last request has ended.
  private let run: Run
  let episode: Story.Episode
  let tracker: StoryTracker

  /// The actual run at the playhead.
  let world: any World

  /// The broken guarantee that's being explained, if there is one.
  let breach: Problem?

  private let worldBeforeEpisode: any World

  /// Unlike `interventions`, this includes the given ones.
  private let allInterventions: [Intervention]

  /// The moves after this time are dropped.
  private let cutoff: Instant

  /// The scenario before a move changed its number of nodes, if one did.
  private let unresizedScenario: Scenario?

  init(
    _ episode: Story.Episode, breach: Problem?, of wholeRun: Run, resizedFrom unresizedScenario: Scenario?,
    at world: any World, tracker: StoryTracker
  ) {
    self.episode = episode
    self.breach = breach
    self.unresizedScenario = unresizedScenario
    self.world = world
    self.tracker = tracker

    let schedule = WhatIfSchedule(episode, breachTime: breach?.worst.time, at: world, tracker: tracker)
    span = schedule.span
    cutoff = schedule.cutoff
    run = wholeRun.droppingMoves(after: cutoff, endingAt: schedule.runEnd)
    worldBeforeEpisode = Self.replay(run, toJustBefore: span.lowerBound, tracker: tracker)
    allInterventions = Self.findInterventions(
      in: run, tracker: tracker, explainsBreach: breach != nil, canUndoResize: unresizedScenario != nil,
      hasWorkload: run.scenario.hasWorkload && world.isWorkloadOn)
  }

  private static func replay(_ run: Run, toJustBefore time: Instant, tracker: StoryTracker) -> any World {
    var driver = tracker.rewound(before: time).driver
    driver.run(run.commands, to: Position(max(.zero, time - .microseconds(1))))
    return driver.world
  }

  private static func findInterventions(
    in run: Run, tracker: StoryTracker, explainsBreach: Bool, canUndoResize: Bool, hasWorkload: Bool
  ) -> [Intervention] {
    func isGiven(_ move: Intervention.Move, entry: StoryEntry) -> Bool {
      let kind = move.timed.content.kind
      let isStaging = move.isStaging(in: run, toldBy: tracker)
      if kind == .set, isStaging { return true }
      // Without the original scenario, a version would keep the new nodes even if it left this move out.
      if !canUndoResize, run.hasBuiltInResize(by: move) { return true }
      // Any other move could be what broke the guarantee.
      if explainsBreach { return false }
      if entry.isSetup || isStaging { return true }
      // Without a workload, these requests are the only traffic that costs can be measured on.
      return kind == .request && !hasWorkload
    }
    return Intervention.all(in: run, toldBy: tracker, isGiven: isGiven)
  }

  /// What a version can leave out, in order.
  var interventions: [Intervention] { allInterventions.filter { !$0.isGiven } }

  /// The interventions that came early enough to have caused the breach.
  var suspects: [Intervention] {
    let deadline = breach?.worst.time ?? cutoff
    return interventions.filter { $0.start <= deadline }
  }

  /// When to stop looking for the breach in a version: just before the next intervention, which could break
  /// the guarantee by itself. It's nil if no intervention follows the breach.
  ///
  ///     ── breach.first ── breach.worst ── worst.timeTold ── searchEnd ── next intervention ──►
  ///
  /// `first` and `worst` are story entries about the breach. Problems are checked at regular *samples*, so an
  /// entry can be reported (`timeTold`) later than it happened (`time`).
  var searchEnd: Instant? {
    guard let worst = breach?.worst, let next = interventions.first(where: { $0.start > worst.time }) else {
      return nil
    }
    let concerns = tracker.concerns
    // Always include the sample at which the actual run's breach was reported.
    let oneSampleAfterReport = worst.timeTold + concerns.sampleInterval
    return concerns.lastSample(before: max(next.start, oneSampleAfterReport))
  }

  /// Whether the guarantee had broken before, and been restored. If so, `WhatIfPlayer` mustn't mistake that
  /// earlier breach for the one that's being explained.
  var isRepeat: Bool {
    guard let breach else { return false }
    return tracker.story.problems.contains { $0.index == breach.index && $0.first.time < breach.first.time }
  }

  /// The unedited run, which the other versions are compared with.
  var actual: WhatIf {
    let isYours = episode.lines.contains { $0.entry.actor == "You" }
    return WhatIf(
      kind: .actual, title: isYours ? "Your run" : "This run", run: run, divergence: span.lowerBound)
  }

  /// The title of `actual`, with a note that `span` is shorter or longer than the episode.
  var qualifiedTitle: String {
    let isShorter = span.upperBound < episode.span.upperBound
    return actual.title + (isShorter ? ", up to \(storyTimeText(span.upperBound))" : ", played on")
  }

  /// The run without any of the episode's moves, or nil if it has none to leave out.
  var control: WhatIf? {
    let removed = episodeInterventions
    guard !removed.isEmpty else { return nil }
    var control = without(removed)
    control.kind = .withoutAnyMove
    if removed.count > 1 { control.title = controlTitle(without: removed) }
    return control
  }

  private func controlTitle(without removed: [Intervention]) -> String {
    let hasRequests = episode.lines.contains { $0.entry.command?.kind == .request }
    let removesRequests = removed.contains { $0.command.kind == .request }
    if hasRequests, !removesRequests { return "Only the requests had been made" }
    // Say "moves" instead of "faults", because a system's own chaos monkey still crashes nodes.
    return removed.count == 2 ? "Neither move had been made" : "None of the moves had been made"
  }

  /// The versions to compare with `actual` and `control` when explaining costs.
  var variations: [WhatIf] {
    withoutEachIntervention + withoutEachEarlierFault + withoutEachEarlierSetting + withEachSafeguard
      + withoutEachDefense
  }

  /// Returns a version without a defense, and without the moves either, to see what that costs by itself.
  func control(without defense: Defense) -> WhatIf? {
    episodeWith(
      world.settings(defense.settings), .withoutDefense(defense), title: defense.title, in: control?.run)
  }

  // MARK: Leaving moves out

  private var episodeInterventions: [Intervention] { interventions.filter { $0.start >= span.lowerBound } }

  /// The episode's faults, after any that were left over from earlier ones.
  var faults: [Intervention] {
    interventions.filter {
      ![.set, .request].contains($0.command.kind)
        && ($0.start >= span.lowerBound || $0.isLeftOver(at: span.lowerBound))
    }
  }

  private var withoutEachIntervention: [WhatIf] {
    // With only one intervention, this would be the same as the control.
    guard (2...Self.maxOmissions).contains(episodeInterventions.count) else { return [] }
    return episodeInterventions.map { without([$0]) }
  }

  private var withoutEachEarlierFault: [WhatIf] {
    let unrepaired = interventions.filter { $0.isLeftOver(at: span.lowerBound) }
    return unrepaired.suffix(Self.maxOmissions).map { without([$0]) }
  }

  /// Returns the version without some interventions, which must be in chronological order.
  func without(_ removed: [Intervention]) -> WhatIf {
    guard let first = removed.first else { return actual }
    let reduced = runOmitting(moves(of: removed), andFaultsRefusedSince: first.start)
    // A run with another number of nodes differs from the very start.
    let resized = restoringSize(of: reduced)
    return WhatIf(
      kind: first.start < span.lowerBound ? .withoutEarlierMove : .withoutMove, title: title(without: first),
      run: resized ?? reduced, divergence: resized == nil ? first.start : .zero,
      setting: removed.count == 1 ? first.command.settingName : nil,
      omittedRecords: removed.map(\.entry.record))
  }

  /// Returns the run without some moves, and without the faults that the simulator refused. For example, a
  /// second crash of n1 is refused, but it would succeed once the first was left out.
  private func runOmitting(_ moves: [Intervention.Move], andFaultsRefusedSince start: Instant) -> Run {
    let omittedIndices = Set(moves.map(\.index))
    let appliedIndices = Set(allInterventions.flatMap { $0.moves + $0.repairs }.map(\.index))
    let refusedFaults = world.ignoredCommands.filter { ignored in
      guard case .refused = ignored.reason, case .fault = ignored.command else { return false }
      return ignored.time >= start
    }
    return run.replacingMoves { index, move in
      if omittedIndices.contains(index) { return nil }
      if appliedIndices.contains(index) { return move }
      let wasRefused = refusedFaults.contains {
        $0.time == move.position.instant && $0.command == move.content
      }
      return wasRefused ? nil : move
    }
  }

  /// Rebuilds a run from `unresizedScenario`, in case the move that changed the number of nodes was left out.
  /// Returns nil if the nodes come out the same.
  private func restoringSize(of reduced: Run) -> Run? {
    guard var scenario = unresizedScenario else { return nil }
    let omitted = run.scenario.script.filter { !reduced.scenario.script.contains($0) }
      .translated(from: run.scenario.roster, to: scenario.roster)
    scenario.script.removeAll { $0.position.instant > cutoff || omitted.contains($0) }
    let restored = reduced.restarted(from: scenario)
    return restored.scenario.roster == run.scenario.roster ? nil : restored
  }

  /// Returns the moves of some interventions, except for a repair that another fault still needs.
  func moves(of removed: [Intervention]) -> [Intervention.Move] {
    let starts: Set<Int> = Set(removed.map { $0.moves[0].index })
    let kept: [Intervention] = allInterventions.filter { !starts.contains($0.moves[0].index) }
    let needed: Set<Int> = Set(kept.flatMap(\.repairs).map(\.index))
    return removed.flatMap { $0.moves + $0.repairs }.filter { !needed.contains($0.index) }
  }

  /// Returns a title such as "n1 hadn't crashed", adding a time and then a number if it would be ambiguous.
  private func title(without intervention: Intervention) -> String {
    let title = intervention.absence(in: world)
    let isWithinEpisode = breach == nil && intervention.start >= span.lowerBound
    let candidates = isWithinEpisode ? episodeInterventions : interventions
    let sameTitle = candidates.filter { $0.absence(in: world) == title }
    guard sameTitle.count > 1 else { return title }
    let time = storyTimeText(intervention.start)
    let sameTime = sameTitle.filter { storyTimeText($0.start) == time }
    guard sameTime.count > 1, let index = sameTime.firstIndex(of: intervention) else {
      return "\(title) at \(time)"
    }
    return "\(title) at \(time) (\(index + 1) of \(sameTime.count))"
  }

  /// The version in which every crash leaves its node's disk intact, or nil if they all do anyway.
  var sparingDisks: WhatIf? {
    guard let firstDamage = suspects.first(where: { $0.command != $0.command.sparingDisks }) else {
      return nil
    }
    let edited = run.replacingMoves { _, move in Timed(move.position, move.content.sparingDisks) }
    return WhatIf(
      kind: .withoutMove, title: "The disks had survived", run: edited, divergence: firstDamage.start)
  }

  /// For each setting that a suspect changed, a version that leaves out the changes to that setting.
  var untouchedSettings: [WhatIf] {
    suspects.compactMap(\.command.settingName).uniqued().map { name in
      var whatIf = without(interventions.filter { $0.command.settingName == name })
      whatIf.title = "Leaving \"\(world.labels[.setting(name)])\" as it was"
      whatIf.setting = name
      return whatIf
    }
  }

  // MARK: Changing settings

  private var withoutEachEarlierSetting: [WhatIf] {
    let names = interventions.filter { $0.start < span.lowerBound }.compactMap(\.command.settingName)
      .uniqued()
    return names.suffix(Self.maxOmissions).compactMap { name in
      guard let value = originalValue(of: name) else { return nil }
      var whatIf = episodeWith(
        [.set(parameter: name, to: value)], .withoutEarlierMove,
        title: "\"\(world.labels[.setting(name)])\" were still \(world.labels.text(ofSetting: value))")
      whatIf?.setting = name
      whatIf?.omittedRecords = interventions.filter { $0.command.settingName == name }.map(\.entry.record)
      return whatIf
    }
  }

  /// Returns a setting's value before any intervention: the one from the script, or else the default.
  private func originalValue(of name: String) -> Value? {
    if case .set(let sizeName, let count)? = unresizedScenario?.nodeCountSetting, sizeName == name {
      return count
    }
    let firstChange = interventions.first { $0.command.settingName == name }
    let changeTime = firstChange?.start ?? .zero
    let earlierMoves = (unresizedScenario ?? run.scenario).script.prefix { move in
      move != firstChange?.moves[0].timed && move.position.instant <= changeTime
    }
    let scriptedSetting = earlierMoves.last { $0.content.settingName == name }
    if case .set(_, let value)? = scriptedSetting?.content { return value }
    return world.schema.parameters.first { $0.name == name }?.value
  }

  private var withoutEachDefense: [WhatIf] {
    guard episode.hasMoves, let defenses = world.narrated?.defenses else { return [] }
    return defenses.filter(wasOnThroughout).compactMap { defense in
      episodeWith(world.settings(defense.settings), .withoutDefense(defense), title: defense.title)
    }
  }

  /// A defense that was off for any part of the episode can't take credit for how it went.
  private func wasOnThroughout(_ defense: Defense) -> Bool {
    let changes = run.allMoves.filter { $0.content.kind == .set && $0.position.instant >= span.lowerBound }
      .sorted { $0.position.instant < $1.position.instant }
    return ([span.lowerBound] + changes.map(\.position.instant)).allSatisfy { time in
      defense.isOn(
        in: worldBeforeEpisode, after: changes.filter { $0.position.instant <= time }.map(\.content))
    }
  }

  private var withEachSafeguard: [WhatIf] {
    let all = episode.problems.flatMap(\.concern.remedy.safeguards) + (world.narrated?.safeguards ?? [])
    return all.enumerated().compactMap { index, safeguard in
      let isDuplicate = all[..<index].contains { $0.settings == safeguard.settings }
      guard !isDuplicate, safeguard.fitsSize(of: world) else { return nil }
      let settings = safeguard.commands(in: world).filter { !isAlreadyExceeded($0) }
      var whatIf = episodeWith(settings, .withSafeguard(safeguard), title: safeguard.title)
      whatIf?.problems = seriousProblems(addressedBy: safeguard)
      return whatIf
    }
  }

  private func seriousProblems(addressedBy safeguard: Safeguard) -> [Problem] {
    episode.problems.filter { problem in
      problem.concern.severity > .degraded && span.contains(problem.first.time)
        && problem.concern.remedy.safeguards.contains(safeguard)
    }
  }

  /// Returns the versions with a safeguard against the breach, in the order to try them.
  func versions(with safeguard: Safeguard) -> [WhatIf] {
    guard safeguard.fitsSize(of: world) else { return [] }
    let settings = safeguard.commands(in: world)
    let kind = WhatIf.Kind.withSafeguard(safeguard)
    var versions: [WhatIf?] = []
    // Replaying a long run is slow, so first try adding the safeguard just before the episode.
    let isLongRun = worldBeforeEpisode.now - Instant.zero > Explanation.maxLeadTime
    if isLongRun, !worldBeforeEpisode.needsNewRun(for: settings) {
      versions.append(episodeWith(settings, kind, title: safeguard.title))
    }
    // The damage may predate the episode, so also try having it from the start of the run.
    let missing = settings.filter { !run.alwaysHas($0) }
    versions.append(version(of: run, holding: missing, from: .zero, kind, title: safeguard.title))
    return versions.compactMap(\.self)
  }

  /// Returns whether a setting has already gone past what a safeguard suggests. For example, the safeguard
  /// raises a timeout from the usual 1 s to 2 s, but the learner has set it to 5 s.
  private func isAlreadyExceeded(_ setting: Command) -> Bool {
    guard case .set(let name, let value) = setting, let suggested = value.magnitude,
      let usual = world.usualValue(of: name)?.magnitude, let current = world.global(name)?.magnitude
    else { return false }
    let isRaisedFurther = usual < suggested && suggested < current
    let isLoweredFurther = current < suggested && suggested < usual
    if case .time = value { return isRaisedFurther || isLoweredFurther }
    guard case .int = value else { return false }
    // A usual count of 0 can mean "unlimited". Then a limit of 100 is weaker than a suggested 10.
    guard usual != 0 else { return false }
    // Lowering a count further, say from 5 to 1 when 3 is suggested, may be what caused the harm.
    return isRaisedFurther
  }

  /// Returns a version that has some settings throughout the episode, or nil if the actual run already does.
  private func episodeWith(_ settings: [Command], _ kind: WhatIf.Kind, title: String, in base: Run? = nil)
    -> WhatIf?
  {
    let changes = settings.filter { setting in
      guard case .set(let name, let value) = setting else { return false }
      let differsAtStart = worldBeforeEpisode.global(name) != value
      let differsLater = episodeInterventions.contains {
        $0.command.settingName == name && $0.command != setting
      }
      return differsAtStart || differsLater
    }
    let time = worldBeforeEpisode.needsNewRun(for: changes) ? .zero : worldBeforeEpisode.now
    return version(of: base ?? run, holding: changes, from: time, kind, title: title)
  }

  /// Returns `base` with some settings held fixed from `time` on, or nil if that's no use as a comparison.
  private func version(
    of base: Run, holding changes: [Command], from time: Instant, _ kind: WhatIf.Kind, title: String
  ) -> WhatIf? {
    guard !changes.isEmpty else { return nil }
    let changed = base.holding(changes, from: time)
    // Removing a node also removes its faults, which would make the version look unfairly good.
    guard changed.faultCount == base.faultCount else { return nil }
    return WhatIf(kind: kind, title: title, run: changed, divergence: time)
  }
}

extension Safeguard {
  package func fitsSize(of world: any World) -> Bool {
    sizes.allSatisfy { name, range in
      if case .int(let count)? = world.global(name) { range.contains(count) } else { false }
    }
  }

  /// Returns the commands that put the safeguard in place, leaving out any that don't parse.
  package func commands(in world: any World) -> [Command] {
    world.settings(settings)
  }
}

extension World {
  /// Returns whether some settings have to hold from the start of a run, as opposed to being changed now.
  func needsNewRun(for settings: [Command]) -> Bool {
    var trial = self
    let startupSettings = narrated?.startupSettings ?? []
    return settings.contains { setting in
      let isReadAtStartup = startupSettings.contains { $0 == setting.settingName }
      let changesSize = parameters.contains { $0.name == setting.settingName && $0.sizing != nil }
      if isReadAtStartup || changesSize { return true }
      let isRefused = (try? trial.apply(setting, by: .script)) == nil
      return isRefused
    }
  }

  /// Returns the value that a setting has when free play opens.
  package func usualValue(of name: String) -> Value? {
    if case .set(_, let value)? = setupCommands.last(where: { $0.settingName == name }) { return value }
    return schema.parameters.first { $0.name == name }?.value
  }

  /// Parses the arguments of some `set` commands, leaving out any that don't parse.
  package func settings(_ arguments: [String]) -> [Command] {
    let parser = CommandText(roster: roster, schema: schema)
    return arguments.compactMap { try? parser.parse("set \($0)") }
  }
}

extension Run {
  var faultCount: Int {
    allMoves.count { ![.set, .request].contains($0.content.kind) }
  }

  /// Returns whether a move sets the system's size, and the scenario has been rewritten to start at that
  /// size.
  fileprivate func hasBuiltInResize(by move: Intervention.Move) -> Bool {
    let command = move.timed.content
    guard let size = scenario.system.schema.sizeParameter, size.name == command.settingName else {
      return false
    }
    // A node count, such as `acceptors`, is implied by the scenario's list of nodes.
    if size.isNodeCount { return true }
    // Any other size has to be set, so resizing copies the learner's command to the start of the script.
    let firstChange = commands.first { $0.content.settingName == size.name }
    return move.timed == firstChange && scenario.script.contains(Timed(.start, command))
  }

  /// Returns whether the value in a `set` command is already in effect for the whole run.
  fileprivate func alwaysHas(_ setting: Command) -> Bool {
    guard case .set(let name, _) = setting,
      let parameter = scenario.system.schema.parameters.first(where: { $0.name == name })
    else { return false }
    if parameter.isNodeCount { return setting == scenario.nodeCountSetting }
    let changes = allMoves.filter { $0.content.settingName == name }
    let initial =
      changes.last { $0.position.instant == .zero }?.content ?? .set(parameter: name, to: parameter.value)
    return initial == setting && changes.allSatisfy { $0.position.instant == .zero || $0.content == setting }
  }
}

extension Value {
  /// A number, a rate in parts per million, or a time in microseconds. It's nil for other values.
  var magnitude: Double? {
    switch self {
    case .int(let number), .percent(let number): Double(number)
    case .number(let number): number
    case .time(let time): Double(time.inMicroseconds)
    default: nil
    }
  }
}
