import Engine
import Maelstrom
import Platform
import Sampling
import Sessions
import Testing

@testable import NodeRunner

@Suite(.long, .serialized) struct ProgramReplayTests {
  private func gossipers() throws -> ScriptedCluster {
    var cluster = ScriptedCluster(ScriptedCluster.gossip, .broadcast, nodes: 2)
    for value in 1...3 { try cluster.run("op c1 broadcast \(value)") }
    return cluster
  }

  private func read(_ lines: [String]) throws -> Recording {
    let text = lines.joined(separator: "\n") + "\n"
    return try RecordingText.read(text, systems: Catalog([]).readingProgramRecordings).recording
  }

  @Test func `rewinding needs no process, but going further does`() throws {
    var cluster = try gossipers()
    let digest = cluster.world.digest
    cluster.cluster.stop()
    cluster.session.seek(to: .zero)
    cluster.session.seek(to: cluster.session.end)
    #expect(cluster.world.digest == digest && cluster.world.stopReason == nil)
    #expect(try cluster.read("c1") == nil)
    #expect(cluster.world.stopReason != nil && cluster.cluster.table.processCounts == (2, 0))
  }

  @Test(.needsVirtualTime)
  func `a branch gets a process with the right past, and old ones are ended`() throws {
    var cluster = try gossipers()
    for value in 10...13 {
      cluster.session.seek(to: .zero + .milliseconds(100 - value))
      try cluster.run("op c1 broadcast \(value)")
      #expect(try cluster.read("c2") == [1, .int(value)])
    }
    #expect(cluster.cluster.table.processCounts == (10, 4) && cluster.problemKinds == [])
    #expect(cluster.cluster.verifyRepeatability() == nil)
  }

  @Test(.needsVirtualTime)
  func `a lookahead and its run don't keep restarting each other's processes`() throws {
    var cluster = try gossipers()
    var lookahead = cluster
    for value in 10...13 {
      try lookahead.run("op c1 broadcast \(value)")
      try cluster.run("op c1 broadcast \(value + 10)")
    }
    #expect(cluster.startCount == 4)
  }

  @Test(.needsVirtualTime) func `a program that reads the host's state is caught diverging`() throws {
    let script = "serve(lambda m, body: reply(m, id=open('/proc/sys/kernel/random/uuid').read()))"
    var cluster = ScriptedCluster(script, .uniqueIDs)
    let firstID = try #require(try cluster.ask("c1", "generate")?["id"]?.string)
    _ = try cluster.ask("c1", "generate")
    let divergence = try #require(cluster.cluster.verifyRepeatability())
    #expect(
      divergence.original?.contains(firstID.prefix(36)) == true && divergence.replayed != divergence.original)
    cluster.session.seek(to: .zero + .milliseconds(100))
    #expect(try cluster.ask("c1", "generate") != nil)
    #expect(cluster.problemKinds == [.divergence])
  }

  @Test(.needsVirtualTime) func `an interruption only stops the world that was waiting`() throws {
    let script =
      "def handle(m, body):\n    while body['echo'] == 'spin': pass\n    reply(m, echo=1)\nserve(handle)"
    var cluster = ScriptedCluster(script)
    var stuck = cluster
    detachThread { [programs = cluster.cluster] in
      sleepThread(for: .milliseconds(300))
      programs.interrupt()
    }
    try stuck.run("op c1 echo spin")
    #expect(stuck.world.stopReason != nil && stuck.problemKinds == [])
    #expect(try cluster.ask("c1", "echo hello")?["echo"] == 1)
  }

  @Test func `real time works, and says so`() throws {
    var program = ScriptedCluster.program(ScriptedCluster.gossip)
    program.isRealTime = true
    var cluster = ScriptedCluster(program, ClusterOptions(workload: .broadcast, nodeCount: 1))
    try cluster.run("op c1 broadcast 7")
    while cluster.world.history[0].status == .pending { try cluster.run() }
    #expect(cluster.world.history[0].isAcknowledged)
    let kinds: [NodeProblem.Kind] = cluster.world.nodeProblems.map(\.kind)
    #expect(kinds == [.realTime] && !cluster.cluster.isRepeatable)
  }

  @Test(arguments: [true, false])
  func `a recording replays its runs and bookmarks without the program`(isIncremental: Bool) throws {
    var cluster = try gossipers()
    var lines = [RecordingText.header] + cluster.session.takeLines()
    let bookmarkDigest = cluster.world.digest
    cluster.session.bookmark("before")
    lines += cluster.session.takeLines()
    cluster.session.seek(to: .zero + .milliseconds(100))
    for command in ["partition n0 | n1", "crash n0", "restart n0", "heal", "op c2 broadcast 9", "op c1 read"]
    {
      try cluster.run(command)
      lines += cluster.session.takeLines()
    }
    cluster.session.finish()
    lines =
      isIncremental ? lines + cluster.session.takeLines() : RecordingText.lines(of: cluster.session, in: nil)
    let outputLines = lines.filter { $0.hasPrefix(OutputLogCursor.linePrefix) }
    #expect(Set(outputLines).count == outputLines.count && !lines.contains { $0.contains("python") })

    let recording = try read(lines)
    let run = try #require(recording.runs.last)
    var replay = Session(resuming: run)
    #expect(run.isInSync(with: replay.world) == true && replay.world.stopReason == nil)
    #expect((0..<replay.world.traceCount).map(replay.world.traceView) == cluster.trace)
    #expect(WorldDriver(playing: try #require(recording.run(named: "before"))).world.digest == bookmarkDigest)
    let copy = try #require(try read(RecordingText.lines(of: replay, in: nil)).runs.last)
    #expect(WorldDriver(playing: copy).world.digest == cluster.world.digest)

    try replay.submit(replay.commandText.parse("op c1 read"))
    replay.advance(by: .seconds(1))
    #expect(replay.world.stopReason == .halted(since: run.end.instant, reason: Halt.notRecorded.description))
  }
}

