import Engine
import Figures
import Sampling
import Sessions
import StoryRuns
import Systems
import Testing

@testable import Stories

/// Each claim is made of one run in which it's true, and of one in which it's a lie.
@Suite struct ClaimAuditTests {
  private func run(_ script: String, saying sentence: String? = nil) throws -> Run {
    let number = try sentence.map { try #require(Courier.sentences.firstIndex(of: $0)) + 1 } ?? 0
    let lines = ["system courier", "set sentence \(number)"] + script.split(separator: "; ").map(String.init)
    let scenario = try ScenarioText.read(lines, systems: Catalog([SystemEntry(Courier.self)]))
    return Run(name: "test", scenario: scenario, branches: Branches(end: try Position(parsing: "2s")))
  }

  private func rules(brokenBy told: ToldRun) -> Set<ClaimAudit.Rule> {
    Set(ClaimAudit(told).findings.map(\.rule))
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names))
  func `with a changed setting and two faults, a story says only what happened`(_ system: String) throws {
    let entry = try Catalog.netsplit.entry(named: system)
    for seed in 1...UInt64(Sample.count(2, full: 100)) {
      let run = try RandomPlay(settingAndTwoFaultsIn: entry, seed: seed).session.run
      let told = Sample.isFull ? ToldRun(run) : ToldRun(unexplained: run)
      let findings = StoryAudit(told).findings
      #expect(findings == [], "to reproduce, give this to `netsplit run`:\n\(run.scenarioFileText)")
    }
  }

  @Test(arguments: [
    ("n2 was down.", "crash n2", "freeze n2"), ("n2 was frozen.", "freeze n2", "freeze user"),
    ("n2 was out of reach.", "cut n1>n2", "cut n2>n1"), ("n1 couldn't reach n2.", "crash n2", "cut n2>n1"),
    ("The replies from n2 were lost.", "cut n2>n1", "cut n1>n2"),
    ("n1's messages to n2 were lost.", "crash n2", "freeze n2"),
    ("Parcels were late or lost.", "freeze n2", "crash user"),
    ("n1 could get a receipt from n2.", "crash user", "cut n1>n2"),
    ("user sent no requests.", "freeze user", "op user read x; at 1500ms op user read x"),
  ])
  func `an assertion has to agree with the trace`(sentence: String, truth: String, lie: String) throws {
    #expect(rules(brokenBy: ToldRun(unexplained: try run("at 950ms \(truth)", saying: sentence))) == [])
    #expect(rules(brokenBy: ToldRun(unexplained: try run("at 950ms \(lie)", saying: sentence))) == [.trace])
  }

  @Test func `a link that's down isn't a node that's down`() throws {
    let run = try run("at 950ms cut n1>n2", saying: "The link from n1 to n2 was down.")
    #expect(rules(brokenBy: ToldRun(unexplained: run)) == [])
  }

  @Test func `a consequence can't be stated as a fact, in either tense`() throws {
    let told = ToldRun(try run("set witness off; at 950ms crash n2", saying: "n1 couldn't reach n2."))
    #expect(rules(brokenBy: told) == [.wording])
    for text in ["n1 couldn't reach n2.", "n1 keeps sending."] {
      #expect(StoryAudit(told).findings.contains { $0.hasSuffix(text) })
    }
  }

  @Test func `a witness can't be missing, old, in the future, or another kind of event`() throws {
    let told = ToldRun(unexplained: try run("at 950ms crash n2", saying: "n2 was down."))
    var entry = try #require(told.tracker.entries.first { $0.witness != nil })
    let sends = (0..<told.world.traceCount).filter { told.world.traceKind($0) == .send }
    for forgery in [nil, sends.first, sends.last, entry.witness.map { $0 - 1 }] {
      entry.witness = forgery
      #expect(ClaimAudit(witnessOf: entry, in: told).findings.map(\.rule) == [.witness])
    }
  }

  @Test(arguments: [
    ("transit", "at 1s crash n2", "set delivery once; at 1s crash n2"),
    ("safety", "at 1s cut n1>n2", "set delivery once; at 1s cut n1>n2"),
    ("availability", "at 1s crash n2", "at 1s cut n1>user"),
  ])
  func `a reassurance is put to the test`(boast: String, truth: String, lie: String) throws {
    #expect(rules(brokenBy: ToldRun(unexplained: try run("set boast \(boast); \(truth)"))) == [])
    let findings = ClaimAudit(ToldRun(unexplained: try run("set boast \(boast); \(lie)"))).findings
    // One is in the headline, and the other in the summary.
    #expect(findings.map(\.rule) == [.reassurance, .reassurance])
  }

  @Test func `no lost updates is true until the update that will be lost is acknowledged`() throws {
    let race = """
      0s set fencing writes
      0s set save 500ms
      0s crash storage
      1500ms op worker1 add a
      3s op worker2 add b
      3543ms restart storage
      """
    let whole = try Session("lease-lock", playing: race + "\nuntil 8s")
    let lost = try #require(whole.world.lostWrites.first)
    let acknowledged = try #require(lost.returned)
    func rules(at time: Instant) throws -> Set<ClaimAudit.Rule> {
      let session = try Session("lease-lock", playing: race + "\nuntil \(Position(time).text)")
      try #require(session.world.lostWrites.isEmpty)
      return self.rules(brokenBy: ToldRun(unexplained: session.run))
    }
    #expect(try rules(at: .zero + .seconds(4)) == [])
    #expect(try rules(at: acknowledged + .milliseconds(1)) == [.reassurance])
  }

  @Test func `a defense only gets credit if it was on`() throws {
    let outage = "at 500ms cut n1>n2; at 1s heal"
    let honest = ToldRun(try run(outage))
    #expect(honest.explanation?.whatIfs?.defenses.count == 1 && rules(brokenBy: honest) == [])
    var forged = ToldRun(unexplained: try run("set delivery once; \(outage)"))
    forged.explanation = honest.explanation
    #expect(rules(brokenBy: forged) == [.advice])
  }

  @Test func `a cure has to lower the harm`() throws {
    let told = ToldRun(try run("set delivery once; at 500ms cut n1>n2; at 1s heal"))
    let table = try #require(told.explanation?.whatIfs)
    var cure = try #require(table.rows.first { $0.safeguard != nil })
    #expect(rules(brokenBy: told) == [])
    cure.costs = table.actual.costs
    #expect(!cure.isImprovement(in: table))
  }

  @Test func `a random run can be replayed from its scenario file`() throws {
    let session = try RandomPlay(settingAndTwoFaultsIn: Catalog.netsplit.entry(named: "rpc"), seed: 1).session
    let lines = session.run.scenarioFileText.split(separator: "\n").map(String.init)
    var driver = WorldDriver(try ScenarioText.read(lines.dropLast(), systems: .netsplit))
    driver.run([], to: session.run.end)
    #expect(driver.world.history == session.world.history && session.run.commands.count >= 3)
  }
}
