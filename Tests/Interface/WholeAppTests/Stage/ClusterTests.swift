import Engine
import Figures
import Sampling
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The cluster diagram, drawn from real runs.
@Suite struct ClusterTests {
  private static let sizes = [Size(80, 13), Size(80, 20), Size(100, 35), Size(200, 55)]

  private func world(_ system: String, _ lines: String...) throws -> any World {
    var play = try PlayScreen.free(system)
    for line in lines { _ = play.run(line: line) }
    return play.world
  }

  private func backdrop(_ world: any World, _ size: Size) -> Backdrop {
    StagePane(world.diagram(), scene: Scene(world), theme: Theme()).backdrop(in: Rect(size))
  }

  @Test(
    .long,
    arguments: [
      ("raft", "servers 3"), ("raft", "servers 5"), ("raft", "servers 9"), ("raft", "servers 15"),
      ("swim", "members 6"), ("swim", "members 24"), ("swim", "members 64"),
      ("byzantine-generals", "generals 4"),
    ])
  func `every member has a place, with and without partitions`(_ system: String, _ setting: String) throws {
    let names = try world(system, "set \(setting)").roster.nodes
    for fault in ["heal", "isolate \(names[0])", "partition \(names[0]) | \(names[1]) | rest"] {
      let world = try world(system, "set \(setting)", "seek 500ms", fault, "seek 1500ms")
      for size in Self.sizes {
        let map = backdrop(world, size).board.map
        #expect(map.defects == [], "\(fault) at \(size)")
        #expect(map.places.count == world.roster.count, "\(fault) at \(size)")
      }
    }
  }

