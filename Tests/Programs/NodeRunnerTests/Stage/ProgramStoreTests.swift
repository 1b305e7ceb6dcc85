import Checkers
import Engine
import Figures
import Sessions
import TestSupport
import Testing

@testable import NodeRunner
@testable import Panels
@testable import Stage

/// What the stage and the history panel make of a lin-kv node's reports and replies.
@Suite(.serialized, .needsPython) struct ProgramStoreTests {
  /// Each node keeps a copy of its own.
  private static let store = """
    values = {}
    def handle(m, body):
        key = body["key"]
        if body["type"] != "write" and key not in values:
            return reply(m, type="error", code=20)
        if body["type"] == "read":
            return reply(m, value=values[key])
        if body["type"] == "cas" and values[key] != body["from"]:
            return reply(m, type="error", code=22)
        values[key] = body.get("value", body.get("to"))
        reply(m)
    serve(handle)
    """

  /// `write 122 1` makes a node report the log [1, 2, 2] and the commit index 1.
  private static let reporter = """
    def handle(m, body):
        terms = [int(digit) for digit in str(body["key"])]
        send("netsplit", type="state", role="follower", term=terms[-1], log=terms, commit=body["value"])
        reply(m)
    serve(handle)
    """

  private func checks(of cluster: ScriptedCluster) -> HistoryChecks {
    var checks = HistoryChecks()
    checks.update(from: cluster.session)
    return checks
  }

  @Test func `a failed cas and a missing key have to fit the order`() throws {
    var cluster = ScriptedCluster(Self.store, .linKV, nodes: 2)
    for request in ["read 0", "write 0 1", "cas 0 1 2", "cas 0 1 3", "read 0"] {
      try cluster.run("op c1 \(request)")
    }
    #expect(checks(of: cluster).verdict == "linearizable so far")
    #expect(OrderChecker(cluster.world).flaw(of: .order([0, 1, 2, 3, 4])) == nil)
    #expect(OrderChecker(cluster.world).flaw(of: .order([0, 1, 2, 4])) == .missing(3))

    try cluster.run("op c2 write 0 5")
    try cluster.run("op c1 cas 0 5 6")
    #expect(checks(of: cluster).counterexample?.culprit == 6)
    #expect(OrderChecker(cluster.world).flaw(of: .impossible(6)) == nil)
    #expect(OrderChecker(cluster.world).flaw(of: .impossible(0)) == .stillImpossible(without: 0))
  }

  @Test func `a history with retries gets no verdict`() throws {
    var cluster = ScriptedCluster(Self.store, .linKV)
    for request in ["read 0", "write 0 1 as u1 1", "read 0"] { try cluster.run("op c1 \(request)") }
    #expect(checks(of: cluster).verdict == "" && OrderChecker(cluster.world).operations.isEmpty)
  }

  @Test func `logs line up, and committing a conflicting entry is a finding`() throws {
    var cluster = ScriptedCluster(Self.reporter, .linKV, nodes: 3)
    func table() throws -> ReplicaTable {
      try #require(cluster.world.declaredDiagram()?.figures.last as? ReplicaRows).tables[0]
    }
    try cluster.run("op c2 write 13 0", "op c3 write 12 0")
    try cluster.run("op c1 write 133 2")
    #expect(try table().boundary?.position == 3)
    // On the real clock, there's always a warning.
    #expect(cluster.world.programProblems.count == (hasVirtualTime ? 0 : 1))
    let settled = try table().rows.map { $0.cells.map { $0?.isSettled } }
    #expect(settled == [[true, true, false], [true, true], [true, false]])
    #expect(try table().rows.map { $0.remark != nil } == [false, false, true])

    try cluster.run("crash n0")
    try cluster.run("restart n0")
    #expect(try table().boundary?.position == 3, "an entry stays committed when its committer forgets")
    try cluster.run("op c3 write 12 2")
    #expect(cluster.world.programProblems.contains { $0.title.contains("conflicting-commits") })
  }
}
