import Engine

/// Parses conditions. Printing an expression and parsing the result yields an equal expression.
package enum ConditionText {
  /// Parses a complete condition.
  ///
  /// - Parameter location: Where `text` starts in its file, for diagnostics.
  /// - Throws: The first syntax error, or a violation of `ConditionLimits`.
  package static func parse(_ text: some StringProtocol, at location: SourceLocation) throws(Diagnostic)
    -> Expression
  {
    let (expression, rest) = try parsePrefix(text, at: location)
    if let rest {
      let column = location.column + text.count - rest.count - "->".count
      throw Diagnostic(line: location.line, column: column, "\"->\" isn't allowed in this condition")
    }
    return expression
  }

  /// Parses a condition up to `->` or the end of the text.
  ///
  /// - Returns: The expression, and the text after the arrow if there is one.
  package static func parsePrefix(
    _ text: some StringProtocol, at location: SourceLocation
  ) throws(Diagnostic) -> (expression: Expression, rest: String?) {
    var parser = try ConditionParser(text, at: location)
    let expression = try parser.condition()
    switch parser.token {
    case .end: return (expression, nil)
    case .arrow: return (expression, parser.rest)
    default: throw parser.unexpectedTokenError("and, or, an operator or the end")
    }
  }
}

/// A recursive descent parser, with one function for each production of the grammar.
struct ConditionParser {
  private var lexer: ConditionLexer
  private(set) var token = ConditionToken.end
  private var tokenOffset = 0
  private var depth = 0
  private var expressionCount = 0

  init(_ text: some StringProtocol, at location: SourceLocation) throws(Diagnostic) {
    lexer = ConditionLexer(text, at: location)
    try advance()
  }

  /// The text after the current token.
  var rest: String { String(lexer.characters[lexer.offset...]) }

  private var location: SourceLocation { lexer.location(at: tokenOffset) }

  private mutating func advance() throws(Diagnostic) {
    let next = try lexer.next()
    token = next.token
    tokenOffset = next.offset
  }

  func unexpectedTokenError(_ what: String) -> Diagnostic {
    lexer.error(tokenOffset, "found \(token.diagnosticName), expected \(what)")
  }

  /// Creates a syntax node, enforcing the limits on size and depth.
  private mutating func makeNode(_ form: Expression.Form, at location: SourceLocation) throws(Diagnostic)
    -> Expression
  {
    expressionCount += 1
    let expression = Expression(form, at: location)
    guard expressionCount <= ConditionLimits.maxSize else {
      let limit = "at most \(ConditionLimits.maxSize) parts are allowed"
      throw Diagnostic(line: location.line, column: location.column, "this condition is too large: \(limit)")
    }
    guard expression.depth <= ConditionLimits.maxDepth else { throw tooDeepError(location) }
    return expression
  }

  private func tooDeepError(_ location: SourceLocation) -> Diagnostic {
    let limit = "at most \(ConditionLimits.maxDepth) levels are allowed"
    return Diagnostic(
      line: location.line, column: location.column, "this condition is nested too deeply: \(limit)")
  }

  private func isAtSymbol(_ symbol: String) -> Bool { token == .symbol(symbol) }
  private func isAtName(_ name: String) -> Bool {
    if case .name(let word) = token { word.spells(name) } else { false }
  }

  private mutating func expect(_ symbol: String) throws(Diagnostic) {
    guard isAtSymbol(symbol) else { throw unexpectedTokenError("\"\(symbol)\"") }
    try advance()
  }

  // condition = conjunction { "or" conjunction }
  mutating func condition() throws(Diagnostic) -> Expression {
    depth += 1
    defer { depth -= 1 }
    guard depth <= ConditionLimits.maxDepth else { throw tooDeepError(location) }
    let start = location
    var items = [try conjunction()]
    while isAtName("or") {
      try advance()
      items.append(try conjunction())
    }
    return items.count == 1 ? items[0] : try makeNode(.or(items), at: start)
  }

  // conjunction = negation { "and" negation }
  private mutating func conjunction() throws(Diagnostic) -> Expression {
    let start = location
    var items = [try negation()]
    while isAtName("and") {
      try advance()
      items.append(try negation())
    }
    return items.count == 1 ? items[0] : try makeNode(.and(items), at: start)
  }

