import Checkers
import Engine
import Sessions
import Systems
import Testing

/// Tests checking a learner's proposed order of operations, and compares it with the linearizability checker.
@Suite struct GivenOrderTests {
  /// Runs `lines` on three replicas, each of which has a client with a long timeout.
  private func play(_ lines: [String], seed: UInt64 = 1, until end: String = "9s") throws -> any World {
    var reader = ScenarioReader(systems: .netsplit)
    let preamble =
      ["system replicated-register", "seed \(seed)", "nodes n1 n2 n3"]
      + ["kim near n3", "lee near n1", "sam near n2"].map { "client \($0) timeout 9s" } + ["link all 500ms"]
    for (index, text) in (preamble + lines).enumerated() { try reader.read(text, line: index + 1) }
    let run = try Run(
      name: "test", scenario: reader.finish(), branches: Branches(end: try Position(parsing: end)))
    return WorldDriver(playing: run).world
  }

  private func parseOrder(_ text: String) throws -> OrderClaim {
    var reader = try TokenReader(text)
    return try OrderClaim(&reader)
  }

  /// Two concurrent writes, followed by a read that returns the value of the one invoked first.
  private static let concurrentWrites = [
    "1s op kim write dose 5", "1400ms op lee write dose 10", "4s op sam read dose",
  ]

  @Test func `a later read determines the order of two concurrent writes`() throws {
    let checker = OrderChecker(try play(Self.concurrentWrites))
    #expect(checker.flaw(of: try parseOrder("b a c")) == nil)
    #expect(checker.flaw(of: try parseOrder("2 1 3")) == nil, "operations can also be identified by number")
    #expect(checker.flaw(of: try parseOrder("a b c")) == .mismatchedRead(2, value: .text("10")))
    #expect(checker.replay([1, 0]).values == [.text("10"), .text("5")])
  }

  @Test func `an operation that completed must precede one invoked later`() throws {
    let checker = OrderChecker(try play(Self.concurrentWrites))
    #expect(checker.flaw(of: try parseOrder("c b a")) == .reversed(first: 1, second: 2))
    #expect(checker.flaw(of: try parseOrder("b a")) == .missing(2))
    #expect(checker.flaw(of: try parseOrder("b a c g")) == .noSuchOperation(6))
  }

  @Test func `a write with no response may or may not have taken effect`() throws {
    let lines = ["1s op kim write dose 5", "4s op lee write dose 10", "4100ms cut n1>lee"]
    let withoutRead = OrderChecker(try play(lines))
    #expect(withoutRead.flaw(of: try parseOrder("a")) == nil)
    #expect(withoutRead.flaw(of: try parseOrder("a b")) == nil)
    let withRead = OrderChecker(try play(lines + ["6s op sam read dose"]))
    #expect(withRead.flaw(of: try parseOrder("a b c")) == nil)
    #expect(withRead.flaw(of: try parseOrder("a c")) == .mismatchedRead(2, value: .text("5")))
  }

  @Test func `an operation is impossible if the history is only linearizable without it`() throws {
    let lines = [
      "set mode local", "1s op kim write dose 5", "3s op lee write dose 10",
      "3100ms partition n1 n3 | n2 sam",
      "5s op kim read dose", "7s op sam read dose",
    ]
    let checker = OrderChecker(try play(lines))
    #expect(checker.flaw(of: try parseOrder("impossible d")) == nil)
    #expect(checker.flaw(of: try parseOrder("impossible c")) == .stillImpossible(without: 2))
    #expect(
      OrderChecker(try play(Self.concurrentWrites)).flaw(of: try parseOrder("impossible c")) == .orderExists)
  }

  /// Returns every permutation of every subset of `operations`, each appended to `order`.
  private func allOrders(of operations: [Int], prefix order: [Int] = []) -> [[Int]] {
    [order]
      + operations.flatMap { next in allOrders(of: operations.filter { $0 != next }, prefix: order + [next]) }
  }

  @Test(arguments: [UInt64(1), 2, 3, 4, 5, 6])
  func `a valid order exists if and only if the checker finds one`(_ seed: UInt64) throws {
    var random = Random(seed: seed, stream: "orders")
    var verdicts: Set<Verdict> = []
    for _ in 0..<8 {
      let clients = ["kim", "lee", "sam"]
      var lines = ["set mode \(random.below(2) == 0 ? "local" : "majority")"]
      for number in 0..<5 {
        let client = clients[Int(random.below(3))]
        let time = 500 + random.below(5_000)
        let request = random.below(2) == 0 ? "read dose" : "write dose \(number)"
        lines.append("\(time)ms op \(client) \(request)")
      }
      lines.append("2s partition n1 n3 | n2 sam")
      let world = try play(lines, seed: seed)
      let checker = OrderChecker(world)
      let verdict = Linearizability.check(world.history, of: world).1.verdict
      let hasValidOrder = allOrders(of: Array(checker.operations.indices)).contains {
        checker.flaw(of: .order($0)) == nil
      }
      #expect(hasValidOrder == (verdict == .ok), "\(lines)")
      verdicts.insert(verdict)
    }
    #expect(verdicts.contains(.ok))
  }

  @Test(arguments: [
    "label n1 3 n2 5 before", "order b a c", "order impossible ab", "snapshot n1 3 n2 5 n3 1",
  ])
  func `a claim round-trips through text`(_ text: String) throws {
    var reader = try TokenReader(text)
    #expect(try Claim(&reader).text == text)
    #expect(reader.isAtEnd)
  }

  @Test(arguments: ["order b a b", "order 0", "order B", "order impossible", "snapshot n1", "say a"])
  func `malformed claims are rejected`(_ text: String) throws {
    var reader = try TokenReader(text)
    #expect(throws: Diagnostic.self) { try Claim(&reader) }
  }
}
