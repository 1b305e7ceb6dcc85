import Foundation
import Sampling
import TestSupport
import Testing

/// `netsplit play` in plain mode.
@Suite(.long, .timeLimit(.minutes(10))) struct PlainPlayTests {
  private func play(_ arguments: [String], typing input: String, in home: Home) throws -> ProcessRun {
    let run = try ProcessRun(
      [Home.executable, "play"] + arguments, environment: home.environment, input: input)
    #expect(run.status == .exited(0) && run.errors.isEmpty && run.isTerminalSafe, "\(run.errors)")
    return run
  }

  @Test(arguments: [[], ["--plain", "--until", "1s"]])
  func `piped commands leave a recording that replays`(_ options: [String]) throws {
    let home = try Home()
    let arguments = ["raft", "--seed", "7", "--set", "servers=7"] + options
    let run = try play(arguments, typing: "\ncrash n7\nplay 200ms\nstatus", in: home)
    #expect(run.output.contains("seed 7") && run.output.contains("Down: n7"), "\(run.output)")
    let recording = try #require(home.recordings.first)
    #expect(run.output.contains(recording))
    #expect(try home.run(["replay", "--headless", recording]).status == .exited(0))
  }

  @Test func `only looking leaves no recording`() throws {
    let home = try Home()
    let run = try play(["raft", "--plain"], typing: "status\nq\ncrash n1\n", in: home)
    #expect(home.recordings.isEmpty && !run.output.contains("netsplit replay"))
  }

  @Test func `a program's crash is read out, and play goes on`() throws {
    let script = """
      import json
      m = json.loads(input())
      body = {"type": "init_ok", "in_reply_to": m["body"]["msg_id"]}
      print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
      input()
      raise ValueError("2**3**4")
      """
    let arguments = ["echo", "--plain", "--", "python3", "-c", script]
    let run = try play(arguments, typing: "play 3s\n0\nstatus\n", in: try Home())
    #expect(run.output.contains("ValueError: 2**3**4"), "\(run.output)")
    #expect(run.output.contains("> status\nAt 00:00.000"), "\(run.output)")
  }
}
