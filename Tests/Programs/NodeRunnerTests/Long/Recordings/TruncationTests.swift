import Engine
import Maelstrom
import Sessions
import Testing

@testable import App
@testable import NodeRunner

/// Nodes can write more than a recording holds.
@Suite(.long, .serialized)
struct TruncationTests {
  /// Sends a service 200 kB for every request.
  private static let node = """
    def handle(m, body):
        if m["src"].startswith("c"):
            send("lww-kv", type="write", key=1, value="x" * 200000, msg_id=1)
            reply(m, echo=body["echo"])
    serve(handle)
    """

  /// Plays until its nodes have written at least this share of what fits.
  private func fill(_ recorded: inout RecordedApp, to share: Double) throws {
    let interval = try recorded.play.session.scenario.workload.interval
    let requestCount = Int(share * Double(Truncation.maxOutputBytes)) / 200_000 + 1
    recorded.type("seek \((interval * requestCount).text)")
  }

  /// Replays a recording, and returns where that stops for lack of output.
  private func truncation(of recording: Recording?) throws -> Truncation? {
    let run = try #require(recording?.runs.last)
    return Truncation(of: run, replayedAs: WorldDriver(playing: run).world)
  }

  @Test(.needsVirtualTime) func `saving, quitting and opening all say where the recording stops`() throws {
    var recorded = try RecordedApp(script: Self.node, ClusterOptions(workload: .echo, nodeCount: 1))
    try fill(&recorded, to: 1.1)
    let statusWhenFull = try recorded.play.status
    recorded.type("save-run big.netsplit")
    let statusWhenSaved = try recorded.play.status
    let saved = try recorded.read("big.netsplit")
    let replay = try recorded.replay(at: "big.netsplit").simulate(attempt: 0) as? ReplayedRun
    guard let replay, let cut = try truncation(of: saved) else {
      Issue.record("The replay doesn't know that it was cut short")
      return
    }
    #expect(try cut.time > .zero && cut.time < recorded.play.session.end)
    #expect(replay.end < cut.time && replay.play.session.worldAtEnd.stopReason == nil)
    #expect(try truncation(of: recorded.quit().first) == cut)
    for message in [statusWhenFull, statusWhenSaved, replay.remark, recorded.app.finishSaving()] {
      #expect(message?.hasPrefix(cut.summary) == true)
    }
  }

  @Test(.needsVirtualTime) func `two runs that each fit are both recorded in full`() throws {
    var recorded = try RecordedApp(script: Self.node, ClusterOptions(workload: .echo, nodeCount: 1))
    try fill(&recorded, to: 0.6)
    recorded.type("reset step")
    #expect(try recorded.play.session.end == .zero)
    try fill(&recorded, to: 0.8)
    let recordings = try recorded.quit()
    #expect(recordings.count == 2 && recorded.app.finishSaving() == nil)
    for recording in recordings { #expect(try truncation(of: recording) == nil) }
  }

  @Test(.needsVirtualTime, arguments: [1, 8])
  func `log lines give way, so that every event is recorded`(seekCount: Int) throws {
    // Together, these write 1.5 times what fits, and the messages alone 0.8 times.
    let chatty = Self.node.replacing("200000", with: "12000").replacing(
      "        reply(", with: "        for _ in range(40): log('y' * 280)\n        reply(")
    var recorded = try RecordedApp(script: chatty, ClusterOptions(workload: .echo, nodeCount: 1))
    let interval = try recorded.play.session.scenario.workload.interval
    for number in 1...seekCount { recorded.type("seek \((interval * (800 * number / seekCount)).text)") }
    recorded.type("crash n0")
    let runs = try recorded.quit().compactMap(\.runs.last)
    let run = try #require(runs.first { !$0.commands.isEmpty })
    let world = WorldDriver(playing: run).world
    #expect(run.isInSync(with: world) == true && world.operationCount >= 799)
    #expect(recorded.app.finishSaving() == nil)
  }

  @Test func `a failed test says that its recording stops early`() throws {
    let shell = try LearnerShell()
    let program = try #require(ScriptedCluster.program(Self.node).command.last)
    try TextFile.create(shell.folder.path + "/node.py", program)
    let options = "--node-count 1 --nemesis none --rate 50 --time-limit 2 --max-messages-per-op 0 --no-shrink"
    let test = try shell.run("netsplit test echo \(options) --seeds 1 --save big.netsplit -- python3 node.py")
    let lines = try TextFile(reading: shell.folder.path + "/big.netsplit").lines
    let summary = try #require(Truncation(in: lines)).summary
    #expect(test.errors.contains(summary))
    #expect(try shell.run("netsplit replay --headless big.netsplit").errors.contains(summary))
  }

  @Test func `a truncated bookmark isn't mistaken for the current run`() {
    let current = Truncation(in: ["run main", "2s truncated", "3s reached", #"note "1s truncated""#])
    #expect(current == Truncation(at: .zero + .seconds(2)))
    let bookmark = Truncation(in: ["run main"], after: current)
    #expect(bookmark?.time == current?.time && bookmark?.summary != current?.summary)
  }
}
