/// Parsing the `op` and `set` commands, which depend on the system's requests and parameters.
extension CommandText {
  /// The maximum number of words in a request.
  static let maxRequestWords = 64

  /// The maximum length of one word of a request, in characters.
  static let maxWordLength = 1_000

  /// Parses the arguments of `op`: a client or node, followed by a request.
  func call(_ reader: inout TokenReader) throws(Diagnostic) -> Command {
    let id = try node(&reader)
    let kinds = schema?.requests.map(\.kind) ?? []
    let expected = kinds.isEmpty ? "a request" : "a request (\(truncatedList(kinds)))"
    reader.offer(words: kinds)
    let kind = try reader.name(expected, suggesting: kinds)
    if let schema, !kinds.contains(kind.text) {
      let noneAvailable = "no request: \(schema.description.name) has none"
      throw reader.unexpected(kinds.isEmpty ? noneAvailable : expected, at: kind, suggesting: kinds)
    }
    var words = [Word(kind.text)]
    var advice: String?
    while let token = reader.peek {
      guard token.kind != .pipe else { throw reader.unexpected("a word, a number or a quoted string") }
      guard token.text.count <= CommandText.maxWordLength else {
        let found = quotedForMessage(token.text)
        throw reader.diagnostic(
          "a request word can have at most \(CommandText.maxWordLength) characters, found \(found)", at: token
        )
      }
      guard words.count < CommandText.maxRequestWords else {
        throw reader.diagnostic("a request can have at most \(CommandText.maxRequestWords) words", at: token)
      }
      advice = advice ?? token.commentAdvice
      words.append(Word(token.text, quoted: token.kind == .quoted))
      _ = reader.take()
    }
    if let problem = wrongArgumentCount(in: words) {
      throw reader.diagnostic(problem + (advice ?? ""), at: kind)
    }
    return reader.isStored ? .call(id, words) : Command.call(id, words).quotedForTyping
  }

  /// Checks the number of arguments against the request's usages, in which `[X]` is optional and `X...` can
  /// repeat.
  private func wrongArgumentCount(in words: [Word]) -> String? {
    guard let schema else { return nil }
    let usages = schema.requests.filter { $0.kind == words[0].text }
    let matchesUsage = usages.contains { usage in
      let minCount = usage.arguments.count { !$0.hasPrefix("[") }
      let maxCount = usage.arguments.contains { $0.contains("...") } ? Int.max : usage.arguments.count
      return (minCount...max(minCount, maxCount)).contains(words.count - 1)
    }
    guard !matchesUsage else { return nil }
    let usage = alternatives(usages.map(\.text))
    let found = words.dropFirst().isEmpty ? "no argument" : counted(words.count - 1, "argument")
    return "expected \(usage), found \(found)"
  }

  /// Parses the arguments of `set`: a parameter name and a value.
  func setting(_ reader: inout TokenReader) throws(Diagnostic) -> Command {
    reader.offer(.parameter)
    reader.separate(at: "=")
    for builtIn in [ParameterSchema.scheduling(isManual: false), .workload] {
      guard reader.take(word: builtIn.name) else { continue }
      let value = try value(&reader, of: builtIn)
      try reader.expectEnd()
      return .set(parameter: builtIn.name, to: value)
    }
    let parameterNames = schema?.parameters.map(\.name) ?? []
    let expected = parameterNames.isEmpty ? "a setting" : "a setting (\(truncatedList(parameterNames)))"
    let name: Token
    do { name = try reader.name(expected, suggesting: parameterNames) } catch {
      throw error.caused(by: .unknownSettingOrName)
    }
    let parameter = schema?.parameters.first { $0.name == name.text }
    if let schema, parameter == nil {
      let noneAvailable = "no setting: \(schema.description.name) has none"
      throw reader.unexpected(
        parameterNames.isEmpty ? noneAvailable : expected, at: name, suggesting: parameterNames
      )
      .caused(by: .unknownSettingOrName)
    }
    let value = try value(&reader, of: parameter)
    try reader.expectEnd()
    return .set(parameter: name.text, to: value)
  }

