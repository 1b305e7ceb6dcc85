import Engine
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Views

extension Play {
  /// Free play of a system with everybody who is on its card.
  static func free(_ system: String, seed: UInt64 = 1, _ size: Size = Size(80, 24)) throws -> Play {
    free(try Catalog.netsplit.entry(named: system), seed: seed, size)
  }
  static func free(_ system: SystemEntry, seed: UInt64 = 1, _ size: Size = Size(80, 24)) -> Play {
    let card = system.schema.description
    let scenario = Scenario(
      system: system, seed: seed, roster: Roster(nodes: card.nodes, clients: card.clients))
    var play = Play(Session(scenario))
    play.size = size
    return play
  }
  /// The whole screen.
  func drawn(_ theme: Theme = Theme()) -> Canvas {
    var canvas = Canvas(size)
    draw(on: &canvas, theme: theme)
    return canvas
  }
}
