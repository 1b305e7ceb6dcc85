import Engine
import Figures
import Lessons
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The time ruler, and the word flow that goes with it in a batch job.
@Suite struct TimeRulerTests {
  private static let systems = [
    "clock-sync", "truetime", "lease-lock", "failure-detector", "mapreduce",
  ]

  private static func play(_ system: String, _ lines: [String], seed: UInt64 = 1) throws -> PlayScreen {
    var play = try PlayScreen.free(system, seed: seed)
    for line in lines { _ = play.run(line: line) }
    return play
  }

  private static func figure<F: Figure>(_ type: F.Type, of play: PlayScreen) throws -> F {
    try #require(play.world.declaredDiagram()?.figures.compactMap { $0 as? F }.first)
  }

  private static func lane(_ name: String, of play: PlayScreen) throws -> TimeRuler.Lane {
    let node = play.roster.id(named: name)
    return try #require(try figure(TimeRuler.self, of: play).lanes.first { $0.node == node })
  }

  private static func time(_ milliseconds: Int) -> Instant { .zero + .milliseconds(milliseconds) }

  @Test(arguments: [Size(80, 14), Size(120, 27)])
  func `a partition moves no lane, and begins when it began`(_ size: Size) throws {
    let maps = try [[], ["seek 1s", "isolate worker2"], ["seek 2s", "isolate worker2"]].map { lines in
      let world = try Self.play("lease-lock", lines + ["seek 3s"]).world
      return StagePane(world.diagram(), scene: Scene(world), theme: Theme()).backdrop(in: Rect(size)).board
        .map
    }
    let starts = try maps.dropFirst().map { try #require($0.zones.map(\.area.x).max()) }
    #expect(maps[0].places == maps[1].places)
    #expect(starts[0] < starts[1])
    let now = try #require(maps[1].texts.first { $0.text.split(separator: " ") == ["now"] })
    #expect(maps[1].zones.allSatisfy { $0.area.maxX <= now.area.maxX })
  }

  @Test(arguments: [("all", "rejected"), ("off", "erases")])
  func `a later write doesn't crowd out the label of a failure`(_ fencing: String, label: String) throws {
    let text = """
      system lease-lock
      set fencing \(fencing)
      set lease 2s
      set edit 400ms
      set save 100ms
      100ms op worker1 add red
      600ms freeze worker1 for 3s
      2300ms op worker2 add blue
      3700ms op worker2 add green
      until 5s
      """
    let world = WorldDriver(playing: try ScenarioFile.read(text, systems: .netsplit).run).world
    let pane = StagePane(world.diagram(), scene: Scene(world), theme: Theme())
    let texts = pane.backdrop(in: Rect(Size(80, 13))).board.map.texts.map(\.text)
    #expect(texts.contains { $0.contains(label) }, "\(texts)")
  }

  @Test(arguments: systems)
  func `every node has a place, and no size is too small to draw`(_ system: String) throws {
    var play = try Self.play(system, ["seek 3s"])
    for line in ["isolate \(play.roster.nodes[1])", "crash \(play.roster.nodes[0])", "seek 5s"] {
      _ = play.run(line: line)
    }
    let diagram = try #require(play.world.declaredDiagram())
    let pane = StagePane(diagram, scene: Scene(play.world), theme: Theme())
    for size in [Size(39, 14), Size(80, 11), Size(80, 14), Size(80, 20), Size(85, 30), Size(200, 55)] {
      let map = pane.backdrop(in: Rect(size)).board.map
      #expect(map.defects == [], "\(size)")
      #expect(map.places.keys.sorted() == play.roster.ids, "\(size)")
    }
    for width in [0, 1, 9, 20, 27] {
      for height in 0..<7 { _ = pane.backdrop(in: Rect(Size(width, height))) }
    }
  }

  @Test func `a node's view is measured by its own clock, and has no other clocks`() throws {
    let names = try PlayScreen.free("truetime").roster.nodes
    let play = try Self.play("truetime", names.map { "clock \($0) +2ms" } + ["seek 10ms"])
    let whole = try #require(
      play.world.declaredDiagram(picture: PictureChoice("clock-uncertainty"))?.figures.first as? TimeRuler)
    let viewpoint = try #require(whole.lanes.first { $0.clock != nil && $0.clockError != .zero }?.node)
    let ruler = whole.seen(by: viewpoint)
    #expect(ruler.now == play.world.node(viewpoint).clock)
    #expect(ruler.lanes.filter { $0.clock != nil }.map(\.node) == [viewpoint])
    #expect(ruler.lanes.allSatisfy { $0.clockError == .zero && $0.remark == nil })
  }

