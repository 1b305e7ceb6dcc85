import Engine
import Sampling
import Systems
import Testing

@testable import Sessions

@Suite struct ShrinkerTests {
  private let aloneRule = Command.set(parameter: "rule", to: .text("alone"))

  private func failingSeeds(_ chaos: Chaos, _ seeds: Range<UInt64>) throws -> [Chaos.FailingSeed] {
    try seeds.compactMap { try chaos.failure(of: $0) }
  }

  private func verdict(_ shrinker: Shrinker, _ lines: [String]) throws -> RunVerdict {
    let text = CommandText(roster: shrinker.base.roster, schema: shrinker.base.system.schema)
    let run = shrinker.base.run(of: try ScriptText.read(lines, commandText: text))
    return RunVerdict(of: WorldDriver(playing: run).world, requiresProgress: shrinker.requiresProgress)
  }

  @Test(.long)
  func `a shrunk script is minimal and violates the same guarantee`() throws {
    let chaos = try chaos("heartbeat-failover", [aloneRule])
    let failures = try failingSeeds(chaos, 0..<10)
    #expect(Set(failures.map(\.violation.guarantee)).count == 2)
    for failure in failures {
      let shrinker = try #require(Shrinker(failure, of: chaos))
      #expect(shrinker.script.commands.count < 10 && shrinker.originalCommandCount == failure.commands.count)
      let text = CommandText(roster: chaos.roster)
      let lines = ScriptText.print(shrinker.script, commandText: text)
      #expect(
        try verdict(shrinker, lines).violations.contains { $0.guarantee == failure.violation.guarantee },
        "seed \(failure.seed): \(lines)")
      // The last line is `until`.
      // A write only counts as lost once everything is repaired, so the repairs have to stay.
      let losesWrite = failure.violation.guarantee == HistoryGuarantee.lostAcked.summary
      for index in lines.indices.dropLast() {
        if losesWrite, shrinker.script.commands[index].content.kind.isRepair { continue }
        var shorterScript = lines
        shorterScript.remove(at: index)
        #expect(
          try !verdict(shrinker, shorterScript).violations.contains {
            $0.guarantee == failure.violation.guarantee
          },
          "seed \(failure.seed) still fails without \(lines[index])")
      }
    }
  }

  @Test(.long)
  func `shrinking rounds times and ends the run soon after the violation`() throws {
    let chaos = try chaos("heartbeat-failover", [aloneRule])
    var roundedCount = 0
    var totalCount = 0
    for failure in try failingSeeds(chaos, 0..<6) {
      let script = try #require(Shrinker(failure, of: chaos)).script
      let end = try #require(script.until).instant
      let instants = script.commands.map(\.position.instant) + [end]
      #expect(instants.allSatisfy { $0.microseconds % 1_000 == 0 }, "seed \(failure.seed)")
      #expect(end < failure.violation.time + .seconds(1), "seed \(failure.seed)")
      totalCount += instants.count
      roundedCount += instants.count { $0.microseconds % 100_000 == 0 }
    }
    #expect(roundedCount * 2 > totalCount, "\(roundedCount) of \(totalCount)")
  }

  @Test(.long)
  func `shrinking a liveness violation keeps the commands that heal its faults`() throws {
    let slowFailover = Command.set(parameter: "promote_after", to: .time(.seconds(600)))
    let chaos = try chaos("heartbeat-failover", [majorityRule, slowFailover])
    let failure = try #require(try failingSeeds(chaos, 0..<5).first)
    let shrinker = try #require(Shrinker(failure, of: chaos))
    #expect(shrinker.requiresProgress && shrinker.script.commands.count <= 4)
    let lines = ScriptText.print(shrinker.script, commandText: CommandText(roster: chaos.roster))
    #expect(try verdict(shrinker, lines).violations.map(\.guarantee).contains(failure.violation.guarantee))
    #expect(try verdict(shrinker, lines).inconclusiveReasons == [])
    let unhealedVerdict = try verdict(shrinker, lines.filter { !$0.contains("restart") })
    #expect(
      unhealedVerdict.violations == []
        && unhealedVerdict.inconclusiveReasons.first?.hasSuffix("is down") == true)
  }

  @Test func `several faults are merged into one, and a lost write stays lost after its repair`() throws {
    let chaos = try chaos("heartbeat-failover", [aloneRule])
    let lines = [
      "1s cut n1>n2", "1s cut n1>n3", "1s cut n2>n1", "1s cut n3>n1", "1100ms op west write k a",
      "2500ms op east read k", "5s heal", "until 16s",
    ]
    let text = CommandText(roster: chaos.roster, schema: chaos.entry.schema)
    let script = try ScriptText.read(lines, commandText: text)
    let world = WorldDriver(playing: chaos.run(script, seed: 1)).world
    let violations = RunVerdict(of: world, requiresProgress: false).violations
    let lost = try #require(violations.first { $0.guarantee == HistoryGuarantee.lostAcked.summary })
    func shrink(kinds: [FaultKind]) throws -> Shrinker {
      try #require(Shrinker(script, causing: lost, in: chaos.scenario(seed: 1), kinds: kinds))
    }
    let merged = try shrink(kinds: [.cut, .partition])
    #expect(
      merged.script.commands.map(\.content.kind).sorted { $0.rawValue < $1.rawValue } == [
        .heal, .isolate, .request,
      ])
    let end = WorldDriver(playing: merged.run).world
    #expect(end.unhealedFaults == [] && end.lostAcknowledgedCount == 1)
    #expect(try !shrink(kinds: [.cut]).script.commands.contains { $0.content.kind == .isolate })
  }

  @Test func `shrinking respects its run limit and can be canceled`() throws {
    let chaos = try chaos("heartbeat-failover", [aloneRule])
    let failure = try #require(try failingSeeds(chaos, 0..<5).first)
    let shrinker = try #require(Shrinker(failure, of: chaos, maxRuns: 7))
    #expect(shrinker.runCount == 7)
    let text = CommandText(roster: chaos.roster)
    let verdict = try verdict(shrinker, ScriptText.print(shrinker.script, commandText: text))
    #expect(verdict.violations.contains { $0.guarantee == failure.violation.guarantee })
    #expect(Shrinker(failure, of: chaos, while: { false }) == nil)
  }
}
