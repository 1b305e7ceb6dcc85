import Engine

/// The engine's benchmark workloads. Their systems do little more than send messages and set timers.
package enum BenchmarkWorkload: String, CaseIterable, Sendable {
  case pingPong = "W1"
  case gossip = "W2"
  case timerChurn = "W3"
  case raftShaped = "W4"

  package var system: SystemEntry {
    switch self {
    case .pingPong: SystemEntry(PingPong.self)
    case .gossip: SystemEntry(Gossip.self)
    case .timerChurn: SystemEntry(TimerChurn.self)
    case .raftShaped: SystemEntry(RaftShaped.self)
    }
  }

  /// The delay and loss rate of every link.
  package var links: LinkChange {
    switch self {
    case .gossip: LinkChange(delay: .uniform(1_000, 50_000), lossPPM: 10_000)
    default: LinkChange(delay: .uniform(1_000, 10_000))
    }
  }

  /// The number of events in a benchmark run: one startup event per node, plus enough events to deliver two
  /// million messages. `timerChurn` mostly tests timers, so it runs for two million events of any kind
  /// after startup.
  package var eventCount: Int {
    switch self {
    case .pingPong: 2_000_200
    case .gossip: 2_674_700
    case .timerChurn: 2_001_000
    case .raftShaped: 2_250_005
    }
  }
}

/// A node in a benchmark workload. It serves no requests and has no fields to inspect.
protocol WorkloadNode: Node where Request == Never, Disk == Void {}

extension WorkloadNode {
  static var fields: [NodeField<Self>] { [] }
}

extension System where Process: WorkloadNode {
  func reconfigure(_ node: inout Process) {}
}

extension SystemDescription {
  /// Returns a minimal description for a workload whose nodes are named `n1`, `n2` and so on.
  static func workload(name: String, version: Int, title: String, nodes: Int) -> SystemDescription {
    SystemDescription(
      name: name, version: version, title: title, summary: title, sources: [], omissions: "",
      nodes: (1...nodes).map { "n\($0)" })
  }
}
