import Engine

/// The invocation or completion of an operation, as it appears in a history file.
struct HistoryEvent {
  /// The event's `:type`. `info` is Jepsen's name for a completion with an unknown outcome.
  enum Kind: String, CaseIterable { case invoke, ok, fail, info }

  /// The name of the process. Nil for a standalone transaction, which is a completion with no process and no
  /// matching invocation.
  var process: String?
  var kind: Kind
  /// The operation's name. A completion may omit it.
  var function: String?
  var key: Value?
  /// Nil if the event has no `:value` at all, as opposed to `:value nil`.
  var value: Value?
  /// The event's `:time`, in nanoseconds.
  var time: Int64?
  /// The event's `:index`, its sequence number in the history.
  var index: Int?
  /// For an `info` event, whether the operation is known to have finished despite its unknown outcome.
  var hasEnded = false
  /// The fields that a history doesn't usually have.
  var otherFields: [(name: String, value: EDN)] = []
  /// The event's byte offset in the file.
  var offset: Int
  var line: Int
}

/// Converts EDN elements to history events, skipping those from the nemesis, Jepsen's fault injector.
struct HistoryEventReader {
  let source: SourceText
  /// Whether every value is a `[key value]` pair, as in Jepsen's independent tests.
  let hasIndependentKeys: Bool

  private static let usualFields: Set<String> = ["process", "type", "f", "value", "key", "time", "index"]
  private static let usualFunctions: [String] = [
    "read", "write", "cas", "txn", "get", "put", "append", "add", "enqueue", "dequeue", "acquire", "release",
  ]
  private static let example = "{:process 0, :type :invoke, :f :write, :value 5}"

  /// Parses an event from a map, which may be tagged. Its keys can be keywords or, as in JSON, strings.
  /// Returns nil for nemesis events.
  ///
  /// - Parameter checksNumbers: Whether the map may have a number that we can't represent.
  func parseEvent(_ element: EDN, checksNumbers: Bool) throws(Diagnostic) -> HistoryEvent? {
    if case .tagged(_, let map) = element.form { return try parseEvent(map, checksNumbers: checksNumbers) }
    guard case .map(let entries) = element.form else {
      throw source.diagnostic(
        at: element.offset,
        "expected an operation such as \(Self.example), found \(quotedForMessage(element.description))")
    }
    func field(_ name: String) -> EDN? {
      let exact = entries.first { $0.key.form == .keyword(name) || $0.key.form == .text(name) }
      return (exact ?? entries.first { $0.key.stringValue?.spells(name) == true })?.value
    }
    let process = field("process")
    if let process, isNemesis(process) {
      try rejectClient(named: process, type: field("type"), function: field("f"))
      return nil
    }
    if checksNumbers {
      for used in Self.usualFields.sorted().compactMap(field) { try source.rejectUnusableNumbers(in: used) }
    }
    let value = field("value")
    let isTransaction = value.map(isMicroOperationList) ?? false
    guard let type = field("type"),
      process != nil || (isTransaction && type.stringValue?.spells("invoke") != true)
    else {
      let missingFields = ["process", "type"].filter { field($0) == nil }.map { "no :\($0)" }
      throw source.diagnostic(
        at: element.offset,
        "the operation has \(listed(missingFields)); for example: "
          + "\(Self.example)")
    }
    try rejectNearMisses(among: entries.map(\.key))
    var event = try parseEvent(process, type, field("f"), value: value, at: element)
    for entry in entries {
      let name: String = entry.key.stringValue ?? entry.key.description
      // Of `key` and `Key`, only one has been read.
      guard !Self.usualFields.contains(name),
        Self.usualFields.first(where: name.spells).flatMap(field)?.offset != entry.value.offset
      else { continue }
      event.otherFields.append((name, entry.value))
    }
    if let key = field("key")?.value, key != .none {
      guard event.key == nil else {
        throw source.diagnostic(
          at: element.offset,
          "the operation has two keys, one in :key and one in its value; omit --independent if the values "
            + "aren't pairs")
      }
      event.key = key
    }
    let time = try parseInteger(field("time"), "expected nanoseconds as :time, such as 12000000")
    event.time = time.map(Int64.init)
    event.index = try parseInteger(field("index"), "expected an integer as :index")
    if event.kind == .info, field("ended")?.form == .bool(true) { event.hasEnded = true }
    return event
  }

  /// Unknown fields are skipped, so a misspelled one would change the history without a word.
  private func rejectNearMisses(among keys: [EDN]) throws(Diagnostic) {
    let names = keys.map { $0.stringValue ?? "" }
    for (key, name) in zip(keys, names) where !Self.usualFields.contains(where: name.spells) {
      let letters = name.lowercased().filter { $0 != " " }.sorted()
      guard
        let meant = ["key", "value", "time"].first(where: { $0.sorted() == letters && !names.contains($0) }),
        name.lowercased().filter({ $0 != " " }).first == meant.first
      else { continue }
      throw source.diagnostic(
        at: key.offset, "found a field \(quotedForMessage(name)); write it as \"\(meant)\"")
    }
  }

