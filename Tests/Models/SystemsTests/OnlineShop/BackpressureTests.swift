import Engine
import Sessions
import Systems
import Testing

@Suite struct BackpressureTests {
  private static func playOrders(_ script: String, until end: String) throws -> any World {
    let setup = "nodes users web1 db1a relay queue worker1 payments\nclient you near users\nset buying 100\n"
    return try play("shop", setup + script, until: end)
  }

  @Test(.long, arguments: [(arrivalRate: 10, threadCount: 6), (arrivalRate: 14, threadCount: 9)])
  func `a backlog drains at the service rate less the arrival rate`(arrivalRate: Int, threadCount: Int) throws
  {
    let script = """
      set rate \(arrivalRate)
      set payment_time 300ms
      set worker_threads \(threadCount)
      100ms crash worker1
      20s restart worker1
      """
    let backlog = try Self.playOrders(script, until: "20s").brokerCount("backlog")
    let serviceRate = Double(threadCount) / 0.3
    let drainTime = Double(backlog) / (serviceRate - Double(arrivalRate))
    func remainder(after share: Double) throws -> Int {
      let end = 20_000 + Int(drainTime * share * 1_000)
      return try Self.playOrders(script, until: "\(end)ms").brokerCount("backlog")
    }
    #expect(try remainder(after: 0.75) > 2 * threadCount)
    #expect(try remainder(after: 1.25) <= 2 * threadCount)
  }

  @Test(arguments: [("12 Elm St", 0), ("Rose Cottage", 1)])
  func `only an address with no house number is poison`(_ address: String, _ backlog: Int) throws {
    let world = try Self.playOrders("set rate 0\n1s op you buy mug \"\(address)\"", until: "4s")
    #expect(world.brokerCount("backlog") == backlog)
  }

  @Test func `an idle worker is quiet and reports that it's idle, but starts on an order at once`() throws {
    let idle = try Self.playOrders("set rate 0", until: "10s")
    #expect(idle.field("worker1", "busy") == .percent(ppm: 0))
    let polls = (0..<idle.traceCount).filter {
      idle.traceKind($0) == .send && idle.traceEvent($0).message?.kind == "poll"
    }
    #expect(polls.count <= 5)
    let world = try Self.playOrders("set rate 0\nset outbox off\n4400ms op you buy mug", until: "4700ms")
    #expect(world.global("fulfilled") == .int(1))
  }

  @Test(arguments: ["on", "off"])
  func `a poison message holds up the next order only in an ordered queue`(_ isOrdered: String) throws {
    let script = "set rate 0\nset ordered \(isOrdered)\n1s op you poison\n2s op you buy mug"
    let world = try Self.playOrders(script, until: "9s")
    #expect(world.global("fulfilled") == .int(isOrdered == "on" ? 0 : 1))
    #expect(world.brokerCount("oldest_tries") == 3)
  }

  @Test func `a delivery count and a dead letter both survive a crash, and a redrive needs the fix`() throws {
    let script = """
      set rate 0
      set max_deliveries 2
      set visibility 1500ms
      1s op you poison
      2s crash queue
      2100ms restart queue
      10s op you redrive
      15s crash queue
      15100ms restart queue
      16s set parser_fix on
      17s op you redrive
      """
    for end in ["9s", "16s"] {
      let parked = try Self.playOrders(script, until: end)
      #expect(parked.brokerCount("dead_letters") == 1 && parked.brokerCount("backlog") == 0)
    }
    let world = try Self.playOrders(script, until: "22s")
    #expect(world.brokerCount("dead_letters") == 0 && world.field("payments", "charges") == .int(1))
  }

  @Test(.long, arguments: [true, false])
  func `a bounded queue bounds the wait only if checkout heeds it`(_ isHeeded: Bool) throws {
    let script = "set rate 25\nset queue_limit 12\nset push_back \(isHeeded ? "on" : "off")"
    let world = try Self.playOrders(script, until: "15s")
    guard case .time(let wait)? = world.global("order_wait") else {
      Issue.record("there's no order_wait")
      return
    }
    #expect(world.brokerCount("backlog") <= 12)
    #expect(isHeeded ? wait < .seconds(3) : wait > .seconds(6))
    #expect((world.global("failed") == .int(0)) != isHeeded)
    #expect(!world.column("stranded", of: "purchases").contains(.bool(true)))
  }

  @Test(.long, arguments: [0, 3])
  func `under chaos, poison stays at the head of the queue unless deliveries are limited`(_ limit: Int) throws
  {
    let settings: [Command] = [
      .set(parameter: "rate", to: .int(5)), .set(parameter: "buying", to: .int(20)),
      .set(parameter: "poison_orders", to: .int(10)), .set(parameter: "ordered", to: .bool(true)),
      .set(parameter: "visibility", to: .time(.seconds(1))),
      .set(parameter: "max_deliveries", to: .int(limit)),
    ]
    let chaos = Chaos(
      try Catalog.netsplit.entry(named: "shop"), until: Instant(microseconds: 60_000_000), settings: settings,
      kinds: nil)
    let world = chaos.play(try chaos.plan(1), seed: 1).world
    #expect((world.brokerCount("oldest_tries") > 10) == (limit == 0))
    #expect((world.brokerCount("dead_letters") == 0) == (limit == 0))
    #expect(!world.column("stranded", of: "purchases").contains(.bool(true)))
  }
}

extension World {
  fileprivate func brokerCount(_ name: String) -> Int {
    integer(field("queue", name))
  }
}
