import Engine

/// Explains why a design missed a requirement, after `DesignEvidence` has decided that it did.
///
/// It's a list of diagnoses, tried from most specific to most general. Each returns a sentence for the
/// learner, or nil if it doesn't apply. They go by the design's choices, the requests that broke the
/// requirement (`result.offenders`), and the disruption that was blamed for them, if any.
///
/// Some diagnoses belong to one interview, and go by a choice that only it has:
/// - A URL shortener generates short codes (`route.codes`).
/// - A feed is either pushed to its readers' lists, or pulled from `operation.fan` rows at each read.
/// - A seat sale holds the seat (`route.holdMinutes`), and may recheck the hold (`route.isStrict`).
/// - A payment updates two accounts (`route.transfer`), and one may be a busy merchant's (`route.merchant`).
struct FailureAnalysis {
  /// How many seconds before and after the first offender to look for an overload. A mild one takes a while
  /// to affect requests, and may be over by then.
  private static let lookBackSeconds = 4
  private static let lookAheadSeconds = 5

  /// No path through the regions takes this long, so a slower request must have queued or been retried.
  private static let maxTravelTime = Duration.seconds(1)

  private static let stalledPair =
    "A synchronous pair's primary can't tell a dead replica from one that has taken over, so writes stopped"

  let run: TestRun
  /// The index of the operation that the requirement is about.
  let endpoint: Int
  let result: DesignEvidence.Measurement

  private var blueprint: Blueprint { run.blueprint }
  private var route: Blueprint.Route { blueprint.routes[endpoint] }
  private var operation: Endpoint { blueprint.round.endpoints[endpoint] }
  private var disruption: Mishap? { result.episode?.disruption }

  func reason(for kind: Requirement.Kind) -> String {
    switch kind {
    case .availability, .settlement: return outage ?? overload ?? timeouts
    case .throughput: return lowRateLimit ?? reason(for: .availability)
    case .latency: return overload ?? distance
    case .staleness: return missingWorkers ?? queueBacklog ?? longTTL ?? ordinaryLag
    case .readYourWrites: return missingWorkers ?? ordinaryLag
    case .neverAppliedTwice: return "A write that timed out was retried, and nothing marked it as a repeat."
    case .neverStranded: return "Buyers abandoned their carts, and the holds never expired."
    case .refunds: return "Seats went to other people while their buyers were still paying."
    case .uniqueCodes where route.codes == .hash:
      let share = blueprint.round.datasets[operation.dataset].rows / Endpoint.codeCount
      return "One code in \(quantityText((1 / share).rounded())) is already in use, "
        + "and nothing checked for a collision before overwriting it."
    case .uniqueCodes:
      return "A lagging replica took over the counter, and handed out the same numbers again."
    case .neverSoldTwice where blueprint.scattersClaims(on: operation.dataset):
      return "Sharding by \(blueprint.shardKeys[operation.dataset].name) puts rivals on different shards."
    case .neverSoldTwice where !route.isStrict && route.holdMinutes != nil:
      return
        "A payment outlasted its hold, and someone else took the seat. Nothing checked again at the sale."
    case .balanced where route.transfer == .twoWrites:
      return "The debit was committed, the credit failed, and nothing was left to finish the transfer."
    case .durability, .neverSoldTwice, .balanced: return lostWrites
    }
  }

  private var lowRateLimit: String? {
    let ordinaryWriteRate = operation.rate * Cart.writesPerAttempt
    guard let limit = blueprint.rateLimit, Double(limit) < ordinaryWriteRate else { return nil }
    return "The rate limit turns people away even on an ordinary day."
  }

  private var timeouts: String {
    guard let disruption else { return "Requests kept timing out." }
    return "Requests kept timing out after \(disruption.name)."
  }

  private var lostWrites: String {
    if blueprint.copies.count == 1 { return "The primary died with its disk, and there was no other copy." }
    let region = blueprint.weakestRegion.rawValue
    if run.hasLostShard { return "Every copy was in \(region), which was lost." }
    return blueprint.isSynchronous
      ? "Most of the copies were in \(region), and the last writes had reached no others."
      : "With asynchronous replication, the primary acknowledged writes that no replica had yet."
  }

  // MARK: Too little redundancy

  private var outage: String? {
    // In this case, the first warning says that there are no web servers.
    if blueprint.webServerCount == 0 { return blueprint.warnings.first }
    guard let disruption else { return nil }
    if disruption == .webCrash, blueprint.webServerCount == 1 { return "The only web server died." }
    let isSynchronousPair = blueprint.isSynchronous && blueprint.copies.count == 2
    if disruption == .replicaCrash, isSynchronousPair, operation.kind != .read {
      return "\(Self.stalledPair). Add a third copy."
    }
    return disruption.isSevere ? failedRecovery(from: disruption) : nil
  }

