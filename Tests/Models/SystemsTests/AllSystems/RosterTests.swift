import Engine
import Sampling
import Sessions
import Systems
import Testing

/// Checks that every system works with the nodes that it accepts, and refuses any others.
@Suite struct RosterTests {
  /// The shop's own tests cover its many layouts.
  private static let orderedSystems = Catalog.netsplit.all.filter { $0.name != "shop" }
  private static let resizableSystems = orderedSystems.filter { $0.schema.nodeCounts.count > 1 }.map(\.name)

  private func scenario(_ system: String, _ text: String) throws(Diagnostic) -> Scenario {
    try ScenarioText.read(
      ["system \(system)"] + text.split(separator: "\n").map(String.init), systems: .netsplit)
  }

  private func nodesLine(count: Int) -> String { "nodes" + (0..<count).map { " x\($0)" }.joined() }

  @Test(arguments: orderedSystems.map(\.name))
  func `too few or too many nodes are refused at their line`(system: String) throws {
    let schema = try Catalog.netsplit.entry(named: system).schema
    _ = try scenario(system, "nodes " + schema.description.nodes.joined(separator: " "))
    for count in [schema.nodeCounts.lowerBound - 1, schema.nodeCounts.upperBound + 1] {
      let line = nodesLine(count: count)
      let refusal = #expect(throws: Diagnostic.self) { try scenario(system, line) }
      #expect(refusal?.line == 2, "\(line)")
      let recording = "netsplit recording 3\nrun main\nsystem \(system)\n\(line)\n1s reached\n"
      let error = #expect(throws: Diagnostic.self) { try RecordingText.read(recording, systems: .netsplit) }
      #expect(error?.line == 4, "\(recording)")
    }
  }

  @Test(arguments: [
    ("kafka", "nodes n1 n2 n3 n4 controller consumer1 consumer2 bank", 2, 1),
    ("two-phase-commit", "nodes tm a b c", 2, 1),
    ("two-generals", "nodes g1 bob", 2, 10),
    ("shop", "nodes users wbe1 db1", 2, 13),
    ("shop", "nodes web1 db1", 2, 1),
    ("shop", "nodes users web1 db1 deployer deployer2", 2, 31),
    ("raft", "nodes a b c\nset servers 5", 3, 1),
    ("raft", "crash n1\nset servers 3", 3, 1),
    ("quorum-kv", "at 1s set n 5", 2, 1),
  ])
  func `an error points to what's wrong`(system: String, text: String, line: Int, column: Int) {
    let error = #expect(throws: Diagnostic.self) { try scenario(system, text) }
    #expect(error?.line == line && error?.column == column)
  }

  @Test func `a recording keeps the names that it ran with`() throws {
    let text = "netsplit recording 3\nrun main\nsystem two-generals\nnodes a b\n1s reached\n"
    let runs = try RecordingText.read(text, systems: .netsplit).recording.runs
    #expect(runs.first?.scenario.roster.nodes == ["a", "b"])
  }

  @Test(arguments: [
    ("lamport-clocks", "p q r", 5, "p q r s t"),
    ("lamport-clocks", "x y z", 4, "x y z n4"),
    ("raft", "S2 S1", 4, "S2 S1 S3 S4"),
    ("raft", "a b\nclient c near a", 3, "a b d"),
    ("paxos", "P Q A1 A2 A3", 4, "P Q A1 A2 A3 A4"),
    ("paxos", "P Q A1 A2 A3", 1, "P Q A1"),
    ("quorum-kv", "r1 r2 r3", 5, "r1 r2 r3 r4 r5"),
  ])
  func `a new size continues the names`(system: String, nodes: String, size: Int, expected: String) throws {
    let original = try scenario(system, "nodes \(nodes)")
    let name = try #require(original.system.schema.sizeParameter).name
    let resized = original.starting(with: .set(parameter: name, to: .int(size)))
    #expect(resized.roster.nodes.joined(separator: " ") == expected)
    #expect(Session(resized).world.global(name) == .int(size))
  }

  /// Returns chaos for a number of nodes, with the settings that it takes to use them all.
  private func chaos(_ entry: SystemEntry, nodeCount: Int) throws -> Chaos {
    let schema = entry.schema
    if let size = schema.nodeCountParameter, let others = size.sizing?.uncountedNodes {
      var settings = [Command.set(parameter: size.name, to: .int(nodeCount - others))]
      if entry.name == "byzantine-generals" { settings.append(.set(parameter: "signed", to: .bool(true))) }
      return Chaos(entry, settings: settings)
    }
    // Both ends of the list can have special roles, so add and remove nodes after the first.
    var roster = schema.roster()
    while roster.nodes.count > nodeCount { roster.nodes.remove(at: entry.name == "lease-lock" ? 2 : 1) }
    while roster.nodes.count < nodeCount { roster.nodes.insert("x\(roster.nodes.count)", at: 2) }
    roster.clients.removeAll { [nodes = roster.nodes] in !nodes.contains($0.nearestNode) }
    for node in roster.nodes where entry.name == "seat-booking" && !schema.description.nodes.contains(node) {
      roster.clients.append(Client(name: "at_\(node)", near: node))
    }
    let settings = [
      "quorum-kv": nodeCount > 9 ? "n 9, w 5, r 5" : "n 3",
      "heartbeat-failover": "rule majority", "raft-membership": "founders \(nodeCount)",
      "scatter-gather": "servers \(nodeCount - 5)", "lww-register": "stamp version",
      // A lone web server can't keep up with the usual rate.
      "web-tiers": "web \(nodeCount - 5), balancers 2, rate \(nodeCount == 6 ? 10 : 60)",
    ]
    let parser = CommandText(roster: roster, schema: schema)
    let commands = try (settings[entry.name] ?? "").split(separator: ",").map {
      try parser.parse("set \($0)")
    }
    return Chaos(entry, settings: commands, roster: roster)
  }

  @Test(
    .long,
    arguments: Sample.of(
      resizableSystems,
      examples: ["paxos", "quorum-kv", "lamport-clocks", "chandy-lamport", "dynamo", "version-vectors"]))
  func `at both ends of its range, a system survives chaos and uses its nodes`(system: String) throws {
    let entry = try Catalog.netsplit.entry(named: system)
    for count in [entry.schema.nodeCounts.lowerBound, entry.schema.nodeCounts.upperBound] {
      let chaos = try chaos(entry, nodeCount: count)
      var idleNodes = chaos.roster.nodes.indices.map(NodeID.init)
      for seed: UInt64 in 0..<Sample.count(2, full: 10) {
        let world = chaos.play(try chaos.plan(seed), seed: seed).world
        let violations = RunVerdict(of: world, requiresProgress: true).violations.map(\.guarantee)
        #expect(violations == [], "\(system) with \(count) nodes, seed \(seed)")
        idleNodes.removeAll { node in
          (0..<world.traceCount).contains {
            [.send, .receive].contains(world.traceKind($0)) && world.traceEvent($0).node == node
          }
        }
      }
      #expect(idleNodes.map(chaos.roster.name) == [], "\(system) with \(count) nodes")
    }
  }
}
