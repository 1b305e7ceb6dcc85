import Engine
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// How the space-time diagram draws its symbols, labels, cursor and time scale.
@Suite struct SpaceTimePictureTests {
  /// Opens a system with the given node count in the space-time view, and runs some commands.
  static func play(_ system: String, nodes: Int, _ size: Size, _ lines: [String]) throws -> PlayScreen {
    let description = try Catalog.netsplit.entry(named: system).schema.description
    let names = (1...nodes).map { "n\($0)" }
    let scenario = Scenario(
      system: try Catalog.netsplit.entry(named: system), seed: 1,
      roster: Roster(nodes: names, clients: description.clients))
    var play = PlayScreen(Session(scenario))
    play.size = size
    play.showEverythingInSpaceTime()
    _ = play.run(line: "view space-time")
    for line in lines { _ = play.run(line: line) }
    return play
  }

  static func partitionedRun(_ nodes: Int, _ size: Size) throws -> PlayScreen {
    try play(
      "heartbeat-failover", nodes: nodes, size, ["seek 1s", "partition n1 n2 | rest", "seek +1405ms"])
  }

  /// Returns the scale that maps events to cells in the diagram on the screen.
  static func scale(_ play: PlayScreen) throws -> TimeScale {
    let pane = play[SpaceTimePanel.self].pane(in: play.context, Theme())
    return pane.scale(in: pane.areas(in: try #require(play.layout[.spaceTime])).diagram)
  }

  static func rows(_ play: PlayScreen, _ theme: Theme = Theme()) throws -> [String] {
    let rect = try #require(play.layout[.spaceTime])
    return play.renderScreen(theme).cropped(to: rect.inset(by: 1)).rows
  }

  @Test(.long, arguments: [3, 5, 9], ScreenTests.sizes)
  func `a loss is never drawn on a node's line`(
    _ nodes: Int, _ size: Size
  ) throws {
    for isRotated in [false, true] {
      var play = try Self.partitionedRun(nodes, size)
      if isRotated { _ = play.run(line: "view space-time turned") }
      let scale = try Self.scale(play)
      let canvas = play.renderScreen()
      var losses = 0
      for x in scale.area.x..<scale.area.maxX {
        for y in scale.area.y..<scale.area.maxY where canvas[Point(x, y)].scalar == "×" {
          losses += 1
          let isOnLine = scale.isOnLane(Point(x, y))
          #expect(!isOnLine || scale.laneSpacing == 1, "\(size) \(nodes) nodes\n\(Golden.text(canvas))")
        }
      }
      #expect(losses > 0, "\(size) \(nodes) nodes, rotated \(isRotated)\n\(Golden.text(canvas))")
    }
  }

  @Test func `simultaneous losses show their count, message and cause`() throws {
    let text = try Self.rows(try Self.partitionedRun(5, Size(140, 40))).joined(separator: "\n")
    #expect(text.contains("×3") && text.contains(#/heartbeat#\d+(:| lost:) partition/#), "\(text)")
  }

  @Test(arguments: [Size(80, 24), Size(100, 30), Size(140, 40), Size(200, 60)])
  func `a message's fate is always labeled with its name`(_ size: Size) throws {
    var play = try SpaceTimeTests.scene(size)
    try SpaceTimeTests.press("tab tab", &play)
    let rows = try Self.rows(play) + Self.rows(try Self.partitionedRun(5, size))
    for row in rows {
      for match in row.matches(of: #/\b(dropped|partition|held|doubled|clogged|waits|blocked)\b/#) {
        let before = row[..<match.range.lowerBound]
        let isNamed = before.contains(#/([a-z]*#\d+|messages)( doubled)?(: | lost: | )$/#)
        #expect(isNamed, "\(size): \(row)")
      }
    }
  }

  @Test func `the diagram follows the playhead away from the selected event`() throws {
    var play = try SpaceTimeTests.scene(Size(100, 30))
    _ = play.run(line: "seek 1500ms")
    _ = play.run(line: "seek 300ms")
    try SpaceTimeTests.press("tab tab left left", &play)
    let event = try #require(play[SpaceTimePanel.self].selected)
    #expect(try Self.scale(play).contains(event.time))
    for line in ["seek end", "step back", "step", "seek 1s"] {
      _ = play.run(line: line)
      #expect(try Self.scale(play).contains(play.world.now), "\(line)")
      let text = try Self.rows(play).joined(separator: "\n")
      #expect(text.contains("now \(timestampText(play.world.now))"), "\(line)\n\(text)")
    }
    // The event stays selected, and an arrow key scrolls back to it.
    #expect(play[SpaceTimePanel.self].selected == event)
    try SpaceTimeTests.press("left", &play)
    let earlierEvent = try #require(play[SpaceTimePanel.self].selected)
    #expect(try Self.scale(play).contains(earlierEvent.time) && earlierEvent.time <= event.time)
    let text = try Self.rows(play).joined(separator: "\n")
    #expect(text.contains("now 1.000 ►"), "an arrow points to the offscreen playhead\n\(text)")
  }

  /// Checks each cell's causality symbol against the run's vector clocks, skipping cells whose events would
  /// need different symbols. Returns the symbols that were checked.
  private static func checkSymbols(
    _ pane: SpaceTimePane, _ rect: Rect, _ comment: Comment
  ) throws -> Set<Character> {
    var stamps = VectorTimestamper(endpointCount: pane.world.roster.count)
    let vectors = (0..<pane.world.traceCount).map { stamps.timestamp(for: pane.world.traceEvent($0)) }
    let selectedEvent = try #require(pane.selectedEvent)
    let selectedVector = try #require(vectors[selectedEvent.index])
    let scale = pane.scale(in: pane.areas(in: rect).diagram)
    #expect(!scale.contains(selectedEvent.time), "this test needs the selected event to be offscreen")
    var canvas = Canvas(Size(rect.maxX, rect.maxY))
    pane.draw(on: &canvas, in: rect)
    var cells: [Point: [TraceEvent]] = [:]
    for index in 0..<pane.world.traceCount {
      let event = pane.world.traceEvent(index)
      guard event.ticksLogicalClock, scale.contains(event.time), let lane = event.node.flatMap(scale.lane)
      else {
        continue
      }
      cells[scale.cell(event.time, lane), default: []].append(event)
    }
    var checkedSymbols: Set<Character> = []
    func symbol(_ event: TraceEvent) throws -> Character {
      let node = try #require(event.node)
      let vector = try #require(vectors[event.index])
      let selectedNode = try #require(selectedEvent.node)
      if vector[selectedNode.index] >= selectedVector[selectedNode.index] { return "►" }
      return selectedVector[node.index] >= vector[node.index] ? "■" : "○"
    }
    for (point, events) in cells where point.x < scale.timePosition(pane.world.now) {
      let symbols = try Set(events.map(symbol))
      guard let expected = symbols.first, symbols.count == 1 else { continue }
      checkedSymbols.insert(expected)
      #expect(Character(canvas[point].scalar) == expected, comment)
      // Lines inside a causal cone are bold, even if they entered the cone offscreen.
      let nextGlyph = canvas[Point(point.x + 1, point.y)].scalar
      if nextGlyph == "─" || nextGlyph == "━" {
        #expect(expected == "►" ? nextGlyph == "━" : expected == "■" || nextGlyph == "─", comment)
      }
    }
    return checkedSymbols
  }

  @Test(.long, arguments: ScreenTests.sizes)
  func `causality symbols match the vector clocks when the selected event is offscreen`(
    _ size: Size
  ) throws {
    for (system, end) in [("lamport-clocks", 20_000), ("heartbeat-failover", 4_000)] {
      var play = try Self.play(system, nodes: 3, size, ["seek \(end)ms"])
      let events = (0..<play.world.traceCount).map { play.world.traceEvent($0) }.filter(\.ticksLogicalClock)
      let rect = Rect(x: 1, y: 1, width: size.width, height: 16)
      var checkedSymbols: Set<Character> = []
      for event in events.prefix(8) {
        _ = play.run(line: "seek \(event.time.microseconds)us")
        play.change(SpaceTimePanel.self) { $0.select(event, in: $1) }
        _ = play.run(line: "seek \(end)ms")
        let pane = play[SpaceTimePanel.self].pane(in: play.context, Theme())
        checkedSymbols.formUnion(try Self.checkSymbols(pane, rect, "\(system), \(event) on the left"))
      }
      for event in events.suffix(8) {
        // Scroll the diagram to the start of the run.
        var pane = play[SpaceTimePanel.self].pane(in: play.context, Theme())
        pane.selected = event.index
        pane.scaleOptions.anchor = .zero
        checkedSymbols.formUnion(try Self.checkSymbols(pane, rect, "\(system), \(event) on the right"))
      }
      #expect(checkedSymbols.isSuperset(of: ["►", "■"]), "\(system) \(checkedSymbols)")
    }
  }

  @Test func `in a short diagram, a timestamp isn't drawn next to another node's event`() throws {
    var play = try Self.play("lamport-clocks", nodes: 3, Size(80, 24), ["seek 8s"])
    let rect = Rect(x: 0, y: 0, width: 80, height: 8)
    for node in 0..<3 {
      play.selection = .node(NodeID(node))
      play[SpaceTimePanel.self].selected = nil
      try SpaceTimeTests.press("left left", &play)
      if play[SpaceTimePanel.self].selected?.ticksLogicalClock == false {
        try SpaceTimeTests.press("right", &play)
      }
      let pane = play[SpaceTimePanel.self].pane(in: play.context, Theme())
      let event = try #require(pane.selectedEvent)
      let area = pane.areas(in: rect).diagram
      let scale = pane.scale(in: area)
      #expect(scale.laneSpacing == 2, "this test needs closely spaced lines")
      var canvas = Canvas(Size(80, 8))
      pane.draw(on: &canvas, in: rect)
      let point = scale.cell(event.time, try #require(event.node.flatMap(scale.lane)))
      let rowAbove = (point.x - 3...point.x + 3).map { Character(canvas[Point($0, point.y - 1)].scalar) }
      let ownRows = canvas.rows[point.y...min(point.y + 1, area.maxY - 1)].joined()
      #expect(ownRows.contains("\(event.lamport)"), "\(Golden.text(canvas))")
      if node > 0 {
        let numbers = String(rowAbove).split { !$0.isNumber }
        #expect(!numbers.contains("\(event.lamport)"), "\(Golden.text(canvas))")
      }
    }
  }

  @Test func `two picks in the same cell are both visible`() throws {
    var play = try PlayScreen.free("heartbeat-failover", Size(100, 30))
    play.showEverythingInSpaceTime()
    for line in ["seek 1s", "op west write cart 1", "seek +200ms"] { _ = play.run(line: line) }
    try SpaceTimeTests.press("tab tab 1", &play)
    let neighbors = try (1...8).map { _ in
      try SpaceTimeTests.press("left", &play)
      var picking = play
      try SpaceTimeTests.press("enter left enter", &picking)
      return picking
    }
    let simultaneous = neighbors.first {
      let picks = $0[SpaceTimePanel.self].causalityExercise.picks
      return picks.count == 2 && picks[0].time == picks[1].time
    }
    play = try #require(simultaneous)
    #expect(play[SpaceTimePanel.self].causalityExercise.awaitsAnswer)
    let text = try Self.rows(play).joined(separator: "\n")
    #expect(text.contains("AB") || (text.contains("A") && text.contains("B")), "\(text)")
    let scale = try Self.scale(play)
    let picks = play[SpaceTimePanel.self].causalityExercise.picks
    #expect(
      scale.timePosition(picks[0].time) == scale.timePosition(picks[1].time),
      "this test needs both picks in one column")
  }

  @Test(.long, arguments: [Size(80, 24), Size(100, 30), Size(140, 40), Size(200, 60)])
  func `at most a fifth of the width is reserved for the future`(_ size: Size) throws {
    for system in ["heartbeat-failover", "udp-and-tcp", "replicated-kv", "lamport-clocks"] {
      let play = try Self.play(system, nodes: 3, size, ["seek 30s"])
      let scale = try Self.scale(play)
      guard !scale.isVertical else { continue }
      let margin = scale.area.maxX - 1 - scale.timePosition(play.world.now)
      #expect(
        margin >= 1 && margin <= scale.area.width / 5, "\(system) \(size): \(margin) of \(scale.area.width)")
    }
  }

  @Test func `events are neutral, and only a crashed node's name is red`() throws {
    let play = try Self.play(
      "heartbeat-failover", nodes: 3, Size(140, 40), ["view space-time", "seek 1s", "crash n1", "seek +3s"])
    let scale = try Self.scale(play)
    let canvas = play.renderScreen()
    for (lane, id) in scale.lanes.enumerated() where !play.roster.isClient(id) {
      let cells = (0..<scale.area.maxX).map { canvas[Point($0, scale.lanePosition(lane))] }
      let dots = cells.filter { $0.scalar == "●" }
      #expect(dots.allSatisfy { $0.style == .plain })
      #expect(dots.isEmpty == (id == NodeID(0)))
      #expect(cells.contains { $0.style == Theme().fill(.bad) } == (id == NodeID(0)))
    }
  }

  @Test func `rotated lines spread across the width, and clients get less space than nodes`() throws {
    let rotatedPlay = try Self.play(
      "udp-and-tcp", nodes: 2, Size(100, 24), ["view space-time turned", "seek 500ms"])
    let scale = try Self.scale(rotatedPlay)
    #expect(scale.isVertical && scale.lanePosition(1) - scale.lanePosition(0) >= scale.area.width / 2)
    let play = try Self.play("heartbeat-failover", nodes: 3, Size(140, 60), ["seek 500ms"])
    let horizontalScale = try Self.scale(play)
    #expect(
      horizontalScale.lanePosition(1) - horizontalScale.lanePosition(0) > horizontalScale.lanePosition(4)
        - horizontalScale.lanePosition(3))
  }

  @Test func `a node's viewpoint shows the messages that it sent and received`() throws {
    var play = try Self.play("lamport-clocks", nodes: 3, Size(140, 40), ["seek 8s", "node-view n1"])
    let pane = play[SpaceTimePanel.self].pane(in: play.context, Theme())
    let scale = try Self.scale(play)
    let ownEvents = (0..<play.world.traceCount).map { play.world.traceEvent($0) }
      .filter { $0.node == NodeID(0) && scale.contains($0.time) }
    let text = try Self.rows(play).joined(separator: "\n")
    #expect(pane.world.audience == .node(NodeID(0)))
    for kind in [TraceEntry.Kind.send, .receive] {
      let names = ownEvents.filter { $0.kind == kind }.compactMap(\.message)
      #expect(names.contains { text.contains($0.kindAndNumber) }, "\(kind)\n\(text)")
    }
    _ = play.run(line: "node-view off")
  }

  @Test(arguments: [GlyphLevel.plain, .ascii])
  func `without braille, messages are drawn with diagonal strokes`(_ level: GlyphLevel) throws {
    let play = try Self.play("lamport-clocks", nodes: 3, Size(100, 30), ["seek 8s"])
    let text = try Self.rows(play, Theme(.dark, glyphs: level)).joined()
    for (plain, ascii) in [("╲", "\\"), ("╱", "/")] {
      #expect(text.contains(level == .ascii ? ascii : plain), "\(text)")
    }
  }

  @Test(.long, arguments: [Size(80, 24), Size(100, 30), Size(140, 40)])
  func `the events that a lesson asks about are visible`(_ size: Size) throws {
    let pair = try ["p 4", "q 11"].map { text in
      var reader = try TokenReader(text, line: 1, column: 1)
      return try EventName(&reader)
    }
    var lesson = try Lesson.sample("happens-before")
    let step = try #require(lesson.steps.firstIndex { $0.id == "label" })
    for (index, block) in lesson.steps[step].blocks.enumerated() {
      guard case .show(var layout) = block.content else { continue }
      layout.pairs = [pair]
      lesson.steps[step].blocks[index].content = .show(layout)
    }
    var play = try PlayScreen.reaching("label", of: lesson)
    play.size = size
    let scale = try Self.scale(play)
    #expect(!scale.isVertical && scale.contains(play.world.now))
    for name in pair {
      let event = try #require(play.world.event(name))
      #expect(scale.contains(event.time), "\(name.text)")
    }
  }
}

/// The timeline's markers, fault intervals and branches.
@Suite struct TimelineMarkerTests {
  @Test func `each action has a marker, and repairs look different from faults`() throws {
    var play = try PlayScreen.free("replicated-kv", Size(200, 60))
    var expected = ""
    for (line, symbol) in [
      ("op user read greeting", "○"), ("op user write greeting x", "○"), ("freeze n2", "▒"), ("thaw n2", "+"),
      ("crash n3", "×"), ("restart n3", "+"), ("cut n1>n2", "╳"), ("restore n1>n2", "="), ("heal", "="),
      ("clock n2 +400ms", "◆"), ("link n1-n2 200ms", "◆"),
    ] {
      _ = play.run(line: "seek +300ms")
      _ = play.run(line: line)
      expected += symbol
    }
    _ = play.run(line: "seek +300ms")
    let timeline = TimelinePanel().pane(in: play.context, Theme())
    let symbols = timeline.markers.filter { $0.kind != .violation }.map { Character($0.kind.symbol) }
    #expect(String(symbols) == expected)
    let rect = try #require(play.layout[.timeline])
    let text = play.renderScreen().cropped(to: rect).rows.joined()
    for symbol in expected { #expect(text.contains(symbol), "\(symbol) is not in \(text)") }
  }

  @Test func `the timeline shows how long crashes, freezes and partitions lasted`() throws {
    var play = try PlayScreen.free("replicated-kv", Size(200, 30))
    for line in [
      "seek 1s", "crash n3", "seek 4s", "restart n3", "seek 5s", "freeze n2 for 2s", "seek 8s",
      "partition n1 | n2 n3", "seek 12s", "crash n1", "seek 15s", "heal", "seek 20s",
    ] { _ = play.run(line: line) }
    let intervals = TimelinePanel().pane(in: play.context, Theme())
      .faultSpans
    #expect(intervals.map(\.kind) == [.down, .frozen, .partitioned, .down])
    #expect(
      intervals.map { $0.end.map { ($0 - .zero).inMicroseconds / 1_000_000 } } == [4, 7, 15, nil])
    let rect = try #require(play.layout[.timeline])
    let row = play.renderScreen().cropped(to: rect).rows[0]
    for label in ["n3 crashed", "n2 frozen", "partition", "n1 crashed"] {
      #expect(row.contains(label), "\(row)")
    }
    _ = play.run(line: "node-view n2")
    #expect(
      TimelinePanel().pane(in: play.context, Theme()).faultSpans.isEmpty,
      "a single node can't know about these faults")
  }

  @Test func `the title names the current branch, and the timeline shows where it forked`() throws {
    var play = try PlayScreen.free("heartbeat-failover", Size(200, 60))
    for line in ["seek 3s", "seek 1s", "crash n1", "seek 4s", "seek 2s", "crash n2", "seek 3s"] {
      _ = play.run(line: line)
    }
    let rect = try #require(play.layout[.timeline])
    let rows = play.renderScreen().rows
    #expect(rows[0].contains("branch main/3") && rows[rect.y].contains("n2 crashed"), "\(rows)")
    #expect(TimelinePanel().pane(in: play.context, Theme()).fork == Instant(microseconds: 2_000_000))
    #expect(try !PlayScreen.free("heartbeat-failover").renderScreen().rows[0].contains("branch"))
  }
}
