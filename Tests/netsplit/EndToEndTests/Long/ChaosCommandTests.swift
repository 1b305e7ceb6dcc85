import TUI
import Sampling
import TestSupport
import Testing

/// `netsplit chaos`: its reports, the commands it prints, and sharding.
@Suite(.long) struct ChaosCommandTests {
  /// A configuration that loses acknowledged writes.
  private let buggyArguments = ["chaos", "replicated-kv", "--set", "ack=at_once", "--until", "40s"]

  @Test func `the reproduce command shows the same violation and exits with 1`() throws {
    let program = try Program()
    let result = try program.run(buggyArguments + ["--seeds", "0...2", "--shrink", "none"])
    #expect(result.exitCode == 1)
    let lines = result.outputLines.map(String.init)
    let index = try #require(lines.firstIndex { $0.hasPrefix("reproduce: netsplit run ") })
    let seedLine = lines[index - 1]
    let colon = try #require(seedLine.firstIndex(of: ":"))
    let violation = String(seedLine[colon...].dropFirst(2))
    let arguments = lines[index].split(separator: " ").dropFirst(2).map(String.init)
    let rerun = try program.run(arguments)
    #expect(rerun.exitCode == 1 && rerun.output.contains(violation), "\(rerun.output)")
  }

  @Test func `settings that cannot tolerate faults get a warning but still run`() throws {
    let result = try Program().run(
      "chaos", "durability", "--set", "copies=1", "--seeds", "0", "--shrink", "none")
    #expect(result.errors.hasPrefix("netsplit: these settings can't tolerate faults: a photo has only"))
    #expect(result.exitCode == 1 && result.output.contains("no photo is lost"))
  }

  @Test func `the report says when a violation needs no faults`() throws {
    // The token is retransmitted before its acknowledgment has time to arrive.
    let result = try Program().run(
      "chaos", "token-ring", "--set", "check=off", "--set", "hold=10ms", "--seeds", "0")
    #expect(
      result.exitCode == 1 && result.output.contains("so it fails without any faults:"), "\(result.output)")
  }

  @Test func `a minimized failure comes with its story, as shell comments`() throws {
    let lines = try Program().run(buggyArguments + ["--seeds", "0...2"]).outputLines
    let story = lines.drop { !$0.hasPrefix("netsplit play ") }.dropFirst().prefix { $0.hasPrefix("#") }
    #expect(story.first == "# What happened" && story.contains("# Which moves mattered"), "\(lines)")
  }

  /// Returns the lines after `shrunk to`, up to and including the `netsplit play` command.
  private func shrunkScript(in lines: [String]) throws -> [String] {
    let start = try #require(lines.firstIndex { $0.hasPrefix("shrunk to ") }, "\(lines)")
    let end = try #require(lines[start...].firstIndex { $0.hasPrefix("netsplit play ") }, "\(lines)")
    return Array(lines[(start + 1)...end])
  }

  @Test func `the shrunk script reproduces the violation when pasted into a shell`() throws {
    let program = try Program()
    let lines = try shrunkScript(
      in: try program.run(buggyArguments + ["--seeds", "0...2"]).outputLines.map(String.init))
    let script = lines.dropLast().joined(separator: "\n") + "\n"
    let rerun = try OutputTests.shell(script, in: program)
    #expect(rerun.exitCode == 1 && rerun.output.contains("violations: 1"), "\(rerun.output) \(rerun.errors)")
  }

  @Test func `the play commands open a run that shows the violation`() throws {
    let home = try Home()
    let result = try OutputTests.shell(
      "netsplit \(buggyArguments.joined(separator: " ")) --seeds 0...2", in: try Program())
    let lines = result.outputLines.map(String.init)
    let script = try shrunkScript(in: lines)
    let file = try #require(script.first?.split(separator: ">").last?.split(separator: " ").first)
    _ = try home.write(String(file), script[1...].prefix { $0 != "END" }.joined(separator: "\n") + "\n")
    let playCommand = try #require(lines.first { $0.hasPrefix("show: ") }).dropFirst(6)
    for command in [playCommand, Substring(try #require(script.last))] {
      let line = "cd \(home.folder); exec " + command.replacing("netsplit ", with: Home.executable + " ")
      let pty = try Pty(["/bin/sh", "-c", line], environment: home.environment, size: Size(200, 40))
      pty.retainedObject = home
      try pty.wait(forText: "In this run: ", seconds: 60)
      #expect(pty.displayedMilliseconds == 0)
      pty.expect("guarantee violated")
      pty.send("]")
      try pty.wait(for: "a jump to the marker") { ($0.displayedMilliseconds ?? 0) > 0 }
    }
  }

  @Test(arguments: [["--seeds", "0..<8"], ["--seeds", "0..<8", "--digests"]])
  func `the output doesn't depend on the number of jobs`(_ options: [String]) throws {
    let program = try Program()
    let serial = try program.run(buggyArguments + options + ["--jobs", "1"])
    let parallel = try program.run(buggyArguments + options + ["--jobs", "5"])
    #expect(serial.outputLines.count { $0.hasPrefix("seed ") } > 2, "\(serial.errors)")
    #expect(parallel.output == serial.output && parallel.exitCode == serial.exitCode)
  }

  @Test(arguments: [
    (["--seeds", "5...2"], "reversed"), (["--seeds", "3..<3"], "is empty"),
    (["--seeds", "x"], "expected seeds"),
    (["--until", "-3s"], "--until"), (["--until", "2s"], "too short"), (["--set", "retry=-1s"], "--set"),
    (["--jobs", "0"], "--jobs"),
    (["--kinds", "crsh"], "did you mean \"crash\""), (["--set", "ackk=majority"], "did you mean \"ack\""),
  ])
  func `an invalid option gets a helpful usage error`(_ options: [String], _ message: String) throws {
    let result = try Program().run(["chaos", "replicated-kv"] + options)
    #expect(result.exitCode == 64 && result.errors.contains(message), "\(result.errors)")
    #expect(result.isTerminalSafe)
  }

  @Test func `an interrupt prints the results so far`() throws {
    let arguments = ["chaos", "heartbeat-failover", "--set", "rule=majority", "--seeds", "0...99999"]
    let pty = try Home().launch(arguments)
    try pty.wait(forText: "chaos: system")
    // Wait for it to get under way, however little of the CPU it gets.
    let initialTicks = try pty.cpuTicks()
    for _ in 0..<6000 where try pty.cpuTicks() < initialTicks + 20 { usleep(10_000) }
    pty.signal(SIGINT)
    let status = try pty.exitStatus()
    #expect(status == .killed(by: SIGINT) || status == .exited(130))
    #expect(
      pty.screen.text.trimmed.hasSuffix("of 100000 seeds, 0 violated, ended early"), "\(pty.screenshot)")
  }
}
