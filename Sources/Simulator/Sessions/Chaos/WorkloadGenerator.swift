import Engine

/// Generates the random client operations in a fault plan.
///
/// Requests are built from the request syntax and the examples that the system declares. They share a few
/// keys, and every write has a unique value. Most are sent by clients, but some go directly to a node.
struct WorkloadGenerator {
  /// One element of a request template: a literal word, or a placeholder for a key or value.
  private enum Part: Equatable {
    case word(Word)
    case key, value
  }

  private var random: Random
  private let roster: Roster
  private let templates: [[Part]]
  private let keys: [String]
  private let usesNumericValues: Bool
  private var valueCount = 0

  init(seed: UInt64, schema: Schema, roster: Roster) {
    random = Random(seed: seed, stream: "fault plan operations")
    self.roster = roster
    let examples = schema.description.examples.map { $0.split(separator: " ").map(String.init) }
    var keys: [String] = []
    var hasNumericExample = false
    templates = schema.requests.compactMap { request in
      let matchingExamples = examples.filter {
        $0.first == request.kind && $0.count == request.arguments.count + 1
      }
      for example in matchingExamples {
        for (argument, word) in zip(request.arguments, example.dropFirst()) {
          if argument == "KEY", !keys.contains(word) { keys.append(word) }
          if argument == "VALUE", Int(word) != nil { hasNumericExample = true }
        }
      }
      var parts = [Part.word(Word(request.kind))]
      for (index, argument) in request.arguments.enumerated() {
        switch argument {
        case "KEY": parts.append(.key)
        case "VALUE": parts.append(.value)
        case _ where argument.hasPrefix("[") && matchingExamples.isEmpty: continue
        default:
          guard let example = matchingExamples.first else { return nil }
          parts.append(.word(Word(example[index + 1])))
        }
      }
      return parts
    }
    self.keys = Array((keys + ["k"]).prefix(3))
    usesNumericValues = hasNumericExample
  }

  /// Returns the plan's operations in chronological order.
  mutating func steps(in phases: PlanPhases) -> [Timed<FaultPlan.Step>] {
    guard !templates.isEmpty else { return [] }
    let recoveredMilliseconds = phases.recoveredAt.microseconds / 1_000
    var times: [Int64] = []
    // 20, 40, 80 or 160 operations, at random times from 100 ms until the system has recovered.
    let operationCount = 20 << random.below(4)
    for _ in 0..<operationCount { times.append(100 + random.below(max(1, recoveredMilliseconds - 100))) }
    var steps = times.sorted().map { time in
      let templateIndex = random.integer(below: templates.count)
      return makeStep(template: templateIndex, by: randomCaller(), at: Instant(microseconds: time * 1_000))
    }
    // After recovery, send rounds of requests from every client and directly to every node. Some may be
    // refused, but each kind must be served at least once.
    let roundCount = max(4, 2 * templates.count)
    for round in 0..<roundCount {
      let gap = (phases.lastOperationAt - phases.recoveredAt) / roundCount
      let time = phases.recoveredAt + gap * round
      for id in roster.ids { steps.append(makeStep(template: round % templates.count, by: id, at: time)) }
    }
    return steps
  }

  private mutating func randomCaller() -> NodeID {
    let isNode = roster.clients.isEmpty || random.below(3) == 0
    let count = isNode ? roster.nodes.count : roster.clients.count
    return NodeID((isNode ? 0 : roster.nodes.count) + random.integer(below: count))
  }

  private mutating func makeStep(template templateIndex: Int, by id: NodeID, at time: Instant) -> Timed<
    FaultPlan.Step
  > {
    var words: [Word] = []
    for part in templates[templateIndex] {
      switch part {
      case .word(let word): words.append(word)
      case .key: words.append(Word(random.element(of: keys)))
      case .value:
        valueCount += 1
        words.append(Word(usesNumericValues ? "\(valueCount)" : "v\(valueCount)"))
      }
    }
    return Timed(Position(time), .command(.call(id, words)))
  }
}
