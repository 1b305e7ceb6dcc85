import Engine

/// Resolves the names in a condition.
extension ConditionChecker {
  /// All meanings that a bare name can have here, except a word of the expected type.
  package func candidates(_ name: String) -> [(meaning: Typed, kind: String)] {
    var out: [(Typed, String)] = []
    let isHere = { (frame: Frame) in frame.names.isEmpty && frame.table.index(of: name) != nil }
    let unnamed = frames.filter(isHere)
    for frame in unnamed.isEmpty ? frames : unnamed {
      guard let index = frame.table.index(of: name) else { continue }
      let field = frame.table.fields[index]
      out.append(
        (Typed(.field(level: frame.level, index: index), field.type), "a field of \(frame.table.name)"))
    }
    if !out.isEmpty { return out }
    if scope.roster.names.contains(name) {
      out.append((Typed(.constant(.text(name)), .node), "a node"))
    }
    if let global = scope.schema.globals.first(where: { $0.name == name }) {
      out.append((Typed(.global(name), global.type), "a run-wide metric"))
    } else if name == "now" {
      out.append((Typed(.now, .time), "the time"))
    } else if name == "seed" {
      out.append((Typed(.seed, .int), "the seed"))
    }
    let parameter = scope.schema.parameters.first { $0.name == name }
    if let parameter, !scope.schema.globals.contains(where: { $0.name == name }) {
      out.append((Typed(.parameter(name), parameter.type), "a setting"))
    }
    if scope.goals.contains(name) { out.append((Typed(.goal(name), .bool), "a goal")) }
    if name == "tries" { out.append((Typed(.tries, .int), "the number of tries")) }
    if name == "idle" { out.append((Typed(.idle, .time), "the idle time")) }
    return out
  }

  /// Returns the meaning of a bare name. It is an error if the name has no meaning, or more than one.
  mutating func bare(
    _ name: String, at place: SourceLocation, expecting expected: ValueType?
  ) throws(Diagnostic) -> Typed {
    if frames.contains(where: { $0.names.contains(name) }) {
      throw error(place, "\"\(name)\" is a row; write \(name). and a field")
    }
    var found = candidates(name)
    if case .symbol(let words) = expected, words.contains(name) {
      found.append((Typed(.constant(.text(name)), .symbol(words)), "a word"))
    }
    if let expected {
      let fitting = found.filter { $0.meaning.type.isComparable(to: expected) }
      if !fitting.isEmpty { found = fitting }
    }
    guard let first = found.first else { throw unknown(name, at: place, expecting: expected) }
    guard found.count == 1 else { throw ambiguous(name, found, at: place) }
    if case .field(let level, let index) = first.meaning.term,
      let frame = frames.first(where: { $0.level == level })
    {
      guard frame.isPair else { return Typed(field(index, of: frame), first.meaning.type) }
      let a = frame.names[0]
      let b = frame.names[1]
      throw error(place, "\"\(name)\" is ambiguous; write \(a).\(name) or \(b).\(name)")
    }
    try noteEvidence(first.meaning.term, name, at: place)
    return first.meaning
  }

  private func ambiguous(
    _ name: String, _ found: [(meaning: Typed, kind: String)], at place: SourceLocation
  ) -> Diagnostic {
    let text = "\"\(name)\" may be \(found.map(\.kind).joined(separator: " or "))"
    let isWord = found.contains { meaning, _ in
      if case .constant = meaning.term { meaning.type != .node } else { false }
    }
    if isWord { return error(place, "\(text); put the word in quotes: \"\(name)\"") }
    if found.allSatisfy({ if case .field = $0.meaning.term { true } else { false } }) {
      return error(place, "\(text); name the row: x in \(frames.last?.table.name ?? "") where x.\(name)")
    }
    return error(place, "\(text); rename one of them")
  }

  private func unknown(_ name: String, at place: SourceLocation, expecting expected: ValueType?) -> Diagnostic
  {
    if case .symbol(let words) = expected { return unknownWord(name, words, at: place) }
    var known = frames.reversed().flatMap { $0.table.fields.map(\.name) } + scope.roster.names
    known += scope.schema.globals.map(\.name) + scope.schema.parameters.map(\.name) + scope.goals
    known += ["now", "seed", "tries", "idle"]
    let near = didYouMean(name, among: known)
    if near.isEmpty, expected == .text {
      return error(place, "unknown name \"\(name)\"; strings need quotes: \"\(name)\"")
    }
    return error(place, "unknown name \"\(name)\"\(near)")
  }

