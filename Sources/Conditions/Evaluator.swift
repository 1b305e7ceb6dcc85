import Checkers
import Engine
import Sessions

/// Provides a lesson's other runs to `in_run` and the `runs` table.
package protocol Runs {
  /// The names of the bookmarked runs, oldest first.
  var names: [String] { get }
  /// Evaluates a condition over the named run and returns its final value, or nil if there's no such run.
  func final(of run: String, evaluating condition: CheckedCondition) -> Value?
}

/// Evaluates one condition over one run, remembering what it needs from earlier events. It's a value type, so
/// a copy is a snapshot.
///
/// Call `observe` at the start of the run and after every event and command to keep `value` up to date.
package struct Evaluator: Equatable, Sendable {
  package let condition: CheckedCondition
  private var states: [TraceState]
  /// The remaining step budget for this run. Once it runs out, the condition has no value.
  private var stepsLeft: Int
  /// The step budget for a single evaluation.
  private let mostSteps: Int

  package init(_ condition: CheckedCondition) {
    self.init(condition, mostSteps: ConditionLimits.evaluationSteps)
  }

  package init(_ condition: CheckedCondition, mostSteps: Int) {
    self.condition = condition
    self.mostSteps = mostSteps
    stepsLeft = ConditionLimits.runSteps
    states = Array(repeating: TraceState(), count: condition.traced.count)
  }

  /// Updates the temporal terms from the current world. Does nothing if the condition has none.
  package mutating func observe(_ world: any World, evidence: LearnerState = LearnerState()) {
    guard !states.isEmpty, !isSettled, stepsLeft > 0 else { return }
    var evaluation = Reading(condition, states, world, evidence, nil, mostSteps: mostSteps)
    for (index, term) in condition.traced.enumerated() where !states[index].isSettled(term.kind) {
      if case .linearizable(let key) = term.kind {
        states[index].follow(key, in: world)
        evaluation.states[index] = states[index]
        continue
      }
      if case .events(let quantifier, let rows) = term.kind {
        evaluation.steps = states[index].follow(rows, until: quantifier, evaluation)
        evaluation.states[index] = states[index]
        guard !evaluation.isCut else {
          giveUp()
          return
        }
        continue
      }
      let isTrue = evaluation.isTrue(term.inner)
      var isOtherFalse = false
      if case .before(let other) = term.kind { isOtherFalse = !evaluation.isTrue(other) }
      guard !evaluation.isCut else {
        giveUp()
        return
      }
      states[index].note(term.kind, isTrue, isOtherFalse, at: world.now)
      evaluation.states[index] = states[index]
    }
    stepsLeft -= evaluation.steps
  }

  /// Makes the condition undefined for the rest of the run. An aborted evaluation leaves a gap in the history
  /// that can't be filled in later.
  private mutating func giveUp() { stepsLeft = 0 }

  /// Returns the condition's current value, or `.none` if it's undefined or has exceeded its step budget.
  package func value(
    in world: any World, evidence: LearnerState = LearnerState(), runs: (any Runs)? = nil
  ) -> Value {
    guard stepsLeft > 0 else { return .none }
    var evaluation = Reading(condition, states, world, evidence, runs, mostSteps: mostSteps)
    let value = evaluation.value(condition.root)
    return evaluation.isCut ? .none : value
  }

  /// Whether the condition is true now. A missing value counts as false.
  package func holds(
    in world: any World, evidence: LearnerState = LearnerState(), runs: (any Runs)? = nil
  ) -> Bool {
    value(in: world, evidence: evidence, runs: runs) == .bool(true)
  }

  /// Whether every temporal term has reached its final value.
  private var isSettled: Bool {
    zip(condition.traced, states).allSatisfy { $1.isSettled($0.kind) }
  }
}

