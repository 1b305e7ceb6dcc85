import Engine
import Figures
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The diagram that draws one row for each replica.
@Suite struct ReplicaRowsTests {
  private static let systems = [
    "kafka", "primary-backup", "quorum-kv", "replicated-register", "version-vectors", "crdt",
  ]

  private static func play(_ system: String, seed: UInt64 = 21, _ lines: [String]) throws -> PlayScreen {
    var play = try PlayScreen.free(system, seed: seed)
    for line in lines { _ = play.run(line: line) }
    return play
  }

  private static func figure(of play: PlayScreen, picture: PictureChoice? = nil) throws -> ReplicaRows {
    try #require(
      play.world.declaredDiagram(picture: picture)?.figures.compactMap { $0 as? ReplicaRows }.first)
  }

  private static func backdrop(of play: PlayScreen, _ size: Size, picture: PictureChoice? = nil) throws
    -> Backdrop
  {
    let diagram = try #require(play.world.declaredDiagram(picture: picture))
    return StagePane(diagram, scene: Scene(play.world), theme: Theme()).backdrop(in: Rect(size))
  }

  private static func cutOffNames(on board: Board) -> [String] {
    board.map.places.filter { $0.value[0].overlaps(anyOf: board.map.zones.map(\.area)) }.keys
      .map(board.scene.roster.name).sorted()
  }

  /// The write from west reaches only n1 and n2, and the write from east reaches the other three servers.
  private static func partitionedRaft() throws -> PlayScreen {
    try play(
      "raft",
      [
        "seek 1s", "partition n1 n2 west | n3 n4 n5 east", "seek 1100ms", "op west write cart book",
        "seek 1600ms", "op east write cart lamp", "seek 2s",
      ])
  }

  @Test(.long, arguments: systems)
  func `every node has a place and nothing collides, even with faults`(_ system: String) throws {
    var play = try PlayScreen.free(system)
    let roster = play.world.roster
    let names = roster.nodes
    let requests = play.world.schema.description.examples.map { "op \(roster.clients[0].name) \($0)" }
    let others = roster.names.dropFirst().joined(separator: " ")
    let phases = [
      [], requests, ["partition \(names[0]) | \(others)"] + requests, names.map { "crash \($0)" },
    ]
    for lines in phases {
      for line in lines + ["seek +2s"] { _ = play.run(line: line) }
      for size in [Size(39, 14), Size(80, 11), Size(80, 13), Size(80, 20), Size(85, 30), Size(200, 55)] {
        let map = try Self.backdrop(of: play, size).board.map
        #expect(map.defects.isEmpty, "\(size) after \(lines)")
        #expect(Set(map.places.keys) == Set(roster.ids), "\(size) after \(lines)")
      }
      for width in [0, 3, 9, 20, 60, 75] {
        for height in [0, 1, 2, 5, 8] { _ = try Self.backdrop(of: play, Size(width, height)) }
      }
    }
  }

  @Test func `entries on the minority side are unsettled, and have their write's color`() throws {
    let table = try Self.figure(of: Self.partitionedRaft()).tables[0]
    #expect(table.boundary?.position == 4)
    #expect(table.rows.map { $0[1]?.isSettled } == [false, false, true, true, true])
    let book = Chip.value("book", hue: 0, standing: .pending)
    #expect(table.rows.map { $0[1]?.caption.chip } == [book, book, nil, nil, nil])
  }

  @Test func `committed entries stay settled when every server crashes`() throws {
    var play = try Self.partitionedRaft()
    let before = try Self.figure(of: play).tables[0]
    for node in play.roster.nodes { _ = play.run(line: "crash \(node)") }
    let after = try Self.figure(of: play).tables[0]
    #expect(after.boundary == before.boundary && after.rows.map(\.cells) == before.rows.map(\.cells))
  }

  @Test(.long, arguments: [Size(80, 13), Size(60, 12), Size(44, 14)])
  func `the rows that are cut off are marked, and terms stay visible`(_ size: Size) throws {
    let play = try Self.partitionedRaft()
    let board = try Self.backdrop(of: play, size, picture: PictureChoice("logs")).board
    let rows = try (0..<5).map { try #require(board.map.places[NodeID($0)]?.first).y }
    #expect(Self.cutOffNames(on: board) == ["n1", "n2", "west"])
    #expect(rows.map { board.canvas.rows[$0].contains("T2") } == [false, false, true, true, true])
  }

  @Test(arguments: [Size(80, 13), Size(120, 24)])
  func `a client that's cut off from its replica is marked as on the other side`(_ size: Size) throws {
    let play = try Self.play("raft", ["seek 1s", "partition n1 n2 east | n3 n4 n5 west"])
    let board = try Self.backdrop(of: play, size, picture: PictureChoice("logs")).board
    #expect(Self.cutOffNames(on: board) == ["east", "n1", "n2"])
  }

  @Test func `the commit line stays to the left of entries that conflict with the committed ones`() throws {
    let board = try Self.backdrop(of: Self.partitionedRaft(), Size(80, 16), picture: PictureChoice("logs"))
      .board
    let columns = try [0, 4].map { index in
      let y = try #require(board.map.places[NodeID(index)]?.first).y
      return try #require((0..<80).first { board.canvas[Point($0, y)].scalar == "┃" })
    }
    #expect(columns[0] < columns[1])
  }

  @Test func `a node's view shows only its own log and its own commit index`() throws {
    let figure = try Self.figure(of: Self.partitionedRaft())
    let table = figure.seen(by: NodeID(0)).tables[0]
    #expect(table.rows[0].cells.map { $0?.caption.text } == ["·", "(book)", "(book)"])
    #expect(table.rows.dropFirst().allSatisfy { $0.cells.isEmpty })
    #expect(table.boundary?.position == 2 && table.rows.allSatisfy { $0.remark == nil })
  }

  @Test func `a long log shows its end`() throws {
    let writes = (1...40).flatMap { ["op user add v\($0)", "seek +100ms"] }
    let text = try Self.backdrop(of: Self.play("primary-backup", writes), Size(80, 20)).board.canvas.rows
      .joined()
    #expect(text.contains("v40") && !text.contains("v20"))
  }

  @Test func `a read whose quorum misses the write's is marked as stale, but not in its client's view`()
    throws
  {
    let play = try Self.play(
      "quorum-kv",
      [
        "set r 1", "partition n1 n2 far west east | n3 mid", "op west write price 90", "seek +200ms",
        "op mid read price", "seek +200ms",
      ])
    let figure = try Self.figure(of: play)
    #expect(figure.tables[0].quorums.map(\.members) == [[NodeID(0), NodeID(1)], [NodeID(2)]])
    #expect(figure.clients.map { $0.verdict != nil } == [false, true, false])
    #expect(figure.seen(by: figure.clients[1].card.node).clients.allSatisfy { $0.verdict == nil })
  }

  @Test func `a quorum's name says how many replicas it has`() throws {
    let write = ["crash n2", "op west write price 90", "seek +200ms"]
    // One write is a replica short, and the other completed before W went up.
    for lines in [["set w 3"] + write, write + ["set w 3"]] {
      let quorum = try Self.figure(of: Self.play("quorum-kv", lines)).tables[0].quorums[0]
      #expect(quorum.members.count == 2 && quorum.title.text.contains("2"), "after \(lines)")
    }
  }

  @Test func `overlapping quorums are brackets, on opposite sides of their members`() throws {
    let play = try Self.play(
      "quorum-kv", ["cut n1-n3", "op west write price 90", "seek +200ms", "op mid read price", "seek +200ms"])
    let board = try Self.backdrop(of: play, Size(120, 24)).board
    let first = try #require(board.map.places[NodeID(0)]?.first)
    let last = try #require(board.map.places[NodeID(2)]?.first)
    let (above, below) = (board.canvas.rows[first.y - 1], board.canvas.rows[last.maxY])
    #expect(above.contains(/╭─+ write quorum[^╭╰]*╮/) && !above.contains("read"), "\(above)")
    #expect(below.contains(/╰.* read quorum[^╭╰]*╯/) && !below.contains("write"), "\(below)")
    #expect(board.canvas[Point(first.x - 1, first.y + 1)].scalar == " ")
  }

  @Test(.long) func `rival entries that are committed at one index count once`() throws {
    var play = try Self.partitionedRaft()
    for line in ["set check off", "heal", "seek +1s"] { _ = play.run(line: line) }
    let headline = try #require(play.world.declaredDiagram(picture: nil)?.headlines.last)
    let length = try Self.figure(of: play).tables[0].length
    #expect(!play.world.violations.isEmpty && headline.value == .count(length))
  }

  @Test func `a page on which the learner judges doesn't say which copy is stale`() throws {
    let play = try Self.play(
      "replicated-register",
      ["set mode local", "partition n1 n2 west mid | n3 east", "op west write x 1", "seek +1s"])
    #expect(try Self.figure(of: play).tables[0].rows[2].remark != nil)
    #expect(
      try Self.figure(of: play, picture: PictureChoice("overview", options: ["values-only"])).tables[0].rows
        .allSatisfy { $0.remark == nil })
  }

  @Test func `a remark about one of several keys always names the key or its value`() throws {
    let play = try Self.play(
      "replicated-register",
      [
        "set mode local", "op west write phone safe", "seek +1s", "partition n3 east | n1 n2 west mid",
        "op east write cart book", "seek +1s",
      ])
    let remark = try #require(Self.figure(of: play).tables[0].rows[0].remark)
    #expect(remark.wordings.allSatisfy { $0.contains("cart") || $0.contains("book") })
  }

  @Test func `a replica isn't said to lack a value that it holds in another version`() throws {
    let play = try Self.play(
      "version-vectors",
      [
        "op ben write plan cake", "seek +1s", "partition A ann | B C ben", "op ben write plan cake",
        "seek +1s",
      ])
    let remark = try #require(Self.figure(of: play).tables[0].rows[0].remark)
    #expect(!remark.wordings.contains { $0.hasSuffix("lacks cake") || $0.hasSuffix("have cake") })
  }

  @Test func `concurrent writes fork from the version that both had seen`() throws {
    let play = try Self.play(
      "version-vectors",
      [
        "op ann write plan tea", "seek +1s", "partition A ann | B C ben", "op ann merge plan soup",
        "op ben merge plan cake", "seek +1s",
      ])
    let tree = try Self.figure(of: play).tables[0].versionTree.map(\.text)
    #expect(tree == ["[tea] [1 0 0]", "├► [soup] [2 0 0]", "╰► [cake] [1 1 0]"])
    let screen = try Self.backdrop(of: play, Size(80, 13)).board.canvas.rows.joined()
    func bare(_ text: String) -> String { text.filter { !"[] ".contains($0) } }
    #expect(tree.allSatisfy { bare(screen).contains(bare($0)) }, "\(screen)")
  }

  @Test func `a counter's bar has a gap for each like that the replica hasn't merged`() throws {
    let play = try Self.play(
      "crdt",
      [
        "op ann like", "seek +2s", "partition n1 ann | n2 n3 ben eve", "op ann like", "op ann like",
        "seek +2s",
      ])
    let screen = try Self.backdrop(of: play, Size(80, 13)).board.canvas.rows.joined()
    #expect(screen.contains("■■■") && screen.contains("■□□"))
  }

  @Test func `a frozen consumer's cursor stays behind the high watermark`() throws {
    let play = try Self.play(
      "kafka",
      [
        "set timeout 20s", "freeze consumer1", "op producer send ana 20", "op producer send ana 30",
        "seek 2s",
      ])
    let table = try Self.figure(of: play).tables[0]
    #expect(table.boundary?.position == 2 && table.cursor?.position == 0 && table.cursor?.lag != nil)
  }

  @Test(arguments: ["quorum-kv", "replicated-register", "forum", "bank-broadcast", "primary-backup", "kafka"])
  func `cutting off a replica moves nothing, and breaks no healthy link`(_ system: String) throws {
    var play = try Self.play(system, ["seek 500ms"])
    let sizes = [Size(80, 11), Size(80, 14), Size(120, 26)]
    let places = try sizes.map { try Self.backdrop(of: play, $0).board.map.places }
    let name = play.roster.nodes[1]
    _ = play.run(
      line: "partition \(name) | \(play.roster.nodes.filter { $0 != name }.joined(separator: " "))")
    for (size, places) in zip(sizes, places) {
      let board = try Self.backdrop(of: play, size).board
      #expect(board.map.places == places, "at \(size)")
      #expect(Self.cutOffNames(on: board).filter(play.roster.nodes.contains) == [name], "at \(size)")
      for link in board.map.drawnLinks where board.scene.links[link] == nil {
        let contents = (board.map.route(link) ?? []).map(board.content)
        #expect(!contents.contains(.cut) && !contents.contains(.wall), "\(link) at \(size)")
      }
    }
  }

  @Test(arguments: [
    ("partition n1 | n2 n3 far", false), ("crash n2", false), ("cut n2>n1", false),
    ("partition n3 | n1 n2 far", true),
  ])
  func `a quorum is outlined only while it's intact`(_ fault: String, _ isIntact: Bool) throws {
    let play = try Self.play("quorum-kv", ["crash n3", "op west write price 90", "seek +200ms", fault])
    let screen = try Self.backdrop(of: play, Size(80, 14)).board.canvas.rows.joined()
    #expect(screen.contains("write quorum W=2") == isIntact)
  }

  @Test(arguments: ["replicated-register", "kafka"], [Size(80, 14), Size(80, 19), Size(120, 26)])
  func `hiding the captions moves nothing`(_ system: String, _ size: Size) throws {
    let play = try Self.play(system, [])
    let bare = try #require(play.world.declaredDiagram()).removingCaptions { _, _ in true }
    let stage = StagePane(bare, scene: Scene(play.world), theme: Theme()).backdrop(in: Rect(size))
    #expect(try stage.board.map.places == Self.backdrop(of: play, size).board.map.places)
  }

  @Test func `no arrow leads to or from a crashed replica`() throws {
    let board = try Self.backdrop(of: Self.play("crdt", ["crash n2"]), Size(80, 14)).board
    let counts = try [(0, 1), (1, 2), (0, 2)].map { from, to in
      let route = try #require(board.map.route(Direction(NodeID(from), NodeID(to))))
      return route.count { board.content(at: $0) == .arrowhead }
    }
    #expect(counts == [0, 0, 2])
  }

  @Test func `a producer keeps its wire to a deposed leader on its own side`() throws {
    let play = try Self.play("kafka", ["isolate n1", "seek 3s"])
    let map = try Self.backdrop(of: play, Size(80, 14)).board.map
    let link = Direction(try #require(play.roster.id(named: "producer")), NodeID(0))
    #expect(map.isDrawn(link) && map.cutCells.isDisjoint(with: map.route(link) ?? []))
  }

  @Test func `the ISR names only the brokers that the headline counts`() throws {
    let play = try Self.play("kafka", ["seek 500ms", "crash n2", "crash n3"])
    let subtitle = try #require(Self.figure(of: play).tables[0].subtitle)
    #expect(play.world.declaredDiagram(picture: nil)?.headlines.last?.value == .part(1, of: 3))
    #expect(subtitle.wordings.allSatisfy { $0.contains("n1") && !$0.contains("n2") && !$0.contains("n3") })
  }

  @Test(arguments: [Size(80, 16), Size(120, 30)])
  func `the commit line stops at the end of a log that's wiped or behind`(_ size: Size) throws {
    let lines = ["seek 1s", "crash n4", "op west write cart book", "seek 1500ms", "crash n5 wipe"]
    let board = try Self.backdrop(of: Self.play("raft", lines), size, picture: PictureChoice("logs")).board
    let columns = try [4, 3, 2].map { index in
      let place = try #require(board.map.places[NodeID(index)]?.first)
      return try #require((0..<size.width).last { board.canvas[Point($0, place.y)].scalar == "┃" })
    }
    #expect(columns[0] < columns[1] && columns[1] < columns[2])
    #expect(board.map.defects.isEmpty)
  }

  @Test(arguments: 13...15) func `a partition's words leave the quorums' outlines whole`(_ height: Int) throws
  {
    let play = try Self.play(
      "replicated-register",
      ["set mode majority", "partition n3 east | rest", "op west write x 1", "op east read x", "seek +500ms"])
    let board = try Self.backdrop(of: play, Size(80, height)).board
    let picture = Golden.text(board.canvas)
    let cards = try [1, 2].map { try #require(board.map.places[NodeID($0)]?.first) }
    let corners = [cards[0].maxX, cards[1].x - 1].map { board.canvas[Point($0, cards[0].y - 1)].scalar }
    #expect(corners == ["╮", "╭"], "\(picture)")
    #expect(picture.contains("cut off"), "\(picture)")
  }

  @Test(arguments: 12...14) func `interleaved sides each keep their link`(_ height: Int) throws {
    let play = try Self.play("quorum-kv", ["partition n1 n3 | n2 far"])
    let board = try Self.backdrop(of: play, Size(80, height)).board
    for index in 0..<2 {
      #expect(board.map.isDrawn(Direction(NodeID(index), NodeID(index + 2))), "\(Golden.text(board.canvas))")
    }
  }
}
