import Engine
import Figures

extension LWWRegister: Narrated {
  static let indicators: [Indicator<Self>] = [
    .counter(
      "discarded", totals: { [$0.witness(WriteLog.self).discardCount] },
      sentence: { cost, _ in
        "\(counted(cost.count, "write was", plural: "writes were")) accepted, and then silently discarded."
      }),
    .time(
      "stale for", while: { $0.overdueWrite != nil },
      sentence: { cost, _ in "A replica was out of date \(cost.forHowLong)." }),
    .failedRequests { writes, run in
      let disks = run.replicas.compactMap(\.disk)
      return writes.count { write in disks.contains { $0.acceptedCalls.contains(write.number) } }
    },
  ]

  static let safeguards = [
    Safeguard(
      "Resending after 50 ms", set: "retry 50ms",
      tradeoff: "A lost copy is replaced sooner, but many are sent again before their ack could arrive.",
      lesson: "clock-skew")
  ]

  static let settlingTime = Duration.seconds(2)

  static func role(of node: NodeID, in run: Simulation<Self>) -> String? { run.servingRole(of: node) }

  private static let remedy = Remedy(
    Safeguard(
      "Hybrid timestamps", set: "stamp hybrid",
      tradeoff: "A replica stamps each write above every timestamp that it has seen, so a timestamp can "
        + "run ahead of its own clock.",
      lesson: "clock-skew"),
    Safeguard(
      "Version numbers", set: "stamp version",
      tradeoff: "They don't depend on any clock, but they don't say when a write happened, either.",
      lesson: "clock-skew"),
    lesson: "clock-skew")

  private static let keepingBoth: Remedy = Remedy(
    limit: "To keep both writes, Dynamo stores both versions, and a CRDT merges them.", lesson: "clock-skew")

  static let harms: [HarmCheck<Self>] = [
    HarmCheck(
      .own("later_loses"), "A new write is ignored at once",
      concern: "no write loses to a value its replica already had", exposedBy: "stamp clock"),
    HarmCheck(.overwritten, remedy: keepingBoth, report: latestConflict),
    HarmCheck(.lost, remedy: remedy),
  ]

  static let concerns: [Concern<Self>] = [
    .invariant("no write loses to a value its replica already had", remedy: remedy) { run in
      guard let replica = run.replicas.compactMap(\.process).first(where: { $0.discardedWriteCount > 0 }),
        let loser = replica.recentWrites.last?.version,
        let winner = replica.disk.versions.first(where: { $0.key == loser.key })
      else { return nil }
      return Symptom(
        fact: "The later write lost. \(run.comparison(of: loser, with: winner))",
        about: [replica.id, winner.node])
    }.explaining("discarded"),
    .condition("two writes conflict", .notable, remedy: keepingBoth, report: conflict).explaining(
      "discarded"),
    .condition("a replica is out of date", .notable, lasting: .milliseconds(100), report: staleReplica)
      .explaining("stale for"),
    .strandedClient.explaining("failed"),
    .stoppedReplica { .answered("write", at: $0) },
  ]

  @Sendable private static func staleReplica(in run: Simulation<Self>) -> Symptom? {
    guard let (version, replica) = run.overdueWrite else { return nil }
    let name = run.name(replica)
    let forgotten = run.witness(WriteLog.self).forgotten[replica] ?? []
    if let lost = forgotten.first(where: { $0.key == version.key && $0 >= version }) {
      return Symptom(
        fact: "\(name) had lost \(quoted([lost.value])) in the crash, and a replica that restarts doesn't "
          + "ask the others for their data.", about: [replica])
    }
    guard version.node != replica else { return nil }
    let obstacle = run.obstacle(to: .along([version.node, replica], sending: "replicate"))
    let cause = obstacle.map { " while \($0.clause)" } ?? run.aftermath(of: replica)
    return Symptom(
      fact: "A replica answers first and copies afterward, and \(name) was missing a write from "
        + "\(run.name(version.node))\(cause).",
      about: [version.node, replica].sorted()
    ).citing(obstacle)
  }

  @Sendable private static func conflict(in run: Simulation<Self>) -> Symptom? {
    guard let time = run.witness(WriteLog.self).latestConflict?.time, run.now - time <= sampleInterval else {
      return nil
    }
    return latestConflict(in: run)
  }