/// What one temporal term remembers about the run. Each kind of term uses only some of the properties.
struct TraceState: Equatable, Sendable {
  /// Whether the value is final: the condition has held (`ever`, `never`, `first`), has failed (`always`), or
  /// the outcome is known (`before`, `at`).
  private var isDecided = false
  /// For `before`, whether the first condition held before the second. For `at`, the value at that time.
  private var isFirst = false
  /// For `first`, when the condition first held. For `held`, when it last became true.
  private var since: Instant?
  /// For `linearizable`, the checker that has seen the operations so far.
  private var watch: OnlineChecker?
  /// For `events`, the incremental search.
  private var search: EventSearch?

  func isSettled(_ kind: Traced.Kind) -> Bool {
    switch kind {
    case .held: false
    case .events(let quantifier, _): search?.isSettled(quantifier) == true
    case .linearizable: if let watch { watch.verdict != .ok } else { false }
    default: isDecided
    }
  }

  /// Passes the new operations on a key to the linearizability checker.
  mutating func follow(_ key: String, in world: any World) {
    var checker = watch ?? OnlineChecker(key: key, of: world)
    checker.follow(OperationList(world))
    watch = checker
  }

  /// Examines the events added since the last call, and returns the evaluation's updated step count.
  mutating func follow(_ rows: Rows, until quantifier: Quantifier, _ evaluation: Reading) -> Int {
    var search = search ?? EventSearch()
    // Drop the second reference, or copy-on-write would duplicate the whole event log.
    self.search = nil
    let steps = search.follow(rows, until: quantifier, evaluation)
    self.search = search
    return steps
  }

  /// Records whether the operand holds at `now`. `isOtherFalse` applies only to `before`, and refers to its
  /// second operand.
  mutating func note(_ kind: Traced.Kind, _ isTrue: Bool, _ isOtherFalse: Bool, at now: Instant) {
    switch kind {
    case .ever, .never: isDecided = isTrue
    case .always: isDecided = !isTrue
    case .first:
      isDecided = isTrue
      since = isTrue ? now : nil
    case .held: since = isTrue ? (since ?? now) : nil
    case .before:
      isDecided = isTrue || !isOtherFalse
      isFirst = isTrue && isOtherFalse
    case .at(let time):
      if now - .zero <= time { isFirst = isTrue } else { isDecided = true }
    case .linearizable, .events: break
    }
  }

  func value(_ kind: Traced.Kind, at now: Instant) -> Value {
    switch kind {
    case .ever: .bool(isDecided)
    case .always, .never: .bool(!isDecided)
    case .first: since.map { .time($0 - .zero) } ?? .none
    case .held(let duration): if let since { .bool(now - since >= duration) } else { .bool(false) }
    case .before: .bool(isFirst)
    case .at(let time): now - .zero >= time ? .bool(isFirst) : .none
    case .events(let quantifier, _): search?.value(of: quantifier) ?? .none
    case .linearizable:
      switch watch?.verdict {
      case .ok: .bool(true)
      case .notOk: .bool(false)
      case .unknown, nil: .none
      }
    }
  }
}

/// A single evaluation of a condition against one state of the world. It fetches each table at most once.
struct Reading {
  let condition: CheckedCondition
  var states: [TraceState]
  let world: any World
  let evidence: LearnerState
  let runs: (any Runs)?
  private var tables: [[[Value]]?]
  /// The stack of rows bound by the enclosing queries, outermost first.
  var rows: [[Value]] = []
  /// The number of terms evaluated so far.
  var steps = 0
  private let mostSteps: Int

  /// Whether the step budget has run out, in which case all results are meaningless.
  var isCut: Bool { steps >= mostSteps }

  init(
    _ condition: CheckedCondition, _ states: [TraceState], _ world: any World, _ learnerState: LearnerState,
    _ runs: (any Runs)?, mostSteps: Int
  ) {
    self.mostSteps = mostSteps
    self.condition = condition
    self.states = states
    self.world = world
    self.evidence = learnerState
    self.runs = runs
    tables = Array(repeating: nil, count: condition.tables.count)
  }

