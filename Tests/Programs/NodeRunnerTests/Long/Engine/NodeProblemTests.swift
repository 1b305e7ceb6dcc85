import Engine
import Maelstrom
import Sampling
import Sessions
import Testing

@testable import NodeRunner

@Suite(.long, .serialized)
struct NodeProblemTests {
  /// A program with one bug, and some text that its problem has to show.
  struct Mistake: CustomTestStringConvertible {
    let kind: NodeProblem.Kind
    let script: String
    let evidence: String

    init(_ kind: NodeProblem.Kind, script: String, shows evidence: String = "") {
      self.kind = kind
      self.script = script
      self.evidence = evidence
    }

    /// A program that starts properly, and runs `statement` when it gets a request.
    init(_ kind: NodeProblem.Kind, _ statement: String, shows evidence: String = "") {
      self.init(kind, script: "def handle(m, body):\n    \(statement)\nserve(handle)", shows: evidence)
    }

    var testDescription: String { "\(kind.rawValue): \(script)" }
  }

  static let protocolMistakes = [
    Mistake(.invalidJSON, #"print("got \x1b[2J it", flush=True)"#, shows: "[2J it"),
    Mistake(.invalidJSON, "print(m, flush=True)", shows: "'src'"),
    Mistake(.invalidJSON, #"os.write(1, b"\xff\xfe\n")"#),
    Mistake(.malformedMessage, "print(json.dumps(body), flush=True)", shows: "hello"),
    Mistake(.malformedMessage, "print(json.dumps({**m, 'extra': 1}), flush=True)", shows: "extra"),
    Mistake(.missingNewline, "print(json.dumps(m), end='', flush=True)", shows: "hello"),
    Mistake(.missingNewline, "print(json.dumps(m) * 2, flush=True)", shows: "}{"),
    Mistake(.noOutput, script: "for line in sys.stdin: print(line)", shows: "node_ids"),
    Mistake(.noOutput, script: "while True: time.sleep(1)"),
    Mistake(.noInitOK, script: "for line in sys.stdin: send('lin-tso', src='n0', type='nothing')"),
    Mistake(.wrongSource, "reply(m, src='n7', echo='hello')", shows: "n7"),
    Mistake(.wrongSource, "send('lin-kv', src='c1', type='read')", shows: "c1"),
    Mistake(.unknownDestination, "send('n9', type='ping')", shows: "n9"),
    Mistake(.unknownDestination, "send('c9', type='ping')", shows: "c9"),
    Mistake(.missingInReplyTo, "send('c1', type='echo_ok', echo='hello')", shows: "echo_ok"),
    Mistake(.unexpectedReply, "send('c1', type='echo_ok', in_reply_to=2**63 - 1)", shows: "echo_ok"),
    Mistake(.unexpectedReply, "send('c0', type='echo_ok', in_reply_to=-2**63)", shows: "echo_ok"),
    Mistake(.malformedReply, "reply(m, type='echo', echo='hello')", shows: "hello"),
    Mistake(.malformedReply, "reply(m)", shows: "echo_ok"),
  ]

  static let fatalMistakes = [
    Mistake(.exit, "body['oops']", shows: "KeyError: 'oops'"),
    Mistake(.exit, script: "log('done')", shows: "done"),
    Mistake(.exit, "os.kill(os.getpid(), 9)", shows: "9"),
    Mistake(.endlessLoop, "while True: pass"),
    Mistake(.outputFlood, "while True: os.write(2, b'x\\n' * 30000)"),
    Mistake(.runawayFork, "while os.fork(): pass\n    time.sleep(100)"),
  ]

  /// Runs the program, and checks that it has exactly the expected problem.
  private func run(_ mistake: Mistake) throws -> ScriptedCluster {
    var cluster = ScriptedCluster(mistake.script)
    try cluster.run("op c1 echo hello", for: .seconds(11))
    #expect(cluster.problemKinds == [mistake.kind])
    let problem = try #require(cluster.world.nodeProblems.first)
    #expect(problem.message.hasPrefix("n0 ") && !problem.fix.isEmpty)
    #expect(mistake.evidence.isEmpty || problem.message.contains(mistake.evidence))
    #expect(!problem.message.unicodeScalars.contains { $0 != "\n" && isForbiddenInText($0) })
    let notes = cluster.trace.filter {
      if case .note(let note) = $0.content, case .problem? = note.parts.first { true } else { false }
    }
    #expect(notes.map(\.time) == [problem.time])
    #expect(cluster.world.history.map(\.isAcknowledged) == [false])
    return cluster
  }

  @Test(.needsVirtualTime, arguments: protocolMistakes)
  func `a protocol error leaves the node running`(_ mistake: Mistake) throws {
    #expect(try run(mistake).world.condition(of: NodeID(0)) == .up)
  }

  @Test(.needsVirtualTime, arguments: fatalMistakes)
  func `a program that ends takes its node down`(_ mistake: Mistake) throws {
    let cluster = try run(mistake)
    #expect(cluster.world.condition(of: NodeID(0)) == .down)
    #expect(cluster.cluster.table.processCounts.running == 0 && cluster.logs.count < 50)
  }

  @Test(arguments: [\NodeProgram.command[0], \.supervisorPath, \.workingDirectory] as [PathOfProgram])
  func `a missing file keeps the node from starting`(_ path: PathOfProgram) {
    var program = ScriptedCluster.program("serve()")
    program[keyPath: path] = "/no/such/file"
    let cluster = ScriptedCluster(program, ClusterOptions(workload: .echo, nodeCount: 1))
    #expect(cluster.problemKinds == [.cannotStart] && cluster.world.condition(of: NodeID(0)) == .down)
  }

  typealias PathOfProgram = WritableKeyPath<NodeProgram, String> & Sendable

  @Test func `topology needs an answer too`() throws {
    let script = "me = 'n0'\nreply(json.loads(input()))\nsys.stdin.read()"
    var cluster = ScriptedCluster(script, .broadcast)
    try cluster.run(for: .seconds(11))
    #expect(cluster.problemKinds == [.noTopologyOK])
  }

  @Test func `a repeated mistake is reported a few times, and later messages still get through`() throws {
    var cluster = ScriptedCluster("serve(lambda m, body: (print('oops'), reply(m, echo=body['echo'])))")
    for _ in 0..<6 { #expect(try cluster.ask("c1", "echo hello")?["echo"] == "hello") }
    #expect(cluster.problemKinds == [.invalidJSON, .invalidJSON, .invalidJSON])
  }

  @Test func `a newline may come a moment late`() throws {
    let script = """
      def print(text, flush):
          os.write(1, text.encode())
          time.sleep(0.005)
          os.write(1, b"\\n")
      serve(lambda m, body: reply(m, echo=body["echo"]))
      """
    var cluster = ScriptedCluster(script)
    #expect(try cluster.ask("c1", "echo hello")?["echo"] == "hello")
    #expect(cluster.problemKinds == [])
  }

  @Test(.needsVirtualTime) func `busy polling is only a warning`() throws {
    let script = """
      import select
      me = "n0"
      while True:
          if select.select([0], [], [], 0)[0]:
              reply(json.loads(os.read(0, 9999)))
      """
    var cluster = ScriptedCluster(script)
    try cluster.run()
    #expect(cluster.problemKinds == [.busyPolling] && NodeProblem.Kind.busyPolling.isWarning)
    #expect(cluster.world.programNodes[0].isInitialized)
  }

  @Test(.needsVirtualTime) func `a storm within one instant stops the run`() throws {
    var cluster = ScriptedCluster("serve(lambda m, body: send(me, type='again'))", latency: .zero)
    try cluster.run("op c1 echo hello")
    #expect(cluster.problemKinds == [.messageStorm])
    #expect(cluster.world.stopReason != nil)
  }

  @Test(.needsVirtualTime) func `a full table stops the run, and a new seed makes room`() throws {
    let script = "serve(lambda m, body: [send(me, type='more', data='x' * 999) for _ in range(2)])"
    var options = ClusterOptions(workload: .echo, nodeCount: 1)
    options.latency = .milliseconds(1)
    let table = BehaviorTable(program: ScriptedCluster.program(script), maxBytes: 500_000)
    for seed: UInt64 in [1, 2] {
      var session = Session(
        Scenario(system: SystemEntry(options, table: table), seed: seed, roster: options.roster))
      try session.submit(session.commandText.parse("op c1 echo hello"))
      session.advance(by: .seconds(60))
      #expect(session.world.stopReason != nil)
      #expect((100...500).contains(session.world.messageCounts.betweenServers))
    }
  }
}
