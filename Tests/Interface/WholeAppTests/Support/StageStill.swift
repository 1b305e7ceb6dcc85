import Engine
import Figures
import TUI
import Testing

@testable import App
@testable import Stage

/// One frame of a system's picture, with no traffic but the commands that led to it.
struct StageStill {
  let world: any World
  let canvas: Canvas
  let backdrop: Backdrop

  /// How to get to this frame, and what it looks like.
  let report: Comment

  init(
    _ system: String, _ lines: [String], size: Size = Size(120, 22), theme: Theme = Theme(),
    configure: (inout StageOptions) -> Void = { _ in }
  ) throws {
    var play = try PlayScreen.free(system)
    for line in lines { _ = play.run(line: line) }
    world = play.world
    var options = StageOptions()
    configure(&options)
    let diagram = options.audience.node.map(world.diagram().seen) ?? world.diagram()
    var canvas = Canvas(size)
    backdrop = StagePane(diagram, scene: Scene(world), theme: theme, options: options).backdrop(
      in: Rect(size))
    backdrop.draw(world.inFlightMessages, on: &canvas)
    self.canvas = canvas
    report =
      "netsplit play \(system) --idle, and then: \(lines.joined(separator: "; "))\n\(Golden.text(canvas))"
  }

  var map: StageMap { backdrop.board.map }

  /// Returns the first cell of each place where a word is written.
  func places(of word: String) -> [Point] {
    let scalars = Array(word.unicodeScalars)
    return Rect(canvas.size).inset(right: scalars.count - 1).cells.filter { cell in
      scalars.indices.allSatisfy { canvas[Point(cell.x + $0, cell.y)].scalar == scalars[$0] }
    }
  }

  /// Returns the places where a word is filled with a color.
  func chips(_ word: String) -> [Point] {
    places(of: word).filter { canvas[$0].style.attributes.contains(.reverse) }
  }

  /// Returns the colors that a word is filled with.
  func hues(of word: String) -> Set<Int16> { Set(chips(word).map { canvas[$0].style.foreground }) }

  /// Returns the chips that aren't on any card.
  func looseChips(_ word: String) -> [Point] {
    chips(word).filter { chip in !map.places.values.joined().contains { $0.contains(chip) } }
  }

  /// Returns a node's card.
  func card(of name: String) throws -> Rect {
    try #require(world.roster.id(named: name).flatMap { map.places[$0]?.first })
  }
}
