import Engine
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Stage

/// Piles random faults on every system, and compares the picture with what really happened.
@Suite(.long) struct RandomFaultTests {
  @Test(arguments: Sample.of(Catalog.netsplit.names, every: 3))
  func `the picture shows the faults, and a node's view hides them`(_ name: String) throws {
    let opening = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    var findings = Findings()
    for seed in 0..<Sample.count(1, full: 6) {
      let size = Size.audited[seed % Size.audited.count]
      let moments = try Disturbance.random(for: opening, seed: UInt64(seed)).moments(from: opening)
      var previous: DrawnStage?
      for moment in moments {
        let stage = try #require(DrawnStage(moment.play, size: size), "\(moment.reproduction)")
        findings.add(stage.problems, on: stage, after: moment.reproduction)
        if let previous, previous.evidence.now == stage.evidence.now {
          findings.add(stage.movedNodes(since: previous), on: stage, after: moment.reproduction)
        }
        previous = stage
      }
      let worst = try #require(moments.last { !$0.play.world.partitionSides.isEmpty }, "seed \(seed)")
      let plain = try #require(DrawnStage(worst.play, size: size, theme: Theme(.mono)))
      findings.add(plain.problems, on: plain, after: "NO_COLOR=1 \(worst.reproduction)")
      let viewers = worst.play.world.nodes.filter { !$0.isSpare }
      let viewer = try #require(viewers.max { $0.clockError < $1.clockError }).name
      var play = worst.play
      _ = play.run(line: "node-view \(viewer)")
      let view = try #require(DrawnStage(play, size: size))
      findings.add(view.revealedFaults, on: view, after: "\(worst.reproduction), :node-view \(viewer)")
    }
    findings.report()
  }

  // MARK: The checks themselves

  private func raft(_ lines: String...) throws -> DrawnStage {
    var play = try PlayScreen.free("raft")
    for line in ["seek 300ms"] + lines { _ = play.run(line: line) }
    return try #require(DrawnStage(play))
  }

  @Test(arguments: [
    ("isolate n1", "isolate n3", "The tints don't match the sides"),
    ("isolate n1", "isolate n3", "A wall separates nodes that can talk"),
    ("heal", "isolate n3", "Only color tells two sides apart"),
    ("isolate n1", "heal", "A partition is shown, but there is none"),
    ("heal", "crash n2", "A crashed node seems to send"),
  ])
  func `a picture of the wrong fault is caught`(_ drawn: String, _ actual: String, _ problem: String) throws {
    var stage = try raft(drawn, "seek 330ms")
    #expect(stage.problems.map(\.problem) == [])
    stage.evidence = try raft(actual).evidence
    #expect(stage.problems.map(\.problem).contains(problem))
  }

  @Test func `a hidden message, a covered line and a missing node are caught`() throws {
    let original = try raft("fire n1 election", "seek 302ms")
    var stage = original
    stage.picture = stage.board.canvas
    stage.board.map.place(NodeID(4), at: stage.board.bounds)
    let problems = Set(stage.problems.map(\.problem))
    #expect(problems == ["A notable message has no dot", "A line passes behind a card"])
    stage = try raft("isolate n1")
    stage.board.map = StageMap()
    #expect(!stage.movedNodes(since: original).isEmpty)
  }

  @Test func `the full picture shows everything that a node's view must hide`() throws {
    #expect(try raft("isolate n1", "cut n2-n3", "clock n4 +7s", "seek 400ms").revealedFaults.count == 4)
  }
}
