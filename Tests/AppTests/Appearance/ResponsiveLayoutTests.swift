import Engine
import Lessons
import Sampling
import Sessions
import TUI
import Testing

@testable import App
@testable import Views

/// How the screen adapts to the available space.
@Suite struct ResponsiveLayoutTests {
  private static func press(_ keys: String, _ play: inout Play) throws {
    for word in keys.split(separator: " ") { _ = play.update(try #require(Key(String(word)))) }
  }

  // MARK: Space-time beside the cluster

  @Test(arguments: [Size(160, 45), Size(180, 60), Size(200, 60), Size(240, 48), Size(300, 100)])
  func `large screens show space-time next to the cluster, and t focuses or hides it`(
    _ size: Size
  ) throws {
    var play = try Play.free("heartbeat-failover", size)
    _ = play.run(line: "seek 425ms")
    let layout = play.layout
    #expect(layout[.diagram] != nil && layout[.spaceTime] != nil && play.workspace.focus == .diagram)
    #expect(play.renderScreen().rows.contains { $0.contains(" Space-time ") })
    try Self.press("t", &play)
    #expect(play.workspace.focus == .spaceTime && play.layout == layout)
    try Self.press("t", &play)
    #expect(play.workspace.focus == .diagram && play.layout[.spaceTime] == nil)
    for panel in PanelID.allCases where panel != .diagram && panel != .spaceTime {
      #expect(play.layout[panel] == layout[panel], "nothing else moves: \(panel)")
    }
    try Self.press("t escape", &play)
    #expect(play.workspace.focus == .diagram && play.layout == layout, "Esc returns focus to the cluster")
    try Self.press("tab", &play)
    #expect(play.workspace.focus == .spaceTime)
    try Self.press("left", &play)
    #expect(play[SpaceTimePanel.self].selected != nil, "arrows select events once it has focus")
    try Self.press("escape escape v", &play)
    for _ in 0..<12 where play.layout != layout { try Self.press("v", &play) }
    #expect(play.layout == layout, "v cycles through every view and back to the split layout")
  }

  @Test func `the cluster appears alone on small screens, or if a lesson chooses the panels`()
    throws
  {
    for size in [Size(80, 24), Size(100, 30), Size(140, 40), Size(159, 60), Size(180, 44)] {
      #expect(try Play.free("heartbeat-failover", size).layout[.spaceTime] == nil, "\(size)")
    }
    let moment = LessonMoment.all[0]
    let play = try moment.play(try TextScenes.lesson(moment.path), Size(200, 60))
    #expect(play.layout[.spaceTime] == nil && play.layout[.diagram] != nil)
  }

  // MARK: Compared timelines

  @Test(
    .long, arguments: [Size(40, 24), Size(59, 30), Size(80, 24), Size(100, 30), Size(140, 40), Size(200, 60)])
  func `each compared timeline starts with its run's name`(_ size: Size) throws {
    let rows = try CompareTests.scene(size).renderScreen().rows
    let names = size.width < 80 ? ["alone"] : ["alone", "majority"]
    for name in names {
      #expect(rows.contains { $0.hasPrefix(" \(name) ") && $0.contains(" E1 ") }, "\(rows)")
    }
    let showsFaultIntervals = rows.contains { $0.hasPrefix("  ") && $0.contains(" partition ▓") }
    #expect(showsFaultIntervals == (size.height >= 40), "\(rows)")
  }

  // MARK: Text

  @Test func `a loss at a partition takes one row, omitting the node names if they don't fit`() throws {
    var play = try Play.free("heartbeat-failover", Size(216, 60))
    for line in ["seek 5s", "partition n1 west | n2 n3 east", "seek 5450ms"] { _ = play.run(line: line) }
    let rows = play.renderScreen().rows
    #expect(rows.contains { $0.contains("n1→n2  heartbeat epoch=1 count=0 round=26 is lost: partitioned ") })
    #expect(
      rows.contains { $0.contains("entries=[] is lost: partition between n2 and n1") },
      "the full text is shown if it fits")
    #expect(!rows.contains { $0.contains("           between n1 and n2") })
  }

  @Test(arguments: [Size(100, 30), Size(140, 40), Size(100, 24), Size(120, 28)])
  func `a long status wraps to two rows without moving the panels`(
    _ size: Size
  ) throws {
    var play = try Play.free("heartbeat-failover", size)
    for line in ["seek 5s", "partition n1 west | n2 n3 east", "seek 5450ms"] { _ = play.run(line: line) }
    let longLayout = play.layout
    let message = play.status
    play.status = "Short."
    let shortLayout = play.layout
    for panel in [PanelID.diagram, .inspector, .events, .history, .title] {
      #expect(longLayout[panel] == shortLayout[panel], "\(panel)")
    }
    play.status = message + " " + message
    let rows = play.renderScreen().rows
    let status = try #require(play.layout[.status])
    #expect(status.height == 2)
    let text = rows[status.y] + rows[status.y + 1]
    #expect(text.contains("epoch=2 count=0 round=1.") && text.contains("replies ack"), "\(text)")
    #expect(rows[status.y - 1].contains("0s"), "the timeline isn't covered: \(rows)")
  }

  @Test func `the timeline scales to the run's length, even below a second`() throws {
    var play = try Play.free("heartbeat-failover", Size(100, 30))
    for line in ["seek 40ms", "op west write cart book", "seek 260ms"] { _ = play.run(line: line) }
    let timeline = try #require(play.layout[.timeline])
    let row = Array(play.renderScreen().rows[timeline.maxY - 2].unicodeScalars)
    let writeColumn = try #require(row.firstIndex(of: "w"), "\(row)")
    let playheadColumn = row.firstIndex(of: "▲")
    #expect((14...18).contains(writeColumn) && playheadColumn == 97, "\(row)")
    #expect(play.renderScreen().rows[timeline.maxY - 2].contains("100ms"))
    _ = play.run(line: "seek 2s")
    #expect(play.renderScreen().rows[timeline.maxY - 2].contains("0.5s"))
    _ = play.run(line: "seek 30s")
    #expect(play.renderScreen().rows[timeline.maxY - 2].contains("10s"))
  }

  // MARK: Lessons

  @Test(.long, arguments: [Size(80, 24), Size(84, 26)])
  func `the timeout goal fits its cards, runs table and full text on a small screen`(
    _ size: Size
  ) throws {
    let moment = LessonMoment(
      path: "01-networks-and-messages/04-failure-detectors", step: "tune", run: "tuned", time: "6s")
    let play = try moment.play(try TextScenes.lesson(moment.path), size)
    let area = try #require(play.layout[.diagram])
    let members = Topology(shape: play.world.schema.description.shape, play.roster)
    #expect(play.layout[.runs] != nil && Arrangement(members, in: area.inset(by: 1)).size < .chip)
    let text = Golden.text(play.renderScreen())
    let run = try #require(play.lesson)
    #expect(text.contains("\(run.lesson.header.title) > \(run.step.title) ─"), "\(text)")
    let goal = try #require(run.goal)
    for part in goal.parts { #expect(text.contains(String(part.label.prefix(40))), "\(text)") }
    #expect(text.contains("TRY") && !text.contains("more ─"), "\(text)")
  }

  @Test func `settings that a step mentions come first in the panel and in completion`() throws {
    let moment = LessonMoment(
      path: "01-networks-and-messages/04-failure-detectors", step: "tune", run: "tuned", time: "6s")
    var play = try moment.play(try TextScenes.lesson(moment.path), Size(100, 30))
    #expect(play.player.parameters.map(\.name).first == "timeout")
    #expect(play.player.parameters.map(\.name).sorted() == play.world.parameters.map(\.name).sorted())
    try Self.press("a", &play)
    let panel = try #require(play.layout[.settings])
    #expect(play.renderScreen().rows[panel.y + 1].contains("►timeout "))
    let names = Prompt("set ").completions(in: play)
    #expect(names.first == "timeout")
    let freePlay = try Play.free("heartbeat-fd")
    #expect(freePlay.player.parameters.map(\.name) == freePlay.world.parameters.map(\.name))
  }

  @Test func `a store with no order guarantee says so before the first read`() throws {
    var play = try Play.free("vector-kv", Size(100, 30))
    #expect(play.renderScreen().rows.contains { $0.contains("no order guarantee") })
    _ = play.run(line: "op ann write plan cake")
    _ = play.run(line: "seek +1s")
    #expect(play.renderScreen().rows.contains { $0.contains("no order guarantee") })
    #expect(play.world.operationCount == 1, "checking for a guarantee adds no operations")
    let register = try Play.free("heartbeat-failover", Size(100, 30))
    #expect(!register.renderScreen().rows.contains { $0.contains("no order guarantee") })
  }

  @Test func `a wrong label keeps both events picked for another try`() throws {
    var play = try Play.free("ping-stream", Size(100, 30))
    _ = play.run(line: "seek 500ms")
    try Self.press("t 1 right left enter left enter 1", &play)
    #expect(
      play.status.hasPrefix("No: A is after B") && play[SpaceTimePanel.self].causalityExercise.awaitsAnswer,
      "\(play.status)")
    #expect(play.footer.prefix(3).map(\.key) == ["1", "2", "3"])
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
