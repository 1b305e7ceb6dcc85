import Engine

@testable import CoreSystems
@testable import Systems

extension GFS: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} chunk|chunks under-replicated") { said, evidence in
        // A server that comes back has stale replicas on its disk until the master notices them.
        let atLeast = chunks.count { evidence.usableCopies(of: $0) < 3 }
        return said.counts[0] == atLeast || said.counts[0] > atLeast && evidence.mayHaveInvalidCopies
      },
      Fact("{n} chunk|chunks lost") { said, evidence in
        let isCopying = evidence.running.contains { evidence.field("gets", of: $0) != .none }
        let gone = chunks.count { chunk in !servers.contains { evidence.stores(chunk, on: $0) } }
        return said.counts[0] == gone || isCopying && said.counts[0] == gone - 1
      },
      Fact("chunk|chunks lost {n} unreachable") { said, evidence in
        said.counts[0] <= chunks.count { evidence.usableCopies(of: $0) == 0 } || evidence.mayHaveInvalidCopies
      },
      Fact("{n} chunks have one usable copy") { said, evidence in
        said.counts[0] == chunks.count { evidence.usableCopies(of: $0) == 1 } || evidence.mayHaveInvalidCopies
      },
      Fact(
        "{n} of 6 chunkservers are down",
        equals: { evidence in servers.count { evidence.condition(of: $0) == .down } }),
      Fact("{node} is unreachable") { !$1.isUsable($0.nodes[0]) },
      Fact("re-replicating chunk {n} from {node} to {node}") { said, evidence in
        said.nodes.allSatisfy(evidence.running.contains)
          && evidence.isOpen(from: said.nodes[0], to: said.nodes[1])
          && evidence.field("gets", of: said.nodes[1]) == .int(said.counts[0])
      },
      Fact("the app asks the master for chunk") { _, evidence in
        evidence.world.inFlightMessages.contains { ["find", "found"].contains($0.name.kind) }
      },
      Fact("sends the record straight to {node}") { $1.isInFlight("add", from: app, to: $0.nodes[0]) },
      Fact("{node} passes the record on to {node}") {
        $1.isInFlight("store", from: $0.nodes[0], to: $0.nodes[1])
      },
      Fact("the record is on {node}") { said, evidence in
        let call = evidence.world.history.last { $0.kind == "append" }?.number ?? -1
        let disk = (evidence.world as? Simulation<GFS>)?.replicas[said.nodes[0].index].disk
        return chunks.contains { disk?[$0]?.records.contains(call: call) == true }
      },
      Fact("master re-replicating") { _, evidence in
        evidence.condition(of: master) != .down && servers.count(where: evidence.running.contains) > 1
      },
    ]
  }

  static var scripts: [[String]] {
    let crashes = servers.map { "crash s\($0.index + 1)" }
    return [
      ["set workload off", "wait 1s", "op user append 7 ana"] + Array(repeating: "wait 10ms", count: 12)
        + Array(repeating: "wait 40ms", count: 10),
      ["wait 1s"] + crashes + ["crash master wipe", "wait 10ms", "wait 12s"],
      ["wait 1s", "crash s1 wipe", "wait 2300ms"] + crashes.dropFirst() + ["wait 10ms", "wait 3s"],
      [
        "wait 1s", "crash s1 wipe", "wait 10s", "crash master wipe", "wait 1s", "restart master",
        "wait 100ms",
      ],
      ["wait 1s", "crash s1 wipe", "crash s3 wipe", "crash s5 wipe", "wait 1s", "wait 5s"],
    ]
  }
}

extension Evidence {
  fileprivate func isInFlight(_ kind: String, from sender: NodeID, to receiver: NodeID) -> Bool {
    world.inFlightMessages.contains {
      $0.name.kind == kind && $0.name.from == sender && $0.name.to == receiver
    }
  }

  fileprivate func stores(_ chunk: Int, on server: NodeID) -> Bool {
    world.disk(of: server).contains { $0.name == "chunks" && $0.value.list.contains(.int(chunk)) }
  }

  fileprivate func isUsable(_ server: NodeID) -> Bool {
    condition(of: server) == .up && [GFS.master, GFS.app].contains { isOpen(from: server, to: $0) }
  }

  fileprivate func usableCopies(of chunk: Int) -> Int {
    GFS.servers.count { isUsable($0) && stores(chunk, on: $0) }
  }

  /// Whether a reachable server may have a replica that's corrupt, or that the master has replaced.
  fileprivate var mayHaveInvalidCopies: Bool {
    let changes = diskField("changed", of: GFS.master)
    let rows: [[Value]] = if case .table(let rows) = changes { rows } else { [] }
    return world.history.contains { $0.kind == "flip" }
      || rows.contains { row in
        GFS.servers.contains { server in
          isUsable(server) && stores(row[0].int ?? 0, on: server)
            && !row[2].list.contains { $0 == .node(server) || $0 == .text(world.roster.name(server)) }
        }
      }
  }
}
