import Engine
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Clusters with too many nodes to draw a card for each.
@Suite struct LargeClusterTests {
  private func play(_ members: Int, _ size: Size, _ lines: String...) throws -> PlayScreen {
    var play = try PlayScreen.free("swim", size)
    _ = play.run(line: "set members \(members)")
    for line in lines { _ = play.run(line: line) }
    return play
  }

  private func diagramText(_ play: PlayScreen, _ theme: Theme = Theme()) throws -> String {
    let rect = try #require(play.layout[.diagram])
    return play.renderScreen(theme).rows[rect.y..<rect.maxY].joined(separator: "\n")
  }

  @Test func `in a small cluster, each digit selects a node`() throws {
    var play = try PlayScreen.free("heartbeat-failover")
    for digit in ["1", "2"] as [Unicode.Scalar] { _ = play.update(.character(digit)) }
    #expect(play.selection == .node(NodeID(1)))
  }

  @Test func `the arrows reach every node, and up and down change rows`() throws {
    var play = try play(64, Size(80, 24))
    let map = try #require(play.renderWithStageMap().map)
    var visitedNodes: Set = [NodeID(0)]
    for _ in 0..<64 {
      for arrow in [ArrowKey.left, .right, .up, .down] {
        visitedNodes.formUnion(visitedNodes.compactMap { map.neighbor(of: $0, toward: arrow) })
      }
    }
    #expect(visitedNodes.count == 64)
    let places = try #require(play.renderWithStageMap().map).places
    _ = play.run(line: "select n1")
    _ = play.update(.down)
    let nodeBelow = try #require(play.selection?.node)
    #expect(try #require(places[nodeBelow]?.first).y > (try #require(places[NodeID(0)]?.first)).y)
    _ = play.update(.up)
    #expect(play.selection == .node(NodeID(0)))
  }

  @Test func `the partition editor has letters for the nodes after the ninth`() throws {
    var play = try play(24, Size(80, 24))
    for key in ["p", "2", "a", "3"] as [Unicode.Scalar] { _ = play.update(.character(key)) }
    _ = play.update(.enter)
    #expect(play.world.partitionSides.map(\.count) == [3, 21], "\(play.status)")
    #expect(play.world.partitionSides.first == [1, 2, 11].map(NodeID.init))
  }

  @Test func `every node state has its own symbol, explained in the legend`() throws {
    let play = try play(
      24, Size(80, 24), "seek 1s", "crash n5", "freeze n9", "seek 3500ms", "select n7")
    for glyphs in [GlyphLevel.braille, .ascii] {
      let text = try diagramText(play, Theme(.mono, glyphs: glyphs))
      #expect(text.contains(glyphs == .ascii ? "xn5" : "×n5") && text.contains("*n9"), "\(text)")
      #expect(text.contains("suspects"), "\(text)")
    }
  }

  @Test func `in a node's view, the symbols show what it believes about its peers`() throws {
    let play = try play(24, Size(80, 24), "seek 1s", "crash n5", "seek 12s", "node-view n7")
    let text = try diagramText(play)
    #expect(text.contains("dead") && !text.contains("×"), "\(text)")
  }

  @Test func `a partition of a large cluster is visible on a small screen`() throws {
    let half = (1...12).map { "n\($0)" }.joined(separator: " ")
    for line in ["partition \(half) | rest", "partition n1 n3 n5 n7 n20 | rest"] {
      let text = try diagramText(try play(24, Size(80, 24), "seek 1s", line, "seek 1200ms"))
      #expect(text.contains("cut off") || text.contains("◊"), "\(text)")
    }
  }

  @Test func `changing the node count starts a new run, and z restores the previous one`() throws {
    var play = try play(64, Size(80, 24), "seek 2s", "select n60")
    _ = play.run(line: "set members 12")
    #expect(play.world.roster.nodes.count == 12 && play.session.now == .zero)
    #expect(play.selection == .node(NodeID(0)), "n60 no longer exists")
    _ = play.update(.character("z"))
    #expect(play.world.roster.nodes.count == 64 && play.session.now == Instant.zero + .seconds(2))
  }
}