  func isNemesis(_ process: EDN) -> Bool {
    process.stringValue?.spells("nemesis") == true
  }

  /// The nemesis's lines are skipped, so a client that shares its name would go unchecked.
  func rejectClient(named process: EDN, type: EDN?, function: EDN?) throws(Diagnostic) {
    guard type?.stringValue?.spells("ok") == true, let name = function?.stringValue,
      (["read", "get"] + Call.functionsRequiringArgument).contains(where: name.spells)
    else { return }
    throw source.diagnostic(
      at: process.offset,
      "\"nemesis\" is Jepsen's fault injector, whose lines are skipped, but this one completes "
        + "\(quotedForMessage(name)); give the client another name")
  }

  /// Whether the value is a transaction's list of micro-operations, such as `[[:append 1 2] [:r 1 nil]]`.
  private func isMicroOperationList(_ value: EDN) -> Bool {
    guard let operations = value.elements, !operations.isEmpty else { return false }
    return operations.allSatisfy { $0.elements?.first?.stringValue != nil }
  }

  private func parseInteger(_ element: EDN?, _ expectation: String) throws(Diagnostic) -> Int? {
    switch element?.form {
    case nil, .null: return nil
    case .int(let value): return value
    default:
      let found = quotedForMessage(element?.description ?? "")
      throw source.diagnostic(at: element?.offset ?? 0, "\(expectation), found \(found)")
    }
  }

  /// Builds an event from the fields that all formats share. `element` supplies its location.
  func parseEvent(
    _ process: EDN?, _ type: EDN, _ function: EDN?, value: EDN?, at element: EDN
  ) throws(Diagnostic) -> HistoryEvent {
    let kind = try parseKind(type)
    var event = HistoryEvent(
      process: try process.map(parseProcessName), kind: kind,
      function: try function.flatMap(parseFunctionName),
      offset: element.offset, line: element.line)
    if event.function == nil, let value, isMicroOperationList(value) { event.function = "txn" }
    if event.function == nil, kind == .invoke {
      throw source.diagnostic(
        at: element.offset, "the operation has no :f (its name); for example: \(Self.example)")
    }
    guard hasIndependentKeys else {
      event.value = value?.value
      return event
    }
    if let pair = value?.elements, pair.count == 2 {
      event.value = pair[1].value
      if pair[0].form != .null { event.key = pair[0].value }
    } else if kind == .invoke || kind == .ok {
      // `fail` and `info` events may omit the key, since the invocation already has it.
      throw source.diagnostic(
        at: value?.offset ?? element.offset,
        "expected [key value], which --independent requires, found "
          + quotedForMessage(value?.description ?? "no value"))
    }
    return event
  }

  private func parseProcessName(_ process: EDN) throws(Diagnostic) -> String {
    if case .int(let number) = process.form { return "process \(number)" }
    if let name = process.stringValue { return name }
    throw source.diagnostic(
      at: process.offset,
      "expected a process number, a name or :nemesis, found \(quotedForMessage(process.description))")
  }

  private func parseKind(_ element: EDN) throws(Diagnostic) -> HistoryEvent.Kind {
    if let kind = HistoryEvent.Kind.allCases.first(where: { element.stringValue?.spells($0.rawValue) == true }
    ) {
      return kind
    }
    // Match the input's notation in the message: strings for JSON, keywords for EDN.
    var found = element.description
    var prefix = ":"
    if case .text(let text) = element.form {
      found = text
      prefix = ""
    }
    let validTypes = HistoryEvent.Kind.allCases.map { prefix + $0.rawValue }
    throw source.diagnostic(
      at: element.offset,
      "unknown :type \(quotedForMessage(found))\(didYouMean(found, among: validTypes)) "
        + "(types: \(validTypes.joined(separator: ", ")))")
  }

  private func parseFunctionName(_ element: EDN) throws(Diagnostic) -> String? {
    if element.form == .null { return nil }
    if let name = element.stringValue { return Self.usualFunctions.spelling(of: name) ?? name }
    throw source.diagnostic(
      at: element.offset,
      "expected the name of an operation such as :write, found \(quotedForMessage(element.description))")
  }
}

extension EDN {
  /// The contents of a keyword, symbol or string, or nil for any other element.
  fileprivate var stringValue: String? {
    switch form {
    case .keyword(let name), .symbol(let name), .text(let name): name
    default: nil
    }
  }

  /// The contents of a vector or list, or nil for any other element.
  var elements: [EDN]? {
    switch form {
    case .vector(let elements), .list(let elements): elements
    default: nil
    }
  }
}
