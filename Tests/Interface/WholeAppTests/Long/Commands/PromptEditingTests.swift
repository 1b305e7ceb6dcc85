import Sampling
import TUI
import Testing

@testable import App

/// Line editing at the command prompt.
@Suite(.long) struct PromptEditingTests {
  /// Each case has the keys to press after typing `cut n1  né `, and the line afterward with | at the cursor.
  @Test(arguments: [
    ("del", "cut n1  né |"), ("home del", "|ut n1  né "), ("left left del", "cut n1  n| "),
    ("ctrl-w", "cut n1  |"), ("ctrl-w ctrl-w", "cut |"), ("left left ctrl-w", "cut n1  |é "),
    ("home ctrl-w", "|cut n1  né "), ("ctrl-w ctrl-w ctrl-w ctrl-w del", "|"),
  ])
  func `Delete and Ctrl-W work as they do in a shell`(_ keys: String, _ expected: String) throws {
    var play = try PlayScreen.free("udp-and-tcp")
    for scalar in ":cut n1  ne\u{301} ".unicodeScalars { _ = play.update(.character(scalar)) }
    for name in keys.split(separator: " ") { _ = play.update(try #require(Key(String(name)))) }
    guard let prompt = play.dialog as? Prompt else {
      Issue.record("the prompt closed")
      return
    }
    let cursor = prompt.palette.field.cursor
    #expect("\(prompt.text.prefix(cursor))|\(prompt.text.dropFirst(cursor))" == expected)
  }
}
