import Engine
import Figures
import Lessons
import Sampling
import Sessions
import Systems
import Testing

@testable import ManyRuns

@Suite struct HuntTests {
  /// A design that's known to break, and how many faults that takes.
  struct Flaw: Sendable, CustomTestStringConvertible {
    let system: String
    let settings: [String]
    let kinds: [FaultKind]?
    let faultCount: Int

    init(_ system: String, _ settings: String..., kinds: [FaultKind]? = nil, takes faultCount: Int) {
      self.system = system
      self.settings = settings
      self.kinds = kinds
      self.faultCount = faultCount
    }

    var testDescription: String { ([system] + settings).joined(separator: ", ") }
  }

  private func expectBreak(of flaw: Flaw) throws {
    let found = try #require(try hunt(flaw.system, flaw.settings, kinds: flaw.kinds).brokenPromise(inPass: 0))
    #expect(found.cause.faultCount <= flaw.faultCount, "\(found.steps)")
    #expect(try found.replays)
  }

  @Test(
    .long,
    arguments: [
      Flaw("quorum-kv", kinds: [.wipe, .partition], takes: 2),
      Flaw("replicated-register", "write_back off", takes: 2),
      Flaw("paxos", "persists accepted", takes: 2),
      Flaw("raft", "servers 3", kinds: [.wipe, .partition], takes: 3),
      Flaw("raft", kinds: [.wipe, .partition], takes: 3),
      Flaw("raft", "servers 3", "persist_votes off", takes: 2),
      Flaw("secure-channel", "persist off", takes: 1), Flaw("cdn", "expire off", takes: 1),
    ])
  func `a known flaw is found with few faults, and replays as a scenario`(_ flaw: Flaw) throws {
    try expectBreak(of: flaw)
  }

  @Test(.long, arguments: Catalog.netsplit.names)
  func `the faults that a system tolerates break only the two that are unsafe on purpose`(_ system: String)
    throws
  {
    // One whole job takes 14,000 events, and the shop's runs without faults take nearly as many.
    let isBusy = ["mapreduce", "shop"].contains(system)
    let hunt = try hunt(system, budget: Sample.depth(isBusy ? 40_000 : 12_000, full: Hunt.defaultBudget))
    let isUnsafe = ["heartbeat-failover", "lww-register"].contains(system)
    #expect((hunt.brokenPromise(inPass: 0) != nil) == isUnsafe, "\(hunt.report(width: 100))")
    #expect([nil, .noGuarantees].contains(hunt.obstacle))
    for found in hunt.harms.flatMap(hunt.breaks) { #expect(try found.replays, "\(found.headline)") }
  }

  @Test(.long, arguments: [["write_back off"], []])
  func `the answer doesn't depend on how many runs go at once`(_ settings: [String]) throws {
    let hunts = try [1, 2, 7].map { try hunt("replicated-register", settings, budget: 30_000, jobs: $0) }
    #expect(Set(hunts.map { $0.report(width: 80) }).count == 1)
    #expect(Set(hunts.map { $0.passes.map(\.eventCount) }).count == 1)
  }

  @Test func `a lost write is only reported after everything is repaired`() throws {
    let found = try #require(
      try hunt("primary-backup", ["mode async"], budget: 20_000).breaks(of: .lost).first)
    let world = WorldDriver(playing: found.run).world
    #expect(world.unhealedFaults == [] && world.lostAcknowledgedCount > 0)
    #expect(found.cause.faultCount == 1 && world.history.contains { $0.kind == "promote" })
  }

