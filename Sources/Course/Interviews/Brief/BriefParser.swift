import Documents
import Engine
import Lessons

extension Brief {
  /// Reads and parses a `*.brief.md` file.
  package init(file: String) throws(LessonFileError) {
    let text = try LessonLibrary.text(at: file)
    do { try self.init(parsing: text) } catch { throw .invalidLesson(file, [error]) }
  }

  /// Parses a brief, in the format that `lessons/interviews/README.md` describes.
  ///
  /// - Throws: A `Diagnostic` for the first mistake.
  package init(parsing text: String) throws(Diagnostic) {
    let document = try ProseDocument(parsing: text, extraKeys: [])
    try document.checkNames()
    let opening = try document.section("opening")
    var round = Round()
    try round.read(opening)
    for section in document.sections("ask-") { round.requirements += try round.requirements(in: section) }
    self.round = round
    source = text
    id = document.header.id
    title = document.header.title
    self.opening = try round.prose(of: opening)
    questions = try document.sections("ask-").map { section throws(Diagnostic) in
      Question(
        id: String(section.id.dropFirst("ask-".count)), text: section.title,
        answer: try round.prose(of: section), requirements: try round.requirements(in: section))
    }
    estimates = try document.sections("estimate-").map(round.estimate)
    followUps = try document.sections("follow-up-").map { section throws(Diagnostic) in
      try FollowUpQuestion(section, question: round.prose(of: section))
    }
    modelAnswer = try round.prose(of: document.section("answer"))

    let twist = try document.section("curveball")
    guard let first = document.sections("design-").first, first.line < twist.line else {
      throw Diagnostic(line: twist.line, column: 1, "add a `design-` section before the curveball")
    }
    let textbook = try round.example(first, changing: Design())
    try round.read(twist)
    let added = try round.requirements(in: twist)
    round.requirements = round.requirements.filter { old in !added.contains { $0.id == old.id } } + added
    let solution = try round.example(twist, changing: textbook.design)
    curveball = Curveball(
      title: twist.title, text: try round.prose(of: twist), round: round, solution: solution)

    func example(_ section: ProseDocument.Section) throws(Diagnostic) -> Example {
      let base = section.line < twist.line ? textbook : solution
      return try base.round.example(section, changing: base.design)
    }
    references = try document.sections("design-").map(example)
    temptations = try document.sections("tempting-").map(example)
  }
}

extension ProseDocument {
  fileprivate func sections(_ prefix: String) -> [Section] { sections.filter { $0.id.hasPrefix(prefix) } }

  /// Rejects sections and fences that would otherwise be ignored.
  fileprivate func checkNames() throws(Diagnostic) {
    let allowed: [(prefix: String, fences: [String])] = [
      ("opening", ["load"]), ("ask-", ["require"]), ("estimate-", ["estimate"]), ("design-", ["design"]),
      ("tempting-", ["design"]), ("curveball", ["load", "require", "design"]), ("answer", []),
      ("follow-up-", ["options"]),
    ]
    for section in sections {
      guard let kinds = allowed.first(where: { section.id.hasPrefix($0.prefix) })?.fences else {
        throw Diagnostic(
          line: section.line, column: 1, "a section's ID starts with \(alternatives(allowed.map(\.prefix)))")
      }
      for fence in section.fences where kinds.allSatisfy({ $0 != fence.kind }) {
        throw Diagnostic(line: fence.line, column: 1, "this section can't have a `\(fence.kind)` fence")
      }
    }
  }
}

extension ProseDocument.Section {
  /// Returns a reader for each line in the fences of one kind, except for blank lines and comments.
  fileprivate func statements(_ kind: String) throws(Diagnostic) -> [TokenReader] {
    try fences.filter { $0.kind == kind }.flatMap(\.lines)
      .map { line throws(Diagnostic) in try TokenReader(line.text, line: line.number) }
      .filter { !$0.isAtEnd }
  }
}

extension TokenReader {
  /// Reads one of the names that the load has declared so far, and returns its index.
  fileprivate mutating func index(in names: [String]) throws(Diagnostic) -> Int {
    if let index = take(anyOf: names).flatMap(names.firstIndex) { return index }
    throw unexpected(
      names.isEmpty ? "a name that was declared earlier" : alternatives(names), suggesting: names)
  }

