import Foundation
import TestSupport
import Testing

@Suite struct SweepCommandTests {
  private struct Curve: Decodable {
    struct Point: Decodable { let runs: [Run] }
    struct Run: Decodable {
      let seed: Int
      let measures: [String: Double]
    }
    let points: [Point]
  }

  private struct Report: Decodable {
    let messages: [String: Int]
    let operations: [String: Int]
  }

  @Test func `each figure is the one that netsplit run gives at that point`() throws {
    let program = try Program()
    let common = ["--until", "2s", "--json"]
    let output = try program.run(["sweep", "raft", "--vary", "servers=3", "--seeds", "4...5"] + common).output
    for run in try JSONDecoder().decode(Curve.self, from: Data(output.utf8)).points[0].runs {
      let options = ["--set", "servers=3", "--set", "workload=on", "--seed", "\(run.seed)", "--no-story"]
      let text = try program.run(["run", "raft"] + options + common).output
      let report = try JSONDecoder().decode(Report.self, from: Data(text.utf8))
      #expect(run.measures["messages_a_second"] == report.messages["sent"].map { Double($0) / 2 })
      #expect(run.measures["throughput"] == report.operations["ok"].map { Double($0) / 2 })
    }
  }

  @Test func `a downtime is the one that the run's story gives`() throws {
    let program = try Program()
    let path = try program.write(
      "crash.scenario", "system raft\nset workload on\nat 1s crash leader\nuntil 3s\n")
    let output = try program.run("sweep", path, "--vary", "seed=2,3", "--until", "3s", "--json").output
    for run in try JSONDecoder().decode(Curve.self, from: Data(output.utf8)).points.flatMap(\.runs) {
      let story = try program.run("run", path, "--seed", "\(run.seed)").output
      #expect(story.contains("for \(Int(try #require(run.measures["no_leader_ms"]))) ms"), "\(story)")
    }
  }

  @Test func `a chart never replaces a file unasked`() throws {
    let program = try Program()
    let path = try program.write("chart.svg", "mine")
    let arguments = ["sweep", "rpc", "--vary", "seed=1,2", "-o", path]
    #expect(
      try program.run(arguments).exitCode == 66 && String(contentsOfFile: path, encoding: .utf8) == "mine")
    #expect(try program.run(arguments + ["--force"]).output.contains("■"))
    #expect(try String(contentsOfFile: path, encoding: .utf8).hasPrefix("<svg"))
  }

  @Test func `the commands that a sweep suggests work`() throws {
    let program = try Program()
    func suggestion(_ options: String) throws -> [String] {
      let output = try program.run(options.split(separator: " ").map(String.init)).output
      let command = try #require(output.split(separator: "`").dropFirst().first, "\(output)")
      return command.split(whereSeparator: \.isWhitespace).map(String.init)
    }
    let hunt = try suggestion("sweep rpc --vary key_ttl=1h,1d --set service=20ms --seeds 1 --until 2s")
    #expect(hunt.joined(separator: " ") == "netsplit hunt rpc --set service=20ms --vary key_ttl")
    #expect(try program.run(hunt.dropFirst() + ["--budget", "1000"]).output.contains("what can happen?"))
    #expect(try suggestion("sweep web-tiers --vary web=3 --seeds 1 --until 3s") == ["--set", "rate=240"])
  }

  @Test(.long) func `a chart can be a PNG`() throws {
    let program = try Program()
    let path = try program.write("chart.png", "")
    _ = try program.run("sweep", "rpc", "--vary", "seed=1,2", "--theme", "dark", "--force", "-o", path)
    #expect(try Data(contentsOf: URL(fileURLWithPath: path)).starts(with: [0x89, 0x50, 0x4E, 0x47]))
  }

  @Test(arguments: [
    [], ["--vary", "loss", "--seeds", "0"], ["--vary", "loss", "--seeds", "999"],
    ["--vary", "loss", "--measure", "x"],
    ["--vary", "loss=9...1%"], ["--vary", "loss", "-o", "chart.pdf"],
    ["--vary", "loss", "--theme", "dark"],
  ])
  func `a mistake is a usage error`(options: [String]) throws {
    #expect(try Program().run(["sweep", "rpc"] + options).exitCode == 64)
  }
}
