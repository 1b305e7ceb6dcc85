import Engine
import Maelstrom
import Testing

@Suite struct CheckerTests {
  @Test(arguments: Example.all) func `a history gets the verdict that it deserves`(_ example: Example) throws
  {
    let run = try ScriptedRun(example.workload, example.script)
    let verdict = run.verdict
    switch example.expectation {
    case .valid: #expect(verdict.outcome == .valid, "\(verdict)")
    case .unknown: #expect(verdict.outcome == .unknown, "\(verdict)")
    case .fails(let kind):
      #expect(verdict.outcome == .invalid && verdict.unknownReason == nil)
      #expect(verdict.failures.first?.kind == kind)
      for failure in verdict.failures { failure.expectToDescribeItsOperations(in: run) }
    }
  }

  @Test(arguments: GeneratorTests.workloads)
  func `a run in which nothing succeeds is never valid`(_ workload: Workload) {
    var run = ScriptedRun(workload)
    #expect(run.verdict.outcome == .unknown)
    var generator = RequestGenerator(workload, clientCount: 1, seed: 1)
    for _ in 0..<20 { run.finish(run.invoke(generator.next(for: 0), at: 0), with: nil) }
    #expect(run.verdict.failures.map(\.kind) == ["nothing-succeeded"])
  }

  @Test(arguments: [
    (Workload.linKV, "n0 write 0 1 -> ok", "n0 read 0 -> {\"value\": 1}"),
    (.uniqueIDs, "n0 generate -> {\"id\": 1}", "n0 generate -> {\"id\": 2}"),
  ])
  func `a run that couldn't have been wrong isn't valid`(workload: Workload, first: String, second: String)
    throws
  {
    #expect(try ScriptedRun(workload, first).verdict.outcome == .unknown)
    #expect(try ScriptedRun(workload, first + "\n" + second).verdict.outcome == .valid)
  }

