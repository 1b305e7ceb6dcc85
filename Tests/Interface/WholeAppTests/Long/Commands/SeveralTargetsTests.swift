import Engine
import Lessons
import Sessions
import Testing

@testable import App

/// A typed fault with several targets is several moves, which are made and undone together.
@Suite struct SeveralTargetsTests {
  /// Runs some lines, and returns the moves that stand afterward.
  private func moves(after lines: String, in original: PlayScreen? = nil) throws -> String {
    var play = try original ?? PlayScreen.free("heartbeat-failover")
    for line in lines.split(separator: "; ") { _ = play.run(line: String(line), isTyped: true) }
    return play.session.branches.commands.map { play.commandText.print($0.content) }.joined(separator: "; ")
  }

  private func puzzle() throws -> PlayScreen {
    let source = """
      ---
      id: two-down
      title: Two down
      summary: Take down two nodes.
      minutes: 5
      ---
      ## break · Two down
      Take down two nodes.

      ```scenario
      system heartbeat-failover
      nodes n1 n2 n3 n4 n5
      client west near n1
      ```
      ```do
      allow: crash
      reset: mine
      moves: 2
      ```
      ```goal g1
      Take n2 and n3 down: n2.down and n3.down
      Leave n1 up: never(n1.down)
      ```
      ```solution g1
      at 0s crash n2
      at 0s crash n3
      until 1s
      ```
      """
    return PlayScreen(try .parse(source), step: "break")
  }

  @Test(arguments: [
    ("crash n1, n2 n1 wipe", "crash n1 wipe; crash n2 wipe"),
    ("crash n2; crash all", "crash n2; crash n1; crash n3"),
    ("crash n3 west; restart all", "crash n3; crash west; restart n3; restart west"),
    ("cut all>n3", "cut n1>n3; cut n2>n3"), ("clog n1-all for 3s", "clog n1-n2 for 3s; clog n1-n3 for 3s"),
    ("cut n1>n2 n2-n3", "cut n1>n2; cut n2-n3"), ("isolate n1 n2", "isolate n1 n2"),
    ("crash n2; crash n1 n2", "crash n2"),
  ])
  func `a line makes all of its moves, or none`(_ lines: String, _ expected: String) throws {
    #expect(try moves(after: lines) == expected)
  }

  @Test(arguments: [
    ("crash n3; crash n1 n2; undo", "crash n3"), ("crash n1 n2; undo; redo", "crash n1; crash n2"),
    ("crash n1 n2; undo; crash n1; crash n2; undo", "crash n1"),
    ("seek 1s; crash n3; seek 500ms; crash n1 n2; undo", "crash n3"),
  ])
  func `undo and redo take a line at a time`(_ lines: String, _ expected: String) throws {
    #expect(try moves(after: lines) == expected)
  }

  @Test(arguments: [("crash n1 n9", 10), ("crash all wpie", 11), ("restart all", 9), ("slow n1 n2", 11)])
  func `an error points into the line as it was typed`(_ line: String, _ column: Int) throws {
    let parser = CommandParser(try PlayScreen.free("heartbeat-failover"))
    let error = #expect(throws: Diagnostic.self) { try parser.parse(line) }
    #expect(error?.column == column)
  }

  @Test func `a node's view doesn't give away who is down`() throws {
    #expect(try moves(after: "crash n2; node-view n1; restart all") == "crash n2")
  }

  @Test func `a puzzle's rules apply to each move`() throws {
    var play = try puzzle()
    for lines in ["crash n4 n5 n2", "freeze n2 n3", "crash n4 n5; undo", "crash n2 n1; undo"] {
      #expect(try moves(after: lines, in: play) == "", "\(lines)")
    }
    #expect(try moves(after: "crash n1 n2", in: play) == "crash n1")
    _ = play.run(line: "crash n2 n3")
    #expect(play.lesson?.taskState == .done)
  }
}
