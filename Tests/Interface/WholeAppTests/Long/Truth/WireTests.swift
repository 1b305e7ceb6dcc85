import Engine
import Sampling
import Systems
import TUI
import Testing

@testable import App

/// Breaks every system in every simple way, and checks the stage's wires against the real network.
@Suite(.long)
struct WireTests {
  @Test(arguments: Sample.of(Catalog.netsplit.names, examples: ["heartbeat-failover", "kafka"]))
  func `wires, cuts and sides match the network`(_ name: String) throws {
    let opening = PlayScreen(playground: try Catalog.netsplit.entry(named: name), seed: 1)
    var findings = Findings()
    for disturbance in Disturbance.ofNetwork(of: opening) {
      for moment in try disturbance.moments(from: opening) {
        for size in [Size(80, 24), Size(120, 35)] {
          let stage = try #require(DrawnStage(moment.play, size: size))
          findings.add(stage.problems, on: stage, after: moment.reproduction)
        }
      }
    }
    findings.report()
  }
}
