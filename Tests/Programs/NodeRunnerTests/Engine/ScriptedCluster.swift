import Engine
import Maelstrom
import Sessions
import TestSupport
import Testing

@testable import NodeRunner

/// A cluster that runs a few lines of Python, and a session to drive it.
struct ScriptedCluster {
  static let python = "/usr/bin/python3"

  /// Defines `send`, `reply` and `serve`, whose handler gets every message but `init` and `topology`.
  private static let prelude = """
    import json, os, sys, time
    me = None
    def send(dest, src=None, **body):
        print(json.dumps({"src": src or me, "dest": dest, "body": body}), flush=True)
    def reply(m, **body):
        body.setdefault("type", m["body"]["type"] + "_ok")
        send(m["src"], in_reply_to=m["body"]["msg_id"], **body)
    def log(text):
        print(text, file=sys.stderr, flush=True)
    def serve(handle=None):
        global me, nodes
        for line in sys.stdin:
            m = json.loads(line)
            body = m["body"]
            if body["type"] == "init":
                me, nodes = body["node_id"], body["node_ids"]
            if body["type"] in ("init", "topology"):
                reply(m)
            else:
                handle(m, body)

    """

  /// A broadcast node that tells everyone once, and keeps duplicates.
  static let gossip = """
    seen = []
    def handle(m, body):
        if body["type"] == "read":
            return reply(m, messages=seen)
        seen.append(body["message"])
        log("learned %d" % body["message"])
        if body["type"] == "broadcast":
            for node in nodes:
                if node != me:
                    send(node, type="gossip", message=body["message"])
            reply(m)
    serve(handle)
    """

  let cluster: ProgramCluster
  var session: Session

  init(_ script: String, _ workload: Workload = .echo, nodes: Int = 1, latency: Duration = .milliseconds(10))
  {
    var options = ClusterOptions(workload: workload, nodeCount: nodes)
    options.latency = latency
    self.init(Self.program(script), options)
  }

  init(_ program: NodeProgram, _ options: ClusterOptions) {
    cluster = ProgramCluster(program, options, seed: 1)
    session = Session(cluster.scenario)
  }

  static func program(_ script: String) -> NodeProgram {
    NodeProgram(
      command: [python, "-S", "-c", prelude + script], workingDirectory: "/",
      supervisorPath: BuiltProgram.path("netsplit"), isolation: .off)
  }

  var world: any World { session.world }
  /// Without virtual time, every node warns about the real clock, so that warning is left out.
  var problemKinds: [NodeProblem.Kind] {
    world.nodeProblems.map(\.kind).filter { hasVirtualTime || $0 != .realTime }
  }
  var startCount: Int { cluster.table.processCounts.started }
  var trace: [TraceEntry] { (0..<world.traceCount).map(world.traceView) }

  /// The lines of standard error in the trace.
  var logs: [(time: Instant, text: String)] {
    trace.compactMap { record in
      guard case .note(let note) = record.content, case .log(let text)? = note.parts.first else { return nil }
      return (record.time, text)
    }
  }

  /// Submits the commands at one instant, and then lets time pass.
  mutating func run(_ commands: String..., for duration: Duration = .milliseconds(200)) throws {
    for command in commands { try session.submit(session.commandText.parse(command)) }
    session.advance(by: duration)
  }

  /// Has a client send a request, and returns the body of the reply.
  mutating func ask(_ client: String, _ request: String) throws -> JSON? {
    try run("op \(client) \(request)")
    guard case .text(let text)? = world.history.last?.output else { return nil }
    return try JSON(parsing: text)
  }

  /// Returns what a client of the broadcast workload reads.
  mutating func read(_ client: String) throws -> JSON? { try ask(client, "read")?["messages"] }
}
