import Engine
import TUI
import Testing

@testable import App

/// The partition's checklist and the menu of values do what they look as if they do.
@Suite struct PickingTests {
  private func play(_ keys: String) throws -> PlayScreen {
    var play = try PlayScreen.free("raft")
    for key in keys.unicodeScalars { _ = play.update(key == "\n" ? .enter : .character(key), on: play.size) }
    return play
  }

  private func cutOff(after keys: String) throws -> [String] {
    let world = try play(keys).world
    return world.partitionSides.dropLast().joined().map(world.roster.name)
  }

  @Test func `a node that the last key selected starts out checked`() throws {
    #expect(try cutOff(after: "2p\n") == ["n2"])
    #expect(try cutOff(after: "2p3\n") == ["n2", "n3"])
    #expect(try cutOff(after: "2p 3\n") == ["n3"])
  }

  @Test func `an older selection doesn't`() throws {
    #expect(try cutOff(after: "p\n") == [])
    #expect(try cutOff(after: "2Lp\n") == [])
    #expect(try cutOff(after: "2ppp3\n") == ["n3"])
  }

  @Test(arguments: ["teapot", "q", "two words", "say \"hi\"?", "a:b#c", "crème"])
  func `a write takes a value of the learner's own`(_ value: String) throws {
    let play = try play("wy\(value)\n")
    #expect(play.dialog == nil && play.world.history.map(\.input) == [.text(value)])
  }

  @Test func `an empty value isn't sent, and Esc goes back to the menu`() throws {
    var play = try play("wy  \n")
    #expect(
      play.world.operationCount == 0 && play.renderScreen().rows.contains { $0.contains("value first") })
    _ = play.update(.escape, on: play.size)
    #expect(play.showsKey("a", "Write pen"))
  }
}
