import Engine
import Figures

extension Shop.Database {
  private static let durability = Remedy(
    Safeguard(
      "Synchronous replication", set: "replication sync",
      tradeoff:
        "A replica has every acknowledged write, but writes are slower, and stop if it's out of reach.",
      lesson: "region-failover"),
    limit: "A write only survives if the copy that ends up as the primary has it.")

  private static let availability = Remedy(
    Safeguard(
      "Automatic failover", set: "failover auto",
      tradeoff:
        "A replica takes over in about 4 s, but it can't tell a dead primary from one that's cut off.",
      lesson: "region-failover"),
    limit: "Even an automatic failover takes about 4 s, and it needs a replica that can take over.")

  private static let capacity = Remedy(
    Safeguard(
      "Coalescing misses", set: "coalesce on",
      tradeoff: "Readers that miss the same key share one query, but they all wait if it's slow.",
      lesson: "caching"),
    Safeguard(
      "Skipping expired queries", set: "skip_expired on",
      tradeoff:
        "No time goes to answers that nobody is waiting for, but the database has to know the deadlines.",
      lesson: "caching"),
    Safeguard(
      "A rate limit", set: "limiter bucket",
      tradeoff: "One customer can't crowd out the others, but legitimate bursts are turned away too.",
      lesson: "rate-limiting"),
    Safeguard(
      "A database with 16 workers", set: "db_workers 16",
      tradeoff: "It has room for the whole load, but you pay for capacity that's usually idle.",
      lesson: "scaling-bottlenecks"),
    lesson: "scaling-bottlenecks")

  static let concerns: [Concern<Shop>] = [
    .lostWrites(
      remedy: durability, noun: { "the \($0.key ?? "product")'s price of $\($0.input?.description ?? "")" },
      holders: { write, run in
        run.topology.nodes(.database).filter { run.stored(Self.self, at: $0)?.hasCopy(of: write) == true }
      }),
    .condition(
      // A shipment that's on its way can still save a write.
      "the customers' writes are lost", .broken, lasting: .milliseconds(200), remedy: durability,
      report: { $0.lostCustomerWrites },
      recovery: { run, _ in run.lostWriteCount == 0 ? "All of the missing writes had been restored." : nil }),
    .condition(
      "a shard has no primary", .stuck, lasting: .milliseconds(400), remedy: availability,
      report: { $0.missingPrimary }
    ).explaining("failed", "slow"),
    .condition(
      "a primary has no replica", .stuck, lasting: .milliseconds(400),
      remedy: Remedy(
        Safeguard(
          "Asynchronous replication", set: "replication async",
          tradeoff: "Writes don't wait for a replica, but a failover can lose acknowledged ones.",
          lesson: "region-failover"),
        limit: "PostgreSQL can have two synchronous replicas, and wait for either one.",
        lesson: "region-failover"),
      report: { $0.blockedPrimary }
    ).explaining("failed", "slow"),
    .condition(
      "a database is overloaded", .overloaded, lasting: .seconds(1), remedy: capacity,
      report: { $0.overloadedDatabase },
      recovery: { run, length in
        run.topology.nodes(.database).allSatisfy { run.condition(of: $0) == .up } && run.missingPrimary == nil
          ? "The database caught up, after \(roughly(length))." : nil
      }
    ).explaining("failed", "slow"),
  ]

  /// Whether a new query would have to wait for a noticeable time.
  var isBackedUp: Bool {
    let settings = host.shop.database
    let queryTime = host.telemetry.lastSecond?.diskLatency ?? settings.queryTime
    return station.queueLength > settings.workerCount
      && queryTime * station.queueLength / settings.workerCount >= .milliseconds(200)
  }

  /// The length of the queue swings too much to go by that alone.
  fileprivate var isOverloaded: Bool {
    guard !isBackedUp else { return true }
    guard let second = host.telemetry.lastSecond else { return false }
    return second.busyPercent ?? 0 >= 90 && second.errorCount > 0
  }

  private func hasCopy(of write: Operation) -> Bool {
    (storage.log.flatMap(\.rowChanges) + storage.stranded).contains { change in
      guard case .price(let product, let dollars, _) = change else { return false }
      return product.description == write.key && write.input == .int(dollars)
    }
  }
}

extension Simulation<Shop> {
  /// How many of the latest writes to check, so that the cost doesn't grow with the run.
  static let auditedWriteCount = 300

  private var runningDatabases: [Shop.Database] {
    topology.nodes(.database).compactMap { running(Shop.Database.self, at: $0) }
  }

  /// Returns a clause in the past tense if a database has been made slow.
  func handicap(of node: NodeID) -> String? {
    if system.database.slowDisk.rawValue == name(node) { return "\(name(node))'s disk was failing" }
    return self.node(node).slowdown > 1 ? "\(name(node)) was running slowly" : nil
  }

  /// Returns the replicas that a running primary can't talk to, if that keeps it from committing anything.
  func missingReplicas(of database: Shop.Database) -> [NodeID]? {
    let id = database.host.id
    guard database.isPrimary, condition(of: id) == .up, system.database.mode == .sync,
      database.storage.soloLength != nil, let shard = topology.shard(of: id)
    else { return nil }
    let replicas = topology.shards[shard]
    let absent = replicas.filter { !canSend("replicate", from: id, to: $0, reply: "replicaStatus") }
    return (replicas.count - absent.count) * 2 > replicas.count ? nil : absent
  }

  /// Returns a shard's newest primary, whether or not it's running.
  func primary(among replicas: [NodeID]) -> Shop.Database? {
    replicas.compactMap { latest(Shop.Database.self, at: $0) }.filter(\.isPrimary)
      .max { $0.storage.epoch < $1.storage.epoch }
  }

