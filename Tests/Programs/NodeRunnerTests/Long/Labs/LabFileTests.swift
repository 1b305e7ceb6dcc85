import Foundation
import Sampling
import TestSupport
import Testing

/// Runs a teacher's own lab: reading its file, grading with `--json`, and working with `--watch`.
@Suite(.long, .serialized) struct LabFileTests {
  private struct Report: Decodable {
    struct Stage: Decodable {
      let firstSeed: Int
      let test: Test
    }

    struct Test: Decodable {
      let verdict: String
      let seedCount: Int
    }

    let stages: [Stage]
  }

  private static let lab = """
    ---
    id: mine
    title: Mine
    workload: unique-ids
    ---
    ## brief · Brief
    Make IDs.
    ## two · Two nodes
    Together.
    ```test
    --node-count 2 --time-limit 1 --nemesis none --seeds 0...1
    ```
    ## one · One node
    Alone.
    ```test
    --node-count 1 --time-limit 1 --nemesis none --seeds 0
    ```
    ## recap · Recap
    The end.

    """

  private func shell(with lab: String = Self.lab) throws -> LearnerShell {
    let shell = try LearnerShell()
    try lab.write(to: shell.folder.appending(path: "lab.md"), atomically: false, encoding: .utf8)
    return shell
  }

  @Test(arguments: [
    ("id: mine", "id: echo", 2), ("unique-ids", "unique", 4), ("--node-count 1", "--nodecount 1", 15),
    ("0...1", "1...0", 10), ("--node-count 2", "--bin /bin/true", 10),
  ])
  func `a mistake is reported at its line`(original: String, typo: String, line: Int) throws {
    let result = try shell(with: Self.lab.replacing(original, with: typo)).run("netsplit lab lab.md")
    #expect(result.status == .exited(65) && result.errors.hasPrefix("lab.md:\(line):"), "\(result.errors)")
  }

  @Test func `grading runs every stage on private seeds, and saves nothing`() throws {
    let shell = try shell()
    let result = try shell.run(
      "netsplit lab lab.md --json --seeds 70 -- \(LearnerShell.mistake("CountsAlone"))")
    let stages = try JSONDecoder().decode(Report.self, from: Data(result.output.utf8)).stages
    #expect(result.status == .exited(1) && stages.map(\.test.verdict) == ["failed", "passed"])
    #expect(stages.map(\.firstSeed) == [70, 70] && stages.map(\.test.seedCount) == [2, 1])
    #expect(try shell.require("ls -A") == "lab.md\n")
  }

  @Test
  func `grading waits only once for a program that hangs as it starts`() throws {
    let shell = try shell(with: Self.lab.replacing("0...1", with: "0"))
    let result = try shell.run(
      "netsplit lab lab.md --json --no-isolation -- sh -c 'echo >>$HOME/starts; while :; do :; done'")
    let stages = try JSONDecoder().decode(Report.self, from: Data(result.output.utf8)).stages
    #expect(result.status == .exited(1) && stages.map(\.test.verdict) == ["failed"])
    #expect(try shell.require("cat starts") == "\n")
  }

  @Test func `watching rebuilds after a save, and ends when the last stage passes`() throws {
    let shell = try shell()
    try shell.require(
      """
      echo 'exit 1' >source.sh
      netsplit lab lab.md --watch --build 'cp source.sh node' -- sh node >output &
      until grep -q Ctrl-C output || ! kill -0 $!; do sleep 0.1; done
      echo "exec \(LearnerShell.python("unique_ids.py"))" >source.sh
      wait $!
      """)
    #expect(try shell.require("netsplit lab lab.md").contains("2 of 2"))
  }

  @Test func `an edit to one of the course's labs can be checked`() throws {
    let shell = try shell(with: Self.lab.replacing("id: mine", with: "id: echo"))
    try shell.require("mv lab.md echo.lab.md && netsplit check echo.lab.md")
  }
}
