import Lessons
import Engine
import Figures
import Sampling
import Sessions
import Stories
import StoryRuns
import Systems
import Testing

/// What particular systems count, blame and advise.
@Suite struct SystemStoryTests {
  /// A run's story, without any reruns.
  private struct Account {
    let world: any World
    let tracker: StoryTracker

    /// - Parameter script: The lines of a scenario file, separated by semicolons.
    init(_ system: String, _ script: String) throws {
      let run = try ScenarioFile.read(
        "system \(system)\n" + script.replacing("; ", with: "\n"), systems: .netsplit
      ).run
      world = WorldDriver(playing: run).world
      tracker = StoryTracker(telling: run, endingIn: world)
    }

    var impacts: [Impact] { EpisodeList(tracker, in: world).map(\.impact) }
    var text: String { (impacts.flatMap(\.harms) + tracker.entries.map(\.text)).joined(separator: "\n") }
    var problems: [Problem] { tracker.story.problems }
    var ending: String { tracker.story.ending(in: world).joined(separator: " ") }

    func cost(_ label: String) throws -> Int {
      let index = try #require(world.narrated?.indicators.firstIndex { $0.label == label })
      return impacts.map { $0.costs[index].count }.reduce(0, +)
    }
  }

  @Test func `a server that joins a ring is said to take its keys from their owner`() throws {
    let account = try Account(
      "consistent-hashing", "set virtual_nodes 1; at 100ms op admin join F; until 2s")
    #expect(account.text.contains("from D to F"), "\(account.text)")
  }

  // MARK: Impact

  @Test(arguments: [
    ("rpc", "duplicates", "dedupe off", "at 1s cut server>user; at 1s op user pay o1 5; until 3s"),
    ("kafka", "duplicates", "commit after", "set workload on; at 500ms cut all kind posted; until 2s"),
    ("secure-channel", "frauds", "protection mac", "set workload on; at 1ms link all dup 100%; until 2s"),
    ("mvcc", "anomalies", "isolation read_committed", "set workload on; until 3s"),
    ("chandy-lamport", "bad audits", "audit naive", "set workload on; until 4s"),
    ("seat-booking", "oversold", "mode per_region", "at 1s op ana book 3F; at 1s op ben book 3F; until 2s"),
  ])
  func `a system counts the harm that it exists to prevent`(
    system: String, label: String, mistake: String, script: String
  ) throws {
    #expect(try Account(system, "set \(mistake); \(script)").cost(label) > 0)
    #expect(try Account(system, script).cost(label) == 0)
  }

  @Test func `a lost replay isn't taken for a lost order`() throws {
    let script = "at 10ms op ana pay 100; at 290ms isolate bank; at 300ms op eve send; until 1s"
    let text = try Account("secure-channel", script).text
    #expect(text.contains("An extra copy was lost") && !text.contains("An order was lost"), "\(text)")
  }

  @Test func `flips at the same instant each have their own result`() throws {
    let script = "at 10ms op ana pay 100; at 300ms op eve flip 128; at 300ms op eve flip 32; until 1s"
    let text = try Account("secure-channel", script).text
    #expect(text.contains("decrypt to $228") && text.contains("decrypt to $196"), "\(text)")
  }

  @Test func `a search that waited for a late hedge counts as slow`() throws {
    let script = "set hedge 100ms; set slow_once_in 0; at 1s isolate n5; at 1s op user search log; until 2s"
    let text = try Account("scatter-gather", script).text
    #expect(text.contains("Searches took up to"), "\(text)")
  }

