import Engine
import Figures
import Sessions
import Stories

/// Checks a story against its run's trace, and an explanation against reruns that share none of its code.
package struct StoryAudit {
  /// What's wrong, in words.
  package private(set) var findings: [String] = []
  private let told: ToldRun
  private var world: any World { told.world }

  package init(_ told: ToldRun) {
    self.told = told
    let entries = told.entries
    for (earlier, entry) in zip(entries, entries.dropFirst()) {
      require(
        (earlier.timeTold, earlier.recordTold) <= (entry.timeTold, entry.recordTold),
        "out of order: \(entry.text)")
    }
    for entry in entries { check(entry) }
    for text in told.tracker.story.lines.map(\.text) + told.tracker.story.ending(in: world) {
      checkWording(of: text)
    }
    for episode in EpisodeList(told.tracker, in: world) {
      for text in episode.impact.harms + episode.impact.remarks + episode.outline.lines.map(\.text) {
        checkWording(of: text)
      }
    }
    for text in told.explanation?.comments ?? [] { checkWording(of: text) }
    checkCompleteness(of: entries)
    checkTallies()
    checkOrder(of: entries)
    checkFolding(of: entries)
    checkFirstRow()
    findings += ClaimAudit(told).findings.map(\.description)
    if let explanation = told.explanation?.breach,
      !explanation.verdicts.isEmpty || !explanation.fixes.isEmpty
    {
      check(explanation)
    }
  }

  private mutating func require(_ condition: Bool, _ finding: @autoclosure () -> String) {
    if !condition { findings.append(finding()) }
  }

  // MARK: The story

  private mutating func check(_ entry: StoryEntry) {
    let record = world.traceView(entry.record)
    require(record.time <= entry.time, "before its record: \(entry.text)")
    switch entry.kind {
    case .move(let command): require(record.command == command, "no such move: \(entry.text)")
    case .response(let status):
      let ended = world.operationNumber(endingAt: entry.record).map(world.operation)
      require(ended?.status == status || record.fault?.kind == .crash, "no such response: \(entry.text)")
    case .traffic: require(record.kind == .outcome, "no such outcome: \(entry.text)")
    case .turningPoint: require(record.time == entry.time, "no event at that time: \(entry.text)")
    case .problem(let index): check(entry, on: told.tracker.concerns[index], at: record)
    case .thaw:
      let periods = world.faultPeriods.filter { $0.kind == .frozen && $0.node == entry.nodes.first }
      require(periods.contains { $0.end == entry.time }, "no freeze ended then: \(entry.text)")
    case .recovery: break
    }
  }

  private mutating func check(_ entry: StoryEntry, on concern: ConcernSchema, at record: TraceEntry) {
    switch concern.kind {
    case .invariant: require(record.content == .violation(concern.name), "no such violation: \(entry.text)")
    case .history(.staleReads), .history(.linearizable):
      require(record.kind == .outcome, "no such read: \(entry.text)")
    case .history(.lostAcked):
      guard entry.text.contains("it's gone") else { return }
      // Whatever is gone has to stay gone, even once everything has been repaired.
      var repaired = WorldDriver(playing: told.run.copy(upTo: Position(entry.time), named: "")).world
      let lost = repaired.lostWrites.map(\.number)
      for id in repaired.roster.ids {
        for fault in [Fault.restart(id), .thaw(id), .heal] { try? repaired.apply(.fault(fault), by: .script) }
      }
      repaired.run(until: repaired.now + .seconds(3))
      let isOverwritten =
        repaired.schema.keepsOnlyLastWrite && repaired.history.count { $0.effect == .write } > 1
      require(
        repaired.lostWrites.contains { lost.contains($0.number) } || isOverwritten,
        "it came back: \(entry.text)")
    case .condition, .harm: break
    }
  }

  private mutating func checkWording(of text: String) {
    require(text.hasSuffix(".") && !text.hasSuffix(".."), "not a sentence: \(text)")
    for leak in ["{}", "Optional(", "NodeID", "  ", " ,", " ."] {
      require(!text.contains(leak), "\"\(leak)\" in: \(text)")
    }
    require(text.firstMatch(of: #/(^|\s)#\d/#) == nil, "a node without its name in: \(text)")
  }

  /// Every move, and every broken guarantee, has to be in the story.
  private mutating func checkCompleteness(of entries: [StoryEntry]) {
    let records = Set(entries.map(\.record))
    for index in 0..<world.traceCount where world.origin(ofRecord: index) == .learner {
      let record = world.traceView(index)
      let isRedundant = record.command.map { world.ignoredCommands.hasRedundant($0, at: record.time) }
      require(
        records.contains(index) || world.isRefused(record) || isRedundant == true,
        "a move is missing: \(record.text)")
    }
    let reported = told.tracker.story.problems.map(\.concern.name)
    let unreported = RunVerdict(of: world, requiresProgress: false).violations.filter {
      !reported.contains($0.guarantee)
    }
    guard !unreported.isEmpty else { return }
    var later = told.tracker
    var session = Session(resuming: told.run)
    // A write that can't be read is only reported once that has lasted.
    session.advance(by: .seconds(1))
    later.update(with: session)
    for violation in unreported {
      guard told.tracker.concerns.index(named: violation.guarantee) != nil else { continue }
      if case .lostUserWrites = violation.cause { continue }
      let isPassing =
        violation.guarantee == HistoryGuarantee.lostAcked.summary && session.world.lostWrites.isEmpty
      require(
        later.story.problems.map(\.concern.name).contains(violation.guarantee) || isPassing,
        "a violation is missing: \(violation.summary)")
    }
  }

  /// Every background request that failed has to be in exactly one tally.
  private mutating func checkTallies() {
    let failed = world.history.filter { request in
      let origin = request.startTraceIndex > 0 ? world.origin(ofRecord: request.startTraceIndex - 1) : nil
      return origin != .learner && origin != .script && request.returned != nil
        && RequestFailure(request, in: world.schema) != nil
    }
    var total = 0
    for line in told.tracker.story.lines {
      guard let tally = line.tally else { continue }
      let times = failed.filter { (line.entry.record...line.last.record).contains($0.endTraceIndex ?? -1) }
        .map(\.invoked)
      require(
        tally.count == times.count && tally.sent.lowerBound == times.min()
          && tally.sent.upperBound == times.max(),
        "the trace has \(times.map(storyTimeText)) for the tally: \(line.text)")
      total += tally.count
    }
    require(total == failed.count, "the tallies come to \(total), but \(failed.count) requests failed")
  }

  /// Folding mustn't change the order of a node's steps.
  private mutating func checkOrder(of entries: [StoryEntry]) {
    let lines = told.tracker.story.lines.filter { $0.kind == .turningPoint && $0.count == 1 }
    for node in world.roster.ids {
      let name = world.name(node)
      let own = Set(entries.filter { $0.kind == .turningPoint && $0.nodes.first == node }.map(\.record))
      let records = lines.filter { $0.subjects.contains(node) }.compactMap {
        $0.records.first(where: own.contains)
      }
      require(records == records.sorted(), "the steps of \(name) are out of order")
    }
  }

  /// Folding mustn't change who did something, to whom, or how often.
  private mutating func checkFolding(of entries: [StoryEntry]) {
    let steps = entries.filter { $0.kind == .turningPoint && !$0.text.isEmpty }
    var total = 0
    for line in told.tracker.story.lines where line.kind == .turningPoint {
      total += line.count == 1 ? line.subjects.count : line.count
      let folded = steps.filter { line.records.contains($0.record) && line.subjects.contains($0.nodes[0]) }
      require(
        line.subjects.allSatisfy { node in folded.contains { $0.nodes[0] == node } } || line.count >= 20,
        "a node is credited with another's step: \(line.text)")
      let isRecurrence = line.subjects.count == 1 && line.text.contains(#/\b(twice|\d+ times)\b/#)
      // One event can have several steps, and then the records don't say which of them the line has.
      require(
        !isRecurrence || line.records.count != folded.count || Set(folded.map(\.nodes)).count <= 1,
        "steps about different nodes pass for one step, repeated: \(line.text)")
    }
    require(total == steps.count, "the lines tell of \(total) steps, but there were \(steps.count)")
  }

  // MARK: The explanation

  /// The table's first row has to agree with the impact, unless its title says how it differs.
  private mutating func checkFirstRow() {
    guard let explanation = told.explanation, let table = explanation.whatIfs,
      let row = table.shownRows.first,
      row.title == table.actual.title
    else { return }
    require(
      table.columns.allSatisfy { row.costs[$0].count == explanation.impact.costs[$0].count },
      "the first row disagrees with the impact")
  }

  private mutating func check(_ explanation: BreachExplanation) {
    guard let actual = explanation.actual?.run else { return }
    let problem = explanation.problem
    let isRepeat = !told.tracker.story.firstBreaches.contains(problem)
    let start = isRepeat ? problem.first.time : .zero
    let all = explanation.moves?.all ?? []
    // A later fault that the run refused mustn't stand in for one that's left out.
    let refused = actual.allMoves.filter { move in
      guard case .fault = move.content, move.position.instant > problem.worst.time else { return false }
      return world.ignoredCommands.contains { $0.time == move.position.instant && $0.command == move.content }
    }
    func breaks(without removed: [Intervention]) -> Bool {
      let needed = all.filter { !removed.contains($0) }.flatMap(\.repairs).map(\.index)
      let indices = Set(removed.flatMap { $0.moves + $0.repairs }.map(\.index)).subtracting(needed)
      var scenario = actual.scenario
      var commands = actual.commands
      let scriptCount = scenario.script.count
      for index in indices.sorted(by: >) {
        if index < scriptCount {
          scenario.script.remove(at: index)
        } else {
          commands.remove(at: index - scriptCount)
        }
      }
      let end = explanation.searchEnd.map { Position($0) } ?? actual.end
      scenario.script.removeAll(where: refused.contains)
      commands.removeAll { $0.position.instant > end.instant || refused.contains($0) }
      let run = Run(name: "", scenario: scenario, branches: Branches(commands: commands, end: end))
      return run.breaks(problem, since: start)
    }
    require(!all.contains(where: \.command.kind.isRepair), "a repair is judged by itself")
    require(breaks(without: []), "the problem doesn't replay")
    if let moves = explanation.moves {
      for move in moves.necessary {
        require(!breaks(without: [move]), "didn't matter: \(move.command)")
      }
      require(
        moves.needless.isEmpty || breaks(without: moves.needless),
        "one of these mattered: \(moves.needless.map(\.command))")
      for group in moves.alternatives {
        let others = all.filter { !moves.necessary.contains($0) && !group.contains($0) }
        require(breaks(without: others), "not enough: \(group.map(\.command))")
      }
    }
    let declared = problem.concern.remedy.safeguards.flatMap(\.settings)
    for fix in explanation.fixes {
      require(fix.safeguard?.settings.allSatisfy(declared.contains) != false, "not declared: \(fix.title)")
      require(!fix.run.breaks(problem, since: start), "no help: \(fix.title)")
    }
  }
}

extension Run {
  /// Plays the run without a story tracker, and asks the checkers or the system whether a guarantee breaks.
  ///
  /// - Parameter start: A breach that's over before this doesn't count.
  func breaks(_ problem: Problem, since start: Instant) -> Bool {
    var driver = WorldDriver(scenario)
    let isSampled = problem.concern.kind == .condition || problem.concern.kind == .history(.lostAcked)
    var onset: Instant?
    var isBroken = false
    for time in sampleTimes(of: driver.world) {
      driver.run(commands, to: Position(time))
      guard isSampled else { continue }
      let report = driver.world.narrated?.report(onConcern: problem.index)
      let wasBroken = isBroken
      onset = report == nil ? nil : onset ?? time
      isBroken = report.map { wasBroken || problem.concern.isDue($0, after: time - (onset ?? time)) } ?? false
      if wasBroken || isBroken, time >= start { return true }
    }
    return problem.concern.kind != .history(.lostAcked)
      && RunVerdict(of: driver.world, requiresProgress: false).violations.contains {
        $0.guarantee == problem.concern.name
      }
  }

  /// Returns the time of each sample, up to the first one at or after the end.
  func sampleTimes(of world: any World) -> [Instant] {
    let interval = Concerns(of: world).sampleInterval
    return Array(sequence(first: Instant.zero) { $0 < end.instant ? $0 + interval : nil })
  }
}

extension Explanation {
  /// The first of its reasons, which is the only one unless there are several faults.
  package var reason: Story.Line? { reasons.first }
}
