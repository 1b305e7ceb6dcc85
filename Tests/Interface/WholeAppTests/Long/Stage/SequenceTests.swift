import Engine
import Figures
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

@Suite struct SequenceTests {
  private static let blockedTransfer = ["op ana transfer 100", "seek 30ms", "crash paris", "seek 2s"]

  /// A run of each system that has a sequence diagram, with faults.
  private static let runs: [String: [String]] = [
    "rpc": [
      "op user pay o1 100", "drop server>user reply#1", "seek 1020ms", "duplicate user>server pay#2",
      "seek 1060ms",
    ],
    "udp-and-tcp": ["set transport tcp", "link n1-n2 100ms jitter 90ms loss 20% dup 20%", "seek 1s"],
    "two-generals": ["set k 6", "set copies 3", "link g1-g2 1s loss 30%", "seek 9s"],
    "lamport-clocks": [
      "op p tell q", "op r tell p", "seek 2s", "partition p r | q", "op q tell r", "seek 9s",
    ],
    "two-phase-commit": blockedTransfer,
    "paxos": ["op p1 propose mia", "seek 70ms", "op p2 propose tom", "freeze a2", "seek 260ms"],
    "seat-booking": ["op ana book 12A", "op ben book 12A", "seek 50ms", "isolate boston", "seek 1s"],
  ]

  private static func play(_ system: String, _ lines: [String]) throws -> PlayScreen {
    var play = try PlayScreen.free(system)
    for line in lines { _ = play.run(line: line) }
    return play
  }

  private static func figure(of play: PlayScreen) throws -> SequenceFigure {
    try #require(play.world.declaredDiagram()?.figures.first as? SequenceFigure)
  }

  private static func map(of play: PlayScreen, _ size: Size, audience: Audience = .everyone) throws
    -> StageMap
  {
    var options = StageOptions()
    options.audience = audience
    let run = VisibleRun(play.session, for: audience)
    let scene = Scene(run.world)
    let diagram = try #require(run.declaredDiagram(picture: nil))
    return StagePane(diagram, scene: scene, theme: Theme(), options: options).backdrop(in: Rect(size)).board
      .map
  }

  @Test func `a message that's both late and repeated is named once`() throws {
    let faults = ["hold", "release", "duplicate"].map { "\($0) n1>n2 datagram#2" }
    let play = try Self.play(
      "udp-and-tcp", [faults[0], "seek 800ms", faults[1], faults[2], "seek 950ms"])
    #expect(try Self.figure(of: play).remark?.text == "Message 2 arrived out of order, and twice")
  }

  @Test func `no vote is labeled with the decision, since its acceptor can't know that`() throws {
    let play = try Self.play(
      "paxos",
      ["op p1 propose mia", "cut p1-a2", "seek 130ms", "freeze a1", "seek 400ms", "thaw a1", "seek 1s"])
    let figure = try #require(play.world.declaredDiagram()?.figures.first as? SequenceFigure)
    try #require(figure.events.marks.contains { $0.caption.state == .good })
    #expect(try #require(figure.keyEvents).messages.allSatisfy { $0.hindsight?.state != .good })
  }

  @Test(.long) func `a crashed node's lifeline stays broken however many commands follow`() throws {
    let changes = (1...120).map { "link n1-n2 \($0)ms" }
    let play = try Self.play("udp-and-tcp", ["seek 200ms", "crash n2"] + changes + ["seek 400ms"])
    let outages = try Self.figure(of: play).events.outages
    #expect(outages.map(\.node) == [NodeID(1)] && outages.first?.end == nil)
  }

  @Test(arguments: ["cut paris-boston", "isolate boston"])
  func `a broadcast that keeps failing doesn't scroll away what came before`(fault: String) throws {
    let lines = ["set mode per_region", "set exchange 100ms", fault, "op ana book 12A", "seek 1500ms"]
    let rows = try Self.play("seat-booking", lines).renderScreen().rows
    #expect(rows.contains { $0.contains("─ book") }, "\(rows.joined(separator: "\n"))")
  }

  @Test func `a timed freeze has no end until it's over`() throws {
    let lines = ["seek 200ms", "freeze n2 for 100ms"]
    let during = try Self.play("udp-and-tcp", lines + ["seek 250ms"]).world.outages()
    let after = try Self.play("udp-and-tcp", lines + ["seek 450ms"]).world.outages()
    #expect(during.map(\.end) == [nil] && during.map(\.endIndex) == [nil])
    #expect(after.map(\.end) == [Instant(microseconds: 300_000)] && after.first?.endIndex != nil)
  }

