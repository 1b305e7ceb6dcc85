import Engine
import Figures

extension SharedPool: Narrated {
  /// By default, the studio's batch is done about five hours after noon, and each hour lasts a second.
  fileprivate static let batchHours: Int64 = 6

  static let indicators: [Indicator<Self>] = [
    .losses("unanswered", missing: { $0.lostJobCount }) { cost, _ in
      "\(counted(cost.count, "job")) never got an answer in time."
    }
    .otherwise("No submitted job was lost."),
    .peak("request wait", normal: .milliseconds(300), duration: { $0.longestWait }) { cost, _ in
      "Shop or report jobs waited up to \(roughly(cost.duration)), instead of the usual 40 ms."
    },
    .time("can't submit", affected: { $0.stoppedTenants.map($0.name) }) { cost, _ in
      "\(alternatives(cost.subjects)) couldn't submit jobs \(cost.forHowLong)."
    },
    .time("videos late", while: { $0.isBatchLate }) { cost, _ in
      "The video batch, which normally takes under \(batchHours) s, was overdue \(cost.forHowLong)."
    },
  ]

  static let defenses = [
    Defense(
      "Everyone shared one queue", set: "policy fifo", onWhen: [.anyOf(["policy fair", "policy quota"])],
      measuredBy: ["request wait"],
      credit: "A queue for each company kept the others from waiting behind one company's whole backlog.",
      lesson: "multi-tenancy")
  ]

  static func role(of node: NodeID, in run: Simulation<Self>) -> String? {
    guard node == run.poolID else {
      let count = run.pendingSendTimes(of: node).count
      return count > 0 ? "was waiting for \(counted(count, "job"))" : nil
    }
    let count = run.livePool.map { $0.queuedCount + $0.busyCount } ?? 0
    return count > 0 ? "held \(counted(count, "job")) in memory" : nil
  }

