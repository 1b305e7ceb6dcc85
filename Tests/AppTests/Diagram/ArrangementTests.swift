import Engine
import Sampling
import Testing
import TUI
import Wording

@testable import App
@testable import Views

/// The positions and sizes of the node cards in the cluster diagram.
@Suite struct ArrangementTests {
  @Test func `nine nodes and two clients use the full height`() {
    for size in [Size(59, 11), Size(76, 11), Size(59, 17), Size(102, 25), Size(131, 37), Size(36, 7)] {
      let area = Rect(x: 2, y: 1, width: size.width, height: size.height)
      let cards = Arrangement(Topology(shape: .ring, nodeCount: 9, nearestNodes: [0, 4]), in: area).cards
      #expect(cards.count == 11, "\(size)")
      #expect(cards.values.map(\.y).min() == area.y && cards.values.map(\.maxY).max() == area.maxY, "\(size)")
    }
  }

  @Test(arguments: 5...17) func `tiers are ordered from left to right at any height`(_ height: Int) {
    let names = ["users"] + (1...8).map { "web\($0)" } + ["db1", "db2"]
    let members = Topology(shape: .tiers, Roster(nodes: names, clients: []))
    let cards = Arrangement(members, in: Rect(x: 2, y: 1, width: 76, height: height)).cards
    let web = (1...8).compactMap { cards[$0]?.x }
    let databases = [9, 10].compactMap { cards[$0]?.x }
    #expect(cards.count == 11 && cards[0]?.x ?? 99 < web.min() ?? 0, "\(cards)")
    #expect(web.max() ?? 99 < databases.min() ?? 0, "\(cards)")
  }

  @Test func `a region's box encloses its members in every shape and at every common size`() {
    let groups = [(name: "eu", members: [0, 1]), (name: "us", members: [2, 3, 4])]
    for shape in [Shape.ring, .row, .tree, .regions] {
      for size in [Size(76, 11), Size(59, 17), Size(102, 25), Size(131, 37)] {
        let area = Rect(x: 2, y: 1, width: size.width, height: size.height)
        let members = Topology(shape: shape, nodeCount: 5, nearestNodes: [0, 2], groups: groups)
        let arrangement = Arrangement(members, in: area)
        #expect(arrangement.regions.map(\.name) == ["eu", "us"], "\(shape) \(size)")
        for region in arrangement.regions {
          for member in region.members {
            let card = arrangement.cards[member]
            #expect(card.map { region.rect.inset(by: 1).intersection($0) == $0 } == true, "\(shape) \(size)")
          }
        }
      }
    }
  }

  @Test func `cards never shrink as the area grows`() {
    let sizes = [Size(76, 11), Size(76, 17), Size(102, 25), Size(131, 37), Size(180, 50)]
    for shape in [Shape.ring, .row, .tree] {
      for count in 2...5 {
        let cards = sizes.map { size in
          let area = Rect(x: 2, y: 1, width: size.width, height: size.height)
          return Arrangement(Topology(shape: shape, nodeCount: count), in: area).cards[0] ?? area
        }
        for (small, large) in zip(cards, cards.dropFirst()) {
          #expect(small.height <= large.height, "\(shape) of \(count): \(cards)")
        }
      }
    }
  }

