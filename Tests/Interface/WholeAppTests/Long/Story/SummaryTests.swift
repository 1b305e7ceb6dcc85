import Engine
import Figures
import Sampling
import Sessions
import Stories
import StoryRuns
import Systems
import TUI
import TestSupport
import Testing

@testable import App
@testable import Panels

/// After several moves, an explanation still answers at a glance, and is about the run that was played.
@Suite(.long) struct SummaryTests {
  /// Returns free play after a crash, a partition and a freeze that overlap, and their repairs.
  private func afterThreeFaults(in name: String) throws -> PlayScreen {
    let system = try Catalog.netsplit.entry(named: name)
    let lines = ["system \(name)", "seed 1"] + system.playground.scenarioLines
    var session = Session(try ScenarioText.read(lines, systems: .netsplit))
    let all = session.world.nodes.filter { $0.inspection?.isSpare != true }
    let ids = (all.filter { !$0.isClient } + all.filter(\.isClient)).map(\.id)
    let frozen = ids[min(2, ids.count - 1)]
    let faults: [Fault] = [
      .crash(ids[0], .plain), .isolate([ids[1 % ids.count]]), .freeze(frozen, for: nil), .restart(ids[0]),
      .thaw(frozen), .heal,
    ]
    for fault in faults {
      session.advance(by: .milliseconds(500))
      try session.submit(.fault(fault))
    }
    session.advance(by: .seconds(2))
    var play = PlayScreen(session)
    play.size = Size(80, 24)
    play.refresh()
    while play.hasPendingWork { play.doPendingWork() }
    return play
  }

  private func expect(_ texts: [String], in play: PlayScreen) {
    func gist(_ text: String) -> String { text.filter { $0.isLetter || $0.isNumber } }
    let screen = gist(play.renderScreen().rows.joined())
    let missing = texts.filter { !screen.contains(gist($0)) }
    #expect(missing == [], play.report("NETSPLIT_CASE=\(play.session.scenario.system.name)"))
  }

  @Test(arguments: Sample.of(Catalog.netsplit.names, examples: ["primary-backup", "heartbeat-failover"]))
  func `the cost, the ending and the best what-ifs fit in 80x24`(_ system: String) throws {
    var play = try afterThreeFaults(in: system)
    _ = play.update(.character("W"))
    expect(try #require(play.storyController.state.explanation).impact.harms, in: play)
    while play.hasPendingWork { play.doPendingWork() }
    let explanation = try #require(play.storyController.state.explanation)
    let rows = explanation.whatIfs.map { $0.shownRows.prefix(1) + $0.rankedRows.prefix(2) } ?? []
    // A title can wrap around its costs.
    let titles = rows.map { wrapped($0.title, width: 16, splitsWords: true)[0] }
    expect(explanation.impact.harms + play.controller.visibleRun.storyEnding + titles, in: play)
  }

  @Test func `the summary has each fault's span, and Enter opens the steps without leaving the moment`()
    throws
  {
    var play = try afterThreeFaults(in: "primary-backup")
    let now = play.session.now
    for keys in ["W", "esc W"] {
      for key in Key.list(keys) { _ = play.update(key) }
      let explanation = try #require(play.storyController.state.explanation)
      #expect(explanation.synopsis.moves.map(\.period) == ["0.5–2 s", "1–3 s", "1.5–2.5 s"])
      expect(explanation.synopsis.moves.map { $0.period + $0.line.text }, in: play)
      _ = play.update(.enter)
      expect(explanation.steps.prefix(2).map { storyTimeText($0.time) + $0.text }, in: play)
      #expect(play.session.now == now)
    }
  }

  /// - Parameter script: Timed moves, separated by semicolons.
  private func explain(_ system: String, _ script: String) throws -> Explanation {
    let session = try Session(system, playing: script.replacing("; ", with: "\n"), hasTraffic: true)
    let told = ToldRun(session.run)
    #expect(StoryAudit(told).findings + CostAudit(told).checkWhatIfs() == [], "\(told.recording)")
    return try #require(told.explanation)
  }

  @Test func `a later harm's reason is not a problem that was over before it`() throws {
    let script = "1s isolate n2; 1500ms heal; 2s crash n1; 5s restart n1; until 7s"
    #expect(try explain("primary-backup", script).reasons.last?.entry.conditionStart == .zero + .seconds(2))
  }

  @Test(arguments: ["", "7500ms crash n1; 8s restart n1; "])
  func `after a broken guarantee, every row keeps the later moves`(_ laterFault: String) throws {
    let script = "1s crash n3; 2s partition n1 | rest; 3s restart n3; 4s freeze n2; 6s heal; 7s thaw n2; "
    let explanation = try explain("replicated-kv", script + laterFault + "until 11s")
    let rows = try #require(explanation.whatIfs?.shownRows)
    #expect(explanation.breach?.fixes.isEmpty == false && explanation.breach?.moves?.all.count == 3)
    #expect(rows.first?.costs.map(\.count) == explanation.impact.costs.map(\.count))
  }

  @Test func `a setting that's both a safeguard and a defense has one row`() throws {
    let script = "1s partition n2 | rest; 3s crash n1; 3500ms op n2 promote; 4s heal; until 7s"
    let runs = try #require(explain("primary-backup", script).whatIfs?.rows).map(\.run)
    #expect(runs.allSatisfy { run in runs.count { $0 == run } == 1 })
  }

  @Test func `a state that has ended isn't still growing, even if it's about to come back`() throws {
    let explanation = try explain("elections", "700ms partition P0 P1 P2 | rest; 4s crash P2; until 6400ms")
    let row = try #require(explanation.whatIfs?.shownRows.first)
    #expect(row.costs.map(\.isOngoing) == explanation.impact.costs.map(\.isOngoing))
  }

  @Test func `a fault that made things better gets a comment`() throws {
    let explanation = try explain("cdn", "3s crash tokyo; 5s partition rio | rest; 11s heal; until 15s")
    let table = try #require(explanation.whatIfs)
    let worse = try #require(table.rows.first { $0.costs[0].count > table.actual.costs[0].count })
    #expect(explanation.comments.contains { $0.hasPrefix(worse.title) && $0.contains("rio") })
  }

  @Test func `a freeze on the far side of a partition isn't blamed`() throws {
    let lines = try explain("quorum-kv", "1s partition n3 | rest; 2s freeze n2; until 5s").episode.lines
    let cutOff = lines.map(\.text).filter { $0.hasPrefix("n3 couldn't") || $0.hasPrefix("mid ") }
    #expect(!cutOff.isEmpty && !cutOff.contains { $0.contains("frozen") }, "\(cutOff)")
  }
}
