import Engine
import Figures
import Lessons
import Sessions
import StoryRuns
import Systems
import Testing

@testable import App
@testable import Stories

/// A story agrees with its what-ifs and with its own times, and folds only what's the same.
@Suite struct AgreementTests {
  /// - Parameter script: Timed moves, separated by semicolons.
  private func run(_ system: String, _ script: String, hasTraffic: Bool = true) throws -> Run {
    try Session(system, playing: script.replacing("; ", with: "\n"), hasTraffic: hasTraffic).run
  }

  private func explain(_ system: String, _ script: String) throws -> Explanation {
    try #require(ToldRun(try run(system, script)).explanation)
  }

  private func lines(_ system: String, _ script: String, hasTraffic: Bool = true) throws -> [Story.Line] {
    let told = ToldRun(unexplained: try run(system, script, hasTraffic: hasTraffic))
    return EpisodeList(told.tracker, in: told.world).flatMap(\.lines)
  }

  // MARK: Reasons

  @Test func `a tally gives its cause once the reruns have cleared the other fault`() throws {
    let steps = try explain("replicated-kv", "1s crash n1; 1500ms slow n3 2; until 6s").steps
    #expect(
      steps.contains { $0.tally != nil && $0.text.hasSuffix("because n1 was down.") }, "\(steps.map(\.text))")
  }

  @Test(arguments: [
    ("1s partition n1 | rest; 2s crash n3; 4500ms heal", false), ("1s crash n1", true),
    ("1s crash n2; 1s crash n3", false),
  ])
  func `a tally gives a cause only if there's just one fault`(faults: String, hasCause: Bool) throws {
    let tally = try #require(try lines("replicated-kv", "\(faults); until 6s").first { $0.tally != nil })
    #expect(tally.text.contains("because") == hasCause, "\(tally.text)")
  }

  @Test(
    .long,
    arguments: [
      ("500ms crash shop; 1530ms isolate pool", "Requests were lost"),
      ("1s cut pool>shop", "Answers were lost"),
    ])
  func `lost answers are the reason only if requests get through`(fault: String, words: String) throws {
    let reason = try #require(explain("shared-pool", "\(fault); until 2500ms").reasons.last)
    #expect(reason.text.hasPrefix(words), "\(reason.text)")
  }

  @Test(.long) func `a wait is explained by what held it up for most of the time`() throws {
    let script = "1s partition consumer1 bank | rest; 4500ms heal; until 6s"
    let reason = try #require(explain("kafka", script).reason)
    #expect(reason.text.contains("bank was cut off"), "\(reason.text)")
  }

  @Test func `a wipe isn't called a disagreement on order, or told twice`() throws {
    let script = "0s set broadcast best_effort; 1400ms crash n2 wipe; 2s restart n2; until 5s"
    let wiped = try lines("bank-broadcast", script)
    #expect(wiped.contains { $0.text.contains("started over") } && wiped.allSatisfy { $0.count == 1 })
    #expect(!wiped.contains { $0.text.contains("disagreed") || $0.text.contains("caught up") })
    let race = "0s set broadcast best_effort; 1s op n1 deposit; 1s op n2 interest; until 2s"
    #expect(try lines("bank-broadcast", race, hasTraffic: false).contains { $0.text.contains("disagreed") })
  }

  @Test func `a leader that steps down names the ballot's owner`() throws {
    let texts = try lines("truetime", "500ms isolate north; 2200ms heal; until 2500ms").map(\.text)
    #expect(texts.contains { $0.hasPrefix("north") && $0.contains("raised its ballot") })
    #expect(texts.contains { $0.hasPrefix("west stopped") && $0.contains("north's higher ballot") })
  }

  @Test(arguments: [("n2 user", false), ("n2", true)])
  func `a primary isn't said to wait for its backup if no write can reach it`(side: String, isTold: Bool)
    throws
  {
    let script = "1s partition \(side) | rest; 1500ms crash n1; 2s restart n1; until 4s"
    let texts = try lines("primary-backup", script).map(\.text)
    #expect(texts.contains { $0.contains("waits for the backup") } == isTold, "\(texts)")
  }

  // MARK: Wiped disks

  @Test func `a write that comes back to a wiped replica isn't in conflict with the next one`() throws {
    let script = "1570ms crash A wipe; 1580ms crash B; 2620ms restart A; 2630ms restart B; until 4s"
    let told = ToldRun(unexplained: try run("lww-register", "0s set stamp version; \(script)"))
    #expect(!told.tracker.entries.contains { $0.text.contains("without seeing") })
    #expect(EpisodeList(told.tracker, in: told.world).latest.impact.costs[0].count == 0)
  }

  @Test func `a node that lost its vote isn't said never to have voted`() throws {
    let script = "0s set rejoin off; 2s crash n1 wipe; 3s restart n1; 3500ms isolate n1; until 5s"
    let texts = try lines("voting", script).map(\.withRoles.text)
    #expect(texts.contains { $0.hasSuffix("which had forgotten its vote.") }, "\(texts)")
    #expect(try #require(explain("voting", script).reason).text.contains("Rejoin"))
    #expect(
      !(try lines("voting", "0s set rejoin off; 2s crash n1; until 3s").contains {
        $0.text.contains("run again")
      }))
  }

  @Test(arguments: [" wipe", ""]) func `timestamps that start over are told`(crash: String) throws {
    let script = "0s set mode local; 1600ms crash n1\(crash); 2900ms restart n1; until 4s"
    let isTold = try lines("replicated-register", script).contains { $0.text.contains("a lower timestamp") }
    #expect(isTold == !crash.isEmpty)
  }

  @Test(arguments: ["naive", "markers"])
  func `an audit that misses coins in transit is told even after others are lost`(rule: String) throws {
    let script = "0s set audit \(rule); 100ms crash rome wipe; 200ms restart rome; until 7s"
    let texts = try lines("chandy-lamport", script).map(\.text)
    #expect(texts.contains { $0.contains("missed coins in transit") } == (rule == "naive"), "\(texts)")
  }

  @Test(.long, arguments: [" wipe", ""])
  func `a primary that comes back as a replica says why`(crash: String) throws {
    let texts = try lines("shop", "500ms crash db1a\(crash); 1500ms restart db1a; until 2500ms").map(\.text)
    #expect(texts.contains { $0.hasPrefix("db1a had restarted with an empty disk") } == !crash.isEmpty)
  }

  // MARK: Claims about the users

  @Test(arguments: [("g-counter", false), ("pn-counter", true)])
  func `no request is said not to have failed beside a refused one`(type: String, isReassuring: Bool) throws {
    let told = ToldRun(unexplained: try run("crdt", "0s set type \(type); 1s cut n3>n1; until 5s"))
    try #require(told.world.history.contains { $0.status == .refused } != isReassuring)
    let remarks = EpisodeList(told.tracker, in: told.world).latest.impact.remarks
    #expect(remarks.contains("No request failed.") == isReassuring)
  }

  @Test(.long) func `a client whose replies are lost isn't said to be unable to reach the leader`() throws {
    let told = ToldRun(
      unexplained: try run("raft-membership", "10ms fire n2 election; 1s cut n2>west; until 2s"))
    let harm = try #require(EpisodeList(told.tracker, in: told.world).latest.impact.harms.first)
    #expect(harm.hasPrefix("No client could get an answer"), "\(harm)")
  }

  // MARK: Folding and dates

  @Test func `a loss isn't told again when its node restarts`() throws {
    let told = ToldRun(
      unexplained: try run("consistent-hashing", "500ms crash C wipe; 1200ms restart C; until 1400ms"))
    let story = told.tracker.story
    try #require(story.firstBreaches.count == 2)
    #expect(story.lines.count { $0.text.contains("lost for good") } == 1 && story.distinctBreaches.count == 1)
  }

  @Test(arguments: [
    ("1s crash n1; 1s crash n2; 3s restart n1; 3s restart n2", ["n1", "n2"]),
    ("1s crash n1; 3s restart n1", ["n1"]),
  ])
  func `brokers that restart once each get a line each`(script: String, names: [String]) throws {
    let texts = try lines("kafka", "\(script); until 4s", hasTraffic: false).map(\.text)
    #expect(
      texts.filter { $0.contains("had restarted") }.map { String($0.split(separator: " ")[3]) }.sorted()
        == names)
  }

  @Test func `two ballots get two lines`() throws {
    let script = "0s link all 50ms; 1s op p1 propose jam 5; 1100ms op p2 propose oil 12; until 2s"
    let accepts = try lines("paxos", script, hasTraffic: false).filter { $0.text.contains("a3 accepted") }
    #expect(accepts.map { $0.text.suffix(9) } == ["ballot 5.", "allot 12."])
  }

  @Test func `a folded line gives its span, and a tally is dated by its end`() throws {
    let lines = try lines("token-ring", "1s crash n3; until 7s")
    let resends = try #require(lines.first { $0.kind == .turningPoint && $0.count > 2 })
    #expect(resends.time < resends.last.time && resends.text.contains(storyTimeText(resends.last.time)))
    let tally = try #require(lines.first { $0.tally != nil && $0.count > 1 })
    #expect(tally.time == tally.last.time && lines.map(\.time) == lines.map(\.time).sorted())
  }

  @Test(arguments: [
    ("two-generals", "3s crash g2; until 5s", 4_000),
    ("crdt", "1s crash n1 wipe; 1s crash n2 wipe; 1s crash n3 wipe; until 2s", 1_000),
  ])
  func `a breach is dated by when it happened`(system: String, script: String, milliseconds: Int) throws {
    let told = ToldRun(unexplained: try run(system, script))
    let episode = EpisodeList(told.tracker, in: told.world).latest
    let breach = try #require(episode.breach).first
    let time = try #require(episode.lines.first { $0.entry == breach }).time
    let start = Instant.zero + .milliseconds(milliseconds)
    #expect(
      (start..<start + .milliseconds(50)).contains(time) && breach.timeTold > start + .milliseconds(400))
    #expect(episode.breachSentence?.contains(storyTimeText(time)) == true)
  }

  @Test func `a breach has one time, in its reason and after a jump to it`() throws {
    let script = "1s crash n1 wipe\n1s crash n2 wipe\n1s crash n3 wipe\nuntil 2s"
    let session = try Session("crdt", playing: script, hasTraffic: true)
    let explanation = try #require(ToldRun(session.run).explanation)
    let breach = try #require(explanation.episode.breach).first
    try #require(breach.date < breach.time)
    #expect(explanation.reason?.time == breach.date)
    var controller = RunController(session, mode: .free)
    controller.jump(to: breach)
    #expect(controller.session.now == breach.date)
  }

  @Test(.long, arguments: [("2220ms", "1.1 s"), ("2240ms", "1.2 s")])
  func `an outage has one length, rounded down like any other`(restart: String, length: String) throws {
    let explanation = try explain("cdn", "1030ms crash tokyo; \(restart) restart tokyo; until 3s")
    #expect(explanation.impact.harms.first?.hasSuffix("for \(length).") == true)
    #expect(explanation.whatIfs?.cells[1].contains(length) == true)
  }
}
