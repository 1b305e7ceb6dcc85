import Engine
import Figures
import Sampling
import TUI
import Testing

@testable import App
@testable import Stage

/// What the stage adds to every figure: the names of messages and losses, timers and wrong clocks.
@Suite struct FaultMarkTests {
  private func world(_ system: String, _ lines: String...) throws -> any World {
    var play = try PlayScreen.free(system)
    for line in lines { _ = play.run(line: line) }
    return play.world
  }

  private func picture(of world: any World, configure: (inout StageOptions) -> Void = { _ in }) -> String {
    var options = StageOptions()
    configure(&options)
    let diagram = options.audience.node.map(world.diagram().seen) ?? world.diagram()
    var canvas = Canvas(Size(80, 14))
    StagePane(diagram, scene: Scene(world), theme: Theme(.mono), options: options)
      .draw(on: &canvas, in: Rect(canvas.size))
    return Golden.text(canvas)
  }

  /// Draws a picture without its values. Where those travel, other losses aren't named.
  private func board(of world: any World, _ size: Size) -> Board {
    let full = world.diagram()
    var messages = full.messages
    messages.cargo = nil
    var diagram = Diagram(headlines: full.headlines, messages: messages)
    diagram.figures = full.figures
    return StagePane(diagram, scene: Scene(world), theme: Theme(.mono)).backdrop(in: Rect(size)).board
  }

  @Test(arguments: [
    ("cdn", "isolate tokyo", "-- ms wait"), ("cdn", "crash origin", "-- ms wait"),
    ("microservices", "isolate db1", "filling in"), ("web-tiers", "isolate db1", "idle"),
  ])
  func `a picture shows what a fault has done`(_ system: String, _ fault: String, _ effect: String) throws {
    let end = "seek 1800ms"
    #expect(try !picture(of: world(system, "set workload on", end)).contains(effect))
    #expect(try picture(of: world(system, "set workload on", "seek 1s", fault, end)).contains(effect))
  }

  @Test func `a worker that's cut off is seen to lose its request`() throws {
    let (request, end) = ("op worker2 add nuts", "seek 3100ms")
    #expect(try !picture(of: world("lease-lock", "seek 1s", request, end)).contains("request lost"))
    let text = try picture(of: world("lease-lock", "seek 1s", "isolate worker2", request, end))
    #expect(text.contains("request lost"), "\(text)")
  }

  @Test func `a wall is named, and a loss is named on its sender's side`() throws {
    let board = board(of: try world("heartbeat-failover", "isolate n3", "seek 250ms"), Size(80, 14))
    let text = Golden.text(board.canvas)
    let label = try #require(board.map.lossLabels.first, "\(text)")
    #expect(text.contains("partition") && !label.area.overlaps(anyOf: board.map.zones.map(\.area)), "\(text)")
  }

  @Test(arguments: [
    ("cut n1>n3", "heal"), ("isolate n3", "heal"), ("crash n3", "restart n3"), ("crash n3", "crash n1"),
  ])
  func `a loss goes with its fault or its sender`(_ fault: String, _ ending: String) throws {
    let before = try world("heartbeat-failover", "set workload off", fault, "seek 250ms")
    let after = try world("heartbeat-failover", "set workload off", fault, "seek 250ms", ending)
    // A smaller stage has no room for the label beside a cut's own name.
    let size = Size(120, 24)
    #expect(Golden.text(board(of: before, size).canvas).contains("heartbeat lost"))
    #expect(!Golden.text(board(of: after, size).canvas).contains("heartbeat lost"))
  }

  @Test func `alternating sides have wires of their own`() throws {
    let text = picture(of: try world("quorum-kv", "partition n1 n3 west east | n2 far mid"))
    #expect(text.contains("─│─") && !text.contains("┬"), "\(text)")
  }

