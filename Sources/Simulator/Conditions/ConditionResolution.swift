import Engine

/// Resolves names, fields, function calls and queries.
extension ConditionChecker {
  /// Returns everything that a bare name could refer to here. Fields of enclosing queries shadow all other
  /// names. Symbols such as `primary` aren't included, because they depend on the expected type.
  ///
  /// - Returns: Each meaning, with a description for error messages such as "a node".
  package func candidates(_ name: String) -> [(meaning: TypedTerm, kind: String)] {
    var meanings: [(TypedTerm, String)] = []
    // A query without a row variable takes precedence, since its fields can only be written as bare names.
    let anonymousFrames = frames.filter { $0.variables.isEmpty && $0.table.index(of: name) != nil }
    for frame in anonymousFrames.isEmpty ? frames : anonymousFrames {
      guard let index = frame.table.index(of: name) else { continue }
      let field = frame.table.fields[index]
      meanings.append(
        (TypedTerm(.field(level: frame.level, index: index), field.type), "a field of \(frame.table.name)"))
    }
    if !meanings.isEmpty { return meanings }
    if scope.roster.names.contains(name) {
      meanings.append((TypedTerm(.constant(.text(name)), .node), "a node"))
    }
    if let global = scope.schema.globals.first(where: { $0.name == name }) {
      meanings.append((TypedTerm(.global(name), global.type), "a run-wide metric"))
    } else if name == "now" {
      meanings.append((TypedTerm(.now, .time), "the time"))
    } else if name == "seed" {
      meanings.append((TypedTerm(.seed, .int), "the seed"))
    }
    let parameter = scope.schema.parameters.first { $0.name == name }
    if let parameter, !scope.schema.globals.contains(where: { $0.name == name }) {
      meanings.append((TypedTerm(.parameter(name), parameter.type), "a setting"))
    }
    if scope.goals.contains(name) { meanings.append((TypedTerm(.goal(name), .bool), "a goal")) }
    if name == "tries" { meanings.append((TypedTerm(.tries, .int), "the number of tries")) }
    if name == "idle" { meanings.append((TypedTerm(.idle, .time), "the idle time")) }
    return meanings
  }

  /// Resolves a bare name. Throws if the name is unknown or ambiguous.
  mutating func resolveName(
    _ name: String, at location: SourceLocation, expecting expected: ValueType?
  ) throws(Diagnostic) -> TypedTerm {
    if frames.contains(where: { $0.variables.contains(name) }) {
      throw error(location, "\"\(name)\" is a row; write \(name). and a field")
    }
    var meanings = candidates(name)
    if case .symbol(let symbols) = expected, symbols.contains(name) {
      meanings.append((TypedTerm(.constant(.text(name)), .symbol(symbols)), "a word"))
    }
    if let expected {
      let compatibleMeanings = meanings.filter { $0.meaning.type.isComparable(to: expected) }
      if !compatibleMeanings.isEmpty { meanings = compatibleMeanings }
    }
    guard let first = meanings.first else {
      var names = knownNames
      if case .symbol(let symbols) = expected { names = symbols + names }
      guard let known = names.spelling(of: name), known != name else {
        throw unknownNameError(name, at: location, expecting: expected)
      }
      return try resolveName(known, at: location, expecting: expected)
    }
    guard meanings.count == 1 else { throw ambiguousNameError(name, meanings, at: location) }
    if case .field(let level, let index) = first.meaning.term,
      let frame = frames.first(where: { $0.level == level })
    {
      guard frame.isPair else { return TypedTerm(field(index, of: frame), first.meaning.type) }
      let a = frame.variables[0]
      let b = frame.variables[1]
      throw error(location, "\"\(name)\" is ambiguous; write \(a).\(name) or \(b).\(name)")
    }
    try recordLearnerAccess(first.meaning.term, name, at: location)
    if case .global = first.meaning.term { metrics[name] = min(metrics[name] ?? location, location) }
    return first.meaning
  }

