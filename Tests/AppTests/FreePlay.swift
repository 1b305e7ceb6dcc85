import Engine
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import Views

extension Play {
  /// Starts free play of a system with its default nodes and clients.
  static func free(_ system: String, seed: UInt64 = 1, _ size: Size = Size(80, 24)) throws -> Play {
    free(try Catalog.netsplit.entry(named: system), seed: seed, size)
  }

  static func free(_ system: SystemEntry, seed: UInt64 = 1, _ size: Size = Size(80, 24)) -> Play {
    let description = system.schema.description
    let scenario = Scenario(
      system: system, seed: seed, roster: Roster(nodes: description.nodes, clients: description.clients))
    var play = Play(Session(scenario))
    play.size = size
    return play
  }

  /// Draws the whole screen.
  func drawn(_ theme: Theme = Theme()) -> Canvas {
    var canvas = Canvas(size)
    draw(on: &canvas, theme: theme)
    return canvas
  }
}
