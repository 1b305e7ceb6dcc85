import Engine
import Platform
import Sessions

/// A search for the fewest faults that break one of a system's guarantees, with the settings that it has.
///
/// Call `advance` until it `isFinished`. Its budget is counted in events, and outcomes are taken in the
/// plan's order, so the answer is the same on any machine.
package struct Hunt: Sendable {
  /// The search with one set of faults.
  package struct Row: Sendable {
    package enum State: Sendable {
      case waiting, searching
      /// The shrinker has yet to work on this break.
      case shrinking(Break)
      case found(Break)
      case noneFound
      /// It was stopped before it had spent its budget.
      case stopped
    }

    /// The kinds of fault that it may use.
    package let kinds: [FaultKind]
    package fileprivate(set) var state: State = .waiting
    /// The runs that it took to find a break or give up, without the shrinker's.
    package fileprivate(set) var runCount: Int = 0
    /// How many of those were too busy to reach their end.
    package fileprivate(set) var unfinishedCount: Int = 0
    /// The events in all of its runs, including the shrinker's.
    package fileprivate(set) var eventCount: Int = 0
    package fileprivate(set) var triedKinds: Set<FaultKind> = []

    package var found: Break? {
      switch state {
      case .shrinking(let found), .found(let found): found
      case .waiting, .searching, .noneFound, .stopped: nil
      }
    }
  }

  /// Why there's nothing to search for.
  package enum Obstacle: Equatable, Sendable {
    case noGuarantees
    /// Even without faults, no request was acknowledged, so no guarantee about clients was put to the test.
    case noRequestSucceeds
    /// Even without faults, a run is longer than the budget allows.
    case tooBusy
    /// No run had a fault in it, as when the only kind is one that the system doesn't model.
    case noFaultApplies
  }

  /// The events that the first row may take. The second gets a third as many, since faults that a system
  /// doesn't tolerate break it early or not at all.
  package static let defaultBudget: Int = 120_000
  /// What a run costs besides its events, so that a tiny system doesn't get a million of them.
  private static let eventsPerRun: Int = 150
  /// After a rule between the servers breaks, this much more goes to finding harm that a client sees.
  private static let eventsForHarm: Int = 15_000

  package private(set) var rows: [Row] = []
  package private(set) var obstacle: Obstacle?
  /// The index of the row that's being searched.
  package private(set) var rowIndex: Int = 0

  private var scope: HuntScope
  private let budget: Int
  private var eventsPerCalmRun: Int?
  private var search: RowSearch?

  /// What only matters until a row is finished.
  private struct RowSearch: Sendable {
    var plan: HuntPlan
    let kinds: FaultChoice
    let budget: Int
    var remainingEvents: Int
    var best: Break?
  }

  /// - Parameters:
  ///   - scenario: The system, nodes, links and settings. Its moves are ignored.
  ///   - kinds: The faults to use. By default, those that the system tolerates, and then the others.
  package init(_ scenario: Scenario, kinds: [FaultKind]? = nil, budget: Int = defaultBudget) {
    scope = HuntScope(scenario)
    self.budget = budget
    let schema = scenario.system.schema
    guard !schema.guarantees.summaries.isEmpty else {
      obstacle = .noGuarantees
      return
    }
    let tolerated = schema.guarantees.survives
    let first = (kinds ?? tolerated).filter(schema.models)
    rows = [Row(kinds: first)]
    // A wipe does all that the milder faults of a disk can.
    let others = FaultKind.allCases.filter {
      schema.models($0) && (tolerated.contains($0) || ![.reimage, .unsynced, .torn].contains($0))
    }
    if kinds == nil, others != first { rows.append(Row(kinds: others)) }
  }

  /// The system with its settings, and no moves.
  package var scenario: Scenario { scope.base }

  var initialWorld: any World { scope.world }

  /// The break in the earliest row that has one.
  package var found: Break? { rows.lazy.compactMap(\.found).first }

  package var isFinished: Bool { obstacle != nil || rowIndex == rows.count }

  /// How much of the current row's budget is spent, from 0 to 1.
  package var progress: Double {
    search.map { 1 - Double(max(0, $0.remainingEvents)) / Double($0.budget) } ?? 0
  }

  /// Does the next piece of work, which takes a fraction of a second unless it's the shrinking.
  ///
  /// - Parameters:
  ///   - jobs: How many runs to play at once. The default is one for each core.
  ///   - shouldContinue: Lets the shrinker settle for what it has.
  package mutating func advance(
    jobs: Int? = nil, while shouldContinue: @escaping @Sendable () -> Bool = { true }
  ) {
    guard !isFinished else { return }
    guard let eventsPerCalmRun else { return findPace() }
    switch rows[rowIndex].state {
    case .waiting:
      let kinds = FaultChoice(allowed: rows[rowIndex].kinds, known: rowIndex == 0 ? nil : rows[0].kinds)
      let budget = rowIndex == 0 ? budget : budget / 3
      let count = budget / (eventsPerCalmRun + Self.eventsPerRun)
      let plan = HuntPlan(scope: scope, kinds: kinds, affordableCount: count)
      search = RowSearch(plan: plan, kinds: kinds, budget: budget, remainingEvents: budget)
      rows[rowIndex].state = .searching
    case .searching: playBatch(of: jobs ?? ProcessInfo.processInfo.activeProcessorCount)
    case .shrinking(let found): simplify(found, while: shouldContinue)
    case .found, .noneFound, .stopped: preconditionFailure("a finished row is never the current one")
    }
  }

  /// Ends the search early, and keeps what it has.
  package mutating func stop() {
    guard !isFinished else { return }
    if search?.best != nil, case .searching = rows[rowIndex].state { endSearch() }
    for index in rows.indices[rowIndex...] {
      rows[index].state = rows[index].found.map { .found($0) } ?? .stopped
    }
    rowIndex = rows.count
  }

  /// Plays a run without faults. If its settings make the system too slow to answer, the hunt slows down too.
  private mutating func findPace() {
    let needsAnswers = !scope.world.schema.guarantees.historyGuarantees.isEmpty
    for _ in 0..<4 {
      let writer = ProbeWriter(scope: scope)
      let run = HuntRun(probe: writer.rivalry(writer.updates.first))
      let outcome = run.play(in: scope, kinds: FaultChoice(allowed: [], known: nil))
      guard outcome.isComplete || outcome.violation != nil else {
        obstacle = .tooBusy
        return
      }
      if outcome.isReadyInTime || outcome.violation != nil || !needsAnswers {
        eventsPerCalmRun = outcome.eventCount
        return
      }
      scope.slowDown(by: 4)
    }
    obstacle = .noRequestSucceeds
  }

  private mutating func playBatch(of count: Int) {
    guard var search else { return }
    let runs = (0..<count).map { _ in search.plan.next() }
    let outcomes = concurrentMap(count) { [scope, kinds = search.kinds] in
      runs[$0].play(in: scope, kinds: kinds)
    }
    for (run, outcome) in zip(runs, outcomes) where search.remainingEvents > 0 {
      rows[rowIndex].runCount += 1
      rows[rowIndex].eventCount += outcome.eventCount
      rows[rowIndex].triedKinds.formUnion(outcome.kinds)
      if !outcome.isComplete { rows[rowIndex].unfinishedCount += 1 }
      search.remainingEvents -= outcome.eventCount + Self.eventsPerRun
      guard let violation = outcome.violation else { continue }
      let couldBeWorse =
        !violation.isSeenByClients && !scope.world.schema.guarantees.historyGuarantees.isEmpty
      if search.best == nil || !couldBeWorse {
        search.best = Break(outcome.script, causing: violation, in: scope.scenario(seed: run.probe.seed))
      }
      search.remainingEvents = min(search.remainingEvents, couldBeWorse ? Self.eventsForHarm : 0)
    }
    self.search = search
    if search.remainingEvents <= 0 { endSearch() }
  }

  private mutating func endSearch() {
    guard let found = search.take()?.best else {
      if rows[0].triedKinds.isEmpty { obstacle = .noFaultApplies }
      rows[rowIndex].state = .noneFound
      rowIndex += 1
      return
    }
    rows[rowIndex].state = .shrinking(found)
    // Worse faults would show nothing new.
    rows.removeSubrange((rowIndex + 1)...)
  }

  private mutating func simplify(_ rough: Break, while shouldContinue: @escaping @Sendable () -> Bool) {
    let (found, eventCount) = rough.simplified(
      within: rows[rowIndex].kinds, recoveryTime: scope.recoveryTime, while: shouldContinue)
    if rowIndex > 0, found.isWithinClaims {
      // It didn't need the worse faults after all, so the first row was wrong to find none.
      let last = rows.removeLast()
      rowIndex = 0
      rows[0].runCount += last.runCount
      rows[0].eventCount += last.eventCount
    }
    rows[rowIndex].eventCount += eventCount
    rows[rowIndex].state = .found(found)
    rowIndex += 1
  }
}

extension Schema {
  /// Returns whether a kind of fault does anything in this system.
  package func models(_ kind: FaultKind) -> Bool {
    switch kind {
    case .corrupt: modelsCorruption
    case .torn: modelsTornWrites
    default: true
    }
  }
}
