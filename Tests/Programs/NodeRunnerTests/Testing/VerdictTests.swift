import Engine
import Figures
import Maelstrom
import Sampling
import Testing

@testable import NodeRunner

/// Runs small programs that are wrong in ways that are easy to miss, or to blame on something else.
@Suite(.serialized) struct VerdictTests {
  private func judge(_ script: String, _ workload: Workload, nodes: Int = 1, rate: Double = 10) throws
    -> TestFailure?
  {
    var plan = TestPlan(cluster: ClusterOptions(workload: workload, nodeCount: nodes))
    plan.nemeses = []
    plan.rate = rate
    plan.timeLimit = .seconds(2)
    return try #require(ProgramTest(plan, ScriptedCluster.program(script)).run(Trial(seed: 0, of: plan)))
      .failure
  }

  /// Returns an echo node that does something else first, from its third request on.
  private func echo(then statement: String) -> String {
    """
    def handle(m, body):
        if body["msg_id"] >= 3:
            \(statement)
        reply(m, echo=body["echo"])
    serve(handle)
    """
  }

  @Test(
    .long,
    .needsVirtualTime,
    arguments: [
      ("time.sleep(1e9)", "stopped-answering"), ("if me == 'n1': return", "stopped-answering"),
      ("return reply(m, type='error', code=11)", "stopped-serving"),
      ("if body['msg_id'] == 3: time.sleep(12)", nil),
      ("if me == 'n1': return reply(m, type='error', code=11)", nil),
    ] as [(String, String?)])
  func `an outage fails a test only if it never ends`(statement: String, kind: String?) throws {
    let failure = try judge(echo(then: statement), .echo, nodes: 2)
    #expect(failure?.kind.name == kind, "\(failure?.explanation ?? "it passed")")
  }

  /// The thread keeps the process alive, and if it's chatty, buries the error under hundreds of lines.
  @Test(.needsPython, .needsVirtualTime, arguments: [0, 1, 3], ["pass", "log('tick')"])
  func `a silent node's error comes before any guess`(fatalRequest: Int, chatter: String) throws {
    let script = """
      import threading
      def tick():
          while True:
              time.sleep(0.1)
              \(chatter)
      threading.Thread(target=tick).start()
      def count(number):
          return 1 / (number - \(fatalRequest))
      def handle(m, body):
          count(body["msg_id"])
          reply(m, echo=body["echo"])
      count(0)
      serve(handle)
      """
    let lines = try #require(try judge(script, .echo)).explanation.split(separator: "\n")
    #expect(lines.dropLast().contains { $0.hasPrefix("  ZeroDivisionError") }, "\(lines)")
  }

  @Test(.needsPython, .needsVirtualTime, arguments: [true, false])
  func `a silent node that had no error isn't said to have one`(logs: Bool) throws {
    let statement = logs ? "return log('busy')" : "return"
    let explanation = try #require(try judge(echo(then: statement), .echo)).explanation
    #expect(explanation.contains("The end of n0's standard error:\n  busy") == logs, "\(explanation)")
    #expect(!explanation.contains("that error") && explanation.contains("Look for a lock"), "\(explanation)")
  }

  @Test(.long, .needsVirtualTime) func `a slow start delays the requests and faults, and skips none`() throws
  {
    var plan = TestPlan(cluster: ClusterOptions(workload: .echo, nodeCount: 2))
    plan.timeLimit = .seconds(2)
    let pause = Disruption(.pause([NodeID(0)]), from: .zero + .seconds(1), to: .zero + .seconds(2))
    let trial = Trial(seed: 0, disruptions: [pause], end: pause.end)
    let results = try [0, 7, 11].map { seconds in
      let program = ScriptedCluster.program("time.sleep(\(seconds))\n" + echo(then: "pass"))
      return try #require(ProgramTest(plan, program).run(trial))
    }
    let (prompt, slow, tooSlow) = (results[0], results[1], results[2])
    #expect(slow.failure == nil && slow.statistics.servedCount == prompt.statistics.servedCount)
    // Shrinking runs the result's trial again, but the report has to match the recording.
    #expect(slow.trial == trial && slow.faults.first?.hasPrefix("From 8") == true, "\(slow.faults)")
    #expect(tooSlow.failure?.kind.isNodeProblem == true)
  }

  @Test(.needsPython, .needsVirtualTime) func `a node that still reads, but no longer writes, fails`() throws
  {
    let script = """
      seen = []
      def handle(m, body):
          if body["type"] == "read":
              reply(m, value=seen or None)
          elif len(seen) < 2:
              seen.append(body["element"])
              reply(m)
      serve(handle)
      """
    #expect(try judge(script, .gSet)?.kind.name == "stopped-answering")
  }

