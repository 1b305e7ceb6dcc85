import Engine

/// Type-checks the two-argument functions: `happened_before`, `concurrent`, `link` and `reachable`.
extension ConditionChecker {
  mutating func binaryCall(
    _ name: String, _ arguments: [Expression], at location: SourceLocation
  ) throws(Diagnostic) -> TypedTerm {
    guard arguments.count == 2 else {
      throw error(location, "\"\(name)\" takes two arguments, found \(arguments.count)")
    }
    switch name {
    case "link": throw error(location, "\"link\" must be followed by a field: link(n1, n2).rtt")
    case "reachable":
      let a = try node(arguments[0], of: name)
      let b = try node(arguments[1], of: name)
      let isCut = try linkField(a, b, "cut", at: location)
      return TypedTerm(
        .and([try isUpTerm(a, at: location), try isUpTerm(b, at: location), .not(isCut.term)]), .bool)
    default:
      let a = try vectorTimestamp(arguments[0], of: name)
      let b = try vectorTimestamp(arguments[1], of: name)
      return TypedTerm(name == "concurrent" ? .concurrent(a, b) : .happenedBefore(a, b), .bool)
    }
  }

  /// Checks `link(a, b).field`. `start` is the location of `link`, and `location` is that of the field.
  mutating func link(
    _ endpoints: [Expression], _ field: String, _ start: SourceLocation, at location: SourceLocation
  ) throws(Diagnostic) -> TypedTerm {
    guard endpoints.count == 2 else {
      throw error(start, "\"link\" takes two nodes, found \(endpoints.count): link(n1, n2).\(field)")
    }
    return try linkField(
      try node(endpoints[0], of: "link"), try node(endpoints[1], of: "link"), field, at: location)
  }

  private mutating func linkField(
    _ a: Term, _ b: Term, _ field: String, at location: SourceLocation
  ) throws(Diagnostic) -> TypedTerm {
    guard let links = scope.table(named: "links") else { throw error(location, "this system has no links") }
    let index = try fieldIndex(field, of: links, at: location)
    // The first two columns are the link's endpoints.
    let table = registerTable("links", reading: [0, 1, index])
    return TypedTerm(.linkField(a, b, table: table, field: index), links.fields[index].type)
  }

  private mutating func isUpTerm(_ node: Term, at location: SourceLocation) throws(Diagnostic) -> Term {
    guard let nodes = scope.table(named: "nodes"), let nameColumn = nodes.index(of: "name") else {
      throw error(location, "this system has no table of nodes")
    }
    let upColumn = try fieldIndex("up", of: nodes, at: location)
    return .nodeField(
      node, table: registerTable("nodes", reading: [nameColumn, upColumn]), name: nameColumn, field: upColumn)
  }

  /// Checks that an argument of `function` is a node.
  private mutating func node(_ argument: Expression, of function: String) throws(Diagnostic) -> Term {
    let value = try check(argument, expecting: .node)
    guard value.type == .node else {
      throw error(argument.location, "\"\(function)\" takes two nodes, found \(value.type.diagnosticName)")
    }
    if case .constant(.text(let client)) = value.term,
      scope.roster.clients.contains(where: { $0.name == client })
    {
      throw error(argument.location, "\(client) is a client; the table of links is about nodes")
    }
    return value.term
  }

  /// Resolves an argument to a vector timestamp. A row variable stands for its `vector` field.
  private mutating func vectorTimestamp(_ argument: Expression, of function: String) throws(Diagnostic)
    -> Term
  {
    if case .name(let row, nil) = argument.form,
      let frame = frames.last(where: { $0.variables.contains(row) })
    {
      guard let index = frame.table.index(of: "vector"), frame.table.fields[index].type == .clock else {
        throw error(
          argument.location,
          "\"\(function)\" compares vector timestamps, and a row of \(frame.table.name) has none")
      }
      return field(index, of: frame, row: row)
    }
    let value = try check(argument, expecting: .clock)
    guard value.type == .clock else {
      throw error(
        argument.location,
        "\"\(function)\" takes two events or two timestamps; found \(value.type.diagnosticName)")
    }
    return value.term
  }
}

extension Term {
  /// Whether the term depends only on constants and bound rows, so that its value for a given row never
  /// changes.
  var dependsOnlyOnRows: Bool {
    switch self {
    case .constant, .field, .seed: true
    case .list(let items), .or(let items), .and(let items): items.allSatisfy(\.dependsOnlyOnRows)
    case .not(let inner), .negative(let inner), .magnitude(let inner), .isNil(let inner):
      inner.dependsOnlyOnRows
    case .binary(_, let a, let b), .happenedBefore(let a, let b), .concurrent(let a, let b):
      a.dependsOnlyOnRows && b.dependsOnlyOnRows
    default: false
    }
  }
}

extension Value {
  /// Whether this vector timestamp happened before `other`, or nil unless both are vector clocks of the same
  /// length.
  ///
  /// Source: Fidge 1988, Mattern 1989.
  func happenedBefore(_ other: Value) -> Bool? {
    guard case .clock(let a) = self, case .clock(let b) = other, a.count == b.count else { return nil }
    return a != b && zip(a, b).allSatisfy { $0 <= $1 }
  }
}

/// An incremental query over a run's events that examines each event, or each pair of events, only once.
///
/// A query over pairs stops after `ConditionLimits.maxPairedEvents` events. If it's still undecided by then,
/// it has no value.
struct EventSearch: Equatable, Sendable {
  private var log = EventLog()
  private var examinedCount = 0
  private var matchCount = 0

  /// Whether further events can't change the result. One match decides `any` and `no`.
  func isSettled(_ quantifier: Quantifier) -> Bool { quantifier != .count && matchCount > 0 }

  /// Examines the events added since the last call, and returns the evaluation's updated step count.
  mutating func update(over rows: RowSelection, for quantifier: Quantifier, _ evaluation: Evaluation) -> Int {
    guard !isSettled(quantifier) else { return evaluation.stepCount }
    log.update(from: evaluation.world)
    var evaluation = evaluation
    while examinedCount < log.rows.count, !isSettled(quantifier), !evaluation.isOverBudget,
      !rows.isPair || examinedCount <= ConditionLimits.maxPairedEvents
    {
      let row = log.rows[examinedCount]
      if rows.isPair {
        for other in log.rows[..<examinedCount] {
          if evaluation.passes(rows.filter, [other, row]) { matchCount += 1 }
          if evaluation.passes(rows.filter, [row, other]) { matchCount += 1 }
          if isSettled(quantifier) || evaluation.isOverBudget { break }
        }
      } else if evaluation.passes(rows.filter, [row]) {
        matchCount += 1
      }
      examinedCount += 1
    }
    return evaluation.stepCount
  }

  func value(of quantifier: Quantifier) -> Value {
    if isSettled(quantifier) { return .bool(quantifier == .any) }
    guard examinedCount == log.rows.count else { return .none }
    switch quantifier {
    case .any: return .bool(matchCount > 0)
    case .no: return .bool(matchCount == 0)
    case .count: return .int(matchCount)
    }
  }
}

extension Evaluation {
  fileprivate mutating func passes(_ filter: Term?, _ boundRows: [[Value]]) -> Bool {
    guard let filter else { return true }
    rows = boundRows
    return isTrue(filter)
  }
}