  @Test func `an overtaken message leaves before the one that overtook it, and arrives after it`() throws {
    let play = try Self.play(
      "udp-and-tcp",
      ["seek 210ms", "hold n1>n2 datagram#2", "seek 350ms", "release n1>n2 datagram#2", "seek 390ms"])
    let steps = try Self.figure(of: play).steps.compactMap { step -> Int? in
      switch step.content {
      case .departure(let message): -message.name.number
      case .arrow(let message, _): message.name.number
      default: nil
      }
    }
    #expect(steps == [1, -2, 3, 2], "a negative number is a departure")
  }

  @Test func `a released message arrives below everything that happened while it was held`() throws {
    let reply = "dublin>paris free#1"
    let play = try Self.play(
      "seat-booking",
      ["hold \(reply)", "op ana book 12A", "op ben book 12A", "seek 150ms", "release \(reply)", "seek 1s"])
    let arrivals = try Self.figure(of: play).steps.compactMap { step -> Instant? in
      if case .arrow(let message, _) = step.content, message.wasHeld { step.time } else { nil }
    }
    #expect(try #require(arrivals.first) >= Instant(microseconds: 150_000))
  }

  @Test func `a lock's span lasts from the vote until the decision arrives`() throws {
    var play = try Self.play("two-phase-commit", Self.blockedTransfer)
    let spans = try Self.figure(of: play).events.spans
    #expect(spans.map(\.node) == [NodeID(1), NodeID(2)])
    #expect(spans.allSatisfy { $0.end == nil })
    for line in ["restart paris", "seek 3s"] { _ = play.run(line: line) }
    #expect(try Self.figure(of: play).events.spans.map { $0.end != nil } == [true, true])
  }

  @Test func `a lock's span outlasts a crash, but not a wipe`() throws {
    let faults = ["crash lyon wipe", "crash milan", "restart lyon", "restart milan", "seek 3s"]
    let spans = try Self.figure(of: Self.play("two-phase-commit", Self.blockedTransfer + faults)).events.spans
    #expect(spans.filter { $0.end == nil }.map(\.node) == [NodeID(2)])
  }

  @Test(arguments: [("off", [State.strong, .bad]), ("atomic", [.strong, .good])])
  func `a retry is marked as a second charge unless it's deduplicated`(mode: String, states: [State]) throws {
    let play = try Self.play(
      "rpc", ["set dedupe \(mode)", "op user pay o1 100", "drop server>user reply#1", "seek 2s"])
    let marks = try Self.figure(of: play).events.marks.filter { $0.node == NodeID(0) }
    #expect(marks.map(\.caption.state) == states)
  }

  @Test(arguments: [(400, true), (900, false)])
  func `a key is shown as stored only until it expires`(milliseconds: Int, isStored: Bool) throws {
    let play = try Self.play("rpc", ["set key_ttl 500ms", "op user pay o1 100", "seek \(milliseconds)ms"])
    let status = try #require(try Self.figure(of: play).lifelines.last?.status)
    #expect(status.text.contains("stored") == isStored)
  }

  @Test func `a status check's answer says what was paid`() throws {
    let play = try Self.play(
      "rpc", ["op user check o1", "seek 1s", "op user pay o1 70", "seek 2s", "op user check o1", "seek 3s"])
    let labels = try Self.figure(of: play).events.messages.map(\.label.text)
    #expect(labels[1].contains("nothing") && labels[5].contains("$70"), "\(labels)")
  }

  @Test func `a client sees the same events whether its request or the response was lost`() throws {
    let views = try ["drop user>server pay#1", "drop server>user reply#1"].map { fault in
      let play = try Self.play("rpc", [fault, "op user pay o1 100", "seek 900ms"])
      let diagram = try #require(play.world.declaredDiagram())
      return (diagram.sentences(in: play.world), diagram.seen(by: NodeID(1)).sentences(in: play.world))
    }
    #expect(views[0].0 != views[1].0)
    #expect(views[0].1 == views[1].1)
  }