  @Test(
    .long,
    arguments: [
      ("n1", 0), ("n2", 0), ("n1 n2", 0), ("n2 n3", 0), ("n3 n4", 0), ("n4 n5", 0), ("n1 n5", 0),
      ("n1 n3", 2),
      ("n2 n5", 2), ("n1 n4", 2), ("n1 n2 | n3", 0), ("n5 east", 0),
    ])
  func `a wall cuts exactly the broken links, and moves as few nodes as it can`(_ side: String, _ moves: Int)
    throws
  {
    let (whole, split) = try (world("raft"), world("raft", "partition \(side) | rest"))
    for size in [Size(80, 14), Size(120, 22)] {
      let before = backdrop(whole, size).board.map.anchors
      let board = backdrop(split, size).board
      let (map, picture) = (board.map, Comment(rawValue: Golden.text(board.canvas)))
      #expect(map.anchors.count { !split.roster.isClient($0) && $1 != before[$0] } == moves, picture)
      // At this size, n4 stands between these two, so they're named instead of being walled in.
      if side == "n5 east", size.width == 120, picture.rawValue.contains("cut off together: n5, east") {
        continue
      }
      for from in split.roster.ids {
        for to in split.roster.ids where from < to {
          let route = try #require(map.route(Direction(from, to)), picture)
          #expect(
            map.wallCells.isDisjoint(with: route) != split.link(from: from, to: to).isPartitioned, picture)
        }
      }
    }
  }

  @Test(arguments: [("raft", "servers 5"), ("raft", "servers 9"), ("swim", "members 12")])
  func `every pair has a line that goes around the cards`(_ system: String, _ setting: String) throws {
    let world = try world(system, "set \(setting)")
    let map = backdrop(world, Size(80, 14)).board.map
    let cards = Set(map.places.values.joined().flatMap(\.cells))
    for from in world.roster.ids {
      for to in world.roster.ids where from < to {
        let route = try #require(map.route(Direction(from, to)), "\(from) to \(to)")
        #expect(cards.isDisjoint(with: route) && map.route(Direction(to, from)) == route.reversed())
      }
    }
  }

  @Test(arguments: [("raft", "n2"), ("heartbeat-failover", "n1")])
  func `a leader's arrows go as soon as it crashes`(_ system: String, _ leader: String) throws {
    func hasArrows(_ world: any World) -> Bool {
      backdrop(world, Size(80, 14)).board.map.drawnLinks.contains { world.roster.name($0.from) == leader }
    }
    #expect(try hasArrows(world(system, "seek 300ms")))
    #expect(try !hasArrows(world(system, "seek 300ms", "crash \(leader)")))
  }

  @Test func `members hold still through elections and crashes`() throws {
    let before = try world("raft")
    let after = try world("raft", "seek 1s", "op west write cart book", "crash n2", "freeze n3", "seek 2s")
    for size in Self.sizes {
      let centers = [before, after].map { backdrop($0, size).board.map.anchors.mapValues(\.y) }
      #expect(centers[0] == centers[1], "\(size)")
    }
  }

  @Test func `a member's view keeps its own beliefs and nobody else's`() throws {
    let world = try world("swim", "crash n5", "seek 12s")
    let cluster = try #require(world.diagram().seen(by: NodeID(0)).figures.first as? Cluster)
    #expect(cluster.remarks.map(\.node) == [NodeID(4)] && cluster.links.isEmpty)
    #expect(cluster.nodes.dropFirst().allSatisfy { $0.card.lines.isEmpty && $0.mark.isEmpty })
  }

  @Test func `no ping is shown as failed once its target is running again`() throws {
    func failedPings(_ world: any World) throws -> Int {
      try #require(world.diagram().figures.first as? Cluster).links.count { $0.state == .bad }
    }
    #expect(try failedPings(world("swim", "freeze n5", "seek 3s")) == 1)
    #expect(try failedPings(world("swim", "freeze n5", "seek 3s", "thaw n5")) == 0)
  }

  @Test(arguments: ["n1 west | rest", "n1 | rest", "n1 n3 west | rest"], [11, 12, 13, 14])
  func `a short stage keeps every log in view during a partition`(_ sides: String, _ height: Int) throws {
    let world = try world("heartbeat-failover", "partition \(sides)", "seek 2s")
    let board = backdrop(world, Size(80, height)).board
    let picture = Comment(rawValue: Golden.text(board.canvas))
    #expect(board.map.defects == [], picture)
    for member in try #require(world.diagram().figures.first as? Cluster).nodes {
      let card = board.canvas.cropped(to: try #require(board.map.anchors[member.card.node])).rows.joined()
      #expect(member.card.lines[1].caption.wordings.contains { card.contains($0) }, picture)
    }
  }

  @Test(arguments: [12, 24], [Size(80, 11), Size(80, 13), Size(120, 22)])
  func `each member of a crowd says in words whom it suspects`(_ count: Int, _ size: Size) throws {
    let world = try world("swim", "set members \(count)", "crash n5", "seek 4s")
    let board = backdrop(world, size).board
    let reporting = try #require(world.diagram().figures.first as? Cluster).nodes.filter { !$0.mark.isEmpty }
    #expect(reporting.count > 1)
    for member in reporting {
      let isSaid = board.map.texts.contains { $0.owner == member.card.node && $0.text.contains("n5") }
      #expect(isSaid, Comment(rawValue: Golden.text(board.canvas)))
    }
  }

  @Test func `a lost message can be clicked`() throws {
    let stage = backdrop(try world("heartbeat-failover", "crash n3", "seek 300ms"), Size(80, 20))
    let mark = try #require(stage.board.map.losses.first)
    #expect(stage.loss(at: mark.cell)?.message.to == NodeID(2))
  }

  @Test func `redrawing only the messages gives the same frame as drawing everything`() throws {
    var world = try world("chandy-lamport", "seek 1s")
    let size = Size(80, 20)
    let stage = backdrop(world, size)
    let cache = DiagramCache()
    cache.stage = stage
    var canvas = Canvas(size)
    for _ in 0..<10 {
      world.run(until: world.now + .milliseconds(40))
      var expected = Canvas(size)
      stage.draw(world.inFlightMessages, on: &expected)
      #expect(cache.redraw(world, on: &canvas) && canvas == expected)
    }
  }

  @Test func `the node diagram shows the nodes' fields`() throws {
    var play = try PlayScreen.free("replicated-kv", Size(140, 40))
    #expect(!Golden.text(play.renderScreen()).contains("acknowledged 1"))
    _ = play.run(line: "view cluster nodes")
    #expect(Golden.text(play.renderScreen()).contains("acknowledged 1"))
  }

  @Test func `no size is too small to draw`() throws {
    let world = try world("raft", "seek 1s", "partition n1 | n2 | rest", "seek 1300ms")
    for width in [0, 1, 2, 5, 9, 14, 22, 39] {
      for height in [0, 1, 2, 3, 5, 9] {
        var canvas = Canvas(Size(width, height))
        backdrop(world, canvas.size).draw(world.inFlightMessages, on: &canvas)
      }
    }
  }

  @Test(.long, arguments: 0..<5) func `the leader's card stays put when its neighbors are cut off`(
    _ index: Int
  )
    throws
  {
    let election = "fire n\(index + 1) election"
    let partition = "partition n\((index + 4) % 5 + 1) n\((index + 1) % 5 + 1) | rest"
    let worlds = try [
      world("raft", "seek 10ms", election, "seek 200ms"),
      world("raft", "seek 10ms", election, "seek 200ms", partition),
      world("raft", "seek 10ms", election, "seek 200ms", partition, "crash n\(index + 1)", "seek 700ms"),
    ]
    let maps = worlds.map { backdrop($0, Size(80, 14)).board.map }
    #expect(maps[0].anchors[NodeID(index)] == maps[1].anchors[NodeID(index)])
    #expect(maps[1].anchors == maps[2].anchors)
    // Both clients would have to move along with n5's neighbors, and there's no room for that.
    #expect(maps[1].wallCells.isEmpty == (index == 4))
  }

  @Test(arguments: ["heal", "partition n2 n3 | rest"])
  func `two clients' wires may cross, but don't merge`(_ fault: String) throws {
    let world = try world("raft", fault)
    let map = backdrop(world, Size(80, 13)).board.map
    let routes = world.roster.ids.filter(world.roster.isClient).map { client in
      (0..<5).map { (map.route(Direction(client, NodeID($0))) ?? []).prefix { !map.wallCells.contains($0) } }
    }
    for (west, first) in routes[0].enumerated() {
      for (east, second) in routes[1].enumerated() where west != east {
        let merges = zip(first, first.dropFirst()).contains { second.contains($0) && second.contains($1) }
        #expect(!merges, "to n\(west + 1) and n\(east + 1)")
      }
    }
  }
}
