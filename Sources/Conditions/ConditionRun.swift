import Checkers
import Engine
import Sessions

/// The other runs of a lesson, which `in_run` and the table `runs` read.
package protocol Runs {
  /// The names of the bookmarked runs, oldest first.
  var names: [String] { get }
  /// Returns the value of a condition at the end of a run, observed from its start; nil without such a run.
  func final(of run: String, evaluating condition: CheckedCondition) -> Value?
}

/// Evaluates one condition during one run, and keeps what it needs of earlier events. A copy is a snapshot.
///
/// Call `observe` at the start of the run and after every event and command. Then `value` is always right.
package struct Evaluator: Equatable, Sendable {
  package let condition: CheckedCondition
  private var states: [TraceState]
  /// The steps that are left for this run. Once there are none, the condition has no value.
  private var stepsLeft: Int
  /// The steps that one evaluation may take.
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

  /// Updates the state with the current world. Returns at once if the condition has no traced parts.
  package mutating func observe(_ world: any World, evidence: LearnerState = LearnerState()) {
    guard !states.isEmpty, !isSettled, stepsLeft > 0 else { return }
    var reading = Reading(condition, states, world, evidence, nil, mostSteps: mostSteps)
    for (index, part) in condition.traced.enumerated() where !states[index].isSettled(part.kind) {
      if case .linearizable(let key) = part.kind {
        states[index].follow(key, in: world)
        reading.states[index] = states[index]
        continue
      }
      if case .events(let quantifier, let rows) = part.kind {
        reading.steps = states[index].follow(rows, until: quantifier, reading)
        reading.states[index] = states[index]
        if reading.isCut { return giveUp() }
        continue
      }
      let isTrue = reading.isTrue(part.inner)
      var isEarlier = false
      if case .before(let other) = part.kind { isEarlier = !reading.isTrue(other) }
      if reading.isCut { return giveUp() }
      states[index].note(part.kind, isTrue, isEarlier, at: world.now)
      reading.states[index] = states[index]
    }
    stepsLeft -= reading.steps
  }
  /// What was cut off says nothing about a moment, and the moment cannot be looked at later.
  private mutating func giveUp() { stepsLeft = 0 }

  /// The current value of the condition.
  package func value(
    in world: any World, evidence: LearnerState = LearnerState(), runs: (any Runs)? = nil
  ) -> Value {
    guard stepsLeft > 0 else { return .none }
    var reading = Reading(condition, states, world, evidence, runs, mostSteps: mostSteps)
    let value = reading.value(condition.root)
    return reading.isCut ? .none : value
  }

  /// Whether the condition is true now. A missing value counts as false.
  package func holds(
    in world: any World, evidence: LearnerState = LearnerState(), runs: (any Runs)? = nil
  ) -> Bool {
    value(in: world, evidence: evidence, runs: runs) == .bool(true)
  }

  /// Whether no later event can change the state.
  private var isSettled: Bool {
    zip(condition.traced, states).allSatisfy { $1.isSettled($0.kind) }
  }
}

/// The state of one traced part. Each kind of part uses only some of the properties.
struct TraceState: Equatable, Sendable {
  /// Whether the condition has held (`ever`, `never`, `first`) or failed (`always`), or the value is final.
  private var isDecided = false
  /// `before`: the first condition held before the second one did. `at`: the value at that time.
  private var isFirst = false
  /// `first`: the time at which the condition first held. `held`: the time since which it has held.
  private var since: Instant?
  /// `linearizable`: the state of the checker after the operations so far.
  private var watch: OnlineChecker?
  /// `events`: the progress of the search.
  private var search: EventSearch?

  func isSettled(_ kind: Traced.Kind) -> Bool {
    switch kind {
    case .held: false
    case .events(let quantifier, _): search.map { $0.isSettled(quantifier) } ?? false
    case .linearizable: watch.map { $0.verdict != .ok } ?? false
    default: isDecided
    }
  }

