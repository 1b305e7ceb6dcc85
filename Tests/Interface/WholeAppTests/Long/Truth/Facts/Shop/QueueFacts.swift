import Engine

/// What the shop's queue picture says.
enum QueueFacts: PictureFacts {
  static var facts: [Fact] {
    [
      Fact("{n} event|events in the backlog") { said, evidence in
        let counts: [Int] = evidence.nodes(named: "queue").map {
          evidence.survivingField("backlog", of: $0).int ?? 0
        }
        return said.counts[0] == counts.reduce(0, +)
      },
      Fact("{time} longest wait for an order") { said, evidence in
        // Customers' receipts and the provider's statement show whether anybody can be waiting.
        let orders = evidence.rows("purchases")
        guard said.times[0] == .zero else {
          return said.times[0] <= evidence.now - .zero
            && orders.contains { $0["pending_events"] != .int(0) || $0["stranded"] == .bool(true) }
        }
        let unpaid = orders.count { $0["acked"] == .bool(true) && $0["charged"] == .int(0) }
        let deadCount = evidence.field("dead_letters", of: evidence.nodes(named: "queue")[0]).int ?? 0
        return unpaid <= deadCount || !evidence.wipedNodes.isEmpty
      },
      Fact("{n} dead letter|letters") { said, evidence in
        evidence.nodes(named: "queue").contains {
          evidence.field("dead_letters", of: $0).int == said.counts[0]
        }
      },
      Fact("nothing can overtake the poison message") { _, evidence in
        evidence.global("ordered") == .bool(true) && evidence.global("parser_fix") == .bool(false)
          && evidence.rows("purchases").count { $0["charged"] == .int(0) } > 0
      },
      Fact("orders are piling up in the outbox") { _, evidence in
        let unpaid = evidence.rows("purchases").count { $0["charged"] == .int(0) }
        return unpaid >= 20 && evidence.global("queue_limit") != .int(0)
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["set ordered on", "set max_deliveries 1", "op you poison", "op you buy mug", "wait 2s", "wait 3s"],
      ["set rate 30", "set buying 100", "set queue_limit 2", "set push_back off", "wait 3s"],
    ]
  }
}
