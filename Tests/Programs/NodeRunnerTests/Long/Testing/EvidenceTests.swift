import Engine
import Foundation
import Maelstrom
import Panels
import Sampling
import Stage
import TUI
import Testing

@testable import App
@testable import NodeRunner

/// Loses values in different ways, and checks what the report and the replay make of it.
@Suite(.long, .serialized) struct EvidenceTests {
  private static let plain = "send(peer, type='gossip', m=v)"
  private static let partition = Disruption.Effect.partition(minority: [NodeID(2)])

  /// Returns a node that runs `sending` for each `peer` and new value `v`, and stores what `decoding` gives.
  private static func node(sending: String = plain, decoding: String = "[body['m']]") -> String {
    """
    seen, count = set(), 0
    def handle(m, body):
        global count
        if body["type"] == "read":
            reply(m, **{FIELD: sorted(seen)})
        elif body["type"] == "gossip":
            seen.update(\(decoding))
        elif m["src"][0] == "c":
            v = body.get("message") or body["element"]
            seen.add(v)
            reply(m)
            for peer in nodes:
                if peer != me:
                    count += 1
                    \(sending)
    serve(handle)
    """
  }

  private struct FailedRun {
    let test: ProgramTest
    let result: TrialResult
    let outcome: ValueTrail.Outcome

    var text: String { result.failure?.explanation ?? "" }
    var rows: [Substring] { text.split(separator: "\n").filter { $0.hasPrefix(" ") } }
    var fields: [String] { result.encoding?.fields.sorted().map { $0.path[0] } ?? [] }

    init(_ script: String, _ effect: Disruption.Effect?, _ workload: Workload = .broadcast) throws {
      var plan = TestPlan(cluster: ClusterOptions(workload: workload, nodeCount: 3))
      plan.cluster.latency = .milliseconds(10)
      plan.rate = 20
      let faults = effect.map { [Disruption($0, from: .zero + .seconds(1), to: .zero + .seconds(1.5))] }
      let trial = Trial(seed: 0, disruptions: faults ?? [], end: .zero + .seconds(2.5))
      let program = ScriptedCluster.program(
        "FIELD = '\(workload == .gSet ? "value" : "messages")'\n" + script)
      let cluster = ProgramCluster(program, plan.cluster, seed: trial.seed)
      defer { cluster.stop() }
      let driver = TrialDriver(trial, of: plan, in: cluster.scenario) { false }
      let world = driver.world
      test = ProgramTest(plan, program)
      result = TrialResult(driver, of: trial, plan: plan)
      let verdict = workload.check(world.history, in: world.roster, finalPhaseStart: driver.finalPhaseStart)
      let comment: Comment = "\(result.failure?.explanation ?? "It passed.")"
      let missing = try #require(verdict.failures.first?.missing, comment)
      outcome = try #require(ValueTrail(of: missing, in: world, encoding: nil)).outcome(at: missing.nodes[0])
    }
  }

  /// Returns the rows of a replay's Space-time tab at the failure, in the smallest window.
  private func spaceTime(of recording: [String]?) throws -> [String] {
    let app = try RecordedApp()
    let text = try #require(recording).joined(separator: "\n") + "\n"
    try Data(text.utf8).write(to: app.shell.folder.appending(path: "failure.netsplit"))
    var screen = ReplayScreen(try app.replay(at: "failure.netsplit"))
    var canvas = Canvas(Size(80, 24))
    for key in Key.list("esc tab tab ] ] ] ] ] ]") {
      while screen.hasPendingWork { screen.doPendingWork() }
      _ = screen.update(key, on: canvas.size)
    }
    screen.drawWithKeys(on: &canvas, theme: Theme())
    return canvas.rows
  }

  @Test(
    .needsVirtualTime,
    arguments: [
      (node(), partition, .lost), (node(sending: "if peer != 'n2': " + plain), nil, .notSent),
      (node(decoding: "[]"), nil, .arrived), (node(), .kill([NodeID(2)]), .crashedAfterArrival),
    ] as [(String, Disruption.Effect?, ValueTrail.Outcome)])
  func `different bugs leave different evidence`(
    script: String, fault: Disruption.Effect?, outcome: ValueTrail.Outcome
  ) throws {
    let run = try FailedRun(script, fault)
    #expect(run.outcome == outcome && run.fields == ["m"] && !run.rows.isEmpty, "\(run.text)")
  }

  @Test(.needsVirtualTime) func `the report and the replay show a retry to the wrong peer`() throws {
    let retry = "; peer == 'n2' and send('n1' if me == 'n0' else 'n0', type='gossip', m=v)"
    let run = try FailedRun(Self.node(sending: Self.plain + retry), Self.partition)
    let lossCount = run.rows.count { $0.contains("partition") }
    #expect(run.rows.count == 3 && lossCount == 1, "\(run.text)")
    let screen = try spaceTime(of: run.result.recording)
    #expect(
      screen.count { $0.contains("gossip") } == 3 && screen.count { $0.contains("×│") } == 1, "\(screen)")

