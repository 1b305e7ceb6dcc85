import Engine
import Sampling
import Sessions
import Systems
import Testing
import Workloads

/// A small sample of what `netsplit chaos` does with thousands of seeds.
@Suite struct ChaosTests {
  private static func chaos(
    _ system: String, _ settings: [(String, Value)] = [], until seconds: Int64 = 60,
    kinds: [FaultKind]? = nil
  ) throws -> Chaos {
    let entry = try Catalog.netsplit.entry(named: system)
    return Chaos(
      entry, until: Instant(microseconds: seconds * 1_000_000),
      settings: settings.map { .set(parameter: $0.0, to: $0.1) }, kinds: kinds)
  }

  private static func reproductionHint(_ seed: UInt64, _ system: String, _ settings: [(String, Value)])
    -> Comment
  {
    let options = settings.map { " --set \($0.0)=\($0.1)" }.joined()
    return "reproduce: netsplit run \(system) --seed \(seed) --faults \(seed) --until 60s\(options)"
  }

  /// A system and the settings to run it with.
  struct Case: Sendable, CustomTestStringConvertible {
    let system: String
    let settings: [(String, Value)]

    init(_ system: String, _ settings: (String, Value)...) {
      self.system = system
      self.settings = settings
    }

    var testDescription: String { ([system] + settings.map { "\($0.0)=\($0.1)" }).joined(separator: " ") }
  }