  // negation = "not" negation | comparison
  private mutating func negation() throws(Diagnostic) -> Expression {
    guard isAtName("not") else { return try comparison() }
    let start = location
    try advance()
    depth += 1
    defer { depth -= 1 }
    guard depth <= ConditionLimits.maxDepth else { throw tooDeepError(start) }
    return try makeNode(.not(try negation()), at: start)
  }

  // comparison = sum [ operator sum ]
  private mutating func comparison() throws(Diagnostic) -> Expression {
    let left = try sum()
    guard let op = currentOperator(), op.isComparison else { return left }
    let start = location
    try advance()
    let right = try sum()
    if let second = currentOperator(), second.isComparison {
      throw lexer.error(tokenOffset, "comparisons do not chain; join two with \"and\"")
    }
    return try makeNode(.binary(op, left, right), at: start)
  }

  private func currentOperator() -> Operator? {
    switch token {
    case .symbol(let symbol): Operator(rawValue: symbol)
    case .name where isAtName("in"): .isIn
    case .name where isAtName("contains"): .contains
    default: nil
    }
  }

  // sum = product { ("+" | "-") product }
  private mutating func sum() throws(Diagnostic) -> Expression {
    var left = try product()
    while let op = currentOperator(), op.isAdditive {
      let start = location
      try advance()
      left = try makeNode(.binary(op, left, try product()), at: start)
    }
    return left
  }

  // product = unary { ("*" | "/" | "%") unary }
  private mutating func product() throws(Diagnostic) -> Expression {
    var left = try unary()
    while let op = currentOperator(), op.isMultiplicative {
      let start = location
      try advance()
      left = try makeNode(.binary(op, left, try unary()), at: start)
    }
    return left
  }

  // unary = "-" unary | postfix
  private mutating func unary() throws(Diagnostic) -> Expression {
    guard isAtSymbol("-") else { return try postfix() }
    let start = location
    try advance()
    depth += 1
    defer { depth -= 1 }
    guard depth <= ConditionLimits.maxDepth else { throw tooDeepError(start) }
    return try makeNode(.negative(try unary()), at: start)
  }

  // postfix = primary { "." name [ arguments ] }
  private mutating func postfix() throws(Diagnostic) -> Expression {
    var base = try primary()
    while isAtSymbol(".") {
      try advance()
      guard case .name(let name) = token else { throw unexpectedTokenError("the name of a field") }
      let start = location
      try advance()
      base = try makeNode(.member(base, name, arguments: try arguments()), at: start)
    }
    return base
  }

  private mutating func arguments() throws(Diagnostic) -> [Expression]? {
    guard isAtSymbol("(") else { return nil }
    try advance()
    return try items(until: ")")
  }

  private mutating func items(until closingSymbol: String) throws(Diagnostic) -> [Expression] {
    var elements: [Expression] = []
    if isAtSymbol(closingSymbol) {
      try advance()
      return elements
    }
    while true {
      elements.append(try condition())
      if isAtSymbol(",") {
        try advance()
        continue
      }
      try expect(closingSymbol)
      return elements
    }
  }

  // primary = value | list | "(" condition ")" | query | aggregate | temporal | name [ arguments ]
  private mutating func primary() throws(Diagnostic) -> Expression {
    let start = location
    switch token {
    case .value(let value):
      try advance()
      return try makeNode(.literal(value), at: start)
    case .symbol("["):
      try advance()
      return try makeNode(.list(try items(until: "]")), at: start)
    case .symbol("("):
      try advance()
      let inner = try condition()
      try expect(")")
      return inner
    case .name(let name):
      if ConditionKeyword.reserved.contains(name) { throw unexpectedTokenError("a value") }
      try advance()
      return try nameOrCall(name, at: start)
    default:
      throw unexpectedTokenError("a value")
    }
  }