  @Test func `a system that promises fresh reads counts the stale ones`() {
    for system in Catalog.netsplit.all where system.schema.guarantees.historyGuarantees.contains(.staleReads)
    {
      #expect(
        system.newWorld.narrated?.indicators.contains { $0.label == "stale reads" } == true, "\(system.name)")
    }
  }

  @Test(arguments: [("+900ms", "now", 1), ("+900ms", "50ms", 0), ("+500us", "now", 0)])
  func `an audit of the present that misses a finished transfer is stale`(
    jump: String, time: String, count: Int
  ) throws {
    let account = try Account(
      "truetime",
      "at 100ms clock west \(jump); at 200ms op app transfer x y; "
        + "at 600ms op app audit east \(time); until 1s"
    )
    #expect(try account.cost("bad reads") == count && account.world.history.allSatisfy { $0.isAcknowledged })
  }

  @Test func `a late video batch is counted apart from a tenant that's down`() throws {
    let account = try Account("shared-pool", "set workload on; at 200ms crash shop; until 700ms")
    #expect(try account.cost("can't submit") == 500_000 && account.cost("videos late") == 0)
  }

  @Test(arguments: [("finish", true), ("next", false)])
  func `a commit that timed out is said to have taken effect`(request: String, commits: Bool) throws {
    let account = try Account("mvcc", "at 1s cut db>app; at 1s op app \(request) t1; until 5s")
    #expect(try account.cost("failed") == 1 && account.text.contains("took effect") == commits)
  }

  @Test func `a cluster that has to wait long for its first election has no leader`() throws {
    #expect(try Account("raft", "set timeout 20s; until 1s").cost("no leader") > 990_000)
    #expect(try Account("raft", "until 500ms").cost("no leader") == 0)
  }

  @Test func `a value is undecided while a frozen proposer holds the request`() throws {
    let account = try Account("paxos", "at 1s freeze p1; at 1s op p1 propose mia; until 2s")
    #expect(try account.cost("undecided") > 950_000)
  }

  @Test func `a primary that no client can reach is down`() throws {
    let account = try Account(
      "primary-backup",
      "set workload on; at 1s partition n2 | rest; at 2s op n2 promote; at 6s heal; until 8s")
    #expect(try (4_900_000...5_100_000).contains(account.cost("down for")))
  }

  @Test(arguments: [
    ("", "Only m2"), ("at 7s crash m2 wipe; ", "No miner"), ("at 7s fire m2 mine; ", "block again"),
  ])
  func `a payment that drops out of the chain is followed`(sequel: String, fate: String) throws {
    let account = try Account(
      "proof-of-work",
      "nodes m1 m2; set mining steady; set interval 10m; set confirmations 2; at 1s isolate m2; "
        + "at 1s op m2 pay tin bob; at 2s fire m1 mine; at 2s fire m2 mine; at 3s fire m1 mine; "
        + "at 3s fire m2 mine; at 4s fire m1 mine; at 5s heal; \(sequel)until 8s")
    #expect(try account.cost("dropped") == 1 && account.text.contains(fate), "\(account.text)")
    #expect(try account.cost("forked for") >= 3_000_000)
  }

  @Test(arguments: [("slow db2 12", true), ("clock db2 +1s", false)])
  func `a slow database costs something before any page stalls`(fault: String, isSlow: Bool) throws {
    #expect(try (Account("web-tiers", "at 1s \(fault); until 6s").cost("slow for") > 0) == isSlow)
  }

  @Test(arguments: ["heartbeat-failover", "chord", "mutual-exclusion"])
  func `the traffic comes from everyone, and does no harm by itself`(system: String) throws {
    let account = try Account(system, "set workload on; at 1s heal; until 13s")
    #expect(Set(account.world.history.map(\.client)) == Set(account.world.roster.usualSenders))
    #expect(account.impacts.flatMap(\.harms) == [])
  }

  // MARK: How

  @Test(arguments: [
    ("isolate s4", true), ("freeze master for 3s", true), ("crash s4", false), ("freeze s4 for 3s", false),
  ])
  func `a chunkserver that's wrongly declared dead is said to be healthy`(fault: String, isHealthy: Bool)
    throws
  {
    #expect(try Account("gfs", "at 1s \(fault); until 5s").text.contains("healthy") == isHealthy)
  }

  @Test func `a newcomer owns no keys until it joins`() throws {
    let account = try Account(
      "chord", "nodes N5 N30 N50 N41; set newcomers 1; at 10ms op N5 lookup 40; until 1s")
    #expect(try account.cost("wrong owner") == 0 && !account.text.contains("belonged"))
  }

  @Test(arguments: ["", "1ms crash N1\n"])
  func `the traffic is served even if some of its senders become newcomers`(fault: String) throws {
    let world = try Session("chord", playing: "0s set newcomers 3\n\(fault)until 11900ms", hasTraffic: true)
      .world
    let lookups = world.history.filter { $0.client.index >= 7 }
    #expect(lookups.count == 3 && lookups.allSatisfy { $0.isAcknowledged })
  }

  @Test(.long, arguments: [("at 1s link all loss 50%", true), ("at 1s isolate n1; at 12s heal", false)])
  func `a suspicion timer is only blamed if the refutation came first`(fault: String, isBlamed: Bool) throws {
    let text = try Account("swim", "\(fault); until 13s").text
    #expect(text.contains("had refuted") && text.contains("timer ran out") == isBlamed, "\(text)")
  }

  @Test func `a node that joins says which keys it takes over`() throws {
    let account = try Account("chord", "nodes N5 N30 N50 N41; set newcomers 1; at 1s op N41 join; until 2s")
    #expect(account.text.contains("31 to 41"), "\(account.text)")
  }

  @Test func `a new leader commits what it inherits, and an idle client isn't stranded`() throws {
    let account = try Account(
      "raft",
      "nodes a b d; client u near a; set timeout 20s; link all 10ms; at 10ms fire a election; "
        + "at 100ms op u write k 7; at 125ms crash a; at 200ms fire b election; until 500ms")
    #expect(account.text.contains("b confirmed the commit of \"k=7\""), "\(account.text)")
    #expect(!account.problems.contains { $0.concern.severity == .degraded })
  }

  @Test(arguments: [
    "at 10ms fire n1 election; at 10ms fire n2 election",
    "at 1ms isolate n1; at 10ms fire n2 election; at 11ms fire n2 election; at 12ms crash n2; "
      + "at 100ms heal; at 100ms fire n1 election",
    "set prevote on; at 10ms fire n1 election; at 100ms fire n2 election",
  ])
  func `every refused vote gives a reason`(script: String) throws {
    let world = try Account("raft", "set timeout 20s; \(script); until 200ms").world
    let records = (0..<world.traceCount).map(world.traceView)
    let refusals = records.filter {
      $0.kind == .send && $0.message?.kind.hasSuffix("oteReply") == true && $0.text.contains("granted=no")
    }
    let reasons = records.filter { $0.kind == .note && $0.text.contains("denies") }
    #expect(!refusals.isEmpty && refusals.map(\.node) == reasons.map(\.node))
  }

  @Test func `a write isn't restored just because a frozen primary has it`() throws {
    let account = try Account(
      "heartbeat-failover",
      "set workload on; at 1s link n1-n3 250ms loss 30%; at 2s cut n1-n2; at 4s freeze n1; until 5s")
    let ending = account.tracker.entries.filter { $0.time > .zero + .seconds(4) }.map(\.text).joined()
    #expect(ending.contains("erased") && !ending.contains("restored"), "\(account.text)")
  }

  @Test func `a controller isn't called cut off when it's the last broker that is`() throws {
    let account = try Account("kafka", "at 1s isolate n3; at 1s crash n1; at 1s crash n2; until 2s")
    #expect(account.text.contains("every running broker"), "\(account.text)")
  }

  @Test func `delayed posts haven't all arrived until the last one has`() throws {
    let account = try Account(
      "social-graph",
      "set workload on; set fanout write; set posts 8; at 200ms crash bonn; at 1950ms restart bonn; until 3s")
    let delays = account.problems.filter { $0.concern.name == "pushes are late" }
    // What was lost just before the restart isn't due to be resent at 2 s.
    #expect(try delays.count == 1 && #require(delays.first?.end) > .zero + .milliseconds(2_500))
  }

  @Test(arguments: [("", false), ("at 1s cut a>b; ", true)])
  func `a snapshot on long links is only stuck if something is wrong`(fault: String, isStuck: Bool) throws {
    let account = try Account(
      "chandy-lamport", "nodes a b d; set senders 0; link all 2s; \(fault)at 1s op a audit; until 9s")
    #expect(account.problems.contains { $0.concern.severity == .stuck } == isStuck)
  }

  @Test(arguments: [("set mode saga; ", false), ("set mode naive; ", false), ("", true)])
  func `only a protocol with a prepare phase has votes`(mode: String, hasVotes: Bool) throws {
    let account = try Account(
      "two-phase-commit",
      "\(mode)at 1s op ana transfer 900; at 2s crash milan; at 2s op ana transfer 5; until 4s")
    let trace = (0..<account.world.traceCount).map { account.world.traceView($0).text }.joined()
    #expect(account.text.contains("vote") == hasVotes && trace.contains("vote") == hasVotes)
  }

  @Test(arguments: [(2, true), (1, false)])
  func `an outage that takes a failed disk says so`(copies: Int, blamesDisk: Bool) throws {
    let account = try Account("durability", "set copies \(copies); set afr 20; at 1ms crash east; until 2s")
    let outage = try #require(account.problems.first { $0.concern.severity == .stuck })
    #expect(outage.first.text.contains("Disk failure") == blamesDisk)
  }

  @Test(arguments: [("at 2020ms clock site +300ms", true), ("at 2020ms freeze site for 380ms", false)])
  func `a jump during a poll isn't taken for a delay`(fault: String, isJump: Bool) throws {
    let account = try Account("clock-sync", "set poll 1s; set samples 1; \(fault); until 2900ms")
    #expect(account.text.contains("jump") == isJump && account.text.contains("equally long") != isJump)
  }

  // MARK: Now

  @Test(arguments: [("clock", 4, true), ("clock", 8, false), ("hybrid", 4, false)])
  func `a timestamp from the future is a threat until the clocks pass it`(
    stamp: String, seconds: Int, isThreat: Bool
  ) throws {
    let script = "set stamp \(stamp); at 1s clock B +5s; at 2s op ben write k old; at 3s clock B -5s"
    #expect(
      try Account("lww-register", "\(script); until \(seconds)s").ending.contains("discard") == isThreat)
    let sequel = try Account("lww-register", "\(script); at \(seconds)s op ann write k new; until 9s")
    #expect(sequel.ending.contains("old") == isThreat && sequel.ending.contains("discard") == isThreat)
  }

  @Test func `those who wait for a lock are named, however often they've asked`() throws {
    let ending = try Account("mutual-exclusion", "set workload on; at 3s crash p2; until 12s").ending
    #expect(ending.contains("p1 and p3") && !ending.contains("requests"), "\(ending)")
  }

  // MARK: What if

  @Test func `a crash that helps is said to mask the other fault`() throws {
    let session = try Session(
      "cdn", playing: "4s crash berlin\n5s isolate rio\nuntil 13s", hasTraffic: true)
    let text = ToldRun(session.run).lines.flatMap { $0.split(separator: " ") }.joined(separator: " ")
    #expect(text.contains("One fault can mask another. In that run, rio began"), "\(text)")
  }

  @Test(arguments: [
    ("crash gateway", "gateway"), ("isolate gateway", "gateway"), ("crash s2", "sensor"),
    ("isolate s2", "sensor"),
  ])
  func `the factory is advised to duplicate what failed`(fault: String, part: String) throws {
    let advice = try Account("factory-floor", "at 1s \(fault); until 2s").problems.compactMap(
      \.concern.remedy.limit)
    #expect(advice.count == 1 && advice.allSatisfy { $0.contains(part) })
  }

  @Test func `signatures aren't offered against two traitors`() throws {
    let told = ToldRun(try Session("byzantine-generals", playing: "0s set traitor both\nuntil 5s").run)
    #expect(told.tracker.story.problems.contains { $0.isBreach })
    #expect(!told.lines.joined().contains("Signed orders"))
  }

  @Test func `a what-if doesn't switch Kafka's offsets in mid-run`() throws {
    let session = try Session(
      "kafka", playing: "1s cut all kind posted\n1600ms restore all kind posted\nuntil 2s", hasTraffic: true)
    let rows = try #require(ToldRun(session.run).explanation?.whatIfs?.rows)
    let switches = rows.flatMap { $0.run.scenario.script + $0.run.commands }.filter {
      if case .set("commit", _) = $0.content { true } else { false }
    }
    #expect(!switches.isEmpty && switches.allSatisfy { $0.position.instant == .zero })
  }
}