  @Test(.needsPython, .needsVirtualTime, arguments: [(true, 0, true), (true, 20, false), (false, 0, false)])
  func `a pass has a caveat if races matter and nothing overlapped`(
    usesService: Bool, latency: Int, hasCaveat: Bool
  ) throws {
    let script = """
      waiting = []
      def handle(m, body):
          if m["src"] == "lin-tso":
              reply(waiting.pop(0), id=body["ts"])
          elif \(usesService ? "True" : "False"):
              waiting.append(m)
              send("lin-tso", type="ts", msg_id=1)
          else:
              reply(m, id=[m["src"], body["msg_id"]])
      serve(handle)
      """
    var plan = TestPlan(cluster: ClusterOptions(workload: .uniqueIDs, nodeCount: 2))
    plan.cluster.latency = .milliseconds(latency)
    plan.nemeses = []
    plan.rate = 50
    plan.timeLimit = .seconds(1)
    let result = try #require(
      ProgramTest(plan, ScriptedCluster.program(script)).run(Trial(seed: 0, of: plan)))
    #expect(result.failure == nil)
    #expect((plan.overlapCaveat(result.statistics) != nil) == hasCaveat)
  }

  @Test(.needsPython, .needsVirtualTime, arguments: [("n3", true), ("n0 n1 n2 n3", false)])
  func `a pass says if most requests were refused`(servers: String, hasCaveat: Bool) throws {
    let script = echo(then: "if me not in '\(servers)': return reply(m, type='error', code=11)")
    let shell = try LearnerShell()
    let source = ScriptedCluster.program(script.replacing(">= 3", with: ">= 0")).command.map(shellQuoted)
    try shell.require("printf 'a\\nb\\nc\\nd\\n' > nodes")
    let output = try shell.require(
      "netsplit test echo --seeds 0 --nemesis none --rate 50 --time-limit 2 --nodes-file nodes -- "
        + source.joined(separator: " "))
    #expect(output.hasPrefix("echo: 4 nodes"))
    #expect(
      output.contains("PASSED: 1 of 1 seeds passed" + (hasCaveat ? ", but only n3 served" : ".")), "\(output)"
    )
  }

  @Test(.needsPython, .needsVirtualTime) func `a wrong total is traced to a stale read`() throws {
    // Each node writes its own sum to its own key, so nothing is ever lost.
    let script = """
      own, waiting = 0, []
      def call(**body):
          send("seq-kv", msg_id=1, **body)
          for line in sys.stdin:
              m = json.loads(line)
              if m["src"] == "seq-kv":
                  return m["body"].get("value", 0)
              waiting.append(m)
      def handle(m, body):
          global own
          if body["type"] == "read":
              reply(m, value=sum(call(type="read", key=node) for node in nodes))
          else:
              own += body["delta"]
              call(type="write", key=me, value=own)
              reply(m)
          if waiting:
              m = waiting.pop(0)
              handle(m, m["body"])
      serve(handle)
      """
    let failure = try #require(try judge(script, .gCounter, nodes: 5, rate: 30))
    #expect(failure.kind.name == "wrong-total")
    #expect(failure.explanation.contains("seq-kv") && !failure.explanation.contains("merged"))
  }

  @Test(.needsPython, .needsVirtualTime) func `the live check finds a write that a long outage lost`() throws
  {
    let script = """
      data = {}
      def handle(m, body):
          if body["type"] == "write":
              data[body["key"]] = body["value"]
              reply(m)
          elif body["key"] in data:
              reply(m, value=data[body["key"]])
          else:
              reply(m, type="error", code=20)
      serve(handle)
      """
    var cluster = ScriptedCluster(script, .linKV)
    try cluster.run("op c1 write 0 100")
    try cluster.run("crash n0")
    for value in 1...20 {
      try cluster.run("op c1 write 0 \(value)", for: .seconds(2))
      try cluster.run("op c1 cas 0 \(value) 0", for: .seconds(2))
    }
    try cluster.run("restart n0")
    #expect(try liveCheck(of: cluster).headline == nil)
    try cluster.run("op c1 read 0")
    #expect(try liveCheck(of: cluster).notice?.isUrgent == true)
  }

  @Test(.needsPython) func `the live check says when it has stopped`() throws {
    var cluster = ScriptedCluster(ScriptedCluster.gossip, .broadcast)
    try cluster.run("op c1 broadcast 1")
    #expect(try liveCheck(of: cluster).notice == nil)
    try cluster.run("op c1 broadcast 1")
    #expect(try liveCheck(of: cluster).notice?.isUrgent == false)
  }

  private func liveCheck(of cluster: ScriptedCluster) throws -> LiveCheck {
    LiveCheck(of: try #require(cluster.world as? Simulation<ProgramSystem>))
  }

  @Test func `a latency just over a second isn't rounded to one`() {
    #expect(LatencyHistogram([.milliseconds(1_004)]).percentile(50) == .milliseconds(1_004))
  }
}
