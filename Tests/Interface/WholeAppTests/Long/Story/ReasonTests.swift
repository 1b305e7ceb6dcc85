import Engine
import Figures
import Sessions
import StoryRuns
import Systems
import Testing

@testable import Stories

/// The reason is about the move that mattered, and the general sentences say only what happened.
@Suite struct ReasonTests {
  /// - Parameter script: Timed moves, separated by semicolons.
  private func told(_ system: String, _ script: String, hasTraffic: Bool = true) throws -> ToldRun {
    ToldRun(try Session(system, playing: script.replacing("; ", with: "\n"), hasTraffic: hasTraffic).run)
  }

  private func explain(_ system: String, _ script: String) throws -> Explanation {
    try #require(told(system, script).explanation)
  }

  /// Returns when the reason's condition began, in milliseconds.
  private func onset(_ explanation: Explanation) throws -> Int64 {
    try #require(explanation.reason?.entry.conditionStart).microseconds / 1_000
  }

  private func culprits(_ explanation: Explanation) -> [String] {
    explanation.synopsis.moves.filter { explanation.hasCulprit($0.line) }.map(\.period)
  }

  @Test(
    .long,
    arguments: [
      ("crdt", "2s partition n1 | rest; 3s crash n2; 6s restart n2; 7s heal; until 9s"),
      ("raft-membership", "2s partition n2 west | rest; 3s freeze n3; 6s thaw n3; 7s heal; until 9s"),
    ])
  func `a fault that the reruns clear isn't blamed`(system: String, script: String) throws {
    let explanation = try explain(system, script)
    #expect(try onset(explanation) < 3_000 && culprits(explanation) == ["2–7 s"])
  }

  @Test func `each fault gets the reason and the cost of its own row`() throws {
    let explanation = try explain(
      "two-phase-commit",
      "1s crash lyon; 2500ms partition lyon ana | rest; 3s restart lyon; 5s heal; until 9s")
    let rows = try #require(explanation.whatIfs).shownRows.filter { $0.kind == .withoutMove }.reversed()
    let texts = explanation.reasons.map(\.text)
    try #require(texts.count == 2 && rows.count == 2, "\(texts)")
    #expect(texts[0].contains("lyon was down") && texts[1].contains("ana was cut off"), "\(texts)")
    for (text, row) in zip(texts, rows) { #expect(text.contains(": \(row.costs[0].count) requests")) }
  }

  @Test(arguments: ["1s crash lyon; 1s crash milan", "1s crash lyon; 1s slow milan 2"])
  func `a reason is told once, and has no figure if it's the only one`(faults: String)
    throws
  {
    let reasons = try explain("two-phase-commit", "\(faults); until 4s").reasons
    #expect(reasons.count == 1 && reasons.allSatisfy { $0.aside == nil }, "\(reasons.map(\.text))")
  }

  @Test func `a fault that another one masked gets no line`() throws {
    let explanation = try explain(
      "proof-of-work", "500ms freeze m2; 2s crash m3; 3500ms restart m3; until 6s")
    #expect(explanation.reasons.map { $0.text.contains("m2") && !$0.text.contains("m3") } == [true])
  }

  @Test func `a rerun's reason isn't given if the other fault kept it from happening`() throws {
    let script = "1700ms crash playback; 3200ms restart playback; 3500ms partition gateway | rest; until 6s"
    let explanation = try explain("api-gateway", script)
    try #require(!explanation.reasons.isEmpty)
    #expect(
      explanation.reasons.allSatisfy { reason in
        explanation.episode.lines.contains { $0.entry == reason.entry }
      })
  }

  @Test func `faults that only do harm together share a reason`() throws {
    let texts = try explain("replicated-kv", "1s crash n2; 1500ms crash n3; until 5s").reasons.map(\.text)
    #expect(texts.count == 1 && texts[0].contains("n2 and n3 were down"), "\(texts)")
  }

  @Test(.long) func `harmless faults don't crowd out the one that mattered`() throws {
    let slow = [1, 3, 4, 5].map { "1s slow n\($0) 2" }.joined(separator: "; ")
    let texts = try explain("raft", "\(slow); 2s crash n2; until 4s").reasons.map(\.text)
    #expect(texts.count == 1 && texts[0].contains("n2 was down"), "\(texts)")
  }

