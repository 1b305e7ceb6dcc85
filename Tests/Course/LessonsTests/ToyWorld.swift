import Conditions
import Engine
import Lessons
import Sessions

/// The schema of a made-up system, with tables, globals and parameters that cover every type.
let toySchema = Schema(
  description: SystemDescription(
    name: "toy", version: 1, title: "Toy", summary: "nothing", sources: [], omissions: "everything",
    nodes: ["n1", "n2", "n3"], clients: [Client(name: "west", near: "n1"), Client(name: "east", near: "n2")]),
  parameters: [
    ParameterSchema(
      name: "rule", type: .symbol(["alone", "majority"]), summary: "", rangeText: "alone majority",
      value: .text("alone"))
  ],
  requests: [Usage("read", ["KEY"], ""), Usage("write", ["KEY", "VALUE"], "")],
  messageKinds: ["vote", "copy"], timers: ["beat"], nodeFields: [],
  globals: [
    FieldSchema("load", .number, ""), FieldSchema("rate", .percent, ""), FieldSchema("refused", .int, ""),
  ],
  tables: [
    TableSchema(
      "nodes", "",
      [
        FieldSchema("name", .node, ""), FieldSchema("up", .bool, ""),
        FieldSchema("role", .symbol(["leader", "replica", "n2"]), ""), FieldSchema("term", .int, ""),
        FieldSchema("vector", .clock, ""), FieldSchema("log", .list(.int), ""),
        FieldSchema("error", .time, "", needsGlobalView: true), FieldSchema("follows", .node, ""),
        FieldSchema("label", .text, ""),
      ]),
    TableSchema(
      "ops", "",
      [
        FieldSchema("client", .node, ""), FieldSchema("kind", .text, ""), FieldSchema("key", .text, ""),
        FieldSchema("value", .any, ""), FieldSchema("acked", .bool, ""),
        FieldSchema("status", .symbol(["pending", "ok", "refused", "timeout"]), ""),
        FieldSchema("latency", .time, ""), FieldSchema("attempts", .int, ""),
      ]),
    TableSchema("faults", "", [FieldSchema("verb", .text, ""), FieldSchema("at", .time, "")]),
    TableSchema("empty", "", [FieldSchema("size", .int, "")]),
  ])

let toyRoster = Roster(nodes: toySchema.description.nodes, clients: toySchema.description.clients)
let toyScope = ConditionScope(
  toySchema, roster: toyRoster, goals: ["g1"], runs: ["alone", "majority"])

/// A fake world that contains only the tables and globals it's given.
struct ToyWorld: World {
  var instant = Instant.zero
  var tables: [String: [[Value]]] = [:]
  var globals: [String: Value] = [:]

  var schema: Schema { toySchema }
  var setup: Setup { Setup(seed: 7, roster: toyRoster) }
  var now: Instant { instant }
  var parameters: [ParameterSchema] { toySchema.parameters }

  /// Blanks every column that wasn't requested, so that tests catch a condition that reads an undeclared
  /// column.
  func rows(of table: String, columns: ColumnSet) -> [[Value]]? {
    tables[table]?.map { row in row.indices.map { columns.contains($0) ? row[$0] : .none } }
  }

  func global(_ name: String) -> Value? { globals[name] }

  /// A world with three nodes: n1 is the leader in term 1, n2 is the leader in term 2, and n3 is down.
  static let sample = ToyWorld(
    instant: Instant.zero + .seconds(5),
    tables: [
      "nodes": [
        node("n1", up: true, "leader", term: 1, [1, 0, 0], log: [1, 3, 2], error: .milliseconds(-400)),
        node("n2", up: true, "leader", term: 2, [1, 2, 0], log: [], error: .zero),
        node("n3", up: false, "replica", term: 2, [0, 0, 0], log: [7], error: .milliseconds(30)),
      ],
      "ops": [
        op("west", "write", "x", .text("book"), "ok", 100, 1),
        op("east", "write", "x", .none, "timeout", 1_000, 2),
        op("east", "read", "y", .int(4), "ok", 300, 1), op("west", "read", "y", .none, "pending", nil, 1),
      ],
      "faults": [[.text("crash"), .time(.seconds(1))], [.text("heal"), .time(.seconds(2))]], "empty": [],
    ],
    globals: ["load": .number(0.25), "rate": .percent(ppm: 250_000), "refused": .int(3)])

  static func node(
    _ name: String, up: Bool, _ role: String, term: Int, _ vector: [Int], log: [Int], error: Duration
  ) -> [Value] {
    [
      .text(name), .bool(up), .text(role), .int(term), .clock(vector), .list(log.map(Value.int)),
      .time(error),
      name == "n1" ? .none : .text("n1"), .text("the node \(name)"),
    ]
  }

