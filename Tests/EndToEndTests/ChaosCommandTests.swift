import TUI
import Sampling
import TestSupport
import Testing

@Suite struct ChaosCommandTests {
  private let bug = ["chaos", "replicated-kv", "--set", "ack=at_once", "--until", "40s"]

  @Test func theReproduceLineShowsTheSameViolationWithStatusOne() throws {
    let program = try Program()
    let result = try program.run(bug + ["--seeds", "0...2", "--shrink", "none"])
    #expect(result.code == 1)
    let lines = result.outputLines.map(String.init)
    let index = try #require(lines.firstIndex { $0.hasPrefix("reproduce: netsplit run ") })
    let sentence = try #require(
      lines[index - 1].firstIndex(of: ":").map {
        String(lines[index - 1][$0...].dropFirst(2))
      })
    let arguments = lines[index].split(separator: " ").dropFirst(2).map(String.init)
    let again = try program.run(arguments)
    #expect(again.code == 1 && again.output.contains(sentence), "\(again.output)")
  }

  @Test func `dials that cannot work are named, and what they break is still shown`() throws {
    let result = try Program().run(
      "chaos", "durability", "--set", "copies=1", "--seeds", "0", "--shrink", "none")
    #expect(result.errors.hasPrefix("netsplit: these settings can't tolerate faults: a photo has only"))
    #expect(result.code == 1 && result.output.contains("no photo is lost"))
  }

  @Test func aPromiseThatBreaksWithoutAnyFaultIsSaidToDoSo() throws {
    // The token is sent again before its confirmation can be back.
    let result = try Program().run(
      "chaos", "token-ring", "--set", "check=off", "--set", "hold=10ms", "--seeds", "0")
    #expect(result.code == 1 && result.output.contains("so it fails without any faults:"), "\(result.output)")
  }

  /// What is printed between `shrunk to` and the command for the screen.
  private func block(_ lines: [String]) throws -> [String] {
    let start = try #require(lines.firstIndex { $0.hasPrefix("shrunk to ") }, "\(lines)")
    let end = try #require(lines[start...].firstIndex { $0.hasPrefix("netsplit play ") }, "\(lines)")
    return Array(lines[(start + 1)...end])
  }

  @Test func theShrunkScriptCanBePastedAndShowsItToo() throws {
    let program = try Program()
    let lines = try block(try program.run(bug + ["--seeds", "0...2"]).outputLines.map(String.init))
    let pasted = lines.dropLast().joined(separator: "\n") + "\n"
    let again = try OutputTests.shell(pasted, in: program)
    #expect(again.code == 1 && again.output.contains("violations: 1"), "\(again.output) \(again.errors)")
  }

  @Test func theCommandsForTheScreenShowTheViolation() throws {
    let home = try Home()
    let result = try OutputTests.shell(
      "netsplit \(bug.joined(separator: " ")) --seeds 0...2", in: try Program())
    let lines = result.outputLines.map(String.init)
    let script = try block(lines)
    let file = try #require(script.first?.split(separator: ">").last?.split(separator: " ").first)
    _ = try home.write(String(file), script[1...].prefix { $0 != "END" }.joined(separator: "\n") + "\n")
    let shown = try #require(lines.first { $0.hasPrefix("show: ") }).dropFirst(6)
    for command in [shown, Substring(try #require(script.last))] {
      let line = "cd \(home.folder); exec " + command.replacing("netsplit ", with: Home.program + " ")
      let pty = try Pty(["/bin/sh", "-c", line], environment: home.environment, size: Size(200, 40))
      pty.needed = home
      try pty.wait(forText: "In this run: ", seconds: 60)
      #expect(pty.clock == 0)
      pty.expect("guarantee violated")
      pty.send("]")
      try pty.wait(for: "the moment of the mark") { $0.clock ?? 0 > 0 }
    }
  }

  @Test func shardsTogetherFindWhatOneProcessFindsAndJoinSumsThemUp() throws {
    let program = try Program()
    let common = bug + ["--seeds", "0..<6", "--shrink", "none"]
    let whole = try program.run(common).outputLines.filter { $0.hasPrefix("seed ") }
    var paths: [String] = []
    var found: [Substring] = []
    for shard in 1...2 {
      let result = try program.run(common + ["--shard", "\(shard)/2"])
      found += result.outputLines.filter { $0.hasPrefix("seed ") }
      paths.append(try program.write("shard\(shard)", result.output))
    }
    #expect(whole.count > 2 && Set(found) == Set(whole) && found.count == whole.count)
    let sum = try program.run(["chaos", "--join"] + paths)
    #expect(sum.code == 1 && sum.outputLines.filter { $0.hasPrefix("seed ") } == whole)
    #expect(sum.outputLines.last == "chaos: 6 of 6 seeds, \(whole.count) violated")
    let half = try program.run("chaos", "--join", paths[0])
    #expect(half.errors.contains("missing: seeds 1, 3, 5"))
  }

  @Test(.long, arguments: [["--seeds", "0..<8"], ["--seeds", "0..<8", "--digests"]])
  func `the output doesn't depend on the number of jobs`(_ options: [String]) throws {
    let program = try Program()
    let serial = try program.run(bug + options + ["--jobs", "1"])
    let parallel = try program.run(bug + options + ["--jobs", "5"])
    #expect(serial.outputLines.count { $0.hasPrefix("seed ") } > 2, "\(serial.errors)")
    #expect(parallel.output == serial.output && parallel.code == serial.code)
  }

  @Test func aSchedulersVariablesNameTheShard() throws {
    let program = try Program()
    let slurm = [
      "SLURM_ARRAY_TASK_ID": "4", "SLURM_ARRAY_TASK_MIN": "3", "SLURM_ARRAY_TASK_MAX": "5",
      "SLURM_ARRAY_TASK_COUNT": "3",
    ]
    let common = ["chaos", "ping-stream", "--seeds", "0...5"]
    let one = try program.run(common + ["--shard", "auto"], environment: slurm)
    #expect(one.code == 0 && one.outputLines.first?.hasSuffix(", shard 2/3") == true, "\(one.errors)")
    let two = try program.run(common + ["--shard", "auto/3"], environment: ["JOB_COMPLETION_INDEX": "1"])
    #expect(two.output == one.output)
    #expect(try program.run(common + ["--shard", "auto"]).code == 64)
  }

  @Test(arguments: [
    (["--seeds", "5...2"], "reversed"), (["--seeds", "3..<3"], "is empty"),
    (["--seeds", "x"], "expected seeds"),
    (["--shard", "9/8"], "no shard 9 of 8"), (["--shard", "0/8"], "no shard 0 of 8"),
    (["--until", "-3s"], "--until"), (["--until", "2s"], "too short"), (["--set", "retry=-1s"], "--set"),
    (["--jobs", "0"], "--jobs"),
    (["--kinds", "crsh"], "did you mean \"crash\""), (["--set", "ackk=majority"], "did you mean \"ack\""),
  ]) func wrongWordsEndWithAUsageErrorAndASentence(_ words: [String], _ sentence: String) throws {
    let result = try Program().run(["chaos", "replicated-kv"] + words)
    #expect(result.code == 64 && result.errors.contains(sentence), "\(result.errors)")
    #expect(result.isPlain)
  }

  @Test(.long) func anInterruptPrintsWhatWasDoneSoFar() throws {
    let command =
      "\"$0\" chaos heartbeat-failover --set rule=majority --seeds 0...99999 & sleep 2; "
      + "kill -INT $!; wait $!; echo status $?"
    let result = try ProcessRun(
      ["/bin/bash", "-c", command, BuiltProgram.path("netsplit")], environment: [:], seconds: 30)
    let lines = result.output.split(separator: "\n")
    #expect(lines.last == "status 130", "\(result.output)")
    #expect(lines.dropLast().last?.hasSuffix("of 100000 seeds, 0 violated, ended early") == true)
  }
}
