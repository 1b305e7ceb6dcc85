import Engine
import Sessions
import Systems
import Testing

@Suite struct ReshardingTests {
  private static let settings = """
    client you near users timeout 5s
    set buckets 8
    set spare_shards 1
    set rate 0
    set query_time 20ms
    set backfill_time 1s
    """

  /// Plays a script on three shards, the last of them empty. Without a cache, prices are linearizable.
  private func shop(_ script: String, until end: String) throws -> any World {
    try play(
      "shop", "nodes users web1 web2 web3 db1 db2 db3 controller\n\(Self.settings)\n\(script)", until: end)
  }

  /// Returns script lines that keep changing the lamp's price and viewing it.
  private func traffic(every milliseconds: Int, count: Int) -> String {
    (1...count).map { index in
      "\(index * milliseconds)ms op you " + (index % 4 == 1 ? "price lamp \(100 + index)" : "view lamp")
    }.joined(separator: "\n")
  }

  private func isLinearizable(_ world: any World) -> Bool {
    !RunVerdict(of: world, requiresProgress: false, requiresLinearizability: true).violations
      .contains { $0.guarantee == Violation.linearizabilityGuarantee }
  }

  // MARK: Moves

  @Test(arguments: [true, false])
  func `a move is linearizable only if it catches up`(_ catchesUp: Bool) throws {
    let script = "set catch_up \(catchesUp ? "on" : "off")\n50ms op you move lamp db3\n"
    let world = try shop(script + traffic(every: 170, count: 12), until: "3s")
    #expect(world.field("web3", "map_epoch") == .int(2))
    #expect(isLinearizable(world) == catchesUp)
    #expect((world.global("stranded") == .int(0)) == catchesUp)
  }

  @Test(arguments: [true, false])
  func `a stale map is harmless only with the routing epoch`(_ isChecked: Bool) throws {
    let script =
      "set routing_epoch \(isChecked ? "on" : "off")\ncut controller-web2\n50ms op you move 0 db3\n"
    let world = try shop(script + traffic(every: 200, count: 20), until: "5s")
    #expect(isLinearizable(world) == isChecked)
    #expect(world.field("web2", "map_epoch") == .int(isChecked ? 2 : 1))
  }

  @Test func `a move survives the controller's crash, and a bucket can move back`() throws {
    let script = """
      50ms op you move lamp db3
      700ms crash controller
      1s restart controller
      3s op you move lamp db1

      """
    let world = try shop(script + traffic(every: 230, count: 26), until: "7s")
    #expect(world.field("controller", "map_epoch") == .int(3))
    #expect(world.operation(by: "you")?.output == .int(125))
    #expect(isLinearizable(world))
  }

  // MARK: Shard keys

  @Test(arguments: [
    (key: "time", isHot: true, fanOut: 4), (key: "product", isHot: true, fanOut: 4),
    (key: "order_id", isHot: false, fanOut: 4), (key: "customer", isHot: false, fanOut: 1),
  ])
  func `the shard key decides the balance and the fan-out`(key: String, isHot: Bool, fanOut: Int) throws {
    let script = """
      nodes users web1 db1 db2 db3 db4
      set order_key \(key)
      set rate 80
      set products 2
      set buying 90
      set listing 10
      set query_time 5ms
      """
    let world = try play("shop", script, until: "2s")
    guard case .percent(let ppm)? = world.global("hottest") else {
      Issue.record("No orders were placed")
      return
    }
    #expect((ppm > 400_000) == isHot)
    #expect(world.global("fan_out") == .int(fanOut))
  }

  @Test func `an order history counts each order once, before and after a move`() throws {
    let world = try shop(
      """
      set order_key product
      100ms op you buy lamp
      200ms op you buy book
      300ms op you buy mug
      400ms op you move lamp db3
      1600ms op you orders
      3s op you orders
      """, until: "4s")
    #expect(world.history.filter { $0.kind == "orders" }.map(\.output) == [.int(3), .int(3)])
    #expect(world.global("fan_out") == .int(3))
  }

  // MARK: Random faults

  /// Moves the lamp's bucket back and forth, under the faults that `chaos` plans for these nodes.
  private func chaos(seed: UInt64, _ extra: String, databases: [String] = ["db1", "db2", "db3"]) throws
    -> any World
  {
    let moves: [String] = (0..<12).map { (index: Int) in
      let destination = databases[index.isMultiple(of: 2) ? 2 : 0]
      return "\(50 + index * 2_500)ms op you move lamp \(destination)"
    }
    let nodes = "nodes users web1 web2 web3 controller " + databases.joined(separator: " ")
    let parts: [String] = [nodes, Self.settings, extra] + moves
    let script = parts.joined(separator: "\n") + "\n" + traffic(every: 210, count: 160)
    return try playUnderChaos(script, seed: seed)
  }

  @Test(.long, arguments: [UInt64](0..<4))
  func `moves stay linearizable under random faults, and finish`(_ seed: UInt64) throws {
    let world = try chaos(seed: seed, "")
    #expect(isLinearizable(world))
    #expect(world.global("stranded") == .int(0))
    #expect(world.field("controller", "move_step") == .text("idle"))
    #expect(world.field("controller", "map_epoch") != .int(1))
    #expect(world.field("web1", "map_epoch") == world.field("controller", "map_epoch"))
  }

  @Test(.long, arguments: [UInt64](0..<3))
  func `moves between replicated shards keep every write across failovers`(_ seed: UInt64) throws {
    let world = try chaos(
      seed: seed, "set failover auto", databases: ["db1a", "db2a", "db3a", "db1b", "db3b"])
    #expect(world.global("stranded") == .int(0))
    #expect(world.field("controller", "map_epoch") != .int(1))
    #expect(world.field("controller", "move_step") == .text("idle"))
  }

  @Test(.long, arguments: ["catch_up", "routing_epoch"])
  func `random faults break linearizability without each safeguard`(_ safeguard: String) throws {
    let world = try chaos(seed: 0, "set \(safeguard) off")
    #expect(!isLinearizable(world))
  }
}
