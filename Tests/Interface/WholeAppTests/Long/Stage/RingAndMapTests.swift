import Engine
import Figures
import Sampling
import Sessions
import StoryRuns
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

@Suite struct RingAndMapTests {
  @Test func `a server never loses more keys than it had, even if a batch is sent twice`() throws {
    var play = PlayScreen(
      try AppFlowTests.Home().app().library.lesson("consistent-hashing"), step: "overload")
    for line in ["op admin leave C", "op admin leave D", "seek 5s"] { _ = play.run(line: line) }
    #expect(play.renderScreen().rows.contains { $0.contains("−345") }, play.report("Retire C and D at once"))
  }

  @Test func `when changes overlap, gains and losses count from before the first one`() throws {
    var play = PlayScreen(try AppFlowTests.Home().app().library.lesson("consistent-hashing"), step: "retire")
    let lines = ["set virtual_nodes 50", "op admin join E", "seek +300ms", "op admin leave B", "seek 7s"]
    for line in lines { _ = play.run(line: line) }
    #expect(play.renderScreen().rows.contains { $0.contains("−355") }, play.report("Add E, and retire B"))
  }

  @Test func `keys that go back to their sender aren't counted as moved`() throws {
    var play = PlayScreen(try AppFlowTests.Home().app().library.lesson("hash-ring"), step: "leave")
    for line in ["op admin reweight B 3", "op admin leave B", "seek 5s"] { _ = play.run(line: line) }
    #expect(play.renderScreen().rows.contains { $0.contains("−355") }, play.report("Grow B, and retire it"))
  }

  private static let systems = ["consistent-hashing", "dynamo", "token-ring", "cdn", "social-graph"]

  /// Returns a system's world after some commands, each of which is followed by `pause`.
  private func world(_ system: String, _ commands: [String], pause: Duration = .seconds(1)) throws
    -> any World
  {
    var play = try PlayScreen.free(system)
    for command in commands {
      _ = play.run(line: command)
      _ = play.run(line: "seek +\(pause.inMicroseconds / 1_000)ms")
    }
    return play.world
  }

  private func figure<F: Figure>(_ type: F.Type, of world: any World) throws -> F {
    try #require(world.diagram().figures.first as? F)
  }

  private func stageMap(of world: any World, _ size: Size) -> StageMap {
    let pane = StagePane(world.diagram(), scene: Scene(world), theme: Theme())
    return pane.backdrop(in: Rect(size)).board.map
  }

  @Test(.long, arguments: systems) func `every node has a place, without defects`(_ system: String) throws {
    let world = try world(system, ["heal"])
    for size in [Size(39, 14), Size(80, 11), Size(80, 20), Size(85, 30), Size(200, 55)] {
      let map = stageMap(of: world, size)
      #expect(map.defects == [], "\(size)")
      #expect(world.roster.ids.allSatisfy { map.places[$0] != nil }, "\(size)")
    }
    for width in [0, 1, 3, 7, 20] {
      for height in [0, 1, 2, 5] { _ = stageMap(of: world, Size(width, height)) }
    }
  }

  @Test func `modulo placement isn't drawn as a ring`() throws {
    let world = try world("consistent-hashing", ["set placement mod", "op admin join E"])
    let nodes = (0..<5).map(NodeID.init)
    #expect(try figure(RingFigure.self, of: world).placement == .modulo(nodes, previous: nodes.dropLast()))
    for size in [Size(39, 14), Size(80, 11), Size(200, 55)] {
      #expect(stageMap(of: world, size).defects == [])
    }
  }

  @Test func `the keys that move are those on the new server's arcs`() throws {
    let world = try world(
      "consistent-hashing", ["set virtual_nodes 200", "op admin join E"], pause: .seconds(5))
    let ring = try figure(RingFigure.self, of: world)
    guard case .hashed(let tokens, _) = ring.placement else { throw CancellationError() }
    #expect(tokens.count == 1_000)
    for key in ring.keys {
      let owner = (tokens.first { $0.position >= key.position } ?? tokens[0]).node
      #expect((key.status == .moved) == (owner == NodeID(4)))
    }
  }

  @Test func `a partitioned server sees the ring that it knows`() throws {
    let world = try world("consistent-hashing", ["isolate B", "op admin join E"])
    let ring = try figure(RingFigure.self, of: world)
    let view = ring.seen(by: NodeID(1))
    #expect(ring.placement.nodes.count == 5 && view.placement.nodes.count == 4)
    #expect(view.keys.isEmpty && view.members.filter { $0.share != nil }.map(\.card.node) == [NodeID(1)])
  }

  @Test func `an isolated server's view doesn't show that another one has joined`() throws {
    let views = try ["op admin join E", "op admin find 1"].map {
      try figure(RingFigure.self, of: world("consistent-hashing", ["isolate B", $0])).seen(by: NodeID(1))
    }
    #expect(views[0].placement == views[1].placement && views[0].inscription == views[1].inscription)
    #expect(views[0].members.map(\.card) == views[1].members.map(\.card))
    #expect(views[0].members.map(\.share) == views[1].members.map(\.share))
    #expect(views[0].handoffs == [] && views[1].namedKey == nil)
  }

