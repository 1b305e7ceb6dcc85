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
    let text = CommandText(roster: shrinker.chaos.roster, schema: shrinker.chaos.entry.schema)
    let run = shrinker.chaos.run(try ScriptText.read(lines, commandText: text), seed: shrinker.seed)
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
      for index in lines.indices.dropLast() {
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