  /// Notes that the condition reads what the learner did, which is an error inside `in_run`.
  mutating func noteEvidence(_ term: Term, _ name: String, at place: SourceLocation) throws(Diagnostic) {
    switch term {
    case .did, .answered, .answer, .goal, .tries, .idle: break
    default: return
    }
    guard !isInRun else {
      throw error(place, "\"\(name)\" is about the learner and can't be used inside in_run")
    }
    readsEvidence = true
  }

  // MARK: fields of rows and nodes

  mutating func member(
    _ base: Expression, _ name: String, _ arguments: [Expression]?, at place: SourceLocation
  ) throws(Diagnostic) -> Typed {
    guard arguments == nil else { throw error(place, "fields don't take arguments; write .\(name)") }
    if case .name(let row, nil) = base.form, let frame = frames.last(where: { $0.names.contains(row) }) {
      let index = try fieldIndex(name, of: frame.table, at: place)
      return Typed(field(index, of: frame, row: row), frame.table.fields[index].type)
    }
    if case .name("link", let ends?) = base.form { return try link(ends, name, base.place, at: place) }
    let value = try check(base, expecting: .node)
    guard value.type == .node else {
      throw error(place, "expected a node or a row before \".\(name)\", found \(value.type.described)")
    }
    guard let nodes = scope.table(named: "nodes"), let key = nodes.index(of: "name") else {
      throw error(place, "this system has no table of nodes")
    }
    if case .constant(.text(let client)) = value.term,
      scope.roster.clients.contains(where: { $0.name == client })
    {
      throw error(base.place, "\(client) is a client; only nodes have fields")
    }
    let index = try fieldIndex(name, of: nodes, at: place)
    let term = Term.nodeField(
      value.term, table: slot("nodes", reading: [key, index]), name: key, field: index)
    return Typed(term, nodes.fields[index].type)
  }

  func fieldIndex(
    _ name: String, of table: TableSchema, at place: SourceLocation
  ) throws(Diagnostic) -> Int {
    if let index = table.index(of: name) { return index }
    let near = didYouMean(name, among: table.fields.map(\.name))
    throw error(place, "\(table.name) has no field \"\(name)\"\(near)")
  }

  /// Returns the term for a field of a query's row. `row` is the name of the row, if it has one.
  mutating func field(_ index: Int, of frame: Frame, row: String? = nil) -> Term {
    _ = slot(frame.table.name, reading: [index])
    return .field(level: frame.level + (row.flatMap(frame.names.firstIndex) ?? 0), index: index)
  }

  /// Notes that the condition reads some columns of a table, and returns the table's index in `tables`.
  mutating func slot(_ table: String, reading read: [Int]) -> Int {
    let index = tables.firstIndex(of: table) ?? tables.count
    if index == tables.count {
      tables.append(table)
      columns.append(.none)
    }
    for column in read { columns[index].insert(column) }
    return index
  }

  // MARK: functions

  mutating func call(_ name: String, _ arguments: [Expression], at place: SourceLocation) throws(Diagnostic)
    -> Typed
  {
    guard ConditionWord.functions.contains(name) else {
      let near = didYouMean(name, among: ConditionWord.calls)
      let known = "functions are \(ConditionWord.functions.joined(separator: ", "))"
      throw error(place, "\"\(name)(...)\" is not known; \(known)\(near)")
    }
    if ["happened_before", "concurrent", "link", "reachable"].contains(name) {
      return try callOfTwo(name, arguments, at: place)
    }
    guard let argument = arguments.first, arguments.count == 1 else {
      throw error(place, "\"\(name)\" takes one argument, found \(arguments.count)")
    }
    if name == "abs" {
      let value = try check(argument)
      guard value.type.isOrdered else {
        throw error(argument.place, "\"abs\" takes a number, found \(value.type.described)")
      }
      return Typed(.magnitude(value.term), value.type)
    }
    if name == "linearizable" { return try linearizable(argument) }
    let out: Typed
    if name == "did" {
      guard case .name(let verb, nil) = argument.form else {
        throw error(argument.place, "\"did\" takes the name of a command, such as crash")
      }
      guard Verbs.noted.contains(verb) else {
        let near = didYouMean(verb, among: Verbs.noted)
        let problem =
          Verbs.all.contains(verb) ? "is a command that lessons don't track" : "is not a command"
        throw error(argument.place, "\"\(verb)\" \(problem)\(near)")
      }
      out = Typed(.did(verb), .bool)
    } else {
      guard case .literal(.text(let id)) = argument.form else {
        throw error(argument.place, "\"\(name)\" takes a question id in quotes")
      }
      guard scope.questions.contains(id) else {
        let near = didYouMean(id, among: scope.questions)
        throw error(argument.place, "this lesson has no question \(quotedForMessage(id))\(near)")
      }
      out = name == "answered" ? Typed(.answered(id), .bool) : Typed(.answer(id), .any)
    }
    try noteEvidence(out.term, name, at: place)
    return out
  }