  @Test func `keys must move as soon as any server knows of the change`() throws {
    let commands = ["set placement mod", "seek 10s", "isolate B", "op admin join E"]
    let ring = try figure(RingFigure.self, of: world("consistent-hashing", commands))
    #expect(ring.members[1].share?.leaving ?? 0 > 0)
    #expect(ring.seen(by: NodeID(1)).members[1].share?.leaving == 0)
  }

  @Test(arguments: [["C"], ["C", "D"]])
  func `a server that leaves is blamed only for its own keys`(leavers: [String]) throws {
    var play = PlayScreen(
      try AppFlowTests.Home().app().library.lesson("consistent-hashing"), step: "overload")
    for line in leavers.map({ "op admin leave \($0)" }) + ["seek 5s"] { _ = play.run(line: line) }
    let remark = try #require(figure(RingFigure.self, of: play.world).remark)
    #expect(remark.text.contains("left") == (leavers.count == 1))
  }

  @Test func `keys that only pass through a server aren't a gain`() throws {
    var play = PlayScreen(try AppFlowTests.Home().app().library.lesson("hash-ring"), step: "leave")
    for key in Key.list("r l") {
      _ = play.update(key)
      if play.controller.isPlaying { play.skipToNextStop() }
    }
    #expect(play.renderScreen().rows.contains { $0.contains("333 −12") }, play.report("r l"))
  }

  @Test(arguments: [1, 3])
  func `a departure points at a successor only if that has one position`(weight: Int) throws {
    let commands = ["set virtual_nodes 1", "op admin reweight D \(weight)", "op admin leave B"]
    let settled = try world("consistent-hashing", ["set workload off"] + commands, pause: .seconds(5))
    let ring = try figure(RingFigure.self, of: settled)
    #expect((ring.departure != nil) == (weight == 1))
  }

  @Test func `a departure has no arrow while another server's keys are moving`() throws {
    let commands = ["set workload off", "set virtual_nodes 1", "op admin leave C", "op admin leave D"]
    let moving = try world("consistent-hashing", commands, pause: .milliseconds(100))
    let ring = try figure(RingFigure.self, of: moving)
    #expect(ring.departure == nil)
  }

  @Test func `a hint is a handoff from the fallback node to the home node`() throws {
    let world = try world("dynamo", ["partition A B mia | C D E tom", "op mia add cart book"])
    let handoffs = try figure(RingFigure.self, of: world).handoffs
    #expect(handoffs.map { Direction($0.from, $0.to) } == [Direction(NodeID(1), NodeID(2))])
  }

  @Test(
    arguments: [
      ("dynamo", "A D"), ("consistent-hashing", "B C"), ("token-ring", "n2"), ("gfs", "s2 s5"),
      ("bigtable", "t1 t3"), ("durability", "users south"),
    ], [Size(80, 13), Size(120, 24)])
  func `a partition moves no node, and tints exactly those that are cut off`(
    _ split: (system: String, side: String), _ size: Size
  ) throws {
    let whole = try world(split.system, ["heal"], pause: .milliseconds(1))
    let divided = try world(split.system, ["partition \(split.side) | rest"], pause: .milliseconds(1))
    let (before, after) = (stageMap(of: whole, size), stageMap(of: divided, size))
    for name in whole.roster.nodes {
      let node = try #require(whole.roster.id(named: name))
      #expect(before.places[node] == after.places[node], "\(name)")
      let isCutOff = split.side.split(separator: " ").contains(name[...])
      for place in after.places[node] ?? [] {
        #expect(place.overlaps(anyOf: after.zones.map(\.area)) == isCutOff, "\(name)")
      }
    }
  }

  @Test func `siblings keep their version vectors on a small stage`() throws {
    let world = try world(
      "dynamo",
      [
        "op mia add cart pen", "partition A B mia | C D E tom", "op mia remove cart pen",
        "op tom add cart hat",
        "heal", "heal",
      ])
    let pane = StagePane(world.diagram(), scene: Scene(world), theme: Theme())
    let screen = pane.backdrop(in: Rect(Size(80, 13))).board.canvas.rows.joined()
    #expect(screen.contains("{A:2}") && screen.contains("{A:1, D:1}"))
  }

  @Test(arguments: ["heal", "partition A B mia | C D E tom", "partition A B D mia tom | C E"], [11, 13])
  func `on a short stage, each copy of the cart is on its node's card`(_ fault: String, _ height: Int) throws
  {
    let world = try world("dynamo", ["op mia add cart pen", fault])
    let pane = StagePane(world.diagram(), scene: Scene(world), theme: Theme())
    let board = pane.backdrop(in: Rect(Size(80, height))).board
    let picture = Comment(rawValue: Golden.text(board.canvas))
    let holders = try world.roster.nodes.filter { name in
      let card = try #require(world.roster.id(named: name).flatMap { board.map.places[$0]?.first })
      return board.canvas.cropped(to: card).rows.joined().contains("pen")
    }
    #expect(holders == ["A", "C", "E"] && board.map.defects == [], picture)
  }

