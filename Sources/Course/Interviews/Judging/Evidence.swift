import Engine

/// What the users saw during a test, and what an audit of the data found afterward.
///
/// Verdicts depend on nothing else. The design is consulted only to explain a failure.
struct Evidence {
  private struct Measurement {
    let text: String
    let passes: Bool
    /// The requests that broke the requirement.
    var offenders: [Visit] = []
    /// The requests that were judged, if that isn't all of the endpoint's.
    var sample: [Visit]?
    /// Why it failed, if the measurement alone shows that.
    var reason: String?
  }

  private let run: TestRun
  private let visits: [Visit]
  private let applications: [Int: Int]
  private var blueprint: Blueprint { run.blueprint }

  init(_ run: TestRun) {
    self.run = run
    visits = run.visits(startedAfter: .zero)
    applications = run.applications
  }

  /// Returns an endpoint's requests after the warm-up.
  func visits(to endpoint: Int) -> [Visit] {
    visits.filter { $0.query.endpoint == endpoint && $0.start >= Deployment.warmUp }
  }

  func isLost(_ visit: Visit) -> Bool { visit.answer == .written && applications[visit.query.id] == nil }
  func isDuplicated(_ visit: Visit) -> Bool { applications[visit.query.id, default: 0] > 1 }

  func finding(_ requirement: Requirement) -> DesignReport.Finding {
    let endpoint = blueprint.round.endpointIndex(requirement.endpoint) ?? 0
    let result = measure(requirement, endpoint: endpoint)
    return DesignReport.Finding(
      id: requirement.id, text: requirement.text, measured: result.text, passes: result.passes,
      reason: result.passes ? "" : result.reason ?? explain(requirement.kind, endpoint: endpoint, result))
  }

  // MARK: Measuring

  private func measure(_ requirement: Requirement, endpoint: Int) -> Measurement {
    let visits = visits(to: endpoint)
    let served = visits.filter { $0.latency != nil }
    guard !served.isEmpty else {
      return Measurement(text: "nothing served", passes: false, offenders: visits)
    }
    func count(_ offenders: [Visit], _ what: String) -> Measurement {
      let number = offenders.isEmpty ? "none" : quantityText(Double(offenders.count * run.sampleRatio))
      return Measurement(text: "\(number) \(what)", passes: offenders.isEmpty, offenders: offenders)
    }
    switch requirement.kind {
    case .latency: return latency(of: visits, limit: .milliseconds(requirement.limit))
    case .staleness: return staleness(of: served, limit: .seconds(requirement.limit))
    case .availability: return availability(of: visits, endpoint: endpoint, percent: requirement.limit)
    case .throughput:
      let rate = Double(
        served.count * run.sampleRatio / (run.deployment.closingTime.second - Deployment.warmUp.second))
      return Measurement(
        text: quantityText(rate) + " per second", passes: rate >= requirement.limit,
        offenders: visits.filter { $0.latency == nil })
    case .durability: return count(served.filter(isLost), "lost")
    case .neverAppliedTwice: return count(visits.filter(isDuplicated), "applied twice")
    case .readYourWrites:
      // A write that was lost altogether is a matter of durability.
      return count(
        served.filter { $0.missedWrite && applications[$0.query.expectedVersion] != nil }, "missed")
    case .neverSoldTwice:
      var sold: Set<Row> = []
      return count(
        served.filter { $0.answer == .written && !sold.insert($0.query.row).inserted }, "sold twice")
    }
  }

  /// Measures the share of requests that were answered. A queue that never catches up would answer them all
  /// for as long as a test lasts, so it has to be empty at the end.
  private func availability(of visits: [Visit], endpoint: Int, percent target: Double) -> Measurement {
    let queuedIDs = Set(run.queuedWrites)
    let queuedCount = visits.count { queuedIDs.contains($0.query.id) }
    guard queuedCount == 0 else {
      return Measurement(
        text: "\(quantityText(Double(queuedCount * run.sampleRatio))) still queued", passes: false,
        reason: "The queue accepted writes faster than they were applied, and never caught up.")
    }
    let mayWait = blueprint.round.endpoints[endpoint].mayWait
    let failed = visits.filter { $0.answer == nil || $0.answer == .waitingRoom && !mayWait }
    let percent = Double((visits.count - failed.count) * 10_000 / visits.count) / 100
    return Measurement(text: roundedText(percent) + "%", passes: percent >= target, offenders: failed)
  }

