import Engine
import Maelstrom

/// How message delays vary around their mean. The names are Maelstrom's.
package enum LatencyDistribution: String, CaseIterable, Sendable {
  case constant
  /// Between zero and twice the mean.
  case uniform
  case exponential
}

/// The shape of a cluster: what it serves, how many nodes and clients it has, and its network.
package struct ClusterOptions: Equatable, Sendable {
  package static let nodeCounts = 1...50
  package static let clientCountsPerNode = 1...20

  package var workload: Workload
  package var nodeCount: Int
  package var clientsPerNode = 1
  /// The neighbors that the broadcast workload suggests. Any node can still send to any other.
  package var topology = Topology.grid
  /// The mean one-way delay between servers. Clients have none.
  package var latency = Duration.zero
  package var latencyDistribution = LatencyDistribution.constant

  package init(workload: Workload, nodeCount: Int = 5) {
    self.workload = workload
    self.nodeCount = nodeCount
  }

  /// The names of the nodes that run the program, from `n0`.
  package var nodeNames: [String] { (0..<nodeCount).map { "n\($0)" } }

  /// The nodes, then the services, then the clients. Clients take turns picking a node: `c1` talks to `n0`.
  package var roster: Roster {
    let clientCount = workload.usages.isEmpty ? 0 : nodeCount * clientsPerNode
    let timeout = workload.clientTimeout(latency: latency)
    let clients = (0..<clientCount).map {
      Client(name: "c\($0 + 1)", near: "n\($0 % nodeCount)", timeout: timeout)
    }
    return Roster(nodes: nodeNames + Service.names, clients: clients)
  }

  var delay: Delay {
    let mean = latency.inMicroseconds
    guard mean > 0 else { return .constant(0) }
    return switch latencyDistribution {
    case .constant: .constant(mean)
    case .uniform: .uniform(0, 2 * mean)
    case .exponential: .exponential(mean: mean)
    }
  }

  // MARK: Text

  /// Everything but the workload, as it appears on a recording's `system` line.
  var words: [String] {
    [
      "nodes", String(nodeCount), "clients", String(clientsPerNode), "topology", topology.rawValue, "latency",
      latency.text, latencyDistribution.rawValue,
    ]
  }

  /// Parses `words`.
  init(workload: Workload, reading reader: inout TokenReader) throws(Diagnostic) {
    self.workload = workload
    try reader.expect(word: "nodes")
    nodeCount = try reader.integer("a number of nodes", in: Self.nodeCounts)
    try reader.expect(word: "clients")
    clientsPerNode = try reader.integer("a number of clients per node", in: Self.clientCountsPerNode)
    try reader.expect(word: "topology")
    topology = try reader.choice(of: Topology.self)
    try reader.expect(word: "latency")
    latency = try reader.time("a latency such as 100ms")
    latencyDistribution = try reader.choice(of: LatencyDistribution.self)
  }
}
