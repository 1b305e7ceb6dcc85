import Foundation
import TestSupport
import Testing

/// The report that `netsplit run` prints, as text and as JSON.
@Suite struct RunReportTests {
  private struct Report: Decodable {
    struct Ignored: Decodable {
      let atMicroseconds: Int
      let command: String
    }

    let metrics: [String: Int]
    let ignoredCommands: [Ignored]
  }

  private func run(_ system: String, script: String) throws -> (lines: [Substring], report: Report) {
    let program = try Program()
    let arguments = ["run", system, "--until", "3s", "--script", try program.write("script", script)]
    let json = try program.run(arguments + ["--json"]).output
    return (
      try program.run(arguments).outputLines, try JSONDecoder().decode(Report.self, from: Data(json.utf8))
    )
  }

  @Test func `the report lists every command that had no effect`() throws {
    let script = "1s thaw n1\n1s crash n2\n2s heal\n9s restart n2\n"
    let (lines, report) = try run("udp-and-tcp", script: script)
    #expect(report.ignoredCommands.map(\.command) == ["thaw n1", "heal", "restart n2"])
    #expect(report.ignoredCommands.map(\.atMicroseconds) == [1_000_000, 2_000_000, 9_000_000])
    for entry in report.ignoredCommands {
      #expect(lines.contains { $0.contains("s \(entry.command): ") })
    }
    #expect(lines.last?.hasPrefix("digest=") == true)
  }

  @Test func `the report has the system's own metrics`() throws {
    let baseline = try run("api-gateway", script: "until 3s\n").report
    #expect(baseline.metrics["plays_failed"] == 0 && baseline.ignoredCommands.isEmpty)
    let (lines, report) = try run("api-gateway", script: "100ms crash playback\n")
    let failureCount = try #require(report.metrics["plays_failed"])
    #expect(failureCount > 0 && lines.contains("  plays_failed: \(failureCount)"))
  }
}