  /// Measures the slowest region's latency while nothing is broken. Surges count.
  private func latency(of visits: [Visit], limit: Duration) -> Measurement {
    let outages = run.episodes.filter(\.disruption.isFault)
      .map { ($0.period.lowerBound - .seconds(1))..<($0.period.upperBound + .seconds(2)) }
    let calm = visits.filter { visit in
      visit.answer != .waitingRoom && !outages.contains { $0.contains(visit.start) }
    }
    func wait(_ visit: Visit) -> Duration { (visit.end ?? run.now) - visit.start }
    let regions = blueprint.round.regions.compactMap { region in
      calm.filter { $0.region == region }.map(wait).percentile(95).map { (region: region, latency: $0) }
    }
    guard let worst = regions.max(by: { $0.latency < $1.latency }) else {
      return Measurement(text: "nothing served", passes: false, offenders: visits)
    }
    let sample = calm.filter { $0.region == worst.region }
    return Measurement(
      text: "\((worst.latency.inMicroseconds + 999) / 1_000) ms in \(worst.region.rawValue)",
      passes: worst.latency <= limit, offenders: sample.filter { wait($0) > limit }, sample: sample)
  }

  /// Measures, at the 99th percentile of the reads of rows that have changed, for how long the result had
  /// been out of date.
  private func staleness(of reads: [Visit], limit: Duration) -> Measurement {
    let writes = Dictionary(grouping: visits.filter { $0.answer == .written && !isLost($0) }, by: \.query.row)
    let ages = reads.compactMap { read -> (read: Visit, age: Duration)? in
      guard case .version(let version) = read.answer, let history = writes[read.query.row],
        history.contains(where: { $0.start < read.start })
      else { return nil }
      let outdatedAt = history.lazy.filter { $0.query.id > version }.compactMap(\.end).min() ?? read.start
      return (read, max(.zero, read.start - outdatedAt))
    }
    let age = ages.map(\.age).percentile(99) ?? .zero
    return Measurement(
      text: roundedText(age / .seconds(1)) + " s", passes: age <= limit,
      offenders: ages.filter { $0.age > limit }.map(\.read))
  }

  // MARK: Explaining

  /// Returns whether most of the offenders came during an episode, and at twice the rate of other times. A
  /// surge has most of the requests, so it can have most of the offenders without being their cause.
  private func isToBlame(_ episode: Episode, for offenders: [Visit], among sample: [Visit]) -> Bool {
    let (bad, all) = (offenders.count(during: episode), sample.count(during: episode))
    return bad * 2 > offenders.count && bad * (sample.count - all) >= 2 * (offenders.count - bad) * all
  }

  private func explain(_ kind: Requirement.Kind, endpoint: Int, _ result: Measurement) -> String {
    let (offenders, sample) = (result.offenders, result.sample ?? visits(to: endpoint))
    let worst = run.episodes.max { offenders.count(during: $0) < offenders.count(during: $1) }
    let episode = worst.flatMap { isToBlame($0, for: offenders, among: sample) ? $0 : nil }
    let setting = episode.map { "It happened mostly during \($0.disruption.name). " } ?? ""
    let isUnserved = offenders.allSatisfy { $0.latency == nil }
    guard isUnserved || [.latency, .availability, .throughput].contains(kind) else {
      return setting + anomalyCause(kind, endpoint: endpoint, during: episode?.disruption)
    }
    if offenders.count(where: { $0.answer == .waitingRoom }) * 2 > offenders.count {
      return setting + "The rate limiter turned these requests away."
    }
    let outage = kind == .latency ? nil : (episode ?? worst).flatMap { outageCause($0.disruption, endpoint) }
    let cause =
      blueprint.warnings.first { _ in offenders.count == visits(to: endpoint).count }
      ?? (episode == nil ? nil : outage) ?? overload(during: episode, endpoint: endpoint) ?? outage
      ?? (kind == .latency ? delay(of: offenders, endpoint: endpoint) : nil)
    return setting + (cause ?? "Requests timed out three times in a row.")
  }

  private func overload(during episode: Episode?, endpoint: Int) -> String? {
    let period = episode?.period ?? Deployment.warmUp..<run.deployment.closingTime
    let components = run.components(
      during: period.lowerBound.second..<period.upperBound.second, showsDown: false)
    guard let busiest = components.filter({ $0.kind != .queue }).max(by: { $0.load < $1.load }),
      busiest.load > (episode == nil ? 1 : 0.9)
    else { return nil }
    let isDatabase = busiest.kind == .primary || busiest.kind == .replica
    var text =
      "The busiest of the \(isDatabase ? "database servers" : busiest.kind.rawValue) in "
      + "\(busiest.region.rawValue) was asked for \(Int(busiest.load * 100))% of its capacity, "
      + "counting retries."
    guard isDatabase, blueprint.shardCount > 1 else { return text }
    let key = blueprint.shardKeys[blueprint.round.endpoints[endpoint].dataset]
    if key.skew > 0 {
      text +=
        " Sharding by \(key.name) sends at least \(Percentage(fraction: key.skew)) of the traffic "
        + "to one shard."
    } else if !blueprint.routes[endpoint].hasShardKey {
      text += " This operation doesn't look up by \(key.name), so it asks every shard."
    }
    return text
  }

