import Engine
import Testing

@Suite struct OrdersTests {
  private static let chaosCommand =
    "netsplit chaos shop --seeds 0...4 --until 60s --set rate=3 --set buying=100 --set sold_out=80"

  private static func violationsUnderChaos(setting name: String, to isOn: Bool) throws -> Set<String> {
    try guaranteesViolatedUnderChaos(
      in: "shop", with: ["rate": .int(3), "buying": .int(100), "sold_out": .int(80), name: .bool(isOn)],
      seeds: 0..<5)
  }

  /// Ten orders a second for 12 seconds on two shards, with a crash at every hop, and time to catch up.
  private static func playCrashes(_ settings: String = "", seed: UInt64 = 1) throws -> any World {
    let victims = ["web1", "worker1", "relay", "web2", "queue", "worker2", "db1a", "payments", "warehouse"]
    let crashes = (victims + victims).enumerated().map { index, node in
      let time = 1_000 + index * 600
      return "\(time)ms crash \(node)\n\(time + 300)ms restart \(node)"
    }
    let script = """
      nodes users web1 web2 db1a db2a relay queue worker1 worker2 worker3 worker4 payments warehouse
      link all 20ms
      set rate 10
      set buying 100
      set sold_out 50
      set payment_time 60ms
      \(settings)
      \(crashes.joined(separator: "\n"))
      12s set rate 0
      """
    return try play("shop", seed: seed, script, until: "30s")
  }

  @Test(.long, arguments: [1, 2] as [UInt64])
  func `orders, events and charges reconcile after crashes`(_ seed: UInt64) throws {
    let world = try Self.playCrashes(seed: seed)
    let orders = world.orders
    #expect(orders.count { $0.status == .text("confirmed") } > 20)
    #expect(orders.count { $0.status == .text("canceled") } > 20)
    #expect(orders.filter { !$0.isSettled } == [])
    #expect(world.field("payments", "charges") == .int(orders.count))
    #expect(world.column("pending_events", of: "purchases").allSatisfy { $0 == .int(0) })
    #expect(world.violations.isEmpty && world.unmetEventualInvariants.isEmpty)
  }

  @Test(.long)
  func `without an outbox, the same crashes strand an order`() throws {
    let world = try Self.playCrashes("set outbox off")
    #expect(world.orders.contains { $0.status == .text("placed") && $0.charged == .int(0) })
    #expect(world.unmetEventualInvariants.contains("no order is lost"))
  }

  @Test(.long)
  func `without durable refunds, they leave a canceled order paid for`() throws {
    let world = try Self.playCrashes("set durable_refunds off")
    #expect(world.unmetEventualInvariants == ["a canceled order is refunded"])
  }

  @Test(
    .long,
    arguments: [
      ("outbox", "no order is lost"), ("payment_keys", "no order is charged twice"),
      ("durable_refunds", "a canceled order is refunded"),
    ])
  func `chaos finds the bug that a safeguard prevents`(_ safeguard: String, _ guarantee: String) throws {
    let violated = try Self.violationsUnderChaos(setting: safeguard, to: false)
    #expect(violated.contains(guarantee), "reproduce: \(Self.chaosCommand) --set \(safeguard)=off")
  }

  @Test(.long)
  func `chaos finds nothing with every safeguard on`() throws {
    #expect(
      try Self.violationsUnderChaos(setting: "outbox", to: true) == [], "reproduce: \(Self.chaosCommand)")
  }

  @Test(arguments: [true, false])
  func `retrying a slow charge during checkout repeats it unless it has a key`(_ hasKeys: Bool) throws {
    let script = """
      set rate 0
      set charge_in checkout
      set payment_time 600ms
      set payment_timeout 400ms
      set payment_keys \(hasKeys ? "on" : "off")
      1s op you buy mug
      """
    let world = try play("shop", script, until: "3s")
    #expect(world.global("double_charges") == .int(hasKeys ? 0 : 1))
    #expect(world.violations.isEmpty == hasKeys)
  }

  @Test(arguments: [true, false])
  func `a refund clears an overcharge, but wiping the provider doesn't`(_ refunds: Bool) throws {
    let script = """
      set rate 0
      set charge_in checkout
      set payment_time 600ms
      set payment_timeout 400ms
      set payment_keys off
      set refund_duplicates \(refunds ? "on" : "off")
      1s op you buy mug
      4s crash payments wipe
      4100ms restart payments
      """
    #expect(try play("shop", script, until: "5s").global("overcharges") == .int(refunds ? 0 : 1))
  }

  @Test(.long, arguments: ["checkout", "worker"])
  func `a slow provider takes product pages down only if checkout waits for it`(_ place: String) throws {
    let script = """
      nodes users web1 db1a relay queue worker1 payments
      client you near users
      set rate 20
      set buying 20
      set threads 4
      set payment_time 5s
      set payment_timeout 10s
      set charge_in \(place)
      8s op you view lamp
      """
    let world = try play("shop", script, until: "11s")
    #expect(world.operation(by: "you")?.isAcknowledged == (place == "worker"))
  }

  @Test func `the relay starts over if a failover has rewritten the log`() throws {
    let script = """
      nodes users web1 db1a db1b relay queue worker1 payments warehouse
      client you near users
      set rate 0
      set replication async
      set ship_every 60s
      1s op you buy lamp
      3s crash db1a
      3100ms op you promote db1b
      5s op you buy mug
      """
    let world = try play("shop", script, until: "9s")
    #expect(world.orders.map(\.status) == [.none, .text("confirmed")])
    #expect(world.column("stranded", of: "purchases") == [.bool(true), .bool(false)])
  }
}

private struct OrderRow: Equatable {
  let status: Value
  let charged: Value
  let refunded: Value

  var isSettled: Bool {
    guard charged == .int(1) else { return false }
    return status == .text("canceled")
      ? refunded == .int(1) : status == .text("confirmed") && refunded == .int(0)
  }
}

extension World {
  fileprivate var orders: [OrderRow] {
    let columns = ["status", "charged", "refunded"].map { column($0, of: "purchases") }
    return columns[0].indices.map {
      OrderRow(status: columns[0][$0], charged: columns[1][$0], refunded: columns[2][$0])
    }
  }
}
