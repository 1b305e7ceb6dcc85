import Engine
import Sessions
import Systems
import Testing

@testable import Conditions
@testable import Lessons

@Suite struct LinearizableConditionTests {
  /// Plays a script against `heartbeat-failover` and returns the final value of each condition.
  private func values(_ texts: [String], _ lines: [String]) throws -> [Value] {
    let schema = try Catalog.netsplit.entry(named: "heartbeat-failover").schema
    let roster = Roster(nodes: schema.description.nodes, clients: schema.description.clients)
    let script = try ScriptText.read(lines, commandText: CommandText(roster: roster, schema: schema))
    let scenario = Scenario(
      system: try Catalog.netsplit.entry(named: "heartbeat-failover"), seed: 1, roster: roster,
      script: script.commands)
    let run = Run(
      name: "run", scenario: scenario, branches: Branches(end: script.until ?? Position(.zero)))
    let conditions = try texts.map { text in
      try ConditionCheck.check(
        ConditionText.parse(text, at: SourceLocation(1, 1)), as: .bool,
        in: ConditionScope(schema, roster: roster))
    }
    return try conditions.map { condition in
      let driver = WorldDriver(playing: run, observer: ConditionObserver(condition))
      let value = try #require(driver.observer as? ConditionObserver).evaluator.value(in: driver.world)
      // An evaluator that didn't observe the run must get the same result by scanning the whole history.
      #expect(Evaluator(condition).value(in: driver.world) == value || condition.text.contains("ever"))
      return value
    }
  }

  private let splitBrainScript = [
    "1s partition n1 west | n2 n3 east", "3s op west write cart book", "4s op east write cart lamp",
    "4s op west write hat red",
  ]

  @Test func `a read that misses an acknowledged write makes its key non-linearizable`() throws {
    #expect(
      try values(
        [
          "linearizable(\"cart\")", "linearizable(\"hat\")", "not linearizable(\"cart\")",
          "ever(linearizable(\"cart\"))", "linearizable(\"nothing\")",
        ], splitBrainScript + ["5s op east read cart", "until 6s"])
        == [.bool(false), .bool(true), .bool(true), .bool(true), .bool(true)])
  }

  @Test func `a history stays linearizable until a read exposes the conflict`() throws {
    #expect(try values(["linearizable(\"cart\")"], splitBrainScript + ["until 6s"]) == [.bool(true)])
  }
}
