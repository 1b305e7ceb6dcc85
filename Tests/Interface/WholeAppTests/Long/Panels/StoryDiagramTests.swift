import Engine
import Figures
import Sampling
import Sessions
import Stories
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Where there's a story, the space-time diagram shows a part of it, and the messages behind it.
@Suite struct StoryDiagramTests {
  private static let splitBrain = ["seek 1s", "partition n1 west | n2 n3 east", "seek 1900ms"]
  private static let lostWrite = splitBrain + ["op west write cart book", "seek 3s", "heal", "seek 4s"]

  private static func play(_ system: String, _ lines: [String], _ size: Size = Size(80, 24)) throws
    -> PlayScreen
  {
    var play = try PlayScreen.free(system, size)
    for line in lines + ["view space-time"] {
      _ = play.run(line: line)
      #expect(play.lastOutcome?.isFailure != true, "\(line): \(play.status)")
    }
    while play.isLoadingPanels { play.refreshPanels() }
    return play
  }

  private static func pane(_ play: PlayScreen) throws -> StoryDiagramPane {
    try #require(play[SpaceTimePanel.self].storyPane(in: play.context, Theme()))
  }

  private static func diagram(_ play: PlayScreen) throws -> StoryDiagram { try pane(play).diagram }
  private static func arrows(_ play: PlayScreen) throws -> [StoryDiagram.Arrow] {
    try diagram(play).rows.compactMap(\.arrow)
  }

  @Test func `lanes keep their whole names, however close together they are`() throws {
    let play = try Self.play("heartbeat-failover", Self.lostWrite)
    let diagram = try Self.diagram(play)
    let width = diagram.lanes.count + 4
    let lifelines = StoryLifelines(diagram, roster: play.roster, theme: Theme(), columns: 0..<width)
    var canvas = Canvas(Size(width, lifelines.nameRowCount))
    lifelines.drawNames(on: &canvas, y: 0)
    let text = Golden.text(canvas)
    #expect(diagram.lanes.allSatisfy { text.contains(play.roster.name($0)) }, "\(text)")
  }

  @Test func `a timeout comes with the heartbeats that were lost, and only the last one that wasn't`() throws
  {
    let play = try Self.play("heartbeat-failover", Self.splitBrain)
    let diagram = try Self.diagram(play)
    #expect(diagram.rows.compactMap(\.line) == play.context.run.storyLines)
    #expect(diagram.lanes == [0, 1, 2].map(NodeID.init))
    let heartbeats = try Self.arrows(play).filter { $0.caption.text == "heartbeat" }
    #expect(heartbeats.map(\.outcome) == [.received, .lost])
    let (count, end) = try #require(heartbeats.last?.repeats)
    let losses = (0..<play.world.traceCount).map(play.world.traceEvent).filter {
      $0.kind == .lost && $0.peer == NodeID(1) && $0.time <= end
    }
    #expect(count == losses.count)
  }

  @Test func `an election shows its votes, and none of the leader's heartbeats`() throws {
    let play = try Self.play("raft", ["seek 50ms", "fire n1 election", "seek 1s"])
    let arrows = try Self.arrows(play)
    #expect(arrows.filter { $0.caption.text == "RequestVote" }.flatMap(\.links).count == 4)
    #expect(arrows.filter { $0.caption.state == .good }.flatMap(\.links).count >= 2)
    #expect(!arrows.contains { $0.caption.state == .muted })
  }

  @Test func `a line of repeats is drawn with the messages behind more than the first`() throws {
    var play = try Self.play(
      "raft", ["seek 50ms", "fire n1 election", "seek 500ms", "isolate n5", "seek 2s"])
    let line = try #require(play.context.run.storyLines?.first { $0.count > 2 && $0.kind == .turningPoint })
    play.workspace.storyCursor = line.entry
    let lastArrow = try Self.diagram(play).rows.compactMap { row in
      row.arrow.map { $0.repeats?.end ?? row.time }
    }.max()
    #expect(try #require(lastArrow) >= play.world.traceEvent(line.records[2]).time)
  }

  @Test func `the arrows and clicks select the story's lines, and Esc follows it again`() throws {
    var play = try Self.play("heartbeat-failover", Self.lostWrite)
    let lines = try #require(play.context.run.storyLines)
    for line in lines.reversed() {
      try SpaceTimeTests.press("up", &play)
      #expect(play.workspace.storyCursor == line.entry)
      let words = play.renderScreen().rows.joined(separator: " ").split(separator: " ")
      #expect(Set(line.text.split(separator: " ")).isSubset(of: words), "\(line.text)")
    }
    let rect = try #require(play.layout[.spaceTime])
    let pane = try Self.pane(play)
    let next = try #require(pane.page(in: rect).tops.first { pane.diagram.rows[$0.row].line == lines[1] })
    play.click(Point(rect.x + 20, next.y))
    #expect(play.workspace.storyCursor == lines[1].entry)
    try SpaceTimeTests.press("esc", &play)
    #expect(play.workspace.storyCursor == nil && play.workspace.stage == .spaceTime)
  }

