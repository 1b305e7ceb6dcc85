import TestSupport
import Testing

/// No subcommand reports a pass, or a count of zero, for something that it didn't check.
@Suite struct VerdictCommandTests {
  private func check(_ history: String, _ options: String) throws -> ProcessRun {
    let program = try Program()
    let file = try program.write("history", history)
    return try program.run(["history", "check", file] + options.split(separator: " ").map(String.init))
  }

  private func run(_ system: String, _ script: String, _ options: String...) throws -> ProcessRun {
    let program = try Program()
    return try program.run(
      ["run", system, "--no-story", "--script", program.write("script", script)] + options)
  }

  /// Each event is a process, a type, a function, a value and a time.
  private func timed(_ events: String...) -> String {
    events.map { event in
      let words = event.split(separator: " ")
      return
        "{:process \(words[0]) :type :\(words[1]) :f :\(words[2]) :value \(words[3]) :time \(words[4])}\n"
    }.joined()
  }

  // MARK: history check

  @Test func `a failed write's value isn't taken for the initial one`() throws {
    let history = "0 :invoke :write false\n0 :fail :write false\n1 :invoke :read nil\n1 :ok :read false\n"
    #expect(try check(history, "--model register").exitCode == 2)
    #expect(try check(history, "--model register --initial nil").exitCode == 1)
  }

  @Test func `times that contradict the lines only matter if they change the verdict`() throws {
    let write = timed("1 invoke write 3 10", "1 ok write 3 20")
    let stale = try check(timed("2 invoke read nil 30", "2 ok read nil 40") + write, "--model register")
    #expect(stale.exitCode == 2 && stale.output.contains("line 3"), "\(stale.output)")
    let harmless = try check(write + timed("2 invoke read nil 19", "2 ok read 3 40"), "--model register")
    #expect(harmless.exitCode == 0 && harmless.output.contains("contradict"), "\(harmless.output)")
    #expect(try check(timed("1 invoke write 3 20", "1 ok write 3 10"), "--model register").exitCode == 2)
  }

  @Test func `a named pipe waits for its writer`() throws {
    let line = """
      mkfifo pipe; netsplit history check pipe --model register & check=$!
      printf '0 :invoke :read nil\\n0 :ok :read 4\\n' >pipe; wait $check
      """
    #expect(try OutputTests.shell(line, in: try Program()).exitCode == 1)
  }

  @Test func `transactions on one line have names of their own, and need times to be strict`() throws {
    func history(_ read: String) -> String {
      "[{:type :ok :value [[:append 1 1] [:append 2 1]]} {:type :ok :value [[:r 1 [1]] [:r 2 \(read)]]}]"
    }
    let cycle = try check(history("[]"), "--model list-append --consistency serializable")
    for text in ["T1  line 1", "T2  line 1  txn [r 1 [1]] [r 2 []]", "T2 before T1", "T1 before T2"] {
      #expect(cycle.output.contains(text), "\(cycle.output)")
    }
    #expect(try check(history("[1]"), "--model list-append --consistency PL-3").exitCode == 0)
    #expect(try check(history("[1]"), "--model list-append --consistency strong-serializable").exitCode == 2)
  }

  @Test func `a write of the initial value names the option, but only if it was passed`() throws {
    let history = "0 :invoke :txn [[:r 2 nil] [:w 1 0]]\n0 :ok :txn [[:r 2 0] [:w 1 0]]\n"
    let result = try check(history, "--model rw-register --initial 0")
    #expect(result.exitCode == 65 && result.errors.contains("--initial"), "\(result.errors)")
    #expect(try check(history, "--model rw-register").exitCode == 1)
  }

  // MARK: run