  private func outageCause(_ disruption: Mishap, _ endpoint: Int) -> String? {
    let region = disruption == .regionLoss ? blueprint.weakestRegion : blueprint.home
    let isRegional = disruption == .regionLoss || disruption == .partition
    guard isRegional || disruption == .primaryCrash else {
      return disruption == .webCrash && blueprint.webServerCount == 1 ? "There was no other web server." : nil
    }
    if disruption == .regionLoss, blueprint.webServers[region] == blueprint.webServerCount {
      return "Every web server was in \(region.rawValue)."
    }
    let path = blueprint.routes[endpoint].path
    let hitsPrimary = region == blueprint.home
    if isRegional, hitsPrimary, path == .queue { return "The queue was in \(region.rawValue)." }
    let survivors = isRegional ? blueprint.copies.count { $0 != region } : blueprint.copies.count - 1
    if survivors == 0 { return "There was no replica\(isRegional ? " in another region" : "") to take over." }
    guard path == .primary || path == .fanOut else { return nil }
    if hitsPrimary, !blueprint.hasFailover { return "Without failover, no replica took the primary's place." }
    guard blueprint.isSynchronous, survivors * 2 <= blueprint.copies.count else { return nil }
    return "Synchronous replication needs a majority of the \(blueprint.copies.count) copies to carry on, "
      + "and had \(survivors)" + (isRegional ? " outside \(region.rawValue)." : ".")
  }

  private func delay(of offenders: [Visit], endpoint: Int) -> String? {
    // No path through the regions takes as long as a second.
    guard offenders.compactMap(\.latency).percentile(95) ?? .seconds(1) < .seconds(1) else {
      return
        "Requests took far longer than distance explains: they waited for a busy machine, or were retried."
    }
    return offenders.first.map { distance(from: $0.region, endpoint: endpoint) }
  }

  private func distance(from region: Region, endpoint: Int) -> String {
    guard blueprint.webServers[region, default: 0] > 0 else {
      return "Users in \(region.rawValue) have to reach a web server in another region."
    }
    let isRead = blueprint.round.endpoints[endpoint].kind == .read
    let path = blueprint.routes[endpoint].path
    if isRead, path != .primary, !blueprint.copies.contains(region) {
      return "There's no replica in \(region.rawValue), so every read that isn't cached leaves the region."
    }
    let waits = !isRead && path != .queue && blueprint.isSynchronous && blueprint.copies.count > 1
    return "Requests from \(region.rawValue) that need a primary go to \(blueprint.home.rawValue)"
      + (waits ? ", and then wait for a majority of the copies." : ".")
  }

  private func anomalyCause(_ kind: Requirement.Kind, endpoint: Int, during disruption: Mishap?) -> String {
    let route = blueprint.routes[endpoint]
    let dataset = blueprint.round.endpoints[endpoint].dataset
    let isQueued = zip(blueprint.round.endpoints, blueprint.routes).contains {
      $0.dataset == dataset && $1.path == .queue
    }
    switch kind {
    case .neverAppliedTwice: return "A write that timed out was retried, and nothing marked it as a repeat."
    case .neverSoldTwice where !isQueued && !route.hasShardKey && blueprint.shardCount > 1:
      return "Sharding by \(blueprint.shardKeys[dataset].name) puts rival buyers on different shards."
    case .neverSoldTwice where !isQueued && !route.isStrict:
      return "Two buyers both passed the check before either one's write arrived."
    case .durability where !isQueued, .neverSoldTwice where !isQueued:
      if disruption == .regionLoss,
        blueprint.copies.count(where: { $0 == blueprint.home }) * 2 > blueprint.copies.count
      {
        return "Most of the copies were in \(blueprint.home.rawValue), and the writes had reached no others."
      }
      if blueprint.copies.allSatisfy({ $0 == blueprint.home }),
        blueprint.round.disruptions.contains(.regionLoss)
      {
        return "Every copy was in \(blueprint.home.rawValue), which was lost."
      }
      return "The primary acknowledged writes that the copy that replaced it didn't have."
    case .staleness where route.path == .cache && blueprint.cacheCount > 0 && run.backlog == 0:
      return "A cache can serve an old result for its whole \(abbreviated(blueprint.cacheLifetime)) TTL."
    case _ where isQueued: return "The queue acknowledges a write before the database has seen it."
    case _ where blueprint.fansOut(dataset):
      return "A write isn't in its readers' lists until a worker gets to it."
    default:
      return
        "The read went to a \(route.path == .cache ? "cache or a " : "")copy that didn't have the write yet."
    }
  }
}

extension [Visit] {
  /// Counts the visits that started within a second of an episode.
  fileprivate func count(during episode: Episode) -> Int {
    let period = (episode.period.lowerBound - .seconds(1))..<(episode.period.upperBound + .seconds(1))
    return count { period.contains($0.start) }
  }
}