  static let concerns: [Concern<Self>] = [
    .condition(
      "the studio's burst", .notable,
      report: { run in
        guard run.tenantIDs.contains(where: run.isBursting), run.system.burstSize > run.system.capacity,
          !run.slowedNodes.contains(studio)
        else {
          return nil
        }
        return Symptom(
          "At noon, \(run.name(studio)) began a burst of about \(counted(run.system.burstSize, "job")) a "
            + "second, for a pool that's sized for \(run.system.capacity).",
          witness: .sent("request", from: [studio]), about: [studio])
      }),
    .condition(
      "a noisy neighbor", .overloaded, lasting: .milliseconds(500),
      remedy: Remedy(
        Safeguard(
          "Fair queuing", set: "policy fair",
          tradeoff:
            "Each company has its own queue, and they take turns, so the burst takes longer to finish.",
          lesson: "multi-tenancy"),
        Safeguard(
          "A quota for each company", set: "policy quota",
          tradeoff: "No company can take the whole pool, but servers sit idle while the burst waits.",
          lesson: "multi-tenancy")),
      report: { run in
        guard run.hasNoisyNeighbor, let victim = run.longestRegularQueue else { return nil }
        return Symptom(
          "Everyone shared one FIFO queue, so a new request from \(run.name(victim)) had to wait behind "
            + "\(counted(run.queued(studio), "job")) from \(run.name(studio)).",
          now: "\(run.name(studio)) is a noisy neighbor: its burst is delaying the others.",
          witness: .delivered("request", from: [victim]), about: [studio, victim])
      }, recovery: endOfBurst
    ).explaining("request wait"),
    .condition(
      "a routine burst is contained", .notable, lasting: .milliseconds(500),
      report: { $0.system.hasRoutineBurst ? containment(in: $0) : nil },
      recovery: endOfBurst
    ).asDetail,
    .condition(
      "the burst is contained", .notable, lasting: .milliseconds(500),
      report: { $0.system.hasRoutineBurst ? nil : containment(in: $0) }, recovery: endOfBurst
    ).explaining("videos late"),
    .condition(
      "a tenant falls behind", .overloaded, lasting: .milliseconds(500),
      remedy: Remedy(
        Safeguard(
          "Nine servers", set: "servers 9",
          tradeoff:
            "There's room for the regular load and a burst, but most of the servers are usually idle.",
          lesson: "multi-tenancy"), lesson: "multi-tenancy"),
      report: { shortage(in: $0, over: backlogLength) },
      recovery: { run, length in
        guard run.condition(of: run.poolID) == .up,
          run.longestRegularQueue.map(run.queued) ?? 0 <= backlogLength
        else { return nil }
        return "That backlog had shrunk to \(backlogLength) requests or fewer, after \(roughly(length))."
      }
    ).explaining("request wait"),
    .condition("a tenant's queue grows", .notable) { run in
      run.longestRegularQueue.map(run.queued) ?? 0 > backlogLength ? nil : shortage(in: run, over: 15)
    }.explaining("request wait").asDetail,
    .condition("jobs time out in the queue", .notable, report: expiredJobs).explaining("unanswered"),
    .condition("a tenant is down", .notable) { run in
      let tenants = run.waitingTenants(thatAre: .down)
      guard !tenants.isEmpty else { return nil }
      return Symptom(
        fact: "A sender that crashes forgets any jobs that it's waiting for, but nobody else depends on it.",
        about: tenants)
    }.explaining("unanswered"),
    .condition("a tenant is frozen", .notable) { run in
      let answers = Messages.from([run.poolID], to: run.waitingTenants(thatAre: .frozen), sending: "response")
      guard let obstacle = run.obstacle(to: answers), obstacle.effect == .holds else { return nil }
      return Symptom(fact: "A job isn't done until its sender reads the answer, and \(obstacle.clause).")
        .citing(obstacle)
    }.explaining("request wait", "videos late"),
    .condition("a tenant has stopped", .notable) { run in
      run.obstacle(toWorkOf: run.stoppedTenants).map {
        Symptom(fact: "Each company submits its jobs from one node, and \($0.clause).").citing($0)
      }
    }.explaining("can't submit").asDetail,
    .troubledCalls(
      "jobs are delayed", effects: [.delays, .holds], on: { $0.routes },
      rule: { _ in "Every job takes a round trip to the pool." }
    )
    .only { $0.condition(of: $0.poolID) == .up }.explaining("request wait", "videos late").asDetail,
    .condition("the pool is frozen", .stuck, lasting: .milliseconds(200)) { run in
      guard run.condition(of: run.poolID) == .frozen, run.node(run.poolID).queuedMessageCount > 0 else {
        return nil
      }
      return Symptom(
        fact: "A frozen pool keeps its jobs, and new ones piled up unread.", about: [run.poolID])
    }.explaining("request wait", "videos late"),
    .condition("the pool is too slow", .overloaded, lasting: .milliseconds(300)) { run in
      guard run.condition(of: run.poolID) == .up, run.arrivalTimes(queuedAt: run.poolID).count > 10 else {
        return nil
      }
      return Symptom(
        fact: "Jobs had arrived faster than the pool was reading them, and were piling up.",
        about: [run.poolID]
      )
    }.explaining("request wait", "videos late"),
    .condition(
      "jobs are being lost", .stuck,
      remedy: Remedy(
        limit: "A durable queue would keep the jobs, and retry each one until it's acknowledged.",
        lesson: "multi-tenancy"),
      report: losses,
      recovery: { run, _ in
        let isWhole = run.tenantIDs.allSatisfy { run.canTalk($0, run.poolID) && !run.hasLossyLink($0) }
        return isWhole ? "Everyone was connected to the pool again, but no job was resent." : nil
      }
    ).explaining("unanswered"),
  ]

  /// Whether the burst goes as it does by default, so that it has nothing to do with the learner's moves.
  private var hasRoutineBurst: Bool {
    let usual = Self()
    return policy == usual.policy && burstSize == usual.burstSize && serverCount == usual.serverCount
  }

  @Sendable private static func losses(in run: Simulation<Self>) -> Symptom? {
    CallTrouble(on: run.routes, effects: [.dropsSome, .dropsAll], in: run).map {
      Symptom(
        "\($0.fate), because \($0.obstacle.clause). Each job is sent only once.", witness: $0.obstacle.witness
      ).citing($0.obstacle)
    }
  }

