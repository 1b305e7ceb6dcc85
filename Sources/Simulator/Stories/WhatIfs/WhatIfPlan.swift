import Engine
import Figures
import Sessions

/// Works out which versions of an episode are worth playing.
struct WhatIfPlan {
  /// With more moves than this, leaving them out one at a time says little.
  private static let maxMoves = 10

  /// How long after the last move an episode is measured, if it never settles.
  private static let maxAftermath = Duration.seconds(30)

  /// What every version is measured over. It goes past the playhead if the last move is too recent to judge.
  let span: ClosedRange<Instant>

  /// The run without later episodes. It goes on after `span`, until the last request has ended.
  private let run: Run
  let episode: Story.Episode
  let tracker: StoryTracker
  let world: any World

  /// The broken guarantee that's being explained, if there is one.
  let breach: Problem?

  /// The run just before the episode.
  private let before: any World
  private let allInterventions: [Intervention]

  /// The moves after this time are dropped.
  private let cutoff: Instant

  /// The scenario before a move changed its number of nodes, if one did.
  private let original: Scenario?

  init(
    _ episode: Story.Episode, breach: Problem?, of whole: Run, resizedFrom original: Scenario?,
    at world: any World, tracker: StoryTracker
  ) {
    let concerns = tracker.concerns
    let start = episode.span.lowerBound
    let cutoff = max(breach?.worst.time ?? start, episode.span.upperBound)
    let lastMove = episode.lines.last { $0.entry.command != nil }?.time
    let lastNews = [lastMove, breach?.worst.time].compactMap(\.self).max() ?? cutoff
    let settlingTime = episode.isOver || !episode.hasMoves ? .zero : concerns.settlingTime
    let earliestEnd =
      breach.map { $0.worst.time + max(.seconds(2), concerns.sampleInterval * 20) } ?? lastNews + settlingTime
    let nextMove = tracker.landmarks.first { $0.command != nil && $0.time > cutoff }?.time
    let limit = min(nextMove ?? world.now, world.now, lastNews + Self.maxAftermath)
    let end = max(earliestEnd, min(episode.span.upperBound, limit))
    span = start...concerns.lastSample(before: end + concerns.sampleInterval)
    let lastAnswer = span.upperBound + world.roster.maxOperationTime
    // A fix has to hold for as long as the run went on, and not merely put the breach off.
    let run = whole.droppingMoves(
      after: cutoff, endingAt: breach == nil ? lastAnswer : max(lastAnswer, limit))
    self.run = run
    self.original = original
    self.cutoff = cutoff
    self.episode = episode
    self.breach = breach
    self.tracker = tracker
    self.world = world
    var driver = tracker.rewound(before: start).driver
    driver.run(run.commands, to: Position(max(.zero, start - .microseconds(1))))
    before = driver.world
    // Without other traffic, leaving a request out would only leave no cost to measure.
    let variesRequests = run.scenario.hasWorkload && world.isWorkloadOn
    allInterventions = Intervention.all(in: run, toldBy: tracker) { move, entry in
      let kind = move.timed.content.kind
      if kind == .set, tracker.scriptAuthor == .lesson, move.index < run.scenario.script.count { return true }
      // With no size to go back to, leaving the move out would only repeat the run.
      if original == nil, run.isSized(by: move) { return true }
      return breach == nil && (entry.isSetup || kind == .request && !variesRequests)
    }
  }

  /// What a version can leave out, in order.
  var interventions: [Intervention] { allInterventions.filter { !$0.isGiven } }

  /// The interventions that came in time to play a part in the breach.
  var suspects: [Intervention] { interventions.filter { $0.start <= breach?.worst.time ?? cutoff } }

  /// Where the search for the breach's causes stops, or nil if only repairs came after it. A later fault
  /// could break the guarantee again, and hide which moves mattered this time.
  var searchEnd: Instant? {
    guard let worst = breach?.worst, let next = interventions.first(where: { $0.start > worst.time }) else {
      return nil
    }
    let concerns = tracker.concerns
    return concerns.lastSample(before: max(next.start, worst.timeTold + concerns.sampleInterval))
  }

  /// Whether the guarantee had broken before, and been restored. Those earlier times don't count.
  var isRepeat: Bool {
    guard let breach else { return false }
    return tracker.story.problems.contains { $0.index == breach.index && $0.first.time < breach.first.time }
  }

  var actual: WhatIf {
    let isYours = episode.lines.contains { $0.entry.actor == "You" }
    return WhatIf(
      kind: .actual, title: isYours ? "Your run" : "This run", run: run, divergence: span.lowerBound)
  }

  /// The title of `actual` for when it's measured differently from the episode's impact.
  var qualifiedTitle: String {
    let isShorter = span.upperBound < episode.span.upperBound
    return actual.title + (isShorter ? ", up to \(storyTimeText(span.upperBound))" : ", played on")
  }