  /// - Parameter disruption: A primary's crash, a partition or the loss of a region.
  private func failedRecovery(from disruption: Mishap) -> String? {
    let region = disruption == .regionLoss ? blueprint.weakestRegion : blueprint.home
    let isRegional = disruption != .primaryCrash
    if isRegional, blueprint.webServers[region] == blueprint.webServerCount {
      return "Every web server was in \(region.rawValue)."
    }
    let survivors = isRegional ? blueprint.copies.count { $0 != region } : blueprint.copies.count - 1
    if survivors == 0 {
      return "There was no replica\(isRegional ? " in another region" : "") to take over from the primary."
        + (route.path == .cache ? " A cache hides that only until its entries expire." : "")
    }
    let needsPrimary = route.path == .primary || route.path == .fanOut || route.isStrict
    guard needsPrimary else { return nil }
    if region == blueprint.home, !blueprint.hasFailover {
      return "Without failover, no replica took the primary's place."
    }
    guard isRegional, blueprint.lacksQuorum(without: region) else { return nil }
    return blueprint.copies.count == 2
      ? "\(Self.stalledPair) without \(region.rawValue). Use a third region."
      : "Synchronous replication needs a majority of the \(blueprint.copies.count) copies to carry on, "
        + "and had \(survivors) outside \(region.rawValue)."
  }

  // MARK: Too little capacity

  private var overload: String? { hotRow ?? overloadedMachine }

  private var hotRow: String? {
    let updatesSharedRow = route.codes == .counter || route.merchant != nil
    guard updatesSharedRow else { return nil }
    let updates = CapacityPlan(blueprint, during: disruption).rowUpdates
    let capacity = rowRateDuringDisruption
    guard updates > capacity else { return nil }
    let row = route.codes == .counter ? "counter" : "biggest merchant's balance"
    let lostPart = disruption == .regionLoss ? "region" : "copy"
    let condition = capacity < blueprint.rowRate ? " with a \(lostPart) down" : ""
    return "The \(row) is one row. It got \(quantityText(updates)) updates a second "
      + "and can take \(quantityText(capacity))\(condition), "
      + "however many shards there are, since each holds its lock until it commits."
  }

  /// With a copy down, a commit may have to wait for a more distant one.
  private var rowRateDuringDisruption: Double {
    guard let episode = result.episode, [.replicaCrash, .primaryCrash, .regionLoss].contains(disruption),
      let rate = run.rowRate(during: episode)
    else { return blueprint.rowRate }
    return min(blueprint.rowRate, rate)
  }

  private var overloadedMachine: String? {
    let onset = (result.offenders.first?.start ?? Deployment.warmUp).second
    let start = onset - Self.lookBackSeconds
    let end = onset + Self.lookAheadSeconds
    let loads = relevantMachines(upToSecond: end).map { node in
      let loadBefore = run.load(of: node, during: start..<onset)
      let loadAfter = run.load(of: node, during: onset..<end)
      return (machine: run.deployment.machines[node.index], load: max(loadBefore, loadAfter))
    }
    guard let (machine, load) = loads.max(by: { $0.load < $1.load }), load > 1 else { return nil }
    let tier =
      switch machine.role {
      case .web: "Web server"
      case .cache: "Cache"
      default: "Database server"
      }
    let occasion = disruption.map { ", after \($0.name)" } ?? ""
    let text =
      "\(tier) \(machine.name) in \(machine.region.rawValue) was asked for \(groupedText(Int(load * 100)))% "
      + "of its capacity, counting retries\(occasion)."
    guard case .database = machine.role, let cause = costlyAccessPattern ?? workerSurge(during: start..<end)
    else { return text }
    return "\(text) \(cause)"
  }

  /// Returns the machines whose overload could explain the failure. The queue is never included. Replicas are
  /// included only if the operation reads them, or one may have taken over.
  private func relevantMachines(upToSecond end: Int) -> [NodeID] {
    let mayHaveFailedOver = run.episodes.contains {
      $0.disruption.isSevere && $0.period.lowerBound.second < end
    }
    let usesReplicas = route.path == .cache || route.path == .replica || mayHaveFailedOver
    var excluded = run.deployment.nodes(.queue)
    if !usesReplicas { excluded += run.deployment.shards.flatMap { copies in copies.dropFirst() } }
    return run.deployment.ids.filter { !excluded.contains($0) }
  }

