import Engine
import Sampling
import Testing
import TUI
import Wording

@testable import App
@testable import Views

/// The wall that the cluster diagram draws between the sides of a network partition.
@Suite struct WallTests {
  /// The cluster panel's size on terminals of 80x24, 100x30 (without and with the history panel), 140x40,
  /// 200x60 and 40x12.
  static let sizes = [Size(80, 13), Size(63, 19), Size(63, 13), Size(106, 27), Size(135, 39), Size(40, 9)]

  static func cards(_ count: Int, near: [Int] = [], _ size: Size) -> (cards: [Int: Rect], bounds: Rect) {
    let inside = Rect(size).inset(by: 1)
    let area = Rect(x: inside.x + 1, y: inside.y, width: inside.width - 2, height: inside.height)
    return (Arrangement(Topology(shape: .ring, nodeCount: count, nearestNodes: near), in: area).cards, inside)
  }

  /// Returns a partitioned cluster of nodes n1, n2 and so on, with the client west near the first and east
  /// near the last.
  static func scene(_ count: Int, _ sides: [[Int]], shape: Shape = .ring, groups: [Group] = []) -> Scene {
    let names = (1...count).map { "n\($0)" }
    let roster = Roster(
      nodes: names,
      clients: [Client(name: "west", near: "n1"), Client(name: "east", near: names[count - 1])],
      groups: groups)
    var nodes = names.enumerated().map { index, name in
      Scenes.node(index, name, badge: "BACK", now: 4000, ["epoch": .int(2), "votes": .int(index)])
    }
    nodes += ["west", "east"].enumerated().map { Scenes.node(count + $0, $1, now: 4000, client: true) }
    var scene = Scene(shape: shape, epochField: "epoch", roster: roster, now: Scenes.at(4000), nodes: nodes)
    scene.sides = sides.map { $0.map(NodeID.init) }
    for (index, side) in scene.sides.enumerated() {
      for to in scene.sides[(index + 1)...].joined() {
        for from in side {
          scene.links[Direction(from, to)] = Scenes.link(partitioned: true)
          scene.links[Direction(to, from)] = Scenes.link(partitioned: true)
        }
      }
    }
    let pairs = [(0, count - 1), (count - 1, 0), (0, count / 2), (count / 2, 0)]
    scene.losses = pairs.map { from, to in
      Loss(
        message: MessageName(from: NodeID(from), to: NodeID(to), kind: "vote", number: 1),
        time: Scenes.at(3900), reason: .partition)
    }
    scene.inFlightMessages = pairs.map {
      Scenes.message($0.0, $0.1, "heartbeat", progress: 0.7, blocked: true)
    }
    return scene
  }

  @Test(.long) func `a wall leaves every card entirely on its own side, with at most four corners`() {
    for size in Self.sizes {
      for count in [3, 4, 5, 7, 9] {
        let (cards, bounds) = Self.cards(count, size)
        // Only try contiguous arcs of the ring. Other splits need a wall that winds around the other side.
        for start in 0..<count {
          for length in 1..<count {
            let first = (0..<length).map { (start + $0) % count }
            let second = (0..<count).filter { !first.contains($0) }
            let sides = [first, second].map { side in side.compactMap { cards[$0] } }
            guard let wall = Wall(between: sides, in: bounds) else {
              #expect(size.width < 80, "no wall around \(first) of \(count) at \(size)")
              continue
            }
            Self.check(wall, sides, "\(first) of \(count) at \(size)")
          }
        }
      }
    }
  }

  static func check(_ wall: Wall, _ sides: [[Rect]], _ label: String) {
    for (index, side) in sides.enumerated() {
      for card in side {
        for y in card.y..<card.maxY {
          for x in card.x..<card.maxX {
            #expect(wall.side(of: FractionalPoint(Double(x) + 0.5, Double(y) + 0.5)) == index, "\(label)")
          }
        }
      }
    }
    let corners = wall.cells.count { cell in
      func isWall(_ dx: Int, _ dy: Int) -> Bool { wall.contains(Point(cell.x + dx, cell.y + dy)) }
      return (isWall(-1, 0) || isWall(1, 0)) && (isWall(0, -1) || isWall(0, 1))
    }
    #expect(corners <= 4, "\(label) has \(corners) corners")
    let isolatedCells = wall.cells.filter { cell in
      ![(-1, 0), (1, 0), (0, -1), (0, 1)].contains { wall.contains(Point(cell.x + $0.0, cell.y + $0.1)) }
    }
    #expect(isolatedCells.isEmpty, "\(label) has isolated wall cells")
  }