  /// Parses whatever follows a name that was just consumed.
  private mutating func nameOrCall(_ name: String, at start: SourceLocation) throws(Diagnostic) -> Expression
  {
    switch ["true", "false", "nil"].spelling(of: name) {
    case "true": return try makeNode(.literal(.bool(true)), at: start)
    case "false": return try makeNode(.literal(.bool(false)), at: start)
    case "nil": return try makeNode(.literal(.none), at: start)
    default: break
    }
    guard isAtSymbol("(") else { return try makeNode(.name(name, arguments: nil), at: start) }
    let name = ConditionKeyword.callNames.spelling(of: name) ?? name
    switch ConditionKeyword.named(name)?.role {
    case .query(let quantifier): return try query(quantifier, at: start)
    case .aggregate(let aggregate): return try self.aggregate(aggregate, at: start)
    case .temporal(let op):
      try advance()
      let inner = try condition()
      try expect(")")
      return try makeNode(.temporal(op, inner), at: start)
    case .held: return try heldCall(at: start)
    case .before: return try beforeCall(at: start)
    case .at: return try atCall(at: start)
    case .inRun: return try inRunCall(at: start)
    case .function, .syntax, nil: return try makeNode(.name(name, arguments: try arguments()), at: start)
    }
  }

  private mutating func query(_ quantifier: Quantifier, at start: SourceLocation) throws(Diagnostic)
    -> Expression
  {
    try expect("(")
    let source = try querySource()
    try expect(")")
    return try makeNode(.query(quantifier, source), at: start)
  }

  private mutating func aggregate(_ aggregate: Aggregate, at start: SourceLocation) throws(Diagnostic)
    -> Expression
  {
    try expect("(")
    let value = try sum()
    guard isAtName("of") else { throw unexpectedTokenError("\"of\" and a table") }
    try advance()
    let source = try querySource()
    try expect(")")
    return try makeNode(.aggregate(aggregate, value, source), at: start)
  }

  // source = [ name [ "," name ] "in" ] table [ "where" condition ]
  private mutating func querySource() throws(Diagnostic) -> QuerySource {
    var names: [String] = []
    var table = try identifier("the name of a table")
    var start = table.location
    if isAtSymbol(",") {
      try advance()
      let second = try identifier("a second name")
      guard second.name != table.name else {
        throw Diagnostic(
          line: second.location.line, column: second.location.column, "the two names of a pair must differ")
      }
      names = [table.name, second.name]
      guard isAtName("in") else { throw unexpectedTokenError("\"in\" and a table") }
    } else if isAtName("in") {
      names = [table.name]
    }
    if !names.isEmpty {
      try advance()
      table = try identifier("the name of a table")
      start = table.location
    }
    guard isAtName("where") else { return QuerySource(names, in: table.name.lowercased(), at: start) }
    try advance()
    return QuerySource(names, in: table.name.lowercased(), where: try condition(), at: start)
  }

  private mutating func identifier(_ what: String) throws(Diagnostic) -> (
    name: String, location: SourceLocation
  ) {
    guard case .name(let name) = token, !ConditionKeyword.reserved.contains(name) else {
      throw unexpectedTokenError(what)
    }
    let start = location
    try advance()
    return (name, start)
  }

  private mutating func heldCall(at start: SourceLocation) throws(Diagnostic) -> Expression {
    try expect("(")
    let inner = try condition()
    try expect(",")
    guard case .value(let value) = token, case .time = value else {
      throw unexpectedTokenError("a time such as 2s")
    }
    try advance()
    try expect(")")
    return try makeNode(.held(inner, for: value), at: start)
  }

  private mutating func beforeCall(at start: SourceLocation) throws(Diagnostic) -> Expression {
    try expect("(")
    let first = try condition()
    try expect(",")
    let second = try condition()
    try expect(")")
    return try makeNode(.before(first, second), at: start)
  }

  private mutating func atCall(at start: SourceLocation) throws(Diagnostic) -> Expression {
    try expect("(")
    guard case .value(let value) = token, case .time = value else {
      throw unexpectedTokenError("a time such as 4s")
    }
    try advance()
    try expect(",")
    let inner = try condition()
    try expect(")")
    return try makeNode(.at(value, inner), at: start)
  }

  private mutating func inRunCall(at start: SourceLocation) throws(Diagnostic) -> Expression {
    try expect("(")
    let run = try identifier("the name of a run")
    try expect(",")
    let inner = try condition()
    try expect(")")
    return try makeNode(.inRun(run.name, inner), at: start)
  }
}
