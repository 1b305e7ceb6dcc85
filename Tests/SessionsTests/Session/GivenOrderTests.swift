import Checkers
import Engine
import Sessions
import Systems
import Testing

/// An order that somebody gives to the clients' operations, and the checker that searches for one.
@Suite struct GivenOrderTests {
  /// Three replicas, each with a client that takes its time.
  private func play(_ lines: [String], seed: UInt64 = 1, until end: String = "9s") throws -> any World {
    var reader = ScenarioReader(systems: .netsplit)
    let head =
      ["system register-3", "seed \(seed)", "nodes n1 n2 n3"]
      + ["kim near n3", "lee near n1", "sam near n2"].map { "client \($0) timeout 9s" } + ["link all 500ms"]
    for (index, text) in (head + lines).enumerated() { try reader.read(text, line: index + 1) }
    let run = try Run(
      name: "test", scenario: reader.finish(), branches: Branches(end: try Position(parsing: end)))
    return Playback(playing: run).world
  }
  private func given(_ text: String) throws -> GivenOrder {
    var reader = try TokenReader(text)
    return try GivenOrder(&reader)
  }
  /// Two writes at once, then a read of the one that was asked for first.
  private static let atOnce = [
    "1s op kim write dose 5", "1400ms op lee write dose 10", "4s op sam read dose",
  ]

  @Test func `of two writes at once either may have been the first, and the read says which`() throws {
    let judge = OrderJudge(try play(Self.atOnce))
    #expect(judge.flaw(of: try given("b a c")) == nil)
    #expect(judge.flaw(of: try given("2 1 3")) == nil, "numbers name the operations as well")
    #expect(judge.flaw(of: try given("a b c")) == .unread(2, value: .text("10")))
    #expect(judge.steps(of: [1, 0]).values == [.text("10"), .text("5")])
  }

  @Test func `an operation that had ended comes before one that was asked for later`() throws {
    let judge = OrderJudge(try play(Self.atOnce))
    #expect(judge.flaw(of: try given("c b a")) == .reversed(first: 1, second: 2))
    #expect(judge.flaw(of: try given("b a")) == .missing(2))
    #expect(judge.flaw(of: try given("b a c g")) == .unknown(6))
  }

  @Test func `a write without an answer may have taken effect, or not`() throws {
    let lines = ["1s op kim write dose 5", "4s op lee write dose 10", "4100ms cut n1>lee"]
    let unread = OrderJudge(try play(lines))
    #expect(unread.flaw(of: try given("a")) == nil)
    #expect(unread.flaw(of: try given("a b")) == nil)
    let read = OrderJudge(try play(lines + ["6s op sam read dose"]))
    #expect(read.flaw(of: try given("a b c")) == nil)
    #expect(read.flaw(of: try given("a c")) == .unread(2, value: .text("5")))
  }

  @Test func `an operation has no room if only the others have an order`() throws {
    let lines = [
      "set mode local", "1s op kim write dose 5", "3s op lee write dose 10",
      "3100ms partition n1 n3 | n2 sam",
      "5s op kim read dose", "7s op sam read dose",
    ]
    let judge = OrderJudge(try play(lines))
    #expect(judge.flaw(of: try given("impossible d")) == nil)
    #expect(judge.flaw(of: try given("impossible c")) == .stillImpossible(without: 2))
    #expect(OrderJudge(try play(Self.atOnce)).flaw(of: try given("impossible c")) == .possible)
  }

  /// All orders of all subsets that have at least the answered operations.
  private func orders(_ rest: [Int], from order: [Int] = []) -> [[Int]] {
    [order] + rest.flatMap { next in orders(rest.filter { $0 != next }, from: order + [next]) }
  }

  @Test(arguments: [UInt64(1), 2, 3, 4, 5, 6])
  func `there is a right order exactly when the checker finds one`(_ seed: UInt64) throws {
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
      let judge = OrderJudge(world)
      let verdict = Linearizability.check(world.history, of: world).1.verdict
      let found = orders(Array(judge.operations.indices)).contains { judge.flaw(of: .order($0)) == nil }
      #expect(found == (verdict == .ok), "\(lines)")
      verdicts.insert(verdict)
    }
    #expect(verdicts.contains(.ok))
  }

  @Test(arguments: [
    "label n1 3 n2 5 before", "order b a c", "order impossible ab", "snapshot n1 3 n2 5 n3 1",
  ])
  func `a claim reads back what it prints`(_ text: String) throws {
    var reader = try TokenReader(text)
    #expect(try Claim(&reader).text == text)
    #expect(reader.isAtEnd)
  }

  @Test(arguments: ["order b a b", "order 0", "order B", "order impossible", "snapshot n1", "say a"])
  func `a claim that cannot be is refused`(_ text: String) throws {
    var reader = try TokenReader(text)
    #expect(throws: Diagnostic.self) { try Claim(&reader) }
  }
}
