import Foundation
import Lessons
import Sampling
import TUI
import TestSupport
import Testing

/// Follows each page of the manual from top to bottom, in an empty folder.
///
/// - A fence that follows "as `NAME`:" is saved under that name.
/// - Each command in an `sh` fence has to succeed, open a screen, or prompt for a line.
/// - Each `$` command in a `console` fence has to print the lines below it, where `...` skips some.
/// - A `bash` fence isn't run here, because it needs root, a server or minutes of work.
@Suite(.long) struct ManualExampleTests {
  /// The lesson reference shows fragments of lessons, which have tests of their own.
  @Test(arguments: Manual.names.filter { $0 != "lesson" })
  func `a page's examples run, and print what it says`(_ name: String) throws {
    let path = URL(filePath: Home.executable).deletingLastPathComponent().path + ":/usr/bin:/bin"
    let home = try Home(["NETSPLIT_LESSONS": Program.lessonsFolder, "PATH": path])
    // Some pages start from the reader's last recording.
    try check(["$ printf 'play 1s\\ncrash leader\\nplay 1s\\n' | netsplit play raft --plain"], in: home)
    var fileName: String?
    for block in try #require(Manual.named(name)).blocks {
      guard case .code(let lines, let language) = block else {
        fileName = Self.fileName(introducedBy: block)
        continue
      }
      if let fileName {
        _ = try home.write(fileName, lines.joined(separator: "\n") + "\n")
      } else if language == "sh" {
        for command in Self.joiningContinuations(lines) { try start(command, in: home) }
      } else if language == "console" {
        try check(Self.joiningContinuations(lines), in: home)
      } else if language == "bash" {
        let excuse = #/sudo|swift |parallel|netsplit host|--run-labs|--course|#SBATCH|~/\.bashrc/#
        #expect(lines.contains { $0.contains(excuse) }, "This could be an sh fence: \(lines)")
      }
      fileName = nil
    }
  }

  @Test(arguments: [
    (["a", "b"], true), (["a", "...", "d"], true), (["a", "c"], false), (["b", "...", "a"], false),
  ])
  func `a transcript matches only whole lines, in order`(_ lines: [String], _ isMatch: Bool) {
    #expect(Self.output("a\nb \nc\nd", shows: lines) == isMatch)
    #expect(!Self.output("aa\nb\nc\nd", shows: lines))
  }

  private static func fileName(introducedBy block: Manual.Block) -> String? {
    guard case .paragraph(let text) = block else { return nil }
    return text.firstMatch(of: #/ as `([\w.-]+)`:$/#).map { String($0.1) }
  }

  private static func joiningContinuations(_ lines: [String]) -> [String] {
    lines.joined(separator: "\n").replacing("\\\n", with: " ").replacing(" |\n", with: " | ")
      .components(separatedBy: "\n")
  }

  private static func output(_ text: String, shows lines: [String]) -> Bool {
    var rest = "\n\(text)\n".replacing(#/ +\n/#, with: "\n")[...]
    for excerpt in lines.split(separator: "...") {
      guard let range = rest.firstRange(of: "\n\(excerpt.joined(separator: "\n"))\n") else { return false }
      rest = rest[rest.index(before: range.upperBound)...]
    }
    return true
  }

  private func start(_ command: String, in home: Home) throws {
    let script = "cd && \(command)\necho \"[status $?]\"; read line"
    let shell = try Pty(["/bin/sh", "-c", script], environment: home.environment, size: Size(80, 24))
    try shell.wait(for: command, seconds: 600) {
      $0.isOnAlternateScreen || $0.text.contains(#/(?m)^>$|\[status \d+\]/#)
    }
    #expect(!shell.screen.text.contains(#/\[status [1-9]/#), "\(command)\n\(shell.screenshot)")
    shell.hangUp()
  }

  private func check(_ transcript: [String], in home: Home) throws {
    var lines = transcript[...]
    while let line = lines.popFirst() {
      try #require(line.hasPrefix("$ "))
      let expected = Array(lines.prefix { !$0.hasPrefix("$ ") })
      lines = lines.dropFirst(expected.count)
      let result = try ProcessRun(
        ["/bin/sh", "-c", "cd && \(line.dropFirst(2))"], environment: home.environment, seconds: 600)
      // An example may well find a violation, which is status 1.
      #expect([0, 1].contains(result.exitCode), "\(line)\n\(result.errors)")
      #expect(Self.output(result.output, shows: expected), "\(line)\n\(result.output)")
    }
  }
}
