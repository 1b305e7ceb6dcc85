import Foundation
import Sampling
import TUI
import TestSupport
import Testing

/// Types the commands that the guides and the help show, in order, in an empty folder.
@Suite(.long) struct DocumentedCommandTests {
  @Test(
    arguments: [
      "README.md", "lessons/README.md", "lessons/on-call/README.md", "lessons/interviews/README.md",
    ])
  func `every command in a guide works`(_ guide: String) throws {
    let text = try String(contentsOf: projectRoot.appending(path: guide), encoding: .utf8)
    let commands = text.matches(
      of: #/(?m)^netsplit (?!is )([^#\n]+)|`netsplit (help \w+|on-call|interview|lab)`/#)
    let lessonsInTables = text.matches(of: #/\| `netsplit (learn [a-z0-9-]+)` \|/#).map(\.1)
    try run(commands.compactMap { $0.1 ?? $0.2 } + lessonsInTables)
  }

  @Test func `every example in the overview works`() throws {
    try run(Program().run("--help").output.matches(of: #/(?m)^  netsplit (.+?)  /#).map(\.1))
  }

  /// Expects each command to succeed, to open a screen, or to prompt for a line.
  private func run(_ commands: [Substring]) throws {
    #expect(commands.count >= 3)
    let home = try Home(["NETSPLIT_LESSONS": Program.lessonsFolder])
    for arguments in commands {
      let script = "cd && '\(Home.executable)' \(arguments); echo \"[status $?]\"; read line"
      let shell = try Pty(["/bin/sh", "-c", script], environment: home.environment, size: Size(80, 24))
      try shell.wait(for: "netsplit \(arguments)", seconds: 600) {
        $0.isOnAlternateScreen || $0.text.contains(#/(?m)^>$|\[status \d+\]/#)
      }
      #expect(!shell.screen.text.contains(#/\[status [1-9]/#), "netsplit \(arguments)\n\(shell.screenshot)")
      shell.hangUp()
    }
  }
}
