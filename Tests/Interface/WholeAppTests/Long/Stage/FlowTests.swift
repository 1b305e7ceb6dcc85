import Engine
import Figures
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

struct FlowTests {
  private static let systems = [
    "queue-server", "web-tiers", "microservices", "api-gateway", "scatter-gather",
  ]

  private func play(_ system: String, _ lines: [String], _ size: Size = Size(80, 24)) throws -> PlayScreen {
    var play = try PlayScreen.free(system, size)
    for line in lines { _ = play.run(line: line) }
    return play
  }

  private func flow(of play: PlayScreen) throws -> Flow {
    try #require(play.controller.session.world.declaredDiagram()?.figures.first as? Flow)
  }

  @Test func `an arrival rate isn't quoted until a whole second has been counted`() throws {
    let overload = ["set web 1", "set rate 300"]
    let early = try flow(of: play("web-tiers", overload + ["seek 900ms"])).remarks
    let later = try flow(of: play("web-tiers", overload + ["seek 2100ms"])).remarks
    #expect(!early.contains { $0.caption.text.contains("req/s") })
    #expect(later.contains { $0.caption.text.contains("req/s") })
  }

  @Test(arguments: [1, 2]) func `a cache fits in front of the databases`(_ count: Int) throws {
    let world = try play("web-tiers", ["set cache on", "set databases \(count)", "seek 1s"]).world
    let diagram = try #require(world.declaredDiagram())
    #expect((diagram.figures.first as? Flow)?.tiers.last?.filter != nil)
    let pane = StagePane(diagram, scene: Scene(world), theme: Theme())
    for size in [Size(44, 13), Size(80, 13), Size(80, 30)] {
      #expect(pane.backdrop(in: Rect(size)).board.map.defects == [], "\(size)")
    }
  }

  @Test(arguments: systems)
  func `every station has a place, and any size can be drawn`(_ system: String) throws {
    let play = try play(system, ["seek 2s"])
    let world = play.controller.session.world
    let diagram = try #require(world.declaredDiagram())
    let nodes = try flow(of: play).tiers.flatMap(\.stations).map(\.node)
    let pane = StagePane(diagram, scene: Scene(world), theme: Theme())
    for size in [Size(39, 14), Size(44, 14), Size(80, 11), Size(80, 13), Size(85, 30), Size(200, 55)] {
      let map = pane.backdrop(in: Rect(size)).board.map
      #expect(map.defects == [], "\(size)")
      #expect(nodes.allSatisfy { map.places[$0] != nil }, "\(size)")
    }
    for width in [0, 3, 9, 24] {
      for height in 0..<9 { _ = pane.backdrop(in: Rect(Size(width, height))) }
    }
  }

  @Test(arguments: systems)
  func `a node's view shows nothing about the other stations`(_ system: String) throws {
    let viewpoint = NodeID(0)
    let flow = try flow(of: play(system, ["seek 2s"])).seen(by: viewpoint)
    for station in flow.tiers.flatMap(\.stations) where station.node != viewpoint {
      #expect(station.card == Card(station.node) && station.queue == nil)
    }
    #expect(flow.remarks.isEmpty)
    #expect(flow.links.allSatisfy { $0.knownTo == viewpoint || $0 == Flow.Link($0.from, $0.to) })
  }

  @Test func `requests for a frozen server count as queued, and then as timed out`() throws {
    let play = try play("queue-server", ["seek 1s", "freeze server for 3s", "seek 3s"])
    let queue = try #require(try flow(of: play).tiers[1].stations[0].queue)
    #expect(play.controller.session.world.global("queue") == .int(queue.length))
    #expect(queue.runs[0].mark == .failed && (1..<queue.length).contains(queue.runs[0].count))
  }

  @Test func `a shared FIFO queue is in arrival order, and fair queues are separate`() throws {
    func queue(_ policy: String) throws -> Flow.Queue {
      let play = try play("shared-pool", ["set policy \(policy)", "seek 6s"])
      return try #require(try flow(of: play).tiers[1].stations[0].queue)
    }
    // The burst ended a second ago, so only the other tenants' jobs are at the tail.
    let symbols = try queue("fifo").runs.map(\.mark.symbol)
    #expect(symbols.prefix(20).contains("v") && !symbols.suffix(20).contains("v"))
    #expect(try queue("fair").hasLanes)
  }

