import Engine
import Figures

/// Why a request to any replicated store can be late, and how its client copes.
extension Concern where S: Narrated {
  static var frozenServer: Self {
    .condition("a client's server is frozen", .notable, lasting: .milliseconds(100)) { run in
      let request = run.latestRequestsByClient.first {
        !$0.isAcknowledged && run.condition(of: $0.node) == .frozen
          && !run.link(from: $0.client, to: $0.node).isBlocked
      }
      return request.map {
        Symptom(
          "\(run.name($0.client)) was left waiting for \(run.name($0.node)), which was frozen.",
          about: [$0.node])
      }
    }
  }

  static var isolatedClient: Self {
    .condition("a client can't reach any replica", .degraded, lasting: .milliseconds(200)) { run in
      let ids = run.replicas.map(\.id)
      let clients = run.runningClients.filter { client in !ids.contains { run.canTalk(client, $0) } }
      guard !clients.isEmpty else { return nil }
      return Symptom(
        "\(run.names(clients)) couldn't reach any replica, so retrying was no use.", about: clients)
    }
  }

  /// Says why a client is badly served, although there are other replicas.
  static var strandedClient: Self {
    .condition(
      "a client's replica is impaired", .notable, lasting: .milliseconds(300),
      remedy: Remedy(limit: "A smarter client would try another replica, since any of them can answer.")
    ) { run in
      for client in run.runningClients {
        // The background traffic doesn't use every client.
        if run.isWorkloadOn, !run.latestOperations.contains(where: { $0.client == client }) { continue }
        guard let replica = run.replicas.first(where: { $0.id == run.roster.nearestNode(to: client) })?.id,
          let cause = run.trouble(among: [client, replica])
        else { continue }
        return Symptom(
          "\(run.name(client)) only talks to \(run.name(replica)), and \(cause).", about: [replica])
      }
      return nil
    }
  }

  /// Reports the first answer that a client gets from a different node.
  static var serverSwitch: Self {
    .condition("a client switches servers", .notable) { run in
      // After a retry, the answer may have come from a node that was tried earlier.
      let answered = run.latestOperations.filter {
        $0.isAcknowledged && $0.attempts == 1 && run.roster.isClient($0.client)
      }
      let request = answered.filter(run.hasJustEnded).last { request in
        let previous = answered.last { $0.client == request.client && $0.number < request.number }
        return request.node != previous?.node ?? run.roster.nearestNode(to: request.client)
      }
      return request.map {
        Symptom(
          "\(run.name($0.client)) had switched to \(run.name($0.node)), and got an answer there.",
          about: [$0.client, $0.node])
      }
    }
  }

  /// - Parameter consequence: Returns the words that complete "n1 was slow to handle each message, …".
  static func slowReplica(consequence: @escaping @Sendable (NodeID, Run) -> String) -> Self {
    .condition("a replica is slow", .notable, lasting: .milliseconds(200)) { run in
      let ids = run.slowedNodes
      guard let id = ids.last, !run.roster.isClient(id), run.condition(of: id) == .up else { return nil }
      return Symptom(
        "\(run.name(id)) was slow to handle each message, \(consequence(id, run)).",
        about: [id], stage: ids.count)
    }
  }

  /// Reports that the links between the nodes are losing or delaying the background traffic.
  ///
  /// - Parameter consequence: Returns a sentence on what that means for a request.
  static func poorLinks(consequence: @escaping @Sendable (_ isLossy: Bool, Run) -> String) -> Self {
    .condition("a link is slow or lossy", .notable, lasting: .milliseconds(200)) { run in
      guard run.isWorkloadOn else { return nil }
      let ids = run.replicas.map(\.id)
      let links = ids.flatMap { id in ids.filter { $0 != id }.map { run.link(from: id, to: $0) } }
      let isLossy = links.contains { $0.isLossy }
      guard
        isLossy
          || links.contains(where: { $0.cloggedUntil != nil || $0.isSlow })
      else { return nil }
      let fate = isLossy ? "lost" : "delayed"
      return Symptom(
        "Messages could now be \(fate). \(consequence(isLossy, run))")
    }
  }
}

extension Simulation where S: Narrated {
  var runningClients: [NodeID] { roster.ids.filter { roster.isClient($0) && condition(of: $0) == .up } }

  /// Returns words such as `served ann`.
  func servingRole(of replica: NodeID) -> String? {
    let clients = roster.clients(attachedTo: replica)
    return clients.isEmpty ? nil : "served \(names(clients))"
  }

  /// The last request of each running client that has sent one lately.
  var latestRequestsByClient: [Operation] {
    let requests = latestOperations
    return runningClients.compactMap { client in requests.last { $0.client == client } }
  }

  /// Returns whether a request has ended since the last sample.
  func hasJustEnded(_ request: Operation) -> Bool {
    request.returned.map { now - $0 < S.sampleInterval } ?? false
  }
}
