import DequeModule
import Engine

/// When a disruption starts and ends.
package struct Episode: Sendable {
  package let disruption: Mishap
  package let period: Range<Instant>
}

/// The unchanging facts of one test, which all of its nodes share: the machines, the schedule and the scale.
final class Deployment: Sendable {
  enum Role: Equatable {
    case monitor, users, web, cache, queue
    case database(shard: Int)
  }

  struct Machine {
    let role: Role
    let region: Region
    let name: String
  }

  /// Traffic ramps up during this time, while the caches fill. It isn't judged.
  static let warmUp = Instant.zero + .seconds(10)
  static let monitor = NodeID(0)

  let blueprint: Blueprint
  let machines: [Machine]
  /// The copies of each shard, starting with its first primary.
  let shards: [[NodeID]]
  let queue: NodeID?
  let episodes: [Episode]
  /// When users stop making new requests.
  let closingTime: Instant
  /// How many real requests each simulated one stands for. Every capacity is divided by the same number.
  let ratio: Double
  /// For probes, the region in which other people check on every write, in place of its author.
  let onlookers: Region?

  var round: Round { blueprint.round }

  init(_ blueprint: Blueprint, seed: UInt64, onlookers: Region? = nil) {
    let round = blueprint.round
    var machines = [Machine(role: .monitor, region: blueprint.home, name: "monitor")]
    func add(_ count: Int?, _ role: Role, _ name: String, in region: Region) -> [NodeID] {
      (0..<(count ?? 0)).map { _ in
        machines.append(Machine(role: role, region: region, name: "\(name)\(machines.count)"))
        return NodeID(machines.count - 1)
      }
    }
    for region in round.regions {
      _ = add(1, .users, "users", in: region)
      _ = add(blueprint.webServers[region], .web, "web", in: region)
      _ = add(blueprint.caches[region], .cache, "cache", in: region)
    }
    shards = (0..<blueprint.shardCount).map { shard in
      blueprint.copies.flatMap { add(1, .database(shard: shard), "db", in: $0) }
    }
    queue = add(min(blueprint.workerCount, 1), .queue, "queue", in: blueprint.home).first
    self.machines = machines
    self.blueprint = blueprint
    self.onlookers = onlookers

    var random = Random(seed: seed, stream: "schedule")
    let closingTime = Self.warmUp + .seconds(6 + 12 * round.disruptions.count)
    self.closingTime = closingTime
    episodes = round.disruptions.enumerated().map { index, disruption in
      let start = Self.warmUp + .seconds(6 + 12 * index) + random.duration(.zero ... .seconds(2))
      let end = disruption == .regionLoss ? closingTime : start + .seconds(7)
      return Episode(disruption: disruption, period: start..<end)
    }
    ratio = max(1, (round.endpoints.reduce(0) { $0 + $1.rate } / 400).rounded())
  }

  func nodes(_ role: Role, in region: Region? = nil) -> [NodeID] {
    machines.indices.filter { machines[$0].role == role && (region == nil || machines[$0].region == region) }
      .map(NodeID.init)
  }

  func region(of node: NodeID) -> Region { machines[node.index].region }

  /// Returns the nodes that tie for being the closest to a region.
  func nearest(_ nodes: [NodeID], to origin: Region) -> [NodeID] {
    let delay = nodes.map { origin.delay(to: region(of: $0)) }.min()
    return nodes.filter { origin.delay(to: region(of: $0)) == delay }
  }

  /// Returns how long a sampled request occupies a machine that handles `rate` real ones a second.
  func work(_ cost: Double, at rate: Double) -> Int64 { Int64(cost * ratio / rate * 1e6) }

  /// Returns the shard that holds a request's row.
  func shard(of request: Query) -> Int {
    var hash = SplitMix64(state: UInt64(truncatingIfNeeded: request.placement))
    let skew = blueprint.shardKeys[round.endpoints[request.endpoint].dataset].skew
    return hash.chance(ppm: Int(skew * 1e6)) ? 0 : hash.integer(below: shards.count)
  }
}

/// A machine's limited capacity, and the messages that are waiting for it.
///
/// A sample of the traffic is much burstier, relative to a sample of the capacity, than the real traffic is.
/// So a machine absorbs up to a second of work without delay, and only sustained overload makes a line form.
struct Capacity: Sendable {
  private static let burst: Int64 = 1_000_000
  /// Anything that would wait longer than this, in microseconds, is dropped.
  private static let maxWait: Int64 = 400_000

  private var busyUntil: Int64 = 0
  private var line = Deque<(due: Instant, message: Machine.Message, sender: NodeID)>()
  /// The microseconds of work that arrived in each second.
  var demand: [Int64] = []

  /// Accounts for work that can't be refused or delayed.
  mutating func charge(_ work: Int64, at now: Instant) {
    record(work, at: now)
    busyUntil = min(max(busyUntil, now.microseconds) + work, now.microseconds + 2 * Self.burst)
  }

  /// Returns true if a message can be handled right away. Otherwise it joins the line or is dropped.
  mutating func admit(
    _ message: Machine.Message, from sender: NodeID, work: Int64, _ io: inout Effects<Machine>
  ) -> Bool {
    let now = io.monotonic
    record(work, at: now)
    let wait = busyUntil - now.microseconds - Self.burst
    guard wait <= Self.maxWait else { return false }
    busyUntil = max(busyUntil, now.microseconds) + work
    guard wait > 0 else { return true }
    if line.isEmpty { io.setTimer(.line, after: .microseconds(wait)) }
    line.append((now + .microseconds(wait), message, sender))
    return false
  }

  /// Removes the message whose turn has come.
  mutating func next(_ io: inout Effects<Machine>) -> (message: Machine.Message, sender: NodeID)? {
    guard let first = line.popFirst() else { return nil }
    if let next = line.first { io.setTimer(.line, after: next.due - io.monotonic) }
    return (first.message, first.sender)
  }

  private mutating func record(_ work: Int64, at now: Instant) {
    while demand.count <= now.second { demand.append(0) }
    demand[now.second] += work
  }
}

extension Instant {
  /// The number of whole seconds since the start.
  var second: Int { Int(microseconds / 1_000_000) }
}