  @Sendable private static func expiredJobs(in run: Simulation<Self>) -> Symptom? {
    let tenants = run.tenantIDs.filter { id in
      guard let tenant = run.tenant(id.index), tenant.users.failedCount > 0 else { return false }
      return run.queued(id) > tenant.dispatcher.outstandingCount
    }
    guard !tenants.isEmpty else { return nil }
    return Symptom(
      fact: "\(run.names(tenants)) had timed out on jobs that were still in the pool's queue.", about: tenants
    )
  }

  @Sendable private static func endOfBurst(in run: Simulation<Self>, after length: Duration) -> String? {
    guard (1...backlogLength).contains(run.queued(studio)) else { return nil }
    let othersCount = (run.livePool?.queuedCount ?? 0) - run.queued(studio)
    return othersCount > backlogLength
      ? "The burst was nearly done, but the others still had \(othersCount) jobs queued."
      : "The pool had worked through nearly all of the burst, after \(roughly(length))."
  }

  private static func containment(in run: Simulation<Self>) -> Symptom? {
    let settings = run.system
    let length = run.queued(studio)
    guard settings.policy != .fifo, length > backlogLength, let pool = run.livePool else { return nil }
    let name = run.name(studio)
    let jobs = counted(length, "job")
    let now = "\(name) has \(jobs) queued."
    guard settings.policy == .quota else {
      return Symptom(
        fact: "With fair queuing, each company has its own queue. \(name) had \(jobs) queued, and the "
          + "others had \(pool.queuedCount - length).", now: now, about: [studio])
    }
    let idleCount = max(0, settings.serverCount - pool.busyCount)
    let waste = idleCount > 0 ? ", while \(counted(idleCount, "server")) sat idle" : ""
    return Symptom(
      fact: "\(name) was limited to its quota of \(counted(settings.quota, "server")), "
        + "and had \(jobs) queued\(waste).",
      now: now, about: [studio])
  }

  /// Describes the longest queue other than the studio's, if it has more than `length` jobs.
  private static func shortage(in run: Simulation<Self>, over length: Int) -> Symptom? {
    guard !run.hasNoisyNeighbor, let tenant = run.longestRegularQueue, run.queued(tenant) > length,
      let pool = run.livePool
    else { return nil }
    // In a FIFO queue, the requests that arrived behind a burst are still waiting just after it's done.
    let usage = pool.usage.history(of: [studio], at: run.monotonicTime(at: run.poolID).microseconds)
    let followsBurst = run.system.policy == .fifo && usage.suffix(4).contains { $0?.first ?? 0 > 0 }
    if followsBurst, run.tenantIDs.map(run.rate).reduce(0, +) < run.system.capacity { return nil }
    let name = run.name(tenant)
    let requests = counted(run.queued(tenant), "request")
    let needed = (run.rate(of: tenant) + jobsPerServer - 1) / jobsPerServer
    let share = pool.servedTenants.count { $0 == tenant }
    let rate = counted(run.rate(of: tenant), "request")
    let cause =
      " It needs about \(counted(needed, "server")) for its \(rate) a second, "
      + "and had \(share) of the pool's \(run.system.serverCount)."
    return Symptom(
      fact: "\(name) fell behind, with \(requests) queued.\(share < needed ? cause : "")",
      now: "\(name) has \(requests) queued.", about: [tenant])
  }

  static func summary(of run: Simulation<Self>) -> String? {
    guard let shop = run.tenantIDs.first, run.canTalk(shop, run.poolID), let p99 = run.p99(of: shop) else {
      return nil
    }
    return "Lately, 99% of \(run.name(shop))'s finished requests took \(abbreviated(p99)) or less."
  }
}

extension Simulation<SharedPool> {
  fileprivate var routes: [CallTrouble.Route] { CallTrouble.routes(from: tenantIDs, to: [poolID]) }

  /// Returns the tenants that had jobs outstanding when they crashed or froze.
  fileprivate func waitingTenants(thatAre state: NodeCondition) -> [NodeID] {
    tenantIDs.filter { condition(of: $0) == state && tenant($0.index)?.dispatcher.outstandingCount ?? 0 > 0 }
  }

