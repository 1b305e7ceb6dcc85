import Engine
import Lessons
import Sampling
import TUI
import Testing

@testable import App

/// Cutting a link, slowing it and making it lossy, with nothing but the Links menu.
@Suite struct LinksMenuTests {
  private static let key = Key(letter: MoveKey.links.rawValue)

  private func menu(of play: PlayScreen) -> MoveMenu? {
    if let menu = play.dialog as? MoveMenu { menu } else { nil }
  }

  private func moves(in play: PlayScreen) -> [Move] {
    var play = play
    _ = play.update(Self.key)
    return menu(of: play)?.moves ?? []
  }

  /// Walks through the menus to a move, and checks that each choice on the way is on the screen.
  private func make(_ move: Move, in play: inout PlayScreen) throws {
    _ = play.update(Self.key)
    for _ in 0...move.submenus.count {
      guard let choices = menu(of: play)?.choices else { break }
      let index = try #require(choices.firstIndex { $0.moves.contains(move) })
      for _ in 0..<index { _ = play.update(.right) }
      #expect(play.renderScreen().rows.joined().contains(choices[index].label), play.report(move.label))
      _ = play.update(.enter)
    }
    #expect(play.session.branches.commands.last?.content == move.command)
  }

  @Test func `every move for a link can be seen and made, even in a narrow window`() throws {
    let play = try PlayScreen.free("raft", Size(44, 20))
    let moves = moves(in: play).filter { $0.submenus.first == "n3" }
    try #require(Set(moves.map(\.command.kind)) == [.cut, .link])
    for move in moves {
      var chosen = play
      try make(move, in: &chosen)
    }
  }

  @Test func `each menu asks its question`() throws {
    var play = try PlayScreen.free("raft")
    let steps: [(Key, String)] = [
      (Self.key, "Which link?"), (.enter, "What should happen"), (.enter, "In both directions"),
    ]
    for (key, question) in steps {
      _ = play.update(key)
      #expect(play.status.hasPrefix(question))
    }
  }

  @Test func `Esc goes back one menu at a time`() throws {
    var play = try PlayScreen.free("raft")
    for key in [Self.key, .right, .enter, .escape] { _ = play.update(key) }
    #expect(menu(of: play)?.cursor == 1)
    _ = play.update(.escape)
    #expect(play.dialog == nil && play.session.branches.commands.isEmpty)
  }

  @Test(
    .long,
    arguments: ["clock-sync", "raft", "dynamo", "paxos", "truetime", "web-tiers"],
    [(LinkChange(delay: .constant(500_000)), "500"), (LinkChange(lossPPM: 500_000), "50%")])
  func `one direction is degraded visibly, and put back`(system: String, fault: (LinkChange, String)) throws {
    var play = try PlayScreen.free(system)
    let from = play.selectableNodes[0]
    let to = play.selectableNodes[1]
    func move(_ change: LinkChange) -> Move? {
      moves(in: play).first { $0.command == .fault(.link(.one(from: from, to: to), change)) }
    }
    play.selection = .node(from)
    let usual = play.world.link(from: from, to: to)
    let degrade = try #require(move(fault.0))
    try make(degrade, in: &play)
    #expect(play.world.link(from: from, to: to).isChanged && !play.world.link(from: to, to: from).isChanged)
    let picture = play.renderScreen().cropped(to: try #require(play.layout[.diagram])).rows.joined()
    #expect(picture.contains(fault.1) && play.status.contains(fault.1), play.report(system))

    var healed = play
    _ = healed.update(Key(letter: MoveKey.heal.rawValue))
    let restore = try #require(move(LinkChange(delay: usual.delay, lossPPM: usual.lossPPM)))
    try make(restore, in: &play)
    #expect(healed.world.hasDefaultLinks && play.world.hasDefaultLinks)
  }
}
