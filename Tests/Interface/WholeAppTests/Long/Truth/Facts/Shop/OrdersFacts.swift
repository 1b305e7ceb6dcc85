import Engine

/// What the shop's order picture says.
enum OrdersFacts: PictureFacts {
  static var facts: [Fact] {
    [
      Fact("{n} order|orders to fulfill", equals: { $0.placedOrders.count }),
      Fact("{n} without an event", equals: { $0.placedOrders.count { $0["pending_events"] == .int(0) } }),
      Fact("{n} charge|charges to give back") { said, evidence in
        // What the provider holds, less one payment for each order that's paid for and still stands.
        let provider = evidence.nodes(named: "payments")[0]
        let held = ["charges", "refunds"].map { evidence.survivingField($0, of: provider).int ?? 0 }
        let earnedCount = evidence.rows("purchases").count {
          [.text("placed"), .text("confirmed")].contains($0["status"]) && $0["charged"] != $0["refunded"]
        }
        return said.counts[0] == held[0] - held[1] - earnedCount
      },
    ]
  }
}

extension Evidence {
  fileprivate var placedOrders: [[String: Value]] {
    rows("purchases").filter { $0["status"] == .text("placed") }
  }
}