  @Test(
    .long,
    arguments: [
      Case("heartbeat-failover", ("rule", .text("majority"))), Case("replicated-kv"), Case("udp-and-tcp"),
      Case("udp-and-tcp", ("transport", .text("tcp"))), Case("failure-detector"), Case("voting"),
      Case("forum"),
    ]) func `a system upholds its guarantees under every fault it claims to survive`(_ testCase: Case) throws
  {
    let chaos = try Self.chaos(testCase.system, testCase.settings)
    var faultCount = 0
    var acknowledgedCount = 0
    for seed in UInt64(0)..<60 {
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      let violations = RunVerdict(of: run.world, requiresProgress: true).violations
      #expect(
        violations.map(\.summary) == [], Self.reproductionHint(seed, testCase.system, testCase.settings))
      faultCount += run.world.rows(of: "faults")?.count ?? 0
      acknowledgedCount += run.world.history.count(where: \.isAcknowledged)
    }
    #expect(faultCount > 1_000, "the plans are too mild to prove anything")
    #expect(
      acknowledgedCount > 500 || chaos.entry.schema.requests.isEmpty, "too few operations were acknowledged")
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names))
  func `every system survives a few seeds of random faults`(_ system: String) throws {
    // These two default to the broken rule that their lesson starts with.
    let fixes: [String: [(String, Value)]] = [
      "heartbeat-failover": [("rule", .text("majority"))], "lww-register": [("stamp", .text("version"))],
    ]
    let settings = fixes[system] ?? []
    let chaos = try Self.chaos(system, settings)
    for seed in UInt64(0)..<3 {
      #expect(try chaos.failure(of: seed)?.violation == nil, Self.reproductionHint(seed, system, settings))
    }
  }

  /// Classic bugs, such as unilateral promotion, acknowledging before replicating, losing state on restart,
  /// undetected corruption, lost or torn disk writes, and reading without a write-back.
  static let bugs: [(Case, [FaultKind]?)] = [
    (Case("heartbeat-failover", ("rule", .text("alone"))), nil),
    (Case("heartbeat-failover", ("rule", .text("majority")), ("persist", .bool(false))), nil),
    (Case("replicated-kv", ("ack", .text("at_once"))), nil),
    (Case("replicated-kv", ("persist", .bool(false))), nil),
    (Case("replicated-kv", ("checksum", .bool(false))), nil),
    (Case("replicated-kv"), [.torn]), (Case("replicated-kv"), [.unsynced]),
    (Case("mvcc", ("isolation", .text("repeatable_read"))), nil),
    (Case("heartbeat-failover", ("rule", .text("majority"))), [.wipe]),
    (Case("failure-detector", ("take_back", .bool(false))), nil),
    (Case("replicated-register", ("write_back", .bool(false))), nil),
    (Case("quorum-kv", ("r", .int(1))), nil),
    (Case("swim", ("refute", .bool(false))), nil),
    (Case("bank-broadcast", ("broadcast", .text("causal"))), nil),
  ]

  @Test(.long, arguments: bugs)
  func `chaos finds a classic bug and shrinks it to a script that reproduces it`(
    _ testCase: Case, _ kinds: [FaultKind]?
  )
    throws
  {
    let chaos = try Self.chaos(testCase.system, testCase.settings, kinds: kinds)
    var firstFailure: Chaos.FailingSeed?
    for seed in UInt64(0)..<60 where firstFailure == nil { firstFailure = try chaos.failure(of: seed) }
    let failure = try #require(firstFailure, "no seed exposed the bug")
    let shrinking = try #require(Shrinker(failure, of: chaos, maxRuns: 60))
    #expect(shrinking.script.commands.count < shrinking.originalCommandCount)
    let text = CommandText(roster: chaos.roster, schema: chaos.entry.schema)
    let lines = ScriptText.print(Script(commands: shrinking.script.commands), commandText: text)
    var script = try ScriptText.read(lines, commandText: text)
    script.until = shrinking.script.until
    let start = chaos.settings.map { Timed(Position.start, $0) }
    let scenario = Scenario(
      system: chaos.entry, seed: failure.seed, roster: chaos.roster, script: start + script.commands)
    let run = Run(
      name: "shrunk", scenario: scenario, branches: Branches(end: try #require(script.until)))
    let verdict = RunVerdict(
      of: WorldDriver(playing: run).world, requiresProgress: shrinking.requiresProgress)
    #expect(verdict.violations.map(\.guarantee).contains(failure.violation.guarantee))
  }

  @Test func `a violation caused directly by a command is detected`() throws {
    let world = try play(
      "replicated-kv", "set ack at_once\n1s op n1 write greeting bye", until: "1s")
    #expect(world.violations == ["acknowledged writes are on disk on a majority of replicas"])
  }

  /// Settings that make a system send kinds of messages that it doesn't send by default.
  private static let settingsForRareMessages: [String: (name: String, values: [String])] = [
    "raft": ("prevote", ["on"]), "cdn": ("reroute", ["on"]),
    "heartbeat-failover": ("rule", ["majority"]), "kafka": ("commit", ["after"]),
    "udp-and-tcp": ("transport", ["tcp"]), "mapreduce": ("output", ["append"]),
    "seat-booking": ("mode", ["per_region"]), "social-graph": ("fanout", ["write"]),
    "two-phase-commit": ("mode", ["naive", "replicated", "saga"]),
    "swim": ("detector", ["all_to_all"]), "chandy-lamport": ("audit", ["naive"]),
    "elections": ("algorithm", ["ring"]),
  ]

  /// Scripts for the messages that take an operator, bad luck, or nodes that a system lacks by default.
  private static let scriptsForRareMessages = [
    "bigtable": "2s link t1>gfs 6s\n2s op t1 write ana 20\n2100ms cut t1-chubby",
    "shop": """
    nodes users lb1 redis web1 web2 cache1 db1a db1b db2a controller deployer relay queue worker1 payments \
    warehouse
    client you near users timeout 5s
    set limiter bucket
    set queue_limit 50
    set hot_key 50
    set backfill_time 100ms
    100ms op you flush all
    200ms op you redrive
    300ms op you buy sofa
    400ms op you move 0 db2a
    4s op you deploy good
    8s op you promote db1b
    """,
  ]

  @Test(.long)
  func `messages and timers match the kinds that their system declares`() throws {
    for entry in Catalog.netsplit.all {
      let name = entry.schema.description.name
      // Cycle through the extra settings, ending with the defaults.
      let extraVariants = Self.settingsForRareMessages[name].map { setting in
        setting.values.map { [(setting.name, $0 == "on" ? Value.bool(true) : .text($0))] }
      }
      let variants = (extraVariants ?? []) + [[]]
      var sentKinds = try Self.scriptsForRareMessages[name].map { try play(name, $0).sentKinds } ?? []
      for seed in UInt64(0)..<200
      where seed < Sample.count(1, full: 4) || !sentKinds.isSuperset(of: entry.schema.messageKinds) {
        let settings = variants[Int(seed) % variants.count]
        let chaos = try Self.chaos(name, settings)
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        #expect(world.namingProblems() == [], Self.reproductionHint(seed, name, settings))
        #expect(
          (world as? any TimerInspectable)?.misnamedTimers == [], Self.reproductionHint(seed, name, settings))
        sentKinds.formUnion(world.sentKinds)
      }
      #expect(Set(entry.schema.messageKinds).subtracting(sentKinds) == [], "\(name): never sent")
      let declaredKinds = Set(entry.schema.messageKinds + entry.schema.requests.map(\.kind) + ["reply"])
      #expect(sentKinds.subtracting(declaredKinds) == [], "\(name)")
      // Names must be unique, or a command such as `drop a>b read#1` would be ambiguous.
      let kinds = entry.schema.allMessageKinds
      #expect(Set(kinds).count == kinds.count, "\(name): a message and a request have the same name")
    }
  }

  @Test(.long)
  func `a message storm ends the run and is reported as a violation`() throws {
    // Every duplicate of the ball is passed back and forth like the original.
    let chaos = Chaos(
      BenchmarkWorkload.pingPong.system, until: Instant(microseconds: 60_000_000), kinds: [.duplicate])
    let world = chaos.play(try chaos.plan(3), seed: 3).world
    #expect(world.isStorm && world.now < Instant(microseconds: 60_000_000))
    let violations = RunVerdict(of: world, requiresProgress: true).violations
    #expect(violations.map(\.guarantee) == ["messages do not multiply without bound"])
  }
}