  @Test func `the safeguard that it offers stops that break, and is named as a change`() throws {
    let before = try hunt("rpc", ["dedupe separate"], budget: 20_000)
    let found = try #require(before.breaks(of: .twice).first)
    #expect(before.remarks(on: found).contains { $0.contains("to atomic would") })
    #expect(
      try hunt("rpc", try #require(found.safeguard).settings, budget: 10_000).brokenPromise(inPass: 0) == nil)
  }

  @Test(.long, arguments: [(15, "can't tell"), (3, "none found")])
  func `no outage is ruled out until every node has been crashed`(servers: Int, text: String) throws {
    let table = try hunt("raft", ["servers \(servers)", "check_quorum on"], budget: 30_000).table
    #expect(table.rows.first { $0.harm == .down }?.cells.map(\.text) == [text])
  }

  @Test func `a leader that can't hear is an outage, which CheckQuorum prevents`() throws {
    let found = try #require(try hunt("raft", ["servers 3"], budget: 10_000).breaks(of: .down).first)
    #expect(found.cause.text == "2 cut links" && found.safeguard?.settings == ["check_quorum on"])
  }

  @Test(arguments: [("raft", ["servers 2"]), ("two-phase-commit", [])])
  func `the node beside a client counts, if nobody else is served either`(system: String, settings: [String])
    throws
  {
    let table = try hunt(system, settings, budget: 5_000).table
    #expect(table.rows.first { $0.harm == .down }?.cells[0].text == "a crash of any node")
  }

  @Test(arguments: [(5_000, true), (40_000, false)])
  func `a few runs can't tell, and enough of them credit a setting`(budget: Int, isInDoubt: Bool) throws {
    let hunt = try hunt("token-ring", budget: budget)
    let cell = hunt.table.rows[0].cells[0]
    #expect(cell.text == (isInDoubt ? "can't tell" : "none found"))
    #expect((hunt.doubt(about: .own("two_tokens"))?.contains("runs with faults") == true) == isInDoubt)
    #expect(cell.weakening == (isInDoubt ? [] : [.set(parameter: "check", to: .bool(false))]))
  }

  @Test(
    .long,
    arguments: [
      ("kafka", "acks one", ClientHarm.twice, "real Kafka", ClientHarm.own("skipped")),
      ("raft", "check off", .lost, "rests on the rule", .twice),
      ("raft-membership", "own_term off", .lost, "switched off", .twice),
    ])
  func `only the rows that a weakness reaches can't tell`(
    system: String, setting: String, harm: ClientHarm, reason: String, other: ClientHarm
  ) throws {
    let hunt = try hunt(system, [setting])
    #expect(hunt.doubt(about: harm)?.contains(reason) == true && hunt.doubt(about: other) == nil)
  }

  @Test(.long) func `a fault outlasts a key's lifetime, or else the cell says how long it was`() throws {
    let comparison = try HuntComparison(design("rpc"), varying: "key_ttl", over: "45s,48h").finished()
    #expect(comparison.table.rows[0].cells.map(\.text) == ["a freeze", "none in faults of up to 121 s"])
  }

  @Test func `a long lifetime is compared with ones that a fault can outlast`() throws {
    let values = try HuntComparison(design("rpc"), varying: "key_ttl").values
    #expect(values == [1, 60, 86_400].map { .time(.seconds($0)) })
  }

  @Test func `a state only counts once it has lasted, and a repair isn't a safeguard`() throws {
    let found = try #require(try hunt("two-phase-commit", budget: 20_000).breaks(of: .own("locked")).first)
    let crash = try #require(found.steps.first { $0.isFault })
    #expect(found.cause.text == "a crash" && found.run.end.instant - crash.time > .seconds(2))
    #expect(found.safeguard?.settings == ["mode replicated"])
    let suspicion = try hunt("failure-detector", budget: 5_000).breaks(of: .own("false_alarm"))
    #expect(suspicion.map(\.safeguard) == [nil], "a longer timeout only puts it off")
  }

  @Test(.long) func `the shop's budget goes to faults, and none of them hits the shoppers`() throws {
    let hunt = try hunt("shop")
    #expect(hunt.passes[0].judgedCount > 200 && hunt.breaks(of: .lost).map(\.cause.text) == ["2 lost disks"])
    #expect(hunt.breaks(of: .stale).first?.cause.faultCount == 1)
    #expect(hunt.outageSearch?.outages.contains { $0.node == NodeID(0) } == false)
  }

  @Test func `a rule has a row only once it breaks, and says if it's about after the repair`() throws {
    #expect(try !hunt("crdt", kinds: [.crash], budget: 10_000).table.rows.contains { $0.harm == .rules })
    let row = try hunt("crdt", ["type counter"], budget: 10_000).table.rows.last
    #expect(row?.harm == .rules && row?.label.hasPrefix("Once repaired, it still breaks") == true)
  }

  @Test(arguments: [("opening", "500,900", true), ("dedupe", "off,atomic", false)])
  func `a comparison says when it can't tell two columns apart`(name: String, values: String, isTie: Bool)
    throws
  {
    let table = try HuntComparison(design("rpc"), varying: name, over: values, budget: 5_000).finished().table
    #expect(table.notes.contains { $0.contains("apart") } == isTie)
  }

  @Test func `a lossy network is beyond the claims of a system that needs every message`() throws {
    let scenario = try design("chandy-lamport").starting(with: .network(.loss), at: .percent(ppm: 200_000))
    let breaks = Hunt(scenario, budget: 20_000).finished().brokenRules
    #expect(!breaks.isEmpty && !breaks.contains { $0.isWithinClaims })
  }

  @Test(.long, arguments: ["sync", "async"]) func `a table says what its cells don't rule out`(mode: String)
    throws
  {
    let hunt = try hunt("primary-backup", ["mode \(mode)"], budget: 30_000)
    #expect(hunt.table.footnotes.joined().contains("fewer may do") || mode == "async")
    #expect(hunt.breaks(of: .lost).first?.cause.diskCount == (mode == "sync" ? 1 : 0))
  }

  @Test func `a table gives the settings that its safety rests on, unless its title or its columns do`()
    throws
  {
    let notes = try HuntComparison(design("kafka", ["unclean on"]), varying: "min_insync").table.notes
      .joined()
    #expect(
      notes.contains("Acks all") && !notes.contains("Unclean") && !notes.contains("Minimum"), "\(notes)")
  }

