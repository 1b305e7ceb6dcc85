import Engine
import Figures
import Sampling
import Sessions
import Stories
import StoryRuns
import Systems
import Testing

@testable import App

private let splitBrain = """
  500ms freeze n3 for 200ms
  1s partition n1 west | n2 n3 east
  2s op west write cart book
  3s heal
  until 4s
  """

extension Session {
  /// A tracker that has come straight to the playhead.
  fileprivate var freshTracker: StoryTracker {
    var tracker = StoryTracker(scenario)
    tracker.update(with: self)
    return tracker
  }

  fileprivate var freshStory: Story { freshTracker.story }
}

@Suite struct StoryTrackerTests {
  @Test(
    .long,
    arguments: ["heartbeat-failover", "two-phase-commit", "queue-server"])
  func `rewinding, undoing and branching give the same story as playing straight through`(_ system: String)
    throws
  {
    for seed in 1...UInt64(Sample.count(4, full: 100)) {
      var session = try RandomPlay(Catalog.netsplit.entry(named: system), seed: seed).session
      var random = Random(seed: seed, stream: "seeking")
      var tracker = StoryTracker(session.scenario)
      for step in 0..<8 {
        switch step % 4 {
        case 0: session.seek(to: Instant(microseconds: random.below(session.end.microseconds + 1)))
        case 1: try? session.submit(.fault(.crash(NodeID(1), .plain)))
        case 2: session.advance(by: .milliseconds(random.below(1_500)))
        default: _ = session.undo()
        }
        tracker.update(with: session)
        let fresh = session.freshTracker
        #expect(tracker.story.problems == fresh.story.problems, "seed \(seed), step \(step)")
        let episodes = [tracker, fresh].map { Array(EpisodeList($0, in: session.world)) }
        #expect(episodes[0] == episodes[1], "seed \(seed), step \(step)")
      }
    }
  }

  @Test func `the player tells of a write that's lost just before the end`() throws {
    let script = """
      0s set acks one
      1490ms partition n1 producer | rest
      1500ms op producer send ana 3
      until 2600ms
      """
    var session = try Session("kafka", playing: script)
    #expect(session.freshTracker.firstLoss(in: session.world) == nil)
    var controller = RunController(session, mode: .free)
    controller.tellWholeStory()
    var tracker = try #require(controller.storyTracker)
    #expect(tracker.firstLoss(in: session.world) != nil)

    // Someone takes over, and plays on.
    session.advance(by: .milliseconds(500))
    tracker.update(with: session)
    #expect(tracker.entries == session.freshTracker.entries)
  }

  @Test func `a story that's told in small slices is the same`() throws {
    let session = try Session("heartbeat-failover", playing: splitBrain)
    var tracker = StoryTracker(session.scenario)
    tracker.update(with: session, maxEvents: 1)
    #expect(tracker.isBehind(session.world))
    while tracker.isBehind(session.world) { tracker.update(with: session, maxEvents: 1) }
    #expect(tracker.story.lines == session.freshStory.lines)
  }