  /// Returns when a tenant sent each job that can still be answered, on its own clock. A tenant only notices
  /// a loss at its timeout, so this looks for each job in the pool and on the network.
  fileprivate func pendingSendTimes(of id: NodeID) -> [Instant] {
    guard condition(of: id) != .down, let dispatcher = tenant(id.index)?.dispatcher,
      dispatcher.outstandingCount > 0
    else { return [] }
    let inFlight = inFlightMessages.filter { [$0.name.from, $0.name.to].contains(id) }.compactMap {
      message -> Int? in
      switch SharedPool.message(in: message) {
      case .request(let number), .response(let number): number
      case nil: nil
      }
    }
    let numbers = inFlight + (livePool?.jobNumbers(of: id) ?? [])
    return Set(numbers).sorted().compactMap(dispatcher.outstandingRequest).map {
      Instant(microseconds: $0.sentAt)
    }
  }

  /// How many jobs will never be answered. One that's in the inbox of a slow or frozen node still can be.
  /// It's nil while duplicates are filling an inbox, since they can't be told from those jobs.
  fileprivate var lostJobCount: Int? {
    let unreadCount = roster.ids.map { arrivalTimes(queuedAt: $0).count }.reduce(0, +)
    let links = tenantIDs.flatMap { [link(from: $0, to: poolID), link(from: poolID, to: $0)] }
    guard unreadCount == 0 || links.allSatisfy({ $0.duplicatePPM == 0 }) else { return nil }
    return max(0, tenantIDs.map(missingJobCount).reduce(0, +) - unreadCount)
  }

  /// Returns how many of a tenant's jobs are neither answered nor pending.
  fileprivate func missingJobCount(of id: NodeID) -> Int {
    (tenant(id.index)?.unansweredCount ?? 0) - pendingSendTimes(of: id).count
  }

  /// The age of the oldest pending job. The studio's jobs don't count, because only the whole batch matters.
  fileprivate var longestWait: Duration? {
    let tenants = tenantIDs.filter { $0 != SharedPool.studio }
    let sendTimes = tenants.compactMap { id in
      pendingSendTimes(of: id).first.map { MonotonicClock(of: id, in: self).trueTime(of: $0) }
    }
    let unread = (tenants + [poolID]).compactMap { arrivalTimes(queuedAt: $0).first }
    return (sendTimes + unread).min().map { now - $0 }
  }

  /// Whether some of the studio's jobs can still be answered, but are overdue.
  fileprivate var isBatchLate: Bool {
    let studio = SharedPool.studio
    guard condition(of: studio) != .down, tenant(studio.index)?.dispatcher.outstandingCount ?? 0 > 0 else {
      return false
    }
    let sent = pendingSendTimes(of: studio).first.map(MonotonicClock(of: studio, in: self).trueTime)
    let unread = arrivalTimes(queuedAt: poolID).first {
      system.rate(of: studio.index, at: $0.microseconds) > 0
    }
    guard let oldest = sent ?? unread else { return false }
    return now.microseconds / 1_000_000 - oldest.microseconds / 1_000_000 >= SharedPool.batchHours
  }

  /// The tenants that would be sending jobs at this hour, if they were running.
  fileprivate var stoppedTenants: [NodeID] {
    tenantIDs.filter {
      isWorkloadOn && condition(of: $0) != .up && system.rate(of: $0.index, at: now.microseconds) > 0
    }
  }

  fileprivate func hasLossyLink(_ tenant: NodeID) -> Bool {
    [link(from: tenant, to: poolID), link(from: poolID, to: tenant)].contains {
      $0.lossPPM > 0 || !$0.cutKinds.isEmpty
    }
  }

  /// Returns how many of a tenant's jobs are queued, or 0 if the pool isn't running.
  fileprivate func queued(_ tenant: NodeID) -> Int {
    tenant < poolID && condition(of: poolID) == .up ? livePool?.queueLength(of: tenant) ?? 0 : 0
  }

  /// The tenant, other than the studio, with the most requests queued.
  fileprivate var longestRegularQueue: NodeID? {
    tenantIDs.filter { $0 != SharedPool.studio && queued($0) > 0 }.max { queued($0) < queued($1) }
  }

  fileprivate var hasNoisyNeighbor: Bool {
    system.policy == .fifo && queued(SharedPool.studio) > SharedPool.backlogLength
      && longestRegularQueue != nil
  }
}