  @Test(.long) func `raft's lost write takes just one partition and one disk`() throws {
    #expect(try hunt("raft").breaks(of: .lost).first?.cause.text == "a partition + a lost disk")
  }

  @Test func `a lost disk goes in the second column, even where it breaks a promise`() throws {
    let hunt = try hunt("kafka", ["min_insync 1"], budget: 50_000)
    let cells = try #require(hunt.table.rows.first { $0.harm == .lost }).cells
    #expect(cells.map(\.text) == ["none found", "a partition + a lost disk"] && cells[1].tone == .broken)
    #expect(hunt.brokenPromise(inPass: 0)?.safeguard?.settings == ["min_insync 2"])
    #expect(!hunt.isChecked(.stale) && !hunt.table.rows.contains { $0.harm == .stale })
  }

  @Test func `a harm that wasn't promised against breaks no promise`() throws {
    let hunt = try hunt("forum", budget: 10_000)
    #expect(hunt.breaks(of: .stale).first?.cause.faultCount == 0 && hunt.brokenPromise(inPass: 0) == nil)
    #expect(hunt.table.rows.first { $0.harm == .stale }?.cells[0].tone == .possible)
  }

  @Test(.long) func `a wrong clock doesn't hide what lost disks can do`() throws {
    let causes = try hunt("quorum-kv", ["w 1", "r 3"], budget: 60_000).breaks(of: .lost).map(\.cause.text)
    #expect(causes == ["a partition + a lost disk", "a wrong clock"])
  }

  @Test func `every disk is only wiped on request, unless there's just one`() throws {
    func wipesBoth(_ kinds: [FaultKind]?) throws -> Bool {
      try hunt("replicated-register", ["replicas 2"], kinds: kinds, budget: 20_000).breaks(of: .lost)
        .contains { $0.cause.wipedNodes.count == 2 }
    }
    #expect(try wipesBoth([.wipe]) && !wipesBoth(nil))
    #expect(try hunt("rpc", budget: 10_000).breaks(of: .lost).first?.cause.diskCount == 1)
  }

