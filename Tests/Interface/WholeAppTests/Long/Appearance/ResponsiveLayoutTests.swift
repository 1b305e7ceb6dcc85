import Engine
import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// How the screen adapts to the available space.
@Suite struct ResponsiveLayoutTests {
  private static func press(_ keys: String, _ play: inout PlayScreen) throws {
    for word in keys.split(separator: " ") { _ = play.update(try #require(Key(String(word)))) }
  }

  // MARK: Space-time beside the cluster

  @Test(arguments: [Size(120, 40), Size(160, 45), Size(200, 60), Size(240, 48), Size(300, 100)])
  func `on a large screen, Tab opens space-time beside the diagram, or else in its place`(_ size: Size) throws
  {
    var play = try PlayScreen.free("heartbeat-failover", size)
    _ = play.run(line: "seek 425ms")
    play.status = ""
    let layout = play.layout
    #expect(layout[.spaceTime] == nil)
    try Self.press("tab tab", &play)
    #expect(play.workspace.focus == .spaceTime && play.layout[.spaceTime]?.y == layout[.diagram]?.y)
    #expect(play.layout[.diagram] == (size.width < 250 ? nil : layout[.diagram]))
    try Self.press("shift-tab shift-tab", &play)
    #expect(play.workspace.focus == .diagram && play.layout[.diagram] == layout[.diagram])
    try Self.press("tab tab escape", &play)
    #expect(
      play.workspace.focus == .diagram && play.layout[.diagram] == layout[.diagram],
      "Esc returns focus to the cluster")
    try Self.press("tab tab A left", &play)
    #expect(play[SpaceTimePanel.self].selected != nil, "arrows select events once it has focus")
  }

  // MARK: Compared timelines

  @Test(
    .long, arguments: [Size(40, 24), Size(59, 30), Size(80, 24), Size(100, 30), Size(140, 40), Size(200, 60)])
  func `each compared timeline starts with its run's name`(_ size: Size) throws {
    let rows = try CompareTests.scene(size).renderScreen().rows
    let names = size.width < 80 ? ["alone"] : ["alone", "majority"]
    for name in names {
      #expect(rows.contains { $0.dropFirst().hasPrefix("\(name) ") && $0.contains(/\ 0 [─━]/) }, "\(rows)")
    }
  }

  // MARK: Text

  @Test func `a loss at a partition takes one row, omitting the node names if they don't fit`() throws {
    var play = try PlayScreen.free("heartbeat-failover", Size(216, 60))
    for line in ["seek 5s", "partition n1 west | n2 n3 east", "seek 5450ms"] { _ = play.run(line: line) }
    play.size = Size(86, 25)
    _ = play.run(line: "view events")
    let rows = play.renderScreen().rows
    #expect(rows.contains { $0.contains("n1→n2  heartbeat epoch=1 count=0 round=28 is lost: partitioned ") })
    #expect(
      rows.contains { $0.contains("entries=[] is lost: partition between n2 and n1") },
      "the full text is shown if it fits")
    #expect(!rows.contains { $0.contains("           between n1 and n2") })
  }

  @Test(arguments: [Size(100, 30), Size(140, 40), Size(100, 24), Size(120, 28)])
  func `a long status wraps instead of losing its end`(
    _ size: Size
  ) throws {
    var play = try PlayScreen.free("heartbeat-failover", size)
    for line in ["seek 5s", "partition n1 west | n2 n3 east", "seek 5450ms"] { _ = play.run(line: line) }
    play.status = String(repeating: "word ", count: size.width / 4) + "The end."
    let rows = play.renderScreen().rows
    let status = try #require(play.layout[.status])
    let words = rows[status.y..<status.maxY].joined().split(separator: " ")
    #expect(status.height > 1 && words == play.status.split(separator: " "))
    #expect(play.clockRow != nil, "the clocks aren't covered: \(rows)")
    #expect(size.height < 30 || play.layout[.timeline].map { rows[$0.y].contains("●") } == true)
  }

  @Test func `the timeline scales to the run's length, even below a second`() throws {
    var play = try PlayScreen.free("heartbeat-failover", Size(100, 30))
    for line in ["seek 40ms", "op west write cart book", "seek 260ms"] { _ = play.run(line: line) }
    let timeline = try #require(play.layout[.timeline])
    func row() -> String { play.renderScreen().rows[timeline.y] }
    let cells = Array(row().unicodeScalars)
    #expect(cells.firstIndex(of: "○") == 10 && cells.firstIndex(of: "●") == 48, "\(row())")
    #expect(row().hasSuffix(" 500 ms "))
    _ = play.run(line: "seek 2s")
    #expect(row().hasSuffix("● 2 s "))
    for line in ["crash n2", "seek 25s"] { _ = play.run(line: line) }
    #expect(row().hasSuffix(" 30 s ") && row().contains("× n2 crashed "))
  }

  // MARK: Lessons

  @Test func `settings that a step mentions come first in the panel and in completion`() throws {
    let moment = LessonMoment(
      id: "failure-detectors", step: "tune", run: "tuned", time: "6s")
    var play = try moment.play(.sample(moment.id), Size(100, 30))
    try Self.press("a", &play)
    let panel = try #require(play.layout[.settings])
    #expect(play.renderScreen().rows[panel.y + 1].contains("►Timeout "))
    let names = Prompt("set ", in: play).completions(in: play)
    #expect(names.first == "timeout")
  }

  @Test func `a store with no order guarantee says so before the first read`() throws {
    var play = try PlayScreen.free("version-vectors", Size(100, 30))
    _ = play.run(line: "view history")
    #expect(play.renderScreen().rows.contains { $0.contains("no order guarantee") })
    _ = play.run(line: "op ann write plan cake")
    _ = play.run(line: "seek +1s")
    #expect(play.renderScreen().rows.contains { $0.contains("no order guarantee") })
    #expect(play.world.operationCount == 1, "checking for a guarantee adds no operations")
    var register = try PlayScreen.free("heartbeat-failover", Size(100, 30))
    _ = register.run(line: "view history")
    #expect(!register.renderScreen().rows.contains { $0.contains("no order guarantee") })
  }

  @Test func `a wrong label keeps both events picked for another try`() throws {
    var play = try PlayScreen.free("udp-and-tcp", Size(100, 30))
    _ = play.run(line: "seek 500ms")
    try Self.press("tab tab A 1 right left enter left enter 1", &play)
    #expect(
      play.status.hasPrefix("No: A is after B") && play[SpaceTimePanel.self].causalityExercise.awaitsAnswer,
      "\(play.status)")
    #expect(play.showsKey("1", "A before B"))
    try Self.press("3", &play)
    #expect(play.status.hasPrefix("No: ") && play[SpaceTimePanel.self].causalityExercise.picks.count == 2)
    try Self.press("2", &play)
    #expect(
      play.status.hasPrefix("Right: A is after B")
        && !play[SpaceTimePanel.self].causalityExercise.awaitsAnswer)
    try Self.press("enter", &play)
    #expect(
      play[SpaceTimePanel.self].causalityExercise.picks.count == 1, "a correct answer starts a new pair")
  }
}
