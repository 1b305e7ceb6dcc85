import Engine
import Figures
import Testing

@testable import NodeRunner

/// Checks that a program's diagram doesn't keep saying what was only true before a fault.
@Suite(.long, .serialized) struct ProgramOutageTests {
  private func diagram(of cluster: ScriptedCluster) throws -> Diagram {
    try #require(cluster.world.declaredDiagram())
  }

  /// Returns the nodes whose cards say that they're up to date.
  private func currentNodes(in cluster: ScriptedCluster) throws -> [Int] {
    let figure = try #require(try diagram(of: cluster).figures.first as? Cluster)
    return figure.nodes.map(\.card).filter { $0.lines.contains { $0.caption.text == "up to date" } }
      .map(\.node.index)
  }

  /// Returns three nodes that have all been read since the last write.
  private func convergedCluster() throws -> ScriptedCluster {
    var cluster = ScriptedCluster(ScriptedCluster.gossip, .broadcast, nodes: 3)
    try cluster.run()
    try cluster.run("op c1 broadcast 1")
    try cluster.run("op c1 read", "op c2 read", "op c3 read")
    #expect(
      try diagram(of: cluster).headlines[0].value == .part(0, of: 3)
        && currentNodes(in: cluster) == [0, 1, 2])
    return cluster
  }

  @Test func `a reading says nothing about a node that has crashed since`() throws {
    var cluster = try convergedCluster()
    try cluster.run("crash n0")
    #expect(try diagram(of: cluster).headlines[0].value == .part(0, of: 2))
    try cluster.run("restart n0")
    #expect(try currentNodes(in: cluster) == [1, 2], "n0 has forgotten the value")
    try cluster.run("crash n0", "crash n1", "crash n2", for: .seconds(4))
    #expect(try diagram(of: cluster).headlines[0].isUnknown && currentNodes(in: cluster) == [])
  }

  @Test func `a node isn't up to date until a read shows that it has the latest write`() throws {
    var cluster = try convergedCluster()
    try cluster.run("isolate n2", "op c1 broadcast 2")
    try cluster.run("op c2 read")
    #expect(try currentNodes(in: cluster) == [1])
    try cluster.run(for: .seconds(10))
    #expect(try diagram(of: cluster).headlines[0].isUnknown, "nobody has looked at n2 since")
  }

  @Test func `availability only counts recent requests`() throws {
    var cluster = ScriptedCluster("serve(lambda m, body: reply(m, echo=body['echo']))")
    try cluster.run()
    try cluster.run("op c1 echo one")
    #expect(try diagram(of: cluster).headlines[0].valueText == "100%")
    try cluster.run("crash n0", for: .seconds(6))
    #expect(try diagram(of: cluster).headlines[0].isUnknown)
    try cluster.run("op c1 echo two")
    while cluster.world.history.last?.status == .pending { try cluster.run() }
    #expect(try diagram(of: cluster).headlines[0].valueText == "0%")
  }
}