  @Sendable private static func latestConflict(in run: Simulation<Self>) -> Symptom? {
    let log = run.witness(WriteLog.self)
    guard let (loser, winner, _) = log.latestConflict else { return nil }
    let ids = [loser.node, winner.node]
    let rule = loser.stamp == winner.stamp ? "Their names broke a tie" : "The higher timestamp won"
    let client = run.name(run.operation(loser.callNumber).client)
    let cause = log.wereReorderedByClocks(loser, winner) ? " \(run.comparison(of: loser, with: winner))" : ""
    return Symptom(
      fact: "\(run.names(ids.sorted())) had each accepted a write without seeing the other's. \(rule), "
        + "so \(client)'s write was discarded.\(cause)", about: ids)
  }

  static func summary(of run: Simulation<Self>) -> String? {
    [contents(of: run), ongoingLoss(in: run)].compactMap(\.self).joined(separator: " ")
  }

  /// Warns that writes still vanish, since replicas that agree and answer would seem to have recovered.
  private static func ongoingLoss(in run: Simulation<Self>) -> String? {
    guard run.system.timestampKind == .clock else { return nil }
    func isBlocked(_ replica: Register, by version: Version) -> Bool {
      let clock: Instant = run.now + run.clockError(of: replica.id)
      return version.stamp > clock.microseconds && replica.disk.versions.contains(version)
    }
    let replicas = run.unpausedProcesses
    for version in replicas.flatMap(\.disk.versions) {
      let ids = replicas.filter { isBlocked($0, by: version) }.map(\.id)
      guard !ids.isEmpty else { continue }
      let clocks = inflected("its clock", plural: "their clocks", for: ids.count)
      return "\(run.names(ids)) would silently discard a new write to \(version.key), because "
        + "\(quoted([version.value])) is stamped ahead of \(clocks)."
    }
    // With a small skew, the slow clock catches up between one loss and the next.
    guard let loser = replicas.first(where: { $0.recentWrites.last?.winner != nil }) else { return nil }
    return "The latest write at \(run.name(loser.id)) was silently discarded."
  }

  private static func contents(of run: Simulation<Self>) -> String? {
    let holdings = run.replicas.map { replica in
      let values = replica.disk?.versions.map(\.value) ?? []
      return (name: run.name(replica.id), value: values.isEmpty ? "nothing" : quoted(values))
    }
    guard let first = holdings.first else { return nil }
    guard let other = holdings.first(where: { $0.value != first.value }) else {
      return "Every replica has \(first.value)."
    }
    return "\(first.name) has \(first.value), but \(other.name) has \(other.value)."
  }
}

extension Simulation<LWWRegister> {
  /// A write that a running replica lacks, and that either can't reach it or should have by now.
  fileprivate var overdueWrite: (version: LWWRegister.Version, replica: NodeID)? {
    let replicas = replicas
    let writes = witness(LWWRegister.WriteLog.self).writes
    for replica in replicas where condition(of: replica.id) == .up {
      let held = replica.disk?.versions ?? []
      let overdue = replicas.flatMap { writes[$0.id] ?? [] }.first { write in
        let covers = { (other: LWWRegister.Version) in
          other.key == write.version.key && other >= write.version
        }
        return !held.contains(where: covers)
          && replicas.contains { $0.disk?.versions.contains(where: covers) == true }
          && (now - write.time > LWWRegister.latency * 2
            || !canSend("replicate", from: write.version.node, to: replica.id))
      }
      if let overdue { return (overdue.version, replica.id) }
    }
    return nil
  }

  /// Says why a write lost to an earlier one.
  fileprivate func comparison(of loser: LWWRegister.Version, with winner: LWWRegister.Version) -> String {
    let order = "\"\(loser.value)\" came after \"\(winner.value)\", but got the lower timestamp"
    let log = witness(LWWRegister.WriteLog.self)
    let errors = [winner, loser].compactMap { version -> String? in
      guard let error = log.clockError(whenStamping: version), error != .zero else { return nil }
      let amount = error > .zero ? "\(abbreviated(error)) ahead" : "\(abbreviated(.zero - error)) behind"
      return "\(name(version.node))'s clock was \(amount) when it stamped \(quoted([version.value]))"
    }
    return errors.isEmpty ? "\(order)." : "\(order). \(errors.joined(separator: ", and "))."
  }
}