  /// Checks `linearizable("x")`, whose value is updated with each operation on that key.
  private mutating func linearizable(_ argument: Expression) throws(Diagnostic) -> Typed {
    guard case .literal(.text(let key)) = argument.form else {
      throw error(argument.place, "\"linearizable\" takes a key in quotes, such as \"x\"")
    }
    guard !scope.schema.requests.isEmpty else {
      throw error(argument.place, "\(scope.schema.description.name) has no client operations")
    }
    traced.append(Traced(kind: .linearizable(key: key), inner: .constant(.bool(true))))
    return Typed(.traced(traced.count - 1), .bool)
  }

  // MARK: rows

  mutating func query(_ quantifier: Quantifier, _ over: Over) throws(Diagnostic) -> Typed {
    let type: ValueType = quantifier == .count ? .int : quantifier == .share ? .number : .bool
    if over.table == ConditionScope.runsName {
      let (_, filter) = try overRuns(nil, over)
      return Typed(.queryRuns(quantifier, filter: filter), type)
    }
    let (rows, _) = try bind(over, value: nil)
    if over.table == "events", frames.isEmpty, quantifier != .share, rows.filter?.isOfRowsOnly ?? true {
      traced.append(Traced(kind: .events(quantifier, rows), inner: .constant(.bool(true))))
      return Typed(.traced(traced.count - 1), type)
    }
    return Typed(.query(quantifier, rows), type)
  }

  mutating func aggregate(
    _ aggregate: Aggregate, _ value: Expression, _ over: Over, at place: SourceLocation
  ) throws(Diagnostic) -> Typed {
    let wrong = { (type: ValueType) in
      Diagnostic(
        line: value.place.line, column: value.place.column,
        "\"\(aggregate.rawValue)\" needs numbers, found \(type.described)")
    }
    if over.table == ConditionScope.runsName {
      let (asked, filter) = try overRuns(value, over)
      guard let asked else { throw error(place, "nothing is asked of the runs") }
      guard let type = asked.type.result(of: aggregate) else { throw wrong(asked.type) }
      return Typed(.aggregateRuns(aggregate, asked, filter: filter, zero: asked.type.zero), type)
    }
    let (rows, inner) = try bind(over, value: value)
    guard let inner, let type = inner.type.result(of: aggregate) else { throw wrong(inner?.type ?? .any) }
    return Typed(.aggregate(aggregate, inner.term, rows, zero: inner.type.zero), type)
  }

  private mutating func bind(_ over: Over, value: Expression?) throws(Diagnostic) -> (Rows, Typed?) {
    guard let table = scope.table(named: over.table) else {
      let near = didYouMean(over.table, among: scope.tableNames)
      throw error(over.place, "this system has no table \"\(over.table)\"\(near)")
    }
    for name in over.names where frames.contains(where: { $0.names.contains(name) }) {
      throw error(over.place, "the name \"\(name)\" is taken by an outer row")
    }
    if ConditionScope.isAboutLearner(table.name) {
      guard !isInRun else {
        throw error(over.place, "\"\(table.name)\" is about the learner and can't be used inside in_run")
      }
      readsEvidence = true
    }
    if over.names.count == 2, table.name == "events" { comparesEvents = true }
    let level = frames.last.map { $0.level + ($0.isPair ? 2 : 1) } ?? 0
    frames.append(Frame(names: over.names, table: table, level: level))
    defer { frames.removeLast() }
    try checkCombinations(at: over.place)
    let inner = try value.map { (value) throws(Diagnostic) in try check(value) }
    let filter = try over.filter.map { (filter) throws(Diagnostic) in try condition(filter) }
    let status = table.fields.firstIndex { field in
      if case .symbol(let words) = field.type { return field.name == "status" && words.contains("pending") }
      return false
    }
    let rows = Rows(
      table: slot(table.name, reading: status.map { [$0] } ?? []), isPair: over.names.count == 2,
      level: level, filter: filter, status: status)
    return (rows, inner)
  }

