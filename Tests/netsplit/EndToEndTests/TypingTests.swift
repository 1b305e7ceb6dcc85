import Foundation
import Sampling
import TestSupport
import Testing

/// Keys and file names, the way people really type them.
@Suite(.timeLimit(.minutes(10))) struct TypingTests {
  private let home: Home
  private let pty: Pty

  init() throws {
    home = try Home()
    let script = "mkdir ~/work; cd ~/work; exec '\(Home.executable)' play heartbeat-failover --idle"
    pty = try Pty(["/bin/sh", "-c", script], environment: home.environment)
    try pty.wait(forText: "Press Space to play")
  }

  @Test func `a node's number counts when it arrives together with Esc`() throws {
    try pty.type("1" + Pty.escape + "2c", until: "crashed")
    try pty.waitUntilAtRest()
    #expect(try home.recording().matches(of: /crash (n\d)\n/).map(\.1) == ["n2"])
  }

  @Test func `a capital that means nothing here names its small letter`() throws {
    // The advice names only keys that would work, so there has to be something to undo and to heal.
    try pty.type("p1\r", until: "Heal")
    for letter in ["P", "Z", "H", "Q"] { try pty.type(letter, until: "meant \(letter.lowercased())") }
  }

  @Test(.long) func `every prompt for a file understands a tilde and quotes`() throws {
    let dialog = "X" + Pty.Arrow.down.rawValue + "\u{15}"
    let files = [
      (":save-run ~/one.netsplit", "one.netsplit"), (":save-run \"my run.netsplit\"", "work/my run.netsplit"),
      (":save-run ~ada's.netsplit", "work/~ada's.netsplit"), (":export html ~/two.html", "two.html"),
      (":export ~/'my notes.md'", "my notes.md"), (dialog + "\"~/my page.html\"", "my page.html"),
    ]
    try pty.press(":seek 20ms\r")
    for (keys, name) in files {
      try pty.press(keys + Pty.enter)
      try pty.wait(for: name) { _ in FileManager.default.fileExists(atPath: "\(home.folder)/\(name)") }
    }
  }
}
