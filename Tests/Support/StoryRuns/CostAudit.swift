import Engine
import Figures
import Sessions
import Stories

/// Checks what a story says that things cost. Each method returns what's wrong, in words.
package struct CostAudit {
  private let told: ToldRun
  private var episodes: EpisodeList { EpisodeList(told.tracker, in: told.world) }

  package init(_ told: ToldRun) { self.told = told }

  /// Checks each episode's impact against a rerun from the start.
  package func checkImpacts() -> [String] {
    // A message storm cuts a story short.
    guard told.world.now == told.run.end.instant else { return [] }
    let meter = CostMeter(told.run)
    let episodes = Array(episodes)
    let limits = episodes.dropFirst().map { $0.span.lowerBound - .microseconds(1) } + [told.world.now]
    return zip(episodes, limits).flatMap { episode, limit in
      compare(episode.impact.costs, with: meter, over: episode.span, knownBy: limit)
        .map { "the episode at \(storyTimeText(episode.span.lowerBound)): \($0)" }
    }
  }

  /// Checks that each what-if changes what it says it does, and costs the same in a rerun from the start.
  package func checkWhatIfs() -> [String] {
    guard let table = told.explanation?.whatIfs else { return [] }
    let rows =
      table.rows + [table.actual, table.control].compactMap(\.self).filter { !table.rows.contains($0) }
    return rows.flatMap { row in
      var findings = check(row.costs, of: row.run, over: table.span)
      if !isAsDescribed(row, in: table) { findings.append("it's another run") }
      findings += checkRepairs(in: row.run, against: table.actual.run)
      if let breach = row.breach, !row.run.breaks(breach, since: table.span.lowerBound) {
        findings.append("nothing breaks")
      }
      return findings.map { "what if \"\(row.title)\": \($0)" }
    }
  }

  /// Checks that a rerun never has a fault at a time when the original run doesn't, as it would if it left
  /// out a repair. This looks at the nodes and links themselves, so it shares nothing with `FaultLedger`.
  package func checkRepairs(in rerun: Run, against original: Run) -> [String] {
    guard rerun.allMoves.faultCount < original.allMoves.faultCount else { return [] }
    var drivers = [rerun, original].map { WorldDriver($0.scenario) }
    let moves = original.allMoves
    // A node that a chaos monkey crashes can be down in one run only.
    let hasMonkey = told.world.crashes.contains {
      ![.learner, .script].contains(told.world.origin(ofRecord: $0.cause.index))
    }
    guard !hasMonkey else { return [] }
    var earlier: Set<String> = []
    return moves.map(\.position.instant).uniqued().sorted().flatMap { time -> [String] in
      drivers[0].run(rerun.commands, to: Position(time))
      drivers[1].run(original.commands, to: Position(time))
      let current = drivers[1].world.impairments
      defer { earlier = current }
      // A crash ends a freeze without repairing it, even if the node restarts in the same instant.
      let cutShort = moves.compactMap { move -> String? in
        guard move.position.instant == time, case .fault(.crash(let node, _)) = move.content else {
          return nil
        }
        return "frozen \(told.world.roster.name(node))"
      }
      let repaired = earlier.subtracting(current).subtracting(cutShort)
      return drivers[0].world.impairments.intersection(repaired).sorted().map {
        "still \($0) at \(storyTimeText(time))"
      }
    }
  }

  /// Checks a what-if's costs against a run.
  package func check(_ costs: [Cost], of run: Run, over span: ClosedRange<Instant>) -> [String] {
    var run = run
    let end = run.sampleTimes(of: told.world).last ?? .zero
    run.extend(to: Position(end))
    return compare(costs, with: CostMeter(run), over: span, knownBy: end)
  }

  /// Checks that no move is said to have done any harm, and that no defense takes any credit.
  package func checkNothingIsBlamed() -> [String] {
    guard let explanation = told.explanation else { return [] }
    if let breach = explanation.breach {
      return (breach.moves?.relevant ?? []).map { "it blames \($0.command)" }
    }
    guard let table = explanation.whatIfs else { return ["there are no reruns"] }
    guard explanation.episode.hasMoves else { return table.control == nil ? [] : ["it leaves out a move"] }
    return explanation.impact.harms + table.defenses.map(\.credit) + (table.isHarmless ? [] : ["it did harm"])
  }

  private func compare(
    _ costs: [Cost], with meter: CostMeter, over span: ClosedRange<Instant>, knownBy limit: Instant
  ) -> [String] {
    meter.indicators.enumerated().compactMap { index, indicator in
      let measured = meter.cost(index, over: span, knownBy: limit)
      return measured.contains(costs[index].count)
        ? nil : "\"\(indicator.label)\" is \(costs[index].count), but a rerun measures \(measured)"
    }
  }

  private func isAsDescribed(_ row: WhatIf, in table: WhatIfTable) -> Bool {
    let cutoff =
      told.explanation.map { max($0.breach?.problem.worst.time ?? .zero, $0.episode.span.upperBound) }
      ?? .zero
    let oldRoster = told.run.scenario.roster
    let roster = row.run.scenario.roster
    let past = told.run.allMoves.filter { $0.position.instant <= cutoff }
    // Resizing renumbers the nodes. It may leave a request with no sender, but it mustn't drop a fault.
    let original = past.translated(from: oldRoster, to: roster)
    let moves = row.run.allMoves
    let added = moves.filter { !original.contains($0) }.map(\.content)
    let removed = original.filter { move in moves.count { $0 == move } < original.count { $0 == move } }
    let keepsFaults = removed.allSatisfy { $0.content.kind == .set } && moves.faultCount == past.faultCount
    func onlySets(_ settings: [String]) -> Bool {
      let declared = told.world.settings(settings)
      let resized = declared.reduce(oldRoster) { told.world.schema.resized($0, by: $1) ?? $0 }
      return (roster == oldRoster ? moves != original : roster == resized) && keepsFaults
        && added.allSatisfy(declared.contains)
    }
    let firstRemoval = removed.map(\.position.instant).min()
    switch row.kind {
    case .actual: return moves == original
    case .withoutMove, .withoutAnyMove: return added.isEmpty && firstRemoval.map(table.span.contains) == true
    case .withoutEarlierMove:
      return added.isEmpty ? firstRemoval ?? cutoff < table.span.lowerBound : added.count == 1 && keepsFaults
    case .withSafeguard(let safeguard): return onlySets(safeguard.settings)
    case .withoutDefense(let defense): return onlySets(defense.settings)
    }
  }
}

extension [Timed<Command>] {
  fileprivate var faultCount: Int { count { ![.set, .request].contains($0.content.kind) } }
}

extension World {
  /// Whatever is wrong with the nodes and links, in words.
  fileprivate var impairments: Set<String> {
    var found = partitionSides.isEmpty ? [] : ["partitioned"]
    for node in nodes {
      if node.condition != .up { found.append("\(node.condition) \(node.name)") }
      if node.slowdown > 1 { found.append("slow \(node.name)") }
      for peer in roster.ids where peer != node.id {
        let link = link(from: node.id, to: peer)
        if link.isCut || !link.cutKinds.isEmpty { found.append("cut \(node.name)>\(name(peer))") }
        if link.isChanged { found.append("changed \(node.name)>\(name(peer))") }
      }
    }
    return Set(found)
  }
}
