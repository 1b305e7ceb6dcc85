import Engine
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Panels
@testable import Stage

/// The stage shows which way a message is going, and which marks are messages at all.
@Suite struct MessageDirectionTests {
  /// Returns the stage's backdrop, and the cells that the learner sees.
  private func stage(of play: PlayScreen) throws -> (board: Board, picture: Canvas) {
    let cache = DiagramCache()
    var canvas = Canvas(play.size)
    PlayView(play, theme: Theme(), cache: cache).draw(on: &canvas)
    let backdrop = try #require(cache.stage)
    return (backdrop.board, canvas.cropped(to: backdrop.rect))
  }

  @Test(arguments: [Size(80, 24), Size(120, 35), Size(200, 60)])
  func `a message that goes against its wire's arrowhead has its own`(_ size: Size) throws {
    var play = try PlayScreen.free("raft", size)
    _ = play.run(line: "seek 1s")
    var checkedCount = 0
    for _ in 0..<60 {
      _ = play.run(line: "step")
      let (board, picture) = try stage(of: play)
      for message in play.world.inFlightMessages {
        let route = try #require(board.map.route(of: message.name))
        let hasDot = route.contains { board.isOpen($0) && "•●".unicodeScalars.contains(picture[$0].scalar) }
        guard hasDot, board.content(at: route[0]) == .arrowhead else { continue }
        checkedCount += 1
        let pointsOnward = zip(route, route.dropFirst()).contains { from, to in
          Heading(from: from, to: to).map { Theme().glyph($0.glyph) } == picture[to].scalar
        }
        #expect(
          pointsOnward, "\(message.name) at \(play.world.now):\n\(picture.rows.joined(separator: "\n"))")
      }
    }
    #expect(checkedCount > 0)
  }

  @Test(arguments: [Size(80, 24), Size(120, 35)])
  func `nothing seems to point at a crashed broker, or hides a bend in a wire`(_ size: Size) throws {
    var play = try PlayScreen.free("kafka", size)
    for line in ["seek 300ms", "select n1", "crash n1", "seek 1500ms"] { _ = play.run(line: line) }
    let heads = Heading.allCases.map { Theme().glyph($0.glyph) }
    for _ in 0..<20 {
      _ = play.run(line: "seek +5ms")
      let (board, picture) = try stage(of: play)
      let text = picture.rows.joined(separator: "\n")
      let hidesBend = board.bounds.cells.contains {
        "╭╮╰╯├┤┬┴".unicodeScalars.contains(board.canvas[$0].scalar) && heads.contains(picture[$0].scalar)
      }
      #expect(text.contains("crashed") && !text.contains(#/[·►]1.n1/#) && !hidesBend, "\(text)")
    }
  }

  @Test(arguments: ["queue-server", "web-tiers"])
  func `a rate is shown by arrows that point downstream, and not by dots`(_ system: String) throws {
    var play = try PlayScreen.free(system, Size(120, 35))
    _ = play.run(line: "seek 2s")
    var board = try stage(of: play).board
    var markCount = 0
    for stream in board.map.streams {
      let before = board.canvas
      stream.draw(at: play.world.now, on: &board)
      for (from, to) in zip(stream.cells, stream.cells.dropFirst())
      where board.canvas[to].scalar != before[to].scalar {
        markCount += 1
        #expect(board.canvas[to].scalar == Heading(from: from, to: to)?.thinArrow, "\(to)")
      }
    }
    #expect(markCount > 0)
  }
}
