import Engine
import Figures
import Platform
import Sampling
import Sessions
import Stories
import StoryRuns
import Systems
import TestSupport
import Testing

@testable import App

/// Keeps the stories in `Tests/Fixtures/Stories` up to date, and checks them against their runs.
@Suite struct StoryFileTests {
  private static func golden(_ system: String) -> GoldenFile { GoldenFile("../Stories/\(system).txt") }

  private static func file(of system: String) throws -> StoryFile {
    try StoryFile(golden(system).read(), of: Catalog.netsplit.entry(named: system))
  }

  private static func carryOut(_ experiment: Experiment, on system: SystemEntry, seed: UInt64) -> Session? {
    var controller = RunController(Session(Scenario(playground: system, seed: seed)), mode: .free)
    _ = controller.run(experiment)
    return controller.experiment == nil ? nil : controller.session
  }

  @Test(arguments: Catalog.netsplit.names) func `every experiment has a story`(_ system: String) throws {
    let file = try Self.file(of: system)
    #expect(
      Set(file.cases.filter(\.isExperiment).map(\.title))
        == Set(file.system.playground.experiments.map(\.title)))
  }

  @Test func `what a system declares refers to things that exist, and fits on screen`() throws {
    let lessons = try FileManager.default.subpathsOfDirectory(
      atPath: projectRoot.appending(path: "lessons").path
    )
    .compactMap { $0.firstMatch(of: #/\/(?:\d+-)?([a-z-]+)\.lesson\.md$/#).map { String($0.1) } }
    for system in Catalog.netsplit.all {
      let audit = DeclarationAudit(system)
      #expect(audit.checkNames(lessons: Set(lessons)) + audit.checkTableFits() == [], "\(system.name)")
    }
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names))
  func `the stories are as written, and true, and show every safeguard and defense`(_ system: String) throws {
    let file = try Self.file(of: system)
    let (text, runs) = try file.retold(experimenter: Self.carryOut)
    try Self.golden(system).check(text)
    for (test, run) in zip(file.cases, runs) {
      #expect(StoryAudit(run).findings == [], "\(test.title)")
      guard Sample.isFull else { continue }
      #expect(CostAudit(run).checkImpacts() + CostAudit(run).checkWhatIfs() == [], "\(test.title)")
    }
    #expect(DeclarationAudit(file.system).checkEverythingIsShown(in: runs) == [])
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `under random moves, a story agrees with its trace, and an explanation with other reruns`(
    _ system: String
  ) throws {
    for seed in 1...UInt64(Sample.count(1, full: 100)) {
      let told = ToldRun(try RandomPlay(Catalog.netsplit.entry(named: system), seed: seed).session.run)
      let findings =
        StoryAudit(told).findings + CostAudit(told).checkImpacts() + CostAudit(told).checkWhatIfs()
      #expect(
        findings == [],
        "to reproduce, give this to `netsplit replay --headless`:\n\(told.recording)")
    }
  }

  @Test(
    .long,
    arguments: [
      ("primary-backup", "1s isolate n2\n1s crash n1\n2s op n2 promote"),
      ("kafka", "1s freeze controller\n1s crash n3"), ("kafka", "1s partition producer | rest"),
      ("bigtable", "1s partition west east | rest"), ("raft", "1s partition west east | rest"),
      ("raft", "1s crash east\n1s isolate n1"), ("raft-membership", "1s isolate n1"),
      ("raft-membership", "10ms fire n2 election\n1s cut n2>west"),
      ("raft-membership", "10ms fire n2 election\n1s cut west>n2"),
      ("truetime", "1s isolate app"), ("truetime", "1s freeze app"),
      ("service-identity", "1s crash recs\n2s freeze billing"), ("service-identity", "1s crash recs"),
      ("service-identity", "1s clock profile +2950ms"), ("service-identity", "1s clock profile +2850ms"),
      ("paxos", "10ms isolate p1\n20ms freeze p2"), ("paxos", "160ms isolate p2\n160ms crash p1"),
    ])
  func `an outage is measured where the clients are`(system: String, script: String)
    throws
  {
    #expect(
      OutageAudit(try Session(system, playing: script + "\nuntil 7s", hasTraffic: true).run).findings == [])
  }

  @Test(.long, arguments: Sample.of(OutageAudit.systems))
  func `under overlapping faults, an outage agrees with the clients' history`(_ system: String) throws {
    for seed in 1...UInt64(Sample.count(3, full: 40)) {
      let run = try RandomPlay(overlappingFaultsIn: Catalog.netsplit.entry(named: system), seed: seed).session
        .run
      let findings = OutageAudit(run).findings
      #expect(findings == [], "to reproduce, give this to `netsplit run`:\n\(run.scenarioFileText)")
    }
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names))
  func `with its safeguards in place, a guarantee survives chaos`(_ system: String) throws {
    let audit = DeclarationAudit(try Catalog.netsplit.entry(named: system))
    let seeds = 0..<UInt64(Sample.count(2, full: 100))
    #expect(
      try audit.checkSafeguardsUnderChaos(seeds: seeds) == [], "reproduce: netsplit chaos \(system) --set …")
  }
}
