import Checkers
import Engine
import Sampling
import Systems
import Testing

/// Tests the behavior documented on `Forum`. Replicas are 40 ms apart, and send their writes after 500 ms.
@Suite struct ForumTests {
  private static let post = "0s op alice write question lunch\n"

  @Test func `a token makes a lagging replica wait, and fails a read whose write is stranded`() throws {
    func read(token: String, after fault: String) throws -> Operation {
      let script = "set token \(token)\n\(Self.post)10ms \(fault)\n10ms op alice read question"
      return try #require(try play("forum", script, until: "2s").operation(by: "alice"))
    }
    #expect(try read(token: "off", after: "cut alice-us").output == Value.none)
    let delayedRead = try read(token: "writes", after: "cut alice-us")
    #expect(delayedRead.output == .text("lunch") && delayedRead.returned == .zero + .milliseconds(581))
    #expect(try read(token: "writes", after: "crash us").status == .timeout)
  }

  @Test func `causal delivery holds a write back until everything its replica had has arrived`() throws {
    let script = "set delivery causal\ncut us-asia\n\(Self.post)1s op bob write photo cat\n3s restore all"
    let before = try play("forum", script, until: "2900ms")
    #expect(before.field("asia", "keys") == .list([]) && before.field("asia", "held_back") == .int(1))
    #expect(try play("forum", script, until: "4s").field("asia", "applied") == .clock([1, 1, 0]))
  }

  @Test(.long, arguments: ["fifo", "causal"])
  func `replicas converge after random faults`(_ delivery: String) throws {
    let violations = try guaranteesViolatedUnderChaos(
      in: "forum", with: ["token": .text("all"), "delivery": .text(delivery)], seeds: 0..<15)
    #expect(
      violations == [], "netsplit chaos forum --seeds 0...14 --set token=all --set delivery=\(delivery)")
  }

  // MARK: Against the checkers

  /// Plays random crashes, cuts and requests. A client has one request at a time, and each key has one
  /// writer, because causal memory doesn't allow for last write wins among concurrent writes.
  private func randomRun(seed: UInt64, token: String, delivery: String, length: Int) throws -> any World {
    let entry = try Catalog.netsplit.entry(named: "forum")
    let roster = entry.schema.roster()
    let text = CommandText(roster: roster, schema: entry.schema)
    var world = entry.makeWorld(Setup(seed: seed, roster: roster))
    var random = Random(seed: seed, stream: "forum")
    func pick(_ names: [String]) -> String { names[Int(random.below(Int64(names.count)))] }
    func run(_ line: String) throws { world.replay(try text.parse(line), by: .script) }
    let clients = roster.clients.map(\.name)
    for line in ["set token \(token)", "set delivery \(delivery)", "set interval 100ms"] { try run(line) }
    while world.operationCount < length {
      let node = pick(roster.nodes)
      let client = pick(clients)
      switch random.below(16) {
      case 0: try run("crash \(node)")
      case 1: try run("cut \(node)-\(pick(roster.nodes.filter { $0 != node }))")
      case 2: try run("cut \(client)-\(node)")
      case 3: try run(pick(["restore all", "restart \(node)"]))
      case 4: for node in roster.nodes { try run("restart \(node)") }
      case _ where world.operation(by: client)?.status == .pending: break
      case 5...8: try run("op \(client) write \(client)\(pick(["1", "1", "2"])) v\(world.operationCount)")
      default: try run("op \(client) read \(pick(clients))\(pick(["1", "1", "2"]))")
      }
      world.run(until: world.now + .milliseconds(100))
    }
    return world
  }

  /// Returns the models that the checkers reject the whole history under.
  private func violatedModels(in world: any World) throws -> Set<Consistency> {
    let history = History(world.history, roster: world.roster)
    return Set(try Consistency.allCases.filter { try $0.check(history).verdict != .ok })
  }

  /// Returns the models that the system's own table and metric report as violated.
  private func reportedModels(in world: any World) -> Set<Consistency> {
    let names = world.column("guarantee", of: "anomalies")
    return Set(
      Consistency.allCases.filter {
        $0 == .causal
          ? world.global("is_causal") == .bool(false)
          : names.contains(.text($0.rawValue.replacing("-", with: "_")))
      })
  }

  /// Two writes overtake the question, which random runs with tokens rarely manage.
  private static let overtaking = """
    0s cut us-asia
    1s op bob read question
    1100ms op bob write answer pizza
    1200ms crash us
    1200ms op alice write photo cat
    3s op carol read answer
    3100ms op carol read photo
    3200ms op carol read question
    """

  static let promises: [(token: String, delivery: String, holds: Set<Consistency>)] = [
    ("off", "fifo", []), ("off", "causal", []), ("writes", "fifo", [.readYourWrites]),
    ("writes", "causal", [.readYourWrites]), ("all", "fifo", [.readYourWrites, .monotonicReads]),
    ("all", "causal", Set(Consistency.allCases)),
  ]

  @Test(.long, arguments: promises)
  func `the checkers confirm what each setting promises, and refute everything else`(
    _ token: String, _ delivery: String, _ holds: Set<Consistency>
  ) throws {
    let script = "set token \(token)\nset delivery \(delivery)\n\(Self.post)\(Self.overtaking)"
    var everViolated = try violatedModels(in: play("forum", script))
    #expect(everViolated.isDisjoint(with: holds))
    for seed in UInt64(0)..<Sample.count(30, full: 500) {
      let world = try randomRun(seed: seed, token: token, delivery: delivery, length: 100)
      let violated = try violatedModels(in: world)
      #expect(violated.isDisjoint(with: holds), "seed \(seed)")
      #expect(reportedModels(in: world).isSubset(of: violated), "seed \(seed)")
      everViolated.formUnion(violated)
    }
    #expect(everViolated.union(holds) == Set(Consistency.allCases))
  }

  @Test(.long)
  func `a short run reports exactly what the checkers find`() throws {
    var violationCount = 0
    for seed in UInt64(0)..<150 {
      let world = try randomRun(seed: seed, token: "off", delivery: "fifo", length: 24)
      let violated = try violatedModels(in: world)
      #expect(reportedModels(in: world) == violated, "seed \(seed)")
      if !violated.isEmpty { violationCount += 1 }
    }
    #expect((10..<140).contains(violationCount))
  }
}