  @Test func `the pool's chart shows the servers that a quota leaves idle`() throws {
    let play = try play("shared-pool", ["set policy quota", "seek 8s"])
    let rows = try flow(of: play).tiers[1].stations[0].card.lines.compactMap { line -> [Mark]? in
      if case .marks(let marks, _)? = line.gauge { marks } else { nil }
    }
    let lastPeriod = rows.map { $0[$0.count - 2] }
    #expect(lastPeriod.count { $0.symbol == "v" } == 3 && lastPeriod.contains(.free))
  }

  @Test func `the pool's chart has noon where the burst begins`() throws {
    let lines = try flow(of: play("shared-pool", ["seek 8s"])).tiers[1].stations[0].card.lines
    let starts = lines.compactMap { line -> Int? in
      if case .marks(let marks, _)? = line.gauge { marks.firstIndex { $0.symbol == "v" } } else { nil }
    }
    let column = try #require(starts.min())
    #expect(lines.last?.caption.text.dropFirst(column).hasPrefix("12:00") == true)
  }

  private func board(_ system: String, _ lines: [String], _ size: Size = Size(80, 14)) throws -> Board {
    let world = try play(system, lines).world
    let pane = StagePane(try #require(world.declaredDiagram()), scene: Scene(world), theme: Theme())
    return pane.backdrop(in: Rect(size)).board
  }

  @Test(arguments: [
    ("microservices", "db2 web2 | db1 web1 recs1 recs2"), ("cdn", "origin | tokyo berlin rio"),
  ])
  func `a wall crosses just the partitioned links, and moves nothing`(system: String, sides: String) throws {
    let split = try board(system, ["partition \(sides)"])
    #expect(try split.map.places == board(system, []).map.places)
    #expect(split.bounds.cells.contains { split.content(at: $0) == .wall })
    for link in split.map.drawnLinks {
      #expect((split.map.wall(across: link) != nil) == split.scene.isPartitioned(link.from, from: link.to))
    }
  }

  @Test(arguments: ["crash clients", "isolate server"])
  func `a fault takes a link's arrowhead and dots without any time passing`(_ fault: String) throws {
    for faults in [[], [fault]] {
      let board = try board("queue-server", ["seek 1s"] + faults)
      let route = try #require(board.map.route(Direction(NodeID(0), NodeID(1))))
      #expect(route.contains { board.content(at: $0) == .arrowhead } == faults.isEmpty)
      #expect(board.map.streams.contains { $0.cells == route } == faults.isEmpty)
    }
  }

  @Test(arguments: ["streaming-service", "service-registry", "service-identity", "shop"])
  func `no wire passes behind a station, even where the tiers fold`(_ system: String) throws {
    for size in [Size(39, 14), Size(44, 14), Size(80, 14)] {
      let map = try board(system, [], size).map
      for link in map.drawnLinks {
        let others = map.places.filter { $0.key != link.from && $0.key != link.to }.flatMap(\.value)
        let route = try #require(map.route(link))
        #expect(!route.contains { Rect(cell: $0).overlaps(anyOf: others) }, "\(link) at \(size)")
      }
    }
  }

  @Test func `a new request rate shows without any time passing`() throws {
    let flow = try flow(of: play("queue-server", ["seek 1s", "set rate 270"]))
    #expect(flow.tiers[0].stations[0].card.lines[0].caption.text.contains("270"))
  }

  @Test func `a dead dependency breaks the calls to it, and the calls that need it`() throws {
    let play = try play("streaming-service", ["set fallback remote", "seek 1s", "crash profile", "seek 3s"])
    let broken = try flow(of: play).links.filter { $0.state == .bad }.map { [$0.from.index, $0.to.index] }
    #expect(broken == [[0, 2], [2, 4], [0, 4]])
  }

  @Test func `each fraudulent payment counts once`() throws {
    let play = try play(
      "secure-channel",
      [
        "set workload off", "set protection plain", "op ana pay 100", "seek 1s", "op eve send", "seek 2s",
        "op eve flip 128", "op eve send", "seek 3s",
      ])
    #expect(play.controller.session.world.declaredDiagram()?.headlines.first?.number == 2)
  }

  @Test(arguments: ["on", "off"]) func `the bracket spans what the MAC covers`(_ setting: String) throws {
    let packet = try #require(try flow(of: play("secure-channel", ["set mac_seq \(setting)"])).packet)
    #expect(packet.fields.map(\.isBracketed) == [setting == "on", true, false])
  }

  @Test func `only the slow service's breaker opens`() throws {
    let play = try play("api-gateway", ["set recs_latency 10s", "seek 4s"])
    #expect(try flow(of: play).links.map(\.breaker) == [.open, .closed])
  }

  @Test func `a cut link fails for one web server, which switches to the spare`() throws {
    let play = try play("microservices", ["cut web2-db1", "seek 2s"])
    let toDatabases = try flow(of: play).links.filter { $0.to.index < 2 }
    #expect(toDatabases.map(\.state) == [.normal, .bad, .normal])
  }

  @Test func `an unused route to a spare is drawn only if it's cut`() throws {
    #expect(try flow(of: play("microservices", ["seek 2s"])).links.count == 4)
    #expect(try flow(of: play("microservices", ["cut web1-db2", "seek 2s"])).links.count == 5)
  }

  @Test(arguments: [("db1 db2 | rest", true), ("db1 | rest", false)])
  func `a rack's switch has failed if all of the rack is cut off`(sides: String, hasFailed: Bool) throws {
    let world = try play("microservices", ["partition \(sides)"]).world
    let flow = try #require(world.declaredDiagram(picture: PictureChoice("racks"))?.figures.first as? Flow)
    #expect(flow.tiers.last?.filter?.hasFailed == hasFailed)
  }

  @Test func `a cache shows its hits and misses`() throws {
    let text = Golden.text(try board("web-tiers", ["set cache on", "set databases 1"]).canvas)
    #expect(text.contains("60% hits") && text.contains("40% misses"), "\(text)")
  }

  @Test func `no traffic flows along a link that loses everything`() throws {
    func streamCount(after lines: [String]) throws -> Int {
      try #require(try play("microservices", ["seek 2s"] + lines).renderWithStageMap().map).streams.count
    }
    #expect(try streamCount(after: ["link web2-db1 1ms loss 100%"]) == streamCount(after: []) - 1)
  }

  @Test func `a crashed shard holds up a search until the deadline`() throws {
    var play = try play(
      "scatter-gather", ["set replicas 1", "crash n3", "op user search slow", "seek 400ms"])
    func unansweredStates() throws -> [State] {
      try flow(of: play).links.filter { $0.from == NodeID(2) }.map(\.state)
    }
    #expect(try unansweredStates() == [.waiting])
    _ = play.run(line: "seek 600ms")
    #expect(try unansweredStates() == [.bad])
  }

  @Test func `a search's words follow it from the aggregator to the ranker`() throws {
    var play = try play(
      "scatter-gather", ["set replicas 1", "crash n3", "op user search raft", "seek 400ms"])
    func card(of name: String) throws -> Card {
      let node = play.roster.id(named: name)
      return try #require(try flow(of: play).tiers.flatMap(\.stations).first { $0.node == node }).card
    }
    #expect(try card(of: "root").lines[0].caption.text.contains("raft"))
    _ = play.run(line: "seek 600ms")
    #expect(try card(of: "rank").tag?.text.contains("raft") == true)
  }

  @Test(arguments: [13, 16, 20])
  func `stations go by their short titles beside a panel`(_ height: Int) throws {
    let play = try play("scatter-gather", ["seek 2s"])
    let diagram = try #require(play.world.declaredDiagram())
    let pane = StagePane(diagram, scene: Scene(play.world), theme: Theme())
    let map = pane.backdrop(in: Rect(Size(44, height))).board.map
    for station in try flow(of: play).tiers.flatMap(\.stations) {
      guard let title = station.shortTitle else { continue }
      #expect(try #require(map.places[station.node]?.first).width >= title.count + 2, "\(title)")
    }
  }
}
