import Engine
import Sampling
import Sessions
import Systems
import Testing

@testable import ModelChecking

/// Checks what the lesson on testing says about `chaos` and `model-check`, which `prove` can't run.
@Suite(.long)
struct TestingLessonTests {
  private let text: String

  init() throws {
    text = try TextFile(reading: root + "/lessons/11-running-in-production/76-testing.lesson.md").text
  }

  @Test func `a thousand random runs miss the forgotten promise, but not the forgotten vote`() throws {
    func failingSeed(persisting choice: String) throws -> UInt64? {
      let setting = Command.set(parameter: "persists", to: .text(choice))
      let chaos = Chaos(try Catalog.netsplit.entry(named: "paxos"), settings: [setting])
      return try (0..<1_000).first { try chaos.failure(of: $0) != nil }
    }
    #expect(try failingSeed(persisting: "accepted") == nil, "netsplit chaos paxos --set persists=accepted")
    #expect(try failingSeed(persisting: "nothing") != nil, "netsplit chaos paxos --set persists=nothing")
  }

  @Test func `the lesson plays the search's counterexample`() throws {
    let problem = try problem("paxos", ["set persists accepted"], crashes: 1)
    let steps = try #require(solve(problem).counterexample).steps
    #expect(text.contains("\(steps.count) steps"))
    var rest = text[...]
    for command in steps.joined() {
      let line = CommandText(roster: problem.roster).print(command)
      rest = rest[try #require(rest.firstRange(of: line), "\(line)").upperBound...]
    }
  }

  @Test(arguments: [4, 8, 12, 16]) func `the lesson's state counts are real`(_ steps: Int) throws {
    let (counterexample, stateCount) = solve(
      try problem("paxos", steps: steps, crashes: 1), mayBeTooShort: true)
    #expect(counterexample == nil)
    #expect(text.contains(" \(groupedText(stateCount)) "), "netsplit model-check paxos --steps \(steps)")
  }
}
