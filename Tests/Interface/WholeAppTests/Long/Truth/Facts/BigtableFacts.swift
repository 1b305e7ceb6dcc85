import Engine

@testable import Systems

extension Bigtable: Audited {
  static var facts: [Fact] {
    [
      Fact("{node} expires in {time}") { said, evidence in
        let renewal = evidence.trace(.send).last { $0.message?.kind == "renewed" && $0.peer == said.nodes[0] }
        let start = max(
          renewal?.time ?? .zero, evidence.trace(.boot).last { $0.node == chubby }?.time ?? .zero)
        let end = start + (evidence.global("lease").time ?? .zero)
        return said.times[0].isRounded(from: max(.zero, end - evidence.now))
      },
      Fact("{n} of 6 tablets served by owners") { $0.counts[0] == tablets.count - $1.offlineCount },
      Fact("but {n} can't take writes") { said, evidence in
        said.counts[0]
          == tablets.count { rows in
            let owners = evidence.running.filter {
              evidence.holds(rows, on: $0) && !evidence.hasLost(rows, on: $0)
            }
            return !owners.isEmpty && !owners.contains { evidence.areConnected($0, gfs) }
          }
      },
      Fact(
        "{n} stale owner|owners",
        equals: { evidence in tabletServers.count(where: evidence.isStaleOwner) }),
      Fact("{n} SSTable|SSTables in this tablet") { said, evidence in
        Set(evidence.versionsInLatestTablet.compactMap { $0["sstable"]?.int }).count == said.counts[0]
      },
      Fact("{n} write|writes in its commit log") { said, evidence in
        evidence.versionsInLatestTablet.count { $0["sstable"]?.int == nil } == said.counts[0]
      },
      Fact("{node} still holds tablets that moved") { $1.isStaleOwner($0.nodes[0]) },
      Fact("{node} read row {word} {word} stale") { said, evidence in
        let read = evidence.world.history.last { $0.client == said.nodes[0] }
        let numbers = (evidence.world as? Simulation<Bigtable>).map { Array($0.staleReadNumbers) } ?? []
        return numbers.contains(read?.number ?? -1)
      },
      Fact("until {node} has replayed the commit log") { said, evidence in
        let server = said.nodes[0]
        let isOpening = evidence.trace(.send, inLast: .seconds(1)).contains {
          $0.node == server && $0.message?.kind == "open"
        }
        return evidence.reach(of: server).contains(gfs)
          && (isOpening || evidence.world.timers(of: server).contains { $0.name == "replay" })
      },
      Fact("tablets {word} {word} are offline") { _, evidence in evidence.offlineCount == 2 },
      Fact("every tablet is offline") { _, evidence in evidence.offlineCount == tablets.count },
      Fact("last request went to {node} which is down") { $1.condition(of: $0.nodes[0]) == .down },
      Fact("nobody can get a lock without Chubby") { !$1.running.contains(chubby) },
      Fact("{node} lock held") { $1.running.contains(chubby) && $1.hasLock($0.nodes[0]) },
      Fact("{node} lock expired") { !$1.hasLock($0.nodes[0]) },
      Fact("{node} can't reach the commit log") { !$1.areConnected($0.nodes[0], gfs) },
    ]
  }

  static var scripts: [[String]] {
    [
      [
        "set workload off", "set check off", "op west write ana 1", "wait 1s", "freeze t1", "wait 4s",
        "op east write ana 2", "wait 1s", "thaw t1", "op west read ana", "wait 100ms",
      ],
      ["wait 1s", "crash t1", "wait 5s", "crash master wipe", "wait 1s", "crash chubby wipe", "wait 5s"],
      [
        "wait 1s", "set check off", "cut t1-chubby", "wait 1130ms", "wait 5s", "crash t2", "crash t3",
        "wait 1s",
      ],
      ["wait 1s", "crash t1", "crash t2", "wait 2500ms"],
      ["set workload off", "wait 1s", "crash t1", "wait 8s", "op west read ana", "wait 1s"],
      ["wait 1s", "crash gfs", "crash t1", "wait 3s", "wait 3s"],
    ]
  }
}

extension Evidence {
  /// What GFS stores for the tablet that the latest request was for.
  fileprivate var versionsInLatestTablet: [[String: Value]] {
    let tablet = Bigtable.tablet(of: world.history.last?.words[1].text ?? "")
    return rows("versions").filter { row in
      if case .text(let cell)? = row["cell"] { Bigtable.tablet(of: cell) == tablet } else { false }
    }
  }

  fileprivate var offlineCount: Int {
    Bigtable.tablets.count { rows in !running.contains { holds(rows, on: $0) && !hasLost(rows, on: $0) } }
  }

  fileprivate func holds(_ rows: String, on server: NodeID) -> Bool {
    condition(of: server) != .down && field("serves", of: server).list.contains(.text(rows))
  }

  /// Whether the master's latest order to serve a tablet went to another server.
  fileprivate func hasLost(_ rows: String, on server: NodeID) -> Bool {
    let order = messages(.send, "serve", inLast: now - .zero).last {
      world.traceView($0.index).payload?.parts.first?.value.description == rows
    }
    return order.map { $0.peer != server } ?? false
  }

  fileprivate func isStaleOwner(_ server: NodeID) -> Bool {
    Bigtable.tablets.contains { holds($0, on: server) && hasLost($0, on: server) }
  }

  fileprivate func hasLock(_ server: NodeID) -> Bool {
    field("locked", of: Bigtable.chubby).list.contains {
      $0 == .node(server) || $0 == .text(world.roster.name(server))
    }
  }
}