  @Test(arguments: 10...13) func `a short stage leaves out no working link`(_ height: Int) throws {
    let world = try world("quorum-kv", "partition n1 n3 | n2 far")
    let map = board(of: world, Size(80, height)).map
    for index in 0..<2 { #expect(map.route(Direction(NodeID(index), NodeID(index + 2))) != nil) }
  }

  @Test func `a loss in a narrow table is named at the wall`() throws {
    let world = try world("quorum-kv", "isolate far", "op west write price 5", "seek 300ms")
    let rows = board(of: world, Size(44, 17)).canvas.rows
    #expect(rows.contains { $0.contains("╳") && $0.contains(" lost") }, "\(rows)")
  }

  @Test func `a crashed node's name has only one cross`() throws {
    let world = try world("web-tiers", "seek 1s", "crash web1", "seek 1200ms")
    let board = board(of: world, Size(44, 13))
    let text = Golden.text(board.canvas)
    #expect(!board.map.losses.isEmpty && text.contains("×web1") && !text.contains("××"), "\(text)")
  }

  @Test func `a card on a ring is marked as cut off, even while it has a timer`() throws {
    let world = try world("dynamo", "partition A mia | rest", "op mia add cart pen", "seek 80ms")
    let board = board(of: world, Size(80, 13))
    let card = try #require(board.map.places[NodeID(0)]?.first)
    #expect(board.canvas.cropped(to: card).rows.joined().contains(Partition.badge))
  }

  @Test func `plain mode doesn't read a logical clock as a percentage`() throws {
    var play = try PlayScreen.free("lamport-clocks")
    _ = play.run(line: "seek 2s")
    let text = StatusReport(play).summary.joined()
    #expect(text.contains("Lamport clock") && !text.contains("%"), "\(text)")
  }

  @Test func `plain mode mentions a wrong clock`() throws {
    var play = try PlayScreen.free("quorum-kv")
    _ = play.run(line: "clock n2 +300ms")
    #expect(StatusReport(play).summary.contains { $0.contains("n2") && $0.contains("300 ms fast") })
  }

  @Test func `a broadcast has one label while playing`() throws {
    var world = try world("raft", "set workload off", "seek 10ms", "fire n1 election")
    world.run(until: world.now + .milliseconds(2))
    #expect(world.inFlightMessages.count > 1)
    #expect(picture(of: world) { $0.isPaused = false }.ranges(of: "RequestVote").count == 1)
  }

  @Test func `a message with no room for a dot has no label either`() throws {
    let world = try world("bigtable", "set workload off", "seek 1s", "op west read ana", "seek 1000100us")
    let text = picture(of: world) { $0.isPaused = false }
    #expect(!world.inFlightMessages.isEmpty && !text.contains("west→"), "\(text)")
  }

  @Test(
    .long,
    arguments: [
      ("truetime", "isolate west", " lost"), ("mvcc", "isolate app", "cut off"),
      ("kafka", "crash n1", "n1 silent"), ("mapreduce", "crash w1", "timeout in"),
      ("raft", "cut all kind appendReply", "reaches 1 of 5"),
    ])
  func `a fault shows before anything has timed out`(_ system: String, _ fault: String, _ sign: String) throws
  {
    let end = system == "mapreduce" ? "seek 2s" : "seek 1600ms"
    #expect(try !picture(of: world(system, "set workload on", end)).contains(sign))
    let text = try picture(of: world(system, "set workload on", "seek 1s", fault, end))
    #expect(text.contains(sign), "\(text)")
  }

  @Test func `a leader's majority doesn't depend on messages that it has no use for`() throws {
    let world = try world("raft", "seek 1s", "cut all kind requestVote", "seek 1600ms")
    #expect(picture(of: world).contains("leads term"))
  }

  @Test func `the headline names a stranded leader instead of a candidate`() throws {
    let text = try picture(of: world("raft", "seek 1s", "crash n4", "partition n1 n2 | rest", "seek 2s"))
    #expect(text.contains("n2 reaches 2 of 5"), "\(text)")
  }

  @Test func `only the timers that can fire are shown`() throws {
    func timerCount(_ picture: String) -> Int { picture.matches(of: /time(r|out) ■/).count }
    let world = try world("raft", "seek 10ms", "crash n1", "freeze n2")
    #expect(timerCount(picture(of: world)) == 3)
    #expect(timerCount(picture(of: world) { $0.audience = .node(NodeID(2)) }) == 1)
  }

  @Test(arguments: ["raft", "lease-lock", "truetime", "dynamo", "paxos", "quorum-kv", "microservices", "gfs"])
  func `a wrong clock shows, except to its own node`(_ system: String) throws {
    let name = try world(system).roster.nodes[1]
    let world = try world(system, "clock \(name) +10s")
    let error = /10(\.0)? s fast|\+10(\.0)? ?s/
    #expect(picture(of: world).contains(error))
    #expect(!picture(of: world) { $0.audience = .node(NodeID(1)) }.contains(error))
  }

  @Test(arguments: ["raft", "dynamo", "quorum-kv"])
  func `a crashed node keeps its digit when it's selected`(_ system: String) throws {
    let name = try world(system).roster.nodes[1]
    let text = picture(of: try world(system, "crash \(name)")) {
      $0.selection = .node(NodeID(1))
      $0.numbers = [NodeID(1): 7]
    }
    #expect(text.contains("►⁷\(name)") || text.contains("7►\(name)"))
  }

  @Test(arguments: [("elections", "²P1"), ("chord", "²N8"), ("raft", "╭ n2 ")])
  func `a digit is set apart from a name that has another number`(system: String, title: String) throws {
    #expect(picture(of: try world(system)) { $0.numbers = [NodeID(1): 2] }.contains(title))
  }

  @Test func `a node that's cut off is marked even with no room around it`() throws {
    let scene = Scene(try world("raft", "partition n1 | rest"))
    var board = Board(Size(4, 1), scene: scene, theme: Theme(.mono), options: StageOptions())
    CardView(Card(NodeID(0)), on: board).drawChip(on: &board, at: Point(0, 0))
    board.markPartition(in: board.bounds, allowsWalls: false)
    #expect(Golden.text(board.canvas).contains("◊n1"))
  }

  @Test func `a still picture names its dots only if it has some`() throws {
    var play = try PlayScreen.free("scatter-gather")
    let searches = Array(repeating: "op user search log", count: 4)
    for line in ["set workload off"] + searches + ["seek 400ms"] { _ = play.run(line: line) }
    #expect(picture(of: play.world) { $0.isPaused = false }.contains("•"))
    #expect(!picture(of: play.world) { $0.isPaused = true }.contains("•"))
  }

  @Test func `a mention keeps its distance from other text`() throws {
    var board = Board(Size(40, 1), scene: Scene(try world("raft")), theme: Theme(), options: StageOptions())
    board.write("Logs", .strong, at: Point(1, 0))
    board.mention(Caption("vote lost"), near: [], isEssential: false)
    #expect(Golden.text(board.canvas).contains("Logs    vote lost"))
  }

  @Test(arguments: ["raft", "replicated-register"]) func `a long status hides no node`(_ system: String)
    throws
  {
    let world = try world(system)
    var pane = StagePane(world.diagram(), scene: Scene(world), theme: Theme())
    pane.coveredRows = 2
    let rect = Rect(Size(80, 12))
    let hidden = pane.backdrop(in: rect).board.map.places.values.joined().filter { !rect.encloses($0) }
    #expect(hidden.isEmpty)
  }

  @Test(arguments: [("dynamo", "C D tom"), ("dynamo", "A C"), ("kafka", "n1 producer"), ("gfs", "s2")])
  func `a partition is put into words once`(_ system: String, _ side: String) throws {
    let world = try world(system, "partition \(side) | rest")
    for size in [Size(80, 14), Size(120, 22)] {
      let text = Golden.text(board(of: world, size).canvas)
      #expect(text.ranges(of: "cut off").count == 1, "\(text)")
    }
  }

  @Test(arguments: [("C D tom", true), ("A C", false)])
  func `a ring has a wall if each side is one arc`(_ side: String, _ hasWall: Bool) throws {
    let board = board(of: try world("dynamo", "partition \(side) | rest"), Size(120, 22))
    #expect(board.map.wallCells.isEmpty != hasWall, "\(Golden.text(board.canvas))")
  }

  @Test(arguments: [true, false]) func `only a crashed node has a red fill`(isSelected: Bool) throws {
    let scene = Scene(try world("swim", "crash n1"))
    for node in [NodeID(0), NodeID(1)] {
      var options = StageOptions()
      if isSelected { options.selection = .node(node) }
      var board = Board(Size(4, 1), scene: scene, theme: Theme(), options: options)
      CardView(Card(node, [], state: .bad), on: board).drawChip(on: &board, at: Point(0, 0))
      #expect(board.canvas[Point(1, 0)].style.attributes.contains(.reverse) == scene.isDown(node))
    }
  }

  @Test func `a lost write on a time axis stops at the wall`() throws {
    let world = try world("lease-lock", "op worker1 add nuts", "seek 100ms", "isolate worker1", "seek 2500ms")
    let board = board(of: world, Size(120, 22))
    let crosses = board.bounds.cells.filter { board.canvas[$0].scalar == "×" }
    #expect(!crosses.isEmpty && board.map.wallCells.isSuperset(of: crosses), "\(Golden.text(board.canvas))")
  }

  @Test func `lost payments add up, and no working link is blamed for them`() throws {
    let sends = (1...14).flatMap { ["op producer send ana \($0)", "seek \(500 + 20 * $0)ms"] }
    var play = try PlayScreen.free("kafka")
    for line in ["set acks one", "seek 500ms", "partition n1 producer | rest"] + sends + ["seek 3s"] {
      _ = play.run(line: line)
    }
    let board = board(of: play.world, Size(80, 14))
    let text = Golden.text(board.canvas)
    let row = try #require(board.map.places[NodeID(0)]?.first).y
    let hidden = try #require(
      board.canvas.rows[row].firstMatch(of: /\+(\d+)/).flatMap { Int($0.1) }, "\(text)")
    #expect(hidden + board.map.targets.count { $0.area.y == row } == 14, "\(text)")
    #expect(text.ranges(of: "14 payments").count == 2, "\(text)")
    #expect(board.map.losses.allSatisfy { board.map.isBarrier($0.cell) }, "\(text)")
  }

  @Test func `a payment is shown as an earlier one, beneath an order that never arrived`() throws {
    let paid = try world("secure-channel", "op ana pay 7", "seek 1s", "isolate bank")
    let unpaid = try world(
      "secure-channel", "op ana pay 7", "seek 1s", "isolate bank", "op ana pay 7", "seek 2s")
    #expect(picture(of: paid).contains("accepts $7") && !picture(of: unpaid).contains(/(pays|accepts) \$7/))
  }
}