  @Test func `no message crosses another node's card`() {
    let sizes = [Size(76, 8), Size(76, 10), Size(76, 11), Size(76, 16), Size(59, 17), Size(102, 25)]
    for (shape, count, near) in [(Shape.ring, 3, [1]), (.ring, 3, [0, 2]), (.ring, 3, []), (.tree, 3, [0])] {
      for size in sizes {
        let area = Rect(x: 2, y: 1, width: size.width, height: size.height)
        let arrangement = Arrangement(Topology(shape: shape, nodeCount: count, nearestNodes: near), in: area)
        let lines = DiagramGeometry(arrangement, wall: nil, bounds: area)
        let endpoints = arrangement.cards.keys.sorted()
        for from in endpoints {
          for to in endpoints where to > from {
            guard let path = lines.path(Direction(NodeID(from), NodeID(to))) else { continue }
            let cells = (0...100).map { path.point(at: Double($0) / 100).cell }
            for other in endpoints where other != from && other != to {
              guard let card = arrangement.cards[other], card.height > 1 else { continue }
              let label = "\(shape) of \(count), clients at \(near), \(size)"
              #expect(
                !cells.contains(where: card.contains),
                "\(label): \(from) to \(to) crosses \(other); \(arrangement.cards)")
            }
          }
        }
      }
    }
  }

  @Test func `a tree of four nodes gets full cards at the medium size`() {
    let area = Rect(x: 2, y: 1, width: 59, height: 17)
    #expect(Arrangement(Topology(shape: .tree, nodeCount: 4), in: area).size != .chip)
  }

  @Test func `nodes keep their left-to-right order when the height is halved`() {
    for count in [3, 5, 9] {
      let tallLayout = Arrangement(
        Topology(shape: .ring, nodeCount: count, nearestNodes: [0, 1]),
        in: Rect(x: 2, y: 1, width: 131, height: 37))
      let shortLayout = Arrangement(
        Topology(shape: .ring, nodeCount: count, nearestNodes: [0, 1]),
        in: Rect(x: 2, y: 1, width: 131, height: 18))
      func order(_ arrangement: Arrangement) -> [Int] {
        (0..<count).sorted { (arrangement.cards[$0]?.center.x ?? 0) < (arrangement.cards[$1]?.center.x ?? 0) }
      }
      #expect(order(tallLayout) == order(shortLayout), "\(count)")
    }
  }

  @Test func `a long name is truncated to leave room for the role`() {
    var scene = WallTests.scene(3, [])
    let names = ["frankfurt_primary", "singapore_archive", "amsterdam_replica"]
    scene.roster.nodes = names
    scene.roster.clients = []
    scene.nodes = names.enumerated().map { index, name in
      Scenes.node(index, name, badge: index == 0 ? "PRIM" : "BACK", now: 4000, ["epoch": .int(1)])
    }
    scene.inFlightMessages = []
    scene.losses = []
    for size in WallTests.sizes {
      let text = DiagramTests.text(DiagramPane(scene, theme: Theme(), selection: .node(NodeID(0))), size)
      #expect(text.contains("PRIM") && text.split(separator: "BACK").count == 3, "\(size)\n\(text)")
    }
    #expect(
      DiagramTests.text(DiagramPane(scene, theme: Theme()), Size(106, 27)).contains("frankfurt_primary"))
  }

  @Test func `a labeled field is on the same row of every card`() {
    var scene = WallTests.scene(3, [])
    let roles = ["primary", "replica", "replica"]
    for (index, role) in roles.enumerated() {
      scene.nodes[index] = Scenes.node(
        index, "n\(index + 1)", badge: index == 0 ? "PRIM" : "COPY", now: 4000,
        [
          "role": .text(role), "greeting": .text("hello"), "nothing": .none,
          "acked": index == 0 ? .int(1) : .none, "log": .list([.int(1)]),
        ])
    }
    let canvas = DiagramTests.draw(DiagramPane(scene, theme: Theme()), Size(135, 39))
    let text = Golden.text(canvas)
    #expect(!text.contains("role") && !text.contains("nothing") && !text.contains("acked -"), "\(text)")
    let lines = DiagramPane(scene, theme: Theme()).cache.currentGeometry(
      of: DiagramPane(scene, theme: Theme()), inside: Rect(Size(135, 39)).inset(by: 1))
    for name in ["greeting hello", "log 1"] {
      let rows = (0..<3).compactMap { node -> Int? in
        guard let card = lines.arrangement.cards[node] else { return nil }
        return (card.y..<card.maxY).first { y in
          String(canvas.rows[y].unicodeScalars.dropFirst(card.x).prefix(card.width)).contains(name)
        }.map { $0 - card.y }
      }
      #expect(rows.count == 3 && Set(rows).count == 1, "\(name): \(rows)\n\(text)")
    }
  }

  @Test func `in a node's view, a peer's card shows the last message from it and its age`() {
    var scene = Scenes.failover
    scene.lastHeard[NodeID(0)] = HeardMessage("heartbeat#26", at: scene.now - .milliseconds(100))
    let text = DiagramTests.text(DiagramPane(scene, theme: Theme(), viewpoint: NodeID(1)))
    #expect(text.contains("0.1 s ago") && text.contains("heartbeat#26") && text.contains("?"))
  }

  @Test func `a crashed node shows what survived on its disk`() {
    var scene = Scenes.election
    #expect(!Self.card(scene).contains("■■■"))
    scene.nodesWithDurableStrip = [NodeID(0)]
    #expect(Self.card(scene).contains("■■■"))
  }

  static func card(_ scene: Scene) -> String {
    var canvas = Canvas(CardSize.large.nodeSize)
    NodeCard(node: scene.nodes[0], scene: scene, theme: Theme(), rows: CardRows(scene, []))
      .draw(on: &canvas, in: Rect(canvas.size))
    return Golden.text(canvas)
  }

  @Test(.long)
  func `every lesson's cluster keeps its layout as the available height changes`() throws {
    let app = AppFlowTests.Home().app()
    for (id, _) in app.library.course {
      let scenario = try app.library.lesson(id).scenario
      let members = Topology(scenario.system.makeWorld(scenario.setup))
      let defaultLayout = Arrangement(
        members, in: Rect(x: 2, y: 2, width: 76, height: Arrangement.referenceHeight))
      for height in 6...11 where !defaultLayout.isCrowd {
        let area = Rect(x: 2, y: 2, width: 76, height: height)
        let keepsPositions = Arrangement(members, in: area).matchesPositions(of: defaultLayout, in: area)
        #expect(keepsPositions, "\(id) in \(height) rows")
      }
    }
  }
}
