import Engine
import Sampling
import Sessions
import TestSupport
import Testing

@testable import Conditions
@testable import Lessons

/// A sample lesson, and a scope for checking conditions against it.
private struct Fixture {
  let lesson: Lesson
  let scope: ConditionScope

  init() throws {
    lesson = try SampleLesson.failover.lesson()
    let schema = lesson.scenario.system.schema
    scope = ConditionScope(
      schema, roster: lesson.scenario.roster, goals: ["g1"], runs: ["alone"])
  }

  func condition(_ text: String, as type: ValueType? = .bool) throws -> CheckedCondition {
    try ConditionCheck.check(ConditionText.parse(text, at: SourceLocation(1, 1)), as: type, in: scope)
  }
}

/// Samples conditions as a run plays, and checks the event log's vector timestamps against the engine's.
private struct Sampler: Observer {
  var evaluators: [Evaluator]
  var log = EventLog()
  /// The number of observations between samples.
  var stride = 1
  private(set) var observationCount = 0
  var values: [[Value]] = []
  var timestampMismatches: [String] = []
  var times: [Instant] = []

  mutating func observe(_ world: any World) {
    for index in evaluators.indices { evaluators[index].observe(world) }
    observationCount += 1
    if observationCount % stride == 0 {
      values.append(evaluators.map { $0.value(in: world) })
      times.append(world.now)
    }
    log.update(from: world)
    for node in world.nodes + world.roster.ids.map({ world.node($0) }).filter(\.isClient) {
      let lastRow = log.rows.last { $0[1] == .text(node.name) && $0[4] != .none }
      let timestamp = lastRow.map { $0[4] } ?? .clock(Array(repeating: 0, count: node.vector.count))
      if timestamp != .clock(node.vector) {
        timestampMismatches.append("\(node.name) at \(world.now): \(timestamp)")
      }
    }
  }
}

/// Tests the condition language's built-in functions and their documentation.
@Suite struct ConditionKeywordTests {
  @Test func `every example in the help is a valid condition`() throws {
    let fixture = try Fixture()
    for word in ConditionKeyword.all {
      let expression = try ConditionText.parse(word.example, at: SourceLocation(1, 1))
      #expect(try ConditionText.parse(expression.text, at: SourceLocation(1, 1)) == expression)
      #expect(throws: Never.self, "\(word.name): \(word.example)") { try fixture.condition(word.example) }
      #expect(!word.summary.isEmpty && !word.synopsis.isEmpty)
    }
  }