  private mutating func table(_ index: Int) -> [[Value]] {
    if let cachedRows = tables[index] { return cachedRows }
    let name = condition.tables[index]
    let fetchedRows =
      ConditionScope.isAboutLearner(name)
      ? evidence.claims.filter { $0.claim.table == name }.map(\.row)
      : world.rows(of: name, columns: condition.columns[index]) ?? []
    tables[index] = fetchedRows
    return fetchedRows
  }

  mutating func isTrue(_ term: Term) -> Bool { value(term) == .bool(true) }

  private mutating func passes(_ filter: Term?) -> Bool {
    guard let filter else { return true }
    return isTrue(filter)
  }

  mutating func value(_ term: Term) -> Value {
    steps += 1
    if isCut { return .none }
    switch term {
    case .constant(let value): return value
    case .field(let level, let index): return level < rows.count ? entry(index, of: rows[level]) : .none
    case .nodeField(let node, let table, let name, let field):
      let nodeName = value(node)
      let row = self.table(table).first { entry(name, of: $0) == nodeName }
      return row.map { entry(field, of: $0) } ?? .none
    case .linkField(let from, let to, let table, let field):
      let endpoints = [value(from), value(to)]
      let row = self.table(table).first { Array($0.prefix(2)) == endpoints }
      return row.map { entry(field, of: $0) } ?? .none
    case .global(let name): return world.global(name) ?? .none
    case .parameter(let name): return world.parameters.first { $0.name == name }?.value ?? .none
    case .now: return .time(world.now - .zero)
    case .seed: return .int(Int(truncatingIfNeeded: world.setup.seed))
    case .did, .answered, .answer, .goal, .tries, .idle: return learner(term)
    case .list(let items): return .list(items.map { value($0) })
    case .either(let items): return .bool(items.contains { isTrue($0) })
    case .all(let items): return .bool(items.allSatisfy { isTrue($0) })
    case .not(let inner): return negated(value(inner))
    case .isNil(let inner): return .bool(value(inner) == .none)
    case .negative(let inner): return value(inner).negated
    case .magnitude(let inner): return value(inner).magnitude
    case .binary(let op, let a, let b): return value(a).joined(op, with: value(b))
    case .happenedBefore(let a, let b): return value(a).happenedBefore(value(b)).map(Value.bool) ?? .none
    case .concurrent(let a, let b):
      let a = value(a)
      let b = value(b)
      guard let isBefore = a.happenedBefore(b), let isAfter = b.happenedBefore(a) else { return .none }
      return .bool(!isBefore && !isAfter && a != b)
    case .query(let quantifier, let selection): return query(quantifier, selection)
    case .aggregate(let aggregate, let inner, let selection, let zero):
      var values: [Value] = []
      each(selection) { values.append($0.value(inner)) }
      return aggregate.result(of: values, zero: zero)
    case .queryRuns, .aggregateRuns: return overRuns(term)
    case .traced(let index):
      let kind = condition.traced[index].kind
      switch kind {
      case .linearizable(let key): states[index].follow(key, in: world)
      case .events(let quantifier, let rows): steps = states[index].follow(rows, until: quantifier, self)
      default: break
      }
      return states[index].value(kind, at: world.now)
    case .inRun(let run, let inner): return runs?.final(of: run, evaluating: inner) ?? .none
    }
  }

  private func entry(_ index: Int, of row: [Value]) -> Value { index < row.count ? row[index] : .none }

  /// Returns the logical negation. Negating a missing value yields a missing value.
  private func negated(_ value: Value) -> Value {
    if case .bool(let isTrue) = value { return .bool(!isTrue) }
    return .none
  }

  private func learner(_ term: Term) -> Value {
    switch term {
    case .did(let commandName): .bool(evidence.verbs.contains(commandName))
    case .answered(let id): .bool(evidence.answer(id) != nil)
    case .answer(let id): evidence.answer(id) ?? .none
    case .goal(let id): .bool(evidence.goals.contains(id))
    case .tries: .int(evidence.tries)
    case .idle: .time(evidence.idle)
    default: .none
    }
  }

