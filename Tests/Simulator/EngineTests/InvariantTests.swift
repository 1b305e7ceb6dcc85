import Testing

@testable import Engine

/// Three counters, each of which goes up by one at its own pace: every 10, 20 or 30 ms.
private struct Tickers: System {
  var bonus = 0

  static let description = SystemDescription(
    name: "counters", version: 1, title: "", summary: "", sources: [], omissions: "",
    nodes: ["n1", "n2", "n3"])

  static let parameters: [Parameter<Tickers>] = [.count("bonus", \.bonus, 0...100, "what's added to each")]

  static let invariants: [Invariant<Ticker>] = [
    Invariant("all: under 5") { $0.allSatisfy { $0.total < 5 } },
    .atEachNode("each: under 5") { $0.total < 5 },
    Invariant("reading: under 5", reading: { $0.total }) { $0.allSatisfy { $0 < 5 } },
    Invariant("all: two are up") { $0.count >= 2 },
    Invariant("reading: two are up", reading: { $0.total }) { $0.count >= 2 },
  ]

  func boot(_ id: NodeID, nodes: [NodeID], _ power: PowerOn<Void>) -> Ticker {
    Ticker(period: .milliseconds(10 * (id.index + 1)), bonus: bonus)
  }

  func reconfigure(_ node: inout Ticker) { node.bonus = bonus }
}

private struct Ticker: Node {
  typealias Request = Never
  enum Message: NamedKinds { case unused }
  enum Timer: Hashable, NamedKinds { case tick }

  let period: Duration
  var bonus: Int
  var count = 0
  var total: Int { count + bonus }

  static var fields: [NodeField<Ticker>] { [] }

  mutating func start(_ io: inout Effects<Self>) { io.setTimer(.tick, after: period) }
  mutating func receive(_ message: Message, from sender: NodeID, _ io: inout Effects<Self>) {}

  mutating func wake(_ timer: Timer, _ io: inout Effects<Self>) {
    count += 1
    start(&io)
  }
}

/// However an invariant is declared, it breaks at the same event.
@Suite struct InvariantTests {
  private var run = Simulation(Tickers(), setup: Setup(seed: 1, roster: Roster(nodes: ["n1", "n2", "n3"])))
  private let limits = ["all: under 5", "each: under 5", "reading: under 5"]

  private mutating func violations(at milliseconds: Int) -> [String] {
    _ = run.run(until: .zero + .milliseconds(milliseconds), maxEvents: .max)
    return run.violations
  }

  @Test mutating func `a handler breaks it`() {
    #expect(violations(at: 49) == [])
    #expect(violations(at: 50) == limits)
  }

  @Test mutating func `a setting breaks it, without any handler`() throws {
    #expect(violations(at: 15) == [])
    try run.apply(.set(parameter: "bonus", to: .int(4)), by: .learner)
    #expect(run.violations == limits)
  }

  @Test mutating func `a node that is down doesn't count`() throws {
    #expect(violations(at: 45) == [])
    try run.apply(.fault(.crash(NodeID(0), .plain)), by: .learner)
    try run.apply(.set(parameter: "bonus", to: .int(1)), by: .learner)
    #expect(violations(at: 79) == [])
    try run.apply(.fault(.crash(NodeID(1), .plain)), by: .learner)
    #expect(run.violations == ["all: two are up", "reading: two are up"])
  }
}