  @Test(arguments: [("1s partition A E mia | rest", 1), ("", 0)])
  func `a cart's reads are checked as those of a set`(fault: String, staleCount: Int32) throws {
    let script = """
      200ms op mia add cart hat
      400ms op tom add cart pen
      600ms op mia remove cart hat
      \(fault)
      2s op mia add cart mug
      3s op tom read cart
      until 4s

      """
    let result = try run("dynamo", script, "--linearizable")
    #expect(
      result.exitCode == staleCount && result.output.contains("stale data: \(staleCount)"), "\(result.output)"
    )
  }

  @Test(arguments: [
    ("version-vectors", "1s op ann write plan tea\n2s op ben read plan\n"),
    ("truetime", "1s op app transfer x y\n"), ("replicated-kv", "1s op user write k a\n"),
  ])
  func `reads that weren't checked aren't counted, or called linearizable`(system: String, script: String)
    throws
  {
    let result = try run(system, script, "--until", "3s", "--linearizable")
    #expect(result.exitCode == 2 && result.output.contains("stale data: not checked"), "\(result.output)")
    #expect(!result.output.contains("violations: none"))
    #expect(try !run(system, script, "--until", "3s", "--json").output.contains("staleReads"))
  }

  @Test(arguments: [
    "no(stale_reads)", #"linearizable("cart")"#, "no(ops where stale)", "no(ops where survives == false)",
  ])
  func `a scenario can't expect what nothing checks`(condition: String) throws {
    let program = try Program()
    let text = "system dynamo\nat 1s op tom read cart\nuntil 2s\nexpect \(condition)\n"
    let result = try program.run("run", program.write("cart.scenario", text), "--no-story")
    #expect(result.exitCode == 1 && result.output.contains("can't be checked"), "\(result.output)")
  }

  @Test(arguments: [
    ("dynamo", "", #"linearizable("cart")"#, false), ("version-vectors", "", "no(stale_reads)", false),
    ("dynamo", "", "no(lost_acked)", false), ("shop", "", "no(lost_acked)", false),
    ("raft", "at 1s op west write x 1", "no(stale_reads)", false),
    ("raft", "at 1s op west read x", "no(lost_acked)", false),
    ("raft", "at 1s op west read x", #"linearizable("y")"#, false),
    ("raft", "at 1s op west read x", #"linearizable("x") and no(stale_reads)"#, true),
    ("raft", "at 1s op west write x 1", "no(lost_acked)", true),
  ])
  func `an expectation takes something to check`(system: String, move: String, condition: String, isMet: Bool)
    throws
  {
    let program = try Program()
    let text = "system \(system)\n\(move)\nuntil 2s\nexpect \(condition)\n"
    let result = try program.run("run", program.write("idle.scenario", text), "--no-story")
    #expect(result.exitCode == (isMet ? 0 : 1), "\(result.output)")
    #expect(result.output.contains("can't be checked") != isMet, "\(result.output)")
  }

  @Test(arguments: [("any", "== 1", 0), ("no", "== 1", 1), ("no", "> 0", 1), ("no", "== 2", 0)])
  func `a stored number equals the number`(query: String, test: String, status: Int32) throws {
    let program = try Program()
    let text =
      "system replicated-kv\nat 1s op user write x 1\nuntil 2s\nexpect \(query)(ops where value \(test))\n"
    #expect(try program.run("run", program.write("one.scenario", text), "--no-story").exitCode == status)
  }

  @Test(arguments: [("key", 0), ("Key", 0), ("kye", 65), ("note", 0)])
  func `a history's misspelled field is refused`(field: String, status: Int32) throws {
    let program = try Program()
    let lines = [("invoke", "write"), ("ok", "write"), ("invoke", "read"), ("ok", "read")].map {
      #"{"process":1,"type":"\#($0)","f":"\#($1)","\#(field)":"x","value":1}"#
    }
    let path = try program.write("history.jsonl", lines.joined(separator: "\n"))
    let result = try program.run("history", "check", path, "--model", "register")
    #expect(result.exitCode == status && result.errors.contains("; write it as") == (status != 0))
  }

  @Test func `chaos doesn't pass on faults that a system lacks`() throws {
    let program = try Program()
    #expect(try program.run("chaos", "rpc", "--seeds", "1", "--kinds", "torn").exitCode == 64)
    let mixed = try program.run("chaos", "rpc", "--seeds", "0...3", "--kinds", "torn,crash")
    #expect(mixed.exitCode == 0 && mixed.output.contains("torn,"), "\(mixed.output)")
  }

  @Test(arguments: [("link all loss 100%", 65), ("", 0)])
  func `progress takes an answer`(setup: String, status: Int32) throws {
    let program = try Program()
    let text = "system replicated-kv\n\(setup)\nat 1s op user write x 1\nuntil 20s\n"
    #expect(
      try program.run("run", program.write("dead.scenario", text), "--progress", "--no-story").exitCode
        == status)
  }

  @Test(arguments: [
    ("any(ops where acked)", 0), ("no(ops where survives == false)", 0), ("no(ops where stale)", 1),
    (#"any(ops where kind == read and key == "cart")"#, 0),
    (#"no(ops where kind == read and key == "cart")"#, 1),
  ])
  func `only the column that leaves out a cart's reads can't be expected`(condition: String, status: Int32)
    throws
  {
    let program = try Program()
    let text =
      "system dynamo\nat 1s op mia add cart mug\nat 2s op tom read cart\nuntil 3s\nexpect \(condition)\n"
    let result = try program.run("run", program.write("cart.scenario", text), "--no-story")
    #expect(result.exitCode == status, "\(result.output)")
  }

  @Test func `a table that leaves out the run's reads says so`() throws {
    let script = "1s partition A E mia | rest\n2s op mia add cart mug\n3s op tom read cart\nuntil 4s\n"
    let cart = try run("dynamo", script, "--table", "stale_reads", "--table", "lost_acked")
    #expect(cart.output.contains("stale data: 1") && cart.output.contains("stale_reads: not checked"))
    #expect(cart.output.contains("lost_acked:\n"), "\(cart.output)")
    let key = try run("replicated-kv", "1s op user read k\nuntil 2s\n", "--table", "stale_reads")
    #expect(key.output.contains("stale_reads:\n"), "\(key.output)")
  }

  @Test(arguments: [
    ("0.5s isolate user\n1s op user read k\n", "none of the reads succeeded"),
    ("1s op user write k a\n", "no client read a key"),
  ])
  func `a read without an answer is told from no read`(script: String, reason: String) throws {
    let result = try run("replicated-kv", script, "--until", "4s", "--linearizable")
    #expect(result.exitCode == 2 && result.output.contains(reason), "\(result.output)")
  }

  @Test(arguments: [("crash eu wipe", 1), ("crash eu", 0)])
  func `overwriting a lost write doesn't hide its loss`(crash: String, status: Int32) throws {
    let script =
      "1s isolate eu\n1.1s op eu write k a\n1.2s \(crash)\n2s restart eu\n2s heal\n4s op us write k b\n"
    #expect(try run("forum", script, "--until", "6s").exitCode == status)
  }

  // MARK: chaos

  @Test func `a pass names the faults that no seed had`() throws {
    let result = try Program().run("chaos", "token-ring", "--seeds", "0", "--kinds", "loss")
    let line = try #require(result.outputLines.first { $0.hasPrefix("faults not tried: ") })
    #expect(result.exitCode == 0 && line.contains("crash, wipe") && !line.contains("loss"))
  }

  @Test func `a seed without reads doesn't end the sweep`() throws {
    let result = try Program().run("chaos", "token-ring", "--seeds", "0...1", "--linearizable")
    #expect(result.output.contains("2 of 2 seeds, 0 violated, 2 not checked"), "\(result.output)")
    #expect(result.exitCode == 2)
  }

  @Test func `chaos is inconclusive about a system that has no reads`() throws {
    let result = try Program().run("chaos", "token-ring", "--seeds", "0", "--linearizable")
    #expect(result.exitCode == 2 && result.errors.contains("wasn't checked"), "\(result.errors)")
  }
}
