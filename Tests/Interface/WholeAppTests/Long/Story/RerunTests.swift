import Engine
import Figures
import Sampling
import Sessions
import Stories
import StoryRuns
import Systems
import Testing

@testable import App

/// A rerun keeps faults and repairs together, and never loses a move silently.
@Suite struct RerunTests {
  private func told(_ system: String, _ script: String...) throws -> ToldRun {
    let told = ToldRun(try Session(system, playing: script.joined(separator: "\n"), hasTraffic: true).run)
    #expect(StoryAudit(told).findings + CostAudit(told).checkWhatIfs() == [], "\(told.recording)")
    return told
  }

  @Test(.long)
  func `a defense that was turned off gets no credit`() throws {
    let moves = ["2s crash n1", "3s partition n1 n2 | rest", "4s set spread 0s", "5s heal", "until 6s"]
    let rows = try #require(told("raft", moves.joined(separator: "\n")).explanation?.whatIfs?.rows)
    #expect(!rows.contains { $0.title == "Timeouts weren't randomized" })
  }

  @Test func `a defense gets no credit for a cost that it has nothing to do with`() throws {
    let run = try told(
      "two-phase-commit", "0s set mode replicated", "0s set workload off", "1s op ana transfer 100",
      "1030ms crash paris", "until 4s")
    #expect(run.explanation?.whatIfs?.defenses == [])
  }

  @Test(.long)
  func `a safeguard that only postpones a breach is no fix`() throws {
    let run = try told(
      "proof-of-work", "0s set workload off", "0s set mining steady", "0s set attacker 60",
      "0s set confirmations 2",
      "0s op m1 pay gold ann", "200ms op m3 attack gold", "until 8s")
    let breach = try #require(run.explanation?.breach)
    #expect(breach.fixes.allSatisfy { $0.safeguard == nil })
    #expect(breach.advice.contains { $0.contains("six confirmations") })
  }

  // MARK: Faults and repairs

