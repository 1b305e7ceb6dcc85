import Engine
import Maelstrom

/// Everything about a test except for the program and the seed: the cluster, the load, the faults, and what
/// it takes to pass.
package struct TestPlan: Sendable {
  package var cluster: ClusterOptions
  package var workloadOptions = WorkloadOptions()
  /// The average number of requests per second, from all clients together.
  package var rate = Self.defaultRate
  /// How long requests and faults go on. The quiet period and the final reads come after that.
  package var timeLimit = Self.defaultTimeLimit
  /// The kinds of fault to inject. If it's empty, nothing goes wrong.
  package var nemeses: [Nemesis] = [.partition]
  /// The average length of a fault, and of the gap before the next one.
  package var nemesisInterval = Self.defaultNemesisInterval
  /// The schedules that take the place of random requests and faults. The seeds take turns among them.
  package var schedules: [Schedule] = []
  /// Whether the nodes have to implement Raft by themselves, and report their state.
  package var requiresRaft = false
  /// The fraction of requests that each run has to serve, from 0 to 1.
  package var requiredAvailability: Double?
  /// The most messages between servers that a run may send per client operation.
  package var maxMessagesPerOperation: Double?
  /// The limit on a run's median stable latency, which is how long a value takes to show up in every read.
  package var maxMedianStableLatency: Duration?
  /// The limit on a run's longest stable latency.
  package var maxStableLatency: Duration?
  /// Whether each result includes its run's trace.
  package var keepsTrace = false

  package static let defaultRate = 10.0
  package static let defaultTimeLimit = Duration.seconds(15)
  package static let defaultNemesisInterval = Duration.seconds(3)
  /// How long the nodes get to converge after the last fault has healed. It's the same as in Maelstrom.
  package static let quietPeriod = Duration.seconds(10)

  package init(cluster: ClusterOptions) { self.cluster = cluster }

  package var workload: Workload { cluster.workload }

  /// The kinds of random fault that can really happen. A single node has no links to cut.
  package var possibleNemeses: [Nemesis] {
    schedules.isEmpty ? nemeses.filter { ![.partition, .oneWay].contains($0) || cluster.nodeCount > 1 } : []
  }

  /// Whether the nodes' state reports are held to Raft's rules.
  package var checksRaft: Bool { requiresRaft || !schedules.isEmpty || workload == .election }

  package func schedule(for seed: UInt64) -> Schedule? {
    schedules.isEmpty ? nil : schedules[Int(seed % UInt64(schedules.count))]
  }
}
