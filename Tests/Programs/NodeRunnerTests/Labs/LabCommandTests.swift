import Labs
import Lessons
import Sampling
import TestSupport
import Testing

/// Runs `netsplit lab` and `netsplit new node`. The tests in `Solutions` cover what each stage catches.
@Suite(.serialized) struct LabCommandTests {
  private func progress(in id: String, on bench: LearnerShell) throws -> LabProgress {
    let saved = try CourseProgress(parsing: bench.require("netsplit progress export"))
    return LabProgress(of: try #require(Lab.named(id)), in: saved)
  }

  @Test(arguments: [
    "lab brodcast", "lab -- true", "lab echo --stage 1", "lab echo --stage 3 -- true",
    "lab echo --hint -- true", "new node raft", "new node echo --language cobol",
  ])
  func `bad arguments are rejected, and nothing is written`(arguments: String) throws {
    let bench = try LearnerShell()
    let result = try bench.run("netsplit \(arguments)")
    #expect(result.status == .exited(64) && result.output == "" && result.errors != "", "\(result.errors)")
    #expect(try bench.require("ls -A") == "")
  }

  @Test func `a starter never replaces the learner's work`() throws {
    let bench = try LearnerShell()
    try bench.require("netsplit new node echo --language go && echo mine >echo.go")
    #expect(try bench.run("netsplit new node echo --language go").status == .exited(66))
    #expect(try bench.require("cat echo.go") == "mine\n")
  }

  @Test func `hints come one at a time, and can be exported, reset and imported`() throws {
    let bench = try LearnerShell()
    let stage = try #require(Lab.named("broadcast")).stages[2]
    let hints = try (0..<2).map { _ in try bench.require("netsplit lab broadcast --stage 3 --hint") }
    #expect(hints[0] != hints[1])
    try bench.require("netsplit lab echo --hint && netsplit progress export saved")
    try bench.require("netsplit progress reset --lab broadcast")
    #expect(try !progress(in: "broadcast", on: bench).isStarted)
    #expect(try progress(in: "echo", on: bench).isStarted)
    try bench.require("netsplit progress import saved")
    #expect(try progress(in: "broadcast", on: bench).hintCount(in: stage) == 2)
  }

  @Test(.long)
  func `the stages stop at the first failure, and the recap follows the last one`() throws {
    let bench = try LearnerShell()
    let failure = try bench.run("netsplit lab unique-ids -- \(LearnerShell.mistake("CountsAlone"))")
    let partial = try progress(in: "unique-ids", on: bench)
    #expect(failure.status == .exited(1) && partial.passedCount == 1, "\(failure.output)")
    #expect(!failure.output.contains(partial.lab.stages[2].title))

    let outputs = try [3, 2].map { number in
      try bench.require(
        "netsplit lab unique-ids --stage \(number) -- \(LearnerShell.python("unique_ids.py"))")
    }
    let recap = try bench.require("netsplit lab unique-ids --recap")
    #expect(outputs.map { $0.contains(recap) } == [false, true])
    #expect(try progress(in: "unique-ids", on: bench).isDone)
  }
}