  fileprivate mutating func name(in names: [String]) throws(Diagnostic) -> String {
    names[try index(in: names)]
  }

  /// Reads a number that may have a multiplier, such as `2.5k`, with `unit` right after it.
  fileprivate mutating func number(in range: ClosedRange<Double>, unit: String = "") throws(Diagnostic)
    -> Double
  {
    let expected =
      "a number from \(quantityText(range.lowerBound))\(unit) to \(quantityText(range.upperBound))\(unit)"
    joinUnit()
    let token = try unquotedToken(expected)
    let text: String = String(token.text.trimmingPrefix("$")).replacing("×", with: "x")
    guard text.lowercased().hasSuffix(unit),
      let number = Estimate.number(String(text.dropLast(unit.count))),
      range.contains(number)
    else { throw unexpected(expected, at: token) }
    return number
  }

  fileprivate mutating func number(after label: String, in range: ClosedRange<Double>) throws(Diagnostic)
    -> Double
  {
    try expect(word: label)
    return try number(in: range)
  }

  fileprivate mutating func remainingWords() -> [String] {
    var words: [String] = []
    while let token = take() { words.append(token.text) }
    return words
  }
}

// MARK: The load

extension Round {
  /// The most requests per second, over all operations. It keeps the model's microseconds from overflowing.
  private static let maxRate = 1e8

  fileprivate mutating func read(_ section: ProseDocument.Section) throws(Diagnostic) {
    for var statement in try section.statements("load") {
      switch try statement.choice(of: ["region", "table", "operation", "scale", "failure", "budget"]) {
      case "region":
        let region = try statement.choice(of: Region.self)
        if !regions.contains(region) { regions.append(region) }
        users[region] = try statement.number(in: 0...100, unit: "%")
      case "table": datasets.append(try Self.dataset(&statement))
      case "operation": endpoints.append(try endpoint(&statement))
      case "scale":
        let index = try statement.index(in: endpoints.map(\.name))
        endpoints[index].rate *= try statement.number(in: 1...100, unit: "x")
      case "failure":
        disruptions.append(try disruption(&statement))
        disruptions.sort { $0.severity < $1.severity }
      default: budget = Int(try statement.number(in: 1...1e9))
      }
      try statement.expectEnd()
      guard endpoints.reduce(0, { $0 + $1.rate }) <= Self.maxRate else {
        throw Diagnostic(
          line: statement.line, column: 1,
          "this takes the load past \(quantityText(Self.maxRate)) requests a second; lower it")
      }
    }
    guard users.values.contains(where: { $0 > 0 }), budget > 0, disruptions.count <= 8,
      endpoints.contains(where: { $0.kind == .read }), endpoints.contains(where: { $0.kind != .read }),
      Set(endpoints.map(\.name)).count == endpoints.count, Set(datasets.map(\.name)).count == datasets.count
    else {
      throw Diagnostic(
        line: section.line, column: 1,
        "the load needs a region with users, a read, a write, a budget, unique names and at most 8 failures")
    }
  }

  private static func dataset(_ statement: inout TokenReader) throws(Diagnostic) -> Dataset {
    let name = try statement.unquotedToken("a name").text
    let rows = try statement.number(after: "rows", in: 1...1e12)
    let bytes = try statement.number(after: "bytes", in: 1...1e7)
    let active = try statement.number(after: "active", in: 1...1e9)
    var keys: [Dataset.Key] = []
    repeat {
      try statement.expect(word: "key")
      let key = try statement.unquotedToken("a column").text
      statement.joinUnit()
      let hasSkew = statement.peek?.text.hasSuffix("%") == true
      keys.append(.init(name: key, skew: hasSkew ? try statement.number(in: 0...100, unit: "%") / 100 : 0))
    } while !statement.isAtEnd
    return Dataset(name: name, rows: rows, rowBytes: bytes, activeRows: active, keys: keys)
  }

