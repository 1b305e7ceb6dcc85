import Engine
import Lessons
import Sessions
import Testing

@testable import App

/// Tries every sequence of messages in the puzzles about logical clocks. `pq` is a message from p to q.
@Suite(.long)
struct ClockPuzzleTests {
  private func game(_ id: String, goal: String) throws -> HeadlessGame {
    let lesson = try AppFlowTests.Home().app().library.lesson(id)
    let puzzles = lesson.steps.flatMap { step in
      Page.pages(of: step).filter { $0.goal?.id == goal }.compactMap { Puzzle($0, in: step, of: lesson) }
    }
    return HeadlessGame(try #require(puzzles.first))
  }

  /// Returns every way to win with at most `limit` messages.
  private func wins(_ game: HeadlessGame, limit: Int, after sent: [String] = []) throws -> [String] {
    guard sent.count < limit, game.verdict == nil else {
      var game = game
      for _ in 0..<10 where game.verdict == nil { game.run() }
      return game.verdict == .won ? [sent.joined(separator: " ")] : []
    }
    return try ["pq", "pr", "qp", "qr", "rp", "rq"].flatMap { message in
      var game = game
      try game.make(game.session.commandText.parse("op \(message.prefix(1)) tell \(message.suffix(1))"))
      return try wins(game, limit: limit, after: sent + [message])
    }
  }

  @Test(
    arguments: [
      ("lamport-clocks", "lead", 1, ["qr"]), ("lamport-clocks", "overtake", 2, ["pq qp", "rq qp"]),
      ("vector-clocks", "retrace", 2, ["qp pr"]), ("last-word", "last", 1, []),
      ("everybody-knows", "everyone", 3, []),
    ])
  func `only the right messages win`(id: String, goal: String, limit: Int, expected: [String]) throws {
    #expect(try wins(game(id, goal: goal), limit: limit) == expected, "netsplit learn \(id)")
  }

  @Test func `the last word can be gathered or relayed, but not scattered`() throws {
    let ways = try wins(game("last-word", goal: "last"), limit: 2)
    #expect(ways.contains("pr qr") && ways.contains("rq qp") && !ways.contains("pq pr"), "\(ways)")
  }
}
