import Engine
import Figures

extension LeaseLock: Narrated {
  /// How long an append takes if the lock is free, allowing for its three round trips.
  private var normalWait: Duration { editTime + saveDelay + .milliseconds(100) }

  static let indicators: [Indicator<Self>] = [
    .overdueRequests { $0.normalWait }.otherwise("No request was overdue."),
    .staleReads,
    .slowestRequest(normal: .milliseconds(750)),
    .counter("abandoned") { run in
      run.replicas.map { $0.process == nil ? run.latestProcess(at: $0.id)?.jobs.count ?? 0 : 0 }
    } sentence: { cost, _ in
      "\(counted(cost.count, "append")) in progress died with a worker, unacknowledged."
    },
  ]

  static let defenses = [
    Defense(
      "Storage ignored fencing tokens", set: "fencing off",
      measuredBy: ["storage never accepts a write with a stale token", HistoryGuarantee.lostAcked.summary],
      credit: "Fencing turned away a worker whose lease had been superseded.", lesson: "leases-and-fencing")
  ]

  /// A new length wouldn't apply to the lease that's already been granted.
  static let startupSettings = ["lease"]
  static let settlingTime = Duration.seconds(4)

  static func role(of node: NodeID, in run: Simulation<Self>) -> String? {
    switch run.latestProcess(at: node)?.step {
    case .acquiring: "was waiting for the lock"
    case .saving: "had checked its lease and was about to write"
    case .reading, .editing, .writing: "was in the middle of an append"
    case .idle: node == run.lockID || node == run.storageID ? nil : "was idle"
    case nil: nil
    }
  }

  private static let shortLease = Safeguard(
    "A 1 s lease", set: "lease 1s",
    tradeoff: "An abandoned lock frees up sooner, but a worker that's merely slow loses it more often.",
    lesson: "leases-and-fencing")

  private static let remedy = Remedy(
    Safeguard(
      "Fencing reads and writes", set: "fencing all",
      tradeoff:
        "Storage turns away a worker whose lease has been superseded, but it has to check every token.",
      lesson: "leases-and-fencing"),
    lesson: "leases-and-fencing")

  static let concerns: [Concern<Self>] = [
    .invariant("no two workers have the same token", report: sharedToken),
    .invariant("storage never accepts a write with a stale token", remedy: remedy) { run in
      guard let storage = run.replicas.last, let write = storage.disk?.writes.last else { return nil }
      return Symptom(
        "\(run.name(storage.id)) accepted \(run.name(write.worker))'s write with token \(write.token), "
          + "though it had already seen token \(write.highestToken).", about: [write.worker])
    },
    .lostWrites(remedy: remedy) { write, run in
      run.replicas.filter { $0.process?.localCopy.contains(call: write.number) == true }.map(
        \.id)
    },
    .staleReads(remedy: remedy),
    .condition(
      "the holder has stopped", .notable, lasting: .milliseconds(200), remedy: Remedy(shortLease),
      report: stoppedHolder),
    .condition(
      "two holders", .notable,
      report: { run in
        let holders = run.replicas.filter { $0.process?.holdsLock == true }.map(\.id)
        guard holders.count > 1 else { return nil }
        return Symptom(
          "\(run.names(holders)) each believed that they held the lock.",
          now: "\(run.names(holders)) each still believe that they hold the lock.", about: holders)
      }),
    .condition(
      "a service is unreachable", .stuck, lasting: .milliseconds(300),
      remedy: Remedy(
        limit: "Every write needs both the lock service and storage, so both would have to be replicated.",
        lesson: "leases-and-fencing"),
      report: missingService),
    .condition(
      "a worker is held up", .notable, lasting: .milliseconds(100), report: slowWorker),
    .harmlessClockJump("Leases are timed on monotonic clocks, so the time of day makes no difference."),
  ]

  @Sendable private static func slowWorker(in run: Simulation<Self>) -> Symptom? {
    let workers = run.replicas.map(\.id).filter { $0 != run.lockID && $0 != run.storageID }
    let faults = workers.compactMap { worker in
      run.fault(along: [worker, run.lockID], sending: "acquire", reply: "grant")
        ?? run.fault(along: [worker, run.storageID], sending: "write", reply: "written")
    }
    return faults.first { !$0.isOutage }.map {
      Symptom("An append takes three round trips, and \($0.clause).")
    }
  }

  @Sendable private static func sharedToken(in run: Simulation<Self>) -> Symptom? {
    let holders = run.replicas.filter { $0.process?.holdsLock == true }
    let tokens = holders.compactMap(\.process?.token)
    guard let token = tokens.first(where: { token in tokens.count { $0 == token } > 1 }) else { return nil }
    let ids = holders.filter { $0.process?.token == token }.map(\.id)
    return Symptom(
      "\(run.names(ids)) both held token \(token), so storage couldn't tell them apart.", about: ids)
  }

  @Sendable private static func stoppedHolder(in run: Simulation<Self>) -> Symptom? {
    guard let holder = run.unpausedProcesses.lazy.compactMap(\.disk.holder).first else { return nil }
    guard let cause = Unreachable([holder], from: run.lockID, in: run) else {
      guard run.latestProcess(at: holder)?.step == .idle else { return nil }
      return Symptom(
        "\(run.name(holder)) wasn't using the lock, but no release had gotten through, "
          + "so nobody else could get it.",
        about: [holder])
    }
    return Symptom(
      "\(cause.past) and still held the lock, so nobody else could get it during the lease.",
      now: "The lock is held by \(run.name(holder)), which can't be reached.", about: [holder])
  }

  @Sendable private static func missingService(in run: Simulation<Self>) -> Symptom? {
    for worker in run.replicas where run.condition(of: worker.id) == .up {
      guard let step = worker.process?.step, step != .idle else { continue }
      let (service, goal) =
        step == .acquiring ? (run.lockID, "get a lease") : (run.storageID, "update the file")
      let (kind, reply) =
        switch step {
        case .acquiring: ("acquire", "grant")
        case .reading: ("fetch", "lines")
        default: ("write", "written")
        }
      guard let cause = Unreachable([service], from: worker.id, sending: kind, reply: reply, in: run) else {
        continue
      }
      let name = run.name(worker.id)
      return Symptom(
        "\(name) couldn't \(goal), because \(cause.past).", now: "\(name) can't \(goal).",
        about: [worker.id, service])
    }
    return nil
  }

  static func summary(of run: Simulation<Self>) -> String? {
    let lines = run.replicas.last?.disk?.lines ?? []
    guard !lines.isEmpty else { return "The file is empty." }
    let overdueCount = run.overdueRequests(after: run.system.normalWait).count
    let overdue =
      overdueCount == 0 ? "no request is" : counted(overdueCount, "request is", plural: "requests are")
    let backlog = ", and \(overdue) overdue"
    let contents = lines.count > 3 ? counted(lines.count, "line") : quoted(lines.map(\.text))
    return "The file has \(contents)\(run.isWorkloadOn ? backlog : "")."
  }

  static func phrase(for request: Operation) -> String? {
    request.effect == .write ? "add \(request.quotedInput)" : "read the file"
  }
}

extension Simulation<LeaseLock> {
  fileprivate var lockID: NodeID { NodeID(1) }
  fileprivate var storageID: NodeID { NodeID(roster.nodes.count - 1) }
}
