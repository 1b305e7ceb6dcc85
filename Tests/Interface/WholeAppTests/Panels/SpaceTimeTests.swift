import Engine
import Figures
import Lessons
import Sampling
import Sessions
import Systems
import TUI
import Testing
import Workloads

@testable import App
@testable import Panels
@testable import Stage

/// Timestamps, causality and event labeling in the space-time view.
@Suite struct SpaceTimeTests {
  static func at(_ milliseconds: Int64) -> Instant { Instant(microseconds: milliseconds * 1000) }

  /// Returns a primary-backup run with two writes, a crash, a freeze, and four disrupted messages: one
  /// dropped, one duplicated, one held and released, and one still held.
  static func scene(_ size: Size) throws -> PlayScreen {
    var play = try PlayScreen.free("heartbeat-failover", size)
    play.showEverythingInSpaceTime()
    for line in [
      "seek 205ms", "drop n1>n2 heartbeat#2", "hold n1>n3 heartbeat#2", "seek 230ms",
      "op west write cart book", "seek 235ms", "duplicate n1>n3 syncLog#1", "seek 250ms", "crash n2",
      "seek 330ms", "release n1>n3 heartbeat#2", "freeze n3 for 50ms", "op east write cart lamp",
      "seek 405ms", "hold n1>n3 heartbeat#3", "seek 425ms",
    ] {
      #expect(play.run(line: line).isEmpty)
      #expect(play.lastOutcome?.isFailure != true, "\(line): \(play.status)")
    }
    return play
  }

  static func press(_ keys: String, _ play: inout PlayScreen) throws {
    for word in keys.split(separator: " ") { _ = play.update(try #require(Key(String(word)))) }
  }

  @Test(
    .long,
    arguments: [
      ("space-time", "tab tab 1"), ("space-time-cones", "tab tab 1 up left left left enter"),
      ("space-time-turned", "tab tab 1"),
    ])
  func `space-time matches its golden file`(_ name: String, _ keys: String) throws {
    try Golden.checkScene(named: name) { size, theme in
      var play = try Self.scene(size)
      try Self.press(keys, &play)
      if name.hasSuffix("turned") { _ = play.run(line: "view space-time turned") }
      return play.renderScreen(theme)
    }
  }

  @Test(arguments: [Size(80, 24), Size(100, 30), Size(200, 60)])
  func `the selected event always shows its vector timestamp`(_ size: Size) throws {
    var play = try Self.scene(size)
    _ = play.run(line: "set stamps vector")
    try Self.press("tab tab 1 up left left left", &play)
    let event = try #require(play[SpaceTimePanel.self].selected)
    let stamp = try #require(play[SpaceTimePanel.self].pane(in: play.context, Theme()).timestampLabel(event))
    #expect(stamp.hasPrefix("[") && play.status.contains("vector \(stamp)"), "\(play.status)")
    #expect(Golden.text(play.renderScreen()).contains(stamp))
    _ = play.run(line: "set stamps none")
    #expect(play[SpaceTimePanel.self].pane(in: play.context, Theme()).timestampLabel(event) == nil)
  }

  @Test func `vector timestamps match the engine's, even after seeking back`() throws {
    var play = try Self.scene(Size(100, 30))
    _ = play.run(line: "set stamps vector")
    try Self.press("tab tab", &play)
    func check() throws {
      let pane = play[SpaceTimePanel.self].pane(in: play.context, Theme())
      for node in play.world.nodes {
        let lastEvent = (0..<play.world.traceCount).reversed().lazy.map { play.world.traceEvent($0) }
          .first { $0.ticksLogicalClock && $0.node == node.id }
        guard let lastEvent else { continue }
        #expect(
          pane.timestampLabel(lastEvent) == "[\(node.vector.map(String.init).joined(separator: " "))]",
          "\(node.name)")
      }
    }
    try check()
    for line in ["seek 230ms", "seek 400ms", "crash n3", "seek 900ms"] {
      _ = play.run(line: line)
      try check()
    }
  }

  /// Returns whether a Lamport timestamp is written on a node's lifeline, below its card.
  private static func isStamped(_ number: Int, at node: Int, _ play: PlayScreen) throws -> Bool {
    let stage = try #require(play.layout[.diagram])
    let (canvas, map) = play.renderWithStageMap()
    let card = try #require(map?.places[NodeID(node)]?.first)
    let lifeline = stage.x + card.x + card.width / 2
    return (stage.y + card.maxY..<stage.maxY).contains { y in
      let characters = (lifeline - 2...lifeline + 1).map { Character(canvas[Point($0, y)].scalar) }
      return characters.split { !$0.isNumber }.contains { String($0) == "\(number)" }
    }
  }

  @Test(arguments: [
    ("see", "fill", "2500ms", [(2, 0), (4, 2), (6, 2)]), ("apart", "apart", "4500ms", [(6, 0), (1, 2)]),
  ])
  func `the timestamps that the Lamport clock lesson asks about are visible`(
    _ step: String, _ run: String, _ time: String, _ timestamps: [(number: Int, node: Int)]
  ) throws {
    let moment = LessonMoment(
      id: "lamport-clocks", step: step, run: run, time: time)
    let lesson = try Lesson.sample(moment.id)
    for size in [Size(80, 24), Size(100, 30)] {
      let play = try moment.play(lesson, size)
      for (number, node) in timestamps {
        let isVisible = try Self.isStamped(number, at: node, play)
        #expect(
          isVisible,
          "\(number) at \(node)\n\(Golden.text(play.renderScreen()))\(moment.testDescription)")
      }
    }
  }