@Suite(.long) struct RecordedOutputTests {
  private static let head = """
    netsplit recording 2
    run main
    system own-echo version 1 nodes 1 clients 1 topology grid latency 0s constant

    """

  @Test func `any output survives the round trip`() throws {
    let text = "\t100% \u{1B}[2J \u{301}\r\u{2028} %9; é"
    let events: [Reaction.Event] = [
      .output(OutputLine(text)), .output(OutputLine("")), .log(printableExcerpt(of: text)), .partial("{"),
      .warning(code: "busy-poll", detail: ""), .exit(status: 3),
    ]
    let line = ReactionText.line(of: Reaction(events: events, sleep: 1_000), key: .max)
    _ = try TextFile(Array(line.utf8), path: "recording")
    let (key, reaction) = try ReactionText.read(line, line: 1)
    #expect(key == .max && reaction.events == events && reaction.sleep == 1_000)
  }

  @Test(arguments: [
    ">", ">! -", ">a", ">a 0", ">a -5", ">a 9223372036854775807", ">a -\t", ">a -\trun ls", ">a -\texit 999",
    ">a -\tout %", ">a -\tout %d800;", ">a -\texit 1\terr more", ">\u{301}a -",
  ])
  func `a damaged line is rejected`(_ line: String) {
    let error = #expect(throws: Diagnostic.self) {
      try RecordingText.read(Self.head + line + "\n", systems: Catalog([]).readingProgramRecordings)
    }
    #expect(error?.line == 4)
  }

  @Test(arguments: ["", "nodes lin-kv\nclient x near lin-kv\n0s op x echo 1\n", "nodes a b c\n"])
  func `a recording with no output runs whatever its roster is`(_ rest: String) throws {
    let catalog = Catalog([]).readingProgramRecordings
    let run = try #require(try RecordingText.read(Self.head + rest, systems: catalog).recording.runs.last)
    let world = Session(run.scenario).world
    #expect((world.stopReason == nil) == rest.contains("lin-kv"))
  }

  @Test func `only a recording can name a workload`() {
    let line = String(Self.head.split(separator: "\n")[2])
    #expect(throws: Diagnostic.self) {
      try ScenarioText.read([line], systems: Catalog([]).readingProgramRecordings)
    }
  }
}