  private var costlyAccessPattern: String? {
    let pullsFeed = operation.kind == .read && operation.fan > 1 && !readsPushedFeed
    if pullsFeed { return "Pulling takes \(quantityText(operation.fan)) reads for each \(operation.name)." }
    return blueprint.shardingFlaws(for: operation, route: route).first
  }

  /// Applies if the queue's workers flooded the primaries with writes.
  private func workerSurge(during seconds: Range<Int>) -> String? {
    guard let queue = run.deployment.queue else { return nil }
    let loadBySecond: [Double] = seconds.map { second in run.load(of: queue, during: second..<second + 1) }
    let peakUtilization = min(1, loadBySecond.max() ?? 0)
    let rate = peakUtilization * Double(blueprint.workerCount) * Hardware.workerRate
    let capacity = Double(blueprint.shardCount) * Hardware.databaseRate / Hardware.writeCost
    let ranNearFullSpeed = peakUtilization > 0.9
    let nearlySaturatedPrimaries = rate > 0.8 * capacity
    guard ranNearFullSpeed || nearlySaturatedPrimaries else { return nil }
    let text =
      "Your \(counted(blueprint.workerCount, "worker")) wrote up to \(quantityText(rate)) copies a second, "
      + "and the primaries can take \(quantityText(capacity)) at most."
    let normallyKeepsUp = CapacityPlan(blueprint, during: nil).demands.allSatisfy { $0.load < 1 }
    guard normallyKeepsUp, rate > capacity else { return text }
    return text + " Fewer workers would clear a backlog more gently."
  }

  // MARK: Too far to travel

  private var distance: String {
    guard let region = result.offenders.first?.region, couldDistanceExplainLatency(in: region) else {
      return "Requests waited for a busy machine, or were retried."
    }
    if blueprint.webServers[region, default: 0] == 0 || lostOnlyWebServer(in: region) {
      return "Users in \(region.rawValue) have to reach a web server in another region."
    }
    if operation.kind == .read, route.path != .primary, !blueprint.copies.contains(region) {
      return "There's no replica in \(region.rawValue), so every read that isn't cached leaves the region."
    }
    let takesTwoTrips = route.codes == .counter || [.twoWrites, .twoPhase].contains(route.transfer)
    let waitsForReplicas = operation.kind != .read && blueprint.isSynchronous && blueprint.copies.count > 1
    var text = "Requests from \(region.rawValue) that need a primary go to \(blueprint.home.rawValue)"
    if takesTwoTrips { text += " twice" }
    if waitsForReplicas { text += ", and wait for a majority of the copies" }
    return text + "."
  }

  private func couldDistanceExplainLatency(in region: Region) -> Bool {
    guard let median = result.offenders.compactMap(\.latency).percentile(50), median < Self.maxTravelTime
    else { return false }
    return disruption == nil || lostOnlyWebServer(in: region)
  }

  private func lostOnlyWebServer(in region: Region) -> Bool {
    disruption == .webCrash && blueprint.webServers[region] == 1
  }

  // MARK: Stale reads

  /// Whether the operation reads a list that the queue's workers deliver posts to.
  private var readsPushedFeed: Bool { blueprint.fanOut(for: endpoint) != nil }

  private var missingWorkers: String? {
    guard readsPushedFeed, blueprint.workerCount == 0 else { return nil }
    return "There are no queue workers to deliver the posts."
  }

  private var queueBacklog: String? {
    if case .celebrity(_, let followers) = disruption {
      let seconds = followers / Hardware.workerRate / Double(blueprint.workerCount)
      return "Pushing a celebrity's post to \(quantityText(followers)) followers takes the workers "
        + "\(quantityText(seconds.rounded())) seconds, and every other post waits behind it."
    }
    if run.backlog > 0 {
      return "Posts arrived faster than they could be delivered, and \(quantityText(Double(run.backlog))) "
        + "copies were still in the queue at the end."
    }
    guard readsPushedFeed, let firstStaleRead = result.offenders.first else { return nil }
    let precedingEpisode = run.episodes.last { $0.period.lowerBound < firstStaleRead.start }
    guard precedingEpisode?.disruption == .queueCrash else { return nil }
    return "Posts piled up while the queue was down, and the workers took too long to catch up."
  }

  private var longTTL: String? {
    guard blueprint.isCached(endpoint) else { return nil }
    return "A cache can serve old results for its whole \(blueprint.cacheLifetime.components.seconds) s TTL."
  }

  private var ordinaryLag: String {
    if readsPushedFeed { return "A post isn't in its readers' lists until a worker has delivered it." }
    let source = blueprint.isCached(endpoint) ? "a cache or a copy" : "a copy"
    return "A read can go to \(source) that lacks the write."
  }
}