  @Test func `a frozen worker's belief outlasts the lease that the lock service granted`() throws {
    let play = try Self.play(
      "lease-lock", ["op worker1 add nuts", "seek 130ms", "freeze worker1", "seek 5s"])
    let lease = try #require(try Self.lane("lock", of: play).periods.last)
    let worker = try Self.lane("worker1", of: play)
    #expect(lease.end - lease.start == .seconds(3))
    #expect(worker.periods.last?.end == Self.time(5_000))
    #expect(worker.outages.map(\.start) == [Self.time(130)])
    #expect(worker.remark?.state == .bad)
  }

  @Test func `a lease lasts until its timer fires, even if the clock speeds up meanwhile`() throws {
    let play = try Self.play(
      "lease-lock",
      ["op worker1 add nuts", "seek 130ms", "crash worker1", "clock lock drift 500000ppm", "seek 2800ms"])
    let lease = try #require(try Self.lane("lock", of: play).periods.last)
    #expect(lease.end - lease.start == .seconds(3))
  }

  @Test func `the monitor sees heartbeats and timeouts, but not the crash`() throws {
    let play = try Self.play("failure-detector", ["seek 2s", "crash n1", "seek 4s"])
    let lane = try Self.figure(TimeRuler.self, of: play).seen(by: NodeID(0)).lanes[1]
    #expect(!lane.marks.isEmpty && !lane.periods.isEmpty)
    #expect(lane.outages.isEmpty && lane.remark == nil)
  }

  @Test func `the last exchange stays on the axis long after it happened`() throws {
    let ruler = try Self.figure(TimeRuler.self, of: Self.play("clock-sync", ["seek 10s"]))
    #expect(ruler.windows.count == 2)
    #expect(ruler.arrows.map { ruler.windows[0].contains($0.transit.start) } == [true, true])
  }

  @Test func `each task is a period whose texture shows its state`() throws {
    let play = try Self.play("mapreduce", ["slow w3 10", "seek 9s", "crash w5", "seek 15s"], seed: 33)
    let periods = try Self.figure(TimeRuler.self, of: play).lanes.flatMap(\.periods)
    #expect(try Self.lane("w1", of: play).periods.prefix(2).map(\.label?.shortText) == ["m1", "m7"])
    #expect(try Self.lane("w3", of: play).periods.map(\.end) == [Self.time(15_000)])
    #expect(try Self.lane("w5", of: play).periods.allSatisfy { $0.texture == .crossed })
    #expect(periods.contains { $0.texture == .hatched && $0.label?.shortText == "m3" })
  }

  @Test func `no map task has a result before the job starts`() throws {
    let flow = try Self.figure(WordFlow.self, of: Self.play("mapreduce", ["seek 0s"]))
    let sources = flow.groups.flatMap(\.sources)
    #expect(!sources.isEmpty && sources.allSatisfy { $0.value == nil })
  }

  @Test func `every reduce task has a sampled word, whose values add up to its total`() throws {
    let flow = try Self.figure(WordFlow.self, of: Self.play("mapreduce", ["seek 15s"]))
    #expect(flow.groups.count == 6)
    for group in flow.groups {
      #expect(group.result.state == .good)
      #expect(group.result.text.contains("\(group.values.reduce(0, +))"))
    }
  }
}
