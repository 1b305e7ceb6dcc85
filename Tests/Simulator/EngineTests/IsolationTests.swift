import Testing

@testable import Engine

@Suite struct IsolationTests {
  private func world(after lines: [String]) throws -> Simulation<Puppet> {
    try runScript(lines.joined(separator: "\n"), until: "1ms", roster: Example.roster)
  }

  @Test(arguments: [
    (["isolate n3"], "n3 | n1 n2 s b west east c"),
    (["isolate west"], "west | n1 n2 n3 s b east c"),
    (["isolate eu"], "n1 n2 west east | n3 s b c"),
    (["isolate n3 b"], "n3 b | n1 n2 s west east c"),
    (["isolate n3", "isolate n1"], "n3 | n1 west | n2 s b east c"),
    (["isolate n3", "isolate n3"], "n3 | n1 n2 s b west east c"),
    (["partition n1 n2 | rest", "isolate n2"], "n2 east | n1 west | n3 s b c"),
    (["partition n1 | rest", "isolate eu"], "n1 west | n2 east | n3 s b c"),
    (["partition n1 n3 | n3 n2 s b", "isolate n3"], "n3 | n1 west | n2 s b east c"),
    (["partition n1 | west rest", "isolate n1"], "n1 | west n2 n3 s b east c"),
    (["isolate n3", "heal", "isolate b"], "b | n1 n2 n3 s west east c"),
    (["isolate n3", "partition b | rest"], "b | n1 n2 n3 s west east c"),
  ])
  func `isolate adds to the current partition`(_ lines: [String], _ expected: String) throws {
    let sides = try world(after: lines).partitionSides.map {
      $0.map(Example.roster.name).joined(separator: " ")
    }
    #expect(sides.joined(separator: " | ") == expected)
  }

  @Test func `isolate cuts off its target and changes no other link between nodes`() throws {
    let nodes = Example.roster.nodes.indices.map(NodeID.init)
    for seed in UInt64(0)..<30 {
      var commands = CommandGenerator(seed: seed)
      var world = try world(after: [])
      try world.apply(.fault(commands.partition()), by: .script)
      let original = world
      let target = commands.pick(nodes)
      try world.apply(.fault(.isolate([target])), by: .script)
      for a in nodes {
        for b in nodes where a != b {
          let isParted = a == target || b == target || original.link(from: a, to: b).isPartitioned
          #expect(world.link(from: a, to: b).isPartitioned == isParted, "seed \(seed)")
        }
      }
    }
  }

  @Test func `isolate leaves cut links cut`() throws {
    let world = try world(after: ["cut n1>n2", "isolate n3", "isolate b"])
    #expect(world.link(from: NodeID(0), to: NodeID(1)).isCut)
  }
}
