import Engine
import Sampling
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// Free play stays quiet and legible under overlapping faults.
@Suite(.long) struct CalmScreenTests {
  private static let sizes = [Size(80, 24), Size(120, 35), Size(200, 60)]

  private func troubledRaft(_ size: Size) throws -> PlayScreen {
    var play = try PlayScreen.free("raft", size)
    for line in ["seek 1s", "crash n2", "seek 2s", "isolate n1 n3", "seek 3s", "select n1"] {
      _ = play.run(line: line)
    }
    play.status = ""
    return play
  }

  @Test(arguments: sizes) func `the bar has two rows of keys that are unfilled, and can be clicked`(
    _ size: Size
  ) throws {
    let play = try troubledRaft(size)
    let screen = play.renderScreen()
    let bar = try #require(play.layout[.actions])
    #expect(bar.height == 2 && screen.cropped(to: bar).cells.allSatisfy { $0.style.background < 0 })
    let keys = bar.cells.filter { screen[$0].style == Theme().palette.barKey }.map { screen.key(at: $0) }
    #expect(!keys.contains(nil) && Key.list("c p f h").allSatisfy { keys.contains($0) })
    for key in Key.list("C s k x m v") {
      #expect(!keys.contains(key) && play.keymap.paletteBindings.contains { $0.key == key })
    }
  }

  @Test(arguments: sizes) func `the clocks head the story, and a side has one label`(_ size: Size) throws {
    let play = try troubledRaft(size)
    let screen = play.renderScreen()
    let (clocks, picture) = (try #require(play.layout[.clocks]), try #require(play.layout[.diagram]))
    #expect(clocks.y == picture.maxY && play.layout[.timeline]?.y == (size.height >= 30 ? clocks.maxY : nil))
    let firstRow = screen.rows[(play.layout[.timeline] ?? clocks).maxY]
    #expect(firstRow.contains("no working leader"), play.report("raft"))
    let text = screen.cropped(to: picture).rows.joined()
    #expect(text.contains("cut off: 2 of 5") && !text.contains("minority: 2 of 5"), play.report("raft"))
  }

  @Test(arguments: Catalog.netsplit.names)
  func `every word on a tint or a tile is legible in both themes`(_ name: String) throws {
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    let lines = ["seek 300ms", "isolate \(play.roster.nodes[0])", "seek 600ms"]
    for line in lines { _ = play.run(line: line) }
    for variant in [Palette.Variant.dark, .light] {
      let words = play.renderScreen(Theme(variant)).cells.filter {
        $0.text.contains { $0.isLetter || $0.isNumber }
      }
      for style in Set(words.map(\.style)) where style.background >= 0 || style.attributes.contains(.reverse)
      {
        #expect(ThemeTests.contrast(of: style, in: variant) >= 4.5, "\(style) in \(name) after \(lines)")
      }
    }
  }

  @Test(arguments: ["raft", "microservices"], sizes)
  func `a frozen node shows how many messages are waiting for it`(_ name: String, _ size: Size) throws {
    var play = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    play.size = size
    for line in ["seek 1s", "freeze \(play.roster.nodes[0])", "seek 2s"] { _ = play.run(line: line) }
    let backlog = try #require(play.world.node(NodeID(0)).backlog)
    let text = play.renderScreen().rows.joined()
    #expect(backlog.wordings.contains { text.contains($0) }, play.report(name))
  }
}
