import TestSupport
import Testing

/// Input that's past a limit is refused with the number, before any long work.
@Suite struct LimitsTests {
  @Test func `a run that could never end is refused, but a long and quiet one isn't`() throws {
    let program = try Program()
    let endless = try program.run("run", "raft", "--until", "900d")
    #expect(endless.exitCode == 64 && endless.errors.contains("50,000,000 events"), "\(endless.errors)")
    let script = try program.write("down.script", (1...5).map { "1s crash n\($0)\n" }.joined())
    #expect(try program.run("run", "raft", "--script", script, "--until", "900d", "--no-story").exitCode == 0)
  }

  @Test func `check refuses a huge line without parsing it`() throws {
    let program = try Program()
    let file = try program.write(
      "huge.scenario", "system raft\n\(String(repeating: "x", count: 15_000_000))\n")
    // A limit on CPU time holds on a busy machine too.
    let result = try ProcessRun(["/bin/sh", "-c", "ulimit -t 2 && exec '\(Home.executable)' check '\(file)'"])
    #expect(result.exitCode == 65 && result.errors.contains("the limit is 65536"), "\(result.errors)")
  }

  @Test(arguments: [["run"], ["run", "raft", "--script"], ["assignment", "--id", "ada"], ["host"]])
  func `an overlong line is refused, even in a comment`(_ command: [String]) throws {
    let program = try Program()
    let file = try program.write("long.txt", "\n# \(String(repeating: "x", count: 70_000))\n")
    let result = try program.run(command + [file])
    #expect(
      result.exitCode == 65 && result.errors.contains(":2:1: the line has 70002 bytes; the limit is 65536"))
  }
}