  @Test func `a restart isn't blamed for what its server does later`() throws {
    let run = try told(
      "rpc", "500ms crash server", "900ms restart server", "3s set dedupe off", "3500ms link server>user 2s",
      "until 6s")
    let moves = try #require(run.explanation?.breach?.moves)
    #expect(
      moves.necessary.map(\.command.kind) == [.set, .link] && moves.needless.map(\.command.kind) == [.crash])
    let rows = try #require(run.explanation?.whatIfs?.rows)
    #expect(rows.first?.breach != nil && rows.last?.safeguard != nil && rows.last?.breach == nil)
  }

  @Test(arguments: [
    ["1s link n1-n2 loss 100%", "2s link n2-n1 loss 0%"], ["1s slow n1 500", "2s slow n1 1"],
    ["1s cut n1-n2", "2s restore n1>n2", "2500ms restore n2>n1"],
  ])
  func `putting something back is a repair, and not a second fault`(moves: [String]) throws {
    let table = try #require(
      told("token-ring", moves.joined(separator: "\n"), "until 4s").explanation?.whatIfs)
    #expect(table.control?.run.commands == [] && !table.rows.contains { $0.kind == .withoutMove })
  }

  @Test func `identical moves at one instant are left out one at a time`() throws {
    let bounce = "2s restart n2\n2s crash n2"
    let run = try told("token-ring", "1s crash n2", bounce, bounce, "3s restart n2", "until 5s")
    let rows = try #require(run.explanation?.whatIfs?.rows).filter { $0.kind == .withoutMove }
    #expect(rows.map(\.run.commands.count) == [4, 4, 4] && Set(rows.map(\.title)).count == 3)
  }

  @Test func `the audit notices a repair that's left out alone`() throws {
    let repaired = try told("token-ring", "1s link n1>n2 loss 50%", "2s heal", "until 3s")
    let unrepaired = repaired.run.copy(upTo: Position(.zero + .milliseconds(1_500)), named: "")
    #expect(CostAudit(repaired).checkRepairs(in: unrepaired, against: repaired.run).count == 1)
  }

  @Test(.long, arguments: ["token-ring", "heartbeat-failover"])
  func `random faults of every kind are never parted from their repairs`(_ system: String) throws {
    let pairs = [
      ("crash A", "restart A"), ("crash A wipe", "restart A"), ("freeze A", "thaw A"),
      ("freeze A for 700ms", "thaw A"), ("slow A 300", "slow A 1"), ("isolate A", "heal"),
      ("partition A | rest", "heal"), ("cut A-B", "restore B-A"), ("cut A-B", "restore A>B"),
      ("cut A>B", "restore all"), ("cut all", "heal"), ("cut A>B kind K", "restore A-B"),
      ("clog A-B for 900ms", "heal"), ("link A-B loss 90%", "link all loss 0%"), ("link A>B 800ms", "heal"),
      ("link all loss 60%", "link A-B loss 0%"), ("hold A>B K#12", "release A>B K#12"),
      ("drop A>B K#11", "duplicate A>B K#13"), ("clock A +1s", "clock A -1s"),
    ]
    for seed in 1...UInt64(Sample.count(25, full: 500)) {
      var random = Random(seed: seed, stream: system)
      var session = try Session(system, playing: "until 500ms", hasTraffic: true)
      let kind = session.world.schema.allMessageKinds[0]
      let moves = (0..<4).flatMap { _ in
        let (fault, repair) = pairs[Int(random.below(Int64(pairs.count)))]
        let (node, start) = (random.below(3), 2 + random.below(6))
        return [(start, fault), (start + random.below(5), repair)].map { tick, line in
          let named = line.replacing("A", with: "n\(node + 1)").replacing("B", with: "n\((node + 1) % 3 + 1)")
          return (time: Instant.zero + .milliseconds(tick * 250), line: named.replacing("K", with: kind))
        }
      }
      for move in moves.sorted(by: { $0.time < $1.time }) {
        session.advance(by: move.time - session.now)
        let command = try session.commandText.parse(move.line)
        try? session.submit(command)
      }
      session.advance(by: .seconds(1))
      let told = ToldRun(session.run)
      #expect(
        CostAudit(told).checkWhatIfs() == [],
        "to reproduce, give this to `netsplit replay --headless`:\n\(told.recording)")
    }
  }

  // MARK: Costs

  @Test func `the first row has the impact's count, or says that it has played on`() throws {
    for (end, agrees) in [("until 9s", true), ("until 1200ms", false)] {
      let table = try #require(told("token-ring", "1s crash n1", end).explanation?.whatIfs)
      #expect((table.shownRows.first?.title == table.actual.title) == agrees)
    }
  }

  @Test func `a what-if doesn't count the requests that its own setting rules out`() throws {
    let table = try #require(told("crdt", "1s isolate n2", "3s heal", "until 6s").explanation?.whatIfs)
    #expect(!table.defenses.isEmpty && table.rows.allSatisfy { $0.costs[1].count == 0 })
  }

  // MARK: Other sizes

  private func comparison(of move: String, servers: Int) throws -> Sessions.Comparison {
    let run = try Session("raft", playing: "10ms \(move)\nuntil 20ms").run
    let resize = Command.set(parameter: "servers", to: .int(servers))
    return Sessions.Comparison(
      run, Session.makeReplay(of: run, named: "b", with: resize), at: run.end.instant)
  }

  @Test(arguments: ["partition n2 east | rest", "partition n1 n3 n4 n5 west | n2 east"], [3, 7])
  func `a partition cuts off the same nodes at another size`(move: String, servers: Int) throws {
    let runs = try comparison(of: move, servers: servers)
    let world = runs.right.world
    #expect(world.partitionSides.map { $0.map(world.name) }.contains(["n2", "east"]) && runs.caveat == nil)
    #expect(runs.uniqueCommands.right.map(\.content.kind) == [.set])
  }

  @Test(arguments: [("crash n5", 3), ("partition n4 | rest", 3), ("partition n1 n2 | n3 n4 | n5", 7)])
  func `a comparison names a move that has no clear meaning at another size`(move: String, servers: Int)
    throws
  {
    let both = RunComparison(try comparison(of: move, servers: servers), reusing: nil, progress: nil)
    #expect(both.divergenceSummary.contains(move.prefix(12)))
  }

  @Test func `a rerun names a move whose message is never sent`() throws {
    let drop = "20ms drop n1>n2 heartbeat#3\nuntil 1s"
    let runs = try [drop, "10ms crash n1\n" + drop].map { try Session("heartbeat-failover", playing: $0).run }
    #expect(Sessions.Comparison(runs[0], runs[1]).caveat?.contains("heartbeat#3") == true)
    #expect(Sessions.Comparison(runs[1], runs[1]).caveat == nil)
  }
}
