import Engine
import Lessons
import Systems
import Testing

@testable import App

/// A setting either takes effect or is refused. It's never silently clamped.
@Suite struct SettingConflictTests {
  @Test(arguments: [
    ("quorum-kv", "n", 7, 10), ("quorum-kv", "n", 2, 1), ("quorum-kv", "w", 3, 4), ("quorum-kv", "r", 3, 4),
    ("web-tiers", "web", 8, 9), ("web-tiers", "slow_web", 4, 9), ("scatter-gather", "servers", 19, 21),
    ("scatter-gather", "servers", 2, 1), ("lamport-clocks", "senders", 2, 10), ("shop", "cells", 2, 8),
    ("dynamo", "w", 3, 4), ("dynamo", "n", 2, 1),
  ])
  func `a value that the system can't honor is refused`(
    system: String, name: String, valid: Int, invalid: Int
  ) throws {
    var play = try PlayScreen.free(system)
    for value in [valid, invalid] { _ = play.run(line: "set \(name) \(value)") }
    #expect(play.world.global(name) == .int(valid))
    let moves = play.controller.legalMoves
    let setting = try #require(play.world.parameters.first { $0.name == name })
    #expect(moves.moves(on: setting).allSatisfy { moves.refusal(of: $0.command) == nil })
  }

  @Test(arguments: ["quorum-kv", "scatter-gather", "shop"])
  func `a control marks exactly the values that would be refused`(system: String) throws {
    let play = try PlayScreen.free(system)
    let moves = play.controller.legalMoves
    for setting in play.world.parameters {
      let refused = moves.values(of: setting).filter {
        moves.refusal(of: .set(parameter: setting.name, to: $0)) != nil
      }
      #expect(moves.conflictingValues(of: setting) == refused, "\(setting.name)")
    }
  }

  @Test func `a slider's mark goes away with its conflict`() throws {
    var play = try PlayScreen.free("quorum-kv")
    func isMarked() -> Bool { play.renderScreen().rows.contains { $0.contains("(W)") && $0.contains("×") } }
    _ = play.update(.character("a"))
    #expect(isMarked())
    _ = play.run(line: "set n 4")
    #expect(!isMarked())
  }

  @Test func `a recorded conflict still plays, and doesn't block other changes`() throws {
    var play = try PlayScreen.free("quorum-kv")
    try play.controller.session.submit(.set(parameter: "r", to: .int(4)))
    #expect(play.world.settingConflicts(assuming: [:]).count == 1)
    for line in ["set w 3", "set r 3"] { _ = play.run(line: line) }
    #expect(play.world.global("w") == .int(3) && play.world.settingConflicts(assuming: [:]).isEmpty)
  }

  @Test func `no system starts with a conflict`() throws {
    for name in Catalog.netsplit.all.map(\.schema.description.name) {
      #expect(try PlayScreen.free(name).world.settingConflicts(assuming: [:]) == [], "\(name)")
    }
  }
}
