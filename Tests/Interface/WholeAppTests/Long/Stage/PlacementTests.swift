import Engine
import Figures
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

@Suite struct PlacementTests {
  private func world(_ system: String, _ commands: [String]) throws -> any World {
    var play = try PlayScreen.free(system)
    for command in commands { _ = play.run(line: command) }
    return play.world
  }

  private func figure<F: Figure>(_ type: F.Type, of world: any World) throws -> F {
    try #require(world.diagram().figures.first as? F)
  }

  @Test(arguments: ["gfs", "bigtable", "durability"])
  func `every node has a place, without defects`(_ system: String) throws {
    let world = try world(system, ["seek +1s"])
    let pane = StagePane(world.diagram(), scene: Scene(world), theme: Theme())
    for size in [Size(80, 13), Size(80, 16), Size(80, 20), Size(85, 30), Size(200, 55)] {
      let map = pane.backdrop(in: Rect(size)).board.map
      #expect(map.defects == [], "\(size)")
      #expect(world.roster.ids.allSatisfy { map.places[$0] != nil }, "\(size)")
    }
    for width in [0, 1, 7, 20, 39] {
      for height in [0, 1, 2, 5, 9] { _ = pane.backdrop(in: Rect(Size(width, height))) }
    }
  }

  private func fragments(after commands: [String]) throws -> ItemFragments {
    let world = try world("durability", ["set copies 6", "set min_fragments 3"] + commands)
    return try #require(
      world.declaredDiagram(picture: PictureChoice("one-photo"))?.figures.first as? ItemFragments)
  }

  @Test func `a photo is rebuilt only from fragments that are intact and within reach`() throws {
    let burned = try fragments(after: ["crash north wipe"])
    #expect(burned.fragments == [.destroyed, .destroyed, .intact, .intact, .intact, .intact])
    #expect(burned.sources == [2, 3, 4] && burned.footprints.map(\.overhead) == [3, 2])
    let cut = try fragments(after: ["crash north wipe", "cut users-east"])
    #expect(cut.sites[1].copies == [.unreachable, .unreachable])
    #expect(cut.sources.isEmpty && cut.outcome?.state == .waiting)
    #expect(try fragments(after: ["crash north wipe", "restart north", "seek +1s"]).sources == [0, 1, 2])
    #expect(try fragments(after: ["set copies 2"]).outcome?.state == .bad)
  }

  @Test func `the picture turns to a lost photo, which a data center's own view doesn't reveal`() throws {
    // The first photo has only one of its four fragments in south, and the third has two.
    let intact = try fragments(after: ["set copies 4"])
    let burned = try fragments(after: ["set copies 4", "crash south wipe"])
    #expect(burned.sites[2].copies == [.destroyed, .destroyed] && burned.outcome?.state == .bad)
    let views = [intact, burned].map { $0.seen(by: NodeID(1)) }
    #expect(views.allSatisfy { $0.fragments == [.intact, .intact, nil, nil] && $0.outcome == nil })
  }

  @Test(arguments: [(1, 1, 3), (9, 1, 3), (9, 5, 3), (9, 6, 2), (9, 2, 1), (2, 6, 3)])
  func `one photo's fragments fit, whatever the code`(stored: Int, needed: Int, sites: Int) throws {
    let settings = ["set copies \(stored)", "set min_fragments \(needed)", "set datacenters \(sites)"]
    let world = try world("durability", settings + ["crash north"])
    let diagram = try #require(world.declaredDiagram(picture: PictureChoice("one-photo")))
    let pane = StagePane(diagram, scene: Scene(world), theme: Theme())
    for size in [Size(44, 13), Size(80, 11), Size(80, 13), Size(80, 20), Size(85, 30), Size(200, 55)] {
      #expect(pane.backdrop(in: Rect(size)).board.map.defects == [], "\(size)")
    }
    for size in [Size(0, 0), Size(7, 2), Size(20, 5), Size(3, 40)] { _ = pane.backdrop(in: Rect(size)) }
  }

  @Test func `a copy that's still on its disk is never marked as lost`() throws {
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: "gfs"), seed: 1)
    for line in ["seek 2s", "crash s1 wipe", "freeze s3", "cut s5-master", "seek 7s"] {
      _ = play.run(line: line)
    }
    let conditions = try figure(PlacementGrid.self, of: play.world).rows[4].copies
    #expect(conditions.contains(.outdated) && !conditions.contains(.destroyed))
  }

  @Test func `a crashed server's chunks are at risk, which the other servers can't see`() throws {
    let grid = try figure(PlacementGrid.self, of: world("gfs", ["crash s1", "seek +100ms"]))
    func count(_ condition: StoredCopy, in grid: PlacementGrid) -> Int {
      grid.rows.flatMap(\.copies).count { $0 == condition }
    }
    #expect(count(.unreachable, in: grid) == 12 && count(.atRisk, in: grid) == 24)
    let view = grid.seen(by: grid.rows[1].card.node)
    #expect(count(.intact, in: view) == 12 && count(.atRisk, in: view) == 0 && view.copyCounts.isEmpty)
  }

  @Test func `the master says that it's re-replicating whenever a copy is under way`() throws {
    let faults = ["set repair number", "crash s1 wipe", "crash s3 wipe", "seek +6s", "crash s6 wipe"]
    for wait in ["1ms", "100ms", "500ms", "3s"] {
      let grid = try figure(PlacementGrid.self, of: world("gfs", faults + ["seek +\(wait)"]))
      #expect(grid.transfer == nil || grid.master.lines[0].caption.state == .waiting, "\(wait)")
    }
  }

  @Test func `every chunk is under-replicated when every server is down`() throws {
    let world = try world("gfs", (1...6).map { "crash s\($0)" } + ["seek +100ms"])
    #expect(world.diagram().headlines.first?.number == 24)
  }

  @Test(arguments: ["on", "off"]) func `only a stale read is marked as wrong`(_ check: String) throws {
    let commands = [
      "set check \(check)", "op west write ana 20", "seek +1s", "freeze t1", "seek +4s",
      "op east write ana 90", "seek +2s", "thaw t1", "seek +1s", "op west read ana", "seek +500ms",
    ]
    let pool = try figure(ServerPool.self, of: world("bigtable", commands))
    let expected: State = check == "off" ? .bad : .normal
    #expect(pool.clients[0].state == expected && pool.servers[0].state == expected)
    #expect(pool.seen(by: NodeID(0)).servers[0].lines.allSatisfy { $0.caption.state == .normal })
  }
}