  @Test func `a story never runs ahead of the playhead, even within an instant`() throws {
    var session = try Session("heartbeat-failover", playing: splitBrain)
    var tracker = StoryTracker(session.scenario)
    repeat {
      tracker.update(with: session)
      #expect(
        tracker.story.lines.allSatisfy {
          $0.last.time <= session.now && $0.last.record < session.world.traceCount
        })
    } while session.stepBack()
  }

  @Test func `a lost write is reported at the event that erased its last copy`() throws {
    var session = try Session("heartbeat-failover", playing: splitBrain)
    let breach = try #require(session.freshStory.firstBreaches.first).first
    func log() -> Value? { session.world.node(NodeID(0)).inspection?["log"] }
    session.seek(toRecord: breach.record)
    #expect(log() == .list([]) && session.freshStory.firstBreaches.first != nil)
    _ = session.stepBack()
    #expect(log() != .list([]) && session.freshStory.firstBreaches.first == nil)
    var tracker = StoryTracker(session.scenario)
    session.seek(to: .zero)
    #expect(tracker.nextBreach(in: session, by: breach.time - .microseconds(1)) == nil)
    #expect(tracker.nextBreach(in: session, by: session.end) == breach)
  }

  @Test func `a write whose only copy is on a crashed node isn't gone until that disk is`() throws {
    let script = "1s isolate n1\n1100ms op west write cart book\n1200ms crash n1"
    let crashed = try #require(
      Session("heartbeat-failover", playing: script + "\nuntil 3s").freshStory.firstBreaches.first)
    let wiped = try #require(
      Session("heartbeat-failover", playing: script + " wipe\nuntil 3s").freshStory.firstBreaches.first)
    #expect(!crashed.worst.text.contains("gone") && wiped.worst.text.contains("gone"))
  }

  @Test func `repetition is folded, so a longer run has no more lines`() throws {
    let script = "1s crash n1\n1s crash n2\n1s crash n3\nuntil "
    let short = try Session("raft", playing: script + "4s").freshStory.lines
    let long = try Session("raft", playing: script + "8s").freshStory.lines
    #expect(long.count <= short.count && long.count <= 10)
    #expect(long.map(\.count).max() ?? 0 > short.map(\.count).max() ?? 0)
  }

  @Test func `a node's story has only what that node did`() throws {
    let session = try Session("heartbeat-failover", playing: splitBrain)
    var tracker = StoryTracker(session.scenario)
    tracker.update(with: session, for: .node(NodeID(0)))
    #expect(!tracker.story.lines.isEmpty && tracker.story.ending(in: session.world).isEmpty)
    #expect(tracker.story.lines.allSatisfy { $0.kind == .turningPoint && $0.entry.nodes == [NodeID(0)] })
  }

  @Test func `a client can't tell that its read was stale`() throws {
    let script = "1s isolate n1\n2s op east write cart lamp\n3s op west read cart\nuntil 4s"
    let session = try Session("heartbeat-failover", playing: script)
    var tracker = StoryTracker(session.scenario)
    tracker.update(with: session, for: .node(try #require(session.world.roster.id(named: "west"))))
    #expect(session.freshStory.firstBreaches.first != nil)
    #expect(tracker.story.problems.isEmpty && tracker.story.lines.map(\.kind) == [.response(.ok)])
  }

  @Test(.long, arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems))
  func `collecting turning points doesn't change a run`(_ system: String) throws {
    let run = try RandomPlay(Catalog.netsplit.entry(named: system), seed: 1).session.run
    var driver = WorldDriver(run.scenario)
    driver.collectTurningPoints()
    driver.run(run.commands, to: run.end)
    #expect(driver.world.digest == WorldDriver(playing: run).world.digest)
  }
}

@Suite struct BreachExplanationTests {
  private func explanation(_ system: String, _ script: String, hasTraffic: Bool = false) throws
    -> BreachExplanation
  {
    let told = ToldRun(try Session(system, playing: script, hasTraffic: hasTraffic).run)
    #expect(StoryAudit(told).findings == [])
    return try #require(told.explanation?.breach)
  }

  private func kinds(_ moves: [Intervention]?) -> [Command.Kind] { (moves ?? []).map(\.command.kind) }

  @Test func `a needless move is named, and left out of the steps`() throws {
    let explanation = try explanation("heartbeat-failover", splitBrain)
    #expect(kinds(explanation.moves?.necessary) == [.partition, .request])
    #expect(kinds(explanation.moves?.needless) == [.freeze])
    #expect(explanation.steps.compactMap(\.entry.command?.kind) == [.partition, .request, .heal])
    #expect(explanation.fixes.map(\.safeguard?.settings) == [["rule majority"]])
  }

  @Test func `the write that a breach names stays in its steps, though traffic is lost too`() throws {
    let script = "1s isolate n1\n2900ms op west write cart vase\n3s heal\nuntil 3300ms"
    let explanation = try explanation("heartbeat-failover", script, hasTraffic: true)
    #expect(explanation.problem.worst.text.contains("vase"))
    #expect(kinds(explanation.moves?.needless) == [.request])
    #expect(explanation.steps.contains { $0.entry.command?.kind == .request })
    #expect(explanation.verdicts.contains(.similarProblemsCount))
  }

  @Test func `of two moves that would each be enough, neither is called needless`() throws {
    let script =
      "500ms clock B +200ms\n600ms clock A -200ms\n1s op ben write title a\n1100ms op ann write title b"
    let moves = try #require(explanation("lww-register", script + "\nuntil 2s").moves)
    #expect(moves.needless.isEmpty && moves.alternatives.map(kinds) == [[.clock], [.clock]])
  }

