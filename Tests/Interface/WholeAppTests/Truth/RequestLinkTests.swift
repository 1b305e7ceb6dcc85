import Engine
import Figures
import Systems
import Testing

@testable import App

/// Checks the dots and labels on links, which aren't among a diagram's sentences.
@Suite struct RequestLinkTests {
  private func figure<F: Figure>(
    _ type: F.Type, of system: String, picture: PictureChoice? = nil, after lines: [String]
  ) throws -> F {
    let opening = PlayScreen(playground: try Catalog.netsplit.entry(named: system), seed: 1)
    let world = try #require(try Disturbance(lines: lines).moments(from: opening).last).play.world
    return try #require(world.declaredDiagram(picture: picture)?.figures.first as? F)
  }

  @Test(arguments: [
    ("queue-server", "clients", 0), ("queue-server", "server", 1), ("microservices", "web1", 2),
  ])
  func `nothing flows from a node that has just crashed`(_ system: String, _ name: String, _ index: Int)
    throws
  {
    func rate(after lines: [String]) throws -> Int {
      try figure(Flow.self, of: system, after: lines).links.filter { $0.from == NodeID(index) }.map(\.rate)
        .reduce(0, +)
    }
    #expect(try rate(after: ["wait 1s"]) > 0)
    #expect(try rate(after: ["wait 1s", "crash \(name)", "wait 10ms"]) == 0)
  }

  @Test func `a replica that crashes after replying isn't said to have sent no reply`() throws {
    let lines = ["set workload off", "op user read greeting", "wait 1s", "crash n2", "wait 10ms"]
    let links = try figure(Cluster.self, of: "replicated-kv", after: lines).links
    #expect(links.filter { $0.from == NodeID(3) }.map(\.state) == [.muted])
  }

  @Test func `the leader can't replicate across a cut link`() throws {
    let links = try figure(Cluster.self, of: "replicated-kv", after: ["cut n1>n3", "wait 10ms"]).links
    #expect(links.filter { $0.from == NodeID(0) }.map(\.state) == [.muted, .bad])
  }

  @Test func `an idle app is drawn on its own side of a partition`() throws {
    let lines = ["set workload off", "wait 1s", "partition north app | west east", "wait 10ms"]
    #expect(
      try figure(ReplicaRows.self, of: "truetime", picture: PictureChoice("regions"), after: lines).clients
        .map(\.target)
        == [NodeID(2)])
  }
}