  private var runningWebServers: [NodeID] { topology.nodes(.web).filter { condition(of: $0) == .up } }

  private func answersCommits(_ node: NodeID) -> Bool {
    condition(of: node) == .up && !isOutOfReach(node, ofAll: runningWebServers, sending: "commit")
  }

  private func isWithinReach(_ node: NodeID) -> Bool {
    condition(of: node) == .up
      && ["commit", "select"].contains { !isOutOfReach(node, ofAll: runningWebServers, sending: $0) }
  }

  /// Whether every shard can acknowledge writes.
  var canCommit: Bool { missingPrimary == nil && blockedPrimary == nil }

  fileprivate var missingPrimary: Symptom? {
    for replicas in topology.shards {
      let primary = primary(among: replicas)?.host.id
      if primary.map(answersCommits) == true { continue }
      if let primary, condition(of: primary) == .up {
        let calls = Messages.calls(from: runningWebServers, to: [primary])
        guard let outage = obstacle(losing: calls) else { return .unwitnessed }
        return Symptom(fact: "The primary was still running, but \(outage.clause).", about: replicas)
          .citing(outage)
      }
      let standbys = replicas.filter(isWithinReach)
      let subject = topology.shards.count == 1 ? "The database" : "\(name(replicas[0]))'s shard"
      let reason =
        if standbys.isEmpty {
          ", and no replica within reach"
        } else if system.database.failover == .manual {
          ". Failover was manual, and nobody had promoted \(alternatives(standbys.map(name)))"
        } else {
          ", and \(names(standbys)) hadn't taken over"
        }
      let wiped = primary == nil ? wipedPrimary(among: replicas) : nil
      let demotion = wiped.map {
        "\(name($0)) had restarted with an empty disk, so it came back as a replica. "
      }
      return Symptom(
        fact: "\(demotion ?? "")\(subject) had no working primary\(reason).",
        now: "\(subject) has no working primary.",
        about: replicas, stage: wiped == nil ? 0 : 1)
    }
    return nil
  }

  /// Returns the owner of a shard's newest epoch, if it's running but has lost that role with its disk.
  private func wipedPrimary(among replicas: [NodeID]) -> NodeID? {
    let epochs: [Int] = replicas.compactMap { latest(Shop.Database.self, at: $0)?.storage.epoch }
    let owner = Shop.Replication.owner(ofEpoch: epochs.max() ?? 1, among: replicas)
    guard let storage = running(Shop.Database.self, at: owner)?.storage else { return nil }
    // A deposed primary or a candidate would have a later epoch than the first.
    return !storage.isPrimary && storage.epoch == 1 && storage.log.count == 0 ? owner : nil
  }

  fileprivate var blockedPrimary: Symptom? {
    for primary in topology.shards.compactMap(primary(among:)) where answersCommits(primary.host.id) {
      guard let absent = missingReplicas(of: primary) else { continue }
      let id = primary.host.id
      let isReceiving = absent.allSatisfy { canSend("replicate", from: id, to: $0) }
      return Symptom(
        "\(name(id)) couldn't acknowledge new writes, because synchronous replication had to wait for "
          + "\(names(absent))\(isReceiving ? ", whose confirmations were blocked" : "").",
        now: "\(name(id)) can't acknowledge writes without \(names(absent)).",
        witness: .delivered("commit", to: [id]), about: [id])
    }
    return nil
  }

  fileprivate var overloadedDatabase: Symptom? {
    guard let database = runningDatabases.first(where: \.isOverloaded) else { return nil }
    let id = database.host.id
    let heavy = system.balancer.heavyCustomer
    let admittedCount =
      heavy.rate == 0 ? 0 : watchedDecisions(inLast: .seconds(1)).count { $0.refusal == nil }
    let (hits, lookups) = ledger.lookups.recentCounts(at: now)
    let cacheOutage = cacheOutage
    var circumstances = [handicap(of: id), cacheOutage?.obstacle?.clause].compactMap(\.self)
    if cacheOutage == nil, hits * 2 < lookups { circumstances.append("most cache lookups were misses") }
    if admittedCount >= 10 {
      circumstances.append("customer \(heavy.id) was getting \(admittedCount) requests a second through")
    }
    let context = circumstances.isEmpty ? "" : ", while \(listed(circumstances))"
    return Symptom(
      fact: "\(name(id)) had fallen behind on its queries\(context).",
      now: "\(name(id)) is overloaded.", about: [id]
    ).citing(cacheOutage?.obstacle, obstacle(toWorkOf: [id]))
  }

  /// The history only has the clients' writes, so `Concern.lostWrites` can't see the simulated customers'.
  fileprivate var lostCustomerWrites: Symptom? {
    let databases = authorities
    let confirmed = ledger.recovery.confirmedWrites
    let lost = confirmed.suffix(Self.auditedWriteCount).filter { id in
      !databases.contains { $0.hasStored(request: id) }
    }
    guard let latest = lost.last else { return nil }
    let holders = topology.nodes(.database).filter { node in
      guard let database = stored(Shop.Database.self, at: node) else { return false }
      return database.hasStored(request: latest)
        || database.storage.stranded.contains { $0.requestID == latest }
    }
    let count =
      (confirmed.count > Self.auditedWriteCount ? "at least " : "")
      + counted(lost.count, "acknowledged write")
    let which = lost.count == 1 ? "it" : "the latest"
    let fate =
      holders.isEmpty
      ? "No copy of \(which) was left." : "The new primary never got \(which) from \(names(holders))."
    return Symptom(
      fact: "The database had lost \(count) from customers. \(fate)",
      now: "The database is missing \(count).")
  }
}

extension Shop.Change {
  fileprivate var requestID: Int? {
    switch self {
    case .price(_, _, let id): id
    case .order(let order): order.id
    case .handover: nil
    }
  }
}
