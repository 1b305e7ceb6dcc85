import Checkers
import Engine
import Lessons
import Maelstrom
import Sampling
import Sessions
import Systems
import TUI
import Testing

@testable import App
@testable import NodeRunner

/// Whatever netsplit writes about a session, it can read back as the same run.
@Suite(.long, .serialized)
struct ReadBackTests {
  private static let seeds: [UInt64] = Array(1...Sample.count(1, full: 20))
  /// Calls three of the four services, logs awkward text, and answers whatever it's asked.
  private static let node = """
    def handle(m, body):
        if m["src"].startswith("c"):
            log('100% "sure"\\t\\x1b[2J \\u202e')
            for service in ("lin-kv", "seq-kv", "lin-tso"):
                send(service, type="ts" if service == "lin-tso" else "read", key=1, msg_id=1)
            send(nodes[-1], type="hello")
            reply(m, **{key: body[key] for key in body if key == "echo"})
    serve(handle)
    """

  @Test(arguments: Sample.of(Catalog.netsplit.names, examples: Sample.systems), seeds)
  func `a random session with a built-in system`(_ system: String, seed: UInt64) throws {
    var recorded = try RecordedApp()
    try recorded.app.open(system: system, seed: seed)
    let session = try Self.checkRandomSession(in: &recorded, Random(seed: seed, stream: system))

    let history = HistoryText.lines(of: History(of: session.worldAtEnd))
    #expect(HistoryText.lines(of: try HistoryText.read(history.joined(separator: "\n"))) == history)
  }

  @Test(
    .needsVirtualTime,
    arguments: Sample.of([Workload.echo, .broadcast, .linKV, .kafka, .txnListAppend], every: 3), seeds)
  func `a random session with the learner's nodes`(_ workload: Workload, seed: UInt64) throws {
    var random = Random(seed: seed, stream: workload.rawValue)
    var options = ClusterOptions(workload: workload, nodeCount: 1 + Int(random.below(4)))
    options.latency = .milliseconds(10)
    var recorded = try RecordedApp(script: Self.node, options, seed: seed)
    _ = try Self.checkRandomSession(in: &recorded, random)
  }

  @Test(arguments: Catalog.netsplit.names)
  func `a script of random faults`(_ name: String) throws {
    let system = try Catalog.netsplit.entry(named: name)
    let chaos = Chaos(system, until: nil, kinds: FaultKind.allCases)
    let run = chaos.play(try chaos.plan(1), seed: 1)
    let commandText = CommandText(roster: run.world.roster, schema: system.schema)
    let lines = ScriptText.print(Script(commands: run.commands), commandText: commandText)
    #expect(try ScriptText.read(lines, commandText: commandText).commands == sortedByPosition(run.commands))
  }

  @Test func `a service can be named wherever a node can`() throws {
    var recorded = try RecordedApp(script: Self.node, ClusterOptions(workload: .echo, nodeCount: 2))
    recorded.type("seek 1s", "select lin-kv")
    recorded.press([.character("v")])
    #expect(try recorded.quit().first?.viewedNode == "lin-kv")

    let label = Claim.label(EventLabel(EventName("lin-kv", 1), EventName("n0", 2), .before))
    var reader = try TokenReader(label.text)
    #expect(try Claim(&reader) == label)
  }

  @Test func `the clocks under the picture`() throws {
    var recorded = try RecordedApp(script: Self.node, ClusterOptions(workload: .echo, nodeCount: 2))
    recorded.type("seek 100ms", "clocks vector")
    #expect(try recorded.quit().first?.view?.clocks == "vector")
  }

  @Test func `the request that was followed, and the clocks' offsets`() throws {
    var recorded = try RecordedApp()
    try recorded.app.open(system: "raft")
    recorded.type("seek 3s", "follow 2")
    let offset = try recorded.play.world.node(NodeID(0)).clockError
    let recording = try #require(try recorded.quit().first)
    #expect(recording.view?.request == "2")
    #expect(offset != .zero && recording.runs.first?.scenario.maxClockOffset == .milliseconds(15))
  }

  @Test func `the moves that are undone together`() throws {
    var recorded = try RecordedApp()
    try recorded.app.open(system: "raft")
    recorded.type("crash n1 n2")
    let note = ResumeNote(of: try recorded.play)
    let recording = try #require(try recorded.quit().first)
    #expect(note != ResumeNote() && ResumeNote(json: recording.resumeNote) == note)
  }

  @Test func `the longest names that a lesson allows`() throws {
    let name = String(repeating: "a", count: TextLimits.maxIdentifierLength)
    var session = Session(Scenario(playground: Catalog.template, seed: 1), name: name)
    session.bookmark(name)
    let step = StepReference(lesson: name, step: name)
    let text = RecordingText.lines(of: session, in: step).joined(separator: "\n") + "\n"
    let recording = try RecordingText.read(text, systems: .netsplit).recording
    #expect(recording.lesson == step && recording.bookmarks.map(\.name) == [name])
  }