  /// The run without any of the episode's moves, or nil if it has none to leave out.
  var control: WhatIf? {
    guard !own.isEmpty else { return nil }
    var control = without(own)
    control.kind = .withoutAnyMove
    guard own.count > 1 else { return control }
    // A chaos monkey's crashes aren't moves, so they still happen.
    control.title = own.count == 2 ? "Neither move had been made" : "None of the moves had been made"
    if episode.lines.contains(where: { $0.entry.command?.kind == .request }),
      !own.contains(where: { $0.command.kind == .request })
    {
      control.title = "Only the requests had been made"
    }
    return control
  }

  /// Every other version.
  var variations: [WhatIf] {
    let singles = (2...Self.maxMoves).contains(own.count) ? own.map { without([$0]) } : []
    let leftovers = interventions.filter { $0.isLeftOver(at: span.lowerBound) }.suffix(Self.maxMoves)
    // A defense that was turned off partway can't take credit for how things ended.
    let defenses = (world.narrated?.defenses ?? []).filter { defense in
      episode.hasMoves && !own.map(\.command).contains(where: world.settings(defense.settings).contains)
    }
    return singles + leftovers.map { without([$0]) } + restoredSettings + safeguards
      + defenses.compactMap { holding(world.settings($0.settings), .withoutDefense($0), title: $0.title) }
  }

  /// Returns a version without a defense, and without the moves either, to see what that costs by itself.
  func control(without defense: Defense) -> WhatIf? {
    holding(
      world.settings(defense.settings), .withoutDefense(defense), title: defense.title, in: control?.run)
  }

  // MARK: Leaving moves out

  private var own: [Intervention] { interventions.filter { $0.start >= span.lowerBound } }

  /// Returns the version without some interventions, which are in order.
  func without(_ removed: [Intervention]) -> WhatIf {
    guard let first = removed.first else { return actual }
    let omitted = Set(moves(of: removed).map(\.index))
    // A fault that was refused, such as a second crash, mustn't take the place of one that's left out.
    let refused = world.ignoredCommands.filter { ignored in
      guard case .refused = ignored.reason, case .fault = ignored.command else { return false }
      return ignored.time >= first.start
    }
    let known = Set(allInterventions.flatMap { $0.moves + $0.repairs }.map(\.index))
    let reduced = run.replacingMoves { index, move in
      let wasRefused =
        !known.contains(index)
        && refused.contains { $0.time == move.position.instant && $0.command == move.content }
      return omitted.contains(index) || wasRefused ? nil : move
    }
    let restored = restoringSize(of: reduced)
    return WhatIf(
      kind: first.start < span.lowerBound ? .withoutEarlierMove : .withoutMove, title: title(without: first),
      run: restored ?? reduced, divergence: restored == nil ? first.start : .zero,
      setting: removed.count == 1 ? first.command.settingName : nil)
  }

  /// Returns a version with the nodes that its remaining moves call for, or nil if it already has those.
  private func restoringSize(of reduced: Run) -> Run? {
    guard var scenario = original else { return nil }
    let omitted = run.scenario.script.filter { !reduced.scenario.script.contains($0) }
      .translated(from: run.scenario.roster, to: scenario.roster)
    scenario.script.removeAll { $0.position.instant > cutoff || omitted.contains($0) }
    let restored = reduced.restarted(from: scenario)
    return restored.scenario.roster == run.scenario.roster ? nil : restored
  }

  /// Returns the moves of some interventions, except for a repair that another fault still needs.
  func moves(of removed: [Intervention]) -> [Intervention.Move] {
    let needed = allInterventions.filter { !removed.contains($0) }.flatMap(\.repairs)
    return removed.flatMap { $0.moves + $0.repairs }.filter { !needed.contains($0) }
  }

  private func title(without intervention: Intervention) -> String {
    let title = intervention.absence(in: world)
    let rivals = breach == nil && intervention.start >= span.lowerBound ? own : interventions
    let namesakes = rivals.filter { $0.absence(in: world) == title }
    guard namesakes.count > 1 else { return title }
    let time = storyTimeText(intervention.start)
    let twins = namesakes.filter { storyTimeText($0.start) == time }
    guard twins.count > 1, let index = twins.firstIndex(of: intervention) else {
      return "\(title) at \(time)"
    }
    return "\(title) at \(time) (\(index + 1) of \(twins.count))"
  }

  /// The version in which every crash leaves its node's disk intact, or nil if they all do anyway.
  var sparingDisks: WhatIf? {
    suspects.first { $0.command != $0.command.sparingDisks }.map { first in
      WhatIf(
        kind: .withoutMove, title: "The disks had survived",
        run: run.replacingMoves { Timed($1.position, $1.content.sparingDisks) }, divergence: first.start)
    }
  }

  /// A version for each setting that was changed, in which it never is.
  var untouchedSettings: [WhatIf] {
    suspects.compactMap(\.command.settingName).uniqued().map { name in
      var whatIf = without(interventions.filter { $0.command.settingName == name })
      whatIf.title = "Leaving \"\(world.labels[.setting(name)])\" as it was"
      whatIf.setting = name
      return whatIf
    }
  }

  // MARK: Changing settings