  @Test(arguments: [Size(80, 13), Size(120, 24)])
  func `a client's arrow follows it to another server`(_ size: Size) throws {
    let world = try Session("dynamo", playing: "1s crash A\nuntil 6s", hasTraffic: true).world
    let mia = try #require(world.roster.id(named: "mia"))
    let server = try #require(world.history.last { $0.client == mia }).node
    #expect(server != world.roster.nearestNode(to: mia))
    #expect(stageMap(of: world, size).drawnLinks.filter { $0.from == mia }.map(\.to) == [server])
  }

  @Test func `separate rings are each closed, with gaps between them`() throws {
    let world = try world("chord", ["partition N8 N14 N21 | rest"], pause: .seconds(12))
    let ring = try figure(RingFigure.self, of: world)
    #expect(ring.handoffs.map { [$0.from, $0.to].map(world.name) } == [["N1", "N32"], ["N21", "N8"]])
    guard case .hashed(_, let names) = ring.placement else { throw CancellationError() }
    let gaps = ring.breaks(between: names)
    let skippedKeys = [4, 10, 25, 40, 60].filter { key in gaps.contains { $0.contains(Double(key) / 64) } }
    #expect(skippedKeys == [4, 25])
    #expect(ring.seen(by: NodeID(0)).handoffs == [])
  }

  @Test(arguments: [Size(80, 16), Size(120, 24)])
  func `names that crowd one part of a ring stay apart`(_ size: Size) throws {
    let world = try world("chord", ["set bits 10"])
    let map = stageMap(of: world, size)
    let places = try world.roster.ids.map { try #require(map.places[$0]?.first) }
    for (index, place) in places.enumerated() {
      #expect(!place.widened(by: 1).overlaps(anyOf: Array(places[..<index])), "\(world.roster.names[index])")
    }
  }

  @Test func `the land is where the continents are`() {
    func isLand(_ latitude: Double, _ longitude: Double) -> Bool {
      Land.stretches(at: latitude).contains { $0.contains(longitude) }
    }
    #expect(isLand(40, -100) && isLand(-10, -55) && isLand(50, 10) && isLand(10, 20) && isLand(-25, 135))
    #expect(!isLand(30, -40) && !isLand(0, -150) && !isLand(-20, 80))
  }

  @Test func `an edge's shelf shows which episodes are cached, and which one is stale`() throws {
    let world = try world("cdn", ["set purge off", "seek 6s", "op origin publish"])
    let map = try figure(MapFigure.self, of: world)
    let marks = map.sites[1].shelves[0].marks
    #expect(marks.first == .failed && marks.dropFirst().allSatisfy { $0 == Mark(.muted) })
    let view = map.seen(by: NodeID(1))
    #expect(!view.sites[1].shelves[0].marks.contains(.failed) && view.sites[2].shelves.isEmpty)
  }

  @Test(arguments: [("read", "off", 20), ("write", "on", 399), ("hybrid", "on", 8)])
  func `the shards' marks add up to the fan-out`(_ fanout: String, _ celebrity: String, _ total: Int) throws {
    let world = try world("social-graph", ["set fanout \(fanout)", "set celebrity \(celebrity)"])
    #expect(try figure(MapFigure.self, of: world).sites.flatMap(\.shelves).flatMap(\.marks).count == total)
  }

  @Test func `sharding by town shrinks the fan-out on the map`() throws {
    let counts = try ["hash", "town"].map {
      try figure(MapFigure.self, of: world("social-graph", ["set placement \($0)"])).links.count
    }
    #expect(counts[0] >= 5 && counts[1] <= 2)
  }

  @Test func `a link goes around the cards where no curve can miss them`() throws {
    let system = try Catalog.netsplit.entry(named: "dynamo")
    let roster = Roster(nodes: "ABCDEFGH".map { String($0) }, clients: system.schema.description.clients)
    let play = PlayScreen(Session(Scenario(system: system, seed: 1, roster: roster)))
    let map = stageMap(of: play.world, Size(130, 40))
    let ends = ["mia", "B"].compactMap { roster.id(named: $0) }
    let route = try #require(map.route(Direction(ends[0], ends[1])))
    let others = map.places.filter { !ends.contains($0.key) }.values.joined()
    #expect(!others.contains { route.contains(where: $0.contains) })
  }

  @Test(arguments: ["consistent-hashing", "dynamo"], [Size(44, 13), Size(60, 13), Size(80, 20)])
  func `every two nodes on a ring have a route`(_ system: String, _ size: Size) throws {
    let world = try world(system, ["heal"])
    let map = stageMap(of: world, size)
    let nodes = try figure(RingFigure.self, of: world).placement.nodes
    for from in nodes {
      for to in nodes where from < to { #expect(map.route(Direction(from, to)) != nil, "\(from) to \(to)") }
    }
  }
}
