import Checkers
import Engine
import Sessions

/// Provides a lesson's other runs to `in_run`.
package protocol RunProvider {
  /// Evaluates a condition over the named run and returns its final value, or nil if there's no such run.
  func finalValue(of condition: CheckedCondition, inRunNamed run: String) -> Value?
}

/// Evaluates one condition over one run, remembering what it needs from earlier events. It's a value type, so
/// a copy is a snapshot.
///
/// Call `observe` at the start of the run and after every event and command to keep `value` up to date.
package struct Evaluator: Equatable, Sendable {
  package let condition: CheckedCondition
  private var states: [TemporalState]
  /// How many more steps `observe` may take in this run, where a step evaluates one term for one row. Once
  /// this reaches zero, the condition has no value.
  private var stepsLeft: Int
  /// The step budget for a single evaluation.
  private let maxSteps: Int
  /// How many of the temporal terms have reached their final values.
  private var settledCount: Int = 0
  /// Whether the passage of time alone can refute the condition.
  private let hasDeadline: Bool

  package init(_ condition: CheckedCondition) {
    self.init(condition, maxSteps: ConditionLimits.maxStepsPerEvaluation)
  }

  package init(_ condition: CheckedCondition, maxSteps: Int) {
    self.condition = condition
    self.maxSteps = maxSteps
    stepsLeft = ConditionLimits.maxStepsPerRun
    states = Array(repeating: TemporalState(), count: condition.temporalTerms.count)
    hasDeadline = Self.finalValue(of: condition.root, at: Instant(microseconds: .max)) { _ in nil } != nil
  }

  /// Updates the temporal terms from the current world. Does nothing if the condition has none.
  package mutating func observe(_ world: any World, learnerState: LearnerState = LearnerState()) {
    guard settledCount < states.count, stepsLeft > 0 else { return }
    var evaluation = Evaluation(condition, states, world, learnerState, nil, maxSteps: maxSteps)
    var index: Int = -1
    while index + 1 < states.count {
      index += 1
      let term: TemporalTerm = condition.temporalTerms[index]
      if states[index].isSettled(term.kind) { continue }
      defer { if states[index].isSettled(term.kind) { settledCount += 1 } }
      if case .linearizable(let key) = term.kind {
        states[index].updateChecker(for: key, in: world)
        evaluation.states[index] = states[index]
        continue
      }
      if case .events(let quantifier, let rows) = term.kind {
        evaluation.stepCount = states[index].updateSearch(over: rows, for: quantifier, evaluation)
        evaluation.states[index] = states[index]
        guard !evaluation.isOverBudget else {
          exhaustBudget()
          return
        }
        continue
      }
      let holds = evaluation.isTrue(term.inner)
      var secondHolds = false
      if case .before(let second) = term.kind { secondHolds = evaluation.isTrue(second) }
      guard !evaluation.isOverBudget else {
        exhaustBudget()
        return
      }
      states[index].record(term.kind, holds: holds, secondHolds: secondHolds, at: world.now)
      evaluation.states[index] = states[index]
    }
    stepsLeft -= evaluation.stepCount
  }

  /// Makes the condition undefined for the rest of the run. An aborted evaluation leaves a gap in the history
  /// that can't be filled in later.
  private mutating func exhaustBudget() { stepsLeft = 0 }

  /// Returns the condition's current value, or `.none` if it's undefined or has exceeded its step budget.
  package func value(
    in world: any World, learnerState: LearnerState = LearnerState(), runs: (any RunProvider)? = nil
  ) -> Value {
    guard stepsLeft > 0 else { return .none }
    var evaluation = Evaluation(condition, states, world, learnerState, runs, maxSteps: maxSteps)
    let value = evaluation.value(condition.root)
    return evaluation.isOverBudget ? .none : value
  }

  /// Whether the condition is true now. A missing value counts as false.
  package func holds(
    in world: any World, learnerState: LearnerState = LearnerState(), runs: (any RunProvider)? = nil
  ) -> Bool {
    value(in: world, learnerState: learnerState, runs: runs).isTrue && !condition.skipsReads(of: world)
  }

  /// Whether the condition is false for the rest of the run, because it requires something that's settled,
  /// such as `never(c)` after `c` has held, or a deadline that has passed. False means "not known".
  package func isRefuted(at now: Instant) -> Bool {
    guard settledCount > 0 || hasDeadline else { return false }
    let value: Bool? = Self.finalValue(of: condition.root, at: now) { index in
      let kind: TemporalTerm.Kind = condition.temporalTerms[index].kind
      guard states[index].isSettled(kind), case .bool(let value) = states[index].value(kind, at: now) else {
        return nil
      }
      return value
    }
    return value == false
  }

  /// Returns the value that a Boolean term will keep for the rest of the run, or nil if it may change.
  ///
  /// - Parameter settled: Returns the same for a temporal term, given its index.
  private static func finalValue(of term: Term, at now: Instant, settled: (Int) -> Bool?) -> Bool? {
    switch term {
    case .temporal(let index): return settled(index)
    case .not(let inner): return finalValue(of: inner, at: now, settled: settled).map { !$0 }
    case .and(let terms):
      return terms.contains { finalValue(of: $0, at: now, settled: settled) == false } ? false : nil
    case .or(let terms):
      return terms.allSatisfy { finalValue(of: $0, at: now, settled: settled) == false } ? false : nil
    case .binary(let comparison, .now, .constant(.time(let deadline)))
    where [.less, .lessOrEqual].contains(comparison):
      return now - .zero > deadline ? false : nil
    default: return nil
    }
  }
}