  /// Passes the new operations on a key to the linearizability checker.
  mutating func follow(_ key: String, in world: any World) {
    var watch = watch ?? OnlineChecker(key: key, of: world)
    watch.follow(OperationList(world))
    self.watch = watch
  }

  /// Examines the events that are new since the last call. Returns the steps of the reading after it.
  mutating func follow(_ rows: Rows, until quantifier: Quantifier, _ reading: Reading) -> Int {
    var search = search ?? EventSearch()
    self.search = nil  // a second reference would cause a copy of all events
    let steps = search.follow(rows, until: quantifier, reading)
    self.search = search
    return steps
  }

  mutating func note(_ kind: Traced.Kind, _ isTrue: Bool, _ isEarlier: Bool, at now: Instant) {
    switch kind {
    case .ever, .never: isDecided = isTrue
    case .always: isDecided = !isTrue
    case .first:
      isDecided = isTrue
      since = isTrue ? now : nil
    case .held: since = isTrue ? since ?? now : nil
    case .before:
      isDecided = isTrue || !isEarlier
      isFirst = isTrue && isEarlier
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
    case .held(let span): .bool(since.map { now - $0 >= span } ?? false)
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

/// One evaluation of a condition in one world. It reads each table at most once.
struct Reading {
  let condition: CheckedCondition
  var states: [TraceState]
  let world: any World
  let evidence: LearnerState
  let runs: (any Runs)?
  private var tables: [[[Value]]?]
  /// The current rows of the enclosing queries, outermost first.
  var rows: [[Value]] = []
  /// The number of terms that were evaluated so far.
  var steps = 0
  private let mostSteps: Int
  /// Whether the evaluation has ended before it was complete. Then no value of it means anything.
  var isCut: Bool { steps >= mostSteps }

  init(
    _ condition: CheckedCondition, _ states: [TraceState], _ world: any World, _ evidence: LearnerState,
    _ runs: (any Runs)?, mostSteps: Int
  ) {
    self.mostSteps = mostSteps
    self.condition = condition
    self.states = states
    self.world = world
    self.evidence = evidence
    self.runs = runs
    tables = Array(repeating: nil, count: condition.tables.count)
  }

  private mutating func table(_ index: Int) -> [[Value]] {
    if let known = tables[index] { return known }
    let name = condition.tables[index]
    let found =
      ConditionScope.isAboutLearner(name)
      ? evidence.claims.filter { $0.claim.table == name }.map(\.row)
      : world.rows(of: name, columns: condition.columns[index]) ?? []
    tables[index] = found
    return found
  }

  mutating func isTrue(_ term: Term) -> Bool { value(term) == .bool(true) }

  mutating func value(_ term: Term) -> Value {
    steps += 1
    if isCut { return .none }
    switch term {
    case .constant(let value): return value
    case .field(let level, let index): return level < rows.count ? entry(index, of: rows[level]) : .none
    case .nodeField(let node, let table, let name, let field):
      let wanted = value(node)
      let row = self.table(table).first { entry(name, of: $0) == wanted }
      return row.map { entry(field, of: $0) } ?? .none
    case .linkField(let from, let to, let table, let field):
      let ends = [value(from), value(to)]
      return self.table(table).first { Array($0.prefix(2)) == ends }.map { entry(field, of: $0) } ?? .none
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
    case .binary(let symbol, let a, let b): return value(a).joined(symbol, with: value(b))
    case .happenedBefore(let a, let b): return value(a).happenedBefore(value(b)).map(Value.bool) ?? .none
    case .concurrent(let a, let b):
      let a = value(a)
      let b = value(b)
      guard let isBefore = a.happenedBefore(b), let isAfter = b.happenedBefore(a) else { return .none }
      return .bool(!isBefore && !isAfter && a != b)
    case .query(let quantifier, let over): return query(quantifier, over)
    case .aggregate(let aggregate, let inner, let over, let zero):
      var values: [Value] = []
      each(over) { values.append($0.value(inner)) }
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

  /// Returns the logical negation. The negation of a missing value is missing too, so it does not hold.
  private func negated(_ value: Value) -> Value {
    if case .bool(let isTrue) = value { return .bool(!isTrue) }
    return .none
  }

  private func learner(_ term: Term) -> Value {
    switch term {
    case .did(let verb): .bool(evidence.verbs.contains(verb))
    case .answered(let id): .bool(evidence.answer(id) != nil)
    case .answer(let id): evidence.answer(id) ?? .none
    case .goal(let id): .bool(evidence.goals.contains(id))
    case .tries: .int(evidence.tries)
    case .idle: .time(evidence.idle)
    default: .none
    }
  }

  /// Calls the body for each row or pair that passes the filter. The body finds the rows on the stack.
  private mutating func each(_ over: Rows, finished: Bool = false, _ body: (inout Reading) -> Void) {
    let all = table(over.table)
    let depth = rows.count
    defer { rows.removeLast(rows.count - depth) }
    for (i, row) in all.enumerated() {
      if isCut { return }
      if finished, let status = over.status, entry(status, of: row) == .text("pending") { continue }
      rows.append(row)
      if over.isPair {
        for (j, other) in all.enumerated() where i != j && !isCut {
          rows.append(other)
          if over.filter.map({ isTrue($0) }) ?? true { body(&self) }
          rows.removeLast()
        }
      } else if over.filter.map({ isTrue($0) }) ?? true {
        body(&self)
      }
      rows.removeLast()
    }
  }

  private mutating func query(_ quantifier: Quantifier, _ over: Rows) -> Value {
    if quantifier == .any || quantifier == .no {
      return .bool(hasRow(over) == (quantifier == .any))
    }
    var count = 0
    each(over, finished: quantifier == .share) { _ in count += 1 }
    if quantifier == .count { return .int(count) }
    var whole = 0
    let unfiltered = Rows(
      table: over.table, isPair: over.isPair, level: over.level, filter: nil, status: over.status)
    each(unfiltered, finished: true) { _ in whole += 1 }
    return whole == 0 ? .none : .number(Double(count) / Double(whole))
  }

  /// Whether at least one row or pair passes the filter. The search stops at the first match.
  private mutating func hasRow(_ over: Rows) -> Bool {
    let all = table(over.table)
    guard let filter = over.filter else { return all.count > (over.isPair ? 1 : 0) }
    let depth = rows.count
    defer { rows.removeLast(rows.count - depth) }
    for (i, row) in all.enumerated() {
      if isCut { return false }
      rows.append(row)
      if over.isPair {
        for (j, other) in all.enumerated() where i != j && !isCut {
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
    let matching = { (filter: CheckedCondition?) -> [String] in
      runs.names.filter { run in
        filter.map { runs.final(of: run, evaluating: $0) == .bool(true) } ?? true
      }
    }
    switch term {
    case .queryRuns(let quantifier, let filter):
      let count = matching(filter).count
      switch quantifier {
      case .any: return .bool(count > 0)
      case .no: return .bool(count == 0)
      case .count: return .int(count)
      case .share: return runs.names.isEmpty ? .none : .number(Double(count) / Double(runs.names.count))
      }
    case .aggregateRuns(let aggregate, let asked, let filter, let zero):
      let values = matching(filter).map { runs.final(of: $0, evaluating: asked) ?? .none }
      return aggregate.result(of: values, zero: zero)
    default: return .none
    }
  }
}

extension [Evaluator] {
  /// Updates the state of each evaluator with the current world.
  package mutating func observe(_ world: any World, evidence: LearnerState = LearnerState()) {
    for index in indices { self[index].observe(world, evidence: evidence) }
  }
}

/// Evaluates several conditions during the same run.
package struct FollowedConditions: Observer {
  package private(set) var evaluators: [Evaluator]
  package var evidence: LearnerState
  package init(_ conditions: [CheckedCondition], evidence: LearnerState = LearnerState()) {
    evaluators = conditions.map(Evaluator.init)
    self.evidence = evidence
  }
  package mutating func observe(_ world: any World) { evaluators.observe(world, evidence: evidence) }
}