  private func endpoint(_ statement: inout TokenReader) throws(Diagnostic) -> Endpoint {
    var endpoint = Endpoint(
      name: try statement.unquotedToken("a name").text, kind: try statement.choice(of: Endpoint.Kind.self),
      dataset: try statement.index(in: datasets.map(\.name)),
      rate: try statement.number(in: 1...Self.maxRate, unit: "/s"))
    while !statement.isAtEnd {
      switch try statement.choice(of: ["by", "skewed", "fan", "then", "hot", "may-wait"]) {
      case "by": endpoint.keys.append(try statement.name(in: datasets[endpoint.dataset].keys.map(\.name)))
      case "skewed": endpoint.isSkewed = true
      case "fan": endpoint.fan = try statement.number(in: 1...10_000)
      case "hot": endpoint.hotShare = try statement.number(in: 0...100, unit: "%") / 100
      case "then":
        let reads = endpoints.filter { $0.kind == .read && $0.dataset == endpoint.dataset }
        endpoint.readBack = try statement.name(in: reads.map(\.name))
      default: endpoint.mayWait = true
      }
    }
    return endpoint
  }

  private func disruption(_ statement: inout TokenReader) throws(Diagnostic) -> Mishap {
    let faults: [(name: String, fault: Mishap)] = [
      ("web-crash", .webCrash), ("cache-crash", .cacheCrash), ("primary-crash", .primaryCrash),
      ("packet-loss", .packetLoss), ("partition", .partition),
      ("replica-crash", .replicaCrash), ("queue-crash", .queueCrash), ("region-loss", .regionLoss),
    ]
    let name = try statement.choice(of: faults.map(\.name) + ["surge", "hot-key", "celebrity"])
    if let match = faults.first(where: { $0.name == name }) { return match.fault }
    if name == "celebrity" {
      return .celebrity(
        endpoint: try statement.name(in: endpoints.filter { $0.kind == .post }.map(\.name)),
        followers: try statement.number(in: 1...1e9))
    }
    return .surge(
      endpoint: try statement.name(in: endpoints.map(\.name)),
      factor: try statement.number(in: 1...100, unit: "x"), isHotKey: name == "hot-key")
  }
}

// MARK: Sections that refer to the load

extension Round {
  /// The numbers that prose and estimates can refer to by name.
  private var facts: [String: Double] {
    var facts = [
      "budget": Double(budget), "web.capacity": Hardware.webRate, "database.reads": Hardware.databaseRate,
      "database.writes": Hardware.databaseRate / Hardware.writeCost, "row.writes": Hardware.rowRate,
      "worker.capacity": Hardware.workerRate, "codes": Endpoint.codeCount,
    ]
    for endpoint in endpoints {
      facts["\(endpoint.name).rate"] = endpoint.rate
      facts["\(endpoint.name).fan"] = endpoint.fan
    }
    for dataset in datasets {
      facts["\(dataset.name).rows"] = dataset.rows
      facts["\(dataset.name).bytes"] = dataset.rowBytes
    }
    for case .surge(let endpoint, let factor, _) in disruptions { facts["\(endpoint).surge"] = factor }
    for case .celebrity(let endpoint, let count) in disruptions { facts["\(endpoint).celebrity"] = count }
    return facts
  }

  private func fact(_ name: String, line: Int) throws(Diagnostic) -> Double {
    if let value = facts[name] ?? facts[name.lowercased()] { return value }
    throw Diagnostic(
      line: line, column: 1, "expected \(alternatives(facts.keys.sorted())), not \(quotedForMessage(name))")
  }

  /// Returns a section's paragraphs, with each `{name}` replaced by its number.
  fileprivate func prose(of section: ProseDocument.Section) throws(Diagnostic) -> [String] {
    try section.prose.map { line throws(Diagnostic) in
      switch line {
      case .heading(var text), .text(var text), .item(var text), .code(var text):
        while let open = text.firstIndex(of: "{"), let close = text[open...].firstIndex(of: "}") {
          let value = try fact(String(text[open..<close].dropFirst()), line: section.line)
          text.replaceSubrange(open...close, with: quantityText(value))
        }
        return text
      }
    }.filter { !$0.isEmpty }
  }

