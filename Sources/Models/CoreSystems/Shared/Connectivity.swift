import Engine
import Figures

extension Simulation {
  /// The nodes that are neither down nor frozen.
  package var unpausedProcesses: [N] { replicas.filter { condition(of: $0.id) == .up }.compactMap(\.process) }

  /// Returns whether these nodes are all running, and can all exchange messages of every kind.
  package func canAllTalk(_ ids: [NodeID]) -> Bool {
    ids.allSatisfy { id in
      ids.allSatisfy { canSend(from: id, to: $0) && (id == $0 || link(from: id, to: $0).cutKinds.isEmpty) }
    }
  }

  package var runningClients: [NodeID] {
    roster.ids.filter { roster.isClient($0) && condition(of: $0) == .up }
  }

  /// Returns whether a client is in use. The background traffic doesn't come from all of them.
  package func hasSentLately(_ client: NodeID) -> Bool { latestOperations.contains { $0.client == client } }

  /// Returns whether there are running clients, and none of them can get an answer from a server, even
  /// by way of a `forward` message from one of its peers.
  package func isCutOffFromClients(_ server: NodeID, evenThrough peers: [NodeID]) -> Bool {
    let clients = runningClients
    return !clients.isEmpty
      && !clients.contains { client in
        canSend(from: server, to: client)
          && peers.contains { canSend(from: client, to: $0) && canSend("forward", from: $0, to: server) }
      }
  }

  /// Returns whether a server is cut off from all the running clients, if there are any.
  package func isCutOffFromClients(_ server: NodeID) -> Bool {
    let clients = runningClients
    return !clients.isEmpty && !clients.contains { canTalk($0, server) }
  }

  /// Returns whether nothing more can arrive from `sender`, not even what it sent before it stopped.
  package func hasGoneSilent(_ sender: NodeID, to receiver: NodeID) -> Bool {
    if link(from: sender, to: receiver).isBlocked { return true }
    return condition(of: sender) != .up
      && !inFlightMessages.contains { $0.name.from == sender && $0.name.to == receiver }
  }
}