  @Test func `a partition of the largest cluster`() throws {
    var options = ClusterOptions(workload: .echo, nodeCount: ClusterOptions.nodeCounts.upperBound)
    options.clientsPerNode = ClusterOptions.clientCountsPerNode.upperBound
    let text = CommandText(roster: options.roster)
    let partition = Command.fault(.partition([[NodeID(0)], Array(options.roster.ids.dropFirst())]))
    #expect(try text.parse(text.print(partition)) == partition)
  }

  @Test func `keys never select a service that isn't drawn`() throws {
    var recorded = try RecordedApp(script: Self.node, ClusterOptions(workload: .echo, nodeCount: 2))
    recorded.type("seek 1s")
    var selected: Set<String> = []
    for key in "123456".unicodeScalars.map(Key.character) + Array(repeating: .right, count: 10) {
      recorded.press([key])
      let play = try recorded.play
      if let node = play.selection?.node { selected.insert(play.roster.name(node)) }
    }
    #expect(selected.isSuperset(of: ["lin-kv", "seq-kv", "lin-tso"]) && !selected.contains("lww-kv"))
  }

  /// Plays at random, and compares the session with both its automatic recording and a saved one.
  private static func checkRandomSession(in recorded: inout RecordedApp, _ random: Random) throws -> Session {
    var random = random
    recorded.type("seek 100ms")
    let note = Claim.note(#""é" \\ | #1 truncated"#)
    _ = recorded.app.updatePlay { play in
      play.apply(.record(note))
      return []
    }
    for _ in 0..<40 { try act(in: &recorded, &random) }
    recorded.type("compare off")
    // A run that has only just been restarted has nothing to record.
    if try !recorded.play.controller.hasActivity { recorded.type("seek 50ms") }
    recorded.type("save-run saved.netsplit")
    let play = try recorded.play
    let session = play.session
    for recording in [try recorded.read("saved.netsplit"), try #require(try recorded.quit().first)] {
      let run = try #require(recording.runs.last)
      #expect(run.name == session.name && run.commands == session.branches.commands)
      let replay = WorldDriver(playing: run).world
      #expect(ReplayMismatch(of: run, replayedAs: replay) == nil)
      #expect(RunDigest(of: replay) == RunDigest(of: session.worldAtEnd))
      #expect(recording.bookmarks.map(\.name) == session.bookmarks.map(\.name))
      for (read, original) in zip(recording.bookmarks, session.bookmarks) {
        #expect(
          RunDigest(of: WorldDriver(playing: read).world)
            == RunDigest(of: WorldDriver(playing: original).world))
      }
      #expect(recording.viewedNode == play.controller.audience.node.map(play.roster.name))
      #expect(recording.claims.first == note && recording.claims == play.controller.claims)
    }
    let replay = try recorded.replay(at: #require(recorded.files.listRecordings().first).path)
    for index in replay.attempts.indices { _ = try replay.simulate(attempt: index) }
    return session
  }

  /// Every key with a binding, except those that can leave the run or take seconds.
  private static let keys = CommandTable.bindings.flatMap(\.keys).filter { key in
    !["q", "?", "X", "ctrl-c", "ctrl-z", "E", "O", "]"].map(Key.init).contains(key)
  }

  private static func act(in recorded: inout RecordedApp, _ random: inout Random) throws {
    func pick<Element>(_ elements: [Element]) -> Element {
      elements[Int(random.below(Int64(elements.count)))]
    }
    let play = try recorded.play
    let node = pick(play.roster.nodes)
    let other = pick(play.roster.names)
    let digit = Key.character(pick(Array("123456789".unicodeScalars)))
    let commands = [
      "crash \(node)", "restart \(node)", "freeze \(node) for 50ms", "isolate \(node)", "heal",
      "partition \(node) | rest", "cut \(node)-\(other)", "link \(other)>\(node) 30ms loss 5%",
      "clock \(node) -40ms drift 500ppm", "node-view \(node)", "node-view off", "undo", "undo", "redo",
      "bookmark \(pick(["one", "two-b", "run"]))", "replay one as again with slow \(node) 2", "compare off",
      "pause",
    ]
    switch pick(Array(0..<10)) {
    case 0...2: recorded.type(pick(commands))
    case 3, 4:
      // Seeking back makes the next command start a branch.
      let milliseconds = Int(play.session.end.microseconds / 1_000) + pick([-150, -20, 30, 200])
      recorded.type("seek \(max(0, milliseconds))ms")
    case 5: recorded.press([digit, .character(pick(Array("vcCfspxkah".unicodeScalars))), digit, .enter])
    case 6: recorded.press([.character(pick(["m", "a", "k"])), pick([.left, .right, .down]), .enter])
    default: recorded.press([pick(keys), pick(keys)])
    }
    recorded.app.tick(.milliseconds(20))
  }
}
