import Engine
import Lessons
import Sampling
import Sessions
import TUI
import TestSupport
import Testing

@testable import App
@testable import Panels

/// The palette lists only what works, and Enter does what's highlighted.
@Suite struct PaletteTests {
  private func typing(_ text: String, in play: PlayScreen) -> PlayScreen {
    var play = play
    for scalar in text.unicodeScalars { _ = play.update(Key(typed: scalar)) }
    return play
  }

  private func palette(of play: PlayScreen) throws -> CommandPalette<Prompt.Action> {
    let prompt: Prompt? = if let prompt = play.dialog as? Prompt { prompt } else { nil }
    return try #require(prompt).palette
  }

  @Test func `it opens on the moves that the bar leaves out, and leaves the top of the screen alone`() throws
  {
    var play = try PlayScreen.free("heartbeat-failover")
    _ = play.run(line: "select n2")
    #expect(typing("?", in: play).renderScreen().rows.prefix(8) == play.renderScreen().rows.prefix(8))
    for key in Key.list("? down enter a m a") { _ = play.update(key) }
    #expect(play.world.link(from: NodeID(1), to: NodeID(0)).lossPPM > 0)
  }

  @Test func `it leads to a message to drop, even while none is in flight`() throws {
    var play = try PlayScreen.free("raft")
    try #require(!play.world.hasInFlightMessages)
    for key in Key.list("? down down enter d") { _ = play.update(key) }
    #expect(play.session.movesSoFar.map(\.content.kind) == [.drop])
  }

  @Test(arguments: ["x", "m", "c", "C"]) func `in the help, a listed key chooses its own row`(_ key: String)
    throws
  {
    let play = try PlayScreen.free("raft")
    #expect(try palette(of: typing("?" + key, in: play)).selectedRow?.key == key)
    #expect(try palette(of: typing(":x", in: play)).selectedRow?.title == ":quit")
  }

  @Test(.long) func `nothing that it lists is refused`() throws {
    let free = try PlayScreen.free("heartbeat-failover")
    let plays = [
      free, typing("v", in: free),
      try PlayScreen.reaching("break", of: .sample(.failover)),
      try PlayScreen.reaching("predict", of: .sample(.retry)) { $0.isQuestionOpen },
    ]
    for original in plays {
      for entry in PaletteContents(play: original).entries {
        var play = original
        switch entry.action {
        case .run(let command): _ = play.perform(command)
        case .submit(let line): _ = play.run(line: line)
        case .press, .type, nil: continue
        }
        #expect(play.lastOutcome?.isFailure != true, "\(entry.title): \(play.status)")
      }
    }
  }

  @Test func `a search finds a move on another node, and a click makes it`() throws {
    var play = typing("?wipe n3", in: try PlayScreen.free("heartbeat-failover"))
    let row = try #require(play.renderScreen().rows.firstIndex { $0.contains(":crash n3 wipe") })
    _ = play.update(Mouse(.press, Point(10, row)), on: nil)
    #expect(play.dialog == nil && play.world.condition(of: NodeID(2)) == .down)
  }

  @Test(
    .long, arguments: ["crash n", "crash n9", "crsh n2", "set rule maj", "replay main as other with set"])
  func `a mistyped command is pointed out, and nothing runs in its place`(_ line: String) throws {
    let play = typing(":\(line)\r", in: try PlayScreen.free("heartbeat-failover"))
    #expect(try palette(of: play).error != nil && play.session.branches.commands.isEmpty)
  }

  @Test func `a term that starts with a command's name is looked up`() throws {
    let play = typing("?clock skew", in: try PlayScreen.free("heartbeat-failover"))
    let row = try #require(try palette(of: play).rows.first)
    #expect(row.title == "clock skew" && row.action == nil)
  }

  @Test func `an exact name comes before whatever only mentions it`() throws {
    let play = try PlayScreen.free("raft")
    #expect(try palette(of: typing("?quorum", in: play)).rows.first?.title == "quorum")
    for line in [":q", ":wq", ":exit"] {
      var typed = typing(line, in: play)
      #expect(typed.update(.enter) == [.quit], "\(line)")
    }
  }

  @Test(arguments: ["k", "p2", "E"])
  func `it opens over a submenu, which Esc brings back`(_ opening: String) throws {
    let menu = typing(opening, in: try PlayScreen.free("heartbeat-failover"))
    try #require(menu.dialog != nil)
    #expect(typing(":help\rcab\u{1B}", in: menu).renderScreen().rows == menu.renderScreen().rows)
    let play = typing("?crash n3\r", in: menu)
    #expect(
      play.dialog == nil && play.session.movesSoFar.map(\.content) == [.fault(.crash(NodeID(2), .plain))])
  }

  @Test func `Up recalls the last command`() throws {
    var play = typing(":seek +1s\r:", in: try PlayScreen.free("heartbeat-failover"))
    for key in [Key.up, .enter] { _ = play.update(key) }
    #expect(play.session.now == .zero + .seconds(2))
  }
}
