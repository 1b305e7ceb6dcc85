import Foundation
import TestSupport
import Testing

/// The run, the sweep or the assignment is the one that was asked for, and its numbers count everyone.
@Suite struct AskedExperimentTests {
  private let program: Program

  init() throws { program = try Program() }

  private func run(_ line: String, on text: String? = nil, named name: String = "a.scenario") throws
    -> ProcessRun
  {
    let path = try text.map { try program.write(name, $0) } ?? ""
    return try program.run(
      line.split(separator: " ").map { $0.replacing("FILE", with: path) }.map(String.init))
  }

  /// Returns one column of a sweep's CSV.
  private func column(_ name: String, of result: ProcessRun) throws -> [Double] {
    let rows = result.output.split(whereSeparator: \.isNewline).map { $0.components(separatedBy: ",") }
    let index = try #require(rows.first?.firstIndex(of: name), "\(result.output)\(result.errors)")
    return rows.dropFirst().compactMap { Double($0[index]) }
  }

  @Test(arguments: [("", 1), (" --until 10s", 2)])
  func `a script's last move is played, unless the run is told to end first`(option: String, status: Int32)
    throws
  {
    let script = "1s op n1 write k a\n20s isolate n3\n21s op n1 write k b\n22s op n3 read k\n"
    let result = try run("run replicated-kv --script FILE --linearizable --no-story" + option, on: script)
    #expect(result.exitCode == status, "\(result.output)")
  }

  @Test(arguments: ["tries 5 timeout 500ms", "sticky timeout 500ms tries 5", "timeout 500ms sticky tries 5"])
  func `a client's options come in any order`(options: String) throws {
    let scenario = "system rpc\nnodes bank\nclient app near bank \(options)\nat 0s crash bank\n"
    let result = try run(
      "run FILE --no-story", on: scenario + "at 1s op app pay o 1\nexpect max(attempts of ops) == 5\n")
    #expect(result.exitCode == 0, "\(result.output)\(result.errors)")
  }

  @Test func `a cache's hits count as successes`() throws {
    let result = try run("sweep FILE --vary seed=1 --until 8s --csv", on: "system cdn\nat 2s crash origin\n")
    #expect(try column("failure_rate_percent", of: result).map { (5...70).contains($0) } == [true])
  }

  @Test(arguments: [("crash west", false), ("isolate west", false), ("crash n5", true)])
  func `a region is hit in every run, but a follower is always a follower`(move: String, isSpared: Bool)
    throws
  {
    let scenario = """
      system raft
      nodes n1 n2 n3 n4 n5
      region east n1 n2
      region west n3 n4
      set workload on
      at 1s \(move)

      """
    let outages = try column(
      "no_leader_ms", of: try run("sweep FILE --vary seed=1...4 --until 2s --csv", on: scenario))
    #expect(outages.count == 4 && outages[0] == 0 && outages.allSatisfy { $0 == 0 } == isSpared, "\(outages)")
  }

  @Test func `a point that falls behind is overloaded, and one that's only slow isn't`() throws {
    let sweep = "sweep web-tiers --seeds 1 --until 4s --vary "
    #expect(
      try run(sweep + "web=2 --set rate=130 --force -o FILE", on: "", named: "a.svg").output.contains(
        "overloaded"))
    #expect(
      try String(contentsOfFile: program.folder + "/a.svg", encoding: .utf8).contains("Failures or harm"))
    let slow = try run(sweep + "delay=150ms --set workers=100").output
    #expect(slow.contains("% waiting") && !slow.contains("overloaded"), "\(slow)")
  }

  @Test func `the median of two seeds is halfway between them`() throws {
    let sweep = "sweep queue-server --vary loss=10% --seeds 2 --until 2s --measure throughput"
    let rates = try column("throughput", of: try run(sweep + " --csv"))
    let median = try #require(try run(sweep + " --json").output.firstMatch(of: #/"median" ?: ?([\d.]+)/#))
    #expect(rates[0] != rates[1] && Double(median.1) == (rates[0] + rates[1]) / 2)
  }

  @Test func `a chart gives all of its conditions`() throws {
    let settings = "web=3 workers=2 databases=1 cache=on policy=random balancers=1 queue_cap=50 timeout=3s"
    let options = settings.split(separator: " ").map { " --set \($0)" }.joined()
    _ = try run(
      "sweep web-tiers --vary rate=10,20 --seeds 1 --until 1s --force -o FILE" + options, on: "",
      named: "a.svg")
    let chart = try String(contentsOfFile: program.folder + "/a.svg", encoding: .utf8)
    #expect(chart.lowercased().contains("runs of 1") && !chart.contains("…"))
  }

  @Test(arguments: [
    ("sweep rpc --vary delay=2,000ms", "a comma separates values"),
    ("sweep rpc --vary loss=0 --until 10002s", "last 10002s, and has to be within 10000s"),
  ])
  func `a sweep that can't be what was meant is refused`(line: String, cause: String) throws {
    let result = try run(line)
    #expect(result.exitCode == 64 && result.errors.contains(cause), "\(result.errors)")
  }

  @Test func `an assignment takes what its folder lacks from the built-in course, and nothing else does`()
    throws
  {
    try SampleChallenge.install(in: program.folder + "/own")
    let text = "netsplit assignment 1\nname both\nlesson timeouts\nchallenge \(SampleChallenge.id)\n"
    let folder = " --lessons \(program.folder)/own"
    let checked = try run("check FILE" + folder, on: text, named: "both.txt")
    #expect(checked.exitCode == 0, "\(checked.errors)")
    let script = "cd && \(BuiltProgram.path("netsplit")) assignment both.txt timeouts --id a --plain\(folder)"
    let opened = try ProcessRun(["/bin/sh", "-c", script], environment: ["HOME": program.folder])
    #expect(opened.exitCode == 0 && opened.output.contains("Hand in both-a.submission"), "\(opened.errors)")
    #expect(try run("recap timeouts" + folder).exitCode == 64)

    let replayed = try run("replay \(program.folder)/both-a.submission --headless")
    #expect(replayed.exitCode == 65 && replayed.errors.contains("this is a submission"))
  }
}