  @Test func `a general can't see that it attacked alone`() throws {
    let play = try Self.play("two-generals", ["drop g2>g1 ack#1", "seek 60s"])
    let figure = try Self.figure(of: play)
    #expect(figure.events.marks.contains { $0.node == NodeID(1) && $0.caption.state == .bad })
    #expect(!figure.seen(by: NodeID(1)).events.marks.contains { $0.caption.state == .bad })
  }

  @Test func `an attack isn't credited to the last message if that had several copies`() throws {
    let play = try Self.play("two-generals", ["set copies 3", "seek 60s"])
    #expect(try Self.figure(of: play).remark?.text == "Both attack")
  }

  @Test func `each message in flight moves along its own arrow`() throws {
    let play = try Self.play("paxos", ["op p1 propose mia", "seek 25ms"])
    let map = try Self.map(of: play, Size(80, 13))
    let cells = play.world.inFlightMessages.compactMap { map.cell(of: $0, motion: .smooth) }
    #expect(Set(cells).count == 3)
  }

  @Test(
    arguments: ["two-phase-commit", "rpc", "udp-and-tcp", "seat-booking"], [Size(80, 17), Size(120, 27)])
  func `the past scrolls, and is never repacked`(_ system: String, _ size: Size) throws {
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: system), seed: 1)
    var earlier: [MessageName: Int] = [:]
    var comparisonCount = 0
    for _ in 0..<60 {
      play.controller.session.advance(by: .milliseconds(30))
      let board = Board(size, scene: Scene(play.world), theme: Theme(), options: StageOptions())
      let layout = SequenceLayout(try Self.figure(of: play), on: board, in: Rect(size), footerHeight: 1)
      var rows: [MessageName: Int] = [:]
      // The newest rows are still taking shape.
      for index in layout.visibleRows.dropLast(2) {
        for message in layout.rows[index].messages { rows[message.name] = layout.y(ofRow: index) }
      }
      let shifts = rows.compactMap { name, y in earlier[name].map { y - $0 } }
      #expect(Set(shifts).count <= 1 && shifts.allSatisfy { $0 <= 0 }, "at \(play.session.now)")
      comparisonCount += shifts.count
      earlier = rows
    }
    #expect(comparisonCount > 20)
  }

  @Test(arguments: ["crash a1", "isolate a2", "freeze a1 for 100ms"], [Size(80, 17), Size(200, 55)])
  func `a broadcast leaves in one row`(_ fault: String, _ size: Size) throws {
    let play = try Self.play("paxos", ["op p1 propose mia", "seek 5ms", fault, "seek 150ms"])
    let board = Board(size, scene: Scene(play.world), theme: Theme(), options: StageOptions())
    let layout = SequenceLayout(try Self.figure(of: play), on: board, in: Rect(size), footerHeight: 1)
    let counts = layout.rows.map { row in
      (row.departures + row.arrows.filter { !$0.isBent }.flatMap(\.messages)).count {
        $0.name.kind == "prepare"
      }
    }
    #expect(counts.filter { $0 > 0 } == [3])
  }

  @Test func `a message that's delivered by hand leaves the rest of its broadcast waiting below`() throws {
    let moves = [
      "set scheduling manual", "op p1 propose mia", "seek 1s", "deliver p1>a3 prepare#1", "seek 2s",
    ]
    let play = try Self.play("paxos", moves)
    let size = Size(80, 17)
    let board = Board(size, scene: Scene(play.world), theme: Theme(), options: StageOptions())
    let layout = SequenceLayout(try Self.figure(of: play), on: board, in: Rect(size), footerHeight: 1)
    let prepares = layout.rows.flatMap(\.arrows).filter {
      $0.first.name.kind == "prepare" && $0.first.name.number == 1
    }
    #expect(prepares.map { $0.messages.map(\.fate) } == [[.delivered], [.queued, .queued]])
  }

  @Test(arguments: ["p1", "a2"])
  func `a partition moves no lifeline, and leaves the past unmarked`(_ name: String) throws {
    let lines = ["op p1 propose mia", "seek 1s"]
    let before = try Self.map(of: Self.play("paxos", lines), Size(80, 15))
    let after = try Self.map(of: Self.play("paxos", lines + ["isolate \(name)"]), Size(80, 15))
    let arrows = after.targets.map(\.area)
    #expect(before.places == after.places && !arrows.isEmpty && !after.zones.isEmpty)
    #expect(!after.zones.contains { $0.area.overlaps(anyOf: arrows) })
    #expect(after.wallCells.isEmpty == (name == "a2"), "walls around a2 would seem to part a1 from a3")
  }

  @Test(arguments: [("duplicate", 1), ("drop", 0)])
  func `only a segment that TCP has seen before is marked as discarded`(fault: String, count: Int) throws {
    let lines = ["set transport tcp", "seek 210ms", "\(fault) n1>n2 segment#2", "seek 1s"]
    let marks = try Self.figure(of: Self.play("udp-and-tcp", ["link all 40ms"] + lines)).events.marks
    #expect(marks.count { $0.caption.text.contains("discarded") } == count)
  }

  @Test func `the diagram has few events in a long run`() throws {
    let play = try Self.play("lamport-clocks", ["set every 50ms", "seek 10s"])
    #expect(try Self.figure(of: play).events.messages.count < 120)
  }

  @Test(.long, arguments: runs.keys.sorted())
  func `every node has a place, and nothing overlaps`(system: String) throws {
    let play = try Self.play(system, Self.runs[system] ?? [])
    for size in [Size(39, 14), Size(80, 11), Size(80, 13), Size(85, 30), Size(200, 55)] {
      for audience in [Audience.everyone, .node(NodeID(1))] {
        let map = try Self.map(of: play, size, audience: audience)
        #expect(map.defects == [], "\(size)")
        #expect(map.places.count == play.roster.count || size.width < 80, "\(size)")
      }
    }
    for width in stride(from: 0, to: 40, by: 3) {
      for height in 0..<10 { _ = try Self.map(of: play, Size(width, height)) }
    }
  }

  @Test func `timestamps are the nodes' own after a disk is wiped`() throws {
    let lines = [
      "set senders 0", "op p tell q", "seek 1s", "crash q wipe", "restart q", "seek 2s", "op q tell r",
    ]
    let play = try Self.play("lamport-clocks", lines + ["seek 3s"])
    let message = try #require(try Self.figure(of: play).events.messages.last)
    let clocks = [1, 2].map { play.world.node(NodeID($0)).inspection?["counter"] }
    #expect([message.sent.lamport, message.ended?.lamport].map { $0.map(Value.int) } == clocks)
  }

  @Test(arguments: [UInt64(1), 2, 3])
  func `an exercise gets the textbook's timestamps in the picture and in the trace`(seed: UInt64) throws {
    var random = Random(seed: seed, stream: "exercise")
    let names = ["p", "q", "r"]
    var lines = ["set senders 0", "link all 10ms"]
    var clocks = [0, 0, 0]
    var allStamps: [Int] = []
    var arrowStamps: [Int?] = []
    for turn in 1...12 {
      let from = Int(random.below(3))
      let to = Int(random.below(3))
      lines += ["op \(names[from]) " + (from == to ? "local" : "tell \(names[to])"), "seek \(turn * 20)ms"]
      clocks[from] += 1
      allStamps.append(clocks[from])
      guard from != to else { continue }
      clocks[to] = max(clocks[to], clocks[from]) + 1
      allStamps.append(clocks[to])
      arrowStamps += [clocks[from], clocks[to]]
    }
    let play = try Self.play("lamport-clocks", lines)
    let arrows = try Self.figure(of: play).events.messages.flatMap { [$0.sent.lamport, $0.ended?.lamport] }
    let events = (0..<play.world.traceCount).map { play.world.traceEvent($0) }.filter(\.ticksLogicalClock)
    let stamps = events.map(\.lamport)
    #expect(
      arrows == arrowStamps && stamps == allStamps, "netsplit play lamport-clocks --idle, then \(lines)")
  }

  @Test(arguments: 0..<20)
  func `timestamps never decrease down a lifeline`(_ delay: Int) throws {
    let lines = ["link all uniform 100ms 400ms", "seek \(2_000 + delay * 50)ms", "isolate r", "seek 4s"]
    var clocks: [NodeID: Int] = [:]
    func advance(_ node: NodeID, to moment: SequenceEvents.Moment?) {
      guard let timestamp = moment?.lamport else { return }
      #expect(timestamp >= clocks[node, default: 0], "netsplit play lamport-clocks --idle, then \(lines)")
      clocks[node] = timestamp
    }
    for step in try Self.figure(of: Self.play("lamport-clocks", lines)).steps {
      switch step.content {
      case .departure(let message): advance(message.name.from, to: message.sent)
      case .arrow(let message, let isBent):
        if !isBent { advance(message.name.from, to: message.sent) }
        if message.fate == .delivered { advance(message.name.to, to: message.ended) }
      default: break
      }
    }
  }

  @Test(arguments: [
    ("paxos", "op p1 propose mia", "crash a1"), ("paxos", "op p1 propose mia", "freeze a2 for 100ms"),
    ("paxos", "op p1 propose mia", "isolate a3"), ("two-phase-commit", "op paris transfer 5", "crash lyon"),
  ])
  func `a broadcast leaves its sender at one time, whatever happens on the way`(
    system: String, request: String, fault: String
  ) throws {
    let play = try Self.play(system, [request, "seek 5ms", fault, "seek 150ms"])
    let starts = try Self.figure(of: play).steps.filter { step in
      switch step.content {
      case .departure(let message), .arrow(let message, isBent: false): message.name.kind == "prepare"
      default: false
      }
    }
    #expect(starts.count > 1 && starts.allSatisfy { $0.time == .zero })
    for size in [Size(80, 17), Size(120, 27)] { #expect(try Self.map(of: play, size).defects.isEmpty) }
  }

  @Test func `a request leaves above the crash that it runs into`() throws {
    let play = try Self.play("rpc", ["op user pay o1 100", "seek 1ms", "crash server", "seek 500ms"])
    let order = try Self.figure(of: play).steps.compactMap { step -> String? in
      switch step.content {
      case .departure: "sent"
      case .fault: "crashed"
      case .arrow(let message, _): message.fate.isLost ? "lost" : nil
      default: nil
      }
    }
    #expect(order.starts(with: ["sent", "crashed", "lost"]))
  }

  /// These are a lone message, one of a broadcast, and one with a timestamp.
  @Test(arguments: [
    ("two-phase-commit", "op ana transfer 100", 1), ("paxos", "op p1 propose mia", 2),
    ("lamport-clocks", "op p tell q", 1),
  ])
  func `among many lifelines, a message is lost below the crash that catches it`(
    system: String, request: String, minInFlight: Int
  ) throws {
    var play = try Self.play(system, [request, "pause"])
    func candidates() throws -> [SequenceEvents.Message] {
      try Self.figure(of: play).events.messages.filter { $0.fate == .inFlight }
    }
    for _ in 0..<20 where try candidates().count < minInFlight { _ = play.run(line: "step") }
    let name = try #require(try candidates().last).name
    for line in ["crash \(play.roster.name(name.to))", "seek +2s"] { _ = play.run(line: line) }
    let figure = try Self.figure(of: play)
    try #require(figure.lifelines.count > 2)
    let order = figure.steps.compactMap { step -> String? in
      switch step.content {
      case .fault: "crashed"
      case .arrow(let message, _) where message.name == name && message.fate.isLost: "lost"
      default: nil
      }
    }
    #expect(order == ["crashed", "lost"])
  }

  @Test(arguments: ["crash dublin", "cut paris-dublin", "isolate dublin"])
  func `no arrow goes on past a loss`(fault: String) throws {
    let lines = ["set mode per_region", "set exchange 100ms", fault, "op ana book 12A", "seek 1s"]
    let play = try Self.play("seat-booking", lines)
    let size = Size(80, 17)
    let board = Board(size, scene: Scene(play.world), theme: Theme(), options: StageOptions())
    let layout = SequenceLayout(try Self.figure(of: play), on: board, in: Rect(size), footerHeight: 1)
    let fates = layout.rows.flatMap(\.arrows).map { Set($0.messages.map(\.fate.isLost)) }
    #expect(Set(fates) == [[true], [false]])
    #expect(try Self.map(of: play, size).defects.isEmpty)
  }

  @Test func `TCP isn't captioned as working from a cut until it has reconnected`() throws {
    var play = try Self.play("udp-and-tcp", ["link all 40ms", "set transport tcp", "seek 290ms"])
    for line in ["cut n1>n2", "seek 1290ms", "restore n1>n2", "seek 1370ms"] {
      _ = play.run(line: line)
      #expect(try Self.figure(of: play).remark?.state == .waiting, "\(line)")
    }
  }
}
