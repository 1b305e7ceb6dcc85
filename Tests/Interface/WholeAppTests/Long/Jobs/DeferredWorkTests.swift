import Engine
import Sampling
import Systems
import TUI
import TestSupport
import Testing

@testable import App
@testable import Panels
@testable import Sessions

/// Work that nobody is looking at is put off or left out, and that never changes what they see in the end.
@Suite struct DeferredWorkTests {
  private static let staleRead = [
    "cut n1-n3", "op n1 write x new", "seek +1s", "op n3 read x", "seek +1s",
  ]

  @Test(arguments: [0, 250])
  func `progress is drawn only now and then, and the result at once`(milliseconds: Int) throws {
    let home = AppFlowTests.Home()
    var app = home.app()
    var terminal = MemoryTerminal(Size(120, 36))
    try app.openIdle(system: "heartbeat-failover")
    app.resize(to: terminal.size)
    _ = app.updatePlay { $0.run(line: "seek 6s") }
    var now = ContinuousClock.now
    var loop = EventLoop(frameInterval: .zero) {
      now += .milliseconds(milliseconds)
      return now
    }
    var sliceCount = 0
    while app.hasPendingWork {
      _ = loop.iterate(&app, on: &terminal)
      sliceCount += 1
    }
    try #require(sliceCount > 2)
    #expect(terminal.frames.count == (milliseconds == 0 ? 1 : sliceCount))
    _ = loop.iterate(&app, on: &terminal)
    var fresh = Canvas(terminal.size)
    app.draw(on: &fresh)
    #expect(terminal.frames.last?.cells == fresh.cells)
  }

  @Test func `a closed history checks nothing, and then shows what an open one does`() throws {
    var (open, closed) = (try PlayScreen.free("replicated-kv"), try PlayScreen.free("replicated-kv"))
    _ = open.run(line: "view history")
    var verdicts: [String] = []
    for line in Self.staleRead + ["seek 500ms", "seek 2s", "undo", "network delay 3ms", "seek +1s"] {
      _ = open.run(line: line)
      _ = closed.run(line: line)
      #expect(closed[HistoryPanel.self].lastChecks.checkers.isEmpty)
      var opened = closed
      _ = opened.run(line: "view history")
      let (expected, actual) = (open[HistoryPanel.self].lastChecks, opened[HistoryPanel.self].lastChecks)
      #expect(actual.verdict == expected.verdict && actual.checkers == expected.checkers, "\(line)")
      #expect(
        closed.workspace.describe([.history], in: closed.context)
          == open.workspace.describe([.history], in: open.context))
      verdicts.append(actual.verdict)
    }
    #expect(verdicts.uniqued().suffix(2) == ["linearizable so far", "not linearizable"])
    #expect(verdicts.last == "linearizable so far")
  }

  @Test(.long, arguments: [true, false])
  func `a history that's too long to check still reports an early violation`(isViolated: Bool) throws {
    var play = try PlayScreen.free("replicated-kv")
    for line in Self.staleRead.prefix(isViolated ? 5 : 3) { _ = play.run(line: line) }
    var session = play.session
    let read = try session.commandText.parse("op n1 read x")
    for _ in 0..<2_001 {
      try session.submit(read)
      session.advance(by: .milliseconds(1))
    }
    var checks = HistoryChecks()
    checks.update(from: session)
    #expect(checks.verdict == (isViolated ? "not linearizable" : "too many to check"))
  }

  @Test func `a run of requests without events has snapshots too`() throws {
    var session = PlayScreen(playground: try Catalog.netsplit.entry(named: "paxos"), seed: 1).session
    session.advance(by: .seconds(5))
    let eventCount = session.world.eventCount
    session.advance(by: .seconds(60))
    try #require(session.world.eventCount == eventCount && session.world.operationCount > 400)
    let snapshot = session.snapshots.last { $0.world.now <= session.now }
    #expect(session.world.operationCount - snapshot.world.operationCount <= 2 * SnapshotStore.minInterval)

    for second in [64, 20, 41] {
      session.seek(to: .zero + .seconds(second))
      let count = session.world.operationCount
      let didStep = session.stepBack()
      #expect(didStep && session.world.operationCount >= count - 1)
      let fresh = WorldDriver(playing: session.runUpToPlayhead(named: "fresh"))
      #expect(session.now < .zero + .seconds(second) && session.world.digest == fresh.world.digest)
    }
  }
}
