import Engine

@testable import OnlineShop
@testable import Systems

/// What the shop's region picture says.
enum RegionFacts: PictureFacts {
  static var facts: [Fact] {
    let headlines: [Fact] = [
      Fact("{n} customer write|writes lost") { said, evidence in
        guard evidence.hasFailedOver || evidence.hasWipeInFaultTable else { return said.counts[0] == 0 }
        return evidence.lostWriteBounds.contains(said.counts[0])
      },
      Fact("{time} of downtime so far", .total) { said, evidence in
        let failureCount = evidence.global("failed").int ?? 0
        let longest = Shop.Recovery.maxWriteGap * max(0, failureCount - 1)
        return said.times[0] <= min(evidence.now - .zero, longest)
      },
    ]
    let cards: [Fact] = [
      Fact("{node} {n} succeed s") { $1.field("rps", of: $0.nodes[0]).int == $0.counts[0] },
      Fact("{node} {n} of {n} failing") { said, evidence in
        ["errors", "rps"].map { evidence.field($0, of: said.nodes[0]).int ?? -1 } == said.counts
      },
      Fact("{node} load {n} % epoch {n}") { $1.field("db_epoch", of: $0.nodes[0]).int == $0.counts[1] },
      Fact("{node} load {n} %") { $1.field("busy", of: $0.nodes[0]) == .percent(ppm: $0.counts[0] * 10_000) },
    ]
    let logs: [Fact] = [
      Fact("replicated before write {n}") { said, evidence in
        let lengths = evidence.databases.map { evidence.survivingField("log_length", of: $0).int ?? 0 }
        return lengths.count { $0 >= said.counts[0] - 1 } >= 2
      },
      Fact("lacks {n} write|writes") { said, evidence in
        // With a controller, these words are about a bucket, and `ReshardingFacts` checks them.
        guard evidence.nodes(named: "controller").isEmpty else { return true }
        let lengths = evidence.databases.map { evidence.survivingField("log_length", of: $0).int ?? 0 }
        guard !evidence.hasFailedOver else { return said.counts[0] <= lengths.max() ?? 0 }
        return lengths.contains { lengths.contains($0 + said.counts[0]) }
      },
      Fact("{n} write|writes stranded") { said, evidence in
        var later = evidence.world
        later.replay(.fault(.heal), by: .script)
        for node in evidence.databases where evidence.condition(of: node) != .up {
          later.replay(
            .fault(evidence.condition(of: node) == .down ? .restart(node) : .thaw(node)), by: .script)
        }
        later.run(until: later.now + .seconds(2))
        return Evidence(world: later).setAsideCount - evidence.setAsideCount >= said.counts[0]
      },
    ]
    return headlines + cards + logs
  }

  static var scripts: [[String]] {
    [
      [
        "set replication async", "set ship_every 10s", "set buying 20", "wait 2s", "crash db1a",
        "op you promote db1b", "wait 1s", "restart db1a", "wait 2s",
      ]
    ]
  }
}

extension Evidence {
  fileprivate var databases: [NodeID] { nodes(named: "db") }
  fileprivate var hasFailedOver: Bool { databases.contains { field("db_epoch", of: $0) != .int(1) } }
  fileprivate var setAsideCount: Int { databases.reduce(0) { $0 + (field("set_aside", of: $1).int ?? 0) } }

  /// The writes whose success reached the users: from those that no database has, to those that any lacks.
  fileprivate var lostWriteBounds: ClosedRange<Int> {
    guard let run = world as? Simulation<Shop> else { return 0...0 }
    let users = nodes(named: "users")
    var requestIDs: [Int: Int] = [:]
    var confirmed: Set<Int> = []
    for event in traceEvents(inLast: now - .zero) where event.node.map(users.contains) == true {
      guard let message = run.content(ofRecord: event.index)?.message else { continue }
      if case .request(let request) = message.body {
        switch request.action {
        case .buy, .setPrice: requestIDs[message.header.callID] = request.id
        default: break
        }
      } else if case .response(let answer) = message.body, answer.failure == nil, event.kind == .receive,
        let id = requestIDs[message.header.callID]
      {
        confirmed.insert(id)
      }
    }
    let copies: [Set<Int>] = databases.map { node in
      guard world.node(node).crash != .wipe || condition(of: node) != .down,
        let log = run.latest(Shop.Database.self, at: node)?.storage.log
      else { return [] }
      return Set(
        log.compactMap { change -> Int? in
          if case .order(let order) = change { return order.id }
          if case .price(_, _, let id) = change { return id }
          return nil
        })
    }
    let nowhereCount = confirmed.count { id in !copies.contains { $0.contains(id) } }
    return nowhereCount...max(nowhereCount, confirmed.count { id in copies.contains { !$0.contains(id) } })
  }
}
