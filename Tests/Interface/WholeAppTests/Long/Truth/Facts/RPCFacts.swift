import Engine

@testable import Systems

extension RPC: Audited {
  static var facts: [Fact] {
    [
      Fact("{n} charge|charges for the latest order") { said, evidence in
        let order = evidence.world.history.last { $0.key != nil }?.key
        return said.counts[0] == evidence.rows("ledger").count { $0["order"] == order.map(Value.text) }
      },
      Fact("{n} RPC attempt|attempts", equals: { $0.world.history.last?.attempts ?? 0 }),
      Fact("balance {n}", equals: { $0.global("balance").int ?? 0 }),
      Fact("charged twice") { $1.latestCallChargeCount == 2 },
      Fact("but only one charge") { $1.latestCallChargeCount == 1 },
      Fact("the money has moved") { $1.latestCallChargeCount > 0 },
      Fact("the payment went through") { $1.latestCallChargeCount > 0 },
      Fact("the payment isn't in the ledger") {
        $1.latestCallChargeCount == 0 && $1.world.history.last?.kind == "pay"
      },
      Fact("the ledger has lost it") { !$1.rows("lost_acked").isEmpty },
      Fact("{node} got its response") { $1.world.history.last?.status == .ok },
      Fact("but the ledger has a charge") { _, evidence in
        guard let check = evidence.world.history.last, check.output == .list([]) else { return false }
        return evidence.rows("ledger").contains { $0["order"] == check.key.map(Value.text) }
      },
      Fact("{node} crashed before it got a response") { $1.world.history.last?.status == .unknown },
      Fact("times out in {time}") { said, evidence in
        guard let call = evidence.world.history.last, let client = evidence.world.roster.client(call.client)
        else { return false }
        return evidence.trace(.send, inLast: client.timeout).contains {
          $0.node == call.client && said.times[0].isRounded(from: $0.time + client.timeout - evidence.now)
        }
      },
    ]
  }

  static var scripts: [[String]] {
    [
      ["set workload off", "cut server>user", "op user pay a 5", "wait 4s"],
      ["set workload off", "cut user>server", "op user pay a 5", "wait 4s"],
      [
        "wait 2s", "set workload off", "wait 1s", "op user check o1", "wait 1s", "op user pay o1 5",
        "wait 1s",
      ],
      [
        "set workload off", "link user>server 600ms", "op user pay a 5", "link user>server 50ms",
        "op user check a", "wait 1s",
      ],
      ["wait 2s", "set workload off", "wait 1s", "crash server", "op user check o1", "wait 4s"],
      ["wait 2s", "set workload off", "wait 1s", "crash server wipe", "restart server", "wait 1s"],
      ["set workload off", "op user pay a 5", "wait 10ms", "crash user", "wait 1s"],
      [
        "set workload off", "crash server", "op user pay a 5", "freeze user", "wait 10ms", "wait 1500ms",
        "thaw user", "wait 100ms",
      ],
    ]
  }
}

extension Evidence {
  /// How many entries in the ledger carry the latest call's idempotency key.
  fileprivate var latestCallChargeCount: Int {
    rows("ledger").count { $0["key"] == .text("k\(world.operationCount)") }
  }
}