  @Test func `the help documents every keyword, operator and unit`() {
    let names = ConditionKeyword.all.map(\.name)
    #expect(Set(names).count == names.count)
    let words =
      Quantifier.allCases.map(\.rawValue) + Aggregate.allCases.map(\.rawValue)
      + TemporalOperator.allCases.map(\.rawValue) + ["held", "before", "at", "in_run"] + [
        "where", "and", "or", "not",
      ]
    for word in words { #expect(names.contains(word), "\(word)") }
    let forms = ConditionKeyword.all.map(\.synopsis).joined(separator: " ")
    for symbol in Operator.allCases { #expect(forms.contains(symbol.rawValue), "\(symbol.rawValue)") }
    for unit in ["us", "ms", "s", "m", "h", "d", "%", "ppm"] {
      #expect(ConditionKeyword.named("number")?.summary.contains(unit) == true)
    }
  }

  @Test func `the checker knows every function in the help`() throws {
    let fixture = try Fixture()
    for name in ConditionKeyword.functionNames {
      let error = #expect(throws: Diagnostic.self) { try fixture.condition("\(name)(1, 2, 3) == 1") }
      #expect(error?.message.contains("is not known") == false, "\(name)")
    }
  }

  @Test(arguments: [
    ("concurrent(n1, n2)", "12: \"concurrent\" takes two events or two timestamps; found a node"),
    (
      "any(a, b in ops where happened_before(a, b))",
      "39: \"happened_before\" compares vector timestamps, and a row of ops has none"
    ),
    ("concurrent(n1.vector)", "1: \"concurrent\" takes two arguments, found 1"),
    ("link(n1, n2) == 1", "1: \"link\" must be followed by a field: link(n1, n2).rtt"),
    ("link(n1, n2).rt > 1s", "14: links has no field \"rt\"; did you mean \"rtt\"?"),
    ("link(n1, west).rtt > 1s", "10: west is a client; the table of links is about nodes"),
    ("link(n1).rtt > 1s", "1: \"link\" takes two nodes, found 1: link(n1, n2).rtt"),
    ("reachable(n1, 3)", "15: \"reachable\" takes two nodes, found a whole number"),
    ("at(n1.up, n2.up)", "4: found \"n1\", expected a time such as 4s"),
    ("at(3, n2.up)", "4: found \"3\", expected a time such as 4s"),
  ])
  func `invalid arguments are reported with their column`(_ text: String, _ message: String) throws {
    let fixture = try Fixture()
    let error = #expect(throws: Diagnostic.self) { try fixture.condition(text) }
    #expect(error.map { "\($0.column): \($0.message)" } == message)
  }

  private func play(
    _ conditions: [String], seed: UInt64 = 21, stride: Int = 1, until end: Duration = .seconds(4)
  ) throws -> (sampler: Sampler, world: any World) {
    let fixture = try Fixture()
    var scenario = fixture.lesson.scenario
    scenario.seed = seed
    let schema = scenario.system.schema
    let script = try ScriptText.read(
      [
        "1s partition n1 west | n2 n3 east", "1500ms op west write cart \"book\"",
        "2s op east write cart \"lamp\"", "2500ms crash n3", "2800ms duplicate n2>n1 heartbeat#5", "3s heal",
        "3200ms restart n3", "until 4s",
      ], commandText: CommandText(roster: scenario.roster, schema: schema))
    let evaluators = try conditions.map { Evaluator(try fixture.condition($0, as: nil)) }
    let run = Run(
      name: "main", scenario: scenario,
      branches: Branches(
        commands: script.commands.filter { $0.position.instant <= .zero + end }, end: Position(.zero + end)))
    let driver = WorldDriver(playing: run, observer: Sampler(evaluators: evaluators, stride: stride))
    return (try #require(driver.observer as? Sampler), driver.world)
  }

  @Test(arguments: [21, 22, 23] as [UInt64])
  func `timestamps rebuilt from the trace match the engine's`(_ seed: UInt64) throws {
    let (sampler, world) = try play([], seed: seed)
    #expect(sampler.timestampMismatches == [])
    #expect(sampler.log.rows.count > 100 && world.rows(of: "events") == sampler.log.rows)
  }

  @Test(.long) func `an incremental query over events matches a full scan`() throws {
    let filters = [
      "concurrent(a, b) and a.lamport + 5 <= b.lamport", "happened_before(a, b) and a.lamport >= b.lamport",
      "happened_before(a, b) and a.kind == send and b.kind == receive and a.message == b.message",
    ]
    // A filter that depends on `now` can't be cached, so it rescans all rows every time.
    let incrementalQueries = filters.map { "count(a, b in events where \($0))" }
    let fullScanQueries = filters.map { "count(a, b in events where \($0) and now >= 0s)" }
    let lossQueries = ["any(events where kind == lost)", "no(events where kind == lost)"]
    let (sampler, world) = try play(
      incrementalQueries + fullScanQueries + lossQueries, stride: 5,
      until: .milliseconds(2_100))
    let finalValues = sampler.evaluators.map { $0.value(in: world) }
    #expect(Array(finalValues[..<3]) == Array(finalValues[3..<6]))
    #expect(finalValues[0] != .int(0) && finalValues[1] == .int(0) && finalValues[2] != .int(0))
    #expect(finalValues[6] == .bool(true) && finalValues[7] == .bool(false))
    #expect(sampler.values.count >= 5)
    for (time, values) in zip(sampler.times, sampler.values) {
      #expect(Array(values[..<3]) == Array(values[3..<6]), "at \(time)")
    }
  }

  @Test func `the at operator returns the value that held at the given time`() throws {
    let (sampler, _) = try play([
      "at(2s, count(nodes where role == primary) >= 2)", "at(500ms, count(nodes where role == primary) == 1)",
      "at(9s, n1.up)", "at(2700ms, n3.down)", "at(3500ms, n3.down)",
      "count(nodes where role == primary) >= 2",
    ])
    let finalValues = try #require(sampler.values.last)
    #expect(finalValues == [.bool(true), .bool(true), .none, .bool(true), .bool(false), finalValues[5]])
    for (time, values) in zip(sampler.times, sampler.values) where time - .zero < .seconds(2) {
      #expect(values[0] == .none)
    }
    // `at(2s, ...)` takes its value from the last event at or before 2 s.
    let valueAtTwoSeconds = sampler.times.lastIndex { $0 - .zero <= .seconds(2) }.map {
      sampler.values[$0][5]
    }
    #expect(valueAtTwoSeconds == finalValues[0])
  }

  @Test func `links are looked up by their endpoints`() throws {
    let (sampler, _) = try play([
      "ever(not reachable(n1, n2))", "reachable(n1, n2)", "link(n1, n2).rtt == 40ms", "link(n1, n1).cut",
      "ever(link(n1, n2).cut and reachable(n2, n3))", "ever(not reachable(n2, n3) and not link(n2, n3).cut)",
    ])
    #expect(
      sampler.values.last == [
        .bool(true), .bool(true), .bool(true), .none, .bool(true), .bool(true),
      ])
  }
}