  fileprivate func requirements(in section: ProseDocument.Section) throws(Diagnostic) -> [Requirement] {
    var requirements: [Requirement] = []
    for var statement in try section.statements("require") {
      let kind = try statement.choice(of: Requirement.Kind.self)
      let candidates = endpoints.filter { endpoint in
        switch kind {
        case .latency, .availability, .throughput: true
        case .staleness: endpoint.kind == .read
        case .readYourWrites: endpoints.contains { $0.readBack == endpoint.name }
        case .durability, .neverAppliedTwice: endpoint.kind != .read
        case .neverSoldTwice, .neverStranded, .refunds: endpoint.kind == .claim
        case .uniqueCodes: endpoint.kind == .create
        case .balanced, .settlement: endpoint.kind == .transfer
        }
      }
      let endpoint = try statement.name(in: candidates.map(\.name))
      let limit: Double =
        switch kind {
        case .latency: try Double(statement.time().inMicroseconds) / 1e3
        case .durability where statement.isAtEnd, .staleness where statement.isAtEnd: 0
        case .staleness, .durability, .settlement: try Double(statement.time().inMicroseconds) / 1e6
        // Any longer, and a design could pass by waiting for the failure to end.
        case .availability: try statement.number(in: 0...8, unit: "s")
        case .refunds: try statement.number(in: 0...100, unit: "%")
        case .throughput: try statement.number(in: 0...Self.maxRate, unit: "/s")
        case .readYourWrites, .neverSoldTwice, .neverAppliedTwice, .neverStranded, .uniqueCodes, .balanced: 0
        }
      try statement.expectEnd()
      requirements.append(Requirement(kind: kind, endpoint: endpoint, limit: limit))
    }
    return requirements
  }

  fileprivate func estimate(_ section: ProseDocument.Section) throws(Diagnostic) -> Estimate {
    var value = 1.0
    var steps: [String] = []
    var figures: [String] = []
    for var statement in try section.statements("estimate") {
      let symbol: String? = steps.isEmpty ? "" : statement.take(anyOf: ["×", "*", "÷"])
      let sign = if let symbol { symbol } else { try statement.choice(of: ["x", "/", "="]) }
      let divides: Bool = sign == "/" || sign == "÷"
      if sign == "=" {
        let unit = statement.remainingWords().joined(separator: " ")
        let working = (steps + ["=", quantityText(value), unit]).joined(separator: " ")
        return Estimate(question: section.title, unit: unit, value: value, figures: figures, working: working)
      }
      let term = try statement.unquotedToken("a number").text
      let number =
        if let number = Estimate.number(term) { number } else { try fact(term, line: statement.line) }
      value = divides ? value / number : value * number
      guard value > 0, value < 1e18 else {
        throw Diagnostic(line: statement.line, column: 1, "the result is zero or too large")
      }
      if !steps.isEmpty { steps.append(divides ? "÷" : "×") }
      let figure = ([quantityText(number)] + statement.remainingWords()).joined(separator: " ")
      steps.append(figure)
      if !["web.capacity", "database.reads", "database.writes"].contains(term) { figures.append(figure) }
    }
    throw Diagnostic(line: section.line, column: 1, "expected an `estimate` fence that ends with `= unit`")
  }

  fileprivate func example(_ section: ProseDocument.Section, changing base: Design) throws(Diagnostic)
    -> Brief.Example
  {
    let fence = try section.fence("design")
    var breaks: String?
    if section.id.hasPrefix("tempting-") {
      let ids = requirements.map(\.id) + [DesignReport.budgetID]
      breaks = ids.first { "breaks " + $0 == fence.arguments.joined(separator: " ") }
      guard breaks != nil else {
        throw Diagnostic(line: fence.line, column: 1, "expected `design breaks` and \(alternatives(ids))")
      }
    }
    return Brief.Example(
      title: section.title, explanation: try prose(of: section),
      design: try Design(lines: fence.lines.map(\.text), for: self, from: base, firstLine: fence.line + 1),
      round: self, breaks: breaks, line: section.line)
  }
}
