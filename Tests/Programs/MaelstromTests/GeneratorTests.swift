import Engine
import Maelstrom
import Sampling
import Testing

@Suite struct GeneratorTests {
  static let workloads = Workload.allCases.filter { $0 != .election }
  static let seeds: Range<UInt64> = 0..<Sample.count(5, full: 200)

  @Test(.long, arguments: workloads) func `a correct server passes`(_ workload: Workload) {
    for seed in Self.seeds {
      let run = GeneratedRun(workload, seed: seed).run
      let verdict = run.verdict
      #expect(verdict.outcome == .valid, "seed \(seed): \(verdict)")
      #expect(Set(run.history.map(\.kind)) == Set(workload.usages.map(\.kind)))
    }
  }

  @Test(.long, arguments: workloads.filter { $0 != .echo })
  func `nodes that never talk to each other fail`(_ workload: Workload) {
    for seed in Self.seeds {
      let run = GeneratedRun(workload, seed: seed, isReplicated: false).run
      let verdict = run.verdict
      #expect(verdict.outcome == .invalid, "seed \(seed)")
      for failure in verdict.failures { failure.expectToDescribeItsOperations(in: run) }
    }
  }

  @Test(.long, arguments: workloads) func `a seed determines the run and its verdict`(_ workload: Workload) {
    let runs = [1, 1, 2].map { GeneratedRun(workload, seed: $0, isReplicated: false).run }
    #expect(runs[0].history == runs[1].history && runs[0].verdict == runs[1].verdict)
    #expect(runs[0].history != runs[2].history)
  }

  @Test(arguments: workloads)
  func `requests survive a recording, even with extreme options`(_ workload: Workload) throws {
    var options = WorkloadOptions()
    options.keyCount = 1_000
    options.maxTransactionLength = 1_000
    options.maxWritesPerKey = 0
    let text = CommandText(roster: ScriptedRun.roster)
    for operation in GeneratedRun(workload, seed: 1, options: options).run.history {
      let command = Command.call(operation.client, operation.words)
      #expect(try text.parse(text.print(command)) == command)
      #expect(workload.request(from: operation.words) != nil)
    }
  }

  @Test func `lin-kv reaches a verdict even if most writes time out`() {
    var run = ScriptedRun(.linKV)
    var server = ModelServer(.linKV)
    var generator = RequestGenerator(.linKV, clientCount: 3, seed: 1)
    for number in 0..<600 {
      let client = number % 3
      let words = generator.next(for: client)
      // The first client's requests all arrive, the second's replies are lost, and the third is cut off.
      let reply = client == 2 ? nil : Workload.linKV.request(from: words).flatMap { server.serve($0) }
      run.finish(run.invoke(words, at: client), with: client == 0 ? reply : nil)
      generator.observe(run.history[number], by: client)
    }
    #expect(run.verdict.outcome == .valid)
  }

  @Test func `some compare-and-sets succeed and some fail`() {
    let attempts = GeneratedRun(.linKV, seed: 1).run.history.filter { $0.kind == "cas" }
    #expect(attempts.count { $0.status == .ok } >= 5 && attempts.count { $0.status == .refused } >= 5)
  }

  @Test(arguments: [0, 1, 100]) func `a final read is retried, but not forever`(_ failureCount: Int) {
    var generator = RequestGenerator(.gSet, clientCount: 1, seed: 1)
    var run = ScriptedRun(.gSet)
    while let words = generator.nextFinal(for: 0) {
      let number = run.invoke(words, at: 0)
      run.finish(number, with: number < failureCount ? nil : ["type": "read_ok", "value": []])
      generator.observe(run.history[number], by: 0)
    }
    #expect(run.history.count == min(failureCount + 1, 3))
  }

  @Test(arguments: [0, Int.max]) func `a node can't keep the final polls going`(_ firstOffset: Int) throws {
    var generator = RequestGenerator(.kafka, clientCount: 1, seed: 1)
    var run = try ScriptedRun(.kafka, #"n0 send a 1 -> {"offset": \#(Int.max)}"#)
    generator.observe(run.history[0], by: 0)
    while run.history.count < 100, let words = generator.nextFinal(for: 0) {
      let number = run.invoke(words, at: 0)
      run.finish(number, with: ["type": "poll_ok", "msgs": ["a": [[.int(max(firstOffset, number)), 1]]]])
      generator.observe(run.history[number], by: 0)
    }
    #expect((2..<10).contains(run.history.count))
  }
}

extension WorkloadVerdict.Failure {
  /// Checks that the explanation names the request, client and node of each operation that it's based on.
  func expectToDescribeItsOperations(in run: ScriptedRun) {
    let evidence = operations.map { run.history[$0] }
    #expect(evidence.contains { $0.returned == time }, "\(explanation)")
    for operation in evidence {
      let names = [operation.client, operation.node].map(ScriptedRun.roster.name)
      for part in names + [operation.words.map(\.text).joined(separator: " ")] {
        #expect(explanation.contains(part), "\(explanation)")
      }
    }
  }
}
