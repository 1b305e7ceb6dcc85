import Engine
import Sessions
import Systems
import Testing

@Suite struct DeployTests {
  private static func setup(serverCount: Int) -> String {
    """
    nodes users lb1 \((1...serverCount).map { "web\($0)" }.joined(separator: " ")) db1a deployer
    client you near users timeout 5s
    set rate 40
    set query_time 2ms
    set restart_time 300ms
    set bake 1s

    """
  }

  private func fleet(of serverCount: Int = 5, _ script: String, until end: String) throws -> any World {
    try play("shop", Self.setup(serverCount: serverCount) + script, until: end)
  }

  private func values(_ field: String, in world: any World) -> [Int] {
    world.roster.nodes.filter { $0.hasPrefix("web") }.map { integer(world.field($0, field)) }
  }

  private func failureCount(_ world: any World) -> Int { integer(world.global("failed")) }

  @Test(arguments: ["waves", "all"])
  func `a good release and its rollback fail no requests, unless everything restarts at once`(
    _ strategy: String
  ) throws {
    let script = "set rollout \(strategy)\n1s op you deploy good\n10s op you rollback"
    #expect(try values("release", in: fleet(script, until: "9s")) == [2, 2, 2, 2, 2])
    let world = try fleet(script, until: "12s")
    #expect(values("release", in: world) == [1, 1, 1, 1, 1])
    #expect((failureCount(world) == 0) == (strategy == "waves"))
  }

  @Test(arguments: [("leaky", 1, 2), ("leaky", 6, 1), ("rare", 1, 2), ("rare", 12, 1)])
  func `only a long bake catches a slow or rare defect`(kind: String, bake: Int, release: Int) throws {
    let world = try fleet(
      of: 2, "set bake \(bake)s\nset leak_time 5s\nset buying 2\n1s op you deploy \(kind)", until: "20s")
    #expect(values("release", in: world) == [release, release])
  }

  @Test func `an outage that hits every server isn't blamed on the release`() throws {
    let world = try fleet("set bake 10s\n1s op you deploy good\n1s crash db1a", until: "6s")
    #expect(values("release", in: world) == [2, 1, 1, 1, 1])
  }

  @Test(arguments: [("good", "customer", false), ("reader", "customer", true), ("good", "time", false)])
  func `rolling back a new format is safe only if its reader shipped first`(
    first: String, key: String, isSafe: Bool
  ) throws {
    let world = try fleet(
      of: 2,
      """
      set order_key \(key)
      set rate 20
      set shoppers 5
      set buying 20
      set listing 40
      1s op you deploy \(first)
      6s op you deploy writer
      12s op you rollback
      """, until: "16s")
    #expect(values("release", in: world) == [2, 2])
    #expect((failureCount(world) == 0) == isSafe)
    #expect((world.field("users", "errors") == .int(0)) == isSafe)
  }

  @Test func `a flagged defect is dormant until the flag is on, and turning it off needs no restart`() throws
  {
    let script = """
      set config_rollout all
      set auto_rollback off
      1s op you deploy broken flagged
      6s op you flag on
      7s op you flag off
      """
    let counts = try ["6s", "7100ms", "9s"].map { try failureCount(fleet(of: 2, script, until: $0)) }
    #expect(counts[0] == 0 && counts[1] > 20 && counts[2] == counts[1], "\(counts)")
  }

  @Test(arguments: [1, 2, 3])
  func `a request that kills servers stays in its cell`(_ cellCount: Int) throws {
    let world = try fleet(
      of: 6, "set cells \(cellCount)\nset rollout all\n1s op you deploy fragile\n4s set heavy_rate 30",
      until: "7s")
    #expect(values("panics", in: world).count { $0 > 0 } == 6 / cellCount)
  }

  @Test func `a server keeps its release across a crash, and gets it again after losing its disk`() throws {
    let script = """
      1s op you deploy good
      6s crash deployer
      6s crash web1
      6s crash web2 wipe
      6500ms restart web1
      6500ms restart web2
      8s restart deployer
      """
    #expect(try values("release", in: fleet(of: 2, script, until: "7900ms")) == [2, 1])
    #expect(try values("release", in: fleet(of: 2, script, until: "10s")) == [2, 2])
  }

  @Test func `without a deployer, nothing changes`() throws {
    let world = try play("shop", "set rate 5\n1s op you push broken", until: "3s")
    #expect(world.history.map(\.status) == [.refused])
    #expect(values("config", in: world) == [1, 1, 1])
  }

  @Test(.long, arguments: ["", "set rollout all", "set config_rollout all"])
  func `under random faults, a broken release reaches every server only without waves`(_ unsafe: String)
    throws
  {
    let requests = ["deploy broken", "push broken", "deploy good", "push good", "rollback"]
    let lines: [String] = (0..<15).map { (index: Int) in "\(1 + 2 * index)s op you \(requests[index % 5])" }
    let script = Self.setup(serverCount: 3) + (["set rate 15", unsafe] + lines).joined(separator: "\n")
    for seed in UInt64(0)..<(unsafe.isEmpty ? 4 : 1) {
      let world = try playUnderChaos(script, seed: seed)
      let violated = RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
      #expect(violated.contains { $0.contains("broken release") } != unsafe.isEmpty, "seed \(seed)")
      #expect(world.unmetEventualInvariants == [], "seed \(seed)")
    }
  }
}
