import Engine
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Panels

/// Filtering the list of events by node, kind and text.
@Suite struct EventFilterTests {
  private static func failover() throws -> PlayScreen {
    var play = try PlayScreen.free("heartbeat-failover")
    for line in ["seek 1s", "crash n1", "seek 4s", "select n2", "focus events"] { _ = play.run(line: line) }
    return play
  }

  private static func listed(_ play: PlayScreen) -> [TraceEntry] {
    play[EventsPanel.self].scan.map(play.world.traceView)
  }

  @Test func `an event has to match every criterion`() throws {
    var play = try Self.failover()
    _ = play.run(line: "filter node n2 kind receive text ROUND=3")
    let expected = (0..<play.world.traceCount).map(play.world.traceView).filter {
      $0.kind == .receive && $0.node == NodeID(1) && $0.roundedText.contains("round=3")
    }
    #expect(Self.listed(play) == expected && !expected.isEmpty)
  }

  @Test func `the keys change one criterion at a time, and the screen says what's filtered`() throws {
    var play = try Self.failover()
    try SpaceTimeTests.press("O K K F a c k enter", &play)
    let filter = play[EventsPanel.self].filter
    #expect(filter == EventFilter(node: "n2", kind: .lost, text: "ack"))
    play.status = ""
    #expect(play.renderScreen().rows.contains { $0.contains(filter.summary) })
    try SpaceTimeTests.press("A", &play)
    #expect(play[EventsPanel.self].filter == .all)
  }

  @Test func `the list follows the playhead, and the cursor visits only its events`() throws {
    var play = try Self.failover()
    _ = play.run(line: "filter kind timer")
    for line in ["seek 2s", "seek end", "seek 500ms", "crash n2", "seek 3s"] {
      _ = play.run(line: line)
      let timers = (0..<play.world.traceCount).filter { play.world.traceKind($0) == .timer }
      #expect(Self.listed(play).map(\.index) == timers, "\(line)")
    }
    try SpaceTimeTests.press("home down", &play)
    #expect(play[EventsPanel.self].eventUnderCursor(in: play.context) == Self.listed(play)[1].index)
  }

  @Test func `a scan of a million records does a bounded amount of work at a time`() {
    var scan = EventScan(traceCount: 1_000_000)
    var testedCount = 0
    func isMatch(_ index: Int) -> Bool {
      testedCount += 1
      return index % 100 == 0
    }
    scan.extend(toCount: .max, limit: 1_000, where: isMatch)
    #expect(testedCount == 1_000 && !scan.isComplete)
    scan.extend(toCount: 12, limit: 1_000, where: isMatch)
    scan.follow(traceCount: 1_000_200, limit: 1_000, where: isMatch)
    #expect(testedCount == 1_400 && Array(scan) == Array(stride(from: 998_800, to: 1_000_200, by: 100)))
  }

  @Test func `a request is listed by its label`() throws {
    var play = try Self.failover()
    let (words, label) = try #require(
      play.context.run.allRequestLabels(in: nil).byWords.min { $0.value < $1.value })
    for line in ["op west " + words.map(\.text).joined(separator: " "), "filter kind command"] {
      _ = play.run(line: line)
    }
    play.status = ""
    let rect = try #require(play.layout[.events])
    #expect(play.renderScreen().cropped(to: rect).rows.contains { $0.contains(label) })
  }
}
