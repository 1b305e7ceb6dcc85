import Engine
import Sessions
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The cluster diagram, drawn from hand-built scenes.
@Suite struct DiagramTests {
  static let size = Size(63, 19)

  static func draw(_ pane: StagePane, _ size: Size = size) -> Canvas {
    var canvas = Canvas(size)
    pane.draw(on: &canvas, in: Rect(size))
    return canvas
  }

  static func text(_ pane: StagePane, _ size: Size = size) -> String { Golden.text(draw(pane, size)) }

  /// Five nodes in two regions that are partitioned from each other.
  static var regions: Scene {
    let names = ["n1", "n2", "n3", "n4", "n5"]
    let roster = Roster(
      nodes: names, clients: [Client(name: "c1", near: "n1"), Client(name: "c2", near: "n4")],
      groups: [
        Group(kind: .region, name: "eu-west", members: ["n1", "n2"]),
        Group(kind: .region, name: "us-east", members: ["n3", "n4", "n5"]),
      ])
    var nodes = names.enumerated().map { index, name in
      let isLeader = index == 0 || index == 3
      return Scenes.node(
        index, name, badge: isLeader ? "LEAD" : "FOLL", tone: isLeader ? .strong : .plain, now: 7310,
        ["term": .int(index < 2 ? 4 : 5), "x": .int(index < 2 ? 1 : 9)])
    }
    nodes += [
      Scenes.node(5, "c1", now: 7310, client: true), Scenes.node(6, "c2", now: 7310, client: true),
    ]
    var scene = Scene(epochField: "term", roster: roster, now: Scenes.at(7310), nodes: nodes)
    scene.sides = [[0, 1, 5].map(NodeID.init), [2, 3, 4, 6].map(NodeID.init)]
    scene.inFlightMessages = [
      Scenes.message(0, 2, "Append", "index=8", progress: 0.9, blocked: true),
      Scenes.message(3, 4, "Append", "index=8", progress: 0.5),
    ]
    return scene
  }

  /// A link cut in one direction, a slow link, a frozen node, a slow node and a node with a skewed clock.
  static var faults: Scene {
    var scene = Scenes.election
    scene.losses[0].reason = .dropped
    scene.links[Direction(NodeID(4), NodeID(3))] = Scenes.link(cut: true)
    scene.links[Direction(NodeID(4), NodeID(0))] = Scenes.link(200, changed: true)
    scene.links[Direction(NodeID(0), NodeID(4))] = Scenes.link(200, changed: true)
    scene.nodes[2] = Scenes.node(
      2, "n3", badge: "FOLL", condition: .frozen, since: 3000, now: 4182, ["term": .int(3)])
    scene.nodes[3] = Scenes.node(3, "n4", badge: "FOLL", now: 4182, slowness: 10, ["term": .int(2)])
    scene.nodes[4] = Scenes.node(4, "n5", badge: "FOLL", now: 4182, clockError: 400, ["term": .int(2)])
    return scene
  }

  /// Every kind of link fault, each on a separate link, and a corrupted message.
  static var links: Scene {
    var scene = Scenes.election
    func direction(_ from: Int, _ to: Int) -> Direction { Direction(NodeID(from), NodeID(to)) }
    scene.nodes[0] = Scenes.node(0, "n1", badge: "LEAD", tone: .strong, now: 4182, ["term": .int(2)])
    scene.losses = []
    scene.links[direction(0, 1)] = Scenes.link(cut: true)
    for (from, to) in [(1, 2), (2, 1)] { scene.links[direction(from, to)] = Scenes.link(kinds: ["Vote"]) }
    scene.links[direction(2, 3)] = Scenes.link(clogged: 6300)
    for (from, to) in [(3, 4), (4, 3)] {
      scene.links[direction(from, to)] = Scenes.link(200, changed: true, loss: 5)
    }
    scene.links[direction(4, 0)] = Scenes.link(changed: true, delay: .exponential(mean: 80_000))
    scene.inFlightMessages = [
      Scenes.message(2, 3, "Append", number: 1, progress: 0, clogged: true),
      Scenes.message(2, 3, "Append", number: 2, progress: 0, clogged: true),
      Scenes.message(0, 2, "Append", number: 3, progress: 0.4, corrupt: true),
      Scenes.message(4, 1, "Vote", number: 1, progress: 0.6),
    ]
    return scene
  }

  @Test(arguments: GlyphLevel.allCases)
  func `link faults and their directions are readable without color`(_ glyphs: GlyphLevel) throws {
    for size in [Size(100, 30), Size(80, 20)] {
      let pane = StagePane(Self.links, theme: Theme(.mono, glyphs: glyphs))
      let text = Self.text(pane, size)
      let arrow = glyphs == .ascii ? ">" : "→"
      for label in ["n1\(arrow)n2 cut", "no Vote", "200 ms 5% lost", "corrupted"] {
        #expect(text.contains(label), "\(size): \(label)")
      }
      #expect(text.unicodeScalars.contains(Glyph.clog.scalar(for: glyphs)) && text.contains("clog"))
    }
  }