  private var restoredSettings: [WhatIf] {
    let names = interventions.filter { $0.start < span.lowerBound }.compactMap(\.command.settingName)
      .uniqued()
    return names.suffix(Self.maxMoves).compactMap { name in
      guard let value = originalValue(of: name) else { return nil }
      var whatIf = holding(
        [.set(parameter: name, to: value)], .withoutEarlierMove,
        title: "\"\(world.labels[.setting(name)])\" were still \(world.labels.text(ofSetting: value))")
      whatIf?.setting = name
      return whatIf
    }
  }

  /// Returns the value that a setting had until a move first changed it, which a lesson may have chosen.
  private func originalValue(of name: String) -> Value? {
    if case .set(name, let count)? = original?.nodeCountSetting { return count }
    let change = interventions.first { $0.command.settingName == name }
    let earlier = (original ?? run.scenario).script.prefix {
      $0 != change?.moves[0].timed && $0.position.instant <= change?.start ?? .zero
    }
    if case .set(_, let value)? = earlier.last(where: { $0.content.settingName == name })?.content {
      return value
    }
    return world.schema.parameters.first { $0.name == name }?.value
  }

  private var safeguards: [WhatIf] {
    let all = episode.problems.flatMap(\.concern.remedy.safeguards) + (world.narrated?.safeguards ?? [])
    return all.enumerated().compactMap { index, safeguard in
      guard !all[..<index].contains(where: { $0.settings == safeguard.settings }), safeguard.suits(world)
      else { return nil }
      var whatIf = holding(
        safeguard.commands(in: world).filter { !isExceeded($0) }, .withSafeguard(safeguard),
        title: safeguard.title)
      whatIf?.problems = episode.problems.filter {
        $0.concern.severity > .degraded && span.contains($0.first.time)
          && $0.concern.remedy.safeguards.contains(safeguard)
      }
      return whatIf
    }
  }

  /// Returns the versions with a safeguard against the breach, in the order to try them. The damage may
  /// predate the episode, so the last has it from the start. Late in a run, a quicker one comes first.
  func versions(with safeguard: Safeguard) -> [WhatIf] {
    guard safeguard.suits(world) else { return [] }
    let settings = safeguard.commands(in: world)
    let kind = WhatIf.Kind.withSafeguard(safeguard)
    let isLate = before.now - Instant.zero > Explanation.maxLeadTime && !before.needsNewRun(for: settings)
    let missing = settings.filter { !run.alwaysHas($0) }
    return [
      isLate ? holding(settings, kind, title: safeguard.title) : nil,
      version(of: run, holding: missing, from: .zero, kind, title: safeguard.title),
    ]
    .compactMap(\.self)
  }

  /// Returns whether a number has already been moved further in the direction that a safeguard moves it.
  private func isExceeded(_ setting: Command) -> Bool {
    guard case .set(let name, let value) = setting, let safe = value.magnitude,
      let usual = world.usualValue(of: name)?.magnitude, let current = world.global(name)?.magnitude
    else { return false }
    // Zero can mean no limit, and a lowered count can be the trouble itself, so a rerun has to judge those.
    if case .int = value, usual == 0 || current < safe { return false }
    return usual < safe && safe < current || current < safe && safe < usual
  }

  /// Returns a version with some settings, or nil if the episode had them all along.
  private func holding(_ settings: [Command], _ kind: WhatIf.Kind, title: String, in base: Run? = nil)
    -> WhatIf?
  {
    let changes = settings.filter { setting in
      guard case .set(let name, let value) = setting else { return false }
      return before.global(name) != value
        || own.contains { $0.command.settingName == name && $0.command != setting }
    }
    let time = before.needsNewRun(for: changes) ? .zero : before.now
    return version(of: base ?? run, holding: changes, from: time, kind, title: title)
  }

  private func version(
    of base: Run, holding changes: [Command], from time: Instant, _ kind: WhatIf.Kind, title: String
  ) -> WhatIf? {
    guard !changes.isEmpty else { return nil }
    let changed = base.holding(changes, from: time)
    // A run with fewer nodes would look better merely for lacking the one that crashed.
    guard changed.faultCount == base.faultCount else { return nil }
    return WhatIf(kind: kind, title: title, run: changed, divergence: time)
  }
}

extension Safeguard {
  fileprivate func suits(_ world: any World) -> Bool {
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
    return settings.contains { setting in
      narrated?.startupSettings.contains { $0 == setting.settingName } == true
        || parameters.contains { $0.name == setting.settingName && $0.sizing != nil }
        || (try? trial.apply(setting, by: .script)) == nil
    }
  }

  /// Returns the value that a setting has when free play opens.
  func usualValue(of name: String) -> Value? {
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

  /// Returns whether a move names a size that's built into the scenario.
  fileprivate func isSized(by move: Intervention.Move) -> Bool {
    let command = move.timed.content
    guard let size = scenario.system.schema.sizeParameter, size.name == command.settingName else {
      return false
    }
    let firstChange = commands.first { $0.content.settingName == size.name }
    return size.isNodeCount || move.timed == firstChange && scenario.script.contains(Timed(.start, command))
  }

  /// Returns whether a setting has a value for the whole run.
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
  fileprivate var magnitude: Int? {
    switch self {
    case .int(let number): number
    case .time(let time): Int(time.inMicroseconds)
    default: nil
    }
  }
}