  @Test func `an outage names its nodes, and the operator's request that ends it`() throws {
    let outages = try #require(try hunt("primary-backup", ["mode async"], budget: 5_000).outageSearch).outages
    #expect(
      outages.map(\.node) == [NodeID(0)] && outages.map(\.cure) == [.call(NodeID(1), [Word("promote")])])
    // Each of these clients only ever asks its own node.
    #expect(
      try hunt("replicated-register", budget: 5_000).table.rows.first { $0.harm == .down }?.cells[0].text
        == "none found")
  }

  @Test(.long, arguments: [("lease-lock", []), ("queue-server", ["queue_cap 0", "budget on"])])
  func `a system that's slow to recover isn't stuck`(system: String, settings: [String]) throws {
    #expect(try !hunt(system, settings).brokenRules.contains(where: \.isWithinClaims))
  }

  @Test(.long) func `a retry storm never ends, and takes one ordinary fault`() throws {
    let found = try #require(try hunt("queue-server", ["queue_cap 0"]).brokenPromise(inPass: 0))
    #expect(found.violation.isLivenessViolation && found.cause.text == "a freeze")
  }

  @Test func `a scenario's own client sends the requests that free play's would have`() throws {
    let file = try ScenarioFile.read(
      "system primary-backup\nclient student near n1\nset mode async", systems: .netsplit)
    let hunt = Hunt(file.scenario, budget: 20_000).finished()
    #expect(hunt.obstacle == nil && !hunt.breaks(of: .lost).isEmpty)
  }

  @Test func `a key in transit isn't lost`() throws {
    let hunt = try hunt("consistent-hashing", ["confirm off"], budget: 10_000)
    #expect(hunt.brokenPromise(inPass: 0)?.cause.faultCount == 1)
  }

  @Test func `finding none says what was tried, what wasn't, and what was checked`() throws {
    let hunt = try hunt("rpc", kinds: [.crash], budget: 5_000)
    #expect(hunt.passes.count == 1 && hunt.passes[0].triedKinds == [.crash])
    #expect(hunt.coverage.contains("Tried: crashes."))
    #expect(hunt.coverage.contains { $0.hasPrefix("Not tried: lost disks") && $0.contains("partitions") })
    #expect(
      hunt.coverage.contains { $0.hasPrefix("Also checked: every payment gets a response, once the faults") })
    #expect(!hunt.report(width: 80).contains { $0.contains("safe") })
  }

  @Test func `with nothing to check, it says so instead of searching`() throws {
    #expect(try hunt("lamport-clocks").obstacle == .noGuarantees)
    #expect(try hunt("rpc", kinds: [.torn], budget: 2_000).obstacle == .noFaultApplies)
    #expect(try hunt("raft", ["reads local"], budget: 1_000).obstacle == .budgetTooSmall)
    let silent = try design("rpc").starting(with: .network(.loss), at: .percent(ppm: 1_000_000))
    #expect(Hunt(silent).finished().obstacle == .noRequestSucceeds)
  }

  @Test(.long, arguments: ["local", "confirmed"])
  func `a slow system gets a slower hunt, and more time to recover`(reads: String) throws {
    let settings = [
      "servers 3", "timeout 8s", "spread 4s", "heartbeat 2s", "check_quorum on", "reads \(reads)",
    ]
    let hunt = try hunt("raft", settings, budget: 30_000)
    #expect(hunt.obstacle == nil && hunt.breaks(of: .down).isEmpty)
    #expect((hunt.brokenPromise(inPass: 0) != nil) == (reads == "local"), "\(hunt.report(width: 100))")
  }

  @Test func `only the chosen kinds of fault are used, and never a bare promotion`() throws {
    let hunt = try hunt("primary-backup", ["mode async"], kinds: [.clock], budget: 20_000)
    #expect(hunt.found == nil && hunt.passes[0].triedKinds == [.clock] && !hunt.isChecked(.down))
  }

  @Test func `stopping keeps the runs so far, and doesn't claim to have finished`() throws {
    var hunt = Hunt(try design("rpc"))
    while hunt.runCount < 3 { hunt.advance(jobs: 1) }
    hunt.stop()
    #expect(hunt.isFinished && hunt.runCount == 3)
    #expect(hunt.table.rows.first?.cells.map(\.text) == ["stopped", "stopped"])
  }

  @Test func `a comparison has a column for each value, with its harms and its latency`() throws {
    let scenario = try design("quorum-kv", ["r 1"])
    let comparison = try HuntComparison(scenario, varying: "w", budget: 10_000).finished()
    #expect(comparison.values == [.int(1), .int(2), .int(3)])
    #expect(comparison.hunts.map { $0.brokenPromise(inPass: 0) != nil } == [true, true, false])
    #expect(comparison.hunts.map { $0.breaks(of: .down).isEmpty } == [true, true, false])
    let latencies = comparison.hunts.compactMap { $0.latency(ofReads: false) }
    #expect(latencies[0] < latencies[1] && comparison.table.lines(width: 60).allSatisfy { $0.count <= 60 })
  }

  @Test(arguments: [
    ("ww", "", "did you mean"), ("seed", "", "no setting"), ("w", "1,4", "with w at 4"),
    ("loss", "1...9", "room for 4"),
  ])
  func `a comparison that can't be made says why`(name: String, values: String, reason: String) throws {
    let scenario = try design("quorum-kv")
    let error = #expect(throws: SweepError.self) { try HuntComparison(scenario, varying: name, over: values) }
    #expect(error?.description.lowercased().contains(reason) == true, "\(error?.description ?? "")")
  }
}