  /// Queries inside each other go through all combinations of their rows, which must not take for ever.
  private func checkCombinations(at place: SourceLocation) throws(Diagnostic) {
    let count = frames.reduce(1.0) { product, frame in
      let nodes = Double(scope.roster.nodes.count)
      let rows =
        switch frame.table.name {
        case "nodes": nodes
        case "links": nodes * nodes
        default: Double(ConditionLimits.usualRows)
        }
      return product * (frame.isPair ? rows * rows : rows)
    }
    guard count > Double(ConditionLimits.combinations) else { return }
    let tables = frames.map { $0.isPair ? "pairs of \($0.table.name)" : $0.table.name }
    throw error(
      place,
      "these nested queries would scan too many combinations of rows "
        + "(\(tables.joined(separator: ", "))); at most three rows of tables such as events fit")
  }

  // MARK: the trace, and other runs

  mutating func trace(_ word: TemporalOperator, _ inner: Expression, at place: SourceLocation)
    throws(Diagnostic) -> Typed
  {
    try follow(word.rawValue, inner, at: place) {
      switch word {
      case .ever: .ever
      case .always: .always
      case .never: .never
      case .first: .first
      }
    }
  }

  /// Checks the inner condition of an operator over earlier events, such as `ever`.
  mutating func inner(of word: String, _ inner: Expression, at place: SourceLocation) throws(Diagnostic)
    -> Term
  {
    guard frames.isEmpty else {
      throw error(place, "\"\(word)\" can't be used inside \"where\"; write \(word)(any(... where ...))")
    }
    let outer = tracing
    tracing = word
    defer { tracing = outer }
    return try condition(inner)
  }

  mutating func follow(
    _ word: String, _ inner: Expression, at place: SourceLocation, kind: () -> Traced.Kind
  ) throws(Diagnostic) -> Typed {
    let term = try self.inner(of: word, inner, at: place)
    traced.append(Traced(kind: kind(), inner: term))
    return Typed(.traced(traced.count - 1), word == "first" ? .time : .bool)
  }

  mutating func inRun(_ run: String, _ inner: Expression, at place: SourceLocation) throws(Diagnostic)
    -> Typed
  {
    if let tracing {
      throw error(place, "\"in_run\" can't be used inside \"\(tracing)\"; reverse the nesting")
    }
    if isColumn { throw error(place, Self.oneRun) }
    guard scope.runs.contains(run) else {
      let near = didYouMean(run, among: scope.runs)
      throw error(place, "no run \"\(run)\" is defined before this line\(near)")
    }
    let checked = try apart(inner, as: nil)
    if !runs.contains(run) { runs.append(run) }
    return Typed(.inRun(run, checked), checked.type)
  }

  private static let oneRun = "a column in the table of runs can't query other runs"

  /// Checks a condition about another run. It cannot read the rows that are bound here.
  private mutating func apart(
    _ inner: Expression, as type: ValueType?
  ) throws(Diagnostic) -> CheckedCondition {
    var checker = ConditionChecker(scope)
    checker.isInRun = true
    asksRuns = true
    let out = try checker.whole(inner, as: type)
    for run in out.runs where !runs.contains(run) { runs.append(run) }
    return out
  }

  private mutating func overRuns(
    _ value: Expression?, _ over: Over
  ) throws(Diagnostic) -> (asked: CheckedCondition?, filter: CheckedCondition?) {
    if isColumn { throw error(over.place, Self.oneRun) }
    guard over.names.isEmpty else { throw error(over.place, "runs cannot be named; write only \"runs\"") }
    if let tracing { throw error(over.place, "\"runs\" can't be used inside \"\(tracing)\"") }
    asksRuns = true
    let asked = try value.map { (value) throws(Diagnostic) in try apart(value, as: nil) }
    let filter = try over.filter.map { (filter) throws(Diagnostic) in try apart(filter, as: .bool) }
    return (asked, filter)
  }
}
