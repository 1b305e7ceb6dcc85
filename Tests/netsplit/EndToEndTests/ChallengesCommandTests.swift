import Foundation
import Lessons
import TestSupport
import Testing

/// `netsplit challenges`, which lists the challenges or opens one.
@Suite struct ChallengesCommandTests {
  @Test func `the list has each challenge's system, par and best score`() throws {
    let program = try Program()
    let folder = program.folder + "/own"
    try SampleChallenge.install(in: folder)
    let progress = CourseProgress().applying([.win(.init(challenge: "two-down", moveCount: 4))])
    let exported = try program.write("exported", progress.text)
    #expect(try program.run("progress", "import", exported).exitCode == 0)
    let run = try program.run("challenges", "heartbeat-failover", "--lessons", folder)
    #expect(run.output == "two-down  heartbeat-failover  par 2  best 4  Two down\n", "\(run.errors)")
    #expect(try !program.run("challenges", "raft", "--lessons", folder).output.contains("two-down"))
  }

  @Test func `an id opens the challenge, and a misspelled one gets a suggestion`() throws {
    let program = try Program()
    let folder = program.folder + "/own"
    try SampleChallenge.install(in: folder)
    let run = try program.run("challenges", "two-down", "--plain", "--lessons", folder)
    #expect(run.exitCode == 0 && run.output.contains("Have two nodes down"), "\(run.errors)")
    let misspelled = try program.run("challenges", "two-dwon", "--lessons", folder)
    #expect(misspelled.exitCode == 64 && misspelled.errors.contains("\"two-down\""))
  }
}
