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
  private func run(_ script: String) throws -> Run { try Courier.run(script) }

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

  @Test(arguments: ["crash n2", "freeze n2", "isolate n2", "cut n2>n1", "link n1>n2 300ms"])
  func `a citation can't be of another move, another message or another fate`(move: String) throws {
    let script = "set remark on; at 200ms cut user>n1; at 300ms heal; at 400ms crash user; at 950ms \(move)"
    let told = ToldRun(unexplained: try run(script))
    let entry = try #require(told.tracker.entries.first { !$0.citations.isEmpty })
    #expect(rules(brokenBy: told) == [])
    let honest = entry.citations[0]
    let bystanders = (0..<honest.move).filter { told.world.traceView($0).fault != nil }
    var forgeries = bystanders.map { bystander in
      var forgery = honest
      forgery.move = bystander
      return forgery
    }
    forgeries += [honest, honest, honest]
    forgeries[bystanders.count].record = try #require((0...).first { told.world.traceKind($0) == .receive })
    forgeries[bystanders.count + 1].fate = .lost(.dropped)
    forgeries[bystanders.count + 2].node = NodeID(0)
    for forgery in forgeries {
      var forged = entry
      forged.citations = [forgery]
      #expect(ClaimAudit(forged, in: told).findings.map(\.rule) == [.citation], "\(forgery)")
    }
  }

  @Test func `a consequence can't be stated as a fact, in either tense`() throws {
    let told = ToldRun(try run("set remark on; set witness off; at 950ms crash n2"))
    #expect(rules(brokenBy: told) == [.wording])
    for text in ["n2 was down.", "n1 keeps sending."] {
      #expect(StoryAudit(told).findings.contains { $0.hasSuffix(text) })
    }
  }

  @Test func `a witness can't be missing, old, in the future, or another kind of event`() throws {
    let told = ToldRun(unexplained: try run("set remark on; at 950ms crash n2"))
    var entry = try #require(told.tracker.entries.first { $0.witness != nil })
    let sends = (0..<told.world.traceCount).filter { told.world.traceKind($0) == .send }
    for forgery in [nil, sends.first, sends.last, entry.witness.map { $0 - 1 }] {
      entry.witness = forgery
      #expect(ClaimAudit(entry, in: told).findings.map(\.rule) == [.witness])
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