/// What one temporal term remembers about the run. Each kind of term uses only some of the properties.
struct TemporalState: Equatable, Sendable {
  /// Whether the term's value is final. `ever`, `never` and `first` are decided once the operand holds,
  /// `always` once it doesn't, `before` once either operand holds, and `at` once its time has passed.
  private var isDecided = false
  /// For `before`, whether the first condition held before the second. For `at`, the value at that time.
  private var outcome = false
  /// For `first`, when the condition first held. For `held`, when it last became true.
  private var trueSince: Instant?
  /// For `linearizable`, the checker that has seen the operations so far.
  private var onlineChecker: OnlineChecker?
  /// For `events`, the incremental search.
  private var search: EventSearch?

  func isSettled(_ kind: TemporalTerm.Kind) -> Bool {
    switch kind {
    case .held: false
    case .events(let quantifier, _): search?.isSettled(quantifier) == true
    case .linearizable: if let onlineChecker { onlineChecker.verdict != .ok } else { false }
    default: isDecided
    }
  }

  /// Passes the new operations on a key to the linearizability checker.
  mutating func updateChecker(for key: String, in world: any World) {
    var checker = onlineChecker ?? OnlineChecker(key: key, of: world)
    checker.update(with: OperationList(world))
    onlineChecker = checker
  }

  /// Examines the events added since the last call, and returns the evaluation's updated step count.
  mutating func updateSearch(over rows: RowSelection, for quantifier: Quantifier, _ evaluation: Evaluation)
    -> Int
  {
    var search = search ?? EventSearch()
    // Drop the second reference, or copy-on-write would duplicate the whole event log.
    self.search = nil
    let steps = search.update(over: rows, for: quantifier, evaluation)
    self.search = search
    return steps
  }

  /// Records whether the term's operand holds at `now`. `secondHolds` is the value of `b` in `before(a, b)`,
  /// and other kinds of term ignore it.
  mutating func record(_ kind: TemporalTerm.Kind, holds: Bool, secondHolds: Bool, at now: Instant) {
    switch kind {
    case .ever, .never: isDecided = holds
    case .always: isDecided = !holds
    case .first:
      isDecided = holds
      trueSince = holds ? now : nil
    case .held: trueSince = holds ? (trueSince ?? now) : nil
    case .before:
      isDecided = holds || secondHolds
      outcome = holds && !secondHolds
    case .at(let time):
      if now - .zero <= time { outcome = holds } else { isDecided = true }
    case .linearizable, .events: break
    }
  }

  func value(_ kind: TemporalTerm.Kind, at now: Instant) -> Value {
    switch kind {
    case .ever: .bool(isDecided)
    case .always, .never: .bool(!isDecided)
    case .first: trueSince.map { .time($0 - .zero) } ?? .none
    case .held(let duration):
      if let since = trueSince { .bool(now - since >= duration) } else { .bool(false) }
    case .before: .bool(outcome)
    case .at(let time): now - .zero >= time ? .bool(outcome) : .none
    case .events(let quantifier, _): search?.value(of: quantifier) ?? .none
    case .linearizable:
      switch onlineChecker?.verdict {
      case .ok: .bool(true)
      case .notOk: .bool(false)
      case .unknown, nil: .none
      }
    }
  }
}