  @Test func `dropped, held and duplicated messages and stopped nodes are labeled`() throws {
    // A label that doesn't fit in one orientation fits in the other.
    var play = try Self.scene(Size(140, 44))
    try Self.press("tab tab", &play)
    var text = Golden.text(play.renderScreen())
    _ = play.run(line: "view space-time turned")
    text += Golden.text(play.renderScreen())
    for word in ["dropped", "held", "doubled", "down", "frozen", "now 0.425", "/column"] {
      #expect(text.contains(word), "\(word) is not in\n\(text)")
    }
  }

  @Test(
    .long,
    arguments: ["heartbeat-failover", "replicated-kv", "raft-shaped"])
  func `causal order agrees with the engine's vector clocks`(_ name: String) throws {
    let entry =
      try Catalog.netsplit[name] ?? #require(
        name == "raft-shaped" ? BenchmarkWorkload.raftShaped.system : nil)
    let description = entry.schema.description
    var world = entry.makeWorld(
      Setup(seed: 3, roster: Roster(nodes: description.nodes, clients: description.clients)))
    var stamps: [(event: TraceEvent, vector: [Int])] = []
    var vectors = world.nodes.map(\.vector)
    for step in 0..<260 {
      if step == 60 { try world.apply(.fault(.crash(NodeID(1), .plain)), by: .learner) }
      if step == 90 { try world.apply(.fault(.restart(NodeID(1))), by: .learner) }
      if !description.clients.isEmpty, step % 4 == 0 {
        let words = ["write", "x", "\(step)"].map { Word($0) }
        try? world.apply(
          .call(NodeID(description.nodes.count + step % description.clients.count), words), by: .learner)
      }
      if let message = world.inFlightMessages.last, step % 25 == 3 {
        try? world.apply(.fault(step % 2 == 0 ? .duplicate(message.name) : .drop(message.name)), by: .learner)
      }
      guard world.step() else { break }
      let newVectors = world.nodes.map(\.vector)
      for (index, vector) in newVectors.enumerated() where vector != vectors[index] {
        let events = (0..<world.traceCount).reversed().lazy.map { world.traceEvent($0) }
        let lastEvent = try #require(events.first { $0.ticksLogicalClock && $0.node == NodeID(index) })
        #expect(vector.count == newVectors.count)
        stamps.append((lastEvent, vector))
      }
      vectors = newVectors
    }
    let causality = Causality((0..<world.traceCount).map { world.traceEvent($0) })
    var seenOrders: Set<CausalOrder> = []
    for a in stamps.indices {
      let cones = causality.cones(of: stamps[a].event.index)
      for b in stamps.indices where stamps[a].event != stamps[b].event {
        let vectorA = stamps[a].vector
        let vectorB = stamps[b].vector
        let isBefore = zip(vectorA, vectorB).allSatisfy { $0.0 <= $0.1 }
        let isAfter = zip(vectorA, vectorB).allSatisfy { $0.0 >= $0.1 }
        let expected: CausalOrder = isBefore ? .before : isAfter ? .after : .concurrent
        let index = stamps[b].event.index
        let actual: CausalOrder =
          cones.future.contains(index) ? .before : cones.past.contains(index) ? .after : .concurrent
        seenOrders.insert(expected)
        guard actual == expected else {
          Issue.record("\(name): \(stamps[a]) \(actual), not \(expected) \(stamps[b])")
          return
        }
        if (a + b) % 97 == 0 {
          let partialCausality = Causality(world, from: stamps[a].event.index, to: index)
          #expect(
            partialCausality.order(stamps[a].event.index, index) == expected,
            "a slice of the trace gives the same order")
          let chain = partialCausality.chain(from: stamps[a].event.index, to: index)
          #expect((chain != nil) == (expected == .before))
        }
      }
    }
    #expect(seenOrders.count == 3 && stamps.count > 100, "\(name) \(seenOrders) \(stamps.count)")
  }

  @Test func `picking two events asks for their order and checks the answer`() throws {
    var play = try Self.scene(Size(140, 40))
    try Self.press("tab tab 1 up left left left enter", &play)
    let first = try #require(play[SpaceTimePanel.self].selected)
    try Self.press("down down enter", &play)
    let second = try #require(play[SpaceTimePanel.self].selected)
    #expect(
      first.node != second.node && play[SpaceTimePanel.self].causalityExercise.awaitsAnswer, "\(play.status)")
    let correctOrder = Causality(play.world, from: first.index, to: second.index).order(
      first.index, second.index)
    for order in CausalOrder.allCases {
      var byKey = play
      try Self.press("\(order.shortcutDigit)", &byKey)
      #expect(byKey.status.hasPrefix(order == correctOrder ? "Right: " : "No: "), "\(byKey.status)")
      #expect(
        byKey[SpaceTimePanel.self].causalityExercise.awaitsAnswer == (order != correctOrder),
        "a wrong answer can be retried")
      var byCommand = play
      _ = byCommand.run(line: "label \(order.rawValue)")
      #expect(byCommand.status == byKey.status)
    }
    try Self.press("escape", &play)
    #expect(play[SpaceTimePanel.self].causalityExercise.picks.isEmpty && play.workspace.stage == .spaceTime)
    try Self.press("escape escape", &play)
    #expect(play.workspace.stage != .spaceTime && play.workspace.focus == .diagram)
  }

  /// Opens a lesson whose goal is to label two pairs of events correctly.
  private static func labelingLesson(_ size: Size, showing: String = "") throws -> PlayScreen {
    let text = """
      ---
      id: order
      title: Which came first
      chapter: 2
      needs: []
      minutes: 5
      breaks: [M9]
      ---

      ## ask · Say it
      Label two pairs.

      ```scenario
      system udp-and-tcp
      nodes n1 n2
      ```
      \(showing.isEmpty ? "" : "```show\n\(showing)\n```")
      ```do
      reset: mine
      ```
      ```goal g1
      two right labels: count(labels where correct) >= 2
      ```
      ```solution g1
      at 1s label n1 2 n1 3 before
      at 1s label n2 2 n1 2 after
      until 2s
      ```

      """
    let lesson = try #require(
      LessonText.parse(text, systems: .netsplit, panels: PanelInfo.lessonNames).lesson)
    var play = PlayScreen(LessonRun(lesson), LessonRun.makeSession(for: lesson), step: nil)
    play.size = size
    _ = play.run(line: "seek 500ms")
    return play
  }

  @Test func `labels entered by key count toward a goal, and their feedback stays visible`() throws {
    var play = try Self.labelingLesson(Size(100, 30))
    _ = play.run(line: "view space-time")
    try Self.press("1 right left enter left enter", &play)
    #expect(play[SpaceTimePanel.self].causalityExercise.awaitsAnswer, "\(play.status)")
    try Self.press("1", &play)
    #expect(play.status.hasPrefix("No: A is after B"))
    #expect(play.lesson?.learnerState.claims.map(\.isCorrect) == [false])
    _ = play.run(line: "label after")
    #expect(play.status.hasPrefix("Right: A is after B"))
    #expect(play.lesson?.learnerState.claims.map(\.isCorrect) == [true])
    #expect(play.lesson?.taskState == .open)
    try Self.press("escape enter", &play)
    let first = try #require(play[SpaceTimePanel.self].causalityExercise.picks.first.flatMap(play.world.name))
    #expect(play.status.contains("That's A. Pick B"), "\(first)")
    try Self.press("left left enter 2", &play)
    #expect(play.status.hasPrefix("Right: "))
    #expect(play.status.hasSuffix("Goal reached. Press Enter to continue."))
    #expect(
      play.lesson?.taskState == .done && play.lesson?.learnerState.commandNames.contains("label") == true)
    try Self.press("enter", &play)
    #expect(play.lesson?.isFinished == true, "Enter advances the lesson: \(play.status)")
  }

  @Test func `a lesson's pair is asked without its causal cones, and takes only one answer`() throws {
    let pairs = "pair: n1 2, n1 3\npair: n2 2, n1 2\npair: n2 1, n1 2"
    var play = try Self.labelingLesson(Size(100, 30), showing: "panel: space-time\n" + pairs)
    func pane() -> SpaceTimePane { play[SpaceTimePanel.self].pane(in: play.context, Theme()) }
    func results() -> [Bool]? { play.lesson?.learnerState.claims.map(\.isCorrect) }
    try Self.press("left up", &play)
    #expect(pane().picks.count == 2 && pane().cones(backTo: 0) == nil)
    try Self.press("3", &play)
    #expect(results() == [false] && pane().cones(backTo: 0) != nil)
    for retry in ["label before", "label n1 2 n1 3 before", "label n1 1 n1 2 before"] {
      _ = play.run(line: retry)
      #expect(results() == [false], "\(retry)")
    }
    try Self.press("right 2 right 3", &play)
    #expect(results() == [false, true, true] && play.lesson?.taskState == .done)
  }

  @Test func `events can be labeled by name without the diagram`() throws {
    var play = try Self.labelingLesson(Size(100, 30))
    for (line, expectedStatus) in [
      ("label before", "Pick two events first with Enter, or name them: label n1 3 n2 5 before."),
      ("label n1 2 n9 1 before", "No node or client is named \"n9\"; did you mean \"n1\"?"),
      ("label n1 2 n2 800 before", "n2 has no event 800 yet."),
      ("label n1 2 n1 2 before", "Name two different events."),
    ] {
      _ = play.run(line: line)
      #expect(play.status == expectedStatus)
    }
    #expect(
      play.lesson?.learnerState.claims == []
        && play.lesson?.learnerState.commandNames.contains("label") == false)
    _ = play.run(line: "node-view n1")
    _ = play.run(line: "label n1 2 n2 2 before")
    #expect(play.status == "n2 is hidden in this node's view. Press v to switch.")
    _ = play.run(line: "node-view off")
    _ = play.run(line: "label n2 1 n1 2 before")
    #expect(play.status.hasPrefix("No: A and B are concurrent: no chain of messages"), "\(play.status)")
    _ = play.run(line: "label n1 3 n2 2 before")
    _ = play.run(line: "label n1 2 n1 3 before")
    #expect(play.lesson?.learnerState.claims.map(\.isCorrect) == [false, true, true])
    #expect(play.lesson?.taskState == .done)
  }

  @Test func `an event from an abandoned future isn't shown as selected`() throws {
    var play = try Self.scene(Size(100, 30))
    try Self.press("tab tab 1 up enter", &play)
    #expect(play[SpaceTimePanel.self].pane(in: play.context, Theme()).selectedEvent != nil)
    _ = play.run(line: "seek 100ms")
    #expect(
      play[SpaceTimePanel.self].pane(in: play.context, Theme()).selectedEvent == nil
        && play[SpaceTimePanel.self].pane(in: play.context, Theme()).picks.isEmpty)
    _ = play.run(line: "crash n1")
    _ = play.run(line: "seek 425ms")
    #expect(play[SpaceTimePanel.self].pane(in: play.context, Theme()).selectedEvent == nil)
    try Self.press("left", &play)
    #expect(play[SpaceTimePanel.self].pane(in: play.context, Theme()).selectedEvent != nil)
  }

  @Test func `a node's viewpoint shows only that node's events`() throws {
    var play = try Self.scene(Size(140, 40))
    try Self.press("tab tab 3 v", &play)
    let canvas = play.renderScreen()
    let rect = try #require(play.layout[.spaceTime])
    let text = canvas.rows[rect.y..<rect.maxY].joined(separator: "\n")
    #expect(text.contains("what n3 saw") && !text.contains("dropped") && !text.contains("down"))
    try Self.press("left left up down", &play)
    #expect(play[SpaceTimePanel.self].selected?.node == NodeID(2))
  }

  @Test(.long)
  func `the diagram never draws out of bounds at any size`() throws {
    let play = try Self.scene(Size(140, 40))
    let world = play.world
    var state: UInt64 = 11
    func random(_ bound: Int) -> Int {
      state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
      return Int(state >> 33) % bound
    }
    for round in 0..<600 {
      let isTiny = round < 80
      let size = isTiny ? Size(round % 13, round / 13) : Size(random(220), random(70))
      let rect = Rect(x: 2, y: 2, width: size.width, height: size.height)
      var canvas = Canvas(Size(size.width + 5, size.height + 5))
      let audience: Audience = round % 9 == 0 ? .node(NodeID(random(5))) : .everyone
      let pane = SpaceTimePane(
        world: VisibleRun(play.session, for: audience).world,
        theme: Theme(.dark, glyphs: GlyphLevel.allCases[round % 3]),
        selected: round % 4 == 0 ? nil : random(world.traceCount), picks: [random(world.traceCount)],
        node: NodeID(random(5)),
        scaleOptions: TimeScale.Options(isTurned: round % 2 == 0),
        isFocused: true)
      pane.draw(on: &canvas, in: rect)
      for y in 0..<canvas.size.height {
        for x in 0..<canvas.size.width where !rect.contains(Point(x, y)) {
          #expect(canvas[Point(x, y)] == .blank, "\(size) round \(round) wrote \(x),\(y)")
        }
      }
      if let cursor = canvas.cursor { #expect(rect.contains(cursor), "\(size) round \(round)") }
      if round % 3 == 2 {
        #expect(canvas.cells.allSatisfy { $0.scalar.isASCII && $0.scalar != "?" }, "\(size) round \(round)")
      }
    }
  }

  @Test(.long)
  func `random keys never crash the view`() throws {
    let keys = [
      "up", "down", "left", "right", "enter", "1", "2", "3", "tab", "v", ".", ",", "z", "c", "escape",
      "A", "I", "O", "L", "<", ">",
    ]
    var state: UInt64 = 5
    for size in [Size(40, 12), Size(80, 24), Size(200, 60)] {
      var play = try Self.scene(size)
      for _ in 0..<400 {
        state = state &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        try Self.press(keys[Int(state >> 33) % keys.count], &play)
        if state >> 40 & 7 == 0 { _ = play.renderScreen() }
      }
    }
  }

  @Test(.long)
  func `a frame of a long run reads a bounded number of events`() throws {
    let description = BenchmarkWorkload.raftShaped.system.schema.description
    var world = BenchmarkWorkload.raftShaped.system
      .makeWorld(Setup(seed: 1, roster: Roster(nodes: description.nodes, clients: description.clients)))
    for _ in 0..<40_000 {
      guard world.step() else { break }
    }
    let limit = SpaceTimeEvents.maxEvents
    let window = SpaceTimeEvents(world, from: .zero, to: world.now)
    #expect(world.traceCount > 4 * limit)
    #expect(window.events.count <= limit)
    let lastEvent = try #require(window.events.last)
    #expect(lastEvent.index >= world.traceCount - 5)
    for index in [0, 1, world.traceCount / 2, world.traceCount - 1] {
      let nextIndex = world.firstTraceIndex(after: world.traceEvent(index).time)
      #expect(nextIndex > index)
      #expect(
        nextIndex == world.traceCount || world.traceEvent(nextIndex).time > world.traceEvent(index).time)
    }
  }

  @Test func `traceEvent and traceView agree on every event`() throws {
    let world = try Self.scene(Size(80, 24)).world
    for index in 0..<world.traceCount {
      let event = world.traceEvent(index)
      let line = world.traceView(index)
      #expect(event.kind == line.kind && event.time == line.time && event.lamport == line.lamport)
      #expect(event.node == line.node && event.peer == line.peer && event.message == line.message)
    }
  }

  @Test func `the timestamps agree with a node's own Lamport clock after a wipe`() throws {
    var play = try PlayScreen.free("lamport-clocks")
    let before = ["op q local", "op q local", "op q local", "seek 10ms"]
    for line in before + ["crash q wipe", "restart q", "op q tell r", "seek 400ms"] {
      _ = play.run(line: line)
    }
    var log = TimestampLog()
    log.update(.lamport, in: play.context)
    let events = (0..<play.world.traceCount).map(play.world.traceEvent).filter(\.ticksLogicalClock)
    for node in play.world.nodes.dropFirst() {
      let last = try #require(events.last { $0.node == node.id })
      let stamp = try #require(log.label(of: last, as: .lamport).flatMap { Int($0) })
      #expect(node.inspection?["counter"] == .int(stamp) && stamp < node.lamport)
    }
  }
}