  @Test func `zooming in adds messages, and zooming out adds lines`() throws {
    var play = try Self.play("heartbeat-failover", Self.lostWrite)
    try SpaceTimeTests.press("up up up", &play)
    let usualCount = try Self.arrows(play).count
    try SpaceTimeTests.press("I", &play)
    #expect(try Self.arrows(play).count > usualCount && usualCount > 0)
    try SpaceTimeTests.press("O O O", &play)
    #expect(try Self.diagram(play).rows.compactMap(\.line) == play.context.run.storyLines)
    #expect(try Self.arrows(play).isEmpty)
    try SpaceTimeTests.press("A", &play)
    let scale = try SpaceTimePictureTests.scale(play).microsecondsPerCell
    try SpaceTimeTests.press("I", &play)
    #expect(try SpaceTimePictureTests.scale(play).microsecondsPerCell < scale)
  }

  @Test func `clock values are off until they're asked for`() throws {
    var play = try Self.play("heartbeat-failover", Self.lostWrite)
    #expect(try Self.diagram(play).rows.allSatisfy(\.stamp.isEmpty))
    try SpaceTimeTests.press("L", &play)
    let row = try #require(try Self.diagram(play).rows.first { $0.arrow?.outcome == .received })
    #expect(row.stamp.hasSuffix(" \(play.world.traceEvent(row.record).lamport)"))
  }

  @Test func `nothing is ahead of the playhead, or in a node's view`() throws {
    var play = try Self.play("heartbeat-failover", Self.lostWrite)
    try SpaceTimeTests.press("up", &play)
    for time in ["3050ms", "1300ms", "10ms"] {
      _ = play.run(line: "seek \(time)")
      #expect(try Self.diagram(play).rows.allSatisfy { $0.time <= play.world.now })
    }
    _ = play.run(line: "node-view n1")
    #expect(play[SpaceTimePanel.self].storyPane(in: play.context, Theme()) == nil)
  }

  @Test(.long, arguments: ["web-tiers", "queue-server", "shop"])
  func `under load, one request is followed there and back`(_ system: String) throws {
    let play = try Self.play(system, ["seek 3s"])
    let links = try Self.arrows(play).flatMap(\.links)
    #expect(try Self.diagram(play).request != nil)
    #expect(links.count >= (system == "queue-server" ? 2 : 4) && links.count <= 16)
    #expect(links.first?.from == links.last?.to)
    #expect(zip(links, links.dropFirst()).allSatisfy { $0.to == $1.from }, "\(links)")
  }

  @Test(.long) func `a request is followed through a long queue`() throws {
    var play = try Self.play(
      "queue-server", ["set queue_cap 0", "seek 1s", "freeze server for 3s", "seek 9s"])
    let failure = try #require(
      RequestFinder(play.world).first(
        .failed, after: .sample(record: play.world.firstTraceIndex(after: .zero + .seconds(2)))))
    _ = play.run(line: "follow \(failure.text)")
    let rows = try Self.diagram(play).rows.filter { $0.arrow != nil }
    try #require(rows.count == 2)
    let numbers = rows.map { play.world.traceView($0.record).payload?.parts.first?.value }
    #expect(numbers[0] == numbers[1] && rows[1].time > rows[0].time)
    let request = try #require(try Self.diagram(play).request)
    #expect(request.hasFailed && rows[1].time - request.start > .seconds(1))
  }

  @Test(.long) func `the diagram stays within its panel at any size`() throws {
    var play = try Self.play("raft", ["seek 1s", "partition n1 n2 | rest", "seek 2s"])
    for keys in ["", "up up L", "I L"] {
      try SpaceTimeTests.press(keys, &play)
      let pane = try Self.pane(play)
      for size in [0, 3, 11, 40, 81, 150].flatMap({ width in [0, 2, 5, 12, 40].map { Size(width, $0) } }) {
        var canvas = Canvas(Size(size.width + 4, size.height + 4))
        let rect = Rect(size, at: Point(2, 2))
        pane.draw(on: &canvas, in: rect)
        canvas.fill(rect)
        let isBlank = canvas.cells == Canvas(canvas.size).cells
        #expect(isBlank && canvas.cursor.map(rect.contains) != false, "\(size)")
      }
    }
  }

  @Test func `the story's diagram matches its golden file`() throws {
    try Golden.checkScene(named: "space-time-story") { size, theme in
      try Self.play("heartbeat-failover", Self.splitBrain, size).renderScreen(theme)
    }
  }
}