  @Test(.long, arguments: GlyphLevel.allCases)
  func `no label or loss covers the wall, and each side shows its size`(_ glyphs: GlyphLevel) {
    let theme = Theme(.mono, glyphs: glyphs)
    for size in Self.sizes {
      for (count, minoritySize) in [(3, 1), (5, 2), (9, 4)] {
        let first = Array(0..<minoritySize) + [count]
        let second = Array(minoritySize..<count) + [count + 1]
        let pane = DiagramPane(Self.scene(count, [first, second]), theme: theme)
        let canvas = DiagramTests.draw(pane, size)
        let text = Golden.text(canvas)
        let inside = Rect(size).inset(by: 1)
        let lines = pane.cache.currentGeometry(of: pane, inside: inside)
        let wallGlyph = theme.glyph(.partition)
        let labelRect = lines.wallLabelPosition.map { Rect(x: $0.x, y: $0.y, width: 11, height: 1) }
        for cell in lines.wallCells where labelRect?.contains(cell) != true {
          #expect(canvas[cell].scalar == wallGlyph, "\(count) at \(size): \(cell)\n\(text)")
        }
        // The narrowest panel omits the words "minority" and "majority".
        let prefixes = size.width < 60 ? ["", ""] : ["minority ", "majority "]
        let showsSizes =
          text.contains("\(prefixes[0])\(minoritySize) of \(count)")
          && text.contains("\(prefixes[1])\(count - minoritySize) of \(count)")
        let showsNumerals = text.contains("n1 I") && text.contains("n\(count) II")
        #expect(showsSizes || showsNumerals, "\(count) at \(size)\n\(text)")
      }
    }
  }

  @Test func `when rows of cards touch, the wall doesn't split a side and losses stay visible`()
    throws
  {
    // Two rows of cards fill the room, as they do above a lesson at 80x24.
    let pane = DiagramPane(Self.scene(3, [[0, 3], [1, 2, 4]]), theme: Theme())
    let size = Size(80, 8)
    let canvas = DiagramTests.draw(pane, size)
    let text = Golden.text(canvas)
    let lines = pane.cache.currentGeometry(of: pane, inside: Rect(size).inset(by: 1))
    let wall = try #require(lines.wall)
    let upperCard = try #require(lines.arrangement.cards[0])
    try #require(lines.arrangement.cards[2]?.y == upperCard.maxY, "the cards must touch\n\(text)")
    #expect(
      wall.contains(Point(upperCard.x, upperCard.maxY - 1)), "the wall runs behind n1's border\n\(text)")
    #expect(lines.path(Direction(NodeID(1), NodeID(2)))?.crossing(wall) == nil, "\(text)")
    for (from, to) in [(0, 1), (1, 0), (0, 2), (2, 0)] {
      let direction = Direction(NodeID(from), NodeID(to))
      let path = try #require(lines.path(direction))
      let stop = try #require(lines.wallFraction(on: direction))
      let end = path.point(at: stop)
      #expect(canvas[end.cell].scalar == pane.theme.glyph(.lost), "from \(from) to \(to)\n\(text)")
      #expect(wall.side(of: end) == (from == 0 ? 0 : 1), "from \(from) to \(to)\n\(text)")
    }
  }

  @Test func `if no simple wall separates the sides, the cards are labeled instead`() {
    // With alternating nodes, the wall would have to wind around each one.
    let first = [0, 2, 4, 6, 8, 9]
    let second = [1, 3, 5, 7, 10]
    let pane = DiagramPane(Self.scene(9, [first, second]), theme: Theme())
    let text = DiagramTests.text(pane, Size(106, 27))
    #expect(!text.contains("╳╳╳╳"))
    #expect(text.contains("majority") && text.contains("minority"))
    let smallText = DiagramTests.text(pane, Size(63, 13))
    #expect(smallText.contains("n1 I") && smallText.contains("n2 II"), "\(smallText)")
  }

  @Test(.long) func `a partition matches its golden file`() throws {
    for (count, minoritySize) in [(3, 1), (5, 2), (9, 4)] {
      let first = Array(0..<minoritySize) + [count]
      let second = Array(minoritySize..<count) + [count + 1]
      try Golden.checkScene(named: "wall-\(count)", sizes: [Size(63, 19), Size(80, 13)]) {
        DiagramTests.draw(DiagramPane(Self.scene(count, [first, second]), theme: $1), $0)
      }
    }
  }

  @Test func `exactly half of the nodes isn't a majority`() {
    #expect(SideSize(nodeCount: 2, total: 4).text == "half 2 of 4")
    #expect(SideSize(nodeCount: 3, total: 4).text == "majority 3 of 4")
    #expect(SideSize(nodeCount: 0, total: 3).text == "minority 0 of 3")
  }
}