  @Test(.long) func `only the vote restriction is offered for a Raft without one`() throws {
    let script = """
      0s set restriction off
      50ms fire n1 election
      500ms isolate n5
      600ms op west write cart book
      1s heal
      1010ms fire n5 election
      until 2s
      """
    let offered = try explanation("raft", script).fixes.map(\.safeguard?.settings)
    #expect(offered == [["restriction on"]])
    // PreVote changes the timing, and so it can avoid a violation, but only by luck.
    let guarantees = Concerns(of: try Catalog.netsplit.entry(named: "raft").newWorld).all.filter {
      $0.severity == .broken
    }
    #expect(!guarantees.flatMap(\.remedy.safeguards).flatMap(\.settings).contains { $0.hasPrefix("prevote") })
  }

  @Test func `going beyond what a system tolerates gets no safeguard`() throws {
    let wipes = ["n1", "n2", "n3"].map { "\n2s crash \($0) wipe" }.joined()
    let script = "0s set rule majority\n1s op west write cart book" + wipes
    let explanation = try explanation("heartbeat-failover", script + "\nuntil 3s")
    #expect(explanation.fixes.isEmpty && explanation.advice.joined().contains("disks"))
  }

  @Test(.long) func `if no safeguard helps, the setting that mattered is put back`() throws {
    let script = """
      0s set noop off
      50ms fire n1 election
      500ms op west write cart book
      1s crash n1
      1s crash n2
      1s crash n3
      1100ms restart n1
      1100ms restart n2
      2s op west read cart
      until 3s
      """
    let fixes = try explanation("raft-membership", script).fixes
    #expect(fixes.count == 1)
    #expect(fixes.allSatisfy { WorldDriver(playing: $0.run).world.global("noop") == .bool(true) })
  }

  @Test func `a setting that only exposed a bug isn't offered beside its cure`() throws {
    // The token is resent before its acknowledgment can arrive.
    let script = "0s set check off\n0s link n2>n1 150ms\n1s set hold 50ms\nuntil 3s"
    let fixes = try explanation("token-ring", script).fixes
    #expect(fixes.map(\.safeguard?.settings) == [["check on"]])
  }

  @Test func `a safeguard against a late breach is applied just before its episode`() throws {
    let explanation = try explanation("token-ring", "1s set check off\n40s cut n2>n1\nuntil 42s")
    #expect(kinds(explanation.moves?.necessary) == [.set, .cut])
    let fixed = try #require(explanation.fixes.first).run
    #expect(fixed.commands.map(\.content.kind) == [.set, .set, .cut])
  }

  @Test func `verdicts say when the reruns had the problem on other nodes`() throws {
    let explanation = try explanation(
      "token-ring", "0s set check off\n50ms cut n2>n1\n60ms cut n1>n3\nuntil 2s")
    #expect(explanation.verdicts.contains(.similarProblemsCount))
  }

  @Test func `late timeouts from one outage don't make it several`() throws {
    var session = Session(Scenario(playground: try Catalog.netsplit.entry(named: "quorum-kv"), seed: 1))
    session.advance(by: .milliseconds(1_090))
    try session.submit(.fault(.crash(NodeID(0), .plain)))
    session.advance(by: .milliseconds(840))
    try session.submit(.fault(.restart(NodeID(0))))
    session.advance(by: .seconds(3))
    let lines = session.freshStory.lines.filter { $0.entry.kind == .traffic }
    #expect(lines.count == 1 && lines[0].count > 1)
  }

  @Test func `reruns that are canceled halfway make no claim`() throws {
    let moves = try #require(explanation("heartbeat-failover", splitBrain).moves).all
    var count = 0
    let analysis = MoveAnalysis(of: moves) { _ in
      count += 1
      return count == 1
    }
    #expect(analysis == nil)
  }

  @Test func `the audit notices a story about another run`() throws {
    let run = try Session("heartbeat-failover", playing: splitBrain).run
    let early = splitBrain.replacing("1s partition", with: "900ms partition")
    let other = try Session("heartbeat-failover", playing: early).run
    var told = ToldRun(run)
    told.tracker = ToldRun(other).tracker
    #expect(StoryAudit(told).findings != [])
  }
}
