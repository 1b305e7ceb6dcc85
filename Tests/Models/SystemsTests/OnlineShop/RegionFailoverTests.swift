import Engine
import Sessions
import Systems
import Testing

@Suite struct RegionFailoverTests {
  /// Plays a script on two regions that each have a web server and a database, and where everyone buys.
  private func regions(_ script: String, until end: String, seed: UInt64 = 1) throws -> any World {
    let setup = """
      nodes users web1 web2 db1a db1b
      client you near users timeout 5s
      region west web1 db1a
      region east web2 db1b
      set buying 100
      set rate 20
      set query_time 5ms
      set dns west
      """
    return try play("shop", seed: seed, setup + "\n" + script, until: end)
  }

  private func time(_ value: Value?) -> Duration { if case .time(let time)? = value { time } else { .zero } }

  @Test func `slowing a database down slows its queries by as much`() throws {
    let script = "set caching bypass\nset rate 5\nset timeout 5s\nset user_timeout 5s\n"
    let means = try ["", "0s slow db1a 10"].map { time(try play("shop", script + $0).field("db1a", "mean")) }
    #expect(means[0] > .zero && means[1] > means[0] * 5)
  }

  @Test(arguments: [(rate: 100, lag: 2), (rate: 30, lag: 5)])
  func `a failover loses the write rate times the lag`(rate: Int, lag: Int) throws {
    let world = try regions(
      """
      set rate \(rate)
      set replication async
      link db1a-db1b \(lag)s
      7s crash west
      7s op you promote db1b
      8s restart db1a
      """, until: "\(10 + lag)s")
    let lostCount = integer(world.global("lost_writes"))
    // Arrivals are Poisson, so this allows three standard deviations.
    #expect((lostCount - rate * lag) * (lostCount - rate * lag) <= 9 * rate * lag, "\(lostCount) were lost")
    #expect(world.lostAcknowledgedCount == lostCount)
    let causes = RunVerdict(of: world, requiresProgress: false).violations.map(\.cause)
    #expect(causes.contains(.lostUserWrites(count: lostCount)))
    // The old primary also has whatever it committed too late for the user to hear about it.
    #expect((lostCount...lostCount + 2).contains(integer(world.field("db1a", "set_aside"))))
    #expect(world.field("db1a", "role") == .text("replica"))
  }

  @Test(arguments: ["sync", "async"])
  func `only an asynchronous primary confirms writes after it has been replaced`(_ mode: String) throws {
    let world = try regions(
      """
      set replication \(mode)
      1s partition east | rest
      1s op db1b promote db1b
      2s op you price lamp 25
      5s heal
      """, until: "8s")
    #expect(world.rows(of: "lost_acked")?.count == (mode == "sync" ? 0 : 1))
    #expect((integer(world.global("lost_writes")) == 0) == (mode == "sync"))
    #expect(world.field("db1a", "role") == .text("replica"))
  }

  @Test(arguments: [2, 7])
  func `downtime is the time to react plus the TTL`(_ ttl: Int) throws {
    let world = try regions(
      """
      set rate 60
      set dns_ttl \(ttl)s
      1s crash west
      4s op you promote db1b
      4s set dns east
      4s set dns_ttl 1s
      """, until: "\(7 + ttl)s")
    let downtime = time(world.global("downtime"))
    #expect(
      downtime > .seconds(3) + .seconds(ttl) * 3 / 4 && downtime < .seconds(3 + ttl) + .milliseconds(50))
    #expect(world.global("lost_writes") == .int(0))
  }

  @Test(arguments: [(workers: 2, isEnough: false), (workers: 4, isEnough: true)])
  func `a survivor needs capacity for both regions`(workers: Int, isEnough: Bool) throws {
    let script = """
      set buying 0
      set repricing 0
      set rate 60
      set query_time 45ms
      set db_workers \(workers)
      set read_from nearest
      set dns nearest
      set dns_ttl 1s
      4s set dns east
      """
    #expect(try regions(script, until: "4s").global("failed") == .int(0))
    #expect(try (regions(script, until: "10s").global("failed") == .int(0)) == isEnough)
  }

  @Test func `a replica with a slow disk serves old prices`() throws {
    let world = try regions(
      """
      set query_time 30ms
      set read_from nearest
      set dns east
      set slow_disk db1b
      5s op you price lamp 25
      6s op you view lamp
      """, until: "8s")
    #expect(world.rows(of: "stale_reads")?.count == 1)
    #expect(time(world.field("db1b", "replica_lag")) > .seconds(3))
    #expect(world.global("failed") == .int(0))
  }

  @Test func `a slow primary isn't replaced, and its connection limit bounds its queue`() throws {
    let world = try regions(
      "set failover auto\nset query_time 50ms\nset slow_disk db1a\nset connections 6", until: "8s")
    #expect(world.field("db1b", "role") == .text("replica"))
    #expect(integer(world.global("failed")) > 40)
    #expect(integer(world.field("db1a", "queued")) <= 2)
  }

  @Test func `a deposed primary can't take over again until it has caught up`() throws {
    let world = try regions(
      "set failover auto\n1s crash db1a\n8s crash db1b\n8s restart db1a\n14s restart db1b", until: "17s")
    #expect(world.field("db1b", "role") == .text("primary"))
    #expect(world.global("lost_writes") == .int(0))
  }

  @Test func `of three replicas, the one with every confirmed write takes over`() throws {
    let world = try play(
      "shop",
      """
      nodes users web1 db1a db1b db1c
      set rate 10
      set buying 100
      set failover auto
      1s cut db1a-db1b
      7s crash db1a
      """, until: "16s")
    #expect(world.field("db1c", "role") == .text("primary"))
    #expect(world.field("users", "errors") == .int(0))
    #expect(world.global("lost_writes") == .int(0))
  }

  // MARK: Under random faults

  /// Returns what goes wrong with automatic failover in the first ten seeds.
  private func problems(mode: String, replicaCount: Int) throws -> [String] {
    let databases = ["db1a", "db1b", "db1c", "db1d", "db1e"].prefix(replicaCount)
    let script = """
      nodes users web1 \(databases.joined(separator: " "))
      client you near users timeout 5s
      set failover auto
      set replication \(mode)
      set rate 5
      set buying 100
      """
    return try (UInt64(0)..<10).flatMap { seed -> [String] in
      let world = try playUnderChaos(script, seed: seed)
      var names = RunVerdict(of: world, requiresProgress: false).violations.map(\.guarantee)
      names += world.unmetEventualInvariants
      if world.global("lost_writes") != .int(0) { names.append("lost_writes") }
      return names.map { "seed \(seed): \($0)" }
    }
  }

  @Test(.long, arguments: [2, 3, 5])
  func `with sync, automatic failover loses nothing`(_ replicaCount: Int) throws {
    let found = try problems(mode: "sync", replicaCount: replicaCount)
    #expect(found == [])
  }

  @Test(.long) func `with async, it loses confirmed writes`() throws {
    let found = try problems(mode: "async", replicaCount: 2)
    #expect(found.contains { $0.hasSuffix("lost_writes") }, "\(found)")
  }
}