  private func ambiguousNameError(
    _ name: String, _ meanings: [(meaning: TypedTerm, kind: String)], at location: SourceLocation
  ) -> Diagnostic {
    let problem = "\"\(name)\" may be \(alternatives(meanings.map(\.kind)))"
    let includesSymbol = meanings.contains { meaning, _ in
      if case .constant = meaning.term { meaning.type != .node } else { false }
    }
    if includesSymbol { return error(location, "\(problem); put the word in quotes: \"\(name)\"") }
    if meanings.allSatisfy({ if case .field = $0.meaning.term { true } else { false } }) {
      return error(
        location, "\(problem); name the row: x in \(frames.last?.table.name ?? "") where x.\(name)")
    }
    return error(location, "\(problem); rename one of them")
  }

  private var knownNames: [String] {
    var names = frames.reversed().flatMap { $0.table.fields.map(\.name) } + scope.roster.names
    names += scope.schema.globals.map(\.name) + scope.schema.parameters.map(\.name) + scope.goals
    return names + ["now", "seed", "tries", "idle"]
  }

  private func unknownNameError(_ name: String, at location: SourceLocation, expecting expected: ValueType?)
    -> Diagnostic
  {
    if case .symbol(let symbols) = expected { return unknownSymbolError(name, symbols, at: location) }
    let suggestion = didYouMean(name, among: knownNames)
    let advice = suggestion.isEmpty && expected == .text ? "; strings need quotes: \"\(name)\"" : suggestion
    return error(location, "unknown name \"\(name)\"\(advice)").caused(by: .unknownSettingOrName)
  }

  /// Sets `readsLearnerState` if `term` reads the learner's state. Throws if the term is evaluated in another
  /// run, where that state isn't available.
  mutating func recordLearnerAccess(_ term: Term, _ name: String, at location: SourceLocation)
    throws(Diagnostic)
  {
    switch term {
    case .did, .goal, .tries, .idle: break
    default: return
    }
    guard !isInOtherRun else {
      throw error(location, "\"\(name)\" is about the learner and can't be used inside in_run")
    }
    readsLearnerState = true
  }

  // MARK: Fields of rows and nodes

  /// Resolves `base.name`, where `base` is a row variable, a node or `link(a, b)`.
  mutating func member(
    _ base: Expression, _ name: String, _ arguments: [Expression]?, at location: SourceLocation
  ) throws(Diagnostic) -> TypedTerm {
    guard arguments == nil else { throw error(location, "fields don't take arguments; write .\(name)") }
    if case .name(let row, nil) = base.form, let frame = frames.last(where: { $0.variables.contains(row) }) {
      let index = try fieldIndex(name, of: frame.table, at: location)
      return TypedTerm(field(index, of: frame, row: row), frame.table.fields[index].type)
    }
    if case .name("link", let endpoints?) = base.form {
      return try link(endpoints, name, base.location, at: location)
    }
    let value = try check(base, expecting: .node)
    guard value.type == .node else {
      throw error(
        location, "expected a node or a row before \".\(name)\", found \(value.type.diagnosticName)")
    }
    guard let nodes = scope.table(named: "nodes"), let nameColumn = nodes.index(of: "name") else {
      throw error(location, "this system has no table of nodes")
    }
    if case .constant(.text(let client)) = value.term,
      scope.roster.clients.contains(where: { $0.name == client })
    {
      throw error(base.location, "\(client) is a client; only nodes have fields")
    }
    let index = try fieldIndex(name, of: nodes, at: location)
    let term = Term.nodeField(
      value.term, table: registerTable("nodes", reading: [nameColumn, index]), name: nameColumn, field: index)
    return TypedTerm(term, nodes.fields[index].type)
  }

  func fieldIndex(
    _ name: String, of table: TableSchema, at location: SourceLocation
  ) throws(Diagnostic) -> Int {
    if let index = table.index(of: name) ?? table.index(of: name.lowercased()) { return index }
    let suggestion = didYouMean(name, among: table.fields.map(\.name))
    throw error(location, "\(table.name) has no field \"\(name)\"\(suggestion)")
  }

  /// Returns the term for a field of a query's current row. `row` is the row variable, if one was written.
  mutating func field(_ index: Int, of frame: Frame, row: String? = nil) -> Term {
    _ = registerTable(frame.table.name, reading: [index])
    return .field(level: frame.level + (row.flatMap(frame.variables.firstIndex) ?? 0), index: index)
  }

  /// Records that the condition reads the given columns, and returns the table's index in `tables`.
  mutating func registerTable(_ table: String, reading columnIndices: [Int]) -> Int {
    let index = tables.firstIndex(of: table) ?? tables.count
    if index == tables.count {
      tables.append(table)
      columns.append(.none)
    }
    for column in columnIndices { columns[index].insert(column) }
    return index
  }