  static func op(
    _ client: String, _ kind: String, _ key: String, _ value: Value, _ status: String, _ latency: Int?,
    _ attempts: Int
  ) -> [Value] {
    [
      .text(client), .text(kind), .text(key), value, .bool(status == "ok"), .text(status),
      latency.map { .time(.milliseconds($0)) } ?? .none, .int(attempts),
    ]
  }
}

/// The rest of a world, in which nothing ever happens.
extension ToyWorld {
  var isManualScheduling: Bool { false }
  var isWorkloadOn: Bool { true }

  func node(_ id: NodeID) -> NodeSnapshot { preconditionFailure("a toy has only tables") }
  func condition(of id: NodeID) -> NodeCondition { .up }
  func slowdown(of id: NodeID) -> Int { 1 }
  func disk(of id: NodeID) -> [Field] { [] }

  var inFlightMessages: [MessageSnapshot] { [] }
  var hasInFlightMessages: Bool { false }
  func link(from: NodeID, to: NodeID) -> LinkSnapshot { preconditionFailure("a toy has no links") }
  var hasDefaultLinks: Bool { true }
  var partitionSides: [[NodeID]] { [] }

  var traceCount: Int { 0 }
  func traceView(_ index: Int) -> TraceEntry { preconditionFailure("a toy has no trace") }
  func traceKind(_ index: Int) -> TraceEntry.Kind { traceView(index).kind }
  func traceEvent(_ index: Int) -> TraceEvent { traceView(index).event }
  func losses(since oldest: Instant, inLast maxCount: Int) -> [Int] { [] }
  var landmarkCount: Int { 0 }
  func traceIndex(ofLandmark index: Int) -> Int { index }
  var epochChangeCount: Int { 0 }
  func epochChange(_ index: Int) -> EpochChange { preconditionFailure("a toy has no epochs") }

  var history: [Engine.Operation] { [] }
  var operationCount: Int { 0 }
  func operation(_ number: Int) -> Engine.Operation { history[number] }
  func initialValue(of key: String) -> Value { .none }

  var eventCount: Int { 0 }
  var eventsAtNow: Int { 0 }
  var nextEventTime: Instant? { nil }
  var stopReason: CommandError? { nil }
  var stateBytes: Int { 0 }
  var traceBytes: Int { 0 }
  var ignoredCommands: [IgnoredCommand] { [] }
  var restarted: any World { self }
  mutating func run(until end: Instant) { instant = end }
  mutating func run(until end: Instant, maxEvents: Int) -> Bool { true }
  func validate(_ command: Command) throws(CommandError) {}
  mutating func apply(_ command: Command, by origin: Origin) throws(CommandError) {}
  mutating func replay(_ command: Command, by origin: Origin) {}

  var violations: [String] { [] }
  var falseRefusals: [FalseRefusal] { [] }
  var unmetEventualInvariants: [String] { [] }
  var progressCounts: [Int] { [] }
  var recoveryTime: Duration { .zero }
  var unmetAssumption: String? { nil }
  func settingConflicts(assuming changes: [String: Value]) -> [String] { [] }

  func memory(of id: NodeID) -> NodeMemory? { nil }
  func isUnchanged(_ memory: NodeMemory, _ id: NodeID) -> Bool { false }
  func lamport(of id: NodeID) -> Int { 0 }
  func timers(of id: NodeID) -> [TimerView] { [] }
  func clockChanges(of id: NodeID) -> [ClockChange] { [] }
  func digest(of scope: DigestScope, stride: Int) -> UInt64 { 0 }
}

/// Parses and type-checks a condition, by default against the toy system.
func checkedCondition(
  _ text: String, as type: ValueType? = .bool, in scope: ConditionScope = toyScope
) throws -> CheckedCondition {
  try ConditionCheck.check(try ConditionText.parse(text, at: SourceLocation(1, 1)), as: type, in: scope)
}

/// Returns a condition's error as `column: message`, or "nothing" if it's valid.
func conditionError(_ text: String) -> String {
  do {
    _ = try checkedCondition(text)
    return "nothing"
  } catch let error as Diagnostic {
    return "\(error.column): \(error.message)"
  } catch {
    return "\(error)"
  }
}

extension Random {
  mutating func pick(_ range: Range<Int>) -> Int { range.lowerBound + Int(below(Int64(range.count))) }
  mutating func pick(_ range: ClosedRange<Int>) -> Int { range.lowerBound + Int(below(Int64(range.count))) }
}