/// A single evaluation of a condition against one state of the world. It fetches each table at most once.
///
/// This runs after every event, and isn't optimized in a debug build. There, a `while` loop over indices is
/// several times as fast as `for` or `contains`, so that's what the common terms use.
struct Evaluation {
  let condition: CheckedCondition
  var states: [TemporalState]
  let world: any World
  let learnerState: LearnerState
  let runs: (any RunProvider)?
  /// The rows of each table in `condition.tables`, or nil for a table that hasn't been fetched yet. It's
  /// empty until the first fetch, since most evaluations are over before they need a table.
  private var tables: [[[Value]]?] = []
  /// The stack of rows bound by the enclosing queries, outermost first.
  var rows: [[Value]] = []
  /// The number of steps taken so far. Each evaluation of a term is one step.
  var stepCount = 0
  private let maxSteps: Int

  /// Whether the step budget has run out, in which case all results are meaningless.
  var isOverBudget: Bool { stepCount >= maxSteps }

  init(
    _ condition: CheckedCondition, _ states: [TemporalState], _ world: any World,
    _ learnerState: LearnerState,
    _ runs: (any RunProvider)?, maxSteps: Int
  ) {
    self.maxSteps = maxSteps
    self.condition = condition
    self.states = states
    self.world = world
    self.learnerState = learnerState
    self.runs = runs
  }

  private mutating func table(_ index: Int) -> [[Value]] {
    while tables.count <= index { tables.append(nil) }
    if let cachedRows = tables[index] { return cachedRows }
    let name = condition.tables[index]
    let fetchedRows =
      condition.readsLearnerState && ConditionScope.isClaimTable(name)
      ? learnerState.claims.filter { $0.claim.tableName == name }.map(\.row)
      : world.rows(of: name, columns: condition.columns[index]) ?? []
    tables[index] = fetchedRows
    return fetchedRows
  }

  mutating func isTrue(_ term: Term) -> Bool { value(term).isTrue }

  private mutating func passes(_ filter: Term?) -> Bool {
    guard let filter else { return true }
    return isTrue(filter)
  }

  mutating func value(_ term: Term) -> Value {
    stepCount += 1
    if stepCount >= maxSteps { return .none }
    switch term {
    case .constant(let value): return value
    case .field(let level, let index): return level < rows.count ? rows[level].cell(index) : .none
    case .global(let name): return world.global(name) ?? .none
    case .or(let items): return .bool(isAny(of: items, true))
    case .and(let items): return .bool(!isAny(of: items, false))
    case .binary(let op, let a, let b): return value(a).applying(op, with: value(b))
    case .query(let quantifier, let selection): return query(quantifier, selection)
    case .nodeField(let node, let table, let nameColumn, let field):
      let name = value(node)
      return self.table(table).first { $0.cell(nameColumn) == name }?.cell(field) ?? .none
    default: return value(ofRarer: term)
    }
  }

  /// Evaluates terms in order, until one's truth is `truth`. Returns whether there's such a term.
  private mutating func isAny(of terms: [Term], _ truth: Bool) -> Bool {
    var index = 0
    while index < terms.count, isTrue(terms[index]) != truth { index += 1 }
    return index < terms.count
  }