  // MARK: Functions

  mutating func call(_ name: String, _ arguments: [Expression], at location: SourceLocation)
    throws(Diagnostic)
    -> TypedTerm
  {
    guard ConditionKeyword.functionNames.contains(name) else {
      let suggestion = didYouMean(name, among: ConditionKeyword.callNames)
      let functionList = "functions are \(ConditionKeyword.functionNames.joined(separator: ", "))"
      throw error(location, "\"\(name)(...)\" is not known; \(functionList)\(suggestion)")
    }
    if ["happened_before", "concurrent", "link", "reachable"].contains(name) {
      return try binaryCall(name, arguments, at: location)
    }
    guard let argument = arguments.first, arguments.count == 1 else {
      throw error(location, "\"\(name)\" takes one argument, found \(arguments.count)")
    }
    if name == "abs" {
      let value = try check(argument)
      guard value.type.isOrdered else {
        throw error(argument.location, "\"abs\" takes a number, found \(value.type.diagnosticName)")
      }
      return TypedTerm(.magnitude(value.term), value.type)
    }
    if name == "linearizable" { return try linearizable(argument) }
    guard case .name(let written, nil) = argument.form else {
      throw error(argument.location, "\"did\" takes the name of a command, such as crash")
    }
    let commandName = CommandNames.all.spelling(of: written) ?? written
    guard CommandNames.tracked.contains(commandName) else {
      let suggestion = didYouMean(commandName, among: CommandNames.tracked)
      let problem =
        CommandNames.all.contains(commandName)
        ? "is a command that lessons don't track" : "is not a command"
      throw error(argument.location, "\"\(commandName)\" \(problem)\(suggestion)")
    }
    let result = TypedTerm(.did(commandName), .bool)
    try recordLearnerAccess(result.term, name, at: location)
    return result
  }

  /// Checks `linearizable("x")`, whose value is updated with each operation on that key.
  private mutating func linearizable(_ argument: Expression) throws(Diagnostic) -> TypedTerm {
    guard case .literal(.text(let key)) = argument.form else {
      throw error(argument.location, "\"linearizable\" takes a key in quotes, such as \"x\"")
    }
    guard !scope.schema.requests.isEmpty else {
      throw error(argument.location, "\(scope.schema.description.name) has no client operations")
    }
    temporalTerms.append(TemporalTerm(kind: .linearizable(key: key), inner: .constant(.bool(true))))
    return TypedTerm(.temporal(temporalTerms.count - 1), .bool)
  }

  // MARK: Queries

  mutating func query(_ quantifier: Quantifier, _ source: QuerySource) throws(Diagnostic) -> TypedTerm {
    let type: ValueType =
      switch quantifier {
      case .count: .int
      case .any, .no: .bool
      }
    let (rows, _) = try bind(source, value: nil)
    // The events table is append-only, so a filter that depends only on its rows can be evaluated
    // incrementally.
    if source.table == "events", frames.isEmpty, rows.filter?.dependsOnlyOnRows ?? true {
      temporalTerms.append(TemporalTerm(kind: .events(quantifier, rows), inner: .constant(.bool(true))))
      return TypedTerm(.temporal(temporalTerms.count - 1), type)
    }
    return TypedTerm(.query(quantifier, rows), type)
  }

  mutating func aggregate(
    _ aggregate: Aggregate, _ value: Expression, _ source: QuerySource
  ) throws(Diagnostic) -> TypedTerm {
    let (rows, inner) = try bind(source, value: value)
    guard let inner, let type = inner.type.resultType(of: aggregate) else {
      let found = (inner?.type ?? .any).diagnosticName
      throw error(value.location, "\"\(aggregate.rawValue)\" needs numbers, found \(found)")
    }
    return TypedTerm(.aggregate(aggregate, inner.term, rows, zero: inner.type.zero), type)
  }