  /// Calls `body` for each row or pair that passes the filter, with those rows pushed on the stack.
  private mutating func each(_ selection: Rows, finished: Bool = false, _ body: (inout Reading) -> Void) {
    let allRows = table(selection.table)
    let depth = rows.count
    defer { rows.removeLast(rows.count - depth) }
    for (i, row) in allRows.enumerated() {
      if isCut { return }
      if finished, let status = selection.status, entry(status, of: row) == .text("pending") { continue }
      rows.append(row)
      if selection.isPair {
        for (j, other) in allRows.enumerated() where i != j && !isCut {
          rows.append(other)
          if passes(selection.filter) { body(&self) }
          rows.removeLast()
        }
      } else if passes(selection.filter) {
        body(&self)
      }
      rows.removeLast()
    }
  }

  private mutating func query(_ quantifier: Quantifier, _ selection: Rows) -> Value {
    if quantifier == .any || quantifier == .no {
      return .bool(hasRow(selection) == (quantifier == .any))
    }
    var count = 0
    each(selection, finished: quantifier == .share) { _ in count += 1 }
    if quantifier == .count { return .int(count) }
    var total = 0
    let unfilteredSelection = Rows(
      table: selection.table, isPair: selection.isPair, level: selection.level, filter: nil,
      status: selection.status)
    each(unfilteredSelection, finished: true) { _ in total += 1 }
    return total == 0 ? .none : .number(Double(count) / Double(total))
  }

  /// Whether any row or pair passes the filter. Stops at the first match.
  private mutating func hasRow(_ selection: Rows) -> Bool {
    let allRows = table(selection.table)
    guard let filter = selection.filter else { return allRows.count > (selection.isPair ? 1 : 0) }
    let depth = rows.count
    defer { rows.removeLast(rows.count - depth) }
    for (i, row) in allRows.enumerated() {
      if isCut { return false }
      rows.append(row)
      if selection.isPair {
        for (j, other) in allRows.enumerated() where i != j && !isCut {
          rows.append(other)
          if isTrue(filter) { return true }
          rows.removeLast()
        }
      } else if isTrue(filter) {
        return true
      }
      rows.removeLast()
    }
    return false
  }

  private func overRuns(_ term: Term) -> Value {
    guard let runs else { return .none }
    let matchingRuns = { (filter: CheckedCondition?) -> [String] in
      guard let filter else { return runs.names }
      return runs.names.filter { runs.final(of: $0, evaluating: filter) == .bool(true) }
    }
    switch term {
    case .queryRuns(let quantifier, let filter):
      let count = matchingRuns(filter).count
      switch quantifier {
      case .any: return .bool(count > 0)
      case .no: return .bool(count == 0)
      case .count: return .int(count)
      case .share: return runs.names.isEmpty ? .none : .number(Double(count) / Double(runs.names.count))
      }
    case .aggregateRuns(let aggregate, let runValue, let filter, let zero):
      let values = matchingRuns(filter).map { runs.final(of: $0, evaluating: runValue) ?? .none }
      return aggregate.result(of: values, zero: zero)
    default: return .none
    }
  }
}

extension [Evaluator] {
  /// Updates every evaluator from the current world.
  package mutating func observe(_ world: any World, evidence: LearnerState = LearnerState()) {
    for index in indices { self[index].observe(world, evidence: evidence) }
  }
}

/// An observer that keeps several conditions up to date over one run.
package struct FollowedConditions: Observer {
  package private(set) var evaluators: [Evaluator]
  package var evidence: LearnerState

  package init(_ conditions: [CheckedCondition], evidence: LearnerState = LearnerState()) {
    evaluators = conditions.map(Evaluator.init)
    self.evidence = evidence
  }

  package mutating func observe(_ world: any World) { evaluators.observe(world, evidence: evidence) }
}
