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

  @Test func `an outage goes on between writes that are seconds apart`() throws {
    let world = try regions("set rate 1\nset user_timeout 1s\n1s crash west", until: "60s")
    #expect(time(world.global("downtime")) > .seconds(50))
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

  @Test(.long)
  func `with async, it loses confirmed writes`() throws {
    let found = try problems(mode: "async", replicaCount: 2)
    #expect(found.contains { $0.hasSuffix("lost_writes") }, "\(found)")
  }
}
