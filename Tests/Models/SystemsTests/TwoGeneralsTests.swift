import Engine
import Sampling
import Sessions
import Testing

@testable import Systems

@Suite struct TwoGeneralsTests {
  /// Returns how scripts refer to the nth message of the exchange.
  private static func name(of message: Int) -> String {
    if message == 1 { return "g1>g2 plan#1" }
    return message % 2 == 0 ? "g2>g1 ack#\(message / 2)" : "g1>g2 ack#\(message / 2)"
  }

  /// Returns whether each general attacks at dawn when the given message, if any, is dropped.
  private static func decisions(
    _ k: Int, _ g1: TwoGenerals.Rule, _ g2: TwoGenerals.Rule, dropping message: Int?
  ) throws -> (g1: Bool, g2: Bool) {
    let roster = Roster(nodes: ["g1", "g2"])
    var system = TwoGenerals()
    system.k = k
    system.g1Rule = g1
    system.g2Rule = g2
    var world = Simulation(system, setup: Setup(seed: 1, roster: roster))
    if let message {
      let text = CommandText(roster: roster, schema: world.schema)
      try world.apply(text.parse("drop \(name(of: message))"), by: .learner)
    }
    world.run(until: Instant(microseconds: 9_000_000))
    let choices = world.replicas.map(\.process?.disk.decision)
    return (try #require((choices[0] ?? nil) as Bool?), try #require((choices[1] ?? nil) as Bool?))
  }

  /// Returns the rules worth testing with `k` acknowledgments.
  private static func rules(_ k: Int) -> [TwoGenerals.Rule] {
    let numbered: [TwoGenerals.Rule] = [.first, .second, .third, .fourth, .fifth, .sixth, .seventh]
    return numbered.prefix(k + 1) + [.last, .never]
  }

  @Test(.long) func `every protocol that wins without loss fails when some message is lost`() throws {
    var winningCount = 0
    var safeProtocols: [String] = []
    for k in 0...6 {
      let rulePairs = Self.rules(k).flatMap { rule in Self.rules(k).map { (rule, $0) } }
      for (g1Rule, g2Rule) in rulePairs {
        let lossless = try Self.decisions(k, g1Rule, g2Rule, dropping: nil)
        let criticalMessages = try (1...k + 1).filter { message in
          let outcome = try Self.decisions(k, g1Rule, g2Rule, dropping: message)
          return outcome.g1 != outcome.g2
        }
        if lossless.g1, lossless.g2 {
          winningCount += 1
          #expect(!criticalMessages.isEmpty, "k \(k), g1 \(g1Rule), g2 \(g2Rule)")
        } else if lossless.g1 == lossless.g2, criticalMessages.isEmpty {
          safeProtocols.append("\(k) \(g1Rule) \(g2Rule)")
        }
      }
    }
    #expect(winningCount > 200)
    // The only safe protocol is never to attack.
    #expect(safeProtocols == (0...6).map { "\($0) never never" })
  }

  @Test func `when both wait for the last message, only its loss splits the generals`() throws {
    for k in 0...6 {
      let criticalMessages = try (1...k + 1).filter {
        let outcome = try Self.decisions(k, .last, .last, dropping: $0)
        return outcome.g1 != outcome.g2
      }
      #expect(criticalMessages == [k + 1])
    }
  }

  @Test func `each delivered message adds one level of knowledge`() throws {
    for k in 0...6 {
      let world = try play("two-generals", "set k \(k)", until: "9s")
      let lastOddMessage = k % 2 == 0 ? k + 1 : k
      let lastEvenMessage = k % 2 == 0 ? k : k + 1
      #expect(world.field("g1", "knows") == .int(max(1, lastEvenMessage)), "\(world.traceDump)")
      #expect(world.field("g2", "knows") == .int(lastOddMessage))
    }
    let world = try play("two-generals", "set k 2", until: "9s")
    #expect(world.field("g1", "ladder") == .text("I know that he knows"))
    #expect(world.field("g2", "ladder") == .text("I know that he knows that I know"))
  }

  @Test func `both attack if no messenger is captured`() throws {
    for k in 0...6 {
      let world = try play("two-generals", "set k \(k)", until: "9s")
      #expect(world.global("victories") == .int(1) && world.global("alone") == .int(0), "\(world.traceDump)")
    }
  }

  @Test func `extra copies make disagreement exponentially rarer, but never impossible`() throws {
    // With 30% loss and no acknowledgments, g1 attacks alone if every copy is lost: probability 0.3^copies.
    let nights = Sample.count(1_000, full: 10_000)
    for (copies, probability) in [(1, 0.3), (2, 0.09), (4, 0.0081)] {
      let script =
        "link all 1s loss 30%\nset k 0\nset dawn 2s\nset nights \(nights)\nset copies \(copies)"
      let world = try play("two-generals", seed: 5, script, until: "\(nights * 3)s")
      guard case .int(let alone) = world.global("alone"), case .int(let dawns) = world.global("dawns") else {
        Issue.record("the metrics are missing")
        return
      }
      let expected = Double(nights) * probability
      let deviation = (expected * (1 - probability)).squareRoot()
      #expect(dawns == nights)
      #expect(abs(Double(alone) - expected) < 3.3 * deviation, "\(copies) copies: \(alone) of \(nights)")
    }
  }
}
