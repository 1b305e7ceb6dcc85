import Sampling
import TestSupport
import Testing

/// The report that `netsplit run` prints.
@Suite struct RunReportTests {
  private func run(_ system: String, script: String) throws -> [Substring] {
    let program = try Program()
    return try program.run("run", system, "--until", "3s", "--script", program.write("script", script))
      .outputLines
  }

  @Test func `the report lists every command that had no effect`() throws {
    let lines = try run("udp-and-tcp", script: "1s thaw n1\n1s crash n2\n2s heal\n9s restart n2\n")
    #expect(lines.contains("commands that had no effect: 3"))
    for command in ["1s thaw n1", "2s heal", "9s restart n2"] {
      #expect(lines.contains { $0.hasPrefix("  \(command): ") })
    }
    #expect(lines.last?.hasPrefix("digest=") == true)
  }

  @Test func `the report tells the story and explains a failure, unless it's asked not to`() throws {
    let program = try Program()
    let script = try program.write("script", "1s isolate n1\n2s op west write cart book\n3s heal\nuntil 4s\n")
    let told = try program.run("run", "heartbeat-failover", "--script", script)
    let untold = try program.run("run", "heartbeat-failover", "--script", script, "--no-story")
    for heading in ["What happened", "Which moves mattered", "What if"] {
      #expect(told.output.contains(heading) && !untold.output.contains(heading))
    }
    #expect(told.outputLines.last == untold.outputLines.last && told.exitCode == 1 && untold.exitCode == 1)
  }

  @Test(.long) func `an outage gets its impact and its what-ifs, and its details on request`() throws {
    let program = try Program()
    let script = try program.write(
      "script", "0s set workload on\n50ms fire n1 election\n500ms crash n1\nuntil 1500ms\n")
    let brief = try program.run("run", "raft", "--script", script).output
    let detailed = try program.run("run", "raft", "--script", script, "--details").output
    #expect(["Impact", "What if", "n1 had stayed up"].allSatisfy(brief.contains), "\(brief)")
    let counts = [brief, detailed].map { $0.matches(of: #/\n +[\d.]+ s  /#).count }
    #expect(counts[0] < counts[1], "\(detailed)")
  }

  @Test func `the report has the system's own metrics`() throws {
    #expect(try run("api-gateway", script: "until 3s\n").contains("  plays_failed: 0"))
    let lines = try run("api-gateway", script: "100ms crash playback\n")
    #expect(lines.contains { $0.hasPrefix("  plays_failed: ") && !$0.hasSuffix(" 0") })
  }
}