    // Other failures and older recordings name no messages.
    let bare = run.result.recording?.map { $0.replacing(#/ (traced|send)=\d+/#, with: "") }
    #expect(try spaceTime(of: bare).contains { $0.contains("►│") })
  }

  @Test(
    .needsVirtualTime, arguments: ["msg_id=v", "in_reply_to=v", "seq=count", "size=len(seen)", "hops=1"])
  func `an opaque encoding is admitted, whatever numbers come with it`(decoy: String) throws {
    let script = Self.node(
      sending: "send(peer, type='gossip', m=hex(v), \(decoy))", decoding: "[int(body['m'], 16)]")
    let run = try FailedRun(script, Self.partition)
    #expect(run.fields == [] && run.text.contains("can't tell"), "\(run.text)")
    #expect(try spaceTime(of: run.result.recording).contains { $0.contains("can't tell") })
  }

  @Test(
    .needsVirtualTime, arguments: ["msg_id=max(1, v - 5)", "round=sorted(seen)[-6:][0]", "seq=count"])
  func `a number that only equals the value doesn't deliver it`(decoy: String) throws {
    let run = try FailedRun(
      Self.node(sending: Self.plain + "; send(peer, type='tick', \(decoy))"), Self.partition)
    #expect(run.fields == ["m"] && run.outcome == .lost, "\(run.text)")
  }

  @Test(
    .needsVirtualTime,
    arguments: [
      ("[v]", "body['m']"), ("{v: True}", "map(int, body['m'])"), ("[[count, v]]", "body['m'][0][1:]"),
    ])
  func `an element is followed through lists, keys and pairs`(encoding: String, decoding: String) throws {
    let script = Self.node(sending: "send(peer, type='gossip', m=\(encoding))", decoding: decoding)
    let run = try FailedRun(script, Self.partition, .gSet)
    #expect(run.fields == ["m"] && run.outcome == .lost, "\(run.text)")
  }

  @Test(.needsVirtualTime) func `a field that may have had the value is mentioned`() throws {
    let resend = "; send(peer, type='resend', all=sorted(seen))"
    let run = try FailedRun(Self.node(sending: Self.plain + resend), Self.partition)
    #expect(run.text.contains("resend"), "\(run.text)")
  }

  @Test(.needsVirtualTime) func `a shrunk run keeps its evidence`() throws {
    let run = try FailedRun(Self.node(decoding: "[]"), nil)
    let shrunk = try #require(run.test.shrink(run.result)).result
    #expect(shrunk.trial.end < run.result.trial.end)
    #expect(shrunk.failure?.explanation.contains("gossip from") == true)
  }

  @Test(.needsVirtualTime) func `a log's missing message is followed, and its offset isn't`() throws {
    let script = """
      logs = {}
      def handle(m, body):
          kind = body["type"]
          if kind == "poll":
              reply(m, msgs={k: sorted(e for e in logs.get(k, []) if e[0] >= start)
                             for k, start in body["offsets"].items()})
          elif kind == "send":
              reply(m, offset=body["msg"] + 1)
              for peer in nodes:
                  send(peer, type="copy", key=body["key"], offset=body["msg"] + 1, m=body["msg"])
          elif kind == "copy":
              logs.setdefault(body["key"], []).append([body["offset"], body["m"]])
          else:
              reply(m, type="error", code=11)
      serve(handle)
      """
    let run = try FailedRun(script, Self.partition, .kafka)
    #expect(run.fields == ["m"] && run.outcome == .lost, "\(run.text)")
  }

  @Test(arguments: ["reply(m, echo={1})", "json.dumps([[[[[[[[[[[[[[[[{1}]]]]]]]]]]]]]]]], indent=1)"])
  func `a traceback keeps the learner's own line`(statement: String) throws {
    var cluster = ScriptedCluster("def on_echo(m, body):\n    \(statement)\nserve(on_echo)")
    try cluster.run("op c1 echo hello")
    let log = try #require(cluster.world.nodeProblems.first { $0.kind == .exit }).log
    #expect(log.contains { $0.hasSuffix("in on_echo") } && log.last?.hasPrefix("TypeError") == true, "\(log)")
  }

  @Test func `a panic keeps the handler that called the starter`() {
    let calls = ["Send", "Reply", "onRead"] + Array(repeating: "Run", count: 20)
    let frames = calls.flatMap { ["main.\($0)()", "  node.go:\($0)"] }
    let log =
      Array(repeating: "tick", count: 9) + ["panic: bad value", "", "goroutine 1 [running]:"] + frames
    #expect(Set(CrashLog.excerpt(of: log)).isSuperset(of: ["panic: bad value", "  node.go:onRead"]))
  }
}
