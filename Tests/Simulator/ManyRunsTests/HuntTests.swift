import App
import Engine
import Lessons
import ManyRuns
import Sampling
import Sessions
import Systems
import Testing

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

  private func start(_ system: String, _ settings: [String] = [], kinds: [FaultKind]? = nil, budget: Int)
    throws -> Hunt
  {
    let opening = Scenario(playground: try Catalog.netsplit.entry(named: system), seed: 1)
    let text = CommandText(roster: opening.roster, schema: opening.system.schema)
    let scenario = opening.startingFreePlay(with: try settings.map { try text.parse("set \($0)") })
    return Hunt(scenario, kinds: kinds, budget: budget)
  }

  private func hunt(
    _ system: String, _ settings: [String] = [], kinds: [FaultKind]? = nil, budget: Int = Hunt.defaultBudget,
    jobs: Int = 1
  ) throws -> Hunt {
    var hunt = try start(system, settings, kinds: kinds, budget: budget)
    while !hunt.isFinished { hunt.advance(jobs: jobs) }
    return hunt
  }

  /// Returns what the break violates once it has been saved as a scenario and read back.
  private func violationsInReplay(of found: Break) throws -> [String] {
    let file = try ScenarioFile.read(ScenarioFile(found).lines.joined(separator: "\n"), systems: .netsplit)
    let world = WorldDriver(playing: file.run).world
    return RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee)
  }

  private func expectBreak(of flaw: Flaw) throws {
    let found = try #require(try hunt(flaw.system, flaw.settings, kinds: flaw.kinds).rows.first?.found)
    #expect((1...flaw.faultCount).contains(found.faultCount), "\(found.steps)")
    #expect(try violationsInReplay(of: found).contains(found.violation.guarantee))
  }

  @Test(arguments: [
    Flaw("primary-backup", "mode async", takes: 1), Flaw("quorum-kv", "w 1", "r 1", takes: 1),
    Flaw("quorum-kv", kinds: [.wipe, .partition], takes: 2), Flaw("lease-lock", "fencing off", takes: 1),
    Flaw("heartbeat-failover", takes: 1), Flaw("rpc", "dedupe off", takes: 1),
    Flaw("two-phase-commit", "wait off", takes: 1), Flaw("replicated-register", "write_back off", takes: 2),
    Flaw("paxos", "persists accepted", takes: 2), Flaw("kafka", "acks one", takes: 1),
  ])
  func `a known flaw is found with few faults, and replays as a scenario`(_ flaw: Flaw) throws {
    try expectBreak(of: flaw)
  }

  @Test(
    .long,
    arguments: [
      Flaw("raft", "reads local", takes: 1), Flaw("kafka", "unclean on", takes: 2),
      Flaw("raft", "servers 3", kinds: [.wipe, .partition], takes: 3),
      Flaw("raft", kinds: [.wipe, .partition], takes: 3),
      Flaw("raft", "servers 3", "persist_votes off", takes: 2),
    ])
  func `so is a flaw in a larger system`(_ flaw: Flaw) throws { try expectBreak(of: flaw) }

  @Test(.long, arguments: Catalog.netsplit.names)
  func `the faults that a system tolerates break only the two that are unsafe on purpose`(_ system: String)
    throws
  {
    // One whole job takes 14,000 events.
    let hunt = try hunt(
      system, budget: Sample.depth(system == "mapreduce" ? 40_000 : 12_000, full: Hunt.defaultBudget))
    let isUnsafe = ["heartbeat-failover", "lww-register"].contains(system)
    #expect((hunt.rows.first?.found != nil) == isUnsafe, "\(hunt.paragraphs)")
    #expect([nil, .noGuarantees].contains(hunt.obstacle))
    if let found = hunt.found {
      #expect(try violationsInReplay(of: found).contains(found.violation.guarantee))
    }
  }

  @Test(arguments: [["write_back off"], []])
  func `the answer doesn't depend on how many runs go at once`(_ settings: [String]) throws {
    let hunts = try [1, 2, 7].map { try hunt("replicated-register", settings, budget: 60_000, jobs: $0) }
    #expect(Set(hunts.map { $0.report(width: 80) }).count == 1)
    #expect(Set(hunts.map { $0.rows.map(\.eventCount) }).count == 1)
  }

  @Test func `harm that a client sees is preferred to a broken rule with fewer faults`() throws {
    let found = try #require(try hunt("quorum-kv", kinds: [.wipe]).found)
    #expect(HistoryGuarantee.allCases.map(\.summary).contains(found.violation.guarantee))
  }

  @Test func `a lost write is only reported after everything is repaired`() throws {
    let found = try #require(try hunt("primary-backup", ["mode async"]).found)
    let world = WorldDriver(playing: found.run).world
    #expect(found.violation.guarantee == HistoryGuarantee.lostAcked.summary)
    #expect(world.unhealedFaults == [] && world.lostAcknowledgedCount > 0)
    #expect(found.faultCount == 1 && world.history.contains { $0.kind == "promote" })
  }

  @Test func `the safeguard that it offers stops that break`() throws {
    let safeguard = try #require(try hunt("primary-backup", ["mode async"]).found?.safeguard)
    #expect(try hunt("primary-backup", safeguard.settings, budget: 20_000).rows[0].found == nil)
  }

  @Test func `faults that the system doesn't tolerate get a row of their own`() throws {
    let hunt = try hunt("rpc", budget: 10_000)
    #expect(hunt.rows[0].found == nil && !hunt.rows[0].triedKinds.contains(.wipe))
    #expect(hunt.rows[1].found?.isWithinClaims == false)
  }

  @Test func `finding none says what was tried, what wasn't, and what was checked`() throws {
    let hunt = try hunt("rpc", kinds: [.crash], budget: 5_000)
    let remarks = hunt.remarks(onRow: 0)
    #expect(hunt.rows.count == 1 && hunt.rows[0].triedKinds == [.crash])
    #expect(remarks.contains("Tried: crashes."))
    #expect(remarks.contains { $0.hasPrefix("Not tried: wiped disks") && $0.contains("partitions") })
    #expect(remarks.contains { $0.hasPrefix("Checked: no request is charged twice") })
    #expect(!hunt.paragraphs.contains { $0.contains("safe") })
  }

  @Test func `with nothing to check, it says so instead of searching`() throws {
    #expect(try hunt("lamport-clocks").obstacle == .noGuarantees)
    #expect(try hunt("rpc", kinds: [.torn], budget: 2_000).obstacle == .noFaultApplies)
    var scenario = try start("rpc", budget: 1_000).scenario
    scenario.roster.clients[0].timeout = .microseconds(1)
    var hunt = Hunt(scenario)
    while !hunt.isFinished { hunt.advance() }
    #expect(hunt.obstacle == .noRequestSucceeds)
  }

  @Test(.long, arguments: ["local", "confirmed"])
  func `a slow system gets a slower hunt, and more time to recover`(reads: String) throws {
    let settings = ["servers 3", "timeout 8s", "spread 4s", "heartbeat 2s", "reads \(reads)"]
    let hunt = try hunt("raft", settings, budget: 30_000)
    #expect(hunt.obstacle == nil && (hunt.rows[0].found != nil) == (reads == "local"), "\(hunt.paragraphs)")
  }

  @Test func `only the chosen kinds of fault are used, and never a bare promotion`() throws {
    let hunt = try hunt("primary-backup", ["mode async"], kinds: [.clock], budget: 20_000)
    #expect(hunt.found == nil && hunt.rows[0].triedKinds == [.clock])
  }

  @Test func `stopping keeps the runs so far, and doesn't claim to have finished`() throws {
    var hunt = try start("rpc", budget: Hunt.defaultBudget)
    while hunt.rows[0].runCount < 3 { hunt.advance(jobs: 1) }
    hunt.stop()
    #expect(hunt.isFinished && hunt.rows.map(\.runCount) == [3, 0])
    #expect(hunt.rows.map(\.result) == ["None found before you stopped it", "Not tried"])
  }
}
