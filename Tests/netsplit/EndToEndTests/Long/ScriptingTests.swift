import Foundation
import Sampling
import TestSupport
import Testing

/// The data that `run`, `replay` and `chaos` give to scripts.
@Suite struct ScriptingTests {
  private let home: Home
  private static let chaos = "chaos replicated-kv --set ack=at_once --until 20s --json"

  init() throws { home = try Home() }

  private func run(_ line: String) throws -> ProcessRun {
    try home.run(line.split(separator: " ").map(String.init))
  }

  private func objects(in lines: String) throws -> [[String: Any]] {
    try lines.split(separator: "\n").map {
      try #require(try JSONSerialization.jsonObject(with: Data($0.utf8)) as? [String: Any])
    }
  }

  @Test func `the report, the JSON and both traces describe the same run`() throws {
    let script = try home.write("split.script", "300ms isolate n1\n")
    let command = "run heartbeat-failover --until 2s --script \(script)"
    let json = try #require(try objects(in: run("\(command) --json").output.replacing("\n", with: "")).first)
    let events = try objects(in: run("\(command) --trace - --trace-format jsonl").output)
    let report = try run("\(command) --trace \(home.folder)/trace.txt").output
    let text = try String(contentsOfFile: home.folder + "/trace.txt", encoding: .utf8)
    #expect(report.hasSuffix("digest=\(json["digest"] ?? "")\n"))
    #expect(text.split(separator: "\n").count == events.count)
    let lost = events.filter { $0["kind"] as? String == "lost" }
    #expect(!lost.isEmpty && (json["messages"] as? [String: Int])?["lost"] == lost.count)
    let sent = events.filter { $0["kind"] as? String == "send" }.compactMap { $0["message"] as? String }
    #expect(lost.allSatisfy { sent.contains($0["message"] as? String ?? "") })
    #expect(((json["story"] as? [String: Any])?["lines"] as? [Any])?.isEmpty == false)
  }

  @Test(.long) func `an episode's numbers have units, and its lines point into the trace`() throws {
    typealias Object = [String: Any]
    let script = try home.write("crash.script", "1s crash n1\n1s crash n2\n1s crash n3\nuntil 1500ms\n")
    let command = "run raft --script \(script)"
    let story = try objects(in: run("\(command) --json").output.replacing("\n", with: "")).first?["story"]
    let events = try objects(in: run("\(command) --trace - --trace-format jsonl").output)
    let episode = try #require(((story as? Object)?["episodes"] as? [Object])?.last)
    let crashes = events.filter { $0["kind"] as? String == "command" }.compactMap { $0["index"] as? Int }
    #expect((episode["how"] as? [Object])?.first?["records"] as? [Int] == crashes)
    func outage(in object: Object?) -> Int? {
      (object?["indicators"] as? [Object])?.first { $0["unit"] as? String == "microseconds" }?["value"]
        as? Int
    }
    #expect(outage(in: episode) == 500_000)
    let runs = try #require((episode["whatIfs"] as? Object)?["runs"] as? [Object])
    #expect(runs.first?["kind"] as? String == "actual" && runs.contains { outage(in: $0) == 0 })
  }

  @Test(arguments: ["trace.txt", "trace.jsonl"])
  func `a trace replaces only an earlier trace`(name: String) throws {
    let command = "run raft --until 300ms --no-story --trace \(home.folder)/\(name)"
    #expect(try [run(command), run(command)].allSatisfy { $0.status == .exited(0) })
    let path = try home.write(name, "1s crash n1\n")
    #expect(try run(command).status == .exited(66))
    #expect(try String(contentsOfFile: path, encoding: .utf8) == "1s crash n1\n")
  }

  @Test func `a replay's trace has every attempt`() throws {
    _ = try ProcessRun(
      [BuiltProgram.path("netsplit"), "play", "raft", "--plain"], environment: home.environment,
      input: "crash n1\nseek 50ms\nreset step\ncrash n2\nseek 50ms\n")
    let events = try objects(
      in: run("replay \(home.recordings[0]) --headless --trace - --trace-format jsonl").output)
    let commands = events.filter { ($0["text"] as? String)?.contains("crash") == true }
    #expect(commands.compactMap { $0["attempt"] as? Int } == [1, 2])
  }

  @Test func `ranges of seeds concatenate, and a violation's command reproduces it`() throws {
    let whole = try run("\(Self.chaos) --seeds 0...5")
    #expect(
      try ["0...1", "2...5"].map { try run("\(Self.chaos) --seeds \($0)").output }.joined() == whole.output)
    let lines = try objects(in: whole.output)
    #expect(lines.map { $0["seed"] as? Int } == Array(0...5) && whole.status == .exited(1))
    let command = try #require(
      lines.first { $0["verdict"] as? String == "violated" }?["reproduce"] as? String)
    #expect(try run(String(command.dropFirst("netsplit ".count)) + " --no-story").status == .exited(1))
  }

  @Test(.long) func `the help's command for GNU parallel gives the same lines as one run`() throws {
    let help = try run("help testing").output
    let example = try #require(help.firstMatch(of: #/seq 0 9 \|.*\n.*\.jsonl/#)).0
    let command = example.replacing("seq 0 9", with: "seq 0 1").replacing(
      "chaos raft --json", with: Self.chaos)
    let folder = URL(filePath: BuiltProgram.path("netsplit")).deletingLastPathComponent().path
    _ = try ProcessRun(
      ["/bin/sh", "-c", "cd \"$HOME\" && \(command)"],
      environment: ["HOME": home.folder, "PATH": "\(folder):/usr/bin:/bin"])
    let lines = try String(contentsOfFile: home.folder + "/raft.jsonl", encoding: .utf8)
    #expect(try lines == run("\(Self.chaos) --seeds 0...199").output && objects(in: lines).count == 200)
  }
}