  /// These are apart from `value` because every call pays for the local variables of all of its cases.
  private mutating func value(ofRarer term: Term) -> Value {
    switch term {
    case .constant, .field, .global, .or, .and, .binary, .query, .nodeField: return value(term)
    case .linkField(let from, let to, let table, let field):
      let endpoints = [value(from), value(to)]
      let row = self.table(table).first { Array($0.prefix(2)) == endpoints }
      return row?.cell(field) ?? .none
    case .parameter(let name): return world.parameters.first { $0.name == name }?.value ?? .none
    case .now: return .time(world.now - .zero)
    case .seed: return .int(Int(truncatingIfNeeded: world.setup.seed))
    case .did, .goal, .tries, .idle: return learnerValue(term)
    case .list(let items): return .list(items.map { value($0) })
    case .not(let inner): return negated(value(inner))
    case .isNil(let inner): return .bool(value(inner) == .none)
    case .negative(let inner): return value(inner).negated
    case .magnitude(let inner): return value(inner).magnitude
    case .happenedBefore(let a, let b): return value(a).happenedBefore(value(b)).map(Value.bool) ?? .none
    case .concurrent(let a, let b):
      let a = value(a)
      let b = value(b)
      guard let isBefore = a.happenedBefore(b), let isAfter = b.happenedBefore(a) else { return .none }
      return .bool(!isBefore && !isAfter && a != b)
    case .aggregate(let aggregate, let inner, let selection, let zero):
      var values: [Value] = []
      forEachMatch(in: selection) { evaluation in
        values.append(evaluation.value(inner))
        return true
      }
      return aggregate.result(of: values, zero: zero)
    case .temporal(let index):
      let kind = condition.temporalTerms[index].kind
      switch kind {
      case .linearizable(let key): states[index].updateChecker(for: key, in: world)
      case .events(let quantifier, let rows):
        stepCount = states[index].updateSearch(over: rows, for: quantifier, self)
      default: break
      }
      return states[index].value(kind, at: world.now)
    case .inRun(let run, let inner): return runs?.finalValue(of: inner, inRunNamed: run) ?? .none
    }
  }

  /// Returns the logical negation. Negating a missing value yields a missing value.
  private func negated(_ value: Value) -> Value {
    if case .bool(let isTrue) = value { return .bool(!isTrue) }
    return .none
  }

  private func learnerValue(_ term: Term) -> Value {
    switch term {
    case .did(let commandName): .bool(learnerState.commandNames.contains(commandName))
    case .goal(let id): .bool(learnerState.goals.contains(id))
    case .tries: .int(learnerState.tries)
    case .idle: .time(learnerState.idle)
    default: .none
    }
  }

  /// Calls `body` for each row or pair that passes the filter, with those rows pushed on the stack, for as
  /// long as it returns true.
  private mutating func forEachMatch(in selection: RowSelection, _ body: (inout Evaluation) -> Bool) {
    let allRows = table(selection.table)
    let count = allRows.count
    let outerRows = rows
    let depth = outerRows.count
    defer { rows = outerRows }
    rows.append([])
    if selection.isPair { rows.append([]) }
    var first = 0
    while first < count, stepCount < maxSteps {
      rows[depth] = allRows[first]
      if selection.isPair {
        for second in 0..<count where second != first && stepCount < maxSteps {
          rows[depth + 1] = allRows[second]
          if passes(selection.filter), !body(&self) { return }
        }
      } else if passes(selection.filter), !body(&self) {
        return
      }
      first += 1
    }
  }

  private mutating func query(_ quantifier: Quantifier, _ selection: RowSelection) -> Value {
    // One match decides `any` and `no`.
    let isCount = if case .count = quantifier { true } else { false }
    var count = 0
    forEachMatch(in: selection) { _ in
      count += 1
      return isCount
    }
    return switch quantifier {
    case .any: .bool(count > 0)
    case .no: .bool(count == 0)
    case .count: .int(count)
    }
  }
}

extension [Value] {
  /// Returns a row's value in a column, which is missing if the row is too short.
  fileprivate func cell(_ column: Int) -> Value { column < count ? self[column] : .none }
}

extension [Evaluator] {
  /// Updates every evaluator from the current world.
  package mutating func observe(_ world: any World, learnerState: LearnerState = LearnerState()) {
    var index: Int = 0
    while index < count {
      self[index].observe(world, learnerState: learnerState)
      index += 1
    }
  }

  /// Returns the position of the first evaluator that passes a test. This runs after every event, and in a
  /// debug build, `firstIndex(where:)` costs more than most conditions do.
  package func position(where test: (Evaluator) -> Bool) -> Int? {
    var index: Int = 0
    while index < count, !test(self[index]) { index += 1 }
    return index < count ? index : nil
  }
}

/// An observer that keeps a condition up to date over one run.
package struct ConditionObserver: Observer {
  package private(set) var evaluator: Evaluator

  package init(_ condition: CheckedCondition) { evaluator = Evaluator(condition) }

  package mutating func observe(_ world: any World) { evaluator.observe(world, learnerState: LearnerState()) }
}