/// Tests the generator of random fault plans.
@Suite struct FaultPlanTests {
  private let schema = Catalog.netsplit.all[0].schema
  private var roster: Roster { Roster(nodes: schema.description.nodes, clients: schema.description.clients) }

  private func plan(_ seed: UInt64, kinds: [FaultKind]? = FaultKind.allCases) throws -> FaultPlan {
    try FaultPlan(
      seed: seed, schema: schema, roster: roster, until: Instant(microseconds: 60_000_000), kinds: kinds)
  }

  @Test func `the same seed gives the same plan, and different seeds give different plans`() throws {
    #expect(try plan(1) == plan(1))
    #expect(try plan(1).steps != plan(2).steps)
  }

  @Test(.long) func `every kind of fault appears in some plans but not in all`() throws {
    let plans = try (UInt64(0)..<200).map { try plan($0) }
    for kind in FaultKind.allCases {
      let count = plans.count { $0.kinds.contains(kind) }
      #expect((20...180).contains(count), "\(kind) is in \(count) of 200")
    }
  }

  @Test func `excluding one kind of fault leaves the other steps unchanged`() throws {
    var comparisonCount = 0
    for seed in UInt64(0)..<20 {
      let fullPlan = try plan(seed)
      let reducedPlan = try plan(seed, kinds: FaultKind.allCases.filter { $0 != .slow })
      guard fullPlan.kinds.contains(.slow), fullPlan.kinds.count > 1 else { continue }
      let otherSteps = fullPlan.steps.filter { step in
        if case .command(.fault(.slow)) = step.content { false } else { true }
      }
      #expect(otherSteps == reducedPlan.steps, "seed \(seed)")
      comparisonCount += 1
    }
    #expect(comparisonCount > 4)
  }

  @Test(.long) func `every command in a plan round-trips through its text`() throws {
    let chaos = Chaos(
      Catalog.netsplit.all[0], until: Instant(microseconds: 60_000_000), kinds: FaultKind.allCases)
    let text = CommandText(roster: roster, schema: schema)
    var commandNames: Set<String> = []
    for seed in UInt64(0)..<40 {
      let run = chaos.play(try chaos.plan(seed), seed: seed)
      for timed in run.commands {
        let line = text.print(timed.content)
        commandNames.insert(String(line.prefix { $0 != " " }))
        #expect(try text.parse(line) == timed.content, "\(line)")
      }
      #expect(run.world.unhealedFaults == [], "seed \(seed)")
    }
    let expected =
      ["crash", "freeze", "slow", "partition", "cut", "clog", "link", "drop", "duplicate"]
      + ["hold", "release", "deliver", "corrupt", "clock", "heal", "restart", "restore", "op"]
    #expect(Set(expected).subtracting(commandNames) == [])
  }

  @Test func `a plan that is too short for all its phases is rejected`() {
    #expect(throws: PlanTooShort.self) {
      try FaultPlan(seed: 1, schema: schema, roster: roster, until: Instant(microseconds: 5_000_000))
    }
  }
}

extension World {
  /// Describes each badge that's too long and each message whose text doesn't start with its kind.
  func namingProblems() -> [String] {
    var problems: [String] = []
    for node in nodes {
      guard let inspection = node.inspection else { continue }
      if inspection.badge.count > 5 { problems.append("the badge \(inspection.badge) is too long") }
    }
    let sends = (0..<traceCount).lazy.filter { traceKind($0) == .send }
    // Formatting is slow, so only check a sample of a busy system's messages.
    for line in sends.prefix(2_000).map(traceView) {
      guard let kind = line.message?.kind, schema.messageKinds.contains(kind) else { continue }
      if line.text.split(separator: " ").first.map(String.init) != kind {
        problems.append("\(line.text) is of the kind \(kind)")
      }
    }
    return problems
  }

  /// The kinds of messages that were sent.
  var sentKinds: Set<String> {
    Set((0..<traceCount).filter { traceKind($0) == .send }.compactMap { traceEvent($0).message?.kind })
  }
}