  @Test func `links, faults, a node's view, the partition editor and regions match their golden files`()
    throws
  {
    let painting = [NodeID(0): 0, NodeID(1): 0, NodeID(2): 1, NodeID(4): 1]
    func check(_ name: String, _ make: (Theme) -> StagePane) throws {
      try Golden.checkScene(named: "diagram-\(name)", sizes: [Self.size]) { Self.draw(make($1), $0) }
    }
    try check("links") { StagePane(Self.links, theme: $0) }
    try check("faults") {
      StagePane(Self.faults, theme: $0, selection: .link(Direction(NodeID(1), NodeID(2))))
    }
    try check("fog") { StagePane(Scenes.failover, theme: $0, audience: .node(NodeID(1))) }
    try check("painting") {
      StagePane(Scenes.election, theme: $0, selection: .node(NodeID(3)), partitionSides: painting)
    }
    try check("regions") { StagePane(Self.regions, theme: $0) }
  }

  @Test func `a message's position is proportional to its progress`() {
    var rows: [Int] = []
    for progress in [0.1, 0.5, 0.9] {
      var scene = Scenes.lane
      scene.inFlightMessages = [Scenes.message(0, 1, "data", progress: progress)]
      // At this size, the sender is above the receiver.
      rows.append(Self.draw(StagePane(scene, theme: Theme())).rows.firstIndex { $0.contains("●") } ?? -1)
    }
    #expect(rows[0] < rows[1] && rows[1] < rows[2])
    #expect(abs(rows[2] - 2 * rows[1] + rows[0]) <= 1)
    #expect(abs(rows[1] - Self.size.height / 2) <= 1)
  }

  @Test func `overlapping messages are drawn as a count`() {
    var scene = Scenes.lane
    scene.inFlightMessages = (1...3).map { Scenes.message(0, 1, "data", number: $0, progress: 0.5) }
    #expect(Self.text(StagePane(scene, theme: Theme())).contains("3 × data"))
  }

  @Test func `the terminal cursor is placed on the selection`() throws {
    let nodeCanvas = Self.draw(StagePane(Scenes.election, theme: Theme(.mono), selection: .node(NodeID(1))))
    let nodeCursor = try #require(nodeCanvas.cursor)
    #expect(
      nodeCanvas[nodeCursor].scalar == "►" && nodeCanvas[nodeCursor].style.attributes.contains(.reverse))
    let name = MessageName(from: NodeID(0), to: NodeID(1), kind: "data", number: 5)
    let messageCanvas = Self.draw(StagePane(Scenes.lane, theme: Theme(.mono), selection: .message(name)))
    let messageCursor = try #require(messageCanvas.cursor)
    #expect(messageCanvas[messageCursor].style.attributes.contains(.reverse))
    let direction = Direction(NodeID(4), NodeID(3))
    let linkText = Self.text(
      StagePane(Scenes.election, theme: Theme(), selection: .link(direction)), Size(100, 30))
    #expect(linkText.contains("n5→n4"))
  }

  @Test func `a node's view shows nothing that the node can't know`() {
    var scene = Scenes.failover
    scene.sides = []
    scene.links = [:]
    let text = Self.text(StagePane(scene, theme: Theme(), audience: .node(NodeID(1))))
    for secret in ["cart=book", "heartbeat", "╳", "×", "backup"] {
      #expect(!text.contains(secret))
    }
    #expect(text.contains("cart=lamp") && text.contains("no news"))
  }

  @Test func `lost messages, link faults and node faults have text labels`() {
    let text = Self.text(StagePane(Self.faults, theme: Theme()), Size(100, 30))
    for label in ["lost", "n5→n4 cut", "200 ms", "frozen", "slowed", "clock 400 ms fast"] {
      #expect(text.contains(label), "\(label)")
    }
  }

  @Test(arguments: [
    (CrashKind.wipe, "disk wiped"), (.unsynced, "write lost"), (.torn, "torn crash"),
  ])
  func `a crashed node shows what the crash did to its disk`(_ crash: CrashKind, _ label: String) {
    var scene = Scenes.election
    scene.nodes[0] = Scenes.node(
      0, "n1", badge: "LEAD", condition: .down, since: 3000, now: 4182, crash: crash, ["term": .int(3)])
    #expect(Self.text(StagePane(scene, theme: Theme())).contains(label))
  }

  @Test func `body text is unstyled in every theme, and the mono theme marks errors without color`() {
    for column in Palette.Variant.allCases { #expect(Palette(column).style(.text) == .plain) }
    #expect(Palette(.mono).style(.bad) != Palette(.mono).style(.text))
    for role in Role.allCases { #expect(Palette(.mono).style(role).foreground == -1) }
  }
}