  /// Parses a value and, if `parameter` is given, checks its type and range.
  private func value(
    _ reader: inout TokenReader, of parameter: ParameterSchema?
  ) throws(Diagnostic) -> Value {
    let expected = parameter.map { "a value of \($0.name): \($0.rangeText)" } ?? "a value"
    switch parameter?.type {
    case .symbol(let values): reader.offer(words: values)
    case .bool: reader.offer(words: ["on", "off"])
    case .node: reader.offer(.endpoint)
    case .int: reader.offer(words: (0...9).filter { parameter?.isInRange(.int($0)) == true }.map(String.init))
    default: break
    }
    reader.joinUnit()
    guard let token = reader.peek, token.kind != .pipe else { throw reader.unexpected(expected) }
    let known = knownValue(of: parameter, token, reader)
    let value = if let known { known } else { try self.value(of: token, reader, expected) }
    _ = reader.take()
    guard let parameter else { return value }
    guard parameter.isInRange(value) else { throw reader.unexpected(expected, at: token) }
    switch (parameter.type, value) {
    case (.bool, .bool), (.int, .int), (.time, .time), (.percent, .percent), (.number, .number), (.any, _):
      return value
    case (.number, .int(let integer)): return .number(Double(integer))
    case (.text, .text): return value
    case (.symbol(let names), .text(let word)) where names.contains(word): return value
    case (.symbol(let names), .bool(let flag)) where names.contains(flag ? "on" : "off"):
      return .text(flag ? "on" : "off")
    case (.node, .text(let word)) where id(named: word) != nil: return value
    case (.symbol(let names), _): throw reader.unexpected(expected, at: token, suggesting: names)
    case (.node, _): throw unknownNodeDiagnostic(token, reader, suggesting: endpointNames)
    default: throw reader.unexpected(expected, at: token)
    }
  }

  /// Returns the value that a word spells, if the parameter takes only certain words.
  private func knownValue(of parameter: ParameterSchema?, _ token: Token, _ reader: TokenReader) -> Value? {
    guard !reader.isStored else { return nil }
    switch parameter?.type {
    case .symbol(let names): return names.spelling(of: token.text).map(Value.text)
    case .node: return endpointNames.spelling(of: token.text).map(Value.text)
    case .bool:
      if ["on", "true", "yes"].contains(where: token.text.spells) { return .bool(true) }
      return ["off", "false", "no"].contains(where: token.text.spells) ? .bool(false) : nil
    case .time:
      let length = token.kind == .unquoted ? try? microseconds(inTyped: token.text[...]) : nil
      return length.map { .time(.microseconds(Int64($0))) }
    default: return nil
    }
  }

  /// Parses a value and infers its type from its syntax: `on`, `12`, `0.5`, `1/3`, `200ms`, `5%`, `majority`
  /// or `"a string"`.
  private func value(of token: Token, _ reader: TokenReader, _ expected: String) throws(Diagnostic) -> Value {
    if token.kind == .quoted { return .text(token.text) }
    let isNegative = token.text.first == "-"
    let digits = isNegative ? token.text.dropFirst() : token.text[...]
    guard let first = digits.first, ("0"..."9").contains(first) else {
      guard isName(token.text, dashes: true), token.text.utf8.count <= CommandText.maxWordLength else {
        throw reader.unexpected(expected, at: token)
      }
      switch token.text {
      case "on": return .bool(true)
      case "off": return .bool(false)
      default: return .text(token.text)
      }
    }
    let number: NumberLiteral
    do throws(QuantityError) {
      number = try NumberLiteral(digits)
    } catch {
      throw reader.quantityDiagnostic(
        error, of: token, expected,
        bounds: "numbers go up to \(NumberLiteral.maxInteger) and \(NumberLiteral.maxLength) characters")
    }
    if number.unit.isEmpty {
      if let integer = number.integer { return .int(isNegative ? -integer : integer) }
      return .number(isNegative ? -number.double : number.double)
    }
    guard !isNegative else { throw reader.unexpected(expected, at: token) }
    if number.unit == "%" { return .percent(ppm: try reader.percent(of: token)) }
    return .time(try reader.time(token.text[...], of: token, expected))
  }
}