  /// Checks a query's filter and aggregated value, if any, with the query's rows in scope.
  private mutating func bind(_ source: QuerySource, value: Expression?) throws(Diagnostic) -> (
    RowSelection, TypedTerm?
  ) {
    guard let table = scope.table(named: source.table) else {
      let suggestion = didYouMean(source.table, among: scope.tableNames)
      throw error(source.location, "this system has no table \"\(source.table)\"\(suggestion)")
    }
    for name in source.variables where frames.contains(where: { $0.variables.contains(name) }) {
      throw error(source.location, "the name \"\(name)\" is taken by an outer row")
    }
    if ConditionScope.isClaimTable(table.name) {
      guard !isInOtherRun else {
        throw error(source.location, "\"\(table.name)\" is about the learner and can't be used inside in_run")
      }
      readsLearnerState = true
    }
    let level = frames.last.map { $0.level + ($0.isPair ? 2 : 1) } ?? 0
    frames.append(Frame(variables: source.variables, table: table, level: level))
    defer { frames.removeLast() }
    try checkCombinations(at: source.location)
    let inner = try value.map { (value) throws(Diagnostic) in try check(value) }
    let filter = try source.filter.map { (filter) throws(Diagnostic) in try condition(filter) }
    let rows = RowSelection(
      table: registerTable(table.name, reading: []),
      isPair: source.variables.count == 2,
      level: level, filter: filter)
    return (rows, inner)
  }

  /// Rejects nested queries that would scan too many combinations of rows.
  private func checkCombinations(at location: SourceLocation) throws(Diagnostic) {
    let count = frames.reduce(1.0) { product, frame in
      let nodeCount = Double(scope.roster.nodes.count)
      let rowCount =
        switch frame.table.name {
        case "nodes": nodeCount
        case "links": nodeCount * nodeCount
        default: Double(ConditionLimits.assumedRowCount)
        }
      return product * (frame.isPair ? rowCount * rowCount : rowCount)
    }
    guard count > Double(ConditionLimits.maxCombinations) else { return }
    let tables = frames.map { $0.isPair ? "pairs of \($0.table.name)" : $0.table.name }
    throw error(
      location,
      "these nested queries would scan too many combinations of rows "
        + "(\(tables.joined(separator: ", "))); at most three rows of tables such as events fit")
  }

  // MARK: Temporal operators and other runs

  mutating func temporal(_ op: TemporalOperator, _ inner: Expression, at location: SourceLocation)
    throws(Diagnostic) -> TypedTerm
  {
    try addTemporalTerm(op.rawValue, inner, at: location) {
      switch op {
      case .ever: .ever
      case .always: .always
      case .never: .never
      case .first: .first
      }
    }
  }

  /// Checks the operand of a temporal operator such as `ever`.
  mutating func temporalOperand(of keyword: String, _ inner: Expression, at location: SourceLocation)
    throws(Diagnostic)
    -> Term
  {
    guard frames.isEmpty else {
      throw error(
        location, "\"\(keyword)\" can't be used inside \"where\"; write \(keyword)(any(... where ...))")
    }
    let outer = enclosingTemporalOperator
    enclosingTemporalOperator = keyword
    defer { enclosingTemporalOperator = outer }
    return try condition(inner)
  }

  /// Checks the operand, appends a temporal term for it, and returns a reference to that term.
  mutating func addTemporalTerm(
    _ keyword: String, _ inner: Expression, at location: SourceLocation, kind: () -> TemporalTerm.Kind
  ) throws(Diagnostic) -> TypedTerm {
    let term = try temporalOperand(of: keyword, inner, at: location)
    temporalTerms.append(TemporalTerm(kind: kind(), inner: term))
    return TypedTerm(.temporal(temporalTerms.count - 1), keyword == "first" ? .time : .bool)
  }

  mutating func inRun(_ run: String, _ inner: Expression, at location: SourceLocation) throws(Diagnostic)
    -> TypedTerm
  {
    if let outerOperator = enclosingTemporalOperator {
      throw error(location, "\"in_run\" can't be used inside \"\(outerOperator)\"; reverse the nesting")
    }
    guard scope.runs.contains(run) else {
      let suggestion = didYouMean(run, among: scope.runs)
      throw error(location, "no run \"\(run)\" is defined before this line\(suggestion)")
    }
    // This takes a fresh checker, because the rows bound here aren't visible in the other run.
    var checker = ConditionChecker(scope)
    checker.isInOtherRun = true
    let runCondition = try checker.checkRoot(inner, as: nil)
    for name in runCondition.runs + [run] where !runs.contains(name) { runs.append(name) }
    return TypedTerm(.inRun(run, runCondition), runCondition.type)
  }
}
