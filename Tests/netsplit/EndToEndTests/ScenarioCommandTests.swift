import Sampling
import TestSupport
import Testing

/// `netsplit run` with a scenario file.
@Suite struct ScenarioCommandTests {
  @Test func `the help's example passes, and fails with what was found once it's changed`() throws {
    let program = try Program()
    let help = try program.run("help", "scenarios").outputLines
    let lines = help.drop { !$0.hasPrefix("  title") }.prefix { !$0.hasPrefix("  netsplit check") }
    let example = lines.joined(separator: "\n")
    let passing = try program.run("run", program.write("exercise", example), "--table", "nodes")
    #expect(
      passing.exitCode == 0 && passing.output.contains("[2,2,2]"), "\(passing.output)\(passing.errors)")
    let path = try program.write("changed.scenario", example.replacing("link A>C 3s", with: "cut A>C"))
    let failing = try program.run("run", path, "--json")
    #expect(failing.exitCode == 1 && failing.output.contains("C.lamport is 5"), "\(failing.output)")
  }

  @Test func `a file, its overrides and a script are three ways to the same run`() throws {
    let program = try Program()
    let moves = "500ms crash n1\nuntil 1s"
    let options = ["--seed", "1", "--set", "workload=on"]
    let runs = try [
      [program.write("whole.scenario", "system raft\nset workload on\n\(moves)")],
      [program.write("quiet.scenario", "system raft\nseed 9\n\(moves)")] + options,
      ["raft", "--script", program.write("moves.script", moves)] + options,
    ].map { try program.run(["run", "--no-story"] + $0) }
    #expect(runs.allSatisfy { $0.exitCode == 0 && !$0.output.contains("operations: none") })
    #expect(Set(runs.map(\.outputLines.last)).count == 1)
  }

  @Test func `an option can't silently drop a move, or overwrite the file`() throws {
    let program = try Program()
    let path = try program.write("five.scenario", "system raft\n1s crash n5")
    #expect(try program.run("run", path, "--set", "servers=3").exitCode == 64)
    #expect(try program.run("run", path, "--trace", path, "--force").exitCode != 0)
  }

  @Test func `the leader is looked up after the options, in a file or a script`() throws {
    let program = try Program()
    let moves = "700ms crash leader\nuntil 800ms"
    let runs = try [
      [program.write("own.scenario", "system raft\nseed 4\n\(moves)")],
      [program.write("other.scenario", "system raft\n\(moves)"), "--seed", "4"],
      ["raft", "--script", program.write("moves.script", moves), "--seed", "4"],
    ].map { try program.run(["run", "--no-story"] + $0) }
    #expect(runs.allSatisfy { $0.exitCode == 0 })
    #expect(Set(runs.map(\.outputLines.last)).count == 1)
  }

  @Test func `a caption that never appears fails, unless the run was changed`() throws {
    let program = try Program()
    let path = try program.write("never.scenario", "system raft\ncaption not n1.up -> pause \"A\"\nuntil 9ms")
    for command in ["run", "check", "prove"] {
      let result = try program.run(command, path)
      #expect(result.exitCode != 0 && (result.output + result.errors).contains("never appears"))
    }
    #expect(try program.run("run", path, "--seed", "2").exitCode == 0)
  }

  @Test func `a failed query points to its table`() throws {
    let program = try Program()
    let path = try program.write(
      "up.scenario", "system lamport-clocks\nexpect any(nodes where not up)\nuntil 1s")
    let output = try program.run("run", path, "--table", "nodes").output
    #expect(output.contains("--table nodes --until 1s") && output.contains(" yes "), "\(output)")
  }

  @Test func `inspect leads with a system's own tables, and lists each kind once`() throws {
    let result = try Program().run("inspect", "lamport-clocks")
    #expect(result.outputLines.first { $0.hasPrefix("Table ") }?.hasPrefix("Table named") == true)
    #expect(!result.output.contains("tell tell"))
  }

  @Test func `chaos refuses conflicting settings`() throws {
    #expect(try Program().run("chaos", "quorum-kv", "--set", "w=5", "--seeds", "0").exitCode == 64)
  }

  @Test(
    .long,
    arguments: [
      ("A>B kind appendEntries", false), ("B>A kind appendReply", false), ("A>B kind preVote", true),
    ])
  func `a new leader ends an outage only if it can replicate`(cut: String, recovers: Bool) throws {
    let program = try Program()
    let text = """
      system raft
      nodes A B
      set timeout 1m
      at 10ms fire A election
      at 200ms crash A
      at 200ms cut \(cut)
      at 300ms restart A
      at 310ms fire A election
      expect A.role == leader
      until 600ms
      """
    let result = try program.run("run", program.write("cut.scenario", text))
    #expect(result.exitCode == 0 && result.output.contains("A is the leader") == recovers, "\(result.output)")
  }
}
