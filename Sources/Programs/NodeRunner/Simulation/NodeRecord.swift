import Engine
import Maelstrom

/// What has been observed of one node over a whole run, across its restarts.
package struct NodeRecord: Sendable {
  /// The first few problems of each kind, oldest first.
  package internal(set) var problems: [NodeProblem] = []
  /// Every report that differed from the one before it.
  package internal(set) var stateReports: [StateReport] = []
  /// The number of messages sent to servers, which includes services.
  package internal(set) var sentCount = 0
  /// The number of messages received from servers.
  package internal(set) var receivedCount = 0
  /// The number of replies sent to clients, apart from those to `init` and `topology`.
  package internal(set) var replyCount = 0
  /// For a service, the latest reads that it has answered from the past, oldest first.
  var staleReads: [StaleRead] = []
  /// The history of each process that the node has run.
  var lastSteps: [HistoryKey] = []
}

/// The number of messages in a run, counted as Maelstrom does. Lost messages count, and duplicates don't.
package struct MessageCounts: Equatable, Sendable {
  /// The messages among nodes and services.
  package let betweenServers: Int
  /// The clients' requests and the replies to them.
  package let withClients: Int
}

/// What the programs in a run have done so far. A run of a built-in system has nothing to report.
extension World {
  /// The system, or nil if the nodes aren't programs.
  package var programSystem: ProgramSystem? { (self as? Simulation<ProgramSystem>)?.system }

  /// The nodes and services, ordered by ID. One that's down is as it was just before.
  package var programNodes: [ProgramNode] {
    guard let simulation = self as? Simulation<ProgramSystem> else { return [] }
    return roster.nodes.indices.compactMap { simulation.latestProcess(at: NodeID($0)) }
  }

  /// The first few problems of each kind at each node, oldest first.
  package var nodeProblems: [NodeProblem] {
    programNodes.flatMap(\.record.problems).sorted { $0.time < $1.time }
  }

  /// Every change in a node's reported state, oldest first.
  package var stateReports: [StateReport] {
    programNodes.flatMap(\.record.stateReports).sorted { $0.time < $1.time }
  }

  var staleReads: [StaleRead] { programNodes.flatMap(\.record.staleReads) }

  package var messageCounts: MessageCounts {
    let records = programNodes.map(\.record)
    return MessageCounts(
      betweenServers: records.reduce(0) { $0 + $1.sentCount },
      withClients: records.reduce(operationCount) { $0 + $1.replyCount })
  }
}
