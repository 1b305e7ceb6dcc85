import Maelstrom
import Testing

@Suite struct TopologyTests {
  private func names(_ count: Int) -> [String] { (0..<count).map { "n\($0)" } }

  @Test(arguments: Topology.allCases) func `links go both ways and connect every node`(_ topology: Topology) {
    for count in 1...26 {
      let neighbors = topology.neighbors(of: names(count))
      for (node, others) in neighbors {
        #expect(others.allSatisfy { $0 != node && neighbors[$0]?.contains(node) == true })
      }
      var reached: Set = ["n0"]
      for _ in 0..<count { reached.formUnion(reached.flatMap { neighbors[$0] ?? [] }) }
      #expect(reached == Set(names(count)))
    }
  }

  /// Maelstrom's published message counts follow from these.
  @Test(arguments: [
    (Topology.grid, 40), (.line, 24), (.tree2, 24), (.tree3, 24), (.tree4, 24), (.total, 300),
  ])
  func `a cluster of 25 has the expected number of links`(_ topology: Topology, linkCount: Int) {
    #expect(topology.neighbors(of: names(25)).values.joined().count == 2 * linkCount)
  }

  @Test func `a grid fills row by row, and a tree level by level`() {
    let grid = [
      "n0": ["n1", "n3"], "n1": ["n0", "n2", "n4"], "n2": ["n1"], "n3": ["n0", "n4"], "n4": ["n1", "n3"],
    ]
    #expect(Topology.grid.neighbors(of: names(5)) == grid)
    #expect(Topology.tree3.neighbors(of: names(9))["n1"] == ["n0", "n4", "n5", "n6"])
  }
}