  @Test(arguments: [
    (Workload.gCounter, "add 5", #"{"value": 2}"#, true), (.gCounter, "add 5", #"{"value": 10}"#, false),
    (.pnCounter, "add -5", #"{"value": 0}"#, true),
    (.broadcast, "broadcast 5", #"{"messages": []}"#, true),
    (.broadcast, "broadcast 5", #"{"messages": [5, 6]}"#, false),
  ])
  func `a stale read is blamed only for what it could cause`(
    workload: Workload, update: String, reply: String, isBlamed: Bool
  ) throws {
    let run = try ScriptedRun(workload, "n0 \(update) -> ok\nfinal\nn0 read -> \(reply)")
    var service = try #require(Service(named: "seq-kv"))
    var random = Random(seed: 1, stream: "test")
    _ = service.handle(["type": "write", "key": 1, "value": 5], from: "n0", random: &random)
    let time = run.history[1].invoked
    let stale = try #require(
      StaleRead(["type": "read", "key": 1], ["value": 2], from: service, to: NodeID(0), at: time))
    let verdict = workload.check(
      run.history, in: ScriptedRun.roster, finalPhaseStart: time, staleReads: [stale])
    try #require(verdict.outcome == .invalid)
    let text = verdict.failures.map(\.explanation).joined()
    #expect(text.contains("stale read") == isBlamed, "\(text)")
    if workload == .gCounter { #expect(text.contains("an add was counted twice") == !isBlamed) }
  }

  @Test func `a stable latency lasts until the last read that misses the value`() throws {
    let script = """
      n0 broadcast 1 -> ok
      n1 read -> {"messages": []}
      n2 read -> {"messages": []}
      n0 broadcast 2 -> ok
      final
      n1 read -> {"messages": [2, 1]}
      """
    #expect(try ScriptedRun(.broadcast, script).verdict.stableLatencies == [.zero, .milliseconds(3)])
  }

  @Test func `a read may miss a write that it overlaps`() throws {
    var run = try ScriptedRun(.linKV, "n0 write 0 1 -> ok")
    let write = run.invoke(Word.list("write 0 2"), at: 0)
    let read = run.invoke(Word.list("read 0"), at: 1)
    run.finish(write, with: ["type": "write_ok"])
    run.finish(read, with: ["type": "read_ok", "value": 1])
    #expect(run.verdict.outcome == .valid)
  }

  @Test func `a stale read is explained by the write it saw and the write it missed`() throws {
    let script = """
      n0 write 0 1 -> ok
      n0 write 0 2 -> ok
      n2 write 1 9 -> ok
      n0 write 0 3 -> ok
      n1 read 0 -> {"value": 2}
      """
    #expect(try ScriptedRun(.linKV, script).verdict.failures.map(\.operations) == [[1, 3, 4]])
  }

  @Test func `the consistency models decide which anomalies count`() throws {
    let writeSkew = """
      n0 txn r 1 w 2 5 -> {"txn": [["r", 1, null], ["w", 2, 5]]}
      n1 txn r 2 w 1 6 -> {"txn": [["r", 2, null], ["w", 1, 6]]}
      """
    var run = try ScriptedRun(.txnRWRegister, writeSkew)
    run.options.consistencyModels = [.readCommitted, .snapshotIsolation]
    #expect(run.verdict.outcome == .valid)
    run.options.consistencyModels += [.repeatableRead, .serializable]
    #expect(run.verdict.failures.map(\.kind) == ["G2-item"])
  }

  @Test(arguments: [(Workload.txnRWRegister, "w", "5"), (.txnListAppend, "append", "[5]")])
  func `storing nothing doesn't pass a weak model`(_ workload: Workload, write: String, value: String) throws
  {
    func verdict(ownRead: String, laterReads: [String]) throws -> WorkloadVerdict {
      let first = #"n0 txn \#(write) 1 5 r 1 -> {"txn": [["\#(write)", 1, 5], ["r", 1, \#(ownRead)]]}"#
      let rest = laterReads.map { #"n1 txn r 1 -> {"txn": [["r", 1, \#($0)]]}"# }
      var run = try ScriptedRun(workload, ([first] + rest).joined(separator: "\n"))
      run.options.consistencyModels = [.readCommitted]
      return run.verdict
    }
    let misses = Array(repeating: "null", count: 20)
    #expect(try verdict(ownRead: "null", laterReads: []).outcome == .invalid)
    #expect(try verdict(ownRead: value, laterReads: misses).outcome == .unknown)
    #expect(try verdict(ownRead: value, laterReads: misses + [value]).outcome == .valid)
  }

  @Test(arguments: [("timeout", false), ("ok", true)])
  func `adding zero doesn't show that a counter works`(answer: String, isValid: Bool) throws {
    let adds = "n0 add 0 -> ok\n" + String(repeating: "n0 add 1 -> \(answer)\n", count: 5)
    let run = try ScriptedRun(.gCounter, adds + "final\nn0 read -> {\"value\": \(isValid ? 5 : 0)}")
    #expect((run.verdict.outcome == .valid) == isValid)
  }

  @Test func `many large uncertain adds don't overwhelm the counter's checker`() throws {
    let adds = (2..<60).map { "n0 add \(1 << $0) -> timeout\n" }.joined()
    let run = try ScriptedRun(.gCounter, adds + "n0 add 1 -> ok\nfinal\nn0 read -> {\"value\": 13}")
    #expect(run.verdict.outcome == .valid)
  }

  @Test(arguments: [
    (Workload.txnRWRegister, #"n0 txn r 7 -> {"txn": [["r", 7, 0]]}"#, ["key 7", "null"]),
    (.txnListAppend, #"n0 txn r 7 -> {"txn": [["r", 7, [0]]]}"#, ["key 7"]),
    (.linKV, #"n0 read 7 -> {"value": 0}"#, ["key 7", "error 20"]),
  ])
  func `a made-up value for a missing key is explained`(_ workload: Workload, script: String, terms: [String])
    throws
  {
    let explanation = try #require(ScriptedRun(workload, script).verdict.failures.first).explanation
    #expect(terms.allSatisfy { explanation.contains($0) }, "\(explanation)")
  }

  @Test(arguments: [
    ("error 20", true), (#"{"value": 100}"#, true), (#"{"value": 101}"#, false), (#"{"value": 7}"#, false),
  ])
  func `many uncertain writes don't hide a lost one`(answer: String, isWrong: Bool) throws {
    let outage = (1...40).map { "n0 write 0 \($0) -> timeout\nn0 cas 0 \($0) 0 -> timeout\n" }.joined()
    var run = try ScriptedRun(
      .linKV, "n0 write 0 100 -> ok\nn0 cas 0 100 101 -> ok\n" + outage + "n0 read 0 -> " + answer)
    run.options.maxSearchSteps = 10_000
    let verdict = run.verdict
    #expect(verdict.failures.map(\.kind) == (isWrong ? ["not-linearizable"] : []), "\(verdict)")
  }

  @Test func `a missing key and a failed comparison count as served`() throws {
    let script =
      "n0 read 0 -> error 20\nn0 cas 0 1 2 -> error 22\nn0 write 0 1 -> error 20\nn0 read 0 -> timeout"
    #expect(
      try ScriptedRun(.linKV, script).history.map(Workload.linKV.wasServed) == [true, true, false, false])
  }
}