  @Test(.long) func `with many faults, it says that it didn't rerun each alone`() throws {
    let crashes = (1...5).map { "1s crash n\($0)" }.joined(separator: "; ")
    #expect(
      try explain("raft", "\(crashes); until 2s").comments.contains { $0.hasPrefix("Only 4") })
  }

  @Test(.long) func `a late symptom isn't the reason`() throws {
    #expect(
      try #require(explain("swim", "1s partition n1 n2 n4 n5 | rest; 8s heal; until 12s").reason).time < .zero
        + .seconds(8))
  }

  @Test(.long) func `of several causes in a row, the first is the reason`() throws {
    let script = "2s crash n1; 4s partition n2 | rest; 7s restart n1; until 8s"
    #expect(try onset(explain("kafka", script)) == 2_000)
  }

  @Test(
    .long,
    arguments: [
      ("primary-backup", "930ms partition user n2 | rest; until 6s", "user"),
      (
        "seat-booking", "1s isolate ben; 4s crash dublin; 4500ms heal; 4600ms restart dublin; until 8s", "ben"
      ),
    ])
  func `no server is blamed for requests that never got to one`(
    system: String, script: String, client: String
  )
    throws
  {
    let told = try told(system, script)
    let id = try #require(told.world.roster.id(named: client))
    let reason = try #require(told.explanation?.reason)
    let nodes = reason.entry.nodes + reason.entry.citations.compactMap(\.message?.from)
    #expect(reason.tally != nil || nodes.contains(id), "\(reason.text)")
  }

  @Test(.long) func `a problem that later spreads is explained by how it began`() throws {
    let script = "1700ms isolate tokyo; 3100ms freeze origin; 4800ms thaw origin; until 8s"
    #expect(try #require(explain("cdn", script).reason).time < .zero + .seconds(3))
  }

  @Test(.long) func `an outage that takes two faults isn't put down to the first`() throws {
    let script = "1s crash n2; 1500ms partition n3 n4 east | rest; 6500ms heal; until 8s"
    #expect(try #require(explain("raft", script).reasons.last).time >= .zero + .milliseconds(1_500))
  }

  @Test(.long, arguments: ["1s partition n1 | rest; until 4s", "2s partition n1 | rest; until 6s"])
  func `a leader can't have failed a write that never reached it`(script: String) throws {
    let reason = try #require(explain("replicated-kv", script).reason)
    #expect(reason.entry.nodes == [NodeID(1)], "\(reason.text)")
  }

  @Test(
    .long,
    arguments: [
      (
        "raft", "persist_votes",
        "0s set persist_votes off; 0s link all 10ms; 0s partition n1 n2 n3 | rest; 1ms fire n1 election; "
          + "15ms crash n3; 16ms restart n3; 22ms partition n3 n4 n5 | rest; 23ms fire n5 election; until 1s"
      ),
      (
        "raft", "reads",
        "0s set reads local; 0s fire n1 election; 1s partition n1 west | rest; 3s op east write x 2; "
          + "4s op west read x; until 5s"
      ),
      ("primary-backup", "mode", "0s set mode async; 100ms op user add a; 102ms op n2 promote; until 2s"),
    ])
  func `a breach is explained by the decision that a safeguard would have prevented`(
    system: String, setting: String, script: String
  ) throws {
    let reason = try #require(told(system, script, hasTraffic: false).explanation?.reason)
    #expect(reason.entry.lapse?.setting == setting, "\(reason.text)")
  }

  @Test(
    .long,
    arguments: [
      ("primary-backup", "1s isolate n1; 1200ms cut n1>user kind reply; until 3s", "replies to user"),
      (
        "bigtable", "1s link east-t2 30ms; 1s link t1-gfs 400ms; 2s op west write ana 20; until 4s",
        "t2 and east"
      ),
      (
        "replicated-kv", "1s crash n3; 2s partition n1 | rest; 3s restart n3; until 4s",
        "while it was cut off"
      ),
    ])
  func `a fault isn't named just for being in force`(system: String, script: String, words: String) throws {
    let entries = try told(system, script, hasTraffic: system != "bigtable").tracker.entries
    #expect(!entries.contains { $0.command == nil && $0.text.contains(words) })
  }

  @Test(.long) func `a broken guarantee's cause comes before the costs`() throws {
    let script = "2s crash us; 3s partition eu bob | rest; 5s freeze asia; 7s restart us; until 8s"
    let explanation = try explain("forum", script)
    let reason = try #require(explanation.reason)
    #expect(explanation.breach != nil && reason.text.split { !$0.isLetter }.contains("us"))
    #expect(reason.time < .zero + .seconds(3), "\(reason.text)")
  }

  @Test(
    .long,
    arguments: [
      ("replicated-kv", "1s set ack at_once; until 2s", "broke because you set"),
      ("paxos", "0s set adopt off; until 900ms", "anyway"),
      ("mvcc", "700ms freeze db; 1s freeze app; 1200ms thaw db; 3s thaw app; until 5s", "db was frozen"),
    ])
  func `the reason goes beyond the symptom`(system: String, script: String, words: String) throws {
    let reason = try #require(explain(system, script).reason)
    #expect(reason.text.contains(words), "\(reason.text)")
  }

  @Test func `the reason doesn't change once it's settled`() throws {
    let run = try told("primary-backup", "1s isolate n2; 1200ms heal; 2s crash n1; until 4s")
    let explanation = try #require(Explanation(ofWhole: run.run, endingIn: run.world, toldBy: run.tracker))
    var stages: [Explanation] = []
    let result = explanation.completed { stages.append($0) }
    #expect(stages.first?.isReasonSettled == false && result.isReasonSettled && result.reason != nil)
    #expect(
      stages.filter(\.isReasonSettled).allSatisfy { $0.reasons.map(\.entry) == result.reasons.map(\.entry) })
  }

  @Test(arguments: [
    ("link ann>n1 loss 100%", "a message to n1 was lost"), ("cut n1>ann", "a reply from n1 was lost"),
    ("crash n1", "n1 was down"), ("freeze n1", "n1 was frozen"), ("cut ann>n1", "a link to n1 was down"),
  ])
  func `the requests' own messages can be the reason`(fault: String, clause: String) throws {
    let session = try Session("crdt", playing: "1s \(fault)\nuntil 5s", hasTraffic: true)
    let episode = EpisodeList(StoryTracker(telling: session.run, endingIn: session.world), in: session.world)
      .latest
    let failed = try #require(episode.impact.indicators.firstIndex { $0.label == "failed" })
    let line = try #require(RequestTrouble(behind: failed, of: episode, in: session.world).line)
    #expect(line.text.hasSuffix("because \(clause)."), "\(line.text)")
  }

  @Test func `a request that a frozen client holds isn't said to be unanswered`() throws {
    let run = try told("replicated-kv", "1s freeze user; 1s op user read cart; until 2s", hasTraffic: false)
    #expect(run.tracker.story.ending(in: run.world).last?.hasSuffix("until the client thaws.") == true)
  }

  @Test(.long) func `swapping one stuck condition for another is no cure`() throws {
    let explanation = try explain("raft", "0s set spread 15ms; 1s link all 200ms; 1s crash n2; until 4s")
    #expect(explanation.whatIfs?.safeguards.contains { $0.settings == ["spread 150ms"] } == false)
  }

  @Test func `the impact gives the time of the first breach`() throws {
    let session = try Session(
      "heartbeat-failover", playing: "2s partition n1 | rest\n7s heal\nuntil 8s", hasTraffic: true)
    let tracker = StoryTracker(telling: session.run, endingIn: session.world)
    let breaches = tracker.story.distinctBreaches
    try #require(breaches.count == 2)
    let sentence = EpisodeList(tracker, in: session.world).latest.breachSentence
    #expect(
      sentence?.hasPrefix("A guarantee first broke at \(storyTimeText(breaches[0].first.time))") == true)
  }

  @Test func `a defense is on only while all of its requirements are met`() throws {
    let world = try Catalog.netsplit.entry(named: "raft").newWorld
    let defense = Defense(
      "", onWhen: ["prevote on", .atLeast("spread 50ms")], measuredBy: [], credit: "", lesson: "")
    #expect(defense.isOn(in: world, after: world.settings(["prevote on", "spread 50ms"])))
    #expect(!defense.isOn(in: world, after: world.settings(["prevote on", "spread 15ms"])))
    #expect(!defense.isOn(in: world, after: world.settings(["prevote on", "prevote off"])))
  }
}
